package integration

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/require"
)

// A productionTrip is a saga that runs among the documents. Either it is canceled once it has a hotel, or it finds no car,
// undoes its bookings and is rewound.
type productionTrip struct {
	name, reference string
	isToBeCanceled  bool
	isChanged       atomic.Bool // it has been canceled or rewound
}

func (p *production) addTrips(n int) {
	for i := range n {
		t := &productionTrip{name: fmt.Sprint("trip-", len(p.trips)), isToBeCanceled: i%2 == 0}
		p.trips = append(p.trips, t)
		script := trip(booking("car", work("renting"), ask("offer", func(int) []op {
			if t.isChanged.Load() {
				return nil
			}
			return []op{dead("no car")}
		})), work("undoing"))
		if t.isToBeCanceled {
			script = []op{booking("hotel"), booking("flight", work("flying")), booking("car", work("renting")), waitForSignal("never")}
		}
		p.scriptOf(t.name).replace(script...)
		t.reference = p.query(`SELECT reference FROM queen.enqueue_v2('trips', to_json($1::text))`, t.name)[0]
		p.scriptOf(t.name+"/cancel").replace(op{Do: "journal", Name: "journal", Task: "trips", Reference: t.reference}, booking("release", work("releasing")))
	}
}

func (p *production) effectsOf(job string) []string {
	return p.query(`SELECT effect FROM effects WHERE job = $1 ORDER BY effect COLLATE "C"`, job)
}

// changeTrips cancels or rewinds the trips that are ready for it, and reports whether all have been changed.
func (p *production) changeTrips() (isDone bool) {
	isDone = true
	for _, t := range p.trips {
		switch {
		case t.isChanged.Load():
		case t.isToBeCanceled && len(p.effectsOf(t.name)) > 0:
			t.isChanged.Store(true)
			p.post(t.reference+"/cancel", `{}`)
		case p.query(`SELECT state FROM queen.get_job_v1($1)`, t.reference)[0] == "dead_letter":
			t.isChanged.Store(true)
			p.post(t.reference+"/redrive", `{"fromStep": "hotel"}`)
		default:
			isDone = false
		}
	}
	return isDone
}

// post changes a job, and waits for the server if that has not yet recovered from a crash of PostgreSQL.
func (p *production) post(path, body string) {
	for began := time.Now(); ; time.Sleep(200 * time.Millisecond) {
		response := must(http.Post("http://"+p.servers[0].address+"/api/v1/jobs/"+path, "application/json", strings.NewReader(body)))
		require.NoError(p, response.Body.Close())
		if response.StatusCode != http.StatusServiceUnavailable || time.Since(began) > waitLimit {
			require.Equal(p, http.StatusOK, response.StatusCode, path)
			return
		}
	}
}

func (p *production) checkTrips() {
	for _, t := range p.trips {
		effects := p.effectsOf(t.name)
		if !t.isToBeCanceled {
			require.Equal(p, "car flight flight hotel hotel undo-flight undo-hotel", strings.Join(effects, " "), t.name)
			keys := map[any]bool{}
			for _, key := range p.scriptOf(t.name).valuesOf("hotel key") {
				keys[key] = true
			}
			require.Len(p, keys, 2, "the keys of %s before and after its rewind", t.name)
			continue
		}
		p.awaitQuery(`SELECT '' FROM effects WHERE job = '` + t.name + `/cancel'`)
		require.Equal(p, []string{"release"}, p.effectsOf(t.name+"/cancel"), t.name)
		for _, journal := range p.scriptOf(t.name + "/cancel").valuesOf("journal") {
			steps := slices.DeleteFunc(journal.([]any), func(entry any) bool { return !strings.HasSuffix(entry.(string), " completed") })
			require.ElementsMatch(p, mapped(effects, func(effect string) any { return "step " + effect + " completed" }), steps,
				"the hook of %s has seen every booking", t.name)
		}
	}
	p.Logf("%d trips were rewound or canceled", len(p.trips))
}

package integration

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

const defineAndArrive = `SELECT queen.define_job_queue_v1('q', '{}'); SELECT queen.enqueue_v2('q', '"first"')`

// These servers run no maintenance, so only the request itself can move the job.
func TestRoutesShowAJobThatHasJustBeenCommitted(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Exec(`SELECT queen.define_job_queue_v1('q', '{}')`)
	for _, c := range []struct{ target, want string }{
		{"/api/v1/messages?queue=q", `"total":1`},
		{"/api/v1/messages/search?queue=q", `"offset":1`},
		{"/api/v1/resources/queues/q/partitions", `"headOffset":2`},
		{"/api/v1/resources/queues/q/depth", `"partition":"Default-2000","pending":4`},
		{"/api/v1/jobs/search?queue=q", `"offset":4`},
		{"/api/v1/pop/queue/q?batch=10&consumerGroup=new&subscriptionMode=all", `"offset":5`},
	} {
		ts.Exec(`SELECT queen.enqueue_v2('q', '1')`)
		require.Contains(t, strings.ReplaceAll(string(ts.Get(c.target).Body), " ", ""), c.want, c.target)
	}
}

// A move on the target would create rows that the source sends later, and that conflict would stop the replication.
func TestRoutesMoveNoArrivalsOnTheTargetOfLogicalReplication(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Exec(defineAndArrive)
	ts.Exec(`INSERT INTO pg_subscription_rel VALUES (0, 'queen.arrivals'::regclass, 'r')`) // a real subscription needs a second cluster
	require.Contains(t, string(ts.Get("/api/v1/jobs/search?queue=q").Body), "first")
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.log_partitions`))
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.arrival_bounds`))
	ts.Exec(`DELETE FROM pg_subscription_rel`)
}

func TestAnArrivalWakesEveryKindOfWaitingPop(t *testing.T) {
	t.Parallel()
	for _, configure := range []func(*api.Config){func(*api.Config) {}, apitest.WithoutListener} {
		ts := apitest.NewServer(t, configure)
		ts.Exec(`SELECT queen.define_job_queue_v1('q', '{}'), queen.configure_queue_v1('q', '{"namespace": "n"}')`)
		for _, target := range []string{"/api/v1/pop/queue/q?", "/api/v1/pop/queue/q?", "/api/v1/pop?namespace=n&"} {
			received := ts.PopLater(target + "wait=true&timeout=60000")
			ts.WaitForWaiters(1)
			ts.Exec(`SELECT queen.enqueue_v2('q', '1')`)
			require.Equal(t, http.StatusOK, (<-received).Status, target)
		}
	}
}

//test:slow
func TestArrivalsAreVisibleOnAStandbyAndSurviveItsPromotion(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	rs.Exec(defineAndArrive)
	rs.Exec(`SELECT queen.log_move_arrivals_step_v1()`)
	rs.Exec(`SELECT queen._narrow_positions(true)`)
	rs.Exec(`SELECT queen.enqueue_v2('q', '"second"')`)
	// The standby replays this move, but never its commit.
	moving := rs.DB.Session(t, "moving")
	moving.Exec(t, `BEGIN`)
	moving.Exec(t, `SELECT queen.log_move_arrivals_step_v1(), queen._narrow_positions(true)`)
	rs.Exec(`SELECT queen.enqueue_v2('q', '"third"', '{"partition": "k"}')`)

	reader := rs.onBothHosts(func(c *api.Config) { c.ReadOnly = true })
	rs.awaitReplay(reader)
	require.Equal(t, 3, reader.QueryInt(`SELECT count(*) FROM queen.jobs j WHERE (SELECT s.state FROM queen.get_job_v2(j.reference) s) = 'pending'`))
	for _, payload := range []string{"first", "second", "third"} {
		require.Contains(t, string(reader.Get("/api/v1/jobs/search?queue=q").Body), payload)
	}

	promoted := apitest.NewServerOn(t, rs.standbyDatabase())
	promoted.Exec(`SELECT pg_promote()`)
	promoted.Exec(`ALTER SYSTEM RESET synchronous_standby_names`)
	promoted.Exec(`SELECT pg_reload_conf()`)
	promoted.Exec(`SELECT queen.enqueue_v2('q', '"fourth"')`)
	promoted.Exec(`SELECT queen._narrow_positions(true)`)
	require.ElementsMatch(t, []string{"first", "second", "third", "fourth"}, apitest.Payloads(promoted.Take("q", "batch=10&partitions=10")))
}

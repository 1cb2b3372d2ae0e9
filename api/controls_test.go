package api

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

const controlsOfG = "/api/v1/consumer-groups/g/queues/q/controls"

func (ts *testServer) setControls(body string) (controls wire.GroupControls) {
	ts.t.Helper()
	r := ts.send("PUT", controlsOfG, body)
	require.Equal(ts.t, http.StatusOK, r.Status, "%s", r.Body)
	r.into(ts.t, &controls)
	return controls
}

func TestControlsMergeAndReset(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	require.Equal(t, http.StatusNotFound, ts.send("PUT", controlsOfG, `{"paused":true}`).Status)
	require.Equal(t, http.StatusNotFound, ts.post("/api/v1/resources/queues/q/pause", "").Status)
	ts.configure(`{"queue":"q"}`)

	ts.setControls(`{"maxConcurrency":4}`)
	want := wire.GroupControls{Queue: "q", ConsumerGroup: "g", MaxConcurrency: new(int32(4)), RateLimit: &wire.RateLimit{Messages: 10, PerSeconds: 2}}
	require.Equal(t, want, ts.setControls(`{"rateLimit":{"messages":10,"perSeconds":2}}`))
	before := ts.get(controlsOfG).Body
	require.Equal(t, want, ts.setControls(string(before)))

	for body, field := range map[string]string{
		`{"paused":true,"maxConcurrency":0}`: "maxConcurrency", `{"maxConcurrency":1.5}`: "maxConcurrency", `{"paused":"yes"}`: "paused",
		`{"pause":true}`: "pause", `{"rateLimit":{"messages":1}}`: "perSeconds", `{"rateLimit":7}`: "rateLimit", `[]`: "body", ``: "body",
		`{"rateLimit":{"messages":0,"perSeconds":1}}`: "rateLimit.messages", `{"paused":true,"paused":false}`: "paused",
		`{"\u0000":1}`: "", `{"x":1e999999}`: "", `{"rateLimit":{"messages":1,"perSeconds":31536001}}`: "31536000",
	} {
		r := ts.send("PUT", controlsOfG, body)
		require.Equal(t, http.StatusBadRequest, r.Status, "%s: %s", body, r.Body)
		require.Contains(t, r.failure(t).Text, field, body)
	}
	require.Equal(t, before, ts.get(controlsOfG).Body)

	want.MaxConcurrency, want.RateLimit = nil, nil
	require.Equal(t, want, ts.setControls(`{"maxConcurrency":null,"rateLimit":null,"paused":null}`))
}

func TestWaitingPopsContinueWhenTheControlsAllow(t *testing.T) {
	t.Parallel()
	pops := map[string]string{"queue": "/queue/q?", "partition": "/queue/q/partition/p1?", "labels": "?namespace=q&"}
	causes := map[string]struct{ hold, release string }{
		"group pause": {`set_group_controls_v1('q', 'g', '{"paused": true}')`, `queen.set_group_controls_v1('q', 'g', '{"paused": false}')`},
		"queue pause": {`pause_queue_v1('q')`, `queen.resume_queue_v1('q')`},
		"concurrency": {`set_group_controls_v1('q', 'g', '{"maxConcurrency": 1}')`,
			`queen.ack_lease_v1(worker_id, 'g') FROM queen.log_consumers WHERE worker_id IS NOT NULL`},
		"rate": {`set_group_controls_v1('q', 'g', '{"rateLimit": {"messages": 1, "perSeconds": 3600}}')`,
			`queen.set_group_controls_v1('q', 'g', '{"rateLimit": {"messages": 1, "perSeconds": 1}}')`},
	}
	for kind, pop := range pops {
		for name, cause := range causes {
			t.Run(kind+"/"+name, func(t *testing.T) {
				t.Parallel()
				ts := newTestServer(t)
				ts.fill("q", 3, 1)
				ts.sql(`SELECT queen.` + cause.hold)
				ts.sql(`SELECT queen.pop_v1('q', 1, 'g', 'p0')`)
				waiting := ts.popLater("/api/v1/pop" + pop + "consumerGroup=g&subscriptionMode=all&wait=true&timeout=60000")
				ts.await("the pop waits", func() bool { _, idle := ts.enrolled(); return idle == 1 })
				ts.pushOne("q", "p1", "1")
				require.Equal(t, http.StatusNoContent, ts.get("/api/v1/pop"+pop+"consumerGroup=g&subscriptionMode=all").Status)
				require.Empty(t, waiting)

				ts.sql(`SELECT ` + cause.release)

				require.Equal(t, http.StatusOK, (<-waiting).Status)
			})
		}
	}
}

func TestPausedGroupMakesNoClaimsWhileItWaits(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	ts.fill("q", 200, 1)
	require.Equal(t, http.StatusOK, ts.post("/api/v1/resources/queues/q/pause", "").Status)
	waiting := ts.popLater("/api/v1/pop/queue/q?consumerGroup=g&subscriptionMode=all&wait=true&timeout=60000")
	ts.waitUntilListed("q", "g")
	before := ts.popCalls()
	for i := range 50 {
		ts.pushOne("q", fmt.Sprint("new", i), "1")
	}
	require.Less(t, ts.popCalls()-before, int64(10))
	require.Equal(t, http.StatusOK, ts.post("/api/v1/resources/queues/q/resume", "").Status)
	require.Equal(t, http.StatusOK, (<-waiting).Status)
}

// deliveryLog records what the workers of a group observe.
type deliveryLog struct {
	running, done atomic.Int32

	mu      sync.Mutex
	highest int32
	pops    []observedPop
}

// observedPop is a pop that the database served at some time between began and ended.
type observedPop struct {
	began, ended time.Time
	messages     int
}

// work records a pop, and holds its partitions for a moment.
func (l *deliveryLog) work(began time.Time, partitions, messages int) {
	running := l.running.Add(int32(partitions))
	l.mu.Lock()
	l.highest, l.pops = max(l.highest, running), append(l.pops, observedPop{began, time.Now(), messages})
	l.mu.Unlock()
	time.Sleep(10 * time.Millisecond)
	l.running.Add(-int32(partitions))
	l.done.Add(int32(messages))
}

// burst returns the most messages that any period delivered beyond the given rate.
func (l *deliveryLog) burst(perSecond float64) (most float64) {
	slices.SortFunc(l.pops, func(a, b observedPop) int { return a.ended.Compare(b.ended) })
	for _, first := range l.pops {
		messages := 0
		for _, last := range l.pops {
			if !last.began.Before(first.began) {
				messages += last.messages
				most = max(most, float64(messages)-perSecond*last.ended.Sub(first.began).Seconds())
			}
		}
	}
	return most
}

// drainWithLimits consumes total messages with eight workers on two servers, and two that use SQL transactions.
func drainWithLimits(t *testing.T, total int32, controls string) *deliveryLog {
	first := newTestServer(t)
	servers, log := []*testServer{first, newTestServerOn(t, first.db)}, &deliveryLog{}
	first.fill("q", int(total)/3, 3)
	first.setControls(controls)
	var workers sync.WaitGroup
	loop := func(step func(began time.Time)) {
		workers.Go(func() {
			for log.done.Load() < total && !t.Failed() {
				step(time.Now())
			}
		})
	}
	for i := range 8 {
		ts, width := servers[i%2], []string{"leases=2", "partitions=2", "partitions=1", "leases=1"}[i/2]
		loop(func(began time.Time) {
			if got := ts.pop("q", "consumerGroup=g&subscriptionMode=all&wait=true&timeout=200&batch=2&"+width); len(got.Messages) > 0 {
				log.work(began, got.PartitionsClaimed, len(got.Messages))
				ts.ackAll(got, "completed")
			}
		})
	}
	for range 2 {
		loop(func(began time.Time) {
			require.NoError(t, pgx.BeginFunc(context.Background(), first.db.Pool, func(tx pgx.Tx) error {
				var messages int
				var lease *string
				err := tx.QueryRow(t.Context(), `SELECT count(*), min(lease_id) FROM queen.pop_v1('q', 2, 'g')`).Scan(&messages, &lease)
				if err == nil && messages > 0 {
					log.work(began, 1, messages)
					_, err = tx.Exec(t.Context(), `SELECT queen.ack_lease_v1($1, 'g')`, lease)
				}
				return err
			}))
			time.Sleep(30 * time.Millisecond)
		})
	}
	workers.Wait()
	require.Equal(t, total, log.done.Load())
	return log
}

func TestConcurrencyLimitHoldsAcrossServersAndSQL(t *testing.T) {
	t.Parallel()
	log := drainWithLimits(t, 600, `{"maxConcurrency":3}`)
	t.Logf("at most %d partitions were leased at once", log.highest)
	require.EqualValues(t, 3, log.highest)
}

func TestRateLimitHoldsAcrossServersAndSQL(t *testing.T) {
	t.Parallel()
	log := drainWithLimits(t, 180, `{"rateLimit":{"messages":30,"perSeconds":1}}`)
	burst, took := log.burst(30), log.pops[len(log.pops)-1].ended.Sub(log.pops[0].began)
	t.Logf("180 messages in %s; no period had more than %.1f above the rate", took, burst)
	require.LessOrEqual(t, burst, 30.0)
}

func TestOperatorDeadLettersAMessageAndRedrivesItToItsGroup(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	ts.push(`{"items":[{"queue":"q","payload":1,"transactionId":"order-1"},{"queue":"q","payload":2}]}`)
	ts.ackAll(ts.pop("q", "consumerGroup=other&subscriptionMode=all&batch=9"), "completed")
	ts.ackWith(`,"status":"failed","error":"card declined"`, ts.pop("q", "consumerGroup=g&subscriptionMode=all&batch=1").Messages...)
	var group wire.ConsumerGroupDetail
	ts.get("/api/v1/consumer-groups/g").into(t, &group)
	failure := group["q"].Partitions[0].LastError
	require.Equal(t, "card declined", failure.Error)

	const target = "/api/v1/consumer-groups/g/queues/q/partitions/Default/dead-letter"
	require.Equal(t, http.StatusConflict, ts.post(target, `{"offset":1}`).Status)
	require.Equal(t, http.StatusBadRequest, ts.post(target, `{"reason":"no offset"}`).Status)
	require.Equal(t, http.StatusOK, ts.post(target, fmt.Sprintf(`{"offset":%d,"reason":"asked by support"}`, failure.Offset)).Status)
	require.Equal(t, http.StatusConflict, ts.post(target, `{"offset":0}`).Status, "a repeated request takes no second message")
	letter := ts.deadLetters("").Messages[0]
	require.Equal(t, "asked by support; last error: card declined", *letter.ErrorMessage)

	r := ts.post("/api/v1/dlq/"+letter.ID+"/replay", `{"onlyGroup":true,"queue":"elsewhere"}`)
	require.Equal(t, http.StatusBadRequest, r.Status, "%s", r.Body)
	require.Equal(t, http.StatusBadRequest, ts.post("/api/v1/dlq/purge", `{"queue":"q","onlyGroup":true}`).Status)
	for _, redrive := range []func() reply{
		func() reply { return ts.post("/api/v1/dlq/redrive", `{"queue":"q","onlyGroup":true}`) },
		func() reply {
			return ts.post("/api/v1/dlq/"+ts.deadLetters("").Messages[0].ID+"/replay", `{"onlyGroup":true}`)
		},
	} {
		require.Equal(t, http.StatusOK, redrive().Status)
		require.Empty(t, ts.pop("q", "consumerGroup=other").Messages)
		got := ts.pop("q", "consumerGroup=g&batch=9")
		got.Messages = got.Messages[len(got.Messages)-1:]
		require.Equal(t, &wire.Headers{"regent-original-transaction-id": "order-1", "regent-only-group": "g"}, got.Messages[0].Headers)
		ts.ackAll(got, "dlq")
	}
	require.Zero(t, ts.count(`SELECT sum(pending) FROM queen.group_status`))
}

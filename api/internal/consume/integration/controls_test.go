package integration

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
)

func TestWaitingPopsContinueWhenTheControlsAllow(t *testing.T) {
	t.Parallel()
	pops := map[string]string{"queue": "/queue/{q}?", "partition": "/queue/{q}/partition/p1?", "labels": "?namespace={q}&"}
	causes := map[string]struct{ hold, release string }{
		"group pause": {`set_group_controls_v1('{q}', 'g', '{"paused": true}')`, `queen.set_group_controls_v1('{q}', 'g', '{"paused": false}')`},
		"queue pause": {`pause_queue_v1('{q}')`, `queen.resume_queue_v1('{q}')`},
		"concurrency": {`set_group_controls_v1('{q}', 'g', '{"maxConcurrency": 1}')`,
			`queen.ack_lease_v1(worker_id, 'g') FROM queen.log_consumers WHERE worker_id IS NOT NULL`},
		"rate": {`set_group_controls_v1('{q}', 'g', '{"rateLimit": {"messages": 1, "perSeconds": 3600}}')`,
			`queen.set_group_controls_v1('{q}', 'g', '{"rateLimit": {"messages": 1, "perSeconds": 1}}')`},
		"refund": {`set_group_controls_v1('{q}', 'g', '{"rateLimit": {"messages": 1, "perSeconds": 3600}}')`,
			`queen.log_ack_v2(ARRAY[partition_id], '{g}', ARRAY[worker_id], '{1}', '{""}', '{unstarted}', p_offsets => '{0}')
			FROM queen.log_consumers WHERE worker_id IS NOT NULL`},
	}
	server := apitest.NewServer(t)
	for kind, path := range pops {
		for name, cause := range causes {
			t.Run(kind+"/"+name, func(t *testing.T) {
				ts, queue := server.For(t), kind+strings.ReplaceAll(name, " ", "")
				named := strings.NewReplacer("{q}", queue).Replace
				pop := named(path)
				ts.Fill(queue, 3, 1)
				ts.Exec(`SELECT queen.` + named(cause.hold))
				ts.Exec(`SELECT queen.pop_v1($1, 1, 'g', 'p0')`, queue)
				waiting := ts.PopLater("/api/v1/pop" + pop + "consumerGroup=g&subscriptionMode=all&wait=true&timeout=60000")
				ts.Await("the pop waits", func() bool { _, idle := ts.WaitingPops(); return idle == 1 })
				ts.PushOne(queue, "p1", "1")
				require.Equal(t, http.StatusNoContent, ts.Get("/api/v1/pop"+pop+"consumerGroup=g&subscriptionMode=all").Status)
				require.Empty(t, waiting)

				ts.Exec(`SELECT ` + named(cause.release))

				require.Equal(t, http.StatusOK, (<-waiting).Status)
			})
		}
	}
}

func TestUnstartedMessagesReturnTheirTokens(t *testing.T) {
	t.Parallel()
	one, two := apitest.TwoServers(t)
	one.Fill("q", 1, 20)
	one.SetControls(`{"rateLimit":{"messages":5,"perSeconds":31536000}}`)
	const query = "consumerGroup=g&subscriptionMode=all"
	for _, members := range []string{`,"status":"unstarted"`, `,"status":"retry","unstarted":true`} {
		got := one.Pop("q", query)
		require.Len(t, got.Messages, 5)
		require.Equal(t, 1, got.Messages[0].DeliveryAttempt)
		two.AckWith(members, got.Messages[0])
	}

	// An open transaction that has popped holds the bucket. The ack does not wait for it, and its refund is not lost.
	got := one.Pop("q", query+"&batch=3")
	one.PushOne("q", "other", "1")
	tx, err := one.DB.Pool.Begin(t.Context())
	require.NoError(t, err)
	defer func() { _ = tx.Rollback(t.Context()) }()
	_, err = tx.Exec(t.Context(), `SELECT queen.pop_v1('q', 1, 'g', 'other')`)
	require.NoError(t, err)
	two.AckWith(`,"status":"unstarted"`, got.Messages[0])
	require.NoError(t, tx.Commit(t.Context()))
	require.Len(t, one.Pop("q", query).Messages, 4)
}

func TestAnExtensionReturnsTokensToAWaitingPop(t *testing.T) {
	t.Parallel()
	one, two := apitest.TwoServers(t)
	one.Fill("q", 2, 5)
	one.SetControls(`{"rateLimit":{"messages":5,"perSeconds":31536000}}`)
	const query = "consumerGroup=g&subscriptionMode=all"
	lease := one.Pop("q", query).LeaseID
	waiting := two.PopLater("/api/v1/pop/queue/q?wait=true&timeout=60000&" + query)
	two.Await("the pop waits", func() bool { _, idle := two.WaitingPops(); return idle == 1 })

	one.Do(http.MethodPost, "/api/v1/leases/extend", `{"leaseIds":["`+lease+`"],"seconds":60,"unstarted":[4]}`)

	require.Equal(t, http.StatusOK, (<-waiting).Status)
}

func TestPausedGroupMakesNoClaimsWhileItWaits(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Fill("q", 200, 1)
	require.Equal(t, http.StatusOK, ts.Post("/api/v1/resources/queues/q/pause", "").Status)
	waiting := ts.PopLater("/api/v1/pop/queue/q?consumerGroup=g&subscriptionMode=all&wait=true&timeout=60000")
	ts.WaitUntilListed("q", "g")
	before := popCalls(ts)
	for i := range 50 {
		ts.PushOne("q", fmt.Sprint("new", i), "1")
	}
	require.Less(t, popCalls(ts)-before, int64(10))
	require.Equal(t, http.StatusOK, ts.Post("/api/v1/resources/queues/q/resume", "").Status)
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

// drainWithLimits stores messages, and checks that exactly total of them reach eight workers on two servers and two
// that use SQL transactions.
func drainWithLimits(t *testing.T, stored, total int32, controls string) *deliveryLog {
	first := apitest.NewServer(t)
	servers, log := []*apitest.Server{first, apitest.NewServerOn(t, first.DB)}, &deliveryLog{}
	first.Fill("q", int(stored)/3, 3)
	first.SetControls(controls)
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
			if got := ts.Pop("q", "consumerGroup=g&subscriptionMode=all&wait=true&timeout=200&batch=2&"+width); len(got.Messages) > 0 {
				log.work(began, got.PartitionsClaimed, len(got.Messages))
				ts.AckAll(got, "completed")
			}
		})
	}
	for range 2 {
		loop(func(began time.Time) {
			require.NoError(t, pgx.BeginFunc(context.Background(), first.DB.Pool, func(tx pgx.Tx) error {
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
	first.PopNothing("q", "consumerGroup=g")
	return log
}

//test:slow
func TestConcurrencyLimitHoldsAcrossServersAndSQL(t *testing.T) {
	t.Parallel()
	total := apitest.Size[int32](240, 600)
	log := drainWithLimits(t, total, total, `{"maxConcurrency":3}`)
	t.Logf("at most %d partitions were leased at once", log.highest)
	require.EqualValues(t, 3, log.highest)
}

//test:slow
func TestRateLimitHoldsAcrossServersAndSQL(t *testing.T) {
	t.Parallel()
	log := drainWithLimits(t, 180, 180, `{"rateLimit":{"messages":30,"perSeconds":1}}`)
	burst, took := log.burst(30), log.pops[len(log.pops)-1].ended.Sub(log.pops[0].began)
	t.Logf("180 messages in %s; no period had more than %.1f above the rate", took, burst)
	require.LessOrEqual(t, burst, 30.0)

	// Slow consumers stay below that rate anyway, but not below this one.
	drainWithLimits(t, 180, 60, `{"rateLimit":{"messages":60,"perSeconds":31536000}}`)
}

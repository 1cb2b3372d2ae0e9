package consume

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/notify"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/internal/waiting"
	"regent.local/regent/db/dbtest"
)

func TestMain(m *testing.M) { dbtest.Main(m) }

// testConsumer is a Consumer on its own database.
type testConsumer struct {
	*Consumer
	t *testing.T
}

func newTestConsumer(t *testing.T) *testConsumer {
	cfg := pool.Config{URL: dbtest.New(t).DSN, Size: 4, ExecMode: "cache_statement", AcquireTimeout: time.Minute}
	conns, err := pool.Open(t.Context(), cfg)
	require.NoError(t, err)
	var tasks sync.WaitGroup
	t.Cleanup(func() { tasks.Wait(); conns.Close() })
	deps := Deps{
		Pool:     pool.New(cfg, conns, func(error) {}),
		Batch:    batch.Config{Flushers: 1, WaitSlots: 1, Timeout: time.Minute, Traffic: batch.NewTraffic(2), Tasks: &tasks},
		Counters: metrics.NewCounters(), Log: slog.New(slog.DiscardHandler),
	}
	deps.Waiting = waiting.New(waiting.Config{}, waiting.Deps{
		Database: deps.Pool, Announcements: notify.New(deps.Pool, deps.Log), Counters: deps.Counters, Log: deps.Log, Tasks: &tasks,
	})
	t.Cleanup(deps.Waiting.Close)
	return &testConsumer{t: t, Consumer: New(Config{AcquireTimeout: time.Minute}, deps)}
}

func (ts *testConsumer) queryInt(query string, args ...any) (n int) {
	require.NoError(ts.t, ts.pool.Pgx().QueryRow(ts.t.Context(), query, args...).Scan(&n))
	return n
}

func (ts *testConsumer) pushOne(queue, partition, payload string) {
	ts.queryInt(`SELECT count(*) FROM queen.push_v1($1, $2::text::json, $3)`, queue, payload, partition)
}

func (ts *testConsumer) calls() int64 {
	n, _ := ts.counters.CallTotals(metrics.PopCall)
	return n
}

// request returns a pop of queue q.
func request(group string, partitions int32) PopRequest {
	queue := ident.QueueKey{Tenant: ident.DefaultTenant, Queue: "q"}
	return PopRequest{Queue: queue, Group: group, SubscriptionMode: "all", Batch: 9, Partitions: partitions}
}

func newTurn(r PopRequest, state int32) *turnEntry {
	entry := &turnEntry{Work: &turn{request: r}, Completion: batch.NewCompletion(1)}
	entry.Work.state.Store(state)
	return entry
}

func TestMessagesOfAnAbandonedClaimAreReleased(t *testing.T) {
	t.Parallel()
	ts := newTestConsumer(t)
	ts.pushOne("q", "a", `1`)
	ts.pushOne("q", "b", `2`)
	r := request("g", 1)
	gone, here := newTurn(r, turnGone), newTurn(r, turnRunning)
	ts.serveTogether([]*turnEntry{gone, here})
	require.Len(t, here.Work.result.Rows, 1)
	result, _, err := ts.claim(&r)
	require.NoError(t, err)
	require.Len(t, result.Rows, 1, "the other is free at once")
	require.EqualValues(t, 1, result.Rows[0].DeliveryAttempt)
	require.Equal(t, 0, ts.queryInt(`SELECT sum(batch_retry_count)::int FROM queen.log_consumers`), "no retry was charged")
}

// Pops that share a call get the partitions in turns, each up to its own limit.
func TestPartitionsAreDealtEvenly(t *testing.T) {
	t.Parallel()
	ts := newTestConsumer(t)
	for i := range 8 {
		ts.pushOne("q", fmt.Sprint(i), `1`)
	}
	var pops []*turnEntry
	for _, leases := range []int32{100, 0, 2, 100} {
		r := request("g", 1)
		r.Leases = leases
		pops = append(pops, newTurn(r, turnRunning))
	}
	ts.serveTogether(slices.Clone(pops))
	for i, want := range []int{3, 1, 2, 2} {
		require.Len(t, pops[i].Work.result.Rows, want)
	}
	require.EqualValues(t, 1, ts.calls())
}

// One error fails only its pop. A second in a row fails the rest of the batch.
func TestPopsOfSeveralPartitionsFailAlone(t *testing.T) {
	t.Parallel()
	ts := newTestConsumer(t)
	ts.pushOne("q", "a", `1`)
	good := request("g", 9)
	wrong := good
	wrong.Queue.Queue = strings.Repeat("q", 300)
	together := func(requests ...PopRequest) (all []*turnEntry) {
		for _, r := range requests {
			all = append(all, newTurn(r, turnOpen))
		}
		ts.pops.Submit(all)
		for _, entry := range all {
			require.NoError(t, entry.Completion.Wait(t.Context()))
		}
		return all
	}
	all := together(wrong, good, wrong, good)
	require.Error(t, all[0].Err)
	require.Len(t, all[1].Work.result.Rows, 1)
	require.Error(t, all[2].Err)
	require.NoError(t, all[3].Err)
	for _, entry := range together(wrong, wrong, good) {
		require.Error(t, entry.Err)
	}
}

func TestNoCallForAnAbandonedClaim(t *testing.T) {
	t.Parallel()
	ts := newTestConsumer(t)
	ts.pushOne("q", "a", `1`)
	for _, partitions := range []int32{9, 1} {
		r, calls := request(fmt.Sprint(partitions), partitions), ts.calls()
		gone, here := newTurn(r, turnGone), newTurn(r, turnOpen)
		ts.pops.Submit([]*turnEntry{gone, here})
		require.NoError(t, here.Completion.Wait(t.Context()))
		require.Len(t, here.Work.result.Rows, 1)
		require.Empty(t, gone.Work.result.Rows)
		require.EqualValues(t, 1, ts.calls()-calls)
	}
}

// A timed-out pop leaves with an empty response once its group is subscribed, and otherwise as
// busy. Only a disconnected client leaves a running call.
func TestWhenAPopLeavesTheQueue(t *testing.T) {
	t.Parallel()
	ts := newTestConsumer(t)
	_, _, err := ts.claim(new(request("subscribed", 1)))
	require.NoError(t, err)
	synctest.Test(t, func(t *testing.T) {
		c := &Consumer{cfg: Config{AcquireTimeout: 50 * time.Millisecond}, waiting: ts.waiting}
		await := func(ctx context.Context, state int32, change func(*PopRequest)) (int32, error) {
			r := new(request("g", 1))
			r.Wait, r.began, r.Timeout = true, time.Now(), 10*time.Millisecond
			change(r)
			entry := newTurn(*r, state)
			ends := 20 * time.Second
			if state == turnDone || state == turnRunning && ctx.Err() == nil {
				ends = 80 * time.Millisecond
			}
			defer time.AfterFunc(ends, entry.Completion.FinishOne).Stop()
			err := c.awaitTurn(ctx, r, entry)
			return entry.Work.state.Load(), err
		}
		gone, leave := context.WithCancel(t.Context())
		leave()
		for name, tc := range map[string]struct {
			change func(*PopRequest)
			err    error
		}{
			"not subscribed":                  {func(*PopRequest) {}, batch.ErrBusy},
			"subscribed by another pop":       {func(r *PopRequest) { r.Group = "subscribed" }, errLate},
			"an earlier call of its own":      {func(r *PopRequest) { r.repeated = true }, errLate},
			"an earlier call, and no timeout": {func(r *PopRequest) { r.repeated, r.Timeout = true, 0 }, errLate},
			"no group to subscribe":           {func(r *PopRequest) { r.Group = ident.QueueMode }, errLate},
			"does not wait":                   {func(r *PopRequest) { r.Group, r.Wait = ident.QueueMode, false }, batch.ErrBusy},
			"held back after an earlier call": {func(r *PopRequest) { r.repeated, r.waitedForBatch = true, true }, batch.ErrBusy},
			"no timeout":                      {func(r *PopRequest) { r.Group, r.Timeout = ident.QueueMode, 0 }, batch.ErrBusy},
		} {
			state, err := await(t.Context(), turnOpen, tc.change)
			require.Equal(t, tc.err, err, name)
			require.EqualValues(t, turnGone, state, name)
			state, err = await(t.Context(), turnRunning, tc.change)
			require.NoError(t, err, name)
			require.EqualValues(t, turnRunning, state, name)
			for _, before := range []int32{turnOpen, turnRunning} {
				state, err = await(gone, before, tc.change)
				require.Error(t, err, name)
				require.EqualValues(t, turnGone, state, name)
			}
			state, err = await(gone, turnDone, tc.change)
			require.NoError(t, err, name)
			require.EqualValues(t, turnDone, state, name)
		}
	})
}

// However short its timeout, a pop waits a second for its first call. For a later call it waits only until the timeout.
func TestShortTimeoutAllowsAFirstCall(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := &Consumer{cfg: Config{AcquireTimeout: time.Minute}}
		for _, tc := range []struct {
			timeout  time.Duration
			repeated bool
			want     time.Duration
		}{
			{time.Millisecond, false, time.Second},
			{time.Millisecond, true, time.Millisecond},
			{3 * time.Second, false, 3 * time.Second},
		} {
			r := new(request(ident.QueueMode, 1))
			r.Wait, r.began, r.Timeout, r.repeated = true, time.Now(), tc.timeout, tc.repeated
			require.ErrorIs(t, c.awaitTurn(t.Context(), r, newTurn(*r, turnOpen)), errLate)
			require.Equal(t, tc.want, time.Since(r.began), "%+v", tc)
		}
	})
}

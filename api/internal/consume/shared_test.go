package consume

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/longpoll"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/db"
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
	return &testConsumer{t: t, Consumer: New(Config{AcquireTimeout: time.Minute}, Deps{
		Pool:    pool.New(cfg, conns, func(error) {}),
		Batch:   batch.Config{Flushers: 1, WaitSlots: 1, Timeout: time.Minute, Traffic: batch.NewTraffic(2), Tasks: &tasks},
		Waiters: longpoll.NewRegistry(), Counters: metrics.NewCounters(false), Log: slog.New(slog.DiscardHandler),
	})}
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

func groupKey(group string) longpoll.Key {
	return longpoll.Key{QueueKey: ident.QueueKey{Tenant: ident.DefaultTenant, Queue: "q"}, Group: group}
}

func TestMessagesOfAnAbandonedClaimAreReleased(t *testing.T) {
	t.Parallel()
	ts := newTestConsumer(t)
	ts.pushOne("q", "a", `1`)
	ts.pushOne("q", "b", `2`)
	group, mode := "g", "all"
	args := db.PopParams{Queue: "q", ConsumerGroup: &group, SubscriptionMode: &mode, Batch: 1, MaxPartitions: 2, Apart: true, TenantID: ident.DefaultTenant}
	rows, err := db.New(ts.pool.Pgx()).Pop(t.Context(), args)
	require.NoError(t, err)
	require.Len(t, rows, 2)
	gone, here := &claim{args: args}, &claim{args: args}
	gone.state.Store(claimGone)
	here.state.Store(claimRunning)
	ts.distribute([]*claim{gone, here}, args, rows)
	require.Empty(t, gone.rows)
	require.Len(t, here.rows, 1)
	rows, err = ts.popOnce(args)
	require.NoError(t, err)
	require.Len(t, rows, 1, "the other is free at once")
	require.Equal(t, 0, ts.queryInt(`SELECT sum(batch_retry_count)::int FROM queen.log_consumers`), "no retry was charged")
}

// One error fails only its pop. A second in a row fails the rest of the batch.
func TestPopsOfSeveralPartitionsFailAlone(t *testing.T) {
	t.Parallel()
	ts := newTestConsumer(t)
	ts.pushOne("q", "a", `1`)
	group, mode := "g", "all"
	good := db.PopParams{Queue: "q", ConsumerGroup: &group, SubscriptionMode: &mode, Batch: 9, MaxPartitions: 9, TenantID: ident.DefaultTenant}
	wrong := good
	wrong.Queue = strings.Repeat("q", 300)
	together := func(calls ...db.PopParams) (all []*claimEntry) {
		for _, args := range calls {
			all = append(all, &claimEntry{Work: &claim{args: args, wide: true}, Completion: batch.NewCompletion(1)})
		}
		ts.pops.Submit(all)
		for _, entry := range all {
			require.NoError(t, entry.Completion.Wait(t.Context()))
		}
		return all
	}
	all := together(wrong, good, wrong, good)
	require.Error(t, all[0].Err)
	require.Len(t, all[1].Work.rows, 1)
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
	for _, wide := range []bool{true, false} {
		group, mode, calls := fmt.Sprint(wide), "all", ts.calls()
		args := db.PopParams{Queue: "q", ConsumerGroup: &group, SubscriptionMode: &mode, Batch: 9, MaxPartitions: 9, TenantID: ident.DefaultTenant}
		gone, here := &claim{args: args, wide: wide}, &claim{args: args, wide: wide}
		gone.state.Store(claimGone)
		last := batch.NewCompletion(1)
		ts.pops.Submit([]*claimEntry{{Work: gone, Completion: batch.NewCompletion(1)}, {Work: here, Completion: last}})
		require.NoError(t, last.Wait(t.Context()))
		require.Len(t, here.rows, 1)
		require.Empty(t, gone.rows)
		require.EqualValues(t, 1, ts.calls()-calls)
	}
}

// A timed-out pop leaves with an empty response once its group is subscribed, and otherwise as
// busy. Only a disconnected client leaves a running call.
func TestWhenAPopLeavesTheQueue(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := &Consumer{cfg: Config{AcquireTimeout: 50 * time.Millisecond}}
		await := func(ctx context.Context, state int32, change func(*PopRequest)) (int32, error) {
			r := &PopRequest{Wait: true, began: time.Now(), Timeout: 10 * time.Millisecond, Args: db.PopParams{ConsumerGroup: new("g"), Queue: "q", TenantID: ident.DefaultTenant}}
			change(r)
			entry := &claimEntry{Work: &claim{}, Completion: batch.NewCompletion(1)}
			entry.Work.state.Store(state)
			ends := 20 * time.Second
			if state == claimTaken || state == claimRunning && ctx.Err() == nil {
				ends = 80 * time.Millisecond
			}
			defer time.AfterFunc(ends, entry.Completion.FinishOne).Stop()
			err := c.awaitTurn(ctx, r, entry, time.Now())
			return entry.Work.state.Load(), err
		}
		gone, leave := context.WithCancel(t.Context())
		leave()
		for name, tc := range map[string]struct {
			change func(*PopRequest)
			err    error
		}{
			"never searched":                  {func(*PopRequest) {}, batch.ErrBusy},
			"searched before":                 {func(*PopRequest) { c.waiters.Searched(groupKey("g"), time.Now().Add(-time.Hour)) }, batch.ErrBusy},
			"another call searched meanwhile": {func(r *PopRequest) { c.waiters.Searched(groupKey("g"), r.began.Add(1)) }, errLate},
			"an earlier call of its own":      {func(r *PopRequest) { r.repeated = true }, errLate},
			"an earlier call, and no timeout": {func(r *PopRequest) { r.repeated, r.Timeout = true, 0 }, errLate},
			"no group to subscribe":           {func(r *PopRequest) { *r.Args.ConsumerGroup = ident.QueueMode }, errLate},
			"does not wait":                   {func(r *PopRequest) { *r.Args.ConsumerGroup, r.Wait = ident.QueueMode, false }, batch.ErrBusy},
			"held back after an earlier call": {func(r *PopRequest) { r.repeated, r.held = true, true }, batch.ErrBusy},
			"no timeout":                      {func(r *PopRequest) { *r.Args.ConsumerGroup, r.Timeout = ident.QueueMode, 0 }, batch.ErrBusy},
		} {
			c.waiters = longpoll.NewRegistry()
			c.waiters.Enter(groupKey("g"))
			state, err := await(t.Context(), claimOpen, tc.change)
			require.Equal(t, tc.err, err, name)
			require.EqualValues(t, claimGone, state, name)
			state, err = await(t.Context(), claimRunning, tc.change)
			require.NoError(t, err, name)
			require.EqualValues(t, claimRunning, state, name)
			for _, before := range []int32{claimOpen, claimRunning} {
				state, err = await(gone, before, tc.change)
				require.Error(t, err, name)
				require.EqualValues(t, claimGone, state, name)
			}
			state, err = await(gone, claimTaken, tc.change)
			require.NoError(t, err, name)
			require.EqualValues(t, claimTaken, state, name)
		}
	})
}

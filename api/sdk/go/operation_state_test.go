package regent_test

import (
	"context"
	"fmt"
	"iter"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func collect[T any](rows iter.Seq2[T, error]) (all []T) {
	for row, err := range rows {
		all = append(all, must(row, err))
	}
	return all
}

func TestKV(t *testing.T) {
	t.Parallel()
	const beyondFloat = 1<<53 + 1
	ctx, kv := t.Context(), regent.NewKV[int64](serve(t, nil), "keys")
	first := must(kv.Put(ctx, "a/1", beyondFloat, regent.TTL(time.Hour), regent.Expect(0)))
	require.Equal(t, regent.WriteResult[int64]{Reason: "exists", Value: beyondFloat, Version: first.Version},
		must(kv.Put(ctx, "a/1", 2, regent.Expect(0))))
	_, refusal := kv.Put(ctx, "a/1", 2, regent.Expect(first.Version))
	require.ErrorContains(t, refusal, "has a time to live")
	require.Equal(t, 2.0, must(kv.Increment(ctx, "a/2", 2, regent.AtMost(3))).Value)
	require.False(t, must(kv.Increment(ctx, "a/2", -3, regent.AtLeast(0))).Applied)
	_, err := kv.Put(ctx, "a/1", 1, regent.TTL(0))
	require.ErrorContains(t, err, "ttlSeconds")

	entries := collect(kv.List(ctx, "a/"))
	require.NotZero(t, entries[0].ExpiresAt)
	require.Zero(t, entries[1].ExpiresAt)
	require.True(t, must(kv.Delete(ctx, "a/1", regent.Expect(first.Version))).Applied)
	for key, want := range map[string]bool{"a/1": false, "a/2": true} {
		_, found, err := kv.Get(ctx, key)
		require.NoError(t, err)
		require.Equal(t, want, found, key)
	}
}

func TestWritesAreRepeatedOnlyAfterARateLimit(t *testing.T) {
	t.Parallel()
	var failure atomic.Int32
	kv := regent.NewKV[int](serve(t, func(w http.ResponseWriter, _ *http.Request) bool {
		status := int(failure.Swap(0))
		if status != 0 {
			w.WriteHeader(status)
		}
		return status != 0
	}), "keys")
	failure.Store(http.StatusBadGateway)
	_, err := kv.Increment(t.Context(), "n", 1)
	require.ErrorContains(t, err, "502")
	failure.Store(http.StatusTooManyRequests)
	require.Equal(t, 1.0, must(kv.Increment(t.Context(), "n", 1)).Value)
	failure.Store(http.StatusBadGateway)
	require.Len(t, collect(kv.List(t.Context(), "")), 1)
}

func TestTimers(t *testing.T) {
	t.Parallel()
	ctx, c := t.Context(), serve(t, nil)
	var tx regent.Transaction
	for n := range 101 {
		tx.Schedule("later", regent.Timer{Key: fmt.Sprint("a/", n), Delay: time.Hour})
	}
	must(c.Commit(ctx, &tx))
	timers := regent.NewTimers(c, "later")
	require.Len(t, collect(timers.List(ctx, "")), 101)
	require.EqualValues(t, "rescheduled", must(timers.Schedule(ctx, regent.Timer{Key: "a/1", Delay: time.Hour, Value: 1})).Status)
	require.Equal(t, "MQ==", *must(timers.Get(ctx, "a/1")).Payload)
	require.True(t, must(timers.Cancel(ctx, "a/1")))
	require.False(t, must(timers.Cancel(ctx, "a/1")))
	require.False(t, must(timers.Get(ctx, "a/1")).Found)
}

func TestTransactionInAHandler(t *testing.T) {
	t.Parallel()
	c := serve(t, nil)
	must(regent.Push(t.Context(), c, "payments", regent.Item[float64]{Value: 5}, regent.Item[float64]{Value: 7}))
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	options := regent.Consumer{OnError: regent.ErrorHandlerFunc(func(err error, _ *rest.PoppedMessage) { t.Error(err) })}
	require.NoError(t, regent.Consume(ctx, c, "payments", options, func(ctx context.Context, m regent.Message[float64]) error {
		if m.Value == 7 {
			stop()
		}
		var tx regent.Transaction
		tx.Ack(m.PoppedMessage)
		tx.Increment("tx", "sum", m.Value)
		tx.Delete("tx", "none")
		tx.Cancel("later", "none")
		tx.Push("paid", regent.Item[any]{Value: m.Value})
		_, err := c.Commit(ctx, &tx)
		return err
	}))

	var conflict regent.Transaction
	conflict.Put("tx", "sum", 0, regent.Expect(0))
	_, err := c.Commit(t.Context(), &conflict)
	var rollback *regent.RollbackError
	require.ErrorAs(t, err, &rollback)
	require.Equal(t, "kv_precondition", rollback.Reason)
	require.Equal(t, 12, collect(regent.NewKV[int](c, "tx").List(t.Context(), ""))[0].Value)

	conflict.Push("paid", regent.Item[any]{Value: make(chan int)})
	_, err = c.Commit(t.Context(), &conflict)
	require.ErrorContains(t, err, "encode message")
}

func TestStream(t *testing.T) {
	t.Parallel()
	ctx, c := t.Context(), serve(t, nil)
	must(regent.Push(ctx, c, "sales", regent.Item[int]{Value: 40}, regent.Item[int]{Value: 2}))
	options := regent.StreamOptions{Batch: 1, Wait: time.Millisecond, StateTTL: time.Hour}
	stream := must(regent.NewStream[int, int](ctx, c, "revenue", "sales", options))
	var partitionID string
	for cycle := must(stream.Next(ctx)); cycle != nil; cycle = must(stream.Next(ctx)) {
		cycle.Put("total", cycle.State["total"]+cycle.Messages[0].Value)
		require.NoError(t, stream.Commit(ctx, cycle))
		require.ErrorAs(t, stream.Commit(ctx, cycle), new(*regent.RollbackError))
		partitionID = cycle.PartitionID
	}
	flush := must(stream.Open(ctx, partitionID))
	flush.Push("totals", regent.Item[any]{Value: flush.State["total"]})
	flush.Delete("total")
	require.NoError(t, stream.Commit(ctx, flush))
	require.Empty(t, must(stream.Open(ctx, partitionID)).State)
	output := must(regent.NewStream[int, int](ctx, c, "reader", "totals", options))
	require.Equal(t, 42, must(output.Next(ctx)).Messages[0].Value)
}

// A worker without a lease emits a window while a leased cycle that has read it is still at work.
func TestStreamEmitsAWindowOnce(t *testing.T) {
	t.Parallel()
	type window struct {
		End int64 `json:"windowEnd"`
	}
	ctx, c := t.Context(), serve(t, nil)
	must(regent.Push(ctx, c, "clicks", regent.Item[int]{Value: 1}, regent.Item[int]{Value: 2}))
	stream := must(regent.NewStream[int, window](ctx, c, "counts", "clicks", regent.StreamOptions{Batch: 1}))
	first := must(stream.Next(ctx))
	first.Put("w", window{10})
	require.NoError(t, stream.Commit(ctx, first))
	leased, flush := must(stream.Next(ctx)), must(stream.Open(ctx, first.PartitionID))
	for _, cycle := range []*regent.Cycle[int, window]{leased, flush} {
		cycle.Delete("w")
		cycle.Push("counted", regent.Item[any]{Value: 1})
	}
	require.NoError(t, stream.Commit(ctx, flush))
	require.ErrorAs(t, stream.Commit(ctx, leased), new(*regent.RollbackError))
	again := must(stream.Next(ctx))
	require.NotNil(t, again, "the batch returns without waiting for its lease to expire")
	require.Equal(t, 2, again.Messages[0].Value)

	for _, end := range []int64{20, 30} { // a cycle's own commit does not make it stale
		flush.Put("w", window{end})
		require.NoError(t, stream.Commit(ctx, flush))
	}
	require.Equal(t, first.PartitionID, collect(stream.Partitions(ctx))[0].PartitionID)
	for end, want := range map[int64]int{0: 0, 29: 0, 30: 1} {
		require.Len(t, collect(stream.RipePartitions(ctx, end)), want)
	}
}

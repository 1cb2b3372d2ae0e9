package regent_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/db/dbtest"
)

func TestMain(m *testing.M) { dbtest.Main(m) }

type order struct {
	Number int    `json:"number"`
	City   string `json:"city,omitempty"`
}

// serve starts a real server. If intercept is not nil, it sees every request first.
func serve(t *testing.T, intercept func(http.ResponseWriter, *http.Request) (handled bool)) *regent.Client {
	t.Helper()
	url := startServer(t, dbtest.Reused(t), intercept)
	transport := &http.Transport{}
	t.Cleanup(transport.CloseIdleConnections)
	c, err := regent.New(url, regent.WithHTTPClient(&http.Client{Transport: transport}))
	require.NoError(t, err)
	return c
}

func orders(n int) []regent.Item[order] {
	items := make([]regent.Item[order], n)
	for i := range items {
		items[i] = regent.Item[order]{Value: order{Number: i}, Partition: fmt.Sprint("c", i%3)}
	}
	return items
}

func TestConsumeDeliversInOrderAndStopsGracefully(t *testing.T) {
	t.Parallel()
	c := serve(t, nil)
	_, err := regent.Push(t.Context(), c, "orders", orders(30)...)
	require.NoError(t, err)
	ctx, stop := context.WithCancel(t.Context())
	seen := map[string][]int{}
	n := 0
	consumer := regent.Consumer{Group: "g", Batch: 7, Wait: time.Second}
	handle := func(_ context.Context, m regent.Message[order]) error {
		seen[m.Partition] = append(seen[m.Partition], m.Value.Number)
		if n++; n == 17 {
			stop()
		}
		return nil
	}
	require.NoError(t, regent.Consume(ctx, c, "orders", consumer, handle))
	require.Equal(t, 17, n, "no handler starts after the stop")

	ctx, stop = context.WithCancel(t.Context())
	require.NoError(t, regent.Consume(ctx, c, "orders", consumer, func(ctx context.Context, m regent.Message[order]) error {
		require.Equal(t, int64(1), m.DeliveryAttempt)
		if n == 29 {
			stop()
		}
		return handle(ctx, m)
	}))
	for partition, numbers := range seen {
		require.Len(t, numbers, 10, partition)
		require.IsIncreasing(t, numbers, "released messages are delivered once, in order")
	}
}

func TestFailuresAreRedeliveredAndDeadLettersAreNot(t *testing.T) {
	t.Parallel()
	c := serve(t, nil)
	_, err := regent.Push(t.Context(), c, "q", regent.Item[any]{Value: order{Number: 1}}, regent.Item[any]{Value: "no order"}, regent.Item[any]{Value: order{Number: 3}}, regent.Item[any]{Value: order{Number: 4}})
	require.NoError(t, err)
	ctx, stop := context.WithCancel(t.Context())
	var seen []int
	require.NoError(t, regent.Consume(ctx, c, "q", regent.Consumer{Group: "g", Wait: time.Second, Backoff: time.Millisecond}, func(_ context.Context, m regent.Message[order]) error {
		seen = append(seen, m.Value.Number)
		switch {
		case m.Value.Number == 1 && m.DeliveryAttempt == 1:
			return errors.New("not today")
		case m.Value.Number == 3:
			return fmt.Errorf("%w: never", regent.ErrDead)
		case m.Value.Number == 4:
			stop()
		}
		return nil
	}))
	require.Equal(t, []int{1, 1, 3, 4}, seen)
	letters, err := c.ListDeadLettersWithResponse(t.Context(), &rest.ListDeadLettersParams{})
	require.NoError(t, err)
	require.Len(t, letters.JSON200.Messages, 2)
	require.Contains(t, *letters.JSON200.Messages[0].ErrorMessage, "never")
	require.JSONEq(t, `{"number":3}`, string(letters.JSON200.Messages[0].Data))
}

func TestPayloadsArriveByteForByte(t *testing.T) {
	t.Parallel()
	c := serve(t, nil)
	want := []string{`null`, `{"a":1,"a":2}`, `1e400`, `"\u00e9"`}
	for _, payload := range want {
		_, err := regent.Push(t.Context(), c, "q", regent.Item[json.RawMessage]{Value: json.RawMessage(payload)})
		require.NoError(t, err)
	}
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	var got []string
	require.NoError(t, regent.Consume(ctx, c, "q", regent.Consumer{}, func(_ context.Context, m regent.Message[json.RawMessage]) error {
		if got = append(got, string(m.Data)); len(got) == len(want) {
			stop()
		}
		return nil
	}))
	require.Equal(t, want, got)
}

func TestPayloadAtTheNestingLimitAffectsNoOtherPartition(t *testing.T) {
	t.Parallel()
	database := dbtest.Reused(t)
	_, err := database.Pool.Exec(t.Context(), `SELECT queen.push_v1('q', (repeat('[', n) || repeat(']', n))::json, n::text)
		FROM unnest('{1,9997,9998,10000,10001}'::int[]) n`)
	require.NoError(t, err)
	c, err := regent.New(startServer(t, database, nil), regent.WithTries(1))
	require.NoError(t, err)
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	var handled, arrays atomic.Int32
	require.NoError(t, regent.Consume(ctx, c, "q", regent.Consumer{Concurrency: 5}, func(_ context.Context, m regent.Message[any]) error {
		if _, ok := m.Value.([]any); ok {
			arrays.Add(1)
		}
		if handled.Add(1) == 5 {
			stop()
		}
		return nil
	}))
	require.EqualValues(t, 5, handled.Load())
	require.EqualValues(t, 2, arrays.Load(), "the deeper ones arrive as strings")
}

//test:slow
func TestLeaseIsRenewedWhileAHandlerWorks(t *testing.T) {
	t.Parallel()
	var times, renewals atomic.Int32
	c := serve(t, func(_ http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path == "/api/v1/leases/extend" {
			renewals.Add(1)
		}
		return false
	})
	_, err := regent.Push(t.Context(), c, "q", orders(1)...)
	require.NoError(t, err)
	ctx, stop := context.WithCancel(t.Context())
	consume := func() error {
		return regent.Consume(ctx, c, "q", regent.Consumer{Group: "g", Wait: 200 * time.Millisecond, Lease: 6 * time.Second}, func(ctx context.Context, _ regent.Message[order]) error {
			times.Add(1)
			time.Sleep(7 * time.Second) // longer than the lease: this is what the test is about
			for renewals.Load() < 2 && times.Load() == 1 {
				time.Sleep(10 * time.Millisecond)
			}
			stop()
			return nil
		})
	}
	var both sync.WaitGroup
	both.Go(func() { require.NoError(t, consume()) })
	both.Go(func() { require.NoError(t, consume()) })
	both.Wait()
	require.EqualValues(t, 1, times.Load(), "nobody else got it")
}

func TestRetriedPushStoresOnce(t *testing.T) {
	t.Parallel()
	var calls atomic.Int32
	c := serve(t, func(w http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path != "/api/v1/push" {
			return false
		}
		switch calls.Add(1) {
		case 1:
			w.Header().Set("Retry-After", "0")
			w.WriteHeader(http.StatusServiceUnavailable)
			return true
		case 2:
			panic(http.ErrAbortHandler) // a connection that breaks
		}
		return false
	})
	batcher := regent.NewBatcher[order](c, "q", 50, 20*time.Millisecond)
	var all sync.WaitGroup
	for _, item := range orders(120) {
		all.Go(func() { require.NoError(t, batcher.Push(t.Context(), item)) })
	}
	all.Wait()
	batcher.Close()
	require.Less(t, calls.Load(), int32(30), "few calls")
	depth, err := c.GetQueueDepthWithResponse(t.Context(), "q", &rest.GetQueueDepthParams{})
	require.NoError(t, err)
	require.EqualValues(t, 120, depth.JSON200.Pending)
}

func TestErrorsNameTheField(t *testing.T) {
	t.Parallel()
	c := serve(t, nil)
	_, err := regent.Push(t.Context(), c, "bad\x01name", orders(1)...)
	var response *regent.Error
	require.ErrorAs(t, err, &response)
	require.Equal(t, http.StatusBadRequest, response.Status)
	require.Contains(t, response.Text, "queue")
	require.False(t, response.Retryable)
}

func TestConflationNeedsAGroup(t *testing.T) {
	t.Parallel()
	w := regent.NewWorker(nil)
	regent.Handle(w, "orders", regent.Consumer{Conflation: true}, func(context.Context, regent.Message[order]) error { return nil })
	require.EqualError(t, w.Run(t.Context()), `queue "orders": the option Conflation needs a Group`)
}

package integration

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
	"regent.local/regent/workers"
)

// lifetimeTotal is one column of the lifetime totals.
func lifetimeTotal(ts *apitest.Server, column string) int {
	ts.T.Helper()
	return ts.QueryInt(`SELECT coalesce(sum(` + column + `), 0)::bigint FROM queen.worker_metrics_summary`)
}

// queueTotal is the sum of a column over the minutes of a queue.
func queueTotal(ts *apitest.Server, queue, column string) int {
	ts.T.Helper()
	return ts.QueryInt(`SELECT coalesce(sum(m.`+column+`), 0) FROM queen._queue_minutes('epoch', 'infinity') m JOIN queen.queues q ON q.id = m.queue_id WHERE q.name = $1`, queue)
}

// Process, cluster and queue totals stay exact under concurrent calls and flushes.
//
//test:quick
func TestCountersAreExact(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongAcquireWait)
	const clients, rounds, queues = 6, 4, 3
	ctx, flushed := context.WithCancel(context.Background())
	var flushing, working sync.WaitGroup
	flushing.Go(func() {
		for ctx.Err() == nil {
			if _, err := workers.FlushMetrics(context.Background(), db.New(ts.DB.Pool), ts.Server); err != nil {
				t.Error(err)
				return
			}
			pool.Sleep(ctx, 20*time.Millisecond)
		}
	})
	for c := range clients {
		working.Go(func() {
			queue := fmt.Sprintf("q%d", c%queues)
			for i := range rounds {
				body := fmt.Sprintf(`{"items":[{"queue":%[1]q,"partition":"p%[2]d","payload":1},{"queue":%[1]q,"partition":"p%[2]d","payload":2,"transactionId":"t%[2]d"}]}`, queue, c)
				if r, err := ts.Try(ctx, "POST", "/api/v1/push", body); err != nil || r.Status != http.StatusCreated {
					t.Error(err, r.Status)
					return
				}
				query := "?consumerGroup=g&subscriptionMode=all&batch=100"
				if i%2 == 1 {
					query += "&autoAck=true"
				}
				r, err := ts.Try(ctx, "GET", fmt.Sprintf("/api/v1/pop/queue/%s/partition/p%d%s", queue, c, query), "")
				if err != nil || r.Status != http.StatusOK {
					t.Error(err, r.Status)
					return
				}
				var got wire.PopResponse
				r.Decode(t, &got)
				var acks []string
				for _, m := range got.Messages {
					acks = append(acks, fmt.Sprintf(`{"transactionId":%q,"partitionId":%q,"leaseId":%q}`, m.TransactionID, m.PartitionID, m.LeaseID))
				}
				if i%2 == 0 {
					if r, err := ts.Try(ctx, "POST", "/api/v1/ack/batch", `{"consumerGroup":"g","acknowledgments":[`+strings.Join(acks, ",")+`]}`); err != nil || r.Status != http.StatusOK {
						t.Error(err, r.Status)
					}
				}
			}
		})
	}
	working.Wait()
	flushed()
	flushing.Wait()
	require.False(t, t.Failed())
	ts.FlushMetrics()

	// The second item of all rounds but the first is a duplicate.
	const requests, stored = clients * rounds, clients * (rounds + 1)
	require.Equal(t, stored, ts.QueryInt(`SELECT sum(frames) FROM queen.log_segments`))
	for column, want := range map[string]int{"total_push_requests": requests, "total_pop_requests": requests, "total_ack_requests": requests / 2,
		"total_push_messages": stored, "total_pop_messages": stored, "total_ack_messages": stored, "total_ack_success": stored, "total_ack_failed": 0, "total_db_errors": 0} {
		require.Equal(t, want, lifetimeTotal(ts, column), column)
		require.Equal(t, want, ts.QueryInt(`SELECT sum(`+strings.Replace(strings.TrimSuffix(strings.TrimPrefix(column, "total_"), "s")+"_count", "ack_succes_", "ack_success_", 1)+`) FROM queen.worker_metrics`), "rows: %s", column)
	}
	for q := range queues {
		for column, total := range map[string]int{"push_request_count": requests, "push_message_count": stored, "pop_count": stored, "lag_count": stored,
			"ack_request_count": requests / 2, "ack_success_count": stored, "ack_failed_count": 0, "pop_empty_count": 0} {
			require.Equal(t, total/queues, queueTotal(ts, fmt.Sprintf("q%d", q), column), column)
		}
	}
}

// This covers rejected and negative acks, dead letters, transactions, empty pops, pops by labels, acks of partitions
// that the server has not seen, conflation and lag.
func TestCountersIncludeFailuresTransactionsAndConflation(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	other := apitest.NewServerOn(t, ts.DB, apitest.WithoutListener)
	ts.Configure(`{"queue":"a.b","namespace":"n","options":{"retryLimit":0}}`)
	ts.PushOne("a.b", "p", `1`)
	ts.PushOne("a.b", "p", `2`)
	got := ts.Pop("a.b", "batch=2")
	require.Equal(t, http.StatusNoContent, ts.Get("/api/v1/pop/queue/a.b").Status)
	// Acked at a server that does not know the partition.
	r := other.Post("/api/v1/ack/batch", fmt.Sprintf(`{"acknowledgments":[{"transactionId":%q,"partitionId":%q,"status":"dlq"},{"transactionId":%q,"partitionId":%q},{"transactionId":"x","partitionId":"none"}]}`,
		got.Messages[0].TransactionID, got.Messages[0].PartitionID, got.Messages[1].TransactionID, got.Messages[1].PartitionID))
	require.Equal(t, http.StatusOK, r.Status)
	// A transaction over two queues: one message is a repeat inside the call.
	ts.PushOne("a.b", "p", `3`)
	leased := ts.Pop("a.b", "batch=1").Messages[0]
	done := ts.Transact(fmt.Sprintf(`{"operations":[{"type":"push","items":[{"queue":"c","payload":1,"transactionId":"T"},{"queue":"c","payload":1,"transactionId":"T"}]},
		{"type":"ack","transactionId":%q,"partitionId":%q,"leaseId":%q}]}`, leased.TransactionID, leased.PartitionID, leased.LeaseID))
	require.True(t, done.Success)
	require.Equal(t, http.StatusOK, ts.Get("/api/v1/pop?namespace=n&consumerGroup=d&subscriptionMode=all&autoAck=true&batch=2").Status)
	ts.Exec(`UPDATE queen.log_segments SET created_at = created_at - interval '10 seconds'`)
	require.Equal(t, http.StatusOK, ts.Get("/api/v1/pop/queue/a.b?consumerGroup=late&subscriptionMode=all&conflation=true").Status)
	ts.FlushMetrics()
	other.FlushMetrics()
	for column, want := range map[string]int{"total_ack_success": 1 + 1 + 2, "total_ack_failed": 2, "total_ack_messages": 6, "total_dlq": 1, "total_transactions": 1,
		"total_push_messages": 4, "total_pop_messages": 2 + 1 + 2 + 1, "total_pop_requests": 5} {
		require.Equal(t, want, lifetimeTotal(ts, column), column)
	}
	for column, want := range map[string]int{"ack_request_count": 1, "ack_success_count": 4, "ack_failed_count": 1, "transaction_count": 1, "pop_count": 6, "pop_empty_count": 1} {
		require.Equal(t, want, queueTotal(ts, "a.b", column), column)
	}
	require.Equal(t, 1, queueTotal(ts, "c", "transaction_count"))
	require.Equal(t, 1, queueTotal(ts, "c", "push_message_count"))
	require.GreaterOrEqual(t, ts.QueryInt(`SELECT max(max_lag_ms) FROM queen.queue_lag_metrics`), 10_000, "age at delivery")
	require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM queen.worker_metrics WHERE max_lag_ms >= 10000 AND avg_lag_ms BETWEEN 1000 AND max_lag_ms - 1`))

	ts.PushOne("c", "Default", `2`)
	last := ts.Pop("c", "consumerGroup=g&subscriptionMode=all&conflation=true").Messages[0]
	require.True(t, ts.Ack(fmt.Sprintf(`{"transactionId":%q,"partitionId":%q,"leaseId":%q,"consumerGroup":"g"}`, last.TransactionID, last.PartitionID, last.LeaseID)).Success)
	ts.FlushMetrics()
	require.Equal(t, 1, queueTotal(ts, "c", "conflated_count"))
	require.Equal(t, 1, lifetimeTotal(ts, "total_conflated"))
}

// A buffered push counts as a database error, and its messages count when they are stored. A failed flush keeps its
// counts for the next one.
func TestCountersSurviveAnOutage(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewSpoolServer(t, t.TempDir())
	ts.PushOne("q", "p", `0`)
	link.SetDown(true)
	ts.PushBuffered("q", "p", `1`, `2`)
	_, err := workers.FlushMetrics(context.Background(), db.New(ts.Pool.Pgx()), ts.Server)
	require.Error(t, err)
	link.SetDown(false)
	ts.ReplaySpool()
	ts.FlushMetrics()
	require.Equal(t, 3, queueTotal(ts, "q", "push_message_count"))
	require.Equal(t, 3, lifetimeTotal(ts, "total_push_messages"))
	require.Equal(t, 3, lifetimeTotal(ts, "total_push_requests"))
	require.Positive(t, lifetimeTotal(ts, "total_db_errors"))
	errorsBefore := lifetimeTotal(ts, "total_db_errors")
	require.Equal(t, http.StatusNotFound, ts.Get("/api/v1/resources/queues/none").Status)
	ts.FlushMetrics()
	require.Equal(t, errorsBefore, lifetimeTotal(ts, "total_db_errors"), "a rejected request is not a database error")
}

// lossyQuerier loses the response of every flush.
type lossyQuerier struct {
	db.Querier
	lost int
}

func (f *lossyQuerier) FlushMetrics(ctx context.Context, arg db.FlushMetricsParams) (db.StepRow, error) {
	if _, err := f.Querier.FlushMetrics(ctx, arg); err != nil {
		return db.StepRow{}, err
	}
	f.lost++
	return db.StepRow{}, dberr.ErrUnavailable
}

// A flush whose response is lost is repeated with the same id and counts once. Later counts go into the next flush.
func TestFlushWithLostResponseCountsOnce(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	lossy := &lossyQuerier{Querier: db.New(ts.DB.Pool)}
	for i := range 3 {
		ts.PushOne("q", "p", `1`)
		_, err := workers.FlushMetrics(context.Background(), lossy, ts.Server)
		require.True(t, errors.Is(err, dberr.ErrUnavailable))
		require.Equal(t, i+1, lossy.lost)
		require.Equal(t, 1, lifetimeTotal(ts, "total_push_messages"), "only the first is stored, again and again")
	}
	ts.FlushMetrics()
	require.Equal(t, 3, lifetimeTotal(ts, "total_push_messages"))
	require.Equal(t, 3, queueTotal(ts, "q", "push_message_count"))
	require.Equal(t, 2, ts.QueryInt(`SELECT count(*) FROM queen.worker_metrics`))
}

// The flushes of two servers in one minute are one row of the queue.
func TestFlushesOfTwoServersAreCombined(t *testing.T) {
	t.Parallel()
	began := time.Now()
	one, two := apitest.TwoServers(t, apitest.WithoutListener)
	one.Configure(`{"queue":"q"}`)
	one.Configure(`{"queue":"idle"}`) // a pop counts as waiting just before it would create the queue
	for range 4 {
		one.PushOne("q", "p", `1`)
	}
	one.Exec(`UPDATE queen.log_segments SET created_at = created_at - interval '20 seconds' * (4 - base_offset)`)
	require.Len(t, one.Pop("q", "consumerGroup=a&subscriptionMode=all&batch=3&autoAck=true").Messages, 3) // 80, 60, 40 seconds
	require.Len(t, two.Pop("q", "consumerGroup=b&subscriptionMode=all&batch=1&autoAck=true").Messages, 1) // 80
	for looks, ts := range map[int]*apitest.Server{60: one, 30: two} {
		waiting := ts.PopLater(fmt.Sprintf("/api/v1/pop/queue/idle?wait=true&timeout=20000&consumerGroup=g%d", looks))
		ts.WaitForWaiters(1)
		for range looks {
			ts.Collector.Sample(0)
		}
		ts.FlushMetrics()
		defer func() { <-waiting }()
	}
	require.Equal(t, 4, queueTotal(one, "q", "push_message_count"))
	require.Equal(t, 4, queueTotal(one, "q", "ack_success_count"))
	// The minute may turn between the flushes; so the rows are added up here, as readers do.
	waiting := func(rows string) float64 {
		return float64(one.QueryInt(`SELECT round(100 * sum(p.parked_count)) FROM queen.`+rows+`('epoch', 'infinity') p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = 'idle'`)) / 100
	}
	// The servers also take a sample every second.
	more := time.Since(began).Seconds() + 2
	for _, rows := range []string{"_queue_minutes", "_parked_minutes"} {
		require.GreaterOrEqual(t, waiting(rows), 60/(60+more)+30/max(60, 30+more)-0.02, "a whole minute at one server, half of one at the other")
		require.LessOrEqual(t, waiting(rows), 1.52+more/60)
	}
	lag := one.QueryInt(`SELECT round(sum(avg_lag_ms * lag_count) FILTER (WHERE max_lag_ms > 30000) / 1000) FROM queen.queue_lag_metrics`)
	require.GreaterOrEqual(t, lag, 80+60+40+80-1, "the average is weighted by its samples")
	require.LessOrEqual(t, float64(lag), 80+60+40+80+4*more)
	most := one.QueryInt(`SELECT max(max_lag_ms) FROM queen.queue_lag_metrics`)
	require.GreaterOrEqual(t, most, 80_000)
	require.LessOrEqual(t, float64(most), 80_000+1000*more)
	require.Equal(t, 2, one.QueryInt(`SELECT count(*) FROM queen.system_metrics`))
	one.PushOne("idle", "p", `1`)
	one.PushOne("idle", "p", `1`)
}

package regent_test

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/db/dbtest"
)

// Workers on two servers number the messages of each partition, while leases expire and connections are terminated.
func TestStreamCountsEachMessageOnce(t *testing.T) {
	t.Parallel()
	const partitions = 4
	messages := 400
	if dbtest.IsExploring() {
		messages = 20_000
	}
	database := dbtest.Reused(t)
	ctx, stop := context.WithCancel(t.Context())
	var workers sync.WaitGroup
	defer http.DefaultClient.CloseIdleConnections()
	defer workers.Wait()
	defer stop()

	items := make([]regent.Item[int], messages)
	for i := range items {
		items[i] = regent.Item[int]{Value: i / partitions, Partition: fmt.Sprint(i % partitions)}
	}
	clients := []*regent.Client{must(regent.New(startServer(t, database, nil))), must(regent.New(startServer(t, database, nil)))}
	must(regent.Push(ctx, clients[0], "in", items...))
	faults := map[int64]string{
		5: `UPDATE queen.log_consumers SET lease_expires_at = now() WHERE worker_id IS NOT NULL`,
		20: `SELECT pg_terminate_backend(pid) FROM pg_stat_activity
			WHERE datname = current_database() AND query LIKE '-- name: StreamCycle%'`,
	}
	var cycles, failed atomic.Int64
	for i := range 4 {
		stream := must(regent.NewStream[int, int](ctx, clients[i%2], "count", "in", regent.StreamOptions{Batch: 10, Lease: 2 * time.Second}))
		workers.Go(func() {
			for ctx.Err() == nil {
				cycle, _ := stream.Next(ctx)
				if cycle == nil {
					continue
				}
				for _, m := range cycle.Messages {
					cycle.Push("out", regent.Item[any]{Value: []int{m.Value, cycle.State["n"]}, Partition: m.Partition})
					cycle.Put("n", cycle.State["n"]+1)
				}
				if fault, due := faults[cycles.Add(1)%30]; due {
					_, _ = database.Pool.Exec(ctx, fault)
				}
				if stream.Commit(ctx, cycle) != nil {
					failed.Add(1)
				}
			}
		})
	}

	count := func(query string) (n int) {
		require.NoError(t, database.Pool.QueryRow(t.Context(), query).Scan(&n))
		return n
	}
	require.Eventually(t, func() bool {
		return count(`SELECT coalesce(sum(committed + 1), 0) FROM queen.log_consumers`) == messages
	},
		10*time.Minute, 100*time.Millisecond)
	const output = `SELECT count(*) FROM generate_series(0, 3) p, queen.read_v1('out', p::text, 0, 10000) m`
	require.Equal(t, messages, count(output))
	require.Zero(t, count(output+` WHERE m.payload::text <> format('[%1$s,%1$s]', m."offset")`))
	require.Positive(t, failed.Load())
	t.Logf("%d of %d cycles failed", failed.Load(), cycles.Load())
}

package cost

import (
	"context"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// manyPartitions returns the number of partitions to create. REGENT_PARTITIONS overrides it and enables the absolute
// latency limits, which are meant for 100000 partitions.
func manyPartitions(t *testing.T) (n int, full bool) {
	t.Helper()
	given := os.Getenv("REGENT_PARTITIONS")
	if given == "" {
		return 4000, false
	}
	n, err := strconv.Atoi(given)
	require.NoError(t, err)
	return n, true
}

// A pop that finds two pending partitions among many reads about as many buffers as a pop on a queue with only two
// partitions. Under make explore it also compares latency.
func TestManyPartitions(t *testing.T) {
	n, full := manyPartitions(t)
	timed := full || dbtest.IsExploring()
	db := dbtest.New(t)
	ctx := context.Background()
	conn := db.Conn(t)
	exec := timedExec(t, conn)
	for queue, count := range map[string]int{"many": n, "few": 2} {
		for from := 0; from < count; from += 1000 {
			exec(`SELECT queen.push_many_v1($1, array_fill('{"n":1}'::json, ARRAY[$3::int]), ARRAY(SELECT 'p' || i FROM generate_series($2::int, $2 + $3 - 1) i))`,
				queue, from, min(1000, count-from))
		}
	}
	exec("VACUUM ANALYZE queen.log_partitions, queen.log_segments, queen.log_consumers")
	register := func(group, mode, from string) time.Duration {
		return exec(`SELECT queen.pop_v1('many', 1, $1, p_subscription_mode => $2, p_subscription_from => nullif($3, ''))`, group, mode, from)
	}
	all, since := register("all", "all", ""), register("since", "all", "2020-01-01T00:00:00Z")
	exec("SELECT queen.log_mark_clock_v1()")
	fresh := register("g", "new", "")
	exec("SELECT queen.pop_v1('few', 1, 'g', p_subscription_mode => 'new')")
	t.Logf("%d partitions: registration took %v in mode all, %v from a timestamp, %v in mode new", n, all, since, fresh)
	if full {
		require.Less(t, max(all, since, fresh), max(60*time.Second*time.Duration(n)/100_000, 10*time.Second), "time to register a group")
	}

	// The scan watermark advances a few seconds after the pushes.
	var old time.Time
	require.NoError(t, conn.QueryRow(ctx, "SELECT clock_timestamp()").Scan(&old))
	require.Eventually(t, func() bool {
		exec("SELECT queen.log_mark_clock_v1()")
		exec("SELECT queen.log_settle_heads_step_v1()")
		exec("SELECT queen._advance_watermark(id, 'g') FROM queen.queues WHERE name = 'many'")
		var done bool
		require.NoError(t, conn.QueryRow(ctx, `SELECT coalesce(bool_or(last_empty_scan_at > $1::timestamptz + interval '2 seconds'), false)
			FROM queen.consumer_watermarks w JOIN queen.queues q ON q.id = w.queue_id WHERE q.name = 'many'`, old).Scan(&done))
		return done
	}, 3*time.Minute, 200*time.Millisecond)

	read := map[string]int{}
	for _, queue := range []string{"few", "many"} {
		exec(`SELECT queen.push_many_v1($1, '{1,2}', '{p0,p1}')`, queue)
		pop := "SELECT * FROM queen.pop_v1('" + queue + "', 2, 'g', p_max_partitions => 2, p_auto_ack => true)"
		read[queue] = enginetest.Buffers(t, conn, pop)
		exec(pop) // buffers rolls back
	}
	t.Logf("buffers read by a pop: %v", read)
	require.Less(t, read["many"], 3*read["few"], "the cost of a pop grows with the number of partitions")

	rounds := enginetest.Sized(30, 300)
	if full {
		rounds = 2000
	}
	times := popLatencies(t, conn, n, rounds)
	if timed {
		require.Less(t, quantile(times["many"], 0.5), 3*quantile(times["few"], 0.5)+time.Millisecond, "median latency of a pop")
	}
	if full {
		require.Less(t, quantile(times["many"], 0.99), 5*time.Millisecond, "p99 latency of a pop")
	}
	enginetest.CheckInvariants(t, conn)
}

// timedExec returns a function that runs a statement and returns its duration.
func timedExec(t *testing.T, conn *pgx.Conn) func(sql string, args ...any) time.Duration {
	return func(sql string, args ...any) time.Duration {
		t.Helper()
		begin := time.Now()
		_, err := conn.Exec(t.Context(), sql, args...)
		require.NoError(t, err, sql)
		return time.Since(begin)
	}
}

// popLatencies pushes and pops two messages per round on both queues. It returns the sorted pop durations by queue.
func popLatencies(t *testing.T, conn *pgx.Conn, n, rounds int) map[string][]time.Duration {
	ctx, exec := t.Context(), timedExec(t, conn)
	times := map[string][]time.Duration{}
	for i := range rounds {
		if i%50 == 0 { // what the settle loop does
			exec("SELECT queen.log_mark_clock_v1()")
			exec("SELECT queen.log_settle_heads_step_v1()")
		}
		for queue, count := range map[string]int{"many": n, "few": 2} {
			exec(`SELECT queen.push_many_v1($1, array_fill('{"n":2}'::json, ARRAY[2]), ARRAY['p' || $2::int, 'p' || $3::int])`, queue, i*7%count, (i*7+1)%count)
			for range 2 {
				begin := time.Now()
				rows, err := conn.Query(ctx, "SELECT partition_id, lease_id, transaction_id FROM queen.pop_v1($1, 1, 'g')", queue)
				require.NoError(t, err)
				type popped struct{ Partition, Lease, ID string }
				got, err := pgx.CollectRows(rows, pgx.RowToStructByPos[popped])
				require.NoError(t, err)
				times[queue] = append(times[queue], time.Since(begin))
				require.Len(t, got, 1, "round %d: one of two pending", i)
				exec("SELECT queen.ack_v1($1, ARRAY[$2], $3, 'g')", got[0].Partition, got[0].ID, got[0].Lease)
			}
		}
	}
	for _, queue := range []string{"few", "many"} {
		slices.Sort(times[queue])
		t.Logf("pop of one of two pending, queue %s: median %v, p99 %v, longest %v", queue, quantile(times[queue], 0.5), quantile(times[queue], 0.99), quantile(times[queue], 1))
	}
	return times
}

// quantile of sorted durations.
func quantile(sorted []time.Duration, q float64) time.Duration {
	return sorted[int(q*float64(len(sorted)-1))]
}

package races

import (
	"encoding/json"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

const (
	popAsNew = `SELECT partition || ':' || payload FROM queen.pop_v1('q', 100, 'g', p_max_partitions => 100,
		p_auto_ack => true, p_subscription_mode => 'new') ORDER BY 1`
	countCursors = `SELECT count(*) FROM queen.log_consumers`
)

// dormantQueue returns a database with n partitions of one message each, which were written 40 days ago. The setup
// runs before that time passes.
func dormantQueue(t *testing.T, n int, setup ...string) enginetest.Race {
	t.Helper()
	r := enginetest.NewRaceOn(t, dbtest.New, append([]string{enginetest.FillPartitions(n)}, setup...)...)
	r.Exec(`WITH s AS (UPDATE queen.log_segments SET original_created_at = created_at, created_at = created_at - $1::interval),
		t AS (UPDATE queen.log_txns SET created_at = created_at - $1::interval)
		UPDATE queen.log_partitions SET created_at = created_at - $1, last_write_at = last_write_at - $1,
			last_stamp = last_stamp - $1, oldest_live_at = oldest_live_at - $1, oldest_txn_at = oldest_txn_at - $1`, "960 hours")
	// Other tests have open transactions, so a mark of this moment would not count as older than all of them.
	r.Exec(`INSERT INTO queen.clock_marks (marked_at, xid) VALUES (now() - interval '1 minute', '1')`)
	return r
}

func TestFirstPopOfNewMessagesPassesDormantPartitions(t *testing.T) {
	r := dormantQueue(t, 1100)
	r.Exec(`SELECT queen.push_v1('q', '"before"', 'p1')`)
	r.B.Exec(t, enginetest.Begin)
	r.B.Exec(t, `SELECT queen.push_v1('q', '"open"', 'p2'), queen.push_v1('q', '"open"', 'late')`)
	r.Wants(r.A, popAsNew)
	r.Wants(r.A, countCursors, int64(1))
	r.B.Exec(t, enginetest.Commit)
	r.Exec(`SELECT queen.push_v1('q', '"after"', p) FROM unnest('{p1,p3,p4}'::text[]) p`)

	r.Exec(`SELECT queen.log_refresh_all_stats_v1()`)
	r.Wants(r.A, `SELECT (queen.list_consumer_groups_v1() #>> '{0,totalLag}')::bigint
		UNION ALL SELECT sum(pending)::bigint FROM queen.partition_status
		UNION ALL SELECT lag FROM queen.group_stats`, int64(5), int64(5), int64(5))

	// Neither a later subscription time nor the check of the watermarks brings the old messages back.
	r.Exec(`SELECT queen.update_subscription_v1('g', '2000-01-01'), queen.log_repair_searches_step_v1()`)
	r.Wants(r.A, `SELECT count(*) FROM queen.consumer_watermarks`, int64(1))
	r.Wants(r.A, `SELECT count(*) FROM queen.pop_v1('q', 1, 'g', 'p5')`, int64(0))

	// Retention deletes a message that the group should have received.
	r.Exec(`SELECT queen._retention_step(id, queen._retention_rules(now() + interval '1 s')) FROM queen.log_partitions WHERE name IN ('p4', 'p6')`)
	r.Wants(r.A, popAsNew, `late:"open"`, `p1:"after"`, `p2:"open"`, `p3:"after"`)
	r.Exec(`SELECT queen.push_v1('q', '1', 'p4'), queen.push_v1('q', '1', 'p6')`)
	r.Wants(r.A, `SELECT partition || ':' || coalesce(skipped, 0)
		FROM queen.log_pop_v2('q', NULL, 'g', 10, 0) ORDER BY 1`, "p4:1", "p6:0")
	r.Wants(r.A, countCursors, int64(7))
	r.Check()
}

// Without a cursor in a dormant partition, the group is still at its end.
func TestDormantPartitionsHaveNothingPending(t *testing.T) {
	r := dormantQueue(t, 1100, `SELECT queen.configure_queue_v1('q', '{"minPopWaitTime": 100}')`)
	r.Wants(r.A, popAsNew)
	for name, check := range map[string][2]string{
		"seek to the end":   {`queen.seek_consumer_group_v1('q', 'g', true, p_dry_run => true) #>> '{preview,skipped}'`, "0"},
		"seek to the start": {`queen.seek_consumer_group_v1('q', 'g', false, '2000-01-01', p_dry_run => true) #>> '{preview,repeated}'`, "1100"},
		"group":             {`queen.get_consumer_group_v1('g') #>> '{q,partitions}'`, "[]"},
		"fill":              {`(SELECT available FROM queen.log_pop_fill_v1('q', NULL, 'g', 0))`, "0"},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, check[1], enginetest.Scalar[string](t, r.DB, `SELECT coalesce((`+check[0]+`)::text, 'null')`))
		})
	}
	t.Run("limit", func(t *testing.T) {
		r.Exec(`SELECT queen.set_group_controls_v1('q', 'g', '{"partitionRate": {"messages": 1, "perSeconds": 3600}}')`)
		r.Exec(`SELECT queen.push_many_v1('q', '{1,2}', '{p1,p1}')`)
		r.Wants(r.A, popAsNew, "p1:1")
		require.Equal(t, "limited", enginetest.Scalar[string](t, r.DB, `SELECT coalesce(queen._restriction(id, 'g'), '') FROM queen.queues`))
	})
	for _, dryRun := range []bool{true, false} {
		r.Exec(`SELECT queen.seek_consumer_group_v1('q', 'g', p_partition => 'p2', p_offset => 0, p_expected_offset => 1,
			p_dry_run => $1)`, dryRun)
	}
	r.Wants(r.A, `SELECT partition FROM queen.pop_v1('q', 1, 'g')`, "p2")
}

func TestCleanupGoesOnAfterAGroupHasSubscribed(t *testing.T) {
	r := dormantQueue(t, 1100)
	r.Exec(`SELECT queen._retention_step(id, queen._retention_rules(now())) FROM queen.log_partitions, generate_series(1, 2)
		WHERE name IN ('p1', 'p2')`) // the second call deletes what the first has hidden
	r.Wants(r.A, popAsNew)
	r.Wants(r.A, `SELECT worked FROM queen.log_cleanup_partitions_step_v1()`, int32(2))
	r.Wants(r.A, `SELECT count(*) FROM queen.unreported_skips`, int64(0))
}

// A pop of one partition creates a cursor without a subscription. What it has left there must stay pending.
//
//test:slow
func TestFirstPopKeepsEarlierCursorsOfDormantPartitions(t *testing.T) {
	r := dormantQueue(t, 1100, `SELECT queen.push_v1('q', '2', 'p7')`,
		`SELECT queen.pop_v1('q', 1, 'g', 'p7', p_auto_ack => true)`)
	r.Wants(r.A, popAsNew, "p7:2")
}

//test:slow
func TestFirstPopCostsTheSameInAnyNumberOfDormantPartitions(t *testing.T) {
	t.Parallel()
	for _, n := range []int{1100, enginetest.Sized(4000, 100_000)} {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			r := dormantQueue(t, n)
			r.Exec(`VACUUM ANALYZE queen.log_partitions`)
			touched := enginetest.Buffers(t, r.DB.Conn(t), popAsNew)
			var plans []struct {
				Plan struct {
					Records int `json:"WAL Records"`
					Bytes   int `json:"WAL Bytes"`
				}
			}
			require.NoError(t, json.Unmarshal(enginetest.Scalar[[]byte](t, r.DB, `EXPLAIN (ANALYZE, WAL, FORMAT json) `+popAsNew), &plans))
			t.Logf("%d buffers, %+v", touched, plans[0].Plan)
			require.Less(t, touched, 500)
			require.Less(t, plans[0].Plan.Records, 100)
		})
	}
}

const (
	subscribeToAll = `SELECT count(*) FROM queen.log_subscribe_v1('q', 'g')`
	// expire deletes the messages of a partition, and returns whether the step has finished and how many were unread.
	expire = `SELECT s.unread || ' ' || s.done FROM queen.log_partitions p, queen._retention_step(p.id, queen._retention_rules(now())) s
		WHERE p.name = '%s'`
)

func TestFirstPopOfAllMessagesCreatesCursorsAsNeeded(t *testing.T) {
	r := dormantQueue(t, 1100)
	r.Exec(fmt.Sprintf(expire, "p1"))
	r.Wants(r.A, subscribeToAll, int64(1))
	r.Wants(r.A, countCursors, int64(0))
	r.Exec(`SELECT queen.log_refresh_all_stats_v1()`)
	r.Wants(r.A, `SELECT (queen.list_consumer_groups_v1() #>> '{0,totalLag}')::bigint
		UNION ALL SELECT sum(pending)::bigint FROM queen.partition_status
		UNION ALL SELECT lag FROM queen.group_stats`, int64(1099), int64(1099), int64(1099))
	r.Wants(r.A, `SELECT s.frames::int FROM queen.log_partitions p,
		queen._retention_step(p.id, queen._retention_rules(p_completed_before => now())) s WHERE p.name = 'p2'`, int32(0))

	// Only what is deleted after the subscription counts as skipped, and that does not postpone the cleanup.
	for _, partition := range []string{"p1", "p2", "p2", "p3"} { // the second call deletes what the first has hidden
		r.Exec(fmt.Sprintf(expire, partition))
	}
	r.Wants(r.A, `SELECT worked FROM queen.log_cleanup_partitions_step_v1()`, int32(2))
	r.Exec(`SELECT queen.push_v1('q', '2', p) FROM unnest('{p1,p2,p3}'::text[]) p`)
	r.Wants(r.A, `SELECT n || ':' || coalesce(skipped, 0)
		FROM unnest('{p1,p2,p3}'::text[]) n, queen.log_pop_v2('q', n, 'g', 1, p_auto_ack => true)`, "p1:0", "p2:1", "p3:1")
	r.Wants(r.A, `SELECT count(DISTINCT x.partition) FROM generate_series(1, 3) i,
		queen.pop_v1('q', 1000 + 0 * i, 'g', p_max_partitions => 0, p_auto_ack => true) x`, int64(1097))
	r.Check()
}

// The cursor that tells what the group has lost may be rolled back, so retention must not count on it.
func TestRetentionLeavesAPartitionWhoseCursorIsBeingCreated(t *testing.T) {
	r := dormantQueue(t, 1100)
	r.Wants(r.A, subscribeToAll, int64(1))
	for partition, statement := range map[string]string{
		"p1": `SELECT queen.pop_v1('q', 1, 'g', 'p1')`,
		"p2": `SELECT queen.delete_consumer_group_v1('g', 'q', false)`,
	} {
		r.B.Exec(t, enginetest.Begin)
		r.B.Exec(t, statement)
		r.Wants(r.A, fmt.Sprintf(expire, partition), "0 true") // or a caller would repeat it until the lock ends
		r.B.Exec(t, enginetest.RollBack)
		r.Wants(r.A, fmt.Sprintf(expire, partition), "1 false")
		r.Exec(`SELECT queen.push_v1('q', '2', $1)`, partition)
		r.Wants(r.A, fmt.Sprintf(`SELECT skipped FROM queen.log_pop_v2('q', '%s', 'g', 1)`, partition), int64(1))
	}
}

// A push that is open during a seek is delivered afterwards, although the seek has passed over its partition.
func TestSeekOfAWideQueueKeepsOpenPushes(t *testing.T) {
	r := dormantQueue(t, 1100)
	r.Wants(r.A, popAsNew)
	r.Exec(`SELECT queen.push_v1('q', '"skipped"', 'p1')`)
	for i, target := range []string{"true", "false, now()::text"} {
		r.B.Exec(t, enginetest.Begin)
		r.B.Exec(t, `SELECT queen.push_v1('q', '"open"', $1)`, fmt.Sprint("p", i+2))
		r.Exec(`SELECT queen.seek_consumer_group_v1('q', 'g', ` + target + `)`)
		r.B.Exec(t, enginetest.Commit)
		r.Wants(r.A, popAsNew, fmt.Sprintf(`p%d:"open"`, i+2))
	}
	r.Wants(r.A, countCursors, int64(3))
	r.Check()
}

// Creating cursors one at a time would slow the first pass through a backlog.
func TestFirstPopCreatesTheCursorsOfRecentPartitionsTogether(t *testing.T) {
	r := dormantQueue(t, 1100)
	r.Exec(`SELECT queen.push_v1('q', '2', p) FROM unnest('{p1,p2,later}'::text[]) p`)
	r.Wants(r.A, subscribeToAll, int64(1))
	r.Wants(r.A, `SELECT committed FROM queen.log_consumers`, int64(-1), int64(-1), int64(-1))
}

// Consumers start together while retention runs. Each message is either delivered once or reported as skipped.
//
//test:slow
func TestConsumersOfAWideQueueRaceWithRetention(t *testing.T) {
	r := dormantQueue(t, 1100)
	r.Wants(r.A, subscribeToAll, int64(1))
	const pop = `SELECT count(partition_id) + coalesce(sum(skipped), 0)::bigint
		FROM queen.log_pop_v2('q', NULL, 'g', 40, 40, p_auto_ack => true)`
	var seen atomic.Int64
	drain := func() error {
		for n := int64(1); n > 0; seen.Add(n) {
			if err := r.DB.Pool.QueryRow(t.Context(), pop).Scan(&n); err != nil {
				return err
			}
		}
		return nil
	}
	var group errgroup.Group
	for range 3 {
		group.Go(drain)
	}
	for i := 1; i <= 1100; i += 5 {
		r.Exec(fmt.Sprintf(expire, fmt.Sprint("p", i)))
	}
	require.NoError(t, group.Wait())
	r.Exec(enginetest.FillPartitions(1100)) // a loss is reported with the next message
	require.NoError(t, drain())
	require.EqualValues(t, 2200, seen.Load())
	r.Check()
}

// Every pop reads the list of the scan watermark, so a backlog from an earlier seek must not end up there.
//
//test:slow
func TestFirstPopAfterASeekListsFewPartitions(t *testing.T) {
	r := dormantQueue(t, 1500)
	r.Exec(`UPDATE queen.log_partitions SET last_write_at = last_write_at + substr(name, 2)::int * interval '1 s'`)
	r.Exec(`SELECT queen.seek_consumer_group_v1('q', 'g', false, '2000-01-01')`)
	r.Exec(`SELECT queen.log_subscribe_v1('q', 'g', 'new')`)
	require.LessOrEqual(t, enginetest.Scalar[int](t, r.DB, `SELECT cardinality(held) FROM queen.consumer_watermarks`), 1000)
	r.Wants(r.A, `SELECT count(DISTINCT x.partition) FROM generate_series(1, 3) i,
		queen.pop_v1('q', 1000 + 0 * i, 'g', p_max_partitions => 0, p_auto_ack => true) x`, int64(1500))
}

// Programs take partitionsUpdated = 0 to mean that the queue was not found.
func TestSeekOfAFinishedWideQueueReportsAPartition(t *testing.T) {
	r := dormantQueue(t, 1100)
	r.Wants(r.A, popAsNew)
	r.Wants(r.A, seekEnd, int64(1))
	r.Wants(r.A, `SELECT (queen.seek_consumer_group_v1('q', 'g', false, now()::text) ->> 'partitionsUpdated')::bigint`, int64(1))
	r.Wants(r.A, popAsNew)
}

// The list of a scan watermark can be stored out of line, and must not be fetched again for each partition.
func TestCheckForHiddenPartitionsReadsALongListOnce(t *testing.T) {
	r := dormantQueue(t, 200)
	r.Wants(r.A, subscribeToAll, int64(1))
	r.Exec(`INSERT INTO queen.consumer_watermarks (queue_id, consumer_group, last_empty_scan_at, held)
		SELECT id, 'g', now(), ARRAY(SELECT id FROM queen.log_partitions WHERE name <> 'p7') FROM queen.queues`)
	const hidden = `SELECT p.name FROM queen._hidden_partitions(ARRAY(SELECT id FROM queen.log_partitions)) h
		JOIN queen.log_partitions p ON p.id = h.partition_id`
	conn := r.DB.Conn(t)
	short := enginetest.Buffers(t, conn, hidden)
	r.Exec(`UPDATE queen.consumer_watermarks SET held = held || ARRAY(SELECT gen_random_uuid() FROM generate_series(1, 20000))`)
	r.Wants(r.A, hidden, "p7")
	require.Less(t, enginetest.Buffers(t, conn, hidden), short+500)
}

// A cursor's time tells the outcomes of a group from those of a deleted one with its name.
func TestCursorFromRetentionIgnoresTheOutcomesOfADeletedGroup(t *testing.T) {
	r := dormantQueue(t, 1100, `SELECT queen.push_v1('q', '2', 'p1', 'job')`)
	r.Exec(`SELECT queen.pop_v1('q', 1, 'g', 'p1', p_auto_ack => true)`)
	r.Exec(`SELECT queen.nack_v1(partition_id, '{job}', lease_id, 'g', 'dlq', 'broken') FROM queen.pop_v1('q', 1, 'g', 'p1')`)
	r.Exec(`SELECT queen.delete_dead_letters_v1('q'), queen.delete_consumer_group_v1('g')`)
	r.Wants(r.A, subscribeToAll, int64(1))
	r.Wants(r.A, `SELECT s.frames::int FROM queen.log_partitions p, queen._retention_step(p.id, queen._retention_rules(p_max_messages => 1)) s
		WHERE p.name = 'p1'`, int32(1))
	r.Exec(`SELECT queen.pop_v1('q', 1, 'g', 'p1', p_auto_ack => true)`)
	r.Wants(r.A, `SELECT state FROM queen.get_job_v1(queen.reference_v1('q', 'p1', 'job', 1), 'g')`, "completed")
}

// Counting the backlog of a group that replays a wide queue does not look up its position in each partition.
func TestBacklogOfAReplayIsCountedWithoutLookups(t *testing.T) {
	r := dormantQueue(t, 1100)
	r.Exec(`SELECT queen.pop_v1('q', 1, 'g', p_auto_ack => true), queen.log_refresh_all_stats_v1()`)
	const lag = `SELECT (queen.list_consumer_groups_v1() #>> '{0,totalLag}')::bigint`
	r.Wants(r.A, lag, int64(1099))
	require.Less(t, enginetest.Buffers(t, r.DB.Conn(t), lag), 2*1100)
}

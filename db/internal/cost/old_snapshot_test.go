package cost

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// steadyPushes advances the test clock in ticks of 571 ms, and pushes to 16 partitions in each, which makes 28 messages
// a second. Two partitions take the short path. The maintenance that updates partition rows runs as on a server.
const steadyPushes = `DO $$
BEGIN
    FOR v_tick IN 1..%d LOOP
        PERFORM setval('public.clock_offset_ms', pg_sequence_last_value('public.clock_offset_ms') + 571);
        PERFORM queen.push_v1('q', '1', 'p' || i) FROM generate_series(1, 2) i;
        PERFORM queen.push_many_v1('q', array_agg('1'::json), array_agg('p' || i)) FROM generate_series(3, 16) i;
        COMMIT;
        CONTINUE WHEN v_tick %% 4 > 0;
        PERFORM queen.log_mark_clock_v1(), queen.log_settle_heads_step_v1();
        COMMIT;
        CONTINUE WHEN v_tick %% 8 > 0;
        PERFORM queen.log_purge_hashes_step_v1(d.partition_id, d.before)
        FROM queen.log_retention_due_v1(p_resume => true) d, generate_series(1, 2); -- hides rows, then deletes them
        COMMIT;
    END LOOP;
END $$`

const lastWriteIsAhead = `SELECT count(*) FROM queen.log_partitions WHERE last_write_at > clock_timestamp()`

// besideOldSnapshot returns a database with a slow, adjustable clock and 16 partitions. Session b keeps a snapshot open.
func besideOldSnapshot(t *testing.T) enginetest.Race {
	t.Helper()
	r := enginetest.Race{T: t, DB: dbtest.New(t)}
	r.DB.SlowClock(t)
	r.Exec(enginetest.FillPartitions(16))
	r.A, r.B = r.DB.Session(t, "a"), r.DB.Session(t, "b")
	r.B.Exec(t, `BEGIN ISOLATION LEVEL REPEATABLE READ`)
	r.B.Exec(t, `SELECT count(*) FROM queen.queues`)
	return r
}

func pushSteadily(r enginetest.Race, d time.Duration) {
	r.T.Helper()
	r.Exec(fmt.Sprintf(steadyPushes, d/(571*time.Millisecond)))
}

func TestPushBesideAnOldSnapshotStaysCheap(t *testing.T) {
	r := besideOldSnapshot(t)
	conn := r.DB.Conn(t)
	pushes := []string{`SELECT queen.push_v1('q', '1', 'p1')`, `SELECT queen.push_many_v1('q', '{1,2}', '{p3,p4}')`}
	var before []int
	for _, push := range pushes {
		before = append(before, enginetest.Buffers(t, conn, push))
	}
	pushSteadily(r, enginetest.Sized(90*time.Second, 2*time.Hour))
	// Retention updates the rows too, which must not slow a push down either.
	r.Exec(`DO $$ BEGIN FOR i IN 1..200 LOOP
		UPDATE queen.log_partitions SET log_start = log_start; COMMIT; END LOOP; END $$`)
	// A push that has to update the row is rare and does read all versions, so the one after it is measured.
	r.Exec(`SELECT setval('public.clock_offset_ms', pg_sequence_last_value('public.clock_offset_ms') + 2000
		+ (extract(epoch FROM max(last_write_at) - clock_timestamp()) * 1000)::bigint) FROM queen.log_partitions`)
	r.Exec(`SELECT queen.log_mark_clock_v1()`)
	r.Exec(enginetest.FillPartitions(16))
	for i, push := range pushes {
		after := enginetest.Buffers(t, conn, push)
		t.Logf("%s: %d buffers, then %d", push, before[i], after)
		require.LessOrEqual(t, after, 3*before[i], push)
	}
	r.Check()
}

// rarePushes pushes for two hours, to each partition pN every N times 30 seconds, and records the buffers of each push.
const rarePushes = `DO $$
DECLARE
    v_gap integer;
    v_plan json;
BEGIN
    CREATE TABLE costs (tick integer, gap integer, buffers integer);
    FOR v_tick IN 0..240 LOOP
        PERFORM setval('public.clock_offset_ms', pg_sequence_last_value('public.clock_offset_ms') + 30000);
        PERFORM queen.log_mark_clock_v1(), queen.log_settle_heads_step_v1();
        COMMIT;
        PERFORM queen.log_purge_hashes_step_v1(d.partition_id, d.before)
        FROM queen.log_retention_due_v1(p_resume => true) d, generate_series(1, 2);
        COMMIT;
        FOREACH v_gap IN ARRAY '{1,2,4,6,8,16}'::integer[] LOOP
            CONTINUE WHEN v_tick % v_gap > 0;
            EXECUTE format('EXPLAIN (ANALYZE, BUFFERS, FORMAT json) SELECT queen.%s', CASE WHEN v_gap NOT IN (2, 6)
                THEN format('push_v1(''q'', ''1'', ''p%s'')', v_gap)
                ELSE format('push_many_v1(''q'', ''{1,2}'', ''{p%1$s,p%1$s}'')', v_gap) END) INTO v_plan;
            INSERT INTO costs VALUES (v_tick, v_gap, (v_plan #>> '{0,Plan,Shared Hit Blocks}')::integer);
            COMMIT;
        END LOOP;
    END LOOP;
END $$`

func TestRarePushesBesideAnOldSnapshotStayCheap(t *testing.T) {
	r := besideOldSnapshot(t)
	r.Exec(rarePushes)
	// The mean of each half hour counts, because the rare push that updates the row reads all its versions.
	require.Empty(t, enginetest.Column[string](t, r.DB, `SELECT format('every %s s: %s buffers', 30 * gap, round(avg(buffers)))
		FROM costs c WHERE tick > 0 GROUP BY gap, (tick - 1) / 60
		HAVING avg(buffers) > 3 * (SELECT f.buffers FROM costs f WHERE f.gap = c.gap AND f.tick = c.gap)`))
	// Searches visit a partition for as long as it is ahead.
	r.Wants(r.A, lastWriteIsAhead+` AND name = 'p16'`, int64(0))
	r.Check()
}

// While pushes leave the partition row alone, its last_write_at lies ahead. No reader may show that time or miss a push.
func TestReadersBesideAnOldSnapshot(t *testing.T) {
	r := besideOldSnapshot(t)
	const popAllOfThem = `SELECT count(*) FROM queen.pop_v1('q', 10000, 'g', p_max_partitions => 1000, p_auto_ack => true)`
	const advance = `SELECT setval('public.clock_offset_ms', pg_sequence_last_value('public.clock_offset_ms') + %d)`
	moveWatermark := func() {
		for range 3 {
			r.Exec(fmt.Sprintf(advance, 1500))
			r.Exec(`SELECT queen._advance_watermark(id, 'g') FROM queen.queues`)
		}
	}
	pushSteadily(r, 40*time.Second)
	r.Wants(r.A, popAllOfThem, int64(71*16))
	r.Exec(fmt.Sprintf(advance, 200))
	r.Exec(`SELECT queen.log_mark_clock_v1()`)
	r.Exec(`UPDATE queen.log_partitions SET last_write_at = date_trunc('second', clock_timestamp()), settled = false`)
	r.Exec(fmt.Sprintf(advance, 2000))
	r.Exec(enginetest.FillPartitions(16))
	r.Wants(r.A, lastWriteIsAhead, int64(16))
	r.Wants(r.A, popAllOfThem, int64(16))

	moveWatermark()
	since := enginetest.Scalar[time.Time](t, r.DB, `SELECT clock_timestamp()`)
	r.Exec(`SELECT queen.push_v1('q', '1', 'p1'), queen.push_v1('q', '1', 'new')`)
	r.A.Exec(t, `SELECT count(*) FROM queen.log_partitions_changed_v1('{q}', ARRAY[$1::timestamptz])
		WHERE name IN ('p1', 'new')`, since)
	r.Got(r.A, int64(2))
	r.Wants(r.A, popAllOfThem, int64(2))
	for _, times := range []string{
		`SELECT last_write_at FROM queen.partition_status`,
		`SELECT last_write_at FROM queen.log_partitions_changed_v1('{q}')`,
		`SELECT last_write_at FROM queen.log_partitions_changed_v1('{q}', ARRAY[now() - interval '1 hour'])`,
		`SELECT (queen.get_partition_liveness_v1() #>> '{rows,0,newestWriteAt}')::timestamptz`,
	} {
		r.Wants(r.A, `SELECT max(t.at) <= clock_timestamp() FROM (`+times+`) t (at)`, true)
	}
	r.Wants(r.A, `SELECT count(*) FROM queen._doctor_clock()`, int64(0))
	r.Exec(fmt.Sprintf(advance, 2000))
	r.Exec(`SELECT queen.push_v1('q', '1', 'p3')`)
	r.Wants(r.A, `SELECT (queen.get_partition_liveness_v1() #>> '{rows,0,newestWriteAt}')::timestamptz
		= (SELECT date_trunc('second', max(created_at)) FROM queen.log_segments)`, true)
	r.Wants(r.A, popAllOfThem, int64(1))

	// A needless repair of the clock must not move a pending partition below the watermark.
	r.Exec(`SELECT queen.push_v1('q', '1', 'p2')`)
	moveWatermark()
	r.B.Exec(t, enginetest.Commit)
	r.Exec(`SELECT queen.repair_clock_v1()`)
	r.Check()
	r.Wants(r.A, popAllOfThem, int64(1))
}

// passMessages pushes, pops and completes one message at a time, 28 a second, in the partition that an expression over i
// gives. It returns the mean buffers of the last 32 pops and acks.
const passMessages = `CREATE FUNCTION fetched(p_counted boolean) RETURNS bigint LANGUAGE sql AS $$
    SELECT sum(pg_stat_get_xact_blocks_fetched(oid)) FROM pg_class WHERE oid >= 16384 AND p_counted
$$;
CREATE PROCEDURE pass(p_messages integer, INOUT pop real DEFAULT 0, INOUT ack real DEFAULT 0) LANGUAGE plpgsql AS $$
DECLARE
    v_lease text;
    v_before bigint;
BEGIN
    FOR i IN REVERSE p_messages..1 LOOP
        PERFORM setval('public.clock_offset_ms', pg_sequence_last_value('public.clock_offset_ms') + 36);
        PERFORM queen.push_v1('jobs', '1', %s);
        COMMIT;
        v_before := fetched(i <= 32);
        SELECT p.lease_id INTO STRICT v_lease FROM queen.pop_v1('jobs', 1, 'g') p;
        pop := pop + coalesce(fetched(i <= 32) - v_before, 0) / 32.0;
        COMMIT;
        v_before := fetched(i <= 32);
        PERFORM queen.ack_lease_v1(v_lease, 'g');
        ack := ack + coalesce(fetched(i <= 32) - v_before, 0) / 32.0;
        COMMIT;
        CONTINUE WHEN i %% 56 > 0;
        PERFORM queen.log_mark_clock_v1(), queen.log_settle_heads_step_v1();
        COMMIT;
    END LOOP;
END $$`

// Beside an old snapshot, River's fetch reads about a tenth of a buffer more for each job that has passed.
func TestPopAndAckBesideAnOldSnapshotGrowSlowly(t *testing.T) {
	for partition, ordered := range map[string]bool{`(i % 16)::text`: true, `'Default'`: false} {
		t.Run(fmt.Sprint("ordered is ", ordered), func(t *testing.T) {
			r := besideOldSnapshot(t)
			r.Exec(`SELECT queen.configure_queue_v1('jobs', jsonb_build_object('ordered', $1::boolean))`, ordered)
			r.Exec(fmt.Sprintf(passMessages, partition))
			conn := r.DB.Conn(t)
			after := func(messages int) (pop, ack float32) {
				require.NoError(t, conn.QueryRow(t.Context(), fmt.Sprintf(`CALL pass(%d)`, messages)).Scan(&pop, &ack))
				t.Logf("after %d more messages, a pop reads %.0f buffers and an ack %.0f", messages, pop, ack)
				return pop, ack
			}
			messages := enginetest.Sized(640, 10_000)
			firstPop, firstAck := after(1024) // until then, pushes also add versions of the partition rows
			pop, ack := after(messages)
			require.Positive(t, firstAck)
			require.Less(t, max(pop-firstPop, ack-firstAck), 0.106*float32(messages))
		})
	}
}

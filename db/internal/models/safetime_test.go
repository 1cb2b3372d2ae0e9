package models

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// changedCall lists queue q; $1 is the since, or NULL.
const changedCall = `SELECT c.safe_time, c.safe_time_degraded, c.name, c.last_offset FROM queen.log_partitions_changed_v1('{q}', ARRAY[$1::timestamptz]) c`

// otherTestsTimeout is how long transactions of other tests may last.
const otherTestsTimeout = 90 * time.Second

// listed is the result of changedCall.
type listed struct {
	safeTime time.Time
	degraded bool
	heads    map[string]int64
}

func readListed(t *testing.T, rows [][]any) listed {
	t.Helper()
	require.NotEmpty(t, rows)
	l := listed{safeTime: rows[0][0].(time.Time), degraded: rows[0][1].(bool), heads: map[string]int64{}}
	for _, row := range rows[1:] {
		l.heads[row[2].(string)] = row[3].(int64)
	}
	return l
}

// list calls outside of both sessions.
func list(r enginetest.Race, since any) listed { r.T.Helper(); return listBy(r, changedCall, since) }

func listBy(r enginetest.Race, call string, args ...any) listed {
	r.T.Helper()
	rows, err := r.DB.Pool.Query(context.Background(), call, args...)
	require.NoError(r.T, err)
	got, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) ([]any, error) { return row.Values() })
	require.NoError(r.T, err)
	return readListed(r.T, got)
}

func stamp(r enginetest.Race, partition string) (at time.Time) {
	r.T.Helper()
	require.NoError(r.T, r.DB.Pool.QueryRow(context.Background(), `SELECT max(s.created_at) FROM queen.log_segments s
		JOIN queen.log_partitions p ON p.id = s.partition_id WHERE p.name = $1`, partition).Scan(&at))
	return at
}

// A transaction commits between the caller's snapshot and the function. Declared STABLE, the function has it in neither
// the list nor the safe time.
func TestCommitBeforeTheFunctionBegins(t *testing.T) {
	t.Parallel()
	for name, broken := range map[string]bool{"unmodified": false, "STABLE": true} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, `SELECT queen.push_v1('q', '1', 'other')`)
			withoutGuard(t, r.DB)
			if broken {
				declaredStable(t, r.DB)
			}
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, `SELECT pg_advisory_xact_lock(12), queen.push_v1('q', '1', 'p')`)
			r.Blocked(r.B, `SELECT c.safe_time, c.safe_time_degraded, c.name, c.last_offset
				FROM (SELECT pg_advisory_xact_lock(12)::text AS z OFFSET 0) s
				CROSS JOIN LATERAL queen.log_partitions_changed_v1(CASE WHEN s.z = '' THEN ARRAY['q'] END, ARRAY['2020-01-01'::timestamptz]) c`)
			r.A.Exec(t, enginetest.Commit)
			r.Done(r.B)
			got := readListed(t, r.B.Rows())
			_, seen := got.heads["p"]
			require.Equal(t, broken, !seen && got.safeTime.After(stamp(r, "p")), "listed: %v, safe time %v, timestamp %v", seen, got.safeTime, stamp(r, "p"))
		})
	}
}

// Correctness depends on the volatility of the functions and on the order of their reads.
func TestChangedReadsActivityFirst(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	source := func(function string) string {
		var text, volatility string
		require.NoError(t, db.Pool.QueryRow(context.Background(), `SELECT prosrc, provolatile::text FROM pg_proc WHERE oid = ('queen.' || $1)::regproc`, function).Scan(&text, &volatility))
		require.Equal(t, "v", volatility, function)
		return text
	}
	table := regexp.MustCompile(`(?i)(FROM|JOIN)\s+queen\.[a-z]\w*( |\n)`)
	main := source(changedFunction)
	before, _, found := strings.Cut(main, "queen._safe_time(")
	require.True(t, found)
	require.NotRegexp(t, table, before, "no table before the activity")
	require.Regexp(t, table, main)
	mark := source(watermarkFunction)
	order := []string{"clock_timestamp()", "pg_stat_clear_snapshot()", "pg_stat_activity", "pg_prepared_xacts", "queen.clock_marks"}
	for i, piece := range order {
		require.Contains(t, mark, piece)
		if i > 0 {
			require.Less(t, strings.Index(mark, order[i-1]), strings.Index(mark, piece), piece)
		}
	}
	require.NotRegexp(t, table, source("partitions_changed_v1"), "the wrapper reads no table")
}

// pg_stat_activity is cached per transaction, so a second call must refresh it.
func TestChangedTwiceInOneTransaction(t *testing.T) {
	r := enginetest.NewRace(t, `SELECT queen.push_v1('q', '1', 'other')`)
	withoutGuard(t, r.DB)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, changedCall, nil)
	r.B.Exec(t, enginetest.Begin)
	r.B.Exec(t, `SELECT queen.push_v1('q', '1', 'p')`)
	r.A.Exec(t, changedCall, nil)
	got := readListed(t, r.A.Rows())
	r.B.Exec(t, enginetest.Commit)
	require.False(t, got.safeTime.After(stamp(r, "p")), "%v, %v", got.safeTime, stamp(r, "p"))
}

// Listing changed partitions requires READ COMMITTED.
func TestChangedRequiresReadCommitted(t *testing.T) {
	r := enginetest.NewRace(t, `SELECT queen.push_v1('q', '1', 'p')`)
	for _, level := range []string{"REPEATABLE READ", "SERIALIZABLE"} {
		for _, call := range []string{`SELECT * FROM queen.log_partitions_changed_v1('{q}')`, `SELECT * FROM queen.partitions_changed_v1('q')`} {
			r.A.Exec(t, "BEGIN ISOLATION LEVEL "+level)
			r.A.Go(call)
			err := r.A.Wait(t)
			require.Equal(t, "QN400", enginetest.SQLState(err))
			require.ErrorContains(t, err, "the transaction is "+level)
			r.A.Exec(t, enginetest.RollBack)
		}
	}
	r.Exec(`ALTER DATABASE ` + r.DB.Name + ` SET default_transaction_isolation = 'repeatable read'`)
	s := r.DB.Session(t, "by default")
	s.Go(`SELECT * FROM queen.log_partitions_changed_v1('{q}')`)
	require.Equal(t, "QN400", enginetest.SQLState(s.Wait(t)))
}

// A prepared transaction is in no session. The clock marks bound it.
func TestPreparedTransactionHoldsSafeTime(t *testing.T) {
	r := enginetest.NewRace(t, `SELECT queen.push_v1('q', '1', 'other')`, `SELECT queen.log_mark_clock_v1()`, `SELECT queen.log_mark_clock_v1()`)
	withoutGuard(t, r.DB)
	mark := enginetest.Scalar[time.Time](t, r.DB, `SELECT min(marked_at) FROM queen.clock_marks`) // the later one has no id yet
	gid := "'" + r.DB.Name + "'"
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `SELECT queen.push_v1('q', '1', 'p')`)
	r.A.Exec(t, "PREPARE TRANSACTION "+gid)
	r.Exec(`SELECT queen.log_mark_clock_v1()`)
	var first listed
	require.Eventually(t, func() bool { // other tests hold older ids in other databases of the server
		first = list(r, nil)
		require.True(t, first.degraded)
		require.False(t, first.safeTime.After(mark), "%v, not a later mark than %v", first.safeTime, mark)
		return first.safeTime.Equal(mark)
	}, otherTestsTimeout, 100*time.Millisecond, "the newest mark from before the prepared transaction drew its id")
	require.NotContains(t, first.heads, "p")
	r.Exec("COMMIT PREPARED " + gid)
	require.True(t, first.safeTime.Before(stamp(r, "p")))
	second := list(r, first.safeTime)
	require.Contains(t, second.heads, "p")
	require.False(t, second.degraded)
	require.True(t, second.safeTime.After(stamp(r, "p")))
}

// Clock marks bound sessions that are not visible. Without a mark, the safe time is the caller's since.
func TestMaskedActivityHoldsSafeTime(t *testing.T) {
	r := enginetest.NewRace(t, `SELECT queen.push_v1('q', '1', 'other')`)
	withoutGuard(t, r.DB)
	(&safeTimeRun{t: t, db: r.DB}).mask()
	list := func(sinces string) listed {
		got := listBy(r, `SELECT c.safe_time, c.safe_time_degraded, c.name, c.last_offset FROM queen.log_partitions_changed_v1_masked('{q,q}', `+sinces+`) c`)
		require.True(t, got.degraded)
		return got
	}
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `SELECT queen.push_v1('q', '1', 'p')`)
	epoch := time.Unix(0, 0).UTC()
	require.Equal(t, epoch, list(`NULL`).safeTime.UTC(), "no mark, no since")
	require.Equal(t, epoch, list(`ARRAY['2026-01-01'::timestamptz, NULL]`).safeTime.UTC())
	require.Equal(t, "2025-02-01T00:00:00Z", list(`ARRAY['2026-01-01Z'::timestamptz, '2025-02-01Z']`).safeTime.UTC().Format(time.RFC3339), "without a mark, the earliest since")
	require.True(t, list(`ARRAY['2999-01-01'::timestamptz, '2999-01-01']`).safeTime.Before(time.Now()), "never ahead of the clock")
	r.Exec(`SELECT queen.log_mark_clock_v1()`)
	require.Equal(t, epoch, list(`NULL`).safeTime.UTC(), "a mark recorded after the open push does not count")
	r.A.Exec(t, enginetest.Commit)
	r.Exec(`SELECT queen.log_mark_clock_v1()`)
	require.Eventually(t, func() bool { return list(`NULL`).safeTime.After(stamp(r, "p")) }, otherTestsTimeout, 100*time.Millisecond)
}

// The clock steps back while a mark is uncommitted. A concurrent push cannot see the mark and gets an earlier
// timestamp, so neither the safe time nor a scan watermark may reach the mark until that push ends.
func TestClockStepsBackDuringMark(t *testing.T) {
	const ahead, behind = "clock_timestamp() + interval '1 minute'", "clock_timestamp()"
	r := enginetest.NewRace(t, `SELECT queen.push_v1('q', '1', 'other')`, `SELECT queen.log_mark_clock_v1()`)
	edit(t, r.DB, "_mark_clock", behind, ahead)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `SELECT queen.log_mark_clock_v1()`)
	edit(t, r.DB, "_mark_clock", ahead, behind)
	r.B.Exec(t, enginetest.Begin)
	r.B.Exec(t, `SELECT queen.push_v1('q', '1', 'p')`)
	r.A.Exec(t, enginetest.Commit)
	gid := "'" + r.DB.Name + "'"
	r.B.Exec(t, "PREPARE TRANSACTION "+gid)
	for range 3 {
		r.Exec(`SELECT queen.log_mark_clock_v1()`)
	}
	edit(t, r.DB, watermarkFunction, behind, "clock_timestamp() + interval '10 minutes'")
	got := list(r, nil)
	floor := enginetest.Scalar[time.Time](t, r.DB, `SELECT coalesce(queen._quiet_mark(), 'epoch')`)
	r.Exec("COMMIT PREPARED " + gid)
	require.True(t, got.degraded)
	require.NotContains(t, got.heads, "p")
	require.False(t, got.safeTime.After(stamp(r, "p")), "safe time %v, timestamp %v", got.safeTime, stamp(r, "p"))
	require.False(t, floor.After(stamp(r, "p")), "watermark %v, timestamp %v", floor, stamp(r, "p"))
	require.Eventually(t, func() bool { // the transactions of other tests hold it, too
		r.Exec(`SELECT queen.log_mark_clock_v1()`)
		return enginetest.Scalar[time.Time](t, r.DB, `SELECT coalesce(queen._quiet_mark(), 'epoch')`).After(stamp(r, "p"))
	}, otherTestsTimeout, 100*time.Millisecond, "the mark is used once the push has ended")
}

// A mark does not use a transaction id assigned earlier, because transactions that started in between have older
// timestamps.
func TestMarkInALateTransaction(t *testing.T) {
	r := enginetest.NewRace(t, `SELECT queen.push_v1('q', '1', 'other')`)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `SELECT pg_current_xact_id()`)
	r.B.Exec(t, enginetest.Begin)
	r.B.Exec(t, `SELECT queen.push_v1('q', '1', 'p')`)
	r.B.Exec(t, `SELECT pg_current_xact_id()`)
	id := r.B.Rows()[0][0]
	r.Exec(`SELECT queen.log_mark_clock_v1()`)
	r.A.Exec(t, `SELECT queen.log_mark_clock_v1()`)
	r.A.Exec(t, enginetest.Commit)
	r.B.Exec(t, enginetest.Commit)
	require.Empty(t, enginetest.Column[time.Time](t, r.DB, fmt.Sprintf(`SELECT marked_at FROM queen.clock_marks WHERE xid <= '%v'`, id)))
}

// A consumer passes each safe time as its next since. Each write follows immediately and does not update the partition
// row.
func TestSafeTimeAsTheNextSince(t *testing.T) {
	r := enginetest.NewRace(t, `SELECT queen.push_v1('q', '1', 'p')`)
	withoutGuard(t, r.DB)
	got := list(r, nil)
	for n := range 300 {
		r.A.Exec(t, `SELECT queen.push_v1('q', '1', 'p')`)
		r.A.Exec(t, changedCall, got.safeTime)
		next := readListed(t, r.A.Rows())
		require.Equal(t, map[string]int64{"p": int64(n) + 1}, next.heads, "since %v, the write at %v", got.safeTime, stamp(r, "p"))
		got = next
	}
	// The same with the timestamp at a known distance, and a row as old as a push may leave it: 1 s before its
	// timestamp.
	for _, after := range []string{"0", "1 microsecond", "1 millisecond", "999 milliseconds"} {
		r.Exec(`UPDATE queen.log_partitions SET last_write_at = $1::timestamptz + $2::interval - interval '1 second'`, got.safeTime, after)
		require.Contains(t, list(r, got.safeTime).heads, "p", after)
	}
	r.Exec(`UPDATE queen.log_partitions SET last_write_at = $1::timestamptz - interval '2.000001 seconds'`, got.safeTime)
	require.Empty(t, list(r, got.safeTime).heads, "older ones are not listed forever")
}

// A page is an index scan that probes only the partitions it returns.
func TestChangedPagesUseIndexScans(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	conn := db.Conn(t)
	ctx := context.Background()
	_, err := conn.Exec(ctx, `SELECT queen.configure_queue_v1('q');
		INSERT INTO queen.log_partitions (queue_id, name, last_write_at, settled)
		SELECT q.id, 'p' || i, '2026-01-01Z'::timestamptz + i / 100 * interval '1 s', i % 10 > 0 FROM queen.queues q, generate_series(1, 30000) i`, pgx.QueryExecModeSimpleProtocol)
	require.NoError(t, err)
	for _, sinces := range []string{"NULL", "ARRAY['2026-01-01Z'::timestamptz]"} {
		for range 2 { // before and after statistics
			after := "NULL"
			for page := range 3 {
				call := fmt.Sprintf("SELECT * FROM queen.log_partitions_changed_v1('{q}', %s, ARRAY[%s])", sinces, after)
				require.LessOrEqual(t, enginetest.Buffers(t, conn, call), 8000, "page %d, since %s", page, sinces)
				var next string
				require.NoError(t, conn.QueryRow(ctx, "SELECT max(c.next) FROM ("+call+") c").Scan(&next))
				after = "'" + next + "'"
			}
			_, err := conn.Exec(ctx, "VACUUM ANALYZE")
			require.NoError(t, err)
		}
	}
}

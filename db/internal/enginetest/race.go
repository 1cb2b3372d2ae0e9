package enginetest

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
	"regent.local/regent/db/dbtest"
)

// The statements of the stepped races. All use queue q, partition p and group g.
const (
	Begin      = "BEGIN"
	Commit     = "COMMIT"
	RollBack   = "ROLLBACK"
	PushNext   = `SELECT "offset" FROM queen.push_v1('q', '1', 'p')`
	PushWithID = `SELECT status, "offset" FROM queen.push_v1('q', '1', 'p', 'x')`
	PopAll     = `SELECT "offset" FROM queen.pop_v1('q', 100, 'g', 'p', p_lease_seconds => 60)`
	PopLease   = `SELECT min(lease_id) FROM queen.pop_v1('q', 100, 'g', 'p')`
	PopWide    = `SELECT "offset" FROM queen.pop_v1('q', 100, 'g', p_max_partitions => 0)`
	SettleNow  = `SELECT worked FROM queen.log_settle_heads_step_v1(500, 3, clock_timestamp() + interval '1 hour')`
	// DeleteQ deletes the queue and removes its unlocked rows; ReclaimAll removes the rest.
	DeleteQ        = `SELECT queen.delete_queue_v1('q'), (SELECT worked FROM queen.log_reclaim_step_v1(10000))`
	ReclaimAll     = `SELECT worked FROM queen.log_reclaim_step_v1(10000)`
	LockPartitionP = `SELECT id FROM queen.log_partitions WHERE name = 'p' FOR NO KEY UPDATE`
	DropUpTo       = `SELECT queen._move_log_start((SELECT id FROM queen.log_partitions WHERE name = 'p'), $1)`
	// KeepFresh lets the next pushes leave the partition row alone. They count as following each other closely, however
	// slowly the test runs.
	KeepFresh = `DO $$
		DECLARE
			v_source text := pg_get_functiondef('queen._stays_settled'::regproc);
			v_limits text := $q$interval '0.2 s' ELSE '2 s'$q$;
		BEGIN
			ASSERT strpos(v_source, v_limits) > 0;
			EXECUTE replace(v_source, v_limits, $q$interval '1 h' ELSE '1 h'$q$);
			UPDATE queen.log_partitions
			SET settled = false, last_write_at = date_trunc('second', clock_timestamp()) + interval '1 minute';
		END $$`
	// EndLeases also ends them for a reader that takes the start of the same transaction as its time.
	EndLeases = `UPDATE queen.log_consumers SET lease_expires_at = now() - interval '1 s' WHERE worker_id IS NOT NULL`
)

// LongRegistrationWait lengthens the 50 ms that a pop waits for queue creation or group registration, so that a test
// can observe the wait.
const LongRegistrationWait = `DO $$ BEGIN
	EXECUTE (SELECT replace(pg_get_functiondef(oid), '50ms', '20s') FROM pg_proc WHERE pronamespace = 'queen'::regnamespace AND proname = '_register_unless_busy');
END $$`

// LongLockWaits returns a statement that raises the engine's limits on lock waits to a minute, from the given one upward.
// A test needs it if a slow machine could keep a waiting statement beyond such a limit.
func LongLockWaits(from string) string {
	return fmt.Sprintf(`DO $$ BEGIN
		EXECUTE replace(pg_get_functiondef('queen._limit_lock_wait'::regproc), 'BEGIN',
			$q$BEGIN IF p_limit::interval >= '%s' THEN p_limit := '1min'; END IF;$q$);
	END $$`, from)
}

// changesDefinitions finds the statements after which a database cannot be reused.
var changesDefinitions = regexp.MustCompile(`\b(CREATE|ALTER|ANALYZE|pg_get_functiondef)\b`)

// Race is an empty database with its two sessions.
type Race struct {
	T    *testing.T
	DB   *dbtest.Database
	A, B *dbtest.Session
}

// NewRace opens the sessions after the given statements were run.
func NewRace(t *testing.T, before ...string) Race {
	t.Helper()
	if slices.ContainsFunc(before, changesDefinitions.MatchString) {
		return NewRaceOn(t, dbtest.New, before...)
	}
	return NewRaceOn(t, dbtest.Reused, before...)
}

// NewRaceOn lets a test that measures plans or storage ask for dbtest.New.
func NewRaceOn(t *testing.T, open func(testing.TB) *dbtest.Database, before ...string) Race {
	t.Helper()
	t.Parallel()
	r := Race{T: t, DB: open(t)}
	for _, sql := range before {
		r.Exec(sql)
	}
	r.A, r.B = r.DB.Session(t, "a"), r.DB.Session(t, "b")
	return r
}

// Exec runs a statement outside of both sessions.
func (r Race) Exec(sql string, args ...any) {
	r.T.Helper()
	_, err := r.DB.Pool.Exec(context.Background(), sql, args...)
	require.NoError(r.T, err, sql)
}

// Check asserts the invariants of the whole log, outside of both sessions.
func (r Race) Check() {
	r.T.Helper()
	conn, err := r.DB.Pool.Acquire(context.Background())
	require.NoError(r.T, err)
	defer conn.Release()
	CheckInvariants(r.T, conn.Conn())
}

// Wants runs a statement in a session and compares its first column.
func (r Race) Wants(s *dbtest.Session, sql string, want ...any) {
	r.T.Helper()
	s.Exec(r.T, sql)
	r.Got(s, want...)
}

// Got compares the first column of the session's last statement.
func (r Race) Got(s *dbtest.Session, want ...any) {
	r.T.Helper()
	have := []any{}
	for _, row := range s.Rows() {
		have = append(have, row[0])
	}
	if want == nil {
		want = []any{}
	}
	require.Equal(r.T, want, have)
}

// Blocked starts a statement that must wait for the other session.
func (r Race) Blocked(s *dbtest.Session, sql string, args ...any) {
	r.T.Helper()
	s.Go(sql, args...)
	s.WaitBlocked(r.T)
}

// Done collects a statement that must succeed.
func (r Race) Done(s *dbtest.Session) {
	r.T.Helper()
	require.NoError(r.T, s.Wait(r.T))
}

// Fails collects a statement that must fail with the SQLSTATE.
func (r Race) Fails(s *dbtest.Session, state string) {
	r.T.Helper()
	err := s.Wait(r.T)
	require.Equal(r.T, state, SQLState(err), "%v", err)
}

// Terminate kills a backend and waits until its transaction has ended. It polls, because the timeout argument of
// pg_terminate_backend makes every call take at least 100 ms.
func Terminate(t testing.TB, conn generated.DBTX, pid uint32) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for running := true; running; time.Sleep(time.Millisecond) {
		require.NoError(t, conn.QueryRow(ctx, "SELECT pg_terminate_backend($1)", int32(pid)).Scan(&running))
	}
}

func SQLState(err error) string {
	if pgErr, ok := errors.AsType[*pgconn.PgError](err); ok {
		return pgErr.Code
	}
	return ""
}

// Scalar runs a query outside the sessions and returns its single value.
func Scalar[T any](t testing.TB, db *dbtest.Database, sql string, args ...any) (v T) {
	t.Helper()
	require.NoError(t, db.Pool.QueryRow(context.Background(), sql, args...).Scan(&v), sql)
	return v
}

// Column runs a query outside the sessions and returns its single column.
func Column[T any](t testing.TB, db *dbtest.Database, sql string, args ...any) []T {
	t.Helper()
	rows, err := db.Pool.Query(context.Background(), sql, args...)
	require.NoError(t, err, sql)
	got, err := pgx.CollectRows(rows, pgx.RowTo[T])
	require.NoError(t, err, sql)
	return got
}

func (r Race) PartitionID() uuid.UUID {
	r.T.Helper()
	return Scalar[uuid.UUID](r.T, r.DB, "SELECT id FROM queen.log_partitions WHERE name = 'p'")
}

// Cursor is the cursor of group g on p.
func (r Race) Cursor() int64 {
	r.T.Helper()
	return Scalar[int64](r.T, r.DB, "SELECT committed FROM queen.log_consumers WHERE consumer_group = 'g' AND partition_id = $1", r.PartitionID())
}

// Stamps returns the stored timestamps of p in offset order.
func (r Race) Stamps() []time.Time {
	r.T.Helper()
	return Column[time.Time](r.T, r.DB, "SELECT created_at FROM queen.log_segments WHERE partition_id = $1 ORDER BY base_offset", r.PartitionID())
}

// Together opens n connections, lets each run f at the same moment, round by
// round, and collects the errors of all.
func Together(t *testing.T, db *dbtest.Database, n, rounds int, f func(conn *pgx.Conn, client, round int) error, after func(round int)) {
	t.Helper()
	conns := make([]*pgx.Conn, n)
	for i := range conns {
		conns[i] = db.Conn(t)
	}
	for round := range rounds {
		errs := make([]error, n)
		start := make(chan struct{})
		var wg sync.WaitGroup
		for i, conn := range conns {
			wg.Go(func() {
				<-start
				errs[i] = f(conn, i, round)
			})
		}
		close(start)
		wg.Wait()
		require.NoError(t, errors.Join(errs...), "round %d", round)
		if after != nil {
			after(round)
		}
	}
}

// FailOnWait makes a statement fail if it waits for a lock without a timeout of its own.
const FailOnWait = `SET lock_timeout = 1`

// Impatient returns a new session that has begun a transaction and fails instead of waiting for a lock.
func (r Race) Impatient(begin string) *dbtest.Session {
	r.T.Helper()
	s := r.DB.Session(r.T, "impatient")
	s.Exec(r.T, FailOnWait)
	s.Exec(r.T, begin)
	return s
}

// stressBurst is the number of steps that a client takes before it waits for the others. Without that wait, fast
// clients would finish before the slow ones had done much.
const stressBurst = 5

// RunStress runs concurrent clients, each of which calls step the given number of times on its own connection.
func RunStress(t *testing.T, db *dbtest.Database, clients, steps int, step func(conn *pgx.Conn, client int) error) {
	t.Helper()
	Together(t, db, clients, steps/stressBurst, func(conn *pgx.Conn, client, _ int) error {
		for range stressBurst {
			if err := step(conn, client); err != nil {
				return fmt.Errorf("client %d: %w", client, err)
			}
		}
		return nil
	}, nil)
}

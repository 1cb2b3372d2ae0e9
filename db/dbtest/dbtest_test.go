//test:slow
package dbtest

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"
)

// migrations counts how often a template of the shared server was made.
var migrations atomic.Int32

func countedSchema(ctx context.Context, dsn string, log *slog.Logger) error {
	migrations.Add(1)
	return tinySchema(ctx, dsn, log)
}

// tinySchema replaces the product schema, which these tests do not need.
func tinySchema(ctx context.Context, dsn string, _ *slog.Logger) error {
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close(ctx) }()
	_, err = conn.Exec(ctx, "CREATE SEQUENCE numbers; CREATE TABLE box (id int PRIMARY KEY, what text); INSERT INTO box VALUES (1, 'b'), (2, 'A'), (3, 'a')")
	return err
}

func TestMain(m *testing.M) { Main(m, WithMigrate(countedSchema)) }

func get[T any](t *testing.T, db *Database, sql string, args ...any) (got T) {
	t.Helper()
	require.NoError(t, db.Pool.QueryRow(context.Background(), sql, args...).Scan(&got))
	return got
}

func sorted(t *testing.T, db *Database) string {
	t.Helper()
	return get[string](t, db, "SELECT string_agg(what, '' ORDER BY what) FROM box")
}

func TestClonesAreSeparate(t *testing.T) {
	t.Parallel()
	first, second := New(t), New(t)
	require.NotEqual(t, first.Name, second.Name)
	_, err := first.Pool.Exec(context.Background(), "DELETE FROM box")
	require.NoError(t, err)
	require.Equal(t, 3, get[int](t, second, "SELECT count(*)::int FROM box"))
	require.Equal(t, "Aab", sorted(t, second), "the plain template orders by bytes")
	require.Equal(t, second.Name, get[string](t, second, "SELECT current_database()::text"))
}

func TestClonesInParallelShareOneMigration(t *testing.T) {
	t.Parallel()
	t.Run("clones", func(t *testing.T) {
		for range 8 {
			t.Run("clone", func(t *testing.T) {
				t.Parallel()
				require.Equal(t, "Aab", sorted(t, New(t)))
			})
		}
	})
	require.LessOrEqual(t, migrations.Load(), int32(2), "one plain and at most one ICU template")
}

func TestDroppedAtTheEndOfTheTest(t *testing.T) {
	t.Parallel()
	outer := NewEmpty(t)
	var name string
	t.Run("inner", func(t *testing.T) {
		db := New(t)
		name = db.Name
		conn := db.Conn(t)
		if get[string](t, db, "SELECT current_setting('max_prepared_transactions')") == "0" {
			return // an external server may disable them
		}
		_, err := conn.Exec(context.Background(), "BEGIN; DELETE FROM box; PREPARE TRANSACTION 'it''s left over'")
		require.NoError(t, err)
	})
	require.False(t, get[bool](t, outer, "SELECT EXISTS (SELECT FROM pg_database WHERE datname = $1)", name))
}

func TestDropThatWaitsIsRepeated(t *testing.T) {
	db, h, name := NewEmpty(t), newHarness(), randomName()
	t.Setenv(dsnEnv, db.DSN)
	h.dropTimeout = 500 * time.Millisecond
	t.Cleanup(func() { require.NoError(t, h.close()) })
	require.NoError(t, h.create(t.Context(), name, plainTemplate))
	holder := db.Session(t, "holder")
	holder.Exec(t, "BEGIN")
	holder.Exec(t, "COMMENT ON DATABASE "+name+" IS 'locked'")

	dropped := make(chan error, 1)
	go func() { dropped <- h.drop(context.Background(), name) }()
	attempts := map[string]bool{}
	require.Eventually(t, func() bool {
		attempts[get[string](t, db, "SELECT coalesce(max(query_start)::text, '') FROM pg_stat_activity WHERE query ~ $1", "^DROP .*"+name)] = true
		delete(attempts, "")
		return len(attempts) > 1
	}, 30*time.Second, pollEvery)
	holder.Exec(t, "ROLLBACK")
	require.NoError(t, <-dropped)
	require.False(t, get[bool](t, db, "SELECT EXISTS (SELECT FROM pg_database WHERE datname = $1)", name))
}

func TestEmptyIsNotMigrated(t *testing.T) {
	t.Parallel()
	require.Equal(t, 0, get[int](t, NewEmpty(t), "SELECT count(*)::int FROM pg_class WHERE relname = 'box'"))
}

func TestICUOrdersUnlikeBytes(t *testing.T) {
	t.Parallel()
	db := ICU(t)
	require.Equal(t, "i", get[string](t, db, "SELECT datlocprovider::text FROM pg_database WHERE datname = current_database()"))
	require.Equal(t, "aAb", sorted(t, db))
}

func TestServerSettings(t *testing.T) {
	t.Parallel()
	if os.Getenv(dsnEnv) != "" {
		t.Skip("an external server is in use")
	}
	require.Equal(t, "off 10 on 200", get[string](t, NewEmpty(t), `SELECT concat_ws(' ', current_setting('fsync'),
		current_setting('max_prepared_transactions'), current_setting('autovacuum'), current_setting('max_connections'))`))
}

func TestSteppedRace(t *testing.T) {
	t.Parallel()
	db := New(t)
	a, b := db.Session(t, "a"), db.Session(t, "b")
	a.Exec(t, "BEGIN")
	a.Exec(t, "UPDATE box SET what = what || 'x' WHERE id = $1", 1)
	b.Go("UPDATE box SET what = what || 'y' WHERE id = $1 RETURNING what", 1)
	b.WaitBlocked(t)
	a.Exec(t, "COMMIT")
	require.NoError(t, b.Wait(t))
	require.Equal(t, [][]any{{"bxy"}}, b.Rows())
}

func TestSteppedDeadlockIsReported(t *testing.T) {
	t.Parallel()
	db := New(t)
	a, b := db.Session(t, "a"), db.Session(t, "b")
	for _, step := range []struct {
		s   *Session
		sql string
	}{{a, "BEGIN"}, {b, "BEGIN"}, {a, "SELECT FROM box WHERE id = 1 FOR UPDATE"}, {b, "SELECT FROM box WHERE id = 2 FOR UPDATE"}} {
		step.s.Exec(t, step.sql)
	}
	a.Go("SELECT FROM box WHERE id = 2 FOR UPDATE")
	a.WaitBlocked(t)
	b.Go("SELECT FROM box WHERE id = 1 FOR UPDATE")
	failures := 0
	errB := b.Wait(t)
	if errB != nil {
		b.Exec(t, "ROLLBACK")
	}
	errA := a.Wait(t)
	for _, err := range []error{errA, errB} {
		if pgErr, ok := errors.AsType[*pgconn.PgError](err); ok {
			require.Equal(t, "40P01", pgErr.Code)
			failures++
		}
	}
	require.Equal(t, 1, failures)
}

func TestFinishedStatementIsNotReportedAsBlocked(t *testing.T) {
	t.Parallel()
	s := New(t).Session(t, "free")
	s.Go("SELECT 1")
	require.ErrorIs(t, s.awaitBlocked(context.Background()), errNotBlocked)
	require.NoError(t, s.Wait(t))
	s.Go("SELECT 1 / 0")
	require.ErrorContains(t, s.Wait(t), "22012")
	require.Nil(t, s.Rows())
}

func TestSessionLeftBlockedIsClosed(t *testing.T) {
	t.Parallel()
	db := New(t)
	a, b := db.Session(t, "a"), db.Session(t, "b")
	a.Exec(t, "BEGIN")
	a.Exec(t, "DELETE FROM box")
	b.Go("DELETE FROM box")
	b.WaitBlocked(t)
	require.Panics(t, func() { b.Go("SELECT 1") })
}

func TestMigrationErrorReachesEveryTest(t *testing.T) {
	t.Parallel()
	h := newHarness()
	h.migrate = func(context.Context, string, *slog.Logger) error { return errors.New("injected failure") }
	t.Cleanup(func() { require.NoError(t, h.close()) })
	for range 2 {
		require.ErrorContains(t, h.clone(context.Background(), randomName(), plainTemplate), "injected failure")
	}
}

func TestNamedServerIsUsedAndLeftClean(t *testing.T) {
	db := NewEmpty(t)
	const exists = "SELECT EXISTS (SELECT FROM pg_database WHERE datname = $1)"
	keyValue := "host=" + db.Pool.Config().ConnConfig.Host + " user=postgres dbname=" + db.Name
	keyValue += " port=" + get[string](t, db, "SELECT current_setting('port')")
	for _, dsn := range []string{db.DSN, keyValue} {
		if strings.Contains(os.Getenv(dsnEnv), "@") && dsn == keyValue {
			continue // needs a password
		}
		h := newHarness()
		h.migrate = tinySchema
		t.Setenv(dsnEnv, dsn)
		name := randomName()
		require.NoError(t, h.clone(context.Background(), name, plainTemplate))
		left := h.templates[plainTemplate].name
		require.True(t, get[bool](t, db, exists, left))
		require.NoError(t, h.drop(context.Background(), name))
		require.NoError(t, h.close())
		require.False(t, get[bool](t, db, exists, left))
		require.False(t, get[bool](t, db, exists, name))
	}
}

func TestReusedDatabaseShowsNothingOfEarlierTests(t *testing.T) {
	if IsLong() || os.Getenv(freshEnv) != "" {
		t.Skip("databases are not reused")
	}
	const state = `SELECT concat_ws(' ', (SELECT string_agg(b::text, '' ORDER BY id) FROM box b), (SELECT last_value || ' ' || is_called FROM numbers),
		to_regclass('other'), current_setting('work_mem'), (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'))`
	want := get[string](t, New(t), state)
	for statement, isKept := range map[string]bool{
		`DELETE FROM box WHERE id = 1; INSERT INTO box VALUES (nextval('numbers') + 5, 'c')`: true,
		`SET work_mem = '7MB'; SELECT pg_advisory_lock(1)`:                                   true,
		`BEGIN; CREATE TEMP TABLE other ()`:                                                  true,
		`CREATE TABLE other ()`:                                                              false,
		`CREATE TEMP TABLE other ()`:                                                         false,
		`ALTER TABLE box ALTER what SET NOT NULL`:                                            false,
		`ALTER DATABASE $name SET work_mem = '7MB'`:                                          false,
		`VACUUM box`: false,
	} {
		var name string
		var pid uint32
		t.Run(statement, func(t *testing.T) {
			db := Reused(t)
			conn := db.Conn(t)
			name, pid = db.Name, conn.PgConn().PID()
			_, err := conn.Exec(t.Context(), strings.ReplaceAll(statement, "$name", name))
			require.NoError(t, err)
		})
		t.Run("the next test", func(t *testing.T) {
			db := Reused(t)
			conn, got := db.Conn(t), ""
			require.NoError(t, conn.QueryRow(t.Context(), state).Scan(&got))
			require.Equal(t, []any{want, isKept, isKept}, []any{got, db.Name == name, conn.PgConn().PID() == pid}, statement)
		})
	}
}

package regentserver

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/embedded"
	"regent.local/regent/db/migrate"
)

func TestDatabaseRestart(t *testing.T) {
	t.Parallel()
	dir, err := os.MkdirTemp("", "regent-")
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, os.RemoveAll(dir)) })
	options := embedded.Options{DataDir: filepath.Join(dir, "data")}
	require.NoError(t, os.Chmod(dir, 0o755)) // PostgreSQL may run as another user
	postgres, err := embedded.Start(t.Context(), options)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, postgres.Stop(context.Background())) })
	s := start(t, Options{DSN: postgres.SocketDSN(), Migrate: true})
	c := consume(t, s, "q")
	awaitWaitingPops(t, s, 1)

	require.NoError(t, postgres.Stop(t.Context()))
	_, err = Start(t.Context(), Options{DSN: postgres.SocketDSN()})
	require.True(t, isOutage(err), err)
	options.PreferPort = postgres.Port()
	restarted, err := embedded.Start(t.Context(), options)
	require.NoError(t, err)
	postgres = restarted

	push(t, s, "q", "after the restart")
	c.expect("after the restart")
	expectWork(t, s, "other")
}

// queryCounter is a tracer.
type queryCounter struct{ atomic.Int64 }

func (c *queryCounter) TraceQueryStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryStartData) context.Context {
	c.Add(1)
	return ctx
}

func (*queryCounter) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

// The application's role may not create schemas, so an administrator has created them.
func TestPoolConfigurationOfAnApplication(t *testing.T) {
	t.Parallel()
	db := dbtest.NewEmpty(t)
	role := db.Name + "_app"
	exec(t, db, `CREATE ROLE `+role+`; CREATE SCHEMA queen AUTHORIZATION `+role+`; CREATE SCHEMA queen_streams AUTHORIZATION `+role+`;
		CREATE SCHEMA shop AUTHORIZATION `+role+`; CREATE TABLE shop.queues (); CREATE TABLE shop.schema_migrations ()`)
	t.Cleanup(func() {
		_, err := db.Pool.Exec(context.Background(), `DROP OWNED BY `+role+` CASCADE; DROP ROLE `+role)
		require.NoError(t, err)
	})
	config, err := pgxpool.ParseConfig(db.DSN)
	require.NoError(t, err)
	var opened, closed atomic.Int64
	var traced queryCounter
	config.MinConns, config.MaxConns = 50, 50
	config.ConnConfig.Tracer, config.ConnConfig.StatementCacheCapacity = &traced, 0
	config.ConnConfig.RuntimeParams["search_path"] = "shop"
	config.ConnConfig.OnNotification = func(*pgconn.PgConn, *pgconn.Notification) { t.Error("the application was notified") }
	// No connection succeeds without this hook, as when it supplies a password.
	config.ConnConfig.Database = "missing"
	config.BeforeConnect = func(_ context.Context, c *pgx.ConnConfig) error {
		c.Database = db.Name
		return nil
	}
	config.AfterConnect = func(ctx context.Context, conn *pgx.Conn) error {
		conn.TypeMap().RegisterType(&pgtype.Type{Name: "int8", OID: pgtype.Int8OID, Codec: pgtype.BoolCodec{}})
		_, err := conn.Exec(ctx, `SET ROLE `+role+`; SET timezone = 'Asia/Tokyo'; SET datestyle = 'German'; SET lock_timeout = 1;
			SET default_transaction_isolation = serializable; SET synchronous_commit = off`)
		if err == nil {
			opened.Add(1)
		}
		return err
	}
	config.BeforeClose = func(*pgx.Conn) { closed.Add(1) }
	config.PrepareConn = func(context.Context, *pgx.Conn) (bool, error) { return true, errors.New("no tenant in the context") }

	s := start(t, Options{Pool: config, Migrate: true})
	expectWork(t, s, "q")
	var settings string
	require.NoError(t, s.pool.QueryRow(t.Context(), `SELECT concat_ws(' ', current_user, current_setting('timezone'),
		current_setting('lock_timeout'), current_setting('transaction_isolation'), current_setting('synchronous_commit'))`).Scan(&settings))
	require.Equal(t, role+" UTC 5s read committed on", settings)
	require.LessOrEqual(t, s.pool.Stat().TotalConns(), int32(8))
	awaitTrue(t, db, `SELECT relowner = '`+role+`'::regrole FROM pg_class WHERE oid = 'queen.queues'::regclass`)
	awaitTrue(t, db, `SELECT EXISTS (SELECT FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'regent listen')`)
	require.NoError(t, s.Close())

	require.Zero(t, traced.Load())
	require.Positive(t, closed.Load())
	require.LessOrEqual(t, closed.Load(), opened.Load())
	require.Equal(t, map[string]string{"search_path": "shop"}, config.ConnConfig.RuntimeParams)
	require.Equal(t, int32(50), config.MinConns)
}

func TestFailingHookStopsTheStart(t *testing.T) {
	t.Parallel()
	db, failure := dbtest.New(t), errors.New("no credentials")
	before, after := db.Pool.Config(), db.Pool.Config()
	before.BeforeConnect = func(context.Context, *pgx.ConnConfig) error { return failure }
	after.AfterConnect = func(context.Context, *pgx.Conn) error { return failure }
	after.ConnConfig.RuntimeParams["application_name"] = "regent"
	for _, o := range []Options{{Pool: before}, {Pool: before, Migrate: true}, {Pool: after}, {Pool: after, Migrate: true}} {
		_, err := Start(t.Context(), o)
		require.ErrorIs(t, err, failure)
	}
	awaitTrue(t, db, noServerConnections)
}

func TestPoolConfigurationForATransactionPooler(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	exec(t, db, `ALTER DATABASE `+db.Name+` SET synchronous_commit = on`)
	config, err := pgxpool.ParseConfig(dbtest.StartPooler(t, db.Pool.Config().ConnConfig).DSN(db.Name))
	require.NoError(t, err)
	config.ConnConfig.DefaultQueryExecMode, config.ConnConfig.DescriptionCacheCapacity = pgx.QueryExecModeSimpleProtocol, 0
	expectWork(t, start(t, Options{Pool: config, Migrate: true, Configure: func(c *api.Config) { c.ListenURL = db.DSN }}), "q")
}

func TestURLOfPrismaForATransactionPooler(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	exec(t, db, `ALTER DATABASE `+db.Name+` SET synchronous_commit = on`)
	dsn := dbtest.StartPooler(t, db.Pool.Config().ConnConfig).DSN(db.Name) + "&pgbouncer=true&schema=public&socket_timeout=5"
	expectWork(t, start(t, Options{DSN: dsn, Migrate: true, Configure: func(c *api.Config) { c.ListenURL = db.DSN + "&schema=public" }}), "q")

	exec(t, db, `DELETE FROM queen.schema_functions`)
	_, err := Start(t.Context(), Options{DSN: dsn, Migrate: true})
	require.ErrorIs(t, err, migrate.ErrPooler, "there is work to do")
}

func TestStartShowsNoPassword(t *testing.T) {
	t.Parallel()
	for _, dsn := range []string{
		"postgres://127.0.0.1:1/s3cret@127.0.0.1:1/shop", "postgres://app:a/s3cret@127.0.0.1:1/shop",
		"postgres://127.0.0.1:1/shop?password=a&s3cret", "host=127.0.0.1 port=1 user= password=s3cret",
	} {
		_, err := Start(t.Context(), Options{DSN: dsn})
		require.ErrorContains(t, err, "percent-encoded", dsn)
		require.NotContains(t, err.Error(), "s3cret")
	}
}

func TestRoleThatCannotMigrateStartsOnACurrentSchema(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	require.NoError(t, migrate.Roles(t.Context(), db.DSN, apitest.Log()))
	config := db.Pool.Config()
	config.ConnConfig.RuntimeParams["role"] = "queen_server"
	expectWork(t, start(t, Options{Pool: config, Migrate: true}), "q")
}

func TestPoolSize(t *testing.T) {
	t.Parallel()
	cfg := api.DefaultConfig()
	cfg.DatabaseURL = dbtest.NewEmpty(t).DSN
	for size, want := range map[int]struct {
		conns   int32
		warning string
	}{0: {20, ""}, 10_000: {10_000, "DB_POOL_SIZE=10000"}} {
		cfg.PoolSize = size
		pool, err := api.OpenPool(t.Context(), cfg)
		require.NoError(t, err)
		var text bytes.Buffer
		warnIfPoolTooLarge(t.Context(), pool, slog.New(slog.NewTextHandler(&text, nil)))
		pool.Close()
		require.Equal(t, want.conns, pool.Config().MaxConns)
		require.Contains(t, text.String(), want.warning)
		require.Equal(t, want.warning == "", text.Len() == 0)
	}
}

// Logical replication copies rows, and leaves the sequences unused.
func TestStartRepairsUnusedSequences(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	put := func() (version int64) {
		require.NoError(t, db.Pool.QueryRow(t.Context(), `SELECT version FROM queen.kv_put_v1('n', 'k', '1')`).Scan(&version))
		return version
	}
	start(t, Options{DSN: db.DSN})
	first := put()
	require.Less(t, first, int64(1000), "a new database needs no repair")
	_, err := db.Pool.Exec(t.Context(), `ALTER SEQUENCE queen.kv_version_seq RESTART`)
	require.NoError(t, err)
	start(t, Options{DSN: db.DSN})
	require.Greater(t, put(), first)
}

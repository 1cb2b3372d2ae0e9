package regentserver

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/db/dbtest"
)

// strayRefreshes counts the refreshes of statistics on a connection that was not chosen for them. It is a pgx.QueryTracer.
type strayRefreshes struct{ atomic.Int32 }

func (s *strayRefreshes) TraceQueryStart(ctx context.Context, conn *pgx.Conn, query pgx.TraceQueryStartData) context.Context {
	if strings.HasPrefix(query.SQL, "-- name: RefreshDueStats ") && conn.PgConn().CustomData()[statsKey] == nil {
		s.Add(1)
	}
	return ctx
}

func (*strayRefreshes) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

func TestStatisticsAreRefreshedOnAChosenConnectionOfASmallPool(t *testing.T) {
	t.Parallel()
	db, strays := dbtest.New(t), &strayRefreshes{}
	config, err := pgxpool.ParseConfig(db.DSN)
	require.NoError(t, err)
	config.BeforeConnect = func(_ context.Context, c *pgx.ConnConfig) error {
		c.Tracer = strays
		return nil
	}
	start(t, Options{Pool: config, Configure: func(c *api.Config) { c.PoolSize, c.StatsEvery = 2, time.Second }})
	exec(t, db, `SELECT queen.push_v1('q', '1')`)
	awaitTrue(t, db, `SELECT pending_messages = 1 FROM queen.stats WHERE stat_type = 'queue'`)
	exec(t, db, `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'regent'`)
	exec(t, db, `SELECT queen.push_v1('q', '2')`)
	awaitTrue(t, db, `SELECT pending_messages = 2 FROM queen.stats WHERE stat_type = 'queue'`)
	require.Zero(t, strays.Load())
}

// The server's LISTEN goes through the pooler too, so it receives no notifications.
func TestMaintenanceBehindATransactionPoolerFindsChangesFromSQL(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	exec(t, db, `ALTER DATABASE `+db.Name+` SET synchronous_commit = on`)
	dsn := dbtest.StartPooler(t, db.Pool.Config().ConnConfig).DSN(db.Name) + "&pgbouncer=true"
	s := start(t, Options{DSN: dsn, Configure: func(c *api.Config) { c.StatsEvery = time.Second }})
	worker := consume(t, s, "q")
	awaitWaitingPops(t, s, 1)
	exec(t, db, `SELECT queen.schedule_v1('q', '"fired"', now())`)
	worker.expect("fired")
	awaitTrue(t, db, `SELECT total_messages = 1 FROM queen.stats WHERE stat_type = 'queue'`)
}

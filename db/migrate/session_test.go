package migrate

import (
	"context"
	"os/exec"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest/prerequisite"
)

// overlappingClient is an application whose transaction holds a backend while the first traced one begins.
type overlappingClient struct {
	t     *testing.T
	conn  *pgx.Conn
	once  sync.Once
	holds bool
}

func (c *overlappingClient) TraceQueryStart(ctx context.Context, _ *pgx.Conn, query pgx.TraceQueryStartData) context.Context {
	if query.SQL == "begin" {
		c.once.Do(func() {
			_, err := c.conn.Exec(ctx, "BEGIN")
			c.holds = assert.NoError(c.t, err)
		})
	}
	return ctx
}

func (c *overlappingClient) TraceQueryEnd(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryEndData) {
	if c.holds {
		_, err := c.conn.Exec(ctx, "COMMIT")
		c.holds = !assert.NoError(c.t, err)
	}
}

func TestAMigratorLeavesNoSettingsOnTheBackendsOfABusyPooler(t *testing.T) {
	t.Parallel()
	bin, err := exec.LookPath("pgbouncer")
	if err != nil {
		prerequisite.Missing(t, "pgbouncer is not installed")
	}
	direct, err := pgx.ParseConfig(setup(t).dsn)
	require.NoError(t, err)
	config, err := readDSN(startPooler(t, bin, "transaction", direct))
	require.NoError(t, err)
	application, err := pgx.ConnectConfig(t.Context(), config)
	require.NoError(t, err)
	defer application.Close(t.Context())
	config.Tracer = &overlappingClient{t: t, conn: application}

	s, err := connectSession(t.Context(), &pgxpool.Config{ConnConfig: config})
	require.NoError(t, err)
	defer s.close()
	var path string
	require.NoError(t, application.QueryRow(t.Context(), `SHOW search_path`).Scan(&path))
	require.Equal(t, `"$user", public`, path)
	require.True(t, s.pooled)
}

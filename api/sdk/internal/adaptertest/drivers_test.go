//test:slow
package adaptertest

import (
	"context"
	"database/sql"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"
	"github.com/stretchr/testify/require"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
	"regent.local/regent/api/sdk/internal/program"
)

func TestMain(m *testing.M) { program.Main(m) }

func TestDrivers(t *testing.T) {
	server := regenttest.Start(t)
	open := func(t *testing.T, settings string) *pgxpool.Pool {
		pool, err := pgxpool.New(t.Context(), server.DSN+settings)
		require.NoError(t, err)
		t.Cleanup(pool.Close)
		return pool
	}
	for _, mode := range []string{"cache_statement", "simple_protocol"} {
		t.Run("pgx "+mode, func(t *testing.T) {
			pool := open(t, "&default_query_exec_mode="+mode)
			Run(t, server.URL, func(ctx context.Context, c *regent.Client, work func(*regent.DatabaseTransaction) error) error {
				return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error { return work(regent.WithinPgx(c, tx)) })
			})
		})
	}
	t.Run("database sql", func(t *testing.T) {
		db := stdlib.OpenDBFromPool(open(t, ""))
		Run(t, server.URL, func(ctx context.Context, c *regent.Client, work func(*regent.DatabaseTransaction) error) error {
			tx, err := db.BeginTx(ctx, nil)
			require.NoError(t, err)
			defer tx.Rollback()
			if err := work(regent.WithinSQL(c, tx)); err != nil {
				return err
			}
			return tx.Commit()
		})
	})
}

func TestPoolsAndConnectionsAreNotTransactions(t *testing.T) {
	for _, handle := range []any{new(pgxpool.Pool), new(pgxpool.Conn), new(pgx.Conn)} {
		require.NotImplements(t, (*regent.PgxTransaction[pgx.Row])(nil), handle)
	}
	for _, handle := range []any{new(sql.DB), new(sql.Conn)} {
		require.NotImplements(t, (*regent.SQLTransaction)(nil), handle)
	}
}

package pause_test

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/pause"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/db"
	"regent.local/regent/db/dbtest"
)

// afterResult is a tracer that runs a function once, after a statement has ended and before its caller has the result.
type afterResult chan func()

func (afterResult) TraceQueryStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryStartData) context.Context {
	return ctx
}

func (a afterResult) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {
	select {
	case run := <-a:
		run()
	default:
	}
}

func TestSlowReadDoesNotUndoALaterChange(t *testing.T) {
	t.Parallel()
	ctx, next := t.Context(), make(afterResult, 1)
	cfg, err := pgxpool.ParseConfig(dbtest.New(t).DSN)
	require.NoError(t, err)
	cfg.ConnConfig.Tracer = next
	conns, err := pgxpool.NewWithConfig(ctx, cfg)
	require.NoError(t, err)
	defer conns.Close()
	require.NoError(t, conns.Ping(ctx))
	flags := pause.New(pause.Hooks{
		BeforeRead:          func(context.Context, db.Querier) error { return nil },
		ReadFailed:          func(time.Time) {},
		DatabaseUnavailable: func() bool { return false },
		PopChanged:          func() {},
		Unchanged:           func() <-chan struct{} { return nil },
	}, pool.New(pool.Config{Size: 4, AcquireTimeout: time.Minute}, conns, func(error) {}), slog.New(slog.DiscardHandler))

	next <- func() { require.NoError(t, flags.Set(ctx, new(true), new(true))) }
	require.NoError(t, flags.Read(ctx))
	require.True(t, flags.PushPaused(), "this server has paused pushes")
	require.True(t, flags.PopPaused(), "this server has paused pops")

	next <- func() {
		_, err := db.New(conns).SetMaintenance(ctx, new(false), nil)
		require.NoError(t, err)
		require.NoError(t, flags.Read(ctx))
	}
	require.NoError(t, flags.Read(ctx))
	require.False(t, flags.PushPaused(), "this server has seen that another one resumed pushes")

	next <- func() { require.NoError(t, flags.Set(ctx, new(false), nil)) }
	require.NoError(t, flags.Set(ctx, new(true), nil))
	require.False(t, flags.PushPaused(), "the later of two changes holds")

	next <- func() {
		require.NoError(t, flags.Set(ctx, nil, new(false)))
		_, err := conns.Exec(ctx, `ALTER FUNCTION queen.get_maintenance_v1 RENAME TO unavailable`)
		require.NoError(t, err)
	}
	require.NoError(t, flags.Set(ctx, new(true), nil))
	require.True(t, flags.PushPaused(), "a change holds even if it cannot be read back")
	require.False(t, flags.PopPaused(), "and so does a later change of the other flag")
	require.Error(t, flags.Read(ctx))

	_, err = conns.Exec(ctx, `ALTER FUNCTION queen.unavailable RENAME TO get_maintenance_v1;
		SELECT queen.set_maintenance_v1(p_push_paused => false)`)
	require.NoError(t, err)
	flags.Refresh(ctx)
	require.False(t, flags.PushPaused(), "the next request reads the flags again")
}

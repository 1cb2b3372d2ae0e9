package engine

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// The recount, which the model test relies on, detects a wrong number.
func TestRecountCanFail(t *testing.T) {
	t.Parallel()
	ctx := context.Background()
	conn := dbtest.Reused(t).Conn(t)
	for _, sql := range []string{
		`SELECT queen.push_many_v1('q', '{1,2,3,4}')`,
		`SELECT queen.pop_v1('q', 2, 'g', p_subscription_mode => 'all')`,
	} {
		_, err := conn.Exec(ctx, sql)
		require.NoError(t, err)
	}
	require.NoError(t, enginetest.StatusMismatches(ctx, conn))
	for _, wrong := range []string{
		`UPDATE queen.log_partitions SET removed_frames = 1`,
		`UPDATE queen.log_partitions SET removed_bytes = 1`,
		`UPDATE queen.log_segments SET payloads = '{1,2,3}'`,
	} {
		tx, err := conn.Begin(ctx)
		require.NoError(t, err)
		_, err = tx.Exec(ctx, wrong)
		require.NoError(t, err)
		require.Error(t, enginetest.StatusMismatches(ctx, conn), wrong)
		require.NoError(t, tx.Rollback(ctx))
	}
	require.NoError(t, enginetest.StatsMismatches(ctx, conn))
}

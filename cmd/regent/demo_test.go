package main

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
)

func TestDemoProducesTrafficAndProblems(t *testing.T) {
	t.Parallel()
	dir, err := clitest.NewDir()
	require.NoError(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	data := filepath.Join(dir, "data")
	cmd := clitest.Program(t, "dev", "--demo", "--port", "0", "--data-dir", data)
	cmd.Env = append(cmd.Env, "STATS_INTERVAL_MS=1000")
	s := clitest.LaunchCmd(t, cmd)
	s.Dir = data
	conn, err := pgx.Connect(t.Context(), s.DSN(t))
	require.NoError(t, err)
	for _, rows := range []string{
		`stats_history WHERE stat_type = 'tenant' AND pushed > 0 AND consumed > 0`,
		`group_stats WHERE consumer_group = 'analytics' AND consumed > 0 AND lag > 0`,
		`group_stats WHERE consumer_group = 'warehouse' AND consumed > 0 AND stuck_partitions = 1`,
		`queue_status WHERE queue = 'demo.payments' AND dead_letters > 0`,
		`retention_status WHERE cleanup_policy LIKE 'compact%' AND messages > 0`,
		`list_timers_v1('demo.emails', 'review/')`,
		`schedules WHERE queue = 'demo.emails'`,
		`kv WHERE starts_with(key, 'customer-')`,
		`list_stream_queries_v1() WHERE state_keys > 0`,
		`workers WHERE jsonb_array_length(tasks) = 5`,
		`log_open_messages WHERE last_error LIKE '%503%'`,
		`log_dlq WHERE error LIKE '%parcel 4 is damaged'`,
		`job_journal WHERE kind = 'signal_wait' AND name = 'approved'`,
	} {
		require.Eventually(t, func() (found bool) {
			return conn.QueryRow(t.Context(), `SELECT EXISTS (SELECT FROM queen.`+rows+`)`).Scan(&found) == nil && found
		}, 3*time.Minute, 200*time.Millisecond, rows)
	}
	require.NoError(t, conn.Close(t.Context()))
	s.Signal(t, os.Interrupt)
}

package cli

import (
	"os"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/clitest"
)

// Commands work on a queue whose partitions are too many to list within the statement timeout.
func TestCommandsOnAQueueWithTooManyPartitionsToList(t *testing.T) {
	t.Parallel()
	dir, err := clitest.NewDir()
	require.NoError(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	s := clitest.LaunchDev(t, dir)
	defer s.Signal(t, os.Interrupt)
	conn, err := pgx.Connect(t.Context(), s.DSN(t))
	require.NoError(t, err)
	defer conn.Close(t.Context())
	exec := func(sql string, args ...any) {
		_, err := conn.Exec(t.Context(), sql, args...)
		require.NoError(t, err, sql)
	}
	exec(`SELECT queen.push_v1('q', '1', 'done'); SELECT queen.pop_v1('q', 1, 'g', p_auto_ack => true);
		SELECT queen.push_v1('q', '"first"', 'open')`)
	exec(`INSERT INTO queen.log_partitions (queue_id, name, last_write_at)
		SELECT q.id, i, now() - interval '1 day' FROM queen.queues q, generate_series(1, $1::integer) i`, client.ManyPartitions)
	exec(`SELECT queen.log_refresh_all_stats_v1(p_wait => true) FROM generate_series(1, 2)`)

	for name, backend := range clitest.Backends(t, s) {
		run := func(args ...string) clitest.Result {
			got := clitest.Call(t, "", clitest.With(backend, args...)...)
			require.Equal(t, 0, got.Code, "%s %v: %s", name, args, got.Err)
			require.Less(t, len(got.Out), 5000, "%s %v", name, args)
			return got
		}
		shown := run("queue", "show", "q", "-o", "table")
		require.Regexp(t, `100,002 +2 +1 `, shown.Out)
		require.Contains(t, shown.Err, "too many partitions")

		shown = run("group", "show", "g", "-o", "table")
		require.Contains(t, shown.Out, "open")
		require.NotContains(t, shown.Out, "done")
		require.Contains(t, shown.Err, "too many partitions")

		require.Contains(t, run("queue", "delete", "q", "--dry-run", "-o", "table").Out, "100,002 partitions")

		missing := clitest.Call(t, "", clitest.With(backend, "group", "seek", "g", "q", "--partition", "none", "--to", "latest", "--dry-run")...)
		require.Contains(t, missing.Err, "Partition not found", name)
	}
	require.Contains(t, clitest.Call(t, "", "tail", "q", "--partition", "open", "--dsn", s.DSN(t)).Out, "first")
	require.Contains(t, clitest.Call(t, "", "tail", "q", "-n", "1", "--dsn", s.DSN(t)).Out, "first")
}

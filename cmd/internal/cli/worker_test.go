package cli

import (
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
)

func TestWorkerCommands(t *testing.T) {
	t.Parallel()
	server := clitest.Shared(t)
	conn, err := pgx.Connect(t.Context(), server.DSN(t))
	require.NoError(t, err)
	defer conn.Close(t.Context())
	for name, backend := range clitest.Backends(t, server) {
		queue, run := "worker-"+name, runner(t, backend)
		_, err := conn.Exec(t.Context(), `SELECT queen.define_job_queue_v1($1, '{"retryLimit": 1}', p_reports => true),
			queen.define_job_queue_v1($1, '{"ordered": true}', p_reports => true),
			queen.log_report_worker_v1(gen_random_uuid(), $1, jsonb_build_array(
				jsonb_build_object('queue', $1::text, 'definition', '{}'::jsonb, 'running', 3)), '[]', true, NULL)`, queue)
		require.NoError(t, err)
		require.Regexp(t, queue+` .* 1 +3 `+queue, run(0, "", "worker", "list", "-o", "table").Out)
		require.Regexp(t, `\A[^\n]*\n`+queue+` [^\n]*\n\z`, run(0, "", "worker", "list", "--task", queue, "-o", "table").Out)
		require.Regexp(t, queue+` +3\n`, run(0, "", "worker", "show", queue, "-o", "table").Out)
		require.Contains(t, run(term.ExitUser, "", "worker", "show", "absent").Err, "no worker")

		for _, statement := range []string{`SELECT queen.enqueue_v1($1, '1')`, `SELECT queen.ack_lease_v1(lease_id) FROM queen.pop_v2($1, 1)`,
			`SELECT $1::text, queen.log_refresh_all_stats_v1(true)`} {
			_, err = conn.Exec(t.Context(), statement, queue)
			require.NoError(t, err)
		}
		require.Regexp(t, queue+` +Idle +1 +0 +0 +0 +0 +0 +0s +1 +0 +0\n`, run(0, "", "task", "list", "-o", "table").Out)
		require.JSONEq(t, `{"sampled": 0, "causes": []}`, run(0, "", "task", "errors", queue, "-o", "json").Out)
		require.Regexp(t, `total +1 +0 +0 `, run(0, "", "task", "history", queue, "--last", "1h", "-o", "table").Out)
		require.Contains(t, run(term.ExitUser, "", "task", "history", "--last", "2d").Err, "--last")

		run(0, "", "task", "limit", queue, "--max-concurrency", "3")
		require.Contains(t, run(0, "", "group", "limit", "__QUEUE_MODE__", queue, "-o", "table").Out, "max concurrency 3")
		_, err = conn.Exec(t.Context(), `SELECT queen.define_job_queue_v1($1 || '-latest', '{"ordered": true, "conflation": true}')`, queue)
		require.NoError(t, err)
		run(0, "", "task", "limit", queue+"-latest", "--rate", "5/s")
		require.Contains(t, run(0, "", "group", "limit", "tasks", queue+"-latest", "-o", "table").Out, "rate 5/1s")
		require.Contains(t, run(term.ExitUser, "", "group", "delete", "tasks", queue+"-latest").Err, "cannot be deleted")
		require.Contains(t, run(term.ExitUser, "", "group", "delete", "tasks", queue+"-latest", "--yes").Err, "regent job rerun")
		require.Contains(t, run(term.ExitUser, "", "group", "seek", "tasks", queue+"-latest", "--to", "latest", "--yes").Err, "regent job cancel")
		require.Contains(t, run(term.ExitUser, "", "task", "limit", "absent").Err, `no task "absent"`)

		require.Regexp(t, `2 +in_force .*"ordered":true.*\n1 +active`, run(0, "", "worker", "definitions", queue, "-o", "table").Out)
		require.Regexp(t, `2 +retired .*\n1 +in_force`, run(0, "", "worker", "retire", queue, "2", "-o", "table").Out)
		require.Contains(t, run(term.ExitUser, "", "worker", "retire", queue, "1").Err, "no other definition")
		require.Contains(t, run(term.ExitUser, "", "worker", "retire", queue, "new").Err, "NUMBER")
	}
}

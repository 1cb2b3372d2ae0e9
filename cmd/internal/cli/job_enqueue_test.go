package cli

import (
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
)

func TestJobEnqueueAppliesTheRulesAsPushAndTimerDo(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		conn, err := pgx.Connect(t.Context(), clitest.Shared(t).DSN(t))
		require.NoError(t, err)
		defer conn.Close(t.Context())
		_, err = conn.Exec(t.Context(), `SELECT queen.define_job_queue_v1($1, '{"jobs": {"unique": true, "needsPartition": true, "expiresMs": 3600000}}')`, s.name)
		require.NoError(t, err)

		require.Contains(t, s.run(1, "job enqueue Q 1"), "partition is required")
		first := s.run(0, "job enqueue Q 1 --partition p -o table")
		require.NotContains(t, first, "warning")
		require.Contains(t, s.run(0, "job status -o table", s.reference(first)), "must start by")
		require.Contains(t, s.run(0, "job enqueue Q 1 --partition p -o table"), "an earlier job")
		require.Contains(t, s.run(0, "job enqueue Q 2 --partition p --in 1d --debounce k -o table"), "enqueued")
		require.Contains(t, s.run(0, "job enqueue Q 3 --partition p --in 1d --debounce k -o table"), "an earlier job")

		require.Contains(t, s.pipe(1, "1\n", "push Q"), "partition is required")
		s.pipe(0, "1\n4\n4\n", "push Q --partition p")
		require.Contains(t, s.run(0, "timer schedule Q 4 --in 1h --partition p"), "duplicate")
		var jobs int
		require.NoError(t, conn.QueryRow(t.Context(), `SELECT count(*) FROM queen.jobs WHERE task = $1 AND state = 'pending'`, s.name).Scan(&jobs))
		require.Equal(t, 2, jobs, "1 and 4")
	})
}

func TestJobEnqueueLetsTheWorkerReadAnObjectByName(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		s.run(0, `job enqueue Q {"address":"a"} --header a=b`)
		s.run(0, "job enqueue Q 1")
		conn, err := pgx.Connect(t.Context(), clitest.Shared(t).DSN(t))
		require.NoError(t, err)
		defer conn.Close(t.Context())
		var headers []string
		require.NoError(t, conn.QueryRow(t.Context(),
			`SELECT array_agg(coalesce(headers::jsonb::text, '') ORDER BY "offset") FROM queen.pop_v2($1, 10)`, s.name).Scan(&headers))
		require.Equal(t, []string{`{"a": "b", "regent-infer-arguments": "true"}`, ""}, headers)
	})
}

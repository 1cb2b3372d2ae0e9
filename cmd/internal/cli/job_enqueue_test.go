package cli

import (
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
)

func TestJobEnqueueAppliesTheRulesThatOtherCommandsWarnOf(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		conn, err := pgx.Connect(t.Context(), clitest.Shared(t).DSN(t))
		require.NoError(t, err)
		defer conn.Close(t.Context())
		_, err = conn.Exec(t.Context(), `SELECT queen.define_job_queue_v1($1, '{"jobs": {"unique": true, "needsPartition": true, "expiresMs": 3600000}}')`, s.name)
		require.NoError(t, err)

		require.Contains(t, s.run(0, "job enqueue Q-misspelled"), "are unknown")
		require.Contains(t, s.run(1, "job enqueue Q 1"), "partition is required")
		first := s.run(0, "job enqueue Q 1 --partition p -o table")
		require.NotContains(t, first, "warning")
		require.Contains(t, s.run(0, "job status -o table", s.reference(first)), "must start by")
		require.Contains(t, s.run(0, "job enqueue Q 1 --partition p -o table"), "an earlier job")
		require.Contains(t, s.run(0, "job enqueue Q 2 --partition p --in 1d --debounce k -o table"), "enqueued")
		require.Contains(t, s.run(0, "job enqueue Q 3 --partition p --in 1d --debounce k -o table"), "an earlier job")

		// A server needs some seconds to notice a definition from SQL, and gives no warning while it reads those of other tests.
		warned := func(input, command string) (output string) {
			require.Eventually(t, func() bool {
				output = s.pipe(0, input, command)
				return strings.Contains(output, "are unique")
			}, time.Minute, 500*time.Millisecond, command)
			return output
		}
		require.Contains(t, warned("1\n", "push Q"), "have a key")
		for _, output := range []string{warned("1\n2\n", "push Q --partition p"), warned("", "timer schedule Q 1 --in 1h --partition p")} {
			require.Equal(t, 1, strings.Count(output, "are unique"), output)
			require.NotContains(t, output, "have a key")
		}
	})
}

package cli

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
)

func TestDeadLettersByCause(t *testing.T) {
	t.Parallel()
	for name, backend := range clitest.Backends(t, clitest.Shared(t)) {
		queue := "causes-" + name
		run := func(code int, stdin string, args ...string) string {
			got := clitest.Call(t, stdin, clitest.With(backend, args...)...)
			require.Equal(t, code, got.Code, "%v: %s", args, got.Err)
			return got.Out + got.Err
		}
		for _, reason := range []string{"card 1 declined", "card 22 declined", queue + " 5", "timeout"} {
			run(0, "{}\n", "push", queue)
			popped := clitest.Call(t, "", clitest.With(backend, "pop", queue, "-o", "ndjson")...).Out
			run(0, popped, "ack", "-", "--status", "dlq", "--error", reason)
		}
		require.Regexp(t, `2 .* card <n> declined`, run(0, "", "dlq", "summary", queue, "-o", "table"))
		require.Contains(t, run(1, "", "dlq", "delete", queue, "--signature", "", "--yes"), "--signature is empty")
		require.Contains(t, run(1, "", "dlq", "delete", "--error", queue, "--yes"), "--all")
		require.Contains(t, run(1, "", "dlq", "delete", queue, "--error", "card"), "would delete 2 dead letters")
		require.Contains(t, run(0, "", "dlq", "purge", "--all", "--error", queue, "--yes", "-o", "table"), "deleted 1 dead letter of all queues")
		require.Contains(t, run(0, "", "dlq", "redrive", queue, "--signature", "card <n> declined", "--yes"), "2 moved")
		left := letters(t, backend, queue)
		require.Len(t, left, 1)
		require.Equal(t, "timeout", *left[0].ErrorMessage)
	}
}

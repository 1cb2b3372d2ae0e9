package cli

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
)

func TestRetryFlagsAndStuckPartitions(t *testing.T) {
	t.Parallel()
	for name, backend := range clitest.Backends(t, clitest.Shared(t)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			queue := "retries-" + name // also the group's name
			run := func(code int, stdin string, args ...string) string {
				t.Helper()
				got := clitest.Call(t, stdin, clitest.With(backend, args...)...)
				require.Equal(t, code, got.Code, "%s%s", got.Out, got.Err)
				if code != 0 {
					return got.Err
				}
				return got.Out
			}
			pop := func(code int) string {
				return run(code, "", "pop", queue, "--group", queue, "--from", "all", "-o", "ndjson")
			}
			show := func() string { return run(0, "", "group", "show", queue, "-o", "table") }

			options := run(0, "", "queue", "configure", queue, "--retry-limit", "9", "--retry-backoff", "1h", "--retry-backoff-max", "2h", "--max-deliveries", "7", "-o", "json")
			for _, want := range []string{`"retryBackoffMs" ?: ?3600000`, `"retryBackoffMaxMs" ?: ?7200000`, `"maxDeliveries" ?: ?7`} {
				require.Regexp(t, want, options)
			}
			pop(4)
			require.Regexp(t, queue+` +Up to date`, run(0, "", "group", "list", "-o", "table"))

			run(0, "1\n", "push", queue)
			for range 4 {
				run(0, pop(0), "ack", "-", "--status", "failed", "--retry-after", "0s")
			}
			require.NotContains(t, show(), "at offset")
			fifth := pop(0)
			require.Contains(t, show(), "at offset 0, 5 deliveries")
			require.Regexp(t, queue+` +Stuck`, run(0, "", "group", "list", "-o", "table"))

			require.Contains(t, run(1, fifth, "ack", "-", "--retry-after", "1h"), "requires --status")
			require.Contains(t, run(1, fifth, "ack", "-", "--status", "retry", "--retry-after", "25d"), "--retry-after")
			run(0, fifth, "ack", "-", "--status", "retry", "--retry-after", "1h")
			pop(4)
			run(0, "", "group", "seek", queue, queue, "--to", "end", "--yes")
			require.NotContains(t, show(), "at offset")
		})
	}
}

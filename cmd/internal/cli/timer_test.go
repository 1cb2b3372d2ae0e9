package cli

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
)

func TestTimerCommands(t *testing.T) {
	t.Parallel()
	backends := clitest.Backends(t, clitest.Shared(t))
	for name, backend := range backends {
		queue, key := "timer-"+name, "cart/17 ü?"
		run := func(code int, args ...string) clitest.Result {
			t.Helper()
			got := clitest.Call(t, "", clitest.With(backend, append([]string{"timer"}, args...)...)...)
			require.Equal(t, code, got.Code, "%v: %s%s", args, got.Out, got.Err)
			return got
		}
		at := time.Now().AddDate(0, 0, 9).UTC().Format(time.DateOnly)
		require.Contains(t, run(0, "schedule", queue, `{"n":1.50}`, "--at", at, "--key", key).Out, `"deliverAt": "`+at+"T00:00:00.000000Z")
		run(0, "schedule", queue, "2", "--in", "7d", "--key", "other")
		require.Contains(t, run(0, "show", queue, key).Out, `"n": 1.50`)
		for _, other := range backends {
			require.Equal(t, run(0, "show", queue, key).Out, clitest.Call(t, "", clitest.With(other, "timer", "show", queue, key)...).Out)
		}
		first := run(0, "list", queue, "--limit", "1")
		require.Contains(t, first.Err, "more timers follow")
		require.NotContains(t, first.Out, "other")
		require.Equal(t, first.Out, run(0, "list", queue, "--prefix", "cart/").Out)

		require.Contains(t, run(term.ExitUser, "schedule", queue, "1").Err, "either --in or --at")
		require.Contains(t, run(term.ExitUser, "schedule", queue, "text", "--in", "1s").Err, "must be one JSON value")
		require.Contains(t, run(term.ExitUser, "schedule", queue, "1", "--in", "1s", "--partition", "a\tb").Err, "control character")
		require.Contains(t, run(term.ExitUser, "cancel", queue, "other").Err, "use --yes")
		run(0, "cancel", queue, "other", "--yes", "--dry-run")
		run(0, "cancel", queue, "other", "--yes")
		run(term.ExitNothing, "cancel", queue, "other", "--yes")

		var result client.TimerResult
		require.NoError(t, json.Unmarshal([]byte(run(0, "schedule", queue, "3", "--in", "50ms", "--key", key, "--id", "txn", "--message-key", "cart").Out), &result))
		require.Equal(t, "rescheduled", result.Status)
		popped := clitest.Call(t, "", clitest.With(backend, "pop", queue, "--wait", "1m")...)
		require.Contains(t, popped.Out, `"id":"`+result.MessageID+`","transactionId":"txn"`, popped.Err)
		require.Contains(t, popped.Out, `"key":"cart"`)
		require.Contains(t, run(term.ExitUser, "show", queue, key).Err, "it may have fired")
		require.Equal(t, "[]\n", run(0, "list", queue).Out)
	}
}

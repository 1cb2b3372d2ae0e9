package cli

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
)

func TestMessageCommands(t *testing.T) {
	t.Parallel()
	s := clitest.Shared(t)
	for name, backend := range clitest.Backends(t, s) {
		queue := "message-" + name
		run := func(code int, args ...string) clitest.Result {
			t.Helper()
			got := clitest.Call(t, "", clitest.With(backend, append([]string{"message"}, args...)...)...)
			require.Equal(t, code, got.Code, "%v: %s%s", args, got.Out, got.Err)
			return got
		}
		clitest.DeadLetterAll(t, backend, queue, "p", 2)
		require.Equal(t, 0, clitest.Call(t, `{"id": 1.50}`+"\n", clitest.With(backend, "push", queue, "--partition", "q", "--id-key", "id")...).Code)

		got := run(0, "list", queue, "-o", "ndjson")
		lines := strings.Split(strings.TrimSpace(got.Out), "\n")
		require.Len(t, lines, 3)
		require.True(t, strings.HasSuffix(lines[0], `"data":{"id": 1.50}}`), "payloads keep their bytes: %s", lines[0])
		require.Len(t, strings.Split(strings.TrimSpace(run(0, "list", queue, "--limit", "1", "--offset", "1", "-o", "ndjson").Out), "\n"), 1)
		require.Equal(t, "[]\n", run(0, "list", queue, "--to", "3h ago", "--from", "4h ago").Out)
		require.Equal(t, "[]\n", run(0, "list", queue, "--partition", "none").Out)
		require.Contains(t, run(0, "list", queue, "--status", "pending", "-o", "table").Out, "pending")
		run(term.ExitUser, "list", "--from", "yesterday")

		var pending, dead client.BrowsedMessage
		require.NoError(t, json.Unmarshal([]byte(lines[0]), &pending))
		require.NoError(t, json.Unmarshal([]byte(lines[1]), &dead))
		require.Equal(t, []string{queue, "q", "1.50", "pending"}, []string{pending.Queue, pending.Partition, *pending.TransactionID, pending.Status})
		require.Equal(t, "dead_letter", dead.Status)
		shown := run(0, "show", pending.PartitionID, "1.50").Out
		require.Contains(t, shown, `"status": "pending"`)
		require.Contains(t, shown, `"consumerGroups": [`)
		require.Contains(t, run(0, "show", dead.PartitionID, *dead.TransactionID).Out, `"errorMessage": "`)

		// Unknown and malformed addresses are reported as not found.
		for _, id := range []string{pending.PartitionID, "00000000-0000-4000-8000-000000000009", "x", ".."} {
			require.Contains(t, run(term.ExitUser, "show", id, "none").Err, `has no message "none"`)
			run(term.ExitNothing, "retry", id, "none")
			run(term.ExitNothing, "delete", id, "none", "--yes")
			run(term.ExitNothing, "delete", id, "none", "--dry-run")
		}
		run(term.ExitNothing, "delete", pending.PartitionID, "1.50", "--yes")
		require.Contains(t, run(term.ExitUser, "delete", dead.PartitionID, *dead.TransactionID).Err, "would delete 1 dead letter of message")
		require.Contains(t, run(0, "delete", dead.PartitionID, *dead.TransactionID, "--dry-run", "--yes").Out, `"matching": 1`)
		require.Len(t, letters(t, backend, queue), 2)
		require.Contains(t, run(0, "delete", dead.PartitionID, *dead.TransactionID, "--yes").Out, `"deleted": 1`)

		left := letters(t, backend, queue)
		require.Len(t, left, 1)
		require.Contains(t, run(0, "retry", left[0].PartitionID, left[0].TransactionID).Out, `"result": "moved"`)
		run(term.ExitNothing, "retry", left[0].PartitionID, left[0].TransactionID)
		require.Empty(t, letters(t, backend, queue))
	}
}

func TestOnlyTablesShortenLargePayloads(t *testing.T) {
	eachBackend(t, func(s session) {
		payload := `"` + strings.Repeat("0123456789", 2000) + `"`
		s.pipe(0, payload, "push Q")
		s.pipe(0, s.run(0, "pop Q --group g --from all -o ndjson"), "ack - --status dlq --error refused")
		require.Contains(s.t, s.run(0, "message list Q -o table"), `"0123456789`)
		require.Contains(s.t, s.run(0, "dlq list Q -o table"), "refused")
		for _, command := range []string{"message list Q", "dlq list Q"} {
			require.Contains(s.t, s.run(0, command+" -o ndjson"), payload, command)
		}
		require.NotContains(s.t, s.run(0, "dlq redrive Q --dry-run"), "null or lost")
	})
}

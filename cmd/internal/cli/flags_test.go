package cli

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
)

// succeed runs a command that must exit with code 0.
func succeed(t *testing.T, backend []string, stdin string, args ...string) clitest.Result {
	t.Helper()
	got := clitest.Call(t, stdin, clitest.With(backend, args...)...)
	require.Zero(t, got.Code, "%v: %s", args, got.Err)
	return got
}

func TestFlagSpellings(t *testing.T) {
	t.Parallel()
	for name, backend := range clitest.Backends(t, clitest.Shared(t)) {
		queue := "spellings-" + name
		succeed(t, backend, clitest.Numbered(12, 1), "push", queue)
		popped := succeed(t, backend, "", "pop", queue, "--group", "g", "--from", "earliest", "--batch", "010", "--lease", "5 minutes", "-o", "JSON")
		require.Regexp(t, queue+` +Behind`, succeed(t, backend, "", "group", "list", "-o", "table").Out)
		acked := succeed(t, backend, popped.Out, "ack", "-", "--status", "COMPLETED")
		require.Equal(t, 10, strings.Count(acked.Out, `"success": true`))
		for to, want := range map[string]int{"earliest": 12, "2020-12-01": 12, "1 hour ago": 12, "latest": 0} {
			succeed(t, backend, "", "group", "seek", "g", queue, "--to", to, "--yes=on")
			got := clitest.Call(t, "", clitest.With(backend, "pop", queue, "--group", "g", "--batch", "99", "--auto-ack")...)
			require.Equal(t, want, strings.Count(got.Out, "\n"), to)
		}
	}
}

func TestEmptyFlagDoesNotSelectAHarmfulDefault(t *testing.T) {
	t.Parallel()
	remote, database := " --url http://"+clitest.ClosedAddr, " --dsn postgres://"+clitest.ClosedAddr+"/x"
	for line, flags := range map[string]string{
		"timer schedule q 1" + remote:         "at",
		"timer schedule q 1 --in 1h" + remote: "id message-key",
		"schedule set q s @daily 1" + remote:  "timezone catch-up message-key",
		"ack" + remote:                        "lease transaction-id partition-id",
		"job cancel r" + remote:               "group queue partition id",
		"push q --retry-for 0s" + remote:      "partition partition-key id-key key headers-key payload-key",
		"pop q --retry-for 0s" + remote:       "group partition",
		"dlq list q --retry-for 0s" + remote:  "group",
		"job retry r" + remote:                "group",
		"dlq delete q --yes" + remote:         "transaction-id",
		"sink restore q --to c" + database:    "dir",
		"serve" + database:                    "tls-cert tls-key",
	} {
		for flag := range strings.FieldsSeq(flags) {
			got := clitest.Call(t, "", append(strings.Fields(line), "--"+flag, "")...)
			require.Equal(t, term.ExitUser, got.Code, "%s --%s: %s", line, flag, got.Err)
			require.Regexp(t, "--"+flag+":? is empty", got.Err, line)
		}
	}
}

// checkEmptyFlags sees only strings, so every other kind of flag must refuse an empty value by itself.
func TestOnlyStringFlagsCanBeEmpty(t *testing.T) {
	t.Parallel()
	var visit func(*cobra.Command)
	visit = func(cmd *cobra.Command) {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if kind := f.Value.Type(); kind != "string" && kind != "stringArray" {
				assert.Error(t, f.Value.Set(""), "%s --%s", cmd.CommandPath(), f.Name)
			}
		})
		for _, child := range cmd.Commands() {
			visit(child)
		}
	}
	visit(newRootCmd())
}

func TestEmptyFilterDoesNotWidenAChange(t *testing.T) {
	t.Parallel()
	for line, flags := range map[string]string{
		"dlq delete q --yes": "group", "dlq redrive q --yes": "group partition error since until",
		"group seek g q --to end --yes": "partition", "pop q --group g": "from",
		"key create k --role admin --dsn postgres://" + clitest.ClosedAddr: "tenant",
	} {
		for flag := range strings.FieldsSeq(flags) {
			got := clitest.Call(t, "", append(strings.Fields(line), "--"+flag, "")...)
			require.Equal(t, term.ExitUser, got.Code, line)
			require.Contains(t, got.Err, "--"+flag+" is empty", line)
		}
	}
}

func TestTablesEscapeControlCharacters(t *testing.T) {
	t.Parallel()
	backend := []string{"--url", clitest.Shared(t).URL}
	const payload = "\"a\u009b31mb\u202ec\""
	succeed(t, backend, payload, "push", "escapes", "--partition", "p\u202e")
	table := succeed(t, backend, "", "pop", "escapes", "-o", "table").Out
	require.Contains(t, table, `"a\u009b31mb\u202ec"`)
	require.Contains(t, table, `p\u202e`)
	require.Contains(t, succeed(t, backend, "", "message", "list", "escapes", "-o", "ndjson").Out, payload, "pipes get the original")
}

func TestQueueListShowsUnknownAsDash(t *testing.T) {
	t.Parallel()
	const common = `{"name":"q","partitions":1,"createdAt":"c","messages":{"total":5,"pending":0,"processing":0},`
	for rest, want := range map[string]string{
		`"statsAge":-1}`: "q 1 5 - - - - c -",
		`"statsAge":7,"sizeBytes":9,"heldBy":"g","heldMessages":2}`: "q 1 5 0 0 9B g (2) c 7s ago",
	} {
		require.Equal(t, want, strings.Join(queueTable([]json.RawMessage{[]byte(common + rest)}).Rows[0], " "))
	}
}

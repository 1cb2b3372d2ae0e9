//test:slow
package cli

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/migrate"
)

func TestInvalidCommandLines(t *testing.T) {
	t.Parallel()
	for _, args := range [][]string{
		{"bogus"}, {"queue", "bogus"}, {"push"}, {"push", "q", "--bogus"}, {"push", "q", "--batch", "0"},
		{"push", "q", "--partition", "a", "--partition-key", "b"}, {"push", "q", "--partition-key", "$["}, {"push", "q", "no-such-file"},
		{"pop", "q", "--wait", "30"}, {"pop", "q", "--from", "yesterday"}, {"pop", "q", "--batch", "0"},
		{"pop", "q", "--partition", "p", "--partitions", "2"},
		{"ack"}, {"ack", "file"}, {"ack", "-", "--lease", "x"}, {"ack", "--status", "nack"},
		{"queue", "configure", "q", "--mode", "replce"}, {"queue", "configure", "q", "--set", "leaseTime"},
		{"queue", "configure", "q", "--lease-time", "1500ms"}, {"queue", "list", "-o", "xml"},
		{"queue", "list", "--url", "nowhere"}, {"queue", "list", "--url", "http://x", "--dsn", "y"},
		{"tail", "q", "-n", "5", "--from", "all"}, {"tail", "q", "--data-dir", "no-such-folder"},
		{"openapi", "--openapi", "2.0"}, {"openapi", "-o", "xml"}, {"serve", "--dsn", "://"},
	} {
		t.Run(strings.Join(args, " "), func(t *testing.T) {
			t.Parallel()
			got := clitest.Call(t, "", args...)
			require.Equal(t, term.ExitUser, got.Code, got.Err)
			require.Empty(t, got.Out)
			lines := strings.Split(strings.TrimSpace(got.Err), "\n")
			require.True(t, strings.HasPrefix(lines[len(lines)-1], "regent: "), got.Err)
		})
	}
}

func TestUsageErrorMessages(t *testing.T) {
	t.Parallel()
	for want, args := range map[string][]string{
		"no argument is given, but the usage is: regent pop QUEUE [flags]":                 {"pop"},
		"2 arguments are given, but the usage is: regent tail QUEUE [flags]":               {"tail", "a", "b"},
		"no argument is given, but the usage is: regent push QUEUE [FILE] [flags]":         {"push"},
		"one argument is given, but the usage is: regent serve [flags]":                    {"serve", "now"},
		"--port must be between 0 and 65535, got -5":                                       {"serve", "--port", "-5"},
		"no argument is given, but the usage is: regent queue configure NAME [flags]":      {"queue", "configure"},
		`see "regent queue delete --help"`:                                                 {"queue", "delete"},
		"--set leaseTimme: unknown option; did you mean leaseTime?":                        {"queue", "configure", "q", "--set", "leaseTimme=5"},
		"--set lease_tme: unknown option; did you mean leaseTime?":                         {"queue", "configure", "q", "--set", "lease_tme=5"},
		"--set retention: unknown option; did you mean":                                    {"queue", "configure", "q", "--set", "retention=5"},
		"--set foo: unknown option; expected one of namespace":                             {"queue", "configure", "q", "--set", "foo=1"},
		"--set tll: unknown option; did you mean ttl?":                                     {"queue", "configure", "q", "--set", "tll=1"},
		"--set quux: unknown option; expected one of namespace, task, priority, leaseTime": {"queue", "configure", "q", "--set", "quux=5"},
		`--from: "yesterday" is not earliest, latest or a time like`:                       {"pop", "q", "--from", "yesterday"},
		`--batch: "x" is not a whole number (see`:                                          {"pop", "q", "--batch", "x"},
		`--dry-run: "x" is neither true nor false (see`:                                    {"queue", "configure", "q", "--dry-run=x"},
		`unknown command "nothing" for "regent" (see "regent --help")`:                     {"help", "nothing"},
		`unknown command "lst" for "regent queue" (see "regent queue --help")`:             {"help", "queue", "lst"},
		`--role: "admn" is not one of admin, read-write, read-only, write-only`:            {"key", "create", "k", "--role", "admn"},
		`did you mean --dry-run?`:                                                          {"queue", "delete", "q", "--dry_run"},
		`--status: "dead" is not one of`:                                                   {"message", "list", "--status", "dead"},
		`--from: "01/02/2026" is not`:                                                      {"tail", "q", "--from", "01/02/2026"},
	} {
		got := clitest.Call(t, "", args...)
		require.Equal(t, term.ExitUser, got.Code, args)
		require.Contains(t, got.Err, want, args)
		require.Equal(t, 1, strings.Count(got.Err, "\n"), got.Err)
	}
}

func TestConnectionErrorMessages(t *testing.T) {
	t.Parallel()
	for want, args := range map[string][]string{
		`cannot connect to http://` + clitest.ClosedAddr + ` (--url): connection refused; start a server with "regent dev"`:  {"queue", "list", "--url", "http://" + clitest.ClosedAddr, "--retry-for", "1ms"},
		"cannot connect to postgres://me@" + clitest.ClosedAddr + "/x (--dsn): connection refused; specify another database": {"queue", "list", "--dsn", "postgres://me:s3cret@" + clitest.ClosedAddr + "/x", "--retry-for", "1ms"},
		"cannot connect to postgres://me@" + clitest.ClosedAddr + "/y (--dsn): connection refused; specify another database": {"doctor", "--dsn", "postgres://me:s3cret@" + clitest.ClosedAddr + "/y"},
		"cannot connect to http://nowhere.invalid (--url): ":                                                                 {"queue", "list", "--url", "http://nowhere.invalid", "--retry-for", "1ms"},
		"cannot connect to postgres://me@nowhere.invalid:5432/x (--dsn): ":                                                   {"queue", "list", "--dsn", "postgres://me:s3cret@nowhere.invalid/x", "--retry-for", "1ms"},
	} {
		got := clitest.Call(t, "", args...)
		require.Equal(t, term.ExitServer, got.Code, args)
		require.True(t, strings.HasPrefix(got.Err, "regent: "+want), got.Err)
		require.NotContains(t, got.Err, "s3cret")
	}
}

// An unset shell variable must not select all queues or another route.
func TestEmptyArgumentsAreRejected(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"queue show %": "NAME is empty", "queue configure %": "NAME is empty", "queue delete % --yes": "NAME is empty", "queue retention-preview %": "NAME is empty",
		"queue export q %": "QUEUE is empty", "push %": "QUEUE is empty", "push q %": "FILE is empty; give a value or omit it", "pop %": "QUEUE is empty", "tail %": "QUEUE is empty",
		"dlq list %": "QUEUE is empty; give a value or omit it", "dlq redrive % --all --yes": "QUEUE is empty; give a value or omit it", "dlq delete % --yes": "QUEUE is empty; give a value or omit it",
		"dlq replay %": "ID is empty", "group show %": "GROUP is empty", "group seek g % --to end": "QUEUE is empty", "group delete g % --yes": "QUEUE is empty; give a value or omit it",
		"message list %": "QUEUE is empty; give a value or omit it", "message show % t": "PARTITION-ID is empty", "key create % --role admin": "NAME is empty",
	} {
		args := strings.Fields(line)
		for i := range args {
			args[i] = strings.TrimPrefix(args[i], "%")
		}
		got := clitest.Call(t, "", args...)
		require.Equal(t, term.ExitUser, got.Code, line)
		require.Equal(t, "regent: "+want+"\n", got.Err, line)
	}
}

func TestVersionFlag(t *testing.T) {
	t.Parallel()
	got := clitest.Call(t, "", "--version")
	require.Equal(t, 0, got.Code, got.Err)
	require.Equal(t, clitest.Call(t, "", "version", "-o", "table").Out, strings.Replace(got.Out, " version", "", 1))
}

func TestVersionNamesTheBuild(t *testing.T) {
	t.Parallel()
	got := clitest.Call(t, "", "version", "-o", "table")
	require.Equal(t, 0, got.Code)
	require.Regexp(t, fmt.Sprintf(`^regent 0\.%d\.0 \(commit \S+, go\S+, \S+/\S+\)\n$`, migrate.Release), got.Out)
}

func TestMigratePrintTakesAReleaseOrItsVersion(t *testing.T) {
	t.Parallel()
	for _, from := range []string{"7", "07", "0.7.0", "v0.7.0", "0.7"} {
		got := clitest.Call(t, "", "migrate", "print", "--from", from)
		require.Equal(t, 0, got.Code, got.Err)
		require.Contains(t, got.Out[:1000], "from release 7", from)
	}
	for _, from := range []string{"", "0.0.0", "0.7.1", "1.7.0", "97.7", "0.999.0"} {
		require.Equal(t, term.ExitUser, clitest.Call(t, "", "migrate", "print", "--from", from).Code, from)
	}
}

func TestOpenAPIPrintsEveryForm(t *testing.T) {
	t.Parallel()
	require.Contains(t, clitest.Call(t, "", "openapi").Out, "openapi: 3.1")
	require.Contains(t, clitest.Call(t, "", "openapi", "--openapi", "3.0").Out, "openapi: 3.0")
	require.Contains(t, clitest.Call(t, "", "openapi", "-o", "json").Out, `"openapi": "3.1`)
}

// A name that a URL resolves away would lead to another route.
func TestDotNamesAreRejectedOverHTTP(t *testing.T) {
	t.Parallel()
	for _, args := range [][]string{
		{"queue", "show", ".."}, {"queue", "delete", ".", "--yes"}, {"queue", "retention-preview", "."}, {"pop", ".."}, {"pop", "q", "--partition", ".", "--wait", "1s"},
		{"group", "show", ".."}, {"group", "delete", "g", "..", "--yes"}, {"group", "delete", "..", "--yes"}, {"group", "seek", "g", "..", "--to", "end", "--yes"},
		{"group", "seek", "g", "q", "--to", "end", "--partition", "..", "--yes"},
	} {
		got := clitest.Call(t, "", append(args, "--url", "http://"+clitest.ClosedAddr)...)
		require.Equal(t, term.ExitUser, got.Code, args)
		require.Contains(t, got.Err, "cannot be used in a URL path; use --dsn", args)
	}
	got := clitest.Call(t, "", "group", "delete", "g", "", "--yes", "--url", "http://"+clitest.ClosedAddr)
	require.Equal(t, term.ExitUser, got.Code)
	require.Equal(t, "regent: QUEUE is empty; give a value or omit it\n", got.Err)
}

func TestMain(m *testing.M) {
	completionTimeout = time.Minute
	clitest.Main(m, Run)
}

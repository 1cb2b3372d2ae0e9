package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
)

func TestSinkCommands(t *testing.T) {
	t.Parallel()
	dsn, _ := ownDatabase(t, "archived")
	dir := t.TempDir()
	serve := clitest.Program(t, "serve", "--migrate", "--port", "0", "--dsn", dsn)
	serve.Env = append(serve.Env, "REGENT_SINK_DIR="+dir, "QUEEN_S3_QUEUES=orders,typo", "QUEEN_S3_MAX_WINDOW_MS=1",
		"QUEEN_S3_DISCOVERY_INTERVAL_MS=100", "RETENTION_INTERVAL=200", "QUEEN_S3_COMPRESSION=none",
		"QUEEN_ENCRYPTION_KEY="+strings.Repeat("ab", 32))
	server := clitest.LaunchCmd(t, serve)
	defer server.Signal(t, os.Interrupt)
	expect := func(code int, pattern, line string) {
		t.Helper()
		args := strings.Fields(line)
		for i := range args {
			args[i] = strings.NewReplacer("URL", server.URL, "DSN", dsn, "DIR", dir).Replace(args[i])
		}
		got := clitest.Call(t, `{"total":42.50}`, args...)
		require.Equal(t, code, got.Code, "%s: %s", line, got.Err)
		require.Regexp(t, pattern, got.Out+got.Err, line)
	}
	expect(0, "orders", "queue configure orders --set encryptionEnabled=true --url URL")
	expect(0, "queued", "push orders --url URL")
	require.Eventually(t, func() bool {
		return strings.Contains(clitest.Call(t, "", "sink", "status", "-o", "ndjson", "--url", server.URL).Out, `"records":1`)
	}, 2*time.Minute, 100*time.Millisecond)
	expect(0, `default +orders +ok .*\ndefault +typo +missing`, "sink status -o table --dsn DSN")
	expect(0, "orders: verified 1 message in 1 object", "sink verify -o table --dir DIR")
	expect(term.ExitUser, "no archive of queue typo", "sink verify typo --dir DIR")

	const restore = "sink restore orders -o table --dir DIR --dsn DSN "
	expect(0, "would restore 1 message", restore+"--to copy --dry-run")
	expect(0, `restored 1 message.*\nmessages stored from \S+Z on are not included`, restore+"--to copy")
	expect(0, "restored 0 messages.*earlier run", restore+"--to copy")
	expect(0, `"total":42\.50`, "pop copy --url URL")
	expect(term.ExitUser, "is not empty.*without --restart.*--append", restore+"--to copy --restart")
	expect(0, "copy", "queue configure copy --set retentionEnabled=true --set retentionSeconds=1 --yes --url URL")
	require.Eventually(t, func() bool {
		return clitest.Call(t, "", "sink", "restore", "orders", "--to", "copy", "--dir", dir, "--dsn", dsn).Code != 0
	}, 2*time.Minute, 200*time.Millisecond, "retention empties the target")
	expect(term.ExitNothing, "copy no longer has the messages; --restart", restore+"--to copy --append")
	expect(0, "restored 1 message of orders to copy\n", restore+"--to copy --restart")
	expect(term.ExitUser, "is not empty.*--append", restore+"--to orders")
	expect(term.ExitUser, "--to is empty", restore+"--to=")
	expect(term.ExitUser, "--since must be before --until", restore+"--to other --since 2020-01-02 --until 2020-01-01")
	expect(term.ExitUser, "must be an absolute time.*use --until 2", restore+"--to copy --append --until now")
	expect(term.ExitNothing, "no archived message", restore+"--to other --until 2020-01-01")

	objects, _ := filepath.Glob(filepath.Join(dir, "queen/queue=orders/*/*/*"))
	text, err := os.ReadFile(objects[0])
	require.NoError(t, err)
	require.Contains(t, string(text), `"payload":{"encrypted":`)
	require.NoError(t, os.Truncate(objects[0], 10))
	expect(term.ExitCheck, "damaged: queen/queue=orders/", "sink verify -o table --dir DIR")
	expect(term.ExitCheck, "--allow-gaps", restore+"--to other")

	require.NoError(t, os.WriteFile(objects[0], text, 0o600))
	expect(0, "not checked: whether later windows were removed", "sink verify -o table --dir DIR")
	expect(0, `"endChecked": true`, "sink verify -o json --dir DIR --url URL")
	require.NoError(t, os.RemoveAll(filepath.Join(dir, "queen")))
	const removed = `missing: queen/_queen/orders/windows/0000000001.json \(the database has committed`
	expect(term.ExitCheck, removed, "sink verify -o table --dir DIR --url URL")
	expect(term.ExitCheck, removed, "sink verify orders -o table --dir DIR/copy --dsn DSN")
	for setting, want := range map[string]string{
		"REGENT_URL=" + server.URL:               removed,
		"REGENT_URL=" + server.URL + "/not-here": "continuing without the database\n.*no archive",
	} {
		verify := clitest.Program(t, "sink", "verify", "-o", "table", "--dir", dir)
		verify.Env = append(verify.Env, setting)
		out, _ := verify.CombinedOutput()
		require.Regexp(t, want, string(out))
	}

	invalid := clitest.Program(t, "serve", "--port", "0", "--dsn", dsn)
	invalid.Env = append(serve.Env, "QUEEN_S3_FORMAT=csv")
	out, err := invalid.CombinedOutput()
	require.EqualError(t, err, "exit status 1")
	require.Contains(t, string(out), "QUEEN_S3_FORMAT must be jsonl or parquet")
}

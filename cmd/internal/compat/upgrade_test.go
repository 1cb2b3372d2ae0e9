package compat

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/overlay"
)

func TestUpgradeByMigration(t *testing.T) {
	released, current := trees(t)
	in := newInstallation(t, dbtest.NewEmpty(t).DSN)
	in.run(released, "", "migrate", "up")
	testUpgrade(t, in, func() { in.run(current, "", "migrate", "up") })
}

func TestUpgradeByExtension(t *testing.T) {
	released, current := trees(t)
	server := overlay.Start(t, dbtest.NewEmpty(t).Conn(t))
	in := newInstallation(t, server.DSN)
	require.NoError(t, os.CopyFS(server.ExtensionDir, os.DirFS(released.path("bin/extension"))))
	in.exec(`CREATE EXTENSION regent`)
	testUpgrade(t, in, func() {
		require.NoError(t, os.Remove(filepath.Join(server.ExtensionDir, "regent.control")))
		require.NoError(t, os.CopyFS(server.ExtensionDir, os.DirFS(current.path("bin/extension"))))
		in.exec(`ALTER EXTENSION regent UPDATE`)
	})
}

// During a rolling upgrade, a released server keeps running on the new schema.
func TestReleasedServerSurvivesMigration(t *testing.T) {
	released, current := trees(t)
	in := newInstallation(t, dbtest.NewEmpty(t).DSN)
	in.run(released, "", "migrate", "up")
	in.logIn(released)
	in.serve(released)
	in.useCLI(released, "before")
	in.run(current, "", "migrate", "up")
	in.useCLI(released, "after")
}

func testUpgrade(t *testing.T, in *installation, upgrade func()) {
	released, current := trees(t)
	in.exec(readFile(t, current.path("testdata/compat/before.sql")))
	for range 3 {
		in.exec(`CALL queen.run_maintenance_v1()`)
	}
	in.logIn(released)
	stop := in.serve(released)
	in.request("POST", "/push", `{"items":[{"queue":"vault","payload":{"card": "4111"}}]}`)
	in.interruptFilePush(released)
	in.request("POST", "/system/maintenance", `{"enabled":true}`)
	spooled := in.request("POST", "/push", `{"items":[{"queue":"vault","payload":"spooled"},
		{"queue":"late","payload":1.50},{"queue":"late","payload":2,"transactionId":"two"}]}`)
	require.Equal(t, 3, strings.Count(spooled, `"buffered"`))
	stop()

	const snapshot = `SELECT stored FROM pg_temp.snapshot() stored ORDER BY 1`
	before := lines(t, in.conn, snapshot)
	upgrade()
	require.Equal(t, before, lines(t, in.conn, snapshot))
	in.exec(readFile(t, current.path("testdata/compat/after.sql")))

	in.serve(current)
	in.request("POST", "/system/maintenance", `{"enabled":false}`)
	require.Eventually(t, func() bool {
		return strings.Contains(in.request("GET", "/system/maintenance", ""), `"bufferedMessages":0`)
	}, time.Minute, 50*time.Millisecond)
	require.Equal(t, []string{`{"card": "4111"}`, `"spooled"`}, in.pop("vault"))
	require.Equal(t, []string{"1.50", "2"}, in.pop("late"))
	in.resumeFilePush(current)
	require.Contains(t, in.run(current, "", "kv", "delete", "app", strings.Repeat("é", 1024), "--yes"), `"applied": true`)

	in.useCLI(released, "by-http")
	in.useCLI(released, "by-sql", "--dsn", in.dsn)
	sdk := exec.Command("go", "run", "-trimpath", current.path("testdata/compat/client/main.go"), in.url(), in.token)
	sdk.Dir = string(released)
	require.Equal(t, "1\n2\n2\n3\n", output(t, sdk), "the handler fails once on message 2")
	in.run(current, "", "verify")
}

// logIn creates an API key and saves it in the context that later commands use.
func (in *installation) logIn(r tree) {
	var created struct{ Key string }
	require.NoError(in.t, json.Unmarshal([]byte(in.run(r, "", "key", "create", "ops", "--role", "admin")), &created))
	in.token = created.Key
	in.run(r, in.token, "context", "set", "test", "--url", in.url(), "--token", "-")
	in.run(r, "", "context", "use", "test")
}

// interruptFilePush leaves a progress file: the push stops at the invalid third line.
func (in *installation) interruptFilePush(r tree) {
	// Without deduplication, only the progress file prevents a second copy of the first lines.
	in.exec(`SELECT queen.configure_queue_v1('file', '{"dedupWindowSeconds": 0}')`)
	require.NoError(in.t, os.WriteFile(filepath.Join(in.dir, "input.ndjson"), []byte("1\n2\nbad\n4\n"), 0o600))
	out, err := in.command(r, "push", "file", "input.ndjson", "--batch", "1").CombinedOutput()
	require.Error(in.t, err)
	require.FileExists(in.t, filepath.Join(in.dir, "input.ndjson.regent-progress"), "%s", out)
}

func (in *installation) resumeFilePush(r tree) {
	in.run(r, "", "push", "file", "input.ndjson", "--skip-bad", "--yes")
	require.Equal(in.t, []string{"1", "2", "4"}, in.pop("file"))
}

func (in *installation) pop(queue string) (payloads []string) {
	var res struct {
		Messages []struct{ Data json.RawMessage }
	}
	body := in.request("GET", fmt.Sprintf("/pop/queue/%s?consumerGroup=check&subscriptionMode=all&batch=10", queue), "")
	require.NoError(in.t, json.Unmarshal([]byte(body), &res))
	for _, m := range res.Messages {
		payloads = append(payloads, string(m.Data))
	}
	return payloads
}

// useCLI takes a new queue through the everyday commands.
func (in *installation) useCLI(r tree, queue string, target ...string) {
	run := func(stdin string, args ...string) string { return in.run(r, stdin, append(args, target...)...) }
	run("", "queue", "configure", queue, "--lease-time", "90s")
	run("\"completed\"\n\"dlq\"\n", "push", queue, "-")
	for _, status := range []string{"completed", "dlq"} {
		message := run("", "pop", queue, "--group", "cli", "--from", "all", "--batch", "1", "-o", "ndjson")
		require.Contains(in.t, message, `"`+status+`"`)
		run(message, "ack", "--status", status, "--error", "out of stock", "-")
	}
	require.Contains(in.t, run("", "dlq", "list", queue), "out of stock")
	require.Contains(in.t, run("", "queue", "list"), queue)
	require.Contains(in.t, run("", "queue", "show", queue), queue)
	require.Contains(in.t, run("", "group", "show", "cli"), queue)
	run("", "queue", "delete", queue, "--yes")
}

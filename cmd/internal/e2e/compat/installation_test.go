package compat

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/loopback"
)

// installation is a database with the files and settings of its server and command-line client.
type installation struct {
	t                     *testing.T
	conn                  *pgx.Conn
	dsn, dir, port, token string
	kafkaPort             string // releases before 4 ignore it
}

func newInstallation(t *testing.T, dsn string) *installation {
	t.Helper()
	return &installation{t: t, conn: connect(t, dsn), dsn: dsn, dir: t.TempDir(),
		port: strconv.Itoa(loopback.Port(t)), kafkaPort: strconv.Itoa(loopback.Port(t))}
}

// install returns a new installation of r with an administrator's API key.
func install(t *testing.T, r *tree) *installation {
	t.Helper()
	in := newInstallation(t, dbtest.NewEmpty(t).DSN)
	in.reportDatabaseLog()
	in.run(r, "", "migrate", "up")
	in.logIn(r)
	return in
}

// session returns a view of the installation with its own connection, for a parallel subtest.
func (in *installation) session(t *testing.T) *installation {
	view := *in
	view.t, view.conn = t, connect(t, in.dsn)
	return &view
}

func connect(t *testing.T, dsn string) *pgx.Conn {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), dsn)
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close(t.Context()) })
	return conn
}

func (in *installation) url() string { return "http://127.0.0.1:" + in.port }

func (in *installation) exec(query string, args ...any) {
	in.t.Helper()
	_, err := in.conn.Exec(in.t.Context(), query, args...)
	require.NoError(in.t, err)
}

// query returns the rows of a query that has one text column.
func (in *installation) query(query string, args ...any) []string {
	in.t.Helper()
	rows, err := in.conn.Query(in.t.Context(), query, args...)
	require.NoError(in.t, err)
	out, err := pgx.CollectRows(rows, pgx.RowTo[string])
	require.NoError(in.t, err, query)
	return out
}

// awaitRow waits until a query returns a row.
func (in *installation) awaitRow(what, query string, args ...any) {
	in.t.Helper()
	await(in.t, what, func() bool { return len(in.query("SELECT '' WHERE EXISTS ("+query+")", args...)) > 0 })
}

func (in *installation) command(r *tree, args ...string) *exec.Cmd {
	cmd := exec.Command(r.binary(), args...)
	cmd.Dir = in.dir
	cmd.Env = []string{
		"HOME=" + in.dir, "DATABASE_URL=" + in.dsn, "PORT=" + in.port, "DB_POOL_SIZE=8", "REGENT_API_KEYS=true",
		"FILE_BUFFER_DIR=spool", "REGENT_FILE_BUFFER_SKIP_ORDERED=false", "QUEEN_ENCRYPTION_KEY=" + strings.Repeat("5a", 32), "LOG_LEVEL=warn",
		"REGENT_KAFKA_PORT=" + in.kafkaPort, "REGENT_KAFKA_SESSION_TIMEOUT_MS=" + strconv.Itoa(int(kafkaTimeout)),
	}
	return cmd
}

func (in *installation) run(r *tree, stdin string, args ...string) string {
	in.t.Helper()
	cmd := in.command(r, args...)
	cmd.Stdin = strings.NewReader(stdin)
	return output(in.t, cmd)
}

// serve starts the server of r with additional environment variables and returns a function that stops it.
func (in *installation) serve(r *tree, settings ...string) (stop func()) {
	in.t.Helper()
	log, err := os.Create(in.logPath())
	require.NoError(in.t, err)
	defer log.Close()
	cmd := in.command(r, "serve")
	cmd.Env = append(cmd.Env, settings...)
	cmd.Stderr = log
	require.NoError(in.t, cmd.Start())
	stop = sync.OnceFunc(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		_ = cmd.Wait()
		if in.t.Failed() {
			in.t.Logf("warnings of server %s (%s):\n%s", r.name, cmd.ProcessState, warnings(readFile(in.t, in.logPath())))
		}
	})
	in.t.Cleanup(stop)
	await(in.t, "server "+r.name, func() bool {
		res, err := http.Get(in.url() + "/readyz")
		return err == nil && res.Body.Close() == nil && res.StatusCode == http.StatusOK
	})
	return stop
}

// logPath returns the log file of the server that was started last.
func (in *installation) logPath() string { return filepath.Join(in.dir, "server.log") }

// reportDatabaseLog makes a test that fails print what PostgreSQL has logged about its database, which includes errors,
// waits for locks and slow statements. The log is deleted with the cluster when the tests end.
func (in *installation) reportDatabaseLog() {
	path := filepath.Join(in.query(`SHOW data_directory`)[0], "../postgres.log")
	entry := regexp.MustCompile(`(?m)^.*\] ` + in.conn.Config().Database + ` .*(\n\t.*){0,5}`)
	in.t.Cleanup(func() {
		if !in.t.Failed() {
			return
		}
		log, err := os.ReadFile(path)
		if err != nil {
			in.t.Log("cannot read the log of PostgreSQL:", err) // as with REGENT_TEST_DSN
			return
		}
		in.t.Logf("log of PostgreSQL:\n%s", strings.Join(entry.FindAllString(string(log), -1), "\n"))
	})
}

// warnings returns the lines of a log that are not informational.
func warnings(log string) string {
	return regexp.MustCompile(`(?m)^.*\b(DEBUG|INFO)\b.*\n`).ReplaceAllString(log, "")
}

// request calls a route below /api/v1, requires success and returns the response body.
func (in *installation) request(method, path, body string) string {
	in.t.Helper()
	req, err := http.NewRequest(method, in.url()+"/api/v1"+path, strings.NewReader(body))
	require.NoError(in.t, err)
	req.Header.Set("Authorization", "Bearer "+in.token)
	res, err := http.DefaultClient.Do(req)
	require.NoError(in.t, err)
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	require.NoError(in.t, err)
	require.Less(in.t, res.StatusCode, 300, "%s: %s", path, text)
	return string(text)
}

// logIn creates an API key and saves it in the context that later commands use.
func (in *installation) logIn(r *tree) {
	in.token = in.createKey(r, "ops")
	in.run(r, in.token, "context", "set", "test", "--url", in.url(), "--token", "-")
	in.run(r, "", "context", "use", "test")
}

func (in *installation) createKey(r *tree, name string, flags ...string) string {
	var created struct{ Key string }
	out := in.run(r, "", append([]string{"key", "create", name, "--role", "admin"}, flags...)...)
	require.NoError(in.t, json.Unmarshal([]byte(out), &created))
	return created.Key
}

// pop returns the messages of one partition as a new group receives them over HTTP. Each is its payload, followed by
// its headers in the order of their names if it has any.
func (in *installation) pop(queue string) []string { return in.popAs("check", queue) }

func (in *installation) popAs(group, queue string) (messages []string) {
	var res struct {
		Messages []struct {
			Data    json.RawMessage
			Headers map[string]string
		}
	}
	body := in.request("GET", "/pop/queue/"+queue+"?consumerGroup="+group+"&subscriptionMode=all&batch=10", "")
	require.NoError(in.t, json.Unmarshal([]byte(body), &res))
	for _, m := range res.Messages {
		text := string(m.Data)
		if len(m.Headers) > 0 {
			headers, err := json.Marshal(m.Headers)
			require.NoError(in.t, err)
			text += " " + string(headers)
		}
		messages = append(messages, text)
	}
	return messages
}

// useCLI takes a new queue through the everyday commands.
func (in *installation) useCLI(r *tree, queue string, target ...string) {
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
	run("1\n", "push", queue, "-", "--header", "color=green")
	run("", "group", "limit", "cli", queue, "--max-concurrency", "3", "--rate", "10/s")
	require.Contains(in.t, run("", "group", "pause", "cli", queue), `"maxConcurrency": 3`)
	run("", "group", "resume", "cli", queue)
	run("", "dlq", "redrive", queue, "--only-group", "--yes")
	require.Regexp(in.t, `"color":"green".*\n.*"regent-only-group":"cli"`,
		run("", "pop", queue, "--group", "cli", "--batch", "2", "-o", "ndjson"))
	run("", "schedule", "set", queue, "leap", "0 6 29 2 *", "1", "--timezone", "Europe/Berlin")
	require.Contains(in.t, run("", "schedule", "show", queue, "leap"), "Europe/Berlin")
	run("", "schedule", "delete", queue, "leap", "--yes")
	run("", "queue", "configure", queue+"-fed", "--numbered-partitions", "2")
	require.Contains(in.t, run("", "queue", "configure", queue, "--feed-queue", queue+"-fed"), queue+"-fed")
	in.useJobCommands(queue+"-jobs", run)
	in.useTaskCommands(queue+"-task", run)
	in.useEnqueueCommand(queue+"-rules", run)
	run("", "queue", "delete", queue, "--yes")
}

func (in *installation) useJobCommands(queue string, run func(stdin string, args ...string) string) {
	job := func(command, id string) string { return run("", "job", command, "--queue", queue, "--id", id) }
	run("", "queue", "configure", queue, "--ordered=false", "--retry-backoff", "1h")
	run("", "group", "limit", queueMode, queue, "--partition-concurrency", "5", "--partition-rate", "100/s")
	run(`{"id":"low"}`+"\n"+`{"id":"canceled"}`+"\n", "push", queue, "-", "--id-key", "id", "--priority", "low")
	run(`{"id":"high"}`+"\n", "push", queue, "-", "--id-key", "id", "--priority", "high")
	require.Regexp(in.t, `"state": ?"canceled"`, job("cancel", "canceled"))
	run(run("", "pop", queue, "--batch", "1", "-o", "ndjson"), "ack", "--status", "failed", "--error", "disk full", "-")
	require.Regexp(in.t, `(?s)"state": ?"retrying".*"lastError": ?"disk full"`, job("status", "high"))
	require.Regexp(in.t, `"runAt": ?null`, job("retry", "high"))
}

func (in *installation) useTaskCommands(queue string, run func(stdin string, args ...string) string) {
	in.exec(`SELECT queen.define_job_queue_v1($1, jsonb_build_object('retryLimit', i), p_reports => true) FROM generate_series(1, 2) i`, queue)
	run("", "worker", "retire", queue, "2")
	require.Regexp(in.t, `(?s)"retired".*"in_force"`, run("", "worker", "definitions", queue))

	run(`{"user":7}`+"\n"+`{"user":8}`+"\n", "push", queue, "-")
	run("", "job", "cancel", "--task", queue, "--field", "user=8", "--yes")
	run(run("", "pop", queue, "--batch", "1", "-o", "ndjson"), "ack", "--status", "dlq", "--error", "disk full", "-")
	run("", "job", "redrive", "--task", queue, "--error", "disk", "--yes")
	require.Contains(in.t, run("", "job", "list", "--task", queue, "--field", "user=7"), `"pending"`)
	require.Contains(in.t, run("", "job", "list", "--task", queue, "--field", "user=8"), `"canceled"`)
}

func (in *installation) useEnqueueCommand(queue string, run func(stdin string, args ...string) string) {
	in.exec(`SELECT queen.define_job_queue_v1($1, '{"jobs": {"unique": true}}')`, queue)
	run("", "job", "enqueue", queue, "1", "--id", "first")
	require.Regexp(in.t, `"duplicate": ?true`, run("", "job", "enqueue", queue, "1"))
	run("", "job", "enqueue", queue, "2", "--in", "1h", "--debounce", "k")
	require.Regexp(in.t, `"duplicate": ?true`, run("", "job", "enqueue", queue, "3", "--in", "1h", "--debounce", "k"))
	require.Regexp(in.t, `"maxConcurrency": ?4`, run("", "task", "limit", queue, "--max-concurrency", "4"))
	run(run("", "pop", queue, "-o", "ndjson"), "ack", "--status", "failed", "--error", "disk full", "-")
	require.Contains(in.t, run("", "task", "errors", queue), "disk full")
	require.Regexp(in.t, `(?s)"scheduled".*"first"`, run("", "job", "list", "--task", queue, "--kind", "task", "--sort", "newest"))
}

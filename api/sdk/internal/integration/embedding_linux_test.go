package integration

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// An application is a process that uses the installed packages and starts its own server.
type application struct {
	*fixture
	// project has the packages, and command starts a program of one language there.
	project, temp string
	command, env  []string
	input         io.WriteCloser
}

// TestEmbedding runs in the project that .tools/test/dist has installed, where the program is not on the PATH.
//
//test:stage
func TestEmbedding(t *testing.T) {
	project := os.Getenv("REGENT_TEST_PROJECT")
	if project == "" {
		t.Skip("run make test-dist")
	}
	run := func(name string, database func(testing.TB) *dbtest.Database, command []string, test func(*application)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			// The name of t.TempDir is too long for a socket.
			temp, err := os.MkdirTemp("/tmp", "embedding-")
			require.NoError(t, err)
			a := &application{project: project, temp: temp, command: command,
				fixture: &fixture{T: t, db: database(t), gate: filepath.Join(t.TempDir(), "gate")}}
			t.Cleanup(func() {
				if _ = os.RemoveAll(temp); t.Failed() {
					t.Log(a.output.String())
				}
			})
			test(a)
		})
	}
	for name, command := range map[string][]string{
		"Python": {"venv/bin/python", "app.py"}, "asyncio": {"venv/bin/python", "app.py", "--asyncio"}, "TypeScript": {"node", "app.mjs"},
	} {
		run("it migrates only if asked to/"+name, dbtest.NewEmpty, command, (*application).refusesEmptyDatabase)
		run("signals to all processes let handlers finish/"+name, dbtest.New, command, (*application).survivesSignals)
		run("killing the server loses no message/"+name, dbtest.New, command, (*application).survivesKills)
		run("calls wait for a restart or say why it fails/"+name, dbtest.New, command, (*application).explainsOutage)
		run("the server ends with a killed application/"+name, dbtest.New, command, (*application).endsWithParent)
	}
	for language, command := range map[string][]string{"python": {"venv/bin/python", "-u", "-c"}, "ts": {"node", "--input-type=module", "--eval"}} {
		program := strings.Replace(codeBlocks(t, "../../docs/start/installation.md", language)[0], ": string", "", 1) // TypeScript's only addition
		run("the manual's program ignores another server's settings/"+language, dbtest.NewEmpty, append(command, program), (*application).runsManual)
	}
	run("gunicorn", dbtest.New, []string{"venv/bin/gunicorn"}, (*application).servesRequests)
	run("gunicorn --preload", dbtest.New, []string{"venv/bin/gunicorn", "--preload"}, (*application).servesRequests)
}

func (a *application) refusesEmptyDatabase() {
	a.env = []string{"QUEEN_APPLY_SCHEMA=true"}
	a.startApp("calls")
	a.requireExit(1)
	require.Regexp(a, "the server cannot start: .*regent migrate up", a.output.String())
	require.Empty(a, a.query(`SELECT nspname::text FROM pg_namespace WHERE nspname = 'queen'`))
	a.awaitNothingLeft()
}

func (a *application) runsManual() {
	proxy := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { a.Error("a request went to the proxy") }))
	defer proxy.Close()
	_, takenPort, _ := net.SplitHostPort(proxy.Listener.Addr().String())
	spool := filepath.Join(a.TempDir(), "spool")
	a.env = []string{
		"DATABASE_URL=" + strings.Replace(a.databaseURL(), ":", "+psycopg:", 1) + "&schema=public",
		"PG_PORT=none", "DB_POOL_SIZE=1000", "PORT=" + takenPort,
		"QUEEN_BIND_ADDR=127.0.0.1:" + takenPort, "REGENT_TLS_CERT=/nonexistent", "FILE_BUFFER_DIR=" + spool, "REGENT_API_KEYS=true",
		"JWT_ENABLED=true", "REGENT_READ_ONLY=true", "REGENT_RATE_LIMIT=0.001", "QUEEN_TENANCY_HEADER=true",
		"HTTP_PROXY=" + proxy.URL, "NO_PROXY=", "no_proxy=", "TMPDIR=" + filepath.Join(a.temp, strings.Repeat("long", 30)),
	}
	a.launch()
	a.await(1, "sending welcome")
	a.await(1, "sending reminder")
	server := a.server(a.worker.Process.Pid)
	require.NoError(a, syscall.Kill(-a.worker.Process.Pid, syscall.SIGINT))
	a.requireExit(0)
	require.False(a, running(server))
	a.awaitDone(2)
	require.NoDirExists(a, spool)
	require.NotContains(a, a.output.String(), "DB_POOL_SIZE")
}

func (a *application) survivesSignals() {
	a.push("p", "gate")
	a.startApp("work")
	a.awaitLine("run", "1")
	server := a.server(a.worker.Process.Pid)
	for _, file := range []string{"cmdline", "environ"} {
		text, err := os.ReadFile(fmt.Sprint("/proc/", server, "/", file))
		require.NoError(a, err)
		require.NotContains(a, string(text), a.databaseURL())
	}
	directory, err := os.Stat(a.files()[0])
	require.NoError(a, err)
	require.Equal(a, os.ModeDir|0o700, directory.Mode())

	// A terminal signals the process group, and a service manager each process.
	require.NoError(a, syscall.Kill(server, syscall.SIGTERM))
	require.NoError(a, syscall.Kill(-a.worker.Process.Pid, syscall.SIGINT))
	a.await(1, "regent: stopping")
	a.openGate()
	a.requireExit(0)
	a.awaitDone(1)
	require.NotContains(a, a.output.String(), "restarting")
	require.False(a, running(server))
	require.Empty(a, a.files())
}

func (a *application) survivesKills() {
	a.push("held", "gate")
	a.startApp("work")
	for round := 1; round <= 3; round++ {
		a.spread(30, "ok")
		a.awaitLine("run", fmt.Sprint(a.pushed-20))
		require.NoError(a, syscall.Kill(a.server(a.worker.Process.Pid), syscall.SIGKILL))
		a.await(round, "restarting the server")
	}
	a.openGate()
	// The response of a pop may have been lost, whose messages then wait for the end of their lease.
	require.Eventually(a, func() bool {
		a.expireLeases()
		return a.query(`SELECT sum(committed + 1)::text FROM queen.log_consumers`)[0] == fmt.Sprint(a.pushed)
	}, waitLimit, time.Second)
	a.terminate()
	a.requireExit(0)
	require.Len(a, slices.Compact(slices.Sorted(slices.Values(a.lines("run")))), a.pushed)
	require.Empty(a, a.deadLetters())
	require.Empty(a, a.files())
}

func (a *application) explainsOutage() {
	link, packaged := filepath.Join(a.TempDir(), "regent"), filepath.Join(a.project, "venv/bin/regent")
	require.NoError(a, os.Symlink(packaged, link))
	a.env = []string{"REGENT_BIN=" + link}
	a.startApp("calls")
	kill := func() {
		server := a.server(a.worker.Process.Pid)
		require.NoError(a, syscall.Kill(server, syscall.SIGKILL))
		require.Eventually(a, func() bool { return !exists(server) }, waitLimit, time.Millisecond, "the server is not reaped")
	}
	require.Equal(a, "count 1", a.call("call"))
	kill()
	require.Equal(a, "count 2", a.call("call"))

	require.NoError(a, os.RemoveAll(a.files()[0])) // as a cleaner of /tmp would
	a.await(2, "restarting the server")
	require.Equal(a, "count 3", a.call("call"))

	require.NoError(a, os.Remove(link))
	kill()
	require.Regexp(a, "^error the server is not running: cannot run .*REGENT_BIN", a.call("call"))
	require.NoError(a, os.Symlink(packaged, link))
	require.Eventually(a, func() bool { return a.call("call") == "count 4" }, waitLimit, 100*time.Millisecond)

	server := a.server(a.worker.Process.Pid)
	require.NoError(a, a.input.Close()) // the application ends without closing its client
	a.requireExit(0)
	a.awaitNothingLeft(server)
}

func (a *application) endsWithParent() {
	a.startApp("calls")
	require.Equal(a, "count 1", a.call("call"))
	parent := a.worker.Process.Pid
	servers := []int{a.server(parent)}
	if a.command[0] != "node" {
		require.Equal(a, "count 2", a.call("fork"))
		a.await(1, "forked")
		fork, _ := strconv.Atoi(a.lines("forked")[0])
		servers = append(servers, a.server(fork))
		require.Equal(a, "count 3", a.call("call"))
		require.NoError(a, syscall.Kill(parent, syscall.SIGKILL))
		require.Eventually(a, func() bool { return !running(servers[0]) }, waitLimit, 10*time.Millisecond)
		require.True(a, running(servers[1]))
		parent = fork
	}
	require.NoError(a, syscall.Kill(parent, syscall.SIGKILL))
	a.awaitNothingLeft(servers...)
}

func (a *application) servesRequests() {
	socket := filepath.Join(a.temp, "web")
	a.env = []string{"APP_DSN=" + a.databaseURL()}
	a.launch("--workers", "2", "--timeout", "0", "--bind", "unix:"+socket, "web")
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "unix", socket)
	}}}
	servers, requests := map[int]int{}, 0 // by worker
	requestUntil := func(workers int) (worker int) {
		for end := time.Now().Add(waitLimit); len(servers) < workers; requests++ {
			require.True(a, time.Now().Before(end), "a worker gets no request")
			response, err := client.Get("http://localhost")
			require.NoError(a, err)
			body, _ := io.ReadAll(response.Body)
			require.NoError(a, response.Body.Close())
			worker, err = strconv.Atoi(string(body))
			require.NoError(a, err)
			servers[worker] = a.server(worker)
		}
		return worker
	}
	a.await(1, "Listening at")
	killed := requestUntil(2)
	require.NoError(a, syscall.Kill(killed, syscall.SIGKILL))
	require.Eventually(a, func() bool { return !running(servers[killed]) }, waitLimit, 10*time.Millisecond)
	requestUntil(3)
	require.Equal(a, []string{fmt.Sprint(requests)},
		a.query(`SELECT count(*)::text FROM queen.pop_v1('q', 10000) WHERE payload::text = '"requested"'`))
	a.terminate()
	a.requireExit(0)
	for _, server := range servers {
		a.awaitNothingLeft(server)
	}
}

func (a *application) startApp(mode string) { a.launch(mode, a.databaseURL(), a.gate) }

// launch starts the application in a process group of its own, as a shell would.
func (a *application) launch(args ...string) {
	ctx, cancel := context.WithTimeout(context.Background(), 3*waitLimit)
	cmd := exec.CommandContext(ctx, a.command[0], slices.Concat(a.command[1:], args)...)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = a.project, &a.output, &a.output, &syscall.SysProcAttr{Setpgid: true}
	cmd.Env = clientEnv(append([]string{"REGENT_BIN=", "TMPDIR=" + a.temp}, a.env...)...)
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = waitLimit
	var err error
	a.input, err = cmd.StdinPipe()
	require.NoError(a, err)
	a.Cleanup(func() {
		cancel()
		_ = cmd.Wait() // it was killed or had already exited
	})
	require.NoError(a, cmd.Start())
	a.worker = cmd
}

// call sends a line to the application and returns its answer.
func (a *application) call(line string) string {
	answers := func() []string {
		return slices.DeleteFunc(strings.Split(a.output.String(), "\n"), func(line string) bool {
			return !strings.HasPrefix(line, "count ") && !strings.HasPrefix(line, "error ")
		})
	}
	before := len(answers())
	_, err := fmt.Fprintln(a.input, line)
	require.NoError(a, err)
	require.Eventually(a, func() bool { return len(answers()) > before }, waitLimit, 5*time.Millisecond)
	return answers()[before]
}

// server returns the id of the only server of a process.
func (a *application) server(parent int) int {
	var found []int
	entries, err := os.ReadDir("/proc")
	require.NoError(a, err)
	for _, entry := range entries {
		pid, _ := strconv.Atoi(entry.Name())
		if s := status(pid); running(pid) && len(s) > 3 && s[1] == "(regent)" && s[3] == fmt.Sprint(parent) {
			found = append(found, pid)
		}
	}
	require.Len(a, found, 1)
	return found[0]
}

// files returns the servers' directories.
func (a *application) files() []string {
	names, _ := filepath.Glob(filepath.Join(a.temp, "regent*"))
	return names
}

func (a *application) awaitNothingLeft(servers ...int) {
	require.Eventually(a, func() bool { return !slices.ContainsFunc(servers, running) && len(a.files()) == 0 }, waitLimit, 10*time.Millisecond)
}

// status returns a process's id, name, state and parent, and further fields.
func status(pid int) []string {
	text, _ := os.ReadFile(fmt.Sprint("/proc/", pid, "/stat"))
	return strings.Fields(string(text))
}

func exists(pid int) bool { return len(status(pid)) > 0 }

func running(pid int) bool {
	s := status(pid)
	return len(s) > 2 && s[2] != "Z"
}

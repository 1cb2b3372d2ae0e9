package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/daemon"
	"regent.local/regent/cmd/internal/ingest"
	"regent.local/regent/cmd/internal/term"
)

// decodeLines reads NDJSON.
func decodeLines(t *testing.T, text string) []client.Message {
	t.Helper()
	var all []client.Message
	dec := json.NewDecoder(strings.NewReader(text))
	for {
		var m client.Message
		err := dec.Decode(&m)
		if err == io.EOF {
			return all
		}
		require.NoError(t, err)
		all = append(all, m)
	}
}

func report(t *testing.T, r clitest.Result) ingest.Report {
	t.Helper()
	var rep ingest.Report
	require.NoError(t, json.Unmarshal([]byte(r.Out), &rep), r.Err)
	return rep
}

func TestEverydayCommands(t *testing.T) {
	t.Parallel()
	s := clitest.Shared(t)
	for name, backend := range clitest.Backends(t, s) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			queue := "everyday-" + name
			got := clitest.Call(t, "", clitest.With(backend, "queue", "configure", queue, "--lease-time", "45s", "--set", "task=7")...)
			require.Equal(t, 0, got.Code, got.Err)
			require.Contains(t, got.Out, `"leaseTime": 45`)

			require.Equal(t, term.ExitNothing, clitest.Call(t, "", clitest.With(backend, "push", queue)...).Code)
			got = clitest.Call(t, "{\"n\": 1.50, \"p\":\"a\"}\n{\"n\":2,\"p\":\"b\"}\n", clitest.With(backend, "push", queue, "--partition-key", "p")...)
			require.Equal(t, 0, got.Code, got.Err)
			require.EqualValues(t, 2, report(t, got).Queued)

			got = clitest.Call(t, "", clitest.With(backend, "pop", queue, "--group", "g", "--from", "all", "--batch", "10", "--partitions", "0")...)
			require.Equal(t, 0, got.Code, got.Err)
			popped := decodeLines(t, got.Out)
			require.Len(t, popped, 2)
			for _, m := range popped {
				require.Equal(t, "g", m.ConsumerGroup)
				require.NotEmpty(t, m.LeaseID)
				require.Equal(t, 1, m.DeliveryAttempt)
			}
			require.Contains(t, got.Out, `"data":{"n": 1.50, "p":"a"}}`, "payloads keep their bytes")
			require.Equal(t, term.ExitNothing, clitest.Call(t, "", clitest.With(backend, "pop", queue, "--group", "g", "--wait", "300ms")...).Code)

			acked := clitest.Call(t, got.Out, clitest.With(backend, "ack", "-")...)
			require.Equal(t, 0, acked.Code, acked.Err)
			require.Equal(t, 2, strings.Count(acked.Out, `"success": true`))
			retry := clitest.Call(t, got.Out, clitest.With(backend, "ack", "-", "--status", "failed")...)
			require.Equal(t, term.ExitUser, retry.Code, "a refused item makes the command fail")
			require.Contains(t, retry.Err, "2 of 2")

			tailed := clitest.Call(t, "", "tail", queue, "--dsn", s.DSN(t), "--from", "all")
			require.Len(t, decodeLines(t, tailed.Out), 2, tailed.Err)

			shown := clitest.Call(t, "", clitest.With(backend, "queue", "show", queue, "-o", "yaml")...)
			require.Contains(t, shown.Out, "leaseTime: 45")
			require.Contains(t, shown.Out, `task: "7"`)
			require.Contains(t, clitest.Call(t, "", clitest.With(backend, "queue", "list", "-o", "table")...).Out, queue)

			require.Equal(t, term.ExitUser, clitest.Call(t, "", clitest.With(backend, "queue", "delete", queue)...).Code)
			dry := clitest.Call(t, "", clitest.With(backend, "queue", "delete", queue, "--dry-run")...)
			require.Equal(t, 0, dry.Code)
			require.Contains(t, dry.Out, `"messages": 2`)
			require.Equal(t, 0, clitest.Call(t, "", clitest.With(backend, "queue", "delete", queue, "--yes")...).Code)
			for _, args := range [][]string{{"pop", queue}, {"pop", queue, "--partition", "p"}, {"tail", queue, "--dsn", s.DSN(t)},
				{"queue", "show", queue}, {"queue", "delete", queue, "--yes"}, {"queue", "delete", queue, "--dry-run"}, {"queue", "retention-preview", queue},
				{"dlq", "list", queue}, {"dlq", "redrive", queue, "--yes"}, {"dlq", "redrive", queue, "--dry-run"}, {"dlq", "delete", queue, "--yes"},
				{"dlq", "delete", queue, "--dry-run"}, {"message", "list", queue}} {
				if args[0] != "tail" {
					args = clitest.With(backend, args...)
				}
				got := clitest.Call(t, "", args...)
				require.Equal(t, term.ExitUser, got.Code, args)
				require.Equal(t, fmt.Sprintf("regent: queue %q does not exist\n", queue), got.Err)
			}
			require.Equal(t, term.ExitUser, clitest.Call(t, "", clitest.With(backend, "queue", "show", queue)...).Code, "nothing was made")
			waited := clitest.Call(t, "", clitest.With(backend, "pop", queue, "--wait", "200ms")...)
			require.Equal(t, term.ExitNothing, waited.Code, "who waits may come before the queue: "+waited.Err)
			require.Equal(t, 0, clitest.Call(t, "", clitest.With(backend, "queue", "delete", queue, "--yes")...).Code)
		})
	}
}

// Each message is one line, and only line breaks in its payload change.
func TestMessagesAreLines(t *testing.T) {
	t.Parallel()
	s := clitest.Shared(t)
	conn, err := pgx.Connect(t.Context(), s.DSN(t))
	require.NoError(t, err)
	defer conn.Close(context.Background())
	const payload = "{\"a\" : [1.0,  2e3 ],\n\t\"b\":\"x\\ny <&>\\u2028\",\r\n\"c\":null }"
	_, err = conn.Exec(t.Context(), `SELECT queen.push_v1('lines', $1::text::json)`, payload)
	require.NoError(t, err)
	_, err = conn.Exec(t.Context(), `SELECT queen.push_v1('lines', 'null')`)
	require.NoError(t, err)
	want := `"data":` + strings.NewReplacer("\n", " ", "\r", " ").Replace(payload) + "}\n"
	for _, args := range [][]string{
		{"pop", "lines", "--from", "all", "--batch", "5", "--group", "h", "--url", s.URL}, {"pop", "lines", "--from", "all", "--batch", "5", "--group", "s", "--dsn", s.DSN(t)},
		{"tail", "lines", "--dsn", s.DSN(t)}, {"tail", "lines", "--dsn", s.DSN(t), "-o", "ndjson"},
	} {
		got := clitest.Call(t, "", args...)
		require.Equal(t, 0, got.Code, got.Err)
		require.Contains(t, got.Out, want, args)
		require.True(t, strings.HasSuffix(got.Out, `"data":null}`+"\n"), got.Out)
		require.Equal(t, 2, strings.Count(got.Out, "\n"))
		require.Len(t, decodeLines(t, got.Out), 2)
	}
}

func TestEncryptedQueuesOnTheCommandLine(t *testing.T) {
	t.Parallel()
	s := clitest.Shared(t)
	require.Equal(t, 0, clitest.Call(t, "", "queue", "configure", "vault", "--encryption-enabled", "--url", s.URL).Code)
	sql := []string{"--dsn", s.DSN(t)}

	got := clitest.Call(t, "{\"card\": \"4111\"}\n", clitest.With(sql, "push", "vault")...)
	require.Equal(t, term.ExitUser, got.Code)
	require.Contains(t, got.Err, "the queue is encrypted")
	require.Contains(t, got.Err, "send its messages and jobs over HTTP")
	got = clitest.Call(t, "{\"card\": \"4111\"}\n", "push", "vault", "--url", s.URL, "--retry-for", "0s")
	require.Equal(t, term.ExitServer, got.Code, "that server has no key")
	require.Contains(t, got.Err, "no usable encryption key")
	require.NotContains(t, got.Err, "4111")

	envelope := `{"encrypted":"YQ==","iv":"YQ==","authTag":"YQ==","kid":"k"}`
	require.Equal(t, 0, clitest.Call(t, envelope+"\n", clitest.With(sql, "push", "vault")...).Code, "what a server has encrypted may be moved")
	// Plaintext dead letters of an encrypted queue fail without a key, but do not stop the redrive.
	clitest.DeadLetterAll(t, sql, "vaulted", "p", 2)
	require.Equal(t, 0, clitest.Call(t, "", "queue", "configure", "vaulted", "--encryption-enabled", "--url", s.URL).Code)
	for why, backend := range map[string][]string{"no usable encryption key": {"--url", s.URL}, "through a server that has a key": sql} {
		got = clitest.Call(t, "", clitest.With(backend, "dlq", "redrive", "vaulted", "--yes", "-o", "ndjson")...)
		require.Equal(t, term.ExitUser, got.Code)
		require.Equal(t, 2, strings.Count(got.Out, `"result":"failed"`), got.Out)
		require.Equal(t, 2, strings.Count(got.Out, why), got.Out)
	}
	for _, command := range []string{"pop", "tail"} {
		got = clitest.Call(t, "", clitest.With(sql, command, "vault", "--from", "all", "-o", "ndjson")...)
		require.Equal(t, 0, got.Code, got.Err)
		require.Equal(t, envelope, string(decodeLines(t, got.Out)[0].Data), command)
	}
}

func TestTailMovesNothing(t *testing.T) {
	t.Parallel()
	s := clitest.Shared(t)
	dsn := s.DSN(t)
	require.Equal(t, 0, clitest.Call(t, clitest.Numbered(30, 3), "push", "tailed", "--partition-key", "p", "--dsn", dsn).Code)

	var texts []string
	last := decodeLines(t, clitest.Call(t, "", "tail", "tailed", "--dsn", dsn, "-n", "4").Out)
	require.Len(t, last, 4)
	for _, from := range []string{"all", "5m ago", "2020-01-01T00:00:00Z"} {
		got := clitest.Call(t, "", "tail", "tailed", "--dsn", dsn, "--from", from, "--partition", "1")
		texts = append(texts, got.Out)
		require.Len(t, decodeLines(t, got.Out), 10, got.Err)
	}
	require.Equal(t, texts[0], texts[1])
	require.Empty(t, clitest.Call(t, "", "tail", "tailed", "--dsn", dsn, "--from", "now").Out)
	require.Equal(t, term.ExitUser, clitest.Call(t, "", "tail", "tailed", "--dsn", dsn, "--partition", "9").Code)

	got := clitest.Call(t, "", "pop", "tailed", "--dsn", dsn, "--batch", "100", "--partitions", "0")
	require.Len(t, decodeLines(t, got.Out), 30, "tail has taken nothing")
}

func TestTailFollows(t *testing.T) {
	t.Parallel()
	s := clitest.Shared(t)
	dsn := s.DSN(t)
	require.Equal(t, 0, clitest.Call(t, clitest.Numbered(3, 1), "push", "followed", "--dsn", dsn).Code)

	var out clitest.SyncBuffer
	cmd := clitest.Program(t, "tail", "followed", "-f", "--from", "now", "--data-dir", s.Dir)
	cmd.Stdout = &out
	require.NoError(t, cmd.Start())
	ids := func() (ids []string) {
		for _, m := range decodeLines(t, out.String()) {
			ids = append(ids, m.Partition+string(m.Data))
		}
		return ids
	}
	// Whatever it shows was pushed after it began, each message once.
	pushed := 0
	require.Eventually(t, func() bool {
		pushed++
		require.Equal(t, 0, clitest.Call(t, fmt.Sprintf("%d\n", pushed), "push", "followed", "--partition", "new", "--dsn", dsn).Code)
		return len(ids()) > 0
	}, 30*time.Second, 300*time.Millisecond)
	require.Equal(t, 0, clitest.Call(t, "\"end\"\n", "push", "followed", "--partition", "new", "--dsn", dsn).Code)
	require.Eventually(t, func() bool { return strings.Contains(out.String(), `"end"`) }, 30*time.Second, 50*time.Millisecond)
	require.NoError(t, cmd.Process.Signal(os.Interrupt))
	require.NoError(t, cmd.Wait(), "ending it is no error")
	seen := map[string]bool{}
	for _, id := range ids() {
		require.False(t, seen[id], "%s came twice", id)
		seen[id] = true
	}
}

// storedNumbers returns field n of every message, by partition, in order.
func storedNumbers(t *testing.T, dsn, queue string) map[string][]int {
	t.Helper()
	got := clitest.Call(t, "", "tail", queue, "--dsn", dsn, "--from", "all")
	require.Equal(t, 0, got.Code, got.Err)
	numbers := map[string][]int{}
	for _, m := range decodeLines(t, got.Out) {
		var doc struct{ N int }
		require.NoError(t, json.Unmarshal(m.Data, &doc))
		numbers[m.Partition] = append(numbers[m.Partition], doc.N)
	}
	return numbers
}

// requireOnce checks that 0..lines-1 are stored once each, in order.
func requireOnce(t *testing.T, numbers map[string][]int, lines, partitions int) {
	t.Helper()
	total := 0
	for name, got := range numbers {
		p, err := strconv.Atoi(name)
		require.NoError(t, err)
		for i, n := range got {
			require.Equal(t, p+i*partitions, n, "partition %s", name)
		}
		total += len(got)
	}
	require.Equal(t, lines, total)
}

func TestPushResumesAfterKill(t *testing.T) {
	t.Parallel()
	s := clitest.Shared(t)
	const lines, partitions = 12000, 7
	for name, backend := range clitest.Backends(t, s) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			queue, file := "killed-"+name, clitest.WriteFile(t, clitest.Numbered(lines, partitions))
			args := []string{"push", queue, file, "--partition-key", "p"}
			for range 2 {
				killInTheMiddle(t, backend, append(args, "--batch", "5", "--concurrency", "2"), file)
			}
			whole := clitest.With(backend, args...)
			got := clitest.Call(t, "", whole...) // finish with larger batches
			require.Equal(t, 0, got.Code, got.Err)
			require.Contains(t, got.Err, "resuming")
			rep := report(t, got)
			require.Greater(t, rep.FirstLine, int64(1))
			require.Less(t, rep.Lines, int64(lines))
			requireOnce(t, storedNumbers(t, s.DSN(t), queue), lines, partitions)
			require.NoFileExists(t, file+ingest.ProgressSuffix)

			retry := report(t, clitest.Call(t, "", whole...))
			require.EqualValues(t, lines, retry.Duplicates, "the same file is stored once")
		})
	}
}

// killInTheMiddle kills a push once it has advanced its progress file. From then on it gets no responses, so that it
// cannot finish first.
func killInTheMiddle(t *testing.T, backend, args []string, file string) {
	t.Helper()
	savedLine := func() int64 {
		p, err := ingest.LoadProgress(file + ingest.ProgressSuffix)
		if !assert.NoError(t, err, "the file is whole at any time") || p == nil {
			return 0
		}
		return p.Line
	}
	address, err := url.Parse(backend[1])
	require.NoError(t, err)
	proxy, from := newProxy(t, address.Host), savedLine()
	proxy.holdWhen(func() bool { return savedLine() > from })
	defer proxy.holdWhen(nil)
	address.Host = proxy.listener.Addr().String()

	cmd := clitest.Program(t, append(args, backend[0], address.String())...)
	var errOut clitest.SyncBuffer
	cmd.Stderr = &errOut
	require.NoError(t, cmd.Start())
	require.Eventually(t, proxy.holding.Load, time.Minute, time.Millisecond, "%s", &errOut)
	require.NoError(t, cmd.Process.Kill())
	require.Error(t, cmd.Wait(), "it was killed before it was done")
}

func TestPushValidatesProgressFile(t *testing.T) {
	t.Parallel()
	s := clitest.Shared(t)
	dsn := s.DSN(t)
	file := clitest.WriteFile(t, clitest.Numbered(20, 1)+"nonsense\n"+clitest.Numbered(3, 1))
	queue := fmt.Sprintf("resumed-%d", time.Now().UnixNano())
	args := []string{"push", queue, file, "--dsn", dsn}
	stopped := clitest.Call(t, "", args...)
	require.Equal(t, term.ExitUser, stopped.Code)
	require.Contains(t, stopped.Err, file+": line 21: not JSON")
	p, err := ingest.LoadProgress(file + ingest.ProgressSuffix)
	require.NoError(t, err)
	require.EqualValues(t, 20, p.Line)
	require.NotEmpty(t, p.QueueID)

	whole, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, append([]byte("1\n"), whole...), 0o600))
	changed := clitest.Call(t, "", args...)
	require.Equal(t, term.ExitUser, changed.Code)
	require.Contains(t, changed.Err, "does not match the input, which has changed in the part that was already pushed; --restart pushes the input from its first line and, without --id-key, stores all lines that were sent already a second time")
	require.NoError(t, os.WriteFile(file, whole, 0o600))
	require.NoError(t, os.Chtimes(file, time.Unix(1e9, 0), time.Unix(1e9, 0)))
	touched := clitest.Call(t, "", append(args, "--restart")...)
	require.EqualValues(t, 20, report(t, touched).Duplicates, "the same content at another time: %s", touched.Err)

	other := clitest.Call(t, "", "push", "elsewhere", file, "--dsn", dsn)
	require.Equal(t, term.ExitUser, other.Code)
	require.Contains(t, other.Err, `belongs to a push to queue "`+queue+`"`)

	p.Time, p.Prefix = time.Now().Add(-2*time.Hour), "" // as after a crash
	require.NoError(t, p.Save(file+ingest.ProgressSuffix))
	late := clitest.Call(t, "", args...)
	require.Equal(t, term.ExitUser, late.Code)
	require.Contains(t, late.Err, "dedup window of 1h0m0s")
	skipped := clitest.Call(t, "", append(args, "--yes", "--skip-bad")...)
	require.Equal(t, 0, skipped.Code, skipped.Err)
	require.EqualValues(t, 3, report(t, skipped).Queued)
	require.EqualValues(t, 1, report(t, skipped).Skipped)

	require.NoError(t, p.Save(file+ingest.ProgressSuffix))
	require.Equal(t, 0, clitest.Call(t, "", "queue", "delete", queue, "--yes", "--dsn", dsn).Code)
	gone := clitest.Call(t, "", args...)
	require.Equal(t, term.ExitUser, gone.Code)
	require.Contains(t, gone.Err, "that no longer exists")
	restarted := clitest.Call(t, "", append(args, "--restart", "--skip-bad")...)
	require.EqualValues(t, 23, report(t, restarted).Queued, restarted.Err)
}

func TestDevLosesNothing(t *testing.T) {
	t.Parallel()
	root, err := clitest.NewDir()
	require.NoError(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(root) })
	dir := filepath.Join(root, "it's here")
	s := clitest.LaunchDev(t, dir)
	st, err := os.Stat(filepath.Join(dir, daemon.DSNFile))
	require.NoError(t, err)
	require.Equal(t, os.FileMode(0o600), st.Mode().Perm())
	require.Equal(t, 0, clitest.Call(t, clitest.Numbered(100, 1), "push", "kept", "--partition", "0", "--dsn", s.DSN(t)).Code)

	s.Signal(t, os.Kill)
	s = clitest.LaunchDev(t, dir)
	require.Equal(t, 0, clitest.Call(t, clitest.Numbered(200, 1), "push", "kept", "--partition", "1", "--dsn", s.DSN(t)).Code)

	// PostgreSQL cannot restart without this file, so the outage lasts until the test has seen it.
	version := filepath.Join(dir, "pg", "PG_VERSION")
	require.NoError(t, os.Rename(version, version+".away"))
	killPostgres(t, dir)
	require.Eventually(t, func() bool { return status(s.URL+"/health") == http.StatusServiceUnavailable }, time.Minute, time.Millisecond)
	require.Equal(t, http.StatusOK, status(s.URL+"/livez"))
	require.NoError(t, os.Rename(version+".away", version))
	require.Eventually(t, func() bool { return status(s.URL+"/health") == http.StatusOK }, time.Minute, 20*time.Millisecond, "%s", s.ErrOut)
	numbers := storedNumbers(t, s.DSN(t), "kept")
	require.Len(t, numbers["0"], 100)
	require.Len(t, numbers["1"], 200)

	s.Signal(t, syscall.SIGTERM)
	require.Equal(t, 0, s.Code, s.ErrOut)
	require.NoFileExists(t, filepath.Join(dir, "pg", "postmaster.pid"), "PostgreSQL is stopped, too")
}

// killPostgres kills the postmaster that the directory's own pid file names.
func killPostgres(t *testing.T, dir string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, "pg", "postmaster.pid"))
	require.NoError(t, err)
	first, _, _ := strings.Cut(string(text), "\n")
	pid, err := strconv.Atoi(first)
	require.NoError(t, err)
	require.NoError(t, syscall.Kill(pid, syscall.SIGKILL))
}

// status is 0 when there is no response.
func status(url string) int {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0
	}
	defer resp.Body.Close()
	return resp.StatusCode
}

func TestDevThatCannotListenStartsNothing(t *testing.T) {
	t.Parallel()
	_, port, _ := strings.Cut(strings.TrimPrefix(clitest.Shared(t).URL, "http://"), ":")
	dir := filepath.Join(t.TempDir(), "data")
	out, err := clitest.Program(t, "dev", "--port", port, "--data-dir", dir).CombinedOutput()
	require.Equal(t, term.ExitUser, err.(*exec.ExitError).ExitCode())
	taken := "is taken (address already in use): choose another port with --port or PORT, 0 takes a free one"
	require.Contains(t, string(out), "127.0.0.1:"+port+" "+taken)
	out, err = clitest.Program(t, "serve", "--port", port, "--dsn", clitest.Shared(t).DSN(t)).CombinedOutput()
	require.Equal(t, term.ExitUser, err.(*exec.ExitError).ExitCode())
	require.Contains(t, string(out), "127.0.0.1:"+port+" "+taken)
	other := httptest.NewServer(http.NotFoundHandler())
	defer other.Close()
	_, port, _ = strings.Cut(strings.TrimPrefix(other.URL, "http://"), ":")
	out, err = clitest.Program(t, "dev", "--port", port, "--data-dir", dir).CombinedOutput()
	require.Equal(t, term.ExitUser, err.(*exec.ExitError).ExitCode())
	require.Contains(t, string(out), "127.0.0.1:"+port+" "+taken+"\n", "nothing is said of who that is")
	require.Eventually(t, func() bool { return daemon.IsRegent(t.Context(), strings.TrimPrefix(clitest.Shared(t).URL, "http://")) }, time.Minute, time.Millisecond)
	require.False(t, daemon.IsRegent(t.Context(), "127.0.0.1:"+port))
	require.NoDirExists(t, dir)
}

func TestDevInterruptedDuringStartup(t *testing.T) {
	t.Parallel()
	dir, err := clitest.NewDir()
	require.NoError(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	for _, after := range []time.Duration{0, 100 * time.Millisecond, 500 * time.Millisecond, time.Second} {
		cmd := clitest.Program(t, "dev", "--port", "0", "--data-dir", filepath.Join(dir, "data"))
		var errOut clitest.SyncBuffer
		cmd.Stderr = &errOut
		require.NoError(t, cmd.Start())
		require.Eventually(t, func() bool { return errOut.String() != "" }, 30*time.Second, time.Millisecond)
		time.Sleep(after) // where it lands does not matter
		require.NoError(t, cmd.Process.Signal(os.Interrupt))
		require.NoError(t, cmd.Wait(), "%s", &errOut)
	}
	clitest.LaunchDev(t, filepath.Join(dir, "data")).Signal(t, os.Interrupt)
}

func TestServeChecksTheSchema(t *testing.T) {
	t.Parallel()
	base := clitest.Shared(t).DSN(t)
	conn, err := pgx.Connect(t.Context(), base)
	require.NoError(t, err)
	defer conn.Close(context.WithoutCancel(t.Context()))
	_, err = conn.Exec(t.Context(), "CREATE DATABASE served")
	require.NoError(t, err)
	dsn := strings.Replace(base, "/postgres?", "/served?", 1)

	first := clitest.Program(t, "serve", "--port", "0", "--dsn", dsn)
	first.Env = append(first.Environ(), "LOG_LEVEL=loud", "STATS_INTERVAL_MS=5")
	out, err := first.CombinedOutput()
	require.Contains(t, string(out), "variable=STATS_INTERVAL_MS value=5 used=10000")
	require.Contains(t, string(out), "variable=LOG_LEVEL value=loud used=info")
	require.Error(t, err)
	require.Contains(t, string(out), "regent migrate up")
	require.Equal(t, term.ExitUser, err.(*exec.ExitError).ExitCode())

	s := clitest.Launch(t, "serve", "--port", "0", "--dsn", dsn, "--migrate")
	require.Eventually(t, func() bool { return status(s.URL+"/health") == http.StatusOK }, time.Minute, 20*time.Millisecond, "%s", s.ErrOut)
	require.True(t, strings.HasPrefix(s.URL, "http://127.0.0.1:"), s.URL)
	s.Signal(t, os.Interrupt)
	require.Equal(t, 0, s.Code, s.ErrOut)

	out, err = clitest.Program(t, "serve", "--port", "0", "--dsn", "postgres://"+clitest.ClosedAddr+"/x").CombinedOutput()
	require.Equal(t, term.ExitServer, err.(*exec.ExitError).ExitCode(), "%s", out)
}

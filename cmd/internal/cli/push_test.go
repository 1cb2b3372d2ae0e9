package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
)

func TestPushWithKeys(t *testing.T) {
	t.Parallel()
	s := clitest.Shared(t)
	for name, backend := range clitest.Backends(t, s) {
		queue := "keys-" + name
		got := clitest.Call(t, "", clitest.With(backend, "queue", "configure", queue, "--cleanup-policy", "compact,delete", "--delete-retention", "1h", "--min-compaction-lag", "30s",
			"--retention-bytes", "64KiB", "--retention-messages", "1000", "--group-idle", "10m", "--dead-letter-retention", "7d", "-o", "table")...)
		require.Equal(t, 0, got.Code, got.Err)
		shown := strings.Join(strings.Fields(got.Out), " ")
		for option, value := range map[string]string{"cleanupPolicy": `"compact,delete"`, "deleteRetentionSeconds": "3600", "minCompactionLagSeconds": "30",
			"retentionBytes": "65536", "retentionMessages": "1000", "groupIdleSeconds": "600", "deadLetterRetentionSeconds": "604800"} {
			require.Contains(t, shown, " "+option+" "+value, name)
		}
		require.Equal(t, term.ExitUser, clitest.Call(t, "", clitest.With(backend, "queue", "configure", queue, "--retention-bytes", "much")...).Code)

		got = clitest.Call(t, `{"id":"a<b"}`+"\n"+`{"id":7}`+"\n", clitest.With(backend, "push", queue, "--key", "id")...)
		require.Equal(t, 0, got.Code, got.Err)
		got = clitest.Call(t, "", "tail", queue, "--dsn", s.DSN(t))
		require.Contains(t, got.Out, `"key":"a<b"`, name)
		require.Contains(t, got.Out, `"key":"7"`, name)
		for line, want := range map[string]string{`{"n":1}`: "nothing at", `{"id":""}`: "the key is empty", fmt.Sprintf(`{"id":%q}`, strings.Repeat("x", 1025)): "longer than 1024 bytes", `{"id":[]}`: "not a string",
			`{"id":"a\u0001b"}`: "contains a control character"} {
			got = clitest.Call(t, line+"\n", clitest.With(backend, "push", queue, "--key", "id")...)
			require.Equal(t, term.ExitUser, got.Code)
			require.Contains(t, got.Err, want)
		}
	}
}

func TestPushCopiesMessagesWithoutAKey(t *testing.T) {
	t.Parallel()
	backend := []string{"--dsn", clitest.Shared(t).DSN(t)}
	tail := func(queue string) string { return clitest.Call(t, "", clitest.With(backend, "tail", queue)...).Out }
	succeed(t, backend, "n,id\n1,\n2,b\n", "push", "some-keys", "--key", "id", "--payload-key", "n")
	succeed(t, backend, `{"n":null,"id":null}`, "push", "some-keys", "--key", "id", "--payload-key", "n")
	messages, file := tail("some-keys"), filepath.Join(t.TempDir(), "messages")
	require.NoError(t, os.WriteFile(file, []byte(messages), 0o600))
	for queue, input := range map[string]string{"keys-of-pipe": "-", "keys-of-file": file} {
		got := clitest.Call(t, messages, clitest.With(backend, "push", queue, input, "--key", "kye")...)
		require.Equal(t, term.ExitUser, got.Code)
		require.Contains(t, got.Err, `line 1: nothing at $["kye"]`)

		got = clitest.Call(t, messages, clitest.With(backend, "push", queue, input, "--key", "key", "--payload-key", "data",
			"--partition-key", "partition", "--id-key", "transactionId")...)
		require.Equal(t, 0, got.Code, got.Err)
		require.Contains(t, got.Err, "2 records had no value at --key key")
		var copies []string
		for line := range strings.Lines(tail(queue)) {
			var m struct{ Key, Data any }
			require.NoError(t, json.Unmarshal([]byte(line), &m))
			copies = append(copies, fmt.Sprintf("%v=%v", m.Key, m.Data))
		}
		require.Equal(t, []string{"<nil>=1", "b=2", "<nil>=<nil>"}, copies)
	}
}

func TestPushWarnsIfItSkipsEveryRecord(t *testing.T) {
	t.Parallel()
	args := []string{"push", "all-skipped", "--skip-bad", "--dsn", clitest.Shared(t).DSN(t)}
	got := clitest.Call(t, "one\n\ntwo\n", args...)
	require.Equal(t, 0, got.Code)
	require.Contains(t, got.Err, "warning: every record of standard input was skipped, so nothing was stored")
	require.NotContains(t, clitest.Call(t, "one\n2\n", args...).Err, "warning")
}

// With --skip-bad, a script keeps such records out of a compacted queue, where they would stay forever.
func TestPushSkipsRecordsWithoutAKey(t *testing.T) {
	t.Parallel()
	for queue, input := range map[string]string{
		"skip-csv": "n,id\n1,\n2,b\n", "skip-ndjson": `{"n":0}` + "\n" + `{"n":1,"id":null}` + "\n" + `{"n":"2","id":"b"}` + "\n" + `{"n":3}`,
	} {
		got := clitest.Call(t, input, "push", queue, "--format", strings.TrimPrefix(queue, "skip-"), "--skip-bad", "--key", "id",
			"--payload-key", "n", "--dsn", clitest.Shared(t).DSN(t))
		require.Equal(t, `"2"`, payloads(t, queue))
		require.NotContains(t, got.Err, "waiting")
	}
}

func TestPushIsInterruptedWhileItWaitsForAKey(t *testing.T) {
	t.Parallel()
	ctx, interrupt := context.WithCancel(t.Context())
	in, typed := io.Pipe()
	go func() {
		for range 4 { // a write returns once the previous one has been read
			_, _ = io.WriteString(typed, "{}\n")
		}
		interrupt()
	}()
	var errOut bytes.Buffer
	require.Equal(t, term.ExitUser, Run(ctx, []string{"push", "q", "--key", "id", "--url", "http://" + clitest.ClosedAddr}, in, io.Discard, &errOut))
	require.Contains(t, errOut.String(), "waiting for a record")
	require.Contains(t, errOut.String(), "interrupted before a record had the field of --key id; nothing was sent")
}

// An interrupt ends a push that is blocked on input, and requests in flight are counted.
func TestPushOfStandardInputIsInterrupted(t *testing.T) {
	t.Parallel()
	for name, answeredFirst := range map[string]bool{"no line comes": true, "an answer is due": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, interrupt := context.WithCancelCause(t.Context())
			arrived, may := make(chan struct{}), make(chan struct{})
			server := stubServer(t, func(w http.ResponseWriter, r *http.Request) {
				_, _ = io.Copy(io.Discard, r.Body)
				close(arrived)
				<-may
				fmt.Fprint(w, `[{"status":"queued"}]`)
			})
			in, typed := io.Pipe() // never closed, as a terminal
			go func() {
				_, _ = io.WriteString(typed, "1\n")
				<-arrived
				if answeredFirst {
					close(may)
				}
				interrupt(errors.New("interrupt signal received"))
				if !answeredFirst {
					close(may)
				}
			}()
			var out, errOut bytes.Buffer
			code := Run(ctx, []string{"push", "q", "--url", server.URL}, in, &out, &errOut)
			require.Equal(t, term.ExitUser, code)
			require.Contains(t, errOut.String(), "regent: push of standard input stopped: interrupted\n")
			require.Contains(t, out.String(), `"queued": 1,`)
		})
	}
}

// payloads returns the payloads of a queue with one partition, separated by spaces.
func payloads(t *testing.T, queue string) string {
	t.Helper()
	var all []string
	for line := range strings.Lines(succeed(t, nil, "", "tail", queue, "--from", "all", "--dsn", clitest.Shared(t).DSN(t)).Out) {
		var m struct{ Data json.RawMessage }
		require.NoError(t, json.Unmarshal([]byte(line), &m))
		all = append(all, string(m.Data))
	}
	return strings.Join(all, " ")
}

func TestPushContinuesAfterCorrection(t *testing.T) {
	t.Parallel()
	backend := []string{"--url", clitest.Shared(t).URL}
	for name, text := range map[string]string{
		"fix.ndjson": "{\"n\":\"1\"}\n{\"n\":\"2\"}\n{\"n\":\"3\",x}\n{\"n\":\"4\",x}\n",
		"fix.json":   "[\n{\"n\":\"1\"}, {\"n\":\"2\"},\n{\"n\":\"3\",x},\n{\"n\":\"4\",x}]",
		"fix.csv":    "n\n1\n2,x\n3,x\n4\n",
	} {
		succeed(t, backend, "", "queue", "configure", name, "--dedup-window", "0s")
		file := filepath.Join(t.TempDir(), name)
		for fixes, want := range []string{": line 3: ", ": line 4: ", "resuming"} {
			require.NoError(t, os.WriteFile(file, []byte(strings.Replace(text, ",x", "", fixes)), 0o600))
			got := clitest.Call(t, "", clitest.With(backend, "push", name, file)...)
			require.Contains(t, got.Err, want)
			require.Equal(t, fixes == 2, got.Code == 0, got.Err)
		}
		require.Equal(t, `{"n":"1"} {"n":"2"} {"n":"3"} {"n":"4"}`, payloads(t, name))
	}
}

func TestPushOfOneLineArrayNamesTheFormat(t *testing.T) {
	t.Parallel()
	backend := []string{"--url", clitest.Shared(t).URL}
	file := clitest.WriteFile(t, `[{"shop":"a"},{"shop":"b"}]`)
	for _, flags := range []string{"--partition-key shop", "--id-key shop", "--key [*].shop", "--key shop --format json"} {
		got := clitest.Call(t, "", clitest.With(backend, append([]string{"push", "one-line", file}, strings.Fields(flags)...)...)...)
		require.Equal(t, term.ExitUser, got.Code, flags)
		require.Contains(t, got.Err, "--format array", flags)
	}
	succeed(t, backend, "", "push", "one-line", file, "--id-key", "shop", "--format", "array")
	require.Equal(t, `{"shop":"a"} {"shop":"b"}`, payloads(t, "one-line"))
	nested := clitest.Call(t, "[[1]]", clitest.With(backend, "push", "one-line", "--id-key", "shop", "--format", "array")...)
	require.Contains(t, nested.Err, `nothing at $["shop"]; nothing after it`)
}

//test:quick
func TestPushFormats(t *testing.T) {
	t.Parallel()
	backend := []string{"--url", clitest.Shared(t).URL}
	file := clitest.WriteFile(t, "[1,2,3]\n")
	require.Contains(t, succeed(t, backend, "", "push", "formats", file).Err, "--format array gives 3 messages")
	succeed(t, backend, "", "push", "formats", file, "--format", "array")
	succeed(t, backend, "{\n \"tags\": [\n  \"x\"\n ]\n}", "push", "formats", "--skip-bad")
	succeed(t, backend, "Order ID;n\na;1\na;2\n", "push", "formats", "--id-key", "Order ID")
	broken := clitest.Call(t, "[\n4,\noops,\n5\n]", clitest.With(backend, "push", "formats", "--skip-bad")...)
	require.Equal(t, term.ExitUser, broken.Code)
	require.Equal(t, `[1,2,3] 1 2 3 {"tags":["x"]} {"Order ID":"a","n":"1"} 4`, payloads(t, "formats"))
}

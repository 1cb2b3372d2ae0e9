package cli

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
)

func letters(t *testing.T, backend []string, args ...string) (all []client.DeadLetter) {
	t.Helper()
	got := clitest.Call(t, "", clitest.With(backend, append([]string{"dlq", "list"}, args...)...)...)
	require.Equal(t, 0, got.Code, got.Err)
	require.NoError(t, json.Unmarshal([]byte(got.Out), &all))
	return all
}

func replayResults(t *testing.T, text string) (all []string) {
	t.Helper()
	dec := json.NewDecoder(strings.NewReader(text))
	for dec.More() {
		var o client.ReplayResult
		require.NoError(t, dec.Decode(&o))
		all = append(all, o.Result)
	}
	return all
}

func TestDeadLetterCommands(t *testing.T) {
	t.Parallel()
	s := clitest.Shared(t)
	for name, backend := range clitest.Backends(t, s) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			queue := "dlq-" + name
			clitest.DeadLetterAll(t, backend, queue, "p", 4)
			listed := letters(t, backend, queue)
			require.Len(t, listed, 4)
			require.Equal(t, `{"n":3}`, compacted(t, listed[0].Data), "newest first")
			require.Len(t, letters(t, backend, queue, "--limit", "1", "--offset", "3"), 1)
			require.Empty(t, letters(t, backend, queue, "--group", "other"))
			require.Contains(t, clitest.Call(t, "", clitest.With(backend, "dlq", "list", queue, "-o", "table")...).Out, "no "+queue)

			// Replay to the original and to another queue.
			got := clitest.Call(t, "", clitest.With(backend, "dlq", "replay", listed[3].ID)...)
			require.Equal(t, 0, got.Code, got.Err)
			require.Contains(t, got.Out, `"result": "moved"`)
			require.Equal(t, term.ExitNothing, clitest.Call(t, "", clitest.With(backend, "dlq", "replay", listed[3].ID)...).Code)
			require.Equal(t, term.ExitNothing, clitest.Call(t, "", clitest.With(backend, "dlq", "replay", "nonsense")...).Code)
			got = clitest.Call(t, "", clitest.With(backend, "dlq", "replay", listed[2].ID, "--to-queue", queue+"-repair", "--to-partition", "x", "-o", "table")...)
			require.Equal(t, 0, got.Code, got.Err)
			require.Contains(t, got.Out, queue+"-repair")

			// Redrive: preview, apply, then nothing remains.
			require.Equal(t, term.ExitUser, clitest.Call(t, "", clitest.With(backend, "dlq", "redrive")...).Code, "every queue only with --all")
			require.Equal(t, term.ExitUser, clitest.Call(t, "", clitest.With(backend, "dlq", "redrive", queue, "--all")...).Code)
			dry := clitest.Call(t, "", clitest.With(backend, "dlq", "redrive", queue, "--dry-run", "-o", "ndjson")...)
			require.Equal(t, 0, dry.Code, dry.Err)
			require.Equal(t, []string{"movable", "movable"}, replayResults(t, dry.Out))
			asked := clitest.Call(t, "", clitest.With(backend, "dlq", "redrive", queue)...)
			require.Equal(t, term.ExitUser, asked.Code)
			require.Contains(t, asked.Err, "2 movable")
			require.Len(t, letters(t, backend, queue), 2, "neither changed anything")
			for _, filter := range [][]string{{"--error", "other"}, {"--partition", "other"}, {"--group", "other"}, {"--until", "1h ago"}, {"--since", "2100-01-01T00:00:00Z"}} {
				require.Equal(t, term.ExitNothing, clitest.Call(t, "", clitest.With(backend, append([]string{"dlq", "redrive", queue, "--yes"}, filter...)...)...).Code, "%v", filter)
			}
			done := clitest.Call(t, "", clitest.With(backend, "dlq", "redrive", queue, "--yes", "--error", "no "+queue, "--since", "1h ago", "-o", "ndjson")...)
			require.Equal(t, 0, done.Code, done.Err)
			require.Equal(t, []string{"moved", "moved"}, replayResults(t, done.Out))
			require.Contains(t, done.Err, "2 moved")
			require.Equal(t, term.ExitNothing, clitest.Call(t, "", clitest.With(backend, "dlq", "redrive", queue, "--yes")...).Code)
			popped := clitest.Call(t, "", clitest.With(backend, "pop", queue, "--group", "g", "--batch", "9")...)
			require.Equal(t, 3, strings.Count(popped.Out, "\n"), popped.Out)

			// A lost payload, which the list does not tell from null.
			clitest.DeadLetterAll(t, backend, queue+"-c", "p", 1)
			conn, err := pgx.Connect(t.Context(), s.DSN(t))
			require.NoError(t, err)
			defer conn.Close(context.Background())
			_, err = conn.Exec(t.Context(), `UPDATE queen.log_dlq SET payload = NULL WHERE id = $1`, letters(t, backend, queue+"-c")[0].ID)
			require.NoError(t, err)
			dry = clitest.Call(t, "", clitest.With(backend, "dlq", "redrive", queue+"-c", "--dry-run", "-o", "ndjson")...)
			require.Equal(t, map[string][]string{"http": {"movable"}, "sql": {"failed"}}[name], replayResults(t, dry.Out))
			require.Contains(t, dry.Out, "lost")
			require.Equal(t, term.ExitUser, clitest.Call(t, "", clitest.With(backend, "dlq", "redrive", queue+"-c", "--yes")...).Code)

			// Deleting.
			clitest.DeadLetterAll(t, backend, queue+"-b", "p", 2)
			require.Equal(t, term.ExitUser, clitest.Call(t, "", clitest.With(backend, "dlq", "delete", queue+"-b")...).Code)
			require.Contains(t, clitest.Call(t, "", clitest.With(backend, "dlq", "delete", queue+"-b", "--dry-run")...).Out, `"matching": 2`)
			require.Contains(t, clitest.Call(t, "", clitest.With(backend, "dlq", "delete", queue+"-b", "--yes")...).Out, `"deleted": 2`)
			require.Equal(t, term.ExitNothing, clitest.Call(t, "", clitest.With(backend, "dlq", "delete", queue+"-b", "--yes")...).Code)
		})
	}
}

func compacted(t *testing.T, text json.RawMessage) string {
	t.Helper()
	var value any
	require.NoError(t, json.Unmarshal(text, &value))
	out, err := json.Marshal(value)
	require.NoError(t, err)
	return string(out)
}

func TestRedriveRateLimit(t *testing.T) {
	t.Parallel()
	f := redriveFlags{rate: 200}
	require.NoError(t, f.prepare([]string{"q"}, time.Now()))
	require.Equal(t, 50, f.step)
	synctest.Test(t, func(t *testing.T) {
		cmd := &cobra.Command{}
		cmd.SetContext(t.Context())
		began := time.Now()
		for done := f.step; done <= 150; done += f.step {
			require.NoError(t, f.pace(cmd, done))
		}
		require.Equal(t, 750*time.Millisecond, time.Since(began), "150 at 200 per second, on the fake clock")
	})

	require.Equal(t, "1 moved, 1 gone so far", (&tally{}).add([]client.ReplayResult{{Result: "moved"}, {Result: "gone"}}).soFar())
	require.Equal(t, "1 moved so far, of 1,250", (&tally{total: 1, of: 1250, counts: map[string]int{"moved": 1}}).soFar())
}

func TestTallyFailsForKeptDeadLetters(t *testing.T) {
	t.Parallel()
	var sum tally
	require.NoError(t, sum.add([]client.ReplayResult{{Result: "moved"}, {Result: "gone"}}).err())
	err := sum.add([]client.ReplayResult{{Result: "failed", Error: "its payload is lost"}, {Result: "busy"}}).err()
	require.ErrorContains(t, err, "2 of 4 dead letters kept: its payload is lost")
	require.Equal(t, term.ExitUser, term.ExitCode(err))
	require.Equal(t, "1 moved, 1 gone, 1 failed, 1 busy", sum.String())
}

// A redrive reports its first step before it has asked for any other dead letter.
func TestRedriveOverHTTPStartsAtOnce(t *testing.T) {
	t.Parallel()
	c, err := client.NewHTTP(stubServer(t, func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `{"results":[{"dlqId":%q,"result":"moved"}],"next":"more"}`, r.URL.Path)
	}).URL, "", client.Retrier{})
	require.NoError(t, err)
	defer c.Close()
	enough := errors.New("enough")
	err = c.Redrive(t.Context(), client.DeadLetterFilter{All: true}, client.RedriveOptions{Step: 1}, func(done []client.ReplayResult, _ int) error {
		require.Equal(t, []client.ReplayResult{{DlqID: "/api/v1/dlq/redrive", Result: "moved"}}, done)
		return enough
	})
	require.ErrorIs(t, err, enough)
}

// redriveSteps serves steps of one dead letter each, without end. It calls second before it answers the second step.
func redriveSteps(t *testing.T, second func(http.ResponseWriter)) []string {
	var steps atomic.Int32
	server := stubServer(t, func(w http.ResponseWriter, r *http.Request) {
		step := steps.Add(1)
		if step == 2 {
			second(w)
		}
		fmt.Fprintf(w, `{"results":[{"dlqId":"id-%d","result":"moved"}],"next":"more"}`, step)
	})
	return []string{"dlq", "redrive", "q", "--yes", "-o", "ndjson", "--url", server.URL}
}

func TestStoppedRedriveReportsMoves(t *testing.T) {
	t.Parallel()
	got := clitest.Call(t, "", redriveSteps(t, func(w http.ResponseWriter) { w.WriteHeader(http.StatusInternalServerError) })...)
	require.Equal(t, term.ExitServer, got.Code)
	require.Len(t, replayResults(t, got.Out), 1)
	require.Contains(t, got.Err, "1 moved")
}

// An interrupted redrive reports its progress; a waiting pop exits cleanly.
func TestInterruptsOfRedriveAndPop(t *testing.T) {
	t.Parallel()
	signal := errors.New("interrupt signal received")
	ctx, interrupt := context.WithCancelCause(t.Context())
	var out, errOut bytes.Buffer
	code := Run(ctx, redriveSteps(t, func(http.ResponseWriter) { interrupt(signal) }), nil, &out, &errOut)
	require.Equal(t, term.ExitUser, code)
	require.Len(t, replayResults(t, out.String()), 2)
	require.True(t, strings.HasSuffix(errOut.String(), "2 moved\nregent: redrive stopped: interrupted; run the command again to continue\n"), errOut.String())

	arrived := make(chan struct{})
	waiting := stubServer(t, func(_ http.ResponseWriter, r *http.Request) {
		close(arrived)
		<-r.Context().Done()
	})
	s := clitest.Shared(t)
	for backend, c := range map[string]struct {
		args  []string
		begun func() bool
	}{
		"http": {[]string{"--url", waiting.URL}, func() bool { <-arrived; return true }},
		"sql":  {[]string{"--dsn", s.DSN(t)}, func() bool { return clitest.Call(t, "", "queue", "show", "interrupted", "--dsn", s.DSN(t)).Code == 0 }},
	} {
		ctx, interrupt := context.WithCancelCause(t.Context())
		ended := make(chan clitest.Result, 1)
		go func() {
			var out, errOut bytes.Buffer
			code := Run(ctx, append([]string{"pop", "interrupted", "--wait", "1h"}, c.args...), nil, &out, &errOut)
			ended <- clitest.Result{Code: code, Out: out.String(), Err: errOut.String()}
		}()
		require.Eventually(t, c.begun, time.Minute, 100*time.Millisecond, backend)
		interrupt(signal)
		require.Equal(t, clitest.Result{}, <-ended, backend)
	}
}

func TestReplayOmitsUnknownFields(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		status            int
		answer, json, row string
		code              int
	}{
		"moved": {200, `{"success":true,"result":"moved","queue":"q","partition":"p","consumerGroup":"g","dlqId":"a","originalTransactionId":"t","replayedAs":{"offset":7}}`,
			`{"dlqId":"a","result":"moved","queue":"q","partition":"p","consumerGroup":"g","transactionId":"t","offset":7}`, "moved - q p g t 7", 0},
		"failed": {400, `{"error":"its payload is lost","result":"failed"}`,
			`{"dlqId":"a","result":"failed","offset":null,"error":"its payload is lost"}`, "failed - - - - - - its payload is lost", term.ExitUser},
	} {
		url := stubServer(t, func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(c.status)
			fmt.Fprint(w, c.answer)
		}).URL
		got := clitest.Call(t, "", "dlq", "replay", "a", "--url", url)
		require.Equal(t, c.code, got.Code, name)
		require.JSONEq(t, c.json, got.Out, name)
		rows := strings.Split(clitest.Call(t, "", "dlq", "replay", "a", "--url", url, "-o", "table").Out, "\n")
		require.Equal(t, c.row, strings.Join(strings.Fields(rows[1]), " "), name)
	}
}

// A killed and restarted redrive moves each dead letter once, in order, with at most one step
// unreported.
func TestRedriveRestartsAfterKill(t *testing.T) {
	t.Parallel()
	s := clitest.Shared(t)
	conn, err := pgx.Connect(t.Context(), s.DSN(t))
	require.NoError(t, err)
	defer conn.Close(context.Background())
	const letters, step = 120, 5
	for name, backend := range clitest.Backends(t, s) {
		queue := fmt.Sprintf("killed-%s-%d", name, time.Now().UnixNano())
		_, err := conn.Exec(t.Context(), `WITH made AS (SELECT queen.push_v1($1, '-1', 'p' || i) FROM generate_series(0, 3) i) SELECT count(*) FROM made`, queue)
		require.NoError(t, err)
		_, err = conn.Exec(t.Context(), `SELECT queen.log_subscribe_v1($1, 'g', 'all')`, queue)
		require.NoError(t, err)
		// Without queue_id, as early releases stored them, maintenance would lock the rows to add it, and others would overtake them.
		_, err = conn.Exec(t.Context(), `INSERT INTO queen.log_dlq (queue_id, partition_id, consumer_group, "offset", message_id, transaction_id, payload, failed_at)
			SELECT q.id, p.id, 'g', i, gen_random_uuid(), 't' || i, i::text, now() - interval '1 hour' + i * interval '1 ms'
			FROM generate_series(0, $2 - 1) i JOIN queen.queues q ON q.name = $1 JOIN queen.log_partitions p ON p.queue_id = q.id AND p.name = 'p' || i % 4`, queue, letters)
		require.NoError(t, err)

		// At this rate it would take six seconds.
		first := killedRedrive(t, clitest.With(backend, "dlq", "redrive", queue, "--yes", "--rate", "20", "-o", "ndjson"), 2*step)
		second := clitest.Call(t, "", clitest.With(backend, "dlq", "redrive", queue, "--yes", "-o", "ndjson")...)
		require.Equal(t, 0, second.Code, second.Err)
		reported := append(replayResults(t, first), replayResults(t, second.Out)...)
		require.NotContains(t, reported, "failed")
		require.InDelta(t, letters-step/2.0, len(reported), step/2.0, "told at most once, and at most a step is missing")

		rows, err := conn.Query(t.Context(), `SELECT p.name, array_agg(f.payload::int ORDER BY s.base_offset, f.ord)
			FROM queen.queues q JOIN queen.log_partitions p ON p.queue_id = q.id JOIN queen.log_segments s ON s.partition_id = p.id,
			unnest(s.payloads) WITH ORDINALITY f (payload, ord) WHERE q.name = $1 GROUP BY p.name`, queue)
		require.NoError(t, err)
		total := 0
		for rows.Next() {
			var partition string
			var got []int
			require.NoError(t, rows.Scan(&partition, &got))
			require.True(t, slices.IsSorted(got), "%s: %v", partition, got)
			require.Len(t, slices.Compact(got), letters/4+1, "%s: each once", partition)
			total++
		}
		require.NoError(t, rows.Err())
		require.Equal(t, 4, total)
	}
}

// killedRedrive kills a redrive after the given number of lines and returns its output.
func killedRedrive(t *testing.T, args []string, lines int) string {
	t.Helper()
	cmd := clitest.Program(t, args...)
	out, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	var reported strings.Builder
	scanner := bufio.NewScanner(out)
	for n := 1; scanner.Scan(); n++ {
		reported.WriteString(scanner.Text() + "\n")
		if n == lines {
			require.NoError(t, cmd.Process.Kill())
		}
	}
	require.Error(t, cmd.Wait(), "it was killed before it was done")
	return reported.String()
}

func TestIncompleteListsSaySo(t *testing.T) {
	eachBackend(t, func(s session) {
		clitest.DeadLetterAll(s.t, s.backend, s.name, "p", 3)
		for _, list := range []string{"dlq list Q -o ndjson", "message list Q -o ndjson"} {
			require.Contains(s.t, s.run(0, list, "--limit", "1", "--offset", "1"), "continue with --offset 2")
			require.NotContains(s.t, s.run(0, list), "continue with")
		}
		require.Contains(s.t, s.run(0, "message list Q -o ndjson"), "--from earliest")
		require.NotContains(s.t, s.run(0, "dlq summary Q"), "most frequent")

		s.pipe(0, clitest.Numbered(51, 51), "push Q-many --partition-key p")
		i := 0
		for message := range strings.Lines(s.run(0, "pop Q-many --batch 51 --partitions 0")) {
			i++
			s.pipe(0, message, "ack - --status dlq --error", strings.Repeat("x", i))
		}
		require.Contains(s.t, s.run(0, "dlq summary Q-many"), "the 50 most frequent causes")
	})
}

func TestASecondDeadLetterShowsTheFirstID(t *testing.T) {
	t.Parallel()
	s := clitest.Shared(t)
	conn, err := pgx.Connect(t.Context(), s.DSN(t))
	require.NoError(t, err)
	defer conn.Close(context.Background())
	const fail = `SELECT queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, NULL, 'dlq') FROM queen.pop_v1('twice') p`
	for _, statement := range []string{
		`SELECT queen.enqueue_v2('twice', '1', '{"transactionId": "invoice-7"}')`, fail, `SELECT queen.redrive_jobs_step_v1('{"task": "twice"}')`, fail,
	} {
		_, err = conn.Exec(t.Context(), statement)
		require.NoError(t, err)
	}
	for name, backend := range clitest.Backends(t, s) {
		got := clitest.Call(t, "", clitest.With(backend, "dlq", "list", "twice", "-o", "table")...)
		require.Contains(t, got.Out, "invoice-7", name)
		require.NotContains(t, got.Out, "dlq:", name)
	}
}

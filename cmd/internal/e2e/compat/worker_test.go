package compat

import (
	"bufio"
	"io"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"
)

// worker is a running worker program. It pushes a1 to a4, b1 to b4 and c1 to c4 to the partitions a, b and c, and
// consumes them as group app with three handlers. Each handler prints its message, and then:
//
//   - for a1, b1 and c1, waits for a first line of input;
//   - for a2, fails once; for b2, always fails; for c2, asks for a dead letter;
//   - for a3, b3 and c3, waits until the end of the input has stopped the consumer.
//
// A batch_worker pushes nothing. If a call with several messages has one that fails, it prints none of them.
type worker struct {
	*installation
	queue  string
	cmd    *exec.Cmd
	input  io.WriteCloser
	output *bufio.Scanner
	// upgrading is set if the program runs during an upgrade, and may therefore report upgradeErrors.
	upgrading bool
}

// upgradeErrors matches what the manual allows while the functions are replaced: a renewal waits until it times out, a
// lease expires, or a running call fails with status 500.
var upgradeErrors = regexp.MustCompile(`/extend": context deadline exceeded|lease lost|\(500 \w*\)`)

// startWorker returns when the program is handling the first message of all three partitions at once.
func (in *installation) startWorker(p program) *worker {
	queue := newQueueName()
	in.exec(`SELECT queen.configure_queue_v1($1, '{"retryLimit": 1, "deadLetterQueue": true}')`, queue)
	w := in.launchWorker(p, queue)
	w.requireDeliveries("a1", "b1", "c1")
	return w
}

func (in *installation) launchWorker(p program, queue string) *worker {
	w := &worker{installation: in, queue: queue}
	w.cmd = p.command(in.t, in.url(), in.token, w.queue)
	var stderr strings.Builder
	w.cmd.Stderr = &stderr
	stdout, err := w.cmd.StdoutPipe()
	require.NoError(in.t, err)
	w.output = bufio.NewScanner(stdout)
	w.input, err = w.cmd.StdinPipe()
	require.NoError(in.t, err)
	require.NoError(in.t, w.cmd.Start())
	in.t.Cleanup(func() {
		_ = w.cmd.Wait()
		if in.t.Failed() {
			in.t.Logf("standard error of %s:\n%s", p.name, &stderr)
		}
	})
	return w
}

// finish takes the program through a lease renewal, its failures and a stop.
func (w *worker) finish() {
	const leases = `FROM unnest('{a,b,c}'::text[]) p, LATERAL queen.read_v1($1, p, 0, 1) r,
		LATERAL queen.get_message_v1(r.partition_id, r.transaction_id) m`
	latest := w.query(`SELECT max(m.lease_expires_at)::text `+leases, w.queue)[0]
	w.awaitRow("the renewal of all leases", `SELECT `+leases+` WHERE m.lease_expires_at > $2::text::timestamptz HAVING count(*) = 3`, w.queue, latest)

	w.resume()
	w.requireDeliveries("a2", "a2", "a3", "b2", "b2", "b3", "c2", "c3")
	w.stop()
}

// finishAfterUpgrade is finish for a program whose renewals have waited for an upgrade. If that took longer than its
// leases of nine seconds, it handles some messages again, but the results must be the same.
func (w *worker) finishAfterUpgrade() {
	w.upgrading = true
	w.resume()
	got := w.readUntil(func(got []string) bool { return missing([]string{"a3", "b3", "c3"}, got) == "" })
	require.Subset(w.t, got, []string{"a2", "a3", "b2", "b3", "c2", "c3"})
	require.Subset(w.t, []string{"a1", "a2", "a3", "b1", "b2", "b3", "c1", "c2", "c3"}, got)
	w.t.Logf("handled after the upgrade: %s", got)
	w.stop()
}

// stop ends the program while it is handling a3, b3 and c3.
func (w *worker) stop() {
	require.NoError(w.t, w.input.Close())
	require.Empty(w.t, w.readUntil(func([]string) bool { return false }), "printed after the stop")
	require.NoError(w.t, w.cmd.Wait())
	require.Equal(w.t, []string{`"a4"`, `"b4"`, `"c4"`},
		w.query(`SELECT payload::text FROM unnest('{a,b,c}'::text[]) p, LATERAL queen.pop_v1($1, 10, 'app', p) ORDER BY 1`, w.queue),
		"a stop acknowledges the running handlers' messages and releases the rest")
	w.requireDeadLetters()
}

// resume lets the handlers of a1, b1 and c1 return.
func (w *worker) resume() {
	_, err := io.WriteString(w.input, "\n")
	require.NoError(w.t, err)
}

func (w *worker) requireDeadLetters() {
	dead := w.query(`SELECT payload || ' ' || error FROM queen.list_dead_letters_v1($1) ORDER BY 1`, w.queue)
	require.Regexp(w.t, `^"b2" .*fails always.*\n"c2" .*rejected.*$`, strings.Join(dead, "\n"))
}

// requireDeliveries reads as many messages as it is given. Their order matters only within a partition.
func (w *worker) requireDeliveries(want ...string) {
	w.t.Helper()
	got := w.readUntil(func(got []string) bool { return len(got) == len(want) })
	slices.SortStableFunc(got, func(a, b string) int { return strings.Compare(a[:min(1, len(a))], b[:min(1, len(b))]) })
	require.Equal(w.t, want, got)
}

// readUntil returns the messages that the program prints until there are enough or it ends.
func (w *worker) readUntil(enough func(got []string) bool) (got []string) {
	for !enough(got) && w.output.Scan() {
		if line := w.output.Text(); !w.upgrading || !upgradeErrors.MatchString(line) {
			got = append(got, line)
		}
	}
	return got
}

package compat

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// openMessages selects the messages of queue $1 that a group has received and not finished.
const openMessages = `FROM queen.log_open_messages m
	JOIN queen.log_partitions p ON p.id = m.partition_id JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = $1`

func (in *installation) newUnorderedQueue() string {
	queue := newQueueName()
	in.exec(`SELECT queen.configure_queue_v1($1, jsonb_build_object(
		'ordered', false, 'retryLimit', 1, 'deadLetterQueue', true, 'namespace', $1::text))`, queue)
	return queue
}

func (in *installation) pushValues(queue, partition string, values ...string) {
	in.exec(`SELECT queen.push_v1($1, to_json(v), $2) FROM unnest($3::text[]) v`, queue, partition, values)
}

// plainValues returns messages that every worker program completes at once.
func plainValues(name string, count int) (values []string) {
	for i := range count {
		values = append(values, fmt.Sprintf("(%s %d)", name, i))
	}
	return values
}

// runUnordered takes a worker program through a lease renewal, its failures and a stop on an unordered queue. The special
// messages lie among others, which an ack of a whole batch would lose or repeat.
func (in *installation) runUnordered(p program) {
	w := in.launchUnordered(p)
	want := []string{"a2", "b2"} // their second attempts
	for partition, values := range map[string][]string{
		"a": slices.Concat(plainValues("first", 3), []string{"a1"}, plainValues("second", 5), []string{"a2"}, plainValues("third", 5)),
		"b": slices.Insert(plainValues("b", 10), 3, "c2"),
		"c": append(plainValues("c", 3), "b2"),
	} {
		want = append(want, values...)
		in.pushValues(w.queue, partition, values...)
	}
	in.awaitRow("the renewal of a lease", `SELECT `+openMessages+`
		AND m.lease_id IS NOT NULL AND m.due_at > m.leased_at + interval '10 seconds'`, w.queue)
	w.resume()
	require.ElementsMatch(in.t, want, w.readUntil(func(got []string) bool { return len(got) == len(want) }))
	in.awaitRow("the last acks", `SELECT WHERE NOT EXISTS (SELECT `+openMessages+`)`, w.queue)
	w.requireDeadLetters()

	want = slices.Insert(plainValues("last", 30), 3, "a3")
	in.pushValues(w.queue, "a", want...)
	handled := w.readUntil(func(got []string) bool { return slices.Contains(got, "a3") })
	require.NoError(in.t, w.input.Close())
	handled = append(handled, w.readUntil(func([]string) bool { return false })...)
	require.NoError(in.t, w.cmd.Wait())
	// Not all of the rest can be popped yet, because a pop that the stop has interrupted keeps its lease.
	unfinished := in.query(`SELECT r.payload #>> '{}' FROM queen.read_v1($1, 'a', 0, 1000) r
		JOIN queen.log_consumers c ON c.partition_id = r.partition_id
		WHERE r."offset" > c.committed OR r."offset" IN (SELECT m."offset" `+openMessages+` AND p.name = 'a')`, w.queue)
	require.ElementsMatch(in.t, want, append(handled, unfinished...), "a stop acknowledges the handled messages and no others")
}

// launchUnordered starts a worker program on an unordered queue, and skips the messages that the program pushes. Without
// their order, those that wait for the stop could occupy all handlers before the others are done.
func (in *installation) launchUnordered(p program) *worker {
	queue := in.newUnorderedQueue()
	if p.kind() == "batch_worker" {
		return in.launchWorker(p, queue)
	}
	in.exec(`SELECT queen.log_subscribe_v1($1, 'app', 'all'), queen.pause_queue_v1($1)`, queue)
	w := in.launchWorker(p, queue)
	in.awaitRow("the program's push", `SELECT FROM json_array_elements(queen.get_queue_v1($1) -> 'partitions') HAVING count(*) = 3`, queue)
	in.exec(`SELECT queen.seek_consumer_group_v1($1, 'app', p_to_end => true)`, queue)
	in.exec(`SELECT queen.resume_queue_v1($1)`, queue)
	return w
}

// delivery is a popped message.
type delivery struct{ Data, TransactionID, PartitionID, LeaseID string }

// popShapes lists the pops that a server passes to the database in different ways. %s is the queue.
var popShapes = map[string]string{
	"plain":      "/pop/queue/%s?",
	"partitions": "/pop/queue/%s?partitions=2&",
	"leases":     "/pop/queue/%s?leases=2&",
	"partition":  "/pop/queue/%s/partition/{partition}?",
	"labels":     "/pop?namespace=%s&",
}

// ackStyles lists the ways to report the results of one pop. Each returns the requests as a route and its bodies.
var ackStyles = map[string]func(acks []map[string]any) (path string, bodies []map[string]any){
	"single": func(acks []map[string]any) (string, []map[string]any) {
		slices.Reverse(acks)
		return "/ack", acks
	},
	"batch": func(acks []map[string]any) (string, []map[string]any) {
		return "/ack/batch", []map[string]any{{"consumerGroup": "app", "acknowledgments": acks}}
	},
	"transaction": func(acks []map[string]any) (string, []map[string]any) {
		return "/transaction", []map[string]any{{"operations": acks}}
	},
}

// The latest release's server keeps running, or starts, on the current schema, and calls its functions for each kind of pop and ack.
func TestUnorderedQueueOnReleasedServer(t *testing.T) {
	t.Parallel()
	in := install(t, current)
	in.serve(latest)
	for shape, path := range popShapes {
		for style := range ackStyles {
			t.Run(shape+"/"+style, func(t *testing.T) {
				t.Parallel()
				in.session(t).drainUnordered(path, style)
			})
		}
	}
	t.Run("stale acks", func(t *testing.T) { in.session(t).requireStaleAcksFail() })
}

// drainUnordered consumes two partitions with several consumers, whose pops the server combines. Each consumer pops
// twice and reports on the later messages first. Every third message fails once.
func (in *installation) drainUnordered(popPath, style string) {
	queue := in.newUnorderedQueue()
	want, got := map[string]int{}, map[string]int{}
	for _, partition := range []string{"a", "b"} {
		values := plainValues(partition, 9)
		in.pushValues(queue, partition, values...)
		for i, value := range values {
			want[value] = []int{1, 2, 1}[i%3]
		}
	}
	tr := &traffic{installation: in}
	var completed int
	report := func(messages []delivery) {
		var acks []map[string]any
		for _, m := range messages {
			tr.locked(func() {
				status := "failed"
				if got[m.Data]++; got[m.Data] >= want[m.Data] {
					status, completed = "completed", completed+1
				}
				acks = append(acks, m.ack(status))
			})
		}
		path, bodies := ackStyles[style](acks)
		for _, body := range bodies {
			tr.requireSuccess(path, body)
		}
	}
	await(in.t, "all messages", func() bool {
		var consumers sync.WaitGroup
		for _, partition := range []string{"a", "b", "a", "b"} {
			consumers.Go(func() {
				first, second := tr.popFrom(popPath, queue, partition), tr.popFrom(popPath, queue, partition)
				for _, messages := range [][]delivery{second, first} {
					if len(messages) > 0 {
						report(messages)
					}
				}
			})
		}
		consumers.Wait()
		require.Empty(in.t, tr.failures)
		return completed >= len(want)
	})
	require.Equal(in.t, want, got, "deliveries of each message")
	require.Empty(in.t, in.query(`SELECT m::text `+openMessages, queue))
}

// ack returns an item that all three routes for acks accept.
func (m delivery) ack(status string) map[string]any {
	return map[string]any{
		"type": "ack", "consumerGroup": "app", "status": status,
		"transactionId": m.TransactionID, "partitionId": m.PartitionID, "leaseId": m.LeaseID,
	}
}

func (tr *traffic) popFrom(path, queue, partition string) []delivery {
	var popped struct{ Messages []delivery }
	path = strings.Replace(fmt.Sprintf(path, queue), "{partition}", partition, 1)
	tr.call("GET", path+"consumerGroup=app&subscriptionMode=all&batch=3", "", &popped)
	return popped.Messages
}

// requireSuccess records a failure if a response reports one for any of its items.
func (tr *traffic) requireSuccess(path string, body map[string]any) {
	var response json.RawMessage
	if tr.call("POST", path, toJSON(body), &response) && strings.Contains(string(response), `"success":false`) {
		tr.locked(func() { tr.failures = append(tr.failures, path+" "+string(response)) })
	}
}

func toJSON(value any) string {
	text, _ := json.Marshal(value) // the tests pass only maps of strings and numbers
	return string(text)
}

// requireStaleAcksFail checks that a transaction commits its effects only for a message that its consumer holds.
func (in *installation) requireStaleAcksFail() {
	queue, tr := in.newUnorderedQueue(), &traffic{installation: in}
	in.pushValues(queue, "a", "only")
	popped := tr.popFrom(popShapes["plain"], queue, "")
	require.Len(in.t, popped, 1)
	commit := func(m delivery) string {
		effect := map[string]any{"type": "push", "queue": queue + "-effects", "payload": m.Data}
		return in.request("POST", "/transaction", toJSON(map[string]any{"operations": []any{effect, m.ack("completed")}}))
	}
	withoutLease := popped[0]
	withoutLease.LeaseID = ""
	require.Regexp(in.t, `"success":false.*"error":"[^"]*lease`, in.request("POST", "/ack", toJSON(withoutLease.ack("completed"))))
	require.Contains(in.t, commit(withoutLease), `"reason":"ack_rejected"`)
	require.Contains(in.t, commit(popped[0]), `"success":true`)
	require.Contains(in.t, commit(popped[0]), `"reason":"ack_rejected"`, "a repeated transaction")
	require.Contains(in.t, in.request("POST", "/ack", toJSON(popped[0].ack("completed"))), `"noop":true`)
	require.Equal(in.t, []string{`"only"`}, in.pop(queue+"-effects"))
}

package regenttest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"strings"
	"testing"
	"time"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

// maxShown is the number of messages or partitions that a failure lists.
const maxShown = 20

// maxArrivalWait is how long Pushed waits for the jobs of committed transactions to enter the log.
const maxArrivalWait = 30 * time.Second

// StoredMessage is a message in a queue, with its decoded payload.
type StoredMessage[T any] struct {
	Value     T
	Partition string
	rest.FetchedRecord
	// Headers is nil if the message has none.
	Headers regent.Headers
}

// Pushed returns all stored messages of a queue, consumed or not, by partition name and then in order. No group is
// affected. A queue that does not exist has none, and timers count once they have fired.
func Pushed[T any](t testing.TB, c *regent.Client, queue string) (messages []StoredMessage[T]) {
	t.Helper()
	ctx := context.WithoutCancel(t.Context()) // which is canceled before the test's cleanup functions
	partitions, err := settledPartitions(ctx, c, queue)
	if err != nil {
		t.Fatalf("list the partitions of queue %q: %v", queue, err)
	}
	for _, p := range partitions {
		records, err := read(ctx, c, queue, p.Partition)
		if err != nil {
			t.Fatalf("read partition %q of queue %q: %v", p.Partition, queue, err)
		}
		for _, r := range records {
			m := StoredMessage[T]{Partition: p.Partition, FetchedRecord: r}
			if r.Headers != nil {
				m.Headers = *r.Headers
			}
			if err := json.Unmarshal(r.Payload, &m.Value); err != nil {
				t.Fatalf("decode message %s of queue %q: %v", r.Payload, queue, err)
			}
			messages = append(messages, m)
		}
	}
	return messages
}

// RequirePushed returns the first stored message whose JSON equals that of value, or ends the test. An empty partition
// matches any.
func RequirePushed[T any](t testing.TB, c *regent.Client, queue string, value T, partition string) StoredMessage[T] {
	t.Helper()
	expected, err := json.Marshal(value)
	if err != nil {
		t.Fatalf("encode the expected value: %v", err)
	}
	messages := Pushed[json.RawMessage](t, c, queue)
	for _, m := range messages {
		if (partition == "" || partition == m.Partition) && reflect.DeepEqual(parse(m.Value), parse(expected)) {
			return StoredMessage[T]{value, m.Partition, m.FetchedRecord, m.Headers}
		}
	}
	if partition != "" {
		expected = fmt.Appendf(expected, " in partition %q", partition)
	}
	t.Fatalf("queue %q has no message %s; it has %s", queue, expected, listing(messages))
	return StoredMessage[T]{}
}

// RequireNotPushed ends the test if the queue has any message.
func RequireNotPushed(t testing.TB, c *regent.Client, queue string) {
	t.Helper()
	if messages := Pushed[json.RawMessage](t, c, queue); len(messages) > 0 {
		t.Fatalf("queue %q should have no messages; it has %s", queue, listing(messages))
	}
}

// parse decodes valid JSON. Numbers stay text, because a float64 would make different large integers equal.
func parse(text []byte) (value any) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	_ = decoder.Decode(&value)
	return value
}

func listing(messages []StoredMessage[json.RawMessage]) string {
	if len(messages) == 0 {
		return "none"
	}
	lines := make([]string, len(messages))
	for i, m := range messages {
		lines[i] = fmt.Sprintf("%s in partition %q", m.Value, m.Partition)
	}
	return fmt.Sprintf("%d:%s", len(messages), indent(lines))
}

func indent(lines []string) string {
	if len(lines) > maxShown {
		lines = append(lines[:maxShown:maxShown], fmt.Sprintf("and %d more", len(lines)-maxShown))
	}
	return strings.Join(append([]string{""}, lines...), "\n  ")
}

// depth returns a group's backlog in every partition of a queue, which need not exist, and the number of jobs that are
// committed but not yet in a partition.
func depth(ctx context.Context, c *regent.Client, queue, group string) (partitions []rest.PartitionDepth, arrivals int64, err error) {
	r, err := c.GetQueueDepthWithResponse(ctx, queue, &rest.GetQueueDepthParams{Group: &group})
	if err != nil || r.JSON404 != nil {
		return nil, 0, err
	}
	if r.StatusCode() != http.StatusOK {
		return nil, 0, regent.Check(r.HTTPResponse, r.Body)
	}
	if approximate := r.JSON200.Approximate; approximate == nil || !*approximate {
		arrivals = r.JSON200.Pending
		for _, p := range r.JSON200.Partitions {
			arrivals -= p.Pending
		}
	}
	return r.JSON200.Partitions, arrivals, nil
}

// settledPartitions returns the partitions of a queue once the server has moved all its arrivals into them.
func settledPartitions(ctx context.Context, c *regent.Client, queue string) ([]rest.PartitionDepth, error) {
	for deadline := time.Now().Add(maxArrivalWait); ; time.Sleep(pollInterval) {
		partitions, arrivals, err := depth(ctx, c, queue, queueMode)
		if err != nil || arrivals == 0 {
			return partitions, err
		}
		if time.Now().After(deadline) {
			return nil, fmt.Errorf("%d jobs are not in a partition after %v", arrivals, maxArrivalWait)
		}
	}
}

func read(ctx context.Context, c *regent.Client, queue, partition string) (records []rest.FetchedRecord, err error) {
	for offset := int64(0); ; {
		r, err := c.FetchWithResponse(ctx, rest.FetchRequest{Entries: []rest.FetchEntry{{Queue: queue, Partition: &partition, Offset: offset}}})
		if err == nil {
			err = regent.Check(r.HTTPResponse, r.Body)
		}
		if err != nil {
			return nil, err
		}
		switch page := r.JSON200.Entries[0]; {
		case page.LogStartOffset > offset:
			offset = page.LogStartOffset
		case page.Error != nil:
			return nil, fmt.Errorf("the server reports %s", *page.Error)
		case len(page.Records) == 0:
			return records, nil
		default:
			records, offset = append(records, page.Records...), page.Records[len(page.Records)-1].Offset+1
		}
	}
}

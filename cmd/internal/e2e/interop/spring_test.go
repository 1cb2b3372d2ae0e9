package interop

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	regent "regent.local/regent/api/sdk/go"
)

// springRoutes has, for each topic of SpringListeners, the topics on which its listeners must receive a record that
// always fails. Spring's defaults are ten attempts in place, or three with retry topics.
var springRoutes = map[string][]string{
	"invoices": append(slices.Repeat([]string{"invoices"}, 10), "invoices-dlt"),
	"parcels":  {"parcels", "parcels-retry-500", "parcels-retry-1000", "parcels-dlt"},
}

// springFailures gives the size of the error message of each record that fails, by its key.
var springFailures = map[string]int{"3": 9_000, "4": 70_000, "11": 250_000}

var springHeaders = []kgo.RecordHeader{{Key: "trace", Value: []byte{0, 0xff}}, {Key: "trace", Value: []byte("again")}, {Key: "none"}}

// testSpring has Spring Kafka retry records and publish them as dead letters, with their stack traces in headers.
func testSpring(t *testing.T, r *installation) {
	app := start(t, nil, append(compile(t, "SpringListeners"), r.open)...)
	// Each topic has a group of the same name, which starts at the end of the log and commits that position at once.
	caughtUp := func() {
		t.Helper()
		for _, route := range springRoutes {
			for _, topic := range route {
				app.await("the group "+topic, func() bool { return r.hasReadAll(t, topic, topic) })
			}
		}
	}
	caughtUp()

	producer := r.newClient(t, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	want, lines := map[string][]string{}, 4*len(springFailures) // each failure is sent to four other topics
	for topic, route := range springRoutes {
		var records []*kgo.Record
		for i := range 40 {
			key, value, visits := fmt.Sprint(i), "good", route[:1]
			if size, fails := springFailures[key]; fails {
				value, visits = fmt.Sprint("bad-", size), route
			}
			want[topic+key+" "+value], lines = visits, lines+len(visits)
			records = append(records, &kgo.Record{
				Topic: topic, Partition: int32(i % 2), Key: []byte(topic + key), Value: []byte(value), Headers: springHeaders,
			})
		}
		require.NoError(t, producer.ProduceSync(t.Context(), records...).FirstErr())
	}
	caughtUp()
	app.await("the program's output", func() bool { return strings.Count(app.out.String(), "\n") >= lines })

	got, out := map[string][]string{}, app.out.String()
	for line := range strings.Lines(out) {
		if event, received := strings.CutPrefix(line, "received "); received {
			fields := strings.Fields(event)
			topic, record := fields[0], fields[1]+" "+fields[2]
			if got[record] = append(got[record], topic); springRoutes[topic] == nil {
				require.Contains(t, out, "sent "+event, "a listener receives the headers that Spring has sent")
			}
		}
	}
	require.Equal(t, want, got)
	for topic := range springRoutes {
		checkSpringDeadLetters(t, r, topic)
	}
}

// checkSpringDeadLetters reads the dead letters of a topic as a Kafka consumer, and then with a worker.
func checkSpringDeadLetters(t *testing.T, r *installation, topic string) {
	want := map[string]string{}
	for _, record := range slices.Concat(r.topicRecords(t, topic+"-dlt")...) {
		require.Equal(t, springHeaders, record.Headers[:len(springHeaders)])
		i := slices.IndexFunc(record.Headers, func(h kgo.RecordHeader) bool { return strings.HasSuffix(h.Key, "exception-stacktrace") })
		require.NotEqual(t, -1, i, "the header with the stack trace")
		size := springFailures[strings.TrimPrefix(string(record.Key), topic)]
		require.True(t, strings.Contains(string(record.Headers[i].Value), "IllegalStateException: "+strings.Repeat("x", size)+"\n"))
		want[string(record.Key)] = string(record.Value)
	}
	require.Len(t, want, len(springFailures))

	native, err := regent.New(r.url)
	require.NoError(t, err)
	working, stop := context.WithTimeout(t.Context(), patience)
	defer stop()
	got := map[string]string{}
	require.NoError(t, regent.Consume(working, native, topic+"-dlt", regent.Consumer{Group: "worker"},
		func(_ context.Context, m regent.Message[json.RawMessage]) error {
			value, err := regent.ValueBytes(m)
			if got[*m.Key] = string(value); len(got) == len(want) {
				stop()
			}
			return err
		}))
	require.Equal(t, want, got, "what a worker has handled")
}

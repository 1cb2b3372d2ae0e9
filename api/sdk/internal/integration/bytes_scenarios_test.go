package integration

import (
	"context"
	"log/slog"
	"net"
	"slices"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"regent.local/regent/db"
	"regent.local/regent/workers"
)

// bytesScenarios are about the values and keys that applications exchange with Kafka clients.
var bytesScenarios = []scenario{
	{name: "bytes pass unchanged from a Kafka producer through a handler to a Kafka consumer", run: func(f *fixture) {
		paths := []string{"push", "batcher", "transaction", "database", "timer"}
		for _, queue := range append(paths, "q") {
			f.query(`SELECT queen.configure_queue_v1($1, '{"numberedPartitions":1}')::text`, queue)
		}
		f.Cleanup(workers.Start(f.Context(), workers.Timers(db.New(f.db.Pool), workers.TimerConfig{Every: 100 * time.Millisecond}, nil, slog.Default())))
		kafka := f.kafkaClient(kgo.DefaultProduceTopic("q"), kgo.ConsumeTopics(paths...))
		keys := [][]byte{nil, {}, []byte("é"), {0, 0xff}, []byte("sha256:a")}
		values := [][]byte{nil, {}}
		for _, value := range []string{
			"\x00\x00\x00\x00\x07Avro", "\xff\xfe", "\xed\xa0\x80", "\ufeff<é>\x01\ufffd😀\n", "abcd", "null", " 1", "true\r\n", `"\u0061\\"`,
			"\t{\"data\": [1.0, 12345678901234567890, \"},é\\\"\"], \"data\":{}}\n",
		} {
			values = append(values, []byte(value))
		}
		var records []*kgo.Record
		var handled, shown []string
		for i, value := range values {
			key := keys[i%len(keys)]
			records = append(records, &kgo.Record{Key: key, Value: value, Headers: []kgo.RecordHeader{{Key: "data", Value: []byte(`"data":`)}}})
			if i%3 == 0 {
				records[i].Headers = append(records[i].Headers, kgo.RecordHeader{Key: "binary", Value: []byte{0xff}})
			}
			handled, shown = append(handled, showBytes(key)+" "+showBytes(value), showBytes(value)), append(shown, showBytes(value))
		}
		ctx, cancel := context.WithTimeout(f.Context(), 3*waitLimit)
		defer cancel()
		require.NoError(f, kafka.ProduceSync(ctx, records...).FirstErr())
		require.Equal(f, shown, f.runProgram("streamBytes"))
		require.NoError(f, kafka.ProduceSync(ctx, &kgo.Record{Key: []byte("end")}).FirstErr())
		require.Equal(f, handled, f.runProgram("relayBytes"))
		require.Equal(f, []string{`{"data": "\"data\":"}`}, f.query(`SELECT string_agg(DISTINCT headers::jsonb::text, ' ') FROM queen.pop_v2('derived', 100)`),
			"the headers that stand for a record's value, key, headers and time are not passed on")

		consumed := map[string][]string{}
		for n := 0; n < len(paths)*len(values); {
			fetches := kafka.PollFetches(ctx)
			require.NoError(f, fetches.Err())
			for _, r := range fetches.Records() {
				n, consumed[r.Topic] = n+1, append(consumed[r.Topic], showBytes(r.Value))
				require.Equal(f, []kgo.RecordHeader{{Key: "a", Value: []byte("b")}}, r.Headers)
				require.True(f, r.Topic == "timer" || string(r.Key) == "k")
			}
		}
		for _, path := range paths {
			require.ElementsMatch(f, shown, consumed[path], path)
		}
	}},
	{name: "bytes that are malformed or unknown cause an error", run: func(f *fixture) {
		f.configure(`{"retryLimit":0}`)
		cases := [][3]string{
			{`"a"`, `{"regent-encoding":"hex"}`, "regent-encoding cannot be applied: it must be text or base64"},
			{`{}`, `{"regent-encoding":"text"}`, "regent-encoding cannot be applied: the payload is not a string"},
			{`null`, `{"regent-encoding":"base64"}`, "regent-encoding cannot be applied: the payload is not a string"},
			{`"YQ"`, `{"regent-encoding":"base64"}`, "regent-encoding cannot be applied: the payload is not base64"},
			{`"Y=Q="`, `{"regent-encoding":"base64"}`, "regent-encoding cannot be applied: the payload is not base64"},
			{`null`, `{"regent-kafka-key":"a-b_"}`, "regent-kafka-key cannot be applied: it is not base64"},
			{` 1.0`, `{}`, "known only in a message delivered from a Kafka producer"},
		}
		// PostgreSQL's encode breaks the lines of base64.
		for _, c := range append(slices.Clone(cases), [3]string{`"/w\n=="`, `{"regent-encoding":"base64"}`}) {
			f.query(`SELECT status FROM queen.push_v2('q', $1::text::json, p_headers => $2::text::jsonb)`, c[0], c[1])
		}
		f.query(`SELECT status FROM queen.push_v1('q', '1', p_key => 'end')`)
		require.Equal(f, []string{"null xff", "xff"}, f.runProgram("relayBytes"))
		letters := f.deadLetters()
		require.Len(f, letters, len(cases))
		for i, c := range cases {
			require.Contains(f, letters[i], c[2])
		}
	}},
}

// kafkaClient returns a client of another server on the fixture's database.
func (f *fixture) kafkaClient(options ...kgo.Opt) *kgo.Client {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(f, err)
	served := make(chan error, 1)
	f.Cleanup(func() { require.NoError(f, <-served) })
	server := startKeptServer(f.T, f.db)
	go func() { served <- server.ServeKafka(listener) }()
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(listener.Addr().String()))...)
	require.NoError(f, err)
	f.Cleanup(client.Close)
	return client
}

package integration

import (
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/apitest"
)

func unusualRecords() (records []*kgo.Record) {
	texts := [][]byte{
		nil, {}, []byte("null"), []byte(" null\n"), []byte(`{"a": 1,  "a": 2.50}`), []byte(" [1]\t"), []byte(`"\u0000"`), []byte(`"\ud800"`),
		[]byte("plain é text"), []byte("line\nbreak"), {0}, {0xff, 0xfe}, []byte("sha256:abc"), []byte(strings.Repeat("k", 1025)),
		[]byte(`{"encrypted":"a","iv":"b","authTag":"c","kid":"d"}`),
	}
	names := []string{"a", "b", "", "tab\t", "\xff", "regent-encoding", "regent-timestamp", "regent-kafka-key", "regent-kafka-headers"}
	random := rand.New(rand.NewPCG(1, 2))
	for i := range len(texts) * len(texts) {
		r := &kgo.Record{Key: texts[i/len(texts)], Value: texts[i%len(texts)], Timestamp: time.UnixMilli(random.Int64N(2e12))}
		for range random.IntN(4) {
			r.Headers = append(r.Headers, kgo.RecordHeader{Key: names[random.IntN(1+random.IntN(len(names)))], Value: texts[random.IntN(len(texts))]})
		}
		records = append(records, r)
	}
	return append(records, &kgo.Record{Value: []byte(strings.Repeat("[", 9999) + strings.Repeat("]", 9999)), Timestamp: time.UnixMilli(1)})
}

func TestEveryRecordReturnsByteForByte(t *testing.T) {
	t.Parallel()
	b := newBroker(t, apitest.WithKeys(apitest.KeyA, ""))
	for name, codec := range map[string]kgo.CompressionCodec{
		"none": kgo.NoCompression(), "gzip": kgo.GzipCompression(), "snappy": kgo.SnappyCompression(), "lz4": kgo.Lz4Compression(),
		"zstd": kgo.ZstdCompression(), "encrypted": kgo.NoCompression(),
	} {
		b.createTopic(name, 1)
		b.Exec(`SELECT queen.configure_queue_v1($1, jsonb_build_object('encryptionEnabled', $1 = 'encrypted'))`, name)
		client := b.client(kgo.DefaultProduceTopic(name), kgo.ConsumeTopics(name), kgo.ProducerBatchCompression(codec))
		sent := unusualRecords()
		require.NoError(t, client.ProduceSync(b.ctx(), sent...).FirstErr())
		for i, got := range b.poll(client, len(sent)) {
			want := sent[i]
			require.Equal(t, []any{int64(i), want.Key, want.Value, want.Timestamp.UnixMilli(), len(want.Headers)},
				[]any{got.Offset, got.Key, got.Value, got.Timestamp.UnixMilli(), len(got.Headers)}, "%s, record %d", name, i)
			for k := range want.Headers {
				require.Equal(t, want.Headers[k], got.Headers[k], "%s, record %d", name, i)
			}
		}
		require.Len(t, b.Pop(name, "batch=1000").Messages, len(sent), "workers can read them too")
	}
	require.NotContains(t, strings.Join(b.StoredByPartition("encrypted"), ""), "plain ") // base64 has no spaces
	require.Zero(t, b.QueryInt(`SELECT count(*) FROM queen.verify_v1()`))
}

func TestHeadersAndKeysAreLimitedOnlyByTheBatch(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 1)
	header := func(name, value string) kgo.RecordHeader { return kgo.RecordHeader{Key: name, Value: []byte(value)} }
	numbered := func(n int) (headers []kgo.RecordHeader) {
		for i := range n {
			headers = append(headers, header(fmt.Sprint("h", i), "v"))
		}
		return headers
	}
	sent := []*kgo.Record{
		// Spring Kafka's dead letters have a stack trace and binary numbers.
		{Headers: []kgo.RecordHeader{header("trace", strings.Repeat("at Main\n", 1200)), header("partition", "\x00\x00\x00\x01")}},
		{Headers: []kgo.RecordHeader{header("trace", strings.Repeat("x", 500_000))}},
		{Headers: []kgo.RecordHeader{header(strings.Repeat("n", 20_000), "v")}},
		{Headers: numbered(127)}, {Headers: numbered(128)}, {Headers: numbered(5000)},
		{Key: make([]byte, 500_000)},
	}
	for _, r := range sent {
		r.Value, r.Headers = []byte("text"), append(r.Headers, header("h", "last"))
	}
	client := b.client(kgo.DefaultProduceTopic("t"), kgo.ConsumeTopics("t"))
	require.NoError(t, client.ProduceSync(b.ctx(), sent...).FirstErr())
	for i, got := range b.poll(client, len(sent)) {
		require.Equal(t, []any{sent[i].Key, sent[i].Value, sent[i].Headers}, []any{got.Key, got.Value, got.Headers}, "record %d", i)
	}
	popped := b.Pop("t", "batch=100").Messages
	require.Len(t, popped, len(sent))
	require.Equal(t, "last", (*popped[1].Headers)["h"], "a worker sees the headers that fit")

	b.DeadLetterNext("t", "g", "failed")
	b.Exec(`SELECT queen.replay_dead_letter_v1(id, p_only_group => false) FROM queen.log_dlq`)
	require.Subset(t, b.poll(client, 1)[0].Headers, sent[0].Headers, "a redrive keeps them")
	require.Zero(t, b.QueryInt(`SELECT count(*) FROM queen.verify_v1()`))
}

//test:quick
func TestKafkaAndNativeProducersAgree(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 7)
	client := b.client(kgo.DefaultProduceTopic("t"), kgo.ConsumeTopics("t"))
	const keys = 20
	for i := range keys {
		key := fmt.Sprint("customer é", strings.Repeat("x", i))
		record := &kgo.Record{Key: []byte(key), Value: []byte(`{"from": "kafka"}`), Headers: []kgo.RecordHeader{{Key: "h", Value: []byte("v")}}}
		require.NoError(t, client.ProduceSync(b.ctx(), record).FirstErr())
		b.Exec(`SELECT queen.push_v2('t', '{"from": "sql"}', p_key => $1, p_headers => '{"h": "v"}')`, key)
		b.Push(fmt.Sprintf(`{"items":[{"queue":"t","key":%q,"payload":{"from": "http"},"headers":{"h":"v"}}]}`, key))
	}
	byKey, partitions := map[string][]string{}, map[string]int32{}
	for _, r := range b.poll(client, 3*keys) {
		if key := string(r.Key); byKey[key] == nil {
			partitions[key] = r.Partition
		}
		byKey[string(r.Key)] = append(byKey[string(r.Key)], string(r.Value))
		require.Equal(t, partitions[string(r.Key)], r.Partition)
		require.Equal(t, []kgo.RecordHeader{{Key: "h", Value: []byte("v")}}, r.Headers)
		require.WithinDuration(t, time.Now(), r.Timestamp, time.Hour)
	}
	for _, got := range byKey {
		require.Equal(t, []string{`{"from": "kafka"}`, `{"from": "sql"}`, `{"from": "http"}`}, got)
	}
	require.Equal(t, keys, b.QueryInt(`SELECT count(*) FROM queen.pop_v2('t', 100, 'g', p_max_partitions => 0) m
		WHERE m.payload ->> 'from' = 'kafka' AND m.headers ->> 'h' = 'v' AND m.key LIKE 'customer%'`))

	const warnings = `SELECT count(*) FROM queen.doctor_v1() WHERE check_name = 'topic keys'`
	require.Zero(t, b.QueryInt(warnings))
	elsewhere := &kgo.Record{Topic: "t", Key: []byte("customer é"), Partition: (partitions["customer é"] + 1) % 7}
	require.NoError(t, b.client(kgo.RecordPartitioner(kgo.ManualPartitioner())).ProduceSync(b.ctx(), elsewhere).FirstErr())
	require.Equal(t, 1, b.QueryInt(warnings))
}

func (s socket) newProducerID() int64 {
	s.t.Helper()
	response := ask[*kmsg.InitProducerIDResponse](s, &kmsg.InitProducerIDRequest{Version: 4})
	require.Zero(s.t, response.ErrorCode)
	return response.ProducerID
}

//test:quick
func TestSequencesStoreEachBatchOnceAndInOrder(t *testing.T) {
	t.Parallel()
	one := newBroker(t)
	one.createTopic("t", 1)
	sockets := []socket{one.dial(), listen(apitest.NewServerOn(t, one.DB), "127.0.0.1:0").dial()}
	id, forgotten := sockets[0].newProducerID(), int64(12)
	require.NotEqual(t, id, sockets[1].newProducerID())
	outOfOrder := produced{"OUT_OF_ORDER_SEQUENCE_NUMBER", -1}
	for i, c := range []struct {
		producer
		count int
		want  produced
	}{
		{producer{id, 0, 2}, 1, outOfOrder}, // it has overtaken the first batch
		{producer{id, 0, 0}, 2, produced{"", 0}},
		{producer{id, 0, 0}, 2, produced{"", 0}},
		{producer{id, 0, 0}, 1, outOfOrder},
		{producer{id, 0, 3}, 1, outOfOrder},
		{producer{id, 0, 2}, 1, produced{"", 2}},
		{producer{id, 0, 3}, 1, produced{"", 3}},
		{producer{id, 0, 4}, 1, produced{"", 4}},
		{producer{id, 0, 5}, 1, produced{"", 5}},
		{producer{id, 0, 0}, 2, produced{"", 0}},
		{producer{id, 0, 6}, 1, produced{"", 6}},
		{producer{id, 0, 0}, 2, outOfOrder}, // no longer one of the last five
		{producer{id, 1, 7}, 1, outOfOrder},
		{producer{id, 1, 0}, 1, produced{"", 7}},
		{producer{id, 1, 6}, 1, outOfOrder},
		{producer{id, 0, 7}, 1, produced{"INVALID_PRODUCER_EPOCH", -1}},
		{producer{forgotten, 3, math.MaxInt32 - 1}, 3, produced{"", 8}},
		{producer{forgotten, 3, 1}, 1, produced{"", 11}},
		{producer{forgotten, 3, math.MaxInt32 - 1}, 3, produced{"", 8}},
		{notIdempotent, 1, produced{"", 12}},
		{notIdempotent, 1, produced{"", 13}},
	} {
		require.Equal(t, c.want, sockets[i%2].produce("t", c.producer, strings.Split(strings.Repeat("1", c.count), "")...), "batch %d", i)
	}
	require.Equal(t, 14, one.StoredCount())

	one.Exec(`UPDATE queen.kafka_producers SET check_at = now() - interval '1 s',
		used_at = CASE producer_id WHEN $1 THEN now() - interval '25 hours' ELSE used_at END`, forgotten)
	one.Exec(`CALL queen.run_maintenance_v1()`)
	require.Equal(t, 1, one.QueryInt(`SELECT count(*) FROM queen.kafka_producers`))
	require.Equal(t, produced{"", 7}, sockets[0].produce("t", producer{id, 1, 0}, "1"))
}

// The requests wait behind a lock, so that they share a call. Each must get its own result and its own messages.
func TestPipelinedBatchesShareACommit(t *testing.T) {
	t.Parallel()
	b := newBroker(t, apitest.WithLongLockWait)
	b.createTopic("t", 2)
	b.Exec(`UPDATE queen.queues SET kafka_settings = '{"max.message.bytes": "200"}'`)
	s := b.dial()
	id := s.newProducerID()
	release := b.LockPartition("t", "Default-0")
	requests := []kmsg.Request{
		produceRequest("t", 0, encodeBatch(producer{id, 0, 0}, "1")),
		produceRequest("t", 0, encodeBatch(producer{id, 0, 1}, "2", "3")),
		produceRequest("t", 0, encodeBatch(producer{id, 0, 1}, "2", "3")),
		produceRequest("t", 0, encodeBatch(notIdempotent, strings.Repeat("9", 200))),
		produceRequest("t", 0, encodeBatch(producer{id, 0, 9}, "9")),
		produceRequest("t", 2, encodeBatch(notIdempotent, "9")),
		produceRequest("t", 0, encodeBatch(producer{id, 0, 3}, "4")),
		produceRequest("t", 1, encodeBatch(notIdempotent, "5")),
	}
	s.send(requests...)
	b.Await("the other partition is not held up", func() bool { return b.StoredCount() == 1 })
	release()
	var got []produced
	for _, request := range requests {
		got = append(got, resultOf(s.receive(request)))
	}
	require.Equal(t, []produced{
		{"", 1}, {"", 2}, {"", 2}, {"MESSAGE_TOO_LARGE", -1}, {"OUT_OF_ORDER_SEQUENCE_NUMBER", -1}, {"UNKNOWN_TOPIC_OR_PARTITION", -1}, {"", 4}, {"", 0},
	}, got)
	partition, _ := fetched(ask[*kmsg.FetchResponse](s, fetchRequest("t", 0)), 0, 0)
	require.Equal(t, []string{`"held"`, "1", "2", "3", "4"}, values(partition.Records))
	require.LessOrEqual(t, b.QueryInt(`SELECT count(*) FROM queen.log_segments`), 4)
}

func TestAnIdempotentProducerSurvivesLostResponses(t *testing.T) {
	t.Parallel()
	ts, faults := apitest.NewFaultyServer(t)
	b := listen(ts, "127.0.0.1:0")
	b.createTopic("t", 1)
	client := b.client(kgo.DefaultProduceTopic("t"), kgo.ConsumeTopics("t"))
	var want []string
	dropped := make(chan bool, 6)
	for i := range cap(dropped) {
		faults.DropNext([]apitest.Transfer{apitest.CallResponse, apitest.CallRequest}[i%2], func() { dropped <- true })
		want = append(want, fmt.Sprint(i))
		require.NoError(t, client.ProduceSync(b.ctx(), kgo.StringRecord(want[i])).FirstErr())
		<-dropped
	}
	require.Equal(t, want, values(b.poll(client, len(want))))
	require.Equal(t, len(want), b.StoredCount())
}

func TestProduceRefusalsNameTheRemedy(t *testing.T) {
	t.Parallel()
	var log apitest.LogBuffer
	b := listen(apitest.NewLoggingServer(t, &log, slog.LevelWarn), "127.0.0.1:0")
	b.createTopic("t", 1)
	b.createTopic("secret", 1)
	b.Exec(`SELECT queen.push_v1('named', '1', 'customer'), queen.configure_queue_v1('secret', '{"encryptionEnabled": true}')`)
	for topic, want := range map[string][2]string{
		"named":   {"INVALID_TOPIC_EXCEPTION", "feedQueue"},
		"missing": {"UNKNOWN_TOPIC_OR_PARTITION", "does not exist"},
		"nul\x00": {"UNKNOWN_TOPIC_OR_PARTITION", "does not exist"},
		"secret":  {"REQUEST_TIMED_OUT", "QUEEN_ENCRYPTION_KEY"},
	} {
		require.Equal(t, produced{want[0], -1}, b.dial().produce(topic, notIdempotent, "1"))
		require.Contains(t, log.String(), want[1])
	}
	b.SetPaused(apitest.PushSwitch, true)
	require.Equal(t, produced{"REQUEST_TIMED_OUT", -1}, b.dial().produce("t", notIdempotent, "1"))
	require.Equal(t, 1, b.StoredCount())
	require.Contains(t, string(b.Get("/metrics/prometheus").Body), `queen_kafka_errors_total{code="INVALID_TOPIC_EXCEPTION"} 1`)
}

func TestWithoutAcksOnlyAFailureIsVisible(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 1)
	unacknowledged := func(topic string) kmsg.Request {
		request := produceRequest(topic, 0, encodeBatch(notIdempotent, "1"))
		request.Acks = 0
		return request
	}
	s := b.dial()
	s.send(unacknowledged("t"))
	require.Equal(t, produced{"", 1}, s.produce("t", notIdempotent, "2"))
	s.send(unacknowledged("missing"))
	require.Nil(t, s.receive(fetchRequest("t", 0)))

	s = b.dial()
	s.send(unacknowledged("t"))
	require.NoError(t, s.Close())
	b.Await("a producer may leave at once", func() bool { return b.StoredCount() == 3 })
}

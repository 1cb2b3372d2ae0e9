package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/db/dbtest"
)

func TestNativeMessagesBecomeRecords(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 1)
	for _, c := range []struct {
		payload, headers string
		value            []byte
		ordinary         int
	}{
		{`null`, `{}`, nil, 0},
		{`"text"`, `{"a": "1", "b": "\"\n"}`, []byte(`"text"`), 2},
		{`"text"`, `{"regent-encoding": "text"}`, []byte(`text`), 0},
		{`"AP8="`, `{"regent-encoding": "base64"}`, []byte{0, 0xff}, 0},
		{`""`, `{"regent-encoding": "base64"}`, []byte{}, 0},
		{`"not base64"`, `{"regent-encoding": "base64"}`, []byte(`"not base64"`), 1},
		{`{}`, `{"regent-encoding": "text"}`, []byte(`{}`), 1},
		{`"text"`, `{"regent-encoding": "other", "regent-timestamp": "soon", "regent-kafka-key": "?", "regent-kafka-headers": "Ag=="}`, []byte(`"text"`), 4},
	} {
		offset := int64(b.QueryInt(`SELECT "offset" FROM queen.push_v2('t', $1::text::json, p_headers => $2::text::jsonb)`, c.payload, c.headers))
		partition, _ := fetched(ask[*kmsg.FetchResponse](b.dial(), fetchRequest("t", offset)), 0, offset)
		require.Len(t, partition.Records, 1)
		r := partition.Records[0]
		require.Equal(t, []any{c.value, []byte(nil), c.ordinary}, []any{r.Value, r.Key, len(r.Headers)}, "%+v", c)
	}
}

func TestAWaitingFetchIsWokenByEveryKindOfPush(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	other := listen(apitest.NewServerOn(t, b.DB), "127.0.0.1:0")
	b.createTopic("t", 2)
	s := b.dial()
	for offset, push := range []func(){
		func() { b.Exec(`SELECT queen.push_v1('t', '0', 'Default-0')`) },
		func() { b.PushOne("t", "Default-0", "1") },
		func() { b.dial().mustProduce("t", "2") },
		func() { other.dial().mustProduce("t", "3") },
	} {
		request := fetchRequest("t", int64(offset), 0)
		request.MaxWaitMillis = 10_000
		s.send(request)
		time.Sleep(min(dbtest.Scaled(50*time.Millisecond), 2*time.Second)) // the fetch reads, and begins to wait
		push()
		partition, _ := fetched(s.receive(request), 0, int64(offset))
		require.Equal(t, []string{fmt.Sprint(offset)}, values(partition.Records))
	}

	request := fetchRequest("t", 3, 0)
	request.MaxWaitMillis, request.MinBytes = 10_000, 1000
	s.send(request)
	b.PushOne("t", "Default-0", "4")
	b.PushOne("t", "Default-1", `"`+strings.Repeat("x", 1000)+`"`)
	response := s.receive(request)
	first, _ := fetched(response, 0, 3)
	second, _ := fetched(response, 1, 0)
	require.Equal(t, []string{"3", "4"}, values(first.Records))
	require.Len(t, second.Records, 1)

	request = fetchRequest("t", 5, 1)
	request.MaxWaitMillis = 10_000
	s.send(request)
	b.Exec(`SELECT queen.delete_queue_v1('t')`)
	require.Equal(t, "UNKNOWN_TOPIC_OR_PARTITION", named(s.receive(request).(*kmsg.FetchResponse).Topics[0].Partitions[0].ErrorCode))
}

func TestFetchKeepsItsLimitsButAlwaysMakesProgress(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 3)
	b.Exec(`SELECT queen.push_v1('t', to_json(repeat('x', 1000)), 'Default-' || i % 3) FROM generate_series(0, 14) i`)
	s := b.dial()
	count := func(maxBytes, perPartition int32) (counts []int) {
		request := fetchRequest("t", 0, 0, 0)
		request.MaxBytes = maxBytes
		for i := range request.Topics[0].Partitions {
			request.Topics[0].Partitions[i].PartitionMaxBytes = perPartition
		}
		response := ask[*kmsg.FetchResponse](s, request)
		for i := range 3 {
			partition, _ := fetched(response, i, 0)
			require.EqualValues(t, 5, partition.HighWatermark)
			counts = append(counts, len(partition.Records))
		}
		return counts
	}
	require.Equal(t, []int{2, 2, 2}, count(1<<20, 2500))
	require.ElementsMatch(t, []int{5, 1, 0}, count(7000, 1<<20))
	served := map[string]bool{}
	for len(served) < 3 {
		counts := count(1, 1)
		require.ElementsMatch(t, []int{1, 0, 0}, counts)
		served[fmt.Sprint(counts)] = true
	}
}

func TestFetchPassesOverWhatIsNotForIt(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 1)
	b.Exec(`SELECT queen.configure_queue_v1('t', '{"cleanupPolicy": "compact"}')`)
	b.Exec(`SELECT queen.push_many_v1('t', '{0,1,2,3}', p_keys => '{a,b,a,c}')`)
	b.Exec(`SELECT queen.push_v1('t', '4', p_key => 'c')`)
	b.DeadLetterNext("t", "g", "failed")
	b.Exec(`SELECT queen.push_v1('t', '5', p_key => 'd')`)
	b.Await("the log is compacted", func() bool {
		b.Exec(`SELECT queen.log_compact_step_v1(id) FROM queen.log_partitions`)
		return b.StoredCount() == 4
	})
	b.Exec(`SELECT queen.replay_dead_letter_v1(id, p_only_group => true) FROM queen.log_dlq`)
	s := b.dial()
	for from, want := range [][]string{{"1", "2", "4", "5"}, {"1", "2", "4", "5"}, {"2", "4", "5"}, {"4", "5"}, {"4", "5"}, {"5"}, nil} {
		partition, next := fetched(ask[*kmsg.FetchResponse](s, fetchRequest("t", int64(from))), 0, int64(from))
		require.Equal(t, want, values(partition.Records), "from %d", from)
		for _, r := range partition.Records {
			require.Equal(t, fmt.Sprint(r.Offset), string(r.Value))
		}
		if want == nil {
			require.Equal(t, []int64{7, 7}, []int64{partition.HighWatermark, next})
		}
	}
	for _, from := range []int64{-1, 8} {
		require.Equal(t, "OFFSET_OUT_OF_RANGE", named(ask[*kmsg.FetchResponse](s, fetchRequest("t", from)).Topics[0].Partitions[0].ErrorCode))
	}
}

// requireNoEmptyBatch checks a partition of a response. After an empty batch, kafka-go starts again at offset 1.
func requireNoEmptyBatch(t *testing.T, response *kmsg.FetchResponse, partition int) {
	t.Helper()
	for raw := response.Topics[0].Partitions[partition].RecordBatches; len(raw) > 0; {
		var batch kmsg.RecordBatch
		require.NoError(t, batch.ReadFrom(raw))
		require.Positive(t, batch.NumRecords)
		raw = raw[12+batch.Length:]
	}
}

func TestFetchReachesTheEndWithoutEmptyBatches(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	s := b.dial()
	b.createTopic("redriven", 1)
	b.Exec(`SELECT queen.push_v1('redriven', '0')`)
	b.DeadLetterNext("redriven", "g", "failed")
	b.Exec(`SELECT queen.replay_dead_letter_v1(id, p_only_group => true) FROM queen.log_dlq`)
	b.createTopic("lost", 1)
	b.Exec(`SELECT queen.push_v1('lost', '"lost"')`)
	b.Exec(`UPDATE queen.log_segments SET payloads[1] = NULL WHERE payloads[1] = '"lost"'`)
	b.createTopic("overwritten", 1)
	b.Exec(`SELECT queen.configure_queue_v1('overwritten', '{"cleanupPolicy": "compact"}')`)
	before := b.StoredCount()
	b.Exec(`SELECT queen.push_v1('overwritten', to_json(i), p_key => 'k') FROM generate_series(1, 2100) i`)
	for ctx := b.ctx(); b.StoredCount() > before+1; require.NoError(t, ctx.Err()) {
		b.Exec(`SELECT queen.log_compact_step_v1(p.id) FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id
			WHERE q.name = 'overwritten'`)
	}
	for topic, c := range map[string]struct {
		from, end int64
		want      []string
	}{"redriven": {1, 2, nil}, "lost": {0, 1, nil}, "overwritten": {0, 2100, []string{"2100"}}} {
		response := ask[*kmsg.FetchResponse](s, fetchRequest(topic, c.from))
		if topic != "lost" { // which kafka-go rightly continues at offset 1
			requireNoEmptyBatch(t, response, 0)
		}
		partition, next := fetched(response, 0, c.from)
		require.NoError(t, partition.Err, topic)
		require.Equal(t, c.want, values(partition.Records), topic)
		require.Equal(t, c.end, next, topic)
	}
}

func TestAnOutageDoesNotResetAConsumer(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewServerWithLink(t)
	b := listen(ts, "127.0.0.1:0")
	b.createTopic("t", 1)
	client := b.client(kgo.DefaultProduceTopic("t"), kgo.ConsumeTopics("t"), kgo.FetchMaxWait(50*time.Millisecond))
	require.NoError(t, client.ProduceSync(b.ctx(), kgo.StringRecord("0")).FirstErr())
	require.Equal(t, []string{"0"}, values(b.poll(client, 1)))

	link.SetDown(true)
	s := b.dial()
	require.Equal(t, "REQUEST_TIMED_OUT", b.dial().produce("t", notIdempotent, "9").error)
	require.Equal(t, "NOT_LEADER_FOR_PARTITION", named(ask[*kmsg.FetchResponse](s, fetchRequest("t", 1)).Topics[0].Partitions[0].ErrorCode))
	offsets := ask[*kmsg.ListOffsetsResponse](s, &kmsg.ListOffsetsRequest{Version: 6, Topics: []kmsg.ListOffsetsRequestTopic{
		{Topic: "t", Partitions: []kmsg.ListOffsetsRequestTopicPartition{{Timestamp: -1}}},
	}})
	require.Equal(t, "NOT_LEADER_FOR_PARTITION", named(offsets.Topics[0].Partitions[0].ErrorCode))
	// A list without the topic would look like its deletion, and a closed connection like a mistake in the settings.
	metadata := &kmsg.MetadataRequest{Version: 12}
	s.send(metadata)
	client.Produce(b.ctx(), kgo.StringRecord("1"), nil)
	time.Sleep(min(dbtest.Scaled(300*time.Millisecond), 5*time.Second)) // both requests meet the outage

	link.SetDown(false)
	require.Equal(t, []string{"1"}, values(b.poll(client, 1)))
	listed := s.receive(metadata)
	require.NotNil(t, listed, "the server closed the connection")
	require.Len(t, listed.(*kmsg.MetadataResponse).Topics, 1)
}

// Messages can be lost only by a manual edit. The others must keep their offsets, keys and headers.
func TestFetchStartsAtAnyOffsetAndPassesOverLostMessages(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	s := b.dial()
	for topic, c := range map[string]struct {
		edit string
		want []int64
	}{
		"intact":    {`frames = frames`, []int64{0, 1, 2, 3, 4}},
		"null":      {`payloads[2] = NULL`, []int64{0, 2, 3, 4}},
		"shorter":   {`payloads = payloads[:2]`, []int64{0, 1, 4}},
		"longer":    {`payloads[5] = '9'`, []int64{0, 1, 2, 3, 4}},
		"offsets":   {`offsets = '{0, 3}'`, []int64{4}},
		"compacted": {`frames = 2, offsets = '{0, 2}', payloads = '{0, 2}', keys = '{0, 2}', headers = ARRAY[headers[1], headers[3]]`, []int64{0, 2, 4}},
	} {
		b.createTopic(topic, 1)
		b.Exec(`SELECT queen.push_many_v2($1, array_agg(to_json(i)), p_keys => array_agg(i::text), p_headers => array_agg(jsonb_build_object('h', i::text)))
			FROM generate_series(0, 4) i GROUP BY i / 4 ORDER BY i / 4`, topic)
		b.Exec(`UPDATE queen.log_segments SET `+c.edit+` WHERE base_offset = 0
			AND partition_id = (SELECT p.id FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = $1)`, topic)
		for from := range int64(5) {
			partition, next := fetched(ask[*kmsg.FetchResponse](s, fetchRequest(topic, from)), 0, from)
			var offsets []int64
			for _, r := range partition.Records {
				offsets = append(offsets, r.Offset)
				require.Equal(t, slices.Repeat([]string{fmt.Sprint(r.Offset)}, 3), []string{string(r.Value), string(r.Key), string(r.Headers[0].Value)}, topic)
			}
			skipped, _ := slices.BinarySearch(c.want, from)
			require.Equal(t, c.want[skipped:], offsets, "%s from %d", topic, from)
			require.EqualValues(t, 5, next, topic)
		}
	}
}

func TestFetchByIDNeverReadsAnotherTopicOfTheSameName(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	s := b.dial()
	create := func(value string) [16]byte {
		created, err := b.admin().CreateTopic(b.ctx(), 1, 1, nil, "t")
		require.NoError(t, err)
		s.mustProduce("t", value)
		return created.ID
	}
	fetch := func(version int16, ids ...[16]byte) (got []string) {
		request := fetchRequest("")
		request.Version, request.Topics = version, nil
		for _, id := range ids {
			request.Topics = append(request.Topics, kmsg.FetchRequestTopic{TopicID: id, Partitions: fetchRequest("", 0).Topics[0].Partitions})
		}
		for i, topic := range ask[*kmsg.FetchResponse](s, request).Topics {
			require.Equal(t, ids[i], topic.TopicID)
			partition, _ := fetched(&kmsg.FetchResponse{Topics: []kmsg.FetchResponseTopic{topic}}, 0, 0)
			got = append(got, named(topic.Partitions[0].ErrorCode)+strings.Join(values(partition.Records), ""))
		}
		return got
	}
	const unknown = "UNKNOWN_TOPIC_ID"
	old := create("old")
	for version := int16(13); version <= 17; version++ {
		require.Equal(t, []string{unknown, "old", unknown}, fetch(version, [16]byte{1}, old, [16]byte{}))
	}
	b.Exec(`SELECT queen.delete_queue_v1('t')`)
	require.Equal(t, []string{unknown}, fetch(17, old))
	require.Equal(t, []string{unknown, "new"}, fetch(17, old, create("new")))
}

package interop

import (
	"bytes"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"
)

const podPartitions = 16

// testMemory checks that a server within the memory limit of its pod survives many clients, and any single request.
func testMemory(t *testing.T, r *installation) {
	if runtime.GOOS != "linux" {
		t.Skip("it reads /proc")
	}
	p := startPod(t, r)
	client := p.connect()
	defer client.Close()
	var err error
	p.topics, err = kadm.NewClient(client).CreateTopics(t.Context(), podPartitions, 1, map[string]*string{"max.message.bytes": new("16777216")}, "t", "large")
	require.NoError(t, err)
	p.serveManyClients()
	p.serveLargeBatches()
	p.serveLargeGroup()
	p.serveLongRequests(client)
}

// together runs clients at the same time, and checks the most memory that the server has had so far.
func (p *pod) together(what string, clients int, run func(*kgo.Client) error, options ...kgo.Opt) {
	var all errgroup.Group
	for range clients {
		client := p.connect(options...)
		defer client.Close()
		all.Go(func() error { return run(client) })
	}
	ended := make(chan error, 1)
	go func() { ended <- all.Wait() }()
	p.await(what, func() bool { return len(ended) > 0 })
	p.t.Logf("%d MiB after %s", p.peakMemory(what)>>20, what)
	require.NoError(p.t, <-ended, what)
}

func (p *pod) serveManyClients() {
	value := bytes.Repeat([]byte("x"), 50_000)
	p.together("50 producers", 50, func(client *kgo.Client) error {
		var records []*kgo.Record
		for range 10 * podPartitions {
			records = append(records, &kgo.Record{Topic: "t", Value: value})
		}
		return client.ProduceSync(p.t.Context(), records...).FirstErr()
	}, kgo.RecordPartitioner(kgo.RoundRobinPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression()))

	var all []int32
	for n := range int32(podPartitions) {
		all = append(all, n)
	}
	p.together("200 consumers", 200, func(client *kgo.Client) error { return p.fetchSome(client, "t", all...) })
}

// fetchSome makes one fetch with the default limits of the Java client and librdkafka, which must return records.
func (p *pod) fetchSome(client *kgo.Client, topic string, partitions ...int32) error {
	request := fetch(topic, 0, partitions...)
	request.MaxBytes, request.Topics[0].TopicID = 50<<20, p.topics[topic].ID
	for p.t.Context().Err() == nil {
		response, err := client.SeedBrokers()[0].RetriableRequest(p.t.Context(), request)
		if err != nil {
			return err
		}
		results := response.(*kmsg.FetchResponse).Topics[0].Partitions
		if slices.ContainsFunc(results, func(p kmsg.FetchResponseTopicPartition) bool { return len(p.RecordBatches) > 0 }) {
			return nil
		} else if err := kerr.ErrorForCode(results[0].ErrorCode); !kerr.IsRetriable(err) {
			return errors.Join(errors.New("a fetch has returned no records"), err)
		}
	}
	return p.t.Context().Err()
}

// serveLargeBatches stores and fetches the batches that need the most memory when they are converted to messages.
func (p *pod) serveLargeBatches() {
	const size = 15 << 20
	send := func(topic string, first, count int32, batch []byte, want error) func(*kgo.Client) error {
		request := produce(topic, first, batch)
		for n := range count - 1 {
			request.Topics[0].Partitions = append(request.Topics[0].Partitions, kmsg.ProduceRequestTopicPartition{Partition: first + 1 + n, Records: batch})
		}
		return func(client *kgo.Client) error {
			response, err := request.RequestWith(p.t.Context(), client.SeedBrokers()[0])
			if err == nil && kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode) != want {
				err = fmt.Errorf("the response is %+v", response.Topics[0].Partitions[0])
			}
			return err
		}
	}
	// JSON needs six bytes for a control character.
	letters, controls := kmsg.Record{Value: bytes.Repeat([]byte("x"), size)}, kmsg.Record{Value: bytes.Repeat([]byte{1}, size)}
	p.together("48 compressed batches of 15 MiB", 1, send("unknown", 0, 48, encodeRecords(p.gzip, letters), kerr.UnknownTopicOrPartition))
	p.together("a request of 60 MiB", 1, send("unknown", 0, 4, encodeRecords(plain, controls), kerr.UnknownTopicOrPartition))

	// A stream announces its window, for which the decoder needs memory before it returns anything.
	p.together("100 batches with a zstd window of 16 MiB", 100, send("unknown", 0, 1, encodeRecords(func(b *kmsg.RecordBatch) {
		var stream bytes.Buffer
		encoder, err := zstd.NewWriter(&stream, zstd.WithWindowSize(16<<20))
		require.NoError(p.t, err)
		_, err = encoder.Write(b.Records)
		require.NoError(p.t, errors.Join(err, encoder.Close()))
		b.Records, b.Attributes = stream.Bytes(), 4
	}, kmsg.Record{Value: letters.Value[:1<<20]}), kerr.UnknownTopicOrPartition))

	// An empty key is stored as a digest and a header, so these are the records that grow the most.
	empty := make([]kmsg.Record, size/9)
	for i := range empty {
		empty[i] = kmsg.Record{OffsetDelta: int32(i), Key: []byte{}}
	}
	for n, batch := range []struct {
		what    string
		records []kmsg.Record
	}{
		{"a value of control characters", []kmsg.Record{controls}},
		{"a key of control characters", []kmsg.Record{{Key: controls.Value}}},
		{"millions of empty headers", []kmsg.Record{{Headers: make([]kmsg.Header, size/2)}}},
		{"millions of empty records", empty},
	} {
		p.together("storing "+batch.what, 1, send("large", int32(n), 1, encodeRecords(p.gzip, batch.records...), nil))
		p.together("fetching them", 4, func(client *kgo.Client) error { return p.fetchSome(client, "large", int32(n)) })
	}
}

func (p *pod) gzip(b *kmsg.RecordBatch) {
	compressor, err := kgo.DefaultCompressor(kgo.GzipCompression())
	require.NoError(p.t, err)
	b.Records, _ = compressor.Compress(new(bytes.Buffer), b.Records)
	b.Attributes = 1
}

// serveLargeGroup gives the group g an offset and a member with the most metadata, and asks for many copies.
func (p *pod) serveLargeGroup() {
	p.together("making a large group", 1, func(client *kgo.Client) error {
		ctx, broker := p.t.Context(), client.SeedBrokers()[0]
		offsets := kadm.Offsets{"t": {0: {Topic: "t", Metadata: string(bytes.Repeat([]byte("x"), 4096))}}}
		if err := kadm.NewClient(client).CommitAllOffsets(ctx, "g", offsets); err != nil {
			return err
		}
		join := &kmsg.JoinGroupRequest{Group: "g", InstanceID: new("member"), SessionTimeoutMillis: 1_800_000, RebalanceTimeoutMillis: 300_000,
			ProtocolType: "other", Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "range", Metadata: make([]byte, 1<<20)}}}
		joined, err := join.RequestWith(ctx, broker)
		if err != nil {
			return err
		}
		sync := syncGroup("g", joined.MemberID, joined.Generation, joined.MemberID)
		sync.InstanceID, sync.ProtocolType = join.InstanceID, &join.ProtocolType
		_, err = sync.RequestWith(ctx, broker)
		return err
	})
	p.together("descriptions of 64 MiB", 8, func(client *kgo.Client) error {
		described, err := (&kmsg.DescribeGroupsRequest{Groups: slices.Repeat([]string{"g"}, 64)}).RequestWith(p.t.Context(), client.SeedBrokers()[0])
		if err == nil && len(described.Groups[63].Members) != 1 {
			err = fmt.Errorf("the description is %+v", described.Groups[63])
		}
		return err
	})
	group := kmsg.OffsetFetchRequestGroup{Group: "g", Topics: []kmsg.OffsetFetchRequestGroupTopic{{Topic: "t", Partitions: make([]int32, 10_000)}}}
	for what, groups := range map[string]int{"offsets of 40 MB": 1, "asking for offsets of 2 GB": 50} {
		p.together(what, max(8/groups, 1), func(client *kgo.Client) error {
			request := &kmsg.OffsetFetchRequest{Groups: slices.Repeat([]kmsg.OffsetFetchRequestGroup{group}, groups)}
			_, err := client.SeedBrokers()[0].Request(p.t.Context(), request)
			return err
		})
	}
}

// serveLongRequests sends the longest lists that fit into a request, for every request that the server advertises. The
// server may close the connection instead of answering.
func (p *pod) serveLongRequests(client *kgo.Client) {
	versions, err := kmsg.NewPtrApiVersionsRequest().RequestWith(p.t.Context(), client)
	require.NoError(p.t, err)
	sent, answered, peak := 0, 0, 0
	for _, api := range versions.ApiKeys {
		longRequests(kmsg.Key(api.ApiKey), api.MaxVersion, func(what string, request kmsg.Request) {
			client := p.connect()
			defer client.Close()
			if _, err := client.SeedBrokers()[0].Request(p.t.Context(), request); err == nil {
				answered++
			}
			sent, peak = sent+1, p.peakMemory(what)
		})
	}
	p.t.Logf("%d MiB after %d requests with long lists, of which %d were answered", peak>>20, sent, answered)
	require.Greater(p.t, answered, sent/3, "the requests do not reach their handlers")
}

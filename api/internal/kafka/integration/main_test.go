//test:slow
package integration

import (
	"context"
	"encoding/binary"
	"hash/crc32"
	"io"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/db/dbtest/loopback"
)

func TestMain(m *testing.M) { apitest.Main(m) }

// broker is a server that also listens for Kafka clients.
type broker struct {
	*apitest.Server
	address  string
	protocol []kgo.Opt // of its members
}

func newBroker(t *testing.T, change ...func(*api.Config)) *broker {
	t.Helper()
	return listen(apitest.NewServer(t, change...), loopback.Address(t))
}

func listen(ts *apitest.Server, address string) *broker {
	ts.T.Helper()
	listener, err := net.Listen("tcp", address)
	require.NoError(ts.T, err)
	served := make(chan error)
	go func() { served <- ts.ServeKafka(listener) }()
	ts.T.Cleanup(func() {
		ts.Drain()
		require.NoError(ts.T, <-served)
	})
	return &broker{Server: ts, address: listener.Addr().String()}
}

// ctx ends only if a test hangs.
func (b *broker) ctx() context.Context {
	ctx, cancel := context.WithTimeout(b.T.Context(), 2*time.Minute)
	b.T.Cleanup(cancel)
	return ctx
}

// client returns a franz-go client that retries quickly.
func (b *broker) client(options ...kgo.Opt) *kgo.Client {
	b.T.Helper()
	client, err := kgo.NewClient(append([]kgo.Opt{
		kgo.SeedBrokers(b.address), kgo.MetadataMinAge(10 * time.Millisecond),
		kgo.RetryBackoffFn(func(int) time.Duration { return 20 * time.Millisecond }),
	}, options...)...)
	require.NoError(b.T, err)
	b.T.Cleanup(client.Close)
	return client
}

func (b *broker) admin() *kadm.Client { return kadm.NewClient(b.client()) }

func (b *broker) createTopic(name string, partitions int) {
	b.T.Helper()
	b.Exec(`SELECT queen.configure_queue_v1($1, jsonb_build_object('numberedPartitions', $2::int))`, name, partitions)
}

// poll returns the next n records of a consumer, or more if they arrive together.
func (b *broker) poll(consumer *kgo.Client, n int) (records []*kgo.Record) {
	b.T.Helper()
	for ctx := b.ctx(); len(records) < n; {
		fetches := consumer.PollFetches(ctx)
		require.NoError(b.T, fetches.Err(), "after %d of %d records", len(records), n)
		records = append(records, fetches.Records()...)
	}
	return records
}

func values(records []*kgo.Record) (all []string) {
	for _, r := range records {
		all = append(all, string(r.Value))
	}
	return all
}

// socket is a connection without a client library, for requests that a library would not send or would repeat.
type socket struct {
	net.Conn
	t testing.TB
}

func (b *broker) dial() socket {
	b.T.Helper()
	conn, err := net.Dial("tcp", b.address)
	require.NoError(b.T, err)
	require.NoError(b.T, conn.SetDeadline(time.Now().Add(2*time.Minute)))
	b.T.Cleanup(func() { conn.Close() })
	return socket{conn, b.T}
}

func (s socket) send(requests ...kmsg.Request) {
	s.t.Helper()
	var frames []byte
	for _, r := range requests {
		frames = append(frames, kmsg.NewRequestFormatter(kmsg.FormatterClientID("test")).AppendRequest(nil, r, 7)...)
	}
	_, err := s.Write(frames)
	require.NoError(s.t, err)
}

// receive returns the response to a request, or nil if the server has closed the connection.
func (s socket) receive(to kmsg.Request) kmsg.Response {
	s.t.Helper()
	var size uint32
	if err := binary.Read(s, binary.BigEndian, &size); err != nil {
		failure, isNetwork := err.(net.Error)
		require.False(s.t, isNetwork && failure.Timeout())
		return nil
	}
	frame := make([]byte, size)
	_, err := io.ReadFull(s, frame)
	require.NoError(s.t, err)
	response := to.ResponseKind()
	if frame = frame[4:]; to.IsFlexible() && to.Key() != kmsg.ApiVersions.Int16() {
		frame = frame[1:]
	}
	require.NoError(s.t, response.ReadFrom(frame))
	return response
}

// ask sends a request, in the version that it has, and returns the response.
func ask[Response kmsg.Response](s socket, request kmsg.Request) Response {
	s.t.Helper()
	s.send(request)
	response := s.receive(request)
	require.NotNil(s.t, response, "the server closed the connection")
	return response.(Response)
}

// named returns the name of an error code, or "" for none.
func named(code int16) string {
	if code == 0 {
		return ""
	}
	return kerr.TypedErrorForCode(code).Message
}

// producer is the identity in a batch.
type producer struct {
	id       int64
	epoch    int16
	sequence int32
}

var notIdempotent = producer{-1, -1, -1}

func encodeBatch(p producer, values ...string) []byte { return encodeBatchWith(0, p, values...) }

func encodeBatchWith(attributes int16, p producer, values ...string) []byte {
	batch := kmsg.RecordBatch{
		Attributes: attributes, Magic: 2, NumRecords: int32(len(values)), LastOffsetDelta: int32(len(values) - 1), FirstTimestamp: 1000, MaxTimestamp: 1000,
		ProducerID: p.id, ProducerEpoch: p.epoch, FirstSequence: p.sequence,
	}
	for i, value := range values {
		r := kmsg.Record{OffsetDelta: int32(i), Value: []byte(value)}
		r.Length = int32(len(r.AppendTo(nil)) - 1)
		batch.Records = r.AppendTo(batch.Records)
	}
	batch.Length = int32(49 + len(batch.Records))
	raw := batch.AppendTo(nil)
	binary.BigEndian.PutUint32(raw[17:], crc32.Checksum(raw[21:], crc32.MakeTable(crc32.Castagnoli)))
	return raw
}

func produceRequest(topic string, partition int32, batch []byte) *kmsg.ProduceRequest {
	return &kmsg.ProduceRequest{Version: 9, Acks: -1, Topics: []kmsg.ProduceRequestTopic{
		{Topic: topic, Partitions: []kmsg.ProduceRequestTopicPartition{{Partition: partition, Records: batch}}},
	}}
}

// produced is the result of a batch.
type produced struct {
	error  string
	offset int64
}

func resultOf(response kmsg.Response) produced {
	p := response.(*kmsg.ProduceResponse).Topics[0].Partitions[0]
	return produced{named(p.ErrorCode), p.BaseOffset}
}

// produce sends one batch to partition 0.
func (s socket) produce(topic string, p producer, values ...string) produced {
	s.t.Helper()
	return resultOf(ask[*kmsg.ProduceResponse](s, produceRequest(topic, 0, encodeBatch(p, values...))))
}

// mustProduce stores records without a producer id.
func (s socket) mustProduce(topic string, values ...string) {
	s.t.Helper()
	require.Empty(s.t, s.produce(topic, notIdempotent, values...).error)
}

// fetchRequest asks for the partitions 0, 1, ... of a topic from the given offsets, without waiting.
func fetchRequest(topic string, offsets ...int64) *kmsg.FetchRequest {
	request := &kmsg.FetchRequest{Version: 12, MinBytes: 1, MaxBytes: 50 << 20, Topics: []kmsg.FetchRequestTopic{{Topic: topic}}}
	for n, offset := range offsets {
		p := kmsg.NewFetchRequestTopicPartition()
		p.Partition, p.FetchOffset, p.PartitionMaxBytes = int32(n), offset, 1<<20
		request.Topics[0].Partitions = append(request.Topics[0].Partitions, p)
	}
	return request
}

// fetched decodes a partition of a response as franz-go does, and returns the offset at which it would continue.
func fetched(response kmsg.Response, partition int, from int64) (kgo.FetchPartition, int64) {
	p := &response.(*kmsg.FetchResponse).Topics[0].Partitions[partition]
	return kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{Offset: from}, p, kgo.DefaultDecompressor(), nil)
}

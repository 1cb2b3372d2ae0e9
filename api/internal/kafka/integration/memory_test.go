package integration

import (
	"encoding/binary"
	"io"
	"net"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api"
)

func (b *broker) memoryInUse() int64 {
	_, used, _ := b.Budget.Stats()
	return used
}

// stallFetch returns a consumer that has read only the start of a response.
func (b *broker) stallFetch(topic string) socket {
	consumer := b.dial()
	require.NoError(b.T, consumer.Conn.(*net.TCPConn).SetReadBuffer(4096))
	consumer.send(fetchRequest(topic, 0))
	_, err := io.ReadFull(consumer, make([]byte, 4))
	require.NoError(b.T, err)
	return consumer
}

func TestResponsesShrinkToTheBudgetAndStillDeliverEverything(t *testing.T) {
	t.Parallel()
	const budget, small = 2 << 20, 40
	b := newBroker(t, func(c *api.Config) { c.MaxInflightBytes = budget })
	b.createTopic("t", 1)
	b.Exec(`SELECT queen.push_v1('t', to_json(repeat('x', 100000))) FROM generate_series(1, $1::int)`, small)
	b.Exec(`SELECT queen.push_v1('t', to_json(repeat('x', 2 * $1::int)))`, budget)
	s := b.dial()
	for offset := int64(0); offset <= small; {
		request := fetchRequest("t", offset)
		request.Topics[0].Partitions[0].PartitionMaxBytes = request.MaxBytes
		response := ask[*kmsg.FetchResponse](s, request)
		partition, next := fetched(response, 0, offset)
		require.NotEmpty(t, partition.Records)
		require.Len(t, partition.Records, int(next-offset))
		if offset < small {
			require.Less(t, len(response.Topics[0].Partitions[0].RecordBatches), budget)
		}
		offset = next
	}
	b.Await("all memory is returned", func() bool { return b.memoryInUse() == 0 })
}

func TestAStalledClientLosesItsMemoryToOthers(t *testing.T) {
	t.Parallel()
	b := newBroker(t, func(c *api.Config) {
		c.MaxInflightBytes, c.HeaderTimeout, c.BodyTimeout = 1<<20, 100*time.Millisecond, time.Hour
	})
	b.createTopic("t", 1)
	b.Exec(`SELECT queen.push_v1('t', to_json(repeat('x', 16000000)))`) // more than the buffers of a socket take
	charged := func(bytes int64) func() bool {
		return func() bool { return b.memoryInUse() >= bytes }
	}

	b.stallFetch("t")
	require.True(t, charged(16e6)(), "a response counts until it has been sent")
	partition, _ := fetched(ask[*kmsg.FetchResponse](b.dial(), fetchRequest("t", 0)), 0, 0)
	require.Len(t, partition.Records, 1)
	b.Await("the responses are gone", func() bool { return !charged(1)() })

	_, err := b.dial().Write(binary.BigEndian.AppendUint32(nil, 10e6))
	require.NoError(t, err)
	b.Await("the announced request is charged", charged(10e6))
	request := patient(produceRequest("t", 0, encodeBatch(notIdempotent, strings.Repeat("x", 500_000))))
	require.Equal(t, produced{"", 1}, resultOf(ask[*kmsg.ProduceResponse](b.dial(), request)))
}

// largeGroup makes g a stable group of one member, with about a megabyte each of metadata and assignment.
func (b *broker) largeGroup() (join *kmsg.JoinGroupRequest) {
	s, join, data := b.dial(), joinRequest(3), make([]byte, 1e6)
	join.Protocols[0].Metadata, join.SessionTimeoutMillis = data, 600_000
	joined := ask[*kmsg.JoinGroupResponse](s, join)
	require.Len(b.T, joined.Members[0].ProtocolMetadata, len(data))
	join.MemberID = joined.MemberID
	require.Len(b.T, ask[*kmsg.SyncGroupResponse](s, &kmsg.SyncGroupRequest{
		Group: "g", MemberID: join.MemberID, Generation: joined.Generation,
		GroupAssignment: []kmsg.SyncGroupRequestGroupAssignment{{MemberID: join.MemberID, MemberAssignment: data}},
	}).MemberAssignment, len(data))
	return join
}

func TestEveryLargeResponseWaitsForMemory(t *testing.T) {
	t.Parallel()
	b := newBroker(t, func(c *api.Config) { c.MaxInflightBytes, c.HeaderTimeout, c.BodyTimeout = 1<<20, time.Hour, time.Hour })
	b.createTopic("t", 1)
	b.Exec(`SELECT queen.push_v1('t', to_json(repeat('x', 16000000)))`) // more than the buffers of a socket take
	b.Exec(`SELECT queen.configure_queue_v1('wide' || n, '{"numberedPartitions": 1024}') FROM generate_series(1, 4) n`)
	b.Exec(`SELECT queen.log_kafka_commit_offsets_v1(repeat('g', 250) || n, '', NULL, -1, '{t}', '{0}', '{0}', '{""}') FROM generate_series(1, 300) n`)
	setUp := b.dial()
	for n := range 700 {
		request := &kmsg.InitProducerIDRequest{Version: 4, TransactionalID: new(strconv.Itoa(n)), TransactionTimeoutMillis: 1, ProducerID: -1, ProducerEpoch: -1}
		require.Zero(t, ask[*kmsg.InitProducerIDResponse](setUp, request).ErrorCode)
	}
	join, commit := b.largeGroup(), commitRequest("h")
	commit.Topics[0].Partitions[0].Metadata = new(strings.Repeat("m", 4096))
	require.Zero(t, ask[*kmsg.OffsetCommitResponse](setUp, commit).Topics[0].Partitions[0].ErrorCode)
	requests := []kmsg.Request{
		&kmsg.ListTransactionsRequest{DurationFilterMillis: -1},
		&kmsg.MetadataRequest{Version: 12}, &kmsg.DescribeLogDirsRequest{Version: 4}, &kmsg.ListGroupsRequest{Version: 5},
		&kmsg.DescribeGroupsRequest{Version: 5, Groups: []string{"g"}},
		&kmsg.OffsetFetchRequest{Version: 7, Group: "h", Topics: []kmsg.OffsetFetchRequestTopic{{Topic: "t", Partitions: make([]int32, 30)}}},
		&kmsg.FindCoordinatorRequest{Version: 4, CoordinatorKeys: make([]string, 1000)},
		&kmsg.DescribeConfigsRequest{Version: 4, Resources: slices.Repeat([]kmsg.DescribeConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "t"}}, 30)},
	}
	var want []kmsg.Response
	for _, request := range requests {
		want = append(want, ask[kmsg.Response](b.dial(), request))
		require.Empty(t, errorsIn(reflect.ValueOf(want[len(want)-1])))
	}
	require.Len(t, want[0].(*kmsg.ListTransactionsResponse).TransactionStates, 700)

	consumer := b.stallFetch("t")
	var sockets []socket
	for i, request := range requests {
		sockets = append(sockets, b.dial())
		sockets[i].send(request)
		b.Await(kmsg.NameForKey(request.Key())+" waits", func() bool { return b.Budget.Waiting() == i+1 })
	}
	small := b.dial()
	require.Len(t, ask[*kmsg.MetadataResponse](small, &kmsg.MetadataRequest{Version: 12, Topics: []kmsg.MetadataRequestTopic{{Topic: new("t")}}}).Topics, 1)
	require.Zero(t, ask[*kmsg.OffsetFetchResponse](small, offsetRequest(7, "h")).ErrorCode)
	require.NoError(t, consumer.Close())
	for i, s := range sockets {
		require.Equal(t, want[i], s.receive(requests[i]))
	}
	require.Len(t, ask[*kmsg.JoinGroupResponse](small, join).Members[0].ProtocolMetadata, 1e6, "the answer to a known leader")
	b.Await("all memory is returned", func() bool { return b.memoryInUse() == 0 })
}

func TestAResponseIsLimitedWhateverTheRequestRepeats(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.largeGroup()
	groups := ask[*kmsg.DescribeGroupsResponse](b.dial(), &kmsg.DescribeGroupsRequest{Version: 5, Groups: slices.Repeat([]string{"g"}, 1000)}).Groups
	described := slices.IndexFunc(groups, func(g kmsg.DescribeGroupsResponseGroup) bool { return g.ErrorCode != 0 })
	require.Equal(t, 80<<20/2_000_000, described)
	require.Equal(t, "INVALID_REQUEST", named(groups[999].ErrorCode))
}

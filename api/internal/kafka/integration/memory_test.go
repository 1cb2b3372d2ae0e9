package integration

import (
	"encoding/binary"
	"io"
	"net"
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

	consumer := b.dial()
	require.NoError(t, consumer.Conn.(*net.TCPConn).SetReadBuffer(4096))
	consumer.send(fetchRequest("t", 0))
	_, err := io.ReadFull(consumer, make([]byte, 4))
	require.NoError(t, err)
	require.True(t, charged(16e6)(), "a response counts until it has been sent")
	partition, _ := fetched(ask[*kmsg.FetchResponse](b.dial(), fetchRequest("t", 0)), 0, 0)
	require.Len(t, partition.Records, 1)
	b.Await("the responses are gone", func() bool { return !charged(1)() })

	_, err = b.dial().Write(binary.BigEndian.AppendUint32(nil, 10e6))
	require.NoError(t, err)
	b.Await("the announced request is charged", charged(10e6))
	request := patient(produceRequest("t", 0, encodeBatch(notIdempotent, strings.Repeat("x", 500_000))))
	require.Equal(t, produced{"", 1}, resultOf(ask[*kmsg.ProduceResponse](b.dial(), request)))
}

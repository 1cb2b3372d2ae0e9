package integration

import (
	"net"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"regent.local/regent/api/internal/apitest"
)

// A pooler can keep a server on a replaced primary, or lead it to that node after it has become a standby. A consumer
// that has already read more from the new primary must be told to try again, or it would reset its position.
//
//test:slow
func TestAnOutdatedDatabaseDoesNotResetAKafkaConsumer(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	rs.Configure(`{"queue":"t","options":{"numberedPartitions":1}}`)
	connect := func(ts *apitest.Server) *kgo.Broker {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		go func() { _ = ts.ServeKafka(listener) }()
		// The requests below name their topic and their only group, which later versions do not.
		client, err := kgo.NewClient(kgo.SeedBrokers(listener.Addr().String()), kgo.MaxVersions(kversion.V2_8_0()))
		require.NoError(t, err)
		t.Cleanup(client.Close)
		return client.SeedBrokers()[0]
	}
	fetchBeyondEnd := func(from *kgo.Broker) error {
		request := kmsg.NewPtrFetchRequest()
		request.Topics = []kmsg.FetchRequestTopic{{Topic: "t", Partitions: []kmsg.FetchRequestTopicPartition{{FetchOffset: 1}}}}
		response, err := request.RequestWith(t.Context(), from)
		require.NoError(t, err)
		return kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode)
	}
	primary := connect(rs.Server)
	require.Equal(t, kerr.OffsetOutOfRange, fetchBeyondEnd(primary))

	behind := apitest.NewServerOn(t, rs.standbyDatabase(), apitest.WithoutListener)
	rs.awaitReplay(behind)
	standby := connect(behind)
	assert.Equal(t, kerr.NotLeaderForPartition, fetchBeyondEnd(standby))
	offsets, err := (&kmsg.OffsetFetchRequest{Group: "g"}).RequestWith(t.Context(), standby)
	require.NoError(t, err)
	assert.Equal(t, kerr.CoordinatorLoadInProgress, kerr.ErrorForCode(offsets.ErrorCode))

	behind.Exec(`SELECT pg_promote()`)
	rs.interrupted("pg_cancel_backend", func() { assert.Equal(t, kerr.NotLeaderForPartition, fetchBeyondEnd(primary)) })
}

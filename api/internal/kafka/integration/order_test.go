package integration

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

// patient gives a request a timeout that no test reaches.
func patient(request *kmsg.ProduceRequest) *kmsg.ProduceRequest {
	request.TimeoutMillis = 3_600_000
	return request
}

func TestAProducerWaitsInOrderForAnApplicationTransaction(t *testing.T) {
	t.Parallel()
	b := newBroker(t, func(c *api.Config) { c.LockTimeout = 100 * time.Millisecond })
	b.createTopic("t", 1)
	s, release := b.dial(), b.LockPartition("t", "Default-0")
	defer release()
	var requests []kmsg.Request
	latest := 0
	for i := range 4 {
		requests = append(requests, patient(produceRequest("t", 0, encodeBatch(notIdempotent, fmt.Sprint(i)))))
		s.send(requests[i])
		b.Await("another call waits for the lock, so the previous one has timed out", func() bool {
			previous := latest
			latest = max(latest, b.QueryInt(`SELECT coalesce(max(extract(epoch FROM query_start) * 1000), 0)::bigint
				FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`))
			return latest > previous
		})
	}
	release()
	for i, request := range requests {
		require.Equal(t, produced{"", int64(i + 1)}, resultOf(s.receive(request)))
	}
	require.Equal(t, produced{"", 5}, s.produce("t", notIdempotent, "4"), "the connection is still usable")
}

// A later batch must neither be stored nor be reported as out of order, which makes librdkafka raise its epoch and
// send batches again that are already stored.
func TestNoBatchOvertakesOneWhoseDatabaseConnectionWasReset(t *testing.T) {
	t.Parallel()
	b := newBroker(t, apitest.WithLongLockWait)
	id := b.dial().newProducerID()
	for topic, at := range map[string]func(int32) producer{
		"plain":      func(int32) producer { return notIdempotent },
		"idempotent": func(sequence int32) producer { return producer{id, 0, sequence} },
	} {
		b.createTopic(topic, 2)
		first := patient(produceRequest(topic, 0, encodeBatch(at(0), "1")))
		second := patient(produceRequest(topic, 0, encodeBatch(at(1), "2")))
		elsewhere := patient(produceRequest(topic, 1, encodeBatch(at(0), "3")))
		s, release, before := b.dial(), b.LockPartition(topic, "Default-0"), b.StoredCount()
		defer release()
		s.send(first)
		blocked := b.WaitForBlockedSession()
		s.send(second, elsewhere)
		b.Await("the other partition is not held up", func() bool { return b.StoredCount() == before+1 })
		b.Exec(`SELECT pg_terminate_backend($1)`, blocked)
		require.Equal(t, produced{"REQUEST_TIMED_OUT", -1}, resultOf(s.receive(first)), topic)
		release()
		require.Equal(t, produced{"REQUEST_TIMED_OUT", -1}, resultOf(s.receive(second)), topic)
		require.Equal(t, produced{"", 0}, resultOf(s.receive(elsewhere)), "a stored batch is confirmed, or it would be repeated")
		require.Nil(t, s.receive(first), "the connection ends")

		s = b.dial()
		s.send(first, second)
		require.Equal(t, produced{"", 1}, resultOf(s.receive(first)), topic)
		require.Equal(t, produced{"", 2}, resultOf(s.receive(second)), topic)
	}
}

func TestNoBatchOvertakesOneThatWasRefusedDuringAPause(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 1)
	s, later := b.dial(), produceRequest("t", 0, encodeBatch(notIdempotent, "2"))
	b.SetPaused(apitest.PushSwitch, true)
	require.Equal(t, "REQUEST_TIMED_OUT", s.produce("t", notIdempotent, "1").error)
	b.SetPaused(apitest.PushSwitch, false)
	s.send(later) // a client may have sent this before it read the response
	if response := s.receive(later); response != nil {
		require.Equal(t, "REQUEST_TIMED_OUT", resultOf(response).error)
	}
	require.Zero(t, b.StoredCount())
}

// The refusal of the first batch ends the connection, and with it the wait of Metadata for memory. Nothing after that
// request can be answered, so the producer sends the second batch again.
func TestLocksAndShortMemoryStoreNoBatchTwice(t *testing.T) {
	t.Parallel()
	b := newBroker(t, func(c *api.Config) {
		c.LockTimeout, c.MaxInflightBytes, c.HeaderTimeout, c.BodyTimeout = 100*time.Millisecond, 1<<20, time.Hour, time.Hour
	})
	b.createTopic("t", 2)
	b.createTopic("large", 1)
	b.Exec(`SELECT queen.push_v1('large', to_json(repeat('x', 16000000)))`) // more than the buffers of a socket take
	defer b.stallFetch("large").Close()
	defer b.LockPartition("t", "Default-0")()

	first := produceRequest("t", 0, encodeBatch(notIdempotent, "1"))
	metadata := &kmsg.MetadataRequest{Version: 4, Topics: slices.Repeat([]kmsg.MetadataRequestTopic{{Topic: new("t")}}, 700)}
	second := patient(produceRequest("t", 1, encodeBatch(notIdempotent, "2")))
	unread := slices.Repeat([]kmsg.Request{&kmsg.ApiVersionsRequest{}}, 500)
	s := b.dial()
	s.send(append([]kmsg.Request{first, metadata, second}, unread...)...)
	require.Equal(t, produced{"REQUEST_TIMED_OUT", -1}, resultOf(s.receive(first)))
	_, err := s.Read(make([]byte, 1))
	assert.ErrorIs(t, err, io.EOF, "a reset can make a producer lose earlier responses")
	assert.Equal(t, produced{"", 0}, resultOf(ask[*kmsg.ProduceResponse](b.dial(), second)))
}

func TestBatchesBetweenOtherRequestsAreStoredInOrder(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 1)
	s, metadata, produce := b.dial(), &kmsg.MetadataRequest{Version: 12}, produceRequest("t", 0, encodeBatch(notIdempotent, "1"))
	const rounds, batches = 2, 20 // more than the server reads ahead
	s.send(slices.Repeat(append([]kmsg.Request{metadata}, slices.Repeat([]kmsg.Request{produce}, batches)...), rounds)...)
	for offset := range int64(rounds * batches) {
		if offset%batches == 0 {
			require.NotNil(t, s.receive(metadata))
		}
		require.Equal(t, produced{"", offset}, resultOf(s.receive(produce)))
	}
}

func TestProducersWaitWhileMemoryIsShort(t *testing.T) {
	t.Parallel()
	b := newBroker(t, func(c *api.Config) { c.MaxInflightBytes = 1 << 20 })
	const producers, batches = 4, 6
	b.createTopic("t", producers)
	var sockets []socket
	for n := range int32(producers) {
		s, request := b.dial(), patient(produceRequest("t", n, encodeBatch(notIdempotent, strings.Repeat("x", 400_000))))
		frame := kmsg.NewRequestFormatter().AppendRequest(nil, request, 7)
		sockets = append(sockets, s)
		go func() {
			for range batches {
				_, _ = s.Write(frame) // a failure shows as a missing response
			}
		}()
	}
	for _, s := range sockets {
		for offset := range int64(batches) {
			response := s.receive(produceRequest("t", 0, nil))
			require.NotNil(t, response, "the server closed the connection")
			require.Equal(t, produced{"", offset}, resultOf(response))
		}
	}
	b.Await("all memory is returned", func() bool { return b.memoryInUse() == 0 })
}

// While an upgrade replaces the functions, a call can fail as it does here.
func TestClientsRetryAnInternalErrorOfTheDatabase(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 1)
	b.Exec(`ALTER TABLE queen.log_segments RENAME TO away_1; ALTER TABLE queen.kafka_groups RENAME TO away_2;
		ALTER TABLE queen.kafka_transactions RENAME TO away_3`)
	s := b.dial()
	heartbeat := ask[*kmsg.HeartbeatResponse](s, &kmsg.HeartbeatRequest{Version: 4, Group: "g", MemberID: "m"})
	require.Equal(t, "COORDINATOR_NOT_AVAILABLE", named(heartbeat.ErrorCode))
	ended := ask[*kmsg.EndTxnResponse](s, &kmsg.EndTxnRequest{Version: 3, TransactionalID: "x", Commit: true})
	require.Equal(t, "COORDINATOR_NOT_AVAILABLE", named(ended.ErrorCode))
	require.Equal(t, "REQUEST_TIMED_OUT", s.produce("t", notIdempotent, "1").error)
}

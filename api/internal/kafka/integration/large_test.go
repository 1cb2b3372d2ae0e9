package integration

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/apitest"
)

// numbers returns n values that count up.
func numbers(first, n int) (all []string) {
	for i := range n {
		all = append(all, strconv.Itoa(first+i))
	}
	return all
}

// requireNumbers checks that partition 0 has exactly the values that count up to n, each at its own offset.
func (s socket) requireNumbers(topic string, n int) {
	s.t.Helper()
	records := s.readAll(topic)
	require.Equal(s.t, n, len(records))
	for i, r := range records {
		if r.Offset != int64(i) || string(r.Value) != strconv.Itoa(i) {
			require.Failf(s.t, "wrong record", "record %d has offset %d and value %s", i, r.Offset, r.Value)
		}
	}
}

func TestABatchMayHaveAnyNumberOfRecords(t *testing.T) {
	t.Parallel()
	const n = 20_001
	b := newBroker(t, apitest.WithKeys(apitest.KeyA, ""))
	for _, topic := range []string{"plain", "encrypted"} {
		b.createTopic(topic, 1)
		b.Exec(`SELECT queen.configure_queue_v1($1, jsonb_build_object('encryptionEnabled', $1 = 'encrypted'))`, topic)
		s := b.dial()
		id := s.newProducerID()
		large := patient(produceRequest(topic, 0, encodeBatch(producer{id, 0, 1}, numbers(1, n)...)))
		requests := []kmsg.Request{
			patient(produceRequest(topic, 0, encodeBatch(producer{id, 0, 0}, "0"))), large,
			patient(produceRequest(topic, 0, encodeBatch(producer{id, 0, n + 1}, fmt.Sprint(n+1)))), large,
			patient(produceRequest(topic, 0, encodeBatch(producer{id, 0, n + 9}, numbers(0, n)...))),
		}
		s.send(requests...)
		for i, want := range []produced{{"", 0}, {"", 1}, {"", n + 1}, {"", 1}, {"OUT_OF_ORDER_SEQUENCE_NUMBER", -1}} {
			require.Equal(t, want, resultOf(s.receive(requests[i])), "%s, batch %d", topic, i)
		}
		s.requireNumbers(topic, n+2)
	}
	popped := 0
	for more := 1; more > 0; popped += more {
		more = b.QueryInt(`SELECT count(*) FROM queen.pop_v2('plain', 10000, p_auto_ack => true) m WHERE m.payload::text = m."offset"::text`)
	}
	require.Equal(t, n+2, popped)
	b.Await("all memory is returned", func() bool { return b.memoryInUse() == 0 })
}

func TestALargeBatchIsStoredWhollyOrNotAtAll(t *testing.T) {
	t.Parallel()
	const n = 15_000
	b := newBroker(t)
	b.createTopic("t", 1)
	b.Exec(`ALTER TABLE queen.log_segments ADD CONSTRAINT fails_late CHECK (base_offset < 12000)`)
	request := patient(produceRequest("t", 0, encodeBatch(notIdempotent, numbers(0, n)...)))
	require.Equal(t, "REQUEST_TIMED_OUT", resultOf(ask[*kmsg.ProduceResponse](b.dial(), request)).error)
	require.Zero(t, b.StoredCount())
	b.Exec(`ALTER TABLE queen.log_segments DROP CONSTRAINT fails_late`)
	require.Equal(t, produced{"", 0}, resultOf(ask[*kmsg.ProduceResponse](b.dial(), request)))
	b.dial().requireNumbers("t", n)
}

func TestALargeBatchInATransaction(t *testing.T) {
	t.Parallel()
	const n = 15_000
	b := newBroker(t)
	b.createTopic("t", 1)
	s := b.dial()
	x := newTransactor(s, "x")
	require.Empty(t, named(ask[*kmsg.AddPartitionsToTxnResponse](s, x.addRequest("t", 0)).Topics[0].Partitions[0].ErrorCode))
	large := x.produceRequest("t", 0, numbers(0, n)...)
	for _, request := range []kmsg.Request{large, large, x.produceRequest("t", n, fmt.Sprint(n))} {
		require.Empty(t, resultOf(ask[*kmsg.ProduceResponse](s, request)).error)
	}
	require.Zero(t, b.StoredCount())
	require.Empty(t, named(ask[*kmsg.EndTxnResponse](s, x.endRequest(true)).ErrorCode))
	s.requireNumbers("t", n+1)
}

package integration

import (
	"reflect"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// transactor is a transactional producer that sends each request once. Its offsets are those of the group g in the
// first partition of t. Its methods return the name of the error, or "".
type transactor struct {
	socket
	name      string
	id        int64
	epoch     int16
	sequences map[string]int32 // of partition 0
}

func newTransactor(s socket, name string) *transactor {
	s.t.Helper()
	x := &transactor{socket: s, name: name, id: -1, epoch: -1}
	require.Empty(s.t, x.init())
	return x
}

func (x *transactor) firstError(request kmsg.Request) string {
	x.t.Helper()
	return append(errorsIn(reflect.ValueOf(ask[kmsg.Response](x.socket, request))), "")[0]
}

// init asks for a new epoch, as a producer does at its start and after some errors.
func (x *transactor) init() string {
	x.t.Helper()
	got := ask[*kmsg.InitProducerIDResponse](x.socket, &kmsg.InitProducerIDRequest{
		Version: 4, TransactionalID: &x.name, TransactionTimeoutMillis: 600_000, ProducerID: x.id, ProducerEpoch: x.epoch,
	})
	if got.ErrorCode == 0 {
		x.id, x.epoch, x.sequences = got.ProducerID, got.ProducerEpoch, map[string]int32{}
	}
	return named(got.ErrorCode)
}

func (x *transactor) addRequest(topic string, partitions ...int32) kmsg.Request {
	return &kmsg.AddPartitionsToTxnRequest{Version: 3, TransactionalID: x.name, ProducerID: x.id, ProducerEpoch: x.epoch,
		Topics: []kmsg.AddPartitionsToTxnRequestTopic{{Topic: topic, Partitions: partitions}}}
}

func (x *transactor) produceRequest(topic string, sequence int32, values ...string) kmsg.Request {
	const transactional = 0x10
	request := produceRequest(topic, 0, encodeBatchWith(transactional, producer{x.id, x.epoch, sequence}, values...))
	request.TransactionID = &x.name
	return request
}

func (x *transactor) addOffsetsRequest() kmsg.Request {
	return &kmsg.AddOffsetsToTxnRequest{Version: 3, TransactionalID: x.name, ProducerID: x.id, ProducerEpoch: x.epoch, Group: "g"}
}

func (x *transactor) offsetRequest(offset int64) *kmsg.TxnOffsetCommitRequest {
	return &kmsg.TxnOffsetCommitRequest{Version: 3, TransactionalID: x.name, ProducerID: x.id, ProducerEpoch: x.epoch, Group: "g", Generation: -1,
		Topics: []kmsg.TxnOffsetCommitRequestTopic{{Topic: "t", Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{{Offset: offset}}}}}
}

func (x *transactor) endRequest(commit bool) kmsg.Request {
	return &kmsg.EndTxnRequest{Version: 3, TransactionalID: x.name, ProducerID: x.id, ProducerEpoch: x.epoch, Commit: commit}
}

// write adds the first partition of a topic to the transaction, and sends it the next batch.
func (x *transactor) write(topic string, values ...string) string {
	x.t.Helper()
	if failure := x.firstError(x.addRequest(topic, 0)); failure != "" {
		return failure
	}
	x.sequences[topic] += int32(len(values))
	return x.firstError(x.produceRequest(topic, x.sequences[topic]-int32(len(values)), values...))
}

func (x *transactor) consumed(offset int64) string {
	x.t.Helper()
	if failure := x.firstError(x.addOffsetsRequest()); failure != "" {
		return failure
	}
	return x.firstError(x.offsetRequest(offset))
}

func (x *transactor) commit() string { x.t.Helper(); return x.firstError(x.endRequest(true)) }
func (x *transactor) abort() string  { x.t.Helper(); return x.firstError(x.endRequest(false)) }

package interop

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// transactor builds the requests of a transactional producer, whose offsets are those of group in topic.
type transactor struct {
	*session
	id, topic, group string
	timeout          int32
	producer         int64
	epoch            int16
}

// newTransactor creates a topic with two partitions, of which the second has five records.
func newTransactor(s *session) *transactor {
	x := &transactor{session: s, id: s.name("x"), topic: s.topic("t", 2), group: s.name("g"), timeout: 900_000, producer: -1, epoch: -1}
	s.send(produce(x.topic, 1, encode(plain, "0", "1", "2", "3", "4")))()
	return x
}

// retry repeats a request, as clients do, while Apache Kafka is still completing the previous transaction.
func (x *transactor) retry(request kmsg.Request) (response kmsg.Response) {
	await(x.t, "the end of a transaction", func() bool {
		fields := map[string]string{}
		if response = x.send(request)(); response != nil {
			x.flatten(fields, "", "", reflect.ValueOf(response))
		}
		return !slices.Contains(slices.Collect(maps.Values(fields)), kerr.ConcurrentTransactions.Message)
	})
	return response
}

func (x *transactor) ask(label string, request kmsg.Request) {
	x.record(label, request, x.retry(request))
}

// init records only whether the epoch has risen, because its size means nothing to clients.
func (x *transactor) init(label string, producer int64, epoch int16) {
	request := &kmsg.InitProducerIDRequest{TransactionalID: &x.id, TransactionTimeoutMillis: x.timeout, ProducerID: producer, ProducerEpoch: epoch}
	response := x.retry(request).(*kmsg.InitProducerIDResponse)
	if response.ErrorCode == 0 {
		x.producer, x.epoch, response.ProducerEpoch = response.ProducerID, response.ProducerEpoch, int16(cmp.Compare(response.ProducerEpoch, x.epoch))
	}
	x.record(label, request, response)
}

func (x *transactor) add(partitions ...int32) *kmsg.AddPartitionsToTxnRequest {
	return &kmsg.AddPartitionsToTxnRequest{TransactionalID: x.id, ProducerID: x.producer, ProducerEpoch: x.epoch,
		Topics: []kmsg.AddPartitionsToTxnRequestTopic{{Topic: x.topic, Partitions: partitions}}}
}

func (x *transactor) batch(partition, sequence int32, values ...string) *kmsg.ProduceRequest {
	request := produce(x.topic, partition, encode(func(b *kmsg.RecordBatch) {
		b.Attributes, b.ProducerID, b.ProducerEpoch, b.FirstSequence = 0x10, x.producer, x.epoch, sequence
	}, values...))
	request.TransactionID = &x.id
	return request
}

func (x *transactor) addGroup() kmsg.Request {
	return &kmsg.AddOffsetsToTxnRequest{TransactionalID: x.id, ProducerID: x.producer, ProducerEpoch: x.epoch, Group: x.group}
}

func (x *transactor) offset(offset int64, partitions ...int32) *kmsg.TxnOffsetCommitRequest {
	request := &kmsg.TxnOffsetCommitRequest{TransactionalID: x.id, ProducerID: x.producer, ProducerEpoch: x.epoch, Group: x.group,
		Generation: -1, Topics: []kmsg.TxnOffsetCommitRequestTopic{{Topic: x.topic}}}
	for _, n := range partitions {
		request.Topics[0].Partitions = append(request.Topics[0].Partitions,
			kmsg.TxnOffsetCommitRequestTopicPartition{Partition: n, Offset: offset, LeaderEpoch: -1})
	}
	return request
}

// end sends its request twice. Apache Kafka accepts the repetition only when the transaction has taken effect.
func (x *transactor) end(label string, commit bool) {
	request := &kmsg.EndTxnRequest{TransactionalID: x.id, ProducerID: x.producer, ProducerEpoch: x.epoch, Commit: commit}
	label = map[bool]string{true: "that commits ", false: "that aborts "}[commit] + label
	x.ask(label, request)
	x.ask(label+", again", request)
}

// attempt sends every request of a transaction, none of which should succeed.
func (x *transactor) attempt(label string, sequence int32) {
	x.ask(label, x.add(0))
	x.ask(label, x.batch(0, sequence, "refused"))
	x.ask(label, x.addGroup())
	x.ask(label, x.offset(5, 1))
	x.end(label, true)
	x.end(label, false)
}

// positions records the group's offsets, with and without require_stable.
func (x *transactor) positions(label string) {
	for _, stable := range []bool{false, true} {
		x.ask(fmt.Sprint(label, ", stable: ", stable), &kmsg.OffsetFetchRequest{Group: x.group, RequireStable: stable,
			Topics: []kmsg.OffsetFetchRequestTopic{{Topic: x.topic, Partitions: []int32{0, 1}}}})
		if x.has(kmsg.OffsetFetch, 2) {
			x.ask(fmt.Sprint(label, ", of all, stable: ", stable), &kmsg.OffsetFetchRequest{Group: x.group, RequireStable: stable})
		}
	}
}

// visible records the group's offsets, and the values that consumers of the first partition receive.
func (x *transactor) visible(label string) {
	x.positions(label)
	fields := map[string]string{}
	for i, level := range []kgo.IsolationLevel{kgo.ReadUncommitted(), kgo.ReadCommitted()} {
		var values []string
		for next, last := int64(0), int64(-1); next > last; {
			request := fetch(x.topic, next, 0)
			request.IsolationLevel, last = int8(i), next
			var p kgo.FetchPartition
			p, next = kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{IsolationLevel: level, Offset: next},
				&x.send(request)().(*kmsg.FetchResponse).Topics[0].Partitions[0], kgo.DefaultDecompressor(), nil)
			require.NoError(x.t, p.Err)
			for _, r := range p.Records {
				values = append(values, string(r.Value))
			}
		}
		fields[[]string{"uncommitted", "committed"}[i]] = strings.Join(values, " ")
	}
	x.steps = append(x.steps, step{"Fetch of values " + label, kmsg.Fetch.Int16(), x.versions[kmsg.Fetch.Int16()], fields})
}

// inspect records what an administrator sees of the producer. Times are recorded only as present or not.
func (x *transactor) inspect(label string) {
	list := &kmsg.ListTransactionsRequest{ProducerIDFilters: []int64{x.producer}, DurationFilterMillis: -1}
	x.ask(label, list)
	list.StateFilters = []string{"Ongoing", "PrepareAbort", "unheard of"}
	x.ask(label+", by state", list)
	describe := &kmsg.DescribeTransactionsRequest{TransactionalIDs: []string{x.id, x.name("unknown")}}
	transactions := x.retry(describe).(*kmsg.DescribeTransactionsResponse)
	transactions.TransactionStates[0].StartTimestamp = min(transactions.TransactionStates[0].StartTimestamp, 1)
	for _, topic := range transactions.TransactionStates[0].Topics {
		slices.Sort(topic.Partitions)
	}
	x.record(label, describe, transactions)
	partitions := &kmsg.DescribeProducersRequest{Topics: []kmsg.DescribeProducersRequestTopic{{Topic: x.topic, Partitions: []int32{0, 1, 2}}}}
	producers := x.retry(partitions).(*kmsg.DescribeProducersResponse)
	for _, partition := range producers.Topics[0].Partitions {
		for i := range partition.ActiveProducers {
			partition.ActiveProducers[i].LastTimestamp = min(partition.ActiveProducers[i].LastTimestamp, 1)
		}
	}
	x.record(label, partitions, producers)
}

func inspection(s *session) {
	x := newTransactor(s)
	x.init("first", -1, -1)
	x.inspect("before the first transaction")
	x.ask("plain", x.add(0, 1))
	x.ask("in a transaction", x.batch(0, 0, "a", "b"))
	x.inspect("in a transaction")
	x.end("plain", true)
	x.inspect("after a commit")
	x.ask("of the next transaction", x.add(0))
	x.end("plain", false)
	x.inspect("after an abort")
}

func transactions(s *session) {
	x := newTransactor(s)
	for _, x.timeout = range []int32{-1, 0, 86_400_001, 900_000} {
		x.init(fmt.Sprint("with a timeout of ", x.timeout), -1, -1)
	}
	x.end("before the first transaction", true)
	x.end("before the first transaction", false)
	x.ask("before the first transaction", x.batch(0, 0, "early"))
	x.ask("before the first transaction", x.offset(1, 1))
	x.ask("of good and unknown partitions", x.add(0, 2, -1))
	unknown := x.add(0)
	unknown.Topics[0].Topic = s.name("unknown")
	x.ask("of an unknown topic", unknown)
	unknown.Topics[0].Topic = "a b"
	x.ask("of an invalid name", unknown)
	x.end("after refusals", true)

	x.ask("plain", x.add(0))
	x.ask("of a partition twice", x.add(0, 0))
	x.ask("of no partitions", x.add())
	x.ask("in a transaction", x.batch(0, 0, "a", "b"))
	x.ask("in a transaction, repeated", x.batch(0, 0, "a", "b"))
	x.ask("after a gap", x.batch(0, 3, "gap"))
	x.ask("to a partition that was not added", x.batch(1, 0, "stray"))
	x.ask("to an unknown partition", x.batch(2, 0, "stray"))
	x.ask("before its group was added", x.offset(1, 1))
	x.ask("plain", x.addGroup())
	x.ask("plain", x.offset(2, 1))
	x.ask("of good and unknown partitions", x.offset(3, 1, 2, -1))
	x.ask("of no partitions", x.offset(3))
	described := x.offset(3, 1)
	for _, metadata := range []string{"a\x00é", strings.Repeat("m", 4097)} {
		described.Topics[0].Partitions[0].Metadata = &metadata
		x.ask(fmt.Sprint("with metadata of length ", len(metadata)), described)
	}
	described.Topics[0].Topic = s.name("unknown")
	x.ask("of an unknown topic", described)
	x.visible("in a transaction")
	x.end("plain", true)
	x.end("after a commit", false)
	x.ask("after a commit", x.batch(0, 2, "late"))
	x.ask("after a commit", x.offset(4, 1))
	x.visible("after a commit")

	x.ask("of the next transaction", x.add(0))
	x.ask("in a transaction that aborts", x.batch(0, 2, "aborted"))
	x.ask("of the next transaction", x.addGroup())
	x.ask("of the next transaction", x.offset(4, 1))
	x.positions("in the next transaction")
	x.end("plain", false)
	x.end("after an abort", true)
	x.visible("after an abort")

	x.ask("after an abort", x.add(0))
	x.ask("in a transaction after an abort", x.batch(0, 3, "c"))
	outside := produce(x.topic, 0, encode(func(b *kmsg.RecordBatch) { b.ProducerID, b.ProducerEpoch, b.FirstSequence = x.producer, x.epoch, 4 }, "outside"))
	x.ask("outside the producer's open transaction", outside)
	x.end("after an abort and a new beginning", true)
	x.visible("after three transactions")
	x.ask("of the end after transactions", listOffsets(x.topic, -1, 0))

	x.ask("before a deletion of records", x.add(0))
	s.send(&kmsg.DeleteRecordsRequest{TimeoutMillis: timeoutMillis, Topics: []kmsg.DeleteRecordsRequestTopic{
		{Topic: x.topic, Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Offset: -1}}}}})()
	x.ask("in a transaction after a deletion of records", x.batch(0, 4, "d"))
	x.end("after a deletion of records", true)
}

func fencing(s *session) {
	x := newTransactor(s)
	x.producer, x.epoch = 1<<40, 0
	x.attempt("with an unknown transactional id", 0)
	x.epoch = -1
	x.init("first", -1, -1)
	x.ask("first", x.add(0))
	x.ask("in a transaction that is fenced", x.batch(0, 0, "fenced"))
	x.ask("first", x.addGroup())
	x.ask("first", x.offset(1, 1))
	old := *x
	x.init("during a transaction", -1, -1)
	old.attempt("when fenced", 1)
	x.visible("after fencing")
	x.ask("of the successor", x.add(0))
	x.ask("in a transaction of the successor", x.batch(0, 0, "a"))
	x.ask("of the successor", x.addGroup())
	old.attempt("when fenced, during a transaction", 1)
	other := *x
	other.producer++
	other.attempt("with another producer id", 0)
	other = *x
	other.epoch++
	other.attempt("with a future epoch", 0)
	x.end("of the successor", true)
	x.visible("of the successor")
	if s.has(kmsg.InitProducerID, 3) {
		old.init("when fenced", old.producer, old.epoch)
		other.init("with another producer id", x.producer+1, x.epoch)
		old = *x
		x.init("of the next epoch", old.producer, old.epoch)
		x.init("of the next epoch, again", old.producer, old.epoch)
		other.id, other.epoch = s.name("forgotten"), -1
		other.init("of a forgotten transactional id", x.producer, x.epoch)
	}

	// The timeout must be long enough for the offsets to arrive, so it is raised until they do.
	for x.timeout = 500; ; x.timeout *= 2 {
		steps := len(s.steps)
		x.init("with a short timeout", -1, -1)
		x.retry(x.addGroup())
		if x.retry(x.offset(1, 1)).(*kmsg.TxnOffsetCommitResponse).Topics[0].Partitions[0].ErrorCode == 0 {
			break
		}
		require.Less(s.t, x.timeout, int32(timeoutMillis))
		s.steps = s.steps[:steps]
	}
	await(s.t, "the timeout", func() bool { return x.retry(x.addGroup()).(*kmsg.AddOffsetsToTxnResponse).ErrorCode != 0 })
	x.attempt("after the timeout", 0)
	x.positions("after the timeout")
	x.init("after the timeout", x.producer, x.epoch)
}

// transactionalOffsets sends offsets in a transaction while their group changes.
func transactionalOffsets(s *session) {
	x := newTransactor(s)
	x.init("first", -1, -1)
	member := func(label, id string, generation int32, instance *string) {
		request := x.offset(2, 1)
		request.MemberID, request.Generation, request.InstanceID = id, generation, instance
		x.ask(label, request)
	}
	x.ask("plain", x.addGroup())
	member("of a stranger in an unknown group", "stranger", 1, nil)
	a := s.join("first", s.identifyMember(join(x.group, "", x.topic))).MemberID
	member("before the assignment", a, 1, nil)
	s.ask("first", syncGroup(x.group, a, 1, a))
	member("of a member", a, 1, nil)
	member("of another generation", a, 2, nil)
	member("without a generation", a, -1, nil)
	member("without a member id", "", 1, nil)
	member("of a stranger", "stranger", 1, nil)
	member("of an unknown instance", a, 1, new("one"))
	member("from outside", "", -1, nil)
	s.ask("of the member", leave(x.group, a))
	member("of a member that has left", a, 1, nil)
	x.end("after the member has left", true)
	x.positions("after the member has left")

	for _, commits := range []bool{true, false} {
		x.ask("before a plain commit", x.addGroup())
		x.ask("before a plain commit", x.offset(4, 1))
		x.ask("during a transaction", commit(x.group, "", -1, x.topic, 3, 1))
		x.positions("of a superseded offset")
		x.end("after a plain commit", commits)
		x.positions("after a plain commit")
	}
	x.ask("before a deletion", x.addGroup())
	x.ask("before a deletion", x.offset(5, 1))
	x.ask("during a transaction", &kmsg.OffsetDeleteRequest{Group: x.group, Topics: []kmsg.OffsetDeleteRequestTopic{
		{Topic: x.topic, Partitions: []kmsg.OffsetDeleteRequestTopicPartition{{Partition: 1}}}}})
	x.end("after a deletion of its offset", true)
	x.positions("after a deletion of the offset")

	joined := s.join("again", s.identifyMember(join(x.group, "", x.topic)))
	x.ask("during a rebalance", x.addGroup())
	member("during a rebalance", joined.MemberID, joined.Generation, nil)
	x.end("during a rebalance", true)
	x.positions("during a rebalance")
	x.ask("before a successor joins", x.addGroup())
	member("before a successor joins", joined.MemberID, joined.Generation, nil)
	s.ask("before a successor joins", leave(x.group, joined.MemberID))
	s.join("of the successor", s.identifyMember(join(x.group, "", x.topic)))
	x.end("after a successor has joined", true)
}

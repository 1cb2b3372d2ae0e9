package compat

import (
	"context"
	"encoding/binary"
	"hash/crc32"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"
)

// kafkaSession is the work of Kafka clients that startKafka leaves unfinished, and that finish completes, possibly with
// another server. The producers and the group member send their own requests, because a client library would hide a
// loss of their state by starting again. The topic, the group and the transactional id have the same name.
type kafkaSession struct {
	*installation
	name                      string
	client                    *kgo.Client
	versions                  []kmsg.ApiVersionsResponseApiKey
	record                    *kgo.Record
	idempotent, transactional *kmsg.InitProducerIDResponse
	member                    *kmsg.JoinGroupResponse
	finishRebalance           func() // nil before release 6
	keepsEpochs               bool   // whether the first server has stored the leader epochs of commits
}

// The partitions of the topic, by what writes to them.
const (
	ofLibrary = iota
	ofIdempotent
	ofTransaction
)

// kafkaTimeout is that of the session and of the transaction, which must outlast an upgrade on a busy machine.
const kafkaTimeout = int32(15 * time.Minute / time.Millisecond)

// startKafka leaves a topic with settings, a record that no message can hold as it is, an idempotent producer, a group
// with a member and committed offsets, and an open transaction with a record and an offset. From release 6 on, it also
// leaves a rebalance in the consumer protocol.
func (in *installation) startKafka(server *tree) *kafkaSession {
	k := &kafkaSession{installation: in, name: newQueueName(), keepsEpochs: server.release >= 7}
	k.client = in.newKafkaClient(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	defer k.client.Close()
	k.versions = k.listVersions()
	_, err := kadm.NewClient(k.client).CreateTopic(in.t.Context(), 3, 1,
		map[string]*string{"retention.ms": new("86400000"), "segment.bytes": new("1048576")}, k.name)
	require.NoError(in.t, err)

	k.record = &kgo.Record{
		Topic: k.name, Partition: ofLibrary, Key: []byte{0xff}, Value: []byte{0, 0xfe}, Timestamp: time.UnixMilli(1234),
		Headers: []kgo.RecordHeader{{Key: "h", Value: []byte{0x80}}, {Key: "h"}},
	}
	require.NoError(in.t, k.client.ProduceSync(in.t.Context(), k.record).FirstErr())

	k.idempotent = k.initProducer(nil)
	require.EqualValues(in.t, 0, k.produce(ofIdempotent, 0, "committed by the member"))
	require.EqualValues(in.t, 1, k.produce(ofIdempotent, 1, "committed by the transaction"))
	require.EqualValues(in.t, 2, k.produce(ofIdempotent, 2, "sent twice"))
	k.joinGroup()
	k.commitOffset(1)
	k.openTransaction(2)
	if server.release >= 6 {
		k.finishRebalance = k.startRebalance()
	}
	return k
}

// finish requires that every client of startKafka can continue, and that a new consumer then receives the rest.
func (k *kafkaSession) finish() {
	t := k.t
	k.client = k.newKafkaClient()
	defer k.client.Close()
	k.requireVersionsAreKept()
	k.requireTopicSettings()
	if k.finishRebalance != nil {
		k.finishRebalance()
	}

	require.EqualValues(t, 2, k.produce(ofIdempotent, 2, "sent twice"), "a repeated batch gets its first offset")
	require.EqualValues(t, 3, k.produce(ofIdempotent, 3, "next in sequence"))

	require.Equal(t, "assignment", string(k.syncGroup(nil)), "the member is still in its generation")
	ends, err := kadm.NewClient(k.client).ListEndOffsets(t.Context(), k.name)
	require.NoError(t, err)
	require.Zero(t, ends[k.name][ofTransaction].Offset, "an open transaction has stored nothing")
	k.requireOffset(1, "by the member")
	k.produce(ofTransaction, 1, "staged later")
	require.Zero(t, send[*kmsg.EndTxnResponse](k, &kmsg.EndTxnRequest{
		TransactionalID: k.name, ProducerID: k.transactional.ProducerID, ProducerEpoch: k.transactional.ProducerEpoch, Commit: true,
	}).ErrorCode)
	k.requireOffset(2, "by the transaction")

	require.Zero(t, send[*kmsg.LeaveGroupResponse](k, &kmsg.LeaveGroupRequest{
		Group: k.name, Members: []kmsg.LeaveGroupRequestMember{{MemberID: k.member.MemberID, InstanceID: &k.name}},
	}).Members[0].ErrorCode)
	k.requireRemainingRecords()
}

func (in *installation) newKafkaClient(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers("127.0.0.1:"+in.kafkaPort), kgo.RetryTimeout(patience),
		kgo.SASL(plain.Auth{User: "any", Pass: in.token}.AsMechanism()))...)
	require.NoError(in.t, err)
	return client
}

// send returns the response to a request. The caller checks its error codes.
func send[Response kmsg.Response](k *kafkaSession, request kmsg.Request) Response {
	k.t.Helper()
	response, err := k.client.SeedBrokers()[0].Request(k.t.Context(), request)
	require.NoError(k.t, err)
	return response.(Response)
}

func (k *kafkaSession) listVersions() []kmsg.ApiVersionsResponseApiKey {
	return send[*kmsg.ApiVersionsResponse](k, &kmsg.ApiVersionsRequest{ClientSoftwareName: "test", ClientSoftwareVersion: "1"}).ApiKeys
}

func (k *kafkaSession) requireVersionsAreKept() {
	now := map[int16]kmsg.ApiVersionsResponseApiKey{}
	for _, api := range k.listVersions() {
		now[api.ApiKey] = api
	}
	require.NotEmpty(k.t, k.versions)
	for _, before := range k.versions {
		after, ok := now[before.ApiKey]
		require.True(k.t, ok && after.MinVersion <= before.MinVersion && after.MaxVersion >= before.MaxVersion,
			"%s has lost some of the versions %d to %d", kmsg.NameForKey(before.ApiKey), before.MinVersion, before.MaxVersion)
	}
}

func (k *kafkaSession) requireTopicSettings() {
	described, err := kadm.NewClient(k.client).DescribeTopicConfigs(k.t.Context(), k.name)
	require.NoError(k.t, err)
	settings := map[string]string{}
	for _, setting := range described[0].Configs {
		settings[setting.Key] = setting.MaybeValue()
	}
	require.Subset(k.t, settings, map[string]string{"retention.ms": "86400000", "segment.bytes": "1048576"})
}

func (k *kafkaSession) initProducer(transactionalID *string) *kmsg.InitProducerIDResponse {
	producer := send[*kmsg.InitProducerIDResponse](k, &kmsg.InitProducerIDRequest{
		TransactionalID: transactionalID, TransactionTimeoutMillis: kafkaTimeout, ProducerID: -1, ProducerEpoch: -1,
	})
	require.Zero(k.t, producer.ErrorCode)
	return producer
}

// produce sends one record as the producer of a partition, and returns its offset.
func (k *kafkaSession) produce(partition, sequence int32, value string) int64 {
	k.t.Helper()
	const transactionalBatch = 0x10
	record := kmsg.Record{Value: []byte(value)}
	record.Length = int32(len(record.AppendTo(nil)) - 1) // without the length itself, which takes one byte
	batch := kmsg.RecordBatch{Magic: 2, FirstSequence: sequence, NumRecords: 1, Records: record.AppendTo(nil)}
	request, producer := &kmsg.ProduceRequest{}, k.idempotent
	if partition == ofTransaction {
		request.TransactionID, producer, batch.Attributes = &k.name, k.transactional, transactionalBatch
	}
	batch.ProducerID, batch.ProducerEpoch = producer.ProducerID, producer.ProducerEpoch
	// The length and the checksum each cover the bytes that follow them.
	encoded := batch.AppendTo(nil)
	binary.BigEndian.PutUint32(encoded[8:], uint32(len(encoded[12:])))
	binary.BigEndian.PutUint32(encoded[17:], crc32.Checksum(encoded[21:], crc32.MakeTable(crc32.Castagnoli)))
	request.Acks, request.Topics = -1, []kmsg.ProduceRequestTopic{{
		Topic: k.name, Partitions: []kmsg.ProduceRequestTopicPartition{{Partition: partition, Records: encoded}},
	}}
	result := send[*kmsg.ProduceResponse](k, request).Topics[0].Partitions[0]
	require.Zero(k.t, result.ErrorCode, value)
	return result.BaseOffset
}

// joinGroup makes a static member the leader of the group.
func (k *kafkaSession) joinGroup() {
	subscription := kmsg.ConsumerMemberMetadata{Topics: []string{k.name}}
	k.member = send[*kmsg.JoinGroupResponse](k, &kmsg.JoinGroupRequest{
		Group: k.name, InstanceID: &k.name, SessionTimeoutMillis: kafkaTimeout, RebalanceTimeoutMillis: kafkaTimeout,
		ProtocolType: "consumer", Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "range", Metadata: subscription.AppendTo(nil)}},
	})
	require.Zero(k.t, k.member.ErrorCode)
	k.syncGroup([]kmsg.SyncGroupRequestGroupAssignment{{MemberID: k.member.MemberID, MemberAssignment: []byte("assignment")}})
}

// syncGroup returns the member's assignment.
func (k *kafkaSession) syncGroup(assignments []kmsg.SyncGroupRequestGroupAssignment) []byte {
	synced := send[*kmsg.SyncGroupResponse](k, &kmsg.SyncGroupRequest{
		Group: k.name, Generation: k.member.Generation, MemberID: k.member.MemberID, InstanceID: &k.name,
		ProtocolType: k.member.ProtocolType, Protocol: k.member.Protocol, GroupAssignment: assignments,
	})
	require.Zero(k.t, synced.ErrorCode)
	return synced.MemberAssignment
}

func (k *kafkaSession) commitOffset(offset int64) {
	require.Zero(k.t, send[*kmsg.OffsetCommitResponse](k, &kmsg.OffsetCommitRequest{
		Group: k.name, Generation: k.member.Generation, MemberID: k.member.MemberID, InstanceID: &k.name,
		Topics: []kmsg.OffsetCommitRequestTopic{{Topic: k.name, Partitions: []kmsg.OffsetCommitRequestTopicPartition{
			{Partition: ofIdempotent, Offset: offset, LeaderEpoch: leaderEpoch(offset), Metadata: new("by the member")},
		}}},
	}).Topics[0].Partitions[0].ErrorCode)
}

func (k *kafkaSession) requireOffset(offset int64, metadata string) {
	k.t.Helper()
	offsets, err := kadm.NewClient(k.client).FetchOffsets(k.t.Context(), k.name)
	require.NoError(k.t, err)
	got := offsets[k.name][ofIdempotent]
	require.Equal(k.t, []any{offset, metadata}, []any{got.At, got.Metadata})
	if k.keepsEpochs {
		require.Equal(k.t, leaderEpoch(offset), got.LeaderEpoch)
	}
}

// leaderEpoch returns the epoch that is committed with an offset.
func leaderEpoch(offset int64) int32 { return int32(offset) + 10 }

// openTransaction stages a record and an offset of the member.
func (k *kafkaSession) openTransaction(offset int64) {
	k.transactional = k.initProducer(&k.name)
	id, epoch := k.transactional.ProducerID, k.transactional.ProducerEpoch
	require.Zero(k.t, send[*kmsg.AddPartitionsToTxnResponse](k, &kmsg.AddPartitionsToTxnRequest{
		TransactionalID: k.name, ProducerID: id, ProducerEpoch: epoch,
		Topics: []kmsg.AddPartitionsToTxnRequestTopic{{Topic: k.name, Partitions: []int32{ofTransaction}}},
	}).Topics[0].Partitions[0].ErrorCode)
	k.produce(ofTransaction, 0, "staged first")
	require.Zero(k.t, send[*kmsg.AddOffsetsToTxnResponse](k, &kmsg.AddOffsetsToTxnRequest{
		TransactionalID: k.name, ProducerID: id, ProducerEpoch: epoch, Group: k.name,
	}).ErrorCode)
	require.Zero(k.t, send[*kmsg.TxnOffsetCommitResponse](k, &kmsg.TxnOffsetCommitRequest{
		TransactionalID: k.name, ProducerID: id, ProducerEpoch: epoch,
		Group: k.name, Generation: k.member.Generation, MemberID: k.member.MemberID, InstanceID: &k.name,
		Topics: []kmsg.TxnOffsetCommitRequestTopic{{Topic: k.name, Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{
			{Partition: ofIdempotent, Offset: offset, LeaderEpoch: leaderEpoch(offset), Metadata: new("by the transaction")},
		}}},
	}).Topics[0].Partitions[0].ErrorCode)
}

// requireRemainingRecords consumes the topic as the group, with the client library.
func (k *kafkaSession) requireRemainingRecords() {
	consumer := k.newKafkaClient(kgo.ConsumerGroup(k.name), kgo.ConsumeTopics(k.name), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	defer consumer.Close()
	ctx, cancel := context.WithTimeout(k.t.Context(), patience)
	defer cancel()
	values := map[int32][]string{}
	for received := 0; received < 5; {
		fetches := consumer.PollFetches(ctx)
		require.NoError(k.t, fetches.Err(), "after %q", values)
		for _, r := range fetches.Records() {
			received++
			values[r.Partition] = append(values[r.Partition], string(r.Value))
			if r.Partition == ofLibrary {
				require.Equal(k.t, []any{k.record.Key, k.record.Headers, k.record.Timestamp}, []any{r.Key, r.Headers, r.Timestamp})
			}
		}
	}
	require.Equal(k.t, map[int32][]string{
		ofLibrary:     {string(k.record.Value)},
		ofIdempotent:  {"sent twice", "next in sequence"},
		ofTransaction: {"staged first", "staged later"},
	}, values)
}

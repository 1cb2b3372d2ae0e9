package compat

import (
	"slices"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// consumerMember is a member of a group with Kafka's consumer protocol, on the topic of a kafkaSession.
type consumerMember struct {
	*kafkaSession
	group, id  string
	epoch      int32
	topicID    [16]byte
	partitions []int32
}

// beyondTheLog is an offset that a group can commit although no partition has it.
const beyondTheLog = 1000

// startRebalance leaves a group in which a static member has been told to give up a partition, for which a member with a
// pattern waits. The returned function requires that the partition moves only when the first member has confirmed that.
func (k *kafkaSession) startRebalance() (finish func()) {
	t, group := k.t, k.name+"-consumers"
	first, second := &consumerMember{kafkaSession: k, group: group, id: "first"}, &consumerMember{kafkaSession: k, group: group, id: "second"}
	first.join(kmsg.ConsumerGroupHeartbeatRequest{InstanceID: &k.name, SubscribedTopicNames: []string{k.name}})
	first.awaitPartitions(3)
	first.commit(ofIdempotent, 1)
	first.commit(ofLibrary, beyondTheLog)
	second.join(kmsg.ConsumerGroupHeartbeatRequest{SubscribedTopicRegex: new("(" + k.name + ")")})
	first.awaitPartitions(2)
	kept := first.partitions

	return func() {
		second.report()
		require.Empty(t, second.partitions, "the revoked partition still has its owner")
		first.commit(ofTransaction, 0)
		first.report()
		require.ElementsMatch(t, kept, first.partitions)
		second.awaitPartitions(1)
		require.ElementsMatch(t, []int32{0, 1, 2}, slices.Concat(kept, second.partitions))

		first.leave()
		second.awaitPartitions(3)
		offsets, err := kadm.NewClient(k.client).FetchOffsets(t.Context(), group)
		require.NoError(t, err)
		require.Equal(t, []int64{1, beyondTheLog}, []int64{offsets[k.name][ofIdempotent].At, offsets[k.name][ofLibrary].At})
		second.leave()
	}
}

// heartbeat sends a request in the member's epoch, requires success, and takes over any new assignment.
func (m *consumerMember) heartbeat(request kmsg.ConsumerGroupHeartbeatRequest) {
	m.t.Helper()
	request.Group, request.MemberID, request.MemberEpoch, request.RebalanceTimeoutMillis = m.group, m.id, m.epoch, kafkaTimeout
	response := send[*kmsg.ConsumerGroupHeartbeatResponse](m.kafkaSession, &request)
	require.Zero(m.t, response.ErrorCode, "heartbeat of %s: %s", m.id, toJSON(response))
	m.epoch = response.MemberEpoch
	if response.Assignment != nil {
		m.partitions = nil
		for _, topic := range response.Assignment.Topics {
			m.topicID, m.partitions = topic.TopicID, topic.Partitions
		}
	}
}

func (m *consumerMember) join(subscription kmsg.ConsumerGroupHeartbeatRequest) {
	subscription.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	m.heartbeat(subscription)
}

// report confirms the partitions that the member was last given.
func (m *consumerMember) report() {
	topics := []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	if len(m.partitions) > 0 {
		topics = append(topics, kmsg.ConsumerGroupHeartbeatRequestTopic{TopicID: m.topicID, Partitions: m.partitions})
	}
	m.heartbeat(kmsg.ConsumerGroupHeartbeatRequest{Topics: topics})
}

func (m *consumerMember) leave() {
	m.epoch = -1
	m.heartbeat(kmsg.ConsumerGroupHeartbeatRequest{})
}

// awaitPartitions returns as soon as the member has been given that many partitions.
func (m *consumerMember) awaitPartitions(count int) {
	await(m.t, "the partitions of "+m.id, func() bool {
		m.report()
		return len(m.partitions) == count
	})
}

func (m *consumerMember) commit(partition int32, offset int64) {
	require.Zero(m.t, send[*kmsg.OffsetCommitResponse](m.kafkaSession, &kmsg.OffsetCommitRequest{
		Group: m.group, Generation: m.epoch, MemberID: m.id,
		Topics: []kmsg.OffsetCommitRequestTopic{{Topic: m.name, TopicID: m.topicID, Partitions: []kmsg.OffsetCommitRequestTopicPartition{
			{Partition: partition, Offset: offset},
		}}},
	}).Topics[0].Partitions[0].ErrorCode)
}

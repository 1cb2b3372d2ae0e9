package kafka

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// consumerHeartbeat answers ConsumerGroupHeartbeat, versions 0 to 1.
//
// Differences from Kafka:
//   - A join waits while the group has classic members, or while workers are using it on one of the topics.
//   - A seek or a failover fences the members. They join again, as does a member of an unknown group.
//   - An assignment is repeated until the member reports it, and a member that waits for a partition asks more often.
//   - A pattern applies at once, and the uniform assignor may choose other partitions.
func (r *request) consumerHeartbeat(in *kmsg.ConsumerGroupHeartbeatRequest, out *kmsg.ConsumerGroupHeartbeatResponse) error {
	args := r.heartbeatArguments(in)
	var patterns []string
	if codec.Deref(args.Pattern) != "" {
		patterns = []string{*args.Pattern}
	}
	row, err := r.sendHeartbeat(args, patterns)
	if err == nil && len(row.Patterns) > 0 && !slices.Equal(row.Patterns, patterns) {
		row, err = r.sendHeartbeat(args, row.Patterns)
	}
	if out.ErrorCode, out.ErrorMessage = r.describe(groupError(err, row.Error, row.Reason), in.Group); out.ErrorCode != 0 {
		return nil
	}
	if out.MemberID, out.MemberEpoch = &args.MemberID, in.MemberEpoch; in.MemberEpoch < 0 {
		return nil
	}
	if row.Reason != "" {
		r.logRefusal("a topic is not assigned to a Kafka group", errors.New(row.Reason), "name", wire.Clip(in.Group, 300))
	}
	out.MemberEpoch, out.HeartbeatIntervalMillis = row.Epoch, int32(r.nextHeartbeat(row).Milliseconds())
	if row.HasAssignment {
		out.Assignment = assignmentOf(row)
	}
	return r.reserve(20 * len(row.Partitions))
}

// nextHeartbeat returns the interval for a member. Nobody reads a partition from the moment its owner gives it up until
// the next heartbeat of its target, so that asks more often, though all members together at most 200 times a second.
func (r *request) nextHeartbeat(row db.KafkaHeartbeatRow) time.Duration {
	regular := r.cfg.HeartbeatInterval
	if !row.Waiting {
		return regular
	}
	return min(regular, max(regular/20, time.Duration(row.Members)*time.Second/200))
}

func (r *request) heartbeatArguments(in *kmsg.ConsumerGroupHeartbeatRequest) db.KafkaConsumerHeartbeatParams {
	args := db.KafkaConsumerHeartbeatParams{
		ConsumerGroup: storable(in.Group), MemberID: storable(in.MemberID), Epoch: in.MemberEpoch, Pattern: in.SubscribedTopicRegex,
		Assignor: storableOrNil(in.ServerAssignor), InstanceID: storableOrNil(in.InstanceID), RackID: storableOrNil(in.RackID),
		RebalanceTimeoutMs: in.RebalanceTimeoutMillis, SessionTimeoutMs: int32(r.cfg.SessionTimeout.Milliseconds()),
		ClientID: storable(r.clientID), ClientHost: r.clientHost(), TenantID: r.tenant(),
	}
	if in.Version == 0 && in.MemberID == "" && in.MemberEpoch == 0 { // later clients choose their own
		args.MemberID = uuid.NewString()
	}
	if in.SubscribedTopicNames != nil {
		args.Topics = []string{}
	}
	for _, topic := range in.SubscribedTopicNames {
		if canExist(topic) {
			args.Topics = append(args.Topics, topic)
		}
	}
	if in.Topics != nil {
		args.TopicIds = []uuid.UUID{}
	}
	for _, topic := range in.Topics {
		for _, n := range topic.Partitions {
			args.TopicIds, args.Partitions = append(args.TopicIds, topic.TopicID), append(args.Partitions, n)
		}
	}
	return args
}

// sendHeartbeat passes a heartbeat to the database, with the matches of the given patterns.
func (r *request) sendHeartbeat(args db.KafkaConsumerHeartbeatParams, patterns []string) (row db.KafkaHeartbeatRow, err error) {
	if err = r.authorize(); err == nil && len(patterns) > 0 {
		args.Matches, err = r.matchTopics(patterns)
	}
	if err != nil {
		return row, err
	}
	if args.Epoch == 0 { // a late join would free the partitions that the member has received after repeating it
		err = r.callIfAwaited(func(ctx context.Context, q db.Querier) (err error) {
			row, err = q.KafkaConsumerHeartbeat(ctx, args)
			return err
		})
		return row, err
	}
	key := memberKey{args.TenantID, args.ConsumerGroup, args.MemberID}
	err = r.sessions.heartbeat(key, r.cfg.HeartbeatInterval, func(ctx context.Context, q db.Querier, serverID *uuid.UUID, reportMs int32) (_ bool, err error) {
		args.ServerID, args.ReportMs = serverID, reportMs
		row, err = q.KafkaConsumerHeartbeat(ctx, args)
		return row.Error == "" && args.Epoch >= 0, err
	})
	return row, err
}

func assignmentOf(row db.KafkaHeartbeatRow) *kmsg.ConsumerGroupHeartbeatResponseAssignment {
	var topics []kmsg.ConsumerGroupHeartbeatResponseAssignmentTopic
	for i, id := range row.TopicIds {
		if i == 0 || id != row.TopicIds[i-1] {
			topics = append(topics, kmsg.ConsumerGroupHeartbeatResponseAssignmentTopic{TopicID: id})
		}
		topic := &topics[len(topics)-1]
		topic.Partitions = append(topic.Partitions, row.Partitions[i])
	}
	return &kmsg.ConsumerGroupHeartbeatResponseAssignment{Topics: topics}
}

// describedMember is an element of KafkaConsumersRow.Members.
type describedMember struct {
	kmsg.ConsumerGroupDescribeResponseGroupMember
	Owned, Target describedTopics
}

type describedTopics []struct {
	ID         uuid.UUID
	Topic      string
	Partitions []int32
}

func (topics describedTopics) assignment() (all kmsg.Assignment) {
	for _, t := range topics {
		all.TopicPartitions = append(all.TopicPartitions, kmsg.AssignmentTopicPartition{TopicID: t.ID, Topic: t.Topic, Partitions: t.Partitions})
	}
	return all
}

// describeConsumers answers ConsumerGroupDescribe, versions 0 to 1.
//
// Differences from Kafka: it reports no authorized operations, and does not find a group that has been empty for an
// hour. Clients then ask with DescribeGroups.
func (r *request) describeConsumers(in *kmsg.ConsumerGroupDescribeRequest, out *kmsg.ConsumerGroupDescribeResponse) error {
	size := func(row db.KafkaConsumersRow) int { return len(row.Members) }
	eachGroup(in.Groups, func(name string) (db.KafkaConsumersRow, error) {
		return readCharged(r, size, func(maxBytes int32) (row db.KafkaConsumersRow, err error) {
			err = r.callOrWithhold(func(ctx context.Context, q db.Querier) (err error) {
				row, err = q.KafkaDescribeConsumers(ctx, db.KafkaDescribeConsumersParams{ConsumerGroup: name, MaxBytes: maxBytes, TenantID: r.tenant()})
				return err
			})
			return row, err
		})
	}, func(name string, row db.KafkaConsumersRow, err error) {
		var members []describedMember
		if err == nil {
			err = json.Unmarshal(row.Members, &members)
		}
		group := kmsg.NewConsumerGroupDescribeResponseGroup()
		group.Group, group.State, group.AssignorName = name, row.State, row.Assignor
		group.Epoch, group.AssignmentEpoch = row.Generation, row.AssignedGeneration
		if row.Error == kerr.GroupIDNotFound.Message { // clients ask about every classic group, so this is not logged
			group.ErrorCode, group.ErrorMessage = kerr.GroupIDNotFound.Code, new("the group does not exist, or has group.protocol=classic")
		} else {
			group.ErrorCode, group.ErrorMessage = r.describe(groupError(err, row.Error, ""), name)
		}
		for _, m := range members {
			m.Assignment, m.TargetAssignment, m.MemberType = m.Owned.assignment(), m.Target.assignment(), 1
			group.Members = append(group.Members, m.ConsumerGroupDescribeResponseGroupMember)
		}
		out.Groups = append(out.Groups, group)
	})
	return nil
}

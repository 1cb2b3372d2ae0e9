package kafka

import (
	"cmp"
	"context"
	"errors"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/db"
)

// commitOffsets answers OffsetCommit, versions 2 to 9.
//
// Differences from Kafka: offsets never expire. A member of an unknown group gets
// ILLEGAL_GENERATION also in version 9, and joins again.
func (r *request) commitOffsets(in *kmsg.OffsetCommitRequest, out *kmsg.OffsetCommitResponse) error {
	args := db.KafkaCommitOffsetsParams{
		ConsumerGroup: storable(in.Group), MemberID: storable(in.MemberID), InstanceID: storableOrNil(in.InstanceID),
		Generation: in.Generation, TenantID: r.tenant(),
	}
	for _, topic := range in.Topics {
		for _, p := range topic.Partitions {
			args.Topics, args.Partitions = append(args.Topics, lookupName(topic.Topic)), append(args.Partitions, p.Partition)
			args.Offsets, args.Metadata = append(args.Offsets, p.Offset), append(args.Metadata, []byte(codec.Deref(p.Metadata)))
			args.LeaderEpochs = append(args.LeaderEpochs, max(p.LeaderEpoch, -1))
		}
	}
	nextCode := func() int16 { return 0 }
	if !r.isCommitted(args) {
		nextCode = r.commit(args)
	}
	for _, topic := range in.Topics {
		answer := kmsg.OffsetCommitResponseTopic{Topic: topic.Topic}
		for _, p := range topic.Partitions {
			answer.Partitions = append(answer.Partitions, kmsg.OffsetCommitResponseTopicPartition{Partition: p.Partition, ErrorCode: nextCode()})
		}
		if len(answer.Partitions) > 0 {
			out.Topics = append(out.Topics, answer)
		}
	}
	return nil
}

// isCommitted reports whether a commit can be answered without a transaction, because it would change nothing. Only an
// idle consumer pays for the question, which is asked if the offsets have the same sum as in the previous commit.
func (r *request) isCommitted(args db.KafkaCommitOffsetsParams) (committed bool) {
	previous := r.committedSum
	r.committedSum = 1
	for _, offset := range args.Offsets {
		r.committedSum += offset
	}
	if r.committedSum != previous {
		return false
	}
	err := r.read(func(ctx context.Context, q db.Querier) (err error) {
		committed, err = q.KafkaIsCommitted(ctx, db.KafkaIsCommittedParams{
			ConsumerGroup: args.ConsumerGroup, MemberID: args.MemberID, InstanceID: args.InstanceID, Generation: args.Generation,
			Topics: args.Topics, Partitions: args.Partitions, Offsets: args.Offsets, Metadata: args.Metadata, TenantID: args.TenantID,
			LeaderEpochs: args.LeaderEpochs,
		})
		return err
	})
	return err == nil && committed
}

// commit commits or stages offsets. Its result returns the error code of one partition after the other.
func (r *request) commit(args db.KafkaCommitOffsetsParams) (nextCode func() int16) {
	var rows []db.KafkaOutcomeRow
	err := r.callIfAwaited(func(ctx context.Context, q db.Querier) (err error) {
		rows, err = q.KafkaCommitOffsets(ctx, args)
		return err
	})
	code := r.code(err, args.ConsumerGroup)
	return func() int16 {
		if err == nil {
			code, rows = r.groupCode(args.ConsumerGroup, nil, rows[0].Error, rows[0].Reason), rows[1:]
		}
		return code
	}
}

// fetchOffsets answers OffsetFetch, versions 1 to 9.
//
// Differences from Kafka: the cursors of workers are reported as committed offsets. A member's
// id and epoch are not checked, because they decide only about its commits.
func (r *request) fetchOffsets(in *kmsg.OffsetFetchRequest, out *kmsg.OffsetFetchResponse) error {
	groups := in.Groups
	if in.Version < 8 {
		groups = []kmsg.OffsetFetchRequestGroup{onlyGroup(in)}
	}
	// After a failure that is not a group's own, the remaining groups fail at once, instead of each waiting for the database.
	var failure error
	for _, group := range groups {
		args, asked := r.offsetQuery(group, in.RequireStable)
		rows, err := asked, failure
		if err == nil {
			rows, err = r.readOffsets(args)
		}
		if r.isTemporary(err) || errors.Is(err, errResponseTooLarge) {
			failure = err
		}
		// A failure is reported for the group and for each partition, because version 1 has only the latter, and because
		// a client would take the offset -1 without an error for a reason to reset its position.
		if err != nil {
			rows = asked
		}
		for i := range asked {
			rows[i].Topic = asked[i].Topic // even if it is not a valid name
		}
		out.Groups = append(out.Groups, r.groupOffsets(group, rows, r.code(err, group.Group)))
	}
	if in.Version < 8 {
		out.ErrorCode, out.Topics = out.Groups[0].ErrorCode, ungrouped(out.Groups[0].Topics)
	}
	return nil
}

// offsetQuery returns the arguments that read the offsets of a group, and a row without an offset for each partition.
func (r *request) offsetQuery(group kmsg.OffsetFetchRequestGroup, stable bool) (args db.KafkaFetchOffsetsParams, asked []db.KafkaOffsetRow) {
	args = db.KafkaFetchOffsetsParams{ConsumerGroup: storable(group.Group), RequireStable: stable, TenantID: r.tenant()}
	if group.Topics != nil {
		args.Topics, args.Partitions = []string{}, []int32{}
	}
	for _, topic := range group.Topics {
		for _, n := range topic.Partitions {
			args.Topics, args.Partitions = append(args.Topics, lookupName(topic.Topic)), append(args.Partitions, n)
			asked = append(asked, db.KafkaOffsetRow{Topic: topic.Topic, Partition: n, NextOffset: -1})
		}
	}
	return args, asked
}

func (r *request) readOffsets(args db.KafkaFetchOffsetsParams) ([]db.KafkaOffsetRow, error) {
	size := func(row db.KafkaOffsetRow) int { return len(row.Topic) + len(row.Metadata) }
	return readCharged(r, sumOf(size), func(maxBytes int32) (rows []db.KafkaOffsetRow, err error) {
		args.MaxBytes = maxBytes
		err = r.callIfAwaited(func(ctx context.Context, q db.Querier) (err error) {
			rows, err = q.KafkaFetchOffsets(ctx, args)
			return err
		})
		switch {
		case err != nil || len(rows) == 0 || rows[0].Error == kerr.UnstableOffsetCommit.Message:
			return rows, err
		case rows[0].Error == kerr.MessageTooLarge.Message:
			return nil, errWithheld
		}
		return rows, groupError(nil, rows[0].Error, "")
	})
}

// groupOffsets returns the part of a response for one group. code is the error of the whole group.
func (r *request) groupOffsets(group kmsg.OffsetFetchRequestGroup, rows []db.KafkaOffsetRow, code int16) kmsg.OffsetFetchResponseGroup {
	var topics []kmsg.OffsetFetchResponseGroupTopic
	for i, row := range rows {
		if i == 0 || rows[i-1].Topic != row.Topic {
			topics = append(topics, kmsg.OffsetFetchResponseGroupTopic{Topic: row.Topic})
		}
		topic := &topics[len(topics)-1]
		topic.Partitions = append(topic.Partitions, kmsg.OffsetFetchResponseGroupTopicPartition{
			Partition: row.Partition, Offset: row.NextOffset, LeaderEpoch: *cmp.Or(row.LeaderEpoch, new(int32(-1))), Metadata: new(string(row.Metadata)),
			ErrorCode: cmp.Or(code, r.groupCode(group.Group, nil, row.Error, "")),
		})
	}
	for _, topic := range group.Topics {
		if len(topic.Partitions) == 0 {
			topics = append(topics, kmsg.OffsetFetchResponseGroupTopic{Topic: topic.Topic})
		}
	}
	return kmsg.OffsetFetchResponseGroup{Group: group.Group, Topics: topics, ErrorCode: code}
}

// onlyGroup converts a request of a version below 8. From version 2 on, a null list of topics stands for all.
func onlyGroup(in *kmsg.OffsetFetchRequest) kmsg.OffsetFetchRequestGroup {
	group := kmsg.OffsetFetchRequestGroup{Group: in.Group}
	if in.Topics != nil || in.Version < 2 {
		group.Topics = []kmsg.OffsetFetchRequestGroupTopic{}
	}
	for _, topic := range in.Topics {
		group.Topics = append(group.Topics, kmsg.OffsetFetchRequestGroupTopic{Topic: topic.Topic, Partitions: topic.Partitions})
	}
	return group
}

// ungrouped converts the topics of a response for a version below 8.
func ungrouped(topics []kmsg.OffsetFetchResponseGroupTopic) (converted []kmsg.OffsetFetchResponseTopic) {
	for _, topic := range topics {
		partitions := make([]kmsg.OffsetFetchResponseTopicPartition, len(topic.Partitions))
		for i, p := range topic.Partitions {
			partitions[i] = kmsg.OffsetFetchResponseTopicPartition(p)
		}
		converted = append(converted, kmsg.OffsetFetchResponseTopic{Topic: topic.Topic, Partitions: partitions})
	}
	return converted
}

// deleteOffsets answers OffsetDelete, version 0.
//
// Differences from Kafka: it also deletes the cursors of workers.
func (r *request) deleteOffsets(in *kmsg.OffsetDeleteRequest, out *kmsg.OffsetDeleteResponse) error {
	args := db.KafkaDeleteOffsetsParams{ConsumerGroup: storable(in.Group), TenantID: r.tenant()}
	for _, topic := range in.Topics {
		for _, p := range topic.Partitions {
			args.Topics, args.Partitions = append(args.Topics, lookupName(topic.Topic)), append(args.Partitions, p.Partition)
		}
	}
	var rows []db.KafkaOutcomeRow
	err := r.callIfAwaited(func(ctx context.Context, q db.Querier) (err error) {
		rows, err = q.KafkaDeleteOffsets(ctx, args)
		return err
	})
	if len(rows) > 0 && rows[0].Item < 0 {
		err = groupError(err, rows[0].Error, rows[0].Reason)
	}
	if out.ErrorCode = r.code(err, in.Group); err != nil {
		return nil
	}
	for _, topic := range in.Topics {
		answer := kmsg.OffsetDeleteResponseTopic{Topic: topic.Topic}
		for _, p := range topic.Partitions {
			answer.Partitions = append(answer.Partitions, kmsg.OffsetDeleteResponseTopicPartition{
				Partition: p.Partition, ErrorCode: r.groupCode(in.Group, nil, rows[0].Error, rows[0].Reason),
			})
			rows = rows[1:]
		}
		out.Topics = append(out.Topics, answer)
	}
	return nil
}

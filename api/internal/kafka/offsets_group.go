package kafka

import (
	"cmp"
	"context"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/db"
)

func (r *request) commitOffsets(in *kmsg.OffsetCommitRequest, out *kmsg.OffsetCommitResponse) error {
	args := db.KafkaCommitOffsetsParams{
		ConsumerGroup: storable(in.Group), MemberID: storable(in.MemberID), InstanceID: storableOrNil(in.InstanceID),
		Generation: in.Generation, TenantID: r.tenant(),
	}
	for _, topic := range in.Topics {
		for _, p := range topic.Partitions {
			args.Topics, args.Partitions = append(args.Topics, lookupName(topic.Topic)), append(args.Partitions, p.Partition)
			args.Offsets, args.Metadata = append(args.Offsets, p.Offset), append(args.Metadata, []byte(codec.Deref(p.Metadata)))
		}
	}
	nextCode := r.commit(args)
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

// commit commits or stages offsets. Its result returns the error code of one partition after the other.
func (r *request) commit(args db.KafkaCommitOffsetsParams) (nextCode func() int16) {
	var rows []db.KafkaOutcomeRow
	err := r.callForPartitions(args.Topics, func(ctx context.Context, q db.Querier) (err error) {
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

// fetchOffsets reports a failure for the request and for each partition, because version 1 has only the latter, and
// because a client would take the offset -1 without an error for a reason to reset its position.
func (r *request) fetchOffsets(in *kmsg.OffsetFetchRequest, out *kmsg.OffsetFetchResponse) error {
	args := db.KafkaFetchOffsetsParams{ConsumerGroup: storable(in.Group), RequireStable: in.RequireStable, TenantID: r.tenant()}
	if in.Topics != nil || in.Version < 2 {
		args.Topics, args.Partitions = []string{}, []int32{}
	}
	var asked []db.KafkaOffsetRow
	for _, topic := range in.Topics {
		for _, n := range topic.Partitions {
			args.Topics, args.Partitions = append(args.Topics, lookupName(topic.Topic)), append(args.Partitions, n)
			asked = append(asked, db.KafkaOffsetRow{Topic: topic.Topic, Partition: n, NextOffset: -1})
		}
	}
	var rows []db.KafkaOffsetRow
	err := r.callForPartitions(args.Topics, func(ctx context.Context, q db.Querier) (err error) {
		rows, err = q.KafkaFetchOffsets(ctx, args)
		return err
	})
	if len(rows) > 0 && rows[0].Error != kerr.UnstableOffsetCommit.Message {
		err = groupError(err, rows[0].Error, "")
	}
	if out.ErrorCode = r.code(err, in.Group); err != nil {
		rows = asked
	}
	for i, row := range rows {
		if asked != nil {
			row.Topic = asked[i].Topic // even if it is not a valid name
		}
		if i == 0 || out.Topics[len(out.Topics)-1].Topic != row.Topic {
			out.Topics = append(out.Topics, kmsg.OffsetFetchResponseTopic{Topic: row.Topic})
		}
		topic := &out.Topics[len(out.Topics)-1]
		topic.Partitions = append(topic.Partitions, kmsg.OffsetFetchResponseTopicPartition{
			Partition: row.Partition, Offset: row.NextOffset, LeaderEpoch: -1, Metadata: new(string(row.Metadata)),
			ErrorCode: cmp.Or(out.ErrorCode, r.groupCode(in.Group, nil, row.Error, "")),
		})
	}
	for _, topic := range in.Topics {
		if len(topic.Partitions) == 0 {
			out.Topics = append(out.Topics, kmsg.OffsetFetchResponseTopic{Topic: topic.Topic})
		}
	}
	return nil
}

func (r *request) deleteOffsets(in *kmsg.OffsetDeleteRequest, out *kmsg.OffsetDeleteResponse) error {
	args := db.KafkaDeleteOffsetsParams{ConsumerGroup: storable(in.Group), TenantID: r.tenant()}
	for _, topic := range in.Topics {
		for _, p := range topic.Partitions {
			args.Topics, args.Partitions = append(args.Topics, lookupName(topic.Topic)), append(args.Partitions, p.Partition)
		}
	}
	var rows []db.KafkaOutcomeRow
	err := r.callForPartitions(args.Topics, func(ctx context.Context, q db.Querier) (err error) {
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

// callForPartitions is callIfAwaited for a request with an element of topics for each partition. It refuses too many
// before their names are sent to the database.
func (r *request) callForPartitions(topics []string, fn func(context.Context, db.Querier) error) error {
	if len(topics) > maxPartitions {
		return refuse(kerr.InvalidRequest, "a %s request may name at most %d partitions", r.key.Name(), maxPartitions)
	}
	return r.callIfAwaited(fn)
}

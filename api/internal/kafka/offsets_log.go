package kafka

import (
	"context"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/db"
)

// specialTimeVersions has the version of ListOffsets that has given a negative timestamp its meaning.
var specialTimeVersions = map[int64]int16{-3: 7, -4: 8, -5: 9}

// listOffsets answers ListOffsets, versions 1 to 9.
//
// Differences from Kafka: there are no leader epochs, and both isolation levels have the same end of the log.
func (r *request) listOffsets(in *kmsg.ListOffsetsRequest, out *kmsg.ListOffsetsResponse) error {
	args := db.ListTopicOffsetsParams{TenantID: r.tenant()}
	mentions := map[topicPartition]int{}
	for _, topic := range in.Topics {
		for _, p := range topic.Partitions {
			mentions[topicPartition{topic.Topic, p.Partition}]++
			args.Topics, args.Partitions = append(args.Topics, lookupName(topic.Topic)), append(args.Partitions, p.Partition)
			args.Timestamps = append(args.Timestamps, p.Timestamp)
		}
	}
	var rows []db.TopicOffsetRow
	failure := r.read(func(ctx context.Context, q db.Querier) (err error) {
		rows, err = q.ListTopicOffsets(ctx, args)
		return err
	})
	for _, topic := range in.Topics {
		result := kmsg.ListOffsetsResponseTopic{Topic: topic.Topic}
		for _, p := range topic.Partitions {
			partition, err := kmsg.NewListOffsetsResponseTopicPartition(), failure
			if err == nil {
				partition.Offset, partition.Timestamp = rows[0].Offset, rows[0].Timestamp
				err, rows = refusalOf(rows[0].Error, rows[0].Message), rows[1:]
			}
			if in.Version < specialTimeVersions[p.Timestamp] {
				partition, err = kmsg.NewListOffsetsResponseTopicPartition(), refuse(kerr.UnsupportedVersion,
					"the timestamp %d needs version %d of ListOffsets", p.Timestamp, specialTimeVersions[p.Timestamp])
			}
			key := topicPartition{topic.Topic, p.Partition}
			if mentions[key] == 0 {
				continue // it has been answered
			} else if mentions[key] > 1 {
				partition, err = kmsg.NewListOffsetsResponseTopicPartition(), errRepeated
			}
			delete(mentions, key)
			partition.Partition, partition.ErrorCode = p.Partition, r.code(err, topic.Topic)
			result.Partitions = append(result.Partitions, partition)
		}
		if len(result.Partitions) > 0 {
			out.Topics = append(out.Topics, result)
		}
	}
	return nil
}

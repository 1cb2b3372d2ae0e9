package kafka

import (
	"context"
	"encoding/json"
	"regexp"
	"strings"

	"github.com/google/uuid"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// settingChange is an element of the argument p_settings of log_configure_topic_v1.
type settingChange struct {
	Name      string  `json:"name"`
	Value     *string `json:"value"`
	Operation int8    `json:"operation"`
}

var listSeparator = regexp.MustCompile(`\s*,\s*`)

// configure creates or changes a topic. Like Kafka, it ignores white space around a value and its elements.
func (r *request) configure(args db.ConfigureTopicParams, changes []settingChange) (row db.TopicRow, err error) {
	for i, change := range changes {
		if change.Value != nil {
			change.Value = new(strings.Trim(listSeparator.ReplaceAllString(*change.Value, ","), " \t\r\n"))
			changes[i] = change
		}
		if codec.CheckName(change.Name) != "" || codec.CheckKey(codec.Deref(change.Value)) != "" {
			return row, refuse(kerr.InvalidConfig, "the name or value of the setting %q is too long or is not plain text", wire.Clip(change.Name, 255))
		}
	}
	args.Topic, args.TenantID = lookupName(args.Topic), r.tenant()
	if args.Settings, err = json.Marshal(append([]settingChange{}, changes...)); err != nil {
		return row, err
	}
	err = r.call(func(ctx context.Context, q db.Querier) (err error) {
		row, err = q.ConfigureTopic(ctx, args)
		return err
	})
	if err != nil {
		return row, err
	}
	return row, refusalOf(row.Error, row.Message)
}

func (r *request) describeTopic(name string) (row db.TopicRow, err error) {
	err = r.read(func(ctx context.Context, q db.Querier) (err error) {
		row, err = q.DescribeTopic(ctx, lookupName(name), r.tenant())
		return err
	})
	return row, err
}

// createTopics answers CreateTopics, versions 2 to 7.
//
// Differences from Kafka: any replication factor is accepted, because PostgreSQL replicates the data. A topic has at
// most 1,024 partitions, and is ready at once.
func (r *request) createTopics(in *kmsg.CreateTopicsRequest, out *kmsg.CreateTopicsResponse) error {
	topics, repeated := distinct(in.Topics, func(t kmsg.CreateTopicsRequestTopic) string { return t.Topic })
	for _, topic := range topics {
		args := db.ConfigureTopicParams{Topic: topic.Topic, CreateNew: true, DryRun: in.ValidateOnly}
		if len(topic.ReplicaAssignment) > 0 {
			args.Partitions = new(int32(len(topic.ReplicaAssignment)))
		} else if topic.NumPartitions != -1 {
			args.Partitions = &topic.NumPartitions
		}
		var changes []settingChange
		for _, config := range topic.Configs {
			changes = append(changes, settingChange{Name: config.Name, Value: config.Value})
		}
		result := kmsg.NewCreateTopicsResponseTopic()
		var row db.TopicRow
		err := checkAssignment(topic)
		if repeated[topic.Topic] {
			err = errRepeated
		} else if err == nil {
			row, err = r.configure(args, changes)
		}
		result.Topic = topic.Topic
		if result.ErrorCode, result.ErrorMessage = r.describe(err, topic.Topic); err == nil {
			result.TopicID, result.NumPartitions, result.ReplicationFactor = row.TopicID, row.Partitions, 1
			settings := settingsOf(row)
			if err := r.reserve(settingsBytes(settings)); err != nil {
				return err
			}
			for _, s := range settings {
				result.Configs = append(result.Configs, kmsg.CreateTopicsResponseTopicConfig{Name: s.Name, Value: s.Value, Source: int8(s.source())})
			}
		}
		out.Topics = append(out.Topics, result)
	}
	return nil
}

// checkAssignment checks the partitions that a new topic assigns to brokers. The brokers themselves are ignored.
func checkAssignment(topic kmsg.CreateTopicsRequestTopic) error {
	seen := make([]bool, len(topic.ReplicaAssignment))
	for _, p := range topic.ReplicaAssignment {
		switch {
		case topic.NumPartitions != -1 || topic.ReplicationFactor != -1:
			return refuse(kerr.InvalidRequest, "with an assignment, the number of partitions and the replication factor must be -1")
		case p.Partition < 0 || int(p.Partition) >= len(seen) || seen[p.Partition]:
			return refuse(kerr.InvalidReplicaAssignment, "the assignment must have each partition from 0 to %d once", len(seen)-1)
		}
		seen[p.Partition] = true
	}
	return nil
}

// checkAddedAssignment checks that an assignment, if there is one, has an element for each new partition.
func (r *request) checkAddedAssignment(topic kmsg.CreatePartitionsRequestTopic) error {
	if len(topic.Assignment) == 0 {
		return nil
	}
	row, err := r.describeTopic(topic.Topic)
	if added := int(topic.Count) - int(row.Partitions); err == nil && row.Error == nil && added > 0 && added != len(topic.Assignment) {
		return refuse(kerr.InvalidReplicaAssignment, "the assignment must have an element for each of the %d new partitions", added)
	}
	return err
}

// createPartitions answers CreatePartitions, versions 0 to 3.
//
// Differences from Kafka: the brokers of an assignment are ignored, and the target of a feed cannot grow.
func (r *request) createPartitions(in *kmsg.CreatePartitionsRequest, out *kmsg.CreatePartitionsResponse) error {
	topics, repeated := distinct(in.Topics, func(t kmsg.CreatePartitionsRequestTopic) string { return t.Topic })
	for _, topic := range topics {
		err := r.checkAddedAssignment(topic)
		if repeated[topic.Topic] {
			err = errRepeated
		} else if err == nil {
			_, err = r.configure(db.ConfigureTopicParams{Topic: topic.Topic, Partitions: &topic.Count, DryRun: in.ValidateOnly}, nil)
		}
		code, message := r.describe(err, topic.Topic)
		out.Topics = append(out.Topics, kmsg.CreatePartitionsResponseTopic{Topic: topic.Topic, ErrorCode: code, ErrorMessage: message})
	}
	return nil
}

// deleteTopics answers DeleteTopics, versions 1 to 6.
//
// Differences from Kafka: the target of a feed cannot be deleted.
func (r *request) deleteTopics(in *kmsg.DeleteTopicsRequest, out *kmsg.DeleteTopicsResponse) error {
	for _, name := range in.TopicNames { // only versions below 6 have these
		in.Topics = append(in.Topics, kmsg.DeleteTopicsRequestTopic{Topic: &name})
	}
	key := func(t kmsg.DeleteTopicsRequestTopic) string { return string(t.TopicID[:]) + codec.Deref(t.Topic) }
	topics, repeated := distinct(in.Topics, key)
	for _, topic := range topics {
		var row db.TopicRow
		var err error
		switch {
		case (topic.Topic == nil) == (topic.TopicID == uuid.Nil):
			err = refuse(kerr.InvalidRequest, "a topic must have either a name or an id")
		case repeated[key(topic)]:
			err = errRepeated
		case topic.Topic == nil:
			row, err = r.deleteTopicByID(topic.TopicID)
		default:
			err = r.call(func(ctx context.Context, q db.Querier) (err error) {
				row, err = q.DeleteTopic(ctx, lookupName(*topic.Topic), r.tenant())
				return err
			})
		}
		if err == nil {
			err = refusalOf(row.Error, row.Message)
		}
		result := kmsg.DeleteTopicsResponseTopic{Topic: topic.Topic, TopicID: topic.TopicID}
		if gone := (ident.QueueKey{Tenant: r.tenant(), Queue: row.Topic}); err == nil {
			r.Waiting.Deleted(gone.Hash())
			r.Notifier.Deleted(gone)
			result.Topic, result.TopicID = &row.Topic, row.TopicID
		}
		result.ErrorCode, result.ErrorMessage = r.describe(err, codec.Deref(topic.Topic))
		out.Topics = append(out.Topics, result)
	}
	return nil
}

// deleteTopicByID rolls its deletion back if another topic has taken the name since it was looked up.
func (r *request) deleteTopicByID(id uuid.UUID) (row db.TopicRow, err error) {
	unknown := refuse(kerr.UnknownTopicID, "no topic has the id %s", id)
	err = r.callIfAwaited(func(ctx context.Context, q db.Querier) error {
		found, err := q.ListTopics(ctx, db.ListTopicsParams{Topics: []*string{nil}, TopicIds: []uuid.UUID{id}, TenantID: r.tenant()})
		if err != nil {
			return err
		} else if found[0].Error != nil {
			return unknown
		}
		if row, err = q.DeleteTopic(ctx, found[0].Topic, r.tenant()); err == nil && row.TopicID != id {
			return unknown
		}
		return err
	})
	return row, err
}

// deleteRecords answers DeleteRecords, versions 0 to 2.
//
// Differences from Kafka: the messages are gone for workers too.
func (r *request) deleteRecords(in *kmsg.DeleteRecordsRequest, out *kmsg.DeleteRecordsResponse) error {
	for _, topic := range in.Topics {
		result := kmsg.DeleteRecordsResponseTopic{Topic: topic.Topic}
		for _, p := range topic.Partitions {
			var row db.TopicOffsetRow
			err := r.call(func(ctx context.Context, q db.Querier) (err error) {
				row, err = q.DeleteRecords(ctx, db.DeleteRecordsParams{
					Topic: lookupName(topic.Topic), Partition: p.Partition, Before: p.Offset, TenantID: r.tenant(),
				})
				return err
			})
			if err == nil {
				err = refusalOf(row.Error, row.Message)
			}
			if err != nil {
				row.Offset = -1
			}
			result.Partitions = append(result.Partitions, kmsg.DeleteRecordsResponseTopicPartition{
				Partition: p.Partition, LowWatermark: row.Offset, ErrorCode: r.code(err, topic.Topic),
			})
		}
		out.Topics = append(out.Topics, result)
	}
	return nil
}

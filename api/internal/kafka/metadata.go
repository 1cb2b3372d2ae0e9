package kafka

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/google/uuid"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/db"
)

const (
	// nodeID is the only broker that clients see. It leads every partition and coordinates every group.
	nodeID = 0
	// clusterID is the same everywhere, so that all servers of a database agree on it.
	clusterID = "cmVnZW50LWNsdXN0ZXItMQ"
)

var onlyNode = []int32{nodeID}

// lookupName returns the name under which a topic is looked up. No queue can have a name that is not valid text, and
// PostgreSQL would reject the whole call for it.
func lookupName(topic string) string {
	if !canExist(topic) {
		return "\x01"
	}
	return topic
}

// canExist reports whether a queue can have a name.
func canExist(topic string) bool { return codec.CheckName(topic) == "" }

// metadataBytes returns the size of a topic in a response to Metadata.
func metadataBytes(row db.TopicRow) int { return len(row.Topic) + 34*int(row.Partitions) }

// listTopics repeats its call during an outage, until the connection ends.
func (r *request) listTopics(args db.ListTopicsParams) (rows []db.TopicRow, err error) {
	run := r.read
	if args.CreateMissing {
		run = r.call
	}
	for {
		rows, err = readList(r, run, metadataBytes, func(ctx context.Context, q db.Querier, _ int32) ([]db.TopicRow, error) {
			return q.ListTopics(ctx, args)
		})
		if r.code(err, "") != r.api.errors.unavailable.Code || !pool.Sleep(r.ctx, 500*time.Millisecond) {
			return rows, err
		}
	}
}

// metadata answers Metadata, versions 0 to 12.
//
// Differences from Kafka: there is one broker, leader epochs are -1, authorized operations are not reported, and a
// topic that the request creates is ready at once.
//
// It waits if the database cannot answer. A response without a topic would tell clients that it has been deleted.
// If a new connection were closed instead, franz-go would suspect its settings and fail the records that it holds.
func (r *request) metadata(in *kmsg.MetadataRequest, out *kmsg.MetadataResponse) error {
	host, port := r.broker()
	out.Brokers = []kmsg.MetadataResponseBroker{{NodeID: nodeID, Host: host, Port: port}}
	out.ClusterID, out.ControllerID = new(clusterID), nodeID
	args := db.ListTopicsParams{TenantID: r.tenant()}
	if all := in.Topics == nil || in.Version == 0 && len(in.Topics) == 0; !all {
		args.Topics = []*string{}
	}
	var asked []kmsg.MetadataRequestTopic
	seen := map[string]bool{}
	for _, topic := range in.Topics {
		name, key := topic.Topic, string(topic.TopicID[:])
		if name != nil && topic.TopicID == uuid.Nil {
			name, key = new(lookupName(*name)), "/"+*name
		} else {
			name = nil
		}
		if !seen[key] {
			seen[key], asked = true, append(asked, topic)
			args.Topics, args.TopicIds = append(args.Topics, name), append(args.TopicIds, topic.TopicID)
		}
	}
	rows, err := r.listTopics(args)
	// Creating a topic may wait for a lock and for the standby, so it is a second call that most requests do not need.
	args.CreateMissing = r.cfg.AutoCreate && (in.AllowAutoTopicCreation || in.Version < 4) && r.caller.Satisfies(auth.WriteOnly)
	if err == nil && args.CreateMissing && slices.ContainsFunc(rows, func(row db.TopicRow) bool { return row.Error != nil }) {
		rows, err = r.listTopics(args)
	}
	var partitions []kmsg.MetadataResponseTopicPartition // shared, because they are the same in every topic
	for i, row := range rows {
		topic := kmsg.NewMetadataResponseTopic()
		if topic.Topic, topic.TopicID = &row.Topic, row.TopicID; row.Error != nil {
			topic.Topic, topic.TopicID = asked[i].Topic, asked[i].TopicID
			topic.ErrorCode = r.code(refusalOf(row.Error, row.Message), codec.Deref(topic.Topic))
		}
		for n := int32(len(partitions)); n < row.Partitions; n++ {
			partitions = append(partitions, kmsg.MetadataResponseTopicPartition{
				Partition: n, Leader: nodeID, LeaderEpoch: -1, Replicas: onlyNode, ISR: onlyNode,
			})
		}
		topic.Partitions = partitions[:row.Partitions]
		out.Topics = append(out.Topics, topic)
	}
	return err
}

// describeCluster answers DescribeCluster, versions 0 to 1.
//
// Differences from Kafka: all installations have the same cluster id, and authorized operations are not reported.
func (r *request) describeCluster(in *kmsg.DescribeClusterRequest, out *kmsg.DescribeClusterResponse) error {
	if in.EndpointType != 1 {
		kind := kerr.UnsupportedEndpointType
		if in.EndpointType == 2 { // controllers
			kind = kerr.MismatchedEndpointType
		}
		out.ErrorCode, out.ErrorMessage = r.describe(refuse(kind, "connect with bootstrap.servers"), "")
		return nil
	}
	host, port := r.broker()
	out.Brokers = []kmsg.DescribeClusterResponseBroker{{NodeID: nodeID, Host: host, Port: port}}
	out.ClusterID, out.ControllerID = clusterID, nodeID
	return nil
}

// describeLogDirs answers DescribeLogDirs, versions 1 to 4.
//
// Differences from Kafka: there is one directory, without a capacity, and sizes are those of the uncompressed messages.
func (r *request) describeLogDirs(in *kmsg.DescribeLogDirsRequest, out *kmsg.DescribeLogDirsResponse) error {
	var names []string
	if in.Topics != nil {
		names = []string{}
	}
	wanted := map[topicPartition]bool{}
	for _, topic := range in.Topics {
		names = append(names, lookupName(topic.Topic))
		for _, n := range topic.Partitions {
			wanted[topicPartition{topic.Topic, n}] = true
		}
	}
	size := func(row db.TopicSizeRow) int { return len(row.Topic) + 32*len(row.Bytes) }
	rows, err := readList(r, r.read, size, func(ctx context.Context, q db.Querier, _ int32) ([]db.TopicSizeRow, error) {
		return q.ListTopicSizes(ctx, names, r.tenant())
	})
	if out.ErrorCode = r.code(err, ""); err != nil {
		return nil
	}
	dir := kmsg.NewDescribeLogDirsResponseDir()
	dir.Dir = "/queen"
	for _, row := range rows {
		topic := kmsg.DescribeLogDirsResponseDirTopic{Topic: row.Topic}
		for n, size := range row.Bytes {
			if in.Topics == nil || wanted[topicPartition{row.Topic, int32(n)}] {
				topic.Partitions = append(topic.Partitions, kmsg.DescribeLogDirsResponseDirTopicPartition{Partition: int32(n), Size: size})
			}
		}
		if len(topic.Partitions) > 0 {
			dir.Topics = append(dir.Topics, topic)
		}
	}
	out.Dirs = append(out.Dirs, dir)
	return nil
}

type topicPartition struct {
	topic     string
	partition int32
}

// partitionName returns the name of a topic's partition in Regent.
func partitionName(n int32) string { return "Default-" + strconv.Itoa(int(n)) }

package interop

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const timeoutMillis = 120_000

func connections(s *session) {
	versions := func(version int16, software string) kmsg.Request {
		return &kmsg.ApiVersionsRequest{Version: version, ClientSoftwareName: software, ClientSoftwareVersion: "1"}
	}
	s.ask("plain", versions(0, "test"))
	s.ask("too new", versions(99, "test"))
	s.ask("with an invalid software name", versions(0, "a b"))
	s.ask("too old", &kmsg.ProduceRequest{Version: 2, Acks: 1})
	s.ask("too old", &kmsg.FetchRequest{Version: 3})
	s.ask("of brokers", &kmsg.DescribeClusterRequest{EndpointType: 1})
	s.ask("of controllers", &kmsg.DescribeClusterRequest{EndpointType: 2})
	s.ask("of an unknown type", &kmsg.DescribeClusterRequest{EndpointType: 9})
	s.ask("with operations", &kmsg.DescribeClusterRequest{EndpointType: 1, IncludeClusterAuthorizedOperations: true})

	s.connect(s.sasl)
	s.ask("before logging in", describeTopics(false, s.name("t")))
	s.connect(s.sasl)
	s.ask("before the handshake", &kmsg.SASLAuthenticateRequest{SASLAuthBytes: []byte("\x00any\x00" + s.key)})
	s.connect(s.sasl)
	s.ask("of an unknown mechanism", &kmsg.SASLHandshakeRequest{Mechanism: "SCRAM-SHA-256"})
	s.connect(s.sasl)
	s.ask("of PLAIN", &kmsg.SASLHandshakeRequest{Mechanism: "PLAIN"})
	for _, login := range [][2]string{{"wrong", "\x00any\x00wrong"}, {"malformed", "any"}, {"empty", ""}, {"right", "\x00any\x00" + s.key}} {
		s.connect(s.sasl)
		s.send(&kmsg.SASLHandshakeRequest{Version: 1, Mechanism: "PLAIN"})()
		s.ask(login[0], &kmsg.SASLAuthenticateRequest{SASLAuthBytes: []byte(login[1])})
		s.ask("after a login that is "+login[0], describeTopics(false, "no topic"))
	}
}

func describeTopics(create bool, names ...string) *kmsg.MetadataRequest {
	request := &kmsg.MetadataRequest{AllowAutoTopicCreation: create, Topics: []kmsg.MetadataRequestTopic{}}
	for _, name := range names {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	return request
}

func metadata(s *session) {
	t := s.topic("t", 2)
	id := s.ask("of a topic", describeTopics(false, t)).(*kmsg.MetadataResponse).Topics[0].TopicID
	s.ask("of a topic twice", describeTopics(false, t, t))
	s.ask("of invalid names", describeTopics(true, "", ".", "..", "a b", "é", "a\x00", strings.Repeat("n", 250)))
	s.ask("that creates a topic", describeTopics(true, s.name("new")))
	s.settle()
	s.ask("of the created topic", describeTopics(false, s.name("new")))
	for label, request := range []*kmsg.MetadataRequest{{}, describeTopics(false)} {
		all := s.send(request)().(*kmsg.MetadataResponse)
		all.Topics = slices.DeleteFunc(all.Topics, func(topic kmsg.MetadataResponseTopic) bool { return *topic.Topic != t })
		s.record([]string{"of a null list", "of an empty list"}[label], request, all)
	}
	if s.has(kmsg.Metadata, 12) {
		s.ask("of unknown and invalid topics", describeTopics(false, s.name("unknown"), t, "a b"))
		s.ask("by id", &kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{{TopicID: id}, {TopicID: [16]byte{1, 2, 3}}}})
		request := describeTopics(false, t)
		request.IncludeTopicAuthorizedOperations = true
		s.ask("with operations", request)
	}
	s.send(produce(t, 0, encode(plain, "1")))()
	s.ask("of partitions", &kmsg.DescribeLogDirsRequest{Topics: []kmsg.DescribeLogDirsRequestTopic{
		{Topic: t, Partitions: []int32{0, 0, 1, 7}}, {Topic: s.name("unknown"), Partitions: []int32{0}},
	}})
	s.ask("of an empty list", &kmsg.DescribeLogDirsRequest{Topics: []kmsg.DescribeLogDirsRequestTopic{}})
}

// newTopic takes settings as NAME=VALUE. Without a value, it is null.
func newTopic(name string, partitions int32, settings ...string) kmsg.CreateTopicsRequestTopic {
	topic := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: partitions, ReplicationFactor: 1}
	for _, setting := range settings {
		name, value := splitSetting(setting)
		topic.Configs = append(topic.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: name, Value: value})
	}
	return topic
}

func splitSetting(setting string) (string, *string) {
	if name, value, found := strings.Cut(setting, "="); found {
		return name, &value
	}
	return setting, nil
}

func createTopics(topics ...kmsg.CreateTopicsRequestTopic) *kmsg.CreateTopicsRequest {
	return &kmsg.CreateTopicsRequest{Topics: topics, TimeoutMillis: timeoutMillis}
}

func topics(s *session) {
	t, u, unknown := s.name("t"), s.name("u"), s.name("unknown")
	replicated := func(name string, partitions int32, factor int16, assigned ...int32) kmsg.CreateTopicsRequestTopic {
		topic := kmsg.CreateTopicsRequestTopic{Topic: s.name(name), NumPartitions: partitions, ReplicationFactor: factor}
		for _, n := range assigned {
			topic.ReplicaAssignment = append(topic.ReplicaAssignment, kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: n, Replicas: []int32{0}})
		}
		return topic
	}
	s.ask("plain", createTopics(newTopic(t, 2), newTopic(u, -1, "retention.ms=60000"), replicated("assigned", -1, -1, 1, 0)))
	s.ask("again", createTopics(newTopic(t, 2)))
	s.ask("of nothing", createTopics())
	s.ask("twice", createTopics(newTopic(s.name("twice"), 1), newTopic(s.name("twice"), 2), newTopic(s.name("once"), 1)))
	s.ask("with invalid names", createTopics(newTopic("", 1), newTopic("..", 1), newTopic("a/b", 1), newTopic(strings.Repeat("n", 250), 1)))
	s.ask("with invalid numbers", createTopics(replicated("p0", 0, 1), replicated("p-2", -2, 1), replicated("r0", 1, 0), replicated("r-2", 1, -2)))
	s.ask("with invalid assignments", createTopics(replicated("counted", 1, -1, 0), replicated("factor", -1, 1, 0),
		replicated("repeated", -1, -1, 0, 0), replicated("gap", -1, -1, 0, 2)))
	s.ask("with three replicas", createTopics(replicated("r3", 1, 3)))
	s.ask("with invalid settings", createTopics(newTopic(s.name("a"), 1, "colour=red"), newTopic(s.name("b"), 1, "retention.ms=soon"),
		newTopic(s.name("c"), 1, "retention.ms")))
	dry := createTopics(newTopic(s.name("dry"), 1), newTopic(t, 1))
	dry.ValidateOnly = true
	s.ask("only validated", dry)
	dry = createTopics(newTopic(s.name("wide"), 1025))
	dry.ValidateOnly = true
	s.ask("with 1,025 partitions", dry)
	s.settle()

	type growth = kmsg.CreatePartitionsRequestTopic
	grow := func(label string, dry bool, topics ...growth) {
		s.ask(label, &kmsg.CreatePartitionsRequest{Topics: topics, ValidateOnly: dry, TimeoutMillis: timeoutMillis})
	}
	grow("plain", false, growth{Topic: t, Count: 3})
	grow("of no more", false, growth{Topic: t, Count: 3}, growth{Topic: u, Count: -1})
	grow("of unknown topics", false, growth{Topic: unknown, Count: 3}, growth{Topic: "a b", Count: 3})
	grow("twice", false, growth{Topic: t, Count: 4}, growth{Topic: t, Count: 5})
	grow("with too few assignments", false, growth{Topic: t, Count: 9, Assignment: []kmsg.CreatePartitionsRequestTopicAssignment{{Replicas: []int32{0}}}})
	grow("only validated", true, growth{Topic: t, Count: 12})
	grow("of nothing", false)
	s.settle()
	s.ask("after the changes", describeTopics(false, t, u, s.name("assigned")))

	remove := func(label string, names ...string) {
		s.ask(label, &kmsg.DeleteTopicsRequest{TopicNames: names, TimeoutMillis: timeoutMillis})
	}
	remove("twice", t, t, u)
	remove("that were not created", s.name("twice"), s.name("dry"), s.name("b"), s.name("gap"), "a b", "")
	remove("plain", t)
	remove("of nothing")
	if s.has(kmsg.DeleteTopics, 6) {
		var ids []kmsg.DeleteTopicsRequestTopic
		for _, name := range []string{"assigned", "once"} {
			ids = append(ids, kmsg.DeleteTopicsRequestTopic{TopicID: s.send(describeTopics(false, s.name(name)))().(*kmsg.MetadataResponse).Topics[0].TopicID})
		}
		removeByID := func(label string, topics ...kmsg.DeleteTopicsRequestTopic) {
			s.ask(label, &kmsg.DeleteTopicsRequest{Topics: topics, TimeoutMillis: timeoutMillis})
		}
		removeByID("by id", ids[0])
		removeByID("by a deleted id", ids[0])
		removeByID("by id twice", ids[1], ids[1])
		removeByID("by id and name", kmsg.DeleteTopicsRequestTopic{Topic: new(s.name("once")), TopicID: ids[1].TopicID})
		removeByID("by neither", kmsg.DeleteTopicsRequestTopic{})
	}
	s.settle()
	s.ask("to a deleted topic", produce(t, 0, encode(plain, "1")))
}

func settings(s *session) {
	t, unknown := s.topic("t", 1, "retention.ms=60000", "segment.ms=700000"), s.name("unknown")
	type resource = kmsg.DescribeConfigsRequestResource
	describe := func(label string, resources ...resource) {
		s.ask(label, &kmsg.DescribeConfigsRequest{Resources: resources})
	}
	topic := func(name string, settings ...string) resource {
		return resource{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: name, ConfigNames: settings}
	}
	describe("of all", topic(t))
	describe("of some", topic(t, "retention.ms", "colour"))
	describe("of an empty list", topic(t, []string{}...))
	describe("twice", topic(t, "retention.ms"), topic(t, "retention.ms"))
	describe("of unknown topics", topic(unknown), topic("a b"), topic(""))
	describe("of nothing")
	for _, name := range []string{"", "0", "7", "x"} {
		describe("of the broker "+name, resource{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: name, ConfigNames: []string{"auto.create.topics.enable"}})
	}
	s.ask("with synonyms", &kmsg.DescribeConfigsRequest{Resources: []resource{topic(t, "segment.ms")}, IncludeSynonyms: true})

	type change = kmsg.IncrementalAlterConfigsRequestResource
	changes := func(name string, op kmsg.IncrementalAlterConfigOp, settings ...string) change {
		c := change{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: name}
		for _, setting := range settings {
			name, value := splitSetting(setting)
			c.Configs = append(c.Configs, kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: name, Op: op, Value: value})
		}
		return c
	}
	alter := func(label string, dry bool, resources ...change) {
		s.ask(label, &kmsg.IncrementalAlterConfigsRequest{Resources: resources, ValidateOnly: dry})
	}
	for _, setting := range []string{
		"colour=red", "retention.ms=soon", "retention.ms=-2", "retention.ms=", "retention.ms", "retention.ms= 5000 ", "retention.ms=5 000",
		"retention.ms=9223372036854775807", "retention.ms=9223372036854775808", "retention.bytes=-5", "delete.retention.ms=-1",
		"cleanup.policy=never", "cleanup.policy=delete, compact", "max.message.bytes=-1", "max.message.bytes=2147483648",
		"compression.type=brotli", "preallocate=TRUE", "preallocate=1", "min.cleanable.dirty.ratio=0.01", "min.insync.replicas=0", "segment.bytes=1",
		"segment.bytes=1048576", "segment.ms=0", "segment.jitter.ms=-1", "segment.index.bytes=3", "flush.messages=0", "flush.ms=-1",
		"min.cleanable.dirty.ratio=1.5", "compression.gzip.level=10", "compression.lz4.level=0", "compression.zstd.level=23",
		"local.retention.ms=-3", "local.retention.bytes=-3", "max.compaction.lag.ms=0", "index.interval.bytes=-1",
		"file.delete.delay.ms=-1", "message.timestamp.after.max.ms=-1", "message.timestamp.before.max.ms=-1",
	} {
		alter("validating "+setting, true, changes(t, 0, setting))
	}
	alter("of unknown topics", false, changes(unknown, 0, "retention.ms=1000"), changes("a b", 0, "retention.ms=1000"))
	alter("of a topic twice", false, changes(t, 0, "retention.ms=1000"), changes(t, 0, "retention.ms=2000"))
	alter("of a setting twice", false, changes(t, 0, "retention.ms=1000", "retention.ms=2000"))
	alter("valid and invalid", false, changes(t, 0, "retention.ms=1000", "colour=red"))
	alter("appending to a number", false, changes(t, 2, "retention.ms=1"))
	alter("with an unknown operation", false, changes(t, 9, "retention.ms=1"))
	alter("without changes", false, changes(t, 0))
	alter("of nothing", false)
	alter("setting", false, changes(t, 0, "retention.bytes=1000000", "min.compaction.lag.ms=5000"))
	alter("appending", false, changes(t, 2, "cleanup.policy=compact"))
	alter("subtracting", false, changes(t, 3, "cleanup.policy=delete"))
	alter("deleting", false, changes(t, 1, "segment.ms"))
	s.settle()
	describe("after the changes", topic(t, "retention.ms", "retention.bytes", "min.compaction.lag.ms", "cleanup.policy", "segment.ms"))

	replace := func(label, name string, dry bool, settings ...string) {
		resource := kmsg.AlterConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: name}
		for _, setting := range settings {
			name, value := splitSetting(setting)
			resource.Configs = append(resource.Configs, kmsg.AlterConfigsRequestResourceConfig{Name: name, Value: value})
		}
		s.ask(label, &kmsg.AlterConfigsRequest{Resources: []kmsg.AlterConfigsRequestResource{resource}, ValidateOnly: dry})
	}
	replace("of an unknown topic", unknown, false, "retention.ms=1000")
	replace("of an unknown setting", t, false, "colour=red")
	replace("without a value", t, false, "retention.ms")
	replace("of a setting twice", t, false, "retention.ms=1000", "retention.ms=2000")
	replace("plain", t, false, "retention.ms=5000", "segment.ms=800000")
	replace("validating", t, true, "retention.ms=6000")
	s.settle()
	describe("after a replacement", topic(t, "retention.ms", "retention.bytes", "min.compaction.lag.ms", "cleanup.policy", "segment.ms"))
}

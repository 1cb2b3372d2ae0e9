package interop

// difference accepts the reported lines that match one pattern, for the requests whose labels begin with another.
type difference struct {
	row           string // of "Differences from Kafka" in docs/reference/kafka.md or in the README of api/internal/kafka
	request, line string
}

// These match the fields that follow from whether a batch was stored, or a topic created.
const (
	stored  = `|\.BaseOffset: Kafka -1, Regent 0$|\.ErrorRecords\[\]\+?(\.RelativeOffset)?: Kafka \w+, Regent $`
	refused = `|\.BaseOffset: Kafka 0, Regent -1$`
	created = `|\.(Configs\[[a-z0-9.]+\]|NumPartitions|ReplicationFactor|TopicID): `
)

func code(kafka, regent string) string {
	return `\.ErrorCode: Kafka ` + kafka + `, Regent ` + regent + `$`
}

var accepted = []difference{
	{"transactions", "Produce in a transaction", `\.BaseOffset: Kafka \d+, Regent -[12]$`},
	{"transactions", "Produce in a transaction after a deletion", `\.LogStartOffset: Kafka 7, Regent 3$`},
	{"transactions", "ListOffsets of the end after transactions", `\.Offset: Kafka 7, Regent 3$`},
	{"transactions", "DescribeTransactions after", `\.StartTimestamp: Kafka 1, Regent -1$`},
	{"transactions", "DescribeProducers after", `\.CoordinatorEpoch: Kafka 0, Regent -1$|\[1\]\.ActiveProducers\[\]: Kafka present, Regent $`},
	{"transactions", "Fetch of values", `^uncommitted: Kafka (a b, Regent |a b aborted, Regent a b|a b aborted c, Regent a b c|fenced, Regent |fenced a, Regent a)$`},
	{"transactions", "EndTxn that commits after a successor has joined", code("NONE", "UNKNOWN_PRODUCER_ID")},
	{"commits", "OffsetFetch of a superseded offset", code("UNSTABLE_OFFSET_COMMIT", "NONE") + `|\.Offset: Kafka -1, Regent 3$`},
	{"other protocols", "ApiVersions", `^\.(ApiKeys\[\d+\](: Kafka present, Regent $|\.MaxVersion)|SupportedFeatures|FinalizedFeatures)`},
	{"other protocols", `\w+ with operations`, `AuthorizedOperations: Kafka \d+, Regent -2147483648$`},
	{"other protocols", "AlterClientQuotas", code("NONE", "INVALID_REQUEST")},
	{"other protocols", "AlterUserSCRAMCredentials", code("RESOURCE_NOT_FOUND", "UNSUPPORTED_SASL_MECHANISM")},
	{"commits", "OffsetCommit of a stranger in an unknown group", code("GROUP_ID_NOT_FOUND", "ILLEGAL_GENERATION")},
	{"durability", "CreateTopics with (three replicas|invalid numbers)", code("INVALID_REPLICATION_FACTOR", "NONE") + `|^\.Topics\[r(3|0|-2)\](` + created[1:] + `)`},
	{"failover", "Metadata|ListOffsets", `LeaderEpoch: Kafka 0, Regent -1$`},
	{"limits", "CreateTopics with 1,025 partitions", code("NONE", "INVALID_PARTITIONS") + created},
	{"first sequence", "Produce beginning late", code("NONE", "OUT_OF_ORDER_SEQUENCE_NUMBER") + refused},
	{"time", "Produce from the future", code("INVALID_TIMESTAMP", "NONE") + stored},
	{"time", "DescribeConfigs|CreateTopics", `\[message\.timestamp\.after\.max\.ms\]\.Value: Kafka 3600000, Regent 9223372036854775807$`},
	{"fetches", "Fetch opening a session", `^\.SessionID: Kafka \d+, Regent 0$`},
	{"compaction", "Produce without a key to a compacted topic", code("INVALID_RECORD", "NONE") + stored},
	{"new topics", "Metadata that creates a topic", code("UNKNOWN_TOPIC_OR_PARTITION", "NONE") + `|\.Partitions\[[0-3]\]: Kafka , Regent present$|\.TopicID: `},
	{"broker", "DescribeConfigs|CreateTopics", `\[min\.insync\.replicas\]\.Source: Kafka (3|4|DYNAMIC_DEFAULT_BROKER_CONFIG), Regent (5|DEFAULT_CONFIG)$`},
	{"broker", "DescribeConfigs|CreateTopics", `\[retention\.ms\]\.Source: Kafka \w+, Regent (1|DYNAMIC_TOPIC_CONFIG)$`},
	{"broker", "DescribeLogDirs", `\.(Total|Usable)Bytes: Kafka \d+, Regent -1$`},
	{"group ids", "(OffsetCommit of a stranger|DeleteGroups|ConsumerGroupHeartbeat) in a group without a name", code("(ILLEGAL_GENERATION|GROUP_ID_NOT_FOUND|INVALID_REQUEST)", "INVALID_GROUP_ID")},
	{"rebalances", "SyncGroup during a rebalance", code("REBALANCE_IN_PROGRESS", "NONE") + `|^\.MemberAssignment: Kafka \[\], Regent \[0 0\]$|^\.Protocol(Type)?: Kafka null, Regent (range|consumer)$`},
	{"heartbeats", "ConsumerGroupHeartbeat before a report", `^\.Assignment: Kafka null, Regent $`},
	{"heartbeats", "ConsumerGroupDescribe when empty", `\.AssignmentEpoch: Kafka first \+ 3, Regent first \+ 2$`},
	{"heartbeats", "ConsumerGroupHeartbeat that waits", `^\.HeartbeatIntervalMillis: Kafka 200, Regent 10$`},
	{"heartbeats", "ConsumerGroupHeartbeat in an unknown group", code("GROUP_ID_NOT_FOUND", "UNKNOWN_MEMBER_ID")},
	{"heartbeats", "OffsetFetch of a stale member", code("STALE_MEMBER_EPOCH", "NONE") + `|\.Topics\[t\]: Kafka , Regent present$`},
	{"malformed requests", "Produce with (damaged|an unknown codec)", code("UNKNOWN_SERVER_ERROR", "CORRUPT_MESSAGE")},
	{"malformed requests", "IncrementalAlterConfigs with an unknown operation", code("UNKNOWN_SERVER_ERROR", "INVALID_CONFIG")},
	{"malformed requests", "Produce with a gap in the offsets", code("NONE", "INVALID_RECORD") + refused},
	{"malformed requests", "Produce with (damaged|an unknown codec|no records|no sequence|control|a first offset|a wrong last|too few|too many|a gap)", `\.LogStartOffset: Kafka 0, Regent -1$`},
}

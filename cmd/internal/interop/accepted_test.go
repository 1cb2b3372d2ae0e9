package interop

// difference accepts the reported lines that match one pattern, for the requests whose labels begin with another.
type difference struct {
	row           string // of the table "Differences from Kafka" in docs/kafka.md
	request, line string
}

var accepted = []difference{
	{"failover", "Metadata|ListOffsets", `LeaderEpoch: Kafka 0, Regent -1$`},
	{"other protocols", "ApiVersions", `^\.(ApiKeys\[\d+\](: Kafka present, Regent $|\.MaxVersion)|SupportedFeatures|FinalizedFeatures)`},
}

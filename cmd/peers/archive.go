package main

const archiveTopic = "archive"

// archiveGroups compare the rate at which a backlog is archived with the rate at which push_many_v1 stored it.
var archiveGroups = []group{
	archive(archiveTopic, "1 million messages as JSONL", "archive-jsonl"),
	archive(archiveTopic, "1 million messages as Parquet", "archive-parquet"),
	archive(scaleTopic, "10 million messages as JSONL", "archive-jsonl", "--size", "10000000"),
	archive(scaleTopic, "10 million messages as Parquet", "archive-parquet", "--size", "10000000"),
	archive(scaleTopic, "2 GiB in 100,000 partitions", "archive-jsonl", "--payload", "2148", "--partitions-per-producer", "12500"),
}

func archive(topic, name, op string, args ...string) group {
	return group{topic: topic, once: true, cells: []cell{push(regentCell, op, 8, 100, args...)}, rows: []row{
		{name: "archive " + name, cell: regentCell, peer: baseline, figure: rate, unit: "messages/s", target: 0.5},
		{name: "archive " + name + ", extra memory", cell: regentCell, figure: memory, unit: "MB", target: 256, atMost: true},
	}}
}

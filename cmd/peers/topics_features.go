package main

var kafkaWorkloads = []workload{
	besideKafka("produce-100", "produce 4 x 100", "--op push --producers 4 --batch 100").costRows(4),
	besideKafka("produce-1000", "produce 4 x 1000", "--op push --producers 4 --batch 1000").costRows(3),
	besideKafka("fetch-100", "fetch 4 x 100", "--op take --producers 4 --batch 100").costRows(6),
	besideKafka("fetch-1000", "fetch 4 x 1000", "--op take --producers 4 --batch 1000").costRows(6),
	besideKafka("delay", "from a SQL commit to a consumer at 200/s", "--op e2e --producers 1 --batch 1 --rate 200").once("kafka").
		guardedRow(p50, comparison{absolute, 25}, comparison{"kafka", 0}, comparison{"kafka-flush", 0}).
		guardedRow(p99, comparison{"kafka", 0}, comparison{"kafka-flush", 0}),
}

func besideKafka(name, title, flags string) workload {
	command := "kafka --seconds 3 " + flags
	return newWorkload("kafka-"+name, "Kafka: "+title, command).
		beside("kafka", command+" --system kafka").beside("kafka-flush", command+" --system kafka-flush").once("kafka-flush")
}

// costRows has a target for the CPU time per record over that of Apache Kafka.
func (w workload) costRows(target float64) workload {
	return w.guardedRow(rate, comparison{"kafka", 0}, comparison{"kafka-flush", 0}).
		guardedRow(cost, comparison{"kafka", target}, comparison{"kafka-flush", 0})
}

var kvWorkloads = []workload{
	kvWorkload("get", "kv_get_v1", 0.5),
	kvWorkload("put", "kv_put_v1", 0.5),
	kvWorkload("apply-get", "kv_apply_v1, one get", 0),
	kvWorkload("apply-put", "kv_apply_v1, one put", 0),
}

// kvWorkload has a target over a bare statement on a plain table.
func kvWorkload(op, title string, target float64) workload {
	return newWorkload("kv-"+op, title, "kv --op "+op).inRounds(1).
		guardedRow(rate.in("calls/s"), comparison{baseline, target}).guardedRow(cpuRate.in("calls/CPU s"), comparison{baseline, 0})
}

// The baseline of the timers and the archive is push_many_v1.
var timerWorkloads = []workload{
	newWorkload("timers-delay", "Timers: delay at 200/s, 1,000,000 pending",
		"application --op e2e --via timer --size 1000000 --partitions 1 --rate 200 --producers 2 --handlers 2 --seconds 4").
		inRounds(1).guardedRow(p99, comparison{absolute, 250}),
	newWorkload("timers-drain", "Timers: 100,000 due at once", "timers --seconds 600").inRounds(1).guardedRow(rate, comparison{baseline, 0.25}),
	// At 2,000 a second, all have fired within five seconds.
	newWorkload("schedules-drain", "Schedules: 10,000 due at once", "timers --op schedules --size 10000 --seconds 600").
		inRounds(1).guardedRow(rate, comparison{absolute, 2000}),
}

var archiveWorkloads = []workload{
	archiveWorkload("jsonl", "1 million messages as JSONL", "archive-jsonl"),
	archiveWorkload("parquet", "1 million messages as Parquet", "archive-parquet"),
}

func archiveWorkload(name, title, op string) workload {
	return newWorkload("archive-"+name, "Archive: "+title, "bench --op "+op).inRounds(1).
		guardedRow(rate, comparison{baseline, 0.5}).guardedRow(memory, comparison{absolute, 256})
}

var consoleWorkloads = []workload{
	consoleWorkload("queues", "10,000 queues", "--queues 10000"),
	consoleWorkload("partitions", "100,000 partitions", "--partitions 100000"),
}

func consoleWorkload(name, title, flags string) workload {
	return newWorkload("console-"+name, "Console pages: "+title, "console "+flags).inRounds(1).
		guardedRow(p50.in("slowest ms"), comparison{absolute, 1000}).guardedRow(page, comparison{absolute, 200})
}

var scaleWorkloads = []workload{
	newWorkload("pop-sparse", "Pop, 2 of 100,000 partitions pending", "bench --op pop-sparse --seconds 5").inRounds(1).guardedRow(p50).guardedRow(p99),
	archiveWorkload("jsonl-10m", "10 million messages as JSONL", "archive-jsonl --size 10000000"),
	archiveWorkload("parquet-10m", "10 million messages as Parquet", "archive-parquet --size 10000000"),
	archiveWorkload("wide", "2 GiB in 100,000 partitions", "archive-jsonl --payload 2148 --partitions-per-producer 12500"),
}

// messageWorkloads measure the server's own SQL calls and its routes without a client library. They send no
// transaction ids. "8 x 100" means 8 connections with 100 messages per call.
var messageWorkloads = []workload{
	newWorkload("push-1", "Push 8 x 1", "bench --op push --batch 1").guardedRow(rate),
	newWorkload("push-100", "Push 8 x 100", "bench --op push").beside("plain", plain+"push").
		guardedRow(rate, comparison{"plain", 0}).guardedRow(wal, comparison{"plain", 0}).guardedRow(stored, comparison{"plain", 0}),
	newWorkload("push-100-wide", "Push 8 x 100, 10,000 partitions", "bench --op push --partitions-per-producer 1250").guardedRow(rate),
	variant("push-100-snapshot", "Push 8 x 100, snapshot of 20 s", "bench --op push", "--old-snapshot 20"),
	newWorkload("push-1000", "Push 8 x 1000", "bench --op push --batch 1000").
		beside("river", "river --batch 1000").beside("plain", plain+"push --batch 1000").
		guardedRow(rate, comparison{"river", 0}, comparison{"plain", 0}),
	newWorkload("push-1000-grouped", "Push 8 x 1000, grouped", "bench --op push-grouped --batch 1000").guardedRow(rate),
	newWorkload("take-100", "Pop and ack 8 x 100", "bench --op take").guardedRow(rate),
	newWorkload("take-1000", "Pop and ack 8 x 1000", "bench --op take --batch 1000").beside("plain", plain+"take --batch 1000").
		guardedRow(rate, comparison{"plain", 0}),
	newWorkload("both-100", "Push, pop and ack 8 x 100", "bench --op e2e").guardedRow(rate),
	variant("both-100-groups", "Push, pop and ack 8 x 100, 3 groups", "bench --op e2e", "--groups 3"),
	variant("both-100-snapshot", "Push, pop and ack 8 x 100, snapshot of 20 s", "bench --op e2e", "--old-snapshot 20"),
	variant("both-1000-groups", "Push, pop and ack 8 x 1000, 3 groups", "bench --op e2e --batch 1000", "--groups 3"),
	newWorkload("http-push-32x1", "HTTP push 32 x 1", "bench --op rest-push --producers 32 --batch 1").guardedRow(rate),
	newWorkload("http-push-256x1", "HTTP push 256 x 1", "bench --op rest-push --producers 256 --batch 1").guardedRow(rate),
	newWorkload("http-push-32x100", "HTTP push 32 x 100", "bench --op rest-push --producers 32").beside("river", "river --producers 32").
		guardedRow(rate, comparison{"river", 0}),
	newWorkload("http-push-64x100", "HTTP push 64 x 100", "bench --op rest-push --producers 64").beside("plain", plain+"push --producers 64").
		guardedRow(rate, comparison{"plain", 0}),
	newWorkload("http-both-256x1", "HTTP push, pop and ack 256 x 1", "bench --op rest-e2e --rate 0 --producers 256").guardedRow(rate),
	newWorkload("http-both-256x1-wide", "The same, popping 100", "bench --op rest-e2e --rate 0 --producers 256 --take-batch 100").guardedRow(rate),
	newWorkload("http-both-64x100", "HTTP push, pop and ack 64 x 100", "bench --op rest-e2e --rate 0 --producers 64 --batch 100").guardedRow(rate),
	newWorkload("http-delay", "HTTP delay at 200/s, 1 partition", "bench --op rest-e2e").guardedRow(p50).guardedRow(p99),
	newWorkload("http-memory", "256 busy connections, 1,000 waiting pops", "bench --op rest-rss").inRounds(1).
		guardedRow(memory, comparison{absolute, 150}),
}

// variant also compares a command that has extra flags with the same command without them.
func variant(name, title, command, flags string) workload {
	return newWorkload(name, title, command+" "+flags).beside("base", command).guardedRow(rate, comparison{"base", 0})
}

var upkeepWorkloads = []workload{
	newWorkload("sweep", "Retention and vacuum, segments of 100", "bench --op sweep").inRounds(1).
		guardedRow(rate.in("segments/s"), comparison{baseline, 0}).guardedRow(cpuRate.in("segments/CPU s"), comparison{baseline, 0}),
	newWorkload("push-sweep", "Push during retention of 1 million segments", "bench --op push-sweep").inRounds(1).guardedRow(p99, comparison{baseline, 0}),
	newWorkload("cycle", "Retention over 100,000 idle partitions", "bench --op cycle").inRounds(1).guardedRow(cpu),
	newWorkload("compact", "Compaction, half obsolete", "bench --op compact").inRounds(1).
		guardedRow(rate).guardedRow(cpuRate, comparison{baseline, 0}),
	newWorkload("push-compact", "Push during compaction", "bench --op push-compact").inRounds(1).guardedRow(p99, comparison{baseline, 0}),
	idleWorkload("idle", "1 queue of 1,000,000 partitions", "--partitions 1000000"),
	idleWorkload("idle-queues", "10,000 queues of 100 partitions", "--queues 10000 --partitions 100"),
}

// idleWorkload lasts longer than the ten minutes between measurements of the retained bytes.
func idleWorkload(name, title, flags string) workload {
	return newWorkload(name, "Idle, "+title, "idle --seconds 620 "+flags).inRounds(1).
		guardedRow(load, comparison{absolute, 5})
}

var counterWorkloads = []workload{
	refreshWorkload("10k", "10,000", "10000"),
	refreshWorkload("100k", "100,000", "100000"),
	refreshWorkload("1m", "1,000,000", "1000000"),
	newWorkload("counters", "HTTP push 64 x 100 with counters", "bench --op rest-cpu").beside("no-counters", "bench --op rest-cpu --counters off").
		inRounds(9).guardedRow(cost, comparison{"no-counters", 0}),
	newWorkload("scrape", "/metrics/prometheus, 10,000 queues", "bench --op scrape").inRounds(1).guardedRow(p50),
}

// refreshWorkload has a bare aggregate as its baseline.
func refreshWorkload(suffix, title, size string) workload {
	return newWorkload("refresh-"+suffix, "Statistics refresh, "+title+" partitions", "bench --op refresh --size "+size).inRounds(1).
		guardedRow(p50, comparison{baseline, 0}).guardedRow(cpu, comparison{baseline, 0}).guardedRow(wal.in("WAL B"))
}

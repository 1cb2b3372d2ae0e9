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

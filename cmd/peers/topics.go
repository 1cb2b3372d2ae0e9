package main

import "slices"

// topic is a group of workloads.
type topic struct {
	name      string
	byDefault bool
	workloads []workload
}

// topics is everything that the suite can run, in the order of its table.
var topics = []topic{
	{"tasks-go", true, goTaskWorkloads},
	{"tasks-ts", true, typeScriptTaskWorkloads},
	{"tasks-py", true, pythonTaskWorkloads},
	{"tasks-django", true, djangoTaskWorkloads},
	{"applications", true, applicationWorkloads},
	{"kafka", true, kafkaWorkloads},
	{"retention", false, retentionWorkloads},
	{"steps", false, stepWorkloads},
	{"streams", false, streamWorkloads},
	{"instructions", false, slices.Concat(instructionWorkloads, unorderedInstructionWorkloads)},
}

const (
	// wideDrain has more than the usual 10,000 partitions, so that it lasts a second at 20,000 messages a second.
	wideDrain  = "application --op drain --partitions 25000"
	steadyLoad = "application --op e2e --partitions 1000 --rate 200 --seconds 3"
)

var applicationWorkloads = []workload{
	besidePeer("go-push", "Go: push", "application --op push", "river").peerRow(rate, 0),
	besidePeer("go-drain", "Go: drain, 1 message per partition", wideDrain, "river").peerRow(rate, 0),
	besidePeer("go-both", "Go: push and consume at once", "application --op e2e", "river").peerRow(rate, 0),
	besidePeer("go-delay", "Go: delay at 200/s", steadyLoad, "river").peerRow(p50, 1.6).peerRow(p99, 0),
	besidePeer("go-delay-sql", "Go: delay from an SQL transaction", steadyLoad+" --via transaction", "river").
		peerRow(p50, 0, comparison{absolute, 25}).peerRow(p99, 0),
	newWorkload("go-drain-defaults", "Go: drain with default options", wideDrain+" --handlers 0").guardedRow(rate),
	newWorkload("go-drain-16", "Go: drain 16 partitions, 16 handlers", "application --op drain --handlers 16 --partitions 16 --preload 200000").guardedRow(rate),
	besidePeer("ts-drain", "TypeScript: drain", wideDrain+" --client typescript", "pg-boss").peerRow(rate, 0),
	besidePeer("ts-drain-batch", "TypeScript: drain with batch handlers", wideDrain+" --client typescript --batches", "pg-boss").
		peerRow(rate, 1),
	besidePeer("py-drain", "Python: drain", wideDrain+" --client python", "procrastinate").peerRow(rate, 0),
	besidePeer("py-drain-asyncio", "Python asyncio: drain", wideDrain+" --client asyncio", "procrastinate").peerRow(rate, 0),
}

// besidePeer runs an application with both versions of Regent and with a peer, tuned and at its defaults.
func besidePeer(name, title, command, peer string) workload {
	untuned := command + " --system " + peer + "-defaults"
	if peer == "pg-boss" {
		untuned += " --seconds 4" // a multiple of its polling interval
	}
	return newWorkload(name, title, command).beside(peer, command+" --system "+peer).beside(peer+"-defaults", untuned).
		once(peer + "-defaults")
}

// peerRow adds a row to a workload of besidePeer, with a target over the tuned peer.
func (w workload) peerRow(f figure, target float64, others ...comparison) workload {
	tuned, untuned := w.runs[2].system, w.runs[3].system
	return w.guardedRow(f, append(others, comparison{tuned, target}, comparison{untuned, 0})...)
}

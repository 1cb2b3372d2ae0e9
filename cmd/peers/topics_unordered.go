package main

import (
	"strconv"

	"regent.local/regent/cmd/benchkit"
)

// The workloads of this file use an unordered queue as one would use a job queue: with no other option, and without
// naming partitions. The released version has no such queues.
const (
	jobQueue = "application --unordered --partitions 0"
	// jobDrain lasts about two seconds at 25,000 messages a second.
	jobDrain = jobQueue + " --op drain --preload 50000"
	// mixedLoad keeps about a third of the handlers busy.
	mixedLoad = " --op mixed --rate 100 --handlers 50 --seconds 30"
	// spreadQueue is what comes closest to a job queue among ordered ones.
	spreadQueue = "application --spread 64 --partitions 0"
)

var unorderedWorkloads = []workload{
	besideJobQueue("unordered-go-push", "Unordered, Go: push", jobQueue+" --op push", "river").row(rate, comparison{"river", 1.7}),
	besideJobQueue("unordered-go-drain", "Unordered, Go: drain", jobDrain, "river").row(rate, comparison{"river", 2.5}),
	besideJobQueue("unordered-go-both", "Unordered, Go: push and consume at once", jobQueue+" --op e2e", "river").
		row(rate, comparison{"river", 1.8}),
	besideJobQueue("unordered-go-delay", "Unordered, Go: delay at 200/s", jobQueue+" --op e2e --rate 200 --seconds 3", "river").
		row(p50, comparison{"river", 1.6}).row(p99, comparison{"river", 0}),
	besideJobQueue("unordered-ts-drain", "Unordered, TypeScript: drain", jobDrain+" --client typescript", "pg-boss").
		row(rate, comparison{"pg-boss", 1}),
	besideJobQueue("unordered-py-drain", "Unordered, Python: drain", jobDrain+" --client python", "procrastinate").once("procrastinate").
		row(rate, comparison{"procrastinate", 0}),
	unreleased("unordered-py-drain-asyncio", "Unordered, Python asyncio: drain", jobDrain+" --client asyncio").row(rate),
	unreleased("unordered-drain-wide", "Unordered, Go: drain 10,000 partitions", "application --op drain --partitions 10000 --unordered").
		beside("ordered", "application --op drain --partitions 10000").row(rate, comparison{"ordered", 0.9}),
	unreleased("unordered-backoff", "Unordered: claim beside 1,000,000 in a back-off", "buffers --size 1000000").
		beside("base", "buffers").inRounds(1).row(buffers(1), comparison{"base", 1.2}).row(buffers(32), comparison{"base", 1.2}),
}

// mixedWorkloads run once, because each run has 3,000 jobs and lasts more than half a minute.
var mixedWorkloads = []workload{
	besideJobQueue("mixed-go", "Slow and failing jobs, Go", jobQueue+mixedLoad, "river").
		beside("spread", spreadQueue+mixedLoad).beside(released+"-spread", spreadQueue+mixedLoad).waitRows(),
	besideJobQueue("mixed-ts", "Slow and failing jobs, TypeScript", jobQueue+mixedLoad+" --client typescript", "pg-boss").waitRows(),
	besideJobQueue("mixed-py", "Slow and failing jobs, Python", jobQueue+mixedLoad+" --client python", "procrastinate").waitRows(),
	unreleased("mixed-py-asyncio", "Slow and failing jobs, Python asyncio", jobQueue+mixedLoad+" --client asyncio").waitRows(),
}

var unorderedInstructionWorkloads = []workload{
	unorderedInstructions("1", "1 message"),
	unorderedInstructions("32", "calls of 32 messages"),
}

// unreleased runs a command only with the current version.
func unreleased(name, title, command string) workload {
	return workload{name: name, title: title}.beside(current, command)
}

// besideJobQueue runs an application with the current version and with a tuned peer.
func besideJobQueue(name, title, command, peer string) workload {
	return unreleased(name, title, command).beside(peer, command+" --system "+peer)
}

// waitRows adds the rows of the mixed workload, each with all other systems.
func (w workload) waitRows() workload {
	var others []comparison
	for _, r := range w.runs[1:] {
		others = append(others, comparison{r.system, 0})
	}
	late := figure{"% over " + lateAfter.String(), true, func(r *benchkit.Result) float64 { return r.Waits.LatePercent }}
	unstarted := figure{"% never started", true, func(r *benchkit.Result) float64 { return r.Waits.UnstartedPercent }}
	p90 := figure{"p90 ms", true, func(r *benchkit.Result) float64 { return r.Waits.P90ms }}
	return w.inRounds(1).row(late, append([]comparison{{absolute, 0}}, others...)...).row(unstarted, others...).
		row(p90, others...).row(p99, append([]comparison{{absolute, 100}}, others...)...)
}

func buffers(leases int) figure {
	return figure{"buffers for " + strconv.Itoa(leases), true, func(r *benchkit.Result) float64 { return r.Buffers[leases] }}
}

func unorderedInstructions(batch, title string) workload {
	w := unreleased("unordered-instructions-"+batch, "Thousands of instructions, unordered: "+title, "instructions --unordered --batch "+batch)
	for _, function := range []string{"log_push_v1", "log_claim_v1", "log_complete_v1"} {
		w = w.row(instructions(function, function))
	}
	return w.row(instructions("push_v1 or push_many_v1", "push")).inRounds(1)
}

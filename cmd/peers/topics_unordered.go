package main

import (
	"regent.local/regent/cmd/benchkit"
)

// The workloads of this file use an unordered queue as one would use a job queue: with no other option, and without
// naming partitions.
const (
	jobQueue = "application --unordered --partitions 0"
	// mixedLoad keeps about a third of the handlers busy.
	mixedLoad = " --op mixed --rate 100 --handlers 50 --seconds 30"
	// spreadQueue is what comes closest to a job queue among ordered ones.
	spreadQueue = "application --spread 64 --partitions 0"
)

// mixedWorkloads run once, because each run has 3,000 jobs and lasts more than half a minute.
var mixedWorkloads = []workload{
	besideJobQueue("mixed-go", "Slow and failing jobs, Go", jobQueue+mixedLoad, "river").
		beside("spread", spreadQueue+mixedLoad).waitRows(),
	besideJobQueue("mixed-ts", "Slow and failing jobs, TypeScript", jobQueue+mixedLoad+" --client typescript", "pg-boss").waitRows(),
	besideJobQueue("mixed-py", "Slow and failing jobs, Python", jobQueue+mixedLoad+" --client python", "procrastinate").waitRows(),
	newWorkload("mixed-py-asyncio", "Slow and failing jobs, Python asyncio", jobQueue+mixedLoad+" --client asyncio").waitRows(),
}

var unorderedInstructionWorkloads = []workload{
	unorderedInstructions("1", "1 message", "--batch 1"),
	unorderedInstructions("32", "calls of 32 messages", "--batch 32"),
	unorderedInstructions("task-32", "calls of 32 jobs of a task", "--batch 32 --task"),
}

// besideJobQueue runs an application with both versions of Regent and with a tuned peer.
func besideJobQueue(name, title, command, peer string) workload {
	return newWorkload(name, title, command).beside(peer, command+" --system "+peer)
}

// waitRows adds the rows of the mixed workload, each with all other systems. The shares are normally 0, which has
// no ratio to the released version.
func (w workload) waitRows() workload {
	var others []comparison
	for _, r := range w.runs[2:] {
		others = append(others, comparison{r.system, 0})
	}
	late := figure{"% over " + lateAfter.String(), true, func(r *benchkit.Result) float64 { return r.Waits.LatePercent }}
	unstarted := figure{"% never started", true, func(r *benchkit.Result) float64 { return r.Waits.UnstartedPercent }}
	p90 := figure{"p90 ms", true, func(r *benchkit.Result) float64 { return r.Waits.P90ms }}
	return w.inRounds(1).row(late, append([]comparison{{absolute, 0}}, others...)...).row(unstarted, others...).
		guardedRow(p90, others...).guardedRow(p99, append([]comparison{{absolute, 100}}, others...)...)
}

func unorderedInstructions(name, title, flags string) workload {
	w := newWorkload("unordered-instructions-"+name, "Thousands of instructions, unordered: "+title, "instructions --unordered "+flags)
	for _, function := range []string{"log_push_v1", "log_claim_v1", "log_complete_v1"} {
		w = w.guardedRow(instructions(function, function))
	}
	return w.guardedRow(instructions("push_v1 or push_many_v1", "push")).inRounds(1)
}

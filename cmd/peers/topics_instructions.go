package main

import "regent.local/regent/cmd/benchkit"

var instructionWorkloads = []workload{
	instructionWorkload("1", "1 message, 16 partitions", "--batch 1"),
	instructionWorkload("1-wide", "1 message, 10,000 partitions", "--batch 1 --partitions 10000"),
	instructionWorkload("100", "100 messages, 16 partitions", "--batch 100"),
	instructionWorkload("100-wide", "100 of 10,000 partitions", "--batch 100 --partitions 10000"),
}

func instructionWorkload(name, title, flags string) workload {
	w := newWorkload("instructions-"+name, "Thousands of instructions: "+title, "instructions "+flags).inRounds(1)
	for _, function := range []string{"log_push_v1", "log_claim_v1", "log_complete_v1", "pop_v1", "ack_lease_v1", "ack_v1", "log_produce_v1", "log_fetch_v3"} {
		w = w.guardedRow(instructions(function, function))
	}
	return w.guardedRow(instructions("push_v1 or push_many_v1", "push")).
		guardedRow(instructions("pop_v1 and ack_lease_v1", "pop_v1", "ack_lease_v1")).
		guardedRow(instructions("pop_v1 and ack_v1", "pop_v1", "ack_v1"))
}

// instructions is the sum of some counts of a result, in thousands.
func instructions(unit string, names ...string) figure {
	return figure{unit, true, func(r *benchkit.Result) (sum float64) {
		for _, name := range names {
			sum += r.Instructions[name] / 1000
		}
		return sum
	}}
}

var unorderedInstructionWorkloads = []workload{
	unorderedInstructions("1", "1 message", "--batch 1"),
	unorderedInstructions("32", "calls of 32 messages", "--batch 32"),
	unorderedInstructions("task-32", "calls of 32 jobs of a task", "--batch 32 --task"),
}

func unorderedInstructions(name, title, flags string) workload {
	w := newWorkload("unordered-instructions-"+name, "Thousands of instructions, unordered: "+title, "instructions --unordered "+flags)
	for _, function := range []string{"log_push_v1", "log_claim_v1", "log_complete_v1"} {
		w = w.guardedRow(instructions(function, function))
	}
	return w.guardedRow(instructions("push_v1 or push_many_v1", "push")).inRounds(1)
}

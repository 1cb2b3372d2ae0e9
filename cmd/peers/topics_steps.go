package main

// stepWorkloads have no run of the released version, which lacks steps.
var stepWorkloads = []workload{
	stepsWorkload("steps-tx", "in a transaction", "--op transaction").beside("dbos", "steps --op transaction --system dbos").
		row(rate.in("steps/s"), comparison{"dbos", 2}),
	stepsWorkload("steps-plain", "plain", "--op plain").beside("dbos", "steps --op plain --system dbos").
		row(rate.in("steps/s"), comparison{"dbos", 1}),
	childrenWorkload("steps-children", "5,000 children", "5000"),
	childrenWorkload("steps-children-many", "50,000 children", "50000"),
	stepsWorkload("steps-sleepers", "100,000 sleeping jobs", "--op sleepers --count 100000").inRounds(1).
		row(rate.in("jobs/s")).row(counted(sleepingCost)),
}

func stepsWorkload(name, title, flags string) workload {
	return workload{name: name, title: "Steps in Python: " + title, runs: []run{{system: current, command: "steps " + flags}}}
}

func childrenWorkload(name, title, count string) workload {
	return stepsWorkload(name, title, "--op children --count "+count).inRounds(1).
		row(rate.in("children/s")).row(counted(childBuffers)).
		row(counted(memoryGrowth)).row(counted(signalDelay), comparison{absolute, 1000})
}

package main

var stepWorkloads = []workload{
	stepsWorkload("steps-tx", "in a transaction", "--op transaction").beside("dbos", "steps --op transaction --system dbos").
		guardedRow(rate.in("steps/s"), comparison{"dbos", 2}),
	stepsWorkload("steps-plain", "plain", "--op plain").beside("dbos", "steps --op plain --system dbos").
		guardedRow(rate.in("steps/s"), comparison{"dbos", 1}),
	childrenWorkload("steps-children", "5,000 children", "5000"),
	childrenWorkload("steps-children-many", "50,000 children", "50000"),
	stepsWorkload("steps-sleepers", "100,000 sleeping jobs", "--op sleepers --count 100000").inRounds(1).
		guardedRow(rate.in("jobs/s")).row(counted(sleepingCost)),
}

func stepsWorkload(name, title, flags string) workload {
	return newWorkload(name, "Steps in Python: "+title, "steps "+flags)
}

func childrenWorkload(name, title, count string) workload {
	return stepsWorkload(name, title, "--op children --count "+count).inRounds(1).
		guardedRow(rate.in("children/s")).guardedRow(counted(childBuffers)).
		row(counted(memoryGrowth)).row(counted(signalDelay), comparison{absolute, 1000})
}

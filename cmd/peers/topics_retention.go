package main

// retentionWorkloads take ten minutes for each system, so one round must do.
var retentionWorkloads = []workload{
	sustainedWorkload("sustained", "no keys", "", 2),
	sustainedWorkload("sustained-keys", "50,000 keys", " --keys 50000", 1),
}

func sustainedWorkload(name, title, flags string, target float64) workload {
	command, river := "retention --seconds 600"+flags, comparison{"river", 0}
	return newWorkload(name, "Sustained: "+title, command).beside("river", command+" --system river").inRounds(1).
		guardedRow(rate.in("jobs/s"), comparison{"river", target}).
		row(p50, comparison{released, 0}, river).
		row(p99, comparison{released, 0}, river).
		guardedRow(totalCost, river).
		row(counted(diskSpace), comparison{released, 0}, river).
		row(counted(overdueSeconds), comparison{released, 0}, river)
}

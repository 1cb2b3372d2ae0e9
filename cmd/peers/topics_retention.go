package main

// retentionWorkloads take ten minutes for each system of a sustained row, so one round must do.
var retentionWorkloads = []workload{
	sustainedWorkload("sustained", "no keys", "", 2),
	sustainedWorkload("sustained-keys", "50,000 keys", " --keys 50000", 1),
	deletionWorkload("delete-keys", "a key for each job", " --keys 1000000000 --seconds 10", 2),
	deletionWorkload("delete", "no keys, with results", " --returns --seconds 60", 0),
}

func sustainedWorkload(name, title, flags string, target float64) workload {
	command, river := "retention --op sustained --seconds 600"+flags, comparison{"river", 0}
	return newWorkload(name, "Sustained: "+title, command).beside("river", command+" --system river").inRounds(1).
		guardedRow(rate.in("jobs/s"), comparison{"river", target}).
		row(p50, comparison{released, 0}, river).
		row(p99, comparison{released, 0}, river).
		guardedRow(totalCost, river).
		row(counted(diskSpace), comparison{released, 0}, river).
		row(counted(overdueSeconds), comparison{released, 0}, river)
}

func deletionWorkload(name, title, flags string, target float64) workload {
	ratio := counted(deletionRatio)
	ratio.lowerIsBetter = false
	w := newWorkload(name, "Deletion: "+title, "retention --op delete"+flags).inRounds(1).guardedRow(rate.in("jobs/s"))
	if target > 0 {
		w = w.row(ratio, comparison{absolute, target}, comparison{released, 0})
	}
	return w.row(counted(longestPush), comparison{released, 0}).row(counted(longestQuietPush), comparison{released, 0})
}

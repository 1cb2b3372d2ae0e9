package main

import (
	"slices"

	"regent.local/regent/cmd/benchkit"
)

// hostWorkloads count, so one round is enough.
var hostWorkloads = slices.Concat(
	hostShapeWorkloads(orderedShape, "16 partitions"),
	hostShapeWorkloads(unorderedShape, "unordered"),
	hostShapeWorkloads(partitionEachShape, "a partition per message"),
	[]workload{besideRiver("host-idle", "Host: 8 idle processes", "--op idle --seconds 30", orderedShape).
		guardedRow(counted(hostStatements), comparison{absolute, 40}, comparison{"river", 0}).
		guardedRow(counted(hostConnections), comparison{absolute, 24}, comparison{"river", 0})},
)

func counted(name string) figure {
	return figure{name, true, func(r *benchkit.Result) float64 { return r.Counts[name] }}
}

func hostShapeWorkloads(shape, title string) []workload {
	messages := besideRiver("host-"+shape, "Host: "+title, "--op messages", shape)
	snapshot := besideRiver("host-snapshot-"+shape, "Host: "+title+", snapshot of 4 minutes", "--op snapshot --seconds 240", shape)
	row := func(w workload, name string) workload { return w.guardedRow(counted(name), comparison{"river", 0}) }
	messages = row(row(messages, hostWAL), hostTransactions).row(counted(hostMultixacts), comparison{absolute, 0})
	for _, call := range hostCalls {
		snapshot = row(snapshot, call)
	}
	return []workload{messages, snapshot}
}

func besideRiver(name, title, flags, shape string) workload {
	command := "host " + flags + " --queue "
	return newWorkload(name, title, command+shape).beside("river", command+riverShape).inRounds(1)
}

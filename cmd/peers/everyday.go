package main

import (
	"slices"
	"strconv"
)

// everydayGroups compare the documented calls with the released version, River and a plain table.
var everydayGroups = []group{
	everyday("push 1", 3, "push", 8, 1, 16, riverCell, plainCell),
	everyday("push 1, 10,000 partitions", 3, "push", 8, 1, 10_000),
	everyday("push 100", 1.5, "push", 8, 100, 16, riverCell, plainCell),
	everyday("push 100, 10,000 partitions", 1.5, "push", 8, 100, 10_000),
	everyday("pop + ack 1", 2, "take", 8, 1, 16, plainCell),
	everyday("pop + ack 1, 10,000 partitions", 2, "take", 8, 1, 10_000).with("--preload", "30000"),
	everyday("pop + ack 100", 1.5, "take", 8, 100, 16, plainCell).with("--preload", "200000"),
	everyday("pop + ack 100, 10,000 partitions", 3, "take", 8, 100, 10_000).with("--preload", "30000"),
	everyday("4 producers and 4 consumers, 10,000 partitions", 3, "e2e", 4, 1, 10_000),
	everyday("Go client, 32 producers and 8 consumers, 1,000 partitions", 1.5, "sdk", 32, 1, 1000).with("--consumers", "8"),
	adminRead("queue detail", "/api/v1/resources/queues/"),
	adminRead("queue status", "/api/v1/status/queues/"),
}

// everyday returns one workload. The target is the ratio to the released version; other peers have none.
func everyday(name string, target float64, op string, workers, batch, partitions int, peers ...string) group {
	g := group{topic: everydayTopic, rows: []row{throughput(name, currentCell, releasedCell)}}
	g.rows[0].target = target
	for _, version := range []string{currentCell, releasedCell} {
		g.cells = append(g.cells, push(version, op, workers, batch, "--partitions", strconv.Itoa(partitions)))
	}
	for _, peer := range peers {
		g.cells, g.rows = append(g.cells, push(peer, op, workers, batch)), append(g.rows, throughput(name, currentCell, peer))
	}
	return g
}

func adminRead(name, route string) group {
	g := everyday(name, 0, "read", 1, 1, 10_000).with("--path", route+queue)
	g.once = true
	g.rows = []row{{name: name + ", 10,000 partitions", cell: currentCell, peer: releasedCell, figure: p50, unit: "ms", target: 0.1, atMost: true}}
	return g
}

// with adds arguments to every cell.
func (g group) with(args ...string) group {
	for i, c := range g.cells {
		g.cells[i].args = slices.Concat(c.args, args)
	}
	return g
}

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
	everyday("pop + ack 1", 2, "take", 8, 1, 16, plainCell).with("--preload", "15000"),
	everyday("pop + ack 1, 10,000 partitions", 2, "take", 8, 1, 10_000).with("--preload", "10000"),
	everyday("pop + ack 100", 1.5, "take", 8, 100, 16, plainCell).with("--preload", "200000"),
	everyday("pop + ack 100, 10,000 partitions", 3, "take", 8, 100, 10_000).with("--preload", "30000"),
	everyday("4 producers and 4 consumers, 10,000 partitions", 3, "e2e", 4, 1, 10_000),
	everyday("Go client, 32 producers and 8 consumers, 1,000 partitions", 1.5, "sdk", 32, 1, 1000).with("--consumers", "8"),
	adminRead(everydayTopic, "queue detail, 10,000 partitions", queueDetail, 10_000),
	adminRead(everydayTopic, "queue status, 10,000 partitions", queueStatus, 10_000),
	adminRead(scaleTopic, "queue detail, 100,000 partitions", queueDetail, 100_000),
	adminRead(scaleTopic, "queue status, 100,000 partitions", queueStatus, 100_000),
	{
		topic: scaleTopic, once: true,
		cells: []cell{sparsePop, {name: earlierCell, args: sparsePop.args}},
		rows: []row{
			{name: "pop, 2 of 100,000 partitions pending, p50", cell: regentCell, peer: earlierCell, figure: p50, unit: "ms", target: 1, atMost: true},
			{name: "pop, 2 of 100,000 partitions pending, p99", cell: regentCell, peer: earlierCell, figure: p99, unit: "ms"},
		},
	},
}

const queueDetail, queueStatus = "/api/v1/resources/queues/", "/api/v1/status/queues/"

var sparsePop = cell{name: regentCell, args: []string{"--op", "pop-sparse", "--seconds", "5"}}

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

func adminRead(topic, name, route string, partitions int) group {
	g := everyday(name, 0, "read", 1, 1, partitions).with("--path", route+queue)
	g.topic, g.once = topic, true
	g.rows = []row{{name: name, cell: currentCell, peer: releasedCell, figure: p50, unit: "ms", target: 0.1, atMost: true}}
	return g
}

// besideRelease adds the released version to a group whose first row is a rate of regent bench.
func (g group) besideRelease() group {
	first := g.rows[0]
	if g.topic != "" || first.cell != regentCell || first.unit != "messages/s" {
		return g
	}
	first.peer, first.target = earlierCell, 0.85
	g.cells = slices.Concat(g.cells, []cell{{name: earlierCell, args: g.cells[0].args}})
	g.rows = slices.Concat([]row{first}, g.rows)
	return g
}

// needsRelease reports whether a cell runs the released version.
func (g group) needsRelease() bool {
	return slices.ContainsFunc(g.cells, func(c cell) bool { return c.name == releasedCell || c.name == earlierCell })
}

// with adds arguments to every cell.
func (g group) with(args ...string) group {
	for i, c := range g.cells {
		g.cells[i].args = slices.Concat(c.args, args)
	}
	return g
}

package cluster

import (
	"fmt"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"
)

// memoryBudget is so small that one burst of one producer exceeds it.
const memoryBudget = 256 << 10

// overload lets the producers wait for memory and for a lock: first for a while, and then until the server gives up.
func (d *kafkaDeployment) overload() {
	d.awaitHealthy()
	d.proxy.onlyLoad.Store(true)
	defer d.proxy.onlyLoad.Store(false)
	d.awaitProgress()

	d.lockPartition(func() {
		d.begin("memory short")
		for _, producer := range libraryProducers {
			d.clients.libraries[producer].send(producer, d.random, 200, 5000)
		}
		await(d.t, "memory to be short", func() bool {
			return slices.ContainsFunc(d.brokers, func(b *broker) bool { return b.memoryInUse() > memoryBudget })
		})
		d.awaitRefusals("kgo") // franz-go has the shortest timeout
	})
	d.awaitBacklog()

	d.lockPartition(func() { d.awaitRefusals(libraryProducers...) })
	d.awaitBacklog()
}

// lockPartition holds a partition of input as an application does that has pushed to it and has not yet committed.
func (d *kafkaDeployment) lockPartition(meanwhile func()) {
	tx, err := d.primary.admin.Begin(d.t.Context())
	require.NoError(d.t, err)
	defer func() { _ = tx.Rollback(d.t.Context()) }()
	_, err = tx.Exec(d.t.Context(), `SELECT queen.push_v1($1, '0', p_partition => $2)`, input, fmt.Sprint("Default-", d.random.IntN(partitions)))
	require.NoError(d.t, err)
	d.begin("partition locked")
	meanwhile()
}

func (b *broker) memoryInUse() (bytes float64) {
	_, metrics := request(b.address, "/metrics/prometheus", "")
	_, line, _ := strings.Cut(string(metrics), "\nqueen_admission_inflight ")
	_, _ = fmt.Sscan(line, &bytes)
	return bytes
}

func (d *kafkaDeployment) awaitRefusals(clientIDs ...string) {
	before := d.proxy.refused.snapshot()
	for _, id := range clientIDs {
		await(d.t, "a refusal for "+id, func() bool { return d.proxy.refused.snapshot()[id] > before[id] })
	}
}

// awaitBacklog waits for the outcomes of the records that the producers have now. On a slow machine they always have some.
func (d *kafkaDeployment) awaitBacklog() {
	for _, producer := range libraryProducers {
		backlog := d.clients.ledger.unsettled(producer)
		await(d.t, "the backlog of "+producer, func() bool {
			return !slices.ContainsFunc(d.clients.ledger.unsettled(producer), func(w *write) bool { return slices.Contains(backlog, w) })
		})
	}
}

// hangCommits lets a commit of each producer hang until it has sent further batches, and then resets all connections
// to the database. It does so once after the commit has happened, and once before.
func (d *kafkaDeployment) hangCommits() {
	for _, late := range []bool{false, true} {
		for _, producer := range libraryProducers {
			d.hangCommit(producer, late)
		}
	}
}

func (d *kafkaDeployment) hangCommit(producer string, late bool) {
	d.awaitBacklog()
	h := &hang{key: []byte(producer + ":"), late: late, ended: make(chan struct{})}
	defer close(h.ended)
	d.begin("commit hung")
	d.network.hang.Store(h)
	await(d.t, "a commit of "+producer, h.began.Load)
	enough := min(len(d.clients.ledger.unsettled(producer))+10, maxUnsettled)
	await(d.t, "further batches of "+producer, func() bool { return len(d.clients.ledger.unsettled(producer)) >= enough })
	d.begin("database connections reset")
	d.network.resetAll()
	d.awaitBacklog()
}

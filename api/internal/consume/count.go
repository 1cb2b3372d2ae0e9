package consume

import (
	"github.com/google/uuid"

	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/waiting"
	"regent.local/regent/db"
)

func (c *Consumer) countClaim(r *PopRequest) {
	if r.Partition != nil {
		c.counters.Add(metrics.PopTargeted, 1)
	} else {
		c.counters.Add(metrics.PopWildcard, 1)
	}
}

// countPop counts an empty pop, or the messages that autoAck acknowledged, delivered or not.
func (c *Consumer) countPop(r *PopRequest, rows []db.SliceRow) {
	if len(rows) == 0 && !r.byLabels() {
		c.counters.Queue(metrics.ByName(r.Queue)).Add(metrics.QueuePopEmpty, 1)
	}
	if !r.AutoAck {
		return
	}
	c.eachQueue(r, rows, func(key metrics.Key, rows []db.SliceRow) {
		c.counters.AddAcks(key, metrics.AckTotals{Success: waiting.Messages(rows)})
	})
}

// eachQueue calls do with all rows, or for a pop by labels with the rows of each partition.
func (c *Consumer) eachQueue(r *PopRequest, rows []db.SliceRow, do func(metrics.Key, []db.SliceRow)) {
	if len(rows) == 0 {
		return
	}
	if !r.byLabels() {
		do(metrics.ByName(r.Queue), rows)
		return
	}
	for len(rows) > 0 {
		n := waiting.SamePartition(rows)
		do(metrics.ByPartition(c.waiting.Owner, r.Queue.Tenant, rows[0].PartitionID), rows[:n])
		rows = rows[n:]
	}
}

// countAck counts a valid ack request.
func (c *Consumer) countAck(tenant uuid.UUID, r *AckRequest) {
	c.counters.Add(metrics.AckRequests, 1)
	grouped := 0
	var seen metrics.Distinct[metrics.Key]
	for _, g := range r.groups {
		grouped += len(g.items)
		if key := metrics.ByPartition(c.waiting.Owner, tenant, g.partition); seen.IsNew(key) {
			c.counters.Queue(key).Add(metrics.QueueAckRequests, 1)
		}
	}
	c.counters.Add(metrics.AckMessages, len(r.items)-grouped) // items with an invalid partition id
	c.counters.Add(metrics.AckFailed, len(r.items)-grouped)
}

// countAcked counts the results of a finished batch.
func (c *Consumer) countAcked(b *ackBatch) {
	var totals metrics.AckTotals
	for _, entry := range b.Entries {
		totals.Success += entry.Work.completed
		for i, at := range entry.Work.items {
			if i >= len(entry.Work.rows) {
				totals.Failed++
				continue
			}
			row := &entry.Work.rows[i]
			if !entry.Work.byOffset || !row.Success {
				totals.Add(row.Success && entry.Work.request.items[at].status == "completed", row.Dlq)
			}
			if row.Conflated != nil {
				totals.Conflated += int(*row.Conflated)
			}
		}
	}
	c.counters.AddAcks(metrics.ByPartition(c.waiting.Owner, b.Key.Tenant, b.Key.Partition), totals)
}

package produce

import (
	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/spool"
	"regent.local/regent/db"
)

// countPush counts a valid push request.
func (p *Producer) countPush(tenant uuid.UUID, r *PushRequest) {
	p.counters.Add(metrics.PushRequests, 1)
	var seen metrics.Distinct[string]
	for _, g := range r.groups {
		if seen.IsNew(g.queue) {
			p.counters.Queue(metrics.ByName(ident.QueueKey{Tenant: tenant, Queue: g.queue})).Add(metrics.QueuePushRequests, 1)
		}
	}
}

// countPushed counts the stored messages of a finished batch.
func (p *Producer) countPushed(b *pushBatch) {
	stored := 0
	for _, entry := range b.Entries {
		for _, v := range entry.Work.results {
			if v.status == pushQueued {
				stored++
			}
		}
	}
	if stored > 0 {
		p.counters.AddPushed(metrics.ByName(queueOf(b.Key)), stored)
	}
}

// countTransaction counts a committed transaction.
func (p *Producer) countTransaction(t *Transaction) {
	p.counters.Add(metrics.Transactions, 1)
	stored, acked := map[metrics.Key]int{}, map[metrics.Key]*metrics.AckTotals{}
	for i := range t.operations {
		r := &t.operations[i]
		switch {
		case r.ack == nil && !r.row.Duplicate:
			stored[metrics.ByName(ident.QueueKey{Tenant: t.tenant, Queue: r.push.queue})]++
		case r.ack != nil:
			key := metrics.ByPartition(p.waiters.Owner, t.tenant, r.ack.partition)
			if acked[key] == nil {
				acked[key] = &metrics.AckTotals{}
			}
			acked[key].Add(r.row.Success && r.status == "completed", r.row.Dlq)
		}
	}
	for key, n := range stored {
		p.counters.AddPushed(key, n)
		p.counters.Queue(key).Add(metrics.QueueTransactions, 1)
	}
	for key, v := range acked {
		p.counters.AddAcks(key, *v)
		if stored[key] == 0 {
			p.counters.Queue(key).Add(metrics.QueueTransactions, 1)
		}
	}
}

// countReplayed counts the messages that a replay stored.
func (p *Producer) countReplayed(records []*spool.Record, row *db.SpoolStepRow) {
	for i, at := range row.Groups {
		if int(at) < len(records) && i < len(row.Frames) {
			p.counters.AddPushed(metrics.ByName(records[at].Key().QueueKey), int(row.Frames[i]))
		}
	}
}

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

// countReplayed counts the messages that a replay stored.
func (p *Producer) countReplayed(records []*spool.Record, row *db.SpoolStepRow) {
	for i, at := range row.Groups {
		if int(at) < len(records) && i < len(row.Frames) {
			p.counters.AddPushed(metrics.ByName(records[at].Key().QueueKey), int(row.Frames[i]))
		}
	}
}

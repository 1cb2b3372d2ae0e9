package consume

import (
	"time"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/longpoll"
	"regent.local/regent/db"
)

// DefaultPartitions as MaxPartitions means 1, or for a group with conflation the batch size, up to
// 64.
const DefaultPartitions = -1

// PopRequest is a validated pop and its state across claims.
type PopRequest struct {
	Args    db.PopParams // ConsumerGroup and SubscriptionMode must be set
	Labels  ident.Labels // set if Args.Queue is ident.DiscoveryQueue
	Wait    bool
	Timeout time.Duration

	began    time.Time // start of the wait
	repeated bool      // an earlier claim succeeded and found nothing

	// From the header row of the last claim.
	conflation, conflict bool
	held                 bool // the queue asks to wait for a fuller batch
}

func (r *PopRequest) group() string { return *r.Args.ConsumerGroup }

func (r *PopRequest) byLabels() bool { return r.Labels != ident.Labels{} }

func (r *PopRequest) queue() ident.QueueKey {
	return ident.QueueKey{Tenant: r.Args.TenantID, Queue: r.Args.Queue}
}

// ReportsConflation reports whether the response has a body even without messages.
func (r *PopRequest) ReportsConflation() bool { return r.conflation || r.conflict }

// waitKey returns what the pop waits for.
func (r *PopRequest) waitKey() longpoll.Key {
	key := longpoll.Key{QueueKey: r.queue(), Labels: r.Labels, Group: r.group()}
	if r.Args.Partition != nil {
		key.Pinned, key.Partition = true, *r.Args.Partition
	}
	return key
}

// takeHeader records and removes the header: a first row without payloads.
func (r *PopRequest) takeHeader(rows []db.PopRow) []db.PopRow {
	r.conflation, r.conflict, r.held = false, false, false
	switch {
	case len(rows) == 0 || len(rows[0].Payloads) > 0:
		return rows
	case rows[0].Conflation == nil:
		r.held = true
	default:
		r.conflation, r.conflict = *rows[0].Conflation, *rows[0].ConflationConflict
	}
	return rows[1:]
}

// discovery returns the arguments of a pop by labels.
func (r *PopRequest) discovery() db.PopDiscoveryParams {
	return db.PopDiscoveryParams{
		Namespace: r.Labels.Namespace, Task: r.Labels.Task, ConsumerGroup: r.Args.ConsumerGroup, Batch: r.Args.Batch,
		MaxPartitions: r.Args.MaxPartitions, LeaseSeconds: r.Args.LeaseSeconds, AutoAck: r.Args.AutoAck,
		SubscriptionMode: r.Args.SubscriptionMode, SubscriptionFrom: r.Args.SubscriptionFrom, TenantID: r.Args.TenantID,
		Conflation: r.Args.Conflation, WaitedMs: r.Args.WaitedMs,
	}
}

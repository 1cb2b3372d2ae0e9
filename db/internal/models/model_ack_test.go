package models

import (
	"github.com/google/uuid"
)

// modelAck is one item of an ack.
type modelAck struct {
	id, status string
	reason     *string
}

// modelAckResult is the result of one ack. Errors are identified by their prefix.
type modelAckResult struct {
	success, released, dlq, noop bool
	err                          string
}

// span returns the offsets that an ack may complete, by id. With a lease that is the batch, resolved from the
// deduplication index or the segments; without one, every indexed offset above the cursor.
func (p *modelPart) span(c *modelCursor) map[string][]int64 {
	found := map[string][]int64{}
	from, last := c.committed+1, c.batchEnd
	switch {
	case last < 0:
		last = p.head()
	case c.conflated:
		from = last // only the last value was delivered
	}
	for o := from; o <= last; o++ {
		if o >= p.txnsStart || (c.batchEnd >= 0 && p.stored(o)) {
			found[p.frames[o].txn] = append(found[p.frames[o].txn], o)
		}
	}
	return found
}

// resolve returns the offset of each item, or -1. The kth repetition of an id matches its kth occurrence, and any
// surplus matches the last.
func (p *modelPart) resolve(c *modelCursor, items []modelAck) (at []int64, below []bool) {
	span, used := p.span(c), map[string]int{}
	for _, item := range items {
		k := used[item.id]
		used[item.id]++
		if all := span[item.id]; len(all) > 0 {
			at, below = append(at, all[min(k, len(all)-1)]), append(below, false)
			continue
		}
		at = append(at, -1)
		below = append(below, p.find(item.id, p.txnsStart, c.committed) >= 0)
	}
	return at, below
}

// rank orders the failure statuses at one offset.
var rank = map[string]int{"dlq": 1, "failed": 2, "retry": 3}

// signal is the lowest of the failed, dlq and retry items, or -1.
func signal(items []modelAck, at []int64) int {
	best := -1
	for i, item := range items {
		if rank[item.status] == 0 || at[i] < 0 {
			continue
		}
		if best < 0 || at[i] < at[best] || (at[i] == at[best] && rank[item.status] < rank[items[best].status]) {
			best = i
		}
	}
	return best
}

// rejectionReason returns the reason why an ack is rejected, or "".
func (c *modelCursor) rejectionReason(lease *string, requireLease bool) string {
	switch {
	case c == nil:
		return "consumer not found"
	case lease != nil && *lease != "" && (!c.live || c.lease != *lease):
		return "invalid or expired lease"
	case (lease == nil || *lease == "") && requireLease && c.live:
		return "invalid or expired lease"
	}
	return ""
}

// isRepeat reports whether the items only complete again what the cursor's last completed lease left behind it.
func (p *modelPart) isRepeat(c *modelCursor, lease *string, items []modelAck) bool {
	if c == nil || lease == nil || *lease == "" || *lease != c.completedLease {
		return false
	}
	for _, item := range items {
		if rank[item.status] > 0 || p.find(item.id, p.txnsStart, c.committed) < 0 {
			return false
		}
	}
	return true
}

// ack applies the acks of one (partition, group, lease).
func (m *model) ack(p *modelPart, group string, lease *string, items []modelAck, requireLease bool) []modelAckResult {
	results := make([]modelAckResult, len(items))
	c := p.cursors[group]
	if p.isRepeat(c, lease, items) {
		for i := range results {
			results[i] = modelAckResult{success: true, noop: true}
		}
		return results
	}
	if rejection := c.rejectionReason(lease, requireLease); rejection != "" {
		for i := range results {
			results[i].err = rejection
		}
		return results
	}
	at, below := p.resolve(c, items)
	hadBatch := c.batchEnd >= 0
	poison := signal(items, at)
	cursor := c.committed
	for i, item := range items {
		if rank[item.status] == 0 && (poison < 0 || at[i] < at[poison]) {
			cursor = max(cursor, at[i])
		}
	}
	var released, filed bool
	if hadBatch {
		released, filed, cursor = m.settle(p, group, items, at, poison, cursor)
	}
	if released && poison < 0 {
		c.completedLease = ""
		if lease != nil {
			c.completedLease = *lease
		}
	}
	c.consumed += cursor - c.committed
	c.committed = cursor
	for i, item := range items {
		a := &results[i]
		a.released = released
		a.dlq = filed && at[i] == at[poison]
		a.noop = at[i] < 0 && below[i] && rank[item.status] == 0
		switch {
		case at[i] < 0 && !below[i]:
			a.err = "unresolvable"
		case at[i] < 0 && rank[item.status] > 0:
			a.err = "already committed"
		case rank[item.status] > 0 && !hadBatch:
			a.err = "no leased batch"
		}
		a.success = a.err == ""
	}
	return results
}

// settle applies the outcome of the acks to a leased batch.
func (m *model) settle(p *modelPart, group string, items []modelAck, at []int64, poison int, prefix int64) (released, filed bool, cursor int64) {
	c := p.cursors[group]
	free := func() { c.batchEnd, c.lease, c.live = -1, "", false }
	done := func() { free(); c.retries, c.attempts, c.attemptOffset = 0, 0, -1 }
	if poison < 0 {
		if prefix < c.batchEnd {
			return false, false, prefix
		}
		done()
		return true, false, prefix
	}
	options := p.queue.options
	switch items[poison].status {
	case "retry":
		if !c.conflated { // the other messages were returned unprocessed
			c.attemptEnd = c.attemptOffset
		}
		free()
		return true, false, prefix
	case "failed":
		if c.retries < options.retryLimit {
			c.retries++
			free()
			return true, false, prefix
		}
		filed = options.dlq || options.dlqAfter
	default:
		filed = true
	}
	if filed {
		m.dead = append(m.dead, p.letter(group, items, at[poison], poison, c.retries))
	}
	done()
	return true, filed, at[poison]
}

// letter builds the dead letter of a frame, which may already be deleted.
func (p *modelPart) letter(group string, items []modelAck, offset int64, poison, retries int) modelDead {
	d := modelDead{part: p.id, group: group, offset: offset, txn: items[poison].id, retries: retries, reason: "Retries exhausted"}
	for _, item := range items {
		if item.reason != nil {
			d.reason = *item.reason
			break
		}
	}
	if items[poison].reason != nil {
		d.reason = *items[poison].reason
	}
	if !p.stored(offset) {
		d.id = uuid.Nil
		d.reason += " (the message was already deleted, its payload is lost)"
		return d
	}
	f := p.frames[offset]
	d.id, d.txn, d.payload, d.key, d.trace, d.sub = f.id, f.txn, &f.payload, f.key, f.trace, f.sub
	return d
}

// ackUpto is the positional ack.
func (p *modelPart) ackUpto(group, lease string, upto int64, ok bool) modelAckResult {
	if lease == "" {
		lease = "-"
	}
	c := p.cursors[group]
	if rejection := c.rejectionReason(&lease, true); rejection != "" {
		return modelAckResult{err: rejection}
	}
	switch {
	case upto > c.batchEnd:
		return modelAckResult{err: "position beyond leased batch"}
	case !ok:
		c.batchEnd, c.lease, c.live = -1, "", false
		return modelAckResult{success: true, released: true}
	}
	a := modelAckResult{success: true, noop: upto <= c.committed, released: upto >= c.batchEnd}
	if upto > c.committed {
		c.consumed += upto - c.committed
		c.committed = upto
	}
	if a.released {
		*c = modelCursor{committed: c.committed, consumed: c.consumed, batchEnd: -1, attemptOffset: -1, completedLease: lease}
	}
	return a
}

package produce

import (
	"strconv"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
)

// result is the outcome for one item.
type result struct {
	id     uuid.UUID
	status pushStatus
	at     wire.JobPosition
	in     *string // the partition, if the reference must name it
	// reference is set if the item stands for another job, as the duplicate of a unique one does.
	reference *string
}

type pushStatus uint8

const (
	pushFailed pushStatus = iota
	pushQueued
	pushDuplicate
	pushBuffered
)

func (p pushStatus) String() string {
	return [...]string{"failed", "queued", "duplicate", "buffered"}[p]
}

// eachPending calls do for every item that has no result yet, in order.
func (g *pushGroup) eachPending(do func(*pushItem, *result)) {
	for k, at := range g.items {
		if g.results[k].status == pushFailed {
			do(&g.request.items[at], &g.results[k])
		}
	}
}

// anyAccepted reports whether any item of the group has a result.
func (g *pushGroup) anyAccepted() bool {
	for _, v := range g.results {
		if v.status != pushFailed {
			return true
		}
	}
	return false
}

// NotSpooled reports whether nothing reached the database and the spool rejected at least one item.
func (r *PushRequest) NotSpooled() bool {
	failed := false
	for _, g := range r.groups {
		failed = failed || g.failure == errSpool || g.failure == errPaused
		for _, v := range g.results {
			if v.status == pushQueued || v.status == pushDuplicate {
				return false
			}
		}
	}
	return failed
}

// Render returns the response body: one result per item, in request order.
func (r *PushRequest) Render() []byte {
	out := make([]byte, 0, 2+len(r.items)*288)
	out = append(out, '[')
	for i := range r.items {
		if i > 0 {
			out = append(out, ',')
		}
		out = r.items[i].render(out, i)
	}
	return append(out, ']')
}

func (item *pushItem) render(out []byte, index int) []byte {
	v := item.group.results[item.slot]
	if item.repeat && v.status == pushQueued {
		v.status = pushDuplicate
	}
	out = append(out, `{"index":`...)
	out = strconv.AppendInt(out, int64(index), 10)
	out = append(out, `,"message_id":"`...)
	out = codec.AppendUUID(out, v.id)
	out = append(out, `","transaction_id":`...)
	var generated []byte
	switch {
	case item.id != nil:
		out = codec.AppendText(out, *item.id)
	case v.status == pushFailed:
		out = append(out, `""`...)
	default:
		out = append(codec.AppendUUID(append(out, '"'), v.id), '"')
		generated = out[len(out)-37 : len(out)-1]
	}
	out = append(out, `,"queueName":`...)
	out = codec.AppendText(out, item.group.queue)
	out = append(out, `,"status":"`...)
	out = append(out, v.status.String()...)
	out = append(out, '"')
	g := item.group
	partition := codec.ReferencedPartition(g.partition, priorities[item.rank], v.at, v.in)
	switch {
	case v.status == pushFailed:
		out = append(out, `,"error":`...)
		out = codec.AppendText(out, failedText(g.failure))
	case v.reference != nil:
		out = append(out, `,"reference":"`+*v.reference+`"`...)
	case generated != nil:
		out = append(wire.AppendReference(append(out, `,"reference":"`...), g.queue, partition, generated, v.at), '"')
	case *item.id != "":
		out = append(wire.AppendReference(append(out, `,"reference":"`...), g.queue, partition, *item.id, v.at), '"')
	}
	return append(out, '}')
}

func failedText(failure *wire.Error) string {
	if failure == nil {
		return "internal error"
	}
	return failure.Text
}

package consume

import (
	"cmp"
	"math"
	"strconv"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/waiting"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// AckRequest is a parsed ack: its items and their groups.
type AckRequest struct {
	Unknown []string // member names that were ignored

	group  string
	items  []ackItem
	groups []*ackGroup
	open   map[ackKey]*ackGroup
}

type ackKey struct {
	partition uuid.UUID
	lease     string
}

// ackItem is one acknowledgment.
type ackItem struct {
	id     string
	status string
	reason *string
	stack  string
	output *ackOutput // or nil
	group  *ackGroup  // nil if the partition id is invalid
	slot   int

	retryAfter, defaultRetryAfter int32 // milliseconds, or noDelay
	retryAfterSeconds             int32 // or noDelay
	offset                        int64 // or noOffset
}

// noOffset marks an item that is identified by its transaction id.
const noOffset = -1

// ackGroup holds the items of one request for one partition and lease.
type ackGroup struct {
	ackKey
	request *AckRequest
	items   []int32
	bytes   int
	rows    []db.AckRow // one per item
	failure string      // why no item was applied

	allCompleted bool  // every item has the status completed
	byOffset     bool  // they also name their lease and offset, so the ids need not be resolved
	upto         int64 // the highest of those offsets
	completed    int   // the number of messages completed by offset
}

// ParseAck parses the body of a single ack.
func ParseAck(body []byte) (*AckRequest, error) {
	r := &AckRequest{}
	var sent wire.AckRequest
	if err := r.decode(body, &sent, &sent.ConsumerGroup); err != nil {
		return nil, err
	}
	return r, r.add(codec.Position{}, &sent.AckItem, nil)
}

// ParseAckBatch parses the body of a batch ack. It ignores a consumerGroup inside an item.
func ParseAckBatch(body []byte, maxItems int) (*AckRequest, error) {
	r := &AckRequest{}
	return r, decodeAcks(r, body, maxItems, func(at codec.Position, sent *wire.AckItem) error { return r.add(at, sent, nil) })
}

// ParseAckOutputs is ParseAckBatch for items that can have outputs.
func ParseAckOutputs(body []byte, maxItems int) (*AckRequest, error) {
	r := &AckRequest{}
	if err := decodeAcks(r, body, maxItems, r.addWithOutput); err != nil {
		return nil, err
	}
	return r, r.checkOutputs()
}

func decodeAcks[T any](r *AckRequest, body []byte, maxItems int, add func(codec.Position, *T) error) error {
	var sent struct {
		wire.AckBatchRequest
		Acknowledgments codec.List[T] `json:"acknowledgments"`
	}
	sent.Acknowledgments = codec.List[T]{Name: "acknowledgments", Max: maxItems, Each: add}
	sent.Acknowledgments.Reserve = func(n int) { r.items = make([]ackItem, 0, n) }
	if err := r.decode(body, &sent, &sent.ConsumerGroup); err != nil {
		return err
	}
	return sent.Acknowledgments.Require()
}

// decode decodes a body into sent, and takes the request's group from the field of sent that group points to.
func (r *AckRequest) decode(body []byte, sent any, group **string) (err error) {
	if r.Unknown, err = codec.Decode(codec.RepairAckErrors(body), sent); err != nil {
		return err
	}
	r.group = cmp.Or(codec.Deref(*group), ident.QueueMode)
	return codec.Position{}.Check("consumerGroup", *group, codec.CheckName)
}

// add validates an acknowledgment and adds it to its group.
func (r *AckRequest) add(at codec.Position, sent *wire.AckItem, output *ackOutput) error {
	if err := checkAck(at, sent); err != nil {
		return err
	}
	item := ackItem{
		id: sent.TransactionID, status: statusOf(sent), reason: codec.AckReason(sent.Error), output: output,
		stack: codec.EscapeNUL(codec.Deref(sent.Stack)), offset: codec.Clamp(sent.Offset, noOffset, 0, math.MaxInt64),
		retryAfter: delayOf(sent.RetryAfterMs), defaultRetryAfter: delayOf(sent.DefaultRetryAfterMs),
	}
	if item.retryAfterSeconds = delayOf(sent.RetryAfterSeconds); item.retryAfterSeconds != noDelay {
		item.retryAfter = max(item.retryAfter, 0) // this tells the stored function that the item has a delay of its own
	}
	if partition, err := uuid.Parse(sent.PartitionID); err == nil {
		key := ackKey{partition, codec.Deref(sent.LeaseID)}
		g := r.open[key]
		if g == nil {
			g = &ackGroup{ackKey: key, request: r, allCompleted: true, byOffset: key.lease != ""}
			if r.open == nil {
				r.open = map[ackKey]*ackGroup{}
			}
			r.open[key] = g
			r.groups = append(r.groups, g)
		}
		g.allCompleted = g.allCompleted && item.status == "completed"
		g.byOffset, g.upto = g.byOffset && g.allCompleted && sent.Offset != nil, max(g.upto, item.offset)
		item.group, item.slot = g, len(g.items)
		g.items = append(g.items, int32(len(r.items)))
		g.bytes += len(item.id) + len(codec.Deref(item.reason)) + len(item.stack) + item.output.size() + ident.ItemOverhead
	}
	r.items = append(r.items, item)
	return nil
}

// failures points to the errors and stack traces that will be sent to the database.
func (r *AckRequest) failures() (failures []encryption.Failure) {
	for i := range r.items {
		if item := &r.items[i]; item.group != nil && !item.group.byOffset && (item.reason != nil || item.stack != "") {
			failures = append(failures, encryption.Failure{Partition: item.group.partition, Error: item.reason, Stack: &item.stack})
		}
	}
	return failures
}

// entries returns the groups as entries for the batcher.
func (r *AckRequest) entries(tenant uuid.UUID) []*ackEntry {
	done := batch.NewCompletion(len(r.groups))
	entries := make([]*ackEntry, len(r.groups))
	for i, g := range r.groups {
		key := ident.PartitionKey{Tenant: tenant, Partition: g.partition, Name: r.group}
		if g.allCompleted && waiting.IsUnordered(g.lease) {
			key.Queue = g.lease // it needs no cursor, so it must not wait behind an ack that waits for one
		}
		entries[i] = &ackEntry{Key: key, Items: len(g.items), Bytes: g.bytes, Work: g, Completion: done}
	}
	return entries
}

// Render returns the response body: one result per item, in request order.
func (r *AckRequest) Render() []byte {
	out := append(make([]byte, 0, 2+len(r.items)*180), '[')
	for i := range r.items {
		if i > 0 {
			out = append(out, ',')
		}
		out = r.items[i].render(out, i)
	}
	return append(out, ']')
}

func (item *ackItem) render(out []byte, index int) []byte {
	row := item.result()
	out = append(out, `{"index":`...)
	out = strconv.AppendInt(out, int64(index), 10)
	out = append(out, `,"transactionId":`...)
	out = codec.AppendText(out, item.id)
	out = append(out, `,"success":`...)
	out = strconv.AppendBool(out, row.Success)
	out = append(out, `,"error":`...)
	out = codec.AppendOptional(out, row.Error)
	out = append(out, `,"leaseReleased":`...)
	out = strconv.AppendBool(out, row.LeaseReleased)
	out = append(out, `,"dlq":`...)
	out = strconv.AppendBool(out, row.Dlq)
	out = append(out, `,"noop":`...)
	out = strconv.AppendBool(out, row.Noop)
	if row.Conflated != nil {
		out = strconv.AppendInt(append(out, `,"conflated":`...), *row.Conflated, 10)
	}
	return append(out, '}')
}

// result returns the database's result, or the reason why there is none.
func (item *ackItem) result() db.AckRow {
	failure := "partitionId is not a UUID"
	if item.group != nil {
		if item.group.failure == "" {
			return item.group.rows[item.slot]
		}
		failure = item.group.failure
	}
	return db.AckRow{Error: &failure}
}

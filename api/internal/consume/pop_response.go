package consume

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/waiting"
	"regent.local/regent/db"
)

// Deliver counts the messages of a pop, and returns the response body.
func (c *Consumer) Deliver(r *PopRequest, result *PopResult) []byte {
	c.eachQueue(r, result.Rows, c.counters.AddDelivered)
	return renderPop(r, result)
}

// renderPop builds the response body. It copies payloads unchanged.
func renderPop(r *PopRequest, result *PopResult) []byte {
	rows, group := result.Rows, codec.AppendText(nil, r.Group)
	size := 512
	for i := range rows {
		size += 64 * len(rows[i].Payloads)
		for k, payload := range rows[i].Payloads {
			size += len(payload) + len(codec.Deref(codec.At(rows[i].Headers, k))) + 340 + len(group)
		}
	}
	first := &db.SliceRow{}
	if len(rows) > 0 {
		first = &rows[0]
	}
	out := append(make([]byte, 0, size), `{"success":true,"queue":`...)
	if r.Queue.Queue == ident.DiscoveryQueue {
		out = append(out, `""`...)
	} else {
		out = codec.AppendText(out, r.Queue.Queue)
	}
	out = append(out, `,"partition":`...)
	out = codec.AppendText(out, first.Partition)
	out = append(out, `,"partitionId":"`...)
	if len(rows) > 0 {
		out = codec.AppendUUID(out, first.PartitionID)
	}
	out = append(out, `","leaseId":`...)
	out = codec.AppendText(out, first.LeaseID)
	out = append(out, `,"consumerGroup":`...)
	out = append(out, group...)
	out = append(out, `,"messages":[`...)
	var skipped int64
	scratch := make([]byte, 0, 256+len(group))
	for i := range rows {
		if r.Leases == 0 || i > 0 && waiting.SameLease(rows[i-1:i+1]) == 2 {
			rows[i].Handling = nil
		}
		out = appendSlice(out, &rows[i], group, scratch, i > 0)
		if rows[i].Skipped != nil {
			skipped += *rows[i].Skipped
		}
	}
	out = append(out, `],"partitionsClaimed":`...)
	out = strconv.AppendInt(out, int64(waiting.Partitions(rows)), 10)
	if skipped > 0 {
		out = strconv.AppendInt(append(out, `,"skipped":`...), skipped, 10)
	}
	return append(appendSettings(out, r, result), '}')
}

// appendSettings appends the members that tell how the pop was served.
func appendSettings(out []byte, r *PopRequest, result *PopResult) []byte {
	if r.Leases > 0 {
		out = append(out, `,"separateLeases":true,"waitedMs":`...)
		out = strconv.AppendInt(out, time.Since(r.began).Milliseconds(), 10)
		out = strconv.AppendInt(append(out, `,"leasedAfterMs":`...), r.attempted.Milliseconds(), 10)
	}
	if result.conflation {
		out = append(out, `,"conflation":true`...)
	}
	if result.conflict {
		out = append(out, `,"conflationConflict":true`...)
	}
	if result.partitions > 0 {
		out = fmt.Appendf(out, `,"autopilot":{"partitions":%d,"batch":%d,"waitMs":0}`, result.partitions, r.Batch)
	}
	return out
}

// appendSlice appends the messages of one row, which share most of their members. It builds those in scratch.
func appendSlice(out []byte, row *db.SliceRow, group, scratch []byte, comma bool) []byte {
	tail := append(scratch[:0], `,"createdAt":"`...)
	tail = row.CreatedAt.UTC().AppendFormat(tail, codec.TimeLayout)
	tail = append(tail, `","partitionId":"`...)
	tail = codec.AppendUUID(tail, row.PartitionID)
	tail = append(tail, `","partition":`...)
	tail = codec.AppendText(tail, row.Partition)
	tail = append(tail, `,"leaseId":`...)
	tail = codec.AppendText(tail, row.LeaseID)
	if waiting.IsUnordered(row.LeaseID) {
		tail = append(tail, `,"unordered":true`...)
	}
	tail = append(tail, `,"consumerGroup":`...)
	tail = append(tail, group...)
	tail = append(tail, `,"deliveryAttempt":`...)
	tail = append(strconv.AppendInt(tail, int64(row.DeliveryAttempt), 10), `,"offset":`...)
	for i, payload := range row.Payloads {
		if comma || i > 0 {
			out = append(out, ',')
		}
		id := messageID(row, i)
		out = append(out, `{"id":"`...)
		out = codec.AppendUUID(out, id)
		out = append(out, `","transactionId":`...)
		if given := codec.At(row.TransactionIds, i); given != nil {
			out = codec.AppendText(out, *given)
		} else {
			out = append(codec.AppendUUID(append(out, '"'), id), '"')
		}
		out = codec.AppendOptional(append(out, `,"traceId":`...), codec.At(row.TraceIds, i))
		out = codec.AppendData(append(out, `,"data":`...), payload)
		out = codec.AppendOptional(append(out, `,"producerSub":`...), codec.At(row.ProducerSubs, i))
		out = codec.AppendKey(out, codec.At(row.Keys, i))
		out = codec.AppendHeaders(out, codec.Deref(codec.At(row.Headers, i)))
		if i == 0 && row.Skipped != nil {
			out = strconv.AppendInt(append(out, `,"skipped":`...), *row.Skipped, 10)
		}
		if i == 0 && row.Handling != nil {
			out = codec.AppendText(append(out, `,"handling":`...), *row.Handling)
		}
		if row.LastAttemptTo != nil && OffsetOf(row, i) <= *row.LastAttemptTo {
			out = append(out, `,"lastAttempt":true`...)
		}
		if slices.Contains(row.Journaled, OffsetOf(row, i)) {
			out = append(out, `,"hasJournal":true`...)
		}
		out = append(out, tail...)
		out = append(strconv.AppendInt(out, OffsetOf(row, i), 10), '}')
	}
	return out
}

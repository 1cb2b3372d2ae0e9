package httpapi

import (
	"context"
	"net/http"
	"strconv"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type listMessagesInput struct {
	Queue     string    `query:"queue" doc:"Only of this queue." example:"orders"`
	Partition string    `query:"partition" doc:"Only of partitions with this name."`
	Namespace string    `query:"namespace" doc:"Only of queues with this label."`
	NS        string    `query:"ns" doc:"The same as namespace."`
	Task      string    `query:"task" doc:"Only of queues with this label."`
	Status    string    `query:"status" doc:"Only with this status for consumers without a group: pending, processing, completed or dead_letter."`
	From      timeParam `query:"from" doc:"Stored at or after this time; an hour ago by default." example:"2026-07-30T09:00:00Z"`
	To        timeParam `query:"to" doc:"Stored before the end of the minute of this time; now by default."`
	Limit     int32     `query:"limit" default:"200" minimum:"0" maximum:"2147483647" doc:"Page size, at most 1000."`
	Offset    int32     `query:"offset" default:"0" minimum:"0" maximum:"2147483647" doc:"Number of rows to skip."`
	Group     string    `query:"consumerGroup" doc:"Only of partitions that this group reads; state then refers to it."`
	State     string    `query:"state" doc:"Only with this state: pending, processing, completed, canceled or dead_letter."`
	Previewing
}

func (h *messageHandler) listMessages(ctx context.Context, in *listMessagesInput) (*rawReply, error) {
	args, invalid := in.args()
	if invalid != nil {
		return nil, invalid
	}
	args.TenantID = auth.Tenant(ctx)
	previews, invalid := in.Preview.parse("preview", false)
	if invalid != nil {
		return nil, invalid
	}
	args.MaxChars = maxChars(previews)
	var rows []browsedMessage
	var mode db.MessageModeRow
	err := h.pool.Call(ctx, func(ctx context.Context, q db.Querier) (err error) {
		found, err := q.ListMessagePreviews(ctx, args)
		if err != nil {
			return err
		}
		if rows, err = addMessageHeaders(ctx, q, found); err != nil {
			return err
		}
		mode, err = q.MessageMode(ctx, db.MessageModeParams{Queue: args.Queue, Partition: args.Partition, Namespace: args.Namespace, Task: args.Task, TenantID: args.TenantID})
		return err
	})
	if err != nil {
		return nil, h.fail(ctx, "list messages", err)
	}
	out := append(listBuffer(rows, func(m *browsedMessage) int { return 2 * len(codec.Deref(m.Payload)) }), `{"messages":[`...)
	for i := range rows {
		if i > 0 {
			out = append(out, ',')
		}
		out = appendBrowsed(out, payloadView{h.keyring.For(args.TenantID), previews}, &rows[i])
	}
	out = appendMode(append(out, `],"mode":`...), mode.HasQueueMode, mode.BusGroups)
	out = strconv.AppendInt(append(out, `,"total":`...), int64(len(rows)), 10)
	return &rawReply{ContentType: "application/json", Body: append(out, '}')}, nil
}

func (in *listMessagesInput) args() (args db.ListMessagePreviewsParams, invalid *wire.Error) {
	if in.Namespace == "" {
		in.Namespace = in.NS
	}
	invalid = checkNames(named{"queue", in.Queue}, named{"partition", in.Partition}, named{"namespace", in.Namespace}, named{"task", in.Task},
		named{"status", in.Status}, named{"consumerGroup", in.Group}, named{"state", in.State})
	if invalid != nil {
		return args, invalid
	}
	args = db.ListMessagePreviewsParams{Queue: codec.NilIfEmpty(in.Queue), Partition: codec.NilIfEmpty(in.Partition), Namespace: codec.NilIfEmpty(in.Namespace), Task: codec.NilIfEmpty(in.Task),
		Status: codec.NilIfEmpty(in.Status), ConsumerGroup: codec.NilIfEmpty(in.Group), State: codec.NilIfEmpty(in.State), MaxRows: min(in.Limit, maxListed), Skip: in.Offset}
	args.Since, args.Until, invalid = readRange(in.From, in.To)
	return args, invalid
}

func (h *messageHandler) getMessage(ctx context.Context, in *MessagePath) (*rawReply, error) {
	partition, ok := in.address()
	if !ok {
		return nil, wire.NewError(http.StatusNotFound, "", "Message not found")
	}
	args := db.GetMessageParams{PartitionID: partition, TransactionID: in.TransactionID, TenantID: auth.Tenant(ctx)}
	var rows []browsedMessage
	err := h.pool.Call(ctx, func(ctx context.Context, q db.Querier) (err error) {
		found, err := q.GetMessage(ctx, args)
		if err == nil {
			rows, err = addMessageHeaders(ctx, q, found)
		}
		return err
	})
	switch {
	case err != nil:
		return nil, h.fail(ctx, "get a message", err)
	case len(rows) == 0:
		return nil, wire.NewError(http.StatusNotFound, "", "Message not found")
	case pool.IsDirect(ctx): // an operator may be examining the damage
	case rows[0].Status != "dead_letter" && rows[0].Payload == nil, rows[0].Payload != nil && !codec.IsJSON(*rows[0].Payload):
		return nil, wire.NewError(http.StatusInternalServerError, "", "frame decode failed")
	}
	return &rawReply{ContentType: "application/json", Body: renderDetail(h.keyring.For(args.TenantID), &rows[0])}, nil
}

func appendBrowsed(out []byte, view payloadView, row *browsedMessage) []byte {
	available := view.cuts(row.Payload) || row.Payload != nil && codec.IsJSON(*row.Payload)
	out = append(out, `{"id":`...)
	if available {
		out = append(codec.AppendUUID(append(out, '"'), row.ID), '"')
		out = codec.AppendText(append(out, `,"transactionId":`...), row.TransactionID)
	} else {
		out = append(out, `null,"transactionId":null`...)
	}
	hash := strconv.FormatUint(uint64(row.TxnHash), 16)
	out = append(append(append(out, `,"txnHash":"`...), "0000000000000000"[len(hash):]...), hash+`"`...)
	out = appendPlace(out, view.Cipher, row)
	out = codec.AppendText(append(out, `,"queueStatus":`...), row.QueueStatus)
	out = strconv.AppendInt(append(out, `,"busStatus":{"consumedBy":`...), int64(row.ConsumedBy), 10)
	out = strconv.AppendInt(append(out, `,"totalGroups":`...), int64(row.TotalGroups), 10)
	out = strconv.AppendBool(append(out, `},"payloadAvailable":`...), available)
	out = strconv.AppendInt(append(out, `,"segment":{"seq":`...), row.SegmentBase, 10)
	out = strconv.AppendInt(append(out, `,"frameIdx":`...), row.Offset-row.SegmentBase, 10)
	out = append(out, '}')
	if !available {
		return append(out, `,"data":null,"payload":null}`...)
	}
	out, encrypted := view.appendPayload(out, row.Payload, "data", "payload")
	if encrypted {
		out = append(out, `,"isEncrypted":true`...)
	}
	return append(out, '}')
}

// appendPlace appends the members that the list and the detail share.
func appendPlace(out []byte, keys encryption.Cipher, row *browsedMessage) []byte {
	out = append(codec.AppendUUID(append(out, `,"partitionId":"`...), row.PartitionID), '"')
	for _, f := range []named{{"queuePath", row.Queue + "/" + row.Partition}, {"queue", row.Queue}, {"partition", row.Partition},
		{"namespace", row.Namespace}, {"task", row.Task}, {"status", row.Status}, {"state", row.State},
		{"createdAt", row.CreatedAt.UTC().Format(millisLayout)}} {
		out = codec.AppendText(append(out, `,"`+f.field+`":`...), f.value)
	}
	out = codec.AppendOptional(append(out, `,"traceId":`...), row.TraceID)
	out = codec.AppendOptional(append(out, `,"producerSub":`...), row.ProducerSub)
	out = codec.AppendHeaders(out, keys.DisplayHeaders(row.headers))
	var lease *string
	if row.LeaseExpiresAt != nil {
		at := row.LeaseExpiresAt.UTC().Format(millisLayout)
		lease = &at
	}
	return codec.AppendOptional(append(out, `,"leaseExpiresAt":`...), lease)
}

func renderDetail(keys encryption.Cipher, row *browsedMessage) []byte {
	out := append(codec.AppendUUID([]byte(`{"id":"`), row.ID), '"')
	out = codec.AppendText(append(out, `,"transactionId":`...), row.TransactionID)
	out = appendPlace(out, keys, row)
	keys.DecryptErrors(row.Error)
	out, encrypted := payloadView{Cipher: keys}.appendPayload(out, row.Payload, "data", "payload")
	out = strconv.AppendBool(append(out, `,"isEncrypted":`...), encrypted)
	out = codec.AppendOptional(append(out, `,"errorMessage":`...), row.Error)
	out = strconv.AppendInt(append(out, `,"retryCount":`...), int64(row.RetryCount), 10)
	out = append(append(out, `,"consumerGroups":`...), row.Groups...)
	out = appendMode(append(out, `,"mode":`...), row.HasQueueMode, int64(row.TotalGroups))
	return append(append(append(out, `,"queueConfig":`...), row.Options...), '}')
}

func appendMode(out []byte, queueMode bool, groups int64) []byte {
	kind := "none"
	switch {
	case queueMode && groups > 0:
		kind = "hybrid"
	case queueMode:
		kind = "queue"
	case groups > 0:
		kind = "bus"
	}
	out = strconv.AppendBool(append(out, `{"hasQueueMode":`...), queueMode)
	out = strconv.AppendInt(append(out, `,"busGroupsCount":`...), groups, 10)
	return append(out, `,"type":"`+kind+`"}`...)
}

package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"strconv"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type deadLetterHandler struct{ *replayer }

// deleteStep is the number of dead letters deleted per transaction, which keeps locks short.
const deleteStep = 10_000

type deadLettersInput struct {
	Queue  string `query:"queue" doc:"Only those of this queue." example:"orders"`
	Group  string `query:"consumerGroup" doc:"Only those of this group." example:"billing"`
	Limit  int32  `query:"limit" default:"100" minimum:"0" maximum:"2147483647" doc:"Page size, at most 1000."`
	Offset int32  `query:"offset" default:"0" minimum:"0" maximum:"2147483647" doc:"Number of rows to skip."`
	Previewing
}

type deleteDeadLettersInput struct {
	Queue string `query:"queue" doc:"Queue whose dead letters are deleted. Required." example:"orders"`
	Group string `query:"consumerGroup" doc:"Only those of this group." example:"billing"`
}

type replayInput struct {
	ID      string `path:"id" doc:"Id of the dead letter." example:"0b9f6a52-7c41-4c1b-9a60-2f1d8f0c5e11"`
	RawBody []byte
}

func (h *deadLetterHandler) register(api *router) {
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-dead-letters", Method: http.MethodGet, Path: "/api/v1/dlq", Tags: []string{"dead letters"},
		Summary: "List dead letters, newest first",
		Description: "Returns messages that a group could not process, with the error and the original payload. They are kept until " +
			"they are redriven or deleted, or the queue's deadLetterRetentionSeconds pass.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.DeadLetterList](api, "A page of dead letters.", deadLettersExample())},
	}, h.listDeadLetters)
	route(api, auth.Admin, huma.Operation{
		OperationID: "delete-dead-letters", Method: http.MethodDelete, Path: "/api/v1/dlq", Tags: []string{"dead letters"},
		Summary:     "Delete the dead letters of a queue",
		Description: "Returns 200 even if there are none. Deletion runs in batches, so repeat the request if it fails.",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.DeleteDeadLettersResponse](api, "How many were deleted.", nil)},
	}, h.deleteDeadLetters)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "replay-dead-letter", Method: http.MethodPost, Path: "/api/v1/dlq/{id}/replay", Tags: []string{"dead letters"},
		Summary: "Move a dead letter back to its queue",
		Description: "In one transaction, appends the message to a partition with the transactionId dlq:<id> and deletes the dead " +
			"letter. Only the group that failed receives the new message, unless allGroups is true or it goes to another queue. Its header " +
			"regent-original-transaction-id has the former transactionId. If the partition already has that transactionId, the dead letter " +
			"is kept. A plaintext payload is encrypted if the destination requires it; an encrypted one stays encrypted.",
		RequestBody: optionalBody[wire.ReplayRequest](api, "Where to, when not where it came from.", map[string]any{"queue": "orders-repair"}),
		Responses:   replayResponses[wire.MissingDeadLetter](api),
	}, h.replayDeadLetter)
	documentReplayFailures(api, api.OpenAPI().Paths["/api/v1/dlq/{id}/replay"].Post)
}

func (h *deadLetterHandler) listDeadLetters(ctx context.Context, in *deadLettersInput) (*rawReply, error) {
	if invalid := checkNames(named{"queue", in.Queue}, named{"consumerGroup", in.Group}); invalid != nil {
		return nil, invalid
	}
	previews, invalid := in.Preview.parse("preview", false)
	if invalid != nil {
		return nil, invalid
	}
	args := db.ListDeadLetterPreviewsParams{MaxChars: maxChars(previews), Queue: codec.NilIfEmpty(in.Queue), ConsumerGroup: codec.NilIfEmpty(in.Group),
		MaxRows: min(in.Limit, maxListed), Skip: in.Offset, TenantID: auth.Tenant(ctx)}
	rows, err := readValue(ctx, h.base, "list dead letters", withLetterDetails(func(ctx context.Context, q db.Querier) ([]db.ListDeadLetterPreviewsRow, error) {
		return q.ListDeadLetterPreviews(ctx, args)
	}))
	if err != nil {
		return nil, err
	}
	return &rawReply{ContentType: "application/json", Body: renderDeadLetters(payloadView{h.keyring.For(args.TenantID), previews}, rows, args)}, nil
}

func (h *deadLetterHandler) deleteDeadLetters(ctx context.Context, in *deleteDeadLettersInput) (*rawReply, error) {
	if in.Queue == "" {
		return nil, wire.BadField("queue", "is required")
	}
	if invalid := checkNames(named{"queue", in.Queue}, named{"consumerGroup", in.Group}); invalid != nil {
		return nil, invalid
	}
	args := db.DeleteDeadLettersParams{Queue: in.Queue, ConsumerGroup: codec.NilIfEmpty(in.Group), MaxRows: deleteStep, TenantID: auth.Tenant(ctx)}
	total, step := 0, int32(deleteStep)
	for step == deleteStep {
		err := h.pool.Write(ctx, func(ctx context.Context, q db.Querier) (err error) {
			step, err = q.DeleteDeadLetters(ctx, args)
			return err
		})
		if err != nil {
			return nil, h.fail(ctx, "delete dead letters", err)
		}
		total += int(step)
	}
	out := codec.AppendText(append([]byte(`{"success":true,"deleted":`), strconv.Itoa(total)+`,"queue":`...), in.Queue)
	if in.Group != "" {
		out = codec.AppendText(append(out, `,"consumerGroup":`...), in.Group)
	}
	return &rawReply{ContentType: "application/json", Body: append(out, '}')}, nil
}

func (h *deadLetterHandler) replayDeadLetter(ctx context.Context, in *replayInput) (*statusReply, error) {
	request, invalid := readReplay(in.RawBody)
	if invalid = cmp.Or(invalid, request.Check()); invalid != nil {
		return nil, invalid
	}
	args := db.ReplayDeadLetterParams{Queue: request.Queue, Partition: request.Partition, OnlyGroup: request.OnlyGroup, AllGroups: request.AllGroups,
		TenantID: auth.Tenant(ctx)}
	var err error
	if args.ID, err = uuid.Parse(in.ID); err != nil || len(in.ID) != 36 {
		return missingLetter(in.ID), nil
	}
	rows, failed := h.replayByID(ctx, args)
	switch {
	case failed != nil:
		return failed, nil
	case rows[0].Result == "gone":
		return missingLetter(in.ID), nil
	}
	return h.replayed(ctx, &rows[0]), nil
}

func missingLetter(id string) *statusReply {
	out := codec.AppendText([]byte(`{"success":false,"result":"gone","dlqId":`), wire.Clip(id, 100))
	out = append(out, `,"message":"It was replayed or deleted before, or never was.",`...)
	return &statusReply{Status: http.StatusNotFound, ContentType: "application/json", Body: append(out, `"error":"Message not found","code":"QN404","retryable":false}`...)}
}

func letterBytes(row *deadLetter) int { return len(codec.Deref(row.Payload)) + len(row.stack) }

func renderDeadLetters(view payloadView, rows []deadLetter, args db.ListDeadLetterPreviewsParams) []byte {
	out := append(listBuffer(rows, letterBytes), `{"messages":[`...)
	for i := range rows {
		if i > 0 {
			out = append(out, ',')
		}
		out = append(openDeadLetter(out, view, &rows[i]), '}')
	}
	out = strconv.AppendInt(append(out, `],"pagination":{"limit":`...), int64(args.MaxRows), 10)
	out = strconv.AppendInt(append(out, `,"offset":`...), int64(args.Skip), 10)
	return append(strconv.AppendInt(append(out, `},"total":`...), int64(len(rows)), 10), '}')
}

// openDeadLetter appends a dead letter without the closing brace.
func openDeadLetter(out []byte, view payloadView, row *deadLetter) []byte {
	view.DecryptErrors(row.Error, &row.stack)
	failed := row.FailedAt.UTC().Format(millisLayout)
	out = codec.AppendUUID(append(out, `{"id":"`...), row.ID)
	out = codec.AppendText(append(out, `","transactionId":`...), row.TransactionID)
	out = codec.AppendUUID(append(out, `,"partitionId":"`...), row.PartitionID)
	out = codec.AppendText(append(out, `","queue":`...), row.Queue)
	out = codec.AppendText(append(out, `,"partition":`...), row.Partition)
	out = codec.AppendText(append(out, `,"consumerGroup":`...), row.ConsumerGroup)
	out = codec.AppendOptional(append(out, `,"errorMessage":`...), row.Error)
	out = strconv.AppendInt(append(out, `,"retryCount":`...), int64(row.RetryCount), 10)
	out = codec.AppendHeaders(out, view.DisplayHeaders(row.headers))
	if row.stack != "" {
		out = codec.AppendText(append(out, `,"stack":`...), row.stack)
	}
	if row.key != "" {
		out = codec.AppendText(append(out, `,"key":`...), row.key)
	}
	out, encrypted := view.appendPayload(out, row.Payload, "data")
	out = append(out, `,"producerSub":null,"createdAt":"`+failed+`","failedAt":"`+failed+`"`...)
	if encrypted {
		out = append(out, `,"isEncrypted":true`...)
	}
	return out
}

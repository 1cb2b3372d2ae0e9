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

type messageHandler struct{ *replayer }

// MessagePath identifies a message. It is exported because Huma ignores embedded types that are not.
type MessagePath struct {
	PartitionID   string `path:"partitionId" doc:"The value from the popped message." example:"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"`
	TransactionID string `path:"transactionId" doc:"As delivered, percent-encoded." example:"order-4711"`
}

type retryInput struct {
	MessagePath
	OnlyGroup boolParam `query:"onlyGroup" doc:"true states the default, which is that only the group that failed receives the message." example:"true"`
	AllGroups boolParam `query:"allGroups" doc:"Whether to deliver the message to every group: true or false (the default)." example:"false"`
}

func (h *messageHandler) register(api *router) {
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-messages", Method: http.MethodGet, Path: "/api/v1/messages", Tags: []string{"browse"},
		Summary: "Browse messages, newest first",
		Description: "Lists the last hour by default. The status refers to consumers without a group, but is dead_letter if any " +
			"group has a dead letter for the message. Searches the 10000 most recently written partitions.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.MessageList](api, "A page of messages.", nil)},
	}, h.listMessages)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-message", Method: http.MethodGet, Path: "/api/v1/messages/{partitionId}/{transactionId}", Tags: []string{"browse"},
		Summary:     "Get a message",
		Description: "Returns the newest message with the transactionId, or its dead letter if the message was deleted.",
		Errors:      []int{http.StatusNotFound},
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.MessageDetail](api, "The message.", nil)},
	}, h.getMessage)
	route(api, auth.Admin, huma.Operation{
		OperationID: "delete-message", Method: http.MethodDelete, Path: "/api/v1/messages/{partitionId}/{transactionId}", Tags: []string{"dead letters"},
		Summary:     "Delete the dead letters of a message",
		Description: "Applies to all groups and does not change the log. Returns 404 if the message has no dead letter.",
		Responses: map[string]*huma.Response{
			"200": jsonReply[wire.DeleteMessageResponse](api, "They are deleted.", nil),
			"404": jsonReply[wire.MissingMessage](api, "It has no dead letter.", nil)},
	}, h.deleteMessage)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "retry-message", Method: http.MethodPost, Path: "/api/v1/messages/{partitionId}/{transactionId}/retry", Tags: []string{"dead letters"},
		Summary:     "Move the newest dead letter of a message back to its queue",
		Description: "Equivalent to redriving that dead letter.",
		Responses:   replayResponses[wire.MissingMessage](api),
	}, h.retryMessage)
	documentReplayFailures(api, api.OpenAPI().Paths["/api/v1/messages/{partitionId}/{transactionId}/retry"].Post)
}

const noLetter = "The message has no dead letter, or there is no such message."

// address returns the partition id and whether the path can identify a message.
func (in *MessagePath) address() (partition uuid.UUID, ok bool) {
	partition, err := uuid.Parse(in.PartitionID)
	return partition, err == nil && len(in.PartitionID) == 36 && codec.CheckID(in.TransactionID) == ""
}

// missing returns the 404 response. It does not echo an invalid transaction id.
func (in *MessagePath) missing() *statusReply {
	transaction := in.TransactionID
	if codec.CheckID(transaction) != "" {
		transaction = ""
	}
	return missingMessage(in.PartitionID, transaction, noLetter)
}

func (h *messageHandler) deleteMessage(ctx context.Context, in *MessagePath) (*statusReply, error) {
	partition, ok := in.address()
	if !ok {
		return in.missing(), nil
	}
	var deleted int32
	args := db.DeleteMessageParams{PartitionID: partition, TransactionID: in.TransactionID, TenantID: auth.Tenant(ctx)}
	err := h.pool.Write(ctx, func(ctx context.Context, q db.Querier) (err error) {
		deleted, err = q.DeleteMessage(ctx, args)
		return err
	})
	if err != nil {
		return nil, h.fail(ctx, "delete the dead letters of a message", err)
	}
	if deleted == 0 {
		return in.missing(), nil
	}
	out := codec.AppendUUID([]byte(`{"success":true,"partitionId":"`), partition)
	out = codec.AppendText(append(out, `","transactionId":`...), in.TransactionID)
	out = append(out, `,"message":"dead letters deleted: `+strconv.Itoa(int(deleted))+`"}`...)
	return &statusReply{Status: http.StatusOK, ContentType: "application/json", Body: out}, nil
}

func (h *messageHandler) retryMessage(ctx context.Context, in *retryInput) (*statusReply, error) {
	onlyGroup, invalid := in.OnlyGroup.parse("onlyGroup", false)
	if invalid != nil {
		return nil, invalid
	}
	allGroups, invalid := in.AllGroups.parse("allGroups", false)
	if invalid = cmp.Or(invalid, wire.Recipients{OnlyGroup: onlyGroup, AllGroups: allGroups}.Check()); invalid != nil {
		return nil, invalid
	}
	partition, ok := in.address()
	if !ok {
		return in.missing(), nil
	}
	args := db.RetryMessageParams{PartitionID: partition, TransactionID: in.TransactionID, OnlyGroup: onlyGroup, AllGroups: allGroups, TenantID: auth.Tenant(ctx)}
	rows, failed := h.replay(ctx, func(ctx context.Context, q db.Querier) ([]db.ReplayRow, error) { return q.RetryMessage(ctx, args) })
	if failed == nil && len(rows) > 0 {
		rows, failed = h.replayEncrypted(ctx, rows, db.ReplayDeadLetterParams{AllGroups: allGroups, TenantID: args.TenantID})
	}
	switch {
	case failed != nil:
		return failed, nil
	case len(rows) == 0 || rows[0].Result == "gone":
		return in.missing(), nil
	}
	return h.replayed(ctx, &rows[0]), nil
}

func missingMessage(partition, transaction, message string) *statusReply {
	out := codec.AppendText([]byte(`{"success":false,"partitionId":`), wire.Clip(partition, 100))
	out = codec.AppendText(append(out, `,"transactionId":`...), transaction)
	out = codec.AppendText(append(out, `,"message":`...), message)
	return &statusReply{Status: http.StatusNotFound, ContentType: "application/json", Body: append(out, `,"error":"Message not found","code":"QN404","retryable":false}`...)}
}

package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/internal/transact"
	"regent.local/regent/api/wire"
)

type transactionHandler struct {
	*base
	committer *transact.Committer
}

type transactionInput struct {
	RawBody []byte
	memberWarnings
}

func (h *transactionHandler) register(api *router) {
	partition, lease := "7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11", "01890a5d-ac96-7000-8000-7d9f3b1e4a52"
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "transaction", Method: http.MethodPost, Path: "/api/v1/transaction", Tags: []string{"messages"},
		Summary: "Store and acknowledge messages, all or nothing",
		Description: "Runs one database transaction over any queues, groups, keys and timers. A rollback returns 200 with success " +
			"false. An error status means that nothing changed, unless the outcome of the commit could not be confirmed. A " +
			"retry is safe if every message has a transactionId: it returns duplicate if the first attempt committed.",
		RequestBody: jsonBody[wire.TransactionRequest](api, "The operations.", map[string]any{
			"operations": []any{
				map[string]any{"type": "push", "items": []any{map[string]any{"queue": "invoices", "transactionId": "invoice-of-4711", "payload": map[string]any{"total": 12.5}}}},
				map[string]any{"type": "ack", "transactionId": "order-4711", "partitionId": partition, "consumerGroup": "billing", "leaseId": lease},
			}}),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.TransactionResponse](api, "What happened, or why nothing did.", map[string]any{
			"transactionId": "01890a5d-ac97-7000-8000-1b2c3d4e5f60", "success": true, "results": []any{
				map[string]any{"index": 0, "type": "push", "success": true, "transactionId": "invoice-of-4711", "messageId": "01890a5d-ac96-7000-8000-0000002dd000", "queueName": "invoices"},
				map[string]any{"index": 1, "type": "ack", "success": true, "transactionId": "order-4711", "error": nil, "dlq": false},
			}})},
	}, h.transaction)
}

func (h *transactionHandler) transaction(ctx context.Context, in *transactionInput) (*rawReply, error) {
	id, err := uuid.NewV7()
	if err != nil {
		return nil, h.fail(ctx, "transaction", err)
	}
	t, err := transact.ParseTransaction(in.RawBody, h.cfg.MaxItems)
	if err == nil {
		err = in.checkIgnored(t.Unknown)
	}
	if err != nil {
		return nil, newTransactionError(id, h.fail(ctx, "transaction", err))
	}
	err = h.committer.Transact(ctx, t, auth.Tenant(ctx), auth.Subject(ctx))
	in.warnOf(t.UnknownInTimers, transact.TimerMembers)
	if failed := t.Precondition(err); failed != nil {
		return preconditionFailed(id, failed)
	}
	if err != nil {
		return h.rolledBack(ctx, id, t, err)
	}
	return &rawReply{ContentType: "application/json", Body: t.Render(id)}, nil
}

// transactionError is an error response that also has the members of a rolled-back transaction.
type transactionError struct {
	failure
	TransactionID string   `json:"transactionId"`
	Success       bool     `json:"success"`
	Reason        string   `json:"reason"`
	Results       []string `json:"results"`
}

func newTransactionError(id uuid.UUID, e *wire.Error) *transactionError {
	body, reason := *e, "db_error"
	if e.Text == e.Code { // an error of the key-value or timer routes
		body.Text, reason = cmp.Or(e.Detail, e.Text), e.Code
	}
	switch e.GetStatus() {
	case http.StatusBadRequest:
		reason, body.Code = "bad_request", wire.CodeOf(http.StatusBadRequest)
	case http.StatusRequestEntityTooLarge:
		reason = "payload_too_large"
	}
	return &transactionError{failure: body, TransactionID: id.String(), Reason: reason, Results: []string{}}
}

// preconditionFailed responds to a transaction that a required key-value operation rolled back.
func preconditionFailed(id uuid.UUID, failed *wire.KVPrecondition) (*rawReply, error) {
	body, err := json.Marshal(wire.TransactionResponse{
		TransactionID: id.String(), Reason: failed.Reason, Results: []wire.TransactionResult{},
		Error: "a required key-value operation was not applied: " + failed.KVReason,
		OK:    &failed.OK, FailedIndex: &failed.FailedIndex, KVReason: failed.KVReason, Version: &failed.Version, Value: failed.Value,
	})
	return &rawReply{ContentType: "application/json", Body: body}, err
}

// rolledBack responds to a failed transaction. If the request was valid and within its limits, a rejection that a retry
// would repeat is a 200 with success false.
func (h *transactionHandler) rolledBack(ctx context.Context, id uuid.UUID, t *transact.Transaction, err error) (*rawReply, error) {
	e := newTransactionError(id, h.fail(ctx, "transaction", err))
	if !pool.NotCommitted(err) || e.Retryable || e.Reason != "db_error" {
		return nil, e
	}
	reason, where := t.Explain(err)
	e.Reason = cmp.Or(reason, e.Reason)
	if where != "" {
		e.Text += " (" + where + ")"
	}
	out := codec.AppendText([]byte(`{"transactionId":"`+id.String()+`","success":false,"reason":"`+e.Reason+`","error":`), e.Text)
	return &rawReply{ContentType: "application/json", Body: append(out, `,"results":[]}`...)}, nil
}

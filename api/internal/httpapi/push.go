package httpapi

import (
	"context"
	"net/http"
	"reflect"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/produce"
	"regent.local/regent/api/wire"
)

type pushHandler struct {
	*base
	producer *produce.Producer
}

type pushInput struct {
	RawBody []byte
	memberWarnings
}

func (h *pushHandler) register(api *router) {
	id := "01890a5d-ac96-7000-8000-0000002dd000"
	route(api, auth.WriteOnly, huma.Operation{
		OperationID: "push", Method: http.MethodPost, Path: "/api/v1/push", DefaultStatus: http.StatusCreated, Tags: []string{"messages"},
		Summary: "Store messages",
		Description: "Returns one result per item, in request order. An error status means that nothing was stored, unless the " +
			"outcome of the commit could not be confirmed. A retry is safe for items with a transactionId. A server with a " +
			"spool returns the status buffered while the database is unavailable or pushes are paused.",
		RequestBody: jsonBody[wire.PushRequest](api, "The messages.", map[string]any{"items": []any{
			map[string]any{"queue": "orders", "partition": "customer-17", "transactionId": "order-4711", "payload": map[string]any{"total": 12.5}}}}),
		Responses: map[string]*huma.Response{"201": jsonReply[[]wire.PushResult](api, "One element an item.",
			[]any{map[string]any{"index": 0, "message_id": id, "transaction_id": "order-4711", "queueName": "orders", "status": "queued"}})},
		Errors: []int{http.StatusConflict},
	}, h.push)
	schemas := api.OpenAPI().Components.Schemas
	busy := api.OpenAPI().Paths["/api/v1/push"].Post.Responses["503"].Content["application/json"]
	busy.Schema = &huma.Schema{OneOf: []*huma.Schema{
		schemas.Schema(reflect.TypeFor[wire.Error](), true, "Error"), schemas.Schema(reflect.TypeFor[[]wire.PushResult](), true, "")}}
}

func (h *pushHandler) push(ctx context.Context, in *pushInput) (*statusReply, error) {
	request, err := h.producer.ParsePush(in.RawBody, h.cfg.MaxItems)
	if err != nil {
		return nil, err
	}
	if err := in.checkIgnored(request.Unknown); err != nil {
		return nil, err
	}
	request.MayChangeLimits = auth.Allows(ctx, auth.Admin)
	if err := h.producer.Push(ctx, request, auth.Tenant(ctx), auth.Subject(ctx), h.failer(ctx, "push")); err != nil {
		return nil, err
	}
	reply := &statusReply{Status: http.StatusCreated, ContentType: "application/json", Body: request.Render()}
	if request.NotSpooled() {
		reply.Status, reply.RetryAfter = http.StatusServiceUnavailable, "1"
	}
	return reply, nil
}

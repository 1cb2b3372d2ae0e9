package httpapi

import (
	"context"
	"maps"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/consume"
	"regent.local/regent/api/wire"
)

type ackHandler struct {
	*base
	consumer *consume.Consumer
}

type ackInput struct {
	RawBody []byte
	memberWarnings
}

func (h *ackHandler) register(api *router) {
	item := map[string]any{"transactionId": "order-4711", "partitionId": "7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11", "leaseId": "01890a5d-ac96-7000-8000-7d9f3b1e4a52", "status": "completed"}
	single := map[string]any{"consumerGroup": "billing"}
	maps.Copy(single, item)
	result := map[string]*huma.Response{"200": jsonReply[[]wire.AckResult](api, "One element an acknowledgment, in request order.", []any{
		map[string]any{"index": 0, "transactionId": "order-4711", "success": true, "error": nil, "leaseReleased": true, "dlq": false, "noop": false}})}
	op := huma.Operation{Method: http.MethodPost, Tags: []string{"messages"},
		Description: "Returns 200 with a result for each acknowledgment. The request is safe to retry."}
	op.OperationID, op.Path, op.Summary = "ack", "/api/v1/ack", "Acknowledge one message"
	op.RequestBody, op.Responses = jsonBody[wire.AckRequest](api, "The acknowledgment.", single), result
	route(api, auth.ReadWrite, op, h.ackOne)
	op.OperationID, op.Path, op.Summary = "ack-batch", "/api/v1/ack/batch", "Acknowledge messages of a group"
	op.RequestBody = jsonBody[wire.AckBatchRequest](api, "The acknowledgments.", map[string]any{"consumerGroup": "billing", "acknowledgments": []any{item}})
	op.Responses = map[string]*huma.Response{"200": result["200"]}
	route(api, auth.ReadWrite, op, h.ackBatch)

	completion := maps.Clone(item)
	completion["offset"], completion["output"] = 1090, map[string]any{"invoice": 4711}
	op.OperationID, op.Path, op.Summary = "ack-with-outputs", "/api/v1/ack/outputs", "Acknowledge messages and store their outputs"
	op.Description += " An output commits together with its completion. If it cannot be stored, the job completes with an outputError."
	op.RequestBody = jsonBody[wire.AckOutputsRequest](api, "The acknowledgments.", map[string]any{"consumerGroup": "billing", "acknowledgments": []any{completion}})
	op.Responses = map[string]*huma.Response{"200": result["200"]}
	route(api, auth.ReadWrite, op, h.ackWithOutputs)
}

func (h *ackHandler) ackOne(ctx context.Context, in *ackInput) (*rawReply, error) {
	request, err := consume.ParseAck(in.RawBody)
	if err != nil {
		return nil, err
	}
	if err := in.checkIgnored(request.Unknown); err != nil {
		return nil, err
	}
	return h.ack(ctx, request)
}

func (h *ackHandler) ackBatch(ctx context.Context, in *ackInput) (*rawReply, error) {
	request, err := consume.ParseAckBatch(in.RawBody, h.cfg.MaxItems)
	if err != nil {
		return nil, err
	}
	if err := in.checkIgnored(request.Unknown); err != nil {
		return nil, err
	}
	return h.ack(ctx, request)
}

func (h *ackHandler) ackWithOutputs(ctx context.Context, in *ackInput) (*rawReply, error) {
	request, err := consume.ParseAckOutputs(in.RawBody, h.cfg.MaxItems)
	if err != nil {
		return nil, err
	}
	if err := in.checkIgnored(request.Unknown); err != nil {
		return nil, err
	}
	return h.ack(ctx, request)
}

func (h *ackHandler) ack(ctx context.Context, request *consume.AckRequest) (*rawReply, error) {
	if err := h.consumer.Ack(ctx, request, auth.Tenant(ctx), h.failer(ctx, "ack")); err != nil {
		return nil, err
	}
	return &rawReply{ContentType: "application/json", Body: request.Render()}, nil
}

package httpapi

import (
	"context"
	"net/http"
	"strconv"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/consume"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
)

type popHandler struct {
	*base
	consumer *consume.Consumer
}

// queryText captures the raw query string for readPopQuery.
type queryText struct {
	raw string
}

// Resolve implements huma.Resolver.
func (q *queryText) Resolve(ctx huma.Context) []error {
	at := ctx.URL()
	q.raw = at.RawQuery
	return nil
}

type popInput struct {
	Queue string `path:"queue" maxLength:"255" doc:"Name of the queue." example:"orders"`
	queryText
}

type pinnedPopInput struct {
	Queue     string `path:"queue" maxLength:"255" doc:"Name of the queue." example:"orders"`
	Partition string `path:"partition" maxLength:"255" doc:"Name of the partition." example:"customer-17"`
	queryText
}

type discoveryInput struct {
	queryText
}

// popReply writes the response itself, because it must know whether that succeeded.
type popReply struct {
	Body func(huma.Context)
}

func (h *popHandler) register(api *router) {
	op := func(id, path, summary string, source popSource) huma.Operation {
		return huma.Operation{
			OperationID: id, Method: http.MethodGet, Path: path, Tags: []string{"messages"}, Summary: summary,
			Description: "Leases messages to a consumer group. Messages that are not acknowledged before the lease expires are delivered " +
				"again. Returns 204 if there are none; with wait=true, after the timeout. Returns 409 if the pop would take the jobs of a " +
				"task without running them, as with autoAck.",
			Parameters: popParameters(source), Errors: []int{http.StatusConflict},
			Responses: map[string]*huma.Response{
				"200": jsonReply[wire.PopResponse](api, "The messages. The list is empty if the response only reports conflation.", popExample()),
				"204": {Description: "Nothing to deliver."},
			},
		}
	}
	route(api, auth.ReadWrite, op("pop-queue", "/api/v1/pop/queue/{queue}", "Pop messages from a queue", wholeQueue), h.popQueue)
	route(api, auth.ReadWrite, op("pop-partition", "/api/v1/pop/queue/{queue}/partition/{partition}", "Pop messages from one partition", onePartition), h.popPartition)
	route(api, auth.ReadWrite, op("pop-discovery", "/api/v1/pop", "Pop messages from every queue with a namespace, a task or both", byLabels), h.popDiscovery)
}

// popDiscovery claims from all queues with the given labels.
func (h *popHandler) popDiscovery(ctx context.Context, in *discoveryInput) (*popReply, error) {
	request, err := h.popRequest(in.raw, byLabels)
	if err != nil {
		return nil, err
	}
	if request.Labels == (ident.Labels{}) {
		return nil, &noLabels{failure: wire.BadField("namespace", "or task is required"), Messages: []wire.PoppedMessage{}}
	}
	request.Queue = ident.QueueKey{Tenant: auth.Tenant(ctx), Queue: ident.DiscoveryQueue}
	return h.popWith(ctx, request)
}

// noLabels rejects a pop that names neither a namespace nor a task.
type noLabels struct {
	*failure
	Success  bool                 `json:"success"`
	Messages []wire.PoppedMessage `json:"messages"`
}

func (h *popHandler) popPartition(ctx context.Context, in *pinnedPopInput) (*popReply, error) {
	if reason := codec.CheckName(in.Partition); reason != "" {
		return nil, wire.BadField("partition", reason)
	}
	return h.popFrom(ctx, in.Queue, &in.Partition, in.raw)
}

func (h *popHandler) popQueue(ctx context.Context, in *popInput) (*popReply, error) {
	return h.popFrom(ctx, in.Queue, nil, in.raw)
}

func (h *popHandler) popFrom(ctx context.Context, queue string, partition *string, raw string) (*popReply, error) {
	if reason := codec.CheckName(queue); reason != "" {
		return nil, wire.BadField("queue", reason)
	}
	source := wholeQueue
	if partition != nil {
		source = onePartition
	}
	request, err := h.popRequest(raw, source)
	if err != nil {
		return nil, err
	}
	request.Queue, request.Partition = ident.QueueKey{Tenant: auth.Tenant(ctx), Queue: queue}, partition
	return h.popWith(ctx, request)
}

func (h *popHandler) popWith(ctx context.Context, request *consume.PopRequest) (*popReply, error) {
	result, err := h.consumer.Pop(ctx, request)
	if err != nil {
		return nil, h.fail(ctx, "pop", err)
	}
	return &popReply{Body: func(c huma.Context) { h.deliver(c, request, &result) }}, nil
}

// writeTimeout is how long a client may take to read a response.
const writeTimeout = 2 * time.Minute

// deliver writes the response of a pop. If the client has disconnected or the write fails, it
// releases the messages.
func (h *popHandler) deliver(c huma.Context, r *consume.PopRequest, result *consume.PopResult) {
	if !result.HasBody() {
		c.SetStatus(http.StatusNoContent)
		return
	}
	request, w := humago.Unwrap(c)
	if request.Context().Err() != nil {
		h.consumer.Release(r, result.Rows)
		return
	}
	body := append(h.consumer.Deliver(r, result), '\n')
	header := w.Header()
	header.Set("Content-Type", "application/json")
	header.Set("Content-Length", strconv.Itoa(len(body)))
	out := http.NewResponseController(w)
	_ = out.SetWriteDeadline(time.Now().Add(writeTimeout)) // not supported by a test recorder
	w.WriteHeader(http.StatusOK)
	_, err := w.Write(body)
	if err == nil {
		err = out.Flush()
	}
	_ = out.SetWriteDeadline(time.Time{})
	if err != nil {
		h.consumer.Release(r, result.Rows)
	}
}

func popExample() any {
	partition := "7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"
	lease := "01890a5d-ac96-7000-8000-7d9f3b1e4a52"
	return map[string]any{
		"success": true, "queue": "orders", "partition": "customer-17", "partitionId": partition, "leaseId": lease,
		"consumerGroup": "billing", "partitionsClaimed": 1,
		"messages": []any{map[string]any{
			"id": "01890a5d-ac96-7000-8000-0000002dd000", "transactionId": "order-4711", "traceId": nil,
			"data": map[string]any{"total": 12.5}, "producerSub": nil, "createdAt": "2025-01-31T12:00:00.000001Z",
			"partitionId": partition, "partition": "customer-17", "leaseId": lease, "consumerGroup": "billing", "deliveryAttempt": 1,
		}},
	}
}

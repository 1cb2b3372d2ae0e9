package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/waiting"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// controlHandler pauses and limits groups, and removes the message that blocks one.
type controlHandler struct {
	*base
	waiting *waiting.Tracker
}

// GroupQueuePath holds the path parameters that name a group on a queue. Huma reads only exported embedded types.
type GroupQueuePath struct {
	Group string `path:"group" doc:"Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers without a group." example:"billing"`
	Queue string `path:"queue" doc:"Name of the queue, percent-encoded." example:"orders"`
}

func (p *GroupQueuePath) check() *wire.Error {
	return checkNames(named{"consumerGroup", p.Group}, named{"queue", p.Queue})
}

type setControlsInput struct {
	GroupQueuePath
	Body    wire.GroupControlsRequest
	RawBody []byte // tells null from absent
}

type queueNameInput struct {
	Queue string `path:"queue" doc:"Name of the queue, percent-encoded." example:"orders"`
}

type deadLetterMessageInput struct {
	GroupQueuePath
	Partition string `path:"partition" doc:"Name of the partition, percent-encoded." example:"customer-17"`
	Body      wire.DeadLetterMessageRequest
}

func (h *controlHandler) register(api *router) {
	const group, queue = "/api/v1/consumer-groups/{group}/queues/{queue}", "/api/v1/resources/queues/{queue}"
	groups, queues, missing := []string{"groups"}, []string{"queues"}, []int{http.StatusNotFound}
	controls := wire.GroupControls{Queue: "orders", ConsumerGroup: "billing", Subscribed: true, MaxConcurrency: new(int32(4)),
		RateLimit: &wire.RateLimit{Messages: 10, PerSeconds: 1}}
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-group-controls", Method: http.MethodGet, Path: group + "/controls", Tags: groups, Errors: missing,
		Summary: "Get the pause and limits of a group", Description: "The queue must exist, but the group need not.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.GroupControls](api, "The controls.", controls)},
	}, h.get)
	route(api, auth.Admin, huma.Operation{
		OperationID: "set-group-controls", Method: http.MethodPut, Path: group + "/controls", Tags: groups,
		Summary: "Pause, resume or limit a group", Errors: append([]int{http.StatusConflict}, missing...),
		Description: "The controls apply to all consumers of the group together, on every server and in SQL. An absent member " +
			"is kept, and null resets it. The queue must exist, but the group need not. A pause or limit is refused while " +
			"Kafka consumers use the group.",
		RequestBody: requiredBody("The controls to change.", map[string]any{"rateLimit": controls.RateLimit}),
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.GroupControls](api, "The controls after the change.", controls)},
	}, h.set)
	route(api, auth.Admin, huma.Operation{
		OperationID: "pause-queue", Method: http.MethodPost, Path: queue + "/pause", Tags: queues, Errors: missing,
		Summary:     "Pause all groups of a queue",
		Description: "Pops find nothing, and waiting pops keep waiting. Pushes and acks continue.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.QueuePause](api, "The queue is paused.",
			wire.QueuePause{Queue: "orders", Paused: true, PausedAt: exampleTime(), PausedGroups: []string{}})},
	}, h.pauseQueue(db.Querier.PauseQueue))
	route(api, auth.Admin, huma.Operation{
		OperationID: "resume-queue", Method: http.MethodPost, Path: queue + "/resume", Tags: queues, Errors: missing,
		Summary: "Resume a paused queue", Description: "Also lifts all holds. Groups that were paused separately stay paused.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.QueuePause](api, "The queue is not paused.",
			wire.QueuePause{Queue: "orders", PausedGroups: []string{}})},
	}, h.pauseQueue(db.Querier.ResumeQueue))
	route(api, auth.Admin, huma.Operation{
		OperationID: "dead-letter-message", Method: http.MethodPost, Path: group + "/partitions/{partition}/dead-letter", Tags: groups,
		Errors:  []int{http.StatusNotFound, http.StatusConflict},
		Summary: "Make a group's failing or stuck message a dead letter",
		Description: "Ends the group's lease on the partition, and the group continues with the following message. Returns 409 " +
			"unless offset is still the group's next message. On an unordered queue, offset can also be any message that the " +
			"group has received and not finished, and other leases stay valid. Other groups are not affected.",
		RequestBody: requiredBody("The message.", map[string]any{"offset": 1090, "reason": "the customer was deleted"}),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.DeadLetterMessageResponse](api, "It is a dead letter now.",
			wire.DeadLetterMessageResponse{Queue: "orders", ConsumerGroup: "billing", Partition: "customer-17", Offset: 1090})},
	}, h.deadLetter)
	h.registerHolds(api)
}

func (h *controlHandler) get(ctx context.Context, in *GroupQueuePath) (*typedReply[wire.GroupControls], error) {
	if invalid := in.check(); invalid != nil {
		return nil, invalid
	}
	args := db.GetGroupControlsParams{Queue: in.Queue, ConsumerGroup: in.Group, TenantID: new(auth.Tenant(ctx))}
	controls, err := readDocument[wire.GroupControls](ctx, h.base, "get controls", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.GetGroupControls(ctx, args)
	})
	return &typedReply[wire.GroupControls]{controls}, err
}

func (h *controlHandler) set(ctx context.Context, in *setControlsInput) (*typedReply[wire.GroupControls], error) {
	if invalid := in.check(); invalid != nil {
		return nil, invalid
	}
	args := db.SetGroupControlsParams{Queue: in.Queue, ConsumerGroup: in.Group, Controls: in.RawBody, TenantID: new(auth.Tenant(ctx))}
	return writeDocument[wire.GroupControls](ctx, h.base, "set controls", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.SetGroupControls(ctx, args)
	})
}

// pauseQueue returns the handler that pauses or resumes a queue with the given call.
func (h *controlHandler) pauseQueue(call queueCall) func(context.Context, *queueNameInput) (*typedReply[wire.QueuePause], error) {
	return func(ctx context.Context, in *queueNameInput) (*typedReply[wire.QueuePause], error) {
		if invalid := checkName("queue", in.Queue); invalid != nil {
			return nil, invalid
		}
		return writeDocument[wire.QueuePause](ctx, h.base, "pause", func(ctx context.Context, q db.Querier) ([]byte, error) {
			return call(q, ctx, in.Queue, new(auth.Tenant(ctx)))
		})
	}
}

type queueCall func(q db.Querier, ctx context.Context, queue string, tenant *uuid.UUID) ([]byte, error)

func (h *controlHandler) deadLetter(ctx context.Context, in *deadLetterMessageInput) (*typedReply[wire.DeadLetterMessageResponse], error) {
	if invalid := cmp.Or(in.check(), checkName("partition", in.Partition)); invalid != nil {
		return nil, invalid
	}
	if strings.Contains(in.Body.Reason, "\x00") {
		return nil, wire.BadField("reason", "holds a NUL character")
	}
	tenant := auth.Tenant(ctx)
	err := h.pool.Write(ctx, func(ctx context.Context, q db.Querier) error {
		return q.DeadLetterMessage(ctx, db.DeadLetterMessageParams{
			Queue: in.Queue, ConsumerGroup: in.Group, Partition: in.Partition, AtOffset: in.Body.Offset, Reason: in.Body.Reason, TenantID: &tenant,
		})
	})
	if err != nil {
		return nil, h.fail(ctx, "dead-letter a message", err)
	}
	h.waiting.Poke()
	return &typedReply[wire.DeadLetterMessageResponse]{
		wire.DeadLetterMessageResponse{Queue: in.Queue, ConsumerGroup: in.Group, Partition: in.Partition, Offset: in.Body.Offset}}, nil
}

package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"math"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/notify"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/internal/waiting"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type groupHandler struct {
	*base
	keyring  *encryption.Keyring
	waiting  *waiting.Tracker
	notifier *notify.Notifier
}

type groupInput struct {
	Group         string `path:"group" doc:"Name of the consumer group, percent-encoded." example:"billing"`
	MaxPartitions int32  `query:"maxPartitions" minimum:"1" doc:"In a queue with more partitions, list only those with pending messages, and at most this many." example:"1000"`
}

type laggingInput struct {
	MinLagSeconds intParam `query:"minLagSeconds" doc:"Minimum lag in seconds. The default is 3600." example:"3600"`
	ConsumerGroup string   `query:"consumerGroup" doc:"Only this consumer group." example:"billing"`
	MaxPartitions int32    `query:"maxPartitions" minimum:"1" doc:"In a queue with more partitions, examine only this many of those with pending messages." example:"1000"`
}

type subscriptionInput struct {
	Group   string `path:"group" doc:"Name of the consumer group, percent-encoded." example:"billing"`
	RawBody []byte
}

type seekInput struct {
	Group   string `path:"group" doc:"Name of the consumer group, percent-encoded." example:"billing"`
	Queue   string `path:"queue" doc:"Name of the queue, percent-encoded." example:"orders"`
	RawBody []byte
}

type seekPartitionInput struct {
	Group     string `path:"group" doc:"Name of the consumer group, percent-encoded." example:"billing"`
	Queue     string `path:"queue" doc:"Name of the queue, percent-encoded." example:"orders"`
	RawBody   []byte
	Partition string `path:"partition" doc:"Name of the partition, percent-encoded." example:"customer-17"`
}

type deleteGroupInput struct {
	Group          string    `path:"group" doc:"Name of the consumer group, percent-encoded." example:"billing"`
	DeleteMetadata boolParam `query:"deleteMetadata" doc:"Whether to delete the subscription too: true (the default), false, 1, 0, yes or no." example:"true"`
}

type deleteGroupOnQueueInput struct {
	Group          string    `path:"group" doc:"Name of the consumer group, percent-encoded." example:"billing"`
	DeleteMetadata boolParam `query:"deleteMetadata" doc:"Whether to delete the subscription too: true (the default), false, 1, 0, yes or no." example:"true"`
	Queue          string    `path:"queue" doc:"Name of the queue, percent-encoded." example:"orders"`
}

func (h *groupHandler) register(api *router) {
	const root = "/api/v1/consumer-groups"
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-consumer-groups", Method: http.MethodGet, Path: root, Tags: []string{"groups"},
		Summary:     "List all consumer groups, once for each queue",
		Description: "Returns every group that has a cursor, with its current lag, unless approximate is set.",
		Responses:   map[string]*huma.Response{"200": jsonReply[[]wire.ConsumerGroup](api, "By group and queue.", []wire.ConsumerGroup{groupExample()})},
	}, h.listGroups)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-lagging-partitions", Method: http.MethodGet, Path: root + "/lagging", Tags: []string{"groups"},
		Summary:     "List the partitions on which a group is far behind",
		Description: "Returns, by default for all groups, the partitions whose oldest pending message is older than minLagSeconds.",
		Responses:   map[string]*huma.Response{"200": jsonReply[[]wire.LaggingPartition](api, "The longest lag first.", nil)},
	}, h.listLagging)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-consumer-group", Method: http.MethodGet, Path: root + "/{group}", Tags: []string{"groups"},
		Summary: "Get a consumer group",
		Description: "Returns the group's position and lease for each partition in which it has a cursor. An unknown group returns " +
			"an empty object.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.ConsumerGroupDetail](api, "By queue; empty for a group without a cursor.", nil)},
	}, h.getGroup)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "update-subscription", Method: http.MethodPost, Path: root + "/{group}/subscription", Tags: []string{"groups"},
		Summary:     "Change where a group starts in partitions it has not read",
		Description: "Does not move existing cursors. Use a seek for that.",
		RequestBody: jsonBody[wire.SubscriptionRequest](api, "The instant.", wire.SubscriptionRequest{SubscriptionTimestamp: "2026-07-30T09:00:00Z"}),
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.SubscriptionResponse](api, "What was moved.", nil)},
	}, h.updateSubscription)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "seek-queue", Method: http.MethodPost, Path: root + "/{group}/queues/{queue}/seek", Tags: []string{"groups"},
		Summary: "Move a group on all partitions of a queue, to the end or to a time",
		Description: "Ends the group's leases. Leased messages may be delivered again, and their acknowledgments are rejected. " +
			"A seek that repeats finished jobs of a task leaves the earlier ones alone if they have started.",
		RequestBody: jsonBody[wire.SeekRequest](api, "Where to.", seekExample()),
		Errors:      []int{http.StatusNotFound, http.StatusConflict},
		Responses: map[string]*huma.Response{"200": jsonReply[wire.SeekResponse](api, "What was moved.",
			wire.SeekResponse{Success: true, ConsumerGroup: "billing", QueueName: "orders", TargetTimestamp: exampleTime(), PartitionsUpdated: 8, Skipped: new(int64(310))})},
	}, h.seekQueue)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "seek-partition", Method: http.MethodPost, Path: root + "/{group}/queues/{queue}/partitions/{partition}/seek", Tags: []string{"groups"},
		Summary:     "Move a group on one partition, to the end, a time or an offset",
		Description: "Without a body, moves the group to the end.",
		RequestBody: optionalBody[wire.SeekRequest](api, "Where to.", seekExample()),
		Errors:      []int{http.StatusNotFound, http.StatusConflict},
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.SeekPartitionResponse](api, "What was moved.", nil)},
	}, h.seekPartition)
	route(api, auth.Admin, huma.Operation{
		OperationID: "delete-consumer-group", Method: http.MethodDelete, Path: root + "/{group}", Tags: []string{"groups"},
		Summary:     "Delete a consumer group from every queue",
		Description: "Returns 200 even if the group does not exist. Its next pop starts a new group. Returns 409 for the group of a feedQueue.",
		Errors:      []int{http.StatusConflict},
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.DeleteGroupResponse](api, "What was forgotten.", nil)},
	}, h.deleteGroup)
	route(api, auth.Admin, huma.Operation{
		OperationID: "delete-consumer-group-on-queue", Method: http.MethodDelete, Path: root + "/{group}/queues/{queue}", Tags: []string{"groups"},
		Summary:     "Delete a consumer group from one queue",
		Description: "Returns 200 even if the group or queue does not exist. Returns 409 for the group of a feedQueue.",
		Errors:      []int{http.StatusConflict},
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.DeleteGroupResponse](api, "What was forgotten.", nil)},
	}, h.deleteGroupOnQueue)
}

func (h *groupHandler) listGroups(ctx context.Context, _ *struct{}) (*rawReply, error) {
	return h.readJSON(ctx, "list", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.ListConsumerGroups(ctx, auth.Tenant(ctx))
	})
}

func (h *groupHandler) listLagging(ctx context.Context, in *laggingInput) (*rawReply, error) {
	given, invalid := in.MinLagSeconds.parse("minLagSeconds", 64)
	if invalid != nil {
		return nil, invalid
	}
	if invalid := checkName("consumerGroup", in.ConsumerGroup); invalid != nil {
		return nil, invalid
	}
	seconds := *cmp.Or(given, new(int64(3600)))
	args := db.ListLaggingPartitionsUpToParams{MinLagSeconds: int32(min(max(seconds, -1), math.MaxInt32)), TenantID: auth.Tenant(ctx),
		ConsumerGroup: in.ConsumerGroup, MaxPartitions: in.MaxPartitions}
	return h.readJSON(ctx, "list", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.ListLaggingPartitionsUpTo(ctx, args)
	})
}

func (h *groupHandler) getGroup(ctx context.Context, in *groupInput) (*rawReply, error) {
	if invalid := checkName("consumerGroup", in.Group); invalid != nil {
		return nil, invalid
	}
	return h.readJSON(ctx, "get", withErrors(h.keyring, func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.GetConsumerGroupUpTo(ctx, db.GetConsumerGroupUpToParams{ConsumerGroup: in.Group, TenantID: auth.Tenant(ctx), MaxPartitions: in.MaxPartitions})
	}))
}

func (h *groupHandler) updateSubscription(ctx context.Context, in *subscriptionInput) (*rawReply, error) {
	if invalid := checkName("consumerGroup", in.Group); invalid != nil {
		return nil, invalid
	}
	var body wire.SubscriptionRequest
	if invalid := codec.Unmarshal(in.RawBody, &body); invalid != nil {
		return nil, invalid
	}
	if body.SubscriptionTimestamp == "" {
		return nil, wire.BadField("subscriptionTimestamp", "is required")
	}
	if reason := codec.CheckText(body.SubscriptionTimestamp); reason != "" {
		return nil, wire.BadField("subscriptionTimestamp", reason)
	}
	args := db.UpdateSubscriptionParams{ConsumerGroup: in.Group, Since: readPosition(body.SubscriptionTimestamp), TenantID: auth.Tenant(ctx)}
	return h.callJSON(ctx, "subscription", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.UpdateSubscription(ctx, args)
	})
}

func (h *groupHandler) seekQueue(ctx context.Context, in *seekInput) (*rawReply, error) {
	return h.seek(ctx, in, nil)
}

func (h *groupHandler) seekPartition(ctx context.Context, in *seekPartitionInput) (*rawReply, error) {
	if invalid := checkName("partition", in.Partition); invalid != nil {
		return nil, invalid
	}
	if isBlank(in.RawBody) {
		in.RawBody = []byte(`{"toEnd":true}`)
	}
	return h.seek(ctx, &seekInput{Group: in.Group, Queue: in.Queue, RawBody: in.RawBody}, &in.Partition)
}

// seekFailure is the 404 response of a seek.
type seekFailure struct {
	*failure
	Success           bool   `json:"success"`
	ConsumerGroup     string `json:"consumerGroup,omitempty"`
	QueueName         string `json:"queueName,omitempty"`
	PartitionsUpdated *int64 `json:"partitionsUpdated,omitempty"`
}

// seek moves the cursors and wakes the group's waiting pops.
func (h *groupHandler) seek(ctx context.Context, in *seekInput, partition *string) (*rawReply, error) {
	for field, name := range map[string]string{"consumerGroup": in.Group, "queue": in.Queue} {
		if invalid := checkName(field, name); invalid != nil {
			return nil, invalid
		}
	}
	args, invalid := readSeek(in.RawBody)
	if invalid != nil {
		return nil, invalid
	}
	args.Queue, args.ConsumerGroup, args.Partition, args.TenantID = in.Queue, in.Group, partition, auth.Tenant(ctx)
	reply, err := h.resetInSteps(ctx, "seek", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.SeekGroupInSteps(ctx, args)
	})
	if err == nil {
		if !args.DryRun {
			h.waiting.Poke()
			h.notifier.Pushed(args.TenantID, in.Queue)
		}
		return reply, nil
	}
	var failed *wire.Error
	if errors.As(err, &failed) && failed.GetStatus() == http.StatusNotFound {
		missing := &seekFailure{failure: failed}
		if partition == nil {
			missing.ConsumerGroup, missing.QueueName, missing.PartitionsUpdated = in.Group, in.Queue, new(int64)
		}
		return nil, missing
	}
	return nil, err
}

func readSeek(sent []byte) (args db.SeekGroupInStepsParams, invalid *wire.Error) {
	var body wire.SeekRequest
	if malformed := codec.Unmarshal(sent, &body); malformed != nil && !isBlank(sent) {
		return args, malformed
	}
	args.ToEnd = body.ToEnd != nil && *body.ToEnd
	args.AtOffset, args.ExpectedOffset, args.DryRun = body.Offset, body.ExpectedOffset, body.DryRun != nil && *body.DryRun
	switch {
	case args.ToEnd, body.Offset != nil && body.Timestamp == nil:
	case body.Timestamp == nil || *body.Timestamp == "":
		invalid = wire.BadRequest("Must specify toEnd=true or a timestamp")
	default:
		args.Since = new(readPosition(*body.Timestamp))
		if reason := codec.CheckText(*body.Timestamp); reason != "" {
			invalid = wire.BadField("timestamp", reason)
		}
	}
	return args, invalid
}

func (h *groupHandler) deleteGroup(ctx context.Context, in *deleteGroupInput) (*rawReply, error) {
	return h.remove(ctx, in, nil)
}

func (h *groupHandler) deleteGroupOnQueue(ctx context.Context, in *deleteGroupOnQueueInput) (*rawReply, error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	return h.remove(ctx, &deleteGroupInput{Group: in.Group, DeleteMetadata: in.DeleteMetadata}, &in.Queue)
}

// remove deletes a group. Its waiting pops subscribe again.
func (h *groupHandler) remove(ctx context.Context, in *deleteGroupInput, queue *string) (*rawReply, error) {
	if invalid := checkName("consumerGroup", in.Group); invalid != nil {
		return nil, invalid
	}
	args := db.DeleteGroupInStepsParams{ConsumerGroup: in.Group, Queue: queue, TenantID: auth.Tenant(ctx)}
	var invalid *wire.Error
	if args.DeleteMetadata, invalid = in.DeleteMetadata.parse("deleteMetadata", true); invalid != nil {
		return nil, invalid
	}
	reply, err := h.resetInSteps(ctx, "delete", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.DeleteGroupInSteps(ctx, args)
	})
	if err == nil {
		h.waiting.Poke()
	}
	return reply, err
}

// resetInSteps begins a seek or deletion, and runs its steps until it is complete, even if the client leaves. If a step
// fails, maintenance runs the rest.
func (h *groupHandler) resetInSteps(ctx context.Context, what string, begin func(context.Context, db.Querier) ([]byte, error)) (*rawReply, error) {
	reply, err := h.reply(ctx, what, h.pool.WriteLong, begin)
	for err == nil && isInProgress(reply.Body) {
		previous := reply.Body
		reply, err = h.reply(context.WithoutCancel(ctx), what, h.pool.WriteLong, func(ctx context.Context, q db.Querier) ([]byte, error) {
			return q.ContinueGroupReset(ctx, previous, auth.Tenant(ctx))
		})
		if failed, ok := errors.AsType[*wire.Error](err); ok {
			failed.Text += "; the change has begun, and the group is paused until maintenance has completed it"
			failed.Retryable, failed.Reason = false, wire.OutcomeUnknown
			pool.SetFailure(ctx, nil) // the error of this step would suggest that nothing has changed
		}
	}
	return reply, err
}

func isInProgress(result []byte) bool {
	var state struct{ InProgress bool }
	return json.Unmarshal(result, &state) == nil && state.InProgress
}

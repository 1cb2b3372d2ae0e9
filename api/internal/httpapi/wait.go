package httpapi

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/waiting"
	"regent.local/regent/api/wire"
)

// waitHandler lets one request wait for many queues.
type waitHandler struct {
	*base
	waiting *waiting.Tracker
}

type waitInput struct{ Body wire.WaitRequest }

type priorityWaitInput struct{ Body wire.PriorityWaitRequest }

func (h *waitHandler) register(api *router) {
	groups := []wire.WaitingGroup{{Queue: "emails"}, {Queue: "orders", ConsumerGroup: "billing"}}
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "wait-for-messages", Method: http.MethodPost, Path: "/api/v1/wait", Tags: []string{"messages"},
		Summary: "Wait until any of several queues may have messages",
		Description: "Replaces a waiting pop for each idle queue, and keeps the groups active as that would. It delivers nothing and " +
			"creates no queue or group, so pop each queue once beforehand. A queue in the response may have nothing to deliver, for " +
			"example after a change of its options: pop it with wait=true, and include it again when that pop comes back empty.",
		RequestBody: requiredBody("The groups.", wire.WaitRequest{Groups: groups, TimeoutMs: 20000}),
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.WaitResponse](api, "The groups that should pop.", wire.WaitResponse{Ready: groups[:1]})},
	}, h.wait)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "wait-for-priorities", Method: http.MethodPost, Path: "/api/v1/wait/priorities", Tags: []string{"jobs"},
		Summary: "Wait until any of several tasks has a more urgent job",
		Description: "For a worker whose slots are all in use, and which therefore does not pop. It responds when a job is ready whose " +
			"priority is above the given one, or above one that its task has had during the wait. It delivers nothing.",
		RequestBody: requiredBody("The tasks, each with the priority of its latest job.", wire.PriorityWaitRequest{
			Tasks: []wire.TaskPriority{{WaitingGroup: groups[0], Priority: "normal"}}, TimeoutMs: 2000,
		}),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.PriorityWaitResponse](api, "The tasks that should get a slot sooner.",
			wire.PriorityWaitResponse{Tasks: []wire.TaskPriority{{WaitingGroup: groups[0], Priority: "high"}}})},
	}, h.waitForPriorities)
}

// waitingKey checks a group, which is element i of a list.
func waitingKey(ctx context.Context, list string, i int, g wire.WaitingGroup) (key waiting.Key, _ error) {
	key.QueueKey, key.Group = ident.QueueKey{Tenant: auth.Tenant(ctx), Queue: g.Queue}, cmp.Or(g.ConsumerGroup, ident.QueueMode)
	field := fmt.Sprintf("%s[%d].", list, i)
	if invalid := cmp.Or(checkName(field+"queue", g.Queue), checkName(field+"consumerGroup", g.ConsumerGroup)); invalid != nil {
		return key, invalid
	}
	return key, nil
}

func (h *waitHandler) wait(ctx context.Context, in *waitInput) (*typedReply[wire.WaitResponse], error) {
	keys := make([]waiting.Key, len(in.Body.Groups))
	for i, g := range in.Body.Groups {
		var err error
		if keys[i], err = waitingKey(ctx, "groups", i, g); err != nil {
			return nil, err
		}
	}
	limited, cancel := context.WithTimeout(ctx, time.Duration(in.Body.TimeoutMs)*time.Millisecond)
	defer cancel()
	woken, err := h.waiting.Watch(limited, keys)
	if err != nil {
		return nil, h.fail(ctx, "wait for messages", err)
	}
	ready := make([]wire.WaitingGroup, len(woken))
	for k, i := range woken {
		ready[k] = in.Body.Groups[i]
	}
	return &typedReply[wire.WaitResponse]{wire.WaitResponse{Ready: ready}}, nil
}

func (h *waitHandler) waitForPriorities(ctx context.Context, in *priorityWaitInput) (*typedReply[wire.PriorityWaitResponse], error) {
	tasks := in.Body.Tasks
	keys, known := make([]waiting.Key, len(tasks)), make([]string, len(tasks))
	for i, task := range tasks {
		var err error
		if keys[i], err = waitingKey(ctx, "tasks", i, task.WaitingGroup); err != nil {
			return nil, err
		}
		if known[i] = task.Priority; !slices.Contains([]string{"high", "normal", "low"}, task.Priority) {
			return nil, wire.BadField(fmt.Sprintf("tasks[%d].priority", i), "must be high, normal or low")
		}
	}
	limited, cancel := context.WithTimeout(ctx, time.Duration(in.Body.TimeoutMs)*time.Millisecond)
	defer cancel()
	risen, response := h.waiting.AwaitPriorities(limited, keys, known), wire.PriorityWaitResponse{Tasks: []wire.TaskPriority{}}
	for i, task := range tasks {
		if task.Priority = risen[i]; task.Priority != "" {
			response.Tasks = append(response.Tasks, task)
		}
	}
	return &typedReply[wire.PriorityWaitResponse]{response}, nil
}

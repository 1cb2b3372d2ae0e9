package regent

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"net/http"

	"regent.local/regent/api/sdk/go/rest"
)

// queueMode is the name of the group of consumers without one.
const queueMode = "__QUEUE_MODE__"

// Group administers one consumer group on one queue. It is safe for concurrent use.
type Group struct {
	client      *Client
	queue, name string
}

// Group returns a consumer group, which need not exist yet. The empty name means queue mode.
func (q *Queue) Group(name string) *Group { return &Group{q.client, q.name, cmp.Or(name, queueMode)} }

// Control is one change for SetControls.
type Control func(members map[string]any)

// Paused pauses or resumes the group.
func Paused(paused bool) Control { return control("paused", paused) }

// MaxConcurrency limits the partitions that all consumers of the group together may lease at once.
func MaxConcurrency(partitions int) Control { return control("maxConcurrency", partitions) }

// NoMaxConcurrency removes that limit.
func NoMaxConcurrency() Control { return control("maxConcurrency", nil) }

// RateLimit limits the deliveries to all consumers of the group together.
func RateLimit(messages, perSeconds int) Control {
	return control("rateLimit", map[string]int{"messages": messages, "perSeconds": perSeconds})
}

// NoRateLimit removes that limit.
func NoRateLimit() Control { return control("rateLimit", nil) }

// PartitionConcurrency limits the leases that one partition of an unordered queue may have at once, on all consumers together.
func PartitionConcurrency(leases int) Control { return control("partitionConcurrency", leases) }

// NoPartitionConcurrency removes that limit.
func NoPartitionConcurrency() Control { return control("partitionConcurrency", nil) }

// PartitionRate limits the deliveries from each partition.
func PartitionRate(messages, perSeconds int) Control {
	return control("partitionRate", map[string]int{"messages": messages, "perSeconds": perSeconds})
}

// NoPartitionRate removes that limit.
func NoPartitionRate() Control { return control("partitionRate", nil) }

func control(name string, value any) Control {
	return func(members map[string]any) { members[name] = value }
}

// Controls returns the group's pause and limits.
func (g *Group) Controls(ctx context.Context) (rest.GroupControls, error) {
	return call[rest.GroupControls](ctx, g.client, transient, func(ctx context.Context) (*http.Response, error) {
		return g.client.GetGroupControls(ctx, g.name, g.queue)
	})
}

// SetControls applies the changes together, keeps the other controls, and returns all of them.
func (g *Group) SetControls(ctx context.Context, changes ...Control) (rest.GroupControls, error) {
	members := map[string]any{}
	for _, change := range changes {
		change(members)
	}
	body, err := json.Marshal(members)
	if err != nil {
		return rest.GroupControls{}, err
	}
	return call[rest.GroupControls](ctx, g.client, transient, func(ctx context.Context) (*http.Response, error) {
		return g.client.SetGroupControlsWithBody(ctx, g.name, g.queue, "application/json", bytes.NewReader(body))
	})
}

// DeadLetter makes the message that blocks a partition a dead letter. It fails with status 409 unless offset is still
// that of the group's next message.
func (g *Group) DeadLetter(ctx context.Context, partition string, offset int64, reason string) error {
	body := rest.DeadLetterMessageRequest{Offset: offset, Reason: optional(reason)}
	_, err := call[any](ctx, g.client, rateLimited, func(ctx context.Context) (*http.Response, error) {
		return g.client.DeadLetterMessage(ctx, g.name, g.queue, partition, body)
	})
	return err
}

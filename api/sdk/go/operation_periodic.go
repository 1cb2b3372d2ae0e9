package regent

import (
	"context"
	"fmt"
	"iter"
	"net/http"

	"regent.local/regent/api/sdk/go/rest"
)

// Schedule is a message to push at the times of a cron expression.
type Schedule struct {
	// Name identifies the schedule within its queue.
	Name string
	// Cron has five fields, or six with leading seconds. It can also be a name such as "@daily", or "@every 90s".
	Cron string
	// Timezone is an IANA name, or UTC if empty.
	Timezone string
	// Value is the payload; it is encoded as JSON.
	Value any
	// Partition is "Default" if empty.
	Partition string
	Headers   map[string]string
	// CatchUp says which missed times fire after an outage: "latest" if empty, "all" or "none".
	CatchUp string
	// If Paused is nil, a new schedule is active and an existing one keeps its state.
	Paused *bool
	// Priority needs an unordered queue.
	Priority Priority
	// MessageKey is the key of each message, as Item.Key is in a push.
	MessageKey string
}

func (s Schedule) request(queue string) (rest.ScheduleRequest, error) {
	payload, err := encodeJSON(s.Value)
	if err == nil {
		err = Item[any]{Partition: s.Partition, Key: s.MessageKey, Headers: &s.Headers}.checkText(queue)
	}
	if err != nil {
		return rest.ScheduleRequest{}, fmt.Errorf("encode schedule %q: %w", s.Name, err)
	}
	return rest.ScheduleRequest{
		Cron: s.Cron, Timezone: optional(s.Timezone), Payload: payload, Partition: optional(s.Partition),
		CatchUp: (*rest.ScheduleRequestCatchUp)(optional(s.CatchUp)), Paused: s.Paused, Headers: s.Priority.addTo(&s.Headers),
		MessageKey: optional(s.MessageKey),
	}, nil
}

// Schedules manages the periodic schedules of one queue. It is safe for concurrent use.
type Schedules struct {
	client *Client
	queue  string
}

// NewSchedules returns the schedules of a queue, which need not exist yet.
func NewSchedules(c *Client, queue string) *Schedules { return &Schedules{c, queue} }

// Set creates or replaces a schedule. The same definition changes nothing, so every worker can call Set when it starts.
func (s *Schedules) Set(ctx context.Context, schedule Schedule) (rest.PeriodicSchedule, error) {
	stored, err := s.set(ctx, schedule)
	for _, warning := range orZero(stored.Warnings) {
		warnOfSchedule(s.queue, warning)
	}
	return stored, err
}

func warnOfSchedule(queue, warning string) {
	warnOnce(fmt.Sprintf("schedule of queue %q: %s", queue, warning))
}

func (s *Schedules) set(ctx context.Context, schedule Schedule) (rest.PeriodicSchedule, error) {
	body, err := schedule.request(s.queue)
	if err != nil {
		return rest.PeriodicSchedule{}, err
	}
	return s.put(ctx, schedule.Name, body)
}

func (s *Schedules) put(ctx context.Context, name string, body rest.ScheduleRequest) (rest.PeriodicSchedule, error) {
	return s.repeat(ctx, func(ctx context.Context) (*http.Response, error) {
		return s.client.SetSchedule(ctx, s.queue, name, body)
	})
}

// Get returns a schedule with its payload, or nil if there is none.
func (s *Schedules) Get(ctx context.Context, name string) (*rest.PeriodicSchedule, error) {
	schedule, err := call[*rest.PeriodicSchedule](ctx, s.client, transient, func(ctx context.Context) (*http.Response, error) { return s.client.GetSchedule(ctx, s.queue, name) })
	if hasStatus(err, http.StatusNotFound) && !isProxyRefusal(err) {
		return nil, nil
	}
	return schedule, err
}

// List yields the schedules in byte order of their names, without payloads. An error ends the sequence.
func (s *Schedules) List(ctx context.Context) iter.Seq2[rest.PeriodicSchedule, error] {
	return func(yield func(rest.PeriodicSchedule, error) bool) {
		params := rest.ListSchedulesParams{Queue: &s.queue}
		for {
			page, err := call[rest.SchedulePage](ctx, s.client, transient, func(ctx context.Context) (*http.Response, error) { return s.client.ListSchedules(ctx, &params) })
			if err != nil {
				yield(rest.PeriodicSchedule{}, err)
				return
			}
			for _, schedule := range page.Schedules {
				if !yield(schedule, nil) {
					return
				}
			}
			if params.After = page.Next; page.Next == nil {
				return
			}
		}
	}
}

// Pause stops a schedule. The times that pass until Resume never fire.
func (s *Schedules) Pause(ctx context.Context, name string) (rest.PeriodicSchedule, error) {
	return s.repeat(ctx, func(ctx context.Context) (*http.Response, error) { return s.client.PauseSchedule(ctx, s.queue, name) })
}

// Resume continues a paused schedule with its next time.
func (s *Schedules) Resume(ctx context.Context, name string) (rest.PeriodicSchedule, error) {
	return s.repeat(ctx, func(ctx context.Context) (*http.Response, error) { return s.client.ResumeSchedule(ctx, s.queue, name) })
}

// Fire sends the message of a schedule now, in addition to its regular times.
func (s *Schedules) Fire(ctx context.Context, name string) (rest.ScheduleFiring, error) {
	return call[rest.ScheduleFiring](ctx, s.client, rateLimited, func(ctx context.Context) (*http.Response, error) { return s.client.FireSchedule(ctx, s.queue, name) })
}

// Delete deletes a schedule. It returns false if there was none.
func (s *Schedules) Delete(ctx context.Context, name string) (bool, error) {
	result, err := call[rest.ScheduleDeletion](ctx, s.client, rateLimited, func(ctx context.Context) (*http.Response, error) { return s.client.DeleteSchedule(ctx, s.queue, name) })
	return result.Deleted, err
}

// repeat sends a change that has the same effect if it is applied twice.
func (s *Schedules) repeat(ctx context.Context, send func(context.Context) (*http.Response, error)) (rest.PeriodicSchedule, error) {
	return call[rest.PeriodicSchedule](ctx, s.client, transient, send)
}

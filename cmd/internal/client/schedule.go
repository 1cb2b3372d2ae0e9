package client

import (
	"cmp"
	"context"

	"regent.local/regent/api/wire"
)

// AllSchedules returns the schedules of one queue, or of all if queue is empty, without payloads.
func AllSchedules(ctx context.Context, c Client, queue string) ([]wire.PeriodicSchedule, error) {
	all := []wire.PeriodicSchedule{}
	for after := ""; ; {
		page, err := c.Schedules(ctx, queue, after, MaxPage)
		if all, after = append(all, page.Schedules...), page.Next; err != nil || after == "" {
			return all, err
		}
	}
}

// DeclaredSchedules has an entry for each schedule that the task of a queue has ever declared. It is true for those of
// the definition in force.
func DeclaredSchedules(ctx context.Context, c Client, queue string) (map[string]bool, error) {
	declared := map[string]bool{}
	text, err := c.Definitions(ctx, queue)
	// The queue may not exist yet.
	if notFound(err) {
		return declared, nil
	}
	var list wire.TaskDefinitions
	if err == nil {
		err = Decode(text, &list)
	}
	for _, d := range list.Definitions {
		for _, s := range *cmp.Or(d.Definition.Schedules, new([]wire.TaskSchedule)) {
			declared[s.Name] = declared[s.Name] || d.State == "in_force"
		}
	}
	return declared, err
}

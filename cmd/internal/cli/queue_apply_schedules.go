package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
)

// scheduleChange is a difference between a manifest and a stored schedule.
type scheduleChange struct {
	Name   string `json:"name"`
	Result string `json:"result"`         // created, changed or deleted
	From   string `json:"from,omitempty"` // the expression
	To     string `json:"to,omitempty"`
}

// planSchedules adds the changes of a queue's schedules to its plan, and has the server check their expressions. It
// neither changes the schedules that a task declares, nor creates one again that its code has ended.
func (a *applied) planSchedules(cmd *cobra.Command, c client.Client, encrypted bool) error {
	ctx, wanted := cmd.Context(), a.from.schedules
	if wanted == nil {
		return nil
	}
	if c.IsDirect() && encrypted && len(wanted) > 0 {
		return fmt.Errorf("queue %q is encrypted: set its schedules over HTTP", a.Queue)
	}
	declared, err := client.DeclaredSchedules(ctx, c, a.Queue)
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(wanted)) {
		d := wanted[name].definition
		if _, err := c.CronTimes(ctx, d.Cron, *d.Timezone); err != nil {
			return fmt.Errorf("schedule %q at line %d: %w", name, wanted[name].line, err)
		}
		isDeclared, wasDeclared := declared[name]
		switch stored, err := c.Schedule(ctx, a.Queue, name); {
		case err != nil:
			return err
		case isDeclared || wasDeclared && stored == nil:
			fmt.Fprintf(cmd.ErrOrStderr(), "regent: warning: schedule %q of queue %q belongs to the code of its task, "+
				"and is ignored; remove or rename it in the manifest\n", name, a.Queue)
		case stored == nil:
			a.Schedules = append(a.Schedules, scheduleChange{name, "created", "", d.Cron})
		case stored.Encrypted != encrypted || !hasDefinition(*stored, d):
			a.Schedules = append(a.Schedules, scheduleChange{name, "changed", stored.Cron, d.Cron})
		}
	}
	all, err := client.AllSchedules(ctx, c, a.Queue)
	for _, stored := range all {
		if _, kept := wanted[stored.Name]; !kept && !declared[stored.Name] {
			a.Schedules = append(a.Schedules, scheduleChange{stored.Name, "deleted", stored.Cron, ""})
		}
	}
	if len(a.Schedules) > 0 && a.Result == "unchanged" {
		a.Result = "changed"
	}
	return err
}

// hasDefinition ignores the white space in the stored payload, which a manifest cannot express.
func hasDefinition(s wire.PeriodicSchedule, d wire.ScheduleRequest) bool {
	var payload bytes.Buffer
	return s.Cron == d.Cron && s.Timezone == *d.Timezone && s.Partition == *d.Partition && s.CatchUp == *d.CatchUp &&
		maps.Equal(s.Headers, d.Headers) && (d.Paused == nil || *d.Paused == s.Paused) &&
		json.Compact(&payload, s.Payload) == nil && bytes.Equal(payload.Bytes(), d.Payload)
}

// applySchedules makes the planned changes.
func (a applied) applySchedules(cmd *cobra.Command, c client.Client) (err error) {
	for _, change := range a.Schedules {
		if change.Result == "deleted" {
			_, err = c.RemoveSchedule(cmd.Context(), a.Queue, change.Name)
		} else {
			_, err = putSchedule(cmd, c, a.Queue, change.Name, a.from.schedules[change.Name].definition)
		}
		if err != nil {
			return fmt.Errorf("schedule %q: %w; the queue's options were applied", change.Name, err)
		}
	}
	return nil
}

package cli

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

// exportedQueue is one queue as a manifest describes it.
type exportedQueue struct {
	Queue     string                          `json:"queue"`
	Options   map[string]json.RawMessage      `json:"options"`
	Schedules map[string]wire.ScheduleRequest `json:"schedules,omitempty"`
}

func newQueueExportCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "export QUEUE...",
		Short: "Print the options and schedules of queues as a manifest",
		Long: `Export prints a manifest that "regent queue apply" reads: the options that differ
from their defaults, and the schedules. The payloads of an encrypted queue's
schedules are decrypted, so such a queue can be exported only over HTTP. The
output is YAML on a terminal or with -o yaml, and otherwise JSON. A schedule
that a task declares belongs to its code, and is left out.`,
		Example: `  regent queue export orders reports -o yaml > queues.yaml`,
		Args:    cobra.MinimumNArgs(1),
	}
	return clientCmd(cmd, func(c client.Client, format term.Format, names []string) (err error) {
		queues := make([]exportedQueue, len(names))
		for i, name := range names {
			if queues[i], err = exportQueue(cmd, c, name); err != nil {
				return err
			}
		}
		if format.Resolve(cmd.OutOrStdout(), "yaml") == "table" {
			format = "yaml"
		}
		return format.PrintList(cmd, queues, term.Items(queues), nil)
	})
}

func exportQueue(cmd *cobra.Command, c client.Client, name string) (exportedQueue, error) {
	q := exportedQueue{Queue: name, Options: map[string]json.RawMessage{}}
	current, err := tryQueue(cmd, c, client.ConfigureRequest{Queue: name, Mode: "merge", Options: q.Options})
	if err != nil {
		return q, err
	}
	// The manifest needs the options that an empty one would reset, and those that refuse to be reset.
	reset := client.ConfigureRequest{Queue: name, Mode: "replace", Options: q.Options}
	defaults, err := tryQueue(cmd, c, reset)
	for err != nil {
		option := client.InvalidField(err)
		if current.Options[option] == nil || q.Options[option] != nil {
			return q, err
		}
		q.Options[option] = current.Options[option]
		defaults, err = tryQueue(cmd, c, reset)
	}
	for _, change := range changes(current.Options, defaults.Options) {
		q.Options[change.Option] = change.From
	}
	q.Schedules, err = exportSchedules(cmd.Context(), c, name)
	// A schedule creates its queue only when it first fires.
	if err == nil && current.QueueID == noQueueID && len(q.Schedules) == 0 {
		err = fmt.Errorf("queue %q does not exist", name)
	}
	return q, err
}

func exportSchedules(ctx context.Context, c client.Client, queue string) (map[string]wire.ScheduleRequest, error) {
	listed, err := client.AllSchedules(ctx, c, queue)
	if err != nil || len(listed) == 0 {
		return nil, err
	}
	declared, err := client.DeclaredSchedules(ctx, c, queue)
	if err != nil {
		return nil, err
	}
	definitions := map[string]wire.ScheduleRequest{}
	for _, entry := range listed {
		switch s, err := c.Schedule(ctx, queue, entry.Name); {
		case err != nil:
			return nil, err
		case s == nil: // deleted since it was listed
		case declared[s.Name]:
		case s.Encrypted && c.IsDirect():
			return nil, fmt.Errorf("the payload of schedule %q is encrypted: export queue %q over HTTP", s.Name, queue)
		default:
			d := wire.ScheduleRequest{Cron: s.Cron, Timezone: &s.Timezone, Payload: s.Payload, Partition: &s.Partition,
				Headers: s.Headers, CatchUp: &s.CatchUp}
			if s.Paused { // false would make the manifest undo a later pause
				d.Paused = &s.Paused
			}
			definitions[s.Name] = d
		}
	}
	return definitions, nil
}

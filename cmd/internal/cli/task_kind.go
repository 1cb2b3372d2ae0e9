package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

// kindCommand is what differs between task adopt and task detach.
type kindCommand struct {
	change    func(c client.Client, ctx context.Context, queue string, dryRun bool) (json.RawMessage, error)
	describe  func(wire.KindChange) string
	unchanged string // a format with the name of the queue
}

func newTaskAdoptCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use: "adopt NAME", Short: "Make a log the queue of a task with the same name", Args: cobra.ExactArgs(1),
		Long: `Adopt lets a task take the name of a queue that has been used as a log. The
messages that consumers without a group have not finished become its jobs, as do
all later ones. The task then fills the options that nobody has set: by default
the queue becomes unordered, and a message is deleted a day after all groups have
finished it. To prevent that, set ordered and retentionEnabled first.

The command shows what would become jobs, and asks before it changes anything.`,
		Example: `  regent task adopt emails --dry-run`,
	}
	return kindCommand{client.Client.Adopt, describeAdoption, "queue %q already belongs to its task"}.attach(cmd)
}

func newTaskDetachCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use: "detach NAME", Short: "Make the queue of a task a log", Args: cobra.ExactArgs(1),
		Long: `Detach is the inverse of adopt. It deletes the task's definitions, the schedules
that they declare, and its group with the record of which jobs have run. Messages,
timers, options and other groups stay. Stop the task's workers and producers first.

The command shows the unfinished jobs, and asks before it changes anything.`,
		Example: `  regent task detach emails --dry-run`,
	}
	return kindCommand{client.Client.Detach, describeDetachment, "queue %q is not a task"}.attach(cmd)
}

func (k kindCommand) attach(cmd *cobra.Command) *cobra.Command {
	var dryRun, yes bool
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "show what would be affected and change nothing")
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm the change")
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		change, err := k.send(cmd.Context(), c, args[0], dryRun || !yes)
		if err == nil && !dryRun && !yes {
			if !term.CanAsk(cmd) || !term.Confirm(cmd, k.describe(change)+". Continue?") {
				return fmt.Errorf("%s; use --yes to confirm", k.describe(change))
			}
			change, err = k.send(cmd.Context(), c, args[0], false)
		}
		if err != nil {
			return err
		}
		return format.Print(cmd, change, func() term.Table { return term.Lines(k.describe(change)) })
	})
}

func (k kindCommand) send(ctx context.Context, c client.Client, queue string, dryRun bool) (wire.KindChange, error) {
	change, err := client.Decoded[wire.KindChange](k.change(c, ctx, queue, dryRun))
	if err == nil && !change.Changed {
		err = term.NothingToDo(k.unchanged, queue)
	}
	return change, err
}

func describeAdoption(c wire.KindChange) string {
	verb := "made"
	if c.DryRun {
		verb = "would make"
	}
	return fmt.Sprintf("%s queue %s a task, with %s, %s and %s%s", verb, c.Queue, unfinishedJobs(c), term.Count(c.Timers, "timer"),
		term.Count(c.Schedules, "schedule"), otherGroups(c))
}

func describeDetachment(c wire.KindChange) string {
	verbs := "made task %s a log and deleted"
	if c.DryRun {
		verbs = "would make task %s a log and delete"
	}
	return fmt.Sprintf(verbs+" its group %s, which has %s%s", c.Queue, c.ConsumerGroup, unfinishedJobs(c), otherGroups(c))
}

func unfinishedJobs(c wire.KindChange) string {
	if c.Approximate {
		return "at least " + term.Count(c.Jobs, "unfinished job")
	}
	return term.Count(c.Jobs, "unfinished job")
}

func otherGroups(c wire.KindChange) string {
	if len(c.OtherGroups) == 0 {
		return ""
	}
	return "; it is also read by " + strings.Join(c.OtherGroups, ", ")
}

package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

func newJobCmd() *cobra.Command {
	return parentCmd("job", "Enqueue, list, show and signal jobs, and cancel, retry or redrive one or many",
		newJobEnqueueCmd(), newJobListCmd(), newJobRedriveCmd(), newJobRerunCmd(), newJobJournalCmd(), newJobChildrenCmd(), newJobSignalCmd(),
		newJobEmittedCmd(),
		newJobSendCmd(),
		jobCmd(client.JobStatus, &cobra.Command{
			Short: "Show what has become of a job",
			Long: `Status finds a job by its id, as a worker's log or regent job list shows it, or by
the reference that its push or timer returned. If several have the id, give --queue,
--partition and --id.

Without --group, it reports the task's group, or else the group that is furthest
behind. Of a job that waits or is canceling, it says why, and of a child job it names
the parent. It exits with 4 if the state is unknown.`,
			Example: `  regent job status --queue orders --partition customer-17 --id order-4711`,
		}),
		jobCmd(client.JobCancel, &cobra.Command{
			Short: "Cancel one job, or all that match",
			Long: `Cancel stops further deliveries of a job. The state canceling means that a consumer
has it, or that it waits for its children or its hook on_cancel; regent job status
says which. It exits with 4 if the job is unknown or had already finished.

A job whose task has on_cancel is not interrupted, and can be canceled even as a dead
letter. --force interrupts whatever still runs of one job, its descendants and its
hook, and skips their hooks, so nothing is undone.

Filters select dead letters only with --state dead_letter. With --all, they leave out
the jobs of the hooks on_cancel and on_failure, and their descendants.

` + bulkHelp,
			Example: `  regent job cancel --task send_email --field campaign=spring --dry-run
  regent job cancel trip-4711 --force`,
		}),
		jobCmd(client.JobRetry, &cobra.Command{
			Short: "End the back-off of one job, or of all that match",
			Long: `Retry makes a failed job ready now. It exits with 4 unless the job is retrying.
It leaves a job with steps unchanged while that sleeps or waits.

` + bulkHelp,
			Example: `  regent job retry --all --error 'connection refused' --yes`,
		}))
}

func jobCmd(action client.JobAction, cmd *cobra.Command) *cobra.Command {
	cmd.Use, cmd.Args = string(action)+" [ID | REFERENCE]", cobra.MaximumNArgs(1)
	fl := cmd.Flags()
	selector := newJobSelector(cmd, jobAccess(action != client.JobStatus))
	group := fl.String("group", "", "consumer group, or __QUEUE_MODE__")
	bulk := jobBulk{action: action}
	if action != client.JobStatus {
		fl.Lookup("group").Usage += " (default: all)"
		bulk.addFlags(cmd)
	}
	var force bool
	if action == client.JobCancel {
		fl.BoolVar(&force, "force", false, "interrupt one job and its descendants, and skip their hooks on_cancel")
	}
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		single := len(args) > 0 || fl.Changed("id")
		if single && bulk.isRequested() {
			return errors.New("filters, --all, --dry-run and --yes apply to many jobs, so they exclude REFERENCE and --id")
		} else if !single && force {
			return errors.New("--force applies to one job; give its ID or REFERENCE")
		} else if !single && action != client.JobStatus && (bulk.isRequested() || fl.Changed("queue")) {
			bulk.Queue, bulk.ConsumerGroup = selector.queue, *group
			if fl.Changed("partition") {
				bulk.Partition = selector.partition
			}
			return bulk.run(cmd, c, format)
		}
		reference, err := selector.reference(cmd.Context(), c, cmp.Or(args...))
		if err != nil {
			return err
		}
		job, retried, err := applyToJob(cmd.Context(), c, action, reference, *group, force)
		if other := selector.djangoReference(); err == nil && job.State == "unknown" && other != "" {
			job, retried, err = applyToJob(cmd.Context(), c, action, other, *group, force)
		}
		if err != nil {
			return fmt.Errorf("job %s: %w", action, err)
		}
		if err := format.Print(cmd, job, func() term.Table { return jobTable(job) }); err != nil || retried {
			return err
		}
		return withoutEffect(action, job)
	})
}

// applyToJob returns the status of a job after an action. It does not retry a job that would only wait again. retried
// says that it has ended a delay, which the status cannot show: a postponed job is pending afterward.
func applyToJob(ctx context.Context, c client.Client, action client.JobAction, reference, group string, force bool) (job wire.Job, retried bool, err error) {
	if force {
		job, err = c.ForceCancel(ctx, reference, group)
		return job, false, err
	} else if action == client.JobRetry {
		if job, err = c.Job(ctx, client.JobStatus, reference, group); err != nil || isSuspended(job) {
			return job, false, err
		}
		retried = job.State == "retrying"
	}
	job, err = c.Job(ctx, action, reference, group)
	return job, retried, err
}

func isSuspended(job wire.Job) bool {
	return job.Details != nil && job.Details.Awaiting != nil && job.Details.Postponed
}

var errUnknownJob = term.NothingToDo("the job was not found; retention may have deleted it")

// withoutEffect returns an error if the state of a job shows that an action did not apply to it.
func withoutEffect(action client.JobAction, job wire.Job) error {
	switch state := job.State; {
	case state == "unknown":
		return errUnknownJob
	case action == client.JobCancel && state == "dead_letter":
		return term.NothingToDo("the job had already finished, and stays a dead letter because its task has no on_cancel")
	case action == client.JobCancel && state != "canceled" && state != "canceling":
		return term.NothingToDo("the job had already finished")
	case action == client.JobRetry && state == "dead_letter":
		return term.NothingToDo("the job is a dead letter; regent job redrive delivers it again")
	case action == client.JobRetry && isSuspended(job):
		return term.NothingToDo("the job is unchanged, because it waits for %s", awaitedText(*job.Details.Awaiting))
	case action == client.JobRetry && state != "retrying":
		return term.NothingToDo("the job is %s, so it has no back-off", state)
	}
	return nil
}

func awaitedText(wait wire.JobAwaiting) string {
	kinds := map[string]string{"sleep": "the end of sleep", "signal_wait": "signal", "mailbox_wait": "a value in", "child_wait": "the children of spawn"}
	text := fmt.Sprintf("%s %q", cmp.Or(kinds[wait.Kind], wait.Kind), wait.Name)
	if wait.Until != nil {
		text += " until " + wait.Until.UTC().Format(time.RFC3339)
	}
	return text
}

func jobTable(job wire.Job) term.Table {
	var table term.Table
	row := func(name, value string) {
		if value != "" {
			table.Rows = append(table.Rows, []string{name + ":", term.OneLine(value, wholeLine)})
		}
	}
	details := cmp.Or(job.Details, &wire.JobDetails{})
	row("state", stateWord(job))
	if job.Why != nil {
		row("why", job.Why.Text)
		if job.Why.Cause == "hook" {
			row("hook", client.Deref(job.Why.BlockedBy))
		} else if job.Why.Cause == "hold" {
			row("lift with", "regent queue resume")
		} else {
			row("behind", client.Deref(job.Why.BlockedBy))
		}
	} else if job.Limited {
		row("limited", "its partition is at a limit")
	}
	if details.Awaiting != nil {
		row("waits for", awaitedText(*details.Awaiting))
	}
	row("parent", details.Parent)
	if details.Task != job.Queue {
		row("task", details.Task)
	}
	row("queue", job.Queue)
	if !wire.IsInternalPartition(job.Partition) {
		row("partition", job.Partition)
	}
	row("id", job.TransactionID)
	if group := client.Deref(job.ConsumerGroup); !wire.IsInternalGroup(group) {
		row("group", group)
	}
	if job.Attempts != nil {
		row("attempts", fmt.Sprint(*job.Attempts))
	}
	timeRow := func(name string, at *time.Time) {
		if at != nil {
			row(name, at.Format(time.RFC3339))
		}
	}
	if details.Awaiting == nil || !job.Postponed { // a wait without a timeout postpones the job by a time that means nothing to the user
		timeRow("run at", job.RunAt)
	}
	timeRow("must start by", job.ExpiresAt)
	timeRow("started at", job.StartedAt)
	timeRow("finished at", job.FinishedAt)
	if job.ReplacedBy != nil {
		row("replaced by", fmt.Sprint("offset ", *job.ReplacedBy))
	}
	row("worker", client.Deref(job.Worker))
	row("last error", client.Deref(job.LastError))
	row("dead letter", client.Deref(job.DeadLetterID))
	row("progress", string(job.Progress))
	row("output", string(job.Output))
	label := "stack:"
	for line := range strings.Lines(details.Stack) {
		table.Rows = append(table.Rows, []string{label, term.OneLine(strings.TrimSuffix(line, "\n"), wholeLine)})
		label = ""
	}
	return table
}

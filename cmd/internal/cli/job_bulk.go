package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

// bulkHelp is the part of their help that the bulk actions share.
const bulkHelp = `With --task, --queue or --all, it applies to every job that matches the filters of
regent job list. It first shows how many those are, and asks unless you give --yes.
It then works in short steps, and leaves the jobs alone that were enqueued since.
After an interruption, run it again for the rest. It exits with 4 if no job matches.`

// jobBulk is an action on all jobs that match a filter.
type jobBulk struct {
	jobFilterFlags
	action           client.JobAction
	all, dryRun, yes bool
	includeCaught    bool
	fromStep         string
	after            string // continues a rerun
}

// firstStep precedes the id of a rerun in a value of --after, if its first step has not returned a position.
const firstStep = "start:"

func (b *jobBulk) addFlags(cmd *cobra.Command) {
	b.add(cmd)
	fl := cmd.Flags()
	fl.BoolVar(&b.all, "all", false, "include every task, but no events")
	fl.BoolVar(&b.dryRun, "dry-run", false, "count the matching jobs and change nothing")
	fl.BoolVar(&b.yes, "yes", false, "confirm the action on all matching jobs")
}

// isRequested reports whether a flag is set that only a bulk action has.
func (b *jobBulk) isRequested() bool {
	return b.dryRun || b.yes || b.hasFilter()
}

func (b *jobBulk) hasFilter() bool {
	return b.all || b.ExcludePostponed || len(b.fields) > 0 || cmp.Or(b.Task, b.Kind, b.State, b.Error, b.Signature, b.Match, b.Text, b.since, b.until) != ""
}

func newJobRerunCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "rerun",
		Short: "Enqueue the matching completed jobs again",
		Long: `Rerun enqueues a new job for each completed job of a task that matches the filters
of regent job list. It needs --task, --queue or --all. The new job has the same
arguments, key and headers, and no id. The task's rules apply, so a unique job is
enqueued only once. With --all, it leaves out the jobs of the hooks on_cancel and
on_failure, and child jobs, which the new job of their parent spawns anew.

It first shows how many jobs match, and asks unless you give --yes. It then works
in short steps. If it is interrupted, it prints the value of --after with which to
continue; without that, it would enqueue the first jobs twice. It exits with 1 if
a job is left out, and with 4 if no job matches.`,
		Example: `  regent job rerun --task send_invoice --since '2h ago' --dry-run`,
		Args:    cobra.NoArgs,
	}
	bulk := jobBulk{action: client.JobRerun}
	bulk.addFlags(cmd)
	bulk.addPlace(cmd)
	cmd.Flags().StringVar(&bulk.after, "after", "", "continue an interrupted rerun at this `position`")
	cmd.MarkFlagsMutuallyExclusive("after", "dry-run")
	return clientCmd(cmd, func(c client.Client, format term.Format, _ []string) error { return bulk.run(cmd, c, format) })
}

func (b *jobBulk) run(cmd *cobra.Command, c client.Client, format term.Format) error {
	filter, err := b.filter(time.Now())
	if err != nil {
		return err
	}
	if (cmp.Or(b.Task, b.Queue) == "") != b.all {
		return errors.New("give --task or --queue, or --all for every task")
	}
	request := wire.JobStepRequest{JobFilter: filter, All: b.all, After: b.after, IncludeCaught: b.includeCaught, FromStep: b.fromStep,
		ActionID: uuid.NewString()}
	if id, ok := strings.CutPrefix(b.after, firstStep); ok {
		request.ActionID, request.After = id, ""
	}
	if b.after != "" { // the user has confirmed the first part
		done, err := b.steps(cmd.Context(), c, request, func(matched int64) string { return term.Count(matched, "job") + " found" })
		return b.report(cmd, format, request, wire.JobStep{}, done, err)
	}
	request.DryRun = true
	preview, err := b.steps(cmd.Context(), c, request, func(matched int64) string { return term.Count(matched, "job") + " counted" })
	printNotes(cmd, b.notes(preview))
	switch {
	case err != nil:
		return fmt.Errorf("count jobs: %w", err)
	case preview.Matched == 0:
		return term.NothingToDo("no job matches the filter")
	case b.dryRun:
		return format.Print(cmd, preview, func() term.Table { return jobCountTable(preview) })
	}
	if err := jobCountTable(preview).Write(cmd.ErrOrStderr()); err != nil {
		return err
	}
	if !b.yes && !term.Confirm(cmd, fmt.Sprintf("Really %s %s?", b.action, describeMatches(preview))) {
		return errors.New("nothing was changed; use --yes to confirm")
	}
	request.DryRun, request.Before = false, preview.Before
	done, err := b.steps(cmd.Context(), c, request, func(matched int64) string { return term.Bar(matched, preview.Matched) })
	return b.report(cmd, format, request, preview, done, err)
}

// notes returns what the table of a preview does not show.
func (b *jobBulk) notes(preview wire.JobStep) []string {
	notes := preview.Notes
	if preview.Postponed > 0 && !strings.Contains(strings.ToLower(b.State), "postponed") {
		notes = append(notes, fmt.Sprintf("The retrying jobs include %s. To leave them alone, add --exclude-postponed.",
			term.Count(preview.Postponed, "postponed job")))
	}
	if others := preview.Unaffected - preview.Caught; others > 0 {
		notes = append(notes, fmt.Sprintf("This leaves out %s: %s.", term.Count(others, "matching job"), wire.UnaffectedJobs(string(b.action), b.fromStep)))
	}
	if preview.Caught > 0 {
		notes = append(notes, fmt.Sprintf("This leaves out %s: the child jobs whose parents have continued without them.",
			term.Count(preview.Caught, "matching job")))
	}
	if preview.Children > 0 {
		notes = append(notes, fmt.Sprintf("This also cancels their %s.", term.Count(preview.Children, "unfinished child job")))
	}
	return notes
}

// report prints what the steps have done, and returns the error of the command. err is that of the steps.
func (b *jobBulk) report(cmd *cobra.Command, format term.Format, request wire.JobStepRequest, preview, done wire.JobStep, err error) error {
	printErr := format.Print(cmd, done, func() term.Table { return term.Lines(b.summary(done)) })
	switch {
	case err != nil && b.action == client.JobRerun:
		return fmt.Errorf("job rerun stopped: %w; to continue, add --after %s", err, cmp.Or(done.Next, firstStep+request.ActionID))
	case term.Interrupted(cmd.Context(), err):
		return fmt.Errorf("job %s stopped: interrupted; run the command again to continue", b.action)
	case err != nil:
		return fmt.Errorf("job %s stopped: %w", b.action, err)
	case done.Kept > 0 && b.action == client.JobRerun:
		return fmt.Errorf("%s left out: %s", term.Count(done.Kept, "job"), done.Reason)
	case done.Kept > 0:
		return fmt.Errorf("%s kept: %s", term.Count(done.Kept, "dead letter"), done.Reason)
	case scheduledJobs(done) < scheduledJobs(preview):
		return fmt.Errorf("%s became due or changed during the cancellation; run the command again",
			term.Count(scheduledJobs(preview)-scheduledJobs(done), "scheduled job"))
	}
	return printErr
}

func scheduledJobs(step wire.JobStep) (jobs int64) {
	for _, count := range step.Queues {
		if count.State == "scheduled" {
			jobs += count.Jobs
		}
	}
	return jobs
}

// steps repeats a request until the action is complete, and returns the totals of its steps, also after an error.
func (b *jobBulk) steps(ctx context.Context, c client.Client, request wire.JobStepRequest, progress func(matched int64) string) (wire.JobStep, error) {
	total := wire.JobStep{Queues: []wire.JobStateCount{}, Next: request.After}
	for ctx.Err() == nil {
		step, err := c.JobStep(ctx, b.action, request)
		if err != nil {
			return total, err
		}
		if total.Matched == 0 {
			total.Notes = step.Notes
		}
		total.Matched += step.Matched
		total.Changed += step.Changed
		total.Canceling += step.Canceling
		total.Kept += step.Kept
		total.Postponed += step.Postponed
		total.Unaffected += step.Unaffected
		total.Caught += step.Caught
		total.Children += step.Children
		total.Reason, total.Before = cmp.Or(total.Reason, step.Reason), step.Before
		for _, count := range step.Queues {
			i, found := slices.BinarySearchFunc(total.Queues, count, func(a, b wire.JobStateCount) int {
				return cmp.Or(cmp.Compare(a.Queue, b.Queue), cmp.Compare(a.State, b.State))
			})
			if found {
				total.Queues[i].Jobs += count.Jobs
				total.Queues[i].Events += count.Events
				total.Queues[i].Postponed += count.Postponed
			} else {
				total.Queues = slices.Insert(total.Queues, i, count)
			}
		}
		term.Progress(ctx, "%s", progress(total.Matched))
		request.After, total.Next = step.Next, step.Next
		if step.Next == "" {
			return total, nil
		}
	}
	return total, ctx.Err()
}

func (b *jobBulk) summary(done wire.JobStep) string {
	verb, others := "canceled", "had finished"
	switch b.action {
	case client.JobRetry:
		verb, others = "made ready", "were due already, or are in a sleep or a wait"
	case client.JobRedrive:
		verb, others = "redriven", "had no dead letter of their own"
	case client.JobRerun:
		verb, others = "enqueued again", "were duplicates"
	}
	text := term.Count(done.Changed, "job") + " " + verb
	if done.Canceling > 0 {
		text += ", " + humanize.Comma(done.Canceling) + " of them still canceling"
	}
	if unchanged := done.Matched - done.Changed - done.Kept; unchanged > 0 {
		text += "; " + humanize.Comma(unchanged) + " " + others
	}
	return text
}

func countEvents(step wire.JobStep) (events int64) {
	for _, count := range step.Queues {
		events += count.Events
	}
	return events
}

func describeMatches(step wire.JobStep) string {
	if events := countEvents(step); events > 0 {
		return term.Count(step.Matched-events, "job") + " and " + term.Count(events, "event") + " of consumer groups"
	}
	return term.Count(step.Matched, "job")
}

func jobCountTable(step wire.JobStep) term.Table {
	table := term.Table{Header: []string{"QUEUE", "STATE", "JOBS"}}
	if countEvents(step) > 0 {
		table.Header = append(table.Header, "EVENTS")
	}
	for _, count := range step.Queues {
		row := []string{count.Queue, count.State, humanize.Comma(count.Jobs - count.Events), humanize.Comma(count.Events)}
		table.Rows = append(table.Rows, row[:len(table.Header)])
	}
	return table
}

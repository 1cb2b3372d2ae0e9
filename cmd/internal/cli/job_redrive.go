package cli

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

const includeCaughtUsage = "also redrive child jobs whose parents have continued without them"

func newJobRedriveCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "redrive [ID | REFERENCE]",
		Short: "Run one dead letter again, or all that match",
		Long: `Redrive delivers dead letters again, each to the group that failed. It exits with 1
if one is kept, for example because an unfinished job has its unique key.

A job with steps forgets the failure that has ended it. With --from-step, it also
forgets that step, wait or spawn and all later entries. For one job, the command lists
what is kept and what is forgotten, so try it with --dry-run first. A redrive by
filters keeps the jobs that lack that step, and those that would fail again because
they have run steps after their failure.

` + bulkHelp,
		Example: `  regent job redrive --task send_email --error timeout --since '2h ago'
  regent job redrive trip-4711 --from-step hotel --dry-run
  regent job redrive --task book_trip --from-step hotel`,
		Args: cobra.MaximumNArgs(1),
	}
	fl := cmd.Flags()
	selector := newJobSelector(cmd, changesJob)
	bulk := jobBulk{action: client.JobRedrive}
	bulk.addFlags(cmd)
	fl.Lookup("queue").Usage = "only this queue"
	fl.Lookup("dry-run").Usage = "count the matching jobs, or list the entries of one, and change nothing"
	fl.StringVar(&bulk.ConsumerGroup, "group", "", "only this consumer group (default: a task's workers, or else each group)")
	fl.BoolVar(&bulk.includeCaught, "include-caught", false, includeCaughtUsage)
	fl.StringVar(&bulk.fromStep, "from-step", "", "rewind to the step, wait or spawn with this `name`")
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		request := wire.RedriveJobRequest{DryRun: bulk.dryRun}
		if fl.Changed("from-step") {
			request.FromStep = &bulk.fromStep
		}
		switch single := len(args) > 0 || fl.Changed("id"); {
		case single && (bulk.hasFilter() || fl.Changed("group")):
			return errors.New("filters and --all apply to many jobs, so they exclude REFERENCE and --id")
		case single:
			return redriveJob(cmd, c, format, selector, cmp.Or(args...), request)
		}
		if bulk.Queue = selector.queue; fl.Changed("partition") {
			bulk.Partition = selector.partition
		}
		return bulk.run(cmd, c, format)
	})
}

func redriveJob(cmd *cobra.Command, c client.Client, format term.Format, selector *jobSelector, job string, request wire.RedriveJobRequest) error {
	var result wire.RedriveJobResponse
	err := selector.call(cmd.Context(), c, job, func(reference string) (err error) {
		result, err = c.RedriveOne(cmd.Context(), reference, request)
		return err
	})
	if err != nil {
		return fmt.Errorf("job redrive: %w", err)
	}
	summary := "the job is redriven"
	if request.DryRun {
		summary = "nothing was changed"
	}
	if result.CanceledChildren+result.RedrivenChildren > 0 {
		summary += fmt.Sprintf("; the redrive cancels %s and repeats %s", term.Count(result.CanceledChildren, "child job"), term.Count(result.RedrivenChildren, "child job"))
	}
	if len(result.Kept)+len(result.Forgotten) == 0 {
		return format.Print(cmd, result, func() term.Table { return term.Lines(summary) })
	}
	defer fmt.Fprintln(cmd.ErrOrStderr(), summary)
	return format.Print(cmd, result, func() term.Table { return redriveTable(result) })
}

func redriveTable(result wire.RedriveJobResponse) term.Table {
	table := journalTable(append(result.Kept, result.Forgotten...), true)
	table.Header = append([]string{"EFFECT"}, table.Header...)
	for i, row := range table.Rows {
		effect := "kept"
		if i >= len(result.Kept) {
			effect = "forgotten"
		}
		table.Rows[i] = append([]string{effect}, row...)
	}
	return table
}

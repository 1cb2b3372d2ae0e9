package cli

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

// jobFilterFlags are the filters that job list and the bulk actions share.
type jobFilterFlags struct {
	wire.JobFilter
	fields       []string
	since, until string
}

// add adds the flags but queue, partition and group, which also name a single job.
func (f *jobFilterFlags) add(cmd *cobra.Command) {
	fl := cmd.Flags()
	fl.StringVar(&f.Task, "task", "", "only this task; for a Django task, its dotted path")
	fl.StringVar(&f.Kind, "kind", "", "with the value task, only the jobs of tasks, and no messages of other queues")
	fl.StringVar(&f.State, "state", "", "only these states, separated by commas; retrying includes postponed")
	fl.BoolVar(&f.ExcludePostponed, "exclude-postponed", false, "leave out postponed jobs, so that retrying selects only failed ones")
	fl.StringVar(&f.Error, "error", "", "only jobs whose last error contains this text")
	fl.StringVar(&f.Signature, "signature", "", "only retrying jobs and dead letters whose error has this signature from dlq summary")
	fl.StringArrayVar(&f.fields, "field", nil, "only payloads with this member, such as user.id=7; the value is JSON, or else a string; may be repeated")
	fl.StringVar(&f.Match, "match", "", "only payloads that contain this JSON")
	fl.StringVar(&f.Text, "text", "", "only payloads whose JSON text contains this")
	fl.StringVar(&f.since, "since", "", `earliest time at which a job finished, or else was enqueued, such as "15m ago"`)
	fl.StringVar(&f.until, "until", "", "only jobs that finished, or else were enqueued, before this time")
}

func (f *jobFilterFlags) addPlace(cmd *cobra.Command) {
	fl := cmd.Flags()
	fl.StringVar(&f.Queue, "queue", "", "only this queue")
	fl.StringVar(&f.Partition, "partition", "", "only this partition")
	fl.StringVar(&f.ConsumerGroup, "group", "", "only this consumer group (default: a task's workers, or else each group)")
}

// filter returns the filter with its times and its field resolved.
func (f *jobFilterFlags) filter(now time.Time) (wire.JobFilter, error) {
	filter := f.JobFilter
	since, sinceErr := timeOf("since", f.since, now)
	until, untilErr := timeOf("until", f.until, now)
	if err := errors.Join(sinceErr, untilErr); err != nil {
		return filter, err
	}
	if since != nil {
		filter.From = since.UTC().Format(time.RFC3339Nano)
	}
	if until != nil {
		filter.To = until.UTC().Format(time.RFC3339Nano)
	}
	switch {
	case f.Match != "" && len(f.fields) > 0:
		return filter, errors.New("give either --field or --match")
	case f.Match != "":
		_, err := parseValue("--match", []byte(f.Match))
		return filter, err
	case len(f.fields) == 0:
		return filter, nil
	}
	var err error
	filter.Match, err = matchOfFields(f.fields)
	return filter, err
}

func newJobListCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List the jobs of all queues",
		Long: `List shows the newest jobs first in a table. The other formats default to --sort
queue: scheduled jobs, then unfinished and then finished ones, each by queue and
partition. The states are scheduled, pending, running, retrying, postponed,
dead_letter, canceled and completed. It searches in short steps until it has
--limit jobs, and then prints the --after that continues the list.

Encrypted payloads match no filter, and with --dsn they are not shown.`,
		Example: `  regent job list --state running
  regent job list --task send_email --state retrying,dead_letter --error timeout
  regent job list --field user.id=7 --since '2h ago' -o ndjson`,
		Args: cobra.NoArgs,
	}
	var flags jobFilterFlags
	flags.add(cmd)
	flags.addPlace(cmd)
	limit := cmd.Flags().Int("limit", 100, "maximum number of jobs")
	sort := cmd.Flags().String("sort", "", "newest or queue (default: newest for a table)")
	after := cmd.Flags().String("after", "", "continue an earlier list")
	export := addExportFlag(cmd, "limit", "sort", "after")
	return clientCmd(cmd, func(c client.Client, format term.Format, _ []string) error {
		filter, err := flags.filter(time.Now())
		if err != nil {
			return err
		}
		if *export {
			return exportJobs(cmd, c, format, filter)
		}
		if *limit < 1 {
			return errors.New("--limit must be at least 1")
		}
		newest, err := sortsByTime(*sort, *after, format.Resolve(cmd.OutOrStdout(), "json"))
		if err != nil {
			return err
		}
		all := wire.JobSearchPage{Jobs: []wire.FoundJob{}, Next: *after}
		for more := true; more; more = all.Next != "" && len(all.Jobs) < *limit {
			page, err := c.SearchJobs(cmd.Context(), filter, newest, int32(min(*limit-len(all.Jobs), client.MaxPage)), all.Next)
			if err != nil {
				return fmt.Errorf("list jobs: %w", err)
			}
			if len(all.Jobs) == 0 {
				all.Notes = page.Notes
			}
			all.Jobs, all.Next = append(all.Jobs, page.Jobs...), page.Next
			term.Progress(cmd.Context(), "searching; %s found so far", term.Count(int64(len(all.Jobs)), "job"))
		}
		printNotes(cmd, all.Notes)
		return printPage(cmd, format, all, all.Jobs, all.Next, jobListTable)
	})
}

// namedGroup returns the group of a job, or "" if it is one that Regent uses for tasks.
func namedGroup(job wire.FoundJob) string {
	if group := client.Deref(job.ConsumerGroup); !wire.IsInternalGroup(group) {
		return group
	}
	return ""
}

func textCell(text string, width int) string {
	if text == "" {
		return "-"
	}
	return term.OneLine(text, width)
}

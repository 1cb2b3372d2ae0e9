package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

func newTaskCmd() *cobra.Command {
	return parentCmd("task", "Show the health, failures and durations of tasks, and limit them",
		newTaskListCmd(), newTaskErrorsCmd(), newTaskHistoryCmd(), newTaskLimitCmd(), newTaskAdoptCmd(), newTaskDetachCmd())
}

// periodCmd is clientCmd with the flag --last, whose value it passes in seconds.
func periodCmd(cmd *cobra.Command, run func(c client.Client, format term.Format, args []string, seconds int32) error) *cobra.Command {
	last := term.DurationFlag(15 * time.Minute)
	cmd.Flags().Var(&last, "last", "how far to go back, at most a day")
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		if period := time.Duration(last); period < time.Second || period > 24*time.Hour {
			return errors.New("--last must be from 1s to 24h")
		}
		return run(c, format, args, int32(time.Duration(last)/time.Second))
	})
}

func newTaskListCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use: "list", Short: "List tasks with their health, workers, jobs and recent activity", Args: cobra.NoArgs,
		Long: `List shows the numbers of the last statistics refresh. The table begins with the
problems that affect the most jobs. DELAY is the longest time for which a job has
been due without starting. COMPLETED and FAILURES count the attempts within --last,
and DROPPED the jobs that were canceled, expired or deleted unfinished.
regent task history has the details.`,
	}
	return periodCmd(cmd, func(c client.Client, format term.Format, _ []string, seconds int32) error {
		tasks, err := listTasks(cmd.Context(), c, seconds)
		if err != nil {
			return err
		}
		return format.PrintList(cmd, tasks, term.Items(tasks), func() term.Table { return taskTable(tasks) })
	})
}

// taskTable has the Django tasks that share a queue below it.
func taskTable(tasks []wire.TaskStats) term.Table {
	slices.SortStableFunc(tasks, func(a, b wire.TaskStats) int { return cmp.Compare(b.Health.AffectedJobs, a.Health.AffectedJobs) })
	table := term.Table{Header: []string{"TASK", "HEALTH", "WORKERS", "PENDING", "RUNNING", "RETRYING", "POSTPONED", "DEAD LETTERS", "DELAY", "COMPLETED", "FAILURES", "DROPPED"}}
	for _, t := range tasks {
		table.Rows = append(table.Rows, slices.Concat([]string{t.Queue, groupStateCell(t.Health.State), humanize.Comma(t.Workers)}, unfinishedCells(t.Unfinished),
			[]string{humanize.Comma(t.DeadLetters), durationCell(&t.Health.DelaySeconds)}, outcomeCells(t.Recent), []string{humanize.Comma(dropped(t.Recent))}))
		for _, f := range t.Functions {
			health := unknown
			if f.FailingJobs > 0 {
				health = "Failing"
			}
			table.Rows = append(table.Rows, slices.Concat([]string{"  " + term.OneLine(f.Name, wholeLine), health, unknown}, unfinishedCells(f.Unfinished),
				[]string{unknown, unknown}, outcomeCells(f.Recent), []string{unknown}))
		}
	}
	return table
}

func unfinishedCells(u wire.UnfinishedJobs) (cells []string) {
	for _, n := range []int64{u.Pending, u.Running, u.Retrying, u.Postponed} {
		cells = append(cells, approximateCell(humanize.Comma(n), u.Approximate))
	}
	return cells
}

func dropped(a wire.TaskActivity) int64 { return a.Canceled + a.Expired + a.Deleted }

func outcomeCells(a wire.TaskActivity) []string {
	return []string{humanize.Comma(a.Completed), humanize.Comma(a.Retried + a.Failed)}
}

func newTaskErrorsCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use: "errors NAME", Short: "Count the retrying jobs of a task by cause", Args: cobra.ExactArgs(1),
		Long: `Errors groups up to 1,000 retrying jobs by their error, ignoring ids, dates and
numbers other than status codes. regent dlq summary does the same for the jobs
that have failed for good.`,
	}
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		found, err := client.Decoded[wire.TaskErrors](c.TaskErrors(cmd.Context(), args[0]))
		if err != nil {
			return fmt.Errorf("list errors: %w", err)
		}
		table := term.Table{Header: []string{"COUNT", "LAST FAILED", "TASK", "LAST ERROR"}}
		for _, cause := range found.Causes {
			table.Rows = append(table.Rows, []string{humanize.Comma(cause.Count), cause.LastFailedAt.Format(time.RFC3339),
				term.OneLine(cause.Task, wholeLine), term.OneLine(cause.LastError, 70)})
		}
		return format.Print(cmd, found, func() term.Table { return table })
	})
}

func listTasks(ctx context.Context, c client.Client, seconds int32) ([]wire.TaskStats, error) {
	tasks := []wire.TaskStats{}
	for after, more := "", true; more; more = after != "" {
		page, err := client.Decoded[wire.TaskStatsPage](c.Tasks(ctx, seconds, after))
		if err != nil {
			return nil, fmt.Errorf("list tasks: %w", err)
		}
		tasks, after = append(tasks, page.Tasks...), page.Next
	}
	return tasks, nil
}

func newTaskLimitCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use: "limit NAME", Short: "Set or show the concurrency and rate limits of a task", Args: cobra.ExactArgs(1),
		Long: `Limit restricts all workers of a task together. A limit that you omit is kept,
and the value none removes it. Without a flag, the command shows the current limits,
and any holds that jobs have set. regent queue resume lifts those.`,
		Example: `  regent task limit emails --max-concurrency 4 --rate 10/s`,
	}
	change := limitFlags(cmd)
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		tasks, err := listTasks(cmd.Context(), c, 1)
		if err != nil {
			return err
		}
		i := slices.IndexFunc(tasks, func(t wire.TaskStats) bool { return t.Queue == args[0] })
		if i < 0 {
			return fmt.Errorf("there is no task %q; regent task list shows the tasks, and regent group limit limits other consumers", args[0])
		}
		return changeControls(cmd, c, format, client.GroupOnQueue{Group: tasks[i].ConsumerGroup, Queue: args[0]}, change)
	})
}

func newTaskHistoryCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use: "history [QUEUE]", Short: "Show the activity of a task, or of all tasks, over time", Args: cobra.MaximumNArgs(1),
		Long: `History shows the attempts that ended in each step of 10 seconds, one minute or 15
minutes. The table leaves out the steps without any. RETRIED counts the failed
attempts that are repeated, and FAILED the jobs that have failed for good. WAIT is
the time until a job's first attempt, and RUN that of the attempt that completed it.
DELETED counts the jobs that retention has deleted before they had ended.`,
		Example: `  regent task history emails --last 2h`,
	}
	return periodCmd(cmd, func(c client.Client, format term.Format, args []string, seconds int32) error {
		history, err := client.Decoded[wire.TaskHistory](c.TaskHistory(cmd.Context(), firstOf(args), seconds))
		if err != nil {
			return fmt.Errorf("show history: %w", err)
		}
		table := term.Table{Header: slices.Concat([]string{"FROM"}, activityHeader)}
		for _, p := range history.Points {
			if p.Completed+p.Retried+p.Failed+dropped(p.TaskActivity) > 0 {
				table.Rows = append(table.Rows, append([]string{p.At.Format(time.RFC3339)}, activityCells(p.TaskActivity)...))
			}
		}
		table.Rows = append(table.Rows, append([]string{"total"}, activityCells(history.Total)...))
		return format.Print(cmd, history, func() term.Table { return table })
	})
}

var activityHeader = []string{"COMPLETED", "RETRIED", "FAILED", "WAIT P50/P95/P99", "RUN P50/P95/P99", "CANCELED", "EXPIRED", "DELETED"}

func activityCells(a wire.TaskActivity) []string {
	return []string{humanize.Comma(a.Completed), humanize.Comma(a.Retried), humanize.Comma(a.Failed),
		percentilesCell(a.WaitSeconds), percentilesCell(a.RunSeconds), humanize.Comma(a.Canceled), humanize.Comma(a.Expired), humanize.Comma(a.Deleted)}
}

func percentilesCell(p *wire.Percentiles) string {
	if p == nil {
		return unknown
	}
	return roundedDuration(p.P50) + "/" + roundedDuration(p.P95) + "/" + roundedDuration(p.P99)
}

// roundedDuration leaves out the digits that a histogram cannot tell.
func roundedDuration(seconds float64) string {
	unit := time.Millisecond
	switch {
	case seconds >= 10:
		unit = time.Second
	case seconds >= 1:
		unit = 100 * time.Millisecond
	}
	return time.Duration(seconds * float64(time.Second)).Round(unit).String()
}

package cli

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

func newTimerCmd() *cobra.Command {
	return parentCmd("timer", "Schedule messages for later",
		newTimerScheduleCmd(), newTimerListCmd(), newTimerShowCmd(), newTimerCancelCmd())
}

func newTimerScheduleCmd() *cobra.Command {
	var t client.NewTimer
	var at string
	cmd := &cobra.Command{
		Use:   "schedule QUEUE PAYLOAD",
		Short: "Push a message after a delay or at a time",
		Long: `Schedule creates a timer that pushes PAYLOAD to the queue. PAYLOAD is JSON, or -
for standard input. It replaces a pending timer with the same --key.`,
		Example: `  regent timer schedule reminders '{"cart": 17}' --in 30m --key cart-17
  regent timer schedule reports '"monthly"' --at 2027-02-01T06:00:00+01:00`,
		Args: cobra.ExactArgs(2),
	}
	fl := cmd.Flags()
	fl.Var((*term.DurationFlag)(&t.Delay), "in", "delay, such as 90s, 2h or 7d")
	fl.StringVar(&at, "at", "", "time, such as 2027-02-01 (UTC) or RFC 3339")
	fl.StringVar(&t.Key, "key", "", "key by which to replace or cancel the timer (default: a random UUID)")
	fl.StringVar(&t.Partition, "partition", "", "partition of the message (default: Default)")
	fl.StringVar(&t.TransactionID, "id", "", "transactionId of the message (default: its message id)")
	addHeaderFlags(cmd, &t.Headers)
	addMessageKeyFlag(cmd, &t.Headers)
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) (err error) {
		if fl.Changed("in") == fl.Changed("at") {
			return errors.New("give either --in or --at")
		}
		if t.At, err = timeOf("at", at, time.Now()); err != nil {
			return err
		}
		if t.Payload, err = readValue(cmd, "PAYLOAD", args[1:]); err != nil {
			return err
		}
		t.Queue, t.Key = args[0], cmp.Or(t.Key, uuid.NewString())
		result, err := c.ScheduleTimer(cmd.Context(), t)
		if err != nil {
			return err
		}
		return format.Print(cmd, result, func() term.Table {
			return term.Lines(fmt.Sprintf("%s timer %q for %s; reference %s", result.Status, result.TimerKey, result.DeliverAt, result.Reference))
		})
	})
}

func newTimerListCmd() *cobra.Command {
	cmd := &cobra.Command{Use: "list QUEUE", Short: "List the pending timers of a queue by key", Args: cobra.ExactArgs(1)}
	prefix := cmd.Flags().String("prefix", "", "only keys that start with this text")
	after := cmd.Flags().String("after", "", "start after this key")
	limit := cmd.Flags().Int("limit", 100, "maximum number of timers")
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		if *limit < 1 {
			return errors.New("--limit must be at least 1")
		}
		timers := []client.Timer{}
		for len(timers) <= *limit { // one more shows that the list is incomplete
			page, err := c.Timers(cmd.Context(), args[0], *prefix, *after, min(*limit-len(timers), client.MaxPage-1)+1)
			if err != nil {
				return err
			} else if len(page) == 0 {
				break
			}
			timers, *after = append(timers, page...), page[len(page)-1].Key
		}
		if len(timers) > *limit {
			timers = timers[:*limit]
			cmd.PrintErrf("more timers follow; raise --limit or continue with --after %q\n", timers[*limit-1].Key)
		}
		return format.PrintList(cmd, timers, term.Items(timers), func() term.Table { return timerTable(timers...) })
	})
}

func timerTable(timers ...client.Timer) term.Table {
	table := term.Table{Header: []string{"KEY", "PARTITION", "DELIVER AT", "ATTEMPTS", "ERROR"}}
	for _, t := range timers {
		table.Rows = append(table.Rows, []string{t.Key, t.Partition, t.DeliverAt, fmt.Sprint(t.Attempts), term.OneLine(cmp.Or(client.Deref(t.LastError), "-"), 70)})
	}
	return table
}

const noTimer = "queue %q has no pending timer %q; it may have fired"

func newTimerShowCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "show QUEUE KEY",
		Short: "Show a pending timer with its payload and headers",
		Long:  "Show prints a pending timer. An encrypted payload is shown as stored.",
		Args:  cobra.ExactArgs(2),
	}
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		t, err := c.Timer(cmd.Context(), args[0], args[1])
		if t == nil {
			return cmp.Or(err, fmt.Errorf(noTimer, args[0], args[1]))
		}
		return format.Print(cmd, t, func() term.Table {
			table := timerTable(*t)
			table.Header, table.Rows[0] = append(table.Header, "DATA"), append(table.Rows[0], valueCell(t.Data, t.Headers, 60))
			return withHeaderRows(table, t.Data, t.Headers)
		})
	})
}

func newTimerCancelCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "cancel QUEUE KEY",
		Short: "Cancel a pending timer",
		Long: `Cancel deletes a timer, so that its message is never pushed. Requires --yes. It
exits with 4 if the timer does not exist or has already fired.`,
		Args: cobra.ExactArgs(2),
	}
	dryRun := cmd.Flags().Bool("dry-run", false, "show the timer and change nothing")
	yes := cmd.Flags().Bool("yes", false, "confirm the cancellation")
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		absent := term.NothingToDo(noTimer, args[0], args[1])
		if *yes && !*dryRun {
			result, err := c.DeleteTimer(cmd.Context(), args[0], args[1])
			if !result.OK {
				return cmp.Or(err, absent)
			}
			return format.Print(cmd, result, func() term.Table { return term.Lines(fmt.Sprintf("cancelled timer %q", args[1])) })
		}
		t, err := c.Timer(cmd.Context(), args[0], args[1])
		if t == nil {
			return cmp.Or(err, absent)
		}
		preview := fmt.Sprintf("would cancel timer %q, due at %s", t.Key, t.DeliverAt)
		if !*dryRun {
			return fmt.Errorf("%s; use --yes to confirm", preview)
		}
		return format.Print(cmd, t, func() term.Table { return term.Lines(preview) })
	})
}

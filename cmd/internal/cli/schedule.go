package cli

import (
	"cmp"
	"fmt"
	"maps"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/input"
)

const noSchedule = "queue %q has no schedule %q"

func newScheduleCmd() *cobra.Command {
	return parentCmd("schedule", "Push messages at the times of a cron expression",
		newScheduleSetCmd(), newScheduleListCmd(), newScheduleShowCmd(), newSchedulePreviewCmd(),
		newSchedulePauseCmd("pause", "Stop a schedule; the times until it is resumed never fire", true),
		newSchedulePauseCmd("resume", "Continue a paused schedule with its next time", false),
		newScheduleFireCmd(), newScheduleDeleteCmd())
}

func newScheduleSetCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "set QUEUE NAME CRON [PAYLOAD]",
		Short: "Create or replace a schedule",
		Long: `Set makes a schedule push PAYLOAD, which is JSON, at the times of CRON: five
fields, or six with leading seconds; @hourly, @daily, @weekly, @monthly or
@yearly; or @every with a duration. Setting the same definition again changes
nothing, and a paused schedule stays paused unless you give --paused=false.

Without PAYLOAD, or with -, it reads standard input. If that is a terminal or an
empty pipe, it changes only the times of an existing schedule, and what the flags
give. The same holds for a task's own schedule if PAYLOAD is null.`,
		Example: `  regent schedule set reports daily '0 6 * * mon-fri' '{"report": "sales"}' --timezone Europe/Berlin
  regent schedule set health ping '@every 90s' null --catch-up none
  regent schedule set cleanup cron '0 4 * * *'`,
		Args: cobra.RangeArgs(3, 4),
	}
	fl := cmd.Flags()
	timezone := fl.String("timezone", "UTC", "IANA name of the zone in which CRON is read")
	partition := fl.String("partition", "Default", "partition of the messages")
	var headers wire.Headers
	addHeaderFlags(cmd, &headers)
	addMessageKeyFlag(cmd, &headers)
	catchUp := fl.String("catch-up", "latest", "which missed times fire after an outage: latest, all or none")
	paused := fl.Bool("paused", false, "whether the schedule is paused (default: as it is, or active if it is new)")
	unique := fl.Bool("unique", false, "skip a time while a unique job with this payload is unfinished")
	uniqueKey := fl.String("unique-key", "", "like --unique, with this key in place of the payload")
	var expires time.Duration
	fl.Var((*term.DurationFlag)(&expires), "expires", "cancel a job unless it starts within this time (default: never)")
	apply := fl.Bool("apply-definition", true, "take the uniqueness, priority and expiry that are not given from the queue's task")
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) (err error) {
		d, err := scheduleToChange(cmd, c, args)
		if err != nil {
			return err
		}
		d.Unique, d.ApplyDefinition = *unique, apply
		if fl.Changed("unique") {
			delete(d.Headers, wire.UniqueKeyHeader) // that of the stored schedule
		}
		maps.Copy(d.Headers, headers)
		if fl.Changed("timezone") {
			d.Timezone = timezone
		}
		if fl.Changed("partition") {
			d.Partition = partition
		}
		if fl.Changed("unique-key") {
			d.UniqueKey = uniqueKey
		}
		if fl.Changed("expires") {
			d.ExpiresMs = new(expires.Milliseconds())
		}
		if fl.Changed("catch-up") {
			if d.CatchUp, err = catchUpPolicy(*catchUp); err != nil {
				return fmt.Errorf("--catch-up: %w", err)
			}
		}
		if fl.Changed("paused") {
			d.Paused = paused
		}
		s, err := putSchedule(cmd, c, args[0], args[1], d)
		return printScheduleChange(cmd, format, s, err)
	})
}

// scheduleToChange returns the request for the arguments of set. Without a payload, the stored schedule supplies the rest.
func scheduleToChange(cmd *cobra.Command, c client.Client, args []string) (wire.ScheduleRequest, error) {
	payload, err := readValue(cmd, "PAYLOAD", args[3:])
	d := wire.ScheduleRequest{Cron: args[2], Payload: payload, Headers: wire.Headers{}}
	if err != nil || payload != nil {
		return d, err
	}
	s, err := c.Schedule(cmd.Context(), args[0], args[1])
	if s == nil {
		return d, cmp.Or(err, fmt.Errorf(noSchedule+"; give a PAYLOAD to create it", args[0], args[1]))
	}
	if c.IsDirect() && s.Encrypted {
		return d, fmt.Errorf("the payload of schedule %q is encrypted: change it over HTTP", s.Name)
	}
	d.Payload, d.Timezone, d.Partition, d.CatchUp = s.Payload, &s.Timezone, &s.Partition, &s.CatchUp
	maps.Copy(d.Headers, s.Headers)
	return d, nil
}

// putSchedule sets a schedule and writes its warnings to standard error.
func putSchedule(cmd *cobra.Command, c client.Client, queue, name string, d wire.ScheduleRequest) (wire.PeriodicSchedule, error) {
	s, err := c.PutSchedule(cmd.Context(), queue, name, d)
	for _, warning := range s.Warnings {
		fmt.Fprintf(cmd.ErrOrStderr(), "regent: warning: schedule %q of queue %q: %s\n", name, queue, term.Escape(warning))
	}
	return s, err
}

func catchUpPolicy(text string) (*string, error) {
	policy, known := input.Match(text, "latest", "all", "none")
	if !known {
		return nil, fmt.Errorf("want latest, all or none, not %q", text)
	}
	return &policy, nil
}

func printScheduleChange(cmd *cobra.Command, format term.Format, s wire.PeriodicSchedule, err error) error {
	if err != nil {
		return err
	}
	return format.Print(cmd, s, func() term.Table {
		state := "it is " + scheduleState(s)
		if len(s.Next) > 0 {
			state = "next at " + nextTime(s)
		}
		return term.Lines(fmt.Sprintf("schedule %q %s; %s", s.Name, s.Status, state))
	})
}

func scheduleState(s wire.PeriodicSchedule) string {
	switch {
	case s.Paused:
		return "paused"
	case s.LastError != nil:
		return "failing: " + term.OneLine(*s.LastError, 70)
	}
	return "active"
}

func nextTime(s wire.PeriodicSchedule) string {
	if len(s.Next) == 0 {
		return "-"
	}
	return s.Next[0].Format(time.RFC3339)
}

func newScheduleListCmd() *cobra.Command {
	cmd := &cobra.Command{Use: "list [QUEUE]", Short: "List the schedules of one queue or of all", Args: cobra.MaximumNArgs(1)}
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		schedules, err := client.AllSchedules(cmd.Context(), c, cmp.Or(args...))
		if err != nil {
			return err
		}
		return format.PrintList(cmd, schedules, term.Items(schedules), func() term.Table { return scheduleTable(schedules...) })
	})
}

func scheduleTable(schedules ...wire.PeriodicSchedule) term.Table {
	table := term.Table{Header: []string{"QUEUE", "NAME", "CRON", "TIMEZONE", "STATE", "NEXT"}}
	for _, s := range schedules {
		table.Rows = append(table.Rows, []string{s.Queue, s.Name, s.Cron, s.Timezone, scheduleState(s), nextTime(s)})
	}
	return table
}

func newScheduleShowCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "show QUEUE NAME",
		Short: "Show a schedule with its payload and next times",
		Long:  "Show prints a schedule. With --dsn, an encrypted payload is shown as stored.",
		Args:  cobra.ExactArgs(2),
	}
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		s, err := c.Schedule(cmd.Context(), args[0], args[1])
		if s == nil {
			return cmp.Or(err, fmt.Errorf(noSchedule, args[0], args[1]))
		}
		return format.Print(cmd, s, func() term.Table {
			table := scheduleTable(*s)
			table.Header = append(table.Header, "CATCH UP", "PARTITION", "PAYLOAD")
			table.Rows[0] = append(table.Rows[0], s.CatchUp, s.Partition, term.OneLine(string(s.Payload), 60))
			for i := 1; i < len(s.Next); i++ {
				table.Rows = append(table.Rows, []string{"", "", "", "", "", s.Next[i].Format(time.RFC3339)})
			}
			return table
		})
	})
}

func newSchedulePreviewCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "preview CRON",
		Short:   "Show the next five times of an expression, in UTC",
		Example: `  regent schedule preview '30 2 * * *' --timezone America/New_York`,
		Args:    cobra.ExactArgs(1),
	}
	timezone := cmd.Flags().String("timezone", "UTC", "IANA name of the zone in which CRON is read")
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		times, err := c.CronTimes(cmd.Context(), args[0], *timezone)
		if err != nil {
			return err
		}
		return format.Print(cmd, wire.CronTimes{Next: times}, func() term.Table {
			lines := make([]string, len(times))
			for i, at := range times {
				lines[i] = at.Format(time.RFC3339)
			}
			return term.Lines(lines...)
		})
	})
}

func newSchedulePauseCmd(verb, short string, paused bool) *cobra.Command {
	cmd := &cobra.Command{Use: verb + " QUEUE NAME", Short: short, Args: cobra.ExactArgs(2)}
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		s, err := c.SetSchedulePaused(cmd.Context(), args[0], args[1], paused)
		return printScheduleChange(cmd, format, s, err)
	})
}

func newScheduleFireCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "fire QUEUE NAME",
		Short: "Send the message of a schedule now",
		Long:  "Fire sends the message once more, even if the schedule is paused. Its regular\ntimes stay the same.",
		Args:  cobra.ExactArgs(2),
	}
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		firing, err := c.FireScheduleNow(cmd.Context(), args[0], args[1])
		if err != nil {
			return err
		}
		return format.Print(cmd, firing, func() term.Table {
			return term.Lines(fmt.Sprintf("fired schedule %q as %q", args[1], firing.TransactionID))
		})
	})
}

func newScheduleDeleteCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "delete QUEUE NAME",
		Short: "Delete a schedule",
		Long:  "Delete removes a schedule. Requires --yes. It exits with 4 if there is none.",
		Args:  cobra.ExactArgs(2),
	}
	dryRun := cmd.Flags().Bool("dry-run", false, "show the schedule and change nothing")
	yes := cmd.Flags().Bool("yes", false, "confirm the deletion")
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		absent := term.NothingToDo(noSchedule, args[0], args[1])
		if *yes && !*dryRun {
			if deleted, err := c.RemoveSchedule(cmd.Context(), args[0], args[1]); !deleted {
				return cmp.Or(err, absent)
			}
			return format.Print(cmd, wire.ScheduleDeletion{Deleted: true}, func() term.Table {
				return term.Lines(fmt.Sprintf("deleted schedule %q", args[1]))
			})
		}
		s, err := c.Schedule(cmd.Context(), args[0], args[1])
		if s == nil {
			return cmp.Or(err, absent)
		}
		preview := fmt.Sprintf("would delete schedule %q (%s)", s.Name, s.Cron)
		if !*dryRun {
			return fmt.Errorf("%s; use --yes to confirm", preview)
		}
		return format.Print(cmd, s, func() term.Table { return term.Lines(preview) })
	})
}

package cli

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"
	"unicode"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/input"
)

const queueModeText = "The group __QUEUE_MODE__ stands for the consumers that pop without a group."

func newGroupPauseCmd() *cobra.Command {
	return groupPauseCmd(true, &cobra.Command{
		Use:   "pause GROUP QUEUE",
		Short: "Stop deliveries to a group",
		Long: `Pause makes the group's pops find nothing, on every server and in SQL. Waiting
pops keep waiting, and pushes and acks continue. It is refused while Kafka
consumers use the group.
` + queueModeText,
	})
}

func newGroupResumeCmd() *cobra.Command {
	return groupPauseCmd(false, &cobra.Command{Use: "resume GROUP QUEUE", Short: "Resume a paused group and lift its holds; its limits are kept"})
}

func groupPauseCmd(paused bool, cmd *cobra.Command) *cobra.Command {
	cmd.Args = cobra.ExactArgs(2)
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		return changeControls(cmd, c, format, client.GroupOnQueue{Group: args[0], Queue: args[1]}, map[string]any{"paused": paused})
	})
}

func newGroupLimitCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "limit GROUP QUEUE",
		Short: "Set or show the concurrency and rate limits of a group",
		Long: `Limit restricts all consumers of a group together, on every server and in SQL.
A limit that you omit is kept, and the value none removes it. Without a flag,
the command shows the current controls.
` + queueModeText,
		Example: `  regent group limit billing orders --max-concurrency 4 --rate 10/s
  regent group limit billing orders --rate none`,
		Args: cobra.ExactArgs(2),
	}
	change := limitFlags(cmd)
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		return changeControls(cmd, c, format, client.GroupOnQueue{Group: args[0], Queue: args[1]}, change)
	})
}

// limitFlags adds the flags of the limits, and returns the change that they will describe.
func limitFlags(cmd *cobra.Command) map[string]any {
	change := map[string]any{}
	limitFlag := func(name, member, usage string, parse func(string) (any, error)) {
		cmd.Flags().Func(name, usage, func(text string) (err error) {
			if _, notNone := input.Enum(text, "none", "null"); notNone == nil {
				change[member] = nil
			} else {
				change[member], err = parse(text)
			}
			return err
		})
	}
	limitFlag("max-concurrency", "maxConcurrency", "maximum `number` of jobs or leases at once, or none", func(text string) (any, error) { return parseLimit(text) })
	limitFlag("rate", "rateLimit", "maximum deliveries in `messages/period`, such as 10/s or 500/15m, or none", func(text string) (any, error) { return parseRate(text) })
	limitFlag("partition-concurrency", "partitionConcurrency", "maximum `number` of leases in each partition of an unordered queue, or none", func(text string) (any, error) { return parseLimit(text) })
	limitFlag("partition-rate", "partitionRate", "maximum deliveries from each partition in `messages/period`, or none", func(text string) (any, error) { return parseRate(text) })
	return change
}

func parseLimit(text string) (int32, error) {
	n, err := input.Int(text)
	if err == nil && (n < 1 || n > math.MaxInt32) {
		err = fmt.Errorf("%d is out of range; none removes the limit, and regent group pause stops all deliveries", n)
	}
	return int32(n), err
}

// parseRate reads MESSAGES/PERIOD. The period is a duration or only its unit.
func parseRate(text string) (rate wire.RateLimit, err error) {
	count, period, _ := strings.Cut(text, "/")
	if period = strings.TrimSpace(period); period == "" {
		return rate, errors.New("must be MESSAGES/PERIOD, such as 10/s or 500/15m, or none")
	}
	if rate.Messages, err = parseLimit(count); err != nil {
		return rate, err
	}
	if !strings.ContainsFunc(period, unicode.IsDigit) {
		period = "1" + period
	}
	d, err := input.Duration(period)
	if err == nil && (d < time.Second || d%time.Second != 0 || d > 365*24*time.Hour) {
		err = errors.New("the period must be a whole number of seconds, from 1s to 365d")
	}
	rate.PerSeconds = int32(d / time.Second)
	return rate, err
}

// changeControls applies a change, which may be empty, and prints the resulting controls.
func changeControls(cmd *cobra.Command, c client.Client, format term.Format, g client.GroupOnQueue, change map[string]any) error {
	text, err := json.Marshal(change)
	if err == nil && len(change) > 0 {
		text, err = c.SetControls(cmd.Context(), g, text)
	} else if err == nil {
		text, err = c.Controls(cmd.Context(), g)
	}
	controls, err := client.Decoded[wire.GroupControls](text, err)
	if err != nil {
		return fmt.Errorf("%s %s: %w", cmd.Name(), g, err)
	}
	if !controls.Subscribed {
		cmd.PrintErrf("regent: warning: %s has never popped; check its spelling. Its controls apply when it does\n", g)
	}
	if controls.QueuePaused && cmd.Name() == "resume" {
		cmd.PrintErrf("regent: warning: the whole queue is still paused; regent queue resume ends that\n")
	}
	return format.Print(cmd, json.RawMessage(text), func() term.Table {
		return term.Lines(fmt.Sprintf("%s: %s", g, cmp.Or(controlsCell(&controls), "not paused, no limits")))
	})
}

func readControls(cmd *cobra.Command, c client.Client, g client.GroupOnQueue) (*wire.GroupControls, error) {
	return client.Decoded[*wire.GroupControls](c.Controls(cmd.Context(), g))
}

// controlsCell describes the pauses, holds and limits of a group. It is empty if there are none.
func controlsCell(c *wire.GroupControls) string {
	if c == nil {
		return ""
	}
	var parts []string
	if c.Paused {
		parts = append(parts, "paused")
	}
	if c.QueuePaused {
		parts = append(parts, "queue paused")
	}
	parts = append(parts, holdCells(c.Holds)...)
	if c.MaxConcurrency != nil {
		parts = append(parts, "max concurrency "+humanize.Comma(int64(*c.MaxConcurrency)))
	}
	if c.RateLimit != nil {
		parts = append(parts, "rate "+formatRate(c.RateLimit))
	}
	if c.PartitionConcurrency != nil {
		parts = append(parts, "partition concurrency "+humanize.Comma(int64(*c.PartitionConcurrency)))
	}
	if c.PartitionRate != nil {
		parts = append(parts, "partition rate "+formatRate(c.PartitionRate))
	}
	return strings.Join(parts, ", ")
}

// holdCells describes the holds that are in force.
func holdCells(h *wire.Holds) (cells []string) {
	if !h.InForce() {
		return nil
	}
	if h.Until != nil {
		cells = append(cells, "on hold until "+h.Until.Format(time.RFC3339))
	}
	if len(h.Partitions) > 0 {
		longest := h.Partitions[0]
		cells = append(cells, fmt.Sprintf("%s on hold (%q until %s)", term.Count(h.PartitionCount, "key"), longest.Partition, longest.Until.Format(time.RFC3339)))
	}
	return cells
}

func formatRate(r *wire.RateLimit) string {
	period := term.DurationFlag(time.Duration(r.PerSeconds) * time.Second)
	return fmt.Sprintf("%d/%s", r.Messages, &period)
}

func newQueuePauseCmd() *cobra.Command {
	return queuePauseCmd(true, &cobra.Command{
		Use:   "pause NAME",
		Short: "Stop deliveries to all groups of a queue",
		Long: `Pause makes every pop from the queue find nothing, on every server and in SQL.
Waiting pops keep waiting, and so do Kafka consumers. Pushes and acks continue.`,
	})
}

func newQueueResumeCmd() *cobra.Command {
	return queuePauseCmd(false, &cobra.Command{Use: "resume NAME", Short: "Resume a paused queue and lift its holds; groups that were paused separately stay paused"})
}

func queuePauseCmd(paused bool, cmd *cobra.Command) *cobra.Command {
	cmd.Args = cobra.ExactArgs(1)
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		text, err := c.SetQueuePaused(cmd.Context(), args[0], paused)
		result, err := client.Decoded[wire.QueuePause](text, err)
		if err != nil {
			return fmt.Errorf("%s queue %q: %w", cmd.Name(), args[0], err)
		}
		line := fmt.Sprintf("%sd queue %s", cmd.Name(), result.Queue)
		if !paused && len(result.PausedGroups) > 0 {
			line += "; these groups stay paused: " + strings.Join(result.PausedGroups, ", ")
		}
		return format.Print(cmd, text, func() term.Table { return term.Lines(line) })
	})
}

package cli

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
)

const queryRetryFor = 2 * time.Second

func newQueueCmd() *cobra.Command {
	return parentCmd("queue", "List, show, configure, apply, pause and delete queues",
		newQueueListCmd(), newQueueShowCmd(), newQueueConfigureCmd(), newQueueApplyCmd(), newQueueExportCmd(), newQueueDeleteCmd(), newQueuePreviewCmd(),
		newQueuePauseCmd(), newQueueResumeCmd())
}

// queueCounts are the message counts of a queue or partition. Nil means unknown.
type queueCounts struct {
	Total, Pending, Processing, Completed, DeadLetter *int64
}

// queueInfo is the part of the API's documents that tables show.
type queueInfo struct {
	ID             string                     `json:"id"`
	Name           string                     `json:"name"`
	Namespace      string                     `json:"namespace"`
	Task           string                     `json:"task"`
	AsTask         *wire.QueueTask            `json:"asTask"`
	CreatedAt      string                     `json:"createdAt"`
	Partitions     json.RawMessage            `json:"partitions"` // a number in the list, an array in the detail
	PartitionCount int                        `json:"partitionCount"`
	StatsAge       *int64                     `json:"statsAge"` // seconds; -1 if never counted
	LagSeconds     *int64                     `json:"lagSeconds"`
	SizeBytes      *int64                     `json:"sizeBytes"`
	RetainedBytes  int64                      `json:"retainedBytes"`
	Segments       struct{ Segments int64 }   `json:"segments"`
	Messages       queueCounts                `json:"messages"`
	Totals         queueCounts                `json:"totals"`
	Options        map[string]json.RawMessage `json:"options"`
	PausedAt       *time.Time                 `json:"pausedAt"`
	Approximate    bool                       `json:"approximate"`
	hold
}

// uncounted reports whether the stored counts of a listed queue are missing.
func (q queueInfo) uncounted() bool { return orZero(q.StatsAge) < 0 }

type partitionInfo struct {
	ID            string      `json:"id"`
	Name          string      `json:"name"`
	Stats         queueCounts `json:"stats"`
	NewestMessage *string     `json:"newestMessage"`
}

func newQueueListCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List queues, newest first",
		Args:  cobra.NoArgs,
	}
	return clientCmd(cmd, func(c client.Client, format term.Format, _ []string) error {
		text, err := c.Queues(cmd.Context())
		if err != nil {
			return err
		}
		var list struct {
			Queues []json.RawMessage `json:"queues"`
		}
		if err := client.Decode(text, &list); err != nil {
			return fmt.Errorf("list queues: %w", err)
		}
		return format.PrintList(cmd, text, term.Items(list.Queues), func() term.Table { return queueTable(list.Queues) })
	})
}

func queueTable(queues []json.RawMessage) term.Table {
	t := term.Table{Header: []string{"QUEUE", "PARTITIONS", "MESSAGES", "PENDING", "PROCESSING", "SIZE", "HELD BY", "CREATED", "COUNTED"}}
	for _, text := range queues {
		var q queueInfo
		if json.Unmarshal(text, &q) != nil {
			continue
		}
		age := unknown
		if q.uncounted() {
			q.Messages.Pending, q.Messages.Processing = nil, nil
		} else if q.StatsAge != nil {
			age = durationCell(q.StatsAge) + " ago"
		}
		t.Rows = append(t.Rows, []string{queueCell(q.Name, q.PausedAt), string(q.Partitions), approximateCell(number(q.Messages.Total), q.Approximate),
			number(q.Messages.Pending), number(q.Messages.Processing), sizeCell(q.SizeBytes), q.heldByCell(), q.CreatedAt, age})
	}
	return t
}

func newQueueShowCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "show NAME",
		Short: "Show a queue's options, partitions and message counts",
		Args:  cobra.ExactArgs(1),
	}
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		text, err := c.Queue(cmd.Context(), args[0], client.ManyPartitions)
		if err != nil {
			return err
		}
		q, parts, err := readQueue(text)
		if err != nil {
			return err
		}
		if q.PartitionCount > len(parts) {
			fmt.Fprintln(cmd.ErrOrStderr(), "the queue has too many partitions to list; its counts are from the last refresh")
		}
		return format.Print(cmd, text, func() term.Table { return detailTable(q, parts) })
	})
}

func readQueue(text json.RawMessage) (q queueInfo, parts []partitionInfo, err error) {
	if err := client.Decode(text, &q); err != nil {
		return q, nil, fmt.Errorf("show queue: %w", err)
	}
	if len(q.Partitions) > 0 {
		err = client.Decode(q.Partitions, &parts)
	}
	return q, parts, err
}

func detailTable(q queueInfo, parts []partitionInfo) term.Table {
	title := "queue " + q.Name + "  id " + q.ID + "  created " + q.CreatedAt
	if q.AsTask != nil {
		title += "  task"
	}
	if string(q.Options["ordered"]) == "false" {
		title += "  unordered"
	}
	if q.PausedAt != nil {
		title += "  paused since " + q.PausedAt.UTC().Format(time.RFC3339)
	}
	t := term.Lines(title, "")
	t.Rows = append(t.Rows,
		[]string{"PARTITIONS", "MESSAGES", "PENDING", "PROCESSING", "DEAD LETTERS", "LAG", "SIZE", "STORED SIZE", "SEGMENTS", "HELD BY"},
		[]string{humanize.Comma(int64(q.PartitionCount)), number(q.Totals.Total), number(q.Totals.Pending), number(q.Totals.Processing),
			number(q.Totals.DeadLetter), durationCell(q.LagSeconds), sizeCell(q.SizeBytes), term.FormatSize(q.RetainedBytes),
			humanize.Comma(q.Segments.Segments), q.heldByCell()},
		[]string{""})
	for _, name := range slices.Sorted(maps.Keys(q.Options)) {
		t.Rows = append(t.Rows, []string{"  " + name, string(q.Options[name])})
	}
	if len(parts) == 0 {
		return t
	}
	t.Rows = append(t.Rows, []string{""}, []string{"PARTITION", "MESSAGES", "PENDING", "PROCESSING", "DEAD LETTERS", "NEWEST"})
	for _, p := range parts {
		newest := "-"
		if p.NewestMessage != nil {
			newest = *p.NewestMessage
		}
		t.Rows = append(t.Rows, []string{p.Name, number(p.Stats.Total), number(p.Stats.Pending),
			number(p.Stats.Processing), number(p.Stats.DeadLetter), newest})
	}
	return t
}

func newQueueConfigureCmd() *cobra.Command {
	var remote target.Flags
	var format term.Format
	var sets []string
	var mode string
	var dryRun, yes bool
	options := map[string]json.RawMessage{}
	cmd := &cobra.Command{
		Use:   "configure NAME",
		Short: "Create a queue or change its options",
		Long: `Configure creates the queue if it does not exist. Omitted options keep their
value (--mode merge) or are reset (--mode replace). The value null resets one
option.

--dry-run shows what a change would delete. Without --yes, a terminal is asked
first, and a script is refused.`,
		Example: `  regent queue configure orders --lease-time 30s --set retentionEnabled=true
  regent queue configure orders --mode replace --retention 7d --retention-enabled`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			for _, s := range sets {
				name, value, err := parseSet(s)
				if err != nil {
					return err
				}
				options[name] = value
			}
			return configureQueue(cmd, &remote, format, client.ConfigureRequest{Queue: args[0], Mode: mode, Options: options, DryRun: dryRun}, yes)
		},
	}
	remote.AddFlags(cmd, queryRetryFor)
	format.AddFlag(cmd)
	cmd.Flags().StringArrayVar(&sets, "set", nil, "option NAME=VALUE by its name in the API; may be repeated")
	enumFlag(cmd, &mode, "mode", "merge", "how to treat omitted options", "merge", "replace")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "show the resulting options and what they would delete; change nothing")
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm a change that deletes messages or dead letters")
	for _, o := range optionFlags() {
		flag := cmd.Flags().VarPF(optionValue{o, options}, o.flag, "", o.help())
		if o.kind == optBool {
			flag.NoOptDefVal = "true"
		}
	}
	return cmd
}

func configureQueue(cmd *cobra.Command, remote *target.Flags, format term.Format, req client.ConfigureRequest, yes bool) error {
	c, err := client.Open(cmd.Context(), cmd, remote)
	if err != nil {
		return err
	}
	defer c.Close()
	if !req.DryRun && !yes {
		plan, err := planQueue(cmd, c, manifestQueue{req: req}, nil, false)
		if err == nil {
			err = confirmDeletions(cmd, []applied{plan})
		}
		if err != nil {
			return err
		}
	}
	text, err := c.Configure(cmd.Context(), req)
	if err != nil {
		return err
	}
	var q configured
	if err := client.Decode(text, &q); err != nil {
		return fmt.Errorf("configure %q: %w", req.Queue, err)
	}
	printWarnings(cmd, req.Queue, q.Warnings)
	return format.Print(cmd, text, func() term.Table {
		t := term.Lines("queue " + req.Queue + " is configured")
		if req.DryRun {
			t = dryRunTable(req.Queue, text)
		}
		for _, name := range slices.Sorted(maps.Keys(q.Options)) {
			t.Rows = append(t.Rows, []string{"  " + name, string(q.Options[name])})
		}
		return t
	})
}

// deletion is the output of queue delete.
type deletion struct {
	wire.QueueDeletionPreview
	Deleted bool `json:"deleted"`
	DryRun  bool `json:"dryRun"`
}

func (d deletion) String() string {
	verb, about := "deleted", ""
	if !d.Deleted {
		verb = "would delete"
	}
	if d.Approximate {
		about = "about "
	}
	text := fmt.Sprintf("%s queue %s: %s%s, %s, %s, %s", verb, d.Queue, about, term.Count(d.Partitions, "partition"),
		term.Count(d.Messages, "message"), term.Count(d.DeadLetters, "dead letter"), term.FormatSize(d.SizeBytes))
	if d.IsTask {
		text += ", " + term.Count(d.UnfinishedJobs, "unfinished job") + ", " + term.Count(d.Timers, "delayed job") + ", " + term.Count(d.Schedules, "schedule")
	}
	if d.StreamStateKeys > 0 {
		text += ", " + term.Count(d.StreamStateKeys, "key") + " of stream state"
	}
	if d.Unarchived > 0 {
		text += "; the archive lacks " + term.Count(d.Unarchived, "message")
	}
	if !d.IsTask && d.Timers+d.Schedules > 0 {
		text += "; " + term.Count(d.Timers, "timer") + " and " + term.Count(d.Schedules, "schedule") + " stay, and will create the queue again"
	}
	return text
}

func newQueueDeleteCmd() *cobra.Command {
	var dryRun, yes bool
	cmd := &cobra.Command{
		Use:   "delete NAME",
		Short: "Delete a queue with everything in it",
		Long: `Delete permanently removes the queue with its partitions, messages, cursors and
dead letters. A task also loses its delayed jobs and schedules.
Requires --yes; --dry-run previews the change.`,
		Args: cobra.ExactArgs(1),
	}
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "show what would be deleted and change nothing")
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm the deletion")
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		return deleteQueue(cmd, c, format, args[0], dryRun, yes)
	})
}

func deleteQueue(cmd *cobra.Command, c client.Client, format term.Format, name string, dryRun, yes bool) error {
	text, err := c.QueueDeletionPreview(cmd.Context(), name)
	if err != nil {
		return err
	}
	d := deletion{DryRun: dryRun}
	if err := client.Decode(text, &d); err != nil {
		return err
	}
	if !dryRun && !yes {
		return fmt.Errorf("%s; use --yes to confirm", d)
	}
	if !dryRun {
		if err := c.DeleteQueue(cmd.Context(), name); err != nil {
			return err
		}
		d.Deleted = true
	}
	return format.Print(cmd, d, func() term.Table { return term.Lines(d.String()) })
}

// printWarnings writes the warnings of a configure result to standard error.
func printWarnings(cmd *cobra.Command, queue string, warnings []string) {
	for _, warning := range warnings {
		fmt.Fprintf(cmd.ErrOrStderr(), "regent: warning: queue %q: %s\n", queue, warning)
	}
}

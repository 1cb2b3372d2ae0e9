package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
)

func newGroupCmd() *cobra.Command {
	return parentCmd("group", "List, show, pause, limit, move and delete consumer groups",
		newGroupListCmd(), newGroupShowCmd(), newGroupSeekCmd(), newGroupDeleteCmd(),
		newGroupPauseCmd(), newGroupResumeCmd(), newGroupLimitCmd(), newGroupDeadLetterCmd())
}

// groupInfo is a group on a queue, as tables show it.
type groupInfo struct {
	Name              string              `json:"name"`
	QueueName         string              `json:"queueName"`
	PartitionCursors  int64               `json:"partitionCursors"`
	PartitionsWithLag int64               `json:"partitionsWithLag"`
	TotalLag          int64               `json:"totalLag"`
	MaxTimeLag        int64               `json:"maxTimeLag"`
	State             string              `json:"state"` // as Queen MQ defines it
	GroupState        string              `json:"groupState"`
	SubscriptionMode  *string             `json:"subscriptionMode"`
	Controls          *wire.GroupControls `json:"controls"`
	Approximate       bool                `json:"approximate"`
}

func newGroupListCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List consumer groups with their state, pending messages and lag",
		Long: `List shows each group once for each of its queues. A count marked ~ is from the
last statistics refresh, because the queue is too large to count.`,
		Args: cobra.NoArgs,
	}
	return clientCmd(cmd, func(c client.Client, format term.Format, _ []string) error {
		text, err := c.Groups(cmd.Context())
		if err != nil {
			return err
		}
		var groups []json.RawMessage
		if err := client.Decode(text, &groups); err != nil {
			return fmt.Errorf("list groups: %w", err)
		}
		return format.PrintList(cmd, text, term.Items(groups), func() term.Table { return groupTable(groups) })
	})
}

func groupTable(groups []json.RawMessage) term.Table {
	t := term.Table{Header: []string{"GROUP", "QUEUE", "STATE", "PENDING", "LAG", "PARTITIONS", "PARTITIONS BEHIND", "BEGAN AT"}}
	var controls []string
	for _, text := range groups {
		var g groupInfo
		if json.Unmarshal(text, &g) != nil {
			continue
		}
		began := "-"
		if g.SubscriptionMode != nil {
			began = *g.SubscriptionMode
		}
		t.Rows = append(t.Rows, []string{g.Name, g.QueueName, groupStateCell(g.GroupState), approximateCell(humanize.Comma(g.TotalLag), g.Approximate), durationCell(&g.MaxTimeLag),
			humanize.Comma(g.PartitionCursors), humanize.Comma(g.PartitionsWithLag), began})
		controls = append(controls, controlsCell(g.Controls))
	}
	addColumn(&t, "CONTROLS", func(i int) string { return controls[i] })
	return t
}

// groupDetail is a group by queue, as tables show it.
type groupDetail map[string]groupOnQueue

type groupOnQueue struct {
	Partitions  []partitionLag      `json:"partitions"`
	Conflation  bool                `json:"conflation"`
	Controls    *wire.GroupControls `json:"controls"`
	Kafka       *wire.KafkaGroup    `json:"kafka"`
	Unordered   bool                `json:"unordered"`
	PendingOnly bool                `json:"pendingOnly"`
}

// partitionLag is a group's position on one partition.
type partitionLag struct {
	Partition       string              `json:"partition"`
	TotalConsumed   int64               `json:"totalConsumed"`
	OffsetLag       int64               `json:"offsetLag"`
	TimeLagSeconds  int64               `json:"timeLagSeconds"`
	LeaseActive     bool                `json:"leaseActive"`
	StuckOffset     int64               `json:"stuckOffset"`
	StuckDeliveries int64               `json:"stuckDeliveries"`
	LastError       *wire.DeliveryError `json:"lastError"`
	StuckReason     string              `json:"stuckReason"`
	Worker          string              `json:"worker"`
	notStarted      bool                // the group has no cursor on it yet
}

// stuck describes the partition's stuck message, if there is one.
func (p partitionLag) stuck() string {
	switch {
	case p.StuckReason == "timeout":
		return fmt.Sprintf("at offset %d, handler timed out", p.StuckOffset)
	case p.StuckReason == "no_progress":
		return fmt.Sprintf("at offset %d, no progress for 5 min", p.StuckOffset)
	case p.StuckDeliveries == 0:
		return "no"
	}
	return fmt.Sprintf("at offset %d, %d deliveries", p.StuckOffset, p.StuckDeliveries)
}

// addUnstarted adds the partitions on which the group has pending messages but no cursor.
func (d groupDetail) addUnstarted(text json.RawMessage, group string) error {
	var all []struct {
		Group     string `json:"consumer_group"`
		Queue     string `json:"queue_name"`
		Partition string `json:"partition_name"`
		Behind    int64  `json:"offset_lag"`
		Seconds   int64  `json:"time_lag_seconds"`
	}
	if err := client.Decode(text, &all); err != nil {
		return fmt.Errorf("show group: %w", err)
	}
	started := map[[2]string]bool{}
	for queue, on := range d {
		for _, p := range on.Partitions {
			started[[2]string{queue, p.Partition}] = true
		}
	}
	for _, l := range all {
		if l.Group != group || started[[2]string{l.Queue, l.Partition}] {
			continue
		}
		on := d[l.Queue]
		on.Partitions = append(on.Partitions, partitionLag{Partition: l.Partition, OffsetLag: l.Behind, TimeLagSeconds: l.Seconds, notStarted: true})
		d[l.Queue] = on
	}
	return nil
}

// addControls reads the controls for the queues that addUnstarted has added.
func (d groupDetail) addControls(cmd *cobra.Command, c client.Client, group string) (err error) {
	for queue, on := range d {
		if slices.ContainsFunc(on.Partitions, func(p partitionLag) bool { return !p.notStarted }) {
			continue
		}
		on.Controls, err = readControls(cmd, c, client.GroupOnQueue{Group: group, Queue: queue})
		if err != nil {
			return err
		}
		d[queue] = on
	}
	return nil
}

func newGroupShowCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "show GROUP",
		Short: "Show a group's controls, and its lag, worker and last error in each partition",
		Long: `Show prints a group's progress in each partition where it has a cursor. The
table also lists partitions that the group has not started; other formats print
the API response, which omits them. Kafka consumers of the group are listed last.`,
		Args: cobra.ExactArgs(1),
	}
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		text, err := c.Group(cmd.Context(), args[0])
		if err != nil {
			return err
		}
		var detail groupDetail
		if err := client.Decode(text, &detail); err != nil {
			return fmt.Errorf("show group: %w", err)
		}
		if len(detail) == 0 || format.Resolve(cmd.OutOrStdout(), "json") == "table" {
			lagging, err := c.Lagging(cmd.Context(), args[0])
			if err != nil {
				return err
			}
			if err := detail.addUnstarted(lagging, args[0]); err != nil {
				return err
			}
			if err := detail.addControls(cmd, c, args[0]); err != nil {
				return err
			}
		}
		if len(detail) == 0 {
			return term.NothingToDo("group %q has no cursor", args[0])
		}
		for _, queue := range slices.Sorted(maps.Keys(detail)) {
			if detail[queue].PendingOnly {
				fmt.Fprintf(cmd.ErrOrStderr(), "queue %q has too many partitions to list; showing %s with pending messages\n",
					queue, humanize.Comma(int64(len(detail[queue].Partitions))))
			}
		}
		return format.Print(cmd, text, func() term.Table { return groupDetailTable(detail) })
	})
}

func groupDetailTable(detail groupDetail) term.Table {
	t := term.Table{Header: []string{"QUEUE", "PARTITION", "PENDING", "LAG", "CONSUMED", "LEASED", "STUCK"}}
	var lastErrors, workers []string
	var controls, members [][]string
	for _, queue := range slices.Sorted(maps.Keys(detail)) {
		members = append(members, kafkaMemberRows(queue, detail[queue].Kafka)...)
		if text := controlsCell(detail[queue].Controls); text != "" {
			controls = append(controls, []string{queue, text})
		}
		name := queue
		if detail[queue].Unordered {
			name += " (unordered)"
		}
		for _, p := range detail[queue].Partitions {
			lastErrors, workers = append(lastErrors, lastErrorCell(p.LastError)), append(workers, p.Worker)
			leased, consumed := "no", humanize.Comma(p.TotalConsumed)
			switch {
			case p.LeaseActive:
				leased = "yes"
			case p.notStarted:
				consumed = "not started"
			}
			t.Rows = append(t.Rows, []string{name, p.Partition, humanize.Comma(p.OffsetLag), durationCell(&p.TimeLagSeconds), consumed, leased, p.stuck()})
		}
	}
	addColumn(&t, "WORKER", func(i int) string { return workers[i] })
	addColumn(&t, "LAST ERROR", func(i int) string { return lastErrors[i] })
	if len(controls) > 0 {
		t.Rows = slices.Concat(t.Rows, [][]string{{""}, {"QUEUE", "CONTROLS"}}, controls)
	}
	if len(members) > 0 {
		t.Rows = slices.Concat(t.Rows, [][]string{{""}, {"QUEUE", "KAFKA MEMBER", "HOST", "STATE", "POPS", "CLIENT", "PROTOCOL", "PARTITIONS"}}, members)
	}
	return t
}

// kafkaMemberRows has a row for each Kafka consumer of a group on a queue.
func kafkaMemberRows(queue string, group *wire.KafkaGroup) (rows [][]string) {
	if group == nil {
		return nil
	}
	for _, m := range group.Members {
		rows = append(rows, []string{queue, m.MemberID, strings.TrimPrefix(m.Host, "/"), group.State, "blocked",
			cmp.Or(m.ClientID, unknown), cmp.Or(group.GroupProtocol, "classic"), cmp.Or(strings.Join(m.Partitions, ", "), unknown)})
	}
	return rows
}

func newGroupSeekCmd() *cobra.Command {
	var remote target.Flags
	var format term.Format
	var s client.SeekTarget
	var to string
	var offset int64
	var dryRun, yes bool
	cmd := &cobra.Command{
		Use:   "seek GROUP QUEUE",
		Short: "Move a group's position in a queue",
		Long: `Seek moves the group's cursors forward or back: past the last message, to the
first message stored at or after a time, or to an offset in one partition. Active
leases end, so messages in flight may be redelivered. An unknown group is
created, so check its spelling.

Unfinished messages before the new position are skipped, and the result has their
number. The group of a task cannot be moved; use regent job cancel or
regent job rerun.

Requires --yes; --dry-run shows the current position and counts the messages
that would be skipped or repeated.`,
		Example: `  regent group seek billing orders --to "1h ago" --yes
  regent group seek billing orders --to latest --partition customer-7 --yes`,
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			s.Group, s.Queue = args[0], args[1]
			if err := readSeekTarget(cmd, &s, to, offset); err != nil {
				return err
			}
			c, err := client.Open(cmd.Context(), cmd, &remote)
			if err != nil {
				return err
			}
			defer c.Close()
			if dryRun || !yes {
				if err := previewSeek(cmd, c, s); err != nil {
					return err
				}
			}
			return changeGroup(cmd, c, format, s.Group, s.Queue, dryRun, yes, "move", func() (json.RawMessage, error) { return c.Seek(cmd.Context(), s) })
		},
	}
	remote.AddFlags(cmd, queryRetryFor)
	format.AddFlag(cmd)
	cmd.Flags().StringVar(&to, "to", "", `earliest, latest, or a time such as 2026-12-01 (UTC), RFC 3339 or "15m ago"`)
	cmd.Flags().Int64Var(&offset, "offset", 0, "the offset to deliver next, instead of --to; requires --partition")
	cmd.Flags().StringVar(&s.Partition, "partition", "", "this partition only")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "show the current position and change nothing")
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm the seek")
	return cmd
}

func newGroupDeleteCmd() *cobra.Command {
	var dryRun, yes, keep bool
	cmd := &cobra.Command{
		Use:   "delete GROUP [QUEUE]",
		Short: "Delete a group from one queue or from all",
		Long: `Delete removes the group's cursors and subscription, but no messages. If the
group pops again it starts as a new group or, with --keep-subscription, from its
original starting point. The group of a task cannot be deleted.
Requires --yes; --dry-run previews the change.`,
		Args: cobra.RangeArgs(1, 2),
	}
	cmd.Flags().BoolVar(&keep, "keep-subscription", false, "delete only the cursors")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "show what would be deleted and change nothing")
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm the deletion")
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		queue := firstOf(args[1:])
		if err := c.CheckPathNames(append(client.NonEmpty(queue), args[0])...); err != nil { // before the preview
			return err
		}
		return changeGroup(cmd, c, format, args[0], queue, dryRun, yes, "delete", func() (json.RawMessage, error) {
			return c.DeleteGroup(cmd.Context(), args[0], queue, keep)
		})
	})
}

// changeGroup previews a seek or delete, or performs it if confirmed.
func changeGroup(cmd *cobra.Command, c client.Client, format term.Format, group, queue string, dryRun, yes bool, verb string, do func() (json.RawMessage, error)) error {
	var own []json.RawMessage
	var err error
	if dryRun || !yes || verb == "delete" {
		if own, err = entriesOf(cmd, c, group, queue); err != nil {
			return err
		}
	}
	if verb == "delete" && (dryRun || !yes) {
		if err := refuseTaskGroup(cmd.Context(), c, group, own); err != nil {
			return err
		}
	}
	if yes && !dryRun {
		text, err := do()
		if err != nil {
			return err
		}
		if verb == "delete" && len(own) == 0 && partitionsOf(text) == 0 {
			return term.NothingToDo("there is no group %q%s", group, onQueue(queue))
		}
		return format.Print(cmd, text, func() term.Table { return term.Lines(describeChange(text, verb, group, queue)) })
	}
	if len(own) == 0 && verb == "delete" {
		return term.NothingToDo("there is no group %q%s", group, onQueue(queue))
	}
	if len(own) == 0 {
		created := fmt.Errorf("group %q is not%s yet; --yes gives it cursors there", group, onQueue(queue))
		if !dryRun {
			return created
		}
		fmt.Fprintln(cmd.ErrOrStderr(), "regent:", created)
	}
	if !dryRun {
		return fmt.Errorf("this would %s group %q on %s; use --yes to confirm", verb, group, term.Count(int64(len(own)), "queue"))
	}
	items := term.Items(own)
	return format.PrintList(cmd, items, items, func() term.Table { return groupTable(own) })
}

// refuseTaskGroup makes the preview of a deletion fail where the deletion would, given the result of entriesOf.
func refuseTaskGroup(ctx context.Context, c client.Client, group string, entries []json.RawMessage) error {
	if group != "__QUEUE_MODE__" && group != "tasks" {
		return nil
	}
	for _, entry := range entries {
		var g groupInfo
		var q queueInfo
		if json.Unmarshal(entry, &g) != nil {
			continue
		}
		text, err := c.Queue(ctx, g.QueueName, client.ManyPartitions)
		if err == nil && json.Unmarshal(text, &q) == nil && q.AsTask != nil && q.AsTask.ConsumerGroup == group {
			return fmt.Errorf("group %q runs the jobs of task %q, so it cannot be deleted; use regent job cancel, regent job rerun "+
				"or regent task detach", group, g.QueueName)
		}
	}
	return nil
}

// readSeekTarget sets the destination from --to or --offset.
func readSeekTarget(cmd *cobra.Command, s *client.SeekTarget, to string, offset int64) error {
	if cmd.Flags().Changed("offset") {
		if to != "" || s.Partition == "" {
			return errors.New("--offset requires --partition and cannot be combined with --to")
		}
		s.Offset = &offset
		return nil
	}
	at, err := positionOf("to", to, time.Now())
	if err == nil && !at.End {
		s.To = &at.Time
	}
	return err
}

// previewSeek writes the effects of a seek to standard error. If the caller's role allows no preview,
// it only checks that the partitions exist.
func previewSeek(cmd *cobra.Command, c client.Client, s client.SeekTarget) error {
	s.DryRun = true
	text, err := c.Seek(cmd.Context(), s)
	if status, ok := errors.AsType[*client.StatusError](err); term.IsDenied(err) || ok && status.Status == http.StatusForbidden {
		return seekable(cmd.Context(), c, s)
	}
	response, err := client.Decoded[struct{ Preview wire.SeekPreview }](text, err)
	if p := response.Preview; err == nil {
		if p.Partial {
			fmt.Fprintln(cmd.ErrOrStderr(), "the queue is too large to count, so these numbers are lower bounds:")
		}
		fmt.Fprintf(cmd.ErrOrStderr(), "the seek would skip %s, repeat %s and end %s\n",
			term.Count(p.Skipped, "message"), humanize.Comma(p.Repeated), term.Count(p.LeasesEnded, "lease"))
	}
	return err
}

// seekable returns the error that the seek would return, or nil if the queue has too many partitions to tell.
func seekable(ctx context.Context, c client.Client, s client.SeekTarget) error {
	text, err := c.Queue(ctx, s.Queue, client.ManyPartitions)
	var q queueInfo
	var parts []partitionInfo
	if err == nil {
		q, parts, err = readQueue(text)
	}
	switch {
	case err != nil && !errors.Is(err, client.ErrNoQueue):
		return err
	case q.PartitionCount > len(parts):
		return nil
	case s.Partition != "" && !slices.ContainsFunc(parts, func(p partitionInfo) bool { return p.Name == s.Partition }):
		return fmt.Errorf("seek %q: Partition not found", s.Group)
	case len(parts) == 0:
		return fmt.Errorf("seek %q: Queue not found or has no partitions", s.Group)
	}
	return nil
}

// entriesOf returns a group's list entries, one per queue.
func entriesOf(cmd *cobra.Command, c client.Client, group, queue string) (own []json.RawMessage, err error) {
	text, err := c.Groups(cmd.Context())
	if err != nil {
		return nil, err
	}
	var all []json.RawMessage
	if err := client.Decode(text, &all); err != nil {
		return nil, fmt.Errorf("list groups: %w", err)
	}
	for _, one := range all {
		var g groupInfo
		if json.Unmarshal(one, &g) == nil && g.Name == group && (queue == "" || g.QueueName == queue) {
			own = append(own, one)
		}
	}
	return own, nil
}

// describeChange summarizes the response to a seek or delete.
func describeChange(text json.RawMessage, verb, group, queue string) string {
	n := partitionsOf(text)
	if n < 0 {
		return string(text)
	}
	summary := fmt.Sprintf("%sd group %s%s: %s", verb, group, onQueue(queue), term.Count(n, "partition"))
	var seek struct{ Skipped *int64 } // absent after a deletion
	if json.Unmarshal(text, &seek) == nil && seek.Skipped != nil {
		summary += ", " + term.Count(*seek.Skipped, "message") + " skipped"
	}
	return summary
}

// partitionsOf returns the number of changed partitions, or -1 if unknown.
func partitionsOf(text json.RawMessage) int64 {
	var did struct {
		Moved     int64 `json:"partitionsUpdated"`
		One       bool  `json:"updated"` // of a seek on one partition
		Forgotten int64 `json:"deletedPartitions"`
	}
	switch {
	case json.Unmarshal(text, &did) != nil:
		return -1
	case did.One:
		return 1
	}
	return did.Moved + did.Forgotten
}

// onQueue names a queue, if there is one.
func onQueue(queue string) string {
	if queue == "" {
		return ""
	}
	return " on queue " + queue
}

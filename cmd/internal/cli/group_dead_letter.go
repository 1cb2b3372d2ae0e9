package cli

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

// blockingMessage is the output of group dead-letter.
type blockingMessage struct {
	wire.DeadLetterMessageResponse
	LastError *wire.DeliveryError `json:"lastError"`
	DryRun    bool                `json:"dryRun"`
}

func (m blockingMessage) String() string {
	text := fmt.Sprintf("offset %d of partition %q for group %q", m.Offset, m.Partition, m.ConsumerGroup)
	if m.LastError != nil {
		text += " (last error: " + term.OneLine(m.LastError.Error, 200) + ")"
	}
	return text
}

func lastErrorCell(e *wire.DeliveryError) string {
	if e == nil {
		return ""
	}
	return fmt.Sprintf("offset %d: %s", e.Offset, term.OneLine(e.Error, 100))
}

func newGroupDeadLetterCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "dead-letter GROUP QUEUE",
		Short: "Make a failing or stuck message a dead letter",
		Long: `Dead-letter makes a failing message a dead letter of the group, which then
continues with the following message. Its lease on the partition ends. Other
groups are not affected.

The command finds the message. It needs --partition if messages fail in more
than one, and --offset for a message that has not failed. With --offset, it
changes nothing if the group has moved in the meantime.

On an unordered queue, other leases stay valid. The command chooses the stuck
message, or else the oldest that has failed, and --offset can name any message
that the group has received and not finished.

Requires --yes; --dry-run shows the message. Exits with code 4 if no message is
failing.`,
		Example: `  regent group dead-letter billing orders --dry-run
  regent group dead-letter billing orders --partition customer-7 --reason 'customer was deleted' --yes`,
		Args: cobra.ExactArgs(2),
	}
	fl := cmd.Flags()
	partition := fl.String("partition", "", "the message's partition (default: the only one with a failing message)")
	offset := fl.Int("offset", 0, "offset of the message (default: that of the failing one); requires --partition")
	reason := fl.String("reason", "", "stored as the dead letter's error, followed by the message's last error")
	dryRun := fl.Bool("dry-run", false, "show the message and change nothing")
	yes := fl.Bool("yes", false, "confirm the change")
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		g, at := client.GroupOnQueue{Group: args[0], Queue: args[1]}, (*int64)(nil)
		if fl.Changed("offset") {
			at = new(int64(*offset))
		}
		m, err := findBlockingMessage(cmd, c, g, *partition, at)
		if err != nil {
			return err
		}
		verb := "would dead-letter"
		if m.DryRun = *dryRun; !*dryRun && !*yes {
			return fmt.Errorf("%s %s; use --yes to confirm", verb, m)
		} else if !*dryRun {
			if err := c.DeadLetterNext(cmd.Context(), g, m.Partition, wire.DeadLetterMessageRequest{Offset: m.Offset, Reason: *reason}); err != nil {
				return fmt.Errorf("dead-letter %s: %w", m, err)
			}
			verb = "dead-lettered"
		}
		return format.Print(cmd, m, func() term.Table { return term.Lines(verb + " " + m.String()) })
	})
}

// findBlockingMessage never chooses a message that has not failed, so that a repeated command does not remove the
// following one too.
func findBlockingMessage(cmd *cobra.Command, c client.Client, g client.GroupOnQueue, partition string, offset *int64) (m blockingMessage, err error) {
	if offset != nil && partition == "" {
		return m, errors.New("--offset requires --partition")
	}
	on, err := readGroupOnQueue(cmd, c, g)
	if err == nil && partition == "" {
		partition, err = on.failingPartition(g)
	}
	if err != nil {
		return m, err
	}
	p, err := readPosition(cmd, c, g, partition)
	if err != nil {
		return m, err
	}
	m.Queue, m.ConsumerGroup, m.Partition, m.Offset = g.Queue, g.Group, partition, p.NextOffset
	if m.LastError = p.LastError; m.LastError != nil {
		m.Offset = m.LastError.Offset
	}
	switch {
	case p.Pending == 0:
		return m, term.NothingToDo("%s has no pending message in partition %q", g, partition)
	case offset == nil && p.LastError == nil && !p.Stuck:
		return m, term.NothingToDo("the next message of partition %q has not failed; --offset %d selects it anyway", partition, m.Offset)
	case p.Unordered:
		m.Offset = *cmp.Or(offset, p.StuckOffset, &m.Offset)
		m.LastError, err = readUnfinished(cmd, c, g, p, m.Offset)
		return m, err
	case offset == nil || *offset == m.Offset:
		// The database decides, because the offsets in between may hold no message for this group.
		if m.Offset > p.NextOffset && !on.Conflation {
			cmd.PrintErrf("regent: warning: offset %d can become a dead letter only after the group has completed its messages from offset %d\n", m.Offset, p.NextOffset)
		}
	case *offset == p.NextOffset, on.Conflation && *offset > p.NextOffset && *offset <= p.HeadOffset:
		m.Offset, m.LastError = *offset, nil
	default:
		return m, fmt.Errorf("the group's next message in partition %q has offset %d, not %d", partition, p.NextOffset, *offset)
	}
	return m, nil
}

// readUnfinished returns the last error of a message in an unordered partition, and fails if the group has finished it.
func readUnfinished(cmd *cobra.Command, c client.Client, g client.GroupOnQueue, p wire.PartitionState, offset int64) (*wire.DeliveryError, error) {
	id, err := uuid.Parse(p.ID)
	if err != nil {
		return nil, fmt.Errorf("read partition %q: %w", p.Name, err)
	}
	state, err := client.Decoded[wire.MessageState](c.MessageState(cmd.Context(), id, offset))
	if err != nil {
		return nil, fmt.Errorf("read offset %d of partition %q: %w", offset, p.Name, err)
	}
	i := slices.IndexFunc(state.Groups, func(d wire.GroupDelivery) bool {
		return d.ConsumerGroup == g.Group && (d.Status == "pending" || d.Status == "processing")
	})
	if i < 0 {
		return nil, fmt.Errorf("the group has already finished offset %d of partition %q", offset, p.Name)
	}
	if d := state.Groups[i]; d.Deliveries == 0 && offset != d.NextOffset {
		cmd.PrintErrf("regent: warning: offset %d can become a dead letter only after the group has received the messages before it\n", offset)
	}
	return state.Groups[i].LastError, nil
}

func readGroupOnQueue(cmd *cobra.Command, c client.Client, g client.GroupOnQueue) (groupOnQueue, error) {
	// This explains a missing queue.
	if _, err := c.Controls(cmd.Context(), g); err != nil {
		return groupOnQueue{}, fmt.Errorf("read %s: %w", g, err)
	}
	detail, err := client.Decoded[groupDetail](c.Group(cmd.Context(), g.Group))
	on, found := detail[g.Queue]
	if err == nil && !found {
		err = fmt.Errorf("%s has not read any partition", g)
	}
	return on, err
}

// failingPartition returns the only partition in which a message is failing.
func (on groupOnQueue) failingPartition(g client.GroupOnQueue) (string, error) {
	var names []string
	for _, p := range on.Partitions {
		if p.LastError != nil || p.StuckDeliveries > 0 {
			names = append(names, p.Partition)
		}
	}
	switch len(names) {
	case 0:
		return "", term.NothingToDo("%s has no failing message", g)
	case 1:
		return names[0], nil
	}
	return "", fmt.Errorf("messages are failing in %d partitions; choose one with --partition: %s", len(names), term.OneLine(strings.Join(names, ", "), 200))
}

func readPosition(cmd *cobra.Command, c client.Client, g client.GroupOnQueue, partition string) (wire.PartitionState, error) {
	page, err := client.Decoded[wire.PartitionPage](c.Position(cmd.Context(), g, partition))
	switch {
	case err != nil:
		return wire.PartitionState{}, fmt.Errorf("read partition %q: %w", partition, err)
	case len(page.Partitions) == 0:
		return wire.PartitionState{}, fmt.Errorf("queue %q has no partition %q", g.Queue, partition)
	}
	return page.Partitions[0], nil
}

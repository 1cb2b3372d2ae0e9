package cli

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
)

func newMessageCmd() *cobra.Command {
	return parentCmd("message", "Inspect individual messages",
		newMessageListCmd(), newMessageShowCmd(), newMessageRetryCmd(), newMessageDeleteCmd())
}

func newMessageListCmd() *cobra.Command {
	var remote target.Flags
	var format term.Format
	var r client.BrowseRequest
	var from, to string
	cmd := &cobra.Command{
		Use:   "list [QUEUE]",
		Short: "List messages with their state, newest first",
		Long: `List shows the messages of the last hour, or since --from, without consuming
them. The state refers to consumers without a group; a message that any group
dead-lettered is dead_letter. Use "regent tail" to see messages in log order.

With --dsn, encrypted payloads are shown as stored, because only a server has
the key.`,
		Example: `  regent message list orders --status pending
  regent message list orders --from '3h ago' --limit 1000 -o ndjson`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if r.Limit < 1 || r.Limit > client.MaxPage || r.Offset < 0 {
				return fmt.Errorf("--limit must be 1 to %d, and --offset must not be negative", client.MaxPage)
			}
			r.Queue = firstOf(args)
			if r.From, err = timeOf("from", from, time.Now()); err != nil {
				return err
			}
			if r.To, err = timeOf("to", to, time.Now()); err != nil {
				return err
			}
			c, err := client.Open(cmd.Context(), cmd, &remote)
			if err != nil {
				return err
			}
			defer c.Close()
			messages, err := c.Messages(cmd.Context(), r)
			if err == nil && len(messages) == 0 {
				err = client.MissingQueue(cmd.Context(), c, r.Queue)
			}
			if err != nil {
				return err
			}
			return printBrowsed(cmd, format, messages)
		},
	}
	remote.AddFlags(cmd, queryRetryFor)
	format.AddFlag(cmd)
	fl := cmd.Flags()
	fl.StringVar(&r.Partition, "partition", "", "filter by partition")
	enumFlag(cmd, &r.Status, "status", "", "filter by state", "pending", "processing", "completed", "dead_letter")
	fl.StringVar(&from, "from", "", `start time, such as 2026-12-01 (UTC), RFC 3339 or "15m ago" (default: an hour ago)`)
	fl.StringVar(&to, "to", "", "end time, rounded up to the end of its minute (default: now)")
	fl.IntVar(&r.Limit, "limit", 100, "maximum number of messages")
	fl.IntVar(&r.Offset, "offset", 0, "number of messages to skip")
	return cmd
}

func printBrowsed(cmd *cobra.Command, format term.Format, messages []client.BrowsedMessage) error {
	items := make([]any, len(messages))
	for i, m := range messages {
		items[i] = m
	}
	return format.PrintList(cmd, messages, items, func() term.Table { return browsedTable(messages) })
}

func browsedTable(messages []client.BrowsedMessage) term.Table {
	t := term.Table{Header: []string{"CREATED", "QUEUE", "PARTITION", "STATE", "TRANSACTION ID", "PARTITION ID", "DATA"}}
	for _, m := range messages {
		t.Rows = append(t.Rows, []string{m.CreatedAt, m.Queue, m.Partition, m.Status, term.OneLine(client.Deref(m.TransactionID), 40), m.PartitionID, term.OneLine(string(m.Data), 60)})
	}
	return t
}

const messageAddressText = `PARTITION-ID is the partitionId that pop, list and dlq list print.`

func newMessageShowCmd() *cobra.Command {
	var remote target.Flags
	var format term.Format
	cmd := &cobra.Command{
		Use:   "show PARTITION-ID TRANSACTION-ID",
		Short: "Show a message and its state in each group",
		Long: `Show prints the newest message with a transactionId, or its dead letter if the
message is no longer in the log.
` + messageAddressText,
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := client.Open(cmd.Context(), cmd, &remote)
			if err != nil {
				return err
			}
			defer c.Close()
			m, err := c.Message(cmd.Context(), client.MessageAddress{PartitionID: args[0], TransactionID: args[1]})
			if err != nil {
				return err
			}
			return format.Print(cmd, m, func() term.Table { return browsedTable([]client.BrowsedMessage{m}) })
		},
	}
	remote.AddFlags(cmd, queryRetryFor)
	format.AddFlag(cmd)
	return cmd
}

func newMessageRetryCmd() *cobra.Command {
	var remote target.Flags
	var format term.Format
	cmd := &cobra.Command{
		Use:   "retry PARTITION-ID TRANSACTION-ID",
		Short: "Move the newest dead letter of a message back to its queue",
		Long: `Retry replays the newest dead letter of a message, like "regent dlq replay".
` + messageAddressText,
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := client.Open(cmd.Context(), cmd, &remote)
			if err != nil {
				return err
			}
			defer c.Close()
			o, err := c.RetryMessage(cmd.Context(), client.MessageAddress{PartitionID: args[0], TransactionID: args[1]})
			if err != nil {
				return err
			}
			if o.Result == "gone" {
				return term.NothingToDo("message %q has no dead letter in partition %q", args[1], args[0])
			}
			if err := format.Print(cmd, o, func() term.Table { return outcomeTable([]client.ReplayResult{o}) }); err != nil {
				return err
			}
			return (&tally{}).add([]client.ReplayResult{o}).err()
		},
	}
	remote.AddFlags(cmd, queryRetryFor)
	format.AddFlag(cmd)
	return cmd
}

func newMessageDeleteCmd() *cobra.Command {
	var remote target.Flags
	var format term.Format
	var dryRun, yes bool
	cmd := &cobra.Command{
		Use:   "delete PARTITION-ID TRANSACTION-ID",
		Short: "Delete the dead letters of a message",
		Long: `Delete permanently removes a message's dead letters in all groups. It never
removes the message from the log. Requires --yes; --dry-run counts them.
` + messageAddressText,
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := client.Open(cmd.Context(), cmd, &remote)
			if err != nil {
				return err
			}
			defer c.Close()
			return deleteMessage(cmd, c, format, client.MessageAddress{PartitionID: args[0], TransactionID: args[1]}, dryRun, yes)
		},
	}
	remote.AddFlags(cmd, queryRetryFor)
	format.AddFlag(cmd)
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "count the dead letters and change nothing")
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm the deletion")
	return cmd
}

// messageDeletion is the output of message delete.
type messageDeletion struct {
	PartitionID   string `json:"partitionId"`
	TransactionID string `json:"transactionId"`
	DryRun        bool   `json:"dryRun"`
	Deleted       int    `json:"deleted"`
	Matching      int    `json:"matching"`
}

func deleteMessage(cmd *cobra.Command, c client.Client, format term.Format, a client.MessageAddress, dryRun, yes bool) (err error) {
	u := messageDeletion{PartitionID: a.PartitionID, TransactionID: a.TransactionID, DryRun: dryRun}
	verb := "deleted"
	if dryRun || !yes {
		verb = "would delete"
		u.Matching, err = countLetters(cmd, c, a)
	} else {
		u.Deleted, err = c.DeleteMessage(cmd.Context(), a)
		u.Matching = u.Deleted
	}
	output := fmt.Sprintf("%s %s of message %q", verb, term.Count(int64(u.Matching), "dead letter"), a.TransactionID)
	switch {
	case err != nil:
		return err
	case u.Matching == 0:
		return term.NothingToDo("message %q has no dead letter in partition %q", a.TransactionID, a.PartitionID)
	case !dryRun && !yes:
		return fmt.Errorf("%s; use --yes to confirm", output)
	}
	return format.Print(cmd, u, func() term.Table { return term.Lines(output) })
}

// countLetters counts the dead letters of one message.
func countLetters(cmd *cobra.Command, c client.Client, a client.MessageAddress) (n int, err error) {
	letters, err := c.MatchingDeadLetters(cmd.Context(), client.DeadLetterFilter{TransactionID: a.TransactionID})
	for _, l := range letters {
		if l.PartitionID == a.PartitionID && l.TransactionID == a.TransactionID {
			n++
		}
	}
	return n, err
}

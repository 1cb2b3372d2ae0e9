package cli

import (
	"cmp"
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

func newMessageCmd() *cobra.Command {
	return parentCmd("message", "Inspect individual messages",
		newMessageListCmd(), newMessageShowCmd(), newMessageRetryCmd(), newMessageDeleteCmd())
}

const messageAddressText = `PARTITION-ID is the partitionId that pop, list and dlq list print.`

func newMessageShowCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "show PARTITION-ID TRANSACTION-ID",
		Short: "Show a message and its state in each group",
		Long: `Show prints the newest message with a transactionId, or its dead letter if the
message is no longer in the log.
` + messageAddressText,
		Args: cobra.ExactArgs(2),
	}
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		m, err := c.Message(cmd.Context(), client.MessageAddress{PartitionID: args[0], TransactionID: args[1]})
		if err != nil {
			return err
		}
		return format.Print(cmd, m, func() term.Table { return messageDetailTable(m) })
	})
}

func messageDetailTable(m client.BrowsedMessage) term.Table {
	t := withHeaderRows(browsedTable([]client.BrowsedMessage{m}, client.BrowseRequest{}), m.Data, m.Headers)
	var groups []wire.MessageConsumer
	if json.Unmarshal(m.ConsumerGroups, &groups) != nil || len(groups) == 0 {
		return t
	}
	t.Rows = append(t.Rows, []string{""}, []string{"GROUP", "STATE"})
	for _, g := range groups {
		t.Rows = append(t.Rows, []string{g.Group, cmp.Or(g.State, unknown)})
	}
	return t
}

func newMessageRetryCmd() *cobra.Command {
	var recipients client.Recipients
	cmd := &cobra.Command{
		Use:   "retry PARTITION-ID TRANSACTION-ID",
		Short: "Move the newest dead letter of a message back to its queue",
		Long: `Retry redrives the newest dead letter of a message.
Only the group that failed receives it, unless you give --all-groups.
` + messageAddressText,
		Args: cobra.ExactArgs(2),
	}
	addRecipientFlags(cmd, &recipients)
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		o, err := c.RetryMessage(cmd.Context(), client.MessageAddress{PartitionID: args[0], TransactionID: args[1]}, recipients)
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
	})
}

func newMessageDeleteCmd() *cobra.Command {
	var dryRun, yes bool
	cmd := &cobra.Command{
		Use:   "delete PARTITION-ID TRANSACTION-ID",
		Short: "Delete the dead letters of a message",
		Long: `Delete permanently removes a message's dead letters in all groups. It never
removes the message from the log. Requires --yes; --dry-run counts them.
` + messageAddressText,
		Args: cobra.ExactArgs(2),
	}
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "count the dead letters and change nothing")
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm the deletion")
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		return deleteMessage(cmd, c, format, client.MessageAddress{PartitionID: args[0], TransactionID: args[1]}, dryRun, yes)
	})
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

package cli

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
)

func newMessageListCmd() *cobra.Command {
	var remote target.Flags
	var format term.Format
	var r client.BrowseRequest
	var from, to string
	var export *bool
	cmd := &cobra.Command{
		Use:   "list [QUEUE]",
		Short: "List messages with their state, newest first",
		Long: `List shows the messages of the last hour, or since --from, without consuming
them. A message is pending or processing until the slowest group has completed
it, as in "regent queue show". With --group, the state is that of one group. Use
"regent tail" to see messages in log order. Without --partition, it reads only
the 10,000 partitions that were written last. --export has neither limit: it
prints all messages between exactly --from and --to, oldest first.

With --dsn, encrypted payloads are shown as stored, because only a server has
the key.`,
		Example: `  regent message list orders --state pending --from earliest
  regent message list orders --group billing --from '3h ago' --limit 1000 -o ndjson`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if r.Limit < 1 || r.Limit > client.MaxPage || r.Offset < 0 {
				return fmt.Errorf("--limit must be 1 to %d, and --offset must not be negative", client.MaxPage)
			}
			if r.Status != "" && r.Group+r.State != "" {
				return errors.New("--status refers to consumers without a group and cannot be combined with --group or --state")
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
			if *export {
				return printExport(cmd, format, func(after string) (wire.ExportPage, error) {
					return c.ExportMessages(cmd.Context(), r.Queue, r.Partition, r.From, r.To, after)
				})
			}
			return listMessages(cmd, c, format, r)
		},
	}
	remote.AddFlags(cmd, queryRetryFor)
	format.AddFlag(cmd)
	fl := cmd.Flags()
	fl.StringVar(&r.Partition, "partition", "", "filter by partition")
	fl.StringVar(&r.Group, "group", "", "show the state in this group, for the partitions that it reads")
	enumFlag(cmd, &r.State, "state", "", "filter by state", "pending", "processing", "completed", "canceled", "dead_letter")
	enumFlag(cmd, &r.Status, "status", "", "filter by the state for consumers without a group", "pending", "processing", "completed", "dead_letter")
	fl.StringVar(&from, "from", "", `start time, such as 2026-12-01 (UTC), RFC 3339 or "15m ago" (default: an hour ago)`)
	fl.StringVar(&to, "to", "", "end time, rounded up to the end of its minute (default: now)")
	fl.IntVar(&r.Limit, "limit", 100, "maximum number of messages")
	fl.IntVar(&r.Offset, "offset", 0, "number of messages to skip")
	export = addExportFlag(cmd, "limit", "offset", "group", "state", "status")
	return cmd
}

func listMessages(cmd *cobra.Command, c client.Client, format term.Format, r client.BrowseRequest) error {
	r.Preview = format.Resolve(cmd.OutOrStdout(), "json") == "table"
	messages, err := c.Messages(cmd.Context(), r)
	if err == nil && len(messages) == 0 {
		err = missingQueueOrGroup(cmd, c, r)
	}
	if err != nil {
		return err
	}
	if len(messages) < r.Limit && r.Queue != "" && r.Partition == "" && (r.State+r.Status != "" || r.To != nil) {
		warnOfUnreadPartitions(cmd, c, r.Queue)
	}
	err = format.PrintList(cmd, messages, term.Items(messages), func() term.Table {
		t := browsedTable(messages, r)
		addColumn(&t, "HEADERS", func(i int) string { return headersCell(messages[i].Data, messages[i].Headers, 60) })
		return t
	})
	noteFullPage(cmd, len(messages), r.Limit, r.Offset)
	if r.From == nil && len(messages) < r.Limit {
		cmd.PrintErrln("messages of the last hour; --from earliest lists older ones")
	}
	return err
}

// warnOfUnreadPartitions says if a short list may lack messages. It ignores errors, because the list itself has succeeded.
func warnOfUnreadPartitions(cmd *cobra.Command, c client.Client, queue string) {
	const listedPartitions = 10_000
	text, err := c.Queue(cmd.Context(), queue, 1)
	if err != nil {
		return
	}
	if q, _, err := readQueue(text); err == nil && q.PartitionCount > listedPartitions {
		fmt.Fprintln(cmd.ErrOrStderr(), "only the 10,000 partitions that were written last were read; \"regent job list\" reads all")
	}
}

// missingQueueOrGroup returns an error if a list is empty because of a misspelled name.
func missingQueueOrGroup(cmd *cobra.Command, c client.Client, r client.BrowseRequest) error {
	if err := client.MissingQueue(cmd.Context(), c, r.Queue); err != nil || r.Group == "" {
		return err
	}
	entries, err := entriesOf(cmd, c, r.Group, r.Queue)
	if err == nil && len(entries) == 0 {
		return fmt.Errorf("there is no group %q%s", r.Group, onQueue(r.Queue))
	}
	return err
}

// browsedTable names the group if the states are those of one group and not of the whole queue.
func browsedTable(messages []client.BrowsedMessage, r client.BrowseRequest) term.Table {
	var heading, group []string
	byStatus := r.Status != ""
	if byStatus || r.Group != "" {
		heading, group = []string{"GROUP"}, []string{cmp.Or(r.Group, "__QUEUE_MODE__")}
	}
	t := term.Table{Header: slices.Concat([]string{"CREATED", "QUEUE", "PARTITION"}, heading, []string{"STATE", "TRANSACTION ID", "PARTITION ID", "DATA"})}
	for _, m := range messages {
		if byStatus {
			m.State = m.Status
		}
		if m.PayloadPreview != nil {
			m.Data, m.Headers = []byte(cmp.Or(*m.PayloadPreview, "(encrypted)")), nil
		}
		t.Rows = append(t.Rows, slices.Concat([]string{m.CreatedAt, m.Queue, m.Partition}, group,
			[]string{m.State, term.OneLine(client.Deref(m.TransactionID), 40), m.PartitionID, valueCell(m.Data, m.Headers, 60)}))
	}
	return t
}

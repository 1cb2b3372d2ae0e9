package cli

import (
	"context"
	"fmt"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
)

func newDLQCmd() *cobra.Command {
	return parentCmd("dlq", "List, redrive and delete dead letters",
		newDLQListCmd(), newDLQSummaryCmd(), newDLQReplayCmd(), newDLQRedriveCmd(), newDLQDeleteCmd())
}

func newDLQListCmd() *cobra.Command {
	var remote target.Flags
	var format term.Format
	var f letterFlags
	var limit, offset int
	var export *bool
	cmd := &cobra.Command{
		Use:   "list [QUEUE]",
		Short: "List dead letters, newest first",
		Example: `  regent dlq list orders --group billing
  regent dlq list orders --error timeout --export > failed.ndjson`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if limit < 1 || limit > client.MaxPage || offset < 0 {
				return fmt.Errorf("--limit must be 1 to %d, and --offset must not be negative", client.MaxPage)
			}
			if err := f.parseFilter(args, time.Now()); err != nil {
				return err
			}
			c, err := client.Open(cmd.Context(), cmd, &remote)
			if err != nil {
				return err
			}
			defer c.Close()
			if *export {
				return printExport(cmd, format, func(after string) (wire.ExportPage, error) {
					return c.ExportDeadLetters(cmd.Context(), f.filter, after)
				})
			}
			letters, err := c.DeadLetters(cmd.Context(), f.filter, limit, offset, format.Resolve(cmd.OutOrStdout(), "json") == "table")
			if err == nil && len(letters) == 0 {
				err = client.MissingQueue(cmd.Context(), c, f.filter.Queue)
			}
			if err != nil {
				return err
			}
			defer noteFullPage(cmd, len(letters), limit, offset)
			return printLetters(cmd, format, letters)
		},
	}
	remote.AddFlags(cmd, queryRetryFor)
	format.AddFlag(cmd)
	f.addFilterFlags(cmd)
	cmd.Flags().IntVar(&limit, "limit", 100, "maximum number of dead letters")
	cmd.Flags().IntVar(&offset, "offset", 0, "number of dead letters to skip")
	export = addExportFlag(cmd, "limit", "offset")
	return cmd
}

func firstOf(args []string) string {
	if len(args) == 0 {
		return ""
	}
	return args[0]
}

func printLetters(cmd *cobra.Command, format term.Format, letters []client.DeadLetter) error {
	return format.PrintList(cmd, letters, term.Items(letters), func() term.Table {
		t := term.Table{Header: []string{"ID", "FAILED", "QUEUE", "PARTITION", "GROUP", "TRANSACTION ID", "RETRIES", "REASON"}}
		for _, l := range letters {
			t.Rows = append(t.Rows, []string{l.ID, l.FailedAt.Format(client.TimestampLayout), l.Queue, l.Partition, l.ConsumerGroup,
				term.OneLine(wire.FirstID(l.TransactionID, l.Headers), 40), humanize.Comma(int64(l.RetryCount)),
				term.OneLine(client.Deref(l.ErrorMessage), 60)})
		}
		addColumn(&t, "HEADERS", func(i int) string { return headersCell(letters[i].Data, letters[i].Headers, 60) })
		return t
	})
}

func addRecipientFlags(cmd *cobra.Command, r *client.Recipients) {
	cmd.Flags().BoolVar(&r.AllGroups, "all-groups", false, "deliver to every group, including those that have already handled the message")
	cmd.Flags().BoolVar(&r.OnlyGroup, "only-group", false, "deliver only to the group that failed (the default, except in another queue)")
	cmd.MarkFlagsMutuallyExclusive("all-groups", "only-group")
}

func newDLQReplayCmd() *cobra.Command {
	var to client.ReplayOptions
	cmd := &cobra.Command{
		Use:   "replay ID",
		Short: "Redrive one dead letter",
		Long: `This command redrives one dead letter; "regent dlq redrive" does that for many.
It atomically appends the message to its partition, with transactionId
dlq:ID, and deletes the dead letter. Only the group that failed receives the
new message, whose header regent-original-transaction-id has the earlier id.
--to-queue and --to-partition select another destination, which is created if
needed. In another queue, every group receives the message.`,
		Args: cobra.ExactArgs(1),
	}
	cmd.Flags().StringVar(&to.Queue, "to-queue", "", "destination queue (default: the original)")
	addRecipientFlags(cmd, &to.Recipients)
	cmd.Flags().StringVar(&to.Partition, "to-partition", "", "destination partition (default: the original)")
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		o, err := c.Replay(cmd.Context(), args[0], to)
		if err != nil {
			return err
		}
		if o.Result == "gone" {
			return term.NothingToDo("there is no dead letter %q", args[0])
		}
		if err := format.Print(cmd, o, func() term.Table { return outcomeTable([]client.ReplayResult{o}) }); err != nil {
			return err
		}
		return (&tally{}).add([]client.ReplayResult{o}).err()
	})
}

func newDLQDeleteCmd() *cobra.Command {
	var remote target.Flags
	var format term.Format
	var f letterFlags
	var dryRun, yes bool
	cmd := &cobra.Command{
		Use:     "delete [QUEUE]",
		Aliases: []string{"purge"},
		Short:   "Delete matching dead letters",
		Long: `Delete permanently removes the matching dead letters of a queue, or of all queues
with --all. Requires --yes; --dry-run counts them.`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if (len(args) == 0) != f.filter.All {
				return errQueueOrAll
			}
			if err := f.parseFilter(args, time.Now()); err != nil {
				return err
			}
			c, err := client.Open(cmd.Context(), cmd, &remote)
			if err != nil {
				return err
			}
			defer c.Close()
			return deleteLetters(cmd, c, format, f.filter, dryRun, yes)
		},
	}
	remote.AddFlags(cmd, queryRetryFor)
	format.AddFlag(cmd)
	f.addFilterFlags(cmd)
	cmd.Flags().BoolVar(&f.filter.All, "all", false, "include every queue")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "count the dead letters and change nothing")
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm the deletion")
	return cmd
}

// noSuchLetter returns the error for a delete that matched nothing.
func noSuchLetter(ctx context.Context, c client.Client, queue string) error {
	if queue == "" {
		return term.NothingToDo("no dead letter matches the filter")
	}
	if err := client.MissingQueue(ctx, c, queue); err != nil {
		return err
	}
	return term.NothingToDo("queue %q has no such dead letter", queue)
}

// dlqDeletion is the output of dlq delete.
type dlqDeletion struct {
	Queue         string `json:"queue"`
	ConsumerGroup string `json:"consumerGroup,omitempty"`
	DryRun        bool   `json:"dryRun"`
	Deleted       int    `json:"deleted"`
	Matching      int    `json:"matching"`
}

func deleteLetters(cmd *cobra.Command, c client.Client, format term.Format, f client.DeadLetterFilter, dryRun, yes bool) error {
	b := dlqDeletion{Queue: f.Queue, ConsumerGroup: f.Group, DryRun: dryRun}
	scope := "queue " + f.Queue
	if f.All {
		scope = "all queues"
	}
	if !yes || dryRun {
		summary, err := c.DeadLetterSummary(cmd.Context(), f)
		if err != nil {
			return err
		}
		b.Matching = int(summary.Total)
		if b.Matching == 0 {
			return noSuchLetter(cmd.Context(), c, f.Queue)
		}
		if !dryRun {
			return fmt.Errorf("would delete %s of %s; use --yes to confirm", term.Count(int64(b.Matching), "dead letter"), scope)
		}
		return format.Print(cmd, b, func() term.Table {
			return term.Lines(fmt.Sprintf("would delete %s of %s", term.Count(int64(b.Matching), "dead letter"), scope))
		})
	}
	deleted, err := c.DeleteDeadLetters(cmd.Context(), f)
	if err != nil {
		return err
	}
	if deleted == 0 {
		return noSuchLetter(cmd.Context(), c, f.Queue)
	}
	b.Deleted, b.Matching = deleted, deleted
	return format.Print(cmd, b, func() term.Table {
		return term.Lines(fmt.Sprintf("deleted %s of %s", term.Count(int64(deleted), "dead letter"), scope))
	})
}

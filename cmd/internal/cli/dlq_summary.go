package cli

import (
	"fmt"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
)

func newDLQSummaryCmd() *cobra.Command {
	var remote target.Flags
	var format term.Format
	var f letterFlags
	cmd := &cobra.Command{
		Use:   "summary [QUEUE]",
		Short: "Count dead letters by cause",
		Long: `Summary groups the newest 10,000 matching dead letters by signature: the failure
reason with ids, dates and numbers replaced, except for status codes. Pass a
signature to redrive or delete with --signature.`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.parseFilter(args, time.Now()); err != nil {
				return err
			}
			c, err := client.Open(cmd.Context(), cmd, &remote)
			if err != nil {
				return err
			}
			defer c.Close()
			summary, err := c.DeadLetterSummary(cmd.Context(), f.filter)
			if err == nil && summary.Total == 0 {
				err = client.MissingQueue(cmd.Context(), c, f.filter.Queue)
			}
			if err != nil {
				return err
			}
			if summary.Sampled < summary.Total {
				fmt.Fprintf(cmd.ErrOrStderr(), "counted the newest %s of %s\n", humanize.Comma(summary.Sampled), term.Count(summary.Total, "dead letter"))
			}
			var counted int64
			for _, cause := range summary.Causes {
				counted += cause.Count
			}
			if counted < summary.Sampled {
				cmd.PrintErrf("showing the %d most frequent causes, which leave out %s\n", len(summary.Causes), term.Count(summary.Sampled-counted, "dead letter"))
			}
			return format.Print(cmd, summary, func() term.Table { return causeTable(summary.Causes) })
		},
	}
	remote.AddFlags(cmd, queryRetryFor)
	format.AddFlag(cmd)
	f.addFilterFlags(cmd)
	return cmd
}

func causeTable(causes []wire.DeadLetterCause) term.Table {
	t := term.Table{Header: []string{"COUNT", "LAST FAILED", "QUEUES", "SIGNATURE"}}
	for _, c := range causes {
		t.Rows = append(t.Rows, []string{humanize.Comma(c.Count), c.LastFailedAt.Format(client.TimestampLayout),
			strings.Join(c.Queues, ", "), term.OneLine(c.Signature, 120)})
	}
	addColumn(&t, "TASKS", func(i int) string { return term.OneLine(strings.Join(causes[i].Functions, ", "), wholeLine) })
	return t
}

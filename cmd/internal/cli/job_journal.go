package cli

import (
	"cmp"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

// valueWidth limits the values and errors in the tables of entries and children.
const valueWidth = 60

func newJobJournalCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "journal [ID | REFERENCE]",
		Short: "List the steps, waits, signals and spawns of a job",
		Long: `Journal lists the entries of a job with steps, oldest first. A table shortens
values, and the other formats have them in full. It exits with 4 if the job is
unknown.

With --dsn, values stay encrypted, because only a server has the key.`,
		Example: `  regent job journal order-4711`,
		Args:    cobra.MaximumNArgs(1),
	}
	selector := newJobSelector(cmd, readsJob)
	var paging pageFlags
	paging.add(cmd, "entries")
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		var all wire.JournalPage
		err := selector.call(cmd.Context(), c, cmp.Or(args...), func(reference string) (err error) {
			all.Entries, all.Next, err = readPages(paging, func(limit int32, after string) ([]wire.JournalEntry, string, error) {
				page, err := c.Journal(cmd.Context(), reference, limit, after)
				return page.Entries, page.Next, err
			})
			return err
		})
		if err != nil {
			return fmt.Errorf("read the journal: %w", err)
		}
		return printPage(cmd, format, all, all.Entries, all.Next, journalTable)
	})
}

func journalTable(entries []wire.JournalEntry) term.Table {
	table := term.Table{Header: []string{"TIME", "KIND", "NAME", "STATE", "DETAILS"}}
	for _, e := range entries {
		table.Rows = append(table.Rows, []string{e.CreatedAt.UTC().Format(time.RFC3339), e.Kind, term.OneLine(e.Name, wholeLine), e.State, entryDetails(e)})
	}
	return table
}

func entryDetails(e wire.JournalEntry) string {
	switch c := e.Children; {
	case c != nil:
		return fmt.Sprintf("%s of %s: %d completed, %d failed, %d unfinished", term.Count(c.Total, "job"), term.OneLine(c.Task, wholeLine), c.Completed, c.Failed, c.Unfinished)
	case e.Error != nil:
		return textCell(*e.Error, valueWidth)
	case e.State == "waiting" && e.Until != nil:
		return "until " + e.Until.UTC().Format(time.RFC3339)
	case e.EndedAt != nil && (e.Kind == "sleep" || e.Kind == "signal_wait" || e.State == "timed_out"):
		return "waited " + e.EndedAt.Sub(e.CreatedAt).Round(time.Second).String()
	case e.Encrypted:
		return "(encrypted)"
	}
	return textCell(string(e.Value), valueWidth)
}

package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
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
		var job wire.Job
		err := selector.call(cmd.Context(), c, cmp.Or(args...), func(reference string) (err error) {
			all.Entries, all.Next, err = readPages(paging, func(limit int32, after string) ([]wire.JournalEntry, string, error) {
				page, err := c.Journal(cmd.Context(), reference, limit, after)
				return page.Entries, page.Next, err
			})
			if err == nil && slices.ContainsFunc(all.Entries, isOpen) {
				job, err = c.Job(cmd.Context(), client.JobStatus, reference, "")
			}
			return err
		})
		if err != nil {
			return fmt.Errorf("read the journal: %w", err)
		}
		return printPage(cmd, format, all, all.Entries, all.Next, func(entries []wire.JournalEntry) term.Table {
			return journalTable(entries, job.State == "completed" || job.State == "canceled" || job.State == "dead_letter")
		})
	})
}

func isOpen(e wire.JournalEntry) bool { return e.State == "waiting" || e.State == "started" }

func journalTable(entries []wire.JournalEntry, jobHasEnded bool) term.Table {
	table := term.Table{Header: []string{"TIME", "KIND", "NAME", "STATE", "DETAILS"}}
	for _, e := range entries {
		if jobHasEnded && isOpen(e) {
			e.State = "interrupted"
		}
		table.Rows = append(table.Rows, []string{e.CreatedAt.UTC().Format(time.RFC3339), e.Kind, term.OneLine(e.Name, wholeLine), e.State, entryDetails(e)})
	}
	return table
}

func entryDetails(e wire.JournalEntry) string {
	var ended wire.ChildCounts
	switch c := e.Children; {
	case c != nil:
		text := fmt.Sprintf("%s of %s: %d completed, %d failed, %d unfinished", term.Count(c.Total, "job"), term.OneLine(c.Task, wholeLine),
			c.Completed, c.Failed-c.Canceled, c.Unfinished)
		if c.Canceled > 0 {
			text += fmt.Sprintf(", %d canceled", c.Canceled)
		}
		return text
	case e.Kind == "patch" && string(e.Value) == "true":
		return "takes the new branch"
	case e.Kind == "patch":
		return "keeps the old branch"
	case e.Kind == "mailbox_close" && e.State == "completed":
		return "unread values: " + string(e.Value)
	case e.Error != nil:
		return textCell(*e.Error, valueWidth)
	case e.State == "waiting" && e.Until != nil:
		return "until " + e.Until.UTC().Format(time.RFC3339)
	case e.Kind == "child_wait" && e.State == "completed" && json.Unmarshal(e.Value, &ended) == nil:
		return fmt.Sprintf("%d completed, %d failed or canceled", ended.Completed, ended.Failed)
	case e.EndedAt != nil && (e.Kind == "sleep" || e.Kind == "signal_wait" || e.State == "timed_out"):
		return "waited " + e.EndedAt.Sub(e.CreatedAt).Round(time.Second).String()
	case e.Encrypted:
		return "(encrypted)"
	}
	return textCell(string(e.Value), valueWidth)
}

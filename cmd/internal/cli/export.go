package cli

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"regent.local/regent/api/export"
	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

// addExportFlag adds --export to a list. It excludes the flags that select a page, which must already exist.
func addExportFlag(cmd *cobra.Command, excluded ...string) *bool {
	enabled := cmd.Flags().Bool("export", false, "print all matches with their payloads, as NDJSON that regent push loads")
	for _, name := range excluded {
		cmd.MarkFlagsMutuallyExclusive("export", name)
	}
	return enabled
}

// printExport writes the same file as the console's export.
func printExport(cmd *cobra.Command, format term.Format, readPage func(after string) (wire.ExportPage, error)) error {
	if format != "" && format != "ndjson" {
		return fmt.Errorf("--export prints NDJSON, so it cannot be combined with -o %s", format)
	}
	records, err := export.Write(term.DataWriter(cmd.OutOrStdout()), readPage)
	if err != nil {
		return fmt.Errorf("the export is incomplete after %s: %w", term.Count(records, "record"), err)
	}
	cmd.PrintErrln("exported", term.Count(records, "record"))
	return nil
}

// exportJobs fails for a misspelled task, whose empty export would pass for a backup. A name that no queue has can be that of a
// Django task, so only the end of the export tells.
func exportJobs(cmd *cobra.Command, c client.Client, format term.Format, filter wire.JobFilter) error {
	isKnown := filter.Queue != ""
	return printExport(cmd, format, func(after string) (wire.ExportPage, error) {
		page, err := c.ExportJobs(cmd.Context(), filter, after)
		isKnown = isKnown || len(page.Records) > 0
		if err == nil && !isKnown && page.Next == "" && errors.Is(client.MissingQueue(cmd.Context(), c, filter.Task), client.ErrNoQueue) {
			err = fmt.Errorf("no job matches, and no queue has the name %q", filter.Task)
		}
		return page, err
	})
}

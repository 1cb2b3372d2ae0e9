package cli

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

// pageFlags select a part of a list that is read in pages.
type pageFlags struct {
	limit int
	after string
}

func (p *pageFlags) add(cmd *cobra.Command, plural string) {
	cmd.Flags().IntVar(&p.limit, "limit", client.MaxPage, "maximum number of "+plural)
	cmd.Flags().StringVar(&p.after, "after", "", "continue an earlier list")
}

// readPages returns the selected items, and the cursor that continues the list.
func readPages[T any](p pageFlags, read func(limit int32, after string) ([]T, string, error)) (all []T, next string, err error) {
	if p.limit < 1 {
		return nil, "", errors.New("--limit must be at least 1")
	}
	all, next = []T{}, p.after
	for more := true; more; more = next != "" && len(all) < p.limit {
		var page []T
		if page, next, err = read(int32(min(p.limit-len(all), client.MaxPage)), next); err != nil {
			return nil, "", err
		}
		all = append(all, page...)
	}
	return all, next, nil
}

// noteFullPage says how to continue a list that is read by offset, if it has reached its limit.
func noteFullPage(cmd *cobra.Command, listed, limit, offset int) {
	if listed == limit {
		cmd.PrintErrln("there may be more; raise --limit or continue with --offset", offset+listed)
	}
}

// printPage prints a document with a list of items, and says how to continue that list.
func printPage[T any](cmd *cobra.Command, format term.Format, doc any, list []T, next string, asTable func([]T) term.Table) error {
	err := format.PrintList(cmd, doc, term.Items(list), func() term.Table { return asTable(list) })
	if err == nil && next != "" {
		fmt.Fprintln(cmd.ErrOrStderr(), "there may be more; continue with --after", next)
	}
	return err
}

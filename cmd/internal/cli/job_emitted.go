package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

func newJobEmittedCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "emitted [ID | REFERENCE]",
		Short: "Print the values that a job has emitted",
		Long: `Emitted prints the values of a job, one on each line. With --follow, it goes on
until the job has ended, and also says when a step runs again and its earlier
values no longer count. The formats other than table include the cursor of each
item. It exits with 4 if the job is unknown.

With --dsn, encrypted values are left out, because only a server has the key.`,
		Example: `  regent job emitted order-4711 --follow`,
		Args:    cobra.MaximumNArgs(1),
	}
	selector := newJobSelector(cmd, readsJob)
	follow := cmd.Flags().BoolP("follow", "f", false, "keep printing new values until the job has ended")
	after := cmd.Flags().String("after", "", "begin behind the item with this cursor")
	clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		ctx, out := cmd.Context(), emittedPrinter{cmd: cmd, format: format.Resolve(cmd.OutOrStdout(), "ndjson"), all: []wire.EmittedItem{}}
		if *follow && out.format != "table" {
			out.format = "ndjson"
		}
		reference, err := selector.reference(ctx, c, cmp.Or(args...))
		if err != nil {
			return err
		}
		err = readEmitted(ctx, c, client.UpdateRequest{Reference: reference, After: *after}, *follow, out.add)
		if other := selector.djangoReference(); errors.Is(err, errUnknownJob) && other != "" {
			err = readEmitted(ctx, c, client.UpdateRequest{Reference: other, After: *after}, *follow, out.add)
		}
		switch {
		case *follow && ctx.Err() != nil:
			return nil
		case err != nil:
			return fmt.Errorf("read the emitted values: %w", err)
		}
		return out.finish()
	})
	cmd.Flags().Lookup("output").Usage = "table, json, ndjson or yaml (default: table on a terminal, ndjson in a pipe)"
	return cmd
}

// readEmitted passes on each page of items, until none is stored or with follow until the job has ended.
func readEmitted(ctx context.Context, c client.Client, request client.UpdateRequest, follow bool, add func([]wire.EmittedItem) error) error {
	for {
		update, err := c.Emitted(ctx, request)
		if err != nil {
			return err
		}
		page := update.Emitted
		if page.State == "unknown" {
			return errUnknownJob
		}
		if err := add(page.Items); err != nil || page.Ended || !follow && !page.More {
			return err
		}
		if update.Job != nil { // a reference with only an id may come to name another job
			request.Reference = update.Job.Reference
		}
		request.Version, request.After, request.Wait = update.Version, page.Cursor, !page.More
	}
}

// emittedPrinter prints items as they arrive, unless its format is one document.
type emittedPrinter struct {
	cmd    *cobra.Command
	format term.Format
	all    []wire.EmittedItem
}

func (p *emittedPrinter) isOneDocument() bool { return p.format == "json" || p.format == "yaml" }

func (p *emittedPrinter) add(items []wire.EmittedItem) error {
	if p.isOneDocument() || len(items) == 0 {
		p.all = append(p.all, items...)
		return nil
	}
	return p.format.PrintList(p.cmd, nil, term.Items(items), func() term.Table {
		lines := make([]string, len(items))
		for i, item := range items {
			lines[i] = term.OneLine(item.Line(), wholeLine)
		}
		return term.Lines(lines...)
	})
}

func (p *emittedPrinter) finish() error {
	if !p.isOneDocument() {
		return nil
	}
	return p.format.Print(p.cmd, map[string]any{"items": p.all}, nil)
}

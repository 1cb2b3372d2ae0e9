package cli

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/input"
)

func newStreamCmd() *cobra.Command {
	return parentCmd("stream", "Inspect the state of stream queries", newStreamPartitionsCmd())
}

type streamPartitionsFlags struct {
	remote      target.Flags
	format      term.Format
	ripe, after string
	limit       int
}

func newStreamPartitionsCmd() *cobra.Command {
	var f streamPartitionsFlags
	cmd := &cobra.Command{
		Use:   "partitions QUERY",
		Short: "List the partitions in which a stream query has state",
		Long: `Partitions lists source partitions by id, with the number of their keys.

--ripe-at-or-before considers only values whose member windowEnd is a number no
greater than the given one. A time, such as now, stands for its Unix milliseconds.`,
		Example: `  regent stream partitions revenue --ripe-at-or-before now`,
		Args:    cobra.ExactArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return f.run(cmd, args[0]) },
	}
	f.remote.AddFlags(cmd, queryRetryFor)
	f.format.AddFlag(cmd)
	cmd.Flags().StringVar(&f.ripe, "ripe-at-or-before", "", "only windows that end at or before this number or time")
	cmd.Flags().StringVar(&f.after, "after", "", "start after this partition id")
	cmd.Flags().IntVar(&f.limit, "limit", 100, "maximum number of partitions")
	return cmd
}

func (f *streamPartitionsFlags) run(cmd *cobra.Command, query string) error {
	request, err := f.request(query)
	if err != nil {
		return err
	}
	c, err := client.Open(cmd.Context(), cmd, &f.remote)
	if err != nil {
		return err
	}
	defer c.Close()
	partitions, err := f.list(cmd.Context(), c, request)
	if err != nil {
		return err
	}
	if len(partitions) > f.limit {
		partitions = partitions[:f.limit]
		cmd.PrintErrf("more partitions follow; raise --limit or continue with --after %s\n", partitions[f.limit-1].PartitionID)
	}
	table := term.Table{Header: []string{"ID", "QUEUE", "PARTITION", "KEYS"}}
	for _, p := range partitions {
		table.Rows = append(table.Rows, []string{p.PartitionID, p.Queue, p.Partition, humanize.Comma(p.StateKeys)})
	}
	return f.format.PrintList(cmd, partitions, term.Items(partitions), func() term.Table { return table })
}

func (f *streamPartitionsFlags) request(query string) (r client.StreamPartitionsRequest, err error) {
	if r.Query = query; f.limit < 1 {
		return r, errors.New("--limit must be at least 1")
	}
	if f.after != "" {
		after, err := uuid.Parse(f.after)
		if err != nil {
			return r, fmt.Errorf("--after %q is not a partition id", f.after)
		}
		r.After = &after
	}
	if number, err := input.Int(f.ripe); err == nil {
		r.RipeAtOrBefore = &number
	} else if at, err := timeOf("ripe-at-or-before", f.ripe, time.Now()); err != nil {
		return r, err
	} else if at != nil {
		r.RipeAtOrBefore = new(at.UnixMilli())
	}
	return r, nil
}

// list returns one partition more than the limit if the list is incomplete.
func (f *streamPartitionsFlags) list(ctx context.Context, c client.Client, r client.StreamPartitionsRequest) ([]wire.StreamPartition, error) {
	partitions := []wire.StreamPartition{}
	for {
		r.Limit = min(f.limit-len(partitions), client.MaxPage-1) + 1
		page, err := c.StreamPartitions(ctx, r)
		if partitions = append(partitions, page...); err != nil || len(page) < r.Limit || len(partitions) > f.limit {
			return partitions, err
		}
		last, err := uuid.Parse(page[len(page)-1].PartitionID)
		if err != nil {
			return nil, fmt.Errorf("the server returned an invalid partition id: %w", err)
		}
		r.After = &last
	}
}

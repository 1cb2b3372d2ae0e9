package cli

import (
	"context"
	"errors"
	"fmt"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
)

func newKVListCmd() *cobra.Command {
	var remote target.Flags
	var format term.Format
	var request wire.KVListRequest
	var limit int
	cmd := &cobra.Command{
		Use:   "list NAMESPACE",
		Short: "List the keys of a namespace",
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if limit < 1 {
				return errors.New("--limit must be at least 1")
			}
			c, err := client.Open(cmd.Context(), cmd, &remote)
			if err != nil {
				return err
			}
			defer c.Close()
			request.Namespace = args[0]
			page, err := listKV(cmd.Context(), c, request, limit)
			if err != nil {
				return err
			}
			table := term.Table{Header: []string{"KEY", "VERSION", "EXPIRES", "VALUE"}}
			for _, row := range page.Rows {
				table.Rows = append(table.Rows, []string{row.Key, fmt.Sprint(row.Version), kvExpiry(row.ExpiresAt), term.OneLine(string(row.Value), 60)})
			}
			err = format.PrintList(cmd, page, term.Items(page.Rows), func() term.Table { return table })
			if page.NextAfter != nil {
				fmt.Fprintf(cmd.ErrOrStderr(), "regent: there are more keys; raise --limit or continue with --after %q\n", *page.NextAfter)
			}
			return err
		},
	}
	remote.AddFlags(cmd, queryRetryFor)
	format.AddFlag(cmd)
	cmd.Flags().StringVar(&request.Prefix, "prefix", "", "only keys that begin with this text")
	cmd.Flags().StringVar(&request.After, "after", "", "only keys after this one, in byte order")
	cmd.Flags().BoolVar(&request.KeysOnly, "keys-only", false, "omit the values")
	cmd.Flags().IntVar(&limit, "limit", 100, "maximum number of keys")
	return cmd
}

// listKV joins pages until it has limit keys or there are no more.
func listKV(ctx context.Context, c client.Client, request wire.KVListRequest, limit int) (wire.KVPage, error) {
	all := wire.KVPage{Rows: []wire.KVEntry{}, NextAfter: &request.After}
	for all.NextAfter != nil && len(all.Rows) < limit {
		request.After, request.Limit = *all.NextAfter, new(int32(min(limit-len(all.Rows), 1000)))
		page, err := c.ListKV(ctx, request)
		if err != nil {
			return all, err
		}
		page.Rows, page.Bytes = append(all.Rows, page.Rows...), all.Bytes+page.Bytes
		all = page
	}
	return all, nil
}

func newKVNamespacesCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "namespaces",
		Short: "List the namespaces and count their keys",
		Args:  cobra.NoArgs,
	}
	return clientCmd(cmd, func(c client.Client, format term.Format, _ []string) error {
		list, err := c.KVNamespaces(cmd.Context())
		if err != nil {
			return err
		}
		table := term.Table{Header: []string{"NAMESPACE", "KEYS"}}
		for _, n := range list.Namespaces {
			table.Rows = append(table.Rows, []string{n.Namespace, humanize.Comma(n.Keys)})
		}
		return format.PrintList(cmd, list, term.Items(list.Namespaces), func() term.Table { return table })
	})
}

package cli

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

func newJobChildrenCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "children [ID | REFERENCE] NAME",
		Short: "List the children that a job has spawned",
		Long: `Children lists the jobs of the spawn NAME in the order of enqueueing, each with
its output or error. "regent job journal" shows the names of a job's spawns. It
exits with 4 if the job or the spawn is unknown.

With --dsn, outputs stay encrypted, because only a server has the key.`,
		Example: `  regent job children order-4711 pack --failed`,
		Args:    cobra.RangeArgs(1, 2),
	}
	selector := newJobSelector(cmd, readsJob)
	onlyFailed := cmd.Flags().Bool("failed", false, "only dead letters, and children that were canceled, have expired or have been deleted")
	var paging pageFlags
	paging.add(cmd, "children")
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		job, args := selector.split(args)
		if len(args) != 1 {
			return errors.New("give the job and the NAME of one of its spawns, which regent job journal lists")
		}
		var all wire.ChildPage
		err := selector.call(cmd.Context(), c, job, func(reference string) (err error) {
			all.Children, all.Next, err = readPages(paging, func(limit int32, after string) ([]wire.Child, string, error) {
				page, err := c.Children(cmd.Context(), client.ChildrenRequest{Reference: reference, Name: args[0], OnlyFailed: *onlyFailed, Limit: limit, After: after})
				return page.Children, page.Next, err
			})
			return err
		})
		if err != nil {
			return fmt.Errorf("list children: %w", err)
		}
		return printPage(cmd, format, all, all.Children, all.Next, childrenTable)
	})
}

// childrenTable has the references last, because they are long and must stay whole.
func childrenTable(children []wire.Child) term.Table {
	table := term.Table{Header: []string{"INDEX", "STATE", "OUTPUT OR ERROR", "REFERENCE"}}
	for _, child := range children {
		result := cmp.Or(client.Deref(child.Error), string(child.Output))
		if child.OutputLost {
			result = "output lost: " + client.Deref(child.Error)
		} else if child.Encrypted && child.Error == nil {
			result = "(encrypted)"
		}
		table.Rows = append(table.Rows, []string{fmt.Sprint(child.Index), child.State, textCell(result, valueWidth), child.Reference})
	}
	return table
}

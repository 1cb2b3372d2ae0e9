package cli

import (
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
)

// clientCmd adds the connection and output flags to cmd, and makes it call run with an open client.
func clientCmd(cmd *cobra.Command, run func(c client.Client, format term.Format, args []string) error) *cobra.Command {
	var remote target.Flags
	var format term.Format
	remote.AddFlags(cmd, queryRetryFor)
	format.AddFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		c, err := client.Open(cmd.Context(), cmd, &remote)
		if err != nil {
			return err
		}
		defer c.Close()
		return run(c, format, args)
	}
	return cmd
}

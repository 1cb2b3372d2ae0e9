package cli

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

func newJobSignalCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "signal [ID | REFERENCE] NAME [VALUE]",
		Short: "Send a signal to a job with steps",
		Long: `Signal stores a signal, which ends the job's present or future wait for NAME.
VALUE is JSON. Without it, or with -, the command reads standard input; if that
is a terminal or an empty pipe, the default is null. The job keeps the first
signal of each name, and later ones are duplicates. It exits with 4 if the job is
unknown, and with 1 if it is completed or canceled.

With --dsn, a job of an encrypted queue accepts only null.`,
		Example: `  regent job signal order-4711 approved '{"by": "ada"}'`,
		Args:    cobra.RangeArgs(1, 3),
	}
	selector := newJobSelector(cmd, changesJob)
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		job, args := selector.split(args)
		if len(args) < 1 || len(args) > 2 {
			return errors.New("give the job, the NAME of the signal, and at most one VALUE")
		}
		value, err := readValue(cmd, "VALUE", args[1:])
		if err != nil {
			return err
		}
		var sent wire.SignalResponse
		err = selector.call(cmd.Context(), c, job, func(reference string) (err error) {
			sent, err = c.Signal(cmd.Context(), reference, args[0], orNull(value))
			return err
		})
		if err != nil {
			return fmt.Errorf("send signal %q: %w", args[0], err)
		}
		return format.Print(cmd, sent, func() term.Table {
			if sent.Duplicate {
				return term.Lines("duplicate; the job keeps its earlier signal with this name")
			}
			return term.Lines("sent")
		})
	})
}

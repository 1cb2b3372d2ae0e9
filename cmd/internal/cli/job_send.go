package cli

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

func newJobSendCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "send [ID | REFERENCE] [VALUE]",
		Short: "Send a value to the mailbox of a job",
		Long: `Send adds a value to the mailbox of a job, which receives each value once, in
order. VALUE is JSON. Without it, or with -, the command reads standard input.
It exits with 4 if the job is unknown. It exits with 1 if the task has no
mailbox, or if the job has closed it, has ended or is being canceled.

With --dsn, a job of an encrypted queue accepts only null.`,
		Example: `  regent job send chat-17 '"and in French?"'`,
		Args:    cobra.MaximumNArgs(2),
	}
	selector := newJobSelector(cmd, changesJob)
	id := cmd.Flags().String("value-id", "", "identifies the value; the job keeps the first one with each id")
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		job, args := selector.split(args)
		if len(args) > 1 {
			return errors.New("give the job and at most one VALUE")
		}
		value, err := readValue(cmd, "VALUE", args)
		if err != nil {
			return err
		}
		if len(value) == 0 {
			return errors.New("give VALUE as an argument or on standard input")
		}
		var sent wire.SendResponse
		valueID := cmp.Or(*id, uuid.NewString()) // so that a repeated request is stored once
		err = selector.call(cmd.Context(), c, job, func(reference string) (err error) {
			sent, err = c.SendValue(cmd.Context(), reference, valueID, value)
			return err
		})
		if err != nil {
			return fmt.Errorf("send a value: %w", err)
		}
		sent.Duplicate = sent.Duplicate && *id != ""
		return format.Print(cmd, sent, func() term.Table {
			if sent.Duplicate {
				return term.Lines("duplicate; the job keeps its earlier value with this id")
			}
			return term.Lines("sent")
		})
	})
}

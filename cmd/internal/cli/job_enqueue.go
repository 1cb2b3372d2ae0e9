package cli

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

func newJobEnqueueCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "enqueue TASK [PAYLOAD]",
		Short: "Enqueue a job of a task",
		Long: `Enqueue stores a job with the uniqueness, priority and expiry of its task. PAYLOAD
is JSON. Without it, or with -, the command reads standard input; if that is a
terminal or an empty pipe, the default is null. For a Python task, PAYLOAD is the
first argument, or an object of the arguments by name. If the task's code computes
a key from the payload, give that key with --partition or --unique-key.`,
		Example: `  regent job enqueue receipts '{"order": 18}'
  regent job enqueue receipts < order.json
  regent job enqueue reindex '{"page": 7}' --partition 7 --in 30s --debounce page-7`,
		Args: cobra.RangeArgs(1, 2),
	}
	var job wire.NewJob
	var headers wire.Headers
	var delay, expires time.Duration
	fl := cmd.Flags()
	text := func(into **string, name, usage string) {
		fl.Func(name, usage, func(value string) error {
			if value == "" {
				return errors.New("is empty; give a value or omit it")
			}
			*into = &value
			return nil
		})
	}
	text(&job.TransactionID, "id", "`id` under which the job is stored only once")
	text(&job.Partition, "partition", "`key` of a task with order_by, one_run_per or partition_by")
	text(&job.UniqueKey, "unique-key", "`key` that only one unfinished job can have")
	text(&job.DebounceKey, "debounce", "replace the scheduled job with this `key`; needs --in or --at")
	fl.Var((*term.DurationFlag)(&delay), "in", "delay, such as 90s, 2h or 7d")
	at := fl.String("at", "", "time, such as 2027-02-01 (UTC) or RFC 3339")
	fl.Var((*term.DurationFlag)(&expires), "expires", "start no attempt later than this time after the job is due")
	addHeaderFlags(cmd, &headers)
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) (err error) {
		if fl.Changed("in") && fl.Changed("at") {
			return errors.New("--in cannot be combined with --at")
		}
		if job.DeliverAt, err = timeOf("at", *at, time.Now()); err != nil {
			return err
		}
		if fl.Changed("in") {
			job.DelayMs = new(delay.Milliseconds())
		}
		if fl.Changed("expires") {
			job.ExpiresMs = new(expires.Milliseconds())
		}
		payload, err := readValue(cmd, "PAYLOAD", args[1:])
		if err != nil {
			return err
		}
		job.Payload, job.Headers = orNull(payload), wire.WithInferredArguments(headers, payload)
		stored, err := c.Enqueue(cmd.Context(), args[0], job)
		if err != nil {
			return fmt.Errorf("enqueue task %q: %w", args[0], err)
		}
		if stored.Canceling {
			return term.NothingToDo("the job with its id has been canceled; give it another id or a time")
		}
		return format.Print(cmd, stored, func() term.Table {
			if stored.Duplicate {
				return term.Lines("repeats or replaces an earlier job; reference " + stored.Reference)
			}
			return term.Lines("enqueued; reference " + stored.Reference)
		})
	})
}

package cli

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
)

// redriveStep is the number of dead letters moved between rate checks.
const redriveStep = 100

type redriveFlags struct {
	target target.Flags
	format term.Format
	letterFlags
	recipients    client.Recipients
	dryRun, yes   bool
	includeCaught bool
	rate, step    int
	began         time.Time // end of the first step
}

func newDLQRedriveCmd() *cobra.Command {
	var f redriveFlags
	cmd := &cobra.Command{
		Use:   "redrive [QUEUE]",
		Short: "Move many dead letters back to their queues",
		Long: `Redrive moves the matching dead letters of a queue, or of all queues with
--all, oldest first, each to the end of its original partition. It moves only
messages that failed before it started. Only the group that failed receives each
one, unless you give --all-groups.

It prints one result per dead letter: moved, gone (already moved or deleted), or
failed, duplicate, caught or busy, in which case the dead letter is kept. One whose
unique key an unfinished job holds is a duplicate, and a child job whose parent has
continued without it is caught. Progress is written to standard error. After an
interruption, run it again to move the rest.

A job with steps that would fail again is kept as failed. To rewind it, or to select
dead letters by task or payload, use regent job redrive.

Requires --yes. Exits with code 1 if any dead letter was kept and 4 if none
matched.

--dry-run lists what would be moved, but cannot predict duplicates. With --url
it also cannot detect caught children, jobs that need a rewind, lost or damaged
payloads, a missing encryption key or a group that cannot receive the message, and
reports them as movable. With --dsn, plaintext for an encrypted queue is reported
as failed, because only a server can encrypt it.`,
		Example: `  regent dlq redrive orders --group billing --error 'timeout' --dry-run
  regent dlq redrive orders --group billing --error 'timeout' --rate 50 --yes
  regent dlq redrive --all --since '2h ago' --yes -o ndjson`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return runRedrive(cmd, &f, args) },
	}
	f.target.AddFlags(cmd, tailRetryFor)
	f.format.AddFlag(cmd)
	fl := cmd.Flags()
	fl.BoolVar(&f.filter.All, "all", false, "include every queue")
	f.addFilterFlags(cmd)
	fl.IntVar(&f.rate, "rate", 0, "maximum dead letters per second (0: unlimited)")
	addRecipientFlags(cmd, &f.recipients)
	fl.BoolVar(&f.includeCaught, "include-caught", false, includeCaughtUsage)
	fl.BoolVar(&f.dryRun, "dry-run", false, "show what would be moved and change nothing")
	fl.BoolVar(&f.yes, "yes", false, "confirm the redrive")
	return cmd
}

// prepare validates the flags and builds the filter.
func (f *redriveFlags) prepare(args []string, now time.Time) error {
	f.step = redriveStep
	switch {
	case (firstOf(args) == "") != f.filter.All:
		return errQueueOrAll
	case f.rate < 0:
		return errors.New("--rate must not be negative")
	case f.rate > 0:
		f.step = min(f.step, max(1, f.rate/4))
	}
	f.until = cmp.Or(f.until, "now")
	return f.parseFilter(args, now)
}

func runRedrive(cmd *cobra.Command, f *redriveFlags, args []string) error {
	if err := f.prepare(args, time.Now()); err != nil {
		return err
	}
	c, err := client.Open(cmd.Context(), cmd, &f.target)
	if err != nil {
		return err
	}
	defer c.Close()
	lines := f.format.Resolve(cmd.OutOrStdout(), "json") == "ndjson"
	var sum tally
	var all []client.ReplayResult
	options := client.RedriveOptions{Step: f.step, IncludeCaught: f.includeCaught, Recipients: f.recipients}
	redrive := c.Redrive
	if f.dryRun || !f.yes {
		redrive = c.PreviewRedrive
	}
	err = redrive(cmd.Context(), f.filter, options, func(done []client.ReplayResult, of int) error {
		sum.add(done).of = of
		term.Progress(cmd.Context(), "%s", sum.soFar())
		switch {
		case !f.dryRun && !f.yes:
			return nil
		case lines:
			for _, o := range done {
				if err := term.WriteJSON(cmd.OutOrStdout(), o, ""); err != nil {
					return err
				}
			}
		default:
			all = append(all, done...)
		}
		return f.pace(cmd, sum.total)
	})
	if !lines && (f.dryRun || f.yes) && sum.total > 0 {
		err = errors.Join(err, f.format.Print(cmd, all, func() term.Table { return outcomeTable(all) }))
	}
	if sum.total > 0 {
		fmt.Fprintln(cmd.ErrOrStderr(), sum.String())
	}
	switch {
	case term.Interrupted(cmd.Context(), err):
		return errors.New("redrive stopped: interrupted; run the command again to continue")
	case err != nil:
		return err
	case sum.total == 0:
		if err := client.MissingQueue(cmd.Context(), c, f.filter.Queue); err != nil {
			return err
		}
		if cmd.Flags().Changed("error") {
			printNotes(cmd, []string{"--error is case-sensitive."})
		}
		return term.NothingToDo("no dead letter matches the filter")
	case !f.dryRun && !f.yes:
		return errors.New("nothing was moved; use --yes to confirm")
	}
	return sum.err()
}

func (t *tally) soFar() string {
	if t.of > 0 {
		return fmt.Sprintf("%s so far, of %s", t, humanize.Comma(int64(t.of)))
	}
	return fmt.Sprintf("%s so far", t)
}

// pace sleeps to enforce --rate. The time spent listing dead letters does not count.
func (f *redriveFlags) pace(cmd *cobra.Command, done int) error {
	if f.rate == 0 || f.dryRun {
		return nil
	}
	if f.began.IsZero() {
		f.began = time.Now()
	}
	due := f.began.Add(time.Duration(done) * time.Second / time.Duration(f.rate))
	if wait := time.Until(due); wait > 0 {
		return client.Sleep(cmd.Context(), wait)
	}
	return nil
}

// tally counts results.
type tally struct {
	total  int
	of     int // expected total; 0 if unknown
	counts map[string]int
	reason string
}

// results returns the result names in display order.
func results() []string {
	return []string{"moved", "movable", "gone", "duplicate", "failed", "caught", "busy"}
}

func (t *tally) add(done []client.ReplayResult) *tally {
	if t.counts == nil {
		t.counts = map[string]int{}
	}
	for _, o := range done {
		t.total++
		t.counts[o.Result]++
		if t.reason == "" {
			t.reason = o.Error
		}
	}
	return t
}

func (t *tally) String() string {
	var parts []string
	for _, r := range results() {
		if n := t.counts[r]; n > 0 {
			parts = append(parts, humanize.Comma(int64(n))+" "+r)
		}
	}
	return strings.Join(parts, ", ")
}

// err fails when any dead letter was kept.
func (t *tally) err() error {
	kept := t.counts["duplicate"] + t.counts["failed"] + t.counts["caught"] + t.counts["busy"]
	if kept == 0 {
		return nil
	}
	return term.WithCode(term.ExitUser, fmt.Errorf("%d of %s kept: %s", kept, term.Count(int64(t.total), "dead letter"), t.reason))
}

func outcomeTable(done []client.ReplayResult) term.Table {
	t := term.Table{Header: []string{"RESULT", "FAILED", "QUEUE", "PARTITION", "GROUP", "TRANSACTION ID", "OFFSET", "REASON"}}
	for _, o := range done {
		failed := "-"
		if !o.FailedAt.IsZero() {
			failed = o.FailedAt.Format(client.TimestampLayout)
		}
		t.Rows = append(t.Rows, []string{o.Result, failed, cmp.Or(o.Queue, "-"), cmp.Or(o.Partition, "-"), cmp.Or(o.ConsumerGroup, "-"),
			cmp.Or(term.OneLine(o.TransactionID, 40), "-"), number(o.Offset), term.OneLine(o.Error, 80)})
	}
	return t
}

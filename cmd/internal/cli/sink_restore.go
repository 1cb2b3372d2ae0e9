package cli

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/dberr"
	"regent.local/regent/workers/s3sink"
)

// restoreRetryFor is how long a restore waits for an unavailable database.
const restoreRetryFor = 30 * time.Second

type restoreFlags struct {
	archiveFlags
	dsn, partition string
	options        s3sink.RestoreOptions
}

func newSinkRestoreCmd() *cobra.Command {
	var f restoreFlags
	cmd := &cobra.Command{
		Use:   "restore QUEUE --to TARGET",
		Short: "Push archived messages into a queue",
		Long: `Restore pushes the archived messages of QUEUE into TARGET, in their order within
each partition. Payloads, headers, keys, transaction ids, trace ids and producers
are kept; offsets, message ids and times are new. It connects to the database.

Repeat an interrupted command to continue it: no message is stored twice. This
requires the same range, so --since and --until must be absolute times. To
store the range again, as after retention has deleted it, use --restart.

` + archiveHelp,
		Example: `  regent sink restore orders --to orders-may --since 2026-05-01 --until 2026-06-01`,
		Args:    cobra.ExactArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return f.run(cmd, args[0]) },
	}
	f.addFlags(cmd)
	dsnFlag(cmd, &f.dsn)
	cmd.Flags().StringVar(&f.options.To, "to", "", "queue to push to; it is created if necessary")
	cmd.Flags().StringVar(&f.partition, "partition", "", "only this partition")
	cmd.Flags().BoolVar(&f.options.Append, "append", false, "allow a target that already has other messages")
	cmd.Flags().BoolVar(&f.options.Restart, "restart", false, "store the whole range again, whatever earlier runs have stored")
	cmd.Flags().BoolVar(&f.options.AllowGaps, "allow-gaps", false, "skip missing, damaged, unavailable and lost parts instead of exiting with 5")
	cmd.Flags().BoolVar(&f.options.DryRun, "dry-run", false, "check and count the messages, and change nothing")
	if err := cmd.MarkFlagRequired("to"); err != nil {
		panic(err)
	}
	return cmd
}

func (f *restoreFlags) run(cmd *cobra.Command, queue string) error {
	if err := errors.Join(requireAbsolute("since", f.since), requireAbsolute("until", f.until)); err != nil {
		return err
	}
	dsn, err := target.ResolveDatabase(cmd, f.dsn)
	if err != nil {
		return err
	}
	c, err := client.OpenSQL(cmd.Context(), dsn, client.NewRetrier(restoreRetryFor, cmd))
	if err != nil {
		return err
	}
	defer c.Close()
	var result s3sink.Restoration
	err = f.with(cmd, func(archive *s3sink.Archive, filter s3sink.Filter) (err error) {
		filter.Partition = client.Optional(f.partition)
		f.options.Queue, f.options.Filter = queue, filter
		result, err = archive.Restore(cmd.Context(), c, f.options)
		return err
	})
	switch {
	case errors.Is(err, s3sink.ErrIncomplete):
		err = term.WithCode(term.ExitCheck, fmt.Errorf("%w; --allow-gaps restores what is intact", err))
	case err != nil:
		return f.explain(err, result)
	case result.Restored == 0 && result.Emptied:
		err = term.NothingToDo("an earlier run restored this range, but %s no longer has the messages; --restart stores them again", result.To)
	case result.Restored == 0 && !result.Resumed:
		err = term.NothingToDo("no archived message matches")
	case result.Resumed:
		fmt.Fprintln(cmd.ErrOrStderr(), "regent: the messages of the earlier run were skipped, even if they have been deleted since; --restart stores them again")
	}
	return errors.Join(f.format.Print(cmd, result, func() term.Table { return restoreSummary(result, f.options.Filter.Until) }), err)
}

// explain adds to the error of a restore how to go on.
func (f *restoreFlags) explain(err error, result s3sink.Restoration) error {
	notEmpty, repeat := dberr.From(err).Field == "p_append", "repeat the command"
	if f.options.Restart {
		repeat += " without --restart"
	}
	switch {
	case notEmpty && f.options.Restart:
		return fmt.Errorf("%w; %s to continue the restore that filled it, or store the range again with --append", err, repeat)
	case notEmpty:
		return fmt.Errorf("%w; repeat the range of the restore that filled it, or add to it with --append", err)
	case result.Restored > 0 && !result.DryRun && !errors.Is(err, s3sink.ErrTargetChanged):
		return fmt.Errorf("stopped after %s; %s to continue: %w", term.Count(result.Restored, "message"), repeat, err)
	}
	return err
}

// requireAbsolute rejects a time such as "1h ago", with which a repeated command would start a new restore.
func requireAbsolute(flag, text string) error {
	now := time.Now().UTC()
	at, err := timeOf(flag, text, now)
	if at == nil || err != nil {
		return err
	}
	if later, _ := timeOf(flag, text, now.Add(time.Hour)); !later.Equal(*at) {
		return fmt.Errorf("--%s must be an absolute time, so that the restore can be repeated: use --%[1]s %s", flag, formatTime(at))
	}
	return nil
}

func restoreSummary(r s3sink.Restoration, until *time.Time) term.Table {
	verb := "restored"
	if r.DryRun {
		verb = "would restore"
	}
	line := fmt.Sprintf("%s %s of %s to %s", verb, term.Count(r.Restored, "message"), r.Queue, r.To)
	if r.Resumed && !r.Emptied {
		line += ", in addition to those of an earlier run"
	}
	lines := append(archiveProblemLines(r.Problems), line)
	if r.End != nil && (until == nil || until.After(*r.End)) {
		lines = append(lines, "messages stored from "+r.End.Format(time.RFC3339Nano)+" on are not included")
	}
	return term.Lines(lines...)
}

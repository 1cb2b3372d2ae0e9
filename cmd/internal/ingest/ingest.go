// Package ingest implements regent push: a resumable bulk load that preserves the
// order of each partition and uses bounded memory.
package ingest

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
)

const (
	// DefaultRetryFor is the default of --retry-for.
	DefaultRetryFor = time.Minute
	saveEvery       = 250 * time.Millisecond
	// defaultDedup is the dedup window of a queue that a push creates.
	defaultDedup = time.Hour
)

// Options holds the flags of regent push.
type Options struct {
	Target                         target.Flags
	Format                         term.Format
	Partition, PartitionKey, IDKey string
	Key                            string
	Batch, Concurrency             int
	BatchBytes                     term.SizeFlag
	Restart, SkipBad, Yes          bool
}

// pushRun is one run of the command.
type pushRun struct {
	cmd    *cobra.Command
	flags  *Options
	client client.Client
	queue  string
	name   string // of the input, for messages
	// file is nil for standard input; path is that of the progress file.
	file  *os.File
	path  string
	state progress // as last saved
	begin Line     // the last line that an earlier run has acknowledged
	askID bool     // the queue's ID has not been requested yet
	push  pusher
}

// Run pushes file, or standard input for "-", to queue and prints a Report.
func Run(cmd *cobra.Command, f *Options, queue, file string) error {
	if f.Batch < 1 || f.Concurrency < 1 {
		return errors.New("--batch and --concurrency must be at least 1")
	}
	if f.BatchBytes < 1 || f.BatchBytes > maxBatchBytes {
		return fmt.Errorf("--batch-bytes must be between 1 and %s", term.FormatSize(maxBatchBytes))
	}
	r := &pushRun{cmd: cmd, flags: f, queue: queue, name: file}
	if err := r.makePusher(); err != nil {
		return err
	}
	c, err := client.Open(cmd.Context(), cmd, &f.Target)
	if err != nil {
		return err
	}
	defer c.Close()
	r.client, r.push.client = c, c
	source, err := r.openInput(file)
	if err != nil {
		return err
	}
	if r.file != nil {
		defer r.file.Close()
	}
	return r.execute(source)
}

func (r *pushRun) makePusher() error {
	f := r.flags
	partitionKey, err := parsePath("partition-key", f.PartitionKey)
	if err != nil {
		return err
	}
	idKey, err := parsePath("id-key", f.IDKey)
	if err != nil {
		return err
	}
	key, err := parsePath("key", f.Key)
	if err != nil {
		return err
	}
	if err := checkPartition(f.Partition); err != nil {
		return fmt.Errorf("--partition: %w", err)
	}
	r.state = progress{Queue: r.queue, Partition: f.Partition, PartitionKey: f.PartitionKey, IDKey: f.IDKey, Key: f.Key}
	r.push = pusher{
		batch: f.Batch, batchBytes: int64(f.BatchBytes), concurrency: f.Concurrency, skipBad: f.SkipBad,
		maker: itemMaker{queue: r.queue, partition: cmp.Or(f.Partition, DefaultPartName), partitionKey: partitionKey, idKey: idKey, key: key},
		onBad: func(err error) { r.notify("%s: %v; skipped", r.name, err) },
	}
	return nil
}

func (r *pushRun) notify(format string, args ...any) {
	fmt.Fprintf(r.cmd.ErrOrStderr(), "regent: "+format+"\n", args...)
}

// openInput returns the input from the line on at which the push begins.
func (r *pushRun) openInput(file string) (io.Reader, error) {
	if file == "-" {
		r.name = "standard input"
		r.push.maker.idPrefix = rand.Text()
		r.notify("a push from standard input cannot be resumed after an interruption")
		return interruptible(r.cmd.Context(), r.cmd.InOrStdin()), nil
	}
	f, err := os.Open(file)
	if err != nil {
		return nil, fmt.Errorf("open input: %w", err)
	}
	if err := r.openFile(f, file); err != nil {
		_ = f.Close()
		return nil, err
	}
	return f, nil
}

func (r *pushRun) openFile(f *os.File, file string) error {
	st, err := f.Stat()
	if err != nil {
		return fmt.Errorf("open input: %w", err)
	}
	if !st.Mode().IsRegular() {
		return fmt.Errorf("open input: %q is not a regular file; pipe it into standard input", file)
	}
	if r.state.Input, err = identify(r.cmd.Context(), f); term.Interrupted(r.cmd.Context(), err) {
		return fmt.Errorf("push of %s stopped before its first line: interrupted", r.name)
	} else if err != nil {
		return err
	}
	r.file, r.path = f, file+ProgressSuffix
	r.push.maker.idPrefix = r.state.Input.idPrefix()
	return r.resume()
}

// resume moves to the line after the last acknowledged one.
func (r *pushRun) resume() error {
	if r.flags.Restart {
		return nil
	}
	old, err := LoadProgress(r.path)
	if err != nil || old == nil {
		return err
	}
	if why := old.mismatch(r.state); why != "" {
		return fmt.Errorf("progress file %q %s; %s", r.path, why, old.restarting(r.state))
	}
	if err := r.checkQueue(old); err != nil {
		return err
	}
	if _, err := r.file.Seek(old.Offset, io.SeekStart); err != nil {
		return fmt.Errorf("resume: %w", err)
	}
	r.state = *old
	r.notify("resuming %s after line %s (%s of %s), acknowledged %s ago", r.name, humanize.Comma(old.Line),
		term.FormatSize(old.Offset), term.FormatSize(old.Input.Size), time.Since(old.Time).Round(time.Second))
	return nil
}

// checkQueue checks that the queue still exists and can deduplicate a resumed push.
func (r *pushRun) checkQueue(old *progress) error {
	id, window, err := r.lookUp(r.cmd.Context())
	switch {
	case errors.Is(err, client.ErrNoQueue) && old.Line > 0,
		err == nil && old.QueueID != "" && old.QueueID != id:
		return fmt.Errorf("progress file %q refers to a queue %q that no longer exists; --restart pushes the input from its first line", r.path, r.queue)
	case errors.Is(err, client.ErrNoQueue):
		return nil
	case err != nil && term.ExitCode(err) != term.ExitAuth:
		return err
	}
	gone := time.Since(old.Time)
	switch {
	case err != nil:
		r.notify("no permission to read the queue: its dedup window is unknown")
	case window == 0:
		return r.acceptRepeats("queue %q has deduplication off: lines that were sent but not acknowledged will be stored twice", r.queue)
	case gone > window:
		return r.acceptRepeats("%s have passed since the last acknowledgement, more than the dedup window of %s: lines that were sent but not acknowledged may be stored twice",
			gone.Round(time.Second), window)
	}
	return nil
}

func (r *pushRun) acceptRepeats(format string, args ...any) error {
	warning := fmt.Sprintf(format, args...)
	if r.flags.Yes {
		r.notify("%s", warning)
		return nil
	}
	if term.Confirm(r.cmd, warning+". Continue?") {
		return nil
	}
	return fmt.Errorf("%s; use --yes to continue", warning)
}

// lookUp returns the queue's id and dedup window.
func (r *pushRun) lookUp(ctx context.Context) (id string, window time.Duration, err error) {
	text, err := r.client.Queue(ctx, r.queue)
	if err != nil {
		return "", 0, err
	}
	var q struct {
		ID      string `json:"id"`
		Options struct {
			Dedup *int64 `json:"dedupWindowSeconds"`
		} `json:"options"`
	}
	if err := client.Decode(text, &q); err != nil {
		return "", 0, fmt.Errorf("show %q: %w", r.queue, err)
	}
	if q.Options.Dedup == nil {
		return q.ID, defaultDedup, nil
	}
	return q.ID, time.Duration(*q.Options.Dedup) * time.Second, nil
}

// execute pushes, keeps progress and reports.
func (r *pushRun) execute(source io.Reader) error {
	r.begin = Line{No: r.state.Line, end: r.state.Offset}
	r.askID = r.state.QueueID == ""
	r.push.track = newTracker(r.begin)
	started := time.Now()
	display := newDisplay(r.cmd.ErrOrStderr(), r.name, r.state.Input.Size, r.state.Offset, &r.push.counts)
	stopSaving := r.startSaving()
	err := r.push.run(r.cmd.Context(), NewLineReader(source, r.begin))
	saveErr := stopSaving()
	display.stop()
	if printErr := r.report(time.Since(started)); err == nil {
		err = printErr
	}
	return r.conclude(err, saveErr)
}

// conclude removes the progress file on success and explains a failure.
func (r *pushRun) conclude(err, saveErr error) error {
	mark, _ := r.push.track.state()
	var bad *BadLine
	switch {
	case err == nil && r.file != nil:
		if err := os.Remove(r.path); err != nil && !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("remove progress: %w", err)
		}
		fallthrough
	case err == nil:
		if mark.No == 0 {
			return term.NothingToDo("%s is empty", r.name)
		}
		return nil
	case errors.As(err, &bad):
		return fmt.Errorf("%s: %w; nothing after it was sent", r.name, err)
	case term.Interrupted(r.cmd.Context(), err):
		err = errors.New("interrupted")
	}
	if r.file == nil {
		return fmt.Errorf("push of %s stopped: %w", r.name, err)
	}
	if saveErr != nil {
		return fmt.Errorf("push of %s stopped after line %d: %w; progress is not kept: %w", r.name, mark.No, err, saveErr)
	}
	return fmt.Errorf("push of %s stopped after line %d: %w; run the command again to continue", r.name, mark.No, err)
}

// startSaving writes the progress file while the push runs. The returned
// function writes it a last time.
func (r *pushRun) startSaving() (stop func() error) {
	if r.file == nil {
		return func() error { return nil }
	}
	quit, done := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		tick := time.NewTicker(saveEvery)
		defer tick.Stop()
		for warned := false; ; {
			select {
			case <-quit:
				return
			case <-tick.C:
			}
			if err := r.save(r.cmd.Context()); err != nil && !warned {
				warned = true
				r.notify("%v; an interruption would begin with line %d again", err, r.state.Line+1)
			}
		}
	}()
	return func() error {
		close(quit)
		<-done
		return r.save(context.WithoutCancel(r.cmd.Context()))
	}
}

// save writes the progress file if it has advanced.
func (r *pushRun) save(ctx context.Context) error {
	mark, at := r.push.track.state()
	if mark.No == r.state.Line {
		return nil
	}
	next := r.state
	next.Line, next.Offset, next.Time = mark.No, mark.end, at.UTC()
	if r.askID {
		r.askID = false
		next.QueueID = r.queueID(ctx)
	}
	if err := next.Save(r.path); err != nil {
		return err
	}
	r.state = next
	return nil
}

// queueID is empty when the caller may not read the queue; the progress file
// works without it.
func (r *pushRun) queueID(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	id, _, err := r.lookUp(ctx)
	if err != nil {
		return ""
	}
	return id
}

// Report is the output of a push.
type Report struct {
	Queue      string  `json:"queue"`
	Input      string  `json:"input"`
	FirstLine  int64   `json:"firstLine"`
	Lines      int64   `json:"lines"`
	Queued     int64   `json:"queued"`
	Duplicates int64   `json:"duplicates"`
	Buffered   int64   `json:"buffered"`
	Failed     int64   `json:"failed"`
	Skipped    int64   `json:"skipped"`
	Seconds    float64 `json:"seconds"`
	PerSecond  float64 `json:"linesPerSecond"`
}

func (r *pushRun) report(took time.Duration) error {
	c := &r.push.counts
	lines := c.lines.Load()
	rep := Report{
		Queue: r.queue, Input: r.name, FirstLine: r.begin.No + 1, Lines: lines,
		Queued: c.queued.Load(), Duplicates: c.duplicates.Load(), Buffered: c.buffered.Load(),
		Failed: c.failed.Load(), Skipped: c.skipped.Load(),
		Seconds: round2(took.Seconds()), PerSecond: round2(float64(lines) / max(took.Seconds(), 1e-9)),
	}
	return r.flags.Format.Print(r.cmd, rep, func() term.Table { return term.Lines(rep.String()) })
}

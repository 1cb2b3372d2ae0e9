// Package ingest implements regent push: a resumable bulk load that preserves the
// order of each partition and uses bounded memory.
//
// The empty cells of a CSV column without a name are omitted. A first row with only one name is refused as a title if a
// column after it has values. A second row that seems to name the unnamed or repeated columns is refused too: --skip-bad
// skips it, and --format csv loads it as a record unless its first cell is empty.
//
// With --key, nothing is sent until a record has that field. On standard input, that must be within the first 64 MiB.
package ingest

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/records"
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
	Key, HeadersKey, PayloadKey    string
	Headers                        wire.Headers
	InputFormat, Delimiter         string
	Batch, Concurrency             int
	BatchBytes                     term.SizeFlag
	Restart, SkipBad, Yes          bool
	FromQueue                      string
	Partial                        bool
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
	begin position // the last line that an earlier run has acknowledged
	askID bool     // the queue's ID has not been requested yet
	push  pusher
	// sentAhead is set if an earlier run may have sent records beyond an invalid one.
	sentAhead bool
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
	options, err := f.readerOptions(file)
	if err != nil {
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
	defer source.Close()
	if err := r.checkExport(options); err != nil {
		return err
	}
	whole, err := r.findKeyField(source, options)
	if err != nil {
		return err
	}
	in, err := r.newReader(whole, options)
	if err != nil {
		return err
	}
	if err := r.resume(in); err != nil {
		return err
	}
	return r.execute(in)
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
	headersKey, err := parsePath("headers-key", f.HeadersKey)
	if err != nil {
		return err
	}
	payloadKey, err := parsePath("payload-key", f.PayloadKey)
	if err != nil {
		return err
	}
	if err := checkPartition(f.Partition); err != nil {
		return fmt.Errorf("--partition: %w", err)
	}
	r.state = progress{Queue: r.queue, Partition: f.Partition, PartitionKey: f.PartitionKey, IDKey: f.IDKey, Key: f.Key, Skipping: f.SkipBad,
		HeadersKey: f.HeadersKey, PayloadKey: f.PayloadKey, Headers: digestOf(f.Headers), FromQueue: f.FromQueue}
	r.push = pusher{
		batch: f.Batch, batchBytes: int64(f.BatchBytes), concurrency: f.Concurrency, skipBad: f.SkipBad,
		maker: itemMaker{queue: r.queue, partition: cmp.Or(f.Partition, DefaultPartName), partitionKey: partitionKey, idKey: idKey, key: key,
			headers: f.Headers, headersKey: headersKey, payloadKey: payloadKey, needsKey: f.SkipBad, hasPartition: f.Partition != "",
			export: exportReader{fromQueue: f.FromQueue, partial: f.Partial, runsDelayed: f.Yes,
				requireEncryption: sync.OnceValues(r.requireEncryption), replacesKeys: sync.OnceValues(r.replacesKeys)}},
		onBad: func(err error) { r.notify("%s: %v; skipped", r.name, err) },
	}
	return nil
}

func (r *pushRun) notify(format string, args ...any) {
	fmt.Fprintf(r.cmd.ErrOrStderr(), "regent: "+format+"\n", args...)
}

// execute pushes, keeps progress and reports.
func (r *pushRun) execute(in *records.Reader) error {
	r.begin = position{no: r.state.Line, end: r.state.Offset}
	r.askID = r.state.QueueID == ""
	r.push.track = newTracker(r.begin)
	started := time.Now()
	display := newDisplay(r.cmd.ErrOrStderr(), r.name, r.state.Input.Size, r.state.Offset, &r.push.counts)
	stopSaving := r.startSaving()
	err := r.push.run(r.cmd.Context(), in)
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
	var bad *records.Error
	switch {
	case err == nil && r.file != nil:
		if err := r.removeProgress(); err != nil {
			return err
		}
		fallthrough
	case err == nil:
		if mark.no == 0 {
			return term.NothingToDo("%s is empty", r.name)
		}
		if c := &r.push.counts; r.begin.no == 0 && c.skipped.Load() > 0 && c.queued.Load()+c.duplicates.Load()+c.buffered.Load() == 0 {
			r.notify("warning: every record of %s was skipped, so nothing was stored", r.name)
			return nil
		}
		r.noteSingleArray()
		if n := r.push.counts.duplicates.Load(); n > 0 && r.push.maker.export.found {
			r.notify("%s not stored, because the queue already has their ids or unique keys", term.Count(n, "exported record"))
		}
		if n := r.push.maker.withoutKey; n > 0 {
			r.notify("%s had no value at --key %s", term.Count(n, "record"), r.flags.Key)
		}
		if r.flags.HeadersKey != "" && !r.push.maker.foundHeaders {
			r.notify("warning: no record had a value at --headers-key %s", r.flags.HeadersKey)
		}
		return nil
	case errors.As(err, &bad):
		if saveErr == nil && r.allowEdits() {
			return fmt.Errorf("%s: %w; nothing after it was sent; correct it and run the command again to continue", r.name, err)
		}
		return fmt.Errorf("%s: %w; nothing after it was sent", r.name, err)
	case term.Interrupted(r.cmd.Context(), err):
		err = errors.New("interrupted")
	}
	if r.file == nil {
		return fmt.Errorf("push of %s stopped: %w", r.name, err)
	}
	if saveErr != nil {
		return fmt.Errorf("push of %s stopped after %s %d: %w; progress is not kept: %w", r.name, r.unit(), mark.no, err, saveErr)
	}
	return fmt.Errorf("push of %s stopped after %s %d: %w; run the command again to continue", r.name, r.unit(), mark.no, err)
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
	Reference  string  `json:"reference,omitempty"` // of the message, if there is only one
}

func (r *pushRun) report(took time.Duration) error {
	c := &r.push.counts
	lines := c.lines.Load()
	rep := Report{
		Queue: r.queue, Input: r.name, FirstLine: r.begin.no + 1, Lines: lines,
		Queued: c.queued.Load(), Duplicates: c.duplicates.Load(), Buffered: c.buffered.Load(),
		Failed: c.failed.Load(), Skipped: c.skipped.Load(),
		Seconds: round2(took.Seconds()), PerSecond: round2(float64(lines) / max(took.Seconds(), 1e-9)),
	}
	if rep.Queued+rep.Duplicates+rep.Buffered == 1 {
		rep.Reference = client.Deref(c.reference.Load())
	}
	return r.flags.Format.Print(r.cmd, rep, func() term.Table { return term.Lines(rep.String()) })
}

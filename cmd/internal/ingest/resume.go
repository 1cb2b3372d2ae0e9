package ingest

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
	"time"

	"github.com/dustin/go-humanize"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/records"
	"regent.local/regent/cmd/internal/term"
)

// prefix summarizes the records read so far.
type prefix struct {
	hash     hash.Hash
	payloads int64
	only     []byte // the payload, while there is exactly one
}

func (p *prefix) add(rec records.Record) {
	if p.hash == nil {
		p.hash = sha256.New()
	}
	p.hash.Write(rec.Fingerprint())
	p.hash.Write([]byte{'\n'})
	if len(rec.Data) == 0 {
		return
	}
	p.only = nil
	if p.payloads++; p.payloads == 1 {
		p.only = rec.Data
	}
}

func (p *prefix) digest() string {
	if p.hash == nil {
		return ""
	}
	return hex.EncodeToString(p.hash.Sum(nil))
}

// resume advances in past the records that an earlier run has pushed.
func (r *pushRun) resume(in *records.Reader) error {
	if r.file == nil {
		return nil
	}
	if r.flags.Restart {
		return r.removeProgress()
	}
	old, err := LoadProgress(r.path)
	if err != nil || old == nil {
		return err
	}
	why := old.mismatch(r.state)
	if why == "" {
		if why, err = r.skipPushed(in, old); err != nil {
			return fmt.Errorf("resume %s: %w", r.name, err)
		}
	}
	if why != "" {
		return fmt.Errorf("progress file %q %s; %s", r.path, why, old.restarting(r.state))
	}
	if err := r.checkQueue(old); err != nil {
		return err
	}
	r.sentAhead = old.Skipping && old.Prefix == ""
	r.state.QueueID, r.state.Line, r.state.Time = old.QueueID, old.Line, old.Time
	r.state.Skipping = r.state.Skipping || r.sentAhead
	r.notify("resuming %s after %s %s, acknowledged %s ago", r.name, r.unit(), humanize.Comma(old.Line), time.Since(old.Time).Round(time.Second))
	if old.Prefix == "" && old.Skipping == r.state.Skipping {
		return nil
	}
	// The saved claim that nothing more was sent must be withdrawn before sending.
	return r.state.Save(r.path)
}

// skipPushed reads the records that old covers. It returns a reason if they differ.
func (r *pushRun) skipPushed(in *records.Reader, old *progress) (why string, err error) {
	for range old.Line {
		rec, err := in.Next()
		if bad, ok := errors.AsType[*records.Error](err); ok && !bad.Fatal {
			err = nil // the earlier run skipped it
		}
		if errors.Is(err, io.EOF) {
			return inputChanged, nil
		}
		if err := cmp.Or(err, r.cmd.Context().Err()); err != nil {
			return "", err
		}
		r.push.seen.add(rec)
		r.state.Offset = rec.End
	}
	if old.Prefix != "" && old.Prefix != r.push.seen.digest() {
		return inputChanged + " in the part that was already pushed", nil
	}
	return "", nil
}

// allowEdits records that the push stopped at an invalid record with nothing in
// flight. It reports whether a corrected file can be pushed without duplicates.
func (r *pushRun) allowEdits() bool {
	if r.file == nil || r.sentAhead {
		return false
	}
	if r.push.seen.payloads == 0 {
		return r.removeProgress() == nil
	}
	r.state.Prefix = r.push.seen.digest()
	return r.state.Save(r.path) == nil
}

func (r *pushRun) removeProgress() error {
	if err := os.Remove(r.path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("remove progress: %w", err)
	}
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
	case old.Prefix != "": // nothing will be sent twice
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
	text, err := r.client.Queue(ctx, r.queue, client.OnePartition)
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
				r.notify("%v; an interruption would restart at %s %d", err, r.unit(), r.state.Line+1)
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
	if mark.no == r.state.Line {
		return nil
	}
	next := r.state
	next.Line, next.Offset, next.Time = mark.no, mark.end, at.UTC()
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

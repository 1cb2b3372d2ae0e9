package s3sink

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"path"
	"strings"
	"time"
)

// ErrNotArchived is returned if the destination holds nothing for the requested queue.
var ErrNotArchived = errors.New("no archive")

// readRetry is how long a reader repeats a request that makes no progress.
const readRetry = 30 * time.Second

// Archive reads what a sink has written. It needs nothing from the source database.
type Archive struct {
	// Progress, if set, is called as work proceeds, with the number of records done and expected.
	Progress func(queue string, done, total int64)
	// Retrying, if set, is called while a request to the bucket keeps failing, with the time left for further
	// attempts. Calls can be concurrent.
	Retrying func(err error, left time.Duration)

	destination Destination
	store       store
}

// OpenArchive returns the archive at d. It sends no request.
func OpenArchive(d Destination) (_ *Archive, err error) {
	a := &Archive{destination: d}
	if a.store, err = openStore(d, patience{readRetry, a.reportRetry}); err != nil {
		return nil, err
	}
	return a, nil
}

// Destination returns the location of the archive.
func (a *Archive) Destination() Destination { return a.destination }

// Close closes idle connections.
func (a *Archive) Close() { a.store.close() }

// Filter selects archived messages. A nil field selects all.
type Filter struct {
	Since, Until *time.Time // Until is exclusive
	Partition    *string
}

// overlaps reports whether the filter selects any time in [start, end), given in microseconds.
func (f Filter) overlaps(start, end int64) bool {
	return (f.Since == nil || end > f.Since.UnixMicro()) && (f.Until == nil || start < f.Until.UnixMicro())
}

func (f Filter) hasPartition(name string) bool { return f.Partition == nil || *f.Partition == name }

// Problem is a defect of an archive.
type Problem struct {
	// Kind is missing, damaged, stray (an object that no manifest lists), lost (messages that were never archived),
	// unavailable (in cold storage, or its encryption key is disabled), pending (the newest object, while it has no
	// manifest) or skipped (a gap left by an earlier run of a restore).
	Kind   string `json:"kind"`
	Key    string `json:"key"`
	Detail string `json:"detail"`
}

// String returns the problem on one line.
func (p Problem) String() string { return fmt.Sprintf("%s: %s (%s)", p.Kind, p.Key, p.Detail) }

// readObject checks an object against its manifest and then calls visit for each record.
func (a *Archive) readObject(ctx context.Context, o indexedObject, visit func(*record) error) error {
	return download(ctx, a.store, o.Key, func(c content) error {
		if c.Size() != o.Bytes || hex.EncodeToString(c.sha256) != o.SHA256 {
			return fmt.Errorf("%w: its size or SHA-256 differs from the manifest", errDamaged)
		}
		var records int64
		err := o.decode(c, func(r *record) error {
			records++
			return cmp.Or(visit(r), ctx.Err())
		})
		if err == nil && records != o.Records {
			return fmt.Errorf("%w: it has %d records, but the manifest lists %d", errDamaged, records, o.Records)
		}
		return err
	})
}

// isDefect distinguishes a defect of the archive from a failure to read it.
func isDefect(err error) bool {
	return errors.Is(err, errMissing) || errors.Is(err, errDamaged) || errors.Is(err, errUnreadable)
}

func problemOf(key string, defect error) Problem {
	switch {
	case errors.Is(defect, errMissing) && path.Ext(key) == ".json":
		return Problem{"missing", key, "it was removed while the archive was being read"}
	case errors.Is(defect, errMissing):
		return Problem{"missing", key, "a manifest lists this object"}
	case errors.Is(defect, errUnreadable):
		return Problem{"unavailable", key, strings.TrimPrefix(defect.Error(), errUnreadable.Error()+": ")}
	}
	return Problem{"damaged", key, strings.TrimPrefix(defect.Error(), errDamaged.Error()+": ")}
}

func (a *Archive) reportRetry(err error, left time.Duration) {
	if a.Retrying != nil {
		a.Retrying(err, left)
	}
}

func (a *Archive) report(x *index, done int64) {
	if a.Progress != nil {
		a.Progress(x.queue, done, x.records)
	}
}

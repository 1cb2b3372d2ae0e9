package s3sink

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
)

// ErrNotArchived is returned if the destination holds nothing for the requested queue.
var ErrNotArchived = errors.New("no archive")

// Archive reads what a sink has written. It needs nothing from the source database.
type Archive struct {
	// Progress, if set, is called as work proceeds, with the number of records done and expected.
	Progress func(queue string, done, total int64)

	destination Destination
	store       store
}

// OpenArchive returns the archive at d. It sends no request.
func OpenArchive(d Destination) (*Archive, error) {
	store, err := openStore(d)
	if err != nil {
		return nil, err
	}
	return &Archive{destination: d, store: store}, nil
}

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
	// pending (the newest object, while it has no manifest) or skipped (a gap left by an earlier run of a restore).
	Kind   string `json:"kind"`
	Key    string `json:"key"`
	Detail string `json:"detail"`
}

// String returns the problem on one line.
func (p Problem) String() string { return fmt.Sprintf("%s: %s (%s)", p.Kind, p.Key, p.Detail) }

// index lists the part of a queue's archive that a filter selects.
type index struct {
	layout
	queue    string
	objects  []indexedObject // by ascending window
	records  int64
	end      int64 // of the last window, selected or not
	problems []Problem
	pending  []Problem
	strays   []string
}

// endTime returns the end of the last window, or nil if there is none.
func (x *index) endTime() *time.Time {
	if x.end == 0 {
		return nil
	}
	return new(time.UnixMicro(x.end).UTC())
}

// truncate keeps the first n objects.
func (x *index) truncate(n int) {
	for _, o := range x.objects[n:] {
		x.records -= o.Records
	}
	x.objects, x.end = x.objects[:n], x.objects[n-1].end
}

type indexedObject struct {
	object
	Encoding
	end int64 // of its window
}

// readIndex reads all manifests of a queue, because any of them can list losses in the selected range.
func (a *Archive) readIndex(ctx context.Context, name string, f Filter) (*index, error) {
	x := &index{layout: layout{a.destination.Prefix, name}, queue: name, pending: []Problem{}}
	// Objects are listed first, so that a running sink leaves at most one without a manifest.
	stored, err := a.store.list(ctx, x.layout.objects())
	if err != nil {
		return nil, err
	}
	keys, err := a.store.list(ctx, x.manifests())
	if err != nil {
		return nil, err
	}
	if len(stored)+len(keys) == 0 {
		return nil, fmt.Errorf("%w of queue %s in %s", ErrNotArchived, name, a.destination)
	}
	keys = slices.DeleteFunc(keys, func(key string) bool { return key != x.manifest(windowNumber(key)) })
	slices.Sort(keys)
	manifests, damage := make([]*manifest, len(keys)), make([]error, len(keys))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(16)
	for i, key := range keys {
		group.Go(func() error {
			if manifests[i], damage[i] = readManifest(ctx, a.store, key); errors.Is(damage[i], errDamaged) {
				return nil
			}
			return damage[i]
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	x.addWindows(keys, manifests, damage, stored, f)
	return x, nil
}

// addWindows adds the selected objects and finds the gaps between readable manifests.
func (x *index) addWindows(keys []string, manifests []*manifest, damage []error, stored []string, f Filter) {
	var gap []Problem // since the last readable manifest
	var last int64
	expect := func(k int64) {
		if k > last+1 {
			gap = append(gap, Problem{"missing", x.manifest(last + 1), fmt.Sprintf("windows %d to %d have no manifest", last+1, k-1)})
		}
		last = max(last, k)
	}
	closeGap := func(end int64) {
		if f.overlaps(x.end, end) {
			x.problems = append(x.problems, gap...)
		}
		gap = nil
	}
	listed := map[string]bool{}
	for i, m := range manifests {
		expect(windowNumber(keys[i]))
		if m == nil {
			gap = append(gap, problemOf(keys[i], damage[i]))
			continue
		}
		closeGap(m.Start)
		x.addManifest(m, f)
		for _, o := range m.Objects {
			listed[x.locate(o.Key)] = true
		}
	}
	x.strays = slices.DeleteFunc(stored, func(key string) bool { return listed[key] || key[len(key)-1] == '/' })
	// The sink uploads the object of a window before its manifest, and the next object only afterwards.
	if i := slices.IndexFunc(x.strays, func(key string) bool { return windowNumber(key) == last+1 }); i >= 0 {
		if f.overlaps(x.end, math.MaxInt64) {
			x.pending = []Problem{{"pending", x.strays[i], "not read, because it has no manifest; this is normal during an upload"}}
		}
		x.strays = slices.Delete(x.strays, i, i+1)
	}
	var newest int64
	for _, key := range x.strays {
		newest = max(newest, windowNumber(key))
	}
	expect(newest)
	closeGap(math.MaxInt64)
}

func (x *index) addManifest(m *manifest, f Filter) {
	for _, l := range m.Lost {
		if f.hasPartition(l.Partition) && f.overlaps(cmp.Or(l.MinTime, m.Start), cmp.Or(l.MaxTime, m.End)+1) {
			detail := fmt.Sprintf("offsets %d to %d of partition %q were deleted before they were archived", l.From, l.To, l.Partition)
			x.problems = append(x.problems, Problem{"lost", x.manifest(m.K), detail})
		}
	}
	if f.overlaps(m.Start, m.End) {
		if m.Start < x.end {
			x.problems = append(x.problems, Problem{"damaged", x.manifest(m.K), "the window overlaps the previous one"})
		}
		for _, o := range m.Objects {
			o.Key = x.locate(o.Key)
			x.objects = append(x.objects, indexedObject{o, m.Encoding, m.End})
		}
		x.records += m.Records
	}
	x.queue, x.end = m.Queue, m.End
}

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
func isDefect(err error) bool { return errors.Is(err, errMissing) || errors.Is(err, errDamaged) }

func problemOf(key string, defect error) Problem {
	if errors.Is(defect, errMissing) {
		return Problem{"missing", key, "a manifest lists this object"}
	}
	return Problem{"damaged", key, strings.TrimPrefix(defect.Error(), errDamaged.Error()+": ")}
}

func (a *Archive) report(x *index, done int64) {
	if a.Progress != nil {
		a.Progress(x.queue, done, x.records)
	}
}

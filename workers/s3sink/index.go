package s3sink

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
)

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

	// The state of the pass over the manifests.
	last int64     // number of the latest window seen
	gap  []Problem // of the windows since end, whose times are unknown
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

// Commit is the last window of a queue that a sink has recorded in its database. The archive alone cannot show that its
// newest windows were removed. The zero value means that the database was not consulted, or has no window.
type Commit struct {
	Window int64
	Until  time.Time // no window ends later
}

// CommitOf returns the Commit that these fields of a sink's status describe.
func CommitOf(windows int64, archivedUntil, lastCommitAt *time.Time) Commit {
	// The pointer moves on while a queue is idle, so the time of the last commit can be the closer bound.
	until := *cmp.Or(archivedUntil, new(time.UnixMicro(math.MaxInt64)))
	if lastCommitAt != nil && lastCommitAt.Before(until) {
		until = *lastCommitAt
	}
	return Commit{windows, until}
}

// storedManifest is a manifest's key with its content, or else the defect that kept it from being read.
type storedManifest struct {
	key    string
	m      *manifest
	defect error
}

// readIndex reads all manifests of a queue, because any of them can list losses in the selected range. The caller
// must have read commit before, so that a running sink cannot be ahead of the listing.
func (a *Archive) readIndex(ctx context.Context, name string, f Filter, commit Commit) (*index, error) {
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
	if len(stored)+len(keys) == 0 && commit.Window == 0 {
		return nil, fmt.Errorf("%w of queue %s in %s", ErrNotArchived, name, a.destination)
	}
	keys = slices.DeleteFunc(keys, func(key string) bool { return key != x.manifest(windowNumber(key)) })
	slices.Sort(keys)
	manifests := make([]storedManifest, len(keys))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(16)
	for i, key := range keys {
		group.Go(func() error {
			m, err := readManifest(ctx, a.store, key)
			if manifests[i] = (storedManifest{key, m, err}); isDefect(err) {
				return nil
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	x.addWindows(manifests, stored, f)
	x.addEnd(commit, f)
	return x, nil
}

// addWindows adds the selected objects, and finds the gaps between manifests and the objects that none lists.
func (x *index) addWindows(manifests []storedManifest, stored []string, f Filter) {
	objectOf, listed := map[int64]string{}, map[string]bool{}
	for _, key := range stored {
		if _, _, ok := windowBounds(key); ok {
			objectOf[windowNumber(key)] = key
		}
	}
	for _, s := range manifests {
		k := windowNumber(s.key)
		x.skipTo(k - 1)
		x.last = k
		if s.m == nil {
			x.addDefect(problemOf(s.key, s.defect), objectOf[k], f)
			// Only a manifest that was read shows that it does not list the object.
			listed[objectOf[k]] = !errors.Is(s.defect, errDamaged)
			continue
		}
		x.closeGap(s.m.Start, f)
		x.addManifest(s.m, f)
		for _, o := range s.m.Objects {
			listed[x.locate(o.Key)] = true
		}
	}
	x.strays = slices.DeleteFunc(stored, func(key string) bool { return listed[key] || key[len(key)-1] == '/' })
}

// addDefect adds a window whose manifest cannot be read. The name of its object, if it has one, gives its times.
func (x *index) addDefect(p Problem, object string, f Filter) {
	start, end, ok := windowBounds(object)
	if !ok {
		x.gap = append(x.gap, p)
		return
	}
	x.closeGap(start, f)
	if x.end = end; f.overlaps(start, end) {
		x.problems = append(x.problems, p)
	}
}

// addEnd finds the windows after the last manifest.
func (x *index) addEnd(commit Commit, f Filter) {
	if x.last < commit.Window {
		detail := fmt.Sprintf("the database has committed windows %d to %d, which have no manifest", x.last+1, commit.Window)
		x.gap, x.last = append(x.gap, Problem{"missing", x.manifest(x.last + 1), detail}), commit.Window
		x.closeGap(commit.Until.UnixMicro(), f)
	}
	// The sink uploads the object of a window before its manifest, and the next object only afterwards.
	if i := slices.IndexFunc(x.strays, func(key string) bool { return windowNumber(key) == x.last+1 }); i >= 0 {
		if f.overlaps(x.end, math.MaxInt64) {
			x.pending = []Problem{{"pending", x.strays[i], "not read, because it has no manifest; this is normal during an upload"}}
		}
		x.strays = slices.Delete(x.strays, i, i+1)
	}
	var newest int64
	for _, key := range x.strays {
		newest = max(newest, windowNumber(key))
	}
	x.skipTo(newest - 1)
	x.closeGap(math.MaxInt64, f)
}

// skipTo notes that the windows up to k that have not been seen have no manifest.
func (x *index) skipTo(k int64) {
	if k > x.last {
		x.gap = append(x.gap, Problem{"missing", x.manifest(x.last + 1), fmt.Sprintf("windows %d to %d have no manifest", x.last+1, k)})
	}
}

// closeGap reports the open gap, which ends at the given time, if the filter selects any of it.
func (x *index) closeGap(end int64, f Filter) {
	if f.overlaps(x.end, end) {
		x.problems = append(x.problems, x.gap...)
	}
	x.gap = nil
}

func (x *index) addManifest(m *manifest, f Filter) {
	for _, l := range m.Lost {
		if f.hasPartition(l.Partition) && f.overlaps(cmp.Or(l.MinTime, m.Start), cmp.Or(l.MaxTime, m.End)+1) {
			detail := fmt.Sprintf("offsets %d to %d of partition %q were deleted before they were archived", l.From, l.To, l.Partition)
			x.problems = append(x.problems, Problem{"lost", x.manifest(m.K), detail})
		}
	}
	if f.overlaps(m.Start, m.End) {
		if m.Start < x.end && !m.Rewound {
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

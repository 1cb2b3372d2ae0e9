package s3sink

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Verification is the result of checking the archive of one queue. The counts cover its intact objects.
type Verification struct {
	Queue    string     `json:"queue"`
	Objects  int64      `json:"objects"`
	Records  int64      `json:"records"`
	Bytes    int64      `json:"bytes"`
	End      *time.Time `json:"end"` // of the last window
	Problems []Problem  `json:"problems"`
	// EndChecked means that the last window was compared with the sink's database.
	EndChecked bool `json:"endChecked"`
}

// Intact reports whether the archive is as the sink wrote it. Recorded losses and a pending object do not count.
func (v Verification) Intact() bool {
	return !slices.ContainsFunc(v.Problems, func(p Problem) bool { return p.Kind != "lost" && p.Kind != "pending" })
}

// Verify downloads and decodes the selected objects of a queue, or of all queues if queue is empty. It also checks that
// the archive reaches the commits, which are keyed by queue.
func (a *Archive) Verify(ctx context.Context, queue string, f Filter, commits map[string]Commit) (results []Verification, err error) {
	queues := map[string]string{escapeName(queue): queue}
	if queue == "" {
		if queues, err = a.queues(ctx, commits); err != nil {
			return nil, err
		}
	}
	for _, name := range slices.Sorted(maps.Keys(queues)) {
		commit, known := commits[queues[name]]
		result, err := a.verifyQueue(ctx, name, f, commit)
		if err != nil {
			return nil, err
		}
		if result.EndChecked = known; known {
			result.Queue = queues[name]
		}
		results = append(results, result)
	}
	return results, nil
}

// queues finds the queues that have a manifest, an object or a committed window. It maps each escaped name to the name
// in commits, if there is one.
func (a *Archive) queues(ctx context.Context, commits map[string]Commit) (map[string]string, error) {
	queues := map[string]string{}
	for _, prefix := range []string{a.destination.Prefix + "/_queen/", a.destination.Prefix + "/queue="} {
		keys, err := a.store.list(ctx, prefix)
		if err != nil {
			return nil, err
		}
		for _, key := range keys {
			if name, _, ok := strings.Cut(strings.TrimPrefix(key, prefix), "/"); ok && windowNumber(key) > 0 {
				queues[name] = ""
			}
		}
	}
	for queue, commit := range commits {
		if _, stored := queues[escapeName(queue)]; stored || commit.Window > 0 {
			queues[escapeName(queue)] = queue
		}
	}
	if len(queues) == 0 {
		return nil, fmt.Errorf("%w in %s", ErrNotArchived, a.destination)
	}
	return queues, nil
}

func (a *Archive) verifyQueue(ctx context.Context, name string, f Filter, commit Commit) (Verification, error) {
	x, err := a.readIndex(ctx, name, f, commit)
	if err != nil {
		return Verification{}, err
	}
	v := Verification{Queue: x.queue, End: x.endTime(), Problems: append(x.pending, x.problems...)}
	for _, key := range x.strays {
		v.Problems = append(v.Problems, Problem{"stray", key, "no manifest lists this object"})
	}
	var done int64
	for _, o := range x.objects {
		a.report(x, done)
		done += o.Records
		switch err := a.readObject(ctx, o, func(*record) error { return nil }); {
		case isDefect(err):
			v.Problems = append(v.Problems, problemOf(o.Key, err))
		case err != nil:
			return v, err
		default:
			v.Objects, v.Records, v.Bytes = v.Objects+1, v.Records+o.Records, v.Bytes+o.Bytes
		}
	}
	a.report(x, done)
	return v, nil
}

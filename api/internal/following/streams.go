package following

import (
	"maps"
	"time"

	"github.com/google/uuid"
)

// streams remembers for maxStatusAge the running jobs whose readers have received values. Their next requests then get further
// values without a status being read, which would be most of the cost. A request that finds no new values gets the status as usual.
//
// A key has no After, so it matches every request of the tenant for that job and version.
type streams map[Follower]stream

type stream struct {
	journalID     *uuid.UUID
	journalOffset *int64
	seenAt        time.Time // of the status
}

func streamKey(f Follower, version string) Follower {
	f.After, f.Version = "", version
	return f
}

// complete adds to the questions what is remembered of their jobs.
func (s streams) complete(questions []question) {
	maps.DeleteFunc(s, func(_ Follower, known stream) bool { return time.Since(known.seenAt) >= maxStatusAge })
	for i := range questions {
		q := &questions[i]
		if known, found := s[streamKey(q.Follower, q.Version)]; found {
			q.JournalID, q.JournalOffset, q.RunningVersion = known.journalID, known.journalOffset, q.Version
		}
	}
}

// remember takes in the answers for which a status was read. Only those have a journal.
func (s streams) remember(questions []question, answers map[int]answer) {
	for i, a := range answers {
		if a.err != nil || a.JournalID == nil {
			continue
		}
		f := questions[i].Follower
		if a.Version != f.Version {
			delete(s, streamKey(f, f.Version))
		}
		if a.Page.State == "running" && len(a.Page.Items) > 0 {
			s[streamKey(f, a.Version)] = stream{a.JournalID, a.JournalOffset, time.Now()}
		}
	}
}

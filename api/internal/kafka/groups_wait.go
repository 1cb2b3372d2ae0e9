package kafka

import (
	"hash/crc32"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/twmb/franz-go/pkg/kerr"
)

// askInterval is how often a waiting join or sync asks again. That finds the changes made through other servers and the
// deadlines that have passed, and keeps the member alive.
const askInterval = 250 * time.Millisecond

// groupSignals wakes the waiting requests of a group that this server has changed. Groups share a fixed number of
// channels, so nothing has to be cleaned up. A request that is woken in vain merely asks early.
type groupSignals struct {
	mu       sync.Mutex
	channels [1024]chan struct{}
}

func (s *groupSignals) slot(tenant uuid.UUID, group string) *chan struct{} {
	return &s.channels[crc32.ChecksumIEEE(append(tenant[:], group...))%uint32(len(s.channels))]
}

// next returns a channel that is closed by the next signal for the group.
func (s *groupSignals) next(tenant uuid.UUID, group string) <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	slot := s.slot(tenant, group)
	if *slot == nil {
		*slot = make(chan struct{})
	}
	return *slot
}

func (s *groupSignals) signal(tenant uuid.UUID, group string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if slot := s.slot(tenant, group); *slot != nil {
		close(*slot)
		*slot = nil
	}
}

// untilAnswered repeats a call for as long as it reports that it must wait. It holds no database connection in between.
// If the client has gone or the server stops, it returns an error that makes a client look for its coordinator again.
func (r *request) untilAnswered(group string, ask func(repeated bool) (bool, error)) error {
	for repeated := false; ; repeated = true {
		changed := r.groups.next(r.tenant(), group)
		waiting, err := ask(repeated)
		if err != nil || !waiting {
			if err == nil && !repeated {
				r.groups.signal(r.tenant(), group) // this may have been the request that the others wait for
			}
			return err
		}
		select {
		case <-changed:
		case <-time.After(askInterval):
		case <-r.ctx.Done():
			return refuse(kerr.CoordinatorNotAvailable, "the connection was closed during a rebalance")
		}
	}
}

package ready

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
)

// partition is what the database knows.
type partition struct {
	id                        uuid.UUID
	head, committed, leasedTo int64
	lease                     string
}

func (p *partition) state() *db.PendingPartitionRow {
	if p.head == p.committed {
		return nil
	}
	return &db.PendingPartitionRow{PartitionID: p.id, HeadOffset: p.head, Leased: p.lease != "", ReadyInSeconds: -3600}
}

// simulation runs a list against a database whose reports and answers arrive late and in any order.
type simulation struct {
	*rand.Rand
	list       *list
	now        time.Time
	partitions map[uuid.UUID]*partition
	late       []func()
}

func (s *simulation) later(f func()) { s.late = append(s.late, f) }

func (s *simulation) runOne(queue *[]func()) {
	if n := len(*queue); n > 0 {
		i := s.IntN(n)
		f := (*queue)[i]
		(*queue)[i], *queue = (*queue)[n-1], (*queue)[:n-1]
		f()
	}
}

func (s *simulation) write(p *partition) {
	p.head++
	end := p.head
	for range 1 + s.IntN(2) { // a server's own push is reported twice
		s.later(func() { s.list.written(p.id, end, s.now) })
	}
}

func (s *simulation) lease(p *partition) *db.SliceRow {
	if p.lease != "" || p.head == p.committed {
		return nil
	}
	p.lease, p.leasedTo = uuid.NewString(), min(p.head, p.committed+1+s.Int64N(2))
	return &db.SliceRow{HeadOffset: p.head, LeaseID: p.lease, LastOffset: p.leasedTo}
}

func (s *simulation) check(c candidate, taken bool) {
	s.later(func() {
		row := s.partitions[c.id].state()
		s.later(func() { s.list.observed(c, row, s.now, taken) })
	})
}

func (s *simulation) claim() {
	for _, c := range s.list.take(1+s.IntN(3), s.now) {
		s.later(func() {
			if s.IntN(8) == 0 {
				s.list.untried(c)
			} else if row := s.lease(s.partitions[c.id]); row == nil {
				s.check(c, true)
			} else {
				s.later(func() { s.list.delivered(c, row, s.now) })
			}
		})
	}
}

// endLease completes or fails a lease, through this server or another.
func (s *simulation) endLease(p *partition) {
	lease, completed := p.lease, s.IntN(3) > 0
	if lease == "" {
		return
	}
	if p.lease = ""; completed {
		p.committed = p.leasedTo
	}
	if s.IntN(3) > 0 {
		s.later(func() { s.list.released(p.id, lease, completed, s.now) })
	}
}

func TestListNeverLosesAPendingPartition(t *testing.T) {
	t.Parallel()
	for seed := range uint64(2000) {
		s := &simulation{Rand: rand.New(rand.NewPCG(seed, 0)), list: newList(), now: time.Unix(1e9, 0), partitions: map[uuid.UUID]*partition{}}
		var all []*partition
		for i := range 3 {
			p := &partition{id: uuid.UUID{byte(i)}, head: -1, committed: -1}
			s.partitions[p.id], all = p, append(all, p)
		}
		for range 200 {
			s.now = s.now.Add(time.Duration(1+s.IntN(50)) * time.Millisecond)
			switch p := all[s.IntN(len(all))]; s.IntN(16) {
			case 0:
				s.write(p)
			case 1:
				s.lease(p) // through another server
			case 2, 3, 4:
				s.claim()
			case 5, 6, 7:
				s.endLease(p)
			case 8:
				for _, c := range s.list.blocked(9, true, s.now) {
					s.check(c, false)
				}
			case 9:
				s.list.feedRead()
			default:
				s.runOne(&s.late)
			}
		}
		for len(s.late) > 0 {
			s.runOne(&s.late)
		}
		for _, p := range all {
			if e := s.list.entries[p.id]; p.head > p.committed {
				require.NotNil(t, e, "seed %d", seed)
				require.NotEqual(t, taken, e.state, "seed %d", seed)
			}
		}
		require.Len(t, s.list.entries, len(s.list.queue)+len(s.list.leased), "seed %d", seed)
	}
}

func TestListServesInOrderOfReadiness(t *testing.T) {
	t.Parallel()
	l, start := newList(), time.Unix(1e9, 0)
	at := func(seconds int) time.Time { return start.Add(time.Duration(seconds) * time.Second) }
	for i, id := range []byte{3, 1, 3, 2} {
		l.written(uuid.UUID{id}, int64(i), at(i))
	}
	l.merge([]db.PendingPartitionRow{{PartitionID: uuid.UUID{4}, ReadyInSeconds: -60}, {PartitionID: uuid.UUID{5}, ReadyInSeconds: 60}}, at(4))
	require.Equal(t, 4, l.ready(at(5), 9))
	var order []byte
	for _, c := range append(l.take(9, at(5)), l.take(9, at(64))...) {
		order = append(order, c.id[0])
	}
	require.Equal(t, []byte{4, 3, 1, 2, 5}, order)
}

func TestListIgnoresALateReportOfConsumedMessages(t *testing.T) {
	t.Parallel()
	l, now, id := newList(), time.Unix(1e9, 0), uuid.UUID{1}
	l.written(id, 7, now)
	l.delivered(l.take(1, now)[0], &db.SliceRow{HeadOffset: 7, LastOffset: 7, LeaseID: "lease"}, now)
	l.released(id, "lease", true, now)
	l.feedRead() // this read began before the commit
	require.False(t, l.written(id, 7, now))
	require.Zero(t, l.ready(now, 9))
	require.True(t, l.written(id, 8, now))
}

func TestListDiscardsAnAnswerThatALaterOneOvertook(t *testing.T) {
	t.Parallel()
	l, now, id := newList(), time.Unix(1e9, 0), uuid.UUID{1}
	l.merge([]db.PendingPartitionRow{{PartitionID: id, HeadOffset: 3, Leased: true}}, now)
	earlier, later := l.blocked(1, false, now)[0], l.blocked(1, false, now)[0]
	l.observed(later, &db.PendingPartitionRow{PartitionID: id, HeadOffset: 4, Leased: true}, now, false)
	l.written(id, 4, now)
	l.observed(earlier, nil, now, false) // drained, before offset 4 was pushed
	require.Contains(t, l.entries, id)
}

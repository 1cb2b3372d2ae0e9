package waiting

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
)

// pacedLatency makes a call take 1 ms on average, and at most longestCall.
const (
	pacedLatency = time.Millisecond
	longestCall  = 2*pacedLatency + 10*time.Microsecond
)

func newPacedServer(t *testing.T, prepare func(*fakeDatabase)) *testServer {
	d := newFakeDatabase(1)
	d.latency = pacedLatency
	prepare(d)
	s := newTestServer(d, 0)
	t.Cleanup(s.stop)
	_, err := s.wait(wholeQueue("a", "g"), time.Second)
	require.NoError(t, err)
	require.True(t, s.IsListed(queueKey("a"), "g"))
	return s
}

// pushHere pushes a message through this server, to a new partition if p is nil.
func (s *testServer) pushHere(p *fakePartition) {
	var end int64
	s.db.locked(func() {
		if p == nil {
			p = s.db.addPartition("a")
		}
		s.db.push(p)
		end = p.head
	})
	s.Written(queueKey("a"), p.name, p.id, end)
}

// receive makes a waiting pop and completes its messages. It returns their number, and how long the pop has taken.
func (s *testServer) receive(t *testing.T, leases int32) (messages int, took time.Duration) {
	pop, began := wholeQueue("a", "g"), time.Now()
	pop.leases = leases
	rows, err := s.wait(pop, time.Second)
	took = time.Since(began)
	require.NoError(t, err)
	require.NotEmpty(t, rows)
	s.complete(rows)
	return len(rows), took
}

func (s *testServer) complete(rows []db.SliceRow) {
	for _, row := range rows {
		s.db.locked(func() { *s.db.partitions[row.PartitionID].cursor("g") = fakeCursor{committed: row.LastOffset} })
		s.Released("g", row.PartitionID, row.LeaseID, true)
	}
}

// keepUp consumes 2,000 messages while they arrive at 4,000 a second, and returns the longest pop.
func (s *testServer) keepUp(t *testing.T) (longest time.Duration) {
	const count = 2000
	s.tasks.Go(func() {
		for range count {
			time.Sleep(250 * time.Microsecond)
			s.pushHere(nil)
		}
	})
	for received := 0; received < count; {
		messages, took := s.receive(t, 100)
		received, longest = received+messages, max(longest, took)
	}
	return longest
}

func TestAConsumerThatKeepsUpWithFastProducersClaimsLessOften(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newPacedServer(t, func(*fakeDatabase) {})
		var longest time.Duration
		calls, _ := s.cost(func() { longest = s.keepUp(t) })
		require.Less(t, calls["claim"], 250, "half a second has time for 500 claims")
		require.LessOrEqual(t, longest, (pausesPerClaim+1)*longestCall)
	})
}

func TestPacingAddsNoDelayAtALowRate(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newPacedServer(t, func(*fakeDatabase) {})
		s.keepUp(t)
		time.Sleep(time.Second)
		for range 100 { // 300 messages a second, in bursts
			time.Sleep(7 * time.Millisecond)
			for range 3 {
				s.pushHere(nil)
				_, took := s.receive(t, 100)
				require.LessOrEqual(t, took, longestCall)
			}
		}
	})
}

// Each pop takes one database call, although the group delivers about 1,000 messages a second or more.
func TestPacingNeverDelaysABacklog(t *testing.T) {
	t.Parallel()
	const count = 1000
	for name, c := range map[string]struct {
		leases int32
		oneKey bool
		limit  int
	}{
		"a worker with one slot": {leases: 1},
		"a single ordered key":   {leases: 100, oneKey: true},
		"a limited task":         {leases: 100, limit: 3},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var p *fakePartition
				s := newPacedServer(t, func(d *fakeDatabase) {
					if c.oneKey {
						p = d.addPartition("a")
					}
					if c.limit > 0 {
						d.controls[[2]string{"a", "g"}] = &fakeControls{slots: c.limit}
					}
				})
				for range count {
					s.pushHere(p)
				}
				for received := 0; received < count; {
					messages, took := s.receive(t, c.leases)
					require.LessOrEqual(t, took, longestCall, "after %d messages", received)
					received += messages
				}
			})
		})
	}
}

// No message is left in these cases, but a pause would waste a slot, because the next claim could not take more.
func TestPacingLeavesOutAFullOrLimitedConsumer(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		leases int32
		limit  int
	}{"a worker with one slot": {leases: 1}, "a limited task": {leases: 100, limit: 1}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newPacedServer(t, func(d *fakeDatabase) {
					if c.limit > 0 {
						d.controls[[2]string{"a", "g"}] = &fakeControls{slots: c.limit}
					}
				})
				for range 500 {
					s.pushHere(nil)
					_, took := s.receive(t, c.leases)
					require.LessOrEqual(t, took, longestCall)
				}
			})
		})
	}
}

func TestNoPauseFollowsAClaimThatHasNotTriedAllReadyPartitions(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newPacedServer(t, func(*fakeDatabase) {})
		s.keepUp(t)
		time.Sleep(maxPause)
		s.pushHere(nil)
		s.pushHere(nil)
		group, err := s.Subscribe(t.Context(), db.SubscribeParams{Queue: "a", ConsumerGroup: "g"})
		require.NoError(t, err)
		args := db.ClaimParams{Queue: "a", ConsumerGroup: "g", Batch: 1, MaxPartitions: 2, LeaseMode: SeparateLeases}
		for range 2 {
			rows, err := group.Claim(t.Context(), args, 1, false)
			require.NoError(t, err)
			require.Len(t, rows, 1)
		}
	})
}

// The claims of other keys leave nothing that is ready, because the busy key has a lease.
func TestTheEndOfABusyKeysLeaseIsNotFollowedByAPause(t *testing.T) {
	t.Parallel()
	for name, endsDuringClaim := range map[string]bool{"it ends during a pause": false, "it ends during a claim": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var busy *fakePartition
				s := newPacedServer(t, func(d *fakeDatabase) { busy = d.addPartition("a") })
				s.keepUp(t)
				for range 50 {
					s.pushHere(busy)
					s.pushHere(busy)
					held, err := s.wait(wholeQueue("a", "g"), time.Second)
					require.NoError(t, err)
					s.pushHere(nil)
					if endsDuringClaim {
						time.AfterFunc(time.Nanosecond, func() { s.complete(held) })
					}
					s.receive(t, 100)
					if !endsDuringClaim {
						s.complete(held)
					}
					_, took := s.receive(t, 100)
					require.LessOrEqual(t, took, longestCall)
				}
			})
		})
	}
}

func TestAPopThatDoesNotWaitIsNotPaced(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newPacedServer(t, func(*fakeDatabase) {})
		s.keepUp(t)
		s.pushHere(nil)
		group, err := s.Subscribe(t.Context(), db.SubscribeParams{Queue: "a", ConsumerGroup: "g"})
		require.NoError(t, err)
		args := db.ClaimParams{Queue: "a", ConsumerGroup: "g", Batch: 1, MaxPartitions: 2, LeaseMode: SeparateLeases}
		for _, c := range []struct {
			immediate bool
			messages  int
		}{{false, 0}, {true, 1}} {
			rows, err := group.Claim(t.Context(), args, 2, c.immediate)
			require.NoError(t, err)
			require.Len(t, rows, c.messages)
		}
	})
}

package waiting

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// cost returns the calls that the server makes during f, and the rows that they read.
func (s *testServer) cost(f func()) (calls map[string]int, rowsRead int) {
	s.db.locked(func() { s.db.calls, s.db.rowsRead = map[string]int{}, 0 })
	f()
	s.db.locked(func() { calls, rowsRead, s.db.calls = s.db.calls, s.db.rowsRead, map[string]int{} })
	return calls, rowsRead
}

// consumeTrickle pushes ten messages to a new partition of queue a, here and elsewhere, and consumes each.
func (s *testServer) consumeTrickle(t *testing.T) {
	var p *fakePartition
	s.db.locked(func() { p = s.db.addPartition("a") })
	for i := range int64(10) {
		received := s.waitLater(wholeQueue("a", "g"))
		time.Sleep(time.Second)
		if s.db.locked(func() { s.db.push(p) }); i%2 == 0 {
			s.Written(queueKey("a"), p.name, p.id, i)
		}
		rows := <-received
		require.Len(t, rows, 1)
		s.db.locked(func() { *p.cursor("g") = fakeCursor{committed: i} })
		s.Released("g", p.id, rows[0].LeaseID, true)
	}
}

// Whatever else waits or is blocked, a message costs one claim of one partition, and the only other call is the feed's.
//
//test:slow
func TestCostDependsOnlyOnTraffic(t *testing.T) {
	t.Parallel()
	block := func(s *testServer, lease string) {
		for range DefaultCapacity + 5000 {
			p := s.db.addPartition("a")
			p.head, p.cursors["g"] = 0, &fakeCursor{committed: -1, lease: lease, blockedUntil: time.Now().Add(time.Hour)}
		}
	}
	wait := func(s *testServer, pop func(name string) testPop) {
		for i := range 2000 {
			s.waitLater(pop(fmt.Sprint("other", i)))
		}
	}
	restrict := func(s *testServer, controls fakeControls) {
		for i := range 2000 {
			queue := fmt.Sprint("other", i)
			s.db.addPartition(queue).head, s.db.addPartition(queue).head = 0, 0
			s.db.queues[queue][0].cursors["g"] = &fakeCursor{committed: -1, lease: "long", blockedUntil: time.Now().Add(time.Hour)}
			s.db.controls[[2]string{queue, "g"}] = &controls
		}
		wait(s, func(name string) testPop { return wholeQueue(name, "g") })
	}
	for name, prepare := range map[string]func(*testServer){
		"nothing":                   func(*testServer) {},
		"pops of other queues":      func(s *testServer) { wait(s, func(name string) testPop { return wholeQueue(name, "g") }) },
		"pops of other partitions":  func(s *testServer) { wait(s, func(name string) testPop { return onePartition("a", name, "g") }) },
		"pops by other labels":      func(s *testServer) { wait(s, func(name string) testPop { return byLabels(name, "", "g") }) },
		"partitions in a back-off":  func(s *testServer) { block(s, "") },
		"leased partitions":         func(s *testServer) { block(s, "long") },
		"paused groups":             func(s *testServer) { restrict(s, fakeControls{paused: true}) },
		"groups without a slot":     func(s *testServer) { restrict(s, fakeControls{slots: 1}) },
		"groups without any tokens": func(s *testServer) { restrict(s, fakeControls{nextTokenAt: time.Now().Add(time.Hour)}) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newTestServer(newFakeDatabase(1), 0)
				defer s.stop()
				s.db.locked(func() { prepare(s) })
				_, err := s.wait(wholeQueue("a", "g"), 3*time.Second)
				require.NoError(t, err)

				calls, rowsRead := s.cost(func() { s.consumeTrickle(t) })

				require.InDelta(t, 10*time.Second/PollInterval, calls["feed"], 15)
				delete(calls, "feed")
				require.Equal(t, map[string]int{"claim": 10}, calls)
				require.Equal(t, 10, rowsRead)
			})
		})
	}
}

// Pushes from SQL send no notification. They are polled for more often only while they keep arriving for a waiting pop.
func TestSteadyPushesFromElsewhereArriveSooner(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		s.waitLater(wholeQueue("idle", "g"))
		var delay time.Duration
		for i := range 101 {
			received := s.waitLater(wholeQueue("a", "g"))
			time.Sleep(3 * time.Millisecond)
			s.db.locked(func() { s.db.push(s.db.addPartition("a")) })
			pushed := time.Now()
			if require.Len(t, <-received, 1); i > 0 {
				delay += time.Since(pushed)
			}
		}
		require.LessOrEqual(t, delay/100, minInterval)

		time.Sleep(time.Second)
		calls, _ := s.cost(func() {
			for range 200 {
				s.db.locked(func() { s.db.push(s.db.addPartition("unread")) })
				time.Sleep(5 * time.Millisecond)
			}
		})
		require.InDelta(t, time.Second/PollInterval, calls["feed"], 2)
	})
}

// The server knows its own spread pushes by the name Default. They are no reason to poll more often, but a pop that
// waits for the partition by its real name learns of them too.
func TestOwnSpreadPushesDoNotCountAsPushesFromElsewhere(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		push := func(p *fakePartition) {
			s.db.locked(func() { s.db.push(p) })
			s.Written(queueKey("a"), "Default", p.id, 0)
		}
		var p *fakePartition
		calls, _ := s.cost(func() {
			for range 200 {
				received := s.waitLater(wholeQueue("a", "g"))
				time.Sleep(5 * time.Millisecond)
				s.db.locked(func() { p = s.db.addPartition("a") })
				push(p)
				require.Len(t, <-received, 1)
			}
		})
		require.InDelta(t, time.Second/PollInterval, calls["feed"], 5)

		s.db.locked(func() { p = s.db.addPartition("a") })
		received := s.waitLater(onePartition("a", p.name, "pinned"))
		time.Sleep(time.Second)
		push(p)
		pushed := time.Now()
		require.Len(t, <-received, 1)
		require.LessOrEqual(t, time.Since(pushed), 2*PollInterval)
	})
}

func TestRepairsShareCalls(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 10*time.Second)
		defer s.stop()
		for i := range 1000 {
			s.waitLater(wholeQueue(fmt.Sprint(i), "g"))
			s.waitLater(onePartition("a", fmt.Sprint(i), "g"))
		}
		time.Sleep(5 * time.Second)
		calls, rowsRead := s.cost(func() { time.Sleep(10 * time.Second) })
		require.Equal(t, 2000, rowsRead, "each is looked at once")
		require.Less(t, calls["list"]+calls["probe"], 100)
	})
}

func TestIdleWatchesShareTheirCalls(t *testing.T) {
	t.Parallel()
	measure := func(groups int) (calls map[string]int) {
		synctest.Test(t, func(t *testing.T) {
			s := newTestServer(newFakeDatabase(1), 10*time.Second)
			defer s.stop()
			var keys []Key
			for i := range groups {
				keys = append(keys, wholeQueue(fmt.Sprint(i), "g").Key)
			}
			watch := func() {
				for range 30 {
					ctx, cancel := context.WithTimeout(s.ctx, 4*time.Second+time.Millisecond)
					woken, err := s.Watch(ctx, keys)
					cancel()
					require.NoError(t, err)
					require.Empty(t, woken)
				}
			}
			watch()
			calls, _ = s.cost(watch)
		})
		require.GreaterOrEqual(t, calls["touched groups"], 2*groups, "they stay active")
		require.Zero(t, calls["list"]+calls["claim"])
		return calls
	}
	// The timers of the groups end together, but the first may start its call before the others are added.
	require.LessOrEqual(t, measure(10)["probe"], 12*3)
	require.LessOrEqual(t, measure(200)["probe"], 12*3)
}

// The jobs that follow a pause read none of the partitions that wait in a back-off.
func TestAnIdleWorkerKeepsALongList(t *testing.T) {
	t.Parallel()
	for _, unordered := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			const blocked = 1000
			s, pop := newTestServer(newFakeDatabase(1), 0), wholeQueue("a", "g")
			defer s.stop()
			pop.watches, s.db.unordered["a"] = true, unordered
			for range blocked {
				p := s.db.addPartition("a")
				p.head, p.cursors["g"] = 0, &fakeCursor{committed: -1, blockedUntil: time.Now().Add(24 * time.Hour)}
			}
			p := s.db.addPartition("a")
			for i := range int64(4) {
				calls, rowsRead := s.cost(func() {
					received := s.waitLater(pop)
					time.Sleep(5 * time.Minute)
					s.db.locked(func() { s.db.push(p) })
					rows := <-received
					require.Len(t, rows, 1)
					s.db.locked(func() { *p.cursor("g") = fakeCursor{committed: i} })
					s.Released("g", p.id, rows[0].LeaseID, true)
				})
				if i > 0 {
					require.Less(t, rowsRead, blocked/10, "unordered: %t, calls: %v", unordered, calls)
				}
			}
			time.Sleep(time.Minute)
			require.False(t, s.IsSubscribed(queueKey("a"), "g"), "without a watch, the list is dropped")
		})
	}
}

// A message wakes one of many workers. The others follow only if it is left over.
func TestAWriteWakesOneWatchAndThenAll(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		p, pop, woken := s.db.addPartition("a"), wholeQueue("a", "g"), make(chan []int, 5)
		for range cap(woken) {
			s.tasks.Go(func() {
				positions, _ := s.Watch(s.ctx, []Key{wholeQueue("b", "g").Key, pop.Key})
				woken <- positions
			})
		}
		push := func(offset int64) {
			time.Sleep(time.Second)
			require.Empty(t, woken)
			s.db.locked(func() { s.db.push(p) })
			s.Written(queueKey("a"), p.name, p.id, offset)
			synctest.Wait()
			require.Len(t, woken, 1)
			require.Equal(t, []int{1}, <-woken)
		}
		push(0)
		rows, err := s.attempt(pop, true)
		require.NoError(t, err)
		s.db.locked(func() { *p.cursor("g") = fakeCursor{committed: 0} })
		s.Released("g", p.id, rows[0].LeaseID, true)

		push(1)
		time.Sleep(2 * handOver)
		require.Len(t, woken, 3)
	})
}

func TestAWriteBetweenTwoWatchesEndsTheSecond(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		watch := func() []int {
			ctx, cancel := context.WithTimeout(s.ctx, time.Second)
			defer cancel()
			woken, err := s.Watch(ctx, []Key{wholeQueue("a", "g").Key})
			require.NoError(t, err)
			return woken
		}
		p := s.db.addPartition("a")
		require.Empty(t, watch())
		s.db.locked(func() { s.db.push(p) })
		s.Written(queueKey("a"), p.name, p.id, 0)
		require.Equal(t, []int{0}, watch())
		require.Equal(t, []int{0}, watch(), "nobody has taken the message")
	})
}

func TestFailedReadsKeepTheLists(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		p := s.db.addPartition("a")
		received := s.waitLater(wholeQueue("a", "g"))
		time.Sleep(time.Second)
		calls, _ := s.cost(func() {
			s.db.locked(func() {
				s.db.push(p)
				s.db.downUntil = time.Now().Add(5 * time.Second)
			})
			time.Sleep(time.Second)
			require.False(t, s.IsFollowing())
			require.True(t, s.IsListed(queueKey("a"), "g"))
			require.Len(t, <-received, 1)
		})
		require.Equal(t, map[string]int{"feed": 1, "claim": 1}, calls)
	})
}

// A pop that is woken during an outage fails, so the failure of its group's first listing must not wake it.
func TestAPopOutlastsAnOutageThatBeginsAfterItsFirstAttempt(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		p := s.db.addPartition("a")
		s.waitLater(wholeQueue("other", "g")) // the first read of the feed wakes all pops
		time.Sleep(time.Second)
		s.db.locked(func() {
			before := s.db.calls["claim"]
			s.db.afterCall = func() {
				if s.db.calls["claim"] > before && s.db.downUntil.IsZero() {
					s.db.downUntil = time.Now().Add(5 * time.Second)
				}
			}
		})
		received := s.waitLater(wholeQueue("a", "g"))
		time.Sleep(time.Second)
		require.False(t, s.IsFollowing(), "the outage has begun")
		s.db.locked(func() { s.db.push(p) })
		require.Len(t, <-received, 1)
	})
}

//test:slow
func TestNoCallsAfterTheLastPop(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 10*time.Second)
		defer s.stop()
		s.waitLater(wholeQueue("a", "g"))
		s.waitLater(byLabels("n", "", "g"))
		time.Sleep(time.Hour + 2*idleTimeout)
		calls, _ := s.cost(func() { time.Sleep(time.Hour) })
		require.Empty(t, calls)
		s.mu.Lock()
		defer s.mu.Unlock()
		require.Empty(t, s.groups)
		require.Empty(t, s.bySource)
		require.Empty(t, s.byQueue)
	})
}

// Retention passes a group that has been inactive for groupIdleSeconds, and these pops make no database call.
func TestGroupsStayActiveWithoutClaims(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		calls, _ := s.cost(func() {
			for range 6 {
				_, err := s.attempt(wholeQueue("a", "g"), true)
				require.NoError(t, err)
				time.Sleep(5 * time.Second)
			}
			time.Sleep(idleTimeout)
		})
		require.Equal(t, 1, calls["touched groups"], "after its last pop")

		s.waitLater(wholeQueue("a", "g"))
		s.waitLater(onePartition("a", "p", "g"))
		s.waitLater(byLabels("n", "", "g"))
		for range 5 {
			calls, _ = s.cost(func() { time.Sleep(time.Minute + time.Second) })
			require.GreaterOrEqual(t, calls["touched groups"], 3)
		}
	})
}

// A partition that an open transaction has locked looks ready to every probe.
func TestProbesThatWakeInVainSlowDown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		p := s.db.addPartition("a")
		s.db.push(p)
		p.cursor("g").lockedUntil = never
		s.waitLater(onePartition("a", p.name, "g"))
		early, _ := s.cost(func() { time.Sleep(1100 * time.Millisecond) })
		time.Sleep(10 * time.Second)
		late, _ := s.cost(func() { time.Sleep(10 * time.Second) })
		require.Equal(t, 4, early["probe"])
		require.InDelta(t, 10, late["claim"], 1)
	})
}

package waiting

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"time"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/db"
)

// testServer uses a Tracker as package consume does, in a synctest bubble.
type testServer struct {
	*Tracker
	db    *fakeDatabase
	ctx   context.Context
	leave context.CancelFunc // ends the pops
	tasks sync.WaitGroup
}

// faults ends the tests at a fault that the Tracker would otherwise log and repair.
type faults struct{}

func (faults) Write(line []byte) (int, error) { panic(string(line)) }

// testPop is a pop of several leases.
type testPop struct {
	Key
	autoAck        bool
	leases         int32 // 0 means two
	unorderedBatch int32
	watches        bool // as the loop of an idle task does
}

func newTestServer(d *fakeDatabase, repair time.Duration) *testServer {
	s := &testServer{db: d}
	s.ctx, s.leave = context.WithCancel(context.Background())
	s.Tracker = New(
		Config{Repair: repair, ProbeInitial: 100 * time.Millisecond, ProbeMax: time.Second, ProbeThreshold: 3, ProbeFactor: 2},
		Deps{Database: d, Announcements: d, Counters: metrics.NewCounters(), Log: slog.New(slog.NewTextHandler(faults{}, &slog.HandlerOptions{Level: slog.LevelError})), Tasks: &s.tasks, WhileWaiting: func(context.Context) {}})
	return s
}

func (s *testServer) stop() {
	s.leave()
	s.Close()
	s.tasks.Wait()
}

func queueKey(queue string) ident.QueueKey { return ident.QueueKey{Queue: queue} }

func wholeQueue(queue, group string) testPop {
	return testPop{Key: Key{Source{QueueKey: queueKey(queue)}, group}}
}

func onePartition(queue, partition, group string) testPop {
	return testPop{Key: Key{namedSources(queueKey(queue), partition)[1], group}}
}

func byLabels(namespace, task, group string) testPop {
	return testPop{Key: Key{Source{QueueKey: queueKey(ident.DiscoveryQueue), Labels: ident.Labels{Namespace: namespace, Task: task}}, group}}
}

func (p testPop) isDirect() bool { return p.Pinned || p.Queue == ident.DiscoveryQueue }

// attempt claims once. An immediate pop does not wait.
func (s *testServer) attempt(p testPop, immediate bool) (rows []db.SliceRow, err error) {
	defer func() { s.RecordOwner(rows, p.Source) }()
	if p.isDirect() {
		err = s.db.Call(s.ctx, func(context.Context, db.Querier) error {
			s.db.calls["claim"]++
			for _, partition := range s.db.partitionsOf(p.Source) {
				s.db.moveArrivals(partition.queue)
			}
			rows = s.db.deliver(s.db.partitionsOf(p.Source), p.Group, !p.autoAck, 2, false)
			return nil
		})
		return rows, err
	}
	args := db.ClaimParams{Queue: p.Queue, ConsumerGroup: p.Group, Batch: 9, MaxPartitions: cmp.Or(p.leases, 2), LeaseMode: SeparateLeases, UnorderedBatch: p.unorderedBatch}
	if p.autoAck {
		args.LeaseMode = NoLease
	}
	for catchUp := immediate; ; catchUp = false {
		group, err := s.Subscribe(s.ctx, db.SubscribeParams{Queue: p.Queue, ConsumerGroup: p.Group})
		if err != nil {
			return nil, err
		}
		if !catchUp {
			return group.Claim(s.ctx, args, int(args.MaxPartitions)+1, immediate)
		}
		if _, err := group.CatchUp(s.ctx); err != nil {
			return nil, err
		}
	}
}

// wait is a waiting pop.
func (s *testServer) wait(p testPop, timeout time.Duration) (rows []db.SliceRow, err error) {
	ctx, cancel := context.WithTimeout(s.ctx, timeout)
	defer cancel()
	for p.watches {
		pop := p
		pop.watches = false
		if rows, err = s.wait(pop, 50*time.Millisecond); err != nil || len(rows) > 0 {
			return rows, err
		}
		if err = s.watch(ctx, p.Key); err != nil {
			return nil, err
		}
	}
	w := s.Enter(p.Key, p.autoAck)
	defer w.Leave()
	for {
		if rows, err = s.attempt(p, false); err != nil || len(rows) > 0 || !w.Wait(ctx) {
			return rows, err
		}
	}
}

// watch returns when a group is woken. Each request also has an idle group, and there is a gap before the next.
func (s *testServer) watch(ctx context.Context, key Key) error {
	for ctx.Err() == nil {
		request, cancel := context.WithTimeout(ctx, 700*time.Millisecond)
		woken, err := s.Watch(request, []Key{key, wholeQueue("idle", "g").Key})
		if cancel(); err != nil || len(woken) > 0 && woken[0] == 0 {
			return err
		}
		time.Sleep(watchGap)
	}
	return ctx.Err()
}

const watchGap = 30 * time.Millisecond

// waitLater starts a pop that waits for an hour.
func (s *testServer) waitLater(p testPop) <-chan []db.SliceRow {
	result := make(chan []db.SliceRow, 1)
	s.tasks.Go(func() {
		rows, _ := s.wait(p, time.Hour)
		result <- rows
	})
	return result
}

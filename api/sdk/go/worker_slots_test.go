package regent_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

// meter counts the handlers that run at once.
type meter struct {
	mu        sync.Mutex
	now, peak int
}

func (m *meter) during(f func()) {
	m.add(1)
	defer m.add(-1)
	f()
}

func (m *meter) add(n int) (now, peak int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.now += n
	m.peak = max(m.peak, m.now)
	return m.now, m.peak
}

func (m *meter) await(t *testing.T, count int) {
	require.Eventually(t, func() bool { now, _ := m.add(0); return now >= count }, 2*time.Minute, 10*time.Millisecond)
}

func (m *meter) requirePeak(t *testing.T, want int) {
	_, peak := m.add(0)
	require.Equal(t, want, peak)
}

func numberTask(t *testing.T, name string, handle func(context.Context, int) (int, error)) *regent.Task[int, int] {
	return regent.NewTaskWithOutput(fmt.Sprint(t.Name()[len("TestTasks/"):], " ", name), regent.TaskOptions[int]{RetryLimit: new(0)},
		func(ctx context.Context, m regent.Message[int]) (int, error) { return handle(ctx, m.Value) })
}

// holdingTask returns a task whose jobs each run until they receive from release.
func holdingTask(t *testing.T, name string, m *meter, release <-chan struct{}) *regent.Task[int, int] {
	return numberTask(t, name, func(_ context.Context, n int) (int, error) {
		m.during(func() {
			select {
			case <-release:
			case <-t.Context().Done():
			}
		})
		return n, nil
	})
}

func echo(_ context.Context, n int) (int, error) { return n, nil }

func (f taskFixture) runLimited(t *testing.T, limit int, stall time.Duration, logger *slog.Logger, tasks ...regent.AnyTask) {
	w := regent.NewWorker(f.c)
	w.NoSignals, w.Logger, w.MaxRunning = true, logger, limit
	regent.SetStallTime(w, stall)
	for _, task := range tasks {
		w.Add(task, regent.Consumer{Grace: -1})
	}
	ended := make(chan error)
	go func() { ended <- w.Run(t.Context()) }()
	t.Cleanup(func() { require.NoError(t, <-ended) })
}

func (f taskFixture) enqueueNumbers(t *testing.T, task *regent.Task[int, int], count int) (jobs []*regent.Job[int]) {
	for n := range count {
		jobs = append(jobs, must(task.Enqueue(t.Context(), f.c, n)))
	}
	return jobs
}

func requireNumbers(t *testing.T, jobs []*regent.Job[int]) {
	for n, job := range jobs {
		require.Equal(t, n, must(wait(t, job)))
		require.Equal(t, 1, must(job.Status(t.Context())).Attempts)
	}
}

// maxRunning fills the slots with slow jobs. The others stay pending, and one free slot then serves all the quick ones.
func (f taskFixture) maxRunning(t *testing.T) {
	var m meter
	release := make(chan struct{})
	slow, quick := holdingTask(t, "slow", &m, release), numberTask(t, "quick", echo)
	slowJobs := f.enqueueNumbers(t, slow, 8)
	f.runLimited(t, 3, time.Hour, quiet, slow, quick)
	m.await(t, 3)
	quickJobs := f.enqueueNumbers(t, quick, 10)
	time.Sleep(700 * time.Millisecond) // longer than a lease may wait for a slot
	require.Eventually(t, func() bool {
		pending := 0
		for _, job := range append(quickJobs, slowJobs...) {
			if must(job.Status(t.Context())).State == rest.JobPending {
				pending++
			}
		}
		return pending == 15
	}, 2*time.Minute, 50*time.Millisecond)
	for range 4 { // one free slot is enough, unless a busy machine makes the task miss its turn
		release <- struct{}{}
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		_, _ = quickJobs[9].Wait(ctx)
		cancel()
	}
	requireNumbers(t, quickJobs)
	close(release)
	requireNumbers(t, slowJobs)
	m.requirePeak(t, 3)
}

func (f taskFixture) waitingHandlers(t *testing.T) {
	var m meter
	work := func(_ context.Context, n int) (int, error) {
		m.during(func() { time.Sleep(20 * time.Millisecond) })
		return n, nil
	}
	child := numberTask(t, "child", work)
	parent := numberTask(t, "parent", func(ctx context.Context, n int) (int, error) {
		n, err := must(child.Enqueue(ctx, f.c, n)).Wait(ctx)
		if err != nil {
			return 0, err
		}
		return work(ctx, n)
	})
	jobs := f.enqueueNumbers(t, parent, 6)
	f.runLimited(t, 1, time.Hour, quiet, parent, child)
	requireNumbers(t, jobs)
	m.requirePeak(t, 1)
}

func (f taskFixture) heldSlots(t *testing.T) {
	var m meter
	var named atomic.Bool
	holder, other := holdingTask(t, "holder", &m, nil), holdingTask(t, "other", &m, nil)
	logger := slog.New(slog.NewTextHandler(io.Discard, &slog.HandlerOptions{ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == "tasks" && a.Value.String() == holder.Name()+" (2)" {
			named.Store(true)
		}
		return a
	}}))
	f.enqueueNumbers(t, holder, 4)
	f.runLimited(t, 2, 200*time.Millisecond, logger, holder, other)
	m.await(t, 2)
	f.enqueueNumbers(t, other, 3)
	require.Eventually(t, named.Load, 2*time.Minute, 10*time.Millisecond)
	time.Sleep(700 * time.Millisecond)
	m.requirePeak(t, 2)
}

func (f taskFixture) hungSlots(t *testing.T) {
	var m meter
	task := holdingTask(t, "hung", &m, nil)
	f.enqueueNumbers(t, task, 2)
	w := regent.NewWorker(f.c)
	w.NoSignals, w.Logger, w.MaxRunning = true, quiet, 1
	regent.SetStallTime(w, 200*time.Millisecond)
	w.Add(task, regent.Consumer{Timeout: 50 * time.Millisecond, Grace: -1})
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	require.ErrorAs(t, w.Run(ctx), new(*regent.AbandonedError))
	require.NoError(t, ctx.Err())
	m.requirePeak(t, 1)
}

// A lease waits for its slot for too long while the worker reads the controls, which it does before it leases ahead.
//
//test:slow
func TestATaskKeepsItsTurnAfterASlowReadOfTheControls(t *testing.T) {
	t.Parallel()
	var slow atomic.Bool
	release := make(chan struct{})
	c := serve(t, func(_ http.ResponseWriter, r *http.Request) bool {
		if strings.HasSuffix(r.URL.Path, "/controls") && slow.Load() {
			time.Sleep(700 * time.Millisecond)
		}
		return false
	})
	task := regent.NewTaskWithOutput("t", regent.TaskOptions[int]{Concurrency: 1}, func(_ context.Context, m regent.Message[int]) (int, error) {
		if m.Value < 0 {
			<-release
		}
		return m.Value, nil
	})
	f := taskFixture{c: c}
	jobs := f.enqueueNumbers(t, task, 20)
	f.runLimited(t, 1, time.Hour, quiet, task)
	requireNumbers(t, jobs)
	time.Sleep(regent.ShareInterval)
	slow.Store(true)
	must(regent.Push(t.Context(), c, "t", regent.Item[int]{Value: -1}, regent.Item[int]{Value: -1}))
	time.Sleep(time.Second)
	close(release)
	requireNumbers(t, f.enqueueNumbers(t, task, 1))
}

func TestNegativeMaxRunning(t *testing.T) {
	t.Parallel()
	w := regent.NewWorker(nil)
	w.MaxRunning = -1
	require.EqualError(t, w.Run(t.Context()), "the option MaxRunning must not be negative, but is -1")
}

func TestTheGraceOfAWorkerAppliesToItsTasks(t *testing.T) {
	t.Parallel()
	c := serve(t, func(http.ResponseWriter, *http.Request) bool { return false })
	running, stop := context.WithCancel(t.Context())
	defer stop()
	task := regent.NewTask("t", regent.TaskOptions[int]{}, func(ctx context.Context, _ regent.Message[int]) error {
		stop()
		select {
		case <-ctx.Done():
		case <-time.After(15 * time.Second): // less than the default
			t.Error("the handler was not canceled")
		}
		return nil
	})
	must(task.Enqueue(t.Context(), c, 1))
	w := regent.NewWorker(c)
	w.NoSignals, w.Logger, w.Grace = true, quiet, time.Millisecond
	w.Add(task, regent.Consumer{})
	require.NoError(t, w.Run(running))
}

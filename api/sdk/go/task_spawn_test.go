package regent_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

type addFunc = func(int, regent.EnqueueOptions) error

func childTask[R any](t *testing.T, handle func(regent.Message[int]) (R, error)) *regent.Task[int, R] {
	return regent.NewTaskWithOutput(t.Name()+" child", intOptions{RetryLimit: new(0), Concurrency: 50}, func(_ context.Context, m regent.Message[int]) (R, error) {
		return handle(m)
	})
}

func ownPayload(m regent.Message[int]) (int, error) { return m.Value, nil }

func resultsOf[R any](ctx context.Context) func(*regent.Children[R], error) ([]R, error) {
	return func(children *regent.Children[R], err error) ([]R, error) {
		if err != nil {
			return nil, err
		}
		return children.Results(ctx, 0)
	}
}

func (f stepFixture) children(t *testing.T) {
	var pushes trail
	c := f.server.Client(regent.WithPushMiddleware(func(ctx context.Context, messages []regent.Outgoing, next func(context.Context) error) error {
		pushes.add(fmt.Sprint(len(messages), strings.TrimPrefix(messages[0].Queue, t.Name())))
		messages[0].Headers["trace"] = "first"
		return next(ctx)
	}))
	child := childTask(t, func(m regent.Message[int]) (string, error) {
		return fmt.Sprint(m.Value, m.Headers["trace"], m.Headers["own"]), nil
	})
	silent := regent.NewTask(t.Name()+" silent", intOptions{}, func(context.Context, regent.Message[int]) error { return nil })
	task := stepTask(t, intOptions{}, func(ctx context.Context, _ regent.Message[int]) ([]string, error) {
		outputs, err := resultsOf[string](ctx)(child.SpawnMany(ctx, "many", []int{3, 1, 1}))
		if err != nil {
			return nil, err
		}
		none := must(resultsOf[string](ctx)(child.SpawnMany(ctx, "none", nil)))
		one := must(child.SpawnWith(ctx, "one", 9, regent.EnqueueOptions{Headers: regent.Headers{"own": "!"}}))
		if _, err := must(silent.Spawn(ctx, "silent", 0)).Result(ctx, time.Hour); err != nil {
			return nil, err
		}
		output, err := one.Result(ctx, 0)
		return slices.Concat(outputs, none, []string{output}), err
	})
	job := start(t, c, task, child, silent)
	require.Equal(t, []string{"3first", "1", "1", "9first!"}, must(wait(t, job)))
	require.Equal(t, []string{"1", "3 child", "1 child", "1 silent"}, pushes.all())
	require.Equal(t, &rest.ChildCounts{Task: child.Name(), Total: 3, Completed: 3}, must(job.Journal(t.Context()))[0].Children)
}

func (f stepFixture) failedChildren(t *testing.T) {
	var repaired atomic.Bool
	var seen trail
	child := childTask(t, func(m regent.Message[int]) (int, error) {
		if m.Value == 2 && !repaired.Load() {
			return 0, errDeclined
		}
		return m.Value, nil
	})
	task := stepTask(t, intOptions{}, func(ctx context.Context, _ regent.Message[int]) ([]int, error) {
		children := must(child.SpawnMany(ctx, "parts", []int{1, 2, 3}))
		outputs, err := children.Results(ctx, 0)
		if failure, failed := errors.AsType[*regent.ChildFailedError](err); failed {
			seen.add(fmt.Sprint(failure.Name, " ", failure.Completed, failure.Failed))
			for o, err := range children.Outcomes(ctx) {
				status := must(must(child.Job(f.c, o.Reference)).Status(ctx))
				seen.add(fmt.Sprintf("%s %v %q %v %v", o.State, o.Output != nil, o.Error, status.State == o.State, err))
			}
		}
		return outputs, err
	})
	job := start(t, f.c, task, child)
	requireFailure(t, job, rest.JobDeadLetter, fmt.Sprintf(`spawn "parts": 1 of 3 children have failed; the first, of task %q: declined`, child.Name()))
	require.Equal(t, []string{"parts 2 1", `completed true "" true <nil>`, `dead_letter false "declined" true <nil>`, `completed true "" true <nil>`}, seen.all())
	repaired.Store(true)
	redrive(t, f.c, task)
	require.Equal(t, []int{1, 2, 3}, must(wait(t, job)))
}

func (f stepFixture) childTimeout(t *testing.T) {
	child := childTask(t, ownPayload)
	task := stepTask(t, intOptions{}, func(ctx context.Context, _ regent.Message[int]) (string, error) {
		c := must(child.Spawn(ctx, "part", 7))
		if err := c.Wait(ctx, 100*time.Millisecond); !errors.Is(err, regent.ErrChildTimeout) {
			return "", err
		}
		state := must(regent.Step(ctx, "look", func(ctx context.Context) (rest.JobState, error) {
			for o, err := range c.Outcomes(ctx) {
				return o.State, err
			}
			return "", nil
		}))
		output, err := c.Result(ctx, 0)
		return fmt.Sprint(state, " ", output), err
	})
	job := start(t, f.c, task)
	require.Eventually(t, func() bool { return slices.Contains(course(t, job), "step look completed") }, 2*time.Minute, 20*time.Millisecond)
	startWorker(t, f.c, quiet, child)
	require.Equal(t, "unfinished 7", must(wait(t, job)))
}

func (f stepFixture) lostChildOutputs(t *testing.T) {
	child := childTask(t, func(m regent.Message[int]) (string, error) { return strings.Repeat("x", m.Value), nil })
	mistyped := regent.NewTaskWithOutput[int, int](child.Name(), intOptions{}, nil)
	task := stepTask(t, intOptions{}, func(ctx context.Context, m regent.Message[int]) (any, error) {
		if m.Value == 2 {
			return resultsOf[int](ctx)(mistyped.SpawnMany(ctx, "parts", []int{1}))
		}
		children := must(child.SpawnMany(ctx, "parts", []int{1, 70_000}))
		if m.Value == 0 {
			return nil, children.Wait(ctx, 0)
		}
		return children.Results(ctx, 0)
	})
	must(wait(t, start(t, f.c, task, child)))
	requireFailure(t, must(task.Enqueue(t.Context(), f.c, 1)), rest.JobDeadLetter, "the output of child 1 is lost: the output is larger than 64 KiB")
	requireFailure(t, must(task.Enqueue(t.Context(), f.c, 2)), rest.JobDeadLetter, "the output of child 0 is lost: the output cannot be decoded")
}

// The second reading lacks some items, has others, and comes from several goroutines. Equal items are separate children.
func (f stepFixture) interruptedSpawn(t *testing.T) {
	child := childTask(t, ownPayload)
	var readings atomic.Int32
	task := stepTask(t, intOptions{}, func(ctx context.Context, _ regent.Message[int]) ([]int, error) {
		return resultsOf[int](ctx)(child.SpawnFrom(ctx, "parts", func(add addFunc) error {
			if readings.Add(1) == 1 {
				for i := -1; i < 1100; i++ {
					add(max(i, 0), regent.EnqueueOptions{})
				}
				return errDeclined
			}
			var g errgroup.Group
			g.SetLimit(8)
			for i := 1200; i > 500; i-- {
				g.Go(func() error { return add(i, regent.EnqueueOptions{}) })
			}
			return errors.Join(g.Wait(), add(0, regent.EnqueueOptions{}), add(0, regent.EnqueueOptions{}), add(0, regent.EnqueueOptions{}))
		}))
	})
	want := []int{0, 0}
	for i := range 1201 {
		want = append(want, i)
	}
	outputs := must(wait(t, start(t, f.c, task, child)))
	slices.Sort(outputs)
	require.Equal(t, want, outputs)
	require.EqualValues(t, 2, readings.Load(), "a spawn that has ended reads nothing")
}

// Children start while their parent waits inside its spawn, and while it takes long to find the next.
func (f stepFixture) crawl(t *testing.T) {
	var ran trail
	started := make(chan int, 10)
	child := childTask(t, func(m regent.Message[int]) (int, error) {
		started <- m.Value
		return m.Value, nil
	})
	task := stepTask(t, intOptions{}, func(ctx context.Context, _ regent.Message[int]) ([]int, error) {
		return resultsOf[int](ctx)(child.SpawnFrom(ctx, "pages", func(add addFunc) error {
			ran.step(ctx, "first", nil)
			add(1, regent.EnqueueOptions{})
			if _, err := regent.WaitForSignal[any](ctx, "go", 0); err != nil {
				return nil // which must not end the spawn
			}
			time.Sleep(1100 * time.Millisecond)
			add(2, regent.EnqueueOptions{})
			return add(<-started+1, regent.EnqueueOptions{})
		}))
	})
	job := start(t, f.c, task, child)
	require.Equal(t, 1, <-started)
	must(job.SendSignal(t.Context(), "go", nil))
	require.Equal(t, []int{1, 2, 3}, must(wait(t, job)))
	require.Equal(t, []string{"first"}, ran.all())
}

// A wait for children lets the spawns beside it end, but not that whose function is waiting for it.
func (f stepFixture) waitsInsideSpawn(t *testing.T) {
	child := childTask(t, ownPayload)
	task := stepTask(t, intOptions{RetryLimit: new(0)}, func(ctx context.Context, _ regent.Message[int]) ([]int, error) {
		return resultsOf[int](ctx)(child.SpawnFrom(ctx, "pages", func(add addFunc) error {
			g, ctx := errgroup.WithContext(ctx)
			for i := range 3 {
				g.Go(func() error {
					outputs, err := resultsOf[int](ctx)(child.SpawnMany(ctx, fmt.Sprint("index ", i), []int{7}))
					if err != nil {
						return err
					}
					return add(outputs[0], regent.EnqueueOptions{})
				})
			}
			return g.Wait()
		}))
	})
	job := start(t, f.c, task)
	require.Eventually(t, func() bool { return must(job.Status(t.Context())).State == regent.JobPostponed }, 2*time.Minute, 20*time.Millisecond)
	startWorker(t, f.c, quiet, child)
	require.Equal(t, []int{7, 7, 7}, must(wait(t, job)))
}

// The first response to each chunk is lost.
func (f stepFixture) spawnChunks(t *testing.T) {
	var chunks trail
	c := f.through(t, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.URL.Path != "/api/v1/journal/spawn" {
			next.ServeHTTP(w, r)
			return
		}
		var request struct {
			Name     string
			Position int
			Last     bool
			Jobs     []any
		}
		body := must(io.ReadAll(r.Body))
		json.Unmarshal(body, &request)
		r.Body = io.NopCloser(bytes.NewReader(body))
		if chunk := fmt.Sprint(request.Name, " ", request.Position, len(request.Jobs), request.Last); !slices.Contains(chunks.all(), chunk) {
			chunks.add(chunk)
			next.ServeHTTP(httptest.NewRecorder(), r)
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		next.ServeHTTP(w, r)
	})
	child := regent.NewTask[string](t.Name()+" child", regent.TaskOptions[string]{}, nil)
	job := start(t, c, stepTask(t, intOptions{RetryLimit: new(0)}, func(ctx context.Context, _ regent.Message[int]) (any, error) {
		must(child.SpawnMany(ctx, "small", make([]string, 2000)))
		return nil, errorOf(child.SpawnMany(ctx, "large", slices.Repeat([]string{strings.Repeat("x", 400_000)}, 3)))
	}))
	must(wait(t, job))
	require.Equal(t, []string{"small 0 1000 false", "small 1000 1000 true", "large 0 2 false", "large 2 1 true"}, chunks.all())
	entries := must(job.Journal(t.Context()))
	require.Equal(t, []int64{2000, 3}, []int64{entries[0].Children.Total, entries[1].Children.Total})
}

// Push middleware refuses a chunk, and the function that produces the children ignores that.
func (f stepFixture) ignoredAddError(t *testing.T) {
	child := childTask(t, ownPayload)
	var refused atomic.Bool
	c := f.server.Client(regent.WithPushMiddleware(func(ctx context.Context, messages []regent.Outgoing, next func(context.Context) error) error {
		if messages[0].Queue == child.Name() && !refused.Swap(true) {
			return errDeclined
		}
		return next(ctx)
	}))
	var kept atomic.Value
	job := start(t, c, stepTask(t, intOptions{}, func(ctx context.Context, m regent.Message[int]) (int, error) {
		return m.Attempt, errorOf(child.SpawnFrom(ctx, "parts", func(add addFunc) error {
			kept.Store(add)
			for i := range 1001 {
				add(i, regent.EnqueueOptions{})
			}
			return nil
		}))
	}))
	require.Equal(t, 2, must(wait(t, job)))
	require.ErrorContains(t, kept.Load().(addFunc)(0, regent.EnqueueOptions{}), "had returned")
	require.EqualValues(t, 1001, must(job.Journal(t.Context()))[0].Children.Total)
}

func (f stepFixture) tree(t *testing.T) {
	var task *regent.Task[int, int]
	task = stepTask(t, intOptions{Concurrency: 1, MaxConcurrency: 1, RetryLimit: new(0)}, func(ctx context.Context, m regent.Message[int]) (int, error) {
		if m.Value == 2 {
			return 1, nil
		}
		sizes, err := resultsOf[int](ctx)(task.SpawnMany(ctx, "parts", []int{m.Value + 1, m.Value + 1}))
		if err != nil {
			return 0, err
		}
		return 1 + sizes[0] + sizes[1], nil
	})
	require.Equal(t, 7, must(wait(t, start(t, f.c, task))), "a waiting parent holds no slot")
}

// The second of three children fails. After the redrives, only that one runs again.
func (f stepFixture) childrenInTurn(t *testing.T) {
	var ran trail
	child := childTask(t, func(m regent.Message[int]) (any, error) {
		ran.add(fmt.Sprint(m.Value))
		if len(ran.all()) == 2 {
			return nil, errDeclined
		}
		return nil, nil
	})
	task := stepTask(t, intOptions{}, func(ctx context.Context, _ regent.Message[int]) (any, error) {
		for i := range 3 {
			if err := must(child.Spawn(ctx, fmt.Sprint("part ", i), i)).Wait(ctx, 0); err != nil {
				return nil, err
			}
		}
		return nil, nil
	})
	job := start(t, f.c, task, child)
	requireFailure(t, job, rest.JobDeadLetter, `spawn "part 1"`)
	redrive(t, f.c, child)
	redrive(t, f.c, task)
	must(wait(t, job))
	require.Equal(t, []string{"0", "1", "1", "2"}, ran.all())
}

// Children have the ID of a sibling, and that of a child of another spawn.
func (f stepFixture) duplicateChildren(t *testing.T) {
	child := childTask(t, ownPayload)
	task := stepTask(t, intOptions{}, func(ctx context.Context, _ regent.Message[int]) (all []int, _ error) {
		for _, first := range []int{1, 3} {
			outputs, err := resultsOf[int](ctx)(child.SpawnFrom(ctx, fmt.Sprint("from ", first), func(add addFunc) error {
				return errors.Join(add(first, regent.EnqueueOptions{ID: "same"}), add(first+1, regent.EnqueueOptions{ID: "same"}))
			}))
			if err != nil {
				return nil, err
			}
			all = append(all, outputs...)
		}
		return all, nil
	})
	require.Equal(t, []int{1, 1, 3, 3}, must(wait(t, start(t, f.c, task, child))))
}

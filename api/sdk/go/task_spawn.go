package regent

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"
)

// chunkInterval is the time since the last chunk after which SpawnFrom sends the next child at once.
const chunkInterval = time.Second

var errSpawnEnded = errors.New("add was called after the function of SpawnFrom had returned")

// Spawn enqueues a job of this task as a child of the job whose handler has received ctx, once however often that job
// replays. The parent's task needs Steps, and the name must differ from those of its other spawns.
//
// A child belongs to its parent alone, and canceling the parent cancels it. Its ID identifies it only within its spawn, and a
// child of a unique task starts when its key is free. It inherits its parent's priority, unless it has a priority or a key.
func (t *Task[P, R]) Spawn(ctx context.Context, name string, payload P) (*Child[R], error) {
	return t.SpawnWith(ctx, name, payload, EnqueueOptions{})
}

// SpawnWith is [Task.Spawn] with options.
func (t *Task[P, R]) SpawnWith(ctx context.Context, name string, payload P, o EnqueueOptions) (*Child[R], error) {
	children, err := t.spawn(ctx, name, false, func(add func(P, EnqueueOptions) error) error { return add(payload, o) })
	if err != nil {
		return nil, err
	}
	return &Child[R]{*children}, nil
}

// SpawnMany is [Task.Spawn] with a child for each payload.
func (t *Task[P, R]) SpawnMany(ctx context.Context, name string, payloads []P) (*Children[R], error) {
	return t.spawn(ctx, name, false, func(add func(P, EnqueueOptions) error) error {
		for _, payload := range payloads {
			if err := add(payload, EnqueueOptions{}); err != nil {
				return err
			}
		}
		return nil
	})
}

// SpawnFrom is [Task.SpawnMany] for any number of children, with options for each. produce calls add for each child, from
// any goroutine, and should return the errors of add. It may use steps, and waits in its own goroutine, but must not call add inside a step.
// Children are sent in chunks of up to 1,000 or 1 MiB, so they start meanwhile and need no memory.
//
// Once produce has returned nil, no replay calls it. Otherwise the next run calls it again, and recognizes the children that
// exist by their ID, or else their payload, in any order. So give an ID to a payload that varies, such as one with the time.
func (t *Task[P, R]) SpawnFrom(ctx context.Context, name string, produce func(add func(P, EnqueueOptions) error) error) (*Children[R], error) {
	return t.spawn(ctx, name, true, produce)
}

func (t *Task[P, R]) spawn(ctx context.Context, name string, isStream bool, produce func(add func(P, EnqueueOptions) error) error) (_ *Children[R], err error) {
	r, err := requireRun(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { r.awaitSteps(ctx, err) }()
	c, err := r.enter(kindSpawn, name, isStream)
	if err != nil {
		return nil, err
	}
	defer r.leave(c)
	if _, recorded := r.entries[c.entryKey]; !recorded {
		r.countSpawn(1)
		s := &spawn[P, R]{ctx: ctx, run: r, call: c, task: t, name: name, isStream: isStream, sentAt: time.Now()}
		if err := s.finish(callRecovering(func() error { return produce(s.add) })); err != nil {
			return nil, err
		}
		r.countSpawn(-1)
	}
	return &Children[R]{r, name}, nil
}

func (r *jobRun) countSpawn(change int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.unfinishedSpawns += change
}

// spawn collects the children of a spawn that the journal does not have yet.
type spawn[P, R any] struct {
	ctx  context.Context
	run  *jobRun
	call *runCall
	task *Task[P, R]
	name string
	// isStream means that children can arrive slowly.
	isStream bool

	mu         sync.Mutex // held during a request, so that chunks arrive in order
	chunk      []newJob
	size, sent int // the bytes in chunk, and the children before it
	sentAt     time.Time
	// err is the first error of add. A child is then missing, so the spawn cannot end even if produce ignores it.
	err error
}

func (s *spawn[P, R]) add(payload P, o EnqueueOptions) (err error) {
	defer func() {
		if err != nil && innermostCaller() != stepCaller { // a step would wait for itself
			s.run.awaitSteps(s.ctx, err)
		}
	}()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err == nil {
		s.err = s.append(payload, o)
	}
	return s.err
}

func (s *spawn[P, R]) append(payload P, o EnqueueOptions) error {
	if s.isStream && innermostCaller() == stepCaller {
		return s.run.refuseNestedCall(nil)
	}
	if err := cmp.Or(s.run.check(), s.ctx.Err()); err != nil {
		return err
	}
	j, err := s.task.newJob(payload, o, s.task.handle != nil)
	if err != nil {
		return s.run.stop(misuse("spawn %q: jobs[%d]: %w", s.name, s.sent+len(s.chunk), err))
	}
	if len(s.chunk) == chunkJobs || len(s.chunk) > 0 && s.size+j.size() > chunkBytes {
		if err := s.send(false); err != nil {
			return err
		}
	}
	s.chunk, s.size = append(s.chunk, j), s.size+j.size()
	if s.isStream && time.Since(s.sentAt) > chunkInterval {
		return s.send(false)
	}
	return nil
}

// finish sends the last chunk, unless produce has failed with err or has ignored an error.
func (s *spawn[P, R]) finish(err error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer func() { s.err = errSpawnEnded }()
	stopped := s.run.stopReason()
	if IsPostponed(stopped) && len(s.chunk) > 0 { // these children can run while their parent waits
		return cmp.Or(s.send(false), stopped)
	}
	if err := cmp.Or(stopped, err, s.err); err != nil {
		return err
	}
	return s.send(true)
}

// send sends the chunk inside the push middleware, whose own errors are returned as for an enqueue.
func (s *spawn[P, R]) send(isLast bool) error {
	r, c := s.run, s.run.worker.client
	defer func() { s.chunk, s.size, s.sent, s.sentAt = s.chunk[:0], 0, s.sent+len(s.chunk), time.Now() }()
	return c.sending(s.ctx, outgoingJobs(s.chunk), func(ctx context.Context) error {
		if c.isCaptured() {
			return s.sendCaptured(isLast)
		}
		err := r.request(ctx, func(ctx context.Context) error { return c.ensureQueue(ctx, s.task.name, &s.task.definition, transient) })
		if err != nil {
			return err
		}
		_, err = r.send(ctx, c.SpawnJobsWithBody, map[string]any{
			"name": s.name, "call": s.call.order, "queue": s.task.name, "position": s.sent, "last": isLast, "jobs": jobRequests(s.chunk),
		})
		return err
	})
}

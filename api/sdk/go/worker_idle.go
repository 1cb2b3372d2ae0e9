package regent

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	// A request for the idle tasks waits as long as the shortest of their pops, within these limits.
	shortestIdleWait, longestIdleWait = time.Second, 20 * time.Second
	// idlePause is how long the tasks pop for themselves after such a request has failed.
	idlePause = time.Minute
)

// idleTasks waits for all idle tasks of a Worker with one request. The Python and TypeScript clients have the same rules.
//
// A task is idle at first, and from a pop that has waited in vain until it receives a job or the server names it. Each
// request has the tasks that are idle when it is sent, and is never interrupted for another. A task therefore keeps
// popping until a request has it, and one that gets a job at least once in each wait never depends on a request.
//
// After any failure, the tasks pop again. Their pops report and retry the errors.
type idleTasks struct {
	stopping context.Context
	client   *Client
	requests sync.WaitGroup

	mu          sync.Mutex
	wait        time.Duration
	idle        map[*worker]chan struct{} // each is closed when its task must pop
	covered     map[*worker]bool          // the tasks of the running request, or nil if there is none
	pausedUntil time.Time
}

func newIdleTasks(stopping context.Context, c *Client) *idleTasks {
	return &idleTasks{stopping: stopping, client: c, wait: longestIdleWait, idle: map[*worker]chan struct{}{}}
}

// join adds the loop of a task that has not started.
func (t *idleTasks) join(w *worker) {
	t.mu.Lock()
	defer t.mu.Unlock()
	w.idleTasks, t.idle[w] = t, make(chan struct{})
	t.wait = max(min(t.wait, w.Wait), shortestIdleWait)
}

// markBusy records that a task has received jobs. Another of its pops may be parked.
func (t *idleTasks) markBusy(w *worker) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if named, ok := t.idle[w]; ok {
		close(named)
		delete(t.idle, w)
	}
}

// park records that the pop of a task has waited in vain, and returns when the task should pop again.
func (t *idleTasks) park(w *worker) {
	named := make(chan struct{})
	t.mu.Lock()
	t.idle[w] = named
	if t.covered == nil && t.cover() {
		t.requests.Go(t.run)
	}
	covered := t.covered[w]
	t.mu.Unlock()
	if covered {
		select {
		case <-named:
		case <-w.stopping.Done():
		}
	}
}

// cover chooses the tasks of the next request, and reports whether there should be one. The mutex must be held.
func (t *idleTasks) cover() bool {
	if t.covered = nil; len(t.idle) == 0 || t.stopping.Err() != nil || time.Now().Before(t.pausedUntil) {
		return false
	}
	t.covered = map[*worker]bool{}
	for w := range t.idle {
		t.covered[w] = true
	}
	return true
}

// run sends requests for as long as a task is idle.
func (t *idleTasks) run() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for more := true; more; more = t.cover() {
		tasks, wait := slices.Collect(maps.Keys(t.covered)), t.wait
		t.mu.Unlock()
		ready, ok := t.request(tasks, wait)
		t.mu.Lock()
		if !ok {
			t.pausedUntil = time.Now().Add(idlePause)
		}
		for w, named := range t.idle {
			if !ok || ready[w.queue] {
				close(named)
				delete(t.idle, w)
			}
		}
	}
}

// request returns the queues that the server names. An early response without any is a failure: the server is stopping.
func (t *idleTasks) request(tasks []*worker, wait time.Duration) (ready map[string]bool, ok bool) {
	body := rest.WaitRequest{TimeoutMs: int32(wait.Milliseconds())}
	for _, w := range tasks {
		body.Groups = append(body.Groups, rest.WaitingGroup{Queue: w.queue, ConsumerGroup: optional(w.Group)})
	}
	ctx, cancel := context.WithTimeout(context.WithValue(t.stopping, handWritten{}, true), wait+responseTimeout)
	defer cancel()
	sent := time.Now()
	response, err := receive[rest.WaitResponse](t.client.WaitForMessages(ctx, body))
	ready = map[string]bool{}
	for _, group := range response.Ready {
		ready[group.Queue] = true
	}
	return ready, err == nil && (len(ready) > 0 || time.Since(sent) >= wait/2)
}

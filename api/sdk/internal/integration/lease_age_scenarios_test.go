package integration

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// shortLease is the shortest lease, and mostOfLease so much of it that no call may start afterward.
const (
	shortLease  = 1000
	mostOfLease = 800 * time.Millisecond
)

// leaseAgeScenarios let a lease expire in each place where a worker can be held up before a call.
var leaseAgeScenarios = []scenario{
	{name: "expiry: a worker that was frozen while it waited starts nothing", task: orderedTask, run: func(f *fixture) {
		f.freezeAt((*request).isPop)
	}},
	{name: "expiry: nor does it after a renewal whose response has waited", run: func(f *fixture) {
		f.freezeAt(func(r *request) bool {
			r.delayLeases()
			return r.LeaseIds != nil
		})
	}},
	{name: "expiry: the renewal before a call is repeated while the cursor is locked", task: orderedTask, run: func(f *fixture) {
		f.longLeases.Store(true)
		f.onRequest(func(w http.ResponseWriter, r *request) bool {
			r.delayLeases()
			if r.LeaseIds != nil {
				w.Header().Set("Content-Type", "application/json")
				fmt.Fprintf(w, `{"results":[{"leaseId":%q,"success":false,"locked":true,"expiresAt":null}]}`, r.LeaseIds[0])
			}
			return r.LeaseIds != nil
		})
		f.push("a", "ok")
		f.start(workerConfig{LeaseMs: shortLease})
		f.await(4, "extend 1")
		require.Empty(f, f.lines("run"))
		f.intercept.Store(nil)
		f.await(1, "run 1 1")
		require.NotContains(f, f.output.String(), "lease lost")
	}},
	{name: "expiry: a lease that ends before the server responds starts nothing", task: orderedTask, run: func(f *fixture) {
		f.exec(`CREATE FUNCTION public.stall() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(1); RETURN NULL; END';
			CREATE TRIGGER stall AFTER UPDATE ON queen.log_consumers FOR EACH ROW
			WHEN (NEW.worker_id IS NOT NULL AND NEW.attempt_count = 1) EXECUTE FUNCTION public.stall()`)
		f.push("a", "ok")
		f.start(workerConfig{LeaseMs: shortLease})
		f.await(1, "run 1")
		require.NotContains(f, f.lines("run"), "1 1")
	}},
	{name: "expiry: a delivery that arrives after its lease does not count as the start of a job that can expire", task: orderedTask, run: func(f *fixture) {
		f.pushed++
		if f.task == "" { // the enqueue would make the queue a task, whose jobs do not expire for a handler's group
			f.configure(`{}`)
			f.update(`UPDATE queen.queues SET kind = 'log' WHERE name = 'q'`)
		}
		f.exec(`SELECT queen.enqueue_v1('q', '{"n":1,"do":"ok"}', 'a', p_expires_at => now() + '1 hour')`)
		delayed, resume := context.WithCancel(f.Context())
		f.onRequest(func(w http.ResponseWriter, r *request) bool {
			if strings.Contains(r.acks(), "unstarted") {
				time.Sleep(dbtest.Scaled(200 * time.Millisecond)) // a pop must not overtake the release
			}
			response := record(r)
			if strings.Contains(response.Body.String(), "regent-expires-at") {
				<-delayed.Done()
			}
			respond(w, response)
			return true
		})
		f.start(workerConfig{LeaseMs: shortLease, Concurrency: 2})
		f.awaitExpiry()
		f.update(`UPDATE queen.log_cancellations SET expires_at = now()`)
		f.push("a", "ok")
		resume()
		f.await(1, "run 2")
		require.Zero(f, f.count("run", "1 .*"))
	}},
	{name: "expiry: a batch does not go on while its renewals fail", task: orderedTask, run: func(f *fixture) {
		f.push("a", "wait", "ok")
		f.longLeases.Store(true)
		f.start(workerConfig{Batch: 100, LeaseMs: shortLease})
		f.await(1, "run 1")
		resume := f.hold(func(r *request) bool { return r.Acknowledgments == nil && !strings.HasSuffix(r.URL.Path, "/controls") })
		f.cancelAfterExpiry(2)
		f.openGate()
		f.await(1, "lease lost")
		resume()
		f.awaitDone(2)
		require.Zero(f, f.count("run", "2 .*"))
	}},
	{name: "expiry: a stream starts no cycle after a long read of its state", run: func(f *fixture) {
		f.push("a", "ok")
		reading, resume := context.WithCancel(f.Context())
		f.onRequest(func(w http.ResponseWriter, r *request) bool {
			if strings.HasPrefix(r.URL.Path, "/streams/v1/state") {
				<-reading.Done()
			} else if r.LeaseIds != nil {
				http.Error(w, "a proxy's page", http.StatusBadGateway)
			}
			return r.LeaseIds != nil
		})
		f.start(workerConfig{Loop: "stream", LeaseMs: shortLease})
		f.cancelAfterExpiry(1)
		resume()
		f.awaitOutput("run 1|request failed, retrying")
		require.Empty(f, f.lines("run"))
	}},
	{name: "expiry: a handler is not called after its middleware has waited for too long", task: orderedTask, run: func(f *fixture) {
		f.push("a", "wait in middleware")
		f.longLeases.Store(true)
		f.start(workerConfig{Middleware: true, LeaseMs: shortLease})
		f.await(1, "say outer q")
		f.hold(func(r *request) bool { return r.Acknowledgments == nil })
		f.cancelAfterExpiry(1)
		f.openGate()
		f.await(1, "regent: lease lost")
		f.awaitOutput("say outer (ok|error)")
		require.Empty(f, f.lines("run"))
		require.NotContains(f, f.output.String(), "handler failed")
	}},
	{name: "expiry: the time in which the machine was suspended counts", task: orderedTask, run: func(f *fixture) {
		if f.name == "Go" {
			f.Skip("a Go program cannot change its clock; see TestAgeIncludesSuspension")
		}
		f.push("a", "suspend", "ok")
		f.start(workerConfig{Batch: 100, LeaseMs: hourMs})
		f.await(1, "run 1")
		f.expireLeases()
		require.Equal(f, "canceled", f.jobs("cancel", "a", 2))
		f.openGate()
		f.await(1, "lease lost")
		require.Zero(f, f.count("run", "2 .*"))
	}},
	{name: "expiry: a long poll needs no renewal before its call", task: orderedTask, run: func(f *fixture) {
		f.spread(1, "ok") // Python's first pop is short
		f.start(workerConfig{LeaseMs: keptLease})
		f.awaitDone(1)
		f.await(1, "run 1")
		f.await(2, "request /api/v1/pop")
		time.Sleep(keptLease * time.Millisecond)
		before := len(f.output.String())
		f.spread(1, "ok")
		f.awaitDone(2)
		f.await(1, "run 2")
		requests, _, _ := strings.Cut(f.output.String()[before:], "run ")
		require.NotContains(f, requests, "extend")
	}},
}

// delayLeases holds back the response to a pop for so long that the worker must renew its leases before a call.
func (r *request) delayLeases() {
	if !r.isPop() {
		return
	}
	undelayed := *r
	r.server = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		response := record(&undelayed)
		time.Sleep(mostOfLease)
		respond(w, response)
	})
}

// freezeAt starts a worker for a new job, and stops its process just before the response to a request arrives. It wakes
// the worker when the lease has expired and the job is canceled, and checks that the job does not start.
func (f *fixture) freezeAt(matches func(*request) bool) {
	var freeze sync.Once
	var frozen atomic.Bool
	started, lost := make(chan struct{}), strings.Count(f.output.String(), "regent: lease lost")
	f.onRequest(func(w http.ResponseWriter, r *request) bool {
		<-started
		freezes := matches(r)
		response := record(r)
		if freezes {
			freeze.Do(func() {
				check(f.worker.Process.Signal(syscall.SIGSTOP))
				awaitStop(f.worker.Process.Pid)
				frozen.Store(true)
			})
		}
		respond(w, response)
		return true
	})
	f.push("a", "ok")
	f.start(workerConfig{LeaseMs: shortLease})
	close(started)
	require.Eventually(f, frozen.Load, waitLimit, 5*time.Millisecond)
	f.cancelAfterExpiry(f.pushed)
	require.NoError(f, f.worker.Process.Signal(syscall.SIGCONT))
	f.await(lost+1, "regent: lease lost")
	f.terminate()
	f.requireExit(0)
	require.Empty(f, f.lines("run"))
}

// awaitStop waits until all threads of a child process have stopped.
func awaitStop(pid int) {
	for second(syscall.Wait4(pid, nil, syscall.WUNTRACED, nil)) == syscall.EINTR {
	}
}

func (f *fixture) awaitExpiry() {
	f.awaitQuery(`SELECT '' FROM queen.log_consumers WHERE worker_id IS NOT NULL AND lease_expires_at < now()`)
}

// cancelAfterExpiry waits until the lease of partition a has expired, and cancels one of its jobs.
func (f *fixture) cancelAfterExpiry(n int) {
	if f.longLeases.Load() {
		time.Sleep(shortLease * time.Millisecond)
		f.expireLeases()
	}
	f.awaitExpiry()
	require.Equal(f, "canceled", f.jobs("cancel", "a", n))
}

// record returns the server's response to a request.
func record(r *request) *httptest.ResponseRecorder {
	r.Header.Del("Accept-Encoding")
	response := httptest.NewRecorder()
	r.server.ServeHTTP(response, r.Request)
	return response
}

// respond sends a recorded response.
func respond(w http.ResponseWriter, response *httptest.ResponseRecorder) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(response.Code)
	_, _ = w.Write(response.Body.Bytes()) // the worker may have gone
}

package integration

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go/rest"
)

// slotScenarios are about the jobs that get the slots of a worker, and those that hold them when it stops.
var slotScenarios = []scenario{
	{name: "a free slot goes to the highest priority of any task", run: func(f *fixture) {
		r := newRemote(f, workerConfig{MaxRunning: 1, Tasks: []remoteTask{
			{Name: "low"}, {Name: "mixed"}, {Name: "normal"}, {Name: "keyed", Keyed: true, Priority: "high"},
		}})
		r.enqueue("low", "held", `{"priority":"low"}`)
		r.awaitCall("held", 1)
		var waiting []string
		for i := range 2 {
			waiting = append(waiting,
				r.enqueue("low", fmt.Sprint("held-low-", i), `{"priority":"low"}`), r.enqueue("mixed", fmt.Sprint("held-low-", 2+i), `{"priority":"low"}`),
				r.enqueue("normal", fmt.Sprint("held-normal-", i), `{}`), r.enqueue("keyed", fmt.Sprint("held-high-", i), fmt.Sprintf(`{"partition":"%d"}`, i)))
		}
		for _, job := range []string{"low-[23]", "normal-.", "high-."} { // each other task has seen a job, and waits for a slot
			r.awaitOutput("held-" + job + "=unstarted")
		}
		r.awaitLeases(1)
		r.enqueueUrgent("mixed", "held-high-2") // its task no longer pops
		for _, reference := range waiting {
			r.awaitReason(reference, "maxRunning")
		}
		for n := range 10 {
			r.await(n+1, "run held")
			time.Sleep(150 * time.Millisecond) // too long for leasing ahead, after which a released job could miss a slot
			r.end(r.lines("run")[n], 1, "")
		}
		require.Regexp(f, `^held( held-high-.){3}( held-normal-.){2}( held-low-.){4}$`, r.handled())
	}},
	{name: "an urgent job passes the backlogs of 30 tasks", run: func(f *fixture) {
		config := workerConfig{MaxRunning: 1}
		for i := range 30 {
			config.Tasks = append(config.Tasks, remoteTask{Name: fmt.Sprint("task-", i)})
		}
		r := newRemote(f, config)
		r.enqueue("task-0", "held", `{}`)
		r.awaitCall("held", 1)
		for i, task := range config.Tasks {
			r.enqueue(task.Name, fmt.Sprint("held-", i), `{}`)
		}
		for i := range config.Tasks { // each task has seen a job, and waits for a slot
			r.awaitOutput(fmt.Sprintf("held-%d=unstarted", i))
		}
		for n, task := range []string{"task-29", "task-7", "task-20"} {
			r.awaitLeases(1)
			urgent := fmt.Sprint("held-urgent-", n)
			r.enqueueUrgent(task, urgent)
			r.end(r.lines("run")[n], 1, "")
			r.await(n+2, "run held")
			require.Equal(f, urgent, r.lines("run")[n+1])
			time.Sleep(150 * time.Millisecond) // too long for leasing ahead
		}
	}},
	{name: "an urgent job passes a task that has all the slots it can use", run: func(f *fixture) {
		r := newRemote(f, workerConfig{MaxRunning: 10, Tasks: []remoteTask{{Name: "full"}, {Name: "mixed"}}})
		for i := range 12 {
			r.enqueue("full", fmt.Sprint("held-full-", i), `{}`)
		}
		r.await(10, "run held-full")
		r.enqueue("mixed", "held-low", `{"priority":"low"}`)
		r.awaitOutput("held-low=unstarted") // its task is the only one that waits for a slot
		r.awaitLeases(10)
		r.enqueueUrgent("mixed", "held-urgent")
		r.end(r.lines("run")[0], 1, "")
		r.await(11, "run held")
		require.Equal(f, "held-urgent", r.lines("run")[10])
	}},
	{name: "an urgent job is asked for at intervals while that request fails", run: func(f *fixture) {
		var failures atomic.Int64
		f.onRequest(func(w http.ResponseWriter, r *request) bool {
			if r.URL.Path != "/api/v1/wait/priorities" {
				return false
			}
			failures.Add(1)
			w.WriteHeader(http.StatusBadGateway)
			return true
		})
		began := time.Now()
		r := newRemote(f, workerConfig{MaxRunning: 1, Tasks: []remoteTask{{Name: "a"}, {Name: "b"}, {Name: "c"}}})
		for _, task := range []string{"a", "b", "c"} {
			r.enqueue(task, "held-"+task, `{}`)
		}
		require.Eventually(f, func() bool { return failures.Load() >= 2 }, waitLimit, 100*time.Millisecond)
		time.Sleep(500 * time.Millisecond)
		require.LessOrEqual(f, failures.Load(), 1+int64(time.Since(began)/time.Second))
	}},
	{name: "a starting worker gives its slots to the highest priority", run: func(f *fixture) {
		r := newRemote(f, workerConfig{MaxRunning: 4, Tasks: []remoteTask{{Name: "low", Priority: "low"}, {Name: "normal"}, {Name: "high", Priority: "high"}}})
		r.terminate()
		r.requireExit(0)
		r.awaitResponses((*request).isPop)
		for _, task := range []string{"low", "normal", "high"} {
			for i := range 4 {
				r.enqueue(task, fmt.Sprint("held-", task, i), fmt.Sprintf(`{"priority":%q}`, task))
			}
		}
		resume := r.hold(func(r *request) bool { return r.isPop() && strings.HasSuffix(r.URL.Path, "/high") })
		r.start(r.config)
		r.awaitOutput("run held|=unstarted") // a lower priority has arrived first
		resume()
		r.await(4, "run held")
		require.Regexp(f, `^(held-high. ?){4}$`, r.handled())
	}},
	{name: "an abandoned handler counts toward maxRunning", run: func(f *fixture) {
		r := newRemote(f, workerConfig{MaxRunning: 1, GraceMs: 20, Tasks: []remoteTask{{Name: "a", TimeoutMs: 200, RetryLimit: new(0)}, {Name: "b"}}})
		r.enqueue("a", "held", `{}`)
		r.await(1, "handler abandoned")
		r.awaitReason(r.enqueue("b", "next", `{}`), "handlers that ignore their timeout")
		require.Zero(f, r.count("run", "next"))
		r.end("held", 1, "")
		r.awaitCall("next", 1)
	}},
	{name: "neither a failure nor a kill during a stop ends a job", run: func(f *fixture) {
		r := newRemote(f, workerConfig{LeaseMs: hourMs, GraceMs: hourMs, Tasks: []remoteTask{{Name: "q", RetryLimit: new(0)}}})
		r.configure(`{"maxDeliveries":1}`)
		failing := r.enqueue("q", "held-failing", `{}`)
		r.enqueue("q", "held-killed", `{}`)
		r.await(2, "run held")
		r.terminate()
		r.awaitQuery(`SELECT '' FROM queen.log_open_messages WHERE stopping_lease_id = lease_id HAVING count(*) = 2`)
		r.awaitResponses((*request).isPop) // the last pop could lease the failed job again just before the kill
		r.end("held-failing", 1, "fail")
		r.awaitReason(failing, "is stopping")
		r.end("held-killed", 1, "crash")
		r.requireExit(9)
		r.expireLeases()

		r.start(r.config)
		r.end("held-killed", 2, "")
		r.end("held-failing", 2, "fail")
		r.awaitDone(2)
		require.Regexp(f, `^\[held-failing .*it has failed\]$`, fmt.Sprint(r.deadLetters()))
		require.NotContains(f, r.output.String(), "runs alone")
	}},
}

// enqueueUrgent enqueues a job of high priority, and waits until a request of the worker shows that it knows.
func (r *remote) enqueueUrgent(task, name string) {
	r.Helper()
	r.onRequest(func(_ http.ResponseWriter, request *request) bool {
		var body rest.PriorityWaitRequest
		if request.URL.Path == "/api/v1/wait/priorities" && json.Unmarshal([]byte(request.body), &body) == nil {
			for _, known := range body.Tasks {
				if known.Queue == task && known.Priority == "high" {
					r.output.addLine("knows", name)
				}
			}
		}
		return false
	})
	r.enqueue(task, name, `{"priority":"high"}`)
	r.await(1, "knows "+name)
}

package integration

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
)

// refused returns the action of a job whose partner answers 429 until the gate opens. The handler then sets a hold.
func refused(hold string, ms int) string { return fmt.Sprint("refused ", hold, " ", ms) }

var holdScenarios = []scenario{
	{name: "a sender whose partner answers 429 runs about once for each delivery", task: unorderedTask, run: func(f *fixture) {
		const deliveries, slots, holdMs = 150, 5, 1000
		f.spread(deliveries, refused("task", holdMs))
		began := time.Now()
		f.start(workerConfig{Concurrency: slots})
		f.await(slots+1, "run ") // the first hold has ended by itself
		f.openGate()
		holds := int(time.Since(began).Milliseconds())/holdMs + 1
		f.awaitDone(deliveries)
		require.LessOrEqual(f, len(f.lines("run")), deliveries+slots*holds, "only the running jobs are refused before each hold")
		require.Empty(f, f.linesExcept("run", `\d+ 1`), "no job uses an attempt")
	}},
	{name: "the worker that sets a hold starts none of the leases that it has taken ahead", task: orderedTask, run: func(f *fixture) {
		resume := f.startAhead(workerConfig{})
		before := f.pushed
		f.spread(8, refused("task", hourMs))
		resume()
		f.awaitHold()
		require.Len(f, f.lines("run"), before+1)
		f.openGate()
		f.exec(`SELECT queen.resume_queue_v1('q')`)
		f.awaitDone(before + 7)
		require.Empty(f, f.linesExcept("run", `\d+ 1`))
	}},
	{name: "a hold on a key leaves the other keys alone", task: unorderedTask, run: func(f *fixture) {
		f.push("a", refused("key", hourMs), "ok", "ok")
		f.start(workerConfig{})
		f.awaitHold()
		f.push("b", "ok", "ok")
		f.awaitDone(2)
		require.Equal(f, "1 4 5", f.handled())
		f.openGate()
		f.exec(`SELECT queen.resume_queue_v1('q'), queen.retry_jobs_step_v1('{"queue": "q"}')`)
		f.awaitDone(5)
	}},
	{name: "another worker's hold on the task releases the rest of a batch", task: orderedTask, run: func(f *fixture) { f.holdDuringBatch("task") }},
	{name: "another worker's hold on the key releases the rest of a batch", task: orderedTask, run: func(f *fixture) { f.holdDuringBatch("key") }},
	{name: "a hold on a missing key is reported, and its job is still postponed", run: func(f *fixture) {
		f.push("Default", refused("key", hourMs))
		f.start(workerConfig{})
		f.awaitOutput(`no partition key`)
		f.awaitQuery(`SELECT '' FROM queen.log_consumers WHERE retry_at > now() + '59 minutes'`)
		f.push("b", "ok")
		f.awaitDone(1)
	}},
	{name: "a hold is set again after an outage", run: func(f *fixture) {
		var refusals counter
		f.onRequest(func(w http.ResponseWriter, r *request) bool {
			fails := strings.HasSuffix(r.URL.Path, "/holds") && refusals.of("hold").Add(1) == 1
			if fails {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
			return fails
		})
		f.push("a", refused("task", hourMs))
		f.start(workerConfig{})
		f.awaitHold()
		require.Equal(f, 2, refusals.count("hold"))
	}},
}

// awaitHold waits until a hold is stored and the worker has given up all leases.
func (f *fixture) awaitHold() {
	f.Helper()
	f.awaitQuery(`SELECT '' FROM queen.held_groups`)
	f.awaitLeases(0)
}

// holdDuringBatch sets a hold of which the worker can learn only from the server.
func (f *fixture) holdDuringBatch(hold string) {
	f.push("a", "wait", "ok", "ok")
	f.start(workerConfig{Batch: 100})
	f.await(1, "run 1")
	require.Len(f, f.query(`SELECT queen.hold_jobs_v1(partition_id, worker_id, $1, 3600000, 'g')::text FROM queen.log_consumers`, hold), 1)
	time.Sleep(beyondHold)
	f.openGate()
	f.awaitLeases(0)
	f.awaitDone(1)
	require.Equal(f, "1", f.handled())
	f.exec(`SELECT queen.resume_queue_v1('q')`)
	f.awaitDone(3)
	require.Equal(f, []string{"1 1", "2 1", "3 1"}, f.lines("run"))
}

var stepHoldScenarios = []stepScenario{
	{"a step that postpones its job sets its hold while another step still runs", func(c *stepCase) {
		c.env.startWorker(c.fixture, scriptTask{Name: "postponing", Steps: true})
		gate, open := c.gate("gate")
		running := make(chan struct{})
		j := c.newJob("postponing", together(
			plainStep("slow", onRun("first", 1, do("runs", func() { close(running) }), gate)),
			plainStep("call", onRun("partner", 1, do("waits", func() { <-running }), holdTask("postpone"))),
		)).enqueue()
		other := c.requireHeld("postponing")
		open()
		c.eventually("the postponement", func() bool { return j.status().Postponed })
		c.exec(`SELECT queen.resume_queue_v1('postponing'), queen.retry_jobs_step_v1('{"queue": "postponing"}')`)
		other.ends("completed")
		require.Nil(c, j.ends("completed").LastError)
		require.Equal(c, []int{1, 2}, []int{j.count("(slow)"), j.count("(call)")})
	}},
	{"the hold of a step applies even if the function catches its final error", func(c *stepCase) {
		c.env.startWorker(c.fixture, scriptTask{Name: "catching", Steps: true})
		c.newJob("catching", try(plainStep("call", holdTask("retryAfter")).withRetryLimit(0))).enqueue().ends("completed")
		c.requireHeld("catching")
	}},
	{"a step that is retried sets its hold once", func(c *stepCase) {
		c.env.startWorker(c.fixture, scriptTask{Name: "retrying", Steps: true})
		gate, open := c.gate("gate")
		running := make(chan struct{})
		j := c.newJob("retrying", together(
			plainStep("slow", onRun("first", 1, do("runs", func() { close(running) }), gate)),
			plainStep("call", do("waits", func() { <-running }), holdTask("retryAfter")),
		)).enqueue()
		other := c.requireHeld("retrying")
		c.exec(`SELECT queen.resume_queue_v1('retrying')`)
		other.ends("completed")
		open()
		c.eventually("the failure", func() bool { return j.status().State == "retrying" })
		c.newJob("retrying").enqueue().ends("completed")
	}},
}

// holdTask returns a call that fails with a hold of an hour. do is postpone or retryAfter.
func holdTask(do string) op { return op{Do: do, Value: "task", Ms: hourMs} }

// requireHeld waits for a hold on a task, and returns a new job that waits for it.
func (c *stepCase) requireHeld(task string) *scriptedJob {
	c.Helper()
	c.awaitQuery(`SELECT '' WHERE queen.get_group_controls_v1('` + task + `') #>> '{holds,until}' IS NOT NULL`)
	j := c.newJob(task).enqueue()
	why := j.explained().Why
	require.NotNil(c, why)
	require.Equal(c, "hold", why.Cause)
	return j
}

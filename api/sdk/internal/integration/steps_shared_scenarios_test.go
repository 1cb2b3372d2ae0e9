package integration

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

const busyJobs, stepsOfBusyJob = 8, 40

// sharedCallScenarios are about the requests that the jobs of a worker share. Each has a worker and a proxy of its own.
var sharedCallScenarios = []stepScenario{
	{"concurrent jobs share requests, and each gets its own journal", func(c *stepCase) {
		var requests atomic.Int32
		b := c.busyWorker("shared", func(w http.ResponseWriter, r *http.Request, _ []wire.JournalCall) {
			requests.Add(1)
			c.env.server.ServeHTTP(w, r)
		})
		jobs := b.add(busyJobs, failTimes("flaky", 1))
		b.start()
		for _, j := range jobs {
			j.ends("completed")
			require.Equal(c, []any{j.name, j.name}, j.valuesOf("step 0"))
		}
		require.Less(c, int(requests.Load()), busyJobs*stepsOfBusyJob*3/4)
	}},
	{"no step counts as recorded after a false or lost response to a shared request", func(c *stepCase) {
		faults := []func(w http.ResponseWriter, r *http.Request, calls int){
			func(http.ResponseWriter, *http.Request, int) {},
			func(w http.ResponseWriter, _ *http.Request, calls int) {
				writeResults(w, `{"record":{"canceled":false}}`, calls-1)
			},
			func(w http.ResponseWriter, _ *http.Request, calls int) { writeResults(w, `{}`, calls) },
			func(w http.ResponseWriter, _ *http.Request, _ int) { w.WriteHeader(http.StatusBadGateway) },
			func(_ http.ResponseWriter, r *http.Request, _ int) {
				c.env.server.ServeHTTP(httptest.NewRecorder(), r)
				panic(http.ErrAbortHandler)
			},
		}
		var shared atomic.Int32
		b := c.busyWorker("false-responses", func(w http.ResponseWriter, r *http.Request, calls []wire.JournalCall) {
			if len(calls) > 1 && calls[0].Record != nil {
				if n := int(shared.Add(1)); n <= len(faults) {
					faults[n-1](w, r, len(calls))
					return
				}
			}
			c.env.server.ServeHTTP(w, r)
		})
		b.requireOneRun(b.add(busyJobs))
		require.GreaterOrEqual(c, int(shared.Load()), len(faults))
	}},
	{"calls are sent alone if a proxy refuses them together", func(c *stepCase) {
		var refused atomic.Int32
		b := c.busyWorker("refused", func(w http.ResponseWriter, r *http.Request, calls []wire.JournalCall) {
			if len(calls) == 1 {
				c.env.server.ServeHTTP(w, r)
				return
			}
			refused.Add(1)
			w.WriteHeader(http.StatusRequestEntityTooLarge)
		})
		b.requireOneRun(b.add(busyJobs))
		require.Positive(c, refused.Load())
	}},
	{"a job's lock, lost lease, error or cancellation does not affect those that share its requests", func(c *stepCase) {
		var canceled *scriptedJob
		b := c.busyWorker("troubled", func(w http.ResponseWriter, r *http.Request, calls []wire.JournalCall) {
			for _, call := range calls {
				if call.Record != nil && call.Record.Name == "lost" {
					call.Record.LeaseID = "an earlier lease"
				} else if call.Record != nil && call.Record.Name == "canceled" {
					canceled.cancel()
				}
			}
			c.env.server.ServeHTTP(w, withCalls(r, calls))
		})
		// Each has some steps first, so that its trouble comes while the others are busy.
		troubled := func(calls ...op) *scriptedJob { return b.addWith(5, calls...) }
		locked, lost := troubled(plainStep("locked")), troubled(onRun("first", 1, quietStep("lost", 1)))
		failed, large := troubled(plainStep("failed", dead("declined"))), troubled(quietStep("large", strings.Repeat("x", 1<<20)))
		canceled = troubled(quietStep("canceled", 1), note("noticed"), plainStep("too late"))
		locked.reaches("gate")
		holder, place := c.db.Session(c.T, "holder"), locked.status()
		const ofJob = ` FROM queen.log_open_messages WHERE partition_id = $1 AND "offset" = $2`
		holder.Exec(c.T, `SELECT queen.log_open_journal_v1(partition_id, "offset", lease_id, consumer_group)`+ofJob, *place.PartitionID, *place.Offset)
		holder.Exec(c.T, `BEGIN`)
		holder.Exec(c.T, `SELECT queen.begin_step_v1(partition_id, "offset", lease_id, 'locked', consumer_group)`+ofJob, *place.PartitionID, *place.Offset)

		b.requireOneRun(b.add(busyJobs))
		holder.Exec(c.T, `ROLLBACK`)
		locked.ends("completed")
		lost.ends("completed")
		failed.fails("declined")
		large.fails("larger than 1 MiB")
		canceled.ends("canceled")
		require.Equal(c, []int{2, 0}, []int{lost.runCount(), canceled.count("(too late)")})
	}},
}

// quietStep is a step whose function makes no request to the test.
func quietStep(name string, result any) op {
	return op{Do: "step", Name: name, Calls: []op{value(result)}}
}

func writeResults(w http.ResponseWriter, result string, count int) {
	w.Header().Set("Content-Type", "application/json")
	fmt.Fprintf(w, `{"results":[%s]}`, strings.Join(slices.Repeat([]string{result}, count), ","))
}

// withCalls replaces the body of a request to journalBatchPath.
func withCalls(r *http.Request, calls []wire.JournalCall) *http.Request {
	body := must(json.Marshal(wire.JournalBatchRequest{Calls: calls}))
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	return r
}

// A busyWorker runs jobs that begin their steps at the same time.
type busyWorker struct {
	c    *stepCase
	task string
	gate op
	open func()
	jobs []*scriptedJob
}

// busyWorker starts a worker for a new task. Its requests to journalBatchPath go to a function.
func (c *stepCase) busyWorker(task string, intercept func(http.ResponseWriter, *http.Request, []wire.JournalCall)) *busyWorker {
	c.url = serveHandler(c.T, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == journalBatchPath {
			intercept(w, r, peek[wire.JournalBatchRequest](r).Calls)
		} else {
			c.env.server.ServeHTTP(w, r)
		}
	}))
	c.env.startWorker(c.fixture, scriptTask{Name: task, Steps: true})
	b := &busyWorker{c: c, task: task}
	b.gate, b.open = c.gate("gate")
	return b
}

// add enqueues jobs that make further calls after their steps.
func (b *busyWorker) add(count int, further ...op) (jobs []*scriptedJob) {
	for range count {
		jobs = append(jobs, b.addWith(stepsOfBusyJob, further...))
	}
	return jobs
}

// addWith enqueues a job whose steps return its name, and which then checks that all of them have been recorded.
func (b *busyWorker) addWith(steps int, further ...op) *scriptedJob {
	j, calls := b.c.newJob(b.task), []op{b.gate}
	for i := range steps {
		calls = append(calls, quietStep(fmt.Sprint("step ", i), j.name))
	}
	calls = append(calls, do("check", sync.OnceFunc(func() {
		var page wire.JournalPage
		b.c.request("GET", "/jobs/"+j.reference()+"/journal", nil, &page)
		assert.Len(b.c, page.Entries, steps)
		for i, entry := range page.Entries {
			assert.Equal(b.c, fmt.Sprintf("step %d %q", i, j.name), fmt.Sprintf("%s %s", entry.Name, entry.Value))
		}
	})))
	j.replace(append(calls, further...)...)
	b.jobs = append(b.jobs, j.enqueue())
	return j
}

// start lets the jobs begin their steps, as soon as all of them are running.
func (b *busyWorker) start() {
	for _, j := range b.jobs {
		j.reaches("gate")
	}
	b.open()
}

// requireOneRun starts all jobs, and waits until the given ones have completed in their first run.
func (b *busyWorker) requireOneRun(jobs []*scriptedJob) {
	b.start()
	for _, j := range jobs {
		j.ends("completed")
		require.Equal(b.c, 1, j.runCount(), j.name)
	}
}

package integration

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/api"
	"regent.local/regent/api/regentserver"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/dbtest"
)

// A stepScenario is something that every client must do for a task with steps. All of one language share a server and a
// worker, and run at the same time.
type stepScenario struct {
	name string
	run  func(*stepCase)
}

// sharedTasks are those of the shared worker. A job of each gets two retries.
var sharedTasks = []scriptTask{
	{Name: "flow", Steps: true},
	{Name: "plain"},
	{Name: "ordered", Steps: true, Key: "orderBy"},
	{Name: "unique", Steps: true, Key: "unique"},
	{Name: "limited", Steps: true, Key: "partitionBy", MaxConcurrency: 1},
	{Name: "hooked", Steps: true, Hook: true, CancelHook: true},
	{Name: "hooked-ordered", Steps: true, Key: "orderBy", CancelHook: true},
	{Name: "hooked-unique", Steps: true, Key: "unique", CancelHook: true},
	{Name: "chat", Steps: true, Mailbox: true, Hook: true, CancelHook: true},
	{Name: "secret-chat", Steps: true, Mailbox: true},
	{Name: "observed", Steps: true},
	{Name: "secret", Steps: true},
}

//test:slow
func TestStepScenarios(t *testing.T) { runStepScenarios(t, languages, inTwoWorkers) }

func TestStepScenariosInOtherWorkers(t *testing.T) {
	dbtest.Long(t)
	runStepScenarios(t, languages[1:], inOtherWorkers)
}

func runStepScenarios(t *testing.T, workers []language, selects selection) {
	prepareLanguages()
	t.Parallel()
	for _, l := range workers {
		t.Run(l.name, func(t *testing.T) {
			t.Parallel()
			requireTools(t, l.tools)
			env := newStepEnvironment(t, l)
			var cases errgroup.Group // they wait for most of their time, so t.Parallel would allow too few at once
			cases.SetLimit(12)
			for _, scenario := range slices.Concat(hookScenarios, childScenarios, stepScenarios, stepErrorScenarios, stepTransactionScenarios, signalScenarios,
				redriveScenarios, patchScenarios, emitScenarios, mailboxScenarios, expiryScenarios, stepHoldScenarios, stepFeatureScenarios,
				sharedCallScenarios, misuseScenarios()) {
				if !selects(scenario.name, l) {
					continue
				}
				cases.Go(func() error {
					t.Run(scenario.name, func(t *testing.T) { scenario.run(env.newCase(t)) })
					return nil
				})
			}
			_ = cases.Wait()
		})
	}
}

// stepEnvironment is what the scenarios of one language share.
type stepEnvironment struct {
	scriptServer
	server     http.Handler // without the proxy
	shared     *fixture
	scriptsURL string
	jobs       atomic.Int32
	// interceptors has the function of scriptedJob.intercept for the place of each job that has one.
	interceptors sync.Map
	// emitInterceptors has those of scriptedJob.interceptEmitted.
	emitInterceptors sync.Map
	// requests counts those for the cancellation of each jobPlace, and those for the children of each spawn's name.
	requests counter
}

type counter struct{ counts sync.Map }

func (c *counter) of(key any) *atomic.Int32 {
	n, _ := c.counts.LoadOrStore(key, new(atomic.Int32))
	return n.(*atomic.Int32)
}

func (c *counter) count(key any) int { return int(c.of(key).Load()) }

type jobPlace struct {
	PartitionID string
	Offset      int64
}

// An interceptor sees a job's requests to the journal. server is the real one.
type interceptor func(server http.Handler, w http.ResponseWriter, r *http.Request)

func newStepEnvironment(t *testing.T, l language) *stepEnvironment {
	f := &fixture{T: t, language: l, db: dbtest.New(t)}
	env := &stepEnvironment{shared: f}
	server, err := regentserver.Start(t.Context(), regentserver.Options{DSN: f.db.DSN, Logger: slog.New(slog.NewTextHandler(&f.output, nil)),
		Configure: func(cfg *api.Config) {
			cfg.PoolSize, cfg.TimerEvery, cfg.EncryptionKey = 6, 100*time.Millisecond, strings.Repeat("5a", 32)
		}})
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, server.Close()) })
	env.server = server.Handler("")
	f.url, env.scriptsURL = serveHandler(t, env.proxy(env.server)), serveHandler(t, env)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(f.output.String())
		}
	})
	f.exec(createEffects)
	f.exec(createConflicts)
	env.startWorker(f, sharedTasks...)
	return env
}

// createEffects creates the table of the call "write". It has no key, so that it shows a repeated transaction.
const createEffects = `CREATE TABLE effects (job text, effect text)`

func serveHandler(t *testing.T, handler http.Handler) (url string) {
	web := httptest.NewServer(handler)
	t.Cleanup(func() {
		web.CloseClientConnections()
		web.Close()
	})
	return web.URL
}

func (env *stepEnvironment) proxy(server http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/api/v1/cancellations":
			for _, held := range peek[wire.CancellationsRequest](r).Ranges {
				for offset := held.FirstOffset; offset <= held.LastOffset; offset++ {
					env.requests.of(jobPlace{held.PartitionID, offset}).Add(1)
				}
			}
		case strings.HasSuffix(r.URL.Path, "/children"):
			env.requests.of(r.URL.Query().Get("name")).Add(1)
		case r.URL.Path == "/api/v1/emitted":
			for _, place := range peek[struct{ Batches []jobPlace }](r).Batches {
				if intercept, ok := env.emitInterceptors.Load(place); ok {
					intercept.(interceptor)(server, w, r)
					return
				}
			}
		case strings.HasPrefix(r.URL.Path, "/api/v1/journal/"):
			places := placesOf(r)
			for _, place := range places {
				intercept, ok := env.interceptors.Load(place)
				switch {
				case ok && len(places) > 1: // the interceptor must not see the calls of other jobs
					writeResults(w, `{"alone":true}`, len(places))
					return
				case ok:
					intercept.(interceptor)(server, w, r)
					return
				}
			}
		}
		server.ServeHTTP(w, r)
	})
}

const journalBatchPath = "/api/v1/journal/batch"

// placesOf returns the job of each call in a request to a journal.
func placesOf(r *http.Request) (places []jobPlace) {
	if r.URL.Path != journalBatchPath {
		return []jobPlace{peek[jobPlace](r)}
	}
	for _, call := range peek[struct{ Calls []map[string]jobPlace }](r).Calls {
		places = slices.AppendSeq(places, maps.Values(call))
	}
	return places
}

// actionOf returns what the request that an interceptor sees does, such as open, record or await.
func actionOf(r *http.Request) string {
	switch {
	case r.URL.Path != journalBatchPath:
		return path.Base(r.URL.Path)
	case peek[wire.JournalBatchRequest](r).Calls[0].Open != nil:
		return "open"
	}
	return "record"
}

// peek decodes the body of a request, and leaves it for the server, which reports a bad one.
func peek[T any](r *http.Request) (value T) {
	body, _ := io.ReadAll(r.Body)
	r.Body = io.NopCloser(bytes.NewReader(body))
	_ = json.Unmarshal(body, &value)
	return value
}

// startWorker starts a worker whose leases outlast the test, and waits until it has defined its tasks.
func (env *stepEnvironment) startWorker(f *fixture, tasks ...scriptTask) *exec.Cmd {
	return env.startWorkerOn(f, f.databaseURL(), tasks...)
}

func (env *stepEnvironment) startWorkerOn(f *fixture, database string, tasks ...scriptTask) *exec.Cmd {
	tasks = slices.Clone(tasks)
	for i := range tasks {
		tasks[i].RetryLimit, tasks[i].Concurrency = 2, 30
	}
	f.start(workerConfig{Program: "scripts", ScriptTasks: tasks, Scripts: env.scriptsURL, Database: database, LeaseMs: hourMs})
	for _, task := range tasks {
		f.awaitQuery(fmt.Sprintf(`SELECT '' FROM queen.task_definitions WHERE queue = '%s'`, task.Name))
	}
	return f.worker
}

// stepCase is one scenario in one language. Its fixture starts further workers.
type stepCase struct {
	*fixture
	env *stepEnvironment
}

func (env *stepEnvironment) newCase(t *testing.T) *stepCase {
	c := &stepCase{&fixture{T: t, language: env.shared.language, db: env.shared.db, url: env.shared.url}, env}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(c.output.String())
		}
	})
	return c
}

// scriptedJob is a job and its script.
type scriptedJob struct {
	*script
	c          *stepCase
	name, task string
}

// newJob returns a job that has not been enqueued or spawned. Without calls, it returns its name.
func (c *stepCase) newJob(task string, calls ...op) *scriptedJob {
	return c.namedJob(task, fmt.Sprint("job-", c.env.jobs.Add(1)), calls...)
}

func (c *stepCase) namedJob(task, name string, calls ...op) *scriptedJob {
	j := &scriptedJob{c.env.scriptOf(name), c, name, task}
	if calls != nil {
		j.replace(calls...)
	}
	c.Cleanup(func() {
		if c.Failed() {
			c.Logf("%s: %s", j.name, j.trace())
		}
	})
	return j
}

// withSameKey returns another job of the task, with the same key.
func (j *scriptedJob) withSameKey(calls ...op) *scriptedJob {
	return j.c.namedJob(j.task, fmt.Sprint(j.name, "#", j.c.env.jobs.Add(1)), calls...)
}

// run enqueues a job of the task "flow".
func (c *stepCase) run(calls ...op) *scriptedJob { return c.newJob("flow", calls...).enqueue() }

// request calls a route under /api/v1, and returns the status. It reports errors without ending the test, so that a
// script can use it.
func (c *stepCase) request(method, path string, body, response any) int {
	r := must(http.NewRequest(method, c.url+"/api/v1"+path, bytes.NewReader(must(json.Marshal(body)))))
	r.Header.Set("Content-Type", "application/json")
	answer, err := http.DefaultClient.Do(r)
	if !assert.NoError(c, err) {
		return 0
	}
	defer answer.Body.Close()
	if text, _ := io.ReadAll(answer.Body); response != nil && assert.Less(c, answer.StatusCode, 300, "%s: %s", path, text) {
		assert.NoError(c, json.Unmarshal(text, response))
	}
	return answer.StatusCode
}

func (j *scriptedJob) enqueue() *scriptedJob {
	j.enqueueWith(wire.NewJob{})
	return j
}

func (j *scriptedJob) enqueueWith(options wire.NewJob) (isDuplicate bool) {
	options.Payload = must(json.Marshal(j.name))
	key, _, _ := strings.Cut(j.name, "#")
	switch j.task {
	case "ordered", "limited", "hooked-ordered":
		options.Partition = &key
	case "unique", "hooked-unique":
		options.UniqueKey = &key
	}
	var response struct{ Jobs []wire.EnqueuedJob }
	j.mu.Lock() // the job must not start before it has its reference
	defer j.mu.Unlock()
	j.c.request("POST", "/jobs", map[string]any{"queue": j.task, "jobs": []wire.NewJob{options}}, &response)
	require.Len(j.c, response.Jobs, 1)
	j.storedAs = response.Jobs[0].Reference
	return response.Jobs[0].Duplicate
}

func (j *scriptedJob) reference() string {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.storedAs
}

func (j *scriptedJob) isStoredAs(reference string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.storedAs = reference
}

// children waits until a spawn has stored as many children as are given, and gives these their references.
func (j *scriptedJob) children(name string, children ...*scriptedJob) {
	j.c.Helper()
	var page wire.ChildPage
	j.c.eventually("the children of "+name, func() bool {
		path := "/jobs/" + j.reference() + "/children?name=" + name
		return j.c.request("GET", path, nil, nil) == http.StatusOK && j.c.request("GET", path, nil, &page) > 0 && len(page.Children) >= len(children)
	})
	for i, child := range children {
		child.isStoredAs(page.Children[i].Reference)
	}
}

func (c *stepCase) eventually(what string, isTrue func() bool) {
	c.Helper()
	for start := time.Now(); !isTrue(); time.Sleep(50*time.Millisecond + time.Since(start)/4) { // polling must not slow down a busy machine
		require.Less(c, time.Since(start), waitLimit, "waiting for %s", what)
	}
}

func (j *scriptedJob) status() (job wire.Job) {
	j.c.request("GET", "/jobs/"+j.reference(), nil, &job)
	return job
}

func (j *scriptedJob) explained() (job wire.Job) {
	j.c.request("GET", "/jobs/"+j.reference()+"?explain=true", nil, &job)
	return job
}

// ends waits until the job has ended, which must be in the given state.
func (j *scriptedJob) ends(state string) (job wire.Job) {
	j.c.Helper()
	j.c.eventually("the end of "+j.name, func() bool {
		job = j.status()
		return slices.Contains([]string{"completed", "dead_letter", "canceled"}, job.State)
	})
	require.Equal(j.c, state, job.State, "%s, whose last error is %s", j.name, must(json.Marshal(job.LastError)))
	return job
}

// completes also checks the whole trace.
func (j *scriptedJob) completes(trace string) {
	j.c.Helper()
	j.ends("completed")
	if j.c.haltsRuns() {
		trace = afterSuspension.ReplaceAllString(trace, " |")
	}
	require.Equal(j.c, trace, j.trace())
}

// inFirstRun makes a call if the job's first run comes here.
func (j *scriptedJob) inFirstRun(name string, call op) op {
	return ask(name, func(int) []op {
		if j.runCount() > 1 {
			return nil
		}
		return []op{call}
	})
}

// afterSuspension matches the rest of a run that has caught a suspension.
var afterSuspension = regexp.MustCompile(` ?\S+:Suspended[^|]*\|`)

// haltsRuns reports whether a run that ends at a call never continues, so that its function catches nothing.
func (c *stepCase) haltsRuns() bool { return c.language.name == "TypeScript" }

// fails waits for a dead letter whose error matches a pattern.
func (j *scriptedJob) fails(pattern string) {
	j.c.Helper()
	require.Regexp(j.c, pattern, *j.ends("dead_letter").LastError)
}

// waitsFor waits until the job is postponed at the wait with this name.
func (j *scriptedJob) waitsFor(name string) (job wire.Job) {
	j.c.Helper()
	j.c.eventually(j.name+" to wait for "+name, func() bool {
		if job = j.status(); job.State == "retrying" {
			job = j.explained()
		}
		require.NotContains(j.c, []string{"completed", "dead_letter", "canceled"}, job.State, "%s", must(json.Marshal(job.LastError)))
		return job.State == "retrying" && job.Details != nil && job.Details.Postponed && job.Details.Awaiting != nil && job.Details.Awaiting.Name == name
	})
	return job
}

func (j *scriptedJob) reaches(entry string) {
	j.c.Helper()
	j.c.eventually(j.name+" to reach "+entry, func() bool { return j.count(entry) > 0 })
}

func (j *scriptedJob) signal(name string, value any) (isDuplicate bool) {
	var response wire.SignalResponse
	j.c.request("POST", "/jobs/"+j.reference()+"/signals", map[string]any{"name": name, "value": value}, &response)
	return response.Duplicate
}

// send returns the call with which another job's client sends this one a signal.
func (j *scriptedJob) send(name string, value any) op {
	return op{Do: "send", Task: j.task, Reference: j.reference(), Name: name, Value: value}
}

func (j *scriptedJob) cancel() {
	j.c.request("POST", "/jobs/"+j.reference()+"/cancel", struct{}{}, new(any))
}

func (j *scriptedJob) redrive() { j.rewind("") }

// rewind redrives the job from a step, through the client of another job.
func (j *scriptedJob) rewind(step string) {
	j.c.Helper()
	call := op{Do: "redrive", Task: j.task, Reference: j.reference()}
	if step != "" {
		call.Value = step
	}
	j.c.newJob("plain", call, value(nil)).enqueue().ends("completed")
}

func (j *scriptedJob) effects() string {
	return strings.Join(j.c.query(`SELECT effect FROM effects WHERE job = $1 ORDER BY 1`, j.name), " ")
}

// intercept returns a call after which the job's requests to the journal go to a function.
func (j *scriptedJob) intercept(with interceptor) op {
	return do("start", func() {
		job := j.status()
		j.c.env.interceptors.Store(jobPlace{*job.PartitionID, *job.Offset}, with)
	})
}

// gate returns a call that blocks its job until open is called, or the scenario ends.
func (c *stepCase) gate(name string) (gate op, open func()) {
	opened := make(chan struct{})
	open = sync.OnceFunc(func() { close(opened) })
	c.Cleanup(open)
	return do(name, func() { <-opened }), open
}

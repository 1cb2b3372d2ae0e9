package integration

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/api/wire"
	"regent.local/regent/db/dbtest"
)

// TestModelOfSteps runs drawn programs with a failure, a cancellation, a redrive or a worker's stop before and inside each
// call. The effects must be those of some run without replays. A dead letter is then repaired and rewound, and must run afresh.
// Each reader of the job must show the values that the last run of each step has emitted.
//
//test:slow
func TestModelOfSteps(t *testing.T) { runDrawnPrograms(t, 1, "Go", "TypeScript") }

func TestModelOfStepsInOtherLanguages(t *testing.T) {
	dbtest.Long(t)
	runDrawnPrograms(t, 1, "Python", "asyncio")
}

func TestModelOfStepsWithOtherPrograms(t *testing.T) {
	dbtest.Long(t)
	runDrawnPrograms(t, 2, "Go", "TypeScript", "Python", "asyncio")
}

// runDrawnPrograms runs the first or the second program of some languages.
func runDrawnPrograms(t *testing.T, program int, languageNames ...string) {
	prepareLanguages()
	t.Parallel()
	for n, l := range languages {
		if !slices.Contains(languageNames, l.name) {
			continue
		}
		t.Run(l.name, func(t *testing.T) {
			t.Parallel()
			requireTools(t, l.tools)
			env := newStepEnvironment(t, l)
			for _, seed := range programSeeds(t, 2*n+program) {
				t.Run(fmt.Sprint(seed), func(t *testing.T) { env.runDrawn(t, drawProgram(seed)) })
			}
		})
	}
}

// programSeeds returns the fixed seed, unless the seeds are new or given.
func programSeeds(t *testing.T, fixed int) []uint64 {
	if dbtest.IsExploring() || os.Getenv("REGENT_MODEL_SEED") != "" {
		return modelSeeds(t)
	}
	return []uint64{uint64(fixed)}
}

func (env *stepEnvironment) runDrawn(t *testing.T, program statement) {
	t.Log(program)
	var points []string
	for _, s := range program.all() {
		if s.name != "" {
			points = append(points, "before "+s.name)
		}
		if s.kind == "step" || s.kind == "transaction" {
			points = append(points, "inside "+s.name)
		}
	}
	points = append(points, "before end")
	var cases errgroup.Group
	cases.SetLimit(12)
	for _, point := range points {
		for _, event := range []string{"failure", "cancellation", "redrive"} {
			cases.Go(func() error {
				t.Run(event+" "+point, func(t *testing.T) { startDrawn(env.newCase(t), program, event, point, nil).check() })
				return nil
			})
		}
	}
	_ = cases.Wait()
	for some := range slices.Chunk(points, 12) { // each holds a slot, and perhaps a connection
		t.Run("stop "+some[0]+" and later", func(t *testing.T) { env.stopAt(t, program, some) })
	}
}

// stopAt stops the worker while it has a job at each point that the program reaches.
func (env *stepEnvironment) stopAt(t *testing.T, program statement, points []string) {
	c, stopping := env.newCase(t), make(chan struct{})
	proceed := sync.OnceFunc(func() { close(stopping) })
	defer proceed()
	jobs := mapped(points, func(point string) *drawnJob { return startDrawn(c, program, "stop", point, stopping) })
	for _, j := range jobs {
		c.eventually(j.point, func() bool { return j.hasHappened.Load() || j.hasEnded() })
	}
	stops := strings.Count(env.shared.output.String(), "stopping")
	env.shared.terminate()
	c.eventually("the worker's stop", func() bool { return strings.Count(env.shared.output.String(), "stopping") > stops })
	proceed()
	env.shared.requireExit(0)
	env.startWorker(env.shared, sharedTasks...)
	for _, j := range jobs {
		j.check()
	}
}

// A drawnJob runs a program with one event at one point.
type drawnJob struct {
	*scriptedJob
	program      statement
	event, point string
	stopping     <-chan struct{}

	hasHappened, isRepaired atomic.Bool
	// hooks counts the runs of the cancellation hook, and undone the effects that it has found.
	hooks, undone atomic.Int32

	mailbox drawnMailbox

	ledgerMu sync.Mutex
	ledger   []string // the steps and children that have succeeded
	// emitted has the values of the latest run of each step that no rewind has forgotten.
	emitted map[string][]string

	// steadyReader reads whenever the test looks at the job, and eventReader only at the event and at the end.
	steadyReader, eventReader *emittedReader
}

func startDrawn(c *stepCase, program statement, event, point string, stopping <-chan struct{}) *drawnJob {
	j := &drawnJob{scriptedJob: c.newJob("chat"), program: program, event: event, point: point, stopping: stopping, emitted: map[string][]string{}}
	j.steadyReader, j.eventReader = j.newReader(), j.newReader()
	j.replace(append(j.calls(program), j.at("before end"), value(nil))...)
	j.cancelHook(do("hook", j.checkHook))
	j.enqueue()
	j.offer()
	return j
}

func (j *drawnJob) at(point string) op {
	if point != j.point {
		return value(nil)
	}
	return ask(point, func(int) []op {
		if j.isRepaired.Load() || j.hasHappened.Swap(true) {
			return nil
		}
		j.eventReader.read()
		j.offer()
		switch j.event {
		case "failure":
			return []op{fail("it has failed once")}
		case "redrive":
			return []op{dead(needsRedrive)}
		case "cancellation":
			j.cancel()
		case "stop":
			<-j.stopping
		}
		return nil
	})
}

// effect fails as the statement says, or else adds it to the ledger.
func (j *drawnJob) effect(s statement) op {
	return ask("effect "+s.name, func(n int) []op {
		if !j.isRepaired.Load() && (s.broken || n <= s.flaky) {
			return []op{fail(s.name + " has failed")}
		}
		j.ledgerMu.Lock()
		defer j.ledgerMu.Unlock()
		j.ledger = append(j.ledger, s.name)
		return nil
	})
}

// emitting emits values that name the run of a step. Its second run emits none.
func (j *drawnJob) emitting(s statement) op {
	return ask("emit "+s.name, func(run int) (calls []op) {
		j.ledgerMu.Lock()
		defer j.ledgerMu.Unlock()
		delete(j.emitted, s.name)
		for i := range (run + 1) % 3 {
			j.emitted[s.name] = append(j.emitted[s.name], fmt.Sprint(10*run+i))
			calls = append(calls, emit(10*run+i))
		}
		return calls
	})
}

// requireEmitted checks the readers of a job that has ended.
func (j *drawnJob) requireEmitted() {
	j.ledgerMu.Lock()
	defer j.ledgerMu.Unlock()
	for name, reader := range map[string]*emittedReader{"steady": j.steadyReader, "event": j.eventReader, "new": j.newReader()} {
		require.Equal(j.c, j.emitted, valuesByStep(reader.shown()), "the %s reader", name)
	}
}

func (j *drawnJob) forgetEmitted() {
	j.ledgerMu.Lock()
	defer j.ledgerMu.Unlock()
	clear(j.emitted)
}

func (j *drawnJob) callsOf(statements []statement) []op {
	return append(slices.Concat(mapped(statements, j.calls)...), value(nil))
}

func (j *drawnJob) calls(s statement) []op {
	before, inside := j.at("before "+s.name), j.at("inside "+s.name)
	switch s.kind {
	case "series":
		return j.callsOf(s.body)
	case "try":
		return []op{{Do: "try", Calls: j.callsOf(s.body), Handler: j.callsOf(s.handler), Rethrow: s.rethrow}}
	case "together":
		return []op{together(mapped(s.body, func(branch statement) op { return series("branch "+branch.String(), j.calls(branch)...) })...)}
	case "step":
		return []op{before, {Do: "step", Name: s.name, RetryLimit: s.retryLimit, Calls: []op{j.emitting(s), inside, j.effect(s)}}}
	case "transaction":
		return []op{before, {Do: "transaction", Name: s.name, RetryLimit: s.retryLimit, Calls: []op{write(s.name), j.emitting(s), inside, j.effect(s)}}}
	case "child":
		return []op{before, spawn("plain", s.name, j.c.newJob("plain", j.effect(s)).name), resultOf(s.name)}
	case "patch":
		return []op{before, patched(s.name)}
	case "receive":
		return []op{before, receive(s.name)}
	case "close":
		return []op{before, closeMailbox}
	case "sleep":
		return []op{before, sleep(s.name).withMs(100)}
	case "timeout":
		return []op{before, waitForSignal(s.name).withMs(100)}
	}
	return []op{before, waitForSignal(s.name)}
}

// hasEnded also sends the signal or value for which the job waits.
func (j *drawnJob) hasEnded() bool {
	j.steadyReader.read()
	job := j.explained()
	if job.Details != nil && job.Details.Awaiting != nil {
		name := job.Details.Awaiting.Name
		if job.Details.Awaiting.Kind == "mailbox_wait" {
			j.offer()
		}
		if slices.ContainsFunc(j.program.all(), func(s statement) bool { return s.kind == "signal" && s.name == name }) {
			j.c.request("POST", "/jobs/"+j.reference()+"/signals", map[string]any{"name": name}, nil) // it may have been canceled meanwhile
		}
	}
	return slices.Contains([]string{"completed", "dead_letter", "canceled"}, job.State)
}

func (j *drawnJob) end() wire.Job {
	j.c.eventually("the end of "+j.name+", with its event "+j.point, j.hasEnded)
	return j.status()
}

func (j *drawnJob) effectsSoFar() []string {
	j.ledgerMu.Lock()
	defer j.ledgerMu.Unlock()
	return slices.Clone(j.ledger)
}

func (j *scriptedJob) journal() (entries []wire.JournalEntry) {
	var page wire.JournalPage
	j.c.request("GET", "/jobs/"+j.reference()+"/journal", nil, &page)
	return page.Entries
}

func (j *drawnJob) isTransaction(name string) bool {
	return slices.ContainsFunc(j.program.all(), func(s statement) bool { return s.name == name && s.kind == "transaction" })
}

// checkHook runs in the cancellation hook, which must find each step and child that has had an effect.
func (j *drawnJob) checkHook() {
	entries := j.journal()
	effects := j.effectsSoFar()
	for _, name := range effects {
		assert.True(j.c, slices.ContainsFunc(entries, func(e wire.JournalEntry) bool {
			return e.Name == name && (e.Kind == "step" && e.State == "completed" || e.Kind == "spawn" && e.Children.Completed == 1)
		}), "the hook does not find %s", name)
	}
	j.checkMailbox()
	j.undone.Store(int32(len(effects)))
	j.hooks.Add(1)
}

func (j *drawnJob) check() {
	job := j.end()
	if j.event == "redrive" && job.State == "dead_letter" {
		hadHappened := j.hasHappened.Load()
		j.redrive()
		job = j.end()
		if !hadHappened && job.State == "dead_letter" && *job.LastError == needsRedrive { // the first redrive was for a flaky step
			j.redrive()
			job = j.end()
		}
	}
	if job.State == "canceled" {
		require.EqualValues(j.c, 1, j.hooks.Load(), "the hook runs before the job is canceled")
		require.Len(j.c, j.effectsSoFar(), int(j.undone.Load()), "nothing happens after the hook")
	} else {
		require.Zero(j.c, j.hooks.Load())
	}
	if job.State == "dead_letter" { // its children continue, and the repair must not let one of them succeed
		j.c.eventually("the end of the children", func() bool {
			return !slices.ContainsFunc(j.journal(), func(e wire.JournalEntry) bool { return e.Children != nil && e.Children.Unfinished > 0 })
		})
	}
	earlier := j.effectsSoFar()
	j.requirePlainRun(job, earlier)
	j.requireEmitted()
	j.requireValues(job)
	if job.State == "dead_letter" {
		j.isRepaired.Store(true)
		j.forgetEmitted()
		j.rewind("n1")
		job = j.end()
		j.requirePlainRun(job, j.effectsSoFar()[len(earlier):])
		j.requireEmitted()
		j.requireValues(job)
	}
	require.NotContains(j.c, j.valuesOf("patch"), false, "the job has run no earlier version")
	written := slices.DeleteFunc(j.effectsSoFar(), func(name string) bool { return !j.isTransaction(name) })
	require.ElementsMatch(j.c, written, strings.Fields(j.effects()), "the commits")
}

// needsRedrive is the error of the event redrive.
const needsRedrive = "it needs a redrive"

// refusedWait matches the error for a handler that waits while a branch is still running, because another has failed.
var refusedWait = regexp.MustCompile(`is in progress`)

func (j *drawnJob) requirePlainRun(job wire.Job, effects []string) {
	run := &plainRun{effects: effects, mayFail: j.mayFail}
	ending, _ := run.follow(j.program, -1)
	about := fmt.Sprintf("%s %s: %s with %v and the error %q", j.event, j.point, job.State, effects, *orEmpty(job.LastError))
	require.Empty(j.c, run.faults, about)
	require.ElementsMatch(j.c, run.explained, effects, about)
	switch {
	case job.State == "canceled":
		require.Equal(j.c, "cancellation", j.event, about)
	case job.State == "dead_letter" && refusedWait.MatchString(*job.LastError):
	default:
		require.Equal(j.c, map[string]string{"completed": "completed", "dead_letter": "failed"}[job.State], ending, about)
	}
}

func orEmpty(text *string) *string {
	if text == nil {
		return new("")
	}
	return text
}

func (j *drawnJob) mayFail(s statement) bool {
	if j.isRepaired.Load() {
		return false
	}
	errors, limit := s.flaky, 2
	if s.retryLimit != nil {
		limit = *s.retryLimit
	}
	if j.point == "inside "+s.name {
		// A redrive repeats the step, unless a later one has begun since its failure.
		if j.event == "redrive" && !slices.ContainsFunc(j.program.body, func(top statement) bool { return top.name == s.name }) {
			return true
		} else if j.event == "failure" {
			errors++
		}
	}
	return s.broken || errors > limit
}

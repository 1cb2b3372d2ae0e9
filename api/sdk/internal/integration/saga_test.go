package integration

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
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

const (
	// sagaTries is how often a booking is tried, and recipeTimeout the time for each try in the recipe.
	sagaTries     = 3
	recipeTimeout = 20 * time.Second

	tourStepTimeout = time.Second
	tourJobTimeout  = 3 * time.Second
	sagaGrace       = 2 * time.Second
)

// TestModelOfSagas ends the saga of the manual's recipe, and drawn ones, in every way at each of their bookings. A completed job must
// hold exactly its bookings. A canceled one, or one that has undone them, must hold none, and nothing of it may still happen.
// A drawn one also emits values and has a mailbox; saga_values_test.go checks those.
// saga_endings_test.go has the ways, saga_service_test.go the service, and saga_program_test.go the application.
//
//test:slow
func TestModelOfSagas(t *testing.T) { runSagas(t, "Go", "asyncio") }

func TestModelOfSagasInOtherLanguages(t *testing.T) {
	dbtest.Long(t)
	runSagas(t, "TypeScript", "Python")
}

func runSagas(t *testing.T, languageNames ...string) {
	prepareLanguages()
	t.Parallel()
	for n, l := range languages {
		if !slices.Contains(languageNames, l.name) {
			continue
		}
		t.Run(l.name, func(t *testing.T) {
			t.Parallel()
			requireTools(t, l.tools)
			env := newSagaEnvironment(t, l)
			sagas := env.newSagas("recipe", "trips", [][]tourPart{{{Name: "hotel", Kind: "step"}}, {{Name: "flight", Kind: "step"}}, {{Name: "car", Kind: "step"}}})
			for _, seed := range sagaSeeds(t, n) {
				stages := drawTour(seed)
				t.Logf("REGENT_MODEL_SEED=%d: %v", seed, stages)
				env.run(append(sagas, env.newSagas(fmt.Sprint(seed), "tours", stages)...))
				sagas = nil
			}
		})
	}
}

// TestSagaProgramsContainTheRecipe keeps the code that TestModelOfSagas runs equal to the manual's.
func TestSagaProgramsContainTheRecipe(t *testing.T) {
	t.Parallel()
	files := map[string]string{"go": "internal/integration/saga_recipe_test.go", "python": "python/test/saga_recipe.py", "ts": "ts/scenarios/saga-recipe.ts"}
	examples := examplesOf(t, "../../docs/recipes/saga.md")
	require.Len(t, examples, len(files))
	for _, e := range examples {
		code := e.blocks[slices.IndexFunc(e.blocks, func(b block) bool { return !b.hidden })].code
		if e.language != "go" {
			_, code, _ = strings.Cut(code, "\n\n") // the imports differ
		}
		assert.Contains(t, string(must(os.ReadFile(files[e.language]))), strings.TrimSpace(code))
	}
}

// sagaSeeds gives each language another tour, unless the seeds are new or given.
func sagaSeeds(t *testing.T, language int) []uint64 {
	if os.Getenv("REGENT_MODEL_SEED") != "" {
		return modelSeeds(t)
	} else if dbtest.IsExploring() {
		return modelSeeds(t)[:3]
	}
	return []uint64{uint64(language + 1)}
}

// drawTour returns a part of each kind and one more, in at least three stages. A step comes first, so that the service
// knows the order.
func drawTour(seed uint64) [][]tourPart {
	random := rand.New(rand.NewPCG(seed, 0))
	kinds := []string{"step", "row", "child", "tour", []string{"step", "row", "child"}[random.IntN(3)]}
	random.Shuffle(len(kinds)-1, func(i, j int) { kinds[i+1], kinds[j+1] = kinds[j+1], kinds[i+1] })
	stages := make([][]tourPart, 3+random.IntN(2))
	for i, kind := range kinds {
		part := tourPart{Name: fmt.Sprint(kind, i), Kind: kind}
		if kind == "tour" {
			for n, inner := range []string{"step", []string{"step", "row", "child"}[random.IntN(3)]} {
				part.Stages = append(part.Stages, []tourPart{{Name: fmt.Sprint(part.Name, "-", inner, n), Kind: inner}})
			}
		}
		stage := i
		if i >= len(stages) {
			stage = random.IntN(len(stages))
		}
		stages[stage] = append(stages[stage], part)
	}
	return stages
}

// sagaEnvironment is the server, service and worker that the sagas of one language share.
type sagaEnvironment struct {
	*fixture
	service *sagaService
	// The test sends its own requests to testURL, and the worker to the fixture's URL.
	serviceURL, testURL string
	// requests counts those that the server is serving for the worker, and notices the responses about canceled jobs.
	requests, notices atomic.Int64
}

func newSagaEnvironment(t *testing.T, l language) *sagaEnvironment {
	f := &fixture{T: t, language: l, db: dbtest.New(t)}
	env := &sagaEnvironment{fixture: f, service: &sagaService{trips: map[int]*saga{}, orders: map[string]*saga{}, bookings: map[serviceCall]bool{}}}
	server, err := regentserver.Start(t.Context(), regentserver.Options{DSN: f.db.DSN, Logger: slog.New(slog.NewTextHandler(&f.output, nil)),
		Configure: func(cfg *api.Config) { cfg.PoolSize, cfg.TimerEvery = 6, 100*time.Millisecond }})
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, server.Close()) })
	handler := server.Handler("")
	env.testURL, env.serviceURL = serveHandler(t, handler), serveHandler(t, env.service)
	f.url = serveHandler(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		env.requests.Add(1)
		defer env.requests.Add(-1)
		handler.ServeHTTP(w, r)
		if r.URL.Path == "/api/v1/cancellations" {
			env.notices.Add(1)
		}
	}))
	env.service.deleteRow = func(call serviceCall) {
		_, err := f.db.Pool.Exec(t.Context(), `DELETE FROM booked_rows WHERE item = $1 AND "order" = $2`, call.Item, call.Order)
		assert.NoError(t, err)
	}
	f.output.file(t)
	t.Cleanup(func() {
		if output := f.output.String(); t.Failed() {
			t.Log(output[max(len(output)-20_000, 0):])
		}
	})
	f.exec(`CREATE TABLE booked_rows (item text, "order" text, trip integer)`) // without a key, so that it shows a repeated transaction
	env.startWorker()
	// On a busy machine, the timeout of a job can also interrupt its undo.
	for task, retries := range map[string]int{"trips": 3, "tours": 3, "timed-tours": 30, "legs": sagaTries - 1, "timed-legs": sagaTries - 1,
		"trips.on_cancel": 3, "tours.on_cancel": 3, "timed-tours.on_cancel": 3} {
		f.awaitQuery(fmt.Sprintf(`SELECT '' FROM queen.task_definitions WHERE queue = '%s'`, task))
		f.query(`SELECT queen.configure_queue_v1($1, $2)::text`, task, map[string]int{"retryLimit": retries, "retryBackoffMs": 10, "retryBackoffMaxMs": 100})
	}
	return env
}

func (env *sagaEnvironment) startWorker() {
	env.start(workerConfig{Program: "sagas", Service: env.serviceURL, Database: env.databaseURL(), Concurrency: 50,
		TimeoutMs: int(tourJobTimeout.Milliseconds()), GraceMs: int(sagaGrace.Milliseconds())})
}

// An interruption is a stop or kill of the worker, for which some sagas wait at their points.
type interruption struct {
	ready        sync.WaitGroup
	begun, ended chan struct{}
}

// run runs sagas concurrently. Those that need a stop begin first, and then those that need a kill, so that neither interrupts the others.
func (env *sagaEnvironment) run(sagas []*saga) {
	var interrupted sync.WaitGroup
	defer interrupted.Wait()
	for _, name := range []string{"stop", "kill"} {
		event := &interruption{begun: make(chan struct{}), ended: make(chan struct{})}
		for _, s := range sagas {
			if s.ending.interruption == name {
				event.ready.Add(1)
				s.interruption, s.isReady = event, sync.OnceFunc(event.ready.Done)
				interrupted.Go(s.run)
			}
		}
		event.ready.Wait()
		env.replaceWorker(map[string]syscall.Signal{"stop": syscall.SIGTERM, "kill": syscall.SIGKILL}[name], event)
	}
	var others errgroup.Group
	others.SetLimit(12) // with more, a Python worker on a busy machine is too slow for the timeouts of the sagas
	for _, s := range sagas {
		if s.ending.interruption == "" {
			others.Go(func() error { s.run(); return nil })
		}
	}
	_ = others.Wait()
	interrupted.Wait()
	if !env.Failed() {
		env.checkAtRest(sagas)
	}
}

func (env *sagaEnvironment) replaceWorker(signal syscall.Signal, event *interruption) {
	defer close(event.ended)
	worker := env.worker.Process
	assert.NoError(env, worker.Signal(signal))
	close(event.begun)
	overdue := time.AfterFunc(waitLimit, func() { _ = worker.Kill() })
	_ = env.worker.Wait() // after a kill, this is an error
	require.True(env, overdue.Stop(), "the worker has not stopped")
	require.Eventually(env, func() bool { return env.requests.Load() == 0 }, waitLimit, 5*time.Millisecond, "requests are still being served")
	env.expireLeases() // even a worker that stops can leave the lease of its last pop
	env.startWorker()
}

// checkAtRest checks the sagas again when all jobs have ended, including hooks and children.
func (env *sagaEnvironment) checkAtRest(sagas []*saga) {
	assert.EventuallyWithT(env, func(t *assert.CollectT) {
		assert.Empty(t, env.query(`SELECT concat_ws(' ', task, payload, state, last_error) FROM queen.jobs
			WHERE state <> 'completed' AND (task LIKE '%.on_cancel' OR state NOT IN ('canceled', 'dead_letter'))`))
	}, waitLimit, 200*time.Millisecond)
	for _, s := range sagas {
		if s.reference != "" { // -run may have left it out
			s.stepCase = env.newCase(env.T)
			s.checkBookings(s.finalState)
			s.checkFollowing()
		}
	}
}

func (env *sagaEnvironment) newCase(t *testing.T) *stepCase {
	return &stepCase{fixture: &fixture{T: t, language: env.language, db: env.db, url: env.testURL}}
}

// A saga is one job, with one ending at one point.
type saga struct {
	*stepCase
	env               *sagaEnvironment
	name, task        string
	trip              int
	stages            [][]tourPart
	parts             map[string]tourPart // including those of its children
	point             string
	ending            sagaEnding
	interruption      *interruption
	isReady           func() // for the interruption
	reference         string
	finalState        string
	bookingGate       serviceGate
	undoGate          serviceGate
	isRepaired        atomic.Bool // the service no longer fails
	isCancelRequested atomic.Bool

	// hasValues is set for every second tour of each ending, to save time. The others get no values, and theirs are not read.
	hasValues   bool
	accepted    []string // by the mailbox
	following   *following
	pointReader *emittedReader
	shownAtEnd  []string

	mu              sync.Mutex
	calls           map[string]int
	runs, reports   map[string][]string // by item, and by path
	history, faults []string
	notedAt         time.Time
}

// newSagas returns a saga for each ending at each item.
func (env *sagaEnvironment) newSagas(name, task string, stages [][]tourPart) (sagas []*saga) {
	parts := map[string]tourPart{}
	for _, part := range slices.Concat(stages...) {
		for _, each := range append(slices.Concat(part.Stages...), part) {
			parts[each.Name] = each
		}
	}
	env.service.mu.Lock()
	defer env.service.mu.Unlock()
	for i, ending := range sagaEndings {
		for j, point := range allItems(stages) {
			s := &saga{env: env, name: fmt.Sprint(name, "/", ending.name, " at ", point), task: task, trip: len(env.service.trips) + 1, stages: stages,
				parts: parts, point: point, ending: ending, isReady: func() {}, bookingGate: newServiceGate(), undoGate: newServiceGate(), calls: map[string]int{},
				runs: map[string][]string{}, reports: map[string][]string{}, hasValues: task == "tours" && (i+j)%2 == 0}
			if ending.appliesTo == nil || ending.appliesTo(s) {
				env.service.trips[s.trip] = s
				sagas = append(sagas, s)
			}
		}
	}
	return sagas
}

// allItems returns what a tour and its children book.
func allItems(stages [][]tourPart) []string {
	names := ownItems(stages)
	for _, part := range slices.Concat(stages...) {
		names = append(names, ownItems(part.Stages)...)
	}
	return names
}

// outerPart returns the part of the saga's own job that books an item, and its stage.
func (s *saga) outerPart(item string) (stage int, _ tourPart) {
	name, _, _ := strings.Cut(item, "-")
	return slices.IndexFunc(s.stages, func(parts []tourPart) bool {
		return slices.ContainsFunc(parts, func(part tourPart) bool { return part.Name == name })
	}), s.parts[name]
}

func (s *saga) stageOf(item string) int {
	stage, _ := s.outerPart(item)
	return stage
}

// spawnOf returns the name of the spawn whose child books an item, or "" if the job books it in a step.
func (s *saga) spawnOf(item string) string {
	if _, part := s.outerPart(item); part.Kind == "child" || part.Kind == "tour" {
		return part.Name
	}
	return ""
}

// hangTime is how long the service takes to respond to a call that hangs. A timeout interrupts every caller before that, except
// for a plain Python function.
func (s *saga) hangTime() time.Duration {
	switch {
	case s.env.language.name != "Python":
		return 2 * waitLimit
	case s.task == "trips":
		return recipeTimeout + 500*time.Millisecond
	case s.ending.timeout == "job":
		return tourJobTimeout + 500*time.Millisecond
	}
	return tourStepTimeout + 500*time.Millisecond
}

func (s *saga) run() {
	defer s.isReady()
	s.env.Run(s.name, func(t *testing.T) {
		s.stepCase = s.env.newCase(t)
		defer s.undoGate.open()
		defer s.bookingGate.open()
		defer s.logIfFailed()
		s.enqueue()
		s.ending.run(s)
	})
}

func (s *saga) logIfFailed() {
	if !s.Failed() {
		return
	}
	s.Log(s.query(`SELECT queen.explain_job_v1($1)::text`, s.reference), s.journal())
	s.mu.Lock()
	defer s.mu.Unlock()
	s.Logf("trip %d: %v\n%s", s.trip, s.faults, strings.Join(s.history, "\n"))
}

func (s *saga) enqueue() {
	t := tour{Trip: s.trip, Stages: s.stages}
	if s.hasValues {
		t.ReceivesBefore = []int{0, len(s.stages) - 1}
	}
	task, payload := s.task, any(&t)
	switch {
	case task == "trips":
		payload = s.trip
	case s.ending.timeout == "job":
		task = "timed-" + task
	case s.ending.timeout == "step":
		t.StepTimeoutMs = int(tourStepTimeout.Milliseconds())
	}
	var response wire.EnqueueResponse
	s.request("POST", "/jobs", map[string]any{"queue": task, "jobs": []any{map[string]any{"payload": payload}}}, &response)
	require.Len(s, response.Jobs, 1)
	s.reference = response.Jobs[0].Reference
	s.follow()
	for range t.ReceivesBefore {
		s.offer(http.StatusOK)
	}
}

func (s *saga) post(path string, body any) {
	s.request("POST", path, body, new(any))
	s.note("POST %s", path)
}

func (s *saga) cancel() {
	s.isCancelRequested.Store(true)
	s.post("/jobs/"+s.reference+"/cancel", struct{}{})
}

// cancelByFilter names no task, and its filter also matches the payloads of the children and hooks.
func (s *saga) cancelByFilter() {
	match := fmt.Sprintf(`{"trip": %d}`, s.trip)
	if s.task == "trips" {
		match = fmt.Sprint(s.trip)
	}
	request := wire.JobStepRequest{JobFilter: wire.JobFilter{Match: match}, All: true}
	for {
		var step wire.JobStep
		s.request("POST", "/jobs/cancel", request, &step)
		if request.After = step.Next; step.Next == "" {
			s.note("canceled by a filter")
			return
		}
	}
}

// state reports no error, because the service also calls it when the saga's test has ended.
func (s *saga) state() (state string) {
	_ = s.env.db.Pool.QueryRow(s.env.Context(), `SELECT state FROM queen.get_job_v1($1)`, s.reference).Scan(&state)
	return state
}

func (s *saga) journal() []string {
	return mapped(s.jobAt(s.reference).journal(), func(e wire.JournalEntry) string { return fmt.Sprint(e.Kind, " ", e.Name, " ", e.State) })
}

func (s *saga) await(gate serviceGate) {
	s.Helper()
	select {
	case <-gate.reached:
	case <-time.After(waitLimit):
		s.Fatal("no call has reached the gate")
	}
}

// hasUncanceledDescendant reports whether a job has a descendant that has neither ended nor been canceled.
func (s *saga) hasUncanceledDescendant(reference string) (found bool) {
	err := s.env.db.Pool.QueryRow(s.env.Context(), `
		WITH RECURSIVE family (reference) AS (
			SELECT $1::text
			UNION ALL
			SELECT child ->> 'reference' FROM family,
				json_array_elements(queen.get_journal_v1(family.reference) -> 'entries') entry,
				json_array_elements(CASE WHEN entry ->> 'kind' = 'spawn' THEN queen.list_children_v1(family.reference, entry ->> 'name') -> 'children' END) child)
		SELECT bool_or(job.state IN ('pending', 'running', 'retrying')) FROM family, queen.get_job_v2(family.reference) job`, reference).Scan(&found)
	return found || err != nil
}

// awaitNotice lets maintenance pass a cancellation on to the descendants, and then gives the worker time to learn of it. The worker asks
// every two seconds, about calls that are not new.
func (s *saga) awaitNotice(canceled string) {
	s.eventually("the cancellation to reach the descendants", func() bool { return !s.hasUncanceledDescendant(canceled) })
	time.Sleep(4 * time.Second)
	before := s.env.notices.Load()
	s.eventually("the worker to ask for cancellations", func() bool { return s.env.notices.Load() > before })
}

func (s *saga) awaitInterruption() {
	s.isReady()
	<-s.interruption.begun
	if s.language.name == "Python" && s.ending.interruption == "stop" { // the worker waits for a plain function
		time.Sleep(sagaGrace + 500*time.Millisecond)
		s.bookingGate.open()
	}
	<-s.interruption.ended
	s.note("the worker has been replaced")
}

// awaitEnd gives a job more time if it still calls the service, because several timeouts can be slow on a busy machine.
func (s *saga) awaitEnd() (state string) {
	s.Helper()
	for began := time.Now(); ; time.Sleep(min(50*time.Millisecond+time.Since(began)/10, time.Second)) {
		if state = s.state(); slices.Contains([]string{"completed", "dead_letter", "canceled"}, state) {
			s.note("the job is %s", state)
			return state
		}
		if time.Since(began) > 4*waitLimit || min(time.Since(began), s.idleTime()) > waitLimit {
			s.Fatalf("the job is still %s", state)
		}
	}
}

// ends waits until the job has ended, which must be in one of the given states, and checks its bookings at once.
func (s *saga) ends(states ...string) {
	s.Helper()
	s.finalState = s.awaitEnd()
	require.Contains(s, states, s.finalState)
	s.checkBookings(s.finalState)
	s.checkValues()
}

func (s *saga) checkBookings(state string) {
	s.Helper()
	var want []string
	if state == "completed" {
		want = allItems(s.stages)
	}
	held := append(s.env.service.heldBy(s), s.query(`SELECT item FROM booked_rows WHERE trip = $1`, s.trip)...)
	if !s.ending.isForced {
		assert.ElementsMatch(s, want, held, "%s: the bookings of a job that is %s", s.name, state)
	}
	assert.Equal(s, state, s.state(), s.name)
	assert.Empty(s, s.takeFaults(), s.name)
}

package integration

import (
	"fmt"
	"hash/crc32"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// language is a client and the command that starts its worker.
type language struct {
	name    string
	tools   *toolChain // nil for Go
	command []string
	bug     string // how the error of the action "bug" is stored
}

var languages = []language{
	{"Go", nil, []string{os.Args[0]}, "panic: email"},
	{"TypeScript", &node, []string{"node", "build/scenarios/worker.js"}, "TypeError: email"},
	{"Python", &python, []string{pythonProgram, "test/worker.py"}, "KeyError: 'email'"},
	{"asyncio", &python, []string{pythonProgram, "test/worker.py", "asyncio"}, "KeyError: 'email'"},
}

const hourMs = 3_600_000

// A tier says which test runs a scenario.
type tier int

const (
	slow        tier = iota
	quick            // needs no short lease, because other packages are compiled and tested beside it
	long             // uses real time and default options
	atLeastOnce      // is slow, and shows that guarantee of the README
)

// A scenario is something that every client must do.
type scenario struct {
	name string
	tier tier
	task taskKind // if it also applies to such a task
	run  func(*fixture)
}

var scenarios = []scenario{
	{name: "the back-off grows with each attempt", tier: quick, run: func(f *fixture) {
		f.push("a", "ok", "fail", "ok")
		f.start(workerConfig{BackoffMs: 8})
		f.awaitDone(3)
		require.Equal(f, []string{"1 1", "2 1", "2 2", "2 3", "2 4", "3 1"}, f.lines("run"))
		require.Len(f, f.deadLetters(), 1)
		f.requireDelays(8, 32, 128, 512)
	}},
	{name: "by default no event overtakes one whose service is down", run: func(f *fixture) { f.outlastFailures("") }},
	{name: "by default a stream skips no event whose service is down", run: func(f *fixture) { f.outlastFailures("stream") }},
	{name: "each message has its own attempt", task: orderedTask, run: func(f *fixture) {
		f.configure(`{"retryLimit":1000}`)
		f.push("a", "fail", "ok", "fail once", "ok")
		f.start(workerConfig{BackoffMs: 1})
		f.await(1, "run 1 3")
		f.openGate()
		f.awaitDone(4)
		f.await(1, "run 4")
		runs := f.lines("run")
		require.Equal(f, []string{"1 1", "1 2", "1 3"}, runs[:3])
		require.Equal(f, []string{"2 1", "3 1", "3 2", "4 1"}, runs[len(runs)-4:])
	}},
	{name: "messages that each fail once are not dead-lettered", run: func(f *fixture) {
		f.configure(`{"retryLimit":1}`)
		f.push("a", "fail once", "fail once", "fail once")
		f.start(workerConfig{BackoffMs: 1})
		f.awaitDone(3)
		require.Empty(f, f.deadLetters())
		f.requireDelays(1, 1, 1)
	}},
	{name: "a back-off holds only its partition and the queue's setting wins", task: orderedTask, run: func(f *fixture) {
		f.push("a", "fail", "ok")
		f.start(workerConfig{BackoffMs: hourMs})
		f.awaitQuery(`SELECT '' FROM queen.log_consumers WHERE retry_at > now()`)
		f.push("b", "ok")
		f.awaitDone(1)
		f.configure(`{"retryBackoffMs":1,"retryLimit":1}`)
		f.push("b", "fail")
		f.awaitDone(2)
		require.Equal(f, "1 3 4 4", f.handled())
		require.Empty(f, f.available())
	}},
	{name: "handler errors are logged and stored", run: func(f *fixture) {
		f.configure(`{"retryLimit":0}`)
		f.push("a", "bug", "bad text", "dead", "ok")
		f.start(workerConfig{})
		f.awaitDone(4)
		f.await(1, "run 4")
		letters := f.deadLetters()
		require.Len(f, letters, 3)
		require.Equal(f, "1 "+f.bug, letters[0])
		require.Contains(f, letters[1], "cut \uFFFD \uFFFD xxx")
		require.Regexp(f, `^3 .*never$`, letters[2])
		require.Equal(f, []string{"1", "2", "3"}, f.lines("hook"))
		f.await(3, "regent: handler failed")
		f.requireDelays(1000, 1000)
	}},
	{name: "a deeply nested payload affects no other message", task: orderedTask, run: func(f *fixture) {
		f.configure(`{"retryLimit":0}`)
		f.push("a", `ok, "data":[{`)
		deep := `{"n":0,"do":"bug","data":` + strings.Repeat("[", 2000) + strings.Repeat("]", 2000) + `}`
		f.query(`SELECT status FROM queen.push_v1('q', $1, 'a', 'deep')`, deep)
		f.push("a", "ok")
		f.start(workerConfig{})
		f.awaitDone(3)
		f.await(1, "run 2")
		require.Regexp(f, `^1 (0 )?2$`, f.handled())
		require.Regexp(f, `^deep .*$`, strings.Join(f.deadLetters(), "\n"))
	}},
	{name: "only the message that crashes the worker is dead-lettered", task: orderedTask, run: func(f *fixture) {
		f.configure(`{"maxDeliveries":1}`)
		f.push("a", "ok", "ok", "crash", "ok")
		f.start(workerConfig{})
		f.requireExit(9)
		f.expireLeases()
		f.restartUntilDeadLetter(workerConfig{}, 3, 3) // in a batch, in a lease of its own, and alone in the process
		f.awaitDone(4)
		f.await(1, "run 4")
		require.Regexp(f, `^3 .*$`, strings.Join(f.deadLetters(), "\n"))
	}},
	{name: "partitions run concurrently and finished work is acknowledged", tier: quick, task: orderedTask, run: func(f *fixture) {
		f.push("a", "ok", "wait", "ok")
		f.push("b", "ok", "wait", "ok")
		f.start(workerConfig{Concurrency: 3})
		f.await(4, "run ")
		f.awaitDone(2)
		require.ElementsMatch(f, []string{"1 1", "2 1", "4 1", "5 1"}, f.lines("run"))
		f.openGate()
		f.awaitDone(6)
		f.await(2, "request /api/v1/pop")
		f.terminate() // interrupts a waiting pop
		f.requireExit(0)
		require.Len(f, f.lines("run"), 6)
		require.Empty(f, f.lines("hook"))
	}},
	{name: "pops and acks survive an outage", task: orderedTask, run: func(f *fixture) {
		f.push("a", "wait", "ok")
		f.outage.Store(dropConnection)
		f.start(workerConfig{})
		f.await(1, "regent: request failed, retrying")
		f.outage.Store(0)
		f.await(1, "run 1")
		f.outage.Store(http.StatusBadGateway)
		f.openGate()
		f.await(2, "request /api/v1/ack")
		f.outage.Store(0)
		f.awaitDone(2)
		f.await(1, "run 2")
		require.Equal(f, "1 2", f.handled())
	}},
	{name: "a rejected request or a limit on tries ends the loop", run: func(f *fixture) {
		f.outage.Store(http.StatusUnauthorized)
		f.start(workerConfig{})
		f.requireExit(1)
		f.outage.Store(http.StatusServiceUnavailable)
		f.start(workerConfig{Tries: 2})
		f.requireExit(1)
		// A proxy's 503 can hide a delivery, so the worker may ask for its release, with the same limit on tries.
		require.Len(f, f.lines("pop"), 3)
		require.LessOrEqual(f, len(f.lines("request")), 3+2)
	}},
	{name: "a stop lets the handler finish and releases the rest", tier: quick, task: orderedTask, run: func(f *fixture) {
		f.push("a", "wait", "ok", "ok")
		f.start(workerConfig{Batch: 100, GraceMs: hourMs})
		f.await(1, "run 1")
		f.terminate()
		f.await(1, "stopping")
		f.openGate()
		f.requireExit(0)
		require.Equal(f, []string{"2", "3"}, f.available())
	}},
	{name: "the handler is canceled after the grace period", task: orderedTask, run: func(f *fixture) {
		f.configure(`{"retryLimit":0}`)
		f.push("a", "ok", "wait", "ok")
		f.start(workerConfig{GraceMs: 20})
		f.await(1, "run 2")
		f.terminate()
		f.requireExit(0)
		require.Equal(f, []string{"2", "3"}, f.available())
	}},
	{name: "a lost lease is logged and ends the batch", task: orderedTask, run: func(f *fixture) {
		f.push("a", "wait", "ok")
		f.start(workerConfig{Batch: 100, LeaseMs: keptLease})
		f.await(1, "run 1")
		f.expireLeases()
		f.await(1, "regent: lease lost")
		f.openGate()
		f.await(1, "run 2")
		require.Equal(f, []string{"1 1", "1 2"}, f.lines("run")[:2])
	}},
	{name: "a push commits or rolls back with the caller's transaction", run: func(f *fixture) {
		f.start(workerConfig{DSN: f.databaseURL()})
		f.requireExit(0)
		results := []string{"queued Default 0 36 1", "queued p 0 36 36", "duplicate Default 0 36 1", "queued Default 1 36 36"}
		require.Equal(f, slices.Repeat(results, 2), f.lines("pushed"))
		require.ElementsMatch(f, []string{`["é\"\\"] k`, `null`, `"text"`},
			f.query(`SELECT concat_ws(' ', payload, key) FROM queen.log_segments, unnest(payloads, keys) AS m (payload, key)`))
	}},
	{name: "concurrent pushes reuse their connections", run: func(f *fixture) {
		const callers, rounds = 30, 8
		var arrived atomic.Int32
		f.onRequest(func(http.ResponseWriter, *request) bool { // each round needs all its connections at once
			for n := arrived.Add(1); arrived.Load() < (n+callers-1)/callers*callers && f.Context().Err() == nil; {
				time.Sleep(time.Millisecond)
			}
			return false
		})
		f.start(workerConfig{Callers: callers, Rounds: rounds})
		f.requireExit(0)
		require.Len(f, f.lines("request"), callers*rounds)
		connections := 0
		for range f.connections.Range {
			connections++
		}
		// A request can start before the connection of the previous one is back in the pool.
		require.LessOrEqual(f, connections, callers*rounds/2)
	}},
	{name: "five seconds of failures dead-letter nothing", tier: long, task: orderedTask, run: func(f *fixture) {
		for i := range 200 {
			f.push(fmt.Sprint(i%10), "fail")
		}
		f.start(workerConfig{})
		f.await(1, "run ")
		time.Sleep(5 * time.Second)
		f.openGate()
		f.awaitDone(200)
		require.Empty(f, f.deadLetters())
	}},
	{name: "reconnection outlasts the tries of a push", tier: long, task: orderedTask, run: func(f *fixture) {
		f.push("a", "ok")
		f.outage.Store(dropConnection)
		f.start(workerConfig{})
		f.await(9, "regent: request failed, retrying")
		f.outage.Store(0)
		f.awaitDone(1)
	}},
}

// outlastFailures lets a message fail for ten minutes, without waiting for its back-offs.
func (f *fixture) outlastFailures(loop string) {
	f.keepsDefaults = true
	f.push("a", "fail")
	f.start(workerConfig{Loop: loop})
	for failures := 1; failures <= 7; failures++ {
		f.awaitQuery(fmt.Sprintf(`SELECT '' FROM queen.log_consumers
			WHERE batch_retry_count >= %d AND retry_at - last_error_at > interval '4 s' * 2 ^ (batch_retry_count - 1)`, failures))
		if failures == 7 {
			f.push("a", "ok")
			f.openGate()
		}
		f.update(`SELECT queen._end_backoff(partition_id, consumer_group, committed + 1, retry_at) FROM queen.log_consumers WHERE retry_at > now()`)
	}
	f.awaitDone(2)
	f.await(1, "run 2")
	require.Regexp(f, `^(1 ){8,}2$`, f.handled())
	require.Empty(f, f.deadLetters())
}

// requireDelays checks the delays that the failed acks asked for, allowing for jitter.
func (f *fixture) requireDelays(want ...int) {
	f.Helper()
	delays := f.lines("delay")
	require.Len(f, delays, len(want))
	for i, least := range want {
		delay, err := strconv.Atoi(delays[i])
		require.NoError(f, err)
		require.True(f, least <= delay && delay <= least*5/4, "delays %v, want about %v", delays, want)
	}
}

// A selection tells in which kinds of worker a test runs the scenario of a name.
type selection func(scenario string, l language) bool

func inEveryWorker(string, language) bool { return true }

// inTwoWorkers is the selection of CI: Go, and one other kind of worker, which the name determines.
func inTwoWorkers(scenario string, l language) bool {
	others := languages[1:]
	return l.name == "Go" || l.name == others[crc32.ChecksumIEEE([]byte(scenario))%uint32(len(others))].name
}

// inOtherWorkers is the selection that the release check adds.
func inOtherWorkers(scenario string, l language) bool { return !inTwoWorkers(scenario, l) }

func TestScenariosQuick(t *testing.T) { runScenarios(t, quick, inEveryWorker) }

//test:slow
func TestScenarios(t *testing.T) { runScenarios(t, slow, inTwoWorkers) }

func TestScenariosInOtherWorkers(t *testing.T) {
	dbtest.Long(t)
	runScenarios(t, slow, inOtherWorkers)
}

func TestScenariosLong(t *testing.T) {
	dbtest.Long(t)
	runScenarios(t, long, inEveryWorker)
}

//test:slow
func TestGuaranteeAJobRunsAtLeastOnce(t *testing.T) { runScenarios(t, atLeastOnce, inEveryWorker) }

// TestScenariosOnTasks runs each scenario that applies to a task in one language, which its name determines.
//
//test:slow
func TestScenariosOnTasks(t *testing.T) {
	runOnTasks(t, func(s scenario, l int) bool { return s.isInSample(l) })
}

func TestScenariosOnTasksLong(t *testing.T) {
	dbtest.Long(t)
	runOnTasks(t, func(s scenario, l int) bool { return !s.isInSample(l) })
}

func (s scenario) isInSample(language int) bool {
	return s.tier != long && int(crc32.ChecksumIEEE([]byte(s.name)))%len(languages) == language
}

func allScenarios() []scenario {
	return slices.Concat(scenarios, slotScenarios, leaseScenarios, deliveryScenarios, inputScenarios, handlerScenarios, transactionScenarios,
		controlScenarios, proxyScenarios, blameScenarios, supervisorScenarios, bytesScenarios, unorderedScenarios, rotationScenarios, conflationScenarios,
		cancelScenarios, leaseAgeScenarios, sharedPushScenarios, queryScenarios, serverScenarios, holdScenarios)
}

func runScenarios(t *testing.T, of tier, selects selection) {
	prepareLanguages()
	t.Parallel()
	for _, s := range allScenarios() {
		for _, l := range languages {
			if s.tier == of && selects(s.name, l) {
				s.runIn(t, l, "")
			}
		}
	}
}

func runOnTasks(t *testing.T, includes func(s scenario, language int) bool) {
	prepareLanguages()
	t.Parallel()
	for _, s := range allScenarios() {
		for i, l := range languages {
			if s.task != "" && includes(s, i) {
				s.runIn(t, l, s.task)
			}
		}
	}
}

func (s scenario) runIn(t *testing.T, l language, task taskKind) {
	t.Run(s.name+"/"+l.name, func(t *testing.T) {
		t.Parallel()
		requireTools(t, l.tools)
		f := newFixture(t, l)
		if task != "" {
			f.defineTask(task)
		}
		s.run(f)
	})
}

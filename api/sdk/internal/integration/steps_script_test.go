package integration

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"regent.local/regent/db/dbtest"
)

// This file is the test's side of the application in steps_program_test.go: it builds scripts, serves them, and records
// what their runs report.

// briefMs is the duration of a wait that must postpone its job, and so must outlast the request that begins it.
var briefMs = int(dbtest.Scaled(500 * time.Millisecond).Milliseconds())

func plainStep(name string, calls ...op) op {
	return op{Do: "step", Name: name, Calls: append([]op{note("(" + name + ")")}, calls...)}
}

func transaction(name string, calls ...op) op {
	c := plainStep(name, calls...)
	c.Do = "transaction"
	return c
}

func value(v any) op                  { return op{Do: "value", Value: v} }
func fail(text string) op             { return op{Do: "fail", Value: text} }
func write(effect string) op          { return op{Do: "write", Value: effect} }
func together(calls ...op) op         { return op{Do: "together", Calls: calls} }
func sleep(name string) op            { return op{Do: "sleep", Name: name, Ms: briefMs} }
func waitForSignal(name string) op    { return op{Do: "signal", Name: name} }
func item(job string) op              { return op{Do: "item", Value: job} }
func spawn(task, name, job string) op { return spawning("spawn", task, name, item(job)) }
func waitForChildren(name string) op  { return op{Do: "wait", Name: name} }
func resultOf(name string) op         { return op{Do: "result", Name: name} }
func resultsOf(name string) op        { return op{Do: "results", Name: name} }
func outcomesOf(name string) op       { return op{Do: "outcomes", Name: name} }
func (c op) caught() op               { c.Catch = true; return c }
func (c op) withMs(ms int) op         { c.Ms = ms; return c }
func (c op) withID(id string) op      { c.ID = id; return c }
func (c op) withPriority(p string) op { c.Priority = p; return c }

func dead(text string) op                { return op{Do: "dead", Value: text} }
func lastAttempt(name string) op         { return op{Do: "lastAttempt", Name: name} }
func stepKey(name string) op             { return op{Do: "key", Name: name} }
func (c op) withRetryLimit(limit int) op { c.RetryLimit = &limit; return c }

// try catches only StepFailed, ChildFailed and the timeouts, as an application does.
func try(calls ...op) op             { return op{Do: "try", Calls: calls} }
func (c op) except(handler ...op) op { c.Handler = handler; return c }
func (c op) rethrown() op            { c.Rethrow = true; return c }

// series makes one call of several, for a branch of together.
func series(name string, calls ...op) op { return ask(name, func(int) []op { return calls }) }

// onRun performs calls only the nth time that the job comes here.
func onRun(name string, n int, calls ...op) op {
	return ask(name, func(count int) []op {
		if count == n {
			return calls
		}
		return nil
	})
}

func spawnList(task, name string, jobs ...string) op {
	return spawning("spawnList", task, name, mapped(jobs, item)...)
}

func spawnFrom(task, name string, calls ...op) op {
	return spawning("spawnFrom", task, name, calls...)
}

func spawning(do, task, name string, calls ...op) op {
	return op{Do: do, Task: task, Name: name, Calls: calls}
}

// ask adds its name to the trace, and performs the calls that answer returns. That gets the number of times that the job
// has come here, from 1. It runs in a goroutine of the HTTP server, so it may block but must not end the test.
func ask(name string, answer func(n int) []op) op {
	return op{Do: "ask", Name: name, answer: answer}
}

func note(name string) op { return ask(name, func(int) []op { return nil }) }

// do calls a function of the test each time that the job comes here.
func do(name string, action func()) op {
	return ask(name, func(int) []op { action(); return nil })
}

// failTimes fails the first times that the job comes here.
func failTimes(name string, times int) op {
	return ask(name, func(n int) []op {
		if n <= times {
			return []op{fail("it has failed")}
		}
		return nil
	})
}

// countCalls returns another value each time.
func countCalls(name string) op { return ask(name, func(n int) []op { return []op{value(n)} }) }

// A script has the calls of a job, and the trace of its runs.
type script struct {
	mu      sync.Mutex
	calls   []op
	answers map[string]func(int) []op
	runs    [][]string
	// values has what each named call has returned, in all runs.
	values map[string][]any
	// storedAs is the reference of the job, once the test knows it.
	storedAs string
}

// replace changes the calls of later runs, as a deployment does.
func (s *script) replace(calls ...op) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.calls = calls
}

// trace has the runs, separated by " | ". A run has NAME for an ask or a call without a value, NAME=JSON for a call with
// a value, NAME:KIND for a caught error, and (NAME) where the function of a step begins.
func (s *script) trace() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Join(mapped(s.runs, func(run []string) string { return strings.Join(run, " ") }), " | ")
}

// lastRun is for a job whose number of runs depends on how soon its children end.
func (s *script) lastRun() string {
	runs := strings.Split(s.trace(), " | ")
	return runs[len(runs)-1]
}

func (s *script) runCount() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.runs)
}

// count returns how often an entry is in the trace.
func (s *script) count(entry string) (n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.countLocked(entry)
}

func (s *script) countLocked(entry string) int {
	return len(slices.DeleteFunc(slices.Concat(s.runs...), func(other string) bool { return other != entry }))
}

func (s *script) valuesOf(name string) []any {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.values[name])
}

// record adds an event to the trace, and returns a function that computes the response.
func (s *script) record(e scriptEvent) func() []op {
	s.mu.Lock()
	defer s.mu.Unlock()
	if e.Do == "begin" {
		calls := s.calls
		s.runs = append(s.runs, nil)
		return func() []op { return calls }
	}
	entry := e.Name
	if e.Error != "" {
		entry += ":" + e.Error
	} else if e.Value != nil {
		entry += fmt.Sprintf("=%.200s", must(json.Marshal(e.Value)))
		s.values[e.Name] = append(s.values[e.Name], e.Value)
	}
	s.runs[len(s.runs)-1] = append(s.runs[len(s.runs)-1], entry)
	if e.Do == "ask" {
		answer, n := s.answers[e.Name], s.countLocked(entry)
		return func() []op { return answer(n) }
	}
	return func() []op { return nil }
}

// learnAnswers keeps the functions of the asks among calls.
func (s *script) learnAnswers(calls []op) {
	for _, c := range calls {
		s.mu.Lock()
		if c.answer != nil {
			s.answers[c.Name] = c.answer
		}
		s.mu.Unlock()
		s.learnAnswers(c.Calls)
		s.learnAnswers(c.Handler)
	}
}

// scriptServer serves the scripts of all jobs. A job without a script returns its own name.
type scriptServer struct{ scripts sync.Map }

func (server *scriptServer) scriptOf(job string) *script {
	s, _ := server.scripts.LoadOrStore(job, &script{calls: []op{value(job)}, answers: map[string]func(int) []op{}, values: map[string][]any{}})
	return s.(*script)
}

func (server *scriptServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var e scriptEvent
	if json.NewDecoder(r.Body).Decode(&e) != nil {
		return // the worker has been killed
	}
	s := server.scriptOf(e.Job)
	calls := append([]op{}, s.record(e)()...)
	s.learnAnswers(calls)
	_ = json.NewEncoder(w).Encode(calls)
}

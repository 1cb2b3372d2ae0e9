package integration

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

// A sagaEnding is what happens to a saga at its point, which is the call for one of its items.
type sagaEnding struct {
	name  string
	fault sagaFault
	// The service can hold the cancellations of bookings at a gate, or refuse them until the saga is repaired.
	holdsUndo, refusesUndo bool
	// timeout is "job" or "step" for a saga that has one.
	timeout string
	// interruption is "stop" or "kill" for a saga that calls awaitInterruption.
	interruption string
	// isForced means that the job is interrupted and its hook is skipped, so it keeps its bookings.
	isForced bool
	// appliesTo, if set, selects sagas.
	appliesTo func(*saga) bool
	// run begins when the job has been enqueued.
	run func(*saga)
}

var sagaEndings = []sagaEnding{
	{name: "a timeout of the step", fault: hangs, timeout: "step", run: (*saga).failsAndUndoes,
		appliesTo: func(s *saga) bool { return s.parts[s.point].Kind != "child" }},
	{name: "a timeout of the job", fault: hangs, timeout: "job", run: (*saga).failsAndUndoes,
		appliesTo: func(s *saga) bool { return s.task != "trips" }},
	{name: "one error", fault: failsOnce, run: func(s *saga) { s.ends("completed") }},
	{name: "errors and a rewind", fault: failsAlways, run: func(s *saga) {
		s.failsAndUndoes()
		s.requireJournalInOrder()
		s.isRepaired.Store(true)
		s.post("/jobs/"+s.reference+"/redrive", wire.RedriveJobRequest{FromStep: new("order")})
		s.follow()
		s.ends("completed")
	}},
	{name: "a dead letter that is canceled", fault: failsAlways, refusesUndo: true, run: func(s *saga) {
		require.Equal(s, "dead_letter", s.awaitEnd())
		s.isRepaired.Store(true)
		s.offer(http.StatusOK)
		s.cancel()
		s.offer(http.StatusOK, http.StatusConflict)
		s.eventually("the cancellation", func() bool { return s.state() != "dead_letter" })
		s.ends("canceled")
	}},

	{name: "a cancellation at any time", run: func(s *saga) {
		time.Sleep(rand.N(time.Duration(1+s.stageOf(s.point)) * 200 * time.Millisecond))
		s.offer(http.StatusOK, http.StatusConflict)
		s.cancel()
		s.ends("canceled", "completed")
	}},
	{name: "a cancellation just before the response", fault: waitsAtGate, run: func(s *saga) {
		s.cancelAtPoint()
		s.bookingGate.open()
		s.stopsAfterPoint()
	}},
	{name: "a cancellation long before the response", fault: waitsAtGate, run: func(s *saga) {
		s.cancelAtPoint()
		s.awaitNotice(s.reference)
		assert.Equal(s, "canceling", s.state())
		s.bookingGate.open()
		s.stopsAfterPoint()
	}},
	{name: "a cancellation and an error", fault: failsAfterGate, run: func(s *saga) {
		s.cancelAtPoint()
		s.awaitNotice(s.reference)
		s.bookingGate.open()
		s.ends("canceled")
		assert.Equal(s, 1, s.callsFor(s.point), "a canceled job is not retried")
	}},
	{name: "a second cancellation", fault: failsAfterGate, holdsUndo: true, run: func(s *saga) {
		s.cancelAtPoint()
		s.cancelByFilter()
		s.bookingGate.open()
		s.await(s.undoGate)
		s.cancel()
		s.cancelByFilter()
		s.awaitNotice(s.reference)
		s.undoGate.open()
		s.ends("canceled")
	}},
	{name: "a cancellation during the undo", fault: failsAlways, holdsUndo: true, run: func(s *saga) {
		s.await(s.undoGate)
		s.cancel()
		s.awaitNotice(s.reference)
		s.undoGate.open()
		s.ends("canceled")
	}},
	{name: "a forced cancellation", fault: waitsAtGate, isForced: true, appliesTo: func(s *saga) bool { return s.hasValues }, run: func(s *saga) {
		s.reachPoint()
		s.post("/jobs/"+s.reference+"/cancel?force=true", struct{}{})
		s.offer(http.StatusConflict)
		if s.language.name == "Python" { // nothing interrupts a plain function
			s.bookingGate.open()
		}
		s.ends("canceled")
	}},
	{name: "a cancellation of the child", fault: waitsAtGate, appliesTo: func(s *saga) bool { return s.spawnOf(s.point) != "" }, run: func(s *saga) {
		s.reachPoint()
		var page wire.ChildPage
		s.request("GET", "/jobs/"+s.reference+"/children?name="+s.spawnOf(s.point), nil, &page)
		require.Len(s, page.Children, 1)
		s.post("/jobs/"+page.Children[0].Reference+"/cancel", struct{}{})
		s.awaitNotice(page.Children[0].Reference)
		s.bookingGate.open()
		child := s.parts[s.spawnOf(s.point)]
		if child.Kind == "tour" && (child.Stages[0][0].Name == s.point || s.parts[s.point].Kind == "child") {
			s.ends("dead_letter")
		} else { // the child returns without a further step or wait
			s.ends("completed")
		}
	}},

	{name: "a stop that waits for the response", fault: waitsAtGate, interruption: "stop", run: func(s *saga) {
		s.reachPoint()
		s.isReady()
		<-s.interruption.begun
		s.bookingGate.open()
		s.ends("completed")
	}},
	{name: "a stop", fault: waitsAtGate, interruption: "stop", run: (*saga).continuesAfterInterruption},
	{name: "a cancellation and a stop", fault: failsAfterGate, interruption: "stop", run: (*saga).isCanceledAndInterrupted},
	{name: "a kill", fault: waitsAtGate, interruption: "kill", run: (*saga).continuesAfterInterruption},
	{name: "a cancellation and a kill", fault: waitsAtGate, interruption: "kill", run: (*saga).isCanceledAndInterrupted},
	{name: "a kill during the hook", fault: failsAfterGate, holdsUndo: true, interruption: "kill", run: func(s *saga) {
		s.cancelAtPoint()
		s.bookingGate.open()
		s.await(s.undoGate)
		s.awaitInterruption()
		s.undoGate.open()
		s.ends("canceled")
	}},
}

func (s *saga) failsAndUndoes() {
	s.ends("dead_letter")
	assert.LessOrEqual(s, s.callsFor(s.point), sagaTries, "the calls for %s", s.point)
}

func (s *saga) cancelAtPoint() {
	s.reachPoint()
	s.cancel()
	s.offer(http.StatusConflict)
}

// stopsAfterPoint checks a job that was canceled during a call that has then succeeded. If nothing follows, it may complete.
func (s *saga) stopsAfterPoint() {
	stage := s.stageOf(s.point)
	if stage == len(s.stages)-1 {
		s.ends("canceled", "completed")
	} else {
		s.ends("canceled")
	}
	for name := range s.parts {
		if s.stageOf(name) > stage {
			assert.Zero(s, s.callsFor(name), "%s has begun after the cancellation", name)
		}
	}
	if s.spawnOf(s.point) == "" {
		assert.Contains(s, s.journal(), fmt.Sprint("step ", s.point, " completed"))
	}
}

func (s *saga) continuesAfterInterruption() {
	s.reachPoint()
	s.awaitInterruption()
	s.bookingGate.open()
	s.ends("completed")
}

// isCanceledAndInterrupted leaves a booking that no journal shows.
func (s *saga) isCanceledAndInterrupted() {
	s.cancelAtPoint()
	s.awaitInterruption()
	s.bookingGate.open()
	s.ends("canceled")
}

// requireJournalInOrder checks that the steps are in the order of their calls, although the one that has failed has ended last.
// Goroutines and threads make their calls in any order.
func (s *saga) requireJournalInOrder() {
	if s.language.name == "Go" || s.language.name == "Python" {
		return
	}
	var called []string
	for _, part := range slices.Concat(s.stages[:s.stageOf(s.point)+1]...) {
		if part.Name == s.point && s.spawnOf(s.point) == "" {
			called = append(called, "step "+part.Name+" failed")
		} else if s.spawnOf(part.Name) == "" {
			called = append(called, "step "+part.Name+" completed")
		}
	}
	assert.Equal(s, called, slices.DeleteFunc(s.journal(), func(entry string) bool { return !slices.Contains(called, entry) }))
}

package integration

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

// This file checks the values that a tour emits and those that it is sent, if its saga hasValues.

// A following is a reader that waits in the server until its job has ended.
type following struct {
	items []wire.EmittedItem
	err   error
	done  chan struct{}
}

// follow starts the saga's reader, or resumes it after a redrive.
func (s *saga) follow() {
	if !s.hasValues {
		return
	}
	earlier, f := s.following, &following{done: make(chan struct{})}
	s.following = f
	go func() {
		defer close(f.done)
		if earlier != nil {
			<-earlier.done
			f.items, f.err = earlier.items, earlier.err
		}
		if f.err == nil {
			f.err = f.read(s.env.Context(), s.env.testURL+"/api/v1/jobs/"+s.reference+"/updates?")
		}
	}()
}

func (f *following) read(ctx context.Context, route string) error {
	query := url.Values{"emitted": {"true"}, "after": {lastCursor(f.items)}}
	for {
		response, err := http.DefaultClient.Do(must(http.NewRequestWithContext(ctx, "GET", route+query.Encode(), nil)))
		if err != nil {
			return err
		}
		var update wire.JobUpdate
		err = json.NewDecoder(response.Body).Decode(&update)
		_ = response.Body.Close() // it has been read
		if err != nil || update.Emitted == nil {
			return fmt.Errorf("the response %s has no page: %v", response.Status, err)
		}
		f.items = append(f.items, update.Emitted.Items...)
		if update.Emitted.Ended {
			return nil
		}
		query.Set("after", update.Emitted.Cursor)
		query.Set("version", update.Version)
	}
}

// jobAt gives the helpers of the step scenarios the saga's job or one of its descendants.
func (s *saga) jobAt(reference string) *scriptedJob {
	return &scriptedJob{script: &script{storedAs: reference}, c: s.stepCase}
}

// pointJob returns the job that books the saga's point, or nil if that has not been spawned.
func (s *saga) pointJob() *scriptedJob {
	j := s.jobAt(s.reference)
	spawns := []string{s.spawnOf(s.point)}
	if s.parts[s.point].Kind == "child" {
		spawns = slices.Compact(append(spawns, s.point))
	}
	for _, name := range spawns {
		if name == "" {
			break
		}
		if s.callsFor(s.point) == 0 {
			return nil
		}
		j = s.jobAt(j.childrenOf(name)[0].Reference)
	}
	return j
}

// stepOf returns the step under which an item's values are stored. A child without steps has none.
func (s *saga) stepOf(item string) string {
	if s.parts[item].Kind == "child" {
		return ""
	}
	return item
}

// reachPoint waits until the service holds the call for the saga's point. A reader must then get the value that precedes the call.
func (s *saga) reachPoint() {
	s.Helper()
	s.await(s.bookingGate)
	if !s.hasValues {
		return
	}
	s.pointReader = s.pointJob().newReader()
	s.eventually("the first value of "+s.point, func() bool { return len(valuesByStep(s.pointReader.shown())[s.stepOf(s.point)]) > 0 })
	s.offer(http.StatusOK)
}

// offer sends a tour its next value. The response must have one of the given statuses.
func (s *saga) offer(statuses ...int) {
	s.Helper()
	if !s.hasValues {
		return
	}
	value := fmt.Sprint("v", len(s.accepted))
	status := s.jobAt(s.reference).post(value)
	assert.Contains(s, statuses, status, "the status for %s", value)
	if status == http.StatusOK {
		s.accepted = append(s.accepted, value)
	}
}

// checkValues checks a tour that has just ended.
func (s *saga) checkValues() {
	s.Helper()
	if !s.hasValues {
		return
	}
	if s.finalState == "dead_letter" {
		s.offer(http.StatusOK)
	} else {
		s.offer(http.StatusConflict)
	}
	own := s.jobAt(s.reference)
	journal := own.journal()
	s.checkMailbox(journal)
	s.shownAtEnd = own.newReader().shown()
	shown := valuesByStep(s.shownAtEnd)
	for _, item := range ownItems(s.stages) {
		if s.spawnOf(item) == "" {
			s.checkLastRun(item, shown[item], resultIn(journal, item))
			delete(shown, item)
		}
	}
	assert.Empty(s, shown, "the values of other steps")
	s.checkPoint()
}

// checkPoint checks the reader that has stopped at the saga's point, and a new one if a child books that point.
func (s *saga) checkPoint() {
	j := s.pointJob()
	if j == nil {
		return
	}
	var readers []*emittedReader
	if s.pointReader != nil {
		readers = append(readers, s.pointReader)
	}
	if j.reference() != s.reference {
		readers = append(readers, j.newReader())
	}
	if len(readers) == 0 {
		return
	}
	step := s.stepOf(s.point)
	var result json.RawMessage
	if step == "" {
		result = j.status().Output
	} else {
		result = resultIn(j.journal(), step)
	}
	for _, reader := range readers {
		values := valuesByStep(reader.shown())[step]
		s.checkLastRun(s.point, values, result)
		if s.pointReader != nil {
			assert.NotEmpty(s, values, "the values of %s", s.point)
		}
	}
}

// resultIn returns nil unless the step has completed.
func resultIn(journal []wire.JournalEntry, step string) json.RawMessage {
	for _, e := range journal {
		if e.Kind == "step" && e.Name == step && e.State == "completed" {
			return e.Value
		}
	}
	return nil
}

// checkLastRun requires that the values of an item are those of its last run; see callAndEmit. result is nil unless that has succeeded.
func (s *saga) checkLastRun(item string, values []string, result json.RawMessage) {
	s.Helper()
	runs := s.runsFor(item)
	// Such a run may not have reached the service, and its last values may not have been stored.
	mayBeCutShort := s.ending.interruption != "" || s.ending.isForced
	var run string
	switch {
	case result != nil:
		require.NoError(s, json.Unmarshal(result, &run))
	case len(values) == 0 && (mayBeCutShort || len(runs) == 0 || s.ending.timeout != "" && len(runs) < sagaTries):
		return
	case len(values) > 0:
		run, _, _ = strings.Cut(strings.Trim(values[0], `"`), " ")
	}
	if slices.Contains(runs, run) || len(runs) > 0 && !mayBeCutShort && s.ending.timeout == "" {
		assert.Equal(s, runs[len(runs)-1], run, "the run of %s", item)
	}
	want := []string{`"` + run + ` begins"`, `"` + run + ` ends"`}
	if mayBeCutShort && result == nil && len(values) == 1 {
		want = want[:1]
	}
	assert.Equal(s, want, values, "the values of %s, whose runs are %v", item, runs)
}

// checkMailbox requires that a completed tour has read each accepted value once. Any other must still have them all, and its hook
// must have found those that no call has taken.
func (s *saga) checkMailbox(journal []wire.JournalEntry) {
	s.Helper()
	var stored []string
	received, rest := 0, "unread"
	for _, e := range journal {
		switch {
		case e.Kind == "mailbox_value":
			stored = append(stored, fmt.Sprint(strings.Trim(string(e.Value), `"`), " ", e.State))
		case e.Kind == "mailbox_wait" && e.State == "completed":
			received++
		case e.Kind == "mailbox_close":
			rest = "returned"
		}
	}
	var want, unread []string
	for i, value := range s.accepted {
		state := rest
		if i < received {
			state = "received"
		} else if state == "unread" {
			unread = append(unread, value)
		}
		want = append(want, value+" "+state)
	}
	assert.ElementsMatch(s, want, stored)

	for _, read := range s.reportsTo("/read") {
		assert.Equal(s, strings.Join(s.accepted, " "), read, "the values that the function has read")
	}
	for _, found := range s.reportsTo("/unread") {
		assert.Equal(s, strings.Join(unread, " "), found, "the values that the hook has found")
	}
	switch hasStarted := len(journal) > len(stored); {
	case s.finalState == "completed":
		assert.NotEmpty(s, s.reportsTo("/read"))
	case s.ending.isForced:
		assert.Empty(s, s.reportsTo("/unread"), "the hook has run")
	case s.finalState == "canceled" && hasStarted:
		assert.NotEmpty(s, s.reportsTo("/unread"), "the hook has not run")
	}
}

// checkFollowing requires that the waiting reader has ended with everything, and that a reader can resume from the middle of its items.
func (s *saga) checkFollowing() {
	if !s.hasValues {
		return
	}
	select {
	case <-s.following.done:
	case <-time.After(waitLimit):
		s.Fatalf("%s: the reader has not ended", s.name)
	}
	items := s.following.items
	require.NoError(s, s.following.err, s.name)
	assert.Equal(s, s.shownAtEnd, afterRetractions(items), "%s: the reader that has waited", s.name)
	resumed := s.jobAt(s.reference).newReader()
	resumed.items = slices.Clone(items[:s.trip%(len(items)+1)])
	assert.Equal(s, s.shownAtEnd, resumed.shown(), "%s: the reader that has resumed", s.name)
}

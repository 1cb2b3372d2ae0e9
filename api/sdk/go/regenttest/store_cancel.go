package regenttest

import (
	"slices"
	"time"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

// The cancellation of a job that has been started is deferred if its task or an ancestor's has OnCancel. As in
// 3_jobs/journal/cancel_hook.sql, the job is then canceling until its handler, its children and its hook have ended, in that
// order. The mutex must be held for the methods in this file, unless they lock it.

const failureHookSuffix, cancelHookSuffix = ".on_failure", ".on_cancel"

// cancellation is how a job is being canceled.
type cancellation uint8

const (
	notCanceled cancellation = iota
	immediate
	deferred
	forced
)

// IsCanceling implements capture.Store.
func (s *store) IsCanceling(offset int64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.at(offset).status.State == rest.JobCanceling
}

// cancel cancels a job and its descendants. The caller must then call settleFrom.
func (s *store) cancel(j *job, force bool) {
	state := j.state()
	switch {
	case state == rest.JobCompleted:
		return
	case force:
		j.cancellation = forced
	case j.cancellation != notCanceled:
	case j.wasStarted && j.isUnderHook():
		j.cancellation = deferred
	default:
		j.cancellation = immediate
	}
	switch {
	case state == rest.JobCanceled, state == rest.JobDeadLetter && !j.cancelsAsDeadLetter():
		s.cancelChildren(j)
		if state == rest.JobDeadLetter { // it can still be redriven
			j.cancellation = notCanceled
		}
		return
	case state == rest.JobDeadLetter: // it has its keys again, unless another job has taken them
		j.status.DeadLetterID, j.status.FinishedAt, j.place = nil, nil, time.Now()
		s.claimKey(j)
	case !j.wasStarted:
		j.end(rest.JobCanceled)
		return
	}
	j.status.State, j.status.RunAt = rest.JobCanceling, nil
	if j.isRunning() && j.cancellation != deferred {
		j.interrupt(regent.ErrJobCanceled)
		s.cancelChildren(j)
	}
	if j.hook != nil && force {
		s.cancel(j.hook, force)
	}
	s.settle(j)
}

func (j *job) isUnderHook() bool {
	return j != nil && (j.hasCancelHook || j.parent.isUnderHook())
}

// cancelsAsDeadLetter reports whether a cancellation ends a dead letter: it has a hook, is one, or has children for which
// a hook must wait.
func (j *job) cancelsAsDeadLetter() bool {
	return j.hasCancelHook || j.hookOf != nil && j.hookOf.hook == j || len(j.spawns) > 0 && j.isUnderHook()
}

// waiter returns the job whose cancellation would wait for this one, or nil.
func (j *job) waiter() *job {
	if j.hookOf != nil && j.hookOf.hook == j {
		return j.hookOf
	}
	return j.parent
}

// ownChildren returns the children that end with a job, in the order of their enqueues.
func (j *job) ownChildren() []*job {
	children := slices.Clone(j.forgottenChildren)
	for _, e := range j.entries {
		if e.Kind == "spawn" {
			children = append(children, j.spawns[e.Name].ownChildren()...)
		}
	}
	return children
}

func (s *store) cancelChildren(j *job) {
	for _, sp := range j.spawns {
		for _, child := range sp.children {
			child.isReleased = child.isReleased || child.isShared && !child.hasEnded()
		}
	}
	for _, child := range j.ownChildren() {
		s.cancel(child, j.cancellation == forced)
	}
}

func haveEnded(jobs []*job) bool {
	return !slices.ContainsFunc(jobs, func(j *job) bool { return !j.hasEnded() })
}

// settleFrom continues the cancellations that may have waited for a change of a job.
func (s *store) settleFrom(j *job) {
	for ; j != nil; j = j.waiter() {
		s.settle(j)
	}
}

// settle takes a canceling job whose handler has ended as far as it can go.
func (s *store) settle(j *job) {
	if j.status.State != rest.JobCanceling || j.isRunning() {
		return
	}
	if j.hook == nil {
		s.cancelChildren(j)
	}
	if j.cancellation == deferred && j.hook == nil {
		if !haveEnded(j.ownChildren()) {
			return
		}
		if j.hasCancelHook {
			j.hook = s.enqueueHook(j, cancelHookSuffix, regent.Headers{})
		}
	}
	awaitsHook := j.cancellation == deferred && j.hasCancelHook
	if !awaitsHook || j.hook.hasEnded() && j.hook.status.State != rest.JobDeadLetter {
		j.end(rest.JobCanceled)
	}
}

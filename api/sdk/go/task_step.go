package regent

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/google/uuid"

	"regent.local/regent/api/sdk/go/rest"
)

// StepFailedError is returned in place of a step's own error when the job replays, if the handler has gone on to a wait
// after that error. A handler that returns or wraps it makes a dead letter at once.
type StepFailedError struct {
	// Name is that of the step, and Text that of its error.
	Name, Text string
}

// Error names the step and its error.
func (e *StepFailedError) Error() string {
	return fmt.Sprintf("step %q has failed: %s", e.Name, e.Text)
}

// Step calls run and records its result in the job's journal, or returns the recorded result if the job replays. It needs a
// task with Steps, and a name of up to 255 characters that no other step of the job has. Outside a job, it only calls run.
//
// A step runs at least once; see [StepKey]. Even its first result passes through JSON, and may have up to 1 MiB. Its error,
// or a [*PanicError], is returned as it is, and a retry runs it again. If the handler goes on to a wait instead, the failure
// is final, and replays get a [*StepFailedError].
//
// Steps may run in several goroutines, but a step cannot contain another step, a wait or a spawn. Such misuse, like an
// exceeded limit, makes a dead letter at once. After it, after [ErrSuspended], a cancellation or an error of the journal, no
// further step starts and the job does not complete, even if the handler ignores the error.
func Step[T any](ctx context.Context, name string, run func(context.Context) (T, error)) (T, error) {
	return runStep(ctx, name, nil, run)
}

// StepKey returns a UUID for the step whose function has received ctx, to pass to another system as an idempotency key. It
// is unique to the job and the step, and the same after retries and redrives. Outside a job, it is random.
func StepKey(ctx context.Context) string {
	r, _ := findRun(ctx)
	if s := stepOf(ctx, r); s != nil {
		return s.key.String()
	}
	r.stop(misuse("StepKey needs the context that the function of a step receives"))
	return uuid.NewString()
}

// runningStep is a step that the journal does not have yet.
type runningStep struct {
	run  *jobRun // nil outside a job
	name string
	key  uuid.UUID
}

// stepFunction calls the application's function, and returns its encoded result.
type stepFunction func(context.Context) (json.RawMessage, error)

// runStep runs a step, in a transaction unless begin is nil.
func runStep[T any](ctx context.Context, name string, begin beginFunction, run func(context.Context) (T, error)) (value T, _ error) {
	r, err := runOf(ctx)
	if err != nil {
		return value, err
	}
	s := &runningStep{run: r, name: name}
	entry, err := s.entry(ctx, begin, func(ctx context.Context) (text json.RawMessage, _ error) {
		err := callStep(func() error {
			result, err := run(context.WithValue(ctx, stepKey{}, s))
			if err != nil {
				return err
			}
			if text, err = encodeValue(result); err != nil {
				return r.stop(misuse("the result of step %q cannot be encoded: %w", name, err))
			}
			// No replay could return such a result, so it must not be recorded.
			if _, err = decodeRecorded[T](text); err != nil {
				return r.stop(misuse("the result of step %q %w", name, err))
			}
			return nil
		})
		if stopped := r.stopReason(); errors.Is(stopped, errInsideStep) { // the function may have ignored it
			return nil, stopped
		}
		return text, err
	})
	if err != nil {
		return value, err
	}
	if entry.State == "failed" {
		return value, &StepFailedError{name, orZero(entry.Error)}
	}
	if value, err = decodeRecorded[T](entry.Value); err != nil {
		return value, r.stop(misuse("the recorded result of step %q %w", name, err))
	}
	return value, nil
}

// entry returns the step's entry, for which it calls f unless the journal has one.
func (s *runningStep) entry(ctx context.Context, begin beginFunction, f stepFunction) (entry rest.JournalEntry, err error) {
	r := s.run
	if r == nil {
		if err := checkName(s.name); err != nil {
			return entry, fmt.Errorf("%v: %w", entryKey{kind: kindStep, name: s.name}, err)
		}
		s.key = uuid.New()
		entry.Value, err = s.execute(ctx, begin, f)
		return entry, err
	}
	defer func() { r.holdSuspension(ctx, err) }()
	key, err := r.enter(kindStep, s.name)
	if err != nil {
		return entry, err
	}
	defer r.leave(key)
	if entry, recorded := r.entries[key]; recorded {
		return entry, nil
	}
	if r.mustHandOver() {
		return entry, r.stop(suspension(0))
	}
	s.key = uuid.NewSHA1(r.journalID, []byte(s.name))
	entry, err = s.executeAndRecord(ctx, begin, f)
	r.noteStep(s.name, err)
	return entry, err
}

func (s *runningStep) execute(ctx context.Context, begin beginFunction, f stepFunction) (json.RawMessage, error) {
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("step %q has not begun: %w", s.name, err)
	}
	if begin == nil {
		return f(ctx)
	}
	return s.inTransaction(ctx, begin, f)
}

// executeAndRecord returns the entry that counts, which is that of another worker if it has recorded the step first.
func (s *runningStep) executeAndRecord(ctx context.Context, begin beginFunction, f stepFunction) (rest.JournalEntry, error) {
	r, c := s.run, s.run.worker.client
	value, err := s.execute(ctx, begin, f)
	own := rest.JournalEntry{Value: value}
	switch {
	case err == nil && (begin == nil || c.isCaptured()):
		response, err := r.send(ctx, c.RecordResultWithBody, map[string]any{"name": s.name, "value": value})
		return *cmp.Or(response.Earlier, &own), err
	case err == nil || begin == nil || errors.Is(r.stopReason(), ErrDead):
		return own, err
	}
	// The transaction fails if the step has an entry, and it may have committed even though it reports an error.
	response, openErr := r.send(ctx, c.OpenJournalWithBody, map[string]any{"step": s.name})
	if len(response.Entries) > 0 {
		return response.Entries[0], nil
	}
	return own, cmp.Or(openErr, err)
}

// mustHandOver reports whether a stopping worker gives the job back before its next step. It first runs one, so that the job
// advances however often workers stop. After a failure it continues, because the next worker would run that step again and
// could take another path.
func (r *jobRun) mustHandOver() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.hasRecordedStep && !r.hasFailedStep && r.worker.stopping.Err() != nil
}

type stepFailure struct {
	name string
	err  error
}

func (r *jobRun) noteStep(name string, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err == nil {
		r.hasRecordedStep = true
		r.hasStepBesideWait = r.hasStepBesideWait || r.waiting != nil || r.stopped != nil
	} else if !errors.Is(err, ErrSuspended) {
		r.hasFailedStep, r.failures = true, append(r.failures, stepFailure{name, err})
	}
}

func (r *jobRun) countFailures() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.failures)
}

// recordFailures makes the first count failures of steps final, so that a replay takes the same path to a wait.
func (r *jobRun) recordFailures(ctx context.Context, count int) error {
	r.mu.Lock()
	count = min(count, len(r.failures))
	failures := r.failures[:count]
	r.failures = r.failures[count:]
	r.mu.Unlock()
	for _, f := range failures {
		text := strings.ToValidUTF8(errorText(f.err), "\uFFFD")
		if _, err := r.send(ctx, r.worker.client.RecordResultWithBody, map[string]any{"name": f.name, "error": text}); err != nil {
			return err
		}
	}
	return nil
}

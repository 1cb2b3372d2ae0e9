package regent_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/big"
	"math/rand/v2"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
	"regent.local/regent/api/sdk/go/rest"
)

func (f taskFixture) rollout(t *testing.T) {
	for _, key := range []func(string) string{nil, strings.ToUpper} {
		name, log := fmt.Sprint(t.Name(), key != nil), new(lockedLog)
		oldOptions := regent.TaskOptions[int]{}
		if key != nil {
			oldOptions.OrderBy = func(int) string { return "A" }
		}
		old := regent.NewTask(name, oldOptions, func(context.Context, regent.Message[int]) error { return nil })
		current := regent.NewTaskWithOutput(name, regent.TaskOptions[string]{OrderBy: key},
			func(_ context.Context, m regent.Message[string]) (int, error) { return m.Attempt, nil })
		stop := startWorker(t, f.c, slog.New(slog.NewTextHandler(log, nil)), old)
		job := must(current.Enqueue(t.Context(), f.c, "a"))
		awaitState(t, job, rest.JobRetrying)
		require.Contains(t, must(job.Status(t.Context())).LastError, "waiting for a worker that understands the job: the payload cannot be decoded")
		stopCurrent := startWorker(t, f.c, quiet, current)
		require.Equal(t, 1, must(wait(t, job)), "no attempt was counted")
		stopCurrent()
		require.NotContains(t, log.String(), "level=ERROR")

		job = must(current.Enqueue(t.Context(), f.c, "a"))
		awaitState(t, job, rest.JobRetrying)
		stop()
		for _, table := range []string{"log_consumers", "log_open_messages"} {
			must(f.Pool.Exec(t.Context(), `UPDATE queen.`+table+` SET refused_at = refused_at - interval '10 minutes' WHERE partition_id IN (
				SELECT p.id FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = $1)`, name))
		}
		startWorker(t, f.c, quiet, old)
		requireFailure(t, job, rest.JobDeadLetter, "the payload cannot be decoded")

		drained := regent.NewTask(name+" drained", regent.TaskOptions[int]{}, func(context.Context, regent.Message[int]) error { return nil })
		must(regent.NewTask[string](drained.Name(), regent.TaskOptions[string]{}, nil).Enqueue(t.Context(), f.c, "a"))
		ignore := regent.Consumer{Logger: quiet, OnError: regent.ErrorHandlerFunc(func(error, *rest.PoppedMessage) {})}
		require.Zero(t, regenttest.DrainTask(t, f.c, drained, regenttest.DrainOptions{Consumer: ignore}))
	}
}

func (f taskFixture) lastFailure(t *testing.T) {
	failures, log := make(chan regent.Failure[order], 10), new(lockedLog)
	o := orderOptions{RetryLimit: new(1), Backoff: -1, Rollout: -1, OnFailure: func(_ context.Context, failure regent.Failure[order]) error {
		failures <- failure
		return nil
	}}
	task := regent.NewTask(t.Name(), o, func(_ context.Context, m regent.Message[order]) error { return fmt.Errorf("last=%v", m.LastAttempt) })
	startWorker(t, f.c, slog.New(slog.NewTextHandler(log, nil)), task)
	job := must(task.EnqueueWith(t.Context(), f.c, order{Number: 7}, regent.EnqueueOptions{Headers: regent.Headers{"tenant": "acme"}}))
	failure := <-failures
	require.Equal(t, regent.Headers{"tenant": "acme"}, failure.Headers)
	require.Equal(t, []any{&order{Number: 7}, "last=true"}, []any{failure.Payload, failure.Error})
	requireFailure(t, must(task.Job(f.c, failure.Reference)), rest.JobDeadLetter, "last=true")
	require.Equal(t, failure.DeadLetterID, *must(f.c.GetJobWithResponse(t.Context(), job.Reference(), nil)).JSON200.DeadLetterID)
	require.Regexp(t, `^.*level=WARN .*last=false.*\n.*level=ERROR .*last=true.*\n$`, log.String())

	must(regent.Push(t.Context(), f.c, task.Name(), regent.Item[string]{Value: "text"}))
	failure = <-failures
	require.Equal(t, []any{(*order)(nil), `"text"`}, []any{failure.Payload, string(failure.Data)})
}

func (f taskFixture) longDelays(t *testing.T) {
	const delay = 90 * 24 * time.Hour
	task := regent.NewTask(t.Name(), orderOptions{}, func(_ context.Context, m regent.Message[order]) error {
		return []error{regent.Postpone(delay), regent.RetryAfter(delay, nil)}[m.Value.Number]
	})
	startWorker(t, f.c, quiet, task)
	for n := range 2 {
		job := must(task.Enqueue(t.Context(), f.c, order{Number: n}))
		awaitState(t, job, []rest.JobState{regent.JobPostponed, rest.JobRetrying}[n])
		require.WithinDuration(t, time.Now().Add(delay), must(job.Status(t.Context())).RunAt, time.Hour)
	}
}

func (f taskFixture) unstorableOutputs(t *testing.T) {
	var calls atomic.Int32
	outputs := []any{make(chan int), "\xff", errors.New("x"), strings.Repeat("x", 64<<10), strings.Repeat("x", 2<<20)}
	task := regent.NewTaskWithOutput(t.Name(), orderOptions{Backoff: -1}, func(ctx context.Context, m regent.Message[order]) (any, error) {
		calls.Add(1)
		return outputs[m.Value.Number], regent.SetOutput(ctx, f.c, m.PoppedMessage, "progress", 0)
	})
	log := new(lockedLog)
	startWorker(t, f.c, slog.New(slog.NewTextHandler(log, nil)), task)
	for i := range outputs {
		job := must(task.Enqueue(t.Context(), f.c, order{Number: i}))
		_, err := wait(t, job)
		require.ErrorIs(t, err, regent.ErrNoOutput)
		require.ErrorContains(t, err, "its result cannot be stored: ")
		require.Equal(t, rest.JobCompleted, must(job.Status(t.Context())).State)
	}
	require.EqualValues(t, len(outputs), calls.Load())
	require.Equal(t, len(outputs), strings.Count(log.String(), "its output cannot be stored"))
}

// drawn is a value, and what a handler should receive for it. In an interface that is its JSON form.
type drawn struct {
	sent, want reflect.Value
	plain      any
	ordinary   bool // nothing in it may be refused
}

type hidden struct{ id int }

// oneWay can be encoded, but is decoded as another value.
type oneWay struct{ Cents int }

func (v oneWay) MarshalJSON() ([]byte, error) { return json.Marshal(map[string]int{"amount": v.Cents}) }

// sealed has another encoding each time, as an encrypted field does.
type sealed struct{ Secret string }

func (v sealed) MarshalText() ([]byte, error) {
	return fmt.Appendf(nil, "%d:%s", rand.Int(), v.Secret), nil
}

func (v *sealed) UnmarshalText(text []byte) error {
	_, v.Secret, _ = strings.Cut(string(text), ":")
	return nil
}

func (f taskFixture) varyingEncoding(t *testing.T) {
	type payload struct {
		Card sealed
		At   time.Time
	}
	task := regent.NewTask(t.Name(), regent.TaskOptions[payload]{}, func(context.Context, regent.Message[payload]) error { return nil })
	_, err := task.Enqueue(t.Context(), f.c, payload{sealed{"4242"}, time.Now()})
	require.NoError(t, err)
}

func drawValue(r *rand.Rand, depth int) drawn {
	leaf := func(value, plain any, ordinary bool) drawn {
		return drawn{reflect.ValueOf(value), reflect.ValueOf(value), plain, ordinary}
	}
	if depth == 0 {
		n, at := 1+r.IntN(1000), time.Unix(r.Int64N(1<<32), 0).UTC()
		return []drawn{
			leaf(n, float64(n), true), leaf(float64(n)/8, float64(n)/8, true), leaf("é<\x00", "é<\x00", true), leaf(true, true, true),
			leaf(at, at.Format(time.RFC3339), true), leaf([]byte{0xff}, "/w==", true), leaf(struct{}{}, map[string]any{}, true),
			leaf(int64(1<<53+1), int64(1<<53+1), false), leaf(big.NewInt(1<<62+1), "exact", false), leaf(hidden{n}, "its id", false),
			leaf(errors.New("why"), "why", false), leaf(oneWay{n}, map[string]any{"amount": float64(n)}, false),
		}[r.IntN(12)]
	}
	inner := drawValue(r, r.IntN(depth))
	kind, t := r.IntN(4), inner.sent.Type()
	if r.IntN(3) == 0 {
		t, inner.want = reflect.TypeFor[any](), reflect.ValueOf(inner.plain)
	}
	wrap := func(element reflect.Value) reflect.Value {
		switch kind {
		case 0:
			return reflect.Append(reflect.Zero(reflect.SliceOf(t)), element)
		case 1:
			m := reflect.MakeMap(reflect.MapOf(reflect.TypeFor[int](), t))
			m.SetMapIndex(reflect.ValueOf(7), element)
			return m
		}
		s := reflect.New(reflect.StructOf([]reflect.StructField{{Name: "Z", Type: t}, {Name: "A", Type: reflect.TypeFor[bool]()}}))
		s.Elem().Field(0).Set(element)
		return []reflect.Value{s, s.Elem()}[kind-2]
	}
	record := map[string]any{"Z": inner.plain, "A": false}
	plain := []any{[]any{inner.plain}, map[string]any{"7": inner.plain}, record, record}[kind]
	return drawn{wrap(inner.sent), wrap(inner.want), plain, inner.ordinary}
}

// drawnTypes lets anyType be decoded as a type that was built while the test runs.
var drawnTypes []reflect.Type

type anyType struct {
	Type  int
	Value any
}

func (v *anyType) UnmarshalJSON(text []byte) error {
	var parts struct {
		Type  int
		Value json.RawMessage
	}
	if err := json.Unmarshal(text, &parts); err != nil {
		return err
	}
	value := reflect.New(drawnTypes[parts.Type])
	err := json.Unmarshal(parts.Value, value.Interface())
	*v = anyType{parts.Type, value.Elem().Interface()}
	return err
}

func (f taskFixture) payloadsArriveOrAreRefused(t *testing.T) {
	r, received, want := rand.New(rand.NewPCG(1, 2)), map[int]any{}, map[int]any{}
	task := regent.NewTask(t.Name(), regent.TaskOptions[anyType]{Concurrency: 1}, func(_ context.Context, m regent.Message[anyType]) error {
		received[m.Value.Type] = m.Value.Value
		return nil
	})
	drawnTypes = nil
	for i := range 150 {
		value := drawValue(r, r.IntN(4))
		drawnTypes = append(drawnTypes, value.sent.Type())
		if _, err := task.Enqueue(t.Context(), f.c, anyType{i, value.sent.Interface()}); err == nil {
			want[i] = value.want.Interface()
		} else {
			require.False(t, value.ordinary, "%#v: %v", value.sent, err)
		}
	}
	regenttest.DrainTask(t, f.c, task, regenttest.DrainOptions{})
	for i := range want {
		require.Equal(t, want[i], received[i])
	}
}

package integration

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

// This file is the application of TestModelOfSagas. Beside the recipe's trips it books tours, whose payload says what to
// book and how. ts/scenarios/saga-program.ts and python/test/saga_*.py are the same application.

// bookingService is the URL of the service, in the worker's process.
var bookingService string

// A tour is the payload of a saga. Its stages run in sequence, and the parts of a stage concurrently.
type tour struct {
	Trip          int          `json:"trip"`
	Stages        [][]tourPart `json:"stages"`
	StepTimeoutMs int          `json:"stepTimeoutMs,omitempty"`
	// ReceivesBefore has the stages before which the tour receives a value. If there are any, it closes its mailbox at the end, and
	// reports all its values to /read. Its hook reports the unread ones to /unread.
	ReceivesBefore []int `json:"receivesBefore,omitempty"`
}

type tourPart struct {
	Name string `json:"name"`
	// Kind is step, row (a step with a transaction), child (a job without steps) or tour (a child with its own hook).
	Kind string `json:"kind"`
	// Stages are those of a tour.
	Stages [][]tourPart `json:"stages,omitempty"`
}

// A serviceCall is a request to the service, and the payload of a child without steps. Item and Order identify a booking.
type serviceCall struct {
	Item  string `json:"item"`
	Order string `json:"order"`
	Trip  int    `json:"trip,omitempty"`
	// Run identifies the run of a tour's step or child.
	Run string `json:"run,omitempty"`
	// Values are those of a report, separated by spaces.
	Values string `json:"values,omitempty"`
}

func callService(ctx context.Context, path string, call serviceCall) error {
	request := must(http.NewRequestWithContext(ctx, "POST", bookingService+path, bytes.NewReader(must(json.Marshal(call)))))
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("the service has responded with %s", response.Status)
	}
	return nil
}

func book(ctx context.Context, item string, trip int, order string) error {
	return callService(ctx, "/book", serviceCall{Item: item, Order: order, Trip: trip})
}

// callAndEmit emits a value before a call, and one after it however it ends. It returns the name of the run, which both contain.
func callAndEmit(ctx context.Context, path string, call serviceCall) (any, error) {
	call.Run = rand.Text()
	check(regent.Emit(ctx, call.Run+" begins"))
	err := callService(ctx, path, call)
	return call.Run, cmp.Or(err, regent.Emit(ctx, call.Run+" ends"))
}

func cancelBooking(ctx context.Context, item, order string) error {
	return callService(ctx, "/cancel", serviceCall{Item: item, Order: order})
}

// ownItems returns what a tour books under its own order.
func ownItems(stages [][]tourPart) (names []string) {
	for _, part := range slices.Concat(stages...) {
		if part.Kind != "tour" {
			names = append(names, part.Name)
		}
	}
	return names
}

type tourApplication struct {
	client *regent.Client
	pool   *pgxpool.Pool
	tours  *regent.Task[tour, string]
	legs   *regent.Task[serviceCall, any]
}

func (p program) sagas() {
	bookingService = p.Service
	pool, worker := must(pgxpool.New(p, p.Database+"&pool_max_conns=30")), regent.NewWorker(p.c)
	options := regent.Consumer{Concurrency: p.Concurrency, Grace: millis(p.GraceMs)}
	worker.Add(BookTrip, options)
	for prefix, timeout := range map[string]time.Duration{"": 0, "timed-": millis(p.TimeoutMs)} {
		a := &tourApplication{client: p.c, pool: pool}
		a.tours = regent.NewTaskWithOutput(prefix+"tours", regent.TaskOptions[tour]{Steps: true, Mailbox: true, Timeout: timeout, OnCancel: a.release}, a.bookTour)
		a.legs = regent.NewTaskWithOutput(prefix+"legs", regent.TaskOptions[serviceCall]{Timeout: timeout},
			func(ctx context.Context, m regent.Message[serviceCall]) (any, error) {
				return callAndEmit(ctx, "/book", m.Value)
			})
		worker.Add(a.tours, options)
		worker.Add(a.legs, options)
	}
	check(worker.Run(context.Background()))
}

// bookTour returns its order, by which a parent undoes it.
func (a *tourApplication) bookTour(ctx context.Context, m regent.Message[tour]) (string, error) {
	order, err := regent.Step(ctx, "order", func(ctx context.Context) (string, error) { return regent.StepKey(ctx), nil })
	if err != nil {
		return "", err
	}
	var values []string
	for i, stage := range m.Value.Stages {
		if slices.Contains(m.Value.ReceivesBefore, i) {
			value, err := regent.Receive[string](ctx, "wish", 0)
			if err != nil {
				return "", err
			}
			values = append(values, value)
		}
		if err := a.bookStage(ctx, m.Value, stage, order); isRecordedFailure(err) {
			return "", cmp.Or(undoTour(ctx, must(a.client.Job(m.Reference())), m.Value, order), err)
		} else if err != nil {
			return "", err
		}
	}
	if len(values) == 0 {
		return order, nil
	}
	late, err := regent.CloseMailbox[string](ctx)
	if err != nil {
		return "", err
	}
	return order, report(ctx, "/read", m.Value, append(values, late...))
}

func report(ctx context.Context, path string, t tour, values []string) error {
	return callService(ctx, path, serviceCall{Trip: t.Trip, Values: strings.Join(values, " ")})
}

func isRecordedFailure(err error) bool {
	_, isOfStep := errors.AsType[*regent.StepFailedError](err)
	_, isOfChild := errors.AsType[*regent.ChildFailedError](err)
	return isOfStep || isOfChild
}

// bookStage returns a failure only when all parts have ended.
func (a *tourApplication) bookStage(ctx context.Context, t tour, stage []tourPart, order string) error {
	var waits []func(context.Context, time.Duration) error
	for _, part := range stage {
		switch part.Kind {
		case "child":
			child, err := a.legs.Spawn(ctx, part.Name, serviceCall{Item: part.Name, Order: order, Trip: t.Trip})
			if err != nil {
				return err
			}
			waits = append(waits, child.Wait)
		case "tour":
			child, err := a.tours.Spawn(ctx, part.Name, tour{Trip: t.Trip, Stages: part.Stages, StepTimeoutMs: t.StepTimeoutMs})
			if err != nil {
				return err
			}
			waits = append(waits, child.Wait)
		}
	}
	steps, stepsCtx := errgroup.WithContext(ctx)
	for _, part := range stage {
		steps.Go(func() error { return a.runStep(stepsCtx, t, part, order) })
	}
	failure := steps.Wait()
	for _, wait := range waits {
		if failure != nil && !isRecordedFailure(failure) {
			break
		}
		failure = cmp.Or(wait(ctx, 0), failure)
	}
	return failure
}

func (a *tourApplication) runStep(ctx context.Context, t tour, part tourPart, order string) error {
	options := []regent.StepOption{regent.StepRetryLimit(2)}
	if t.StepTimeoutMs > 0 {
		options = append(options, regent.StepTimeout(millis(t.StepTimeoutMs)))
	}
	call := serviceCall{Item: part.Name, Order: order, Trip: t.Trip}
	switch part.Kind {
	case "step":
		return second(regent.Step(ctx, part.Name, func(ctx context.Context) (any, error) { return callAndEmit(ctx, "/book", call) }, options...))
	case "row":
		return second(regent.StepPgx(ctx, part.Name, a.pool, func(ctx context.Context, tx pgx.Tx) (any, error) {
			if _, err := tx.Exec(ctx, `INSERT INTO booked_rows VALUES ($1, $2, $3)`, part.Name, order, t.Trip); err != nil {
				return nil, err
			}
			return callAndEmit(ctx, "/check", call)
		}, options...))
	}
	return nil
}

func (a *tourApplication) release(ctx context.Context, canceled regent.Cancellation[tour]) error {
	if len(canceled.Payload.ReceivesBefore) > 0 {
		unread, err := canceled.Job.Unread(ctx)
		if err != nil {
			return err
		}
		texts := mapped(unread, func(value json.RawMessage) string { return strings.Trim(string(value), `"`) })
		if err := report(ctx, "/unread", *canceled.Payload, texts); err != nil {
			return err
		}
	}
	entries, err := canceled.Job.Journal(ctx)
	for _, entry := range entries {
		if entry.Name == "order" && entry.State == "completed" {
			var order string
			check(json.Unmarshal(entry.Value, &order))
			return undoTour(ctx, canceled.Job, *canceled.Payload, order)
		}
	}
	return err
}

// undoTour also undoes the child tours that have completed. Any other has undone itself.
func undoTour(ctx context.Context, job *regent.Job[json.RawMessage], t tour, order string) error {
	for _, part := range slices.Concat(t.Stages...) {
		if part.Kind != "tour" {
			continue
		}
		children, err := job.Children(ctx, part.Name)
		if err != nil {
			return err
		}
		if len(children) > 0 && children[0].State == rest.JobCompleted {
			var childOrder string
			check(json.Unmarshal(*children[0].Output, &childOrder))
			if err := undo(ctx, childOrder, ownItems(part.Stages)); err != nil {
				return err
			}
		}
	}
	return undo(ctx, order, ownItems(t.Stages))
}

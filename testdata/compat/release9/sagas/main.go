// Command sagas is written against the Go client of release 9.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

const day = 24 * time.Hour

var (
	ctx    = context.Background()
	client = must(regent.New(os.Args[1], regent.WithToken(os.Args[2])))
	queue  = os.Args[3]

	trip = regent.NewTask(queue+"-trip", regent.TaskOptions[string]{Steps: true, Backoff: day, MaxBackoff: day, OnCancel: release}, book)
	tour = regent.NewTask(queue+"-tour", regent.TaskOptions[string]{Steps: true}, spawnTrip)

	trips     = []string{"undoing", "refused", "enqueued", "unchecked", "running", "dead", "rewound", "retrying"}
	fromHotel = regent.JobRedriveOptions{FromStep: "hotel"}

	soldOut, finishing atomic.Bool
	recording          sync.Mutex
	runs               []string
)

type job = regent.Job[regent.NoOutput]

func main() {
	switch arguments := os.Args[4:]; {
	case len(arguments) == 0:
		finish(store())
	case arguments[0] == "store":
		fmt.Println(strings.Join(store(), " "))
	default:
		finish(arguments)
	}
}

// recorded returns the function of a step, which returns the action and err.
func recorded(name, action string, err error) func(context.Context) (string, error) {
	return func(ctx context.Context) (string, error) {
		recording.Lock()
		defer recording.Unlock()
		runs = append(runs, name+":"+action+":"+regent.StepKey(ctx))
		return action, err
	}
}

func release(ctx context.Context, canceled regent.Cancellation[string]) error {
	name := *canceled.Payload
	entries, err := canceled.Job.Journal(ctx)
	if err != nil {
		return err
	}
	bookings := map[string]string{}
	for _, entry := range entries {
		var booking string
		if json.Unmarshal(entry.Value, &booking) == nil {
			bookings[entry.Name] = booking
		}
	}
	if _, err := regent.Step(ctx, "undo-flight", recorded(name, "undo-"+bookings["flight"], nil)); err != nil {
		return err
	}
	if name == "undoing" {
		if _, err := regent.WaitForSignal[any](ctx, "refunded", 0); err != nil {
			return err
		}
	}
	if name == "refused" && !finishing.Load() {
		return fmt.Errorf("%w: no refund", regent.ErrDead)
	}
	_, err = regent.Step(ctx, "undo-hotel", recorded(name, "undo-"+bookings["hotel"], nil))
	return err
}

func book(ctx context.Context, m regent.Message[string]) error {
	name := m.Value
	hotel, err := regent.Step(ctx, "hotel", recorded(name, "hotel", nil))
	if err != nil {
		return err
	}
	var refusal error
	if name == "retrying" {
		refusal = errors.New("no connection")
	} else if (name == "dead" || name == "rewound") && soldOut.Load() {
		refusal = fmt.Errorf("%w: sold out", regent.ErrDead)
	}
	_, err = regent.Step(ctx, "flight", recorded(name, "flight", refusal), regent.StepRetryLimit(1))
	if _, failed := errors.AsType[*regent.StepFailedError](err); failed {
		_, undoing := regent.Step(ctx, "undo-hotel", recorded(name, "undo-"+hotel, nil))
		return cmp.Or(undoing, err)
	} else if err != nil {
		return err
	}
	_, err = regent.WaitForSignal[any](ctx, "paid", 0)
	return err
}

func spawnTrip(ctx context.Context, m regent.Message[string]) error {
	child, err := trip.Spawn(ctx, "trip", m.Value)
	if err != nil {
		return err
	}
	_, err = child.Result(ctx, 0)
	return err
}

func store() []string {
	soldOut.Store(true)
	jobs := map[string]*job{}
	references := []string{must(tour.Enqueue(ctx, client, "child")).Reference()}
	for _, name := range trips {
		jobs[name] = must(trip.EnqueueWith(ctx, client, name, regent.EnqueueOptions{ID: name}))
		references = append(references, jobs[name].Reference())
	}
	stop := work()
	awaitJobs(trip, 2, rest.JobDeadLetter)
	soldOut.Store(false)
	must(jobs["rewound"].Redrive(ctx, fromHotel))
	awaitJobs(trip, 8, regent.JobPostponed, rest.JobRetrying)
	awaitJobs(tour, 1, regent.JobPostponed)
	must(jobs["undoing"].Cancel(ctx))
	must(jobs["refused"].Cancel(ctx))
	awaitHooks(1, regent.JobPostponed)
	awaitHooks(1, rest.JobDeadLetter)
	stop()
	must(jobs["enqueued"].Cancel(ctx))
	awaitHooks(1, rest.JobPending)
	return append(references, runs...)
}

func finish(stored []string) {
	jobs := map[string]*job{}
	for i, name := range trips {
		jobs[name] = must(trip.Job(client, stored[1+i]))
	}
	runs = slices.Clone(stored[9:])
	finishing.Store(true)
	// The test of an upgrade has canceled these already. Doing it again could hide a cancellation that was lost.
	for _, j := range []*job{must(tour.Job(client, stored[0])), jobs["unchecked"], jobs["running"]} {
		if must(j.Status(ctx)).State == regent.JobPostponed {
			must(j.Cancel(ctx))
		}
	}
	must(awaitHooks(1, regent.JobPostponed)[0].SendSignal(ctx, "refunded", nil))
	must(awaitHooks(1, rest.JobDeadLetter)[0].Redrive(ctx, regent.JobRedriveOptions{}))
	must(jobs["dead"].Redrive(ctx, fromHotel))
	must(jobs["dead"].SendSignal(ctx, "paid", nil))
	must(jobs["rewound"].SendSignal(ctx, "paid", nil))
	must(jobs["retrying"].Retry(ctx))

	stop := work()
	awaitJobs(trip, 6, rest.JobCanceled)
	awaitJobs(trip, 2, rest.JobCompleted)
	awaitJobs(trip, 1, rest.JobDeadLetter)
	awaitHooks(6, rest.JobCompleted)
	stop()

	for _, name := range append(trips, "child") {
		var actions []string
		keys := map[string]bool{}
		for _, run := range runs {
			if parts := strings.SplitN(run, ":", 3); parts[0] == name {
				actions = append(actions, parts[1])
				keys[parts[2]] = true
			}
		}
		fmt.Println(name+":", strings.Join(actions, " "), "with", len(keys), "keys")
	}
}

func awaitJobs(task *regent.Task[string, regent.NoOutput], count int64, states ...rest.JobState) {
	for must(task.Jobs(client, regent.JobFilter{States: states}).Count(ctx)) != count {
		time.Sleep(200 * time.Millisecond)
	}
}

func awaitHooks(count int, state rest.JobState) []*regent.ListedJob[json.RawMessage, json.RawMessage] {
	for ; ; time.Sleep(200 * time.Millisecond) {
		var hooks []*regent.ListedJob[json.RawMessage, json.RawMessage]
		for listed, err := range client.Jobs(regent.JobFilter{States: []rest.JobState{state}}).All(ctx) {
			if must(listed, err).Task == queue+"-trip.on_cancel" {
				hooks = append(hooks, listed)
			}
		}
		if len(hooks) == count {
			return hooks
		}
	}
}

func work() (stop func()) {
	running, cancel := context.WithCancel(ctx)
	ended := make(chan error)
	go func() { ended <- regent.Work(running, client, trip, tour) }()
	return func() {
		cancel()
		check(<-ended)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

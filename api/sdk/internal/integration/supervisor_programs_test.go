package integration

import (
	"context"
	"errors"
	"time"

	"regent.local/regent/api/sdk/go"
)

// runSeveral runs a Worker with handlers for the queues "q" and "batches", and with a schedule for the latter if there is
// a Cron. It says how the run has ended. ts/scenarios/several.ts and python/test/several.py do the same.
func (cfg workerConfig) runSeveral() {
	c := must(regent.New(cfg.URL))
	ms := func(n int) time.Duration { return time.Duration(n) * time.Millisecond }
	o := regent.Consumer{
		Group: "g", Wait: time.Hour, Concurrency: cfg.Concurrency, Grace: ms(cfg.GraceMs), Timeout: ms(cfg.TimeoutMs), MaxAbandoned: cfg.MaxAbandoned,
	}
	w := regent.NewWorker(c)
	regent.Handle(w, "q", o, func(ctx context.Context, m regent.Message[job]) error { return cfg.handle(ctx, c, m) })
	regent.HandleBatch(w, "batches", o, func(ctx context.Context, all []regent.Message[job]) error { return cfg.handleAll(ctx, c, all) })
	if cfg.Cron != "" {
		w.Schedule("batches", regent.Schedule{Name: "tick", Cron: cfg.Cron, Value: job{N: 99}})
	}
	err := w.Run(context.Background())
	if _, abandoned := errors.AsType[*regent.AbandonedError](err); abandoned {
		say("HandlersAbandoned")
	} else if errors.Is(err, regent.ErrStopForced) {
		say("StopForced")
	} else {
		say(outcome(err))
	}
	if cfg.Linger {
		time.Sleep(time.Hour)
	}
}

// registrations says the errors of a worker's misuse.
func (p program) registrations() {
	nothing := func(context.Context, regent.Message[any]) error { return nil }
	sayError := func(register func(*regent.Worker)) {
		w := regent.NewWorker(p.c)
		w.NoSignals = true
		register(w)
		say(w.Run(p))
	}
	sayError(func(*regent.Worker) {})
	for _, groups := range [][]string{{"", "g", "__QUEUE_MODE__"}, {"g", "h", "g"}} {
		sayError(func(w *regent.Worker) {
			for _, group := range groups {
				regent.Handle(w, "q", regent.Consumer{Group: group}, nothing)
			}
		})
	}
	sayError(func(w *regent.Worker) {
		for _, queue := range []string{"other", "q", "q"} {
			w.Schedule(queue, regent.Schedule{Name: "tick", Cron: "@daily"})
		}
	})
	sayError(func(w *regent.Worker) {
		regent.Handle(w, "q", regent.Consumer{}, func(ctx context.Context, _ regent.Message[any]) error {
			say(w.Run(ctx))
			regent.Handle(w, "late", regent.Consumer{}, nothing)
			return nil
		})
	})
}

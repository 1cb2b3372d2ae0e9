package integration

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	regent "regent.local/regent/api/sdk/go"
)

func init() { programs["model"] = runModelWorker }

// modelConfig configures a worker of the model test. It consumes queue "q" as group "g" until SIGTERM or until a
// consume call ends. ts/scenarios/model-worker.ts and python/test/model_worker.py do the same in their languages.
type modelConfig struct {
	Program  string `json:"program,omitempty"`
	URL      string `json:"url,omitempty"`
	Database string `json:"database,omitempty"`
	// Dir has the files "log", "gate", and one for each message whose size is the number of its calls.
	Dir     string `json:"dir,omitempty"`
	Process int    `json:"process,omitempty"`
	// Consumers is the number of consume calls, and Batches gives them a batch handler.
	Consumers int          `json:"consumers"`
	Batches   bool         `json:"batches"`
	Options   modelOptions `json:"options"`
	// Task makes the only consumer run "q" as a task of this kind.
	Task taskKind `json:"task,omitempty"`
}

// modelOptions are the options of a consume call, with their names in TypeScript.
type modelOptions struct {
	Concurrency      int  `json:"concurrency"`
	Batch            int  `json:"batch,omitempty"`
	WaitMs           int  `json:"waitMs"`
	LeaseMs          int  `json:"leaseMs"`
	BackoffMs        int  `json:"backoffMs"`
	GraceMs          int  `json:"graceMs"`
	TimeoutMs        int  `json:"timeoutMs,omitempty"`
	ReleaseAbandoned bool `json:"releaseAbandoned,omitempty"`
	MaxAbandoned     int  `json:"maxAbandoned,omitempty"`
	Conflation       bool `json:"conflation,omitempty"`
}

// A task is the payload of a message. Script has the steps of its first call, its second call, and so on; the last
// entry is repeated. A handler logs each step and then performs it:
//
//	sleep:MS  sleeps and ignores cancellation
//	wait:MS   sleeps, but fails when it is canceled
//	hang      sleeps until the file "gate" exists, and ignores cancellation
//	fail, dead, postpone  end the call with that error
//	holdTask, holdKey  postpone the call with such a hold, for holdTime
//	later     fails with a back-off of an hour
//	output:K  stores the number K as the job's output
//	exit      calls sys.exit in Python, and fails elsewhere
//	crash     ends the process
//	ack       pushes N to the queue "effects", stores it as the output and acknowledges the message, in a database transaction
//	commit    pushes N and acknowledges the message in a transaction over HTTP
//	acked, stored  do nothing; they show in the log that the step before has succeeded
type task struct {
	N      int        `json:"n"`
	Script [][]string `json:"script"`
}

type modelWorker struct {
	modelConfig
	client *regent.Client
	log    eventLog
	calls  atomic.Int32
}

type contextOwner struct{}

func runModelWorker(p program) {
	w := &modelWorker{client: p.c}
	check(json.Unmarshal([]byte(os.Getenv(workerEnv)), &w.modelConfig))
	w.log = openEventLog(w.Dir, w.Process)
	w.log.add(event{Kind: "tick"})
	go func() {
		for range time.Tick(tickInterval) {
			w.log.add(event{Kind: "tick"})
		}
	}()
	ctx, stop := context.WithCancel(context.WithValue(p, contextOwner{}, "consume"))
	defer stop()
	var consumers sync.WaitGroup
	for consumer := range w.Consumers {
		consumers.Go(func() {
			defer stop()
			w.log.add(event{Kind: "return", Consumer: consumer, Text: errorText(w.consume(ctx, consumer))})
		})
	}
	consumers.Wait()
}

func errorText(err error) string {
	if err == nil {
		return ""
	}
	if abandoned, ok := soleCause(err).(*regent.AbandonedError); ok {
		return fmt.Sprintf("%T: %v", abandoned, err)
	}
	return fmt.Sprintf("%T: %v", err, err)
}

// soleCause unwraps an error as far as it has one cause. A worker of tasks joins the errors of its loops, and no other
// error may hide beside the expected one.
func soleCause(err error) error {
	if joined, ok := err.(interface{ Unwrap() []error }); ok && len(joined.Unwrap()) == 1 {
		return soleCause(joined.Unwrap()[0])
	}
	if cause := errors.Unwrap(err); cause != nil {
		return soleCause(cause)
	}
	return err
}

func (w *modelWorker) consume(ctx context.Context, consumer int) error {
	o := regent.Consumer{
		Group: "g", Wait: millis(w.Options.WaitMs), Lease: millis(w.Options.LeaseMs), Backoff: millis(w.Options.BackoffMs),
		Grace: millis(w.Options.GraceMs), Timeout: millis(w.Options.TimeoutMs),
	}
	check(json.Unmarshal(must(json.Marshal(w.Options)), &o)) // the other options have the same names
	if w.Batches {
		return regent.ConsumeBatch(ctx, w.client, "q", o, func(ctx context.Context, messages []regent.Message[task]) error {
			return w.handle(ctx, consumer, messages...)
		})
	}
	handle := func(ctx context.Context, m regent.Message[task]) error { return w.handle(ctx, consumer, m) }
	if w.Task != "" {
		return runTask(ctx, w.client, w.Task, o, handle)
	}
	return regent.Consume(ctx, w.client, "q", o, handle)
}

func (w *modelWorker) handle(ctx context.Context, consumer int, messages ...regent.Message[task]) (err error) {
	start := event{Kind: "start", Call: int(w.calls.Add(1)), Consumer: consumer, Attempt: messages[0].Attempt}
	start.Lease, start.Unordered = messages[0].LeaseID, messages[0].Unordered != nil
	start.Text, _ = ctx.Value(contextOwner{}).(string) // unlike in the other languages, a call cannot change it
	for _, m := range messages {
		start.Messages = append(start.Messages, m.Value.N)
	}
	w.log.add(start)
	defer func() { w.log.add(event{Kind: "end", Call: start.Call, Text: errorText(err)}) }()
	for _, m := range messages {
		for _, step := range w.nextSteps(m.Value) {
			w.log.add(event{Kind: "step", Call: start.Call, Messages: []int{m.Value.N}, Text: step})
			if err := w.perform(ctx, step, m); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *modelWorker) nextSteps(t task) []string {
	counter := must(os.OpenFile(filepath.Join(w.Dir, fmt.Sprint(t.N)), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600))
	defer counter.Close()
	must(counter.WriteString("."))
	return t.Script[min(int(must(counter.Stat()).Size()), len(t.Script))-1]
}

func (w *modelWorker) perform(ctx context.Context, step string, m regent.Message[task]) error {
	name, argument, _ := strings.Cut(step, ":")
	ms, _ := strconv.Atoi(argument) // most steps have none
	effect := regent.Item[any]{Value: m.Value.N}
	switch name {
	case "sleep":
		time.Sleep(millis(ms))
	case "wait":
		select {
		case <-time.After(millis(ms)):
		case <-ctx.Done():
			return ctx.Err()
		}
	case "hang":
		for second(os.Stat(filepath.Join(w.Dir, "gate"))) != nil {
			time.Sleep(tickInterval)
		}
	case "fail", "exit":
		return errors.New("planned failure")
	case "dead":
		return regent.ErrDead
	case "postpone":
		return regent.Postpone(20 * time.Millisecond)
	case "holdTask":
		return regent.Postpone(holdTime, regent.HoldTask)
	case "holdKey":
		return regent.Postpone(holdTime, regent.HoldKey)
	case "later":
		return regent.RetryAfter(time.Hour, nil)
	case "output":
		return regent.SetOutput(ctx, w.client, m.PoppedMessage, ms, 0)
	case "crash":
		os.Exit(9)
	case "ack":
		conn, err := pgx.Connect(ctx, w.Database)
		if err != nil {
			return err
		}
		defer conn.Close(ctx)
		return pgx.BeginFunc(ctx, conn, func(own pgx.Tx) error {
			tx := regent.WithinPgx(w.client, own)
			return errors.Join(second(tx.Push(ctx, "effects", effect)), tx.SetOutput(ctx, m.PoppedMessage, m.Value.N, 0), tx.Ack(ctx, m.PoppedMessage))
		})
	case "commit":
		var tx regent.Transaction
		tx.Push("effects", effect)
		tx.Ack(m.PoppedMessage)
		return second(w.client.Commit(ctx, &tx))
	}
	return nil
}

package integration

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/api/wire"
)

// This file is an application whose jobs run scripts. A payload is the name of a job. Each run asks the test for the job's
// script, and reports the result of each call. ts/scenarios/script-program.ts and python/test/script_program.py are the
// same application.

// scriptTask is a task of that application. The key of a job is its name up to any "#".
type scriptTask struct {
	Name           string `json:"name"`
	Steps          bool   `json:"steps"`
	Mailbox        bool   `json:"mailbox,omitempty"`
	Key            string `json:"key,omitempty"` // orderBy, partitionBy (with one job for each key at a time) or unique
	RetryLimit     int    `json:"retryLimit"`
	Concurrency    int    `json:"concurrency"`
	MaxConcurrency int    `json:"maxConcurrency,omitempty"`
	Hook           bool   `json:"hook,omitempty"`       // its failure hook runs the script whose name is the job's with "/hook"
	CancelHook     bool   `json:"cancelHook,omitempty"` // likewise for its cancellation hook, with "/cancel"
}

// An op is one call in a script. The value of a script is that of its last call.
type op struct {
	// Do is one of the cases of scriptRun.execute.
	Do    string `json:"do"`
	Name  string `json:"name,omitempty"`
	Value any    `json:"value,omitempty"`
	// Calls are the function of a step, or those that produce the items of a spawn.
	Calls []op `json:"calls,omitempty"`
	// RetryLimit is the option of a step.
	RetryLimit *int `json:"retryLimit,omitempty"`
	// Handler is what a "try" performs after a recorded failure in Calls. With Rethrow, that failure then continues.
	// It is also the old branch of a patch.
	Handler []op `json:"handler,omitempty"`
	Rethrow bool `json:"rethrow,omitempty"`
	// Ms is a duration, a timeout, the delay of an item or the size of an emitted text.
	Ms        int    `json:"ms,omitempty"`
	Task      string `json:"task,omitempty"`
	ID        string `json:"id,omitempty"`
	Priority  string `json:"priority,omitempty"`
	Reference string `json:"reference,omitempty"`
	// Catch reports any error of the call, and continues.
	Catch bool `json:"catch,omitempty"`
	// answer stays in the test; see ask.
	answer func(n int) []op
}

// scriptEvent is what a run tells the test. The responses to "begin" and "ask" are scripts.
type scriptEvent struct {
	Job   string `json:"job"`
	Do    string `json:"do"`
	Name  string `json:"name"`
	Value any    `json:"value"`
	Error string `json:"error,omitempty"`
}

type scriptApplication struct {
	program
	pool  *pgxpool.Pool
	tasks map[string]*regent.Task[string, any]
}

func (p program) scripts() {
	const observed = "observed" // the task whose middleware prints
	p.c = must(regent.New(p.URL, regent.WithPushMiddleware(func(ctx context.Context, messages []regent.Outgoing, next func(context.Context) error) error {
		if len(messages) > 0 && messages[0].Queue == observed {
			say("chunk", len(messages))
			messages[0].Headers["via"] = "middleware"
		}
		return next(ctx)
	}), regent.WithHandlerMiddleware(func(ctx context.Context, d regent.Delivery, next func(context.Context) error) error {
		err := next(ctx)
		if d.Queue == observed && regent.IsPostponed(err) {
			say("postponed")
		}
		return err
	})))
	a := &scriptApplication{p, must(pgxpool.New(p, p.Database+"&pool_max_conns=20")), map[string]*regent.Task[string, any]{}}
	worker := regent.NewWorker(p.c)
	for _, t := range p.ScriptTasks {
		a.tasks[t.Name] = regent.NewTaskWithOutput(t.Name, a.options(t), func(ctx context.Context, m regent.Message[string]) (any, error) {
			return a.run(ctx, m.Value, m)
		})
		worker.Add(a.tasks[t.Name], regent.Consumer{Lease: millis(p.LeaseMs), Grace: time.Hour})
	}
	check(worker.Run(context.Background()))
}

func (a *scriptApplication) options(t scriptTask) regent.TaskOptions[string] {
	o := regent.TaskOptions[string]{Steps: t.Steps, Mailbox: t.Mailbox, RetryLimit: &t.RetryLimit, Backoff: time.Millisecond, MaxBackoff: time.Second,
		Concurrency: t.Concurrency, MaxConcurrency: t.MaxConcurrency}
	key := func(job string) string { return strings.Split(job, "#")[0] }
	switch t.Key {
	case "orderBy":
		o.OrderBy = key
	case "partitionBy":
		o.PartitionBy, o.PartitionConcurrency = key, 1
	case "unique":
		o.UniqueBy = key
	}
	if t.Hook {
		o.OnFailure = func(ctx context.Context, f regent.Failure[string]) error {
			return second(a.run(ctx, *f.Payload+"/hook", regent.Message[string]{Attempt: 1}))
		}
	}
	if t.CancelHook {
		o.OnCancel = func(ctx context.Context, c regent.Cancellation[string]) error {
			return second(a.run(ctx, *c.Payload+"/cancel", regent.Message[string]{Attempt: 1}))
		}
	}
	return o
}

func (a *scriptApplication) run(ctx context.Context, job string, m regent.Message[string]) (any, error) {
	if strings.HasPrefix(job, "=") { // such a job has no script, so that a thousand take little time
		return job, nil
	}
	r := scriptRun{scriptApplication: a, job: job, message: m, spawned: map[string]any{}}
	return r.perform(ctx, r.tell(scriptEvent{Do: "begin", Value: m.Attempt}))
}

// scriptRun is a run of a job. tx is set inside a step with a transaction, and add while a spawn reads its items.
type scriptRun struct {
	*scriptApplication
	job     string
	message regent.Message[string]
	spawned map[string]any
	tx      pgx.Tx
	add     func(string, regent.EnqueueOptions) error
}

func (r scriptRun) tell(e scriptEvent) (calls []op) {
	e.Job = r.job
	response := must(http.Post(r.Scripts, "application/json", bytes.NewReader(must(json.Marshal(e)))))
	defer response.Body.Close()
	check(json.NewDecoder(response.Body).Decode(&calls))
	return calls
}

func (r scriptRun) perform(ctx context.Context, calls []op) (value any, err error) {
	for _, c := range calls {
		value, err = r.execute(ctx, c)
		switch {
		case err != nil && !c.Catch:
			return nil, err
		case err != nil:
			value = nil
			r.tell(scriptEvent{Do: c.Do, Name: c.Name, Error: kindOfError(err)})
		case c.Name != "" && c.Do != "ask" && c.Do != "patched":
			r.tell(scriptEvent{Do: c.Do, Name: c.Name, Value: value})
		}
	}
	return value, nil
}

func kindOfError(err error) string {
	if failed, ok := errors.AsType[*regent.ChildFailedError](err); ok {
		return fmt.Sprintf("ChildFailed(%d completed, %d failed)", failed.Completed, failed.Failed)
	} else if _, ok := errors.AsType[*regent.StepFailedError](err); ok {
		return "StepFailed"
	}
	for kind, target := range map[string]error{"Suspended": regent.ErrSuspended, "SignalTimeout": regent.ErrSignalTimeout, "ChildTimeout": regent.ErrChildTimeout} {
		if errors.Is(err, target) {
			return kind
		}
	}
	return outcome(err)
}

func (r scriptRun) execute(ctx context.Context, c op) (any, error) {
	var options []regent.StepOption
	if c.RetryLimit != nil {
		options = append(options, regent.StepRetryLimit(*c.RetryLimit))
	}
	switch c.Do {
	case "value":
		return c.Value, nil
	case "time": // a value that JSON turns into text
		return time.Unix(0, 0).UTC(), nil
	case "unencodable":
		return func() {}, nil
	case "fail":
		return nil, errors.New(c.Value.(string))
	case "postpone":
		hold, _ := c.Value.(string)
		return nil, regent.Postpone(time.Duration(c.Ms)*time.Millisecond, regent.Hold(hold))
	case "retryAfter":
		return nil, regent.RetryAfter(time.Duration(c.Ms)*time.Millisecond, nil, regent.Hold(c.Value.(string)))
	case "dead":
		return nil, fmt.Errorf("%w: %v", regent.ErrDead, c.Value)
	case "try":
		return r.try(ctx, c)
	case "patched":
		return r.branch(ctx, c)
	case "lastAttempt":
		return regent.LastAttempt(ctx), nil
	case "ask":
		return r.perform(ctx, r.tell(scriptEvent{Do: c.Do, Name: c.Name}))
	case "together":
		var group errgroup.Group
		for _, each := range c.Calls {
			group.Go(func() error { return second(r.perform(ctx, []op{each})) })
		}
		return nil, group.Wait()
	case "step":
		value, err := regent.Step(ctx, c.Name, func(ctx context.Context) (any, error) { return r.perform(ctx, c.Calls) }, options...)
		if _, ok := value.(time.Time); ok {
			return "the value has not passed through JSON", err
		}
		return value, err
	case "transaction":
		return regent.StepPgx(ctx, c.Name, r.pool, func(ctx context.Context, tx pgx.Tx) (any, error) {
			r.tx = tx
			return r.perform(ctx, c.Calls)
		}, options...)
	case "commit":
		return nil, second(r.tx.Exec(ctx, `COMMIT`))
	case "setRole":
		return nil, second(r.tx.Exec(ctx, `SET LOCAL ROLE `+c.Value.(string)))
	case "key":
		return regent.StepKey(ctx), nil
	case "write":
		return nil, second(r.tx.Exec(ctx, `INSERT INTO effects VALUES ($1, $2)`, r.job, c.Value))
	case "ack":
		return nil, pgx.BeginFunc(ctx, r.pool, func(tx pgx.Tx) error { return regent.WithinPgx(r.c, tx).Ack(ctx, r.message.PoppedMessage) })
	case "sleep":
		return nil, regent.Sleep(ctx, c.Name, millis(c.Ms))
	case "sleepUntil":
		return nil, regent.Sleep(ctx, c.Name, time.Until(time.UnixMilli(int64(c.Ms))))
	case "signal":
		return regent.WaitForSignal[any](ctx, c.Name, millis(c.Ms))
	case "receive":
		return regent.Receive[any](ctx, c.Name, millis(c.Ms))
	case "closeMailbox":
		values, err := regent.CloseMailbox[any](ctx)
		return append([]any{}, values...), err
	}
	return r.executeForValues(ctx, c)
}

func (r scriptRun) executeForValues(ctx context.Context, c op) (any, error) {
	switch c.Do {
	case "emit":
		return nil, regent.Emit(ctx, c.Value)
	case "emitMany":
		for i := range int(c.Value.(float64)) {
			text := fmt.Sprint(i)
			if err := regent.Emit(ctx, text+strings.Repeat(" ", max(c.Ms-len(text), 0))); err != nil {
				return nil, err
			}
		}
		return nil, nil
	case "commitAck":
		var t regent.Transaction
		t.Ack(r.message.PoppedMessage)
		return nil, second(r.c.Commit(ctx, &t))
	case "emitted":
		items := []string{}
		for item, err := range must(r.tasks[c.Task].Job(r.c, c.Reference)).Emitted(ctx, c.ID) {
			if err != nil {
				return nil, err
			}
			items = append(items, item.Cursor+" "+describeItem(wire.EmittedItem{Step: item.Step, Value: item.Value, Retracted: item.Retracted, Truncated: item.Truncated}))
		}
		return items, nil
	}
	return r.executeForJobs(ctx, c)
}

func (r scriptRun) branch(ctx context.Context, c op) (any, error) {
	isNew, err := regent.Patched(ctx, c.Name)
	if err != nil {
		return nil, err
	}
	r.tell(scriptEvent{Do: c.Do, Name: c.Name, Value: isNew})
	if isNew {
		return r.perform(ctx, c.Calls)
	}
	return r.perform(ctx, c.Handler)
}

func (r scriptRun) try(ctx context.Context, c op) (any, error) {
	value, failure := r.perform(ctx, c.Calls)
	if failure == nil {
		return value, nil
	}
	if kind := kindOfError(failure); kind != "StepFailed" && !strings.HasPrefix(kind, "Child") && kind != "SignalTimeout" {
		return nil, failure
	}
	value, err := r.perform(ctx, c.Handler)
	if err == nil && c.Rethrow {
		return nil, failure
	}
	return value, err
}

func (r scriptRun) executeForJobs(ctx context.Context, c op) (any, error) {
	switch c.Do {
	case "redrive":
		step, _ := c.Value.(string)
		return nil, second(must(r.tasks[c.Task].Job(r.c, c.Reference)).Redrive(ctx, regent.JobRedriveOptions{FromStep: step}))
	case "send":
		if r.tx != nil {
			return regent.WithinPgx(r.c, r.tx).SendSignal(ctx, c.Reference, c.Name, c.Value)
		}
		return must(r.tasks[c.Task].Job(r.c, c.Reference)).SendSignal(ctx, c.Name, c.Value)
	case "mail":
		if r.tx != nil {
			return regent.WithinPgx(r.c, r.tx).Send(ctx, c.Reference, c.Value, regent.SendOptions{ID: c.ID})
		}
		return must(r.tasks[c.Task].Job(r.c, c.Reference)).Send(ctx, c.Value, regent.SendOptions{ID: c.ID})
	case "unread":
		values, err := must(r.tasks[c.Task].Job(r.c, c.Reference)).Unread(ctx)
		return append([]json.RawMessage{}, values...), err
	case "journal":
		entries, err := must(r.tasks[c.Task].Job(r.c, c.Reference)).Journal(ctx)
		return mapped(entries, func(e rest.JournalEntry) string { return fmt.Sprint(e.Kind, " ", e.Name, " ", e.State) }), err
	}
	return r.executeForChildren(ctx, c)
}

func (r scriptRun) executeForChildren(ctx context.Context, c op) (_ any, err error) {
	optionsOf := func(item op) regent.EnqueueOptions {
		return regent.EnqueueOptions{ID: item.ID, Delay: millis(item.Ms), Priority: regent.Priority(item.Priority)}
	}
	switch c.Do {
	case "item":
		return nil, r.add(c.Value.(string), optionsOf(c))
	case "spawn":
		r.spawned[c.Name], err = r.tasks[c.Task].SpawnWith(ctx, c.Name, c.Calls[0].Value.(string), optionsOf(c.Calls[0]))
	case "spawnList":
		r.spawned[c.Name], err = r.tasks[c.Task].SpawnMany(ctx, c.Name, mapped(c.Calls, func(item op) string { return item.Value.(string) }))
	case "spawnFrom":
		r.spawned[c.Name], err = r.tasks[c.Task].SpawnFrom(ctx, c.Name, func(add func(string, regent.EnqueueOptions) error) error {
			r.add = add
			return second(r.perform(ctx, c.Calls))
		})
	case "wait":
		err = r.spawned[c.Name].(*regent.Children[any]).Wait(ctx, millis(c.Ms))
	case "results":
		return r.spawned[c.Name].(*regent.Children[any]).Results(ctx, millis(c.Ms))
	case "result":
		return r.spawned[c.Name].(*regent.Child[any]).Result(ctx, millis(c.Ms))
	case "outcomes":
		outcomes := [][]any{}
		for o, err := range r.spawned[c.Name].(*regent.Children[any]).Outcomes(ctx) {
			if err != nil {
				return nil, err
			}
			outcomes = append(outcomes, []any{o.Reference, o.State, o.Output, o.Error})
		}
		return outcomes, nil
	default:
		panic("unknown call " + c.Do)
	}
	return nil, err
}

func mapped[T, R any](values []T, convert func(T) R) []R {
	results := make([]R, len(values))
	for i, value := range values {
		results[i] = convert(value)
	}
	return results
}

package integration

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	_ "github.com/jackc/pgx/v5/stdlib"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

// workerEnv holds a worker's configuration as JSON. When it is set, the test binary is the Go
// worker. ts/scenarios/worker.ts and python/test/worker.py do the same in their languages.
const workerEnv = "REGENT_TEST_WORKER"

// workerConfig configures a worker. It consumes queue "q" as group "g" until SIGTERM, printing
// "run N ATTEMPT" for each handler call and "hook ID" for each call of the error hook.
type workerConfig struct {
	URL string `json:"url"`
	// Gate is the path of a file that the test creates to let handlers continue.
	Gate string `json:"gate"`
	// Program names one of programs, which the worker runs instead of consuming.
	Program string `json:"program,omitempty"`
	// DSN without Program makes the worker push in transactions instead of consuming.
	DSN string `json:"dsn,omitempty"`
	// Database is where the actions that start with "own:" run their transactions.
	Database string `json:"database,omitempty"`
	// Callers makes the worker push instead: that many messages at once, each in its own request, in each of Rounds.
	Callers          int    `json:"callers,omitempty"`
	Rounds           int    `json:"rounds,omitempty"`
	Concurrency      int    `json:"concurrency,omitempty"`
	BackoffMs        int    `json:"backoffMs,omitempty"`
	GraceMs          int    `json:"graceMs,omitempty"`
	LeaseMs          int    `json:"leaseMs,omitempty"`
	Tries            int    `json:"tries,omitempty"`
	TimeoutMs        int    `json:"timeoutMs,omitempty"`
	Name             string `json:"name,omitempty"`
	ReleaseAbandoned bool   `json:"releaseAbandoned,omitempty"`
	MaxAbandoned     int    `json:"maxAbandoned,omitempty"`
	Batch            int    `json:"batch,omitempty"`
	Conflation       bool   `json:"conflation,omitempty"`
	// Loop is "batch" or "stream" for a worker whose handler takes batches, or "several" for runSeveral.
	Loop string `json:"loop,omitempty"`
	// Task makes the worker run "q" as a task of this kind, and in that task's group.
	Task taskKind `json:"task,omitempty"`
	// Cron is that of runSeveral's schedule. Linger makes it sleep afterwards, as a program whose clean-up is blocked.
	Cron   string `json:"cron,omitempty"`
	Linger bool   `json:"linger,omitempty"`
	// Release is the version of the application in deployments_test.go.
	Release int `json:"release,omitempty"`
	// Tasks and MaxRunning are those of the application in remote_tasks_test.go.
	Tasks      []remoteTask `json:"tasks,omitempty"`
	MaxRunning int          `json:"maxRunning,omitempty"`
	// ScriptTasks are those of the application in steps_program_test.go, which gets its scripts from the URL Scripts.
	ScriptTasks []scriptTask `json:"scriptTasks,omitempty"`
	Scripts     string       `json:"scripts,omitempty"`
	// Service is the URL with which the application in saga_program_test.go books.
	Service string `json:"service,omitempty"`
	// Middleware gives the client that of middlewareOptions.
	Middleware bool `json:"middleware,omitempty"`
}

// job is the payload of a scenario's message. Do tells the handler what to do.
type job struct {
	N  int    `json:"n"`
	Do string `json:"do"`
}

func runGoWorker(config string) error {
	var cfg workerConfig
	if err := json.Unmarshal([]byte(config), &cfg); err != nil {
		return err
	}
	if cfg.Loop == "several" {
		cfg.runSeveral()
		return nil
	}
	signaled, restore := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer restore()
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	if cfg.DSN != "" && cfg.Program == "" {
		return pushInTransactions(ctx, cfg.DSN)
	}
	context.AfterFunc(signaled, func() {
		stop() // it has reached every derived context when the test sees the line
		fmt.Println("stopping")
	})
	var options []regent.Option
	if cfg.Tries > 0 {
		options = append(options, regent.WithTries(cfg.Tries))
	}
	if cfg.Middleware {
		options = append(options, cfg.middlewareOptions()...)
	}
	c, err := regent.New(cfg.URL, options...)
	if err != nil {
		return err
	}
	if cfg.Program != "" {
		programs[cfg.Program](program{ctx, cfg, c})
		return nil
	}
	if cfg.Callers > 0 {
		return cfg.pushConcurrently(ctx, c)
	}
	ms := func(n int) time.Duration { return time.Duration(n) * time.Millisecond }
	o := regent.Consumer{
		Timeout: ms(cfg.TimeoutMs), Name: cfg.Name, ReleaseAbandoned: cfg.ReleaseAbandoned, MaxAbandoned: cfg.MaxAbandoned,
		Group: "g", Wait: time.Hour, Concurrency: cfg.Concurrency, Backoff: ms(cfg.BackoffMs), Grace: ms(cfg.GraceMs), Lease: ms(cfg.LeaseMs),
		Batch: cfg.Batch, Conflation: cfg.Conflation,
		OnError: regent.ErrorHandlerFunc(func(_ error, m *rest.PoppedMessage) {
			if m != nil {
				fmt.Println("hook", m.TransactionID)
				panic("a broken hook must not end the loop")
			}
			fmt.Println("hook -")
		}),
	}
	if cfg.Task != "" {
		return runTask(ctx, c, cfg.Task, o, func(ctx context.Context, m regent.Message[job]) error { return cfg.handle(ctx, c, m) })
	}
	switch cfg.Loop {
	case "batch":
		return regent.ConsumeBatch(ctx, c, "q", o, func(ctx context.Context, messages []regent.Message[job]) error {
			return cfg.handleAll(ctx, c, messages)
		})
	case "stream":
		return cfg.runStream(ctx, c, o)
	}
	return regent.Consume(ctx, c, "q", o, func(ctx context.Context, m regent.Message[job]) error { return cfg.handle(ctx, c, m) })
}

func (cfg workerConfig) handle(ctx context.Context, c *regent.Client, m regent.Message[job]) error {
	fmt.Println("run", m.Value.N, m.Attempt)
	if strings.HasPrefix(m.Value.Do, "own:") {
		return cfg.handleInTransaction(ctx, c, m)
	}
	gate := func() error { _, err := os.Stat(cfg.Gate); return err }
	if words := strings.Fields(m.Value.Do); len(words) == 3 && words[0] == "refused" && gate() != nil {
		return regent.Postpone(must(time.ParseDuration(words[2]+"ms")), regent.Hold(words[1]))
	}
	switch m.Value.Do {
	case "fail":
		return gate()
	case "fail once":
		if err := os.Mkdir(cfg.Gate+m.TransactionID, 0o700); err == nil {
			return errors.New("first attempt")
		}
	case "bug":
		panic("email")
	case "bad text":
		return errors.New("cut \xf0 \x00 " + strings.Repeat("x", 5000))
	case "dead":
		return fmt.Errorf("%w: never", regent.ErrDead)
	case "crash":
		os.Exit(9)
	case "slow crash":
		time.Sleep(100 * time.Millisecond)
		os.Exit(9)
	case "stay": // until it is canceled
		<-ctx.Done()
		return ctx.Err()
	case "cause": // says why it is canceled
		<-ctx.Done()
		fmt.Println("canceled", errors.Is(context.Cause(ctx), regent.ErrJobCanceled))
		return ctx.Err()
	case "finish": // succeeds although it is canceled
		<-ctx.Done()
	case "output":
		return cfg.storeOutputs(ctx, c, m.PoppedMessage)
	case "headers":
		fmt.Println("via", cmp.Or(m.Headers["via"], "-"))
	case "postpone", "retry after":
		if m.Value.Do != "postpone" || gate() != nil {
			return delay(m.Value.Do)
		}
	case "ignore":
		for gate() != nil {
			time.Sleep(10 * time.Millisecond)
		}
	case "slow":
		time.Sleep(300 * time.Millisecond)
	case "commit":
		fmt.Println("commits", m.TransactionID, m.Reference())
		var tx regent.Transaction
		tx.Ack(m.PoppedMessage)
		_, err := c.Commit(ctx, &tx)
		return err
	case "wait":
		for gate() != nil && ctx.Err() == nil {
			time.Sleep(10 * time.Millisecond)
		}
		return ctx.Err()
	}
	return nil
}

// storeOutputs prints the status of each attempt, and ends with an output and an ack in a transaction.
func (cfg workerConfig) storeOutputs(ctx context.Context, c *regent.Client, m rest.PoppedMessage) error {
	store := func(value any, ttl time.Duration) {
		if refusal, ok := errors.AsType[*regent.Error](regent.SetOutput(ctx, c, m, value, ttl)); ok {
			fmt.Println("output", refusal.Status, refusal.Text)
		}
	}
	store(strings.Repeat("x", 70_000), 0)
	store(1, -time.Second)
	store(map[string]int{"done": 50}, 0)
	if err := cfg.handle(ctx, c, regent.Message[job]{Value: job{Do: "wait"}}); err != nil {
		return err
	}
	conn := must(pgx.Connect(ctx, cfg.Database))
	defer conn.Close(ctx)
	defer store("late", 0)
	return pgx.BeginFunc(ctx, conn, func(own pgx.Tx) error {
		tx := regent.WithinPgx(c, own)
		return errors.Join(tx.SetOutput(ctx, m, []any{`é"`, nil}, 90*time.Second), tx.Ack(ctx, m))
	})
}

func (cfg workerConfig) pushConcurrently(ctx context.Context, c *regent.Client) error {
	for range cfg.Rounds {
		var callers errgroup.Group
		for n := range cfg.Callers {
			callers.Go(func() error {
				_, err := regent.Push(ctx, c, "q", regent.Item[int]{Value: n, Partition: fmt.Sprint(n)})
				return err
			})
		}
		if err := callers.Wait(); err != nil {
			return err
		}
	}
	return nil
}

// pushInTransactions pushes the same items in a transaction that rolls back and in one that commits.
func pushInTransactions(ctx context.Context, dsn string) error {
	items := []regent.Item[any]{{Value: []string{`é"\`}, ID: "a", Key: "k"}, {Value: nil, Partition: "p"}, {Value: 1, ID: "a"}, {Value: "text"}}
	show := func(results []regent.Pushed, err error) error {
		for _, r := range results {
			fmt.Println("pushed", r.Status, r.Partition, r.Offset, len(r.MessageID), len(r.TransactionID))
		}
		return err
	}
	pool, err := sql.Open("pgx", dsn)
	if err != nil {
		return err
	}
	defer pool.Close()
	tx, err := pool.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	within := regent.WithinSQL(nil, tx)
	if err := errors.Join(show(within.Push(ctx, "q")), show(within.Push(ctx, "q", items...)), tx.Rollback()); err != nil {
		return err
	}
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	return pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error { return show(regent.WithinPgx(nil, tx).Push(ctx, "q", items...)) })
}

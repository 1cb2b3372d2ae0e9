package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"regent.local/regent/cmd/benchkit"
)

// poolSize is the number of connections in each pool of an application, unless it runs a peer without tuning.
const poolSize = 16

// system is a queue that an application can use.
type system struct {
	// clients are the values of --client that a peer has; nil for Regent, which has all.
	clients []string
	// acknowledged and stored are queries that count messages.
	acknowledged, stored string
}

// systems does not list "river-defaults" and the like, which differ only in the application's options.
var systems = map[string]system{
	// The cursors are read directly, because the public views take too long to mark the end of a drain.
	"regent": {nil, `SELECT coalesce(sum(committed + 1), 0) FROM queen.log_consumers`, `SELECT sum(messages) FROM queen.queue_status`},

	"river":           peer("river_job", "state = 'completed'", "go"),
	"pg-boss":         peer("pgboss.job", "state = 'completed'", "typescript"),
	"procrastinate":   peer("procrastinate_jobs", "status = 'succeeded'", "python", "asyncio", "django"),
	"django-tasks-db": peer("django_tasks_database_dbtaskresult", "status = 'SUCCESSFUL'", "django"),
}

// peer returns a system that has a row for each job in a table.
func peer(table, completed string, clients ...string) system {
	stored := "SELECT count(*) FROM " + table
	return system{clients, stored + " WHERE " + completed, stored}
}

// withoutOpenMessages corrects the count of the cursors, which in an unordered queue pass a message when it is leased.
const withoutOpenMessages = `SELECT (%s) - (SELECT count(*) FROM queen.log_open_messages)`

// storedOutputs counts the values that Regent's tasks have returned.
const storedOutputs = `SELECT count(*) FROM queen.kv WHERE namespace = 'regent.jobs'`

func (s system) isRegent() bool { return s.clients == nil }

type applicationFlags struct {
	tree, systemName, client, via string
	partitions, handlers, cpuRate int
	task, batches                 bool
	returns, reconnect            bool

	// These are set by the command "retention".
	keyed            bool
	retentionSeconds int
}

func newApplicationCmd() *cobra.Command {
	a := &application{}
	m := newMeasurement("application", "Measure an application that uses a client library", a.start,
		map[string]benchkit.Kind{"push": benchkit.External, "drain": benchkit.External, "e2e": benchkit.External})
	m.Long = `Measures a program of cmd/peers/apps. With --op push, --producers callers push one message at a time.
With drain, --handlers consume a backlog of --preload messages (default: one per partition). With e2e,
both run at once.`
	m.setDefault("producers", "32")
	m.setDefault("batch", "1")
	m.addTreeFlag(&a.tree)
	f := m.Flags()
	f.StringVar(&a.systemName, "system", "regent", "regent, river, pg-boss, procrastinate or django-tasks-db; add -defaults for a peer without tuning")
	f.StringVar(&a.client, "client", "go", "go, typescript, python, asyncio or django")
	f.BoolVar(&a.task, "task", false, "enqueue and run a task with default options, instead of pushing and consuming messages")
	f.BoolVar(&a.returns, "returns", false, "let the task return a small value, which Procrastinate and pg-boss do not store")
	f.BoolVar(&a.reconnect, "reconnect", false, "open a connection for each enqueue, as Django does for each request by default")
	f.IntVar(&a.cpuRate, "cpu-rate", 0, "after measuring the delay at --rate, measure the CPU time at this rate")
	f.StringVar(&a.via, "via", "client", "how to push: client or transaction")
	f.IntVar(&a.partitions, "partitions", 10_000, "partitions of the ordered queue; a task ignores it")
	f.IntVar(&a.handlers, "handlers", 100, "handlers that run at once; 0 for the default of Regent's Go client")
	f.BoolVar(&a.batches, "batches", false, "consume through consumeBatch of the TypeScript client")
	m.complete = a.complete
	m.amend = a.amend
	return m.Command
}

// complete checks the flags and chooses the fixture.
func (a *application) complete(o *benchkit.Options) error {
	name := strings.TrimSuffix(a.systemName, "-defaults")
	var known bool
	a.system, known = systems[name]
	o.Target = a.systemName
	if !a.system.isRegent() && !slices.Contains(a.system.clients, a.client) {
		a.client = a.system.clients[0]
	}
	if a.task {
		a.partitions = 0
	}
	if a.task && a.system.isRegent() {
		a.system.acknowledged = fmt.Sprintf(withoutOpenMessages, a.system.acknowledged)
	}
	if o.Op == "drain" {
		o.Preload = cmp.Or(o.Preload, a.partitions)
	}
	switch {
	case !known:
		return fmt.Errorf("--system must be one of %s", strings.Join(slices.Sorted(maps.Keys(systems)), ", "))
	case !slices.Contains([]string{"go", "typescript", "python", "asyncio", "django"}, a.client):
		return errors.New("--client must be go, typescript, python, asyncio or django")
	case a.via != "client" && a.via != "transaction":
		return errors.New("--via must be client or transaction")
	case a.batches && a.client != "typescript":
		return errors.New("--batches needs --client typescript")
	case a.task && a.batches:
		return errors.New("--task cannot be combined with --batches")
	case a.returns && (!a.task || o.Op != "drain" && o.Op != "e2e"):
		return errors.New("--returns needs --task, and --op drain or e2e")
	case a.reconnect && a.client != "django":
		return errors.New("--reconnect needs --client django")
	case a.client == "django" && !a.task:
		return errors.New("--client django needs --task")
	case a.client != "go" && !a.task && (o.Op == "push" || o.Op == "e2e" || a.via != "client"):
		return errors.New("--op push, --op e2e and --via need --task or the Go application")
	case a.client == "asyncio" && o.Op == "push":
		return errors.New("--op push cannot use --client asyncio, which selects only the worker")
	case a.cpuRate < 0 || a.cpuRate > 0 && (o.Op != "e2e" || o.Rate == 0):
		return errors.New("--cpu-rate must not be negative, and needs --op e2e and --rate")
	case !a.task && a.partitions < 1 || o.Batch != 1:
		return errors.New("--partitions must be at least 1, and --batch must be 1")
	case o.Op == "drain" && o.Preload == 0:
		return errors.New("--op drain with --task needs --preload")
	case a.handlers < 0 || a.handlers == 0 && (a.client != "go" || !a.system.isRegent()):
		return errors.New("--handlers must be at least 1")
	case o.Preload%progressSteps != 0 || o.Preload > 0 && o.Op != "drain":
		return fmt.Errorf("--preload must be a multiple of %d, and needs --op drain", progressSteps)
	}
	o.Fixture = a.fixture(name, *o)
	return nil
}

func (f applicationFlags) contents(o benchkit.Options) queueContents {
	return queueContents{tree: f.tree, partitions: f.partitions, unordered: f.task, task: f.task, backlog: o.Preload}
}

// installsItself reports whether only the application can create and fill the system's tables.
func (a *application) installsItself() bool {
	return a.client == "django" || a.client != "go" && !a.system.isRegent()
}

func (a *application) fixture(name string, o benchkit.Options) *benchkit.Fixture {
	switch {
	case name == "river":
		return riverFixture(a.contents(o).consumed(), o)
	case !a.installsItself():
		return a.contents(o).fixture(o)
	}
	key := fmt.Sprintln(name, a.tree, a.client == "django", o.Preload, o.Payload)
	return &benchkit.Fixture{Key: key, Fill: func(ctx context.Context, dsn string) error {
		cfg := a.processConfig(dsn, o)
		cfg.Install, cfg.Consume = true, false
		p, err := startProcess(ctx, a.program("main"), cfg)
		if err == nil {
			_, err = p.stop(ctx)
		}
		return err
	}}
}

func (f applicationFlags) processConfig(dsn string, o benchkit.Options) processConfig {
	cfg := processConfig{
		System: f.systemName, Client: f.client, DSN: dsn, Task: f.task, Backlog: o.Preload, Connections: poolSize,
		SDK: f.sdk(), Program: regentBinary(f.tree),
		Consume: o.Op != "push", Handlers: f.handlers, ReportEvery: o.Preload / progressSteps,
		Rate: o.Rate, Partitions: f.partitions, Via: f.via, Batches: f.batches, Returns: f.returns, Reconnect: f.reconnect,
		Keyed: f.keyed, RetentionSeconds: f.retentionSeconds,
	}
	if o.Op != "drain" {
		cfg.Callers = o.Producers
	}
	for _, payload := range payloads(o, 1000) {
		cfg.Payloads = append(cfg.Payloads, json.RawMessage(payload))
	}
	return cfg
}

// sdk returns the compiled TypeScript client of the tree.
func (f applicationFlags) sdk() string { return filepath.Join(f.tree, "bin/bench/sdk/index.js") }

// program returns one of the language's programs, with the client of the tree. .tools/build/bench builds these files.
func (f applicationFlags) program(name string) *exec.Cmd {
	switch f.client {
	case "go":
		return exec.Command(filepath.Join(f.tree, "bin/bench/go-"+name))
	case "typescript":
		return exec.Command("node", "cmd/peers/apps/ts/build/cmd/peers/apps/ts/"+name+".js")
	}
	cmd := exec.Command(".cache/bench-python/bin/python", "cmd/peers/apps/python/"+name+".py")
	// Without cached bytecode, the modules that a client imports at its first request would be compiled during the run.
	cmd.Env = append(os.Environ(), "PYTHONPATH="+filepath.Join(f.tree, "api/sdk/python"),
		"PYTHONPYCACHEPREFIX=.cache/bench-python/pycache", "PYTHONDONTWRITEBYTECODE=")
	return cmd
}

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

// system is a queue that an application can use.
type system struct {
	// client is the only client that a peer has; empty for Regent.
	client string
	// acknowledged and stored are queries that count messages.
	acknowledged, stored string
}

// systems does not list "river-defaults" and the like, which differ only in the application's options.
var systems = map[string]system{
	// The cursors are read directly, because the public views take too long to mark the end of a drain.
	"regent": {"", `SELECT sum(committed + 1) FROM queen.log_consumers`, `SELECT sum(messages) FROM queen.queue_status`},
	"river":  {"go", `SELECT count(*) FROM river_job WHERE state = 'completed'`, `SELECT count(*) FROM river_job`},

	"pg-boss":       {client: "typescript", acknowledged: `SELECT count(*) FROM pgboss.job WHERE state = 'completed'`},
	"procrastinate": {client: "asyncio", acknowledged: `SELECT count(*) FROM procrastinate_jobs WHERE status = 'succeeded'`},
}

// withoutOpenMessages corrects the count of the cursors, which in an unordered queue pass a message when it is leased.
const withoutOpenMessages = `SELECT (%s) - (SELECT count(*) FROM queen.log_open_messages)`

func (s system) isRegent() bool { return s.client == "" }

// history is the number of consumed messages in the fixture.
func (s system) history(consumed int) int64 {
	if s.isRegent() || s.client == "go" {
		return int64(consumed)
	}
	return 0
}

type applicationFlags struct {
	tree, systemName, client, via         string
	partitions, spread, handlers, waiting int
	unordered, headers, limits, batches   bool
}

func newApplicationCmd() *cobra.Command {
	a := &application{}
	mixed := &mixedRun{application: a}
	setup := func(ctx context.Context, dsn string, o benchkit.Options) (benchkit.Target, error) {
		if o.Op == "mixed" {
			return mixed.start(ctx, dsn, o)
		}
		return a.start(ctx, dsn, o)
	}
	m := newMeasurement("application", "Measure an application that uses a client library", setup,
		map[string]benchkit.Kind{"push": benchkit.External, "drain": benchkit.External, "e2e": benchkit.External, "mixed": benchkit.External})
	m.Long = `Measures a program of cmd/peers/apps. With --op push, --producers callers push one message at a time.
With drain, --handlers consume a backlog of --preload messages (default: one per partition). With e2e,
both run at once. With mixed, jobs arrive at --rate, and some are slow or fail; the latencies are the
waits for a job's first start. --size adds pending timers to Regent's database.`
	m.setDefault("producers", "32")
	m.setDefault("batch", "1")
	m.addTreeFlag(&a.tree)
	f := m.Flags()
	f.StringVar(&a.systemName, "system", "regent", "regent, river, pg-boss or procrastinate; add -defaults for a peer without tuning")
	f.StringVar(&a.client, "client", "go", "Regent's client: go, typescript, python or asyncio")
	f.StringVar(&a.via, "via", "client", "how to push: client, transaction (in SQL) or timer (due at once)")
	f.IntVar(&a.partitions, "partitions", 10_000, "partitions of the queue; 0: pushes name none, with --unordered or --spread")
	f.BoolVar(&a.unordered, "unordered", false, "give Regent's queue the option ordered: false")
	f.IntVar(&a.spread, "spread", 0, "the option spreadPartitions of Regent's queue")
	f.IntVar(&a.handlers, "handlers", 100, "handlers that run at once; 0 for the default of Regent's Go client")
	f.BoolVar(&a.headers, "headers", false, "give each message a header of 55 bytes")
	f.BoolVar(&a.limits, "limits", false, "give the group a concurrency limit and a rate limit that it does not reach")
	f.BoolVar(&a.batches, "batches", false, "consume through consumeBatch of the TypeScript client")
	f.IntVar(&a.waiting, "waiting", 0, "further queues, each empty and with a waiting pop")
	m.complete = a.complete
	m.amend = func(r *benchkit.Result) { r.Waits = mixed.waits }
	return m.Command
}

// complete checks the flags and chooses the fixture.
func (a *application) complete(o *benchkit.Options) error {
	name := strings.TrimSuffix(a.systemName, "-defaults")
	var known bool
	a.system, known = systems[name]
	a.client, o.Target = cmp.Or(a.system.client, a.client), a.systemName
	if a.unordered && a.system.isRegent() {
		a.system.acknowledged = fmt.Sprintf(withoutOpenMessages, a.system.acknowledged)
	}
	if o.Op == "drain" {
		o.Preload = cmp.Or(o.Preload, a.partitions)
	}
	switch {
	case !known:
		return fmt.Errorf("--system must be one of %s", strings.Join(slices.Sorted(maps.Keys(systems)), ", "))
	case !slices.Contains([]string{"go", "typescript", "python", "asyncio"}, a.client):
		return errors.New("--client must be go, typescript, python or asyncio")
	case !slices.Contains([]string{"client", "transaction", "timer"}, a.via):
		return errors.New("--via must be client, transaction or timer")
	case !a.system.isRegent() && (a.via == "timer" || o.Size > 0 || a.headers || a.limits || a.waiting > 0):
		return errors.New("--via timer, --size, --headers, --limits and --waiting need --system regent")
	case a.headers && a.via != "client":
		return errors.New("--headers needs --via client")
	case a.batches && a.client != "typescript":
		return errors.New("--batches needs --client typescript")
	case a.client != "go" && o.Op != "drain" && o.Op != "mixed":
		return errors.New("--op push and e2e need the Go application")
	case a.partitions < 0 || a.spread < 0 || o.Batch != 1:
		return errors.New("--partitions and --spread must not be negative, and --batch must be 1")
	case a.partitions == 0 && !a.unordered && a.spread == 0:
		return errors.New("--partitions 0 needs --unordered or --spread")
	case o.Op == "mixed" && (o.Rate == 0 || a.partitions > 0 || a.batches || o.Snapshot > 0):
		return errors.New("--op mixed needs --rate and --partitions 0, and takes neither --batches nor --old-snapshot")
	case o.Op == "drain" && o.Preload == 0:
		return errors.New("--op drain with --partitions 0 needs --preload")
	case a.handlers < 0 || a.handlers == 0 && (a.client != "go" || !a.system.isRegent()):
		return errors.New("--handlers must be at least 1")
	case o.Preload%progressSteps != 0 || o.Preload > 0 && o.Op != "drain":
		return fmt.Errorf("--preload must be a multiple of %d, and needs --op drain", progressSteps)
	}
	o.Fixture = a.fixture(name, *o)
	return nil
}

func (f applicationFlags) contents(o benchkit.Options) queueContents {
	return queueContents{
		tree: f.tree, partitions: f.partitions, unordered: f.unordered, spread: f.spread, backlog: o.Preload, timers: o.Size,
		headers: f.headers, limits: f.limits, emptyQueues: f.waiting,
	}
}

func (a *application) fixture(name string, o benchkit.Options) *benchkit.Fixture {
	switch name {
	case "regent":
		return a.contents(o).fixture(o)
	case "river":
		return riverFixture(a.contents(o).consumed(), o)
	}
	if o.Op == "mixed" {
		return nil // the application installs the peer
	}
	// The other peers can be installed and filled only through their own libraries.
	return &benchkit.Fixture{Key: fmt.Sprint(name, o.Preload, o.Payload, o.Seed), Fill: func(ctx context.Context, dsn string) error {
		cfg := a.processConfig(dsn, o)
		cfg.Fill = o.Preload
		p, err := startProcess(ctx, a.command(o.Op), cfg)
		if err == nil {
			_, err = p.stop(ctx)
		}
		return err
	}}
}

func (f applicationFlags) processConfig(dsn string, o benchkit.Options) processConfig {
	cfg := processConfig{
		System: f.systemName, Client: f.client, DSN: dsn, SDK: filepath.Join(f.tree, "bin/bench/sdk/index.js"),
		Consume: o.Op != "push", Handlers: f.handlers, ReportEvery: o.Preload / progressSteps,
		Rate: o.Rate, Partitions: f.partitions, Via: f.via, Batches: f.batches,
	}
	if f.headers {
		cfg.Headers = json.RawMessage(traceHeaders)
	}
	if o.Op == "mixed" {
		cfg.Mixed, cfg.Payloads = true, mixedPayloads(o)
		return cfg
	}
	if o.Op != "drain" {
		cfg.Callers = o.Producers
	}
	for _, payload := range payloads(o, 1000) {
		cfg.Payloads = append(cfg.Payloads, json.RawMessage(payload))
	}
	return cfg
}

// command returns the application's program, with the client of the tree. .tools/build-bench builds these files.
func (f applicationFlags) command(op string) *exec.Cmd {
	typescript, python := "worker.js", "drain.py"
	if op == "mixed" {
		typescript, python = "mixed.js", "mixed.py"
	}
	switch f.client {
	case "go":
		return exec.Command(filepath.Join(f.tree, "bin/bench/go-app"))
	case "typescript":
		return exec.Command("node", "cmd/peers/apps/ts/build/cmd/peers/apps/ts/"+typescript)
	}
	cmd := exec.Command(".cache/bench-python/bin/python", "cmd/peers/apps/python/"+python)
	// Without cached bytecode, the modules that a client imports at its first request would be compiled during the run.
	cmd.Env = append(os.Environ(), "PYTHONPATH="+filepath.Join(f.tree, "api/sdk/python"),
		"PYTHONPYCACHEPREFIX=.cache/bench-python/pycache", "PYTHONDONTWRITEBYTECODE=")
	return cmd
}

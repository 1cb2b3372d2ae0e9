package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/benchkit"
)

// steadyClock hides the clock from the stored functions, whose search path begins with schema queen. Callgrind is so
// slow that no partition would be busy, and work that is due once a second would fall into every few calls. This clock
// advances by 0.1 ms with each reading instead. It starts ahead of the real one, which now() and column defaults still
// use. A timestamp is stored as a bigint of microseconds since 2000, so the cast costs nothing.
const steadyClock = `
CREATE UNLOGGED SEQUENCE queen.steady_clock INCREMENT 100;
SELECT setval('queen.steady_clock', (extract(epoch FROM date_trunc('day', now()) + '2 days' - '2000-01-01Z') * 1e6)::bigint);
CREATE CAST (bigint AS timestamptz) WITHOUT FUNCTION;
CREATE FUNCTION queen.clock_timestamp() RETURNS timestamptz LANGUAGE sql VOLATILE
    RETURN nextval('queen.steady_clock')::timestamptz`

// instructionRun counts the instructions of one version's stored functions.
type instructionRun struct {
	tree, profiles    string
	batch, partitions int
	unordered, task   bool
	enqueue           bool
}

func newInstructionsCmd() *cobra.Command {
	r := &instructionRun{}
	cmd := &cobra.Command{
		Use: "instructions", Short: "Count the instructions of a push, a pop and an ack with callgrind (needs valgrind)", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if r.batch < 1 || r.batch > 100 {
				return errors.New("--batch must be between 1 and 100")
			} else if r.partitions < 1 {
				return errors.New("--partitions must be at least 1")
			}
			if r.unordered || r.enqueue {
				r.partitions = 0
			}
			counts, err := r.run(cmd.Context())
			if err != nil {
				return err
			}
			out := json.NewEncoder(cmd.OutOrStdout())
			out.SetIndent("", "  ")
			return out.Encode(benchkit.Result{Target: "sql", Op: "instructions", Batch: r.batch, Instructions: counts})
		},
	}
	f := cmd.Flags()
	f.StringVar(&r.tree, "tree", ".", "built source tree of the Regent version to measure")
	f.IntVar(&r.batch, "batch", 1, "messages per call")
	f.IntVar(&r.partitions, "partitions", 16, "partitions of the queue")
	f.BoolVar(&r.unordered, "unordered", false, "use an unordered queue, and name no partitions")
	f.BoolVar(&r.task, "task", false, "let a task define the queue, so that it records completions")
	f.BoolVar(&r.enqueue, "enqueue", false, "count the enqueues of a new task instead: plain, with an id, with a key and delayed")
	cmd.MarkFlagsMutuallyExclusive("partitions", "unordered", "enqueue")
	f.StringVar(&r.profiles, "profiles", "", "write a file for callgrind_annotate for each function to this folder")
	// The suite passes these to every command.
	f.String("dsn", "", "")
	f.String("seconds", "", "")
	f.Bool("keep-fixture", false, "")
	cobra.CheckErr(errors.Join(f.MarkHidden("dsn"), f.MarkHidden("seconds"), f.MarkHidden("keep-fixture")))
	return cmd
}

// calls returns how often each function is called before and during the count. PostgreSQL plans a prepared statement
// anew for its first five calls, and each of 16 partitions needs two pushes to become busy.
func (r *instructionRun) calls() (warmUp, counted int) {
	if r.batch > 1 && (r.partitions > r.batch || r.enqueue) {
		return 7, 4
	}
	return 32, 32
}

func (r *instructionRun) run(ctx context.Context) (counts map[string]float64, err error) {
	server, err := startCountedServer(ctx, func(dsn string) error { return r.fill(ctx, dsn) })
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, server.close()) }()
	var conns [2]*countedConn
	for i := range conns {
		if conns[i], err = server.connect(ctx); err != nil {
			return nil, err
		}
		defer conns[i].Close(ctx)
	}
	calls, err := newCountedCalls(ctx, conns[0].Conn, conns[1].Conn, r.batch)
	if err != nil {
		return nil, err
	}
	steps := calls.steps()
	if r.enqueue {
		steps = calls.enqueueSteps()
	} else if r.unordered {
		// A further connection looks up the leases, so that this is not counted.
		third, err := pgx.Connect(ctx, server.DSN())
		if err != nil {
			return nil, err
		}
		defer third.Close(ctx)
		steps = unorderedCalls{calls, third}.steps()
	}
	counts = map[string]float64{}
	for _, step := range steps {
		if err := r.measure(ctx, step, conns, counts); err != nil {
			return nil, fmt.Errorf("%v: %w", step.names, err)
		}
	}
	return counts, nil
}

func (r *instructionRun) fill(ctx context.Context, dsn string) error {
	if err := migrate(ctx, r.tree, dsn); err != nil {
		return err
	}
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	if _, err := conn.Exec(ctx, steadyClock); err != nil {
		return err
	}
	if r.enqueue {
		_, err := conn.Exec(ctx, `SELECT queen.define_job_queue_v1($1, '{}')`, queue)
		return err
	}
	if r.task {
		if _, err := conn.Exec(ctx, `SELECT queen.define_job_queue_v1($1, jsonb_build_object('ordered', $2::boolean))`, queue, !r.unordered); err != nil {
			return err
		}
	}
	contents := queueContents{partitions: r.partitions, unordered: r.unordered, randomIDs: true}
	warmUp, counted := r.calls()
	// Three steps consume. A narrow queue is filled with batches of 100, and every partition needs some.
	contents.backlog = max(4*(warmUp+counted)*r.batch, 2*r.partitions, 10_000)
	if err := contents.fill(ctx, conn, benchkit.DefaultOptions()); err != nil {
		return err
	}
	// A minute passes, in which maintenance settles the heads and marks the clock.
	if _, err := conn.Exec(ctx, `SELECT setval('queen.steady_clock', nextval('queen.steady_clock') + 60000000);
		SELECT queen.log_mark_clock_v1();
		SELECT queen.log_settle_heads_step_v1() FROM generate_series(0, (SELECT count(*) / 500 FROM queen.log_partitions))`); err != nil {
		return err
	}
	_, err = conn.Exec(ctx, `VACUUM ANALYZE`)
	return err
}

// measure adds the mean instructions of each function of a step to counts.
func (r *instructionRun) measure(ctx context.Context, step countedStep, conns [2]*countedConn, counts map[string]float64) error {
	warmUp, counted := r.calls()
	for _, calls := range []int{warmUp, counted} {
		for range calls {
			if err := step.call(ctx); err != nil {
				return err
			}
		}
		for i, name := range step.names {
			total, profile, err := conns[i].count(ctx)
			if err == nil && r.profiles != "" {
				err = os.WriteFile(filepath.Join(r.profiles, name), profile, 0o644)
			}
			if err != nil {
				return err
			}
			counts[name] = total / float64(calls)
		}
	}
	return nil
}

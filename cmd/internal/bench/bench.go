// Package bench implements regent bench and its SQL and HTTP benchmark targets.
package bench

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"regent.local/regent/cmd/benchkit"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/connect"
)

// benchOps says how each operation runs.
var benchOps = map[string]benchkit.Kind{
	"push": benchkit.Push, "push-grouped": benchkit.Push, "rest-push": benchkit.Push,
	"take": benchkit.Take, "e2e": benchkit.EndToEnd, "rest-e2e": benchkit.EndToEnd,
	"archive-jsonl": benchkit.Backlog, "archive-parquet": benchkit.Backlog,
	"pop-sparse": benchkit.Probe, "rest-rss": benchkit.Push, "rest-cpu": benchkit.Push,
	"sweep": benchkit.Comparison, "cycle": benchkit.Comparison, "compact": benchkit.Comparison, "refresh": benchkit.Comparison, "scrape": benchkit.Comparison,
	"push-sweep": benchkit.Disturbed, "push-compact": benchkit.Disturbed,
}

// benchUnits are what operations count that do not count messages.
var benchUnits = map[string]string{"sweep": "segment", "cycle": "cycle", "compact": "frame", "refresh": "refresh", "scrape": "scrape"}

// benchSetups make the targets that are not those of every operation.
var benchSetups = map[string]benchkit.Setup{
	"archive-jsonl": newArchiveTarget, "archive-parquet": newArchiveTarget,
	"pop-sparse": newSparseTarget, "rest-rss": newServedTarget, "rest-cpu": newServedTarget,
	"sweep": newSweepTarget, "cycle": newCycleTarget, "compact": newCompactTarget, "refresh": newRefreshTarget, "scrape": newScrapeTarget,
	"push-sweep": newSweepTarget, "push-compact": newCompactTarget,
}

// benchDefaults are the flag defaults that depend on the operation.
var benchDefaults = map[string]map[string]string{
	"rest-e2e":   {"rate": "200", "producers": "1", "batch": "1"},
	"pop-sparse": {"producers": "1", "partitions-per-producer": "100000"},
	"rest-rss":   {"producers": "256", "batch": "1", "parked": "1000"},
	"rest-cpu":   {"producers": "64", "batch": "100"},
	"sweep":      {"size": "100000"}, "push-sweep": {"size": "1000000"},
	"compact": {"size": "400000"}, "push-compact": {"size": "1000000"},
	"archive-jsonl": {"size": "1000000"}, "archive-parquet": {"size": "1000000"},
	"cycle": {"size": "100000"}, "refresh": {"size": "100000"}, "scrape": {"size": "10000"},
}

// NewCommand returns the bench command.
func NewCommand() *cobra.Command {
	o := benchkit.DefaultOptions()
	var url string
	var format term.Format
	cmd := &cobra.Command{
		Use:   "bench",
		Short: "Measure one workload in a temporary database",
		Long: `Runs one workload for a few seconds. Prints the throughput, the call latency,
and PostgreSQL's WAL, storage and CPU time per message.

  push          push_v1, or push_many_v1 for batches
  push-grouped  log_push_v1 with messages already grouped by partition
  take          log_pop_v2 and an ack, on a preloaded queue
  e2e           push and take concurrently; latency is from push to delivery
  rest-push     push over HTTP
  rest-e2e      e2e over HTTP with a waiting consumer, at 200 messages per second
  pop-sparse    a pop while 2 of 100,000 partitions have a message
  rest-rss      server memory after rest-push, with --parked waiting pops
  rest-cpu      server CPU time during rest-push, with --counters on or off
  sweep         retention and vacuum of --size segments of 100 messages
  push-sweep    push before, during and after a sweep
  compact       compaction of --size messages, half of them obsolete
  push-compact  push before, during and after a compaction
  archive-*     push --size messages, then archive them as jsonl or parquet
  cycle         a retention run over --size partitions with nothing to delete
  refresh       a statistics refresh of --size partitions with one group
  scrape        GET /metrics/prometheus with --size queues

sweep, compact and refresh alternate with a minimal SQL baseline.
--target plain runs push, take and e2e against an ordinary table.

The temporary database is created on the server given by --dsn, or on a private
PostgreSQL with fsync on. An HTTP workload starts its own server, or uses a
temporary queue on the one given by --url. Compare only results of the same run.`,
		Example: `  regent bench --op push --producers 8 --batch 100
  regent bench --op push --producers 8 --batch 100 --target plain`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := completeBench(cmd, &o, url); err != nil {
				return err
			}
			if o.DSN != "" {
				var err error
				if o.DSN, err = connect.CheckedDSN("--dsn", o.DSN); err != nil {
					return err
				}
			}
			result, err := runBench(cmd, o, url)
			if err != nil {
				return err
			}
			return format.Print(cmd, result, func() term.Table { return term.Lines(result.Line()) })
		},
	}
	o.AddFlags(cmd.Flags())
	cmd.Flags().StringVar(&o.Op, "op", "push", "what to measure: "+strings.Join(slices.Sorted(maps.Keys(benchOps)), ", "))
	cmd.Flags().StringVar(&o.Target, "target", "regent", "regent, or plain for an ordinary table")
	cmd.Flags().StringVar(&url, "url", "", "address of a running HTTP API, for rest-push and rest-e2e")
	cmd.MarkFlagsMutuallyExclusive("url", "dsn")
	format.AddFlag(cmd)
	explainBenchDefaults(cmd)
	cmd.AddCommand(newBenchServeCmd())
	return cmd
}

// explainBenchDefaults has the help of each flag say which operations have a default
// of their own for it.
func explainBenchDefaults(cmd *cobra.Command) {
	own := map[string]map[string][]string{} // by flag and value, the operations
	for _, op := range slices.Sorted(maps.Keys(benchDefaults)) {
		for flag, value := range benchDefaults[op] {
			if own[flag] == nil {
				own[flag] = map[string][]string{}
			}
			own[flag][value] = append(own[flag][value], op)
		}
	}
	for flag, values := range own {
		var parts []string
		for _, value := range slices.Sorted(maps.Keys(values)) {
			parts = append(parts, "for "+strings.Join(values[value], ", ")+": "+value)
		}
		cmd.Flags().Lookup(flag).Usage += " (default " + strings.Join(parts, "; ") + ")"
	}
}

// completeBench refuses what cannot be combined and sets the defaults that
// depend on the operation.
func completeBench(cmd *cobra.Command, o *benchkit.Options, url string) error {
	_, known := benchOps[o.Op]
	rest := strings.HasPrefix(o.Op, "rest-")
	switch {
	case !known:
		return fmt.Errorf("--op must be one of %s", strings.Join(slices.Sorted(maps.Keys(benchOps)), ", "))
	case o.Target != "regent" && o.Target != "plain":
		return errors.New("--target must be regent or plain")
	case o.Target == "plain" && (rest || o.Op == "push-grouped" || benchSetups[o.Op] != nil):
		return fmt.Errorf("--target plain has no %s", o.Op)
	case o.TakeBatch > 0 && o.Op != "rest-e2e":
		return errors.New("--take-batch goes with --op rest-e2e")
	case url != "" && (!rest || benchSetups[o.Op] != nil):
		return errors.New("--url goes with --op rest-push and rest-e2e")
	}
	for name, value := range benchDefaults[o.Op] {
		if !cmd.Flags().Changed(name) {
			if err := cmd.Flags().Set(name, value); err != nil {
				return err
			}
		}
	}
	if o.Op == "pop-sparse" && o.Producers != 1 {
		return errors.New("--op pop-sparse has one producer")
	}
	o.Unit = benchUnits[o.Op]
	return o.Check()
}

func runBench(cmd *cobra.Command, o benchkit.Options, url string) (*benchkit.Result, error) {
	ctx, kind := cmd.Context(), benchOps[o.Op]
	log := slog.New(slog.DiscardHandler)
	setup := newSQLTarget
	switch {
	case url != "":
		target, err := newURLTarget(ctx, url, o)
		if err != nil {
			return nil, err
		}
		defer target.Close()
		return benchkit.RunOn(ctx, o, kind, target, nil)
	case o.Target == "plain":
		setup = benchkit.NewPlain
	case benchSetups[o.Op] != nil:
		setup = benchSetups[o.Op]
	case strings.HasPrefix(o.Op, "rest-"):
		setup = newRESTTarget
	}
	result, err := benchkit.Run(ctx, o, kind, setup, log)
	if err != nil {
		return nil, term.WithCode(term.ExitServer, fmt.Errorf("bench %s: %w", o.Op, err))
	}
	return result, nil
}

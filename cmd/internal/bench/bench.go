// Package bench implements regent bench and its SQL and HTTP benchmark targets.
package bench

import (
	"errors"
	"fmt"
	"log/slog"

	"github.com/spf13/cobra"

	"regent.local/regent/cmd/benchkit"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/connect"
)

// benchOps says how each operation runs.
var benchOps = map[string]benchkit.Kind{"push": benchkit.Push, "rest-push": benchkit.Push, "rest-e2e": benchkit.EndToEnd}

// endToEndDefaults are the flag defaults of rest-e2e.
var endToEndDefaults = map[string]string{"rate": "200", "producers": "1", "batch": "1"}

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

  push       push in SQL, with push_v1, or push_many_v1 for batches
  rest-push  push over HTTP
  rest-e2e   push, pop and ack over HTTP; latency is from push to delivery

By default rest-e2e has one producer, which pushes 200 single messages a second.

The temporary database is created on the server given by --dsn, or on a private
PostgreSQL with fsync on. An HTTP workload starts its own server, or uses a
temporary queue on the one given by --url. Compare only results of the same run.`,
		Example: `  regent bench --op push --producers 8 --batch 100
  regent bench --op rest-e2e --producers 4 --batch 10 --rate 1500 --seconds 10`,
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
	o.AddQueueFlags(cmd.Flags())
	cmd.Flags().StringVar(&o.Op, "op", "push", "what to measure: push, rest-push or rest-e2e")
	cmd.Flags().StringVar(&url, "url", "", "address of a running HTTP API, for rest-push and rest-e2e")
	cmd.MarkFlagsMutuallyExclusive("url", "dsn")
	format.AddFlag(cmd)
	return cmd
}

// completeBench refuses what cannot be combined and sets the defaults that
// depend on the operation.
func completeBench(cmd *cobra.Command, o *benchkit.Options, url string) error {
	_, known := benchOps[o.Op]
	switch {
	case !known:
		return errors.New("--op must be push, rest-push or rest-e2e")
	case o.TakeBatch > 0 && o.Op != "rest-e2e":
		return errors.New("--take-batch goes with --op rest-e2e")
	case url != "" && o.Op == "push":
		return errors.New("--url goes with --op rest-push and rest-e2e")
	}
	for name, value := range endToEndDefaults {
		if o.Op == "rest-e2e" && !cmd.Flags().Changed(name) {
			if err := cmd.Flags().Set(name, value); err != nil {
				return err
			}
		}
	}
	return o.Check()
}

func runBench(cmd *cobra.Command, o benchkit.Options, url string) (*benchkit.Result, error) {
	ctx, kind := cmd.Context(), benchOps[o.Op]
	log := slog.New(slog.DiscardHandler)
	setup := newRESTTarget
	switch {
	case url != "":
		target, err := newURLTarget(ctx, url, o)
		if err != nil {
			return nil, err
		}
		defer target.Close()
		return benchkit.RunOn(ctx, o, kind, target, nil)
	case o.Op == "push":
		setup = newSQLTarget
	}
	result, err := benchkit.Run(ctx, o, kind, setup, log)
	if err != nil {
		return nil, term.WithCode(term.ExitServer, fmt.Errorf("bench %s: %w", o.Op, err))
	}
	return result, nil
}

// Command peers measures what Regent is compared with, and runs the suite that
// compares them. It is a module of its own, so that the product does not depend
// on a peer.
//
// It must never run a cell in another way than regent bench does: flags,
// payloads, measuring loop and result are those of package benchkit.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"regent.local/regent/cmd/benchkit"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	root := &cobra.Command{Use: "peers", Short: "Measure the peers of Regent, and compare", SilenceErrors: true, SilenceUsage: true}
	root.AddCommand(newRiverCmd(), newKVCmd(), newTimersCmd(), newApplicationCmd(), newConsoleCmd(), newSuiteCmd())
	if err := root.ExecuteContext(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "peers:", err)
		os.Exit(1)
	}
}

func newRiverCmd() *cobra.Command {
	return newCellCmd("river", "Measure one workload on River", newRiver,
		map[string]benchkit.Kind{"push": benchkit.Push, "e2e": benchkit.EndToEnd})
}

func newApplicationCmd() *cobra.Command {
	a := &application{}
	cmd := newCellCmd("application", "Measure one workload on a Regent binary, through its documented calls", a.start,
		map[string]benchkit.Kind{"push": benchkit.Push, "take": benchkit.Take, "e2e": benchkit.EndToEnd, "sdk": benchkit.EndToEnd, "read": benchkit.Probe})
	cmd.Flags().StringVar(&a.binary, "regent", "bin/regent", "binary to measure")
	cmd.Flags().IntVar(&a.partitions, "partitions", 16, "partitions of the queue")
	cmd.Flags().StringVar(&a.path, "path", "", "route that --op read requests")
	cmd.PreRunE = func(*cobra.Command, []string) error {
		if a.partitions < 1 {
			return errors.New("--partitions must be at least 1")
		}
		return nil
	}
	return cmd
}

// newCellCmd returns a command that measures one workload and prints the same JSON as regent bench.
func newCellCmd(target, short string, setup benchkit.Setup, kinds map[string]benchkit.Kind) *cobra.Command {
	o := benchkit.DefaultOptions()
	o.Target = target
	ops := strings.Join(slices.Sorted(maps.Keys(kinds)), ", ")
	cmd := &cobra.Command{
		Use:   target,
		Short: short,
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			kind, known := kinds[o.Op]
			if !known {
				return fmt.Errorf("--op must be one of %s", ops)
			}
			if err := o.Check(); err != nil {
				return err
			}
			result, err := benchkit.Run(cmd.Context(), o, kind, setup, slog.New(slog.DiscardHandler))
			if err != nil {
				return err
			}
			return printJSON(cmd.OutOrStdout(), result)
		},
	}
	o.AddFlags(cmd.Flags())
	cmd.Flags().StringVar(&o.Op, "op", "push", "workload: "+ops)
	return cmd
}

func printJSON(out io.Writer, doc any) error {
	enc := json.NewEncoder(out)
	enc.SetIndent("", "  ")
	return enc.Encode(doc)
}

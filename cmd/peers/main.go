// Command peers compares Regent with its released version and with other queues. It is a module of its own, so that
// the product does not depend on them. Run it from the root of the repository, after .tools/build/bench.
//
// "peers suite" runs the workloads and prints the tables. Each other command makes one run of one system, with the
// flags, payloads and result of package benchkit.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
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
	root := &cobra.Command{Use: "peers", Short: "Compare Regent with its released version and other queues", SilenceErrors: true, SilenceUsage: true}
	root.AddCommand(newSuiteCmd(), newApplicationCmd(), newKafkaCmd(), newInstructionsCmd(), newGuardCmd(), newRetentionCmd(), newStepsCmd(), newStreamsCmd())
	if err := root.ExecuteContext(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "peers:", err)
		os.Exit(1)
	}
}

// measurement is a command that makes one run and prints the same JSON as regent bench.
type measurement struct {
	*cobra.Command
	// complete, unless nil, checks the command's own flags and adjusts the options.
	complete func(*benchkit.Options) error
	// amend, unless nil, changes the result before it is printed.
	amend func(*benchkit.Result)

	options     benchkit.Options
	setup       benchkit.Setup
	kinds       map[string]benchkit.Kind
	keepFixture bool
	profile     string
	profiler    *exec.Cmd
}

func newMeasurement(name, short string, setup benchkit.Setup, kinds map[string]benchkit.Kind) *measurement {
	m := &measurement{options: benchkit.DefaultOptions(), setup: setup, kinds: kinds}
	m.options.Target = name
	m.Command = &cobra.Command{Use: name, Short: short, Args: cobra.NoArgs, RunE: func(*cobra.Command, []string) error { return m.run() }}
	m.options.AddFlags(m.Flags())
	m.Flags().StringVar(&m.options.Op, "op", m.ops()[0], "workload: "+strings.Join(m.ops(), ", "))
	m.Flags().IntVar(&m.options.Preload, "preload", 0, "messages that a take or a drain starts from")
	m.Flags().BoolVar(&m.keepFixture, "keep-fixture", false, "leave the initial data on the --dsn server for later runs")
	m.Flags().StringVar(&m.profile, "perf", "", "profile the whole machine with perf record into this file, after the set-up")
	return m
}

func (m *measurement) ops() []string { return slices.Sorted(maps.Keys(m.kinds)) }

func (m *measurement) addTreeFlag(tree *string) {
	m.Flags().StringVar(tree, "tree", ".", "built source tree of the Regent version to measure")
}

// setDefault changes the default of a flag of benchkit.
func (m *measurement) setDefault(name, value string) {
	flag := m.Flags().Lookup(name)
	flag.DefValue = value
	cobra.CheckErr(flag.Value.Set(value))
}

func (m *measurement) run() error {
	o := m.options
	kind, known := m.kinds[o.Op]
	if !known {
		return fmt.Errorf("--op must be one of %s", strings.Join(m.ops(), ", "))
	}
	if err := o.Check(); err != nil {
		return err
	}
	if m.complete != nil {
		if err := m.complete(&o); err != nil {
			return err
		}
	}
	if o.Fixture != nil && !m.keepFixture {
		o.Fixture.Key = ""
	}
	defer m.stopProfiler()
	result, err := benchkit.Run(m.Context(), o, kind, m.setupAndProfile, quiet())
	if err != nil {
		return err
	}
	if m.amend != nil {
		m.amend(result)
	}
	out := json.NewEncoder(m.OutOrStdout())
	out.SetIndent("", "  ")
	return out.Encode(result)
}

func (m *measurement) setupAndProfile(ctx context.Context, dsn string, o benchkit.Options) (benchkit.Target, error) {
	target, err := m.setup(ctx, dsn, o)
	if err != nil || m.profile == "" {
		return target, err
	}
	profiler := exec.Command("perf", "record", "--all-cpus", "-g", "--freq", "999", "--output", m.profile)
	profiler.Stderr = os.Stderr
	if err := profiler.Start(); err != nil {
		target.Close()
		return nil, fmt.Errorf("--perf: %w", err)
	}
	m.profiler = profiler
	return target, nil
}

func (m *measurement) stopProfiler() {
	if m.profiler != nil {
		_ = m.profiler.Process.Signal(os.Interrupt)
		_ = m.profiler.Wait()
	}
}

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/cmd/benchkit"
)

const defaultRounds, defaultSeconds = 3, "1.5"

// suite runs workloads on one PostgreSQL server.
type suite struct {
	releasedTree          string
	topics, rows, systems []string
	rounds                int    // 0: each workload's own
	seconds               string // empty: each workload's own
	list                  bool
	out, log              io.Writer
	dsn                   string
	apache                *apache // shared by all runs, because its JVM needs a minute to warm up
}

func newSuiteCmd() *cobra.Command {
	s := &suite{}
	cmd := &cobra.Command{
		Use:   "suite",
		Short: "Run the workloads and print the comparison",
		Long: `Starts a private PostgreSQL with fsync on, and runs the systems of each workload in alternation.
The flags other than --released can also be set in the environment: --rows as BENCH_ROWS, and so on.

The default topics are tasks-go, tasks-ts, tasks-py, tasks-django, applications and kafka, which needs Java
and Maven. Each command that --list prints also runs alone, and with --perf FILE profiles the machine after its
set-up. A drain needs a larger backlog to last longer:

  bin/peers application --op drain --partitions 200000 --seconds 20 --perf drain.perf`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			for _, variable := range []string{"BENCH_TOPICS", "BENCH_ROWS", "BENCH_SYSTEMS", "BENCH_ROUNDS", "BENCH_SECONDS", "BENCH_LIST"} {
				name := strings.ToLower(strings.TrimPrefix(variable, "BENCH_"))
				if value := os.Getenv(variable); value != "" && !cmd.Flags().Changed(name) {
					if err := cmd.Flags().Set(name, value); err != nil {
						return fmt.Errorf("%s: %w", variable, err)
					}
				}
			}
			s.out, s.log = cmd.OutOrStdout(), cmd.ErrOrStderr()
			return s.run(cmd.Context())
		},
	}
	f := cmd.Flags()
	f.StringVar(&s.releasedTree, "released", "", "built source tree of the released version; without it that version is left out")
	f.StringSliceVar(&s.topics, "topics", nil, "run these topics, or all")
	f.StringSliceVar(&s.rows, "rows", nil, "run the rows with these names, which may contain *")
	f.StringSliceVar(&s.systems, "systems", nil, "run only these systems, such as regent,released,river")
	f.IntVar(&s.rounds, "rounds", 0, fmt.Sprintf("runs of each system (default %d, or 1 where that is slow or has no target)", defaultRounds))
	f.StringVar(&s.seconds, "seconds", "", "measured time of each run (default "+defaultSeconds+" for most)")
	f.BoolVar(&s.list, "list", false, "print the topics, rows and commands instead of running them")
	return cmd
}

func (s *suite) run(ctx context.Context) (err error) {
	if s.rounds < 0 || s.rounds > 100 {
		return errors.New("--rounds must be between 1 and 100")
	}
	if s.list {
		return s.printList()
	}
	workloads, err := s.selected()
	if err != nil {
		return err
	}
	dsn, stop, err := benchkit.StartServer(ctx, quiet())
	if err != nil {
		return err
	}
	defer func() {
		if err = errors.Join(err, stop()); s.apache != nil {
			s.apache.Close()
		}
	}()
	s.dsn = dsn
	begin := time.Now()
	var outcomes []outcome
	for _, w := range workloads {
		results, failure := s.measure(ctx, w)
		outcomes, err = append(outcomes, outcome{w, results}), errors.Join(err, failure)
		if ctx.Err() != nil {
			break // an interrupted suite still prints what it has
		}
	}
	printReport(s.out, outcomes)
	fmt.Fprintf(s.out, "\nFigures and ratios are medians over the rounds. The suite took %s.\n", time.Since(begin).Round(time.Second))
	return err
}

// selected returns the workloads that the flags ask for, with only the selected systems.
func (s *suite) selected() ([]workload, error) {
	var workloads []workload
	used := map[string]bool{}
	matches := func(flag string, patterns []string, names ...string) (found bool) {
		for _, pattern := range patterns {
			if slices.ContainsFunc(names, func(name string) bool { ok, _ := path.Match(pattern, name); return ok }) {
				used[flag+" "+pattern], found = true, true
			}
		}
		return found
	}
	for _, t := range topics {
		whole := matches("--topics", s.topics, t.name, "all") || t.byDefault && len(s.topics)+len(s.rows) == 0
		for _, w := range t.workloads {
			if !matches("--rows", s.rows, w.name) && !whole {
				continue
			}
			w.runs = slices.DeleteFunc(slices.Clone(w.runs), func(r run) bool {
				return s.tree(r) == "" || len(s.systems) > 0 && !matches("--systems", s.systems, r.system)
			})
			if len(w.runs) > 0 {
				workloads = append(workloads, w)
			}
		}
	}
	for _, flag := range []struct {
		name     string
		patterns []string
	}{{"--topics", s.topics}, {"--rows", s.rows}, {"--systems", s.systems}} {
		for _, pattern := range flag.patterns {
			if !used[flag.name+" "+pattern] {
				return nil, fmt.Errorf("%s: nothing matches %q; --list shows the names", flag.name, pattern)
			}
		}
	}
	return workloads, nil
}

func (s *suite) printList() error {
	w := tabwriter.NewWriter(s.out, 0, 8, 2, ' ', 0)
	fmt.Fprintln(w, "Topic\tRow\tSystem\tCommand")
	for _, t := range topics {
		for _, workload := range t.workloads {
			for _, r := range workload.runs {
				if s.tree(r) != "" {
					fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", t.name, workload.name, r.system, strings.Join(s.commandLine(r), " "))
				}
			}
		}
	}
	return w.Flush()
}

// measure runs each system once per round, so that a change in the machine's speed affects all of them. A system
// that fails is left out of the results.
func (s *suite) measure(ctx context.Context, w workload) (results map[string][]*benchkit.Result, err error) {
	results = map[string][]*benchkit.Result{}
	rounds := cmp.Or(s.rounds, w.rounds, defaultRounds)
	for round := range rounds {
		for _, r := range w.runs {
			if r.once && round > 0 && s.rounds == 0 || len(results[r.system]) < round || ctx.Err() != nil {
				continue
			}
			start := time.Now()
			result, failure := s.runOnce(ctx, r)
			if failure != nil {
				delete(results, r.system)
				err = errors.Join(err, fmt.Errorf("%s with %s: %w", w.name, r.system, failure))
				continue
			}
			results[r.system] = append(results[r.system], result)
			fmt.Fprintf(s.log, "%s %d/%d %s: %s (%.1f s)\n", w.name, round+1, rounds, r.system, summary(result), time.Since(start).Seconds())
		}
	}
	return results, errors.Join(err, ctx.Err())
}

// tree returns the source tree of a run, which is empty for a version that is left out.
func (s *suite) tree(r run) string {
	if r.system == released {
		return s.releasedTree
	}
	return "."
}

// commandLine returns the program and arguments of a run.
func (s *suite) commandLine(r run) []string {
	tree, args := s.tree(r), strings.Fields(r.command)
	line := slices.Concat([]string{os.Args[0]}, args)
	if r.system == released {
		line = append(line, "--tree", tree)
	}
	if s.seconds != "" || !slices.Contains(args, "--seconds") {
		line = append(line, "--seconds", cmp.Or(s.seconds, defaultSeconds))
	}
	return line
}

func (s *suite) runOnce(ctx context.Context, r run) (_ *benchkit.Result, err error) {
	line := append(s.commandLine(r), "--dsn", s.dsn, "--keep-fixture")
	if line[1] == "kafka" && r.system != current && r.system != released {
		if s.apache == nil {
			if s.apache, err = startApache(ctx); err != nil {
				return nil, err
			}
		}
		line = append(line, "--broker", s.apache.address, "--broker-pid", fmt.Sprint(s.apache.cmd.Process.Pid))
	}
	cmd := exec.CommandContext(ctx, line[0], line[1:]...)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = 30 * time.Second
	cmd.Stderr = s.log
	text, err := cmd.Output()
	if err != nil {
		return nil, err
	}
	var result benchkit.Result
	return &result, json.Unmarshal(text, &result)
}

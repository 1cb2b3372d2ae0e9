package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"regexp"
	"slices"
	"text/tabwriter"

	"regent.local/regent/db/migrate"
)

// measure runs the probes that match a pattern. A probe that fails is reported, and does not stop the others.
func measure(ctx context.Context, dsn string, postmaster int, only *regexp.Regexp, log *slog.Logger) (costs []cost, err error) {
	if err := migrate.Up(ctx, dsn, warnings()); err != nil {
		return nil, err
	}
	s, err := openSite(ctx, dsn)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.close()) }()
	if err := s.catchUp(ctx); err != nil {
		return nil, err
	}
	for _, p := range probes() {
		if !only.MatchString(p.String()) || ctx.Err() != nil {
			continue
		}
		c, probeErr := s.measure(ctx, p, postmaster)
		if probeErr != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", p, probeErr))
			continue
		}
		log.InfoContext(ctx, c.Probe, "buffers", c.Buffers, "cpu", fmt.Sprintf("%.2f", c.cpu()), "mb", c.memory()>>20)
		costs = append(costs, c)
	}
	return costs, errors.Join(err, ctx.Err())
}

func (s *site) measure(ctx context.Context, p probe, postmaster int) (cost, error) {
	c := cost{Probe: p.String()}
	running, stop := context.WithCancel(ctx)
	defer stop()
	all := func(work func() error) error {
		return s.countWork(ctx, &c, func() error { return watchProcesses(postmaster, &c, work, stop) })
	}
	err := errors.Join(s.reportWorker(ctx), s.run(running, p, all))
	memory := c.DatabaseMemory
	// The first call of a function on a connection compiles and plans it, which would hide a small cost.
	if err == nil && c.cpu() < 1 && p.repeatable() {
		err = s.run(running, p, all)
	}
	// A backend keeps the memory that it has freed, so the next probe could use as much without growing.
	if c.DatabaseMemory = max(c.DatabaseMemory, memory); c.DatabaseMemory > 32<<20 {
		s.pool.Reset()
	}
	return c, err
}

func (c cost) cpu() float64  { return c.DatabaseCPU + c.RegentCPU }
func (c cost) memory() int64 { return max(c.DatabaseMemory, c.RegentMemory) }

// printTable prints the costs of several installations side by side, in descending order of the last one's CPU time.
func printTable(w io.Writer, installations [][]cost) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', tabwriter.AlignRight)
	for range installations {
		fmt.Fprint(table, "buffers\tPostgreSQL ms\tMB\tRegent ms\tMB\t|\t")
	}
	fmt.Fprintln(table)
	rows := slices.Clone(installations[len(installations)-1])
	slices.SortStableFunc(rows, func(a, b cost) int { return cmp.Compare(b.cpu(), a.cpu()) })
	for _, row := range rows {
		for _, costs := range installations {
			if i := slices.IndexFunc(costs, func(c cost) bool { return c.Probe == row.Probe }); i < 0 {
				fmt.Fprint(table, "\t\t\t\t\t|\t")
			} else {
				c := costs[i]
				fmt.Fprintf(table, "%d\t%.0f\t%d\t%.0f\t%d\t%s|\t", c.Buffers, 1000*c.DatabaseCPU, c.DatabaseMemory>>20,
					1000*c.RegentCPU, c.RegentMemory>>20, map[bool]string{true: "stopped "}[c.Stopped])
			}
		}
		fmt.Fprintln(table, " "+row.Probe)
	}
	return table.Flush()
}

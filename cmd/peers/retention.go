package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/benchkit"
)

// newRetentionCmd returns the command that measures a task together with the deletion of its finished jobs.
func newRetentionCmd() *cobra.Command {
	a := &application{applicationFlags: applicationFlags{client: "go", task: true}}
	counts := map[string]float64{}
	setup := func(ctx context.Context, dsn string, o benchkit.Options) (benchkit.Target, error) {
		o.Op = "e2e"
		_, err := a.start(ctx, dsn, o)
		return &sustainedRun{application: a, dsn: dsn, counts: counts}, err
	}
	m := newMeasurement("retention", "Measure a task in Go together with the deletion of its finished jobs", setup,
		map[string]benchkit.Kind{"sustained": benchkit.External})
	m.Long = `Jobs are enqueued and run for --seconds, and deleted after --retention. The figures are those of the last fifth of
the run, which must begin well after the first deletion.`
	m.setDefault("producers", "32")
	m.setDefault("batch", "1")
	m.setDefault("seconds", "600")
	m.addTreeFlag(&a.tree)
	f := m.Flags()
	f.StringVar(&a.systemName, "system", "regent", "regent or river")
	f.StringVar(&a.via, "via", "client", "how to enqueue: client or transaction")
	f.IntVar(&a.partitions, "keys", 0, "give each job one of so many keys, at random; River has the key only in its payload")
	f.IntVar(&a.retentionSeconds, "retention", 60, "seconds for which a completed job is kept")
	f.IntVar(&a.handlers, "handlers", 100, "handlers that run at once")
	m.complete = a.completeRetention
	m.amend = func(r *benchkit.Result) {
		a.amend(r)
		r.Counts = counts
		if vacuum, known := counts[vacuumCost]; known && r.PostgresCPUus != nil {
			*r.PostgresCPUus += vacuum
			*r.PostgresCPU += vacuum * float64(r.Messages) / 1e6
		}
	}
	return m.Command
}

// completeRetention checks the flags of the command "retention" and chooses the fixture.
func (a *application) completeRetention(o *benchkit.Options) error {
	switch {
	case a.systemName != "regent" && a.systemName != "river":
		return errors.New("--system must be regent or river")
	case a.via != "client" && a.via != "transaction":
		return errors.New("--via must be client or transaction")
	case a.partitions < 0 || a.handlers < 1 || a.retentionSeconds < 1 || o.Batch != 1:
		return errors.New("--keys must not be negative, --handlers and --retention must be at least 1, and --batch must be 1")
	case o.Duration.Seconds() < 2*float64(a.retentionSeconds):
		return fmt.Errorf("--seconds must be at least twice --retention, which is %d", a.retentionSeconds)
	}
	a.system, o.Target = systems[a.systemName], a.systemName
	a.keyed = a.partitions > 0
	o.Fixture = riverFixture(0, *o)
	if a.system.isRegent() {
		o.Fixture = &benchkit.Fixture{Fill: func(ctx context.Context, dsn string) error { return migrate(ctx, a.tree, dsn) }}
	}
	return nil
}

// finishJobs stops the application, and fails unless it has run each job once and the database has no unfinished one.
func (a *application) finishJobs(ctx context.Context, dsn string) (processReport, error) {
	r, err := a.process.stop(ctx)
	if err != nil {
		return r, err
	}
	query := `SELECT count(*) FROM river_job WHERE state <> 'completed'`
	if a.system.isRegent() {
		query = `SELECT sum(pending)::bigint FROM queen.queue_status`
	}
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		return r, err
	}
	defer func() { _ = conn.Close(ctx) }()
	var unfinished int64
	if err := conn.QueryRow(ctx, query).Scan(&unfinished); err != nil {
		return r, err
	}
	return r, r.check("e2e", r.Pushed-unfinished)
}

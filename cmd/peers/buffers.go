package main

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/benchkit"
)

const (
	// PostgreSQL plans a prepared statement anew for its first five calls, so those are not counted.
	uncountedClaims, countedClaims = 8, 32
	// buffersRead counts the reads of tables and indexes outside the catalogs. It is exact within a transaction.
	buffersRead = `SELECT sum(pg_stat_get_xact_blocks_fetched(oid))::bigint FROM pg_class WHERE oid >= 16384`
)

// claimSizes are the numbers of leases in the counted claims.
var claimSizes = []int{1, 32}

// buffersTarget is an application that makes a fixed number of claims, so that its counts do not depend on the
// machine's speed.
type buffersTarget struct {
	benchkit.Target // it has no producers or consumers
	tree            string
	buffers         map[int]float64
	measured        benchkit.Measurement
}

func newBuffersCmd() *cobra.Command {
	t := &buffersTarget{buffers: map[int]float64{}}
	m := newMeasurement("buffers", "Count the buffers of a claim from an unordered queue, beside --size messages in a back-off",
		func(context.Context, string, benchkit.Options) (benchkit.Target, error) { return t, nil },
		map[string]benchkit.Kind{"claim": benchkit.External})
	m.addTreeFlag(&t.tree)
	m.complete = func(o *benchkit.Options) error {
		contents := queueContents{tree: t.tree, unordered: true, retrying: o.Size}
		for _, size := range claimSizes {
			contents.backlog += 2 * size * (uncountedClaims + countedClaims) // so that no partition runs out
		}
		// The fixture is large and serves one run, so a template would only cost the time to copy it.
		o.Fixture = &benchkit.Fixture{Fill: contents.fixture(*o).Fill}
		return nil
	}
	m.amend = func(r *benchkit.Result) { r.Buffers = t.buffers }
	return m.Command
}

func (t *buffersTarget) Close() {}

func (t *buffersTarget) WarmUp(context.Context, time.Duration) error { return nil }

func (t *buffersTarget) Measure(ctx context.Context, conn *pgx.Conn) error {
	start := time.Now()
	for _, size := range claimSizes {
		calls, err := newCountedCalls(ctx, conn, conn, size)
		if err != nil {
			return err
		}
		for n := range uncountedClaims + countedClaims {
			read, err := countClaim(ctx, unorderedCalls{calls, conn})
			if err != nil {
				return err
			}
			if n >= uncountedClaims {
				t.buffers[size] += float64(read) / countedClaims
			}
			t.measured.Messages += int64(size)
		}
	}
	t.measured.Elapsed = time.Since(start)
	return nil
}

func (t *buffersTarget) Finish(context.Context, *pgx.Conn) (benchkit.Measurement, error) {
	return t.measured, nil
}

// countClaim returns the buffers that one claim reads, and then completes its messages.
func countClaim(ctx context.Context, calls unorderedCalls) (int64, error) {
	var before, after int64
	var claimed claimedMessages
	err := pgx.BeginFunc(ctx, calls.first, func(tx pgx.Tx) (err error) {
		if err := tx.QueryRow(ctx, buffersRead).Scan(&before); err != nil {
			return err
		}
		if claimed, err = calls.claim(ctx); err != nil {
			return err
		}
		return tx.QueryRow(ctx, buffersRead).Scan(&after)
	})
	if err != nil {
		return 0, err
	} else if after == before {
		return 0, errors.New("PostgreSQL counted no buffers: turn on track_counts")
	}
	return after - before, calls.completeClaimed(ctx, claimed)
}

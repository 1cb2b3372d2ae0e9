package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"

	regent "regent.local/regent/api/sdk/go"
)

const (
	recordedCountsFile = "cmd/peers/guard.json"
	// guardTolerance is the share by which a call may exceed its recorded count.
	guardTolerance = 0.05
	referenceCall  = "reference"
)

// guardCounts has the instructions of each guarded call, in thousands.
type guardCounts struct {
	Platform string             `json:"platform"`
	Counts   map[string]float64 `json:"thousandsOfInstructions"`
}

func newGuardCmd() *cobra.Command {
	var record bool
	cmd := &cobra.Command{
		Use: "guard", Short: "Compare the instructions of a single push, claim and completion with recorded counts (needs valgrind)",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			text, err := os.ReadFile(recordedCountsFile)
			if err != nil {
				return err
			}
			var recorded guardCounts
			if err := json.Unmarshal(text, &recorded); err != nil {
				return fmt.Errorf("%s: %w", recordedCountsFile, err)
			}
			measured, err := countGuardedCalls(cmd.Context())
			if err != nil {
				return err
			}
			if err := measured.compare(cmd.OutOrStdout(), recorded); !record {
				return err
			}
			if text, err = json.MarshalIndent(measured, "", "  "); err != nil {
				return err
			}
			return os.WriteFile(recordedCountsFile, append(text, '\n'), 0o644)
		},
	}
	cmd.Flags().BoolVar(&record, "record", false, "write the counts to "+recordedCountsFile+" instead of failing")
	return cmd
}

// compare prints both counts of each call, and fails if one has risen too much. The counts are first scaled so that
// those of the reference are equal, which removes the effect of another C library or build of PostgreSQL.
func (measured guardCounts) compare(out io.Writer, recorded guardCounts) error {
	const howToRecord = `run "make test-instructions RECORD=1" and commit ` + recordedCountsFile
	scale := recorded.Counts[referenceCall] / measured.Counts[referenceCall]
	var higher, lower []string
	fmt.Fprintf(out, "%-40s %8s %8s %13s\n", "Thousands of instructions", "recorded", "now", "scaled change")
	for _, name := range slices.Sorted(maps.Keys(measured.Counts)) {
		change := measured.Counts[name]*scale/recorded.Counts[name] - 1 // infinite if no count is recorded
		fmt.Fprintf(out, "%-40s %8.0f %8.0f %+11.1f %%\n", name, recorded.Counts[name], measured.Counts[name], 100*change)
		if change > guardTolerance {
			higher = append(higher, name)
		} else if change < -guardTolerance {
			lower = append(lower, name)
		}
	}
	switch {
	case measured.Platform != recorded.Platform:
		fmt.Fprintf(out, "skipped: the counts were recorded with %s, and cannot be compared with those of %s\n", recorded.Platform, measured.Platform)
	case higher != nil:
		return fmt.Errorf("these calls take over %.0f %% more instructions than recorded: %s. Make them cheaper, or if the cost is intended, %s",
			100*guardTolerance, strings.Join(higher, "; "), howToRecord)
	case lower != nil:
		fmt.Fprintf(out, "These calls have become cheaper: %s. To keep the gain, %s.\n", strings.Join(lower, "; "), howToRecord)
	}
	return nil
}

// countGuardedCalls takes the lowest count of each call in several rounds. Whatever differs between equal calls, such as
// planning, a page split or a report of statistics, only adds instructions.
func countGuardedCalls(ctx context.Context) (result guardCounts, err error) {
	// PostgreSQL plans a prepared statement anew for its first five calls.
	const warmUpRounds, countedRounds = 6, 10
	server, err := startCountedServer(ctx, func(dsn string) error { return fillGuardedQueues(ctx, dsn) })
	if err != nil {
		return result, err
	}
	defer func() { err = errors.Join(err, server.close()) }()
	conn, err := server.connect(ctx)
	if err != nil {
		return result, err
	}
	defer conn.Close(ctx)
	major, _, _ := strings.Cut(conn.PgConn().ParameterStatus("server_version"), ".")
	result = guardCounts{Platform: "PostgreSQL " + major + " on " + runtime.GOARCH, Counts: map[string]float64{}}
	if err := runGuardedCalls(ctx, conn.Conn, warmUpRounds, uncounted); err != nil {
		return result, err
	}
	if err := runGuardedCalls(ctx, conn.Conn, countedRounds, result.lowestOn(ctx, conn)); err != nil {
		return result, err
	}
	fresh, err := server.connect(ctx)
	if err != nil {
		return result, err
	}
	defer fresh.Close(ctx)
	// The earlier job lets the task check the schema, and updates the partition's row if that is due.
	task := newGuardedTask()
	if err := enqueueInTransaction(ctx, conn.Conn, task, regent.EnqueueOptions{}); err != nil {
		return result, err
	}
	return result, result.lowestOn(ctx, fresh)("task: first job of a connection", func() error {
		return enqueueInTransaction(ctx, fresh.Conn, task, regent.EnqueueOptions{})
	})
}

// lowestOn returns a counter that keeps the lowest count of each call on a connection.
func (measured guardCounts) lowestOn(ctx context.Context, conn *countedConn) counter {
	return func(name string, call func() error) error {
		if _, _, err := conn.count(ctx); err != nil {
			return err
		}
		if err := call(); err != nil {
			return err
		}
		instructions, _, err := conn.count(ctx)
		if lowest, ok := measured.Counts[name]; !ok || instructions/1000 < lowest {
			measured.Counts[name] = math.Round(instructions / 1000)
		}
		return err
	}
}

// fillGuardedQueues leaves the queues as they are in steady use: their partitions are busy and have cursors.
func fillGuardedQueues(ctx context.Context, dsn string) error {
	if err := migrate(ctx, ".", dsn); err != nil {
		return err
	}
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	if _, err := conn.Exec(ctx, steadyClock+";"+guardSetUp); err != nil {
		return err
	}
	if err := runGuardedCalls(ctx, conn, 40, uncounted); err != nil {
		return err
	}
	_, err = conn.Exec(ctx, `VACUUM ANALYZE`)
	return err
}

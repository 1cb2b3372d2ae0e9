package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"regent.local/regent/cmd/benchkit"
)

// The names of a sustained run's counts, which are also their units in the table.
const (
	diskSpace      = "MB on disk"
	overdueSeconds = "s behind with deleting"
	vacuumCost     = "CPU µs/job of ended processes"
)

// These queries return for how many seconds the oldest job has been stored, or in River has been completed.
const (
	regentOldest = `SELECT coalesce(extract(epoch FROM now() - min(oldest_live_at)), 0)::float8 FROM queen.log_partitions`
	riverOldest  = `SELECT coalesce(extract(epoch FROM now() - min(finalized_at)), 0)::float8 FROM river_job`
)

// sustainedRun enqueues and runs jobs for longer than they are kept, so that it includes deletion, counting and vacuum.
type sustainedRun struct {
	*application
	dsn    string
	counts map[string]float64
	ended  float64 // CPU seconds of PostgreSQL's processes that have ended in the measured part
}

func (s *sustainedRun) measuredTime() time.Duration { return s.options.Duration / 5 }

func (s *sustainedRun) WarmUp(ctx context.Context, _ time.Duration) error {
	if err := s.process.request(ctx, "start"); err != nil {
		return err
	}
	// The first job has created the task's queue.
	if s.system.isRegent() {
		options := map[string]int{"completedRetentionSeconds": s.retentionSeconds}
		if err := execOnce(ctx, s.dsn, `SELECT queen.configure_queue_v1($1, $2, 'merge')`, queue, options); err != nil {
			return err
		}
	}
	return s.process.sleep(ctx, s.options.Duration-s.measuredTime())
}

func (s *sustainedRun) Measure(ctx context.Context, conn *pgx.Conn) error {
	begin, before := time.Now(), endedSeconds(conn)
	err := s.process.sleep(ctx, s.measuredTime())
	s.measured, s.ended = period{begin.UnixMicro(), time.Now().UnixMicro(), s.options.Rate}, endedSeconds(conn)-before
	return err
}

func (s *sustainedRun) Finish(ctx context.Context, conn *pgx.Conn) (m benchkit.Measurement, err error) {
	oldest := riverOldest
	if s.system.isRegent() {
		oldest = regentOldest
	}
	var age, bytes float64
	if err := conn.QueryRow(ctx, `SELECT (`+oldest+`), pg_database_size(current_database())::float8`).Scan(&age, &bytes); err != nil {
		return m, err
	}
	r, err := s.finishJobs(ctx, s.dsn)
	if err != nil {
		return m, err
	}
	m = benchkit.Measurement{Messages: s.measured.finished(r.Timings), Elapsed: s.measured.length(), Latencies: s.measured.latencies(r.Timings)}
	if m.Messages == 0 {
		return m, errors.New("no job ran in the measured part")
	}
	s.missedRates = missedRates(r.Timings, s.measured)
	s.counts[diskSpace], s.counts[overdueSeconds] = bytes/1e6, max(age-float64(s.retentionSeconds), 0)
	s.counts[vacuumCost] = 1e6 * s.ended / float64(m.Messages)
	return m, nil
}

// endedSeconds returns the CPU time of the processes that have ended in conn's PostgreSQL, or 0 if that is unknown. These
// are autovacuum's workers, which benchkit misses because it reads only the processes that are running.
func endedSeconds(conn *pgx.Conn) float64 {
	const parentField, childUserField, childSystemField, ticksPerSecond = 4, 16, 17, 100 // see proc_pid_stat(5)
	field := func(pid, n int) int {
		stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
		_, fromThird, _ := strings.Cut(string(stat), "(postgres) ")
		if fields := strings.Fields(fromThird); len(fields) > n-3 {
			value, _ := strconv.Atoi(fields[n-3])
			return value
		}
		return 0
	}
	postmaster := field(int(conn.PgConn().PID()), parentField)
	return float64(field(postmaster, childUserField)+field(postmaster, childSystemField)) / ticksPerSecond
}

// execOnce runs a statement on a connection of its own. Without arguments, it can be a script.
func execOnce(ctx context.Context, dsn, sql string, args ...any) error {
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		return err
	}
	_, err = conn.Exec(ctx, sql, args...)
	return errors.Join(err, conn.Close(ctx))
}

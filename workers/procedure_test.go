package workers_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// readSources concatenates the files that match pattern, except tests.
func readSources(t *testing.T, pattern string) string {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	require.NoError(t, err)
	require.NotEmpty(t, paths, pattern)
	var all strings.Builder
	for _, path := range paths {
		if !strings.HasSuffix(path, "_test.go") {
			text, err := os.ReadFile(path)
			require.NoError(t, err)
			all.Write(text)
		}
	}
	return all.String()
}

// engineFunctions returns the sorted names of the log_ functions in SQL text, outside of its comments.
func engineFunctions(sql string) []string {
	code := regexp.MustCompile(`(?s)/\*.*?\*/|--[^\n]*`).ReplaceAllString(sql, "")
	names := regexp.MustCompile(`\blog_\w+_v\d+\b`).FindAllString(code, -1)
	slices.Sort(names)
	return slices.Compact(names)
}

// functionsCalledBy returns the sorted names of the log_ functions that a procedure calls, itself or through its phases.
func functionsCalledBy(t *testing.T, procedure string) (names []string) {
	t.Helper()
	for _, name := range engineFunctions(readSources(t, "../sql/functions/7_administration/maintenance/"+procedure+".sql")) {
		if !strings.HasPrefix(name, "log_maintain_") {
			names = append(names, name)
		} else if name != procedure {
			names = append(names, functionsCalledBy(t, name)...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// A database without a server gets the same maintenance as one with a server.
func TestProcedureCallsTheFunctionsOfTheLoops(t *testing.T) {
	t.Parallel()
	loops := readSources(t, "*.go")
	var queries strings.Builder
	for _, query := range strings.Split(readSources(t, "../sql/queries/*.sql"), "-- name: ")[1:] {
		method, _, _ := strings.Cut(query, " ")
		if regexp.MustCompile(`\b(q|Queries)\.` + method + `\b`).MatchString(loops) {
			queries.WriteString(query)
		}
	}
	ofLoops := engineFunctions(queries.String())
	ofProcedure := functionsCalledBy(t, "run_maintenance_v1")
	// The procedure has no request counters to store, does not wait for timers, and has no key to encrypt outputs with.
	ofProcedure = append(ofProcedure, "log_flush_metrics_v1", "log_seconds_until_timer_v1", "log_list_child_outputs_v1", "log_store_child_output_v1")
	require.ElementsMatch(t, ofLoops, ofProcedure, "A: the loops, B: run_maintenance_v1")

	for _, name := range engineFunctions(readSources(t, "../sql/functions/*/*/*.sql")) {
		if strings.Contains(name, "_step_") && name != "log_purge_hashes_step_v1" { // log_sweep_step_v1 calls that one
			require.Contains(t, ofLoops, name, "no loop runs this step")
		}
	}
}

// A wrong watermark hides a partition from retention until the daily check repairs it.
func TestRunMaintenanceRepairsWatermarks(t *testing.T) {
	t.Parallel()
	d := dbtest.Reused(t)
	conn := d.Conn(t)
	value := func(sql string) (n int) {
		require.NoError(t, conn.QueryRow(t.Context(), sql).Scan(&n))
		return n
	}
	const (
		damage = `UPDATE queen.log_partitions SET oldest_live_at = NULL WHERE name IN ('first', 'last')`
		wrong  = `SELECT count(*) FROM queen.log_partitions WHERE name IN ('first', 'last') AND oldest_live_at IS NULL`
		task   = ` WHERE task = 'retention_watermark'`
	)
	// More than one step of partitions lies between the two with messages.
	execScript(t, conn, `
		SELECT queen.configure_queue_v1('q');
		INSERT INTO queen.log_partitions (id, queue_id, name)
		SELECT lpad(to_hex(i), 32, '0')::uuid, q.id, CASE i WHEN 1 THEN 'first' WHEN 5002 THEN 'last' ELSE i::text END
		FROM queen.queues q, generate_series(1, 5002) i;
		SELECT queen.push_v1('q', '1', 'first'), queen.push_v1('q', '1', 'last');`+damage)
	execScript(t, conn, `CALL queen.run_maintenance_v1(1)`)
	require.Zero(t, value(wrong))
	require.Equal(t, 1, value(`SELECT runs FROM queen.maintenance_leases`+task+` AND lease_until IS NULL`))

	for _, c := range []struct {
		name, change string
		wrong        int
	}{
		{"not due", `enabled = true`, 2},
		{"paused", `next_due_at = now(), enabled = false`, 2},
		{"held by a server", `enabled = true, lease_until = now() + interval '1 hour'`, 2},
		{"due", `lease_until = NULL`, 0},
	} {
		execScript(t, conn, damage+`; UPDATE queen.maintenance_leases SET `+c.change+task)
		execScript(t, conn, `CALL queen.run_maintenance_v1()`)
		require.Equal(t, c.wrong, value(wrong), c.name)
	}
}

func TestRunMaintenanceRunsFeeds(t *testing.T) {
	t.Parallel()
	d := dbtest.Reused(t)
	conn := d.Conn(t)
	execScript(t, conn, withOptions("topic", `{"numberedPartitions": 1}`)+withOptions("q", `{"feedQueue": "topic"}`)+
		`SELECT count(*) FROM queen.push_many_v1('q', array_fill('1'::json, '{1500}'))`)
	execScript(t, conn, `CALL queen.run_maintenance_v1()`)
	poll(t, d, `SELECT count(*) = 1500 FROM queen.read_v2('topic', 'Default-0', 0, 5000)`)
}

func TestProcedureDoesNotCountAFailedRefreshAsARun(t *testing.T) {
	t.Parallel()
	d := dbtest.New(t)
	run := func(sql string) {
		_, err := d.Pool.Exec(t.Context(), sql)
		require.NoError(t, err)
	}
	runs := func() (sum int) {
		require.NoError(t, d.Pool.QueryRow(t.Context(),
			`SELECT sum(runs) FROM queen.maintenance_leases WHERE task IN ('stats_refresh', 'retained_bytes')`).Scan(&sum))
		return sum
	}
	run(`SELECT queen.push_v1('q', '1'); ALTER TABLE queen.stats RENAME TO missing`)
	run(`CALL queen.log_maintain_statistics_v1('test')`)
	require.Zero(t, runs())
	run(`ALTER TABLE queen.missing RENAME TO stats`)
	run(`CALL queen.log_maintain_statistics_v1('test')`)
	require.Equal(t, 2, runs())
}

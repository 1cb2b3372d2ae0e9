package races

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// PostgreSQL sizes its lock table for 64 locks per connection.
func requireFewAdvisoryLocks(t *testing.T, s *dbtest.Session) {
	t.Helper()
	s.Exec(t, `SELECT count(*) FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'advisory'`)
	require.Less(t, s.Rows()[0][0], int64(64))
}

func popPartitions(n int) string {
	return fmt.Sprintf(`SELECT count(*) FROM queen.pop_v1('q', %[1]d, 'g', p_max_partitions => %[1]d)`, n)
}

//test:slow
func TestLargeCallsHoldFewAdvisoryLocks(t *testing.T) {
	t.Parallel()
	const manyQueues = `SELECT queen.push_v1('n.' || i, '1') FROM generate_series(1, 200) i`
	const byLabels = `SELECT count(*) FROM queen.pop_discovery_v1('n', NULL, 1000, 'g', NULL, true, 0)`
	limit := setControls(`{"maxConcurrency": 1000}`)
	for name, c := range map[string]struct {
		before []string
		call   string
		want   int64
	}{
		"new cursors":           {[]string{register, enginetest.FillPartitions(1000)}, popPartitions(1000), 1000},
		"new slots":             {[]string{enginetest.FillPartitions(1000), register, limit}, popPartitions(1000), 1000},
		"used slots":            {[]string{enginetest.FillPartitions(1000), limit, popPartitions(1000), enginetest.EndLeases}, popPartitions(1000), 1000},
		"new cursors and slots": {[]string{register, limit, enginetest.FillPartitions(1100)}, popPartitions(1100), 1000},
		"first pop by labels":   {[]string{manyQueues}, byLabels, 200},
		"watermarks by labels": {[]string{
			`SELECT queen.push_many_v1('n.' || q, array_agg('1'::json), array_agg('p' || i))
			 FROM generate_series(1, 70) q, generate_series(1, 66) i GROUP BY q`,
			`SELECT queen.pop_discovery_v1('n', NULL, 1, 'g', p_subscription_mode => 'new')`,
			`DELETE FROM queen.consumer_watermarks`,
		}, byLabels, 0},
		"repair of watermarks": {[]string{
			`SELECT queen.log_subscribe_v1('q', 'g' || i) FROM generate_series(1, 100) i`,
			`INSERT INTO queen.consumer_watermarks (queue_id, consumer_group, last_empty_scan_at)
			 SELECT queue_id, consumer_group, now() + interval '1 day' FROM queen.consumer_groups_metadata`,
		}, `SELECT least(worked, 1)::bigint FROM queen.log_repair_searches_step_v1()`, 1},
	} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, c.before...)
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, c.call, c.want)
			requireFewAdvisoryLocks(t, r.A)
		})
	}
}

// A wide pop replaces the locks of new cursors and slots with one. Other pops neither wait for it nor exceed the limit.
//
//test:slow
func TestWidePopBesideAnotherPop(t *testing.T) {
	t.Parallel()
	limit := setControls(`{"maxConcurrency": 150}`)
	for name, before := range map[string][]string{
		"new cursors": {register, limit, enginetest.FillPartitions(300)},
		"new slots":   {enginetest.FillPartitions(300), register, limit},
		"used slots":  {enginetest.FillPartitions(300), limit, popPartitions(150), enginetest.EndLeases},
	} {
		for _, first := range []int{1, 100} {
			t.Run(fmt.Sprint(name, "/", first), func(t *testing.T) {
				r := enginetest.NewRace(t, before...)
				r.A.Exec(t, enginetest.Begin)
				r.Wants(r.A, popPartitions(first), int64(first))
				r.B.Exec(t, enginetest.Begin)
				r.B.Exec(t, popPartitions(300))
				beside := r.B.Rows()[0][0].(int64)
				if name == "used slots" {
					require.EqualValues(t, 150-first, beside)
				} else if first == 1 {
					require.Positive(t, beside)
				}
				requireFewAdvisoryLocks(t, r.B)
				r.A.Exec(t, enginetest.Commit)
				r.B.Exec(t, enginetest.Commit)
				r.Wants(r.B, popPartitions(300), int64(150-first)-beside)
				r.Check()
			})
		}
	}
}

// The allowance of locks is for each pop, so many small pops in one transaction keep out no other.
func TestSmallPopsOfOneTransactionWithholdOnlyTheirPartitions(t *testing.T) {
	r := enginetest.NewRace(t, register, enginetest.FillPartitions(60))
	r.A.Exec(t, enginetest.Begin)
	for range 50 {
		r.Wants(r.A, popPartitions(1), int64(1))
	}
	r.Wants(r.B, popPartitions(20), int64(10))
}

package cost

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// The first page of the jobs of all tasks and its counts cost the same however many jobs there are. The flag -v shows the buffers.
func TestFirstPageOfJobsDoesNotGrow(t *testing.T) {
	conn := dbtest.New(t).Conn(t)
	// Of each thousand jobs, ten have a key of their own and ten are scheduled.
	enqueue := func(thousands int) {
		for _, statement := range []string{
			`SELECT queen.define_job_queue_v1('t' || i, jsonb_build_object('ordered', i = 4)) FROM generate_series(0, 4) i`,
			fmt.Sprintf(`DO $$ BEGIN FOR i IN 1..%d LOOP
				PERFORM queen.push_many_v2('t' || i %% 4, array_fill('1'::json, '{980}'));
				PERFORM queen.push_many_v2('t4', array_agg('1'::json), array_agg(gen_random_uuid()::text)) FROM generate_series(1, 10);
				PERFORM queen.enqueue_many_v1('t0', array_fill('1'::json, '{10}'), '{"delayMs": 86400000}');
				COMMIT;
			END LOOP; END $$`, thousands),
			`SELECT queen.log_refresh_all_stats_v1(true), queen.log_refresh_all_stats_v1(true)`,
			`VACUUM ANALYZE queen.log_timers, queen.log_partitions, queen.log_segments`,
		} {
			_, err := conn.Exec(t.Context(), statement)
			require.NoError(t, err, statement)
		}
	}
	enqueue(10)
	few := map[string]int{}
	for _, call := range []string{`list_newest_jobs_v1('{"kind": "task"}', 50)`, `list_newest_jobs_v1('{"task": "t4"}', 50)`,
		`list_newest_jobs_v1('{"state": "scheduled"}', 50)`, `list_newest_jobs_v1('{"state": "retrying"}', 50)`, `count_task_jobs_v1()`} {
		few[call] = enginetest.Buffers(t, conn, "SELECT queen."+call)
	}
	enqueue(enginetest.Sized(240, 990))
	for call, before := range few {
		after := enginetest.Buffers(t, conn, "SELECT queen."+call)
		t.Logf("%-55s %6d %6d", call, before, after)
		// An index that is one level deeper makes a lookup read three buffers instead of two.
		assert.LessOrEqual(t, after, 2*before+200, call)
	}
}

// A search that has to read all jobs of a task with many keys costs about as much in either order, and in proportion to the keys.
func TestSearchAmongManyKeysIsLinear(t *testing.T) {
	conn := dbtest.New(t).Conn(t)
	_, err := conn.Exec(t.Context(), `CREATE FUNCTION pg_temp.search(p_filter jsonb, p_newest boolean) RETURNS SETOF json LANGUAGE plpgsql AS $$
		DECLARE
			v_page json;
		BEGIN
			LOOP
				v_page := CASE WHEN p_newest THEN queen.list_newest_jobs_v1(p_filter, 100, v_page ->> 'next')
					ELSE queen.search_jobs_v1(p_filter, 100, v_page ->> 'next') END;
				RETURN QUERY SELECT json_array_elements(v_page -> 'jobs');
				EXIT WHEN v_page ->> 'next' IS NULL;
			END LOOP;
		END $$`)
	require.NoError(t, err)
	// Each key has a job in every round, so that all partitions span the same time. Such keys fill several pages.
	keys, rounds := enginetest.Sized(1500, 50_000), 3
	for _, statement := range []string{
		`SELECT queen.define_job_queue_v1('t', '{"ordered": true}')`,
		fmt.Sprintf(`DO $$ BEGIN FOR i IN 0..%d LOOP
			PERFORM queen.push_many_v2('t', array_agg(json_build_object('key', k, 'text', repeat('x', 5000))), array_agg(k::text))
			FROM generate_series(i * 500 %% %[2]d, i * 500 %% %[2]d + 499) k;
			COMMIT;
		END LOOP; END $$`, keys*rounds/500-1, keys),
		// How many heads the pushes leave unsettled depends on their speed, and each costs a further lookup.
		`DO $$ BEGIN WHILE NOT (SELECT done FROM queen.log_settle_heads_step_v1(p_now => now() + interval '1 h')) LOOP END LOOP; END $$`,
	} {
		_, err := conn.Exec(t.Context(), statement)
		require.NoError(t, err, statement)
	}
	for filter, matches := range map[string]int{`"match": {"key": 77}`: rounds, `"error": "x"`: 0, `"from": "2200-01-01T00:00:00Z"`: 0} {
		search := func(newest bool) string {
			return fmt.Sprintf(`SELECT pg_temp.search('{"task": "t", %s}', %t)`, filter, newest)
		}
		found, err := conn.Exec(t.Context(), search(true))
		require.NoError(t, err)
		require.EqualValues(t, matches, found.RowsAffected(), filter)
		byQueue, byTime := enginetest.Buffers(t, conn, search(false)), enginetest.Buffers(t, conn, search(true))
		t.Logf("%-32s %8d %8d", filter, byQueue, byTime)
		assert.Less(t, byQueue, 20*keys, filter)
		assert.Less(t, byTime, 30*keys, filter)
	}
}

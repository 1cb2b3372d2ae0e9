package cost

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// A later page of the clients' list does not read the jobs of the earlier ones. The flag -v shows the buffers.
func TestLatePageOfJobs(t *testing.T) {
	const size = 50
	for name, task := range map[string]struct {
		jobs            int
		key             string
		buffersPerNewer float64 // a page passes the keys that were written after its start
	}{
		"without keys":    {enginetest.Sized(10_000, 100_000), "NULL::text[]", 0},
		"a key for a job": {enginetest.Sized(5_000, 50_000), "array_agg((i * 500 + n)::text)", 1.5},
	} {
		t.Run(name, func(t *testing.T) {
			conn := dbtest.New(t).Conn(t)
			for _, statement := range []string{
				fmt.Sprintf(`SELECT queen.define_job_queue_v1('t', '{"ordered": %t}')`, task.buffersPerNewer > 0),
				fmt.Sprintf(`DO $$ BEGIN FOR i IN 1..%d LOOP
					PERFORM queen.push_many_v2('t', array_agg(to_json(n)), %s) FROM generate_series(1, 500) n;
					COMMIT;
				END LOOP; END $$`, task.jobs/500, task.key),
				`DO $$ BEGIN WHILE NOT (SELECT done FROM queen.log_settle_heads_step_v1(p_now => now() + interval '1 h')) LOOP END LOOP; END $$`,
				`VACUUM ANALYZE queen.log_partitions, queen.log_segments`,
			} {
				_, err := conn.Exec(t.Context(), statement)
				require.NoError(t, err, statement)
			}
			page := func(after string) string {
				return fmt.Sprintf(`SELECT queen.log_query_jobs_v1('{"task": "t"}', %d, nullif('%s', '')) ->> 'next'`, size, after)
			}
			var tenth, late string
			for range 9 {
				require.NoError(t, conn.QueryRow(t.Context(), page(tenth)).Scan(&tenth))
			}
			require.NoError(t, conn.QueryRow(t.Context(), `
				SELECT queen.log_query_jobs_v1(jsonb_build_object('task', 't', 'to', min(created_at) + interval '1 microsecond'), 1) ->> 'next'
				FROM (SELECT DISTINCT created_at FROM queen.log_segments ORDER BY 1 OFFSET (
					SELECT count(DISTINCT created_at) / 50 FROM queen.log_segments)) s`).Scan(&late))
			var listed int
			require.NoError(t, conn.QueryRow(t.Context(),
				`SELECT json_array_length(queen.log_query_jobs_v1('{"task": "t"}', $1, $2) -> 'jobs')`, size, late).Scan(&listed))
			require.Equal(t, size, listed, "one call fills the late page")
			first, atTenth, atLate := enginetest.Buffers(t, conn, page("")), enginetest.Buffers(t, conn, page(tenth)), enginetest.Buffers(t, conn, page(late))
			t.Logf("%d jobs: the first page %d, the tenth %d, one near the end %d", task.jobs, first, atTenth, atLate)
			assert.Less(t, atTenth, 2*first)
			assert.Less(t, atLate, 2*first+int(task.buffersPerNewer*float64(task.jobs)))
		})
	}
}

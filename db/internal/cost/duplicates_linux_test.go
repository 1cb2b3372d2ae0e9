package cost

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// The work of copying arrays shows in no count of rows or buffers, so this test compares the processor time of the backend.
func TestARepeatedPushToManyPartitionsIsLinear(t *testing.T) {
	const (
		few, many = 1000, 15_000
		spent     = `SELECT split_part(pg_read_file('/proc/self/schedstat'), ' ', 1)::float8`
		push      = `SELECT count(*) FILTER (WHERE p.status = 'duplicate')
			FROM (SELECT array_agg(i::text) FROM generate_series(1, $2) i) x (names),
				queen.push_many_v2($1, array_fill('1'::json, ARRAY[$2::integer]), x.names, x.names) p`
	)
	conn := dbtest.New(t).Conn(t)
	_, err := conn.Exec(t.Context(), `SELECT queen.define_job_queue_v1('task', '{"ordered": true}')`)
	require.NoError(t, err)
	for _, queue := range []string{"log", "task"} {
		_, err := conn.Exec(t.Context(), push, queue, many)
		require.NoError(t, err)
		perItem := func(items int) float64 {
			least := math.Inf(1)
			for range 3 {
				var before, after float64
				var duplicates int
				require.NoError(t, conn.QueryRow(t.Context(), spent).Scan(&before))
				require.NoError(t, conn.QueryRow(t.Context(), push, queue, items).Scan(&duplicates))
				require.NoError(t, conn.QueryRow(t.Context(), spent).Scan(&after))
				require.Equal(t, items, duplicates)
				least = min(least, (after-before)/float64(items))
			}
			return least
		}
		small, large := perItem(few), perItem(many)
		t.Logf("%s: %.0f ns for each of %d duplicates, %.0f ns for each of %d", queue, small, few, large, many)
		require.Less(t, large, 2.5*small, queue)
	}
}

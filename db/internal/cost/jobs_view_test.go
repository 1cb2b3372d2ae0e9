package cost

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// LIMIT on the view jobs, and the guide's way to find an id, read few buffers however many keys wait. The flag -v shows them.
func TestFewJobsAmongManyKeysAreCheap(t *testing.T) {
	conn := dbtest.New(t).Conn(t)
	run := func(statement string) {
		_, err := conn.Exec(t.Context(), statement)
		require.NoError(t, err, statement)
	}
	inBatches := func(statement string) {
		run(fmt.Sprintf(`DO $$ BEGIN FOR i IN 0..%d LOOP %s; COMMIT; END LOOP; END $$`, enginetest.Sized(3000, 50_000)/500-1, statement))
	}
	measure := func(state string) {
		for query, rows := range map[string]int{
			`SELECT * FROM queen.jobs LIMIT 10`:                                              10,
			`SELECT * FROM queen.jobs WHERE task = 't' AND state = '` + state + `' LIMIT 10`: 10,
			`SELECT * FROM queen.get_job_v2(queen.find_job_v1('t', 'id2777'))`:               1,
		} {
			found, err := conn.Exec(t.Context(), query)
			require.NoError(t, err)
			require.EqualValues(t, rows, found.RowsAffected(), query)
			buffers := enginetest.Buffers(t, conn, query)
			t.Logf("%-10s %6d %s", state, buffers, query)
			assert.Less(t, buffers, 5000, "%s: %s", state, query)
		}
	}
	run(`SELECT queen.define_job_queue_v1('t', '{"ordered": true}')`)
	inBatches(`PERFORM queen.enqueue_many_v1('t', array_agg(to_json(n)), jsonb_agg(jsonb_build_object('transactionId', 'id' || n, 'partition', 'k' || n)))
		FROM generate_series(i * 500, i * 500 + 499) n`)
	measure("pending")
	inBatches(`PERFORM queen.log_ack_v2(array_agg(p.partition_id), array_agg('__QUEUE_MODE__'::text), array_agg(p.lease_id), array_agg(1),
			array_agg(p.transaction_id), array_agg('unstarted'::text), p_retry_after_ms => array_agg(86400000))
		FROM queen.pop_v2('t', 500, p_max_partitions => 500) p`)
	measure("postponed")
}

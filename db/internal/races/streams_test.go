package races

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

const (
	registerStream = `SELECT fresh FROM queen.register_stream_query_v1('s', 'q', 'v1', p_state_idle_seconds => 60)`
	streamIDs      = `(SELECT id FROM queen_streams.queries), (SELECT id FROM queen.log_partitions WHERE name = 'p')`
	putState       = `SELECT queen.put_stream_state_v1(` + streamIDs + `, 'k', '1')`
	countState     = `SELECT count(*) FROM queen_streams.state`
)

func TestStreamResetWaitsForWriters(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushNext, registerStream)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, putState)
	r.Wants(r.B, registerStream, false) // the same hash does not wait
	r.Blocked(r.B, `SELECT queen.register_stream_query_v1('s', 'q', 'v2', p_reset => true)`)
	r.A.Exec(t, enginetest.Commit)
	r.Done(r.B)
	require.Zero(t, enginetest.Scalar[int](t, r.DB, countState))
}

func TestStreamWriteAfterPartitionDeletion(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushNext, registerStream)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, enginetest.DeleteQ)
	r.Blocked(r.B, putState)
	r.A.Exec(t, enginetest.Commit)
	r.Fails(r.B, "QN404")
}

func TestStreamWindowIsFlushedOnce(t *testing.T) {
	const flush = `SELECT queen.log_stream_cycle_v1(` + streamIDs + `, '{k}', '{NULL}', '{out}', '{o}', '{1}', '{1}')`
	r := enginetest.NewRace(t, enginetest.PushNext, registerStream, putState)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, flush)
	r.Wants(r.B, `SELECT worked FROM queen.log_expire_stream_state_step_v1(10, now() + interval '1 day')`, int32(0))
	r.Blocked(r.B, flush)
	r.A.Exec(t, enginetest.Commit)
	r.Fails(r.B, "QN409")
	require.Equal(t, 1, enginetest.Scalar[int](t, r.DB, `SELECT count(*) FROM queen.read_v1('out', 'o')`))
	r.Check()
}

func TestStreamQuotaIsExact(t *testing.T) {
	const register = `SELECT queen.register_stream_query_v1($1, 'q', 'v1', p_tenant_id => tenant_id) FROM queen_streams.quota`
	r := enginetest.NewRace(t, `INSERT INTO queen_streams.quota (tenant_id, max_queries) VALUES (gen_random_uuid(), 1)`)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, register, "first")
	r.Blocked(r.B, register, "second")
	r.A.Exec(t, enginetest.Commit)
	r.Fails(r.B, "QN403")
	r.Exec(`UPDATE queen_streams.quota SET enabled = false`)
	r.B.Exec(t, register, "first")
}

// Plans made while the state table was empty stay cheap after it has grown.
func TestStreamCallsReadOnlyTheirRows(t *testing.T) {
	t.Parallel()
	conn := dbtest.Reused(t).Conn(t)
	exec := func(sql string) {
		_, err := conn.Exec(t.Context(), sql)
		require.NoError(t, err, sql)
	}
	calls := []string{
		`SELECT count(*) FROM queen.get_stream_state_v1(` + streamIDs + `, '{k}')`,
		`SELECT count(*) FROM queen.get_stream_state_v1(` + streamIDs + `, p_key_prefix => 'k')`,
		`SELECT queen.put_stream_state_v1(` + streamIDs + `, 'k', NULL)`,
		`SELECT queen.log_expire_stream_state_step_v1()`,
		`SELECT queen.log_expire_stream_state_step_v1(5, now() + interval '1 day')`,
	}
	for _, sql := range append([]string{enginetest.PushNext, registerStream, `VACUUM ANALYZE queen_streams.state`}, calls...) {
		exec(sql)
	}
	exec(`INSERT INTO queen_streams.state (query_id, partition_id, key, value) SELECT ` + streamIDs + `, i, '1' FROM generate_series(1, 2000) i`)
	for _, sql := range calls {
		require.Less(t, enginetest.RowsRead(t, conn, sql), 50, sql)
	}
}

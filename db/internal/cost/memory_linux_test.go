package cost

import (
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// peakMiB returns the most resident memory that the connection's backend has used.
func peakMiB(t *testing.T, conn *pgx.Conn) (peak int) {
	t.Helper()
	require.NoError(t, conn.QueryRow(t.Context(),
		`SELECT substring(pg_read_file('/proc/self/status') FROM 'VmHWM:\s*(\d+)')::integer / 1024`).Scan(&peak))
	return peak
}

// Each call has arguments of a few hundred kilobytes at most, which would fill hundreds of megabytes if its numbers were
// printed or one argument were copied for each element of another.
func TestSmallCallsNeedLittleMemory(t *testing.T) {
	const (
		huge  = `('[' || repeat('1e131071,', 4999) || '1e131071]')::jsonb`
		tiny  = `('[' || repeat('-1e-16383,', 19999) || '0]')::jsonb`
		long  = `repeat('x', 100000)`
		ids   = `ARRAY(SELECT i::text FROM generate_series(1, 3000) i)`
		lease = ` FROM queen.pop_v1('q', 1) m`
	)
	apply := func(kind, member string) string {
		return `queen.kv_apply_v1(jsonb_build_array('{"op": "` + kind + `", "ns": "n", "key": "k", "value": 1, "delta": 1,
			"forever": true}' || jsonb_build_object('` + member + `', ` + huge + `)))`
	}
	db := dbtest.New(t)
	_, err := db.Pool.Exec(t.Context(), `SELECT queen.push_v1('q', '1'); SELECT queen.register_stream_query_v1('s', 'q', 'h');
		CREATE TABLE compressed AS SELECT `+huge+` AS one, array_fill('1e131071'::jsonb, '{5000}') AS many`)
	require.NoError(t, err)
	for name, c := range map[string]struct{ call, code, field string }{
		"put":              {`queen.kv_put_v1('n', 'k', ` + huge + `)`, "QN413", "value"},
		"put of fractions": {`queen.kv_put_v1('n', 'k', ` + tiny + `)`, "QN413", "value"},
		"put, nested":      {`queen.kv_put_v1('n', 'k', jsonb_build_object('a', jsonb_build_array(` + huge + `)))`, "QN413", "value"},
		"conditional put":  {`queen.kv_put_if_v1('n', 'k', ` + huge + `, 0)`, "QN413", "value"},
		"value":            {apply("put", "value"), "QN413", "operations[0].value"},
		"op":               {apply("put", "op"), "QN400", "operations[0].op"},
		"key":              {apply("put", "key"), "QN400", "operations[0].key"},
		"expect":           {apply("put", "expect"), "QN400", "operations[0].expect"},
		"delta":            {apply("incr", "delta"), "QN400", "operations[0].delta"},
		"unused value":     {apply("delete", "value"), "", ""},
		"unknown member":   {apply("put", "other"), "QN400", "operations[0].other"},
		"queue option":     {`queen.configure_queue_v1('q', jsonb_build_object('leaseTime', ` + huge + `))`, "QN400", "leaseTime"},
		"push":             {`queen.push_jsonb_v1('q', ` + huge + `)`, "QN413", "payload"},
		"push of many":     {`queen.push_many_jsonb_v1('q', array_fill('1e131071'::jsonb, '{5000}'))`, "QN413", "payload"},
		"push of zeros":    {`queen.push_jsonb_v1('q', ('[' || repeat('0e-16383,', 19999) || '0]')::jsonb)`, "QN413", "payload"},
		"compressed put":   {`queen.kv_put_v1('n', 'k', one) FROM compressed`, "QN413", "value"},
		"compressed push":  {`queen.push_jsonb_v1('q', one) FROM compressed`, "QN413", "payload"},
		"compressed array": {`queen.push_many_jsonb_v1('q', many) FROM compressed`, "QN413", "payload"},
		"push as text":     {`queen.push_v1('q', ('[' || repeat('1e131071,', 4999) || '1e131071]')::json)`, "", ""},
		"long queue name":  {`queen.push_many_v1(` + long + `, array_fill('1'::json, '{3000}'), ` + ids + `)`, "QN400", "queue"},
		"error of an ack":  {`queen.ack_v1(m.partition_id, ` + ids + `, m.lease_id, NULL, 'failed', ` + long + `)` + lease, "", ""},
		"error of a nack":  {`queen.nack_v1(m.partition_id, ` + ids + `, m.lease_id, p_error => ` + long + `)` + lease, "", ""},
		"status of an ack": {`queen.ack_v1(m.partition_id, ` + ids + `, m.lease_id, NULL, ` + long + `)` + lease, "QN400", "p_statuses"},
		"end of a window": {`queen.put_stream_state_v1(s.id, p.id, 'k', '{"windowEnd": 1e999999}')
			FROM queen_streams.queries s, queen.log_partitions p`, "QN400", "windowEnd"},
	} {
		t.Run(name, func(t *testing.T) {
			conn := db.Conn(t)
			tx, err := conn.Begin(t.Context())
			require.NoError(t, err)
			tag, err := tx.Exec(t.Context(), "SELECT "+c.call)
			require.NoError(t, tx.Rollback(t.Context()))
			assert.Less(t, peakMiB(t, conn), 100)
			if c.code == "" {
				require.NoError(t, err)
				require.Positive(t, tag.RowsAffected())
				return
			}
			var refusal *pgconn.PgError
			require.ErrorAs(t, err, &refusal)
			require.Equal(t, []string{c.code, c.field}, []string{refusal.Code, refusal.Detail}, refusal.Message)
		})
	}
}

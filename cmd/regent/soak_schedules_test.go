package main

import (
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// TestSoakSchedules runs twenty every-second schedules while two servers, their pooler and PostgreSQL are killed in
// turn. With catchUp all, each second must fire exactly once, in order and not early. With the other policies a second
// may be skipped, but must not fire twice.
func TestSoakSchedules(t *testing.T) {
	dbtest.Long(t)
	s := newPairSoak(t, soakPlan{}, soakTime(t, 2), 2*time.Second)
	require.NoError(t, s.execOnce(`CREATE TABLE ledger AS
		SELECT s.name, s.catch_up, s.next[1] AS first
		FROM generate_series(1, 20) i, queen.set_schedule_v1('ticks', i::text, (ARRAY['* * * * * *', '@every 1s'])[i % 2 + 1],
			to_json(i), p_partition => i::text, p_catch_up => CASE i WHEN 1 THEN 'latest' WHEN 2 THEN 'none' ELSE 'all' END) s`))
	s.killAll(t.Context(), time.Now())
	t.Logf("kill -9: %v", s.kills)

	conn, err := pgx.Connect(t.Context(), s.dsn)
	require.NoError(t, err)
	defer conn.Close(t.Context())
	count := func(from string, args ...any) (n int) {
		require.NoError(t, conn.QueryRow(t.Context(), `SELECT count(*) FROM `+from, args...).Scan(&n))
		return n
	}
	end := time.Now()
	require.Eventually(t, func() bool {
		return count(`(SELECT next_at FROM queen.schedules UNION ALL SELECT deliver_at FROM queen.log_timers) t WHERE next_at <= $1`, end) == 0
	}, 2*time.Minute, 100*time.Millisecond)
	_, err = conn.Exec(t.Context(), `CREATE TABLE fired AS
		SELECT l.name, m."offset", m.transaction_id, m.created_at, (m.headers ->> 'regent-scheduled-at')::timestamptz AS due
		FROM ledger l, generate_series(0, 100000, 1000) o, queen.read_v2('ticks', l.name, o, 1000) m`)
	require.NoError(t, err)
	const expected = `(SELECT name, due FROM ledger, generate_series(first, $1, '1 s') due WHERE catch_up = 'all') e`
	require.Zero(t, count(expected+` LEFT JOIN fired f USING (name, due) WHERE f.name IS NULL`, end), "lost")
	for fault, from := range map[string]string{
		"fired twice":  `(SELECT FROM fired GROUP BY name, due HAVING count(*) > 1) twice`,
		"fired early":  `fired WHERE created_at < due`,
		"out of order": `(SELECT due < lag(due) OVER (PARTITION BY name ORDER BY "offset") AS back FROM fired) f WHERE back`,
		"inconsistent": `queen.verify_v1()`,
	} {
		require.Zero(t, count(from), fault)
	}
	require.Positive(t, count(expected, end))
	t.Logf("%d times were due with catchUp all, and each fired once; %d messages in all, %d of them over a second late",
		count(expected, end), count(`fired`), count(`fired WHERE created_at > due + interval '1 s'`))
}

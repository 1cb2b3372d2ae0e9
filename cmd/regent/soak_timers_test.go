package main

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/db/dbtest"
)

// timerLedger records, by message id, what the application was promised. SQL calls write it in their own transaction,
// so it is exact even if a commit gets no response.
const timerLedger = `CREATE TABLE ledger (id uuid PRIMARY KEY, key text UNIQUE, deliver_at timestamptz, cancelled boolean DEFAULT false)`

// scheduleAndCancel schedules $2 timers within the next three seconds, and cancels some of those that are about to fire.
const scheduleAndCancel = `WITH scheduled AS (
		INSERT INTO ledger
		SELECT s.message_id, s.timer_key, s.deliver_at
		FROM generate_series(1, $2) i, concat($1::text, '-', i) k,
			queen.schedule_v1('timers', to_json(k), clock_timestamp() + random() * interval '3 s', k, (i % 8)::text) s
	)
	UPDATE ledger SET cancelled = true WHERE key = ANY (ARRAY(
		SELECT c.timer_key
		FROM (SELECT timer_key FROM queen.log_timers WHERE timer_key LIKE 'sql%' ORDER BY fire_at LIMIT $2 / 10) t,
			queen.cancel_timer_v1('timers', t.timer_key) c
		WHERE c.status = 'cancelled'))`

// TestSoakTimers schedules timers over SQL and HTTP while two servers, their pooler and PostgreSQL are killed in turn.
// Each timer must fire exactly once, under its ids and not early, unless it was cancelled.
func TestSoakTimers(t *testing.T) {
	dbtest.Long(t) // REGENT_SOAK_RATE sets the timers a second
	s := newPairSoak(t, soakPlan{}, soakTime(t, 2), 2*time.Second)
	require.NoError(t, s.execOnce(timerLedger))
	perCall, urls := envNumber(t, "REGENT_SOAK_RATE", 1000)/10, []string{s.pair[0].URL, s.pair[1].URL}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var producers errgroup.Group
	producers.Go(func() error {
		for n := 0; client.Sleep(ctx, 100*time.Millisecond) == nil; n++ {
			_ = s.execOnce(scheduleAndCancel, "sql"+strconv.Itoa(n), perCall) // fails while PostgreSQL is down
		}
		return nil
	})
	var confirmed []client.TimerResult
	producers.Go(func() (err error) {
		confirmed, err = scheduleOverHTTP(ctx, urls)
		return err
	})
	s.killAll(ctx, time.Now())
	stop()
	require.NoError(t, producers.Wait())
	require.NotEmpty(t, confirmed)
	require.NoError(t, s.execOnce(`INSERT INTO ledger SELECT * FROM json_to_recordset($1)
		AS r ("messageId" uuid, "timerKey" text, "deliverAt" timestamptz)`, confirmed))
	t.Logf("kill -9: %v; %d timers confirmed over HTTP", s.kills, len(confirmed))
	auditTimers(t, s.dsn)
}

// execOnce runs a statement on a new connection.
func (s *pairSoak) execOnce(sql string, args ...any) error {
	conn, err := pgx.Connect(s.t.Context(), s.dsn)
	if err != nil {
		return err
	}
	defer conn.Close(s.t.Context())
	_, err = conn.Exec(s.t.Context(), sql, args...)
	return err
}

// scheduleOverHTTP schedules timers at each server in turn until ctx ends, and returns those that were confirmed.
func scheduleOverHTTP(ctx context.Context, urls []string) (confirmed []client.TimerResult, err error) {
	var clients []*client.HTTP
	for _, url := range urls {
		c, err := client.NewHTTP(url, "", client.Retrier{})
		if err != nil {
			return nil, err
		}
		defer c.Close()
		clients = append(clients, c)
	}
	for n := 0; client.Sleep(ctx, 10*time.Millisecond) == nil; n++ {
		key := fmt.Sprint("http", n)
		result, err := clients[n%len(clients)].ScheduleTimer(context.WithoutCancel(ctx), client.NewTimer{
			Queue: "timers", Key: key, Payload: json.RawMessage(strconv.Quote(key)), Delay: time.Duration(n*997%3000) * time.Millisecond,
		})
		if err == nil {
			confirmed = append(confirmed, result)
		}
	}
	return confirmed, nil
}

func auditTimers(t *testing.T, dsn string) {
	conn, err := pgx.Connect(t.Context(), dsn)
	require.NoError(t, err)
	defer conn.Close(t.Context())
	count := func(from string) (n int) {
		require.NoError(t, conn.QueryRow(t.Context(), `SELECT count(*) FROM `+from).Scan(&n))
		return n
	}
	require.Eventually(t, func() bool { return count(`queen.log_timers`) == 0 }, 2*time.Minute, 100*time.Millisecond)
	_, err = conn.Exec(t.Context(), `CREATE TABLE fired AS
		SELECT m.id, m.transaction_id, m.payload #>> '{}' AS key, m.created_at
		FROM queen.partition_head h, generate_series(0, h.head_offset, 1000) o, queen.read_v1('timers', h.name, o, 1000) m;
		ANALYZE fired, ledger`)
	require.NoError(t, err)
	for fault, from := range map[string]string{
		"lost":                  `ledger l LEFT JOIN fired f USING (key) WHERE NOT l.cancelled AND f.id IS NULL`,
		"fired twice":           `(SELECT FROM fired GROUP BY key HAVING count(*) > 1) twice`,
		"fired after a cancel":  `ledger l JOIN fired f USING (key) WHERE l.cancelled`,
		"fired early":           `ledger l JOIN fired f USING (key) WHERE f.created_at < l.deliver_at`,
		"fired with another id": `ledger l JOIN fired f USING (key) WHERE f.id <> l.id OR f.transaction_id <> l.id::text`,
		"never committed":       `fired f LEFT JOIN ledger l USING (key) WHERE l.id IS NULL AND key LIKE 'sql%'`,
		"inconsistent":          `queen.verify_v1()`,
	} {
		require.Zero(t, count(from), fault)
	}
	cancelled := count(`ledger WHERE cancelled`)
	require.Positive(t, cancelled)
	t.Logf("%d timers confirmed, %d cancelled, %d fired, of which %d had no response to their request",
		count(`ledger`), cancelled, count(`fired`), count(`fired LEFT JOIN ledger l USING (key) WHERE l.id IS NULL`))
}

package integration

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/migrate"
)

func TestTransactionCommitsKeysAndTimersAtomically(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	send := func(body string) (response wire.TransactionResponse) {
		t.Helper()
		r := ts.Post("/api/v1/transaction", body)
		require.Equal(t, 200, r.Status, "%s", r.Body)
		r.Decode(t, &response)
		return response
	}
	ts.Push(`{"items":[{"queue":"in","transactionId":"m","payload":1},{"queue":"out","transactionId":"used","payload":1}]}`)
	leased := ts.Pop("in", "subscriptionMode=all")
	require.True(t, send(`{"operations":null,"kv":[{"op":"put","ns":"n","key":"taken","value":{"by":1},"forever":true}]}`).Success)
	require.True(t, send(`{"timers":[`+timerOp("old", 60_000, "1", "")+`]}`).Success)
	request := func(pushID, ackID string, required bool) string {
		return fmt.Sprintf(`{"operations":[{"type":"push","queue":"out","transactionId":%q},
				{"type":"ack","transactionId":%q,"partitionId":%q,"leaseId":%q}],
			"timers":[%s,{"op":"cancel","queue":"q","timerKey":"old"},{"op":"cancel","queue":"q","timerKey":"none"}],
			"kv":[{"op":"incr","ns":"n","key":"count","delta":1,"forever":true},
				{"op":"putIfAbsent","ns":"n","key":"taken","value":2,"forever":true,"required":%t},
				{"op":"getMany","ns":"n","keys":["count","none"]}]}`,
			pushID, ackID, leased.PartitionID, leased.LeaseID, timerOp("new", 60_000, "1", ""), required)
	}
	stored := func() (text string) {
		require.NoError(t, ts.DB.Pool.QueryRow(t.Context(), `SELECT format('keys %s, timers %s, messages %s, cursor %s',
			(SELECT string_agg(key, ' ' ORDER BY key) FROM queen.kv), (SELECT string_agg(timer_key, ' ') FROM queen.log_timers),
			(SELECT sum(frames) FROM queen.log_segments), (SELECT committed FROM queen.log_consumers))`).Scan(&text))
		return text
	}

	require.Equal(t, "duplicate", send(request("used", "m", false)).Reason)
	require.Equal(t, "ack_rejected", send(request("fresh", "unknown", false)).Reason)
	lost := send(request("used", "m", true))
	require.Equal(t, []any{"kv_precondition", 3, "exists", map[string]any{"by": 1.0}}, []any{lost.Reason, *lost.FailedIndex, lost.KVReason, lost.Value})
	require.Equal(t, "keys taken, timers old, messages 2, cursor -1", stored())

	var results []string
	for _, r := range send(request("fresh", "m", false)).Results[2:] {
		results = append(results, fmt.Sprint(r.Index, *r.OpIndex, " ", r.Type, " ", r.Op+r.Status, " ", r.Reason))
	}
	require.Equal(t, []string{"2 0 kv incr ", "3 1 kv putIfAbsent exists", "4 2 kv getMany ",
		"5 0 timer scheduled ", "6 1 timer cancelled ", "7 2 timer absent "}, results)
	require.Equal(t, "keys count taken, timers new, messages 3, cursor 0", stored())

	for kv, status := range map[string]int{
		`{"op":"getPrefix","ns":"n","prefix":"c"}`:                                                     400,
		`{"op":"put","ns":"n","key":"k","value":1}`:                                                    400,
		`{"op":"put","ns":"n","key":"k","value":"\u0000","forever":true}`:                              400,
		strings.Repeat(`,{"op":"get","ns":"n","key":"k"}`, 65)[1:]:                                     400,
		`{"op":"put","ns":"n","key":"k","forever":true,"value":"` + strings.Repeat("x", 70_000) + `"}`: 413,
	} {
		r := ts.Post("/api/v1/transaction", `{"operations":[{"type":"push","queue":"out"}],"kv":[`+kv+`]}`)
		require.Equal(t, status, r.Status, "%s", r.Body)
	}
	require.Equal(t, "keys count taken, timers new, messages 3, cursor 0", stored())
}

// Concurrent transactions that require the same key to be absent commit once, in whatever order they name their timers.
func TestRequiredKeyCommitsATransactionOnce(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	timers := []string{timerOp("a", 60_000, "1", ""), timerOp("b", 60_000, "1", "")}
	var callers errgroup.Group
	for caller := range 4 {
		callers.Go(func() error {
			for n := range 10 {
				body := fmt.Sprintf(`{"operations":[{"type":"push","queue":"q"}],"timers":[%s,%s],
					"kv":[{"op":"putIfAbsent","ns":"n","key":"%d","value":1,"forever":true,"required":true}]}`,
					timers[caller%2], timers[1-caller%2], (n+caller)%10)
				for r := (apitest.Response{Status: 503}); r.Status == 503; {
					var err error
					if r, err = ts.Try(t.Context(), "POST", "/api/v1/transaction", body); err != nil {
						return err
					}
				}
			}
			return nil
		})
	}
	require.NoError(t, callers.Wait())
	require.Equal(t, 10, ts.QueryInt(`SELECT sum(frames) FROM queen.log_segments`))
}

//test:slow
func TestKeysAndTimersWorkInALatin1Database(t *testing.T) {
	t.Parallel()
	admin := dbtest.NewEmpty(t)
	name := admin.Name + "_latin"
	_, err := admin.Pool.Exec(t.Context(), "CREATE DATABASE "+name+" ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0")
	require.NoError(t, err)
	t.Cleanup(func() { _, _ = admin.Pool.Exec(context.Background(), "DROP DATABASE "+name+" WITH (FORCE)") })
	dsn := strings.Replace(admin.DSN, admin.Name, name, 1)
	require.NoError(t, migrate.Up(t.Context(), dsn+"&client_encoding=UTF8", apitest.Log()))
	conns, err := pgxpool.New(t.Context(), dsn)
	require.NoError(t, err)
	t.Cleanup(conns.Close)
	ts := apitest.NewServerOn(t, &dbtest.Database{DSN: dsn, Pool: conns})
	ts.Exec(`SELECT queen.kv_put_v1('n', 'k', to_jsonb(chr(233))), queen.schedule_v1('q', '1', now(), 'k', 'p', chr(233))`)
	require.Contains(t, string(ts.Post("/api/v1/transaction", `{"kv":[{"op":"get","ns":"n","key":"k"}]}`).Body), `"value":"é"`)
	require.Contains(t, string(ts.Send("DELETE", "/api/v1/timers/q/k", "").Body), `"txn":"é"`)
}

package api

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

const (
	scheduleURL   = "/api/v1/schedules/q/s"
	makeAllDue    = `UPDATE queen.schedules SET next_at = '2020-01-01Z', fire_at = '2020-01-01Z'`
	yearlyPayload = `{"cron":"@yearly","payload":%s}`
)

func (ts *testServer) schedule(method, target, body string) (s wire.PeriodicSchedule) {
	ts.t.Helper()
	r := ts.send(method, target, body)
	require.Equal(ts.t, 200, r.Status, "%s", r.Body)
	r.into(ts.t, &s)
	return s
}

func TestScheduleKeepsItsPayloadAndProducer(t *testing.T) {
	t.Parallel()
	open := newTestServer(t, func(c *Config) { c.APIKeys = true })
	ts, app := open.bearer(open.key("admin", "admin", "")), open.bearer(open.key("app", "write-only", ""))
	const exact, target = `{"b": 1.50, "a":"\u0000<", "b":1e400}`, "/api/v1/schedules/q/a%2F%C3%BC"
	created := app.schedule("PUT", target, `{"cron":"@yearly","timezone":"Asia/Tokyo","headers":{"h":"v"},"payload":`+exact+`}`)
	require.Equal(t, []any{"created", "a/ü", exact, 5}, []any{created.Status, created.Name, string(created.Payload), len(created.Next)})
	require.Equal(t, "unchanged", ts.schedule("PUT", target, string(ts.get(target).Body)).Status, "a response is a valid request")
	require.Equal(t, 403, app.post(target+"/fire", "").Status)

	var firing wire.ScheduleFiring
	ts.post(target+"/fire", "").into(t, &firing)
	ts.fireTimers()
	popped := string(ts.get("/api/v1/pop/queue/q?subscriptionMode=all").Body)
	for _, part := range []string{`"data":` + exact, `"producerSub":"key:app"`, firing.MessageID, `"` + firing.TransactionID + `"`, `"regent-schedule"`, `"h"`} {
		require.Contains(t, popped, part)
	}
	require.True(t, ts.schedule("POST", target+"/pause", "").Paused)
	require.Contains(t, string(ts.get("/metrics/prometheus").Body), `queen_schedules{state="paused"} 1`)
	require.Equal(t, created.Next, ts.schedule("POST", target+"/resume", "").Next)
	for _, want := range []bool{true, false} {
		require.JSONEq(t, fmt.Sprintf(`{"deleted":%t}`, want), string(ts.send("DELETE", target, "").Body))
	}
	for _, r := range []reply{ts.get(target), ts.post(target+"/pause", ""), ts.post(target+"/resume", ""), ts.post(target+"/fire", "")} {
		require.Equal(t, 404, r.Status)
	}
}

func TestInvalidScheduleNamesTheField(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	const valid = `{"cron":"@daily","payload":1,`
	for body, field := range map[string]string{
		`{"payload":1}`: "cron", `{"cron":5,"payload":1}`: "cron", `{"cron":"0 0 30 2 *","payload":1}`: "cron",
		`{"cron":"\u0000","payload":1}`: "cron", `{"cron":"@daily"}`: "payload", valid + `"payload":2}`: "payload",
		valid + `"timezone":"CEST"}`: "timezone", valid + `"timezone":""}`: "timezone", valid + `"tz":"Asia/Tokyo"}`: "tz",
		valid + `"partition":""}`: "partition", valid + `"catchUp":"some"}`: "catchUp", valid + `"paused":"yes"}`: "paused",
		valid + `"headers":[]}`: "headers", valid + `"headers":{"a":1}}`: "headers", valid + `"headers":{"a":"\u0000"}}`: "headers",
	} {
		r := ts.send("PUT", scheduleURL, body)
		require.Equal(t, []any{400, field}, []any{r.Status, r.failure(t).Invalid}, "%s: %s", body, r.Body)
	}
	require.Equal(t, "name", ts.send("PUT", "/api/v1/schedules/q/a%0Ab", fmt.Sprintf(yearlyPayload, "1")).failure(t).Invalid)
	require.Equal(t, 413, ts.send("PUT", scheduleURL, fmt.Sprintf(yearlyPayload, `"`+strings.Repeat("x", 1<<20)+`"`)).Status)
	require.Equal(t, "after", ts.get("/api/v1/schedules?after=abc").failure(t).Invalid)
	require.Equal(t, "cron", ts.get("/api/v1/cron-times?cron=often").failure(t).Invalid)
	require.Zero(t, ts.count(`SELECT count(*) FROM queen.schedules`))
}

func TestSchedulesArePaged(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	ts.sql(`SELECT queen.set_schedule_v1(q, n, '@daily', '1') FROM unnest('{b,a}'::text[]) q, unnest('{x,Y}'::text[]) n`)
	for query, want := range map[string]string{"limit=3": "aY ax bY | bx |", "limit=2": "aY ax | bY bx |", "limit=1&queue=b": "bY | bx |", "queue=c": "|"} {
		var got []string
		for after, more := "", true; more; more = after != "" {
			var page wire.SchedulePage
			ts.get("/api/v1/schedules?"+query+"&after="+after).into(t, &page)
			for _, s := range page.Schedules {
				got = append(got, s.Queue+s.Name+string(s.Payload))
			}
			got, after = append(got, "|"), page.Next
		}
		require.Equal(t, want, strings.Join(got, " "), query)
	}
}

func TestSchedulesOfAnEncryptedQueue(t *testing.T) {
	t.Parallel()
	oldKey, secret := strings.Repeat("ab", 32), fmt.Sprintf(yearlyPayload, `"secret 1"`)
	ts := newTestServer(t, func(c *Config) { c.EncryptionKey = oldKey })
	ts.schedule("PUT", scheduleURL, secret)
	ts.sql(`SELECT queen.configure_queue_v1('q', '{"encryptionEnabled":true}')`)
	const warnings = `SELECT count(*) FROM queen.doctor_v1() WHERE check_name = 'schedules'`
	require.Equal(t, 1, ts.count(warnings))
	require.Equal(t, 503, newTestServerOn(t, ts.db).send("PUT", scheduleURL, secret).Status, "a server without a key")
	_, err := ts.db.Pool.Exec(t.Context(), `SELECT queen.set_schedule_v1('q', 's', '@daily', '1')`)
	require.ErrorContains(t, err, "QN409")

	rotated := newTestServerOn(t, ts.db, func(c *Config) { c.EncryptionKey, c.EncryptionKeys = strings.Repeat("cd", 32), "old:"+oldKey })
	for _, server := range []*testServer{ts, rotated} {
		for _, want := range []string{"updated", "unchanged"} {
			s := server.schedule("PUT", scheduleURL, secret)
			require.Equal(t, []any{want, true, `"secret 1"`}, []any{s.Status, s.Encrypted, string(s.Payload)})
		}
	}
	require.Zero(t, ts.count(warnings))
	ts.sql(makeAllDue)
	ts.fireTimers()
	require.Zero(t, ts.count(`SELECT count(*) FROM queen.schedules s, queen.log_segments g WHERE concat(s, g) LIKE '%secret %'`))
	require.Equal(t, "secret 1", rotated.pop("q", "subscriptionMode=all").Messages[0].Data)
}

func TestScheduleCountsAsATimerInTheQuota(t *testing.T) {
	t.Parallel()
	ts, body := newTestServer(t), fmt.Sprintf(yearlyPayload, "1")
	ts.sql(`SELECT queen.set_schedule_v1('q', 'sql', '@yearly', '1')`)
	ts.setQuota("p_max_timers => 2")
	ts.schedule("PUT", scheduleURL, body)
	require.Equal(t, "timers_quota_exceeded", ts.send("PUT", scheduleURL+"2", body).failure(t).Code)
	require.Equal(t, "unchanged", ts.schedule("PUT", scheduleURL, body).Status, "a worker can still start")
	ts.post(kvSwitches, `{"timersSchedule":false}`)
	require.Equal(t, "timers_disabled", ts.send("PUT", scheduleURL, body).failure(t).Code)
	require.True(t, ts.schedule("POST", scheduleURL+"/pause", "").Paused)
}

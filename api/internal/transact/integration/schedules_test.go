package integration

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func sendSchedule(ts *apitest.Server, method, target, body string) (s wire.PeriodicSchedule) {
	ts.T.Helper()
	r := ts.Send(method, target, body)
	require.Equal(ts.T, 200, r.Status, "%s", r.Body)
	r.Decode(ts.T, &s)
	return s
}

func TestScheduleKeepsItsPayloadAndProducer(t *testing.T) {
	t.Parallel()
	open := apitest.NewServer(t, func(c *api.Config) { c.APIKeys = true })
	ts, app := open.WithToken(open.CreateAPIKey("admin", "admin", "")), open.WithToken(open.CreateAPIKey("app", "write-only", ""))
	const exact, target = `{"b": 1.50, "a":"\u0000<", "b":1e400}`, "/api/v1/schedules/q/a%2F%C3%BC"
	created := sendSchedule(app, "PUT", target, `{"cron":"@yearly","timezone":"Asia/Tokyo","headers":{"h":"v"},"payload":`+exact+`}`)
	require.Equal(t, []any{"created", "a/ü", exact, 5}, []any{created.Status, created.Name, string(created.Payload), len(created.Next)})
	require.Equal(t, "unchanged", sendSchedule(ts, "PUT", target, string(ts.Get(target).Body)).Status, "a response is a valid request")
	require.Equal(t, 403, app.Post(target+"/fire", "").Status)

	var firing wire.ScheduleFiring
	ts.Post(target+"/fire", "").Decode(t, &firing)
	ts.FireTimers()
	popped := string(ts.Get("/api/v1/pop/queue/q?subscriptionMode=all").Body)
	for _, part := range []string{`"data":` + exact, `"producerSub":"key:app"`, firing.MessageID, `"` + firing.TransactionID + `"`, `"regent-schedule"`, `"h"`} {
		require.Contains(t, popped, part)
	}
	require.True(t, sendSchedule(ts, "POST", target+"/pause", "").Paused)
	require.Contains(t, string(ts.Get("/metrics/prometheus").Body), `queen_schedules{state="paused"} 1`)
	require.Equal(t, created.Next, sendSchedule(ts, "POST", target+"/resume", "").Next)
	for _, want := range []bool{true, false} {
		require.JSONEq(t, fmt.Sprintf(`{"deleted":%t}`, want), string(ts.Send("DELETE", target, "").Body))
	}
	for _, r := range []apitest.Response{ts.Get(target), ts.Post(target+"/pause", ""), ts.Post(target+"/resume", ""), ts.Post(target+"/fire", "")} {
		require.Equal(t, 404, r.Status)
	}
}

const (
	scheduleURL   = "/api/v1/schedules/q/s"
	makeAllDue    = `UPDATE queen.schedules SET next_at = '2020-01-01Z', fire_at = '2020-01-01Z'`
	yearlyPayload = `{"cron":"@yearly","payload":%s}`
)

func TestInvalidScheduleNamesTheField(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	const valid = `{"cron":"@daily","payload":1,`
	for body, field := range map[string]string{
		`{"payload":1}`: "cron", `{"cron":5,"payload":1}`: "cron", `{"cron":"0 0 30 2 *","payload":1}`: "cron",
		`{"cron":"\u0000","payload":1}`: "cron", `{"cron":"@daily"}`: "payload", valid + `"payload":2}`: "payload",
		valid + `"timezone":"CEST"}`: "timezone", valid + `"timezone":""}`: "timezone", valid + `"tz":"Asia/Tokyo"}`: "tz",
		valid + `"partition":""}`: "partition", valid + `"catchUp":"some"}`: "catchUp", valid + `"paused":"yes"}`: "paused",
		valid + `"messageKey":""}`: "messageKey", valid + `"messageKey":"a\n"}`: "messageKey",
		valid + `"headers":[]}`: "headers", valid + `"headers":{"a":1}}`: "headers", valid + `"headers":{"a":"\u0000"}}`: "headers",
	} {
		r := ts.Send("PUT", scheduleURL, body)
		require.Equal(t, []any{400, field}, []any{r.Status, r.Failure(t).Invalid}, "%s: %s", body, r.Body)
	}
	require.Equal(t, "name", ts.Send("PUT", "/api/v1/schedules/q/a%0Ab", fmt.Sprintf(yearlyPayload, "1")).Failure(t).Invalid)
	require.Equal(t, 413, ts.Send("PUT", scheduleURL, fmt.Sprintf(yearlyPayload, `"`+strings.Repeat("x", 1<<20)+`"`)).Status)
	require.Equal(t, "after", ts.Get("/api/v1/schedules?after=abc").Failure(t).Invalid)
	require.Equal(t, "cron", ts.Get("/api/v1/cron-times?cron=often").Failure(t).Invalid)
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.schedules`))
}

func TestSchedulesArePaged(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Exec(`SELECT queen.set_schedule_v1(q, n, '@daily', '1') FROM unnest('{b,a}'::text[]) q, unnest('{x,Y}'::text[]) n`)
	for query, want := range map[string]string{"limit=3": "aY ax bY | bx |", "limit=2": "aY ax | bY bx |", "limit=1&queue=b": "bY | bx |", "queue=c": "|"} {
		var got []string
		for after, more := "", true; more; more = after != "" {
			var page wire.SchedulePage
			ts.Get("/api/v1/schedules?"+query+"&after="+after).Decode(t, &page)
			for _, s := range page.Schedules {
				got = append(got, s.Queue+s.Name+string(s.Payload))
			}
			got, after = append(got, "|"), page.Next
		}
		require.Equal(t, want, strings.Join(got, " "), query)
	}
}

func TestSchedulesOfAnEncryptedQueueAreEncrypted(t *testing.T) {
	t.Parallel()
	oldKey, secret := strings.Repeat("ab", 32), fmt.Sprintf(yearlyPayload, `"secret 1"`)
	ts := apitest.NewServer(t, func(c *api.Config) { c.EncryptionKey = oldKey })
	sendSchedule(ts, "PUT", scheduleURL, secret)
	ts.Configure(`{"queue":"q"}`)
	require.Equal(t, 400, ts.Post("/api/v1/configure", `{"queue":"q","options":{"encryptionEnabled":true}}`).Status)
	ts.Exec(`UPDATE queen.queues SET encryption_enabled = true WHERE name = 'q'`) // as if it had committed during the change
	const warnings = `SELECT count(*) FROM queen.doctor_v1() WHERE check_name = 'schedules'`
	require.Equal(t, 1, ts.QueryInt(warnings))
	require.Equal(t, 503, apitest.NewServerOn(t, ts.DB).Send("PUT", scheduleURL, secret).Status, "a server without a key")
	_, err := ts.DB.Pool.Exec(t.Context(), `SELECT queen.set_schedule_v1('q', 's', '@daily', '1')`)
	require.ErrorContains(t, err, "QN409")

	rotated := apitest.NewServerOn(t, ts.DB, func(c *api.Config) { c.EncryptionKey, c.EncryptionKeys = strings.Repeat("cd", 32), "old:"+oldKey })
	for _, server := range []*apitest.Server{ts, rotated} {
		for _, want := range []string{"updated", "unchanged"} {
			s := sendSchedule(server, "PUT", scheduleURL, secret)
			require.Equal(t, []any{want, true, `"secret 1"`}, []any{s.Status, s.Encrypted, string(s.Payload)})
		}
	}
	require.Zero(t, ts.QueryInt(warnings))
	ts.Exec(makeAllDue)
	ts.FireTimers()
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.schedules s, queen.log_segments g WHERE concat(s, g) LIKE '%secret %'`))
	require.Equal(t, "secret 1", rotated.Pop("q", "subscriptionMode=all").Messages[0].Data)
}

func TestScheduleCountsAsATimerInTheQuota(t *testing.T) {
	t.Parallel()
	ts, body := apitest.NewServer(t), fmt.Sprintf(yearlyPayload, "1")
	ts.Exec(`SELECT queen.set_schedule_v1('q', 'sql', '@yearly', '1')`)
	ts.SetQuota("p_max_timers => 2")
	sendSchedule(ts, "PUT", scheduleURL, body)
	require.Equal(t, "timers_quota_exceeded", ts.Send("PUT", scheduleURL+"2", body).Failure(t).Code)
	require.Equal(t, "unchanged", sendSchedule(ts, "PUT", scheduleURL, body).Status, "a worker can still start")
	ts.Do("POST", apitest.KVSwitches, `{"timersSchedule":false}`)
	require.Equal(t, "timers_disabled", ts.Send("PUT", scheduleURL, body).Failure(t).Code)
	require.True(t, sendSchedule(ts, "POST", scheduleURL+"/pause", "").Paused)
}

package compat

import (
	"encoding/base64"
	"fmt"

	"github.com/stretchr/testify/require"
)

// scheduleTimers leaves three encrypted timers: one has fired, and two are due but wait because firing is switched off.
func (in *installation) scheduleTimers() {
	schedule := func(key string) {
		in.request("POST", "/timers", fmt.Sprintf(`{"operations":[{"op":"schedule","queue":"secrets","timerKey":%q,"delayMs":0,"payload":%q}]}`,
			key, base64.StdEncoding.EncodeToString([]byte(`"`+key+`"`))))
	}
	in.request("POST", "/configure", `{"queue":"secrets","options":{"encryptionEnabled":true}}`)
	schedule("fired")
	in.awaitRow("the timer to fire", `SELECT WHERE queen.count_timers_v1('secrets') = 0`)
	in.request("POST", "/system/kv-timers", `{"timersFire":false}`)
	schedule("due first")
	schedule("and then")
	in.exec(`CREATE TEMP TABLE due AS SELECT message_id, deliver_at FROM queen.list_timers_v1('secrets') WHERE encrypted`)
}

func (in *installation) fireTimers() {
	promised := in.query(`SELECT message_id::text FROM due ORDER BY deliver_at`)
	require.Len(in.t, promised, 2)
	require.Contains(in.t, in.request("GET", "/system/kv-timers", ""), `"timersFireEnabled":false`)
	in.request("POST", "/system/kv-timers", `{"timersFire":true}`)
	in.awaitRow("the timers to fire", `SELECT WHERE queen.count_timers_v1('secrets') = 0`)
	require.Equal(in.t, promised, in.query(`SELECT id::text FROM queen.read_v1('secrets', p_from_offset => 1)`))
	require.Equal(in.t, []string{`"fired"`, `"due first"`, `"and then"`}, in.pop("secrets"))
}

// setEncryptedSchedule sets a schedule whose payload only a server can read, and fires it. That leaves a due timer with
// headers, because scheduleTimers has switched firing off.
func (in *installation) setEncryptedSchedule() {
	in.request("POST", "/configure", `{"queue":"sealed-reports","options":{"encryptionEnabled":true}}`)
	in.request("PUT", "/schedules/sealed-reports/secret", `{"cron":"@daily","paused":true,"payload":{"n": 1.50},"headers":{"a":"b"}}`)
	in.request("POST", "/schedules/sealed-reports/secret/fire", "")
	require.Len(in.t, in.query(`SELECT timer_key FROM queen.list_timers_v1('sealed-reports') WHERE encrypted`), 1)
}

func (in *installation) fireEncryptedSchedule() {
	require.Contains(in.t, in.request("GET", "/schedules/sealed-reports/secret", ""), `"payload":{"n": 1.50}`)
	in.request("POST", "/schedules/sealed-reports/secret/fire", "")
	in.awaitRow("the schedule to fire", `SELECT WHERE queen.count_timers_v1('sealed-reports') = 0`)
	fired := in.pop("sealed-reports")
	require.Len(in.t, fired, 2)
	for _, message := range fired {
		require.Regexp(in.t, `^{"n": 1.50} {"a":"b","regent-schedule":"secret","regent-scheduled-at":"[^"]+"}$`, message)
	}
}

// requireEveryTick checks that the schedule tick of before.sql has fired once for each second up to now.
func (in *installation) requireEveryTick() {
	const fired = `FROM queen.read_v2('ticks', p_from_offset => 0, p_max_rows => 1000)`
	now := in.query(`SELECT clock_timestamp()::text`)[0]
	in.awaitRow("the next tick", `SELECT `+fired+` WHERE (headers ->> 'regent-scheduled-at')::timestamptz > $1::text::timestamptz`, now)
	got := in.query(`SELECT format('%s %s %s', transaction_id, payload, headers) ` + fired + ` ORDER BY "offset"`)
	require.Equal(in.t, in.query(`SELECT format('tick@%s 1.50 %s', at,
			jsonb_build_object('of', 'tick', 'regent-schedule', 'tick', 'regent-scheduled-at', at))
		FROM ticks, generate_series(0, $1 - 1) i,
			to_char((first_at + i * interval '1 second') AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"') at
		ORDER BY i`, len(got)), got)
}

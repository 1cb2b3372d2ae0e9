package console_test

import (
	"net/http"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestScheduleFromCreationToDeletion(t *testing.T) {
	s := newSite(t)
	const scope = "?queue=reports&name=new-year"
	require.Contains(t, s.get("create-schedule"+scope+"&cron=@daily").text(), "No task or queue has the name reports.")
	require.Equal(t, http.StatusNotFound, s.send(http.MethodPost, "create-schedule"+scope+"&cron=@daily", "payload=1").Code)
	s.push(object{"queue": "reports", "payload": 0})
	require.Contains(t, s.get("create-schedule"+scope+"&cron=0+0+30+2+*").text(), "never fires")
	form := s.get("create-schedule" + scope + "&cron=@yearly&timezone=Asia/Tokyo")
	other := s.get("create-schedule" + scope + "&cron=@yearly&timezone=Asia/Tokyo")
	require.Regexp(t, `In Asia/Tokyo Due \w+ \d+-01-01 00:00:00 .*-12-31 15:00:00 UTC`, form.text())
	require.Contains(t, s.follow(form, "Change the times").Body.String(), `value="Asia/Tokyo"`)
	require.Contains(t, s.submit(form, "payload", "text").text(), "not valid JSON")
	s.ok(s.submit(form, "payload", `{"n":  1.50}`, "headers", `{"team": "sales"}`, "messageKey", "report"))
	require.Contains(t, s.text("schedule"+scope), "Header Value regent-message-key report team sales")
	require.Equal(t, http.StatusBadRequest, s.send(http.MethodPost, "pause-schedule"+scope+"&paused=no", "").Code)
	require.Equal(t, http.StatusConflict, s.submit(other, "payload", "2").Code)
	require.Equal(t, `{"n":  1.50}`, s.get("schedule-payload"+scope).Body.String())
	require.Contains(t, s.text("schedule"+scope), "-12-31 15:00:00 UTC")

	s.ok(s.submit(s.follow(s.get("schedules"), "Pause")))
	require.Contains(t, s.text("schedules?queue=reports"), "Paused")
	s.ok(s.submit(s.get("fire-schedule" + scope)))
	timer := regexp.MustCompile(`regent-schedule/new-year/\d+`).FindString(s.text("timers?queue=reports"))
	require.Contains(t, s.text("timer?queue=reports&key="+timer), "Message key report")
	s.ok(s.submit(s.follow(s.get("schedules"), "Resume")))
	require.Contains(t, s.text("schedules"), "Active")
	s.ok(s.submit(s.get("delete-schedule"+scope), "confirm", "new-year"))
	require.Contains(t, s.text("schedules"), "No schedules")

	require.Contains(t, s.get("create-schedule"+scope+"&cron=0+0+*/2+*+1-5").text(), "crontab", "an ambiguous expression is refused")
	s.ok(s.submit(s.get("create-schedule"+scope+"&cron=0+0+1-31/2+*+1-5"), "payload", "1"))
	s.sql(`UPDATE queen.schedules SET cron = '0 0 */2 * 1-5'`) // as an earlier release has stored it
	require.Contains(t, s.text("schedule"+scope), "crontab")
}

func TestScheduleOfATaskHasItsNameAndLeadsToItsJob(t *testing.T) {
	s := newSite(t)
	s.defineTask("report")
	s.sql(`SELECT queen.set_schedule_v1('report', 'cron', '@yearly', '"yearly"')`)
	require.NotContains(t, s.text("schedules"), "cron")
	dialog := s.follow(s.follow(s.get("schedules"), "report"), "Fire now")
	require.Contains(t, dialog.text(), "Fire schedule report")
	fired := s.submit(dialog)
	require.Regexp(t, `Scheduled .*"yearly"`, s.after(fired).text())
	s.sql(`CALL queen.run_maintenance_v1()`)
	require.Regexp(t, `Pending .*"yearly"`, s.after(fired).text())
}

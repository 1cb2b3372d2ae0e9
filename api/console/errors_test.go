package console_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestWrongInputIsExplainedInTheWordsOfThePage(t *testing.T) {
	s := newSite(t).with("HX-Request", "true")
	s.defineTask("mail")
	s.push(object{"queue": "orders", "payload": 1})
	for target, want := range map[string]string{
		"jobs?panel=list&match=user+7":                                "The filter “Payload has field” must be a field and its value",
		"cancel-jobs?task=mail&match=user+7":                          "The filter “Payload has field” must be a field and its value",
		"messages?panel=messages&match=user+7":                        "The filter “Payload has field” must be a field and its value",
		"jobs?panel=list&from=yesterday":                              "The filter “Since” must be a time",
		"dead-letters?panel=list&to=yesterday":                        "The filter “Failed before” must be a time",
		"messages?panel=messages&offset=1":                            "The filter “Start at offset” requires a queue and a partition.",
		"messages?panel=messages&offset=x":                            "The filter “Start at offset” must be a whole number.",
		"messages?panel=messages&messageId=7":                         "Message id must be a UUID.",
		"dead-letters?panel=list&after=x+y":                           "The link to this page of the list is damaged.",
		"job?panel=error&reference=x":                                 "The address is damaged. This is not the reference of a job.",
		"configure?queue=orders&set.retryLimit=99999999999":           "retryLimit is out of range.",
		"create-schedule?queue=mail&name=n&cron=x":                    "Expression ",
		"create-schedule?queue=mail&name=n&cron=@daily&timezone=Mars": "Time zone ",
	} {
		require.Contains(t, s.get(target).text(), want, target)
	}
	enqueue := s.get("enqueue?queue=mail")
	for _, c := range [][3]string{
		{"payload", " ", "Payload is empty."}, {"payload", "{\n\"a\": b}", "Payload is not valid JSON in line 2."},
		{"delay", "soon", "Delay must be a duration"}, {"delay", "9999d", "Delay must be at most 90d."}, {"payload", `"\ud800"`, "Payload has half"}, {"transactionId", "a\tb", "Id holds a control character."},
		{"partition", strings.Repeat("k", 300), "Key must"},
	} {
		require.Contains(t, s.submit(enqueue, "payload", "1", c[0], c[1]).text(), c[2])
	}

	require.Equal(t, "Concurrency must be at most 1000000.", s.submit(s.get("limit-group?queue=mail&group=__QUEUE_MODE__"), "concurrency", "2000000").text())

	s.ok(s.submit(s.get("pause?traffic=pushes&paused=true")))
	require.Contains(t, s.submit(enqueue, "payload", "1").text(), "Pushes are paused")
	require.Contains(t, s.submit(s.get("push?queue=orders"), "payload", "1").text(), "Pushes are paused")

	require.Contains(t, s.server(requireKeys).send(http.MethodPost, "login", "token=").text(), "Enter an API key or a token.")
	require.Contains(t, s.server(requireKeys).send(http.MethodPost, "login", "token=secret").text(), "neither an API key nor a token")
}

func TestEmptyFilterGetsOnlyTheHintsThatFitTheTask(t *testing.T) {
	s := newSite(t)
	for queue, payload := range map[string]any{"object": object{"user": 7}, "single": 7, "django": object{"task": "shop.mail", "kwargs": object{"user": 7}}} {
		s.defineTask(queue)
		s.enqueue(queue, object{"payload": payload})
		text := s.text("jobs?panel=list&queue=" + queue + "&match=" + url.QueryEscape(`"user": 8`))
		require.Equal(t, queue == "django", strings.Contains(text, "kwargs"), text)
		require.Equal(t, queue == "single", strings.Contains(text, "single argument"), text)
	}
}

func TestFiltersTakeWordsAndPaths(t *testing.T) {
	s := newSite(t)
	s.defineTask("mail")
	s.enqueue("mail", object{"payload": object{"kind": "newsletter", "user": object{"id": 7}}}, object{"payload": object{"kind": "a, b", "user": object{"id": 8}}})
	for filter, want := range map[string]int{"kind=newsletter": 1, "user.id=7": 1, "user.id: 7": 1, `"kind": "newsletter"`: 1, `kind="newsletter"`: 1,
		"kind=a, b": 1, "kind = newsletter, user.id=7": 1, "kind=newsletter, user.id=8": 0, `user.id="7"`: 0, `user={"id": 8}`: 1} {
		require.Equal(t, want, s.ok(s.get("cancel-jobs?queue=mail&match="+url.QueryEscape(filter))).shown("Cancel # job"), filter)
	}
	for _, filter := range []string{"user.id", "kind=", `kind="news`, "kind=a, kind=b", "user.id==7"} {
		require.Contains(t, s.get("cancel-jobs?queue=mail&match="+url.QueryEscape(filter)).text(), "such as user.id=7", filter)
	}
	for text, want := range map[string]time.Duration{"5 minutes ago": 5 * time.Minute, "An hour ago": time.Hour, "1h 30m ago": 90 * time.Minute,
		"2 weeks ago": 14 * 24 * time.Hour, "90s ago": 90 * time.Second} {
		earliest := time.Now().Add(-want - time.Second)
		target, err := url.Parse(attribute(s.get("cancel-jobs?queue=mail&from=" + url.QueryEscape(text)).elements("hx-post")[0], "hx-post"))
		require.NoError(t, err)
		from, err := time.Parse(time.RFC3339, target.Query().Get("from"))
		require.NoError(t, err)
		require.WithinRange(t, from, earliest, time.Now().Add(-want), text)
	}
	for _, text := range []string{"5 months ago", "5 ago", "5ms ago", "ago"} {
		require.Contains(t, s.get("cancel-jobs?queue=mail&from="+url.QueryEscape(text)).text(), "must be a time", text)
	}
}

func TestActionsOnATaskUseItsWords(t *testing.T) {
	s := newSite(t)
	parent, _ := s.start("orders")
	parent.spawn("pack", 1, "", "dlq")
	parent.journal("await", object{"kind": "child_wait", "name": "pack"})
	parent.ack(object{"status": "completed"})
	s.enqueue("pack", object{"payload": 1, "partition": "anna"})
	s.lease("pack").ack(object{"status": "dlq"})
	s.sql(`SELECT queen.set_schedule_v1('pack', 'daily', '@daily', '1')`)
	s.call("stats/refresh", object{})

	for _, action := range []string{"redrive", "purge"} {
		require.Contains(t, s.text(action+"?queue=pack&partition=anna"), "Task pack Key anna")
	}
	letters := s.text("dead-letters?queue=pack&partition=anna")
	require.Contains(t, letters, "Id Error Task Key")
	require.NotContains(t, letters, "Partition")
	result := s.complete(s.get("redrive-jobs?queue=pack")).text()
	require.Contains(t, result, "Some jobs were left out: its parent has continued without it; to run it anyway, choose “Redrive them too”")
	for _, target := range []string{"replay?id=" + s.deadLetterID(), "pause-queue?queue=pack&paused=true", "fire-schedule?queue=pack&name=daily",
		"cancel-jobs?queue=pack&partition=anna", "delete-queue?queue=pack"} {
		dialog := s.get(target)
		shown, _, _ := strings.Cut(dialog.text(), "From the command line")
		require.NotRegexp(t, `(?i)\bqueue|partition|message|dead letter\b`, shown+s.ok(actionCase{}.confirm(s, dialog)).result(), target)
	}
}

func TestResultOfASelectionNamesNoOption(t *testing.T) {
	s := newSite(t)
	s.sql(`SELECT queen.define_job_queue_v1('sync', '{"conflation": true}')`)
	s.enqueue("sync", object{"partition": "anna", "payload": 1})
	s.drain("sync", "tasks")
	dialog := s.follow(s.get("job?reference="+s.value(`SELECT reference FROM queen.jobs`)), "Rerun")
	s.enqueue("sync", object{"partition": "anna", "payload": 2})
	require.Contains(t, s.ok(s.submit(dialog)).result(), "Left out 1 job: its task runs only the newest job of a key")
}

package console_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func (s site) defineRules(queue, rules string) {
	s.sql(`SELECT queen.define_job_queue_v1($1, jsonb_build_object('jobs', $2::jsonb))`, queue, rules)
}

// after returns the page to which an action leads.
func (s site) after(result response) response {
	s.t.Helper()
	return s.ok(s.get(s.ok(result).Header().Get("HX-Redirect")))
}

//test:quick
func TestEnqueueObeysTheRulesOfTheTask(t *testing.T) {
	s := newSite(t)
	s.defineRules("sync", `{"needsPartition": true, "needsUniqueKey": true, "expiresMs": 3600000}`)
	open := func() response { return s.follow(s.get("task?queue=sync"), "Enqueue job") }
	require.Contains(t, s.submit(open(), "payload", "1").text(), "Key is required")
	require.Contains(t, s.submit(open(), "payload", "1", "partition", "a").text(), "Unique key is required")
	require.Contains(t, s.submit(open(), "payload", "1", "partition", "a", "uniqueKey", "u", "priority", "high").text(), "cannot be combined with a key.")

	const payload = `{"n":  9007199254740993, "s": "<b>"}`
	job := s.after(s.submit(open(), "payload", payload, "partition", "a", "uniqueKey", "u", "transactionId", "first"))
	require.Regexp(t, "Pending .*Must start by .*Id first Key a", job.text())
	require.Equal(t, payload, s.follow(job, "Download").Body.String())
	require.Contains(t, s.after(s.submit(open(), "payload", "2", "partition", "a", "uniqueKey", "u")).text(), "Id first")
	require.Contains(t, s.log.String(), "has the same unique key")
	require.Equal(t, "true", (*s.lease("sync").message.Headers)["regent-infer-arguments"], "a Python worker reads the object by name")

	s.defineRules("mail", `{"priority": "low"}`)
	for given, want := range map[string]string{"": "low", "high": "high"} {
		s.ok(s.submit(s.get("enqueue?queue=mail"), "payload", "1", "priority", given))
		require.Equal(t, want, (*s.lease("mail").message.Headers)["regent-priority"])
	}
}

func TestEnqueueWithADelayOrAnId(t *testing.T) {
	s := newSite(t)
	s.defineTask("mail")
	enqueue := func(fields ...string) response {
		return s.ok(s.submit(s.get("enqueue?queue=mail"), append(fields, "payload", "1")...))
	}
	enqueue("transactionId", "delayed", "delay", "2h")
	require.Equal(t, "true", s.value(`SELECT deliver_at - updated_at BETWEEN '119 min' AND '121 min' FROM queen.log_timers`))
	at := time.Now().UTC().Add(48 * time.Hour).Format("2006-01-02 15:04")
	before := s.contents()
	for _, delay := range []string{"", at} {
		require.Contains(t, s.submit(s.get("enqueue?queue=mail"), "payload", "2", "transactionId", "delayed", "delay", delay).text(), "is scheduled for")
	}
	require.Equal(t, before, s.contents())
	require.Contains(t, enqueue("transactionId", "delayed", "delay", at, "scheduled", "replace").result(), "Replaced the job that was scheduled for")
	require.Equal(t, at, s.value(`SELECT to_char(deliver_at AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI') FROM queen.log_timers`))
	require.Equal(t, "Enqueued the job.", enqueue("transactionId", "now").result())
	require.Contains(t, enqueue("transactionId", "now").result(), "no second one was added")
	require.Equal(t, "2", s.value(`SELECT count(*) FROM queen.jobs`))
}

func TestEnqueueReplacesAScheduledJobOnRequest(t *testing.T) {
	s := newSite(t)
	s.defineTask("mail")
	for _, key := range []string{"", "anna"} {
		id := []string{"transactionId", "reminder" + key, "partition", key}
		s.ok(s.submit(s.get("enqueue?queue=mail"), append(id, "payload", `"old"`, "delay", "2h")...))
		require.Contains(t, s.submit(s.get("enqueue?queue=mail"), append(id, "payload", `"new"`)...).text(), "is scheduled for")
		job := s.after(s.submit(s.get("enqueue?queue=mail"), append(id, "payload", `"new"`, "scheduled", "replace")...))
		require.Contains(t, job.text(), `"new"`)
	}
	require.Equal(t, "2", s.value(`SELECT count(*) FROM queen.jobs`))
}

func TestEnqueueNoticesAScheduledJobWithAnotherKey(t *testing.T) {
	for _, c := range []struct {
		scheduled, entered string
		replaces           bool
	}{{"anna", "", true}, {"", "anna", true}, {"anna", "bert", false}} {
		for _, delay := range []string{"", "3h"} {
			t.Run(c.scheduled+","+c.entered+","+delay, func(t *testing.T) {
				s := newSite(t)
				s.defineTask("mail")
				enqueue := func(fields ...string) string {
					return s.submit(s.get("enqueue?queue=mail"), append(fields, "transactionId", "reminder", "payload", "1")...).result()
				}
				require.Equal(t, "Enqueued the job.", enqueue("partition", c.scheduled, "delay", "2h"))
				result, jobs := enqueue("partition", c.entered, "delay", delay), 2
				if c.replaces {
					require.Contains(t, result, "is scheduled for")
					require.Contains(t, enqueue("partition", c.entered, "delay", delay, "scheduled", "replace"), "Replaced the job")
					jobs = 1
				}
				require.Equal(t, jobs, s.number(`SELECT count(*) FROM queen.jobs`))
			})
		}
	}
}

func TestSpaceAroundAKeyNeedsQuotes(t *testing.T) {
	s := newSite(t)
	s.defineTask("mail")
	s.push(object{"queue": "orders", "partition": "a ", "payload": 1})
	before := s.contents()
	for target, fields := range map[string][]string{
		"enqueue?queue=mail":                              {"partition", "uniqueKey", "transactionId"},
		"push?queue=orders":                               {"partition", "key", "transactionId"},
		"create-schedule?queue=mail&name=n&cron=@daily":   {"partition", "uniqueKey"},
		"create-schedule?queue=orders&name=n&cron=@daily": {"partition", "messageKey"},
	} {
		for _, field := range fields {
			require.Contains(t, s.submit(s.get(target), "payload", "1", field, "anna ").text(), "begins or ends with a space", target)
		}
	}
	require.Equal(t, before, s.contents())
	s.ok(s.submit(s.get("enqueue?queue=mail"), "payload", "1", "partition", `"anna "`))
	require.Equal(t, "anna ", s.lease("mail").message.Partition)
	s.ok(s.submit(s.get("push-copy?offset=0&partitionId=" + s.value(`SELECT id FROM queen.log_partitions WHERE name = 'a '`))))
	require.Equal(t, 2, s.number(`SELECT count(*) FROM queen.read_v2('orders', p_partition => 'a ')`))
}

func TestScheduleOfATaskObeysItsRules(t *testing.T) {
	s := newSite(t)
	s.defineRules("sync", `{"needsPartition": true, "needsUniqueKey": true, "expiresMs": 60000}`)
	form := s.get("create-schedule?queue=sync&name=nightly&cron=@daily")
	require.Contains(t, s.submit(form, "payload", "1").text(), "Key is required")
	require.Contains(t, s.submit(form, "payload", "1", "partition", "a").text(), "Unique key is required")
	require.Contains(t, s.submit(form, "payload", "1", "partition", "a", "uniqueKey", "u", "priority", "high").text(), "cannot be combined with a key.")
	page := s.after(s.submit(form, "payload", `{"user": 7}`, "partition", "Default-1", "uniqueKey", "u"))
	require.Contains(t, page.text(), "regent-expires-ms 60000 regent-infer-arguments true regent-unique-key u")

	s.defineRules("mail", `{"priority": "low"}`)
	form = s.get("create-schedule?queue=mail&name=nightly&cron=@daily")
	require.Contains(t, s.after(s.submit(form, "payload", "1", "priority", "high")).text(), "regent-priority high")
}

func TestCopyOfAJobKeepsHowItsArgumentsAreRead(t *testing.T) {
	s := newSite(t)
	s.defineTask("send")
	s.enqueue("send", object{"payload": object{"to": "a"}, "headers": object{"regent-arguments": "true"}})
	require.Contains(t, s.get("push-copy?offset=0&partitionId="+s.lease("send").message.PartitionID).Body.String(), "regent-arguments")
}

func TestOperatorAdoptsAndDetachesATask(t *testing.T) {
	s := newSite(t)
	s.push(object{"queue": "mail", "payload": 1}, object{"queue": "mail", "payload": 2})
	const kind = "queue?queue=mail&panel=kind"
	require.NotContains(t, s.text("queue?queue=mail"), "Enqueue job")
	dialog := s.follow(s.get(kind), "Make it a task")
	require.Contains(t, dialog.text(), "Unfinished jobs 2")
	s.ok(s.submit(dialog, "confirm", "mail"))
	s.defineTask("mail")
	require.Equal(t, "2", s.value(`SELECT count(*) FROM queen.jobs WHERE task = 'mail'`))
	require.NotContains(t, s.text("queue?queue=mail"), "Push message")
	require.NotContains(t, s.text(kind), "Make it a task")

	s.reportWorker("mailer", "mail")
	require.Contains(t, s.get(kind).Body.String(), "workers first")
	s.sql(`DELETE FROM queen.workers`)
	s.ok(s.submit(s.follow(s.get(kind), "Make it a log"), "confirm", "mail"))
	require.Contains(t, s.text(kind), "is a log")
}

func TestRerunOfOneJob(t *testing.T) {
	for name, definition := range map[string]string{"__QUEUE_MODE__": `{}`, "tasks": `{"conflation": true}`} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			s.sql(`SELECT queen.define_job_queue_v1('sync', $1)`, definition)
			for _, id := range []string{"first", "second"} {
				s.enqueue("sync", object{"transactionId": id, "partition": "anna", "payload": id})
				s.drain("sync", name)
			}
			require.Contains(t, s.text("jobs?state=completed"), "Rerun selected")
			rerun := func(id string) response {
				return s.follow(s.get("job?reference="+s.value(`SELECT queen.find_job_v1('sync', $1)`, id)), "Rerun")
			}
			if name == "tasks" {
				require.Contains(t, rerun("first").text(), "Nothing to rerun")
			}
			require.Equal(t, "Enqueued 1 job again.", s.ok(s.submit(rerun("second"))).result())
			require.Equal(t, `anna "second"`, s.value(`SELECT key || ' ' || payload::text FROM queen.jobs WHERE state = 'pending'`))
			for route, filter := range map[string]string{"cancel": `"queue": "sync"`, "rerun": `"queue": "sync", "text": "a"`} {
				require.Contains(t, s.send("POST", "/api/v1/jobs/"+route, `{"reference": "x", `+filter+`}`).text(), "applies only to a rerun")
			}
		})
	}
}

package console_test

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"
)

// value returns the result of a query as text.
func (s site) value(query string, args ...any) (text string) {
	s.t.Helper()
	require.NoError(s.t, s.db.Pool.QueryRow(s.t.Context(), "SELECT ("+query+")::text", args...).Scan(&text))
	return text
}

func TestPauseAndLimits(t *testing.T) {
	s := newSite(t)
	for range 5 {
		s.push(object{"queue": "orders", "payload": 1})
	}
	s.consume("orders", "billing", "completed", "")
	s.call("stats/refresh", object{})
	const group, pop = "group?queue=orders&group=billing", `SELECT count(*) FROM queen.pop_v1('orders', 10, 'billing', p_auto_ack => true)`

	s.ok(s.submit(s.follow(s.get("queue?queue=orders"), "Pause queue")))
	require.Equal(t, "0", s.value(pop))
	require.Contains(t, s.text("queues"), "orders Paused")
	require.Contains(t, s.text(group), "Paused Whole queue")
	s.ok(s.submit(s.follow(s.get(group), "Pause group")))
	s.ok(s.submit(s.follow(s.get("queue?queue=orders"), "Resume queue")))
	require.Equal(t, "0", s.value(pop), "the group is still paused")
	require.Contains(t, s.text("./"), "Paused billing on orders")

	resume := s.follow(s.get(group), "Resume group")
	require.Contains(t, s.submit(resume, "messages", "0").text(), "Messages per period must be at least 1")
	require.Contains(t, s.submit(resume, "messages", "2", "period", "soon").text(), "Period must be")
	require.Equal(t, http.StatusBadRequest, s.submit(resume, "concurrency", "2000000").Code)
	require.Equal(t, "0", s.value(pop), "a rejected form resumes nothing")
	s.ok(s.submit(resume, "messages", "2", "period", "1h"))
	require.Equal(t, "2", s.value(pop))
	require.Contains(t, s.text("groups"), "billing orders Limited")
	require.NotContains(t, s.text("./"), "billing on orders", "a limit is not a problem")

	s.ok(s.submit(s.follow(s.get(group), "Set limits"), "concurrency", "3"))
	require.Contains(t, s.text(group), "Concurrency 3 leases at once Rate 2 messages per 1h")
	s.ok(s.submit(s.follow(s.get(group), "Set limits"), "messages", ""))
	require.Equal(t, "2", s.value(pop))
}

func TestDeadLetterABlockingMessageAndChooseItsRecipients(t *testing.T) {
	s := newSite(t)
	const shipping = `SELECT count(*) FROM queen.pop_v1('orders', 10, 'shipping', p_auto_ack => true)`
	s.push(object{"queue": "orders", "transactionId": "bad", "payload": 1})
	require.Equal(t, "1", s.value(shipping))
	for _, c := range []struct{ action, recipients, shipped string }{{"replay", "", "0"}, {"redrive", "", "0"}, {"replay", "all", "1"}, {"redrive", "all", "1"}} {
		s.consume("orders", "billing", "failed", markup)
		s.call("stats/refresh", object{})
		partitions := s.get("group?queue=orders&group=billing&panel=partitions")
		require.Contains(t, partitions.text(), "Last error: "+markup)
		dialog, other := s.follow(partitions, "Dead-letter"), s.follow(partitions, "Dead-letter")
		require.Contains(t, dialog.text(), markup)
		s.ok(s.submit(dialog, "reason", "customer deleted"))
		require.Equal(t, http.StatusConflict, s.submit(other).Code, "the group has moved")
		require.Contains(t, s.text("dead-letters"), "customer deleted; last error: "+markup)

		target := "redrive?queue=orders"
		if c.action == "replay" {
			target = "replay?id=" + s.value("SELECT id FROM queen.log_dlq")
		}
		s.ok(s.submit(s.get(target), "recipients", c.recipients))
		require.Equal(t, c.shipped, s.value(shipping), c)
	}
}

func TestHeadersArePushedCopiedAndShown(t *testing.T) {
	s := newSite(t)
	s.call("configure", object{"queue": "orders", "options": object{}})
	s.call("configure", object{"queue": "orders", "options": object{}})
	push := s.get("push?queue=orders")
	for _, invalid := range []string{"a=b", `{"a": 1}`, `["a"]`, `{"a": null}`, `{"a": "1", "a": "2"}`} {
		require.Regexp(t, "[Hh]eaders", s.submit(push, "payload", "1", "headers", invalid).text())
	}
	s.ok(s.submit(push, "payload", "1", "transactionId", "first", "headers", `{"a=b": "two\nlines", "regent-schedule": "daily"}`))
	message := s.follow(s.get("messages?queue=orders"), "first")
	require.Contains(t, message.text(), `Header Value a=b "two\nlines"`)
	s.ok(s.submit(s.follow(message, "Push a copy")))
	require.Equal(t, "1", s.value(`SELECT count(*) FROM queen.read_v2('orders') WHERE headers = '{"a=b": "two\nlines"}'`), "a copy comes from no schedule")

	s.populate("other")
	require.Contains(t, s.follow(s.get("dead-letters"), "firstother").text(), "Header Value other other")
	require.Contains(t, s.text("timer?queue=other&key=other"), "Header Value other other")
}

func TestDeadLetterIsOfferedOnlyWhereItWorks(t *testing.T) {
	for _, conflation := range []string{"false", "true"} {
		t.Run("conflation "+conflation, func(t *testing.T) {
			s := newSite(t)
			s.sql(`SELECT queen.push_v1('orders', '1', p_transaction_id => n::text) FROM generate_series(0, 2) n`)
			s.ok(s.get("/api/v1/pop/queue/orders?consumerGroup=billing&subscriptionMode=all&batch=3&conflation=" + conflation))
			partition := s.value(`SELECT id FROM queen.log_partitions`)
			s.call("ack", object{"transactionId": "2", "partitionId": partition, "leaseId": s.value(`SELECT worker_id FROM queen.log_consumers`),
				"consumerGroup": "billing", "status": "failed", "error": "declined"})
			s.call("stats/refresh", object{})
			groups := s.text("message?panel=groups&offset=2&partitionId=" + partition)
			dialog := s.follow(s.get("group?queue=orders&group=billing&panel=partitions"), "Dead-letter")
			if conflation == "true" {
				require.Contains(t, groups, "Dead-letter")
				require.Contains(t, dialog.text(), "Dead-letter offset 2")
			} else {
				require.NotContains(t, groups, "Dead-letter")
				require.Regexp(t, "Dead-letter offset 0 .* The one at offset 2 has", dialog.text())
			}
			s.ok(s.submit(dialog))
		})
	}
}

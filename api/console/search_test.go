package console_test

import (
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

func TestSearchFindsWhatThePagesShow(t *testing.T) {
	s := newSite(t)
	search := func(term, panel string) response {
		return s.ok(s.get("search?q=" + url.QueryEscape(term) + "&panel=" + panel))
	}
	s.defineTask("mail")
	s.enqueue("mail", object{"transactionId": "welcome", "payload": object{"task": "shop.send_receipt", "args": []int{1}}})
	s.reportWorker("mailer-7", "mail")
	s.call("stats/refresh", object{})
	require.Contains(t, s.follow(search("MAIL", "tasks"), "mail").text(), "Pause task")
	require.Contains(t, search("send_rec", "tasks").text(), "shop.send_receipt in mail")
	require.Contains(t, search("mailer", "workers").text(), "mailer-7")
	reference := s.value(`SELECT reference FROM queen.jobs`)
	require.Contains(t, s.follow(search(" "+reference, "jobs"), "shop.send_receipt").text(), "Id welcome")
	require.Contains(t, search(wire.Reference("mail", "Default", "gone", 0), "jobs").text(), "retention may have deleted it")

	long := strings.Repeat("é", 200)
	s.enqueue("mail", object{"transactionId": long, "payload": 1})
	reference = s.value(`SELECT reference FROM queen.jobs WHERE reference <> $1`, reference)
	require.NotContains(t, s.text("search?q="+reference), "is longer than", "no name is as long as this reference")
	require.Contains(t, search(reference, "jobs").text(), "mail Pending")

	s.push(object{"queue": "orders", "transactionId": "first", "payload": 1}, object{"queue": "orders", "transactionId": "second", "payload": 2})
	s.call("timers", object{"operations": []object{{"op": "schedule", "queue": "orders", "timerKey": "k", "txn": "delayed", "delayMs": 0, "payload": []byte("3")}}})
	s.sql(`SELECT pg_sleep(0.002), queen.log_fire_timers_step_v1()`) // its message is stored after the time in its id
	for _, name := range []string{"second", "delayed"} {
		id := s.value(`SELECT queen.search_messages_v1('orders', p_transaction_id => $1) #>> '{messages,0,id}'`, name)
		found := search(strings.ToUpper(id), "message")
		require.NotContains(t, found.text(), "first")
		require.Contains(t, s.follow(found, name).text(), "Message id "+id)
		require.Empty(t, s.as("admin", "00000000-0000-0000-0000-0000000000aa").text("search?panel=message&q="+id))
		s.sql(`DELETE FROM queen.api_keys`)
	}
	s.consume("orders", "billing", "dlq", "declined")
	require.Contains(t, search(s.value(`SELECT id FROM queen.log_dlq`), "dead-letter").text(), "declined")
}

package console_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

func TestMessageTellsWhyItFailsAndThatItWasSkipped(t *testing.T) {
	s := newSite(t)
	s.push(object{"queue": "orders", "payload": 1})
	s.consume("orders", "shipping", "completed", "")
	message := "message?offset=0&partitionId=" + s.consume("orders", "billing", "failed", markup)
	require.Regexp(t, "billing Pending .*Delivered 1 time Last error, ", s.text(message))
	require.Contains(t, s.text(message), markup)
	s.ok(s.submit(s.follow(s.get(message), "Skip")))
	require.Regexp(t, "billing Skipped .* shipping Completed", s.text(message))
	require.NotContains(t, s.text(message), "Last error")
}

func TestRedrivenMessageIsNotDeliveredToOtherGroups(t *testing.T) {
	s := newSite(t)
	s.push(object{"queue": "orders", "payload": 1})
	s.consume("orders", "shipping", "completed", "")
	partition := s.consume("orders", "billing", "dlq", "")
	s.ok(s.submit(s.get("redrive?queue=orders")))
	require.Regexp(t, "billing Pending .* shipping Not delivered", s.text("message?offset=1&partitionId="+partition))
}

func TestLargestQueuesAreRankedAfterTheFirstCount(t *testing.T) {
	s := newSite(t)
	for queue, size := range map[string]int{"a": 10, "b": 30_000, "c": 2000} {
		s.push(object{"queue": queue, "payload": strings.Repeat("x", size)})
	}
	s.sql("SELECT queen.log_refresh_all_stats_v1(p_due_only => true)") // does not measure stored sizes
	require.Regexp(t, ` b .* 29 KiB .* c .* 2.0 KiB .* a .* \d+ B `, s.text("./?panel=largest"))
}

func TestStatusIsRankedByWhatIsAffected(t *testing.T) {
	s := newSite(t)
	s.populate("orders")
	for i := range 7 {
		s.sql(`SELECT queen.pop_v1('orders', 1, $1, p_subscription_mode => 'all')`, fmt.Sprint("g", i))
	}
	s.call("stats/refresh", object{})
	s.sql(`UPDATE queen.group_stats SET oldest_pending_at = 'epoch', stuck_partitions = (consumer_group = 'g3')::integer`)
	require.Regexp(t, `^Lagging 7 groups .* and 2 more 13 messages Stuck g3 .*Dead letters `, s.text("./?panel=problems"))
}

func TestSearchStatesItsOrderAndShowsTheMatch(t *testing.T) {
	s := newSite(t)
	for i, partition := range []string{"b", "c", "a", "b"} {
		s.sql(`SELECT queen.push_v1('orders', $1::text::json, $2), pg_sleep(0.002)`, fmt.Sprintf(`"%s needle-%d"`, strings.Repeat("é", 200), i), partition)
	}
	require.Regexp(t, "needle-3.*needle-2.*needle-1.*needle-0.* Newest first", s.text("messages?text=needle&panel=messages"))
	require.Regexp(t, "needle-0.*needle-1.*needle-2.*needle-3.* Oldest first", s.text("messages?text=needle&order=oldest&panel=messages"))

	s.sql(`SELECT queen.push_v1('orders', '"needle"', 'd') FROM generate_series(1, 50)`)
	text := s.text("messages?text=needle&panel=messages")
	require.Contains(t, text, "Ordered by queue and partition")
	require.NotContains(t, text, "Newest first")
}

func TestOptionsAreGroupedAndDescribedWithoutUnits(t *testing.T) {
	s := newSite(t)
	s.call("configure", object{"queue": "orders", "options": object{}})
	text := s.text("options?queue=orders&panel=options")
	require.Regexp(t, "^Delivery .*leaseTime .*Retries and dead letters .*retryLimit .*Retention .*Compaction .*not enforced .*priority", text)
	require.NotContains(t, text, "Other options", "add the new option to optionTopics")
	require.NotRegexp(t, `(?i)\b(milli)?seconds\b`, text)
}

func TestGroupShowsItsOwnBacklogAndItsConsumers(t *testing.T) {
	s := newSite(t)
	s.sql(`SELECT queen.push_v1('orders', '1', 'customer-7') FROM generate_series(1, 77)`)
	s.sql(`SELECT queen.pop_v1('orders', 1, 'slow', p_auto_ack => true, p_subscription_mode => 'all')`)
	s.sql(`SELECT queen.pop_v1('orders', 30, 'fast', p_auto_ack => true, p_subscription_mode => 'all')`)
	s.sql(`SELECT queen.pop_v1('orders', 12, 'fast')`)
	s.call("stats/refresh", object{})
	require.Regexp(t, `Time Pending [-\d: ]+ UTC 47 `, s.text("group?queue=orders&group=fast&panel=activity"))
	require.Regexp(t, `Time Pending [-\d: ]+ UTC 76 `, s.text("group?queue=orders&group=slow&panel=activity"))
	require.Contains(t, s.text("group?queue=orders&group=fast&panel=consumers"), "customer-7 Processing Offset 30 12 1 ")
	require.Contains(t, s.text("group?queue=orders&group=slow&panel=consumers"), "No consumer holds a lease")

	require.NotContains(t, s.text("group?queue=orders&group=slow"), "only from named partitions")
	s.ok(s.get("/api/v1/pop/queue/orders/partition/customer-7?consumerGroup=single&subscriptionMode=all"))
	s.call("stats/refresh", object{})
	require.Contains(t, s.text("group?queue=orders&group=single"), "only from named partitions")
}

func TestStuckWorkerAndStackTraceAreShown(t *testing.T) {
	s := newSite(t)
	s.sql(`SELECT queen.push_v1('orders', '1', 'customer-7', 'a')`)
	s.ok(s.get("/api/v1/pop/queue/orders?consumerGroup=g&subscriptionMode=all&worker=%3Cb%3Eapp:7"))
	s.sql(`SELECT queen.log_extend_leases_v1(ARRAY[worker_id], p_timed_out => true) FROM queen.log_consumers`)
	s.call("stats/refresh", object{})
	require.Contains(t, s.text("group?queue=orders&group=g"), "Partitions stuck 1")
	require.Contains(t, s.text("group?queue=orders&group=g&panel=partitions"), "Stuck handler timed out held by <b>app:7")
	require.Contains(t, s.text("group?queue=orders&group=g&panel=consumers"), "<b>app:7 customer-7 Stuck handler timed out")

	s.sql(`SELECT queen.nack_v1(partition_id, '{a}', worker_id, 'g', 'dlq', 'no', p_stack => 'at <anonymous>') FROM queen.log_consumers`)
	var list wire.DeadLetterList
	require.NoError(t, json.Unmarshal(s.get("/api/v1/dlq").Body.Bytes(), &list))
	require.Contains(t, s.text("dead-letter?id="+list.Messages[0].ID), "no at <anonymous>")
}

func TestTimersAreCountedByQueue(t *testing.T) {
	s := newSite(t)
	s.push(object{"queue": "without", "payload": 1})
	s.sql(`SELECT queen.schedule_v1('reminders', '1', '2100-01-01Z'::timestamptz + i * interval '1 h') FROM generate_series(0, 2) i`)
	text := s.text("timers?panel=timers")
	require.Regexp(t, "reminders 3 0 .* 2100-01-01 00:00:00 UTC", text)
	require.NotContains(t, text, "without")
}

func TestDoctorOffersNoEmptyStatement(t *testing.T) {
	s := newSite(t)
	s.populate("orders")
	findings := s.get("system?panel=doctor")
	require.Contains(t, findings.text(), "stream query")
	for _, button := range findings.elements("data-copy") {
		require.NotEqual(t, "Copy", textOf(button.Parent))
	}
}

func TestStreamStateIsPagedAndExact(t *testing.T) {
	s := newSite(t)
	s.populate("orders")
	s.sql(`SELECT queen.put_stream_state_v1(query_id, partition_id, 'key-' || i, '{"n":  1.50}')
		FROM queen_streams.state, generate_series(100, 159) i`)
	require.Contains(t, s.text("streams?panel=queries"), "orders orders orders 61 ")
	first := s.follow(s.get("stream?name=orders&panel=partitions"), "orders")
	require.Contains(t, first.text(), "key-149")
	require.NotContains(t, first.text(), "key-150")
	key := s.follow(s.follow(first, "Next page"), "key-150")
	require.Equal(t, `{"n":  1.50}`, s.follow(key, "Download").Body.String())
}

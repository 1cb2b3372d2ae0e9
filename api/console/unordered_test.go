package console_test

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestUnorderedQueueShowsEachMessageByItself(t *testing.T) {
	s := newSite(t)
	s.call("configure", object{"queue": "jobs", "options": object{"ordered": false, "retryBackoffMs": 3_600_000}})
	s.sql(`SELECT queen.push_v1('jobs', '1', 'p') FROM generate_series(1, 6)`)
	s.sql(`SELECT queen.pop_v1('jobs', 1, 'g', p_subscription_mode => 'all')`)
	s.consume("jobs", "g", "failed", "first cause")
	s.consume("jobs", "g", "completed", "")
	message := "message?partitionId=" + s.consume("jobs", "g", "failed", "second cause") + "&offset="
	s.call("stats/refresh", object{})
	const group = "group?queue=jobs&group=g&panel="

	require.Regexp(t, "The queue is unordered.* Pending 5 ", s.text("queue?queue=jobs&panel=counts"))
	require.Regexp(t, "The queue is unordered.* Pending 5 .* Active leases 1 ", s.text(group+"counts"))
	require.Regexp(t, "p Processing 1 message leased 5 .*Offset 0 Last error, at offset 1: first cause 1 0 Dead-letter Seek", s.text(group+"partitions"))
	require.Regexp(t, "g Retrying Delivered 1 time. The next attempt is in .*second cause 0 Dead-letter", s.text(message+"3"))
	require.Contains(t, s.text(message+"5"), "g Pending Waiting for a consumer")
	require.NotContains(t, s.text(message+"0&panel=groups"), "Skip", "a seek would repeat offset 2")

	dialog := s.follow(s.get(message+"3"), "Dead-letter")
	require.Contains(t, dialog.text(), "second cause")
	s.ok(s.submit(dialog))
	require.Contains(t, s.text(message+"3"), "g Dead letter")

	s.sql(`SELECT queen.log_extend_leases_v1(ARRAY[lease_id], p_timed_out => true) FROM queen.pop_v1('jobs', 1, 'g')`)
	require.Regexp(t, "p Stuck handler timed out .* Offset 4 ", s.text(group+"partitions"))
	require.Contains(t, s.follow(s.get(group+"partitions"), "Dead-letter").text(), "Dead-letter offset 4 ")
}

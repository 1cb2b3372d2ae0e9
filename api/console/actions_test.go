package console_test

import (
	"cmp"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDeletionsNeedTheNameAndAreLogged(t *testing.T) {
	s := newSite(t).as("admin", "")
	s.populate("orders")
	for _, c := range []struct {
		dialog        response
		confirm, page string
		want          string
	}{
		{s.follow(s.follow(s.get("dead-letters"), "firstorders"), "Delete"), "delete", "dead-letters", "Nothing to list"},
		{s.get("delete-key?namespace=settings&key=orders"), "orders", "kv?namespace=settings", "No keys"},
		{s.get("cancel-timer?queue=orders&key=orders"), "", "timers?queue=orders", "No pending timers"},
		{s.get("delete-stream?name=orders"), "orders", "streams?panel=queries", "No stream queries"},
		{s.get("delete-group?queue=orders&group=orders"), "orders", "groups", "No consumer groups"},
		{s.get("delete-queue?queue=orders"), "orders", "queues", "No queues yet"},
	} {
		require.Contains(t, s.submit(c.dialog, "confirm", "order").text(), "The name does not match")
		require.NotContains(t, s.text(c.page), c.want)
		s.ok(s.submit(c.dialog, "confirm", c.confirm))
		require.Contains(t, s.text(c.page), c.want)
	}
	require.Regexp(t, `action=delete-queue scope="queue=orders" subject=\S*admin-key`, s.log.String())
}

func TestTakenNamesAndIDsAreRefused(t *testing.T) {
	s := newSite(t)
	for _, want := range []int{http.StatusOK, http.StatusConflict} {
		require.Equal(t, want, s.submit(s.get("create-queue"), "queue", "orders").Code)
		require.Equal(t, want, s.submit(s.get("push?queue=orders"), "payload", "1", "transactionId", "first").Code)
	}
}

func TestOptionsFormSendsOnlyChanges(t *testing.T) {
	s := newSite(t)
	s.call("configure", object{"queue": "orders", "options": object{"retryLimit": 9, "maxDeliveries": 4}})
	// The form was opened while retryLimit was 3.
	dialog := s.get("configure?queue=orders&set.retryLimit=3&was.retryLimit=3&set.leaseTime=2m&was.leaseTime=5m&set.maxDeliveries=&was.maxDeliveries=4")
	require.Contains(t, dialog.text(), "leaseTime 5m 2m")
	s.ok(s.submit(dialog))
	stored := s.text("/api/v1/resources/queues/orders")
	require.Contains(t, strings.ReplaceAll(stored, " ", ""), `"leaseTime":120,"retryLimit":9`)
	require.NotContains(t, stored, "maxDeliveries")
	require.Contains(t, s.get("configure?queue=orders&set.leaseTime=1,5").text(), "leaseTime must be a whole number")
}

func TestOptionsDialogShowsCompactionAndDeadLetters(t *testing.T) {
	s := newSite(t)
	s.sql("SELECT queen.push_v1('orders', '1', p_key => 'k') FROM generate_series(1, 20)")
	s.consume("orders", "billing", "dlq", "")
	s.sql("UPDATE queen.log_dlq SET failed_at = failed_at - interval '2 days'")
	text := s.get("configure?queue=orders&set.cleanupPolicy=compact&set.deadLetterRetentionSeconds=1d").text()
	require.Contains(t, text, "would delete 19 messages and 1 dead letter. This includes 18 messages that not every group has consumed.")
	text = s.get("configure?queue=orders&set.cleanupPolicy=compact&set.minCompactionLagSeconds=1h").text()
	require.Contains(t, text, "would delete 0 messages. Compaction would later delete another 19 messages.")
}

func TestSkipFailsIfTheGroupHasMoved(t *testing.T) {
	s := newSite(t)
	s.sql("SELECT queen.push_v1('orders', '1') FROM generate_series(1, 4)")
	s.consume("orders", "billing", "failed", "")
	const partitions = "group?queue=orders&group=billing&panel=partitions"
	dialog := s.follow(s.get(partitions), "Skip")
	s.consume("orders", "billing", "completed", "")
	s.consume("orders", "billing", "completed", "")
	require.Equal(t, http.StatusConflict, s.submit(dialog).Code)
	require.Contains(t, s.text(partitions), "Offset 2")

	s.ok(s.submit(s.get("seek?queue=orders&group=billing&to=earliest")))
	require.Contains(t, s.text(partitions), "Offset 0")
	result := s.ok(s.submit(s.get("seek?queue=orders&group=billing&to=latest")))
	require.Contains(t, result.Header().Get("Set-Cookie"), url.QueryEscape("Skipped 4 messages."), "the next page shows it")
	require.Contains(t, s.text(partitions), "The group is up to date")
}

func TestBulkActionsCoverTheFilterUpToThePreview(t *testing.T) {
	for action, confirm := range map[string]string{"redrive": "", "purge": "orders"} {
		t.Run(action, func(t *testing.T) {
			s := newSite(t)
			fail := func(queue, reason string) {
				s.push(object{"queue": queue, "payload": 1})
				s.consume(queue, "billing", "dlq", reason)
			}
			for _, reason := range []string{"timeout early", "declined", "timeout early", "timeout early"} {
				fail("orders", reason)
			}
			fail("other", "timeout elsewhere")
			dialog := s.get(action + "?queue=orders&error=timeout&to=2999-01-01")
			fail("orders", "timeout later")

			dialog = s.submit(dialog, "rate", "8", "confirm", confirm)
			require.Contains(t, dialog.text(), "of orders in progress")
			require.Contains(t, dialog.text(), "Processed 2 of 3")
			for len(dialog.elements("hx-post")) > 0 {
				dialog = s.submit(dialog)
			}
			require.Regexp(t, "finished.*Processed 3 of 3", dialog.text())
			require.Regexp(t, "timeout later.*timeout elsewhere.*declined", s.text("dead-letters"))
			require.NotContains(t, s.text("dead-letters"), "timeout early")
		})
	}
}

func TestPausesAppearOnTheOverview(t *testing.T) {
	s := newSite(t)
	for traffic, problem := range map[string]string{"pushes": "Pushes are paused", "pops": "Pops are paused"} {
		s.ok(s.submit(s.follow(s.get("system"), "Pause "+traffic)))
		require.Contains(t, s.text("./"), problem)
		s.ok(s.submit(s.follow(s.get("system"), "Resume "+traffic)))
		require.NotContains(t, s.text("./"), problem)
	}
}

func TestChangedKeyIsNotDeleted(t *testing.T) {
	s := newSite(t)
	put := func(value string) {
		s.call("kv", []object{{"op": "put", "ns": "settings", "key": "color", "value": value, "forever": true}})
	}
	put("blue")
	dialog := s.get("delete-key?namespace=settings&key=color")
	put("green")
	require.Equal(t, http.StatusConflict, s.submit(dialog, "confirm", "color").Code)
	require.Contains(t, s.text("key?namespace=settings&key=color"), "green")
	require.Equal(t, http.StatusNotFound, s.get("key?namespace=settings&key=col").Code)
}

func TestNameWithRepeatedSpacesIsShownAndTypedExactly(t *testing.T) {
	s := newSite(t)
	s.populate("a  b")
	for _, page := range []string{"groups", "dead-letters"} {
		require.NotContains(t, s.text(page), `\"`, "%s quotes a name twice", page)
	}
	group, queue := s.get("delete-group?queue=a++b&group=a++b"), s.get("delete-queue?queue=a++b")
	require.Equal(t, http.StatusBadRequest, s.submit(group, "confirm", "a b").Code)
	s.ok(s.submit(group, "confirm", "a  b"))
	s.ok(s.submit(queue, "confirm", `"a  b"`))
}

func TestDeletingTheLastOfAQueueLeadsToAPage(t *testing.T) {
	s := newSite(t)
	s.sql(`SELECT queen.schedule_v1('later', '1', now() + '1 hour', 'only'), queen.set_schedule_v1('daily', 'only', '@daily', '1')`)
	require.Contains(t, s.after(s.submit(s.get("cancel-timer?queue=later&key=only"))).text(), "Timers")
	require.Contains(t, s.after(s.submit(s.get("delete-schedule?queue=daily&name=only"), "confirm", "only")).text(), "No schedules")

	s.defineTask("mail")
	s.enqueue("mail", object{"payload": 1, "delayMs": 3_600_000})
	page := "job?reference=" + s.value(`SELECT reference FROM queen.jobs`)
	s.ok(s.get(cmp.Or(s.ok(s.submit(s.get("cancel-"+page))).Header().Get("HX-Redirect"), page)))
}

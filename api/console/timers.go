package console

import (
	"maps"
	"net/http"
	"time"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

func timersPage(r *request) (ui.Heading, []panel) {
	list := panel{id: "timers", load: loadTimers, live: true,
		controls: ui.Filter("Show timers", nil, r.field("queue", "Queue", ""), r.field("prefix", "Key prefix", ""))}
	if r.queue() == "" {
		list.load, list.live, list.deferred = loadTimerQueues, false, true
	}
	return listHeading(r, "Timers"), []panel{list}
}

func loadTimerQueues(r *request) (ui.Node, error) {
	list, err := get[wire.TimerQueuePage](r, "resources/timers", r.listQuery())
	table := ui.NewTable("Queues", ui.Col("Queue"), ui.Num("Timers"), ui.Num("Failing"), ui.Col("Next due"))
	var total int64
	for _, q := range list.Queues {
		count := ui.Count(q.Timers)
		if total += q.Timers; q.Capped {
			count = ui.Join(ui.Text("over "), count)
		}
		table.Add(q.Queue, ui.Link(withQuery("timers", with(r.filters("prefix"), "queue", q.Queue)), ui.Name(q.Queue)), count,
			ui.Optional(q.Failing, ui.Count), ui.Optional(q.NextDeliverAt, ui.Time))
	}
	asOf, live := liveIfSmall(total)
	empty := ui.Empty("No pending timers", "A timer pushes a message to its queue when it is due.")
	return ui.Join(table.Or(r.emptyList(empty)), r.pager(asOf, list.Next), live), err
}

func loadTimers(r *request) (ui.Node, error) {
	list, err := get[wire.TimerPage](r, apiPath("timers/%s", r.queue()), r.listQuery("prefix"))
	table := ui.NewTable("Timers", ui.Col("Key"), ui.Col("Partition"), ui.Col("State"), ui.Col("Due"), ui.Actions())
	for _, t := range list.Rows {
		scope := params("queue", r.queue(), "key", t.TimerKey)
		table.Add(t.TimerKey, ui.Link(withQuery("timer", scope), idExcerpt(t.TimerKey)), ui.Name(t.Partition), timerState(t),
			timeText(t.DeliverAt), r.button(ui.Danger, "Cancel timer", "cancel-timer", scope))
	}
	empty := ui.Empty("No pending timers", "A timer pushes a message to this queue when it is due.")
	return ui.Join(table.Or(r.emptyList(empty, "prefix")), r.pager("", orZero(list.NextAfter))), err
}

func timerState(t wire.Timer) ui.Node {
	if t.Attempts > 0 {
		return ui.Described(ui.Badge(ui.Warning, "Failed "+ui.Plural(t.Attempts, "time")), wire.Clip(orZero(t.LastError), excerptBytes))
	}
	return ui.Badge(ui.Neutral, "Scheduled")
}

// timeText shows a time that the API returns as text.
func timeText(text string) ui.Node {
	if at, err := time.Parse(time.RFC3339, text); err == nil {
		return ui.Time(at)
	}
	return ui.Text(text)
}

// pendingTimer is wire.TimerLookup with the payload decoded.
type pendingTimer struct {
	wire.Timer
	Found   bool
	Payload []byte
	Headers wire.Headers
}

const (
	timerGone      = "The timer has fired or was canceled."
	encryptedTimer = "The payload is stored encrypted and cannot be shown here."
)

func timerRoute(r *request) string { return apiPath("timers/%s/%s", r.queue(), r.query.Get("key")) }

func findTimer(r *request) (pendingTimer, error) {
	t, err := get[pendingTimer](r, timerRoute(r), nil)
	if err == nil && !t.Found {
		err = notFound(timerGone)
	}
	return t, err
}

func timerPage(r *request) (ui.Heading, []panel) {
	show := shared(r, findTimer)
	heading := ui.Heading{
		Title:   ui.DisplayName(r.query.Get("key")),
		Parents: []ui.NavLink{{Label: "Timers", URL: "timers"}, {Label: ui.DisplayName(r.queue()), URL: link("timers", "queue", r.queue())}},
		Buttons: []ui.Node{r.button(ui.Danger, "Cancel timer", "cancel-timer", r.scope("queue", "key"))},
	}
	return heading, []panel{{id: "details", load: show(timerDetails), live: true}, {id: "payload", title: "Payload", load: show(timerPayload)}}
}

func timerDetails(_ *request, t pendingTimer) (ui.Node, error) {
	var key *string
	headers := maps.Clone(t.Headers)
	if text, ok := headers[wire.MessageKeyHeader]; ok {
		key = &text
		delete(headers, wire.MessageKeyHeader)
	}
	record := wire.DecodeRecord(t.Payload, key, headers)
	return recordDetails(record,
		ui.Labeled("Due", timeText(t.DeliverAt)), ui.Labeled("State", timerState(t.Timer)),
		ui.Labeled("Scheduled", timeText(t.UpdatedAt)), ui.Labeled("Producer", ui.Optional(t.ProducerSub, ui.Name)),
		ui.Labeled("Partition", ui.Name(t.Partition)), ui.Labeled("Transaction id", ui.Code(t.Txn)), keyFact("Message key", record),
	), nil
}

func timerPayload(r *request, t pendingTimer) (ui.Node, error) {
	if t.Encrypted {
		return ui.Paragraph(encryptedTimer), nil
	}
	return payloadView(r, wire.DecodeRecord(t.Payload, nil, t.Headers), false, "timer-payload"), nil
}

func downloadTimer(w http.ResponseWriter, r *request) error {
	t, err := findTimer(r)
	return sendPayload(w, wire.DecodeRecord(t.Payload, nil, t.Headers), err)
}

func cancelTimerDialog(r *request) (ui.Dialog, error) {
	t, err := findTimer(r)
	return ui.Dialog{
		Title: "Cancel timer " + ui.DisplayName(t.TimerKey), Submit: "Delete timer", Danger: true,
		Command: command("timer cancel", []string{r.queue(), t.TimerKey}, "--yes"),
		Body: ui.Join(ui.Facts(ui.Labeled("Queue", ui.Name(r.queue())), ui.Labeled("Due", timeText(t.DeliverAt))),
			ui.Notice(ui.Danger, "The timer is deleted, and its message is never pushed.")),
	}, err
}

func cancelTimer(r *request) (outcome, error) {
	result, err := call[wire.TimerResult](r, http.MethodDelete, timerRoute(r), nil)
	if err == nil && !result.OK {
		err = notFound(timerGone)
	}
	return outcome{summary: "Canceled timer " + ui.DisplayName(result.TimerKey) + ".", location: r.listAfterDeletion("timers")}, err
}

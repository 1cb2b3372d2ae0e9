package console

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

func queuesPage(r *request) (ui.Heading, []panel) {
	return ui.Heading{Title: "Queues", Buttons: []ui.Node{r.button(ui.Accent, "Create queue", "create-queue", nil)}},
		[]panel{{id: "queues", controls: r.quickFilter("search", "Queue name"), load: loadQueues, live: true}}
}

func loadQueues(r *request) (ui.Node, error) {
	sort := r.sorting("pending")
	list, err := get[wire.QueueStatsPage](r, "stats/queues", with(r.listQuery("search"), "sort", sort.key))
	if err != nil || len(list.Queues) == 0 {
		return r.emptyList(gettingStarted(r), "search"), err
	}
	return ui.Join(queueTable(list.Queues, sort.by), r.pager(queuesNote(list), list.Next)), nil
}

func queuesNote(list wire.QueueStatsPage) string {
	var at *time.Time
	for _, q := range list.Queues {
		at = earlier(at, q.CountedAt)
	}
	return ui.Plural(list.Total, "queue") + ". " + countedAt(at)
}

func queueTable(queues []wire.QueueStats, by func(key string, column ui.Column) ui.Column) ui.Node {
	table := ui.NewTable("Queues", by("name", ui.Col("Queue")), by("pending", ui.Num("Pending")), by("age", ui.Num("Lag")),
		ui.Col("Slowest group"), by("deadLetters", ui.Num("Dead letters")), ui.Num("Pushed"), ui.Num("Partitions"),
		ui.Num("Messages"), by("size", ui.Num("Size")), ui.Col("Held by"))
	for _, q := range queues {
		table.Add(q.Name,
			ui.Inline(queueLink(q.Name), ui.If(q.PausedAt != nil, ui.Badge(ui.Warning, "Paused")),
				ui.If(strings.Contains(q.CleanupPolicy, "compact"), ui.Badge(ui.Neutral, "Compacted"))),
			counted(q.CountedAt, ui.Count(q.Pending)),
			counted(q.CountedAt, ui.Seconds(q.LagSeconds)),
			ui.Optional(q.SlowestGroup, func(group string) ui.Node { return groupLink(q.Name, group) }),
			counted(q.CountedAt, deadLetterCount(q.DeadLetters, params("queue", q.Name))),
			counted(q.CountedAt, perSecond(q.PushedPerSecond)),
			counted(q.CountedAt, ui.Count(q.Partitions)),
			counted(q.CountedAt, ui.Link(link("retention", "queue", q.Name), ui.Count(q.Messages))),
			queueSize(q), heldBy(q))
	}
	return table
}

func queueSize(q wire.QueueStats) ui.Node {
	return ui.Optional(q.SizeBytes, func(n int64) ui.Node { return ui.Link(link("retention", "queue", q.Name), ui.Bytes(n)) })
}

// heldBy names the group that keeps completed messages from being deleted, and links to the details.
func heldBy(q wire.QueueStats) ui.Node {
	return ui.Optional(q.HeldBy, func(group string) ui.Node {
		return ui.Link(link("retention", "queue", q.Name)+"#pins", ui.Name(groupLabel(group)))
	})
}

func deadLetterCount(n int64, filter url.Values) ui.Node {
	if n == 0 {
		return ui.Count(n)
	}
	return ui.Link(withQuery("dead-letters", filter), ui.Count(n))
}

// queue returns the name of the queue in the URL.
func (r *request) queue() string { return r.query.Get("queue") }

func queueStats(r *request, name string) (wire.QueueStats, error) {
	list, err := get[wire.QueueStatsPage](r, "stats/queues", params("queue", name, "sort", "name", "limit", "1"))
	if len(list.Queues) == 0 || list.Queues[0].Name != name {
		return wire.QueueStats{}, cmp.Or(err, notFound("Queue "+ui.DisplayName(name)+" does not exist."))
	}
	return list.Queues[0], nil
}

// queueHeading is shared by the pages of one queue. For a task, it shows those about messages and partitions only after
// the visitor has opened the tab Queue.
func queueHeading(r *request) ui.Heading {
	if r.query.Has("panel") { // a panel has no heading, so the task need not be looked up
		return ui.Heading{}
	}
	jobTabs := []ui.NavLink{{Label: "Jobs", URL: "jobs"}, {Label: "Dead letters", URL: "dead-letters"}, {Label: "Schedules", URL: "schedules"}}
	queueTabs := []ui.NavLink{{Label: "Partitions", URL: "partitions"}, {Label: "Messages", URL: "messages"}, {Label: "Timers", URL: "timers"},
		{Label: "Retention", URL: "retention"}, {Label: "Options", URL: "options"}}
	add := r.button(ui.Accent, "Push message", "push", r.scope("queue", "partition"))
	if r.fixedGroup() != "" {
		add = r.button(ui.Accent, "Enqueue job", "enqueue", r.scope("queue"))
	}
	heading := ui.Heading{
		Title: ui.DisplayName(r.queue()), Parents: []ui.NavLink{{Label: "Queues", URL: "queues"}},
		Tabs:    slices.Concat([]ui.NavLink{{Label: "Summary", URL: "queue"}}, jobTabs, queueTabs),
		Buttons: []ui.Node{r.button(ui.Danger, "Delete "+r.kind(), "delete-queue", r.scope("queue")), add},
	}
	if r.task() != nil {
		heading.Tabs = slices.Concat([]ui.NavLink{{Label: "Summary", URL: "task"}}, jobTabs, []ui.NavLink{{Label: "Queue", URL: "queue"}})
		if r.name == "queue" || slices.ContainsFunc(queueTabs, func(tab ui.NavLink) bool { return tab.URL == r.name }) {
			heading.Tabs = append(heading.Tabs, queueTabs...)
		} else {
			heading.Parents, heading.Buttons = []ui.NavLink{{Label: "Tasks", URL: "tasks"}}, []ui.Node{add}
		}
	}
	if _, err := r.findOwnQueue(); statusOf(err) == http.StatusNotFound { // it has only timers or schedules so far
		heading.Buttons = nil
	}
	for i, tab := range heading.Tabs {
		heading.Tabs[i].Current, heading.Tabs[i].URL = tab.URL == r.name, link(tab.URL, "queue", r.queue())
	}
	return heading
}

// listHeading is the heading of a list that may be limited to one queue.
func listHeading(r *request, title string) ui.Heading {
	if r.queue() != "" {
		return queueHeading(r)
	}
	return ui.Heading{Title: title}
}

func queuePage(r *request) (ui.Heading, []panel) {
	return queueHeading(r), []panel{
		{id: "counts", load: loadQueueCounts, live: true},
		historyPanel(r),
		{id: "groups", title: "Consumer groups", load: loadGroups, live: true},
		{id: "kind", title: "Task or log", load: loadKind, deferred: true},
	}
}

// unorderedNotice is empty unless the queue in the URL is unordered.
func unorderedNotice(r *request) (ui.Node, error) {
	options, err := queueOptions(r)
	unordered := slices.ContainsFunc(options, func(o wire.QueueOption) bool { return o.Name == "ordered" && string(o.Value) == "false" })
	return ui.If(unordered, ui.Notice(ui.Neutral, "The queue is unordered: a slow or failing message does not delay the others.")), err
}

func loadQueueCounts(r *request) (ui.Node, error) {
	q, err := r.findOwnQueue()
	if err != nil {
		return nil, err
	}
	unordered, err := unorderedNotice(r)
	if err != nil {
		return nil, err
	}
	drain, err := loadTimeToDrain(r)
	paused := ui.Notice(ui.Warning, "The queue has been paused since "+ui.UTC(orZero(q.PausedAt))+". No group receives messages.")
	return ui.Join(ui.If(q.PausedAt != nil, paused), unordered, ui.Figures(
		ui.Labeled("Pending", counted(q.CountedAt, ui.Count(q.Pending))),
		ui.Labeled("Lag", counted(q.CountedAt, ui.Seconds(q.LagSeconds))),
		ui.Labeled("Time to drain", drain),
		ui.Labeled("Dead letters", counted(q.CountedAt, deadLetterCount(q.DeadLetters, r.scope("queue")))),
		ui.Labeled("Messages", counted(q.CountedAt, ui.Count(q.Messages))),
		ui.Labeled("Size", queueSize(q)),
		ui.Labeled("Held by", heldBy(q)),
	), ui.Footer(countedAt(q.CountedAt)+drainNote,
		pauseButton(r, "queue", r.scope("queue"), q.PausedAt != nil))), err
}

package console

import (
	"cmp"
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

func searchPage(r *request) (ui.Heading, []panel) {
	term := r.searchTerm()
	panels := []panel{{id: "jobs", title: "Jobs with this id", load: searchJobsByID, deferred: true}}
	if id := wire.DjangoTransactionID("", term); id != "" {
		panels = append(panels,
			panel{id: "task-messages", title: "Messages of this Django task", load: searchMessages(id), deferred: true},
			panel{id: "task-dead-letters", title: "Dead letters of this Django task", load: searchDeadLetters(id), deferred: true},
		)
	}
	return ui.Heading{Title: "Results for “" + term + "”"}, append(panels,
		panel{id: "messages", title: "Messages with this transaction id", load: searchMessages(term), deferred: true},
		panel{id: "names", title: "Queues and groups", load: searchNames},
		panel{id: "dead-letters", title: "Dead letters with this transaction id", load: searchDeadLetters(term), deferred: true},
	)
}

// searchTerm ignores the spaces around pasted text.
func (r *request) searchTerm() string {
	return cmp.Or(strings.TrimSpace(r.query.Get("q")), r.query.Get("q"))
}

func searchJobsByID(r *request) (ui.Node, error) {
	if r.searchTerm() == "" {
		return ui.Absent(), nil
	}
	found, err := get[wire.LocatedJobs](r, "jobs/locate", params("transactionId", r.searchTerm()))
	table := ui.NewTable("Jobs with this id", ui.Col("Task"), ui.Col("State"), ui.Col("Enqueued"))
	for _, reference := range found.References {
		j, err := get[wire.Job](r, apiPath("jobs/%s", reference), params("explain", "true"))
		if err != nil {
			return nil, err
		}
		if d := j.Details; d != nil && isInternalGroup(orZero(j.ConsumerGroup)) {
			table.Add(reference, ui.Link(link("job", "reference", reference), ui.Name(d.Task)), jobBadge(j, d.Postponed), ui.Optional(d.CreatedAt, ui.Time))
		}
	}
	return table.Or(ui.Absent()), err
}

func searchMessages(id string) func(*request) (ui.Node, error) {
	return func(r *request) (ui.Node, error) {
		return messageResults(r, with(r.listQuery(), "transactionId", id),
			ui.Empty("No message", "", ui.LinkButton(link("messages", "text", r.searchTerm()), "Search payloads instead")))
	}
}

func searchDeadLetters(id string) func(*request) (ui.Node, error) {
	return func(r *request) (ui.Node, error) {
		list, err := get[wire.DeadLetterPage](r, "dlq/search", params("transactionId", id, "limit", pageSize, "preview", "true"))
		table := ui.NewTable("Dead letters", deadLetterColumns()...)
		for _, letter := range list.Messages {
			table.Add(letter.ID, deadLetterCells(letter, false)...)
		}
		return table.Or(ui.Empty("No dead letter", "")), err
	}
}

func searchNames(r *request) (ui.Node, error) {
	query := params("search", r.searchTerm(), "sort", "name", "limit", "10")
	queues, err := get[wire.QueueStatsPage](r, "stats/queues", query)
	if err != nil {
		return nil, err
	}
	groups, err := get[wire.GroupStatsPage](r, "stats/groups", query)
	if err != nil || queues.Total+groups.Total == 0 {
		return ui.Empty("No queue or group", ""), err
	}
	table := ui.NewTable("Queues and groups", ui.Col("Name"), ui.Col("Kind"), ui.Num("Pending"))
	for _, q := range queues.Queues {
		table.Add(q.Name, queueLink(q.Name), ui.Text("Queue"), counted(q.CountedAt, ui.Count(q.Pending)))
	}
	for _, g := range groups.Groups {
		table.Add(g.Queue+"\x00"+g.ConsumerGroup, groupLink(g.Queue, g.ConsumerGroup),
			ui.Prose("Group on "+ui.DisplayName(g.Queue)), counted(g.CountedAt, ui.Count(g.Pending)))
	}
	return ui.Join(table, ui.Footer(ui.Plural(queues.Total, "queue")+" and "+ui.Plural(groups.Total, "group")+".",
		ui.If(queues.Next != "", ui.LinkButton(link("queues", "search", r.searchTerm()), "All matching queues")),
		ui.If(groups.Next != "", ui.LinkButton(link("groups", "search", r.searchTerm()), "All matching groups")))), nil
}

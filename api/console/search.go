package console

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/google/uuid"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
)

func searchPage(r *request) (ui.Heading, []panel) {
	term := r.searchTerm()
	byName := func(load loader) loader {
		if utf8.RuneCountInString(term) > ident.MaxName { // as a reference can be
			return fixed(ui.Absent())
		}
		return load
	}
	panels := []panel{
		{id: "tasks", title: "Tasks", load: byName(searchTasks)},
		{id: "workers", title: "Workers", load: searchWorkers},
		{id: "jobs", title: "Jobs with this id or reference", load: searchJobsByID, deferred: true},
	}
	if id, err := uuid.Parse(term); err == nil {
		panels = append(panels,
			panel{id: "message", title: "Message with this id", load: searchMessageByID(id), deferred: true},
			panel{id: "dead-letter", title: "Dead letter with this id", load: searchDeadLetterByID(id)},
		)
	}
	if id := wire.DjangoTransactionID("", term); id != "" {
		panels = append(panels,
			panel{id: "task-messages", title: "Messages of this Django task", load: searchMessages(id), deferred: true},
			panel{id: "task-dead-letters", title: "Dead letters of this Django task", load: searchDeadLetters(id), deferred: true},
		)
	}
	return ui.Heading{Title: "Results for “" + term + "”"}, append(panels,
		panel{id: "messages", title: "Messages with this transaction id", load: searchMessages(term), deferred: true},
		panel{id: "names", title: "Queues and groups", load: byName(searchNames)},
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
	found, isReference := wire.LocatedJobs{References: []string{r.searchTerm()}}, wire.ReferenceFields(r.searchTerm()) != nil
	var err error
	if !isReference {
		found, err = get[wire.LocatedJobs](r, "jobs/locate", params("transactionId", r.searchTerm()))
	}
	table := ui.NewTable("Matching jobs", ui.Col("Task"), ui.Col("State"), ui.Col("Enqueued"))
	for _, reference := range found.References {
		j, err := get[wire.Job](r, apiPath("jobs/%s", reference), params("explain", "true"))
		if err != nil {
			return nil, err
		}
		if isReference && j.State == "unknown" {
			return ui.Empty("No job", "This is the reference of a job, but retention may have deleted it."), nil
		}
		if d := j.Details; d != nil && (isReference || wire.IsInternalGroup(orZero(j.ConsumerGroup))) {
			table.Add(reference, ui.Link(link("job", "reference", reference), ui.Name(d.Task)), jobBadge(j, d.Postponed), ui.Optional(d.CreatedAt, ui.Time))
		}
	}
	return table.Or(ui.Absent()), err
}

// searchMessageByID first looks at the time in the id, at which its message was stored unless that was a timer.
func searchMessageByID(id uuid.UUID) loader {
	return func(r *request) (ui.Node, error) {
		all, at := params("messageId", id.String()), time.Unix(id.Time().UnixTime())
		var found wire.MessageSearchPage
		var err error
		if id.Version() == 7 {
			found, err = firstMessages(r, with(all, "from", timestamp(at), "to", timestamp(at.Add(time.Millisecond))))
		}
		if err == nil && len(found.Messages) == 0 {
			found, err = firstMessages(r, all)
		}
		switch {
		case len(found.Messages) == 0 && found.Next != "":
			return ui.Empty("No match so far", "The search has not covered all messages yet.",
				ui.LinkButton(withQuery("messages", with(all, "after", found.Next)), "Continue searching")), err
		case len(found.Messages) == 0 || found.Messages[0].TransactionID == r.searchTerm(): // another panel has it
			return ui.Absent(), err
		}
		return messageTable(found.Messages, ""), err
	}
}

func searchDeadLetterByID(id uuid.UUID) loader {
	return func(r *request) (ui.Node, error) {
		letter, err := findDeadLetter(r, id.String())
		if statusOf(err) == http.StatusNotFound {
			return ui.Absent(), nil
		}
		table := ui.NewTable("Dead letter", deadLetterColumns(false)...)
		table.Add(letter.ID, deadLetterCells(letter, false)...)
		return table, err
	}
}

// maxNames is the number of matching names of each kind that the page lists.
const maxNames = 10

// searchTasks also finds the Django tasks that share a queue.
func searchTasks(r *request) (ui.Node, error) {
	list, err := get[wire.TaskStatsPage](r, "stats/tasks", params("search", r.searchTerm(), "sort", "name", "limit", fmt.Sprint(maxNames), "seconds", recentSeconds))
	if len(list.Tasks) == 0 {
		return ui.Absent(), err
	}
	table := ui.NewTable("Tasks", ui.Col("Task"), ui.Col("Health"), ui.Num("Pending"))
	for _, t := range list.Tasks {
		if r.isSearched(t.Queue) || len(t.Functions) == 0 {
			table.Add(t.Queue, taskLink(t.Queue), ui.Badge(healthLabel(t.Health.State)), counted(t.CountedAt, ui.Count(t.Unfinished.Pending)))
		}
		for _, f := range t.Functions {
			if jobs := link("jobs", "queue", t.Queue, "task", f.Name); r.isSearched(f.Name) {
				table.Add(jobs, ui.Join(ui.Link(jobs, ui.Name(f.Name)), ui.Note("in "+ui.DisplayName(t.Queue))),
					ui.Unless(f.FailingJobs == 0, ui.Badge(healthLabel("failing"))), ui.Count(f.Unfinished.Pending))
			}
		}
	}
	return ui.Join(table, ui.If(list.Next != "", ui.Footer("", ui.LinkButton(link("tasks", "search", r.searchTerm()), "All matching tasks")))), err
}

func (r *request) isSearched(name string) bool {
	return strings.Contains(strings.ToLower(name), strings.ToLower(r.searchTerm()))
}

func searchWorkers(r *request) (ui.Node, error) {
	list, err := get[wire.WorkerList](r, "workers", nil)
	workers := slices.DeleteFunc(list.Workers, func(w wire.ListedWorker) bool { return !r.isSearched(w.Name) })
	table := ui.NewTable("Workers", ui.Col("Worker"), ui.Num("Running"))
	for _, w := range workers[:min(len(workers), maxNames)] {
		table.Add(w.ID, workerLink(w.Name), ui.Count(runningJobs(w)))
	}
	return ui.Join(table.Or(ui.Absent()), ui.If(len(workers) > maxNames, ui.Footer(ui.Plural(len(workers), "worker")+" match.", ui.LinkButton("workers", "All workers")))), err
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
		table := ui.NewTable("Dead letters", deadLetterColumns(false)...)
		for _, letter := range list.Messages {
			table.Add(letter.ID, deadLetterCells(letter, false)...)
		}
		return table.Or(ui.Empty("No dead letter", "")), err
	}
}

func searchNames(r *request) (ui.Node, error) {
	query := params("search", r.searchTerm(), "sort", "name", "limit", fmt.Sprint(maxNames))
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

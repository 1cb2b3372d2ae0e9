package console

import (
	"cmp"
	"net/url"
	"strings"

	"github.com/dustin/go-humanize"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// maxJobGroups is the number of groups between which the list of jobs can switch. Each group's page links to its own.
const maxJobGroups = "12"

// jobScope is the group whose jobs a page shows, and the other groups of the queue.
type jobScope struct {
	queue, group string
	groups       []wire.GroupStats
	partitions   int64 // of the queue; a group counts only those in which it has a cursor
}

func (s jobScope) route(name string) string {
	return apiPath("consumer-groups/%s/queues/%s/"+name, s.group, s.queue)
}

// findJobScope chooses the group with the most pending messages, unless the URL names one.
func findJobScope(r *request) (jobScope, error) {
	q, err := queueStats(r, r.queue())
	if err != nil {
		return jobScope{}, err
	}
	list, err := get[wire.GroupStatsPage](r, "stats/groups", params("queue", r.queue(), "sort", "pending", "limit", maxJobGroups))
	scope := jobScope{queue: r.queue(), group: r.group(), groups: list.Groups, partitions: q.Partitions}
	if len(list.Groups) > 0 {
		scope.group = cmp.Or(scope.group, list.Groups[0].ConsumerGroup)
	}
	scope.group = cmp.Or(scope.group, queueMode)
	return scope, err
}

func (r *request) jobState() string { return cmp.Or(r.query.Get("state"), "pending") }

func jobsPage(r *request) (ui.Heading, []panel) {
	if r.queue() == "" {
		return queueHeading(r), []panel{{id: "counts", load: fixed(ui.Paragraph("The jobs of a queue without a name cannot be listed."))}}
	}
	show := shared(r, findJobScope)
	list := panel{id: "list", load: show(loadJobs), controls: r.quickFilter("partition", "Partition"), deferred: true}
	if r.jobState() == "scheduled" {
		list = panel{id: "list", load: show(loadScheduledJobs), live: true}
	}
	list.title = jobStateLabel(r.jobState())
	return queueHeading(r), []panel{
		{id: "counts", load: show(loadJobCounts), deferred: true},
		list,
		{id: "limited", title: "Partitions at a limit", load: show(loadLimitedPartitions), deferred: true},
	}
}

func jobStateLabel(state string) string { return capitalize(strings.ReplaceAll(state, "_", " ")) }

func loadJobCounts(r *request, scope jobScope) (ui.Node, error) {
	counts, err := get[wire.JobCounts](r, scope.route("job-counts"), params("maxPartitions", r.maxPartitions()))
	var groups, states []ui.NavLink
	for _, g := range scope.groups {
		groups = append(groups, ui.NavLink{Label: groupName(g.ConsumerGroup), URL: r.here("group", g.ConsumerGroup), Current: g.ConsumerGroup == scope.group})
	}
	for _, c := range []struct {
		state string
		jobs  int64
	}{{"scheduled", counts.Scheduled}, {"pending", counts.Pending}, {"running", counts.Running}, {"retrying", counts.Retrying},
		{"dead_letter", counts.DeadLetter}, {"canceled", counts.Canceled}, {"completed", counts.Completed}} {
		label := jobStateLabel(c.state) + " " + humanize.Comma(c.jobs)
		if counts.Partial && c.state != "scheduled" {
			label += "+"
		}
		states = append(states, ui.NavLink{Label: label, URL: r.here("group", scope.group, "state", c.state), Current: c.state == r.jobState()})
	}
	asOf, live := liveIfSmall(scope.partitions)
	return ui.Join(ui.Switcher("State", states), ui.If(counts.Partial, r.partialNotice("the counts with + may be much higher")),
		ui.Footer("The states in group "+groupName(scope.group)+"."+asOf, ui.If(len(groups) > 1, ui.Switcher("Group", groups))), live), err
}

func loadJobs(r *request, scope jobScope) (ui.Node, error) {
	list, err := get[wire.JobPage](r, scope.route("jobs"), with(r.listQuery("partition"), "state", r.jobState()))
	table := ui.NewTable("Jobs", ui.Col("Transaction id"), ui.Col("Partition"), ui.Col("State"), ui.Num("Attempts"), ui.Col("Stored"), ui.Actions())
	for _, j := range list.Jobs {
		address := params("reference", j.Reference, "group", scope.group)
		table.Add(j.Reference, ui.Link(withQuery("job", address), idExcerpt(j.TransactionID)), ui.Name(j.Partition),
			jobSummary(j.Job), ui.Optional(j.Attempts, ui.Count), ui.Optional(j.CreatedAt, ui.Time), jobButtons(r, j.Job, address))
	}
	empty := r.emptyList(ui.Empty("No jobs in this state", ""), "partition")
	if list.Next != "" {
		empty = ui.Empty("No jobs so far", "Further partitions follow on the next page.")
	}
	asOf, live := liveIfSmall(scope.partitions)
	return ui.Join(table.Or(empty), r.pager("Ordered by partition."+asOf, list.Next), live), err
}

func loadScheduledJobs(r *request, scope jobScope) (ui.Node, error) {
	list, err := get[wire.TimerPage](r, apiPath("timers/%s", scope.queue), r.listQuery())
	table := ui.NewTable("Jobs", ui.Col("Transaction id"), ui.Col("Partition"), ui.Col("Timer"), ui.Col("Due"), ui.Actions())
	for _, t := range list.Rows {
		address := jobAddress(scope.queue, t.Partition, t.Txn, scope.group)
		table.Add(t.TimerKey, ui.Link(withQuery("job", address), idExcerpt(t.Txn)), ui.Name(t.Partition),
			ui.Link(link("timer", "queue", scope.queue, "key", t.TimerKey), idExcerpt(t.TimerKey)), timeText(t.DeliverAt),
			jobButtons(r, wire.Job{State: "scheduled"}, address))
	}
	return ui.Join(table.Or(r.emptyList(ui.Empty("No jobs in this state", ""))), r.pager("Ordered by the key of the timer.", orZero(list.NextAfter))), err
}

// jobAddress returns the parameters of a job's page if its reference is not known.
func jobAddress(queue, partition, id, group string) url.Values {
	return params("queue", queue, "partition", partition, "transactionId", id, "group", group)
}

func loadLimitedPartitions(r *request, scope jobScope) (ui.Node, error) {
	query := with(nil, "limit", pageSize, "after", r.query.Get("limitedAfter"))
	list, err := get[wire.LimitedPartitionPage](r, scope.route("limited-partitions"), query)
	table := ui.NewTable("Partitions at a limit", ui.Col("Partition"), ui.Col("Limit"), ui.Num("Waiting"), ui.Col("Next delivery"))
	for _, p := range list.Partitions {
		limit, next := "Rate", ui.Optional(p.NextTokenAt, ui.Time)
		if p.Limit == "partitionConcurrency" {
			limit, next = "Concurrency", ui.Text("When a job ends")
		}
		table.Add(p.PartitionID, ui.Link(r.here("partition", p.Partition, "state", "pending"), ui.Name(p.Partition)), ui.Badge(ui.Accent, limit), ui.Count(p.Waiting), next)
	}
	asOf, live := liveIfSmall(scope.partitions)
	return ui.Join(table.Or(ui.Paragraph("No partition is at a limit.")), live, ui.Footer(strings.TrimSpace(asOf),
		ui.If(list.Next != "", ui.LinkButton(r.here("limitedAfter", list.Next), "More partitions")),
		r.button(ui.Neutral, "Set limits", "limit-group", params("queue", scope.queue, "group", scope.group)))), err
}

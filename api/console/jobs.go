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
}

func (s jobScope) route(name string) string {
	return apiPath("consumer-groups/%s/queues/%s/"+name, s.group, s.queue)
}

// findJobScope chooses the group with the most pending messages, unless the URL names one.
func findJobScope(r *request) (jobScope, error) {
	list, err := get[wire.GroupStatsPage](r, "stats/groups", params("queue", r.queue(), "sort", "pending", "limit", maxJobGroups))
	scope := jobScope{queue: r.queue(), group: r.group(), groups: list.Groups}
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

// liveness keeps a panel live if it visits few partitions.
func (s jobScope) liveness() (note string, marker ui.Node) {
	var partitions int64
	for _, g := range s.groups {
		partitions = max(partitions, g.Partitions)
	}
	return liveIfSmall(partitions)
}

func loadJobCounts(r *request, scope jobScope) (ui.Node, error) {
	counts, err := get[map[string]int64](r, scope.route("job-counts"), nil)
	var groups, states []ui.NavLink
	for _, g := range scope.groups {
		groups = append(groups, ui.NavLink{Label: groupName(g.ConsumerGroup), URL: r.here("group", g.ConsumerGroup), Current: g.ConsumerGroup == scope.group})
	}
	for _, state := range []string{"scheduled", "pending", "running", "retrying", "dead_letter", "canceled", "completed"} {
		states = append(states, ui.NavLink{Label: jobStateLabel(state) + " " + humanize.Comma(counts[state]),
			URL: r.here("group", scope.group, "state", state), Current: state == r.jobState()})
	}
	asOf, live := scope.liveness()
	return ui.Join(ui.Switcher("State", states),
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
	asOf, live := scope.liveness()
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
	asOf, live := scope.liveness()
	return ui.Join(table.Or(ui.Paragraph("No partition is at a limit.")), live, ui.Footer(strings.TrimSpace(asOf),
		ui.If(list.Next != "", ui.LinkButton(r.here("limitedAfter", list.Next), "More partitions")),
		r.button(ui.Neutral, "Set limits", "limit-group", params("queue", scope.queue, "group", scope.group)))), err
}

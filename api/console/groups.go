package console

import (
	"cmp"
	"maps"
	"net/http"
	"time"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// laggingAfter is the age of its oldest pending message from which a group is lagging, as in the API.
const laggingAfter = 5 * time.Minute

func groupState(g wire.GroupStats) (ui.Tone, string) {
	switch {
	case g.CountedAt == nil:
		return ui.Neutral, "Not counted"
	case g.OldestPendingAt == nil:
		return ui.Neutral, "Up to date"
	case g.StuckPartitions > 0:
		return ui.Danger, "Stuck"
	case g.CountedAt.Sub(*g.OldestPendingAt) > laggingAfter:
		return ui.Warning, "Lagging"
	}
	return ui.Neutral, "Behind"
}

func groupsPage(r *request) (ui.Heading, []panel) {
	return ui.Heading{Title: "Consumer groups"},
		[]panel{{id: "groups", controls: r.quickFilter("search", "Group name"), load: loadGroups, live: true}}
}

func loadGroups(r *request) (ui.Node, error) {
	sort := r.sorting("lag")
	query := with(r.listQuery("search"), "sort", sort.key)
	maps.Copy(query, r.scope("queue"))
	list, err := get[wire.GroupStatsPage](r, "stats/groups", query)
	if err != nil || len(list.Groups) == 0 {
		return r.emptyList(ui.Empty("No consumer groups", "A group is created by its first pop."), "search"), err
	}
	table := ui.NewTable("Consumer groups", sort.by("name", ui.Col("Group")), ui.Col("Queue"), ui.Col("State"), sort.by("lag", ui.Num("Lag")),
		sort.by("age", ui.Num("Oldest")), ui.Num("Partitions behind"), ui.Num("Consumed"), ui.Col("Last active"))
	var at *time.Time
	for _, g := range list.Groups {
		at = earlier(at, g.CountedAt)
		table.Add(g.Queue+"\x00"+g.ConsumerGroup, groupLink(g.Queue, g.ConsumerGroup), queueLink(g.Queue), ui.Badge(groupState(g)),
			counted(g.CountedAt, ui.Count(g.Lag)), ageWhenCounted(g.OldestPendingAt, g.CountedAt), counted(g.CountedAt, ui.Count(g.LaggingPartitions)),
			counted(g.CountedAt, perSecond(g.ConsumedPerSecond)), ui.Optional(g.LastActiveAt, ui.Time))
	}
	return ui.Join(table, r.pager(ui.Plural(list.Total, "group")+". "+countedAt(at), list.Next)), nil
}

// group returns the name of the group in the URL.
func (r *request) group() string { return r.query.Get("group") }

func groupStats(r *request) (wire.GroupStats, error) {
	list, err := get[wire.GroupStatsPage](r, "stats/groups", params("queue", r.queue(), "consumerGroup", r.group(), "sort", "name", "limit", "1"))
	if len(list.Groups) == 0 || list.Groups[0].Queue != r.queue() || list.Groups[0].ConsumerGroup != r.group() {
		return wire.GroupStats{}, cmp.Or(err, notFound("Queue "+ui.DisplayName(r.queue())+" has no group "+groupName(r.group())+"."))
	}
	return list.Groups[0], nil
}

func groupPage(r *request) (ui.Heading, []panel) {
	scope := r.scope("queue", "group")
	heading := ui.Heading{
		Title:   groupName(r.group()),
		Parents: []ui.NavLink{{Label: "Groups", URL: "groups"}, {Label: ui.DisplayName(r.queue()), URL: link("queue", "queue", r.queue())}},
		Buttons: []ui.Node{r.button(ui.Danger, "Delete group", "delete-group", scope), r.button(ui.Neutral, "Seek all partitions", "seek", scope)},
	}
	return heading, []panel{
		{id: "counts", load: loadGroupCounts, live: true},
		{id: "partitions", title: "Partitions", controls: r.quickFilter("prefix", "Partition prefix"), load: loadGroupPartitions, deferred: true},
	}
}

func loadGroupCounts(r *request) (ui.Node, error) {
	g, err := groupStats(r)
	return ui.Join(ui.Figures(
		ui.Labeled("Lag", counted(g.CountedAt, ui.Count(g.Lag))),
		ui.Labeled("Oldest pending", ageWhenCounted(g.OldestPendingAt, g.CountedAt)),
		ui.Labeled("Consumed", counted(g.CountedAt, perSecond(g.ConsumedPerSecond))),
		ui.Labeled("Partitions behind", counted(g.CountedAt, ui.Count(g.LaggingPartitions))),
		ui.Labeled("Partitions stuck", counted(g.CountedAt, ui.Count(g.StuckPartitions))),
		ui.Labeled("Active leases", counted(g.CountedAt, ui.Count(g.Leases))),
	), ui.Footer(countedAt(g.CountedAt), ui.Badge(groupState(g)))), err
}

func confirmGroup(r *request) string { return groupName(r.group()) }

func deleteGroupDialog(r *request) (ui.Dialog, error) {
	g, err := groupStats(r)
	return ui.Dialog{
		Title: "Delete group " + groupName(r.group()) + " from " + ui.DisplayName(r.queue()), Submit: "Delete group", Danger: true,
		Command: command("group delete", []string{r.group(), r.queue()}, "--yes"),
		Body: ui.Join(
			ui.Notice(ui.Danger, "The group loses its positions, and retention no longer waits for it. If it pops again, it starts as a new group."),
			ui.Figures(
				ui.Labeled("Partitions", counted(g.CountedAt, ui.Count(g.Partitions))),
				ui.Labeled("Pending messages", counted(g.CountedAt, ui.Count(g.Lag)))),
			ui.Muted(countedAt(g.CountedAt))),
	}, err
}

func deleteGroup(r *request) (outcome, error) {
	route := apiPath("consumer-groups/%s/queues/%s?deleteMetadata=true", r.group(), r.queue())
	_, err := call[wire.DeleteGroupResponse](r, http.MethodDelete, route, nil)
	return outcome{summary: "Deleted group " + groupName(r.group()) + ".", location: link("queue", "queue", r.queue())}, err
}

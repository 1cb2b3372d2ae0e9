package console

import (
	"cmp"
	"maps"
	"net/http"
	"strings"
	"time"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// groupState returns the tone and the label of a group's state. SQL defines the states.
func groupState(g wire.GroupStats) (ui.Tone, string) {
	state, tone := cmp.Or(orZero(g.GroupState), "not_counted"), ui.Warning
	if c := orZero(g.Controls); c.Paused || c.QueuePaused { // known before the first count
		state = "paused"
	}
	switch state {
	case "not_counted", "up_to_date", "behind":
		tone = ui.Neutral
	case "limited":
		tone = ui.Accent
	case "stuck":
		tone = ui.Danger
	}
	return tone, capitalize(strings.ReplaceAll(state, "_", " "))
}

// capitalize turns a keyword of the API into a label.
func capitalize(word string) string { return strings.ToUpper(word[:1]) + word[1:] }

func groupsPage(r *request) (ui.Heading, []panel) {
	return ui.Heading{Title: "Consumer groups"},
		[]panel{{id: "groups", controls: r.quickFilter("search", "Group name"), load: loadGroups, live: true}}
}

func loadGroups(r *request) (ui.Node, error) {
	sort := r.sorting("pending")
	query := with(r.listQuery("search"), "sort", sort.key)
	maps.Copy(query, r.scope("queue"))
	list, err := get[wire.GroupStatsPage](r, "stats/groups", query)
	if err != nil || len(list.Groups) == 0 {
		return r.emptyList(ui.Empty("No consumer groups", "A group is created by its first pop."), "search"), err
	}
	table := ui.NewTable("Consumer groups", sort.by("name", ui.Col("Group")), ui.Col("Queue"), sort.by("state", ui.Col("State")),
		sort.by("pending", ui.Num("Pending")), sort.by("age", ui.Num("Lag")), ui.Num("Partitions behind"), ui.Num("Consumed"), ui.Col("Last active"))
	var at *time.Time
	for _, g := range list.Groups {
		at = earlier(at, g.CountedAt)
		table.Add(g.Queue+"\x00"+g.ConsumerGroup, groupLink(g.Queue, g.ConsumerGroup), queueLink(g.Queue), ui.Badge(groupState(g)),
			counted(g.CountedAt, ui.Count(g.Pending)), counted(g.CountedAt, ui.Seconds(g.LagSeconds)), counted(g.CountedAt, ui.Count(g.LaggingPartitions)),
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
	show, scope := shared(r, groupStats), r.scope("queue", "group")
	heading := ui.Heading{
		Title:   groupName(r.group()),
		Parents: []ui.NavLink{{Label: "Groups", URL: "groups"}, {Label: ui.DisplayName(r.queue()), URL: link("queue", "queue", r.queue())}},
		Buttons: []ui.Node{ui.LinkButton(withQuery("jobs", scope), "Show jobs")},
	}
	if r.mayMoveGroup() {
		heading.Buttons = append([]ui.Node{r.button(ui.Danger, "Delete group", "delete-group", scope),
			r.button(ui.Neutral, "Seek all partitions", "seek", scope)}, heading.Buttons...)
	}
	panels := []panel{
		{id: "counts", load: show(groupCounts), live: true},
		{id: "controls", title: "Pause and limits", load: show(groupControls), live: true},
		{id: "partitions", title: "Partitions", controls: r.quickFilter("prefix", "Partition prefix"), load: loadGroupPartitions, deferred: true},
	}
	if r.queue() != "" { // the API cannot select the history of the unnamed queue
		panels = append(panels, historyPanel(r))
	}
	return heading, append(panels, panel{id: "consumers", title: "Consumers", load: loadConsumers, deferred: true})
}

func groupCounts(r *request, g wire.GroupStats) (ui.Node, error) {
	unordered, err := unorderedNotice(r)
	if err != nil {
		return nil, err
	}
	drain, err := loadTimeToDrain(r)
	unsubscribed := ui.Notice(ui.Neutral, "The group pops only from named partitions, and its counts cover only the partitions that it has started. The list below also has the others.")
	return ui.Join(ui.If(g.SubscriptionMode == nil && g.ConsumerGroup != queueMode, unsubscribed), unordered, ui.Figures(
		ui.Labeled("State", ui.Badge(groupState(g))),
		ui.Labeled("Pending", counted(g.CountedAt, ui.Count(g.Pending))),
		ui.Labeled("Lag", counted(g.CountedAt, ui.Seconds(g.LagSeconds))),
		ui.Labeled("Time to drain", drain),
		ui.Labeled("Consumed", counted(g.CountedAt, perSecond(g.ConsumedPerSecond))),
		ui.Labeled("Partitions behind", counted(g.CountedAt, ui.Count(g.LaggingPartitions))),
		ui.Labeled("Partitions stuck", counted(g.CountedAt, ui.Count(g.StuckPartitions))),
		ui.Labeled("Active leases", counted(g.CountedAt, ui.Count(g.Leases))),
	), ui.Footer(countedAt(g.CountedAt)+drainNote)), err
}

func confirmGroup(r *request) string { return groupName(r.group()) }

func deleteGroupDialog(r *request) (ui.Dialog, error) {
	g, err := groupStats(r)
	if err != nil {
		return ui.Dialog{}, err
	}
	letters, err := get[wire.DeadLetterSummary](r, "dlq/summary", params("queue", r.queue(), "consumerGroup", r.group()))
	if err != nil {
		return ui.Dialog{}, err
	}
	depth, err := get[wire.QueueDepth](r, apiPath("resources/queues/%s/depth", r.queue()), params("group", r.group(), "partitions", "false"))
	r.onlyIfShown("pending", depth.Pending, "messages arrived for the group")
	r.onlyIfShown("processing", depth.Processing, "a consumer of the group received messages")
	controls := orZero(g.Controls)
	hasLimits := controls.MaxConcurrency != nil || controls.RateLimit != nil || controls.PartitionConcurrency != nil || controls.PartitionRate != nil
	return ui.Dialog{
		Title: "Delete group " + groupName(r.group()) + " from " + ui.DisplayName(r.queue()), Submit: "Delete group", Danger: true,
		Command: command("group delete", []string{r.group(), r.queue()}, "--yes"),
		Body: ui.Join(
			ui.Notice(ui.Danger, "The group loses its positions and leases, and retention no longer waits for it. If it pops again, it starts as a new group."),
			ui.Figures(ui.Labeled("Pending messages", ui.Count(depth.Pending)), ui.Labeled("Being processed", ui.Count(depth.Processing))),
			ui.If(depth.Approximate, ui.Paragraph(tooLargeToCount)),
			ui.If(controls.Paused || hasLimits, ui.Notice(ui.Warning, "Its pause and limits are deleted too.")),
			ui.If(letters.Total > 0, ui.Paragraph("It leaves "+ui.Plural(letters.Total, "dead letter")+", which can then be redriven only to every group."))),
	}, err
}

func deleteGroup(r *request) (outcome, error) {
	route := apiPath("consumer-groups/%s/queues/%s?deleteMetadata=true", r.group(), r.queue())
	_, err := call[wire.DeleteGroupResponse](r, http.MethodDelete, route, nil)
	return outcome{summary: "Deleted group " + groupName(r.group()) + ".", location: link("queue", "queue", r.queue())}, err
}

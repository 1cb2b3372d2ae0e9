package console

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

func partitionsPage(r *request) (ui.Heading, []panel) {
	return queueHeading(r), []panel{{id: "partitions", controls: r.quickFilter("prefix", "Partition prefix"), load: loadPartitions}}
}

// listPartitions returns a page of partitions and its footer. Any order but by name scans up to maxPartitions.
func listPartitions(r *request, sort sorting, query url.Values) (list wire.PartitionPage, footer ui.Node, err error) {
	q, err := queueStats(r, r.queue())
	if err != nil {
		return list, nil, err
	}
	list, err = get[wire.PartitionPage](r, apiPath("resources/queues/%s/partitions", q.Name), with(query, "sort", sort.key, "maxPartitions", r.maxPartitions()))
	if sort.key == "name" {
		note, live := liveIfSmall(openRows(q, list))
		return list, ui.Join(r.pager(strings.TrimSpace(note), list.Next), live), err
	}
	note, live := liveIfSmall(q.Partitions + openRows(q, list))
	all := ui.LinkButton(r.here("sort", "name"), "All partitions")
	return list, ui.Join(r.pager("Only partitions with pending messages are listed."+note, list.Next, all), live), err
}

// partitionTable returns the table of a list, or empty if that is known to have no rows.
func partitionTable(r *request, list wire.PartitionPage, table *ui.Table, empty ui.Node) ui.Node {
	if list.Partial {
		return ui.Join(r.partialNotice("others may be further behind"), table.Or(nil))
	}
	return table.Or(empty)
}

// openRows estimates the work that open messages add to a list. On an unordered queue, every pending message may be in
// back-off and have a row, which is read much faster than that of a partition.
func openRows(q wire.QueueStats, list wire.PartitionPage) int64 {
	if anyUnordered(list) {
		return q.Pending / 100
	}
	return 0
}

func anyUnordered(list wire.PartitionPage) bool {
	return slices.ContainsFunc(list.Partitions, func(p wire.PartitionState) bool { return p.Unordered })
}

func loadPartitions(r *request) (ui.Node, error) {
	sort := r.sorting("name")
	list, footer, err := listPartitions(r, sort, r.listQuery("prefix"))
	table := ui.NewTable("Partitions", sort.by("name", ui.Col("Partition")), sort.by("pending", ui.Num("Pending")), sort.by("age", ui.Num("Lag")),
		ui.Col("Slowest group"), ui.Num("Dead letters"), ui.Num("Messages"), ui.Num("Size"), ui.Col("Last push"))
	for _, p := range list.Partitions {
		table.Add(p.ID, partitionLink(r.queue(), p.Name), ui.Count(p.Pending), ui.Seconds(p.LagSeconds),
			ui.Optional(p.ConsumerGroup, func(group string) ui.Node { return groupLink(r.queue(), group) }),
			deadLetterCount(p.DeadLetters, params("queue", r.queue(), "partition", p.Name)),
			ui.Count(p.Messages), ui.Bytes(p.SizeBytes), ui.Optional(p.LastPushAt, ui.Time))
	}
	empty := ui.Empty("No partitions", "The first push to a partition creates it.")
	return ui.Join(partitionTable(r, list, table, r.emptyList(empty, "prefix", "sort")), footer), err
}

func loadGroupPartitions(r *request) (ui.Node, error) {
	// A blocked partition has the longest lag, but not always the most messages. The page is short because other panels follow.
	sort := r.sorting("age")
	list, footer, err := listPartitions(r, sort, with(r.listQuery("prefix"), "consumerGroup", r.group(), "limit", "10"))
	table := ui.NewTable("Partitions", sort.by("name", ui.Col("Partition")), ui.Col("State"), sort.by("pending", ui.Num("Pending")),
		sort.by("age", ui.Num("Lag")), ui.Col("Next message"), ui.Num("Deliveries"), ui.Num("Failures"), ui.Actions())
	for _, p := range list.Partitions {
		next, shown := nextMessage(p), shownOffset(p)
		scope, failing := with(r.scope("queue", "group"), "partition", p.Name), shown
		if e := p.LastError; e != nil {
			label := "Last error: "
			if e.Offset != shown { // later in a batch, the newest message of a conflating group, or another open message
				label = fmt.Sprintf("Last error, at offset %d: ", e.Offset)
			}
			if p.Unordered && !p.Stuck || !p.Unordered && !mustWait(r, r.queue(), r.group(), p.ID, p.NextOffset, e.Offset) {
				failing = e.Offset
			}
			next = ui.Described(next, label+wire.Clip(e.Error, excerptBytes))
		}
		// Skipping is a seek, which on an unordered queue would repeat the later messages that are finished.
		remove := ui.Join(deadLetterButton(r, scope, failing), ui.If(!p.Unordered && r.mayMoveGroup(), skipButton(r, scope, p.NextOffset)))
		table.Add(p.ID, partitionLink(r.queue(), p.Name), partitionState(p), ui.Count(p.Pending), ui.Seconds(p.LagSeconds), next,
			ui.Count(p.Deliveries), ui.Count(p.Failures), ui.Inline(ui.If(p.Pending > 0, remove), ui.If(r.mayMoveGroup(), r.button(ui.Neutral, "Seek", "seek", scope))))
	}
	return ui.Join(partitionTable(r, list, table, r.emptyList(ui.Empty("The group is up to date", ""), "prefix")), footer), err
}

func nextMessage(p wire.PartitionState) ui.Node {
	if p.Pending == 0 {
		return ui.Muted(ui.Unknown)
	}
	return ui.Link(messageURL(p.ID, shownOffset(p)), ui.Text(fmt.Sprint("Offset ", shownOffset(p))))
}

// shownOffset returns the message to which a partition's deliveries and failures refer.
func shownOffset(p wire.PartitionState) int64 { return *cmp.Or(p.StuckOffset, &p.NextOffset) }

func partitionState(p wire.PartitionState) ui.Node {
	tone, state, detail := ui.Neutral, "Waiting", ""
	switch {
	case p.Pending == 0:
		return ui.Badge(tone, "Up to date")
	case p.Unordered && p.Processing > 0 && !p.Stuck:
		tone, state, detail = ui.Accent, "Processing", ui.Plural(p.Processing, "message")+" leased"
	case p.RetryAt != nil:
		tone, state, detail = ui.Warning, "Retrying", "next attempt "+ui.Relative(*p.RetryAt)
	case p.Unordered && orZero(p.StuckReason) == "deliveries": // the lease may be that of another message
	case p.LeaseExpiresAt != nil:
		tone, state, detail = ui.Accent, "Processing", "lease ends "+ui.Relative(*p.LeaseExpiresAt)
		if p.Worker != nil {
			detail = "held by " + ui.DisplayName(*p.Worker)
		}
	}
	return ui.Join(stateBadge(p, tone, state), ui.If(detail != "", ui.Note(detail)))
}

func partitionLink(queue, partition string) ui.Node {
	return ui.Link(link("messages", "queue", queue, "partition", partition), ui.Name(partition))
}

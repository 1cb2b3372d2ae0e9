package console

import (
	"cmp"
	"net/http"
	"slices"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// Listing the stream queries measures all their state, so no panel that does it is refreshed beyond maxPolledRows keys.

func streamsPage(*request) (ui.Heading, []panel) {
	return ui.Heading{Title: "Stream queries"}, []panel{{id: "queries", load: loadStreams, deferred: true}}
}

// stream returns the name of the stream query in the URL.
func (r *request) stream() string { return r.query.Get("name") }

func listStreams(r *request) ([]wire.StreamQuery, error) {
	list, err := get[wire.StreamQueryList](r, "/streams/v1/queries", nil)
	return list.Queries, err
}

func loadStreams(r *request) (ui.Node, error) {
	queries, err := listStreams(r)
	var keys int64
	for _, q := range queries {
		keys += q.StateKeys
	}
	queries, next := slices.DeleteFunc(queries, func(q wire.StreamQuery) bool { return q.Name <= r.query.Get("after") }), ""
	if len(queries) > pageRows {
		queries, next = queries[:pageRows], queries[pageRows-1].Name
	}
	table := ui.NewTable("Stream queries", ui.Col("Query"), ui.Col("Source"), ui.Col("Version"), ui.Num("Keys"), ui.Num("Stored size"), ui.Col("Idle keys expire"))
	for _, q := range queries {
		table.Add(q.Name, ui.Link(link("stream", "name", q.Name), ui.Name(q.Name)), ui.Name(q.SourceQueue), ui.Name(wire.Clip(q.ConfigHash, excerptBytes)),
			ui.Count(q.StateKeys), ui.Bytes(q.StateBytes), stateExpiry(q))
	}
	asOf, live := liveIfSmall(keys)
	empty := ui.Empty("No stream queries", "A stream query consumes a queue and keeps state, such as running totals. It appears here when a worker registers it.")
	return ui.Join(table.Or(r.emptyList(empty)), r.pager(asOf, next), live), err
}

func stateExpiry(q wire.StreamQuery) ui.Node {
	if q.StateIdleSeconds == 0 {
		return ui.Muted("Never")
	}
	return ui.Text("After " + ui.FormatSeconds(float64(q.StateIdleSeconds)))
}

func findStream(r *request) (wire.StreamQuery, error) {
	queries, err := listStreams(r)
	if i := slices.IndexFunc(queries, func(q wire.StreamQuery) bool { return q.Name == r.stream() }); i >= 0 {
		return queries[i], nil
	}
	return wire.StreamQuery{}, cmp.Or(err, notFound("Stream query "+ui.DisplayName(r.stream())+" does not exist."))
}

func streamPage(r *request) (ui.Heading, []panel) {
	heading := ui.Heading{
		Title: ui.DisplayName(r.stream()), Parents: []ui.NavLink{{Label: "Streams", URL: "streams"}},
		Buttons: []ui.Node{r.button(ui.Danger, "Delete query", "delete-stream", r.scope("name"))},
	}
	return heading, []panel{
		{id: "details", load: shared(r, findStream)(streamDetails)},
		{id: "partitions", title: "Partitions with state", load: loadStreamPartitions, deferred: true},
	}
}

func streamDetails(_ *request, q wire.StreamQuery) (ui.Node, error) {
	return ui.Facts(
		ui.Labeled("Source", ui.Name(q.SourceQueue)), ui.Labeled("Sink", ui.Optional(q.SinkQueue, ui.Name)),
		ui.Labeled("Keys", ui.Count(q.StateKeys)), ui.Labeled("Stored size", ui.Bytes(q.StateBytes)),
		ui.Labeled("Version", ui.Name(q.ConfigHash)), ui.Labeled("Idle keys expire", stateExpiry(q)),
		ui.Labeled("Query id", ui.Code(q.QueryID)),
	), nil
}

func loadStreamPartitions(r *request) (ui.Node, error) {
	list, err := get[wire.StreamPartitionPage](r, apiPath("/streams/v1/queries/%s/partitions", r.stream()), r.listQuery())
	table := ui.NewTable("Partitions", ui.Col("Partition"), ui.Col("Queue"), ui.Num("Keys"))
	var keys int64
	for _, p := range list.Rows {
		keys += p.StateKeys
		table.Add(p.PartitionID, ui.Link(link("stream-state", "name", r.stream(), "partitionId", p.PartitionID), ui.Name(p.Partition)),
			queueLink(p.Queue), ui.Count(p.StateKeys))
	}
	asOf, live := liveIfSmall(keys)
	return ui.Join(table.Or(r.emptyList(ui.Empty("The query has no state", ""))), r.pager("Ordered by partition id."+asOf, orZero(list.NextAfter)), live), err
}

func confirmStream(r *request) string { return ui.DisplayName(r.stream()) }

func deleteStreamDialog(r *request) (ui.Dialog, error) {
	q, err := findStream(r)
	r.atMost("state", q.StateKeys, "the query stored more state")
	return ui.Dialog{Title: "Delete stream query " + ui.DisplayName(q.Name), Submit: "Delete query", Danger: true, Body: ui.Join(
		ui.Notice(ui.Danger, "This permanently deletes the query and "+ui.Plural(q.StateKeys, "key")+" of state."),
		ui.Paragraph("Stop its workers first. Its consumer group keeps its position, so a worker that registers the query again does not rebuild the state."),
	)}, err
}

func deleteStream(r *request) (outcome, error) {
	result, err := call[wire.StreamQueryDeletion](r, http.MethodDelete, apiPath("/streams/v1/queries/%s", r.stream()), nil)
	if err == nil && !result.Deleted {
		err = notFound("The stream query has already been deleted.")
	}
	return outcome{summary: "Deleted stream query " + confirmStream(r) + ".", location: "streams"}, err
}

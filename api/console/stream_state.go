package console

import (
	"cmp"
	"net/http"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

func listStreamState(r *request, start, limit string) (wire.StreamStatePage, error) {
	route := apiPath("/streams/v1/queries/%s/partitions/%s/state", r.stream(), r.query.Get("partitionId"))
	return get[wire.StreamStatePage](r, route, params("start", start, "limit", limit))
}

func streamParents(r *request) []ui.NavLink {
	return []ui.NavLink{{Label: "Streams", URL: "streams"}, {Label: ui.DisplayName(r.stream()), URL: link("stream", "name", r.stream())}}
}

func streamStatePage(r *request) (ui.Heading, []panel) {
	return ui.Heading{Title: "State", Parents: streamParents(r)},
		[]panel{{id: "state", controls: r.quickFilter("start", "Start at key"), load: loadStreamState, live: true}}
}

func loadStreamState(r *request) (ui.Node, error) {
	state, err := listStreamState(r, cmp.Or(r.query.Get("after"), r.query.Get("start")), pageSize)
	table := ui.NewTable("State", ui.Col("Key"), ui.Col("Value"), ui.Col("Updated"))
	for _, entry := range state.Rows {
		address := withQuery("stream-key", with(r.scope("name", "partitionId"), "key", entry.Key))
		table.Add(entry.Key, ui.Link(address, idExcerpt(entry.Key)), payloadExcerpt(entry.Value, false, ""), ui.Time(entry.UpdatedAt))
	}
	return ui.Join(ui.Facts(stateSource(state)...), table.Or(r.emptyList(ui.Empty("No keys", ""), "start")), r.pager("", orZero(state.NextStart))), err
}

func stateSource(state wire.StreamStatePage) []ui.Fact {
	return []ui.Fact{ui.Labeled("Queue", queueLink(state.Queue)), ui.Labeled("Partition", partitionLink(state.Queue, state.Partition))}
}

// streamKey returns a page that holds the key in the URL alone.
func streamKey(r *request) (wire.StreamStatePage, error) {
	state, err := listStreamState(r, r.query.Get("key"), "1")
	if len(state.Rows) == 0 || state.Rows[0].Key != r.query.Get("key") {
		return state, cmp.Or(err, notFound("The key does not exist or has expired."))
	}
	return state, nil
}

func streamKeyPage(r *request) (ui.Heading, []panel) {
	show := shared(r, streamKey)
	parents := append(streamParents(r), ui.NavLink{Label: "State", URL: withQuery("stream-state", r.scope("name", "partitionId"))})
	return ui.Heading{Title: ui.DisplayName(r.query.Get("key")), Parents: parents}, []panel{
		{id: "details", load: show(streamKeyDetails), live: true},
		{id: "value", title: "Value", load: show(streamKeyValue), live: true},
	}
}

func streamKeyDetails(_ *request, state wire.StreamStatePage) (ui.Node, error) {
	return ui.Facts(append(stateSource(state), ui.Labeled("Updated", ui.Time(state.Rows[0].UpdatedAt)))...), nil
}

func streamKeyValue(r *request, state wire.StreamStatePage) (ui.Node, error) {
	return payloadView(r, plain(state.Rows[0].Value), false, "stream-payload"), nil
}

func downloadStreamKey(w http.ResponseWriter, r *request) error {
	state, err := streamKey(r)
	if err != nil {
		return err
	}
	return sendPayload(w, plain(state.Rows[0].Value), nil)
}

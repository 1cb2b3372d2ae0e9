package console

import (
	"slices"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

func sinkTone(s wire.SinkStatus) ui.Tone {
	switch {
	case s.State == "conflict" || s.RecordsLost > 0:
		return ui.Danger
	case s.State == "failing" || s.State == "stopped":
		return ui.Warning
	}
	return ui.Neutral
}

// sinkDetail explains the state of a sink. The last error is omitted once the sink has recovered.
func sinkDetail(s wire.SinkStatus) string {
	switch {
	case s.State == "failing" || s.State == "conflict":
		return wire.Clip(orZero(s.LastError), 500)
	case s.State == "stopped":
		return "No server runs this sink."
	case s.State == "missing":
		return "The queue does not exist, so nothing is archived."
	case s.RecordsLost > 0:
		return ui.Plural(s.RecordsLost, "message") + " deleted before being archived."
	case s.SafeTimeHeldBy != nil:
		return "Waiting for " + *s.SafeTimeHeldBy
	}
	return ""
}

// listSinks returns the sinks of the queue in the URL, or of all queues, with problems first.
func listSinks(r *request) ([]wire.SinkStatus, error) {
	list, err := get[wire.SinkList](r, "sinks", nil)
	byTone := map[ui.Tone][]wire.SinkStatus{}
	for _, s := range list.Sinks {
		if !r.query.Has("queue") || s.Queue == r.queue() {
			byTone[sinkTone(s)] = append(byTone[sinkTone(s)], s)
		}
	}
	return slices.Concat(byTone[ui.Danger], byTone[ui.Warning], byTone[ui.Neutral]), err
}

func sinkProblems(r *request) (problems []ui.Problem, err error) {
	sinks, err := listSinks(r)
	for _, s := range sinks {
		if tone := sinkTone(s); tone != ui.Neutral {
			problems = append(problems, ui.Problem{Tone: tone, Kind: "Archive", URL: "system#sinks",
				Title: "Sink " + s.Sink + " on " + ui.DisplayName(s.Queue), Detail: sinkDetail(s)})
		}
	}
	return worst(problems, "Other sinks with problems", "system#sinks"), err
}

func loadSinks(r *request) (ui.Node, error) {
	sinks, err := listSinks(r)
	table := ui.NewTable("Sinks", ui.Col("Sink"), ui.Col("Queue"), ui.Col("State"), ui.Col("Holds retention"),
		ui.Num("Archived"), ui.Num("Size"), ui.Num("Lost"), ui.Col("Archived until"))
	for _, s := range sinks[:min(len(sinks), pageRows)] {
		hold := "No"
		if s.Hold {
			hold = "Yes"
		}
		table.Add(s.Sink+"\x00"+s.Queue, ui.Described(ui.Name(s.Sink), orZero(s.Destination)), queueLink(s.Queue),
			ui.Described(ui.Badge(sinkTone(s), s.State), sinkDetail(s)), ui.Text(hold),
			ui.Count(s.Records), ui.Bytes(s.Bytes), ui.Count(s.RecordsLost), ui.Optional(s.ArchivedUntil, ui.Time))
	}
	empty := "No sink is configured."
	if r.query.Has("queue") {
		empty = "No sink archives this queue."
	}
	return ui.Join(table.Or(ui.Paragraph(empty)),
		ui.If(len(sinks) > pageRows, ui.Footer("Run regent sink status to see all "+ui.Plural(len(sinks), "row")+"."))), err
}

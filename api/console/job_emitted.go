package console

import (
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

const emittedPanel = "emitted"

// jobEmitted shows the latest values that a job has emitted.
func jobEmitted(r *request, j wire.Job) (ui.Node, error) {
	after := orZero(j.Details).RecentEmittedAfter
	if after == "" {
		return ui.Absent(), nil
	}
	update, err := get[wire.JobUpdate](r, apiPath("jobs/%s/updates", j.Reference), params("emitted", "true", "after", after))
	if err != nil {
		return nil, err
	}
	var lines []string
	isPartial := after != "0" || update.Emitted.More
	for _, item := range update.Emitted.Items {
		if !item.Retracted { // a page has none of the values that it retracts
			line := item.Line()
			lines, isPartial = append(lines, wire.Clip(line, 2*excerptBytes)), isPartial || len(line) > 2*excerptBytes
		}
	}
	body := ui.Log(strings.Join(lines, "\n"))
	if len(lines) == 0 {
		body = ui.Paragraph("The values of an earlier run were retracted.")
	}
	note := ui.Footer("Earlier values may be left out, and long ones are shortened. The command regent job emitted prints all of them.")
	// A job that waits can run and emit at any moment, and a dead letter can be redriven.
	refresh := ui.KeepFollowing()
	switch j.State {
	case "completed", "canceled":
		refresh = nil
	case "dead_letter":
		refresh = ui.KeepLive()
	}
	return ui.Join(body, ui.If(isPartial, note), refresh), nil
}

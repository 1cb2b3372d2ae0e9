package console

import (
	"fmt"
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// holdsText describes the holds that are in force.
func holdsText(h wire.Holds, ofTask bool) string {
	whole, noun := "group", "partition"
	if ofTask {
		whole, noun = "task", "key"
	}
	var sentences, partitions []string
	if h.Until != nil {
		sentences = append(sentences, "A handler has put the "+whole+" on hold until "+ui.UTC(*h.Until)+".")
	}
	for _, p := range h.Partitions {
		partitions = append(partitions, ui.DisplayName(p.Partition)+" until "+ui.UTC(p.Until))
	}
	if h.PartitionCount > int64(len(partitions)) {
		partitions = append(partitions, "and others")
	}
	if h.PartitionCount > 0 {
		sentences = append(sentences, fmt.Sprintf("Handlers have put %s on hold: %s.", ui.Plural(h.PartitionCount, noun), strings.Join(partitions, ", ")))
	}
	return strings.Join(sentences, " ")
}

// holdAdvice explains the holds of a group, if it has any, and offers to lift them. A paused group gets no such offer,
// because resuming it lifts them too.
func holdAdvice(r *request, c wire.GroupControls, ofTask bool) ui.Node {
	if !c.Holds.InForce() {
		return nil
	}
	scope := params("queue", c.Queue, "group", c.ConsumerGroup)
	return ui.Advice(ui.Accent, holdsText(*c.Holds, ofTask), ui.Unless(c.Paused || c.QueuePaused, r.button(ui.Accent, "Lift holds", "lift-holds", scope)))
}

func liftHoldsDialog(r *request) (ui.Dialog, error) {
	c, err := get[wire.GroupControls](r, controlsRoute(r), nil)
	state := "Nothing is on hold now."
	if c.Holds.InForce() {
		state = holdsText(*c.Holds, r.isTaskGroup())
	}
	return ui.Dialog{Title: "Lift the holds of " + groupTitle(r), Submit: "Lift", Command: command("group resume", []string{r.group(), r.queue()}),
		Body: ui.Join(ui.Paragraph(state), ui.If(c.Paused, ui.Notice(ui.Warning, "This also ends the pause.")),
			ui.Paragraph("What is waiting starts as fast as the limits allow. A job that has set a hold keeps its own delay."))}, err
}

func liftHolds(r *request) (outcome, error) {
	return outcome{summary: "Lifted the holds of " + groupTitle(r) + "."}, putControls(r, map[string]any{"paused": false})
}

package console

import (
	"cmp"
	"fmt"
	"net/http"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

func messageState(r *request) (wire.MessageState, error) {
	return findMessage(r, r.query.Get("partitionId"), r.query.Get("offset"))
}

func findMessage(r *request, partitionID, offset string) (wire.MessageState, error) {
	state, data, err := getWithData[wire.MessageState](r, apiPath("partitions/%s/messages/%s", partitionID, offset), "/message/data")
	state.Message.Data = data
	return state, err
}

func messageRecord(m wire.StoredMessage) wire.Record {
	return wire.DecodeRecord(m.Data, m.Key, m.Headers)
}

func messagePage(r *request) (ui.Heading, []panel) {
	show := shared(r, messageState)
	heading := ui.Heading{
		Title: "Message", Parents: []ui.NavLink{{Label: "Messages", URL: "messages"}},
		Buttons: []ui.Node{r.button(ui.Neutral, "Push a copy", "push-copy", r.scope("partitionId", "offset"))},
	}
	return heading, []panel{
		{id: "details", load: show(messageDetails)},
		{id: "groups", title: "Consumer groups", load: show(messageGroups), live: true},
		{id: "payload", title: "Payload", load: show(messagePayload)},
		{id: "traces", title: "Traces", load: show(messageTraces)},
	}
}

func messageDetails(_ *request, state wire.MessageState) (ui.Node, error) {
	m, record := state.Message, messageRecord(state.Message)
	return recordDetails(record,
		ui.Labeled("Transaction id", ui.Code(m.TransactionID)), ui.Labeled("Message id", ui.Code(m.ID)),
		ui.Labeled("Queue", queueLink(m.Queue)), ui.Labeled("Stored", ui.Time(m.CreatedAt)),
		ui.Labeled("Partition", partitionLink(m.Queue, m.Partition)), keyFact("Key", record),
		ui.Labeled("Offset", offsetText(m.Offset)), ui.Labeled("Producer", ui.Optional(m.ProducerSub, ui.Name)),
		ui.Labeled("Job", ui.Link(link("job", "reference", wire.Reference(m.Queue, m.Partition, m.TransactionID, wire.AtOffset(m.Offset))), ui.Text("Show its status"))),
	), nil
}

func messageGroups(r *request, state wire.MessageState) (ui.Node, error) {
	m := state.Message
	taskGroup := taskGroupOf(r, m.Queue)
	table := ui.NewTable("Consumer groups", ui.Col("Group"), ui.Col("State"), ui.Col("Detail"), ui.Num("Next offset"), ui.Actions())
	for _, g := range state.Groups {
		badge, detail := deliveryState(m, g)
		scope := params("queue", m.Queue, "group", g.ConsumerGroup, "partition", m.Partition)
		if e := g.LastError; e != nil {
			detail = ui.Join(detail, ui.Prose("Last error, "+ui.Relative(e.FailedAt)+": "+e.Error))
		}
		next := g.NextOffset == m.Offset && !g.ForOtherGroup
		open := g.Unordered && g.Deliveries > 0
		failed := g.LastError != nil && (g.Unordered || !mustWait(r, m.Queue, g.ConsumerGroup, m.PartitionID, g.NextOffset, m.Offset))
		buttons := ui.Inline(ui.If(next || open || failed, deadLetterButton(r, scope, m.Offset)),
			ui.If(next && !g.Unordered && g.ConsumerGroup != taskGroup, skipButton(r, scope, m.Offset)))
		table.Add(g.ConsumerGroup, groupLink(m.Queue, g.ConsumerGroup), badge, detail, offsetText(g.NextOffset), buttons)
	}
	return table.Or(ui.Paragraph("No group reads this partition.")), nil
}

func deliveryState(m wire.StoredMessage, g wire.GroupDelivery) (badge, detail ui.Node) {
	deliveries := "Delivered " + ui.Plural(g.Deliveries, "time")
	switch {
	case g.Status == "dead_letter" && g.DeadLetterID == nil:
		return ui.Badge(ui.Danger, "Dead letter"), ui.Muted("It has failed for good, and has no dead letter of its own")
	case g.Status == "dead_letter":
		return ui.Badge(ui.Danger, "Dead letter"), ui.Link(link("dead-letter", "id", orZero(g.DeadLetterID)), errorExcerpt(g.ErrorMessage))
	case g.ForOtherGroup:
		return ui.Badge(ui.Neutral, "Not delivered"), ui.Muted("It was redriven to another group alone")
	case g.State == "canceled":
		return ui.Badge(ui.Neutral, "Canceled"), ui.Muted("It will not be delivered")
	case g.Skipped:
		return ui.Badge(ui.Warning, "Skipped"), ui.Muted("The group was moved past this message")
	case g.Status == "completed":
		return ui.Badge(ui.Neutral, "Completed"), ui.Prose("Acknowledged, or left out by the group's subscription")
	case g.Status == "processing":
		return ui.Badge(ui.Accent, "Processing"), ui.Join(ui.If(g.Deliveries > 0, ui.Text(deliveries+". ")),
			ui.Text("The lease ends "+ui.Relative(orZero(g.LeaseExpiresAt))))
	case g.Unordered && g.RetryAt != nil:
		return ui.Badge(ui.Warning, "Retrying"), ui.Text(deliveries + ". The next attempt is " + ui.Relative(*g.RetryAt))
	case g.Unordered:
		return ui.Badge(ui.Accent, "Pending"), ui.Text("Waiting for a consumer. " + deliveries)
	case g.NextOffset == m.Offset:
		return ui.Badge(ui.Accent, "Pending"), ui.Text("Next for this group. " + deliveries)
	}
	return ui.Badge(ui.Accent, "Pending"), ui.Link(messageURL(m.PartitionID, g.NextOffset), ui.Text(fmt.Sprint("Waiting behind offset ", g.NextOffset)))
}

func messagePayload(r *request, state wire.MessageState) (ui.Node, error) {
	return payloadView(r, messageRecord(state.Message), state.Message.IsEncrypted, "message-payload"), nil
}

func downloadMessage(w http.ResponseWriter, r *request) error {
	state, err := messageState(r)
	return sendPayload(w, messageRecord(state.Message), err)
}

// maxTraces is the number of trace events that a message page shows.
const maxTraces = 50

func messageTraces(r *request, state wire.MessageState) (ui.Node, error) {
	list, err := get[wire.TraceList](r, apiPath("traces/%s/%s", state.Message.PartitionID, state.Message.TransactionID), params("preview", "true"))
	table := ui.NewTable("Traces", ui.Col("Time"), ui.Col("Event"), ui.Col("Group"), ui.Col("Data"))
	omitted := max(len(list.Traces)-maxTraces, 0)
	for _, trace := range list.Traces[omitted:] {
		table.Add(trace.ID, ui.Time(trace.CreatedAt), ui.Name(trace.EventType), ui.Name(groupLabel(trace.ConsumerGroup)), ui.Prose(wire.Clip(cmp.Or(trace.DataPreview, string(trace.Data)), 500)))
	}
	return ui.Join(table.Or(ui.Paragraph("No consumer has recorded a trace for this message.")),
		ui.If(omitted > 0, ui.Footer(ui.Plural(omitted, "earlier event")+" not shown."))), err
}

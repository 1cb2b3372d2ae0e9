package console

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// deadLetterButton makes one message a dead letter of a group. That fails if the group has moved in the meantime.
func deadLetterButton(r *request, scope url.Values, offset int64) ui.Node {
	return r.button(ui.Neutral, "Dead-letter", "dead-letter-message", with(scope, "offset", fmt.Sprint(offset)))
}

// mustWait reports whether a group of an ordered queue has a message before offset that it must finish first. next is its next
// offset. A conflating group skips those. It only chooses among buttons, so a failure counts as no.
func mustWait(r *request, queue, group, partitionID string, next, offset int64) bool {
	if offset <= next {
		return false
	}
	state, err := get[wire.MessageState](r, apiPath("partitions/%s/messages/%s", partitionID, fmt.Sprint(next)), nil)
	if err != nil || slices.ContainsFunc(state.Groups, func(g wire.GroupDelivery) bool { return g.ConsumerGroup == group && g.ForOtherGroup }) {
		return false
	}
	depth, err := get[wire.QueueDepth](r, apiPath("resources/queues/%s/depth", queue), params("group", group, "partitions", "false"))
	return err == nil && !depth.Conflation
}

func deadLetterMessageDialog(r *request) (ui.Dialog, error) {
	partition := r.query.Get("partition")
	offset, err := parseInt("offset", r.query.Get("offset"))
	if err != nil {
		return ui.Dialog{}, err
	}
	list, err := get[wire.PartitionPage](r, apiPath("resources/queues/%s/partitions", r.queue()), params("consumerGroup", r.group(), "partition", partition))
	if len(list.Partitions) == 0 {
		return ui.Dialog{}, cmp.Or(err, notFound("The partition no longer exists."))
	}
	p, effect := list.Partitions[0], ", which continues with the following message. Other groups are not affected."
	if p.Unordered {
		effect = ". Other messages and other groups are not affected."
		if p.LastError, err = lastErrorAt(r, p.ID, offset); err != nil {
			return ui.Dialog{}, err
		}
	}
	failure := ui.Paragraph("No error is recorded for this message.")
	if e := p.LastError; e != nil && e.Offset == offset {
		failure = ui.Join(ui.Muted("It last failed "+ui.Relative(e.FailedAt)+":"), ui.Preformatted(e.Error))
	} else if e != nil && e.Offset > offset {
		failure = ui.Notice(ui.Warning, fmt.Sprintf("This message has not failed. The one at offset %d has, "+
			"and can be dead-lettered when the group has finished those before it.", e.Offset))
	}
	return ui.Dialog{
		Title: fmt.Sprintf("Dead-letter offset %d of %s", offset, ui.DisplayName(partition)), Submit: "Dead-letter", Danger: true,
		Command: command("group dead-letter", []string{r.group(), r.queue()}, "--partition", partition, "--offset", fmt.Sprint(offset), "--yes"),
		Body: ui.Join(
			ui.Paragraph("The message becomes a dead letter of "+groupTitle(r)+effect),
			failure,
			ui.Field{Name: "reason", Label: "Reason", Hint: "Optional. It is stored with the last error."}),
	}, nil
}

// lastErrorAt returns the error of one message in the group of the URL. A partition reports that of only one.
func lastErrorAt(r *request, partitionID string, offset int64) (*wire.DeliveryError, error) {
	state, err := get[wire.MessageState](r, apiPath("partitions/%s/messages/%s", partitionID, fmt.Sprint(offset)), nil)
	for _, g := range state.Groups {
		if g.ConsumerGroup == r.group() {
			return g.LastError, nil
		}
	}
	return nil, err
}

func deadLetterMessage(r *request) (outcome, error) {
	partition := r.query.Get("partition")
	offset, err := parseInt("offset", r.query.Get("offset"))
	if err == nil {
		route := apiPath("consumer-groups/%s/queues/%s/partitions/%s/dead-letter", r.group(), r.queue(), partition)
		_, err = post[wire.DeadLetterMessageResponse](r, route, wire.DeadLetterMessageRequest{Offset: offset, Reason: r.PostForm.Get("reason")})
	}
	return outcome{summary: fmt.Sprintf("Offset %d of %s is a dead letter of %s.", offset, ui.DisplayName(partition), groupTitle(r))}, err
}

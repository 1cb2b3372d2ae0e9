package console

import (
	"cmp"
	"fmt"
	"net/url"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// deadLetterButton makes one message a dead letter of a group. That fails if the group has moved in the meantime.
func deadLetterButton(r *request, scope url.Values, offset int64) ui.Node {
	return r.button(ui.Neutral, "Dead-letter", "dead-letter-message", with(scope, "offset", fmt.Sprint(offset)))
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
	failure := ui.Paragraph("No error is recorded for this message.")
	if e := list.Partitions[0].LastError; e != nil && e.Offset == offset {
		failure = ui.Join(ui.Muted("It last failed "+ui.Relative(e.FailedAt)+":"), ui.Preformatted(e.Error))
	}
	return ui.Dialog{
		Title: fmt.Sprintf("Dead-letter offset %d of %s", offset, ui.DisplayName(partition)), Submit: "Dead-letter", Danger: true,
		Command: command("group dead-letter", []string{r.group(), r.queue()}, "--partition", partition, "--offset", fmt.Sprint(offset), "--yes"),
		Body: ui.Join(
			ui.Paragraph("The message becomes a dead letter of "+groupTitle(r)+", which continues with the following message. Other groups are not affected."),
			failure,
			ui.Field{Name: "reason", Label: "Reason", Hint: "Optional. It is stored with the last error."}),
	}, nil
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

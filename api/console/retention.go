package console

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// retentionOptions are the options that decide when messages are deleted.
var retentionOptions = []string{
	"retentionEnabled", "completedRetentionSeconds", "retentionSeconds", "retentionBytes", "retentionMessages",
	"groupIdleSeconds", "maxWaitTimeSeconds", "retentionSinkHold", "retentionSinkHoldMaxSeconds", "cleanupPolicy",
	"minCompactionLagSeconds", "deleteRetentionSeconds", "deadLetterRetentionSeconds",
}

// ruleOptions maps the name of a retention rule to its option.
var ruleOptions = map[string]string{
	"retention": "retentionSeconds", "completed_retention": "completedRetentionSeconds", "retention_bytes": "retentionBytes",
	"retention_messages": "retentionMessages", "max_wait_time_eviction": "maxWaitTimeSeconds", deadLetterRule: "deadLetterRetentionSeconds",
}

const deadLetterRule = "dead_letter_retention"

func retentionPage(r *request) (ui.Heading, []panel) {
	return queueHeading(r), []panel{
		{id: "size", load: loadRetentionStatus},
		{id: "pins", title: "Groups that delay deletion", load: loadPins, live: true},
		{id: "next", title: "Next run", load: loadRetentionPreview, deferred: true},
		{id: "rules", title: "Rules", load: loadRetentionOptions},
		{id: "sinks", title: "Archive sinks", load: loadSinks},
		{id: "deleted", title: "Deleted in the last 24 hours", load: loadDeletions, deferred: true},
	}
}

func loadRetentionStatus(r *request) (ui.Node, error) {
	q, err := queueStats(r, r.queue())
	if err != nil {
		return nil, err
	}
	status, err := get[wire.RetentionStatus](r, apiPath("resources/queues/%s/retention", r.queue()), nil)
	note := ui.Footer("Retention is active.")
	if !status.Active {
		note = ui.Notice(ui.Accent, "No message is deleted for its age or size: "+orZero(status.InactiveBecause)+".")
	}
	return ui.Join(ui.Figures(
		ui.Labeled("Messages", ui.Count(status.Messages)),
		ui.Labeled("Size", ui.Bytes(status.SizeBytes)),
		ui.Labeled("Stored size", ui.Optional(q.RetainedBytes, ui.Bytes)),
		ui.Labeled("Oldest message", age(status.OldestMessageAt)),
		ui.Labeled("Messages deleted in 24h", ui.Count(status.DeletedLastDay)),
	), note, ui.If(status.Approximate, ui.Footer("The queue is too large to count, so messages and size are from the last statistics refresh."))), err
}

func loadPins(r *request) (ui.Node, error) {
	list, err := get[wire.PinPage](r, apiPath("resources/queues/%s/pins", r.queue()), r.listQuery())
	if err != nil || len(list.Pins) == 0 {
		return ui.Paragraph("No group is behind."), err
	}
	table := ui.NewTable("Groups that are behind", ui.Col("Group"), ui.Col("Effect"), ui.Num("Pending"), ui.Num("Partitions"),
		ui.Col("Oldest pending"), ui.Col("Last active"))
	for _, pin := range list.Pins {
		effect := ui.Muted("None under the current rules")
		if pin.HoldsBack {
			effect = ui.Badge(ui.Warning, "Prevents deletion")
		}
		table.Add(pin.ConsumerGroup, groupLink(r.queue(), pin.ConsumerGroup), effect, ui.Count(pin.Messages), ui.Count(pin.Partitions),
			ui.Optional(pin.PinnedSince, ui.Time), ui.Optional(pin.LastActiveAt, ui.Time))
	}
	note := "completedRetentionSeconds deletes a message only after every group has consumed it. "
	return ui.Join(table, r.pager(note+countedAt(&list.Pins[0].CountedAt), list.Next)), nil
}

func loadRetentionPreview(r *request) (ui.Node, error) {
	preview, err := get[wire.RetentionPreview](r, apiPath("resources/queues/%s/retention-preview", r.queue()), nil)
	return retentionPreview("Next deletions", preview), err
}

func deletionTable(label string) *ui.Table {
	return ui.NewTable(label, ui.Col("Rule"), ui.Num("Messages"), ui.Num("Unread"), ui.Num("Size"))
}

func addDeadLetters(table *ui.Table, n, bytes int64) {
	table.Add(deadLetterRule, ruleName(deadLetterRule), ui.Text(ui.Plural(n, "dead letter")), ui.Muted(ui.Unknown), ui.Bytes(bytes))
}

func ruleName(rule string) ui.Node { return ui.Code(cmp.Or(ruleOptions[rule], rule)) }

// mayDelete reports whether a preview shows, or may have missed, stored messages or dead letters that would be deleted.
func mayDelete(preview wire.RetentionPreview) bool {
	compaction := orZero(preview.Compaction)
	return preview.Totals.Messages+compaction.Messages+compaction.Later+orZero(preview.DeadLetters).Messages > 0 || !preview.Complete
}

func retentionPreview(label string, preview wire.RetentionPreview) ui.Node {
	table := deletionTable(label)
	for _, sum := range preview.WouldDelete {
		table.Add(sum.Rule, ruleName(sum.Rule), ui.Count(sum.Messages), ui.Count(sum.Unread), ui.Bytes(sum.Bytes))
	}
	compaction, letters := orZero(preview.Compaction), orZero(preview.DeadLetters)
	if compaction.Messages > 0 {
		table.Add("compaction", ruleName("compaction"), ui.Count(compaction.Messages), ui.Count(compaction.Unread), ui.Bytes(compaction.Bytes))
	}
	summary, unread := ui.Plural(preview.Totals.Messages+compaction.Messages, "message"), preview.Totals.Unread+compaction.Unread
	if letters.Messages > 0 {
		addDeadLetters(table, letters.Messages, letters.Bytes)
		summary += " and " + ui.Plural(letters.Messages, "dead letter")
	}
	return ui.Join(
		ui.Paragraph("The next retention run would delete "+summary+"."),
		ui.If(unread > 0, ui.Notice(ui.Danger, "This includes "+ui.Plural(unread, "message")+" that not every group has consumed.")),
		ui.If(compaction.Later > 0, ui.Notice(ui.Warning, "Compaction would later delete another "+ui.Plural(compaction.Later, "message")+
			". It keeps the newest segment, and what is too young or held for a sink.")),
		ui.If(!preview.Complete, ui.Notice(ui.Warning, "The preview reached its size limit, so more may be deleted.")),
		ui.If(preview.Rules.HoldBefore != nil, ui.Notice(ui.Neutral, "Retention waits for the archive or another sink to copy the messages stored after "+orZero(preview.Rules.HoldBefore)+".")),
		table.Or(nil))
}

func loadRetentionOptions(r *request) (ui.Node, error) {
	options, err := queueOptions(r)
	return optionsForm(r, optionsTable(r, "Options", pickOptions(options, retentionOptions))), err
}

func loadDeletions(r *request) (ui.Node, error) {
	history, err := get[wire.RetentionSeries](r, "analytics/retention", params("queue", r.queue(), "from", timestamp(time.Now().Add(-24*time.Hour))))
	table := deletionTable("Past deletions")
	for _, rule := range slices.Sorted(maps.Keys(history.Totals.Rules)) {
		switch sum := history.Totals.Rules[rule]; rule {
		case deadLetterRule:
			addDeadLetters(table, sum.Rows, sum.Bytes)
		case "compaction": // it does not record which messages were unread
			table.Add(rule, ruleName(rule), ui.Count(sum.Messages), ui.Muted(ui.Unknown), ui.Bytes(sum.Bytes))
		default:
			table.Add(rule, ruleName(rule), ui.Count(sum.Messages), ui.Count(sum.Unread), ui.Bytes(sum.Bytes))
		}
	}
	return table.Or(ui.Paragraph("Nothing was deleted.")), err
}

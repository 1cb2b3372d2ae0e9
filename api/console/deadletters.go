package console

import (
	"cmp"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

var deadLetterFilters = filterFields{
	{"consumerGroup", "Group", "All", "--group"},
	{"partition", "Partition", "All", "--partition"},
	{"error", "Error contains", "", "--error"},
	{"signature", "Cause", "", "--signature"},
	{"from", "Failed since", "e.g. 15m ago", "--since"},
	{"to", "Failed before", "Now", "--until"},
}

// deadLetterQuery returns the filter in the URL. The list, its summary and bulk actions all use it.
func deadLetterQuery(r *request) (url.Values, error) {
	query := r.filters(append(deadLetterFilters.names(), "queue")...)
	return query, resolveTimes(query, "from", "to")
}

func summarizeDeadLetters(r *request) (query url.Values, summary wire.DeadLetterSummary, err error) {
	if query, err = deadLetterQuery(r); err == nil {
		summary, err = get[wire.DeadLetterSummary](r, "dlq/summary", query)
	}
	return query, summary, err
}

func deadLettersPage(r *request) (ui.Heading, []panel) {
	onlyTask := !r.query.Has("panel") && r.isOnlyTask()
	fields, kept := []ui.Node{r.field("queue", ownerLabel(onlyTask), "All")}, r.filters("signature") // a cause is chosen from their list
	for _, filter := range deadLetterFilters {
		internal := onlyTask && (filter.name == "consumerGroup" || filter.name == "partition") && r.query.Get(filter.name) == ""
		if filter.name == "partition" {
			filter.label = keyLabel(onlyTask)
		}
		if filter.name != "signature" && !internal {
			fields = append(fields, r.field(filter.name, filter.label, filter.placeholder))
		}
	}
	replay, remove := r.button(ui.Neutral, "Redrive selected", "replay", r.filters("queue")), r.button(ui.Danger, "Delete selected", "delete-dead-letters", nil)
	replay.Selection, remove.Selection = true, true
	return listHeading(r, "Dead letters"), []panel{
		{id: "causes", controls: ui.Filter("Filter", kept, fields...), load: loadCauses, deferred: true},
		{id: "list", title: "Newest first", controls: ui.Inline(remove, replay), load: loadDeadLetters, live: len(r.filters(deadLetterFilters.names()...)) == 0},
	}
}

func loadCauses(r *request) (ui.Node, error) {
	query, summary, err := summarizeDeadLetters(r)
	if err != nil || summary.Total == 0 {
		empty := ui.Empty("No dead letters", "A job or message that exhausts its retries appears here with its error.", ui.KeepLive())
		return r.emptyList(empty, deadLetterFilters.names()...), err
	}
	count, note := "Count", ui.Plural(summary.Total, "dead letter")+"."
	if summary.Sampled < summary.Total {
		count, note = "In sample", note+" The causes are from a sample of the newest "+ui.FormatNumber(float64(summary.Sampled))+"."
	}
	ofTask := r.task() != nil
	table := ui.NewTable("Causes", ui.Col("Cause"), ui.Num(count), ui.Col("Queues"), ui.Col("Tasks"), ui.Col("Last failure"), ui.Actions())
	for _, cause := range summary.Causes {
		scope := with(query, "signature", cause.Signature)
		table.Add(cause.Signature, ui.Link(r.here("signature", cause.Signature), ui.Prose(cause.Signature)), ui.Count(cause.Count),
			ui.Unless(ofTask, ui.Name(strings.Join(cause.Queues, ", "))), functionNames(cause), ui.Time(cause.LastFailedAt),
			ui.Inline(r.button(ui.Danger, "Purge", "purge", scope), r.button(ui.Neutral, "Redrive", "redrive", scope)))
	}
	asOf, live := liveIfSmall(summary.Total)
	return ui.Join(table, ui.Footer(note+asOf,
		ui.If(query.Has("signature"), ui.LinkButton(r.here("signature", ""), "Show all causes")),
		exportButton("export-dead-letters", query), r.button(ui.Danger, "Purge all matches", "purge", query), r.button(ui.Neutral, "Redrive all matches", "redrive", query),
	), ui.If(len(r.filters(deadLetterFilters.names()...)) == 0, ui.Join(live))), nil
}

func loadDeadLetters(r *request) (ui.Node, error) {
	query, err := deadLetterQuery(r)
	if err != nil {
		return nil, err
	}
	maps.Copy(query, r.listQuery())
	list, err := get[wire.DeadLetterPage](r, "dlq/search", with(query, "preview", "true"))
	ofTask := r.task() != nil
	table := ui.NewTable("Dead letters", append([]ui.Column{ui.Selection()}, deadLetterColumns(ofTask)...)...)
	for _, letter := range list.Messages {
		box := ui.Checkbox(letter.ID, "Select "+wire.Clip(wire.FirstID(letter.TransactionID, letter.Headers), excerptBytes))
		table.Add(letter.ID, append([]ui.Node{box}, deadLetterCells(letter, ofTask)...)...)
	}
	return ui.Join(table.Or(ui.Paragraph("Nothing to list.")), r.pager("", list.Next)), err
}

func deadLetterColumns(ofTask bool) []ui.Column {
	return []ui.Column{ui.Col(idLabel(ofTask)), ui.Col("Error"), ui.Col(ownerLabel(ofTask)), ui.Col(keyLabel(ofTask)), ui.Col("Group"), ui.Col("Failed")}
}

// callPreview finds the function at the beginning of a Django task's payload.
var callPreview = regexp.MustCompile(`^\{"task": ?"([\w.]+)", ?"(?:kw)?args":`)

// deadLetterCells leaves out for a task the partition and the group that its user has not chosen.
func deadLetterCells(letter wire.DeadLetter, ofTask bool) []ui.Node {
	function := parseCall(letter.Data).Task
	if match := callPreview.FindStringSubmatch(orZero(letter.PayloadPreview)); match != nil {
		function = match[1]
	}
	return []ui.Node{
		ui.Link(link("dead-letter", "id", letter.ID), idExcerpt(wire.FirstID(letter.TransactionID, letter.Headers))), errorExcerpt(letter.ErrorMessage),
		ui.Join(ui.Name(letter.Queue), ui.If(function != "" && !letter.IsEncrypted, ui.Note(wire.Clip(function, excerptBytes)))),
		ui.Unless(ofTask && wire.IsInternalPartition(letter.Partition), ui.Name(letter.Partition)),
		ui.Unless(ofTask && wire.IsInternalGroup(letter.ConsumerGroup), ui.Name(groupLabel(letter.ConsumerGroup))), ui.Time(letter.FailedAt),
	}
}

func errorExcerpt(text *string) ui.Node {
	return ui.Prose(cmp.Or(wire.Clip(orZero(text), excerptBytes), "No error given"))
}

func deadLetter(r *request) (wire.DeadLetter, error) { return findDeadLetter(r, r.query.Get("id")) }

func findDeadLetter(r *request, id string) (wire.DeadLetter, error) {
	letter, data, err := getWithData[wire.DeadLetter](r, apiPath("dlq/%s", id), "/data")
	letter.Data = data
	return letter, err
}

func letterRecord(l wire.DeadLetter) wire.Record { return wire.DecodeRecord(l.Data, l.Key, l.Headers) }

func deadLetterPage(r *request) (ui.Heading, []panel) {
	show, scope := shared(r, deadLetter), with(r.scope("id"), "return", "list")
	heading := ui.Heading{
		Title: "Dead letter", Parents: []ui.NavLink{{Label: "Dead letters", URL: "dead-letters"}},
		Buttons: []ui.Node{r.button(ui.Danger, "Delete", "delete-dead-letters", scope), r.button(ui.Accent, "Redrive", "replay", scope)},
	}
	return heading, []panel{
		{id: "details", load: show(deadLetterDetails)},
		{id: "error", title: "Error", load: show(deadLetterError)},
		{id: "payload", title: "Payload", load: show(deadLetterPayload)},
	}
}

func deadLetterDetails(r *request, letter wire.DeadLetter) (ui.Node, error) {
	original := func(offset int64) ui.Node { return ui.Link(messageURL(letter.PartitionID, offset), offsetText(offset)) }
	task, err := findTask(r, letter.Queue)
	record, ofTask := letterRecord(letter), task != nil
	return recordDetails(record,
		ui.Labeled(idLabel(ofTask), ui.Code(wire.FirstID(letter.TransactionID, letter.Headers))), ui.Labeled("Dead letter id", ui.Code(letter.ID)),
		ownerFact(letter.Queue, ofTask),
		ui.Labeled("Group", ui.Unless(ofTask && wire.IsInternalGroup(letter.ConsumerGroup), groupLink(letter.Queue, letter.ConsumerGroup))),
		ui.Labeled(keyLabel(ofTask), ui.Unless(ofTask && wire.IsInternalPartition(letter.Partition), partitionLink(letter.Queue, letter.Partition))),
		ui.Labeled("Failed", ui.Time(letter.FailedAt)),
		ui.Labeled("Offset", ui.Unless(ofTask, ui.Optional(letter.Offset, original))), ui.Labeled("Retries", ui.Count(letter.RetryCount)), keyFact("Message key", record),
		ui.Labeled("Job", ui.Unless(!ofTask || letter.Offset == nil, letterJobLinks(r, letter, ofTask))),
	), err
}

// letterJobLinks leads to the job of a dead letter, and offers its cancellation if that runs a hook.
func letterJobLinks(r *request, l wire.DeadLetter, ofTask bool) ui.Node {
	address := letterJob(l)
	return ui.Inline(ui.Link(withQuery("job", address), ui.Text("Show its status and steps")),
		ui.If(ofTask && l.Offset != nil && runsHook(r, address.Get("reference"), l.ConsumerGroup),
			r.button(ui.Danger, "Cancel job", "cancel-job", with(address, "return", "job"))))
}

// letterJob returns the parameters of the page of a dead letter's job, which can also rewind it.
func letterJob(l wire.DeadLetter) url.Values {
	return jobAddress(wire.Reference(l.Queue, l.Partition, l.TransactionID, wire.AtOffset(orZero(l.Offset))), &l.ConsumerGroup)
}

func deadLetterError(_ *request, letter wire.DeadLetter) (ui.Node, error) {
	text := cmp.Or(wire.Clip(orZero(letter.ErrorMessage), 64<<10), "No error given")
	if letter.Stack != "" {
		text += "\n\n" + letter.Stack
	}
	return ui.Preformatted(text), nil
}

func deadLetterPayload(r *request, letter wire.DeadLetter) (ui.Node, error) {
	return payloadView(r, letterRecord(letter), letter.IsEncrypted, "dead-letter-payload"), nil
}

func downloadDeadLetter(w http.ResponseWriter, r *request) error {
	letter, err := deadLetter(r)
	return sendPayload(w, letterRecord(letter), err)
}

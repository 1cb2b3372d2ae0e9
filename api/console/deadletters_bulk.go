package console

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// A redrive or purge is a series of requests from the browser, one for each step. The form carries
// the cursor and the counts, so any server can run the next step.

const (
	stepsPerSecond = 4
	maxStepSize    = 500
)

func redriveDialog(r *request) (ui.Dialog, error) {
	return bulkDialog(r, "Redrive", "dlq redrive", recipientsField(), "--only-group")
}

func purgeDialog(r *request) (ui.Dialog, error) {
	dialog, err := bulkDialog(r, "Purge", "dlq delete", ui.Notice(ui.Danger, deletionWarning))
	dialog.Danger = true
	return dialog, err
}

func confirmPurge(r *request) string { return ui.DisplayName(cmp.Or(r.queue(), "all queues")) }

// bulkDialog counts the matches and fixes the end of the time range, so later failures are left alone.
func bulkDialog(r *request, verb, cliVerb string, extra ui.Node, flags ...string) (ui.Dialog, error) {
	query, summary, err := summarizeDeadLetters(r)
	if err != nil || summary.Total == 0 {
		return ui.Dialog{Title: verb, Body: ui.Paragraph("No dead letter matches this filter any more.")}, err
	}
	if to, err := time.Parse(time.RFC3339, query.Get("to")); err != nil || to.After(time.Now()) {
		query.Set("to", summary.At)
	}
	facts := []ui.Fact{ui.Labeled("Queue", ui.Name(cmp.Or(r.queue(), "All queues")))}
	if !query.Has("queue") {
		flags = append(flags, "--all")
	}
	for _, filter := range deadLetterFilters {
		if value := query.Get(filter.name); value != "" {
			shown := ui.Name(value)
			if filter.name == "from" || filter.name == "to" {
				shown = timeText(value)
			}
			facts, flags = append(facts, ui.Labeled(filter.label, shown)), append(flags, filter.flag, value)
		}
	}
	return ui.Dialog{
		Title: verb + " " + ui.Plural(summary.Total, "dead letter"), Submit: verb, URL: withQuery(r.name, query),
		Command: command(cliVerb, query["queue"], append(flags, "--yes")...),
		Body: ui.Join(ui.Facts(facts...), extra, ui.Hidden("total", fmt.Sprint(summary.Total)),
			ui.Field{Name: "rate", Label: "Rate limit", Value: "1000", Required: true, Hint: "Dead letters per second; 0 for no limit."}),
	}, nil
}

// stepResult is what one step did.
type stepResult struct {
	counts []resultCount
	next   string
	reason string // why a dead letter was kept
}

type resultCount struct {
	label string
	n     int
}

func redriveStep(r *request) (outcome, error) {
	return bulkStep(r, "Redrive", func(body wire.DeadLetterBatchRequest) (stepResult, error) {
		body.OnlyGroup = onlyGroup(r)
		step, err := post[wire.RedriveResponse](r, "dlq/redrive", body)
		result := stepResult{next: step.Next, counts: []resultCount{
			{"Moved", step.Moved}, {"Duplicate", step.Duplicate}, {"Failed", step.Failed}, {"Busy", step.Busy}, {"Gone", step.Gone},
		}}
		if len(step.Kept) > 0 {
			result.reason = cmp.Or(step.Kept[0].Error, step.Kept[0].Result)
		}
		return result, err
	})
}

func purgeStep(r *request) (outcome, error) {
	return bulkStep(r, "Purge", func(body wire.DeadLetterBatchRequest) (stepResult, error) {
		step, err := post[wire.PurgeResponse](r, "dlq/purge", body)
		return stepResult{next: step.Next, counts: []resultCount{{"Deleted", step.Deleted}}}, err
	})
}

func bulkStep(r *request, verb string, run func(wire.DeadLetterBatchRequest) (stepResult, error)) (outcome, error) {
	query, err := deadLetterQuery(r)
	if err = cmp.Or(err, r.require("to")); err != nil {
		return outcome{}, err
	}
	rate, err := parseInt("Rate limit", r.PostForm.Get("rate"))
	if err != nil || rate < 0 {
		return outcome{}, wire.BadField("Rate limit", "must be a whole number, 0 or more")
	}
	size, nextStep := int64(maxStepSize), time.Now()
	if rate > 0 {
		size = min(max(rate/stepsPerSecond, 1), maxStepSize)
		nextStep = nextStep.Add(time.Duration(size) * time.Second / time.Duration(rate))
	}
	result, err := run(wire.DeadLetterBatchRequest{
		All: !query.Has("queue"), Limit: new(int32(size)), After: r.PostForm.Get("after"),
		DeadLetterFilter: wire.DeadLetterFilter{
			Queue: query.Get("queue"), ConsumerGroup: query.Get("consumerGroup"), Partition: query.Get("partition"),
			Error: query.Get("error"), Signature: query.Get("signature"), From: query.Get("from"), To: query.Get("to"),
		},
	})
	progress, summary := bulkProgress(r.PostForm, result)
	verb += " of " + ui.DisplayName(cmp.Or(r.queue(), "all queues"))
	progress.Title = verb + " finished"
	if result.next != "" {
		progress.Title, progress.NextURL, progress.Delay = verb+" in progress", r.here(), max(time.Until(nextStep), 0)
	}
	return outcome{summary: summary, progress: progress}, err
}

// bulkProgress adds a step to the counts in the form. They are only displayed; an absent one is 0.
func bulkProgress(form url.Values, step stepResult) (progress ui.Progress, summary string) {
	reason := cmp.Or(step.reason, form.Get("reason"))
	form = with(form, "after", step.next, "reason", reason)
	progress.Total, _ = parseInt("total", form.Get("total"))
	var figures []ui.Fact
	var parts []string
	for _, count := range step.counts {
		sum, _ := parseInt(count.label, form.Get(count.label))
		sum += int64(count.n)
		progress.Done += sum
		form.Set(count.label, fmt.Sprint(sum))
		figures, parts = append(figures, ui.Labeled(count.label, ui.Count(sum))), append(parts, fmt.Sprint(count.label, " ", count.n))
	}
	note := "Processed " + ui.FormatNumber(float64(progress.Done)) + " of " + ui.Plural(progress.Total, "dead letter") + "."
	if step.next != "" {
		note += " It continues on every page of the console, until you close this tab."
	}
	body := []ui.Node{
		ui.If(reason != "", ui.Notice(ui.Warning, "Some dead letters were kept: "+reason)),
		ui.If(form.Has("interrupted"), ui.Notice(ui.Neutral, "Another page was opened during a step, so these counts may be too low.")),
		ui.Figures(figures...), ui.Footer(note),
	}
	for _, name := range slices.Sorted(maps.Keys(form)) {
		body = append(body, ui.Hidden(name, form.Get(name)))
	}
	progress.Body = ui.Join(body...)
	return progress, strings.Join(parts, ", ")
}

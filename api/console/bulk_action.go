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

// bulkAction changes everything that matches a filter. It is a series of requests from the browser, one for each step.
// The form carries the cursor and the counts, so any server can run the next step.
type bulkAction struct {
	title       string // such as "Redrive of orders"
	noun        string // what it changes
	maxStepSize int64
	run         func(size *int32, after string) (stepResult, error)
}

// stepResult is what one step did.
type stepResult struct {
	counts []resultCount
	next   string
	reason string // why it has left something out
}

type resultCount struct {
	label string
	n     int64
}

// stepsPerSecond divides a rate limit into steps.
const stepsPerSecond = 4

// bulkFields are the fields of the dialog that starts a bulkAction.
func bulkFields(total int64, noun, rate string) ui.Node {
	return ui.Join(ui.Hidden("total", fmt.Sprint(total)),
		ui.Field{Name: "rate", Label: "Rate limit", Value: rate, Required: true, Hint: capitalize(noun) + "s per second; 0 for no limit."})
}

// step runs the step that the form asks for, and returns the form for the next one.
func (a bulkAction) step(r *request) (outcome, error) {
	rate, err := parseInt("Rate limit", r.PostForm.Get("rate"))
	if err != nil || rate < 0 {
		return outcome{}, wire.BadField("Rate limit", "must be a whole number, 0 or more")
	}
	size, dueAt := a.maxStepSize, time.Now()
	if rate > 0 {
		size = min(max(rate/stepsPerSecond, 1), a.maxStepSize)
		dueAt = dueAt.Add(time.Duration(size) * time.Second / time.Duration(rate))
	}
	result, err := a.run(new(int32(size)), r.PostForm.Get("after"))
	form := nextStep(r.PostForm)
	if r.isUncertain {
		form.Set("interrupted", "true")
	}
	progress, summary := a.progress(form, result)
	progress.Title = a.title
	if result.next != "" {
		progress.NextURL, progress.Delay = r.here(), max(time.Until(dueAt), 0)
	}
	return outcome{summary: summary, progress: progress}, err
}

// progress adds a step to the counts in the form. They are only displayed; an absent one is 0.
func (a bulkAction) progress(form url.Values, step stepResult) (progress ui.Progress, summary string) {
	reason := cmp.Or(step.reason, form.Get("reason"))
	form = with(form, "after", step.next, "reason", reason)
	progress.Total, _ = parseInt("total", form.Get("total"))
	var figures []ui.Fact
	var parts []string
	for _, count := range step.counts {
		sum, _ := parseInt(count.label, form.Get(count.label))
		sum += count.n
		progress.Done += sum
		form.Set(count.label, fmt.Sprint(sum))
		figures, parts = append(figures, ui.Labeled(count.label, ui.Count(sum))), append(parts, fmt.Sprint(count.label, " ", count.n))
	}
	note := "Processed " + atLeast(form.Has("interrupted")) + ui.FormatNumber(float64(progress.Done)) + " of " + atLeast(form.Has("partial")) + ui.Plural(progress.Total, a.noun) + "."
	if step.next != "" {
		note += " It stays on every page of the console, until you close this tab."
	} else if progress.Done < progress.Total && !form.Has("interrupted") {
		note += " The others no longer matched."
		progress.Total = progress.Done
	}
	canceling, _ := parseInt("Canceling", form.Get("Canceling"))
	body := []ui.Node{
		ui.If(canceling > 0, ui.Notice(ui.Neutral, stillCanceling(canceling))),
		ui.If(reason != "", ui.Notice(ui.Warning, "Some "+a.noun+"s were left out: "+dialogWords.Replace(reason))),
		ui.If(form.Has("interrupted"), ui.Notice(ui.Neutral, "The result of a step was lost, so these counts may be too low.")),
		ui.Figures(figures...), ui.Footer(note),
	}
	for _, name := range slices.Sorted(maps.Keys(form)) {
		body = append(body, ui.Hidden(name, form.Get(name)))
	}
	progress.Body = ui.Join(body...)
	return progress, strings.Join(parts, ", ")
}

// atLeast returns the words that precede a count if it is only a lower bound.
func atLeast(partial bool) string {
	if partial {
		return "at least "
	}
	return ""
}

package console

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// selectionValue identifies a job in a selection. It leaves out the usual group, so that a page of them fits a URL.
func selectionValue(j wire.Job) string {
	if group := orZero(j.ConsumerGroup); group != queueMode {
		return j.Reference + "." + group
	}
	return j.Reference
}

func (v jobVerb) selectionButton(r *request) ui.Node {
	button := r.button(v.tone, capitalize(v.name)+" selected", v.name+"-jobs", params("selected", "true"))
	button.Selection = true
	return button
}

// selectedJobs returns the selected jobs to which a verb applies now, oldest first.
func (v jobVerb) selectedJobs(r *request) (jobs []wire.Job, err error) {
	if n := len(r.query["id"]); n == 0 || n > maxSelected {
		return nil, wire.BadRequest(fmt.Sprintf("Select between 1 and %d jobs first.", maxSelected))
	}
	for _, value := range slices.Backward(r.query["id"]) {
		reference, group, hasGroup := strings.Cut(value, ".")
		if !hasGroup {
			group = queueMode
		}
		j, err := get[wire.Job](r, apiPath("jobs/%s", reference), params("consumerGroup", group, "explain", fmt.Sprint(v.name == "retry")))
		if err != nil {
			return nil, err
		}
		j.ConsumerGroup = &group
		if v.appliesTo(j) {
			jobs = append(jobs, j)
		}
	}
	return jobs, nil
}

func (v jobVerb) appliesTo(j wire.Job) bool {
	switch {
	case !slices.Contains(v.states, j.State):
		return false
	case v.name == "rerun":
		return j.Offset != nil && wire.IsInternalGroup(*j.ConsumerGroup)
	case v.name == "retry":
		return j.RunAt != nil && !isSuspended(j)
	}
	return j.State != "dead_letter" || j.DeadLetterID != nil
}

func (v jobVerb) selectionDialog(r *request) (ui.Dialog, error) {
	jobs, err := v.selectedJobs(r)
	if len(jobs) == 0 {
		return ui.Dialog{Title: capitalize(v.name) + " jobs", Body: ui.Paragraph("No selected job is in a state to which this applies.")}, err
	}
	counts, others := map[wire.JobStateCount]int64{}, len(r.query["id"])-len(jobs)
	query := params("selected", "true")
	var children, overtaken int64
	var letters []string
	for _, j := range slices.Backward(jobs) {
		if v.name == "cancel" {
			preview, err := previewCancellation(r, j.Reference, *j.ConsumerGroup)
			if err != nil {
				return ui.Dialog{}, err
			}
			children += preview.Children
		}
		if v.name == "rerun" {
			preview, err := rerunJob(r, j, true)
			if err != nil {
				return ui.Dialog{}, err
			}
			if preview.Unaffected > 0 {
				overtaken++
				continue
			}
		}
		if j.DeadLetterID != nil {
			letters = append(letters, *j.DeadLetterID)
		}
		state := j.State
		if j.Postponed {
			state = "postponed"
		}
		counts[wire.JobStateCount{Queue: j.Queue, State: state}]++
		query.Add("id", selectionValue(j))
	}
	leftOut := leftOutNote(overtaken, v.name, "")
	if len(query["id"]) == 0 {
		return ui.Dialog{Title: "Nothing to " + v.name, Body: leftOut}, nil
	}
	warnings, err := redriveWarnings(r, letters...)
	return ui.Dialog{Title: capitalize(v.name) + " " + ui.Plural(len(query["id"]), "job"), Submit: v.submit, Danger: v.tone == ui.Danger, URL: withQuery(r.name, query),
		Body: ui.Join(previewTable(r, largestFirst(counts)), ui.Notice(v.tone, v.effect), canceledChildren(r, children), warnings, leftOut,
			ui.If(others > 0, ui.Paragraph("This leaves out "+ui.Plural(others, "selected job")+" in another state.")))}, err
}

// applyToSelection stops at the first failure. It skips the jobs that are no longer in a suitable state, so it can be repeated.
func (v jobVerb) applyToSelection(r *request) (outcome, error) {
	jobs, err := v.selectedJobs(r)
	var sum wire.JobStep
	for _, j := range jobs {
		step, err := v.applyTo(r, j)
		if err != nil {
			return outcome{}, fmt.Errorf("%s stopped after %d of %d jobs: %w", v.noun, sum.Changed, len(jobs), err)
		}
		sum.Changed, sum.Canceling = sum.Changed+step.Changed, sum.Canceling+step.Canceling
		if step.Matched > step.Changed {
			sum.Kept, sum.Reason = sum.Kept+1, cmp.Or(step.Reason, "an unfinished job has its unique key")
		}
	}
	var sentences []string
	if done := sum.Changed - sum.Canceling; done > 0 || sum.Canceling == 0 {
		sentences = append(sentences, fmt.Sprintf(v.done, ui.Plural(done, "job")))
	}
	if sum.Canceling > 0 {
		sentences = append(sentences, stillCanceling(sum.Canceling))
	}
	if sum.Kept > 0 {
		sentences = append(sentences, "Left out "+ui.Plural(sum.Kept, "job")+": "+dialogWords.Replace(sum.Reason)+".")
	}
	if others := int64(len(r.query["id"])) - sum.Changed - sum.Kept; others > 0 {
		sentences = append(sentences, "It no longer applied to "+ui.Plural(others, "job")+".")
	}
	return outcome{summary: strings.Join(sentences, " ")}, err
}

func stillCanceling(n int64) string {
	return "Began to cancel " + ui.Plural(n, "job") + ". A job is canceling until its handler, its children and its hook have ended."
}

// applyTo counts no change if the job has ended meanwhile.
func (v jobVerb) applyTo(r *request, j wire.Job) (wire.JobStep, error) {
	if v.name == "rerun" {
		return rerunJob(r, j, false)
	}
	if j.DeadLetterID != nil {
		return wire.JobStep{Changed: 1}, replayLetter(r, *j.DeadLetterID)
	}
	j, err := call[wire.Job](r, http.MethodPost, withQuery(apiPath("jobs/%s/"+v.name, j.Reference), params("consumerGroup", *j.ConsumerGroup)), nil)
	switch j.State {
	case "completed", "dead_letter":
		return wire.JobStep{}, err
	case "canceling":
		return wire.JobStep{Changed: 1, Canceling: 1}, err
	}
	return wire.JobStep{Changed: 1}, err
}

// rerunJob names its dialog as the action, so that a repeated submission does not enqueue the job twice.
func rerunJob(r *request, j wire.Job, dryRun bool) (wire.JobStep, error) {
	return post[wire.JobStep](r, "jobs/rerun",
		wire.JobStepRequest{Queue: j.Queue, Reference: j.Reference, DryRun: dryRun, ActionID: r.PostForm.Get(dialogField)})
}

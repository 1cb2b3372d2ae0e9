package console

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// jobVerb is what can be done to all jobs that match a filter.
type jobVerb struct {
	name           string // of the API's route and of the command
	button, submit string
	noun           string // begins the title of its progress
	done           string // the result for selected jobs, with %s for their number
	tone           ui.Tone
	states         []string // of the jobs to which it applies
	effect         string
	counts         func(wire.JobStep) []resultCount // add up to the jobs that the step has matched
}

var (
	retryJobs = jobVerb{
		name: "retry", button: "Retry all now", submit: "Retry now", noun: "Retry", done: "Ended the back-off of %s.",
		tone: ui.Neutral, states: []string{"retrying", "postponed"},
		effect: "Their back-off ends, and they go to the next free workers. Check first that the cause is fixed, because each failure uses up an attempt.",
		counts: func(s wire.JobStep) []resultCount {
			return []resultCount{{"Due now", s.Changed}, {"Unchanged", s.Matched - s.Changed}}
		},
	}
	redriveJobs = jobVerb{
		name: "redrive", button: "Redrive all", submit: "Redrive", noun: "Redrive", done: "Redrove %s.",
		tone: ui.Neutral, states: []string{"dead_letter"},
		effect: "These dead letters are enqueued again, and get all their attempts anew. A job that has failed because of its children runs those again too.",
		counts: func(s wire.JobStep) []resultCount {
			return []resultCount{{"Redriven", s.Changed}, {"Kept", s.Kept}, {"Gone", max(s.Matched-s.Changed-s.Kept, 0)}}
		},
	}
	rerunJobs = jobVerb{
		name: "rerun", button: "Rerun all", submit: "Rerun", noun: "Rerun", done: "Enqueued %s again.",
		tone: ui.Danger, states: []string{"completed"},
		effect: "These jobs have completed, and will run once more as new jobs. Doing this twice enqueues them twice.",
		counts: func(s wire.JobStep) []resultCount {
			return []resultCount{{"Enqueued", s.Changed}, {"Left out", s.Kept}, {"Duplicates", max(s.Matched-s.Changed-s.Kept, 0)}}
		},
	}
	cancelJobs = jobVerb{
		name: "cancel", button: "Cancel all", submit: "Cancel the jobs", noun: "Cancellation", done: "Canceled %s.", tone: ui.Danger,
		states: []string{"scheduled", "pending", "running", "retrying", "postponed"},
		effect: "They will not run, and running handlers are told to stop. With on_cancel, a running step ends first, and the hook " +
			"then runs. This cannot be undone.",
		counts: func(s wire.JobStep) []resultCount {
			return []resultCount{{"Canceled", s.Changed - s.Canceling}, {"Canceling", s.Canceling},
				{"Kept", s.Kept}, {"Already finished", s.Matched - s.Changed - s.Kept}}
		},
	}
)

const (
	jobStepSize = 1000
	// maxPreviewRows is the number of queues and states that a preview lists.
	maxPreviewRows = 8
)

// bulkJobButtons offers the actions that apply to the state in the URL, for the selection and for all matches.
func bulkJobButtons(r *request) ui.Node {
	var selected []ui.Node
	buttons := []ui.Node{exportButton("export-jobs", r.filters(append(jobFilters.names(), "group")...))}
	for _, v := range []jobVerb{cancelJobs, redriveJobs, retryJobs} {
		if r.jobState() == "" || !slices.ContainsFunc(strings.Split(r.jobState(), ","), func(state string) bool { return !slices.Contains(v.states, state) }) {
			selected = append(selected, v.selectionButton(r))
			buttons = append(buttons, r.button(v.tone, v.button, v.name+"-jobs", r.filters(append(jobFilters.names(), "group")...)))
		}
	}
	if r.jobState() == "dead_letter" && (r.queue() == "" || r.task() != nil) {
		scope := r.filters(append(jobFilters.names(), "group")...)
		buttons = append(buttons, r.button(ui.Neutral, "Rewind all", "rewind-jobs", scope), r.button(ui.Danger, cancelJobs.button, "cancel-jobs", scope))
	}
	ofTasks := r.queue() == "" || r.task() != nil && (r.group() == "" || r.isTaskGroup())
	if ofTasks && (r.jobState() == "" || r.jobState() == "completed") {
		selected = append(selected, rerunJobs.selectionButton(r))
	}
	if ofTasks && r.jobState() == "completed" {
		buttons = append(buttons, r.button(ui.Neutral, rerunJobs.button, "rerun-jobs", r.filters(append(jobFilters.names(), "group")...)))
	}
	return ui.Inline(ui.Inline(selected...), ui.Inline(buttons...))
}

// jobSubject names the jobs of the filter in the URL.
func jobSubject(r *request) string {
	return ui.DisplayName(cmp.Or(r.query.Get("task"), r.queue(), "all tasks"))
}

// isSelection reports whether an action is to be applied to selected jobs.
func (r *request) isSelection() bool { return r.query.Has("selected") }

// confirmJobs asks for no name if the user has selected each job.
func confirmJobs(r *request) string {
	if r.isSelection() {
		return ""
	}
	return jobSubject(r)
}

func jobStepRequest(query url.Values) wire.JobStepRequest {
	return wire.JobStepRequest{All: !query.Has("queue") && !query.Has("task"),
		Queue: query.Get("queue"), Task: query.Get("task"), State: query.Get("state"), Error: query.Get("error"),
		Signature: query.Get("signature"), Match: query.Get("match"), Text: query.Get("text"), From: query.Get("from"), To: query.Get("to"),
		ConsumerGroup: query.Get("consumerGroup"), Partition: query.Get("partition"), Kind: query.Get("kind"),
		ExcludePostponed: query.Has("excludePostponed"), FromStep: query.Get("step")}
}

// preview adds up the steps of a dry run. The result has Next if the time did not suffice.
func (v jobVerb) preview(r *request, query url.Values) (sum wire.JobStep, err error) {
	body, jobs := jobStepRequest(query), map[wire.JobStateCount]int64{}
	body.DryRun = true
	if r.isSubmitted() {
		body.Before = r.query.Get("before")
	}
	for deadline := time.Now().Add(jobSearchTime); ; {
		step, err := post[wire.JobStep](r, "jobs/"+v.name, body)
		if err != nil {
			return sum, err
		}
		if sum.Matched == 0 {
			sum.Notes = step.Notes
		}
		for _, q := range step.Queues {
			jobs[wire.JobStateCount{Queue: q.Queue, State: q.State}] += q.Jobs - q.Postponed
			jobs[wire.JobStateCount{Queue: q.Queue, State: "postponed"}] += q.Postponed
		}
		sum.Matched, sum.Before, sum.Next, body.After = sum.Matched+step.Matched, step.Before, step.Next, step.Next
		sum.Unaffected, sum.Caught, sum.Children = sum.Unaffected+step.Unaffected, sum.Caught+step.Caught, sum.Children+step.Children
		if step.Next == "" || time.Now().After(deadline) {
			break
		}
	}
	maps.DeleteFunc(jobs, func(_ wire.JobStateCount, n int64) bool { return n == 0 })
	sum.Queues = largestFirst(jobs)
	return sum, nil
}

func largestFirst(jobs map[wire.JobStateCount]int64) (counts []wire.JobStateCount) {
	for q, n := range jobs {
		counts = append(counts, wire.JobStateCount{Queue: q.Queue, State: q.State, Jobs: n})
	}
	slices.SortFunc(counts, func(a, b wire.JobStateCount) int {
		return cmp.Or(cmp.Compare(b.Jobs, a.Jobs), cmp.Compare(a.Queue, b.Queue), cmp.Compare(a.State, b.State))
	})
	return counts
}

// dialog counts the matches and fixes the time, so that later jobs are left alone.
func (v jobVerb) dialog(r *request) (ui.Dialog, error) {
	if r.isSelection() {
		return v.selectionDialog(r)
	}
	query, err := v.query(r)
	if err != nil {
		return ui.Dialog{}, err
	}
	preview, err := v.preview(r, query)
	partial := preview.Next != ""
	if err != nil || preview.Matched == 0 && !partial {
		return ui.Dialog{Title: capitalize(v.name) + " jobs", Body: ui.Join(
			ui.Paragraph("No job that matches this filter is in a state to which this applies."), paragraphs(preview.Notes))}, err
	}
	if v.name == "cancel" && r.mayCompare(partial) { // a job can come to match by failing, for example
		r.atMost("jobs", preview.Matched, "further jobs came to match the filter")
	}
	var children ui.Node
	if v.name == "cancel" || query.Has("step") {
		children = canceledChildren(r, preview.Children)
	}
	facts, flags := r.jobFilters().describe(query)
	if jobStepRequest(query).ExcludePostponed {
		flags = append(flags, "--exclude-postponed")
	}
	if jobStepRequest(query).All {
		facts, flags = append([]ui.Fact{ui.Labeled("Task", ui.Text("All tasks"))}, facts...), append(flags, "--all")
	}
	effect, step := v.effect, query.Get("step")
	if step != "" {
		facts, flags = append(facts, ui.Labeled("Repeat from", ui.Name(step))), append(flags, "--from-step", step)
		effect += " Each forgets that entry of its journal and all later ones, and repeats them with new step keys."
	}
	leftOut := leftOutNote(preview.Unaffected-preview.Caught, v.name, step)
	if preview.Unaffected-preview.Caught == preview.Matched && !partial {
		return ui.Dialog{Title: "Nothing to " + v.name, Body: leftOut}, nil
	} else if v.name == "redrive" {
		leftOut = ui.Join(leftOut, caughtField(preview.Caught, partial))
	}
	return ui.Dialog{
		Title:  capitalize(v.name) + " " + atLeast(partial) + affected(preview.Matched, preview.Unaffected, "job"),
		Submit: v.submit, Danger: v.tone == ui.Danger, URL: withQuery(r.name, with(query, "before", preview.Before)),
		Command: command("job "+v.name, nil, append(flags, "--yes")...),
		Body: ui.Join(ui.Facts(facts...), previewTable(r, preview.Queues),
			ui.If(partial, ui.Join(ui.Hidden("partial", "true"),
				ui.Notice(ui.Warning, "There was no time to examine all jobs. Every match is affected, even if it is not counted here."))),
			ui.Notice(v.tone, effect+" Jobs that arrive later are left alone."), paragraphs(preview.Notes),
			children, leftOut, bulkFields(preview.Matched, "job", "0")),
	}, nil
}

// query returns the filter in the URL, and the step to which a redrive rewinds.
func (v jobVerb) query(r *request) (url.Values, error) {
	query, err := jobQuery(r)
	if step := r.query.Get("step"); step != "" && v.name == "redrive" && err == nil {
		query.Set("step", step)
	}
	return query, err
}

// leftOutNote tells why an action leaves out n matches, if there are any.
func leftOutNote(n int64, action, step string) ui.Node {
	return ui.If(n > 0, ui.Paragraph("This leaves out "+ui.Plural(n, "matching job")+": "+wire.UnaffectedJobs(action, step)+"."))
}

func paragraphs(texts []string) ui.Node {
	var nodes []ui.Node
	for _, text := range texts {
		nodes = append(nodes, ui.Paragraph(text))
	}
	return ui.Join(nodes...)
}

// affected counts the matches that an action changes, as in "3 jobs" or "1 of 3 jobs".
func affected(matches, leftOut int64, noun string) string {
	if leftOut == 0 {
		return ui.Plural(matches, noun)
	}
	return humanize.Comma(matches-leftOut) + " of " + ui.Plural(matches, noun)
}

func previewTable(r *request, counts []wire.JobStateCount) ui.Node {
	owner := "Task"
	if len(counts) > 0 && taskGroupOf(r, counts[0].Queue) == "" {
		owner = "Queue"
	}
	table := ui.NewTable("Matching jobs", ui.Col(owner), ui.Col("State"), ui.Num("Jobs"))
	var others int64
	for i, c := range counts {
		if i < maxPreviewRows {
			table.Add(c.State+" "+c.Queue, ui.Name(c.Queue), jobBadge(wire.Job{State: c.State}, c.State == "postponed"), ui.Count(c.Jobs))
		} else {
			others += c.Jobs
		}
	}
	if others > 0 {
		table.Add("others", ui.Muted("Others"), ui.Muted(ui.Unknown), ui.Count(others))
	}
	return table.Or(nil)
}

func (v jobVerb) step(r *request) (outcome, error) {
	if r.isSelection() {
		return v.applyToSelection(r)
	}
	query, err := v.query(r)
	if err = cmp.Or(err, r.require("before")); err != nil {
		return outcome{}, err
	}
	return bulkAction{title: v.noun + " of " + jobSubject(r), noun: "job", maxStepSize: jobStepSize,
		run: func(size *int32, after string) (stepResult, error) {
			body := jobStepRequest(query)
			body.Before, body.Limit, body.After = r.query.Get("before"), size, after
			body.IncludeCaught = includesCaught(r)
			step, err := post[wire.JobStep](r, "jobs/"+v.name, body)
			return stepResult{counts: v.counts(step), next: step.Next, reason: step.Reason}, err
		}}.step(r)
}

package console

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// jobParameters identify a job: by its reference or its place and id, and in a group or in all.
var jobParameters = []string{"reference", "queue", "partition", "transactionId", "group"}

// jobAddress returns the parameters of a job's page.
func jobAddress(reference string, group *string) url.Values {
	if group == nil {
		return params("reference", reference)
	}
	return params("reference", reference, "group", *group)
}

func findJob(r *request) (wire.Job, error) {
	query := []string{"consumerGroup", r.group(), "explain", "true"}
	if reference := r.query.Get("reference"); reference != "" {
		return get[wire.Job](r, apiPath("jobs/%s", reference), params(query...))
	}
	return get[wire.Job](r, "jobs", with(r.scope("queue", "partition", "transactionId"), query...))
}

const jobGone = "The job was not found. Retention may have deleted it."

func jobPage(r *request) (ui.Heading, []panel) {
	j, err := findJob(r)
	if j.State == "unknown" {
		err = notFound(jobGone)
	}
	show := shared(r, func(*request) (wire.Job, error) { return j, err })
	return ui.Heading{Title: ui.DisplayName(cmp.Or(orZero(j.Details).Task, "Job")), Parents: []ui.NavLink{{Label: "Jobs", URL: "jobs"}}}, []panel{
		{id: "error", load: show(jobError), live: true},
		{id: "details", load: show(jobDetails), live: true},
		{id: journalPanel, title: "Journal", load: show(jobJournal)},
		{id: emittedPanel, title: "Emitted values", load: show(jobEmitted)},
		{id: "payload", title: "Payload", load: show(jobPayload)},
		{id: "progress", title: "Progress", load: show(jobProgress), live: true},
		{id: "output", title: "Output", load: show(jobOutput), live: true},
	}
}

var jobTones = map[string]ui.Tone{"pending": ui.Accent, "running": ui.Accent, "retrying": ui.Warning, "canceling": ui.Warning, "dead_letter": ui.Danger}

func jobBadge(j wire.Job, postponed bool) ui.Node {
	switch {
	case postponed:
		return ui.Badge(ui.Neutral, "Postponed")
	case j.Expired:
		return ui.Badge(ui.Neutral, "Expired")
	}
	return ui.Badge(cmp.Or(jobTones[j.State], ui.Neutral), jobStateLabel(j.State))
}

// isRunning reports whether a worker has a job. A canceling one may only wait for its children or its hook.
func isRunning(j wire.Job) bool {
	return j.State == "running" || j.State == "canceling" && (j.Why == nil || j.Why.Cause == "running")
}

func isUnfinished(j wire.Job) bool {
	return j.Waits() || j.State == "running" || j.State == "canceling"
}

// hasFailed reports whether the last error of a job is the reason for its state.
func hasFailed(j wire.Job, postponed bool) bool {
	return j.LastError != nil && !postponed && (j.Waits() || j.State == "dead_letter")
}

func nextRunLabel(j wire.Job, postponed bool) string {
	if j.State == "scheduled" || postponed {
		return "Due"
	}
	return "Next attempt"
}

func jobError(_ *request, j wire.Job) (ui.Node, error) {
	switch details := orZero(j.Details); {
	case j.LastError == nil:
		return ui.Absent(), nil
	case hasFailed(j, details.Postponed):
		return ui.Failure(ui.Danger, wire.Clip(*j.LastError, 64<<10), details.Stack), nil
	case j.Expired:
		return ui.Failure(ui.Neutral, capitalize(*j.LastError), ""), nil
	default:
		return ui.Failure(ui.Neutral, "An earlier attempt failed: "+*j.LastError, details.Stack), nil
	}
}

func attemptText(j wire.Job) string {
	if attempts := orZero(j.Attempts); attempts > 0 {
		return fmt.Sprint("Attempt ", attempts, " of ", orZero(j.Details).MaxAttempts)
	}
	return ""
}

// jobTimeline shows the times that are recorded. Those of earlier attempts are not.
func jobTimeline(j wire.Job) ui.Node {
	var events []ui.Event
	add := func(label string, at *time.Time, tone ui.Tone) {
		if at != nil {
			events = append(events, ui.Event{Label: label, At: *at, Tone: tone})
		}
	}
	details := orZero(j.Details)
	add("Enqueued", details.CreatedAt, ui.Accent)
	add(fmt.Sprint("Attempt ", orZero(j.Attempts), " started"), j.StartedAt, ui.Accent)
	add("Failed", details.FailedAt, ui.Danger)
	if isSuspended(j) { // a wait without a timeout postpones the job by a time that means nothing to the user
		add(waitEndLabel(*details.Awaiting), details.Awaiting.Until, ui.Accent)
	} else {
		add(nextRunLabel(j, details.Postponed), j.RunAt, ui.Accent)
	}
	if j.StartedAt == nil {
		add("Must start by", j.ExpiresAt, ui.Accent)
	}
	add(jobStateLabel(j.State), j.FinishedAt, jobTones[j.State])
	slices.SortStableFunc(events, func(a, b ui.Event) int { return a.At.Compare(b.At) })
	return ui.Timeline(events)
}

// jobWorker links to the worker only while it has the job, because it may have stopped since.
func jobWorker(j wire.Job) ui.Node {
	if isRunning(j) {
		return ui.Optional(j.Worker, workerLink)
	}
	return ui.Optional(j.Worker, ui.Name)
}

func jobButtons(r *request, j wire.Job, ofTask bool, address url.Values) ui.Node {
	return ui.Inline(signalButton(r, j), sendValueButton(r, j),
		ui.If(j.State == "retrying" && j.RunAt != nil && !isSuspended(j), r.button(ui.Neutral, "Retry now", "retry-job", address)),
		ui.If(j.DeadLetterID != nil, r.button(ui.Neutral, "Redrive", "replay", params("id", orZero(j.DeadLetterID), "queue", j.Queue))),
		ui.If(ofTask && j.ConsumerGroup != nil && rerunJobs.appliesTo(j),
			r.button(ui.Neutral, "Rerun", "rerun-jobs", params("selected", "true", "id", selectionValue(j)))),
		rewindButton(r, j), cancelButton(r, j, address))
}

func jobDetails(r *request, j wire.Job) (ui.Node, error) {
	task, err := findTask(r, j.Queue)
	ofTask, group := task != nil, orZero(j.ConsumerGroup)
	// Only a dead letter can outlive its message.
	content := ui.If(j.Offset != nil && !ofTask, ui.LinkButton(messageURL(orZero(j.PartitionID), orZero(j.Offset)), "Show message"))
	if j.DeadLetterID != nil {
		content = ui.LinkButton(link("dead-letter", "id", *j.DeadLetterID), "Show dead letter")
	}
	state := ui.Inline(jobBadge(j, orZero(j.Details).Postponed), ui.Text(attemptText(j)))
	return ui.Join(ui.Toolbar(state, content, jobButtons(r, j, ofTask, r.scope(jobParameters...))), whyWaiting(j, ofTask), jobTimeline(j), ui.Facts(
		ownerFact(j.Queue, ofTask), ui.Labeled("Id", ui.Code(j.TransactionID)),
		ui.Labeled("Waits for", awaited(j)), ui.Labeled("Parent", parentLink(j)),
		ui.Labeled(keyLabel(ofTask), ui.Unless(ofTask && wire.IsInternalPartition(j.Partition), ui.Name(j.Partition))),
		ui.Labeled("Group", ui.Unless(group == "" || ofTask && wire.IsInternalGroup(group), ui.Link(link("jobs", "queue", j.Queue, "group", group), ui.Name(groupLabel(group))))),
		ui.Labeled("Worker", ui.Unless(j.Worker == nil, jobWorker(j))), ui.Labeled("Duration", jobDuration(j)),
	), ui.If(orZero(j.Details).HasJournal, ui.Reveal(journalPanel)), ui.If(orZero(j.Details).RecentEmittedAfter != "", ui.Reveal(emittedPanel))), err
}

// ownerFact links to a task, or to a queue that is not that of a task.
func ownerFact(queue string, isTask bool) ui.Fact {
	if isTask {
		return ui.Labeled("Task", taskLink(queue))
	}
	return ui.Labeled("Queue", queueLink(queue))
}

func jobDuration(j wire.Job) ui.Node {
	switch {
	case j.StartedAt == nil:
	case j.FinishedAt != nil:
		return ui.Seconds(j.FinishedAt.Sub(*j.StartedAt).Seconds())
	case isRunning(j):
		return ui.Text(ui.FormatSeconds(time.Since(*j.StartedAt).Seconds()) + " so far")
	}
	return nil
}

// whyWaiting says why a job does not run or is still canceling, and links to the page on which that can be changed.
func whyWaiting(j wire.Job, ofTask bool) ui.Node {
	if j.Why == nil {
		return nil
	}
	var next ui.Node
	switch cause := j.Why.Cause; {
	case cause == "hook" && j.Why.BlockedBy != nil:
		next = ui.LinkButton(link("job", "reference", *j.Why.BlockedBy), "Show the hook's job")
	case j.Why.BlockedBy != nil:
		next = ui.LinkButton(withQuery("job", jobAddress(*j.Why.BlockedBy, j.ConsumerGroup)), "Show that job")
	case cause == "no_worker" && ofTask:
		next = ui.LinkButton("workers", "Show workers")
	case (cause == "paused" || cause == "limit" || cause == "hold") && ofTask:
		next = ui.LinkButton(taskURL(j.Queue), "Show task")
	case cause == "hold":
		next = ui.LinkButton(link("group", "queue", j.Queue, "group", orZero(j.ConsumerGroup)), "Show group")
	case cause == "paused" || cause == "limit":
		next = ui.LinkButton(link("queue", "queue", j.Queue), "Show queue")
	}
	if j.State == "canceling" {
		return ui.Advice(ui.Warning, "Why it is not canceled yet: "+j.Why.Text, next)
	}
	tone := cmp.Or(map[string]ui.Tone{"no_worker": ui.Danger, "no_key": ui.Danger, "paused": ui.Warning}[j.Why.Cause], ui.Accent)
	return ui.Advice(tone, "Why it does not run: "+j.Why.Text, next)
}

func jobProgress(_ *request, j wire.Job) (ui.Node, error) {
	if j.Progress == nil {
		return ui.Absent(), nil
	}
	return ui.Payload(ui.AsJSON(j.Progress)), nil
}

func jobOutput(_ *request, j wire.Job) (ui.Node, error) {
	if j.OutputError != nil {
		return ui.Notice(ui.Warning, "The output could not be stored: "+*j.OutputError), nil
	}
	if j.Output == nil {
		return ui.Absent(), nil
	}
	return ui.Payload(ui.AsJSON(j.Output)), nil
}

func jobCommand(r *request, verb string, j wire.Job, flags ...string) string {
	if r.group() != "" {
		flags = append(flags, "--group", r.group())
	}
	return command("job "+verb, []string{j.Reference}, flags...)
}

func retryJobDialog(r *request) (ui.Dialog, error) {
	j, err := findJob(r)
	return ui.Dialog{Title: "Retry job " + jobTitle(j), Submit: "Retry", Command: jobCommand(r, "retry", j),
		Body: ui.Paragraph("The job's back-off ends, and it goes to the next free worker.")}, err
}

// changeJob cancels or retries the job in the URL, and returns its status afterward.
func changeJob(r *request, verb string, options ...string) (wire.Job, error) {
	j, err := findJob(r)
	if err != nil {
		return j, err
	}
	return call[wire.Job](r, http.MethodPost, withQuery(apiPath("jobs/%s/"+verb, j.Reference), with(params("consumerGroup", r.group()), options...)), nil)
}

func tooLate(j wire.Job) error {
	return wire.NewError(http.StatusConflict, "", "Nothing was changed, because the job's state is now: "+jobStateLabel(j.State)+".")
}

func retryJob(r *request) (outcome, error) {
	if j, err := findJob(r); err == nil && isSuspended(j) {
		return outcome{}, wire.NewError(http.StatusConflict, "", "Nothing was changed, because the job is in a sleep or a wait.")
	}
	j, err := changeJob(r, "retry")
	if err == nil && j.State != "retrying" && j.State != "running" {
		err = tooLate(j)
	}
	return outcome{summary: "Ended the job's back-off."}, err
}

package console

import (
	"net/url"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// cancelButton offers the cancellation that applies to a job, if any.
func cancelButton(r *request, j wire.Job, address url.Values) ui.Node {
	if j.State == "canceling" {
		return r.button(ui.Danger, "Force cancellation", "force-cancel-job", address)
	}
	isCancelable := isUnfinished(j) || j.DeadLetterID != nil && runsHook(r, j.Reference, r.group())
	return ui.If(isCancelable, r.button(ui.Danger, "Cancel job", "cancel-job", address))
}

// runsHook reports whether the cancellation of a job runs a hook. An error only hides a button, so it counts as no.
func runsHook(r *request, reference, group string) bool {
	preview, err := previewCancellation(r, reference, group)
	return err == nil && preview.RunsHook
}

func jobTitle(j wire.Job) string { return ui.DisplayName(wire.Clip(j.TransactionID, excerptBytes)) }

func cancelJobDialog(r *request) (ui.Dialog, error) {
	j, err := findJob(r)
	if err != nil {
		return ui.Dialog{}, err
	}
	others, err := previewCancellation(r, j.Reference, r.group())
	var hooks int64
	if others.RunsHook {
		hooks = 1
	}
	r.atMost("hook", hooks, "the job began, so that its cancellation hook would run,")
	effect := "It will not run again."
	if !wire.IsInternalGroup(r.group()) && j.State != "scheduled" {
		effect = "Group " + groupName(r.group()) + " does not receive it again. Other groups are not affected."
	}
	switch {
	case j.State == "dead_letter":
		effect += " It can no longer be redriven."
	case others.RunsHook:
		effect += " A running step is not interrupted, so that its result can be undone."
	case orZero(j.Details).Parent != "":
		effect += " A running handler is told to stop, unless the task of an ancestor has on_cancel."
	default:
		effect += " A running handler is told to stop."
	}
	return ui.Dialog{Title: "Cancel job " + jobTitle(j), Submit: "Cancel the job", Danger: true, Command: jobCommand(r, "cancel", j),
		Body: ui.Join(ui.Facts(ui.Labeled("State", jobBadge(j, orZero(j.Details).Postponed))), ui.Notice(ui.Danger, effect),
			canceledChildren(r, others.Children), ui.If(others.RunsHook, ui.Paragraph("The cancellation hook of its task then runs, "+
				"and may undo its steps. The job is canceling, and keeps its keys, until its children and that hook have ended.")))}, err
}

func cancelJob(r *request) (outcome, error) {
	j, err := changeJob(r, "cancel")
	var location string
	if r.query.Get("return") == "job" { // the page of its dead letter is gone
		location = withQuery("job", r.scope(jobParameters...))
	}
	if now, err := findJob(r); err == nil && now.State == "unknown" { // a job that was scheduled may leave no record
		location = "jobs"
	}
	switch {
	case err != nil || j.State == "canceled":
		return outcome{summary: "Canceled the job.", location: location}, err
	case j.State == "canceling":
		return outcome{summary: "The job is being canceled. Its page says what that waits for.", location: location}, nil
	}
	return outcome{}, tooLate(j)
}

func forceCancelDialog(r *request) (ui.Dialog, error) {
	j, err := findJob(r)
	if err != nil {
		return ui.Dialog{}, err
	}
	others, err := previewCancellation(r, j.Reference, r.group())
	return ui.Dialog{Title: "Cancel job " + jobTitle(j) + " by force", Submit: "Force the cancellation", Danger: true,
		Command: jobCommand(r, "cancel", j, "--force"),
		Body: ui.Join(ui.Facts(ui.Labeled("State", jobBadge(j, orZero(j.Details).Postponed)),
			ui.Labeled("Waits because", ui.Unless(j.Why == nil, ui.Text(orZero(j.Why).Text)))),
			ui.Notice(ui.Danger, "Whatever still runs of the job and its descendants is interrupted, and their cancellation hooks are skipped."),
			ui.If(others.RunsHook, ui.Paragraph("The job's own hook is skipped too, or canceled if it has begun. "+
				"What that has not undone, such as a booking or a charge, stays until you undo it yourself.")),
			canceledChildren(r, others.Children))}, err
}

func forceCancelJob(r *request) (outcome, error) {
	j, err := changeJob(r, "cancel", "force", "true")
	switch {
	case err != nil || j.State == "canceled":
		return outcome{summary: "Canceled the job by force."}, err
	case j.State == "canceling":
		return outcome{summary: "Forced the cancellation. Whatever still runs is told to stop."}, nil
	}
	return outcome{}, tooLate(j)
}

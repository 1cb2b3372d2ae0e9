package console

import (
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// kindChange makes a log a task, or a task a log.
type kindChange struct {
	verb   string // of the API's route and of the command
	kind   string // of the queue afterward
	effect string
}

var (
	adoption = kindChange{"adopt", "task", "The messages that consumers without a group have not finished become jobs, as do all later ones. " +
		"The task then fills the options that nobody has set: by default the queue becomes unordered, and a message is deleted a day " +
		"after all groups have finished it."}
	detachment = kindChange{"detach", "log", "This deletes the task's definitions, the schedules that they declare, and its group with the " +
		"record of which jobs have run. Messages, timers, options and other groups stay. Stop the task's producers first."}
)

func (k kindChange) button(r *request) ui.Button {
	return r.button(ui.Neutral, "Make it a "+k.kind, k.verb+"-task", r.scope("queue"))
}

func (k kindChange) send(r *request, dryRun bool) (wire.KindChange, error) {
	return post[wire.KindChange](r, apiPath("resources/queues/%s/"+k.verb, r.queue()), wire.KindChangeRequest{DryRun: dryRun})
}

// loadKind names the kind of the queue in the URL, and offers the changes that are possible.
func loadKind(r *request) (ui.Node, error) {
	if r.queue() == "" { // a path cannot name the unnamed queue
		return ui.Absent(), nil
	}
	list, err := get[wire.QueueOptionList](r, apiPath("resources/queues/%s/options", r.queue()), nil)
	adopt, detach := adoption.button(r), detachment.button(r)
	switch {
	case err != nil || list.Kind == "undecided":
		return ui.Paragraph("The first job makes this queue a task, and the first message a log."), err
	case list.Kind == "log":
		return ui.Footer("This queue is a log of messages, so no task can have its name.", adopt), nil
	}
	if detach.Denied == "" && orZero(r.task()).Workers > 0 {
		detach.Denied = "Stop the task's workers first."
	}
	if adopt.Denied == "" {
		if preview, err := adoption.send(r, true); err != nil || preview.Changed {
			return ui.Footer("This queue is a task, but also the log of another program, whose messages are jobs too.", detach, adopt), err
		}
	}
	return ui.Footer("This queue is a task, and its messages are jobs.", detach), nil
}

func (k kindChange) dialog(r *request) (ui.Dialog, error) {
	title := "Make " + ui.DisplayName(r.queue()) + " a " + k.kind
	c, err := k.send(r, true)
	if !c.Changed {
		return ui.Dialog{Title: title, Body: ui.Paragraph("There is nothing to change.")}, err
	}
	if k == detachment {
		r.atMost("jobs", c.Jobs+c.Timers, "further jobs were enqueued")
		r.atMost("schedules", c.Schedules, "a schedule was created")
	} else {
		r.onlyIfShown("jobs", c.Jobs+c.Timers, "messages arrived that would become jobs")
	}
	return ui.Dialog{Title: title, Submit: "Make it a " + k.kind, Danger: true, Command: command("task "+k.verb, []string{r.queue()}, "--yes"), Body: ui.Join(
		ui.Notice(ui.Danger, k.effect),
		ui.Figures(ui.Labeled("Unfinished jobs", ui.Join(ui.Text(atLeast(c.Approximate)), ui.Count(c.Jobs))),
			ui.Labeled("Timers", ui.Count(c.Timers)), ui.Labeled("Schedules", ui.Count(c.Schedules))),
		ui.Facts(ui.Labeled("Also read by", ui.Unless(len(c.OtherGroups) == 0, ui.Name(strings.Join(c.OtherGroups, ", "))))),
	)}, err
}

func (k kindChange) apply(r *request) (outcome, error) {
	_, err := k.send(r, false)
	return outcome{summary: "Queue " + ui.DisplayName(r.queue()) + " is a " + k.kind + "."}, err
}

package console

import (
	"net/http"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// scheduleDialog returns the dialog for the command regent schedule VERB.
func scheduleDialog(r *request, verb, submit, effect string, flags ...string) (ui.Dialog, error) {
	s, err := findSchedule(r)
	return ui.Dialog{
		Title: submit + " " + r.scheduleName(), Submit: submit,
		Command: command("schedule "+verb, []string{s.Queue, s.Name}, flags...),
		Body:    ui.Join(ui.Facts(ui.Labeled(capitalize(r.kind()), ui.Name(s.Queue)), ui.Labeled("Expression", ui.Code(s.Cron))), ui.Paragraph(effect)),
	}, err
}

func pauseScheduleDialog(r *request) (ui.Dialog, error) {
	if paused, err := pauseWanted(r); err != nil {
		return ui.Dialog{}, err
	} else if !paused {
		return scheduleDialog(r, "resume", "Resume schedule", "The schedule continues with its next time.")
	}
	return scheduleDialog(r, "pause", "Pause schedule", "The times that pass until you resume the schedule never fire.")
}

func pauseSchedule(r *request) (outcome, error) {
	paused, err := pauseWanted(r)
	if err != nil {
		return outcome{}, err
	}
	route, done := "/pause", "Paused"
	if !paused {
		route, done = "/resume", "Resumed"
	}
	_, err = call[wire.PeriodicSchedule](r, http.MethodPost, scheduleRoute(r)+route, nil)
	return outcome{summary: done + " schedule " + r.scheduleName() + "."}, err
}

func fireScheduleDialog(r *request) (ui.Dialog, error) {
	effect := "The message is sent once more."
	if r.fixedGroup() != "" {
		effect = "One more job is enqueued now."
	}
	return scheduleDialog(r, "fire", "Fire schedule", effect+" The regular times stay the same.")
}

func fireSchedule(r *request) (outcome, error) {
	s, err := findSchedule(r)
	if err != nil {
		return outcome{}, err
	}
	firing, err := call[wire.ScheduleFiring](r, http.MethodPost, scheduleRoute(r)+"/fire", nil)
	if r.fixedGroup() == "" {
		return outcome{summary: "Sent message " + firing.TransactionID + "."}, err
	}
	reference := wire.Reference(s.Queue, s.Partition, firing.TransactionID, wire.NotBefore(firing.ScheduledAt))
	return outcome{summary: "Enqueued job " + firing.TransactionID + ".", location: link("job", "reference", reference)}, err
}

func deleteScheduleDialog(r *request) (ui.Dialog, error) {
	dialog, err := scheduleDialog(r, "delete", "Delete schedule", "A worker that declares this schedule will create it again. Pause it to prevent that.", "--yes")
	dialog.Danger = true
	return dialog, err
}

func deleteSchedule(r *request) (outcome, error) {
	result, err := call[wire.ScheduleDeletion](r, http.MethodDelete, scheduleRoute(r), nil)
	if err == nil && !result.Deleted {
		err = notFound("The schedule has already been deleted.")
	}
	return outcome{summary: "Deleted schedule " + r.scheduleName() + ".", location: r.listAfterDeletion("schedules")}, err
}

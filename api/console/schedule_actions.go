package console

import (
	"cmp"
	"encoding/json"
	"net/http"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// createScheduleDialog asks for the times first. It then shows them and asks for the message, which keeps the payload
// out of the URL.
func createScheduleDialog(r *request) (ui.Dialog, error) {
	if r.query.Has("cron") && !r.query.Has("edit") {
		return scheduleMessageDialog(r)
	}
	return ui.Dialog{Title: "Create a schedule", Submit: "Preview", Preview: true, URL: r.name, Body: ui.Join(
		ui.Field{Name: "queue", Label: "Queue", Value: r.queue(), Required: true},
		ui.Field{Name: "name", Label: "Name", Value: r.query.Get("name"), Required: true},
		ui.Field{Name: "cron", Label: "Expression", Value: r.query.Get("cron"), Required: true, Hint: "Such as 0 6 * * mon-fri, @hourly or @every 90s."},
		ui.Field{Name: "timezone", Label: "Time zone", Value: cmp.Or(r.query.Get("timezone"), "UTC"), Required: true, Hint: "An IANA name such as Europe/Berlin."},
	)}, nil
}

func scheduleMessageDialog(r *request) (ui.Dialog, error) {
	if err := checkNewSchedule(r); err != nil {
		return ui.Dialog{}, err
	}
	times, err := get[wire.CronTimes](r, "cron-times", r.filters("cron", "timezone"))
	zone := cmp.Or(r.query.Get("timezone"), "UTC")
	return ui.Dialog{Title: "Create schedule " + ui.DisplayName(r.query.Get("name")), Submit: "Create", Body: ui.Join(
		ui.Facts(ui.Labeled("Queue", ui.Name(r.queue())), ui.Labeled("Expression", ui.Code(r.query.Get("cron")))),
		timesTable(times.Next, zone),
		ui.Inline(ui.Button{Label: "Change the times", URL: r.here("edit", "true")}),
		ui.Field{Name: "payload", Label: "Payload", Hint: "Any JSON value.", Multiline: true, Required: true},
		ui.Field{Name: "partition", Label: "Partition", Placeholder: "Default"},
		ui.Field{Name: "messageKey", Label: "Message key", Hint: "Optional. For compacted, spread and numbered queues."},
		headersField(nil),
		ui.Field{Name: "catchUp", Label: "Times missed in an outage", Choices: catchUpChoices},
	)}, err
}

// checkNewSchedule returns an error if the schedule in the URL exists, because the API would replace it.
func checkNewSchedule(r *request) error {
	if r.queue() == "" || r.query.Get("name") == "" {
		return wire.BadRequest("A schedule needs a queue and a name.")
	}
	_, err := findSchedule(r)
	if statusOf(err) == http.StatusNotFound {
		return nil
	}
	return cmp.Or[error](err, wire.NewError(http.StatusConflict, "", "The queue already has a schedule with this name."))
}

func createSchedule(r *request) (outcome, error) {
	d := wire.ScheduleRequest{
		Cron: r.query.Get("cron"), Timezone: new(cmp.Or(r.query.Get("timezone"), "UTC")),
		Partition: new(cmp.Or(r.PostForm.Get("partition"), "Default")), CatchUp: new(cmp.Or(r.PostForm.Get("catchUp"), "latest")),
	}
	if err := json.Unmarshal([]byte(r.PostForm.Get("payload")), &d.Payload); err != nil {
		return outcome{}, wire.BadField("Payload", "is not valid JSON: "+err.Error())
	}
	headers, err := readHeadersField(r)
	if err != nil {
		return outcome{}, err
	}
	d.Headers = headers
	if key := r.PostForm.Get("messageKey"); key != "" {
		d.MessageKey = &key
	}
	body, err := d.Verbatim()
	if err = cmp.Or(err, checkNewSchedule(r)); err != nil {
		return outcome{}, err
	}
	s, err := call[wire.PeriodicSchedule](r, http.MethodPut, scheduleRoute(r), body)
	return outcome{summary: "Created schedule " + ui.DisplayName(s.Name) + ".", location: scheduleLink(s)}, err
}

// scheduleDialog returns the dialog for the command regent schedule VERB.
func scheduleDialog(r *request, verb, submit, effect string, flags ...string) (ui.Dialog, error) {
	s, err := findSchedule(r)
	return ui.Dialog{
		Title: submit + " " + ui.DisplayName(s.Name), Submit: submit,
		Command: command("schedule "+verb, []string{s.Queue, s.Name}, flags...),
		Body:    ui.Join(ui.Facts(ui.Labeled("Queue", ui.Name(s.Queue)), ui.Labeled("Expression", ui.Code(s.Cron))), ui.Paragraph(effect)),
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
	s, err := call[wire.PeriodicSchedule](r, http.MethodPost, scheduleRoute(r)+route, nil)
	return outcome{summary: done + " schedule " + ui.DisplayName(s.Name) + "."}, err
}

func fireScheduleDialog(r *request) (ui.Dialog, error) {
	return scheduleDialog(r, "fire", "Fire schedule", "The message is sent once more. The regular times stay the same.")
}

func fireSchedule(r *request) (outcome, error) {
	firing, err := call[wire.ScheduleFiring](r, http.MethodPost, scheduleRoute(r)+"/fire", nil)
	return outcome{summary: "Sent message " + firing.TransactionID + "."}, err
}

func deleteScheduleDialog(r *request) (ui.Dialog, error) {
	dialog, err := scheduleDialog(r, "delete", "Delete schedule", "A worker that declares this schedule will create it again. Pause it to prevent that.", "--yes")
	dialog.Danger = true
	return dialog, err
}

func confirmSchedule(r *request) string { return ui.DisplayName(r.query.Get("name")) }

func deleteSchedule(r *request) (outcome, error) {
	result, err := call[wire.ScheduleDeletion](r, http.MethodDelete, scheduleRoute(r), nil)
	if err == nil && !result.Deleted {
		err = notFound("The schedule has already been deleted.")
	}
	return outcome{summary: "Deleted schedule " + confirmSchedule(r) + ".", location: link("schedules", "queue", r.queue())}, err
}

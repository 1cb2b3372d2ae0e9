package console

import (
	"cmp"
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
		ui.Field{Name: "queue", Label: "Task or queue", Value: r.queue(), Required: true},
		ui.Field{Name: "name", Label: "Name", Value: r.query.Get("name"), Required: true},
		ui.Field{Name: "cron", Label: "Expression", Value: r.query.Get("cron"), Required: true, Hint: "Such as 0 6 * * mon-fri, @hourly or @every 90s."},
		ui.Field{Name: "timezone", Label: "Time zone", Value: r.timezone(), Required: true, Hint: "An IANA name such as Europe/Berlin."},
	)}, nil
}

func (r *request) timezone() string { return cmp.Or(r.query.Get("timezone"), "UTC") }

func scheduleMessageDialog(r *request) (ui.Dialog, error) {
	if err := requireNewSchedule(r); err != nil {
		return ui.Dialog{}, err
	}
	task, err := queueTask(r, r.queue())
	if err != nil && statusOf(err) != http.StatusNotFound {
		return ui.Dialog{}, err
	}
	owner, fields, target := "Task", jobFields(), r.here("kind", "task")
	if task == nil {
		owner, target = "Queue", r.here("kind", "")
		fields = ui.Join(
			ui.Field{Name: "payload", Label: "Payload", Hint: jsonHint, Multiline: true, Required: true},
			ui.Field{Name: "partition", Label: "Partition", Placeholder: "Default"},
			ui.Field{Name: "messageKey", Label: "Message key", Hint: "Optional. For compacted, spread and numbered queues."})
	}
	times, err := get[wire.CronTimes](r, "cron-times", r.filters("cron", "timezone"))
	return ui.Dialog{Title: "Create schedule " + ui.DisplayName(r.query.Get("name")), Submit: "Create", URL: target, Body: ui.Join(
		ui.Facts(ui.Labeled(owner, ui.Name(r.queue())), ui.Labeled("Expression", ui.Code(r.query.Get("cron")))),
		timesTable(times.Next, r.timezone()),
		ui.Inline(ui.Button{Label: "Change the times", URL: r.here("edit", "true")}),
		fields,
		headersField(nil),
		ui.Field{Name: "catchUp", Label: "Times missed in an outage", Choices: catchUpChoices},
	)}, err
}

// requireNewSchedule refuses the name of an existing schedule, which the API would replace, and an unknown queue, which the
// schedule would create and fill with messages that nothing reads.
func requireNewSchedule(r *request) error {
	if r.queue() == "" || r.query.Get("name") == "" {
		return wire.BadRequest("A schedule needs a task or queue, and a name.")
	}
	if statusOf(r.missingQueue()) == http.StatusNotFound {
		return notFound("No task or queue has the name " + ui.DisplayName(r.queue()) + ". Check its spelling. " +
			"If it is new, first start a worker of the task, or create the queue.")
	}
	_, err := findSchedule(r)
	if statusOf(err) == http.StatusNotFound {
		return nil
	}
	return cmp.Or(err, conflict("The task or queue already has a schedule with this name."))
}

func readSchedule(r *request) (d wire.ScheduleRequest, err error) {
	d = wire.ScheduleRequest{Cron: r.query.Get("cron"), Timezone: new(r.timezone()), Partition: r.optional("partition"),
		MessageKey: r.optional("messageKey"), CatchUp: r.optional("catchUp")}
	if r.query.Get("kind") != "task" {
		if d.Payload, err = parseJSON("Payload", r.PostForm.Get("payload")); err == nil {
			d.Headers, err = readHeadersField(r)
		}
		return d, err
	}
	job, err := readJobFields(r)
	d.Payload, d.Headers, d.UniqueKey = job.Payload, job.Headers, job.UniqueKey
	if err == nil && job.Priority != nil {
		d.Headers["regent-priority"] = *job.Priority
	}
	return d, err
}

func createSchedule(r *request) (outcome, error) {
	d, err := readSchedule(r)
	if err != nil {
		return outcome{}, err
	}
	if err := requireNewSchedule(r); err != nil {
		return outcome{}, err
	}
	body, err := d.Verbatim()
	if err != nil {
		return outcome{}, err
	}
	s, err := call[wire.PeriodicSchedule](r, http.MethodPut, scheduleRoute(r), body)
	return outcome{summary: "Created schedule " + ui.DisplayName(s.Name) + ".", location: scheduleLink(s)}, err
}

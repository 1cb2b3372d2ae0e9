package console

import (
	"bytes"
	"cmp"
	"net/http"
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

var errScheduleExists = wire.NewError(http.StatusConflict, "", "The queue already has a schedule with this name.")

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
	if existing, err := existingSchedule(r); err != nil || existing != nil {
		return ui.Dialog{}, cmp.Or[error](err, errScheduleExists)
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

// existingSchedule returns the schedule in the URL, which the API would replace, or nil.
func existingSchedule(r *request) (*wire.PeriodicSchedule, error) {
	if r.queue() == "" || r.query.Get("name") == "" {
		return nil, wire.BadRequest("A schedule needs a queue and a name.")
	}
	s, err := findSchedule(r)
	if statusOf(err) == http.StatusNotFound {
		return nil, nil
	}
	return &s, err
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

// isCreatedBy reports whether a schedule has the times, payload and key of a request, as after its response was lost.
func isCreatedBy(s wire.PeriodicSchedule, d wire.ScheduleRequest) bool {
	return s.Cron == d.Cron && s.Timezone == *d.Timezone && bytes.Equal(s.Payload, d.Payload) &&
		strings.TrimPrefix(s.Partition, "regent-key:") == cmp.Or(orZero(d.Partition), "Default")
}

func createSchedule(r *request) (outcome, error) {
	d, err := readSchedule(r)
	if err != nil {
		return outcome{}, err
	}
	switch s, err := existingSchedule(r); {
	case err != nil:
		return outcome{}, err
	case s != nil && isCreatedBy(*s, d):
		return outcome{summary: "The schedule already exists with these times and this payload, and was not changed.", location: scheduleLink(*s)}, nil
	case s != nil:
		return outcome{}, errScheduleExists
	}
	body, err := d.Verbatim()
	if err != nil {
		return outcome{}, err
	}
	s, err := call[wire.PeriodicSchedule](r, http.MethodPut, scheduleRoute(r), body)
	return outcome{summary: "Created schedule " + ui.DisplayName(s.Name) + ".", location: scheduleLink(s)}, err
}

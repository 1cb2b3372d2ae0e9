package console

import (
	"net/http"
	"slices"
	"time"
	_ "time/tzdata" // a container may have no zone files

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

func schedulesPage(r *request) (ui.Heading, []panel) {
	heading, create := listHeading(r, "Schedules"), r.button(ui.Accent, "Create schedule", "create-schedule", r.filters("queue"))
	if len(heading.Buttons) > 0 {
		create.Tone = ui.Neutral
	}
	heading.Buttons = slices.Insert(heading.Buttons, max(len(heading.Buttons)-1, 0), ui.Node(create))
	return heading, []panel{{id: "schedules", load: loadSchedules, live: true}}
}

func loadSchedules(r *request) (ui.Node, error) {
	page, err := get[wire.SchedulePage](r, "schedules", r.listQuery("queue"))
	table := ui.NewTable("Schedules", ui.Col("Name"), ui.Col("Task or queue"), ui.Col("Expression"), ui.Col("State"), ui.Col("Next"), ui.Actions())
	for _, s := range page.Schedules {
		next := ui.Muted("None")
		if len(s.Next) > 0 {
			next = ui.Time(s.Next[0])
		}
		table.Add(s.Queue+"\n"+s.Name, ui.Link(scheduleLink(s), idExcerpt(scheduleName(s.Queue, s.Name))), ui.Name(s.Queue),
			ui.Described(ui.Code(wire.Clip(s.Cron, excerptBytes)), s.Timezone), scheduleState(s), next, pauseScheduleButton(r, s))
	}
	empty := ui.Empty("No schedules", "A schedule enqueues a job or pushes a message at the times of a cron expression.")
	return ui.Join(table.Or(r.emptyList(empty)), r.pager("", page.Next)), err
}

// scheduleName calls a schedule by its task if the task's option cron has declared it, because all of those have the same name.
func scheduleName(queue, name string) string {
	if name == "cron" {
		return queue
	}
	return name
}

// scheduleName names the schedule in the URL.
func (r *request) scheduleName() string {
	return ui.DisplayName(scheduleName(r.queue(), r.query.Get("name")))
}

func scheduleLink(s wire.PeriodicSchedule) string {
	return link("schedule", "queue", s.Queue, "name", s.Name)
}

func scheduleState(s wire.PeriodicSchedule) ui.Node {
	switch {
	case s.Paused:
		return ui.Badge(ui.Warning, "Paused")
	case s.LastError != nil:
		return ui.Described(ui.Badge(ui.Danger, "Failing"), wire.Clip(*s.LastError, excerptBytes))
	case len(s.Next) > 0 && time.Since(s.Next[0]) > time.Minute:
		return ui.Badge(ui.Warning, "Overdue")
	}
	return ui.Badge(ui.Neutral, "Active")
}

func pauseScheduleButton(r *request, s wire.PeriodicSchedule) ui.Node {
	scope := params("queue", s.Queue, "name", s.Name)
	if s.Paused {
		return r.button(ui.Neutral, "Resume", "pause-schedule", with(scope, "paused", "false"))
	}
	return r.button(ui.Neutral, "Pause", "pause-schedule", with(scope, "paused", "true"))
}

func scheduleRoute(r *request) string {
	return apiPath("schedules/%s/%s", r.queue(), r.query.Get("name"))
}

func findSchedule(r *request) (wire.PeriodicSchedule, error) {
	return get[wire.PeriodicSchedule](r, scheduleRoute(r), nil)
}

func schedulePage(r *request) (ui.Heading, []panel) {
	show, scope := shared(r, findSchedule), r.scope("queue", "name")
	heading := ui.Heading{
		Title:   r.scheduleName(),
		Parents: []ui.NavLink{{Label: "Schedules", URL: "schedules"}, {Label: ui.DisplayName(r.queue()), URL: link("schedules", "queue", r.queue())}},
		Buttons: []ui.Node{r.button(ui.Danger, "Delete schedule", "delete-schedule", scope), r.button(ui.Accent, "Fire now", "fire-schedule", scope)},
	}
	return heading, []panel{
		{id: "details", load: show(scheduleDetails), live: true},
		{id: "next", title: "Next times", load: show(scheduleTimes), live: true},
		{id: "payload", title: "Payload", load: show(schedulePayload)},
	}
}

var catchUpChoices = []ui.Choice{{Value: "latest", Label: "Fire the latest"}, {Value: "all", Label: "Fire all, up to 1,000"}, {Value: "none", Label: "Fire none"}}

func scheduleDetails(r *request, s wire.PeriodicSchedule) (ui.Node, error) {
	catchUp, ofTask := s.CatchUp, r.kind() == "task"
	if i := slices.IndexFunc(catchUpChoices, func(c ui.Choice) bool { return c.Value == catchUp }); i >= 0 {
		catchUp = catchUpChoices[i].Label
	}
	facts := ui.Facts(
		ui.Labeled("Expression", ui.Code(s.Cron)), ui.Labeled("Time zone", ui.Text(s.Timezone)),
		ui.Labeled("State", scheduleState(s)), ui.Labeled("Missed times", ui.Text(catchUp)),
		ui.Labeled("Last fired", ui.Optional(s.LastFiredAt, ui.Time)), ui.Labeled("Last missed", ui.Optional(s.LastMissedAt, ui.Time)),
		ui.Labeled(keyLabel(ofTask), ui.Unless(ofTask && wire.IsInternalPartition(s.Partition), ui.Name(s.Partition))), ui.Labeled("Changed", ui.Time(s.UpdatedAt)),
		ui.Labeled("Producer", ui.Optional(s.ProducerSub, ui.Name)),
	)
	var warnings []ui.Node
	for _, warning := range s.Warnings {
		warnings = append(warnings, ui.Notice(ui.Warning, warning))
	}
	return ui.Join(ui.Join(warnings...), facts, headerTable(wire.DecodeRecord(s.Payload, nil, s.Headers).Headers), ui.Footer("", pauseScheduleButton(r, s))), nil
}

func scheduleTimes(_ *request, s wire.PeriodicSchedule) (ui.Node, error) {
	return timesTable(s.Next, s.Timezone).Or(ui.Empty("None", "The schedule is paused or failing.")), nil
}

// timesTable also shows the times in the schedule's zone, where they can be compared with its expression.
func timesTable(times []time.Time, zone string) *ui.Table {
	location, err := time.LoadLocation(zone)
	if err != nil { // known to PostgreSQL alone
		location = time.UTC
	}
	table := ui.NewTable("Times", ui.Col("In "+location.String()), ui.Col("Due"))
	for _, at := range times {
		table.Add(timestamp(at), ui.Text(at.In(location).Format("Mon "+time.DateTime)), ui.Time(at))
	}
	return table
}

func schedulePayload(r *request, s wire.PeriodicSchedule) (ui.Node, error) {
	return payloadView(r, wire.DecodeRecord(s.Payload, nil, s.Headers), s.Encrypted, "schedule-payload"), nil
}

func downloadSchedule(w http.ResponseWriter, r *request) error {
	s, err := findSchedule(r)
	return sendPayload(w, wire.DecodeRecord(s.Payload, nil, s.Headers), err)
}

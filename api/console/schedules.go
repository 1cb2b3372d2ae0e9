package console

import (
	"maps"
	"net/http"
	"slices"
	"time"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

func schedulesPage(r *request) (ui.Heading, []panel) {
	create := r.button(ui.Neutral, "Create schedule", "create-schedule", r.filters("queue"))
	return listHeading(r, "Schedules"), []panel{{id: "schedules", load: loadSchedules, live: true, controls: create}}
}

func loadSchedules(r *request) (ui.Node, error) {
	page, err := get[wire.SchedulePage](r, "schedules", r.listQuery("queue"))
	table := ui.NewTable("Schedules", ui.Col("Name"), ui.Col("Queue"), ui.Col("Expression"), ui.Col("State"), ui.Col("Next"), ui.Actions())
	for _, s := range page.Schedules {
		next := ui.Muted("None")
		if len(s.Next) > 0 {
			next = ui.Time(s.Next[0])
		}
		table.Add(s.Queue+"\n"+s.Name, ui.Link(scheduleLink(s), idExcerpt(s.Name)), ui.Name(s.Queue),
			ui.Described(ui.Code(wire.Clip(s.Cron, excerptBytes)), s.Timezone), scheduleState(s), next, pauseScheduleButton(r, s))
	}
	empty := ui.Empty("No schedules", "A schedule pushes a message at the times of a cron expression.")
	return ui.Join(table.Or(r.emptyList(empty)), r.pager("", page.Next)), err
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
		Title:   ui.DisplayName(r.query.Get("name")),
		Parents: []ui.NavLink{{Label: "Schedules", URL: "schedules"}, {Label: ui.DisplayName(r.queue()), URL: link("schedules", "queue", r.queue())}},
		Buttons: []ui.Node{r.button(ui.Danger, "Delete schedule", "delete-schedule", scope), r.button(ui.Accent, "Fire now", "fire-schedule", scope)},
	}
	return heading, []panel{
		{id: "details", load: show(scheduleDetails), live: true},
		{id: "next", title: "Next times", load: show(scheduleTimes), live: true},
		{id: "payload", title: "Payload", load: show(schedulePayload)},
	}
}

func scheduleDetails(r *request, s wire.PeriodicSchedule) (ui.Node, error) {
	facts := []ui.Fact{
		ui.Labeled("Expression", ui.Code(s.Cron)), ui.Labeled("Time zone", ui.Text(s.Timezone)),
		ui.Labeled("State", ui.Inline(scheduleState(s), pauseScheduleButton(r, s))), ui.Labeled("Catch-up", ui.Text(s.CatchUp)),
		ui.Labeled("Last fired", ui.Optional(s.LastFiredAt, ui.Time)), ui.Labeled("Last missed", ui.Optional(s.LastMissedAt, ui.Time)),
		ui.Labeled("Partition", ui.Name(s.Partition)), ui.Labeled("Changed", ui.Time(s.UpdatedAt)),
		ui.Labeled("Producer", ui.Optional(s.ProducerSub, ui.Name)),
	}
	for _, name := range slices.Sorted(maps.Keys(s.Headers)) {
		facts = append(facts, ui.Labeled("Header "+wire.Clip(name, excerptBytes), ui.Excerpt(wire.Clip(s.Headers[name], excerptBytes))))
	}
	return ui.Facts(facts...), nil
}

func scheduleTimes(_ *request, s wire.PeriodicSchedule) (ui.Node, error) {
	return timesTable(s.Next).Or(ui.Empty("None", "The schedule is paused or failing.")), nil
}

func timesTable(times []time.Time) *ui.Table {
	table := ui.NewTable("Times", ui.Col("Due"))
	for _, at := range times {
		table.Add(timestamp(at), ui.Time(at))
	}
	return table
}

func schedulePayload(r *request, s wire.PeriodicSchedule) (ui.Node, error) {
	return payloadView(r, s.Payload, s.Encrypted, "schedule-payload"), nil
}

func downloadSchedule(w http.ResponseWriter, r *request) error {
	s, err := findSchedule(r)
	return sendPayload(w, s.Payload, err)
}

package console

import (
	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

func overviewPage(r *request) (ui.Heading, []panel) {
	panels := []panel{{id: "problems", title: "Status", load: loadProblems, live: true}}
	if r.lacks(serverAdmin) == "" {
		panels = append(panels, panel{id: "findings", load: loadDoctorSummary, deferred: true})
	}
	messages := historyPanel(r)
	messages.title = "Messages of all queues"
	return ui.Heading{Title: "Overview"}, append(panels,
		panel{id: "jobs", title: "Jobs", controls: rangeSwitcher(r, "Time range of jobs"), load: loadJobOverview, live: true}, messages,
		panel{id: "largest", title: "Largest queues", load: loadLargestQueues, live: true})
}

func loadJobOverview(r *request) (ui.Node, error) {
	c, err := get[wire.TaskJobCounts](r, "stats/job-counts", nil)
	if err != nil {
		return nil, err
	}
	history, err := taskHistory(r)
	c.CountedAt = nil
	if c == (wire.TaskJobCounts{}) && history.Total.Completed == 0 {
		return ui.Absent(), err
	}
	figures := append(unfinishedFigures(c.UnfinishedJobs, nil), ui.Labeled("Dead letters", jobCount(c.DeadLetters, "dead_letter", nil)),
		ui.Labeled("Completed in "+r.timeRange(), ui.Count(history.Total.Completed)))
	return ui.Join(ui.Figures(figures...), ui.Charts(history.charts()[:2]...)), err
}

func loadLargestQueues(r *request) (ui.Node, error) {
	list, err := get[wire.QueueStatsPage](r, "stats/queues", params("sort", "size", "limit", "5"))
	if err != nil || list.Total == 0 {
		return ui.Empty("No queues", ""), err
	}
	return ui.Join(queueTable(list.Queues, unsorted), ui.Footer(queuesNote(list), ui.LinkButton("queues", "All queues"))), nil
}

// gettingStarted is shown while there is no queue.
func gettingStarted(r *request) ui.Node {
	return ui.Empty("No queues yet", "Create a queue here, or push a message, which creates its queue.",
		pushCommand("orders"),
		r.button(ui.Accent, "Create queue", "create-queue", nil))
}

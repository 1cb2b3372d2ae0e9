package console

import (
	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

func overviewPage(r *request) (ui.Heading, []panel) {
	panels := []panel{{id: "problems", title: "Status", load: loadProblems, live: true}}
	if r.lacks(serverAdmin) == "" {
		panels = append(panels, panel{id: "findings", title: "Doctor", load: loadDoctorSummary, deferred: true})
	}
	return ui.Heading{Title: "Overview"}, append(panels,
		historyPanel(r),
		panel{id: "largest", title: "Largest queues", load: loadLargestQueues, live: true})
}

func loadLargestQueues(r *request) (ui.Node, error) {
	list, err := get[wire.QueueStatsPage](r, "stats/queues", params("sort", "size", "limit", "5"))
	if err != nil || list.Total == 0 {
		return ui.Empty("No queues", ""), err
	}
	unsorted := func(_ string, column ui.Column) ui.Column { return column }
	return ui.Join(queueTable(list.Queues, unsorted), ui.Footer(queuesNote(list), ui.LinkButton("queues", "All queues"))), nil
}

// gettingStarted is shown while there is no queue.
func gettingStarted(r *request) ui.Node {
	return ui.Empty("No queues yet", "Create a queue here, or push a message, which creates its queue.",
		pushCommand("orders"),
		r.button(ui.Accent, "Create queue", "create-queue", nil))
}

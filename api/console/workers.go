package console

import (
	"cmp"
	"fmt"
	"slices"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// maxWorkerTasks is the number of tasks that the list names for each worker. The worker's page has all.
const maxWorkerTasks = 5

const workersNote = "Workers report regularly, and leave this list after a minute without a report. Other consumers do not report."

func workerLink(name string) ui.Node { return ui.Link(link("worker", "name", name), ui.Name(name)) }

func workersPage(*request) (ui.Heading, []panel) {
	return ui.Heading{Title: "Workers", Buttons: []ui.Node{ui.LinkButton(link("jobs", "state", "running"), "Show running jobs")}},
		[]panel{{id: "workers", load: loadWorkers, live: true}}
}

// loadWorkers lists the workers of the task in the URL, or all.
func loadWorkers(r *request) (ui.Node, error) {
	list, err := get[wire.WorkerList](r, "workers", nil)
	workers, empty := list.Workers, ui.Empty("No workers", "A worker appears here when it starts.")
	if r.name == "task" {
		empty = ui.Paragraph("No worker has reported this task within the last minute.")
		for i, w := range workers {
			workers[i].Tasks = slices.DeleteFunc(w.Tasks, func(t wire.WorkerTask) bool { return t.Queue != r.queue() })
		}
		workers = slices.DeleteFunc(workers, func(w wire.ListedWorker) bool { return len(w.Tasks) == 0 })
	}
	if err != nil || len(workers) == 0 {
		return empty, err
	}
	skipped, _ := parseInt("after", r.query.Get("after")) // the API returns all; anything but a number is the first page
	page, next := workers[min(max(skipped, 0), int64(len(workers))):], ""
	if len(page) > pageRows {
		page, next = page[:pageRows], fmt.Sprint(max(skipped, 0)+pageRows)
	}
	table := ui.NewTable("Workers", ui.Col("Worker"), ui.Num("Running"), ui.Col("Tasks"), ui.Col("Started"), ui.Col("Last report"))
	for _, w := range page {
		var tasks ui.Node
		if r.name != "task" {
			tasks = workerTasks(w.Tasks, maxWorkerTasks)
		}
		table.Add(w.ID, workerLink(w.Name), ui.Count(runningJobs(w)), tasks, ui.Time(w.StartedAt), ui.Time(w.LastSeenAt))
	}
	return ui.Join(table, r.pager(ui.Plural(len(workers), "worker")+". "+workersNote, next)), nil
}

func runningJobs(w wire.ListedWorker) (n int64) {
	for _, t := range w.Tasks {
		n += int64(t.Running)
	}
	return n
}

// workerTasks names up to limit tasks, the busiest first.
func workerTasks(tasks []wire.WorkerTask, limit int) ui.Node {
	slices.SortFunc(tasks, func(a, b wire.WorkerTask) int {
		return cmp.Or(cmp.Compare(b.Running, a.Running), cmp.Compare(a.Queue, b.Queue))
	})
	var items []ui.Node
	for _, t := range tasks[:min(len(tasks), limit)] {
		items = append(items, ui.Join(taskLink(t.Queue), ui.If(t.Running > 0, ui.Badge(ui.Accent, fmt.Sprint(t.Running, " running")))))
	}
	if len(tasks) > limit {
		items = append(items, ui.Muted(fmt.Sprint("and ", len(tasks)-limit, " more")))
	}
	return ui.List(items...)
}

func workerPage(r *request) (ui.Heading, []panel) {
	return ui.Heading{Title: ui.DisplayName(r.query.Get("name")), Parents: []ui.NavLink{{Label: "Workers", URL: "workers"}}}, []panel{
		{id: "details", load: loadWorker, live: true},
		{id: "list", title: "Running jobs", controls: cancelJobs.selectionButton(r), load: loadWorkerJobs, deferred: true},
	}
}

// loadWorker shows every worker with the name in the URL, because names need not be unique.
func loadWorker(r *request) (ui.Node, error) {
	list, err := get[wire.WorkerList](r, "workers", nil)
	var found []ui.Node
	for _, w := range list.Workers {
		if w.Name == r.query.Get("name") {
			found = append(found, ui.Facts(ui.Labeled("Started", ui.Time(w.StartedAt)), ui.Labeled("Last report", ui.Time(w.LastSeenAt)),
				ui.Labeled("Tasks", workerTasks(w.Tasks, len(w.Tasks))), ui.Labeled("Id", ui.Code(w.ID))))
		}
	}
	if len(found) == 0 {
		return ui.Notice(ui.Warning, "No worker with this name has reported within the last minute. Either it is a consumer that does not report, "+
			"or it has stopped, and its jobs run again when their leases expire."), err
	}
	return ui.Join(found...), err
}

func loadWorkerJobs(r *request) (ui.Node, error) {
	found, err := searchJobs(r, params("state", "running"), func(j wire.FoundJob) bool { return j.Worker != nil && *j.Worker == r.query.Get("name") })
	return found.view(r, ui.Paragraph("It has no job at the moment.")), err
}

package console

import (
	"cmp"
	"net/url"

	"github.com/dustin/go-humanize"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// recentSeconds is the period for which the list of tasks shows their activity.
const recentSeconds = "300"

// findTask returns nil if the queue is not that of a task.
func findTask(r *request, queue string) (*wire.TaskStats, error) {
	if queue == "" {
		return nil, nil
	}
	list, err := get[wire.TaskStatsPage](r, "stats/tasks", params("queue", queue, "seconds", recentSeconds))
	if len(list.Tasks) == 0 {
		return nil, err
	}
	return &list.Tasks[0], nil
}

// task returns the task of the queue in the URL, or nil. It only chooses words and links, so a failure counts as nil.
func (r *request) task() *wire.TaskStats {
	task, _ := r.findOwnTask()
	return task
}

// isTaskGroup reports whether the group in the URL is that of a task's workers.
func (r *request) isTaskGroup() bool { return r.task() != nil && r.task().ConsumerGroup == r.group() }

// queueTask returns nil unless a queue is a task. Unlike findTask, it also finds one that has no definition yet.
func queueTask(r *request, queue string) (*wire.QueueTask, error) {
	list, err := get[wire.QueueOptionList](r, apiPath("resources/queues/%s/options", queue), nil)
	return list.AsTask, err
}

// taskGroupOf returns the group that runs the jobs of a queue, or "". It only hides buttons, so a failure counts as "".
func taskGroupOf(r *request, queue string) string {
	if task, _ := queueTask(r, queue); task != nil {
		return task.ConsumerGroup
	}
	return ""
}

// mayMoveGroup reports whether the group in the URL can be moved or deleted, which that of a task cannot.
func (r *request) mayMoveGroup() bool {
	return r.group() != queueMode && r.group() != "tasks" || r.group() != r.fixedGroup()
}

// isOnlyTask reports whether the queue in the URL is that of a task, and has no other consumers.
func (r *request) isOnlyTask() bool {
	if r.task() == nil {
		return false
	}
	q, err := queueStats(r, r.queue())
	return err == nil && q.Groups <= 1
}

// kind returns what the user calls the queue in the URL.
func (r *request) kind() string {
	if r.fixedGroup() != "" {
		return "task"
	}
	return "queue"
}

// ownerLabel returns what the user calls a queue.
func ownerLabel(isTask bool) string {
	if isTask {
		return "Task"
	}
	return "Queue"
}

// idLabel returns what the user calls a transaction id.
func idLabel(ofTask bool) string {
	if ofTask {
		return "Id"
	}
	return "Transaction id"
}

// keyLabel returns what the user calls a partition.
func keyLabel(ofTask bool) string {
	if ofTask {
		return "Key"
	}
	return "Partition"
}

func taskURL(queue string) string { return link("task", "queue", queue) }

func taskLink(queue string) ui.Node { return ui.Link(taskURL(queue), ui.Name(queue)) }

func failures(a wire.TaskActivity) int64 { return a.Retried + a.Failed }

// dropped returns the jobs that ended without a result.
func dropped(a wire.TaskActivity) int64 { return a.Canceled + a.Expired + a.Deleted }

// healthLabel returns the tone and the label of a task's health. SQL defines the states.
func healthLabel(state string) (ui.Tone, string) {
	tones := map[string]ui.Tone{"no_worker": ui.Danger, "failing": ui.Danger, "stuck": ui.Danger, "late": ui.Warning, "expiring": ui.Warning,
		"active": ui.Accent, "limited": ui.Accent, "held": ui.Accent}
	return cmp.Or(tones[state], ui.Neutral), jobStateLabel(state)
}

// problemCount shows a number in the color of a problem, unless it is 0.
func problemCount(tone ui.Tone, n int64) ui.Node {
	if n == 0 {
		return ui.Count(n)
	}
	return ui.Colored(tone, humanize.Comma(n))
}

// jobCount links a number to the jobs that it counts.
func jobCount(n int64, state string, scope url.Values) ui.Node {
	if n == 0 {
		return ui.Count(n)
	}
	return ui.Link(withQuery("jobs", with(scope, "state", state)), problemCount(jobTones[state], n))
}

func unfinishedFigures(u wire.UnfinishedJobs, scope url.Values) []ui.Fact {
	return []ui.Fact{ui.Labeled("Pending", jobCount(u.Pending, "pending", scope)), ui.Labeled("Running", jobCount(u.Running, "running", scope)),
		ui.Labeled("Retrying", jobCount(u.Retrying, "retrying", scope)), ui.Labeled("Postponed", ui.Unless(u.Postponed == 0, jobCount(u.Postponed, "postponed", scope)))}
}

func tasksPage(r *request) (ui.Heading, []panel) {
	return ui.Heading{Title: "Tasks"}, []panel{
		{id: "tasks", controls: r.quickFilter("search", "Task name"), load: loadTasks, live: true},
		taskHistoryPanel(r),
	}
}

func loadTasks(r *request) (ui.Node, error) {
	sort := r.sorting("health")
	list, err := get[wire.TaskStatsPage](r, "stats/tasks", with(r.listQuery("search"), "sort", sort.key, "seconds", recentSeconds))
	if err != nil || len(list.Tasks) == 0 {
		return r.emptyList(ui.Empty("No tasks", "A task appears here when its first job is enqueued, or its first worker starts."), "search"), err
	}
	table, at := newTaskTable(sort.by), list.Tasks[0].CountedAt
	for _, t := range list.Tasks {
		at = earlier(at, t.CountedAt)
		scope, u := params("queue", t.Queue), t.Unfinished
		count := func(n int64, state string) ui.Node {
			return counted(t.CountedAt, approximately(u, jobCount(n, state, scope)))
		}
		table.Add(t.Queue, taskLink(t.Queue), ui.Badge(healthLabel(t.Health.State)), ui.Count(t.Workers),
			count(u.Pending, "pending"), count(u.Running, "running"), ui.Join(count(u.Retrying, "retrying"), postponedNote(u)),
			counted(t.CountedAt, jobCount(t.DeadLetters, "dead_letter", scope)), counted(t.CountedAt, ui.Seconds(t.Health.DelaySeconds)),
			ui.Join(ui.Count(t.Recent.Completed), droppedNotes(t.Recent)), problemCount(ui.Danger, failures(t.Recent)), runP95(t.Recent))
		addFunctions(table, t)
	}
	return ui.Join(table, r.pager(ui.Plural(list.Total, "task")+". "+recentNote+countedAt(at), list.Next)), nil
}

const recentNote = "The last three columns cover five minutes. "

func newTaskTable(by func(key string, column ui.Column) ui.Column) *ui.Table {
	return ui.NewTable("Tasks", by("name", ui.Col("Task")), by("health", ui.Col("Health")), ui.Num("Workers"), ui.Num("Pending"), ui.Num("Running"),
		ui.Num("Retrying"), ui.Num("Dead letters"), ui.Num("Delay"), ui.Num("Completed, 5m"), by("failures", ui.Num("Failures, 5m")), ui.Num("Run p95"))
}

// addFunctions adds a row for each Django task that shares the queue of a task.
func addFunctions(table *ui.Table, t wire.TaskStats) {
	for _, f := range t.Functions {
		scope, u := params("queue", t.Queue, "task", f.Name), f.Unfinished
		count := func(n int64, state string) ui.Node {
			return ui.Join(jobCount(n, state, scope), ui.If(u.Approximate, ui.Text("+")))
		}
		table.Add(scope.Encode(), ui.Join(ui.Link(withQuery("jobs", scope), ui.Name(f.Name)), ui.Note("in "+ui.DisplayName(t.Queue))),
			ui.Unless(f.FailingJobs == 0, ui.Badge(healthLabel("failing"))), nil,
			count(u.Pending, "pending"), count(u.Running, "running"), ui.Join(count(u.Retrying, "retrying"), postponedNote(u)), nil, nil,
			ui.Count(f.Recent.Completed), problemCount(ui.Danger, failures(f.Recent)), runP95(f.Recent))
	}
}

func taskFunctions(_ *request, t wire.TaskStats) (ui.Node, error) {
	if len(t.Functions) == 0 {
		return ui.Absent(), nil
	}
	table := newTaskTable(unsorted)
	addFunctions(table, t)
	return ui.Join(table, ui.Footer(recentNote)), nil
}

func approximately(u wire.UnfinishedJobs, count ui.Node) ui.Node {
	return ui.Join(ui.If(u.Approximate, ui.Text("~")), count)
}

func postponedNote(u wire.UnfinishedJobs) ui.Node {
	return ui.If(u.Postponed > 0, ui.Note(humanize.Comma(u.Postponed)+" postponed"))
}

func droppedNotes(a wire.TaskActivity) ui.Node {
	note := func(n int64, ending string) ui.Node { return ui.If(n > 0, ui.Note(humanize.Comma(n)+" "+ending)) }
	return ui.Join(note(a.Expired, "expired"), note(a.Deleted, "deleted"), note(a.Canceled, "canceled"))
}

func runP95(a wire.TaskActivity) ui.Node {
	return ui.Optional(a.RunSeconds, func(p wire.Percentiles) ui.Node { return ui.Seconds(p.P95) })
}

func taskPage(r *request) (ui.Heading, []panel) {
	show := shared(r, func(r *request) (wire.TaskStats, error) {
		task, err := r.findOwnTask()
		if task == nil && err == nil {
			err = notFound("Task " + ui.DisplayName(r.queue()) + " does not exist.")
		}
		return orZero(task), err
	})
	return queueHeading(r), []panel{
		{id: "counts", load: show(taskCounts), live: true},
		{id: "errors", title: "Current errors", load: show(taskErrors), deferred: true},
		{id: "functions", title: "Django tasks", load: show(taskFunctions), live: true},
		taskHistoryPanel(r),
		{id: "workers", title: "Workers", load: loadWorkers, live: true},
		{id: "controls", title: "Limits", load: show(taskLimits), live: true},
	}
}

func taskCounts(r *request, t wire.TaskStats) (ui.Node, error) {
	c, err := get[wire.GroupControls](r, controlsPath(t.ConsumerGroup, t.Queue), nil)
	if err != nil {
		return nil, err
	}
	notice, pause := ui.Join(), r.button(ui.Neutral, "Pause task", "pause-queue", params("queue", t.Queue, "paused", "true"))
	switch {
	case c.QueuePaused || c.Paused:
		notice = ui.Notice(ui.Warning, "The task has been paused since "+ui.UTC(orZero(c.PausedAt))+". Jobs are enqueued, but none starts.")
		pause = r.button(ui.Accent, "Resume task", "pause-queue", params("queue", t.Queue, "paused", "false"))
		if !c.QueuePaused {
			pause = r.button(ui.Accent, "Resume task", "pause-group", params("queue", t.Queue, "group", t.ConsumerGroup, "paused", "false"))
		}
	case t.Health.AffectedJobs > 0:
		notice = healthAdvice(t)
	}
	drain, err := loadTimeToDrain(r)
	figures := []ui.Fact{ui.Labeled("Health", ui.Badge(healthLabel(t.Health.State))), ui.Labeled("Workers", ui.Count(t.Workers))}
	if t.CountedAt != nil {
		figures = append(figures, unfinishedFigures(t.Unfinished, r.scope("queue"))...)
		figures = append(figures, ui.Labeled("Dead letters", jobCount(t.DeadLetters, "dead_letter", r.scope("queue"))),
			ui.Labeled("Delay", ui.Seconds(t.Health.DelaySeconds)), ui.Labeled("Time to drain", drain))
	}
	note := countedAt(t.CountedAt) + " The delay is the longest time for which a job has been due without starting."
	if t.Unfinished.Approximate {
		note += " The counts are estimates."
	}
	return ui.Join(notice, holdAdvice(r, c, true), ui.Figures(figures...), ui.Footer(note, pause)), err
}

// healthAdvice states the problem of a task, and links to the next step.
func healthAdvice(t wire.TaskStats) ui.Node {
	next := ui.LinkButton("workers", "Show workers")
	switch {
	case t.Health.State == "stuck":
		next = ui.LinkButton(link("jobs", "queue", t.Queue, "state", "running,retrying"), "Show started jobs")
	case t.Health.State == "expiring" && t.Recent.Deleted > t.Recent.Expired:
		next = ui.LinkButton(link("retention", "queue", t.Queue), "Show retention")
	case t.Health.State == "expiring":
		next = ui.LinkButton(link("jobs", "queue", t.Queue, "state", "canceled"), "Show expired and canceled jobs")
	case t.Health.State == "failing" && t.Unfinished.Retrying > 0:
		next = ui.LinkButton(link("jobs", "queue", t.Queue, "state", "retrying"), "Show retrying jobs")
	case t.Health.State == "failing":
		next = ui.LinkButton(link("jobs", "queue", t.Queue, "state", "dead_letter"), "Show dead letters")
	}
	tone, _ := healthLabel(t.Health.State)
	return ui.Advice(tone, t.Health.Reason+".", next)
}

func taskLimits(r *request, t wire.TaskStats) (ui.Node, error) {
	c, err := get[wire.GroupControls](r, controlsPath(t.ConsumerGroup, t.Queue), nil)
	scope := params("queue", t.Queue, "group", t.ConsumerGroup)
	return ui.Join(ui.Facts(
		ui.Labeled("Concurrency", concurrencyText(c.MaxConcurrency, "job")), ui.Labeled("Rate", rateText(c.RateLimit, "job")),
		ui.Labeled("Concurrency per key", concurrencyText(c.PartitionConcurrency, "job")), ui.Labeled("Rate per key", rateText(c.PartitionRate, "job")),
	), ui.Footer("These apply to all workers together.", limitedButton(c, scope, "Keys at a limit"), r.button(ui.Neutral, "Set limits", "limit-group", scope))), err
}

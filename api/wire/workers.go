package wire

import "time"

// WorkerReport is what a running worker says about itself.
type WorkerReport struct {
	Name      string             `json:"name" maxLength:"255" doc:"A name for operators, such as the host and process id."`
	Tasks     []ReportedTask     `json:"tasks" maxItems:"10000"`
	Schedules []ReportedSchedule `json:"schedules" maxItems:"10000" doc:"The schedules that the worker's code declares."`
}

// ReportedTask is a task of a worker, with the definition in its code.
type ReportedTask struct {
	Queue      string          `json:"queue" maxLength:"255"`
	Definition QueueDefinition `json:"definition"`
	Running    int32           `json:"running" minimum:"0" doc:"Jobs whose handlers are running."`
	WaitsFor   string          `json:"waitsFor,omitempty" maxLength:"32" doc:"Why the worker cannot start a job of this task: concurrency, maxRunning, abandoned (maxRunning, with slots that abandoned handlers hold), suspect (a job runs alone to find the cause of crashes) or stop."`
}

// ReportedSchedule names a schedule of a worker.
type ReportedSchedule struct {
	Queue string `json:"queue" maxLength:"255"`
	Name  string `json:"name" maxLength:"255"`
}

// WorkerReportResponse tells a worker what it should log.
type WorkerReportResponse struct {
	Warnings   []string          `json:"warnings" doc:"Tasks and schedules that no worker has, and definitions that cannot be applied."`
	Priorities map[string]string `json:"priorities,omitempty" doc:"For each task that waits for maxRunning and whose queue has priorities: high or normal if such a job is ready, and otherwise low."`
}

// WorkerRemoval tells whether a worker was in the list.
type WorkerRemoval struct {
	Removed bool `json:"removed"`
}

// WorkerList has the running workers.
type WorkerList struct {
	Workers []ListedWorker `json:"workers" doc:"By name."`
}

// ListedWorker is a worker as it has last reported itself.
type ListedWorker struct {
	ID         string       `json:"id"`
	Name       string       `json:"name"`
	StartedAt  time.Time    `json:"startedAt" doc:"The time of its first report."`
	LastSeenAt time.Time    `json:"lastSeenAt"`
	Tasks      []WorkerTask `json:"tasks"`
}

// WorkerTask is a task of a listed worker.
type WorkerTask struct {
	Queue    string `json:"queue"`
	Running  int32  `json:"running" doc:"Jobs whose handlers were running at the last report."`
	WaitsFor string `json:"waitsFor,omitempty" doc:"Why the worker could not start a job of this task: concurrency, maxRunning, abandoned, suspect or stop. Later releases may add others."`
}

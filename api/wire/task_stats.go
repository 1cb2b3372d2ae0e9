package wire

import "time"

// TaskStatsPage is a page of tasks.
type TaskStatsPage struct {
	Tasks []TaskStats `json:"tasks"`
	Total int64       `json:"total" doc:"Matching tasks on all pages."`
	Next  string      `json:"next,omitempty" doc:"Pass as after to get the next page. Absent on the last page."`
}

// TaskStats is a task with its workers, the counts of the last statistics refresh, and its recent activity.
type TaskStats struct {
	Queue         string         `json:"queue"`
	ConsumerGroup string         `json:"consumerGroup" doc:"The group of its workers."`
	Paused        bool           `json:"paused" doc:"Whether the queue or that group is paused."`
	Workers       int64          `json:"workers" doc:"The listed workers that have the task."`
	Running       int64          `json:"running" doc:"Jobs whose handlers were running at their last reports."`
	WithoutWorker bool           `json:"withoutWorker" doc:"Whether jobs are due and not paused, no listed worker has the task, and its group holds no lease and has been inactive for two minutes."`
	Pending       int64          `json:"pending" doc:"Stored jobs that have not ended, including those that are running or retrying."`
	LagSeconds    int64          `json:"lagSeconds" doc:"The age of the oldest of them."`
	DeadLetters   int64          `json:"deadLetters"`
	CountedAt     *time.Time     `json:"countedAt" nullable:"true" doc:"Time of these three counts. If null, the queue has not been counted yet and they are 0."`
	Recent        TaskActivity   `json:"recent"`
	Health        TaskHealth     `json:"health,omitzero"`
	Unfinished    UnfinishedJobs `json:"unfinished,omitzero"`
	DueOrRunning  int64          `json:"dueOrRunning,omitempty" doc:"The jobs that are running, or due unless the task is paused; for autoscaling. Can be absent if 0."`
	Functions     []TaskFunction `json:"functions,omitempty" doc:"Up to 200 Django tasks that share the queue. The other numbers include theirs."`
}

// TaskHealth tells whether a task needs attention, as of the last statistics refresh.
type TaskHealth struct {
	State        string `json:"state" doc:"One of idle, active, limited, held and paused, or of the problems no_worker, failing, stuck, late and expiring. Later releases may add others." example:"failing"`
	AffectedJobs int64  `json:"affectedJobs" doc:"The jobs that the problem affects, or 0 if there is no problem."`
	Reason       string `json:"reason,omitempty" doc:"The problem or the hold in words."`
	DelaySeconds int64  `json:"delaySeconds" doc:"The longest time for which a job has been due without starting."`
}

// UnfinishedJobs counts stored jobs by state.
type UnfinishedJobs struct {
	Pending     int64 `json:"pending"`
	Running     int64 `json:"running"`
	Retrying    int64 `json:"retrying" doc:"Excludes those that are postponed."`
	Postponed   int64 `json:"postponed"`
	Approximate bool  `json:"approximate,omitempty" doc:"Whether there were too many to examine all. The counts of a Django task are then lower bounds."`
}

// TaskFunction is a Django task that shares a queue.
type TaskFunction struct {
	Name        string         `json:"name" example:"shop.tasks.send_receipt"`
	FailingJobs int64          `json:"failingJobs" doc:"The affected jobs if it is failing, and otherwise 0."`
	Unfinished  UnfinishedJobs `json:"unfinished"`
	Recent      TaskActivity   `json:"recent"`
}

// TaskJobCounts counts the jobs of a task, or of all tasks, by state.
type TaskJobCounts struct {
	UnfinishedJobs
	Scheduled       int64      `json:"scheduled" doc:"At most 10000."`
	MoreScheduled   bool       `json:"moreScheduled,omitempty" doc:"Whether scheduled has reached its limit."`
	DeadLetters     int64      `json:"deadLetters"`
	Canceled        int64      `json:"canceled"`
	CanceledLastDay int64      `json:"canceledLastDay,omitempty" doc:"The jobs that were canceled or expired in the last day, as of the last statistics refresh. Unlike canceled, it includes delayed jobs, which are no longer stored. Can be absent if 0."`
	Completed       int64      `json:"completed"`
	CountedAt       *time.Time `json:"countedAt" nullable:"true" doc:"The time of the oldest stored count that is included. Null if all are current."`
}

// TaskErrors groups the retrying jobs of a task by cause.
type TaskErrors struct {
	Sampled int64            `json:"sampled" doc:"The jobs that were examined, at most 1000."`
	Causes  []TaskErrorCause `json:"causes" doc:"The 50 most frequent."`
}

// TaskErrorCause describes the retrying jobs of one task whose errors have the same signature.
type TaskErrorCause struct {
	Signature    string    `json:"signature" doc:"The error with ids, dates and numbers replaced, except for status codes."`
	Task         string    `json:"task" doc:"The dotted path of a Django task, or else the name of the queue."`
	Count        int64     `json:"count"`
	LastError    string    `json:"lastError"`
	LastFailedAt time.Time `json:"lastFailedAt"`
	Reference    string    `json:"reference" doc:"The job that failed last."`
}

// TaskActivity describes the attempts and jobs that ended in a period.
type TaskActivity struct {
	Completed          int64        `json:"completed"`
	Retried            int64        `json:"retried" doc:"Attempts that failed or whose lease expired, and that are repeated."`
	Failed             int64        `json:"failed" doc:"Jobs that failed for good."`
	Canceled           int64        `json:"canceled,omitempty" doc:"Jobs that were canceled, also while they were delayed, or skipped by a seek. Like expired and deleted, it can be absent if 0, and is not counted for each Django task of a shared queue."`
	Expired            int64        `json:"expired,omitempty" doc:"Jobs that expired before they started."`
	Deleted            int64        `json:"deleted,omitempty" doc:"Unfinished jobs that retention deleted."`
	CompletedPerSecond float64      `json:"completedPerSecond"`
	RetriedPerSecond   float64      `json:"retriedPerSecond"`
	FailedPerSecond    float64      `json:"failedPerSecond"`
	WaitSeconds        *Percentiles `json:"waitSeconds,omitempty" doc:"From when a job was due until its first attempt. Absent if no first attempt has ended."`
	RunSeconds         *Percentiles `json:"runSeconds,omitempty" doc:"The duration of the attempts that completed a job. Absent if there was none."`
}

// Percentiles are durations in seconds, estimated from a histogram.
type Percentiles struct {
	P50 float64 `json:"p50"`
	P95 float64 `json:"p95"`
	P99 float64 `json:"p99"`
}

// TaskHistory is the recent activity of a task, or of all tasks.
type TaskHistory struct {
	StepSeconds int32        `json:"stepSeconds"`
	Total       TaskActivity `json:"total"`
	Points      []TaskPoint  `json:"points" doc:"Every step, oldest first. The last one ends at the last statistics refresh."`
}

// TaskPoint is one step of a TaskHistory.
type TaskPoint struct {
	At time.Time `json:"at" doc:"The start of the step."`
	TaskActivity
}

package wire

// QueueDeletionPreview is what the deletion of a queue would affect now.
type QueueDeletionPreview struct {
	Queue           string `json:"queue" example:"orders"`
	IsTask          bool   `json:"isTask" doc:"Whether the queue is a task, whose timers and schedules are deleted with it. Those of a log stay, and create the queue again."`
	Partitions      int64  `json:"partitions" example:"8"`
	Messages        int64  `json:"messages" doc:"Retained messages, consumed or not." example:"12904"`
	Pending         int64  `json:"pending" doc:"Messages that at least one group has not completed." example:"310"`
	SizeBytes       int64  `json:"sizeBytes" doc:"Size of the messages as pushed." example:"410233"`
	Groups          int64  `json:"groups" example:"2"`
	UnfinishedJobs  int64  `json:"unfinishedJobs" doc:"The jobs of a task that are pending, running, retrying or postponed."`
	DeadLetters     int64  `json:"deadLetters"`
	Timers          int64  `json:"timers" doc:"Its timers, or the delayed jobs of a task."`
	Schedules       int64  `json:"schedules"`
	StreamStateKeys int64  `json:"streamStateKeys" doc:"The keys of state of the stream queries that read the queue."`
	Unarchived      int64  `json:"unarchived" doc:"Messages that the archive or the sink in retentionSinkHold has not copied; 0 without a sink."`
	Approximate     bool   `json:"approximate" doc:"Whether the queue is too large to count. Its messages are then those of the last statistics refresh, and unfinishedJobs and unarchived are lower bounds."`
}

// CancellationPreview is what the cancellation of a job would affect besides the job.
type CancellationPreview struct {
	Children int64 `json:"children" doc:"Its unfinished children and their descendants, which are canceled too." example:"12"`
	RunsHook bool  `json:"runsHook" doc:"Whether the cancellation hook of its task would run, because the job has begun its steps."`
}

// UnaffectedJobs describes the jobs that JobStep.Unaffected counts for an action, other than the caught children.
func UnaffectedJobs(action, fromStep string) string {
	if fromStep != "" {
		return "those that lack this step, or have failed before it"
	}
	return map[string]string{
		"cancel":  "the dead letters whose task has no on_cancel",
		"retry":   "those that are already due, or are in a sleep or a wait",
		"redrive": "those that would fail again unless they are rewound to a step",
		"rerun":   "those whose key has a newer job",
	}[action]
}

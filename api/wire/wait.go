package wire

// WaitRequest names the consumer groups that wait for messages.
type WaitRequest struct {
	Groups    []WaitingGroup `json:"groups" minItems:"1" maxItems:"10000"`
	TimeoutMs int32          `json:"timeoutMs" minimum:"1000" maximum:"3600000" doc:"The longest wait in milliseconds."`
}

// WaitingGroup is a consumer group on a queue.
type WaitingGroup struct {
	Queue         string `json:"queue" minLength:"1" maxLength:"255"`
	ConsumerGroup string `json:"consumerGroup,omitempty" maxLength:"255" doc:"Absent in queue mode."`
}

// WaitResponse names the groups that should pop.
type WaitResponse struct {
	Ready []WaitingGroup `json:"ready" doc:"Elements of groups, as they were sent. Empty after the timeout."`
}

// PriorityWaitRequest names the tasks that compete for the slots of a worker.
type PriorityWaitRequest struct {
	Tasks     []TaskPriority `json:"tasks" minItems:"1" maxItems:"10000"`
	TimeoutMs int32          `json:"timeoutMs" minimum:"1000" maximum:"3600000" doc:"The longest wait in milliseconds."`
}

// TaskPriority is the priority of a task's next job.
type TaskPriority struct {
	WaitingGroup
	Priority string `json:"priority" doc:"high, normal or low."`
}

// PriorityWaitResponse names the tasks whose next job has a higher priority than the worker knows.
type PriorityWaitResponse struct {
	Tasks []TaskPriority `json:"tasks" doc:"Each with that priority. Empty after the timeout."`
}

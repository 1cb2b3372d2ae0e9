package wire

import "encoding/json"

// QueueOptionList is every option of a queue.
type QueueOptionList struct {
	Queue   string        `json:"queue" example:"orders"`
	Kind    string        `json:"kind" required:"false" enum:"task,log,undecided" doc:"A definition or an enqueue makes a queue a task, and a push, numbering or compaction a log."`
	AsTask  *QueueTask    `json:"asTask,omitempty" doc:"Only if the kind is task."`
	Options []QueueOption `json:"options"`
}

// QueueOption is the value, default and meaning of one option.
type QueueOption struct {
	Name        string          `json:"name" example:"leaseTime"`
	Type        string          `json:"type" enum:"number,boolean,string"`
	Value       json.RawMessage `json:"value"`
	Default     json.RawMessage `json:"default"`
	Accepts     string          `json:"accepts" doc:"The valid values, in words." example:"true or false"`
	Enforced    bool            `json:"enforced" doc:"False if the option is only stored."`
	Description string          `json:"description"`
}

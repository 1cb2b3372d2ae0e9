package wire

// QueueDefinition is what the code of a task says about its queue. The limits apply to the task's group.
type QueueDefinition struct {
	Ordered        bool   `json:"ordered,omitempty" doc:"Whether the task needs the order of each partition."`
	Conflation     bool   `json:"conflation,omitempty" doc:"Whether the task has one run for each partition. Its workers then use the group tasks instead of queue mode."`
	RetryLimit     *int32 `json:"retryLimit,omitempty" nullable:"true" minimum:"0" doc:"Retries before a job becomes a dead letter; 12 in a new queue." example:"5"`
	RetryBackoffMs *int32 `json:"retryBackoffMs,omitempty" nullable:"true" minimum:"0" doc:"Delay before the first retry; 5000 in a new queue." example:"1000"`

	MaxConcurrency       *int32     `json:"maxConcurrency,omitempty" nullable:"true" minimum:"1" maximum:"1000000" doc:"Jobs that may run at once." example:"4"`
	RateLimit            *RateLimit `json:"rateLimit,omitempty" doc:"Limits deliveries, including repeated ones."`
	PartitionConcurrency *int32     `json:"partitionConcurrency,omitempty" nullable:"true" minimum:"1" maximum:"1000" doc:"Jobs of one partition that may run at once." example:"2"`
	PartitionRate        *RateLimit `json:"partitionRate,omitempty" doc:"Limits the deliveries from each partition."`
}

// EnsureJobQueueResponse tells whether a producer's definition has created its queue.
type EnsureJobQueueResponse struct {
	Created bool `json:"created" doc:"False if the queue already existed."`
}

// DefineJobQueueResponse tells what a worker's definition has changed.
type DefineJobQueueResponse struct {
	Created  bool     `json:"created" doc:"False if the queue already existed."`
	Changed  []string `json:"changed" doc:"The members that were applied because they differ from the previous definition."`
	Warnings []string `json:"warnings" doc:"One sentence for each member in which the queue differs from the definition."`
}

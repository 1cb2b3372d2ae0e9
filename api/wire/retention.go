package wire

// RetentionPreview is what maintenance would now delete from a queue.
type RetentionPreview struct {
	Queue       string             `json:"queue" example:"orders"`
	At          string             `json:"at" format:"date-time" doc:"The time from which the cutoffs are computed." example:"2026-07-30T09:00:00.000Z"`
	Rules       RetentionRules     `json:"rules"`
	WouldDelete []RetentionRuleSum `json:"wouldDelete" doc:"The totals by rule; empty if no rule on age or size would delete a message."`
	Totals      RetentionSums      `json:"totals" doc:"The messages that would be deleted for their age or size."`
	Hashes      RetentionHashes    `json:"hashes" doc:"Expired deduplication entries that would be deleted. Their messages stay."`
	Partitions  []RetentionCut     `json:"partitions" doc:"At most 1000 of the ranges that would be deleted, by partition."`
	Complete    bool               `json:"complete" doc:"False if the preview reached its limit of 10000 partitions or 100000 segments per partition, or if compaction or deadLetters is incomplete."`

	Compaction  *RetentionCompaction  `json:"compaction,omitempty" doc:"What compaction would delete, in addition to the totals."`
	DeadLetters *RetentionDeadLetters `json:"deadLetters,omitempty" doc:"What deadLetterRetentionSeconds would delete."`
}

// RetentionCompaction is what compaction would delete.
type RetentionCompaction struct {
	Partitions int64 `json:"partitions" example:"1"`
	Messages   int64 `json:"messages" doc:"Messages that a newer one with their key has replaced, and expired tombstones. A leased one goes after its lease." example:"19"`
	Tombstones int64 `json:"tombstones" doc:"The expired tombstones among them." example:"0"`
	Unread     int64 `json:"unread" doc:"Those among them that some group has not consumed; all of them when there is no group." example:"0"`
	Bytes      int64 `json:"bytes" doc:"As sent." example:"380"`
	Later      int64 `json:"later" doc:"Further replaced messages and tombstones. They stay while they are in the newest segment, too young or held for a sink." example:"0"`
	Complete   bool  `json:"complete" doc:"False if the preview stopped after 100000 messages, 64 MiB or 10000 partitions."`
}

// RetentionDeadLetters are dead letters that would be deleted.
type RetentionDeadLetters struct {
	Messages int64 `json:"messages" example:"2"`
	Bytes    int64 `json:"bytes" doc:"Of their payloads." example:"400"`
	Complete bool  `json:"complete" doc:"False if there are more than 100000."`
}

// RetentionRules are the limits in force now; null is off.
type RetentionRules struct {
	AgeBefore       *string `json:"ageBefore" nullable:"true" format:"date-time" doc:"Cutoff of retentionSeconds: older messages are deleted, consumed or not."`
	CompletedBefore *string `json:"completedBefore" nullable:"true" format:"date-time" doc:"Cutoff of completedRetentionSeconds: older messages are deleted if every group has consumed them."`
	EvictBefore     *string `json:"evictBefore" nullable:"true" format:"date-time" doc:"Cutoff of maxWaitTimeSeconds: older messages are deleted, even leased ones."`
	HashesBefore    *string `json:"hashesBefore" nullable:"true" format:"date-time" doc:"Cutoff for deduplication entries."`
	MaxBytes        *int64  `json:"maxBytes" nullable:"true" doc:"retentionBytes."`
	MaxMessages     *int64  `json:"maxMessages" nullable:"true" doc:"retentionMessages."`
	HoldBefore      *string `json:"holdBefore" nullable:"true" format:"date-time" doc:"The latest cutoff that the archive and the sink in retentionSinkHold allow for the two retention ages."`
	Hold            *string `json:"hold" nullable:"true" doc:"Source of that cutoff: pointer or cap."`
}

// RetentionSums add up what would be deleted.
type RetentionSums struct {
	Partitions int64 `json:"partitions" example:"3"`
	Segments   int64 `json:"segments" example:"12"`
	Messages   int64 `json:"messages" example:"1200"`
	Unread     int64 `json:"unread" doc:"Messages among them that some group has not consumed; all of them when there is no group." example:"0"`
	Bytes      int64 `json:"bytes" doc:"As sent." example:"240000"`
}

// RetentionRuleSum is what one rule would delete.
type RetentionRuleSum struct {
	Rule string `json:"rule" doc:"retention, completed_retention, retention_bytes, retention_messages or max_wait_time_eviction." example:"retention"`
	RetentionSums
}

// RetentionHashes are hash rows that would be deleted.
type RetentionHashes struct {
	Partitions int64 `json:"partitions" example:"3"`
	Rows       int64 `json:"rows" example:"12"`
}

// RetentionCut is a run of whole segments that would be deleted.
type RetentionCut struct {
	Partition   string `json:"partition" example:"customer-7"`
	PartitionID string `json:"partitionId" format:"uuid" example:"0198c0de-0000-7000-8000-000000000001"`
	Rule        string `json:"rule" example:"retention"`
	FirstOffset int64  `json:"firstOffset" example:"0"`
	LastOffset  int64  `json:"lastOffset" example:"399"`
	Segments    int64  `json:"segments" example:"4"`
	Messages    int64  `json:"messages" example:"400"`
	Unread      int64  `json:"unread" example:"0"`
	Bytes       int64  `json:"bytes" example:"80000"`
}

// RetentionSeries is what retention deleted over time.
type RetentionSeries struct {
	TimeRange     RetentionRange     `json:"timeRange"`
	BucketMinutes int32              `json:"bucketMinutes" example:"1"`
	Series        []RetentionBucket  `json:"series" doc:"Oldest bucket first; one without a deletion is left out."`
	Totals        RetentionDeleted   `json:"totals"`
	Rows          []RetentionGrouped `json:"rows,omitempty" doc:"With groupBy: most messages first."`
}

// RetentionRange is the range that a response covers.
type RetentionRange struct {
	From string `json:"from" format:"date-time" example:"2026-07-30T08:00:00.000Z"`
	To   string `json:"to" format:"date-time" example:"2026-07-30T09:00:00.000Z"`
}

// RetentionDeleted are messages deleted, by rule.
type RetentionDeleted struct {
	RetentionMsgs          int64                        `json:"retentionMsgs" doc:"By retentionSeconds." example:"300"`
	CompletedRetentionMsgs int64                        `json:"completedRetentionMsgs" doc:"By completedRetentionSeconds." example:"0"`
	EvictionMsgs           int64                        `json:"evictionMsgs" doc:"By maxWaitTimeSeconds." example:"0"`
	TotalMsgs              int64                        `json:"totalMsgs" doc:"By all rules, limits of size and compaction included." example:"300"`
	EventCount             int64                        `json:"eventCount" doc:"Steps that deleted." example:"3"`
	Rules                  map[string]RetentionRuleDone `json:"rules" doc:"The same for each rule that deleted something: retention, completed_retention, max_wait_time_eviction, retention_bytes, retention_messages, compaction, delete_records, dead_letter_retention."`
}

// RetentionRuleDone is what one rule deleted.
type RetentionRuleDone struct {
	Messages int64 `json:"messages" example:"300"`
	Unread   int64 `json:"unread" doc:"Of them, those that some group had not consumed." example:"0"`
	Bytes    int64 `json:"bytes" doc:"As sent." example:"60000"`
	Rows     int64 `json:"rows" doc:"Segments, or for dead_letter_retention the dead letters, which do not count as messages." example:"3"`
}

// RetentionBucket is one bucket of the series.
type RetentionBucket struct {
	Bucket string `json:"bucket" format:"date-time" example:"2026-07-30T09:00:00Z"`
	RetentionDeleted
}

// RetentionGrouped is one namespace, task or queue.
type RetentionGrouped struct {
	Key    string `json:"key" example:"orders"`
	Queues int64  `json:"queues" example:"1"`
	RetentionDeleted
}

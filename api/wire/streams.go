package wire

import (
	"encoding/json"
	"time"
)

// StreamQueryRequest registers a stream query.
type StreamQueryRequest struct {
	Name             string `json:"name" doc:"Unique within the tenant." example:"revenue"`
	SourceQueue      string `json:"source_queue" doc:"Informational." example:"orders"`
	SinkQueue        string `json:"sink_queue,omitempty" doc:"Informational." example:"totals"`
	ConfigHash       string `json:"config_hash" doc:"Any text that changes when the format of the state does." example:"v1"`
	Reset            bool   `json:"reset,omitempty" doc:"If the name has another config_hash, delete its state instead of failing."`
	StateIdleSeconds *int32 `json:"state_idle_seconds,omitempty" minimum:"0" maximum:"2147483647" doc:"Delete keys that are not written for this long. 0 keeps them. If absent, the setting is unchanged."`
}

// StreamRegistration identifies a registered query.
type StreamRegistration struct {
	Success    bool   `json:"success"`
	QueryID    string `json:"query_id"`
	Name       string `json:"name"`
	ConfigHash string `json:"config_hash"`
	Fresh      bool   `json:"fresh" doc:"Whether the name was new."`
	Reset      bool   `json:"reset" doc:"Whether the state was deleted."`
}

// StreamQuery describes a query and the size of its state.
type StreamQuery struct {
	QueryID          string  `json:"query_id"`
	Name             string  `json:"name"`
	SourceQueue      string  `json:"source_queue"`
	SinkQueue        *string `json:"sink_queue" nullable:"true"`
	ConfigHash       string  `json:"config_hash"`
	StateIdleSeconds int32   `json:"state_idle_seconds" doc:"0 if state does not expire."`
	StateKeys        int64   `json:"state_keys"`
	StateBytes       int64   `json:"state_bytes" doc:"Stored size of the keys and values."`
}

// StreamQueryList lists queries by name.
type StreamQueryList struct {
	Queries []StreamQuery `json:"queries"`
}

// StreamQueryDeletion is the result of deleting a query.
type StreamQueryDeletion struct {
	Deleted bool `json:"deleted" doc:"False if the query did not exist."`
}

// StreamPartition is a source partition in which a query has state.
type StreamPartition struct {
	PartitionID string `json:"partition_id"`
	Queue       string `json:"queue"`
	Partition   string `json:"partition"`
	StateKeys   int64  `json:"state_keys" doc:"Keys that match the filter."`
}

// StreamPartitionPage lists partitions by id.
type StreamPartitionPage struct {
	Rows      []StreamPartition `json:"rows" nullable:"false"`
	NextAfter *string           `json:"nextAfter" nullable:"true" doc:"The value of after for the next page, or null on the last."`
}

// StreamStateRequest selects state of one partition. All given filters apply.
type StreamStateRequest struct {
	QueryID        string   `json:"query_id" example:"5b0c7a52-9d41-4c1b-9a60-2f1d8f0c5e11"`
	PartitionID    string   `json:"partition_id" doc:"The partitionId of a source message." example:"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"`
	Keys           []string `json:"keys,omitempty" doc:"Empty selects all keys."`
	KeyPrefix      string   `json:"key_prefix,omitempty" doc:"Literal text, not a pattern."`
	RipeAtOrBefore *int64   `json:"ripe_at_or_before,omitempty" doc:"Selects values whose member windowEnd is a number no greater than this."`
}

// StreamState holds the selected keys in byte order.
type StreamState struct {
	Success bool             `json:"success"`
	Rows    []StreamStateRow `json:"rows"`
}

// StreamStatePage is a page of a query's state in one partition, in byte order of the keys.
type StreamStatePage struct {
	Queue     string           `json:"queue"`
	Partition string           `json:"partition"`
	Rows      []StreamStateRow `json:"rows" nullable:"false"`
	NextStart *string          `json:"nextStart" nullable:"true" doc:"The value of start for the next page, or null on the last."`
}

// StreamStateRow is one key of the state.
type StreamStateRow struct {
	Key       string          `json:"key"`
	Value     json.RawMessage `json:"value"`
	UpdatedAt time.Time       `json:"updated_at"`
}

// StreamCycleRequest is one atomic step of a query in one source partition.
type StreamCycleRequest struct {
	QueryID       string           `json:"query_id"`
	PartitionID   string           `json:"partition_id"`
	ConsumerGroup string           `json:"consumer_group,omitempty" doc:"The group that holds the lease."`
	StateOps      []StreamStateOp  `json:"state_ops,omitempty" doc:"Applied in order."`
	PushItems     []StreamPushItem `json:"push_items,omitempty"`
	Ack           *StreamAck       `json:"ack,omitempty" doc:"Without it, no lease is needed and the cursor stays."`
	ReleaseLease  *bool            `json:"release_lease,omitempty" doc:"False completes only part of the batch and keeps the lease for the rest. Default true."`
}

// StreamStateOp stores or deletes one key.
type StreamStateOp struct {
	Type        string          `json:"type" doc:"upsert or delete."`
	Key         *string         `json:"key" nullable:"false" doc:"At most 2048 bytes, without NUL."`
	Value       json.RawMessage `json:"value,omitempty" doc:"Any JSON. Default {}."`
	IfUpdatedAt string          `json:"if_updated_at,omitempty" doc:"The cycle fails unless the key still has this updated_at. Pass the text that was read, with all its digits."`
	IfAbsent    bool            `json:"if_absent,omitempty" doc:"The cycle fails if the key exists."`
}

// StreamPushItem is an output message of a cycle.
type StreamPushItem struct {
	Queue         string          `json:"queue" doc:"An item with an empty name is skipped."`
	Partition     *string         `json:"partition,omitempty" doc:"Default if absent."`
	Payload       json.RawMessage `json:"payload,omitempty" doc:"Any JSON. Default {}."`
	Data          json.RawMessage `json:"data,omitempty" doc:"Used if payload is absent."`
	TransactionID string          `json:"transactionId,omitempty" doc:"A duplicate is skipped; the cycle still commits."`
	MessageID     string          `json:"messageId,omitempty" doc:"Used as transactionId if that is absent. The server assigns message ids."`
	Key           *string         `json:"key,omitempty" doc:"Compaction key."`
	Headers       Headers         `json:"headers,omitempty" maxProperties:"128" doc:"Text that travels with the message and is never encrypted. At most 16384 bytes of names and values."`
}

// StreamAck acknowledges the leased batch of a cycle's partition.
type StreamAck struct {
	LeaseID       string `json:"leaseId"`
	Status        string `json:"status,omitempty" doc:"Default completed. failed releases the lease without moving the cursor or counting a retry."`
	TransactionID string `json:"transactionId,omitempty" doc:"With release_lease false, the last message to complete."`
	Count         int32  `json:"count,omitempty" minimum:"0" doc:"With release_lease false and no transactionId, the number of messages to complete."`
}

// StreamCycleResult reports a committed cycle, or why nothing changed.
type StreamCycleResult struct {
	Success         bool               `json:"success"`
	Error           string             `json:"error,omitempty"`
	Code            string             `json:"code,omitempty" doc:"With error: QN404 for an unknown query, QN409 for a conflict."`
	QueryID         string             `json:"query_id"`
	PartitionID     string             `json:"partition_id"`
	QueueName       string             `json:"queueName" doc:"The source queue."`
	StateChanged    bool               `json:"state_changed,omitempty" doc:"With error: a condition of state_ops failed. A lease is still held."`
	StateUpdatedAt  *time.Time         `json:"state_updated_at,omitempty" doc:"The updated_at of the keys that the cycle stored."`
	StateOpsApplied int                `json:"state_ops_applied"`
	PushResults     []StreamPushResult `json:"push_results" doc:"One per queue and partition."`
	AckResult       *StreamAckResult   `json:"ack_result"`
}

// StreamPushResult reports the messages of a cycle for one partition.
type StreamPushResult struct {
	Queue      string `json:"queue"`
	Partition  string `json:"partition"`
	Status     string `json:"status" doc:"queued, or duplicate if all messages were duplicates."`
	BaseOffset *int64 `json:"baseOffset" nullable:"true" doc:"Offset of the first stored message."`
	Count      int    `json:"count" doc:"Messages stored."`
}

// StreamAckResult reports the ack of a cycle.
type StreamAckResult struct {
	_             struct{} `nullable:"true"`
	Success       bool     `json:"success"`
	Count         int      `json:"count" doc:"Messages completed."`
	LeaseReleased bool     `json:"lease_released"`
	Dlq           bool     `json:"dlq" doc:"Always false."`
}

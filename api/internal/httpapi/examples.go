package httpapi

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/wire"
)

// The examples of the main operations are values of the documented types, so the compiler keeps
// them current. The others are in examples.json.

const (
	exampleQueueID     = "0198c0de-0000-7000-8000-000000000001"
	examplePartitionID = "7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"
	exampleLeaseID     = "01890a5d-ac96-7000-8000-7d9f3b1e4a52"
	exampleLetterID    = "0b9f6a52-7c41-4c1b-9a60-2f1d8f0c5e11"
)

func exampleTime() *time.Time {
	at := time.Date(2026, time.July, 30, 9, 0, 0, 0, time.UTC)
	return &at
}

// configureExample returns a map, because the request distinguishes absent from null.
func configureExample() any {
	return map[string]any{"queue": "orders", "namespace": "shop", "options": map[string]any{
		"leaseTime": 60, "retryLimit": 3, "retentionEnabled": true, "completedRetentionSeconds": 86400}}
}

func queuesExample() wire.QueueList {
	return wire.QueueList{Queues: []wire.QueueSummary{{
		ID: exampleQueueID, Name: "orders", Namespace: "shop", CreatedAt: *exampleTime(), Partitions: 8, RetainedBytes: 194883,
		Segments: wire.QueueSegments{Segments: 41, Messages: 12904}, Messages: wire.QueueTotalsList{Total: 12904, Pending: 310, Processing: 24},
	}}}
}

func depthExample() wire.QueueDepth {
	return wire.QueueDepth{Queue: "orders", Pending: 310, Processing: 24, Ready: 286, PartitionsPending: 1, PartitionsReady: 1,
		EffectivePending: 310, EffectiveReady: 286, Partitions: []wire.PartitionDepth{}}
}

func groupExample() wire.ConsumerGroup {
	mode := "new"
	return wire.ConsumerGroup{Name: "billing", Topics: []string{"orders"}, QueueName: "orders", Members: 8, PartitionCursors: 8,
		PartitionsWithLag: 2, TotalLag: 310, MaxTimeLag: 12, State: "Stable", Storage: "segments",
		SubscriptionMode: &mode, SubscriptionTimestamp: exampleTime(), SubscriptionCreatedAt: exampleTime()}
}

func seekExample() any { return map[string]any{"timestamp": "2026-07-30T09:00:00Z"} }

func deadLettersExample() wire.DeadLetterList {
	reason := "card declined"
	return wire.DeadLetterList{Pagination: wire.Pagination{Limit: 100}, Total: 1, Messages: []wire.DeadLetter{{
		ID: exampleLetterID, TransactionID: "order-4711", PartitionID: examplePartitionID, Queue: "orders", Partition: "customer-17",
		ConsumerGroup: "billing", ErrorMessage: &reason, RetryCount: 3, Data: json.RawMessage(`{"total":12.5}`),
		CreatedAt: *exampleTime(), FailedAt: *exampleTime(),
	}}}
}

func replayExample() wire.ReplayResponse {
	offset := int64(17)
	return wire.ReplayResponse{Success: true, Result: "moved", Queue: "orders", Partition: "customer-17", ConsumerGroup: "billing",
		DlqID: exampleLetterID, OriginalTransactionID: "order-4711", DlqRowRemoved: true,
		ReplayedAs: wire.ReplayedAs{MessageID: "01890a5d-ac96-7000-8000-0000002dd000", TransactionID: "dlq:" + exampleLetterID, QueueName: "orders", Status: "queued", Offset: &offset}}
}

// examplesFile holds example responses, by operation id. For a failure that is not a
// plain Error, the status follows the id.
//
//go:embed examples.json
var examplesFile []byte

// exampleErrors holds the default example for each error status.
var exampleErrors = map[string]*wire.Error{
	"400": wire.BadField("batch", "must be a whole number"),
	"401": auth.ErrNoToken,
	"403": auth.ErrForbidden,
	"404": wire.NewError(http.StatusNotFound, "", "Queue not found"),
	"408": wire.NewError(http.StatusRequestTimeout, "", "request body read timeout"),
	"409": wire.NewError(http.StatusConflict, "", "the queue keeps no latest value of a key: its cleanupPolicy is delete"),
	"413": wire.NewError(http.StatusRequestEntityTooLarge, "", "the request body is too large"),
	"429": auth.ErrTooMany,
	"500": wire.NewError(http.StatusInternalServerError, "", "internal error"),
	"503": wire.NewError(http.StatusServiceUnavailable, "", "the database is not available"),
}

// addExamples gives every response body an example.
func addExamples(document *huma.OpenAPI) error {
	var taken map[string]json.RawMessage
	if err := json.Unmarshal(examplesFile, &taken); err != nil {
		return fmt.Errorf("read examples.json: %w", err)
	}
	document.Components.Examples = map[string]*huma.Example{}
	for status, e := range exampleErrors {
		document.Components.Examples["error-"+status] = &huma.Example{Value: e}
	}
	for _, item := range document.Paths {
		for _, op := range Operations(item) {
			for status, response := range op.Responses {
				for _, media := range response.Content {
					addExample(media, taken, op.OperationID, status)
				}
			}
		}
	}
	return nil
}

func addExample(media *huma.MediaType, taken map[string]json.RawMessage, operation, status string) {
	failed := status >= "300"
	if failed {
		operation += " " + status
	}
	switch example, known := taken[operation]; {
	case media.Example != nil:
	case known:
		media.Example = example
	case failed:
		media.Examples = map[string]*huma.Example{"error": {Ref: "#/components/examples/error-" + status}}
	}
}

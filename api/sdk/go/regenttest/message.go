package regenttest

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/google/uuid"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

// queueMode is the group of a consumer that names none.
const queueMode = "__QUEUE_MODE__"

// Message returns a first delivery of value, for calling a handler directly. No server knows it, so it cannot be
// acknowledged. It panics if value cannot be encoded as JSON.
func Message[T any](value T) regent.Message[T] {
	data, err := json.Marshal(value)
	if err != nil {
		panic(fmt.Errorf("regenttest: encode the value: %w", err))
	}
	id := uuid.NewString()
	return regent.Message[T]{Value: value, TransactionID: id, Attempt: 1, PoppedMessage: rest.PoppedMessage{
		ID: uuid.New(), TransactionID: id, Data: data, CreatedAt: time.Now(), Offset: new(int64(0)),
		Partition: "Default", PartitionID: uuid.New(), ConsumerGroup: queueMode, LeaseID: uuid.NewString(), DeliveryAttempt: 1,
	}}
}

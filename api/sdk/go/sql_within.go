package regent

import (
	"context"
	"errors"
	"strconv"
	"time"

	"regent.local/regent/api/sdk/go/internal/capture"
	"regent.local/regent/api/sdk/go/rest"
)

const (
	// In scheduleStatement, the delay counts from the call, because now() would be the start of the transaction.
	scheduleStatement = `
SELECT row_to_json(scheduled)::text
FROM json_to_record($2::text::json) AS t (payload text, at timestamptz, seconds float8, key text, partition text, id text, headers jsonb),
     queen.schedule_v2($1, t.payload::json, coalesce(t.at, clock_timestamp() + make_interval(secs => t.seconds)),
         t.key, coalesce(t.partition, 'Default'), t.id, t.headers) AS scheduled`

	cancelStatement = `SELECT status = 'cancelled' FROM queen.cancel_timer_v1($1, $2)`
	// ackStatement also announces whether the job's output follows.
	ackStatement = `SELECT queen.ack_offset_v1($1::text::uuid, $2, $3, $4) FROM set_config('regent.output_follows', $5, true)`
)

// DatabaseTransaction pushes, schedules and acknowledges inside the application's own transaction on Regent's database.
// Everything commits or rolls back with that transaction. It makes no HTTP request, returns the driver's errors and does
// not retry.
type DatabaseTransaction struct {
	client *Client
	query  querier
}

// PgxTransaction is implemented by pgx.Tx, but not by a connection or a pool.
type PgxTransaction[R Row] interface {
	PgxTx[R]
	Commit(ctx context.Context) error
}

// SQLTransaction is implemented by *sql.Tx, but not by *sql.Conn or *sql.DB.
type SQLTransaction interface {
	SQLTx
	Commit() error
}

// WithinPgx returns the operations of c inside a pgx transaction. c only supplies its push middleware, and the client
// of a task's jobs, so a process without one passes nil.
func WithinPgx[R Row](c *Client, tx PgxTransaction[R]) *DatabaseTransaction {
	if c.isCaptured() {
		return &DatabaseTransaction{c, capturedQuery}
	}
	return &DatabaseTransaction{c, newQuerier(tx.QueryRow).explaining()}
}

// WithinSQL is [WithinPgx] for a database/sql transaction. For GORM, see package regentgorm.
func WithinSQL(c *Client, tx SQLTransaction) *DatabaseTransaction {
	if c.isCaptured() {
		return &DatabaseTransaction{c, capturedQuery}
	}
	return &DatabaseTransaction{c, newQuerier(tx.QueryRowContext).explaining()}
}

// Push stores messages in one queue, in order, and returns one result per item.
func (t *DatabaseTransaction) Push(ctx context.Context, queue string, items ...Item[any]) (results []Pushed, err error) {
	encoded, err := encodeWithoutIDs(queue, items)
	if err != nil {
		return nil, err
	}
	err = t.client.sending(ctx, pushed(encoded), func(ctx context.Context) (err error) {
		results, err = t.query.push(ctx, queue, encoded)
		return err
	})
	return results, err
}

// Scheduled is a timer that was set in a database transaction, with the ids that its message will have.
type Scheduled struct {
	// Status is "scheduled", "rescheduled" if a pending timer was replaced, or "duplicate" if it repeats a job of a task.
	Status        string    `json:"status"`
	Key           string    `json:"timer_key"`
	MessageID     string    `json:"message_id"`
	TransactionID string    `json:"transaction_id"`
	DeliverAt     time.Time `json:"deliver_at"`
	// Reference identifies the job for its status and cancellation, also after the timer has fired.
	Reference string `json:"reference"`
}

// Schedule creates a timer, or replaces the pending one with its key.
func (t *DatabaseTransaction) Schedule(ctx context.Context, queue string, timer Timer) (result Scheduled, err error) {
	payload, at, err := timer.encode()
	if err != nil {
		return result, err
	}
	partition, id, headers := optional(timer.Partition), optional(timer.ID), timer.headers()
	err = t.client.sending(ctx, []outgoing{{&queue, partition, id, &headers}}, func(ctx context.Context) error {
		return t.query.unlessEncrypted("message", queue).call(ctx, scheduleStatement, queue, map[string]any{
			"payload": string(payload), "at": at, "seconds": timer.Delay.Seconds(),
			"key": timer.Key, "partition": partition, "id": id, "headers": headers,
		}, &result)
	})
	if err == nil {
		result.Reference = reference(queue, timer.Partition, result.TransactionID, "@"+strconv.FormatInt(result.DeliverAt.UnixMilli(), 10))
	}
	return result, err
}

// Cancel deletes a timer. It returns false if the timer does not exist, which includes that it has fired.
func (t *DatabaseTransaction) Cancel(ctx context.Context, queue, key string) (cancelled bool, err error) {
	err = t.query(ctx, cancelStatement, queue, key).Scan(&cancelled)
	return cancelled, err
}

// Ack completes a delivered message and those before it in its batch, so that the transaction's other changes are made
// exactly once. If the lease is lost or the message is already acknowledged, it fails with SQLSTATE QN409 and the
// transaction cannot commit. ctx should be the handler's context, or derived from it. A task with Steps uses [StepPgx] instead.
func (t *DatabaseTransaction) Ack(ctx context.Context, m rest.PoppedMessage) error {
	if m.Offset == nil {
		return errors.New("the message has no Offset, so it cannot be acknowledged in a database transaction")
	}
	if err := refuseOwnAck(&m); err != nil {
		return err
	}
	if t.client.isCaptured() || m.LeaseID == capture.LeaseID {
		return nil
	}
	flushProgress(ctx)
	if err := flushEmitted(ctx, &m); err != nil {
		return err
	}
	follows := "none"
	if reserveOutput(&m) {
		follows = m.LeaseID
	}
	if err := t.query(ctx, ackStatement, m.PartitionID.String(), *m.Offset, m.LeaseID, m.ConsumerGroup, follows).Scan(new(bool)); err != nil {
		return err
	}
	noteOwnAck(ctx, &m)
	return nil
}

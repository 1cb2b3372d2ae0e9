package main

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivertype"
)

// The queues that the command host can count. The ordered one has 16 partitions.
const orderedShape, unorderedShape, partitionEachShape, riverShape = "ordered", "unordered", "partition-each", "river"

var hostShapes = []string{orderedShape, unorderedShape, partitionEachShape, riverShape}

type hostCall func(context.Context, pgx.Tx) error

// hostQueue handles one message in each call. ack completes the message of the last pop.
type hostQueue interface {
	push(context.Context, pgx.Tx) error
	pop(context.Context, pgx.Tx) error
	ack(context.Context, pgx.Tx) error
}

func newHostQueue(shape, payload string) (hostQueue, error) {
	if shape != riverShape {
		return &regentQueue{shape: shape, payload: payload}, nil
	}
	driver := riverpgxv5.New(nil)
	client, err := river.NewClient(driver, &river.Config{Logger: quiet()})
	return &riverQueue{driver: driver, client: client, payload: payload}, err
}

type regentQueue struct {
	shape, payload, lease string
	pushed                int
}

func (q *regentQueue) push(ctx context.Context, tx pgx.Tx) error {
	q.pushed++
	partition := map[string]string{
		orderedShape: strconv.Itoa(q.pushed % 16), unorderedShape: defaultPartition, partitionEachShape: strconv.Itoa(q.pushed),
	}[q.shape]
	_, err := tx.Exec(ctx, `SELECT queen.push_v1($1, $2, $3)`, queue, q.payload, partition)
	return err
}

func (q *regentQueue) pop(ctx context.Context, tx pgx.Tx) error {
	return tx.QueryRow(ctx, `SELECT lease_id FROM queen.pop_v1($1, 1, $2)`, queue, consumerGroup).Scan(&q.lease)
}

func (q *regentQueue) ack(ctx context.Context, tx pgx.Tx) error {
	return tx.QueryRow(ctx, `SELECT FROM queen.ack_lease_v1($1, $2) WHERE success`, q.lease, consumerGroup).Scan()
}

// riverQueue makes the calls of River's workers through its driver.
type riverQueue struct {
	driver  *riverpgxv5.Driver
	client  *river.Client[pgx.Tx]
	payload string
	job     int64
}

func (q *riverQueue) push(ctx context.Context, tx pgx.Tx) error {
	_, err := q.client.InsertTx(ctx, tx, payloadJob{payload: q.payload}, nil)
	return err
}

func (q *riverQueue) pop(ctx context.Context, tx pgx.Tx) error {
	found, err := q.driver.UnwrapExecutor(tx).JobGetAvailable(ctx, &riverdriver.JobGetAvailableParams{
		ClientID: "bench", MaxAttemptedBy: 100, MaxToLock: 1, Queue: river.QueueDefault,
	})
	if err != nil {
		return err
	} else if len(found.Jobs) == 0 {
		return errors.New("no job is available")
	}
	q.job = found.Jobs[0].ID
	return nil
}

func (q *riverQueue) ack(ctx context.Context, tx pgx.Tx) error {
	_, err := q.driver.UnwrapExecutor(tx).JobSetStateIfRunningMany(ctx, &riverdriver.JobSetStateIfRunningManyParams{
		ID: []int64{q.job}, State: []rivertype.JobState{rivertype.JobStateCompleted}, FinalizedAt: []*time.Time{new(time.Now())},
		Attempt: []*int{nil}, ErrData: [][]byte{nil}, MetadataDoMerge: []bool{false}, MetadataUpdates: [][]byte{nil},
		ScheduledAt: []*time.Time{nil},
	})
	return err
}

package models

import (
	"context"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	generated "regent.local/regent/db"
)

// queries has the generated calls, and those of the functions that only other functions call.
type queries struct {
	*generated.Queries
	db generated.DBTX
}

func newQueries(db generated.DBTX) queries { return queries{generated.New(db), db} }

// retentionStepParams are the arguments of _retention_step.
type retentionStepParams struct {
	PartitionID                            uuid.UUID
	AgeBefore, CompletedBefore, IdleBefore *time.Time
	MaxMessages                            *int64
	IdleGroups                             []string
	MaxRows                                int32
}

// retentionStepRow has the columns of queen.retention_step_row.
type retentionStepRow struct {
	Segments, Reclaimed   int32
	Frames, Bytes, Unread int64
	LogStart              *int64
	Done                  bool
}

func (q queries) retentionStep(ctx context.Context, arg retentionStepParams) (retentionStepRow, error) {
	rows, _ := q.db.Query(ctx, `SELECT * FROM queen._retention_step($1, queen._retention_rules($2, $3, NULL, $4, $5, $6), $7)`,
		arg.PartitionID, arg.AgeBefore, arg.CompletedBefore, arg.MaxMessages, arg.IdleGroups, arg.IdleBefore, arg.MaxRows)
	return pgx.CollectExactlyOneRow(rows, pgx.RowToStructByName[retentionStepRow])
}

func (q queries) purgeHashesStep(ctx context.Context, partition uuid.UUID, before time.Time, maxRows int) (retentionStepRow, error) {
	rows, _ := q.db.Query(ctx, `SELECT * FROM queen.log_purge_hashes_step_v1($1, $2, $3)`, partition, before, maxRows)
	return pgx.CollectExactlyOneRow(rows, pgx.RowToStructByName[retentionStepRow])
}

func (q queries) findPush(ctx context.Context, partition uuid.UUID, nonce int64, started time.Time) ([]generated.PushRow, error) {
	rows, _ := q.db.Query(ctx, `SELECT * FROM queen.log_find_push_v1($1, $2, $3)`, partition, nonce, started)
	return pgx.CollectRows(rows, pgx.RowToStructByName[generated.PushRow])
}

// slicesOf returns what a pop has delivered.
func slicesOf(rows []generated.PopRowV2, err error) ([]generated.SliceRow, error) {
	var delivered []generated.SliceRow
	for _, row := range rows {
		if row.PartitionID != nil {
			delivered = append(delivered, generated.SliceRow{
				PartitionID: *row.PartitionID, Partition: *row.Partition, Skipped: row.Skipped, LeaseID: *row.LeaseID,
				DeliveryAttempt: *row.DeliveryAttempt, CreatedAt: *row.CreatedAt, IDBase: *row.IDBase, SegmentBase: *row.SegmentBase,
				FirstOffset: *row.FirstOffset, LastOffset: *row.LastOffset, Payloads: row.Payloads, TransactionIds: row.TransactionIds,
				Keys: row.Keys, TraceIds: row.TraceIds, ProducerSubs: row.ProducerSubs,
			})
		}
	}
	return delivered, err
}

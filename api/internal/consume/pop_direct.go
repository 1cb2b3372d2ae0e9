package consume

import (
	"context"
	"time"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/waiting"
	"regent.local/regent/db"
)

// popDirectly makes the database call of a pop of one partition or by labels.
func (c *Consumer) popDirectly(ctx context.Context, r *PopRequest) (result PopResult, err error) {
	var rows []db.PopRowV2
	began, from := time.Now(), codec.NilIfEmpty(r.SubscriptionFrom)
	err = c.pool.Call(ctx, func(ctx context.Context, q db.Querier) (err error) {
		if r.byLabels() {
			rows, err = q.PopDiscoveryV2(ctx, db.PopDiscoveryV2Params{
				Namespace: r.Labels.Namespace, Task: r.Labels.Task, ConsumerGroup: &r.Group, Batch: r.Batch,
				MaxPartitions: r.Partitions, LeaseSeconds: r.leaseSeconds(), AutoAck: r.AutoAck, Conflation: r.Conflation,
				SubscriptionMode: &r.SubscriptionMode, SubscriptionFrom: from, WaitedMs: r.waitedMs(), Worker: &r.Worker, TenantID: r.Queue.Tenant,
			})
			return err
		}
		rows, err = q.PopV2(ctx, db.PopV2Params{
			Queue: r.Queue.Queue, Partition: r.Partition, ConsumerGroup: &r.Group, Batch: r.Batch,
			MaxPartitions: 1, LeaseSeconds: r.leaseSeconds(), AutoAck: r.AutoAck, Conflation: r.Conflation,
			SubscriptionMode: &r.SubscriptionMode, SubscriptionFrom: from, WaitedMs: r.waitedMs(), Worker: &r.Worker, TenantID: r.Queue.Tenant,
		})
		return err
	})
	if err != nil {
		return result, err
	}
	result.conflation, result.conflict = rows[0].Conflation, rows[0].ConflationConflict
	for i := range rows {
		if rows[i].PartitionID != nil {
			result.Rows = append(result.Rows, SliceOf(&rows[i]))
		}
	}
	c.counters.ObserveCall(metrics.PopCall, began, waiting.Messages(result.Rows))
	return result, nil
}

// SliceOf converts a row of log_pop_v2 that has messages.
func SliceOf(row *db.PopRowV2) db.SliceRow {
	return db.SliceRow{
		PartitionID: *row.PartitionID, Partition: *row.Partition, HeadOffset: *row.HeadOffset, Skipped: row.Skipped,
		LeaseID: *row.LeaseID, LeaseExpiresAt: row.LeaseExpiresAt, DeliveryAttempt: *row.DeliveryAttempt,
		CreatedAt: *row.CreatedAt, IDBase: *row.IDBase, SegmentBase: *row.SegmentBase, MessageIds: row.MessageIds,
		FirstOffset: *row.FirstOffset, LastOffset: *row.LastOffset, Payloads: row.Payloads, TransactionIds: row.TransactionIds,
		Keys: row.Keys, TraceIds: row.TraceIds, ProducerSubs: row.ProducerSubs, Offsets: row.Offsets, Headers: row.Headers,
		Handling: row.Handling, LastAttemptTo: row.LastAttemptTo, Journaled: row.Journaled,
	}
}

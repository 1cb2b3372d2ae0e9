package client

import (
	"context"
	"fmt"

	"regent.local/regent/db"
)

// PreviewRedrive implements Backend.
func (c *SQL) PreviewRedrive(ctx context.Context, f DeadLetterFilter, o RedriveOptions, each RedriveProgress) error {
	arg := db.RedriveMatchingStepParams{Queue: Optional(f.Queue), ConsumerGroup: Optional(f.Group), Partition: Optional(f.Partition), Error: Optional(f.Reason),
		TransactionID: Optional(f.TransactionID), Signature: Optional(f.Signature),
		Since: f.Since, Until: f.Until, MaxRows: int32(o.Step), DryRun: true, OnlyGroup: o.OnlyGroup, AllGroups: o.AllGroups}
	for {
		var rows []db.ReplayRow
		err := c.Run(ctx, RetryIdempotent, func() (err error) {
			if arg.TenantID, err = c.direct.Tenant(ctx); err == nil {
				rows, err = c.Queries.RedriveMatchingStep(ctx, arg)
			}
			return err
		})
		if err != nil {
			return fmt.Errorf("redrive: %w", err)
		}
		if len(rows) == 0 {
			return nil
		}
		results := make([]ReplayResult, len(rows))
		for i, r := range rows {
			if r.Result == "caught" && o.IncludeCaught {
				r.Result, r.Error = "movable", nil
			}
			results[i] = ReplayResult{DlqID: r.DlqID.String(), Result: r.Result, Queue: r.Queue, Partition: r.Partition, ConsumerGroup: r.ConsumerGroup,
				TransactionID: r.TransactionID, FailedAt: r.FailedAt.UTC(), Offset: r.Offset, Error: Deref(r.Error)}
			arg.AfterFailedAt, arg.AfterID = &r.FailedAt, &r.DlqID
		}
		if err := each(results, 0); err != nil {
			return err
		}
	}
}

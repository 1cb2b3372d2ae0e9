package workers

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/db"
)

const (
	// walkEvery is the default interval of RetentionWalk.
	walkEvery = 24 * time.Hour
	// A step checks walkRows partitions. Nothing waits for the result, so steps are walkPause apart, or less in
	// proportion to a shorter interval.
	walkRows  = 5000
	walkPause = 20 * time.Second
)

// RetentionWalk returns the loop that verifies and repairs each partition's oldest-message and oldest-hash
// timestamps, which determine when retention is due. An interval of 0 means one day.
func RetentionWalk(q db.Querier, every time.Duration, log *slog.Logger) *Loop {
	if every <= 0 {
		every = walkEvery
	}
	var after uuid.UUID
	repaired := 0
	return Singleton(q, "retention_watermark", every, &Loop{
		Name: "retention walk", Timeout: stepTimeout, Log: log,
		Step: func(ctx context.Context) (Result, error) {
			row, err := q.WalkWatermarksStep(ctx, after, walkRows)
			if err != nil {
				return Result{}, fmt.Errorf("verify retention watermarks: %w", err)
			}
			repaired += int(row.Mended)
			if row.LastID != nil {
				after = *row.LastID
			}
			if row.Done {
				if repaired > 0 {
					log.Warn("repaired incorrect retention watermarks", "partitions", repaired)
				}
				after, repaired = uuid.Nil, 0
			} else {
				wait(ctx, min(walkPause, every/(walkEvery/walkPause)))
			}
			return Result{Worked: int(row.Worked), Done: row.Done}, nil
		},
	})
}

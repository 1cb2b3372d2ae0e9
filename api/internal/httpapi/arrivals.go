package httpapi

import (
	"context"
	"errors"

	"regent.local/regent/api/internal/pool"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

// showsLog lists the operations that show offsets or partitions, or that return jobs in pages. A job that an application has just
// committed is moved into the log before they run, so that they include it, and so that it cannot move between two pages.
var showsLog = map[string]bool{
	"count-matching-jobs": true, "export-jobs": true, "export-messages": true, "get-consumer-group": true, "get-queue": true,
	"get-queue-depth": true, "get-queue-status": true, "get-retention-preview": true, "list-jobs": true, "list-lagging-partitions": true,
	"list-limited-partitions": true, "list-messages": true, "list-partitions": true, "list-queues": true, "query-jobs": true,
	"partitions-changed": true, "refresh-stats": true, "search-jobs": true, "search-messages": true,
}

// maxArrivalSteps limits the delay of a request behind a backlog of arrivals, which maintenance is moving too.
const maxArrivalSteps = 20

// moveArrivals moves the committed arrivals into the log. It fails only without a connection. The request can do without the move
// if its role may only read, the disk is full or the database is a replica, because the stored functions also find the jobs that
// have not been moved.
func (h *base) moveArrivals(ctx context.Context) error {
	var step db.StepRow
	for steps := 0; !step.Done && !h.cfg.ReadOnly && steps < maxArrivalSteps; steps++ {
		err := h.pool.Read(ctx, func(ctx context.Context, q db.Querier) (err error) {
			step, err = q.MoveArrivalsForRead(ctx)
			return err
		})
		if dberr.Disconnected(err) || errors.Is(err, pool.ErrNoConnection) {
			return h.fail(ctx, "move arrivals", err)
		} else if err != nil {
			break
		}
	}
	return nil
}

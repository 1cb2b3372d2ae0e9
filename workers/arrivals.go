package workers

import (
	"log/slog"
	"time"

	"regent.local/regent/db"
)

// arrivalsEvery bounds how long a job that no pop takes stays invisible to fetches, feeds and the archive.
const arrivalsEvery = 250 * time.Millisecond

// Arrivals returns the loop that moves the jobs of applications' transactions into the log, unless a pop has done so.
// Any number of servers may run it, because a step skips locked rows.
func Arrivals(q db.Querier, log *slog.Logger) *Loop {
	loop := newLoop("arrivals", arrivalsEvery, log, q.MoveArrivalsStep)
	loop.MaxBackoff = time.Second
	return restIfIdle(longestRest, loop)
}

package console

import (
	"math"
	"slices"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

const drainNote = " Time to drain follows the trend of the last minute."

// A backlog varies from count to count even while consumers keep up. These limits separate that from a trend.
const (
	keepingUpSeconds = 2  // of lag
	minGrowth        = 10 // messages
	minChange        = 0.05
)

// loadTimeToDrain returns the estimate for the group or queue in the URL.
func loadTimeToDrain(r *request) (ui.Node, error) {
	recent, err := statsHistory(r, 60)
	return ui.Text(timeToDrain(recent.Points)), err
}

// timeToDrain extrapolates the change of the backlog between the first and the last point.
func timeToDrain(points []wire.StatsPoint) string {
	if len(points) < 2 {
		return ui.Unknown
	}
	first, last := points[0], points[len(points)-1]
	growth, noise := float64(last.Pending-first.Pending), minChange*float64(first.Pending)
	consumed := slices.ContainsFunc(points[1:], func(p wire.StatsPoint) bool { return p.ConsumedPerSecond > 0 })
	switch {
	case last.Pending == 0:
		return "Drained"
	case consumed && last.LagSeconds <= keepingUpSeconds:
		return "Keeping up"
	case growth > max(noise, minGrowth):
		return "Growing"
	case growth < 0 && (-growth > noise || !slices.ContainsFunc(points, func(p wire.StatsPoint) bool { return p.PushedPerSecond > 0 })):
		return ui.FormatSeconds(math.Ceil(float64(last.Pending) / -growth * last.At.Sub(first.At).Seconds()))
	case consumed:
		return "Steady"
	}
	return "Waiting"
}

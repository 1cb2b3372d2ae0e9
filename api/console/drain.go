package console

import (
	"math"
	"slices"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

const onlyFailures = "Only failures"

const drainNote = " Time to drain follows the trend of the last minute."

// A backlog varies from count to count even while consumers keep up. These limits separate that from a trend.
const (
	keepingUpSeconds = 2  // of lag
	minGrowth        = 10 // messages
	minChange        = 0.05
)

// loadTimeToDrain returns the estimate for the group or queue in the URL.
func loadTimeToDrain(r *request) (ui.Node, error) {
	// A job that fails also leaves the backlog, so the trend alone would look like progress.
	if t := r.task(); t != nil && (r.group() == "" || r.isTaskGroup()) && t.Recent.Completed == 0 && failures(t.Recent) > 0 {
		return ui.Colored(ui.Danger, onlyFailures), nil
	}
	recent, err := statsHistory(r, 60)
	return ui.Text(timeToDrain(recent.Points)), err
}

// consumedBetween returns the number of messages that were finished after the first point.
func consumedBetween(points []wire.StatsPoint) (messages float64) {
	for i, p := range points[1:] {
		messages += p.ConsumedPerSecond * p.At.Sub(points[i].At).Seconds()
	}
	return messages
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
	case consumed && float64(last.DeadLetters-first.DeadLetters) >= math.Round(consumedBetween(points)) && last.DeadLetters > first.DeadLetters:
		return onlyFailures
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

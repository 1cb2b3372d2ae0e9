package console

import (
	"cmp"
	"fmt"
	"time"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// timeRanges are the values of the parameter "range".
var timeRanges = []string{"5m", "15m", "1h", "6h", "24h"}

func (r *request) timeRange() string { return cmp.Or(r.query.Get("range"), "15m") }

// historyPanel charts the group or queue in the URL, or all queues.
func historyPanel(r *request) panel {
	return panel{id: "activity", title: "Activity", controls: rangeSwitcher(r, "Time range"), load: loadHistory, live: true}
}

func rangeSwitcher(r *request, label string) ui.Node {
	var ranges []ui.NavLink
	for _, name := range timeRanges {
		ranges = append(ranges, ui.NavLink{Label: name, URL: r.here("range", name), Current: name == r.timeRange()})
	}
	return ui.Switcher(label, ranges)
}

func statsHistory(r *request, seconds int64) (wire.StatsHistory, error) {
	query := with(r.scope("queue"), "seconds", fmt.Sprint(seconds))
	if r.name == "group" && r.queue() != "" {
		query.Set("consumerGroup", r.group())
	}
	return get[wire.StatsHistory](r, "stats/history", query)
}

func loadHistory(r *request) (ui.Node, error) {
	seconds, err := inSeconds.parse("range", r.timeRange())
	if err != nil {
		return nil, err
	}
	history, err := statsHistory(r, seconds)
	if err != nil {
		return nil, err
	}
	now := time.Now()
	from := now.Add(-time.Duration(seconds) * time.Second)
	if len(history.Points) > 0 && !r.query.Has("range") { // a short history fills the chart
		from = now.Add(-max(now.Sub(history.Points[0].At), time.Minute))
	}
	rates := ui.Chart{Title: "Messages per second", From: from, To: now, Series: []string{"Pushed", "Consumed"}}
	pending := ui.Chart{Title: "Pending messages", From: from, To: now, Series: []string{"Pending"}}
	lag := ui.Chart{Title: "Lag: age of the oldest pending message", From: from, To: now, Series: []string{"Lag"}, Duration: true}
	for _, p := range history.Points {
		rates.Add(p.At, p.PushedPerSecond, p.ConsumedPerSecond)
		pending.Add(p.At, float64(p.Pending))
		lag.Add(p.At, float64(p.LagSeconds))
	}
	var totals ui.Node
	var last *time.Time
	if n := len(history.Points); n > 0 {
		totals, last = ui.If(!r.query.Has("queue"), currentTotals(history.Points[n-1])), &history.Points[n-1].At
	}
	note := "Includes traffic over HTTP and SQL. "
	if r.name != "group" {
		note += "Consumed is the sum over all groups. "
	}
	return ui.Join(totals, ui.Charts(rates, pending, lag), ui.Footer(note+countedAt(last))), nil
}

func currentTotals(p wire.StatsPoint) ui.Node {
	return ui.Figures(
		ui.Labeled("Pushed", perSecond(p.PushedPerSecond)),
		ui.Labeled("Consumed", perSecond(p.ConsumedPerSecond)),
		ui.Labeled("Pending", ui.Count(p.Pending)),
		ui.Labeled("Lag", ui.Seconds(p.LagSeconds)),
		ui.Labeled("Dead letters", ui.Count(p.DeadLetters)))
}

func perSecond(rate float64) ui.Node { return ui.Text(ui.FormatNumber(rate) + "/s") }

// age shows the time since an event, or a dash if there was none.
func age(at *time.Time) ui.Node {
	return ui.Optional(at, func(t time.Time) ui.Node { return ui.Seconds(int64(time.Since(t).Seconds())) })
}

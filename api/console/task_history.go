package console

import (
	"fmt"
	"slices"
	"time"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// taskHistoryPanel charts the task in the URL, or all tasks.
func taskHistoryPanel(r *request) panel {
	p := historyPanel(r)
	p.load = loadTaskHistory
	return p
}

// chartedHistory is the history of tasks with the period that its charts show.
type chartedHistory struct {
	wire.TaskHistory
	seconds  int64
	from, to time.Time
}

func taskHistory(r *request) (h chartedHistory, err error) {
	if h.seconds, err = inSeconds.parse("range", r.timeRange()); err != nil {
		return h, err
	}
	h.TaskHistory, err = get[wire.TaskHistory](r, "stats/task-history", with(r.filters("queue"), "seconds", fmt.Sprint(h.seconds)))
	h.to = time.Now()
	h.from = h.to.Add(-time.Duration(h.seconds) * time.Second)
	first := slices.IndexFunc(h.Points, func(p wire.TaskPoint) bool { return p.Completed+failures(p.TaskActivity)+dropped(p.TaskActivity) > 0 })
	if first >= 0 && !r.query.Has("range") { // a short history fills the chart
		h.from = h.to.Add(-max(h.to.Sub(h.Points[first].At)+30*time.Second, time.Minute))
	}
	return h, err
}

func loadTaskHistory(r *request) (ui.Node, error) {
	history, err := taskHistory(r)
	if err != nil {
		return nil, err
	}
	charts := history.charts()
	if r.queue() != "" {
		queue, err := statsHistory(r, history.seconds)
		if err != nil {
			return nil, err
		}
		charts = slices.Insert(charts, 2, backlogCharts(queue.Points, history.from, history.to)...)
	}
	total := history.Total
	if dropped(total) > 0 {
		charts = append(charts, history.droppedChart())
	}
	figures := []ui.Fact{
		ui.Labeled("Completed", ui.Count(total.Completed)), ui.Labeled("Failed attempts, retried", problemCount(ui.Warning, total.Retried)),
		ui.Labeled("Failed for good", problemCount(ui.Danger, total.Failed)), ui.Labeled("Canceled", ui.Count(total.Canceled)),
		ui.Labeled("Expired", ui.Unless(total.Expired == 0, problemCount(ui.Warning, total.Expired))),
		ui.Labeled("Deleted unfinished", ui.Unless(total.Deleted == 0, problemCount(ui.Danger, total.Deleted))),
		ui.Labeled("Waiting time, p95", percentiles(total.WaitSeconds)), ui.Labeled("Running time, p95", percentiles(total.RunSeconds)),
	}
	return ui.Join(ui.Figures(figures...), ui.Charts(charts...), ui.Footer("The figures cover the last "+r.timeRange()+". A job waits from when it is due until its first attempt. "+
		"Percentiles are estimates: p95 is the time that 95% of the jobs do not exceed.")), nil
}

func percentiles(p *wire.Percentiles) ui.Node {
	return ui.Optional(p, func(p wire.Percentiles) ui.Node {
		return ui.Text(ui.FormatSeconds(p.P95))
	})
}

// charts returns those of completions, failures, waiting time and running time.
func (h chartedHistory) charts() []ui.Node {
	from, to := h.from, h.to
	completed := ui.Chart{Title: "Completed jobs per second", From: from, To: to, Series: []string{"Completed"}}
	failed := ui.Chart{Title: "Failures per second", From: from, To: to, Series: []string{"Retried", "For good"}, Failures: true}
	wait := ui.Chart{Title: "Waiting time", From: from, To: to, Series: []string{"p50", "p95", "p99"}, Duration: true}
	run := wait
	run.Title = "Running time"
	for _, p := range h.Points {
		if p.At.Before(from) {
			continue
		}
		completed.Add(p.At, p.CompletedPerSecond)
		failed.Add(p.At, p.RetriedPerSecond, p.FailedPerSecond)
		if w := p.WaitSeconds; w != nil {
			wait.Add(p.At, w.P50, w.P95, w.P99)
		}
		if d := p.RunSeconds; d != nil {
			run.Add(p.At, d.P50, d.P95, d.P99)
		}
	}
	return []ui.Node{completed, failed, wait, run}
}

func (h chartedHistory) droppedChart() ui.Node {
	chart := ui.Chart{Title: "Dropped jobs per second", From: h.from, To: h.to, Series: []string{"Expired", "Deleted", "Canceled"}}
	step := float64(h.StepSeconds)
	for _, p := range h.Points {
		if !p.At.Before(h.from) {
			chart.Add(p.At, float64(p.Expired)/step, float64(p.Deleted)/step, float64(p.Canceled)/step)
		}
	}
	return chart
}

func backlogCharts(points []wire.StatsPoint, from, to time.Time) []ui.Node {
	enqueued := ui.Chart{Title: "Enqueued jobs per second", From: from, To: to, Series: []string{"Enqueued"}}
	unfinished := ui.Chart{Title: "Unfinished jobs", From: from, To: to, Series: []string{"Unfinished"}}
	for _, p := range points {
		if !p.At.Before(from) {
			enqueued.Add(p.At, p.PushedPerSecond)
			unfinished.Add(p.At, float64(p.Pending))
		}
	}
	return []ui.Node{enqueued, unfinished}
}

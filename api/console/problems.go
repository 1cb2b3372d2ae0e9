package console

import (
	"cmp"
	"time"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

const (
	// problemsPerKind is the number of tasks, groups, queues or sinks that the overview names for one kind of problem.
	problemsPerKind = 5
	// staleAfter is the age at which stored counts are a problem. Those of a very large queue are minutes old.
	staleAfter = 15 * time.Minute
)

// maxProblems is the number of tasks, of groups and of queues that the overview examines, the worst first.
const maxProblems = "100"

// loadProblems lists what stops the whole server, then the tasks and groups, and then what can wait.
func loadProblems(r *request) (ui.Node, error) {
	queues, err := get[wire.QueueStatsPage](r, "stats/queues", params("sort", "deadLetters", "limit", maxProblems))
	if err != nil {
		return nil, err
	}
	problems, err := diskProblems(r)
	if err != nil {
		return nil, err
	}
	tasks, err := get[wire.TaskStatsPage](r, "stats/tasks", params("sort", "health", "seconds", recentSeconds, "limit", maxProblems))
	if err != nil {
		return nil, err
	}
	consumers := func(r *request) ([]ui.Problem, error) { return consumerProblems(r, tasks.Tasks) }
	problems = append(problems, statisticsProblems(queues.Queues)...)
	for _, check := range []func(*request) ([]ui.Problem, error){pauseProblems, spoolProblems, consumers, sinkProblems} {
		found, err := check(r)
		if err != nil {
			return nil, err
		}
		problems = append(problems, found...)
	}
	problems = append(problems, deadLetterProblems(queues.Queues, tasks.Tasks)...)
	switch {
	case len(problems) > 0:
		return ui.Problems(problems), nil
	case queues.Total == 0:
		return gettingStarted(r), nil
	}
	return ui.Problems([]ui.Problem{{Tone: ui.Neutral, Kind: "Healthy", Title: "No task or group needs attention, and there are no dead letters", URL: "queues"}}), nil
}

// worst shortens a list of problems, and links to the rest.
func worst(problems []ui.Problem, more, url string) []ui.Problem {
	if len(problems) <= problemsPerKind {
		return problems
	}
	return append(problems[:problemsPerKind], ui.Problem{Tone: ui.Neutral, Kind: "More", Title: more, URL: url})
}

func statisticsProblems(queues []wire.QueueStats) []ui.Problem {
	for _, q := range queues {
		if time.Since(*cmp.Or(q.CountedAt, &q.CreatedAt)) > staleAfter {
			return []ui.Problem{{Tone: ui.Warning, Kind: "Statistics", URL: "system#tasks",
				Title: "The counts are out of date", Detail: countedAt(q.CountedAt)}}
		}
	}
	return nil
}

func diskProblems(r *request) (problems []ui.Problem, err error) {
	if r.lacks(serverReader) != "" {
		return nil, nil
	}
	disk, err := get[wire.DiskStatus](r, "status/disk", nil)
	if disk.Full {
		problems = append(problems, ui.Problem{Tone: ui.Danger, Kind: "Disk", Title: "The database's disk is full", URL: "queues?sort=size",
			Detail: "Add space, or delete messages. See docs/operate/troubleshooting.md#the-disk-is-full."})
	}
	return problems, err
}

func pauseProblems(r *request) (problems []ui.Problem, err error) {
	if r.lacks(serverAdmin) != "" {
		return nil, nil
	}
	status, err := get[wire.MaintenanceStatus](r, "system/maintenance", nil)
	if status.MaintenanceMode {
		problems = append(problems, ui.Problem{Tone: ui.Danger, Kind: "Paused", Title: "Pushes are paused", URL: "system#traffic"})
	}
	if status.PopMaintenanceMode {
		problems = append(problems, ui.Problem{Tone: ui.Danger, Kind: "Paused", Title: "Pops are paused", URL: "system#traffic"})
	}
	return problems, err
}

func spoolProblems(r *request) (problems []ui.Problem, err error) {
	if r.lacks(serverReader) != "" {
		return nil, nil
	}
	spool, err := get[wire.Buffers](r, "status/buffers", nil)
	if spool.Failed > 0 {
		problems = append(problems, ui.Problem{Tone: ui.Danger, Kind: "Spool", URL: "system#spool",
			Title: "The database rejected " + ui.Plural(spool.Failed, "spooled message")})
	}
	if spool.Pending > 0 {
		problems = append(problems, ui.Problem{Tone: ui.Warning, Kind: "Spool", URL: "system#spool",
			Title: ui.Plural(spool.Pending, "message") + " waiting on this server's disk"})
	}
	return problems, err
}

// loadDoctorSummary shows the most severe finding. It is a separate panel because the checks are slow.
func loadDoctorSummary(r *request) (ui.Node, error) {
	report, err := get[wire.DoctorReport](r, "doctor", params("limit", "1"))
	summary := ui.Problem{Tone: ui.Neutral, Kind: "Checks", Title: "No errors or warnings", URL: "system#doctor"}
	if len(report.Findings) > 0 && severityTone(report.Findings[0].Severity) != ui.Neutral {
		first := report.Findings[0]
		summary.Tone, summary.Kind, summary.Title = severityTone(first.Severity), capitalize(first.Severity), ui.Plural(report.Total, "finding")
		summary.Detail = "Including: " + first.Check + " (" + first.Object + ")"
	}
	summary.Title = "Doctor: " + summary.Title
	return ui.Problems([]ui.Problem{summary}), err
}

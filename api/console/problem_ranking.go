package console

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/dustin/go-humanize"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// problemKind is what problems must have in common to share a line of the overview.
type problemKind struct {
	tone     ui.Tone
	label    string
	subject  string // such as "task"
	unit     string // what it affects, such as "job"
	listURL  string
	intended bool // a pause, which comes last
	hasCause bool // the detail of each problem says why
}

// sizedProblem is the problem of one task, group or queue.
type sizedProblem struct {
	kind                     problemKind
	name, title, detail, url string
	affected                 int64
}

// rankProblems combines the problems of each kind, and puts first those that affect the most jobs or messages.
func rankProblems(problems []sizedProblem) (lines []ui.Problem) {
	slices.SortStableFunc(problems, func(a, b sizedProblem) int { return cmp.Compare(b.affected, a.affected) })
	var kinds []problemKind
	members, rank := map[problemKind][]sizedProblem{}, map[problemKind]int64{}
	for _, p := range problems {
		if members[p.kind] == nil {
			kinds = append(kinds, p.kind)
		}
		members[p.kind] = append(members[p.kind], p)
		if !p.kind.intended {
			rank[p.kind] += p.affected
		}
	}
	slices.SortStableFunc(kinds, func(a, b problemKind) int { return cmp.Compare(rank[b], rank[a]) })
	for i, kind := range kinds {
		if i == 0 && kind.hasCause && len(members[kind]) > 1 { // the worst problem has a name and a cause
			lines, members[kind] = append(lines, kind.line(members[kind][:1])), members[kind][1:]
		}
		lines = append(lines, kind.line(members[kind]))
	}
	return lines
}

func (k problemKind) line(problems []sizedProblem) ui.Problem {
	if p := problems[0]; len(problems) == 1 {
		return ui.Problem{Tone: k.tone, Kind: k.label, Title: p.title, Detail: p.detail, URL: p.url, Size: ui.Plural(p.affected, k.unit)}
	}
	line := ui.Problem{Tone: k.tone, Kind: k.label, Title: ui.Plural(len(problems), k.subject), URL: k.listURL}
	var affected int64
	for i, p := range problems {
		affected += p.affected
		if i < problemsPerKind {
			line.Parts = append(line.Parts, ui.NavLink{Label: p.name, URL: p.url, Count: humanize.Comma(p.affected)})
		}
	}
	if others := len(problems) - len(line.Parts); others > 0 {
		line.Detail = fmt.Sprint("and ", others, " more")
	}
	line.Size = ui.Plural(affected, k.unit)
	return line
}

// consumerProblems returns those of tasks and of other groups.
func consumerProblems(r *request, tasks []wire.TaskStats) ([]ui.Problem, error) {
	groups, err := get[wire.GroupStatsPage](r, "stats/groups", params("sort", "state", "limit", maxProblems))
	return rankProblems(append(taskProblems(r, tasks), groupProblems(groups.Groups, tasks)...)), err
}

func taskProblems(r *request, tasks []wire.TaskStats) (problems []sizedProblem) {
	worstFailing := -1
	for i, t := range tasks {
		if t.Health.State == "failing" && (worstFailing < 0 || t.Health.AffectedJobs > tasks[worstFailing].Health.AffectedJobs) {
			worstFailing = i
		}
	}
	for i, t := range tasks {
		if t.Health.AffectedJobs == 0 && !t.Paused {
			continue
		}
		tone, label := healthLabel(t.Health.State)
		name, detail := ui.DisplayName(t.Queue), t.Health.Reason
		if i == worstFailing {
			detail = cmp.Or(mainError(r, t.Queue), detail)
		}
		problems = append(problems, sizedProblem{
			kind: problemKind{tone: tone, label: label, subject: "task", unit: "job", listURL: "tasks", intended: t.Paused, hasCause: !t.Paused},
			name: name, title: "Task " + name, detail: detail, url: taskURL(t.Queue), affected: cmp.Or(t.Health.AffectedJobs, t.Pending),
		})
	}
	return problems
}

// mainError returns the most frequent error of a task's retrying jobs. It only adds a detail, so a failure counts as none.
func mainError(r *request, queue string) string {
	found, _ := get[wire.TaskErrors](r, "stats/task-errors", params("queue", queue))
	if len(found.Causes) == 0 {
		return ""
	}
	cause := found.Causes[0]
	if cause.Task != queue {
		cause.LastError = cause.Task + ": " + cause.LastError
	}
	return wire.Clip(cause.LastError, excerptBytes)
}

// groupProblems leaves out the groups of the tasks' workers.
func groupProblems(groups []wire.GroupStats, tasks []wire.TaskStats) (problems []sizedProblem) {
	for _, g := range groups {
		tone, label := groupState(g)
		ofTask := slices.ContainsFunc(tasks, func(t wire.TaskStats) bool { return t.Queue == g.Queue && t.ConsumerGroup == g.ConsumerGroup })
		if ofTask || tone != ui.Warning && tone != ui.Danger {
			continue
		}
		name := groupName(g.ConsumerGroup) + " on " + ui.DisplayName(g.Queue)
		problems = append(problems, sizedProblem{
			kind: problemKind{tone: tone, label: label, subject: "group", unit: "message", listURL: link("groups", "sort", "state"), intended: label == "Paused"},
			name: name, title: name, url: link("group", "queue", g.Queue, "group", g.ConsumerGroup), affected: g.Pending,
			detail: ui.Plural(g.LaggingPartitions, "partition") + " behind, with a lag of " + ui.FormatSeconds(float64(g.LagSeconds)),
		})
	}
	return problems
}

// deadLetterProblems leaves out the dead letters of a failing task's workers, because the task already has a line for that cause.
func deadLetterProblems(queues []wire.QueueStats, tasks []wire.TaskStats) []ui.Problem {
	var problems []sizedProblem
	for _, q := range queues {
		kind := problemKind{tone: ui.Warning, label: "Dead letters", subject: "queue", unit: "dead letter", listURL: "dead-letters"}
		if i := slices.IndexFunc(tasks, func(t wire.TaskStats) bool { return t.Queue == q.Name }); i >= 0 && tasks[i].Health.State == "failing" {
			q.DeadLetters -= tasks[i].DeadLetters
		} else if i >= 0 && q.DeadLetters <= tasks[i].DeadLetters {
			kind.subject, kind.unit = "task", "job"
		}
		if name := ui.DisplayName(q.Name); q.DeadLetters > 0 {
			problems = append(problems, sizedProblem{kind: kind, name: name, title: capitalize(kind.subject) + " " + name,
				url: link("dead-letters", "queue", q.Name), affected: q.DeadLetters})
		}
	}
	return rankProblems(problems)
}

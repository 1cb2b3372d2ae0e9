package console

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

var jobStates = []string{"scheduled", "pending", "running", "retrying", "postponed", "dead_letter", "canceled", "completed"}

var jobFilters = filterFields{
	{"queue", "Queue", "", "--queue"},
	{"task", "Task", "All", "--task"},
	{"kind", "Kind", "", "--kind"},
	{"state", "State", "", "--state"},
	{"consumerGroup", "Group", "", "--group"},
	{"partition", "Partition", "", "--partition"},
	{"error", "Error contains", "", "--error"},
	{"signature", "Cause", "", "--signature"},
	{"match", "Payload has field", "e.g. user.id=7", "--match"},
	{"text", "Payload contains", "", "--text"},
	{"from", "Since", "e.g. 15m ago", "--since"},
	{"to", "Before", "Now", "--until"},
}

// typedJobFilters have a field in the form. Links set the others.
var typedJobFilters = []string{"task", "error", "match", "text", "from", "to"}

// linkedJobFilters have a field only while a link has set them.
var linkedJobFilters = []string{"partition", "signature"}

// maxJobGroups is the number of groups between which the list of jobs can switch. Each group's page links to its own.
const maxJobGroups = "12"

// jobSearchTime is how long a page or a preview continues the API's bounded steps before it shows what it has.
const jobSearchTime = 2 * time.Second

// jobQuery returns the filter in the URL. The list and the bulk actions both use it. Unless it names a task or
// a queue, it leaves out the events that consumer groups have not read yet. As in the counts, retrying means that a job has failed.
func jobQuery(r *request) (url.Values, error) {
	query := r.filters(jobFilters.names()...)
	if r.group() != "" { // as every other page of a group names it
		query.Set("consumerGroup", r.group())
	}
	if !query.Has("queue") && !query.Has("task") {
		query.Set("kind", "task")
	}
	if states := strings.Split(r.jobState(), ","); slices.Contains(states, "retrying") && !slices.Contains(states, "postponed") {
		query.Set("excludePostponed", "true")
	}
	resolveMatch(query)
	return query, resolveTimes(query, "from", "to")
}

// listsTasks reports whether the filter in the URL has the jobs of tasks, and not the messages of a log.
func (r *request) listsTasks() bool { return r.queue() == "" || r.kind() == "task" }

// jobFilters returns the filters with the labels that fit the URL.
func (r *request) jobFilters() filterFields {
	fields := jobFilters.withLabel("partition", keyLabel(r.listsTasks()))
	if r.listsTasks() && r.query.Get("task") == "" { // with a Django task, it is that task's queue
		return fields.withLabel("queue", "Task")
	}
	return fields
}

func (r *request) jobState() string { return r.query.Get("state") }

func jobStateLabel(state string) string { return capitalize(strings.ReplaceAll(state, "_", " ")) }

func jobsPage(r *request) (ui.Heading, []panel) {
	var fields []ui.Node
	for _, f := range r.jobFilters() {
		if slices.Contains(typedJobFilters, f.name) || slices.Contains(linkedJobFilters, f.name) && r.query.Get(f.name) != "" {
			fields = append(fields, r.field(f.name, f.label, f.placeholder))
		}
	}
	title := "Newest first"
	if r.query.Get("sort") == "queue" {
		title = "In order of queue"
	}
	return listHeading(r, "Jobs"), []panel{
		{id: "counts", controls: ui.Filter("Filter", r.filters("queue", "state", "group"), fields...), load: loadJobStates, deferred: true},
		{id: "list", title: title, controls: bulkJobButtons(r), load: loadJobs, deferred: true},
	}
}

// stateLinks switches the list between the states. count returns what follows the name of each.
func stateLinks(r *request, count func(state string) (text string, n int64)) ui.Node {
	links := []ui.NavLink{{Label: "All", URL: r.here("state", ""), Current: r.jobState() == ""}}
	for _, state := range jobStates {
		text, n := count(state)
		tab := ui.NavLink{Label: jobStateLabel(state), Count: text, URL: r.here("state", state), Current: slices.Contains(strings.Split(r.jobState(), ","), state)}
		if r.query.Get("signature") != "" && state != "retrying" && state != "dead_letter" { // only these have a cause
			continue
		}
		if n > 0 {
			tab.Tone = jobTones[state]
		}
		links = append(links, tab)
	}
	return ui.Switcher("State", links)
}

// loadJobStates shows the states, and counts them if the list has all jobs of the tasks, or of one group.
func loadJobStates(r *request) (ui.Node, error) {
	uncounted := stateLinks(r, func(string) (string, int64) { return "", 0 })
	filters := r.filters(slices.Concat(linkedJobFilters, typedJobFilters)...)
	if r.queue() == "" {
		task, err := findTask(r, filters.Get("task"))
		if task != nil {
			filters.Del("task")
		}
		if err != nil || len(filters) > 0 || r.group() != "" {
			return uncounted, err
		}
		return taskJobStates(r, orZero(task).Queue, nil)
	}
	q, err := queueStats(r, r.queue())
	if statusOf(err) == http.StatusNotFound { // a timer creates its queue only when it fires
		return uncounted, nil
	} else if err != nil {
		return nil, err
	}
	group, groups, err := jobGroups(r)
	if err != nil || group == "" || len(filters) > 0 {
		return ui.Join(uncounted, ui.Footer("", groups)), err
	}
	if task := r.task(); task != nil && task.ConsumerGroup == group {
		return taskJobStates(r, task.Queue, groups)
	}
	c, err := get[wire.JobCounts](r, apiPath("consumer-groups/%s/queues/%s/job-counts", group, q.Name), params("maxPartitions", r.maxPartitions()))
	counts := map[string]int64{"scheduled": c.Scheduled, "pending": c.Pending, "running": c.Running, "retrying": c.Retrying,
		"dead_letter": c.DeadLetter, "canceled": c.Canceled, "completed": c.Completed}
	states := stateLinks(r, func(state string) (string, int64) {
		if state == "postponed" { // a group counts them as retrying
			return "", 0
		}
		if c.Partial && state != "scheduled" {
			return humanize.Comma(counts[state]) + "+", counts[state]
		}
		return humanize.Comma(counts[state]), counts[state]
	})
	asOf, live := liveIfSmall(q.Partitions)
	return ui.Join(states, ui.If(c.Partial, r.partialNotice("the counts with + may be much higher")), ui.Footer(strings.TrimSpace(asOf), groups), live), err
}

// taskJobStates shows the states with the counts of a task, or of all tasks.
func taskJobStates(r *request, queue string, groups ui.Node) (ui.Node, error) {
	c, err := get[wire.TaskJobCounts](r, "stats/job-counts", params("queue", queue))
	counts := map[string]int64{"scheduled": c.Scheduled, "pending": c.Pending, "running": c.Running, "retrying": c.Retrying,
		"postponed": c.Postponed, "dead_letter": c.DeadLetters, "canceled": c.Canceled, "completed": c.Completed}
	states := stateLinks(r, func(state string) (string, int64) {
		text := humanize.Comma(counts[state])
		switch {
		case state == "scheduled" && c.MoreScheduled:
			text += "+"
		case state != "scheduled" && c.Approximate:
			text = "~" + text
		}
		if state == "canceled" && c.CanceledLastDay > c.Canceled {
			text += ", last day " + humanize.Comma(c.CanceledLastDay)
		}
		return text, counts[state]
	})
	var note string
	if c.CountedAt != nil && time.Since(*c.CountedAt) > 30*time.Second {
		note = countedAt(c.CountedAt)
	}
	if r.jobState() == "canceled" && c.CanceledLastDay > c.Canceled {
		note += " The count of the last day includes jobs that are no longer stored, such as those canceled while they were delayed."
	}
	return ui.Join(states, ui.Footer(strings.TrimSpace(note), groups), ui.KeepLive()), err
}

// jobGroups returns the group whose jobs the page of a queue lists, or "" for several, and links to the other groups.
func jobGroups(r *request) (group string, links ui.Node, err error) {
	list, err := get[wire.GroupStatsPage](r, "stats/groups", params("queue", r.queue(), "sort", "pending", "limit", maxJobGroups))
	own, first := "", "All groups"
	switch task := r.task(); {
	case task != nil:
		own, first = task.ConsumerGroup, "Workers"
	case len(list.Groups) == 0:
		own = queueMode
	case len(list.Groups) == 1:
		own = list.Groups[0].ConsumerGroup
	}
	choices := []ui.NavLink{{Label: first, URL: r.here("group", ""), Current: r.group() == "" || r.group() == own}}
	for _, g := range list.Groups {
		if g.ConsumerGroup != own {
			choices = append(choices, ui.NavLink{Label: groupName(g.ConsumerGroup), URL: r.here("group", g.ConsumerGroup), Current: g.ConsumerGroup == r.group()})
		}
	}
	return cmp.Or(r.group(), own), ui.If(len(choices) > 1, ui.Switcher("Group", choices)), err
}

// foundJobs is a page of jobs. It is slow if the API has needed several steps for it, and is then not refreshed.
type foundJobs struct {
	wire.JobSearchPage
	slow bool
}

// searchJobs continues a search until it has a page of the jobs that keep accepts. A nil keep accepts all.
func searchJobs(r *request, query url.Values, keep func(wire.FoundJob) bool) (found foundJobs, err error) {
	found.Next = r.query.Get("after")
	for deadline := time.Now().Add(jobSearchTime); ; found.slow = true {
		step := with(query, "sort", r.sorting("newest").key, "limit", fmt.Sprint(pageRows-len(found.Jobs)))
		if keep != nil {
			step.Set("limit", "500")
		}
		if found.Next != "" {
			step.Set("after", found.Next)
		}
		page, err := get[wire.JobSearchPage](r, "jobs/search", step)
		page.Jobs = slices.DeleteFunc(page.Jobs, func(j wire.FoundJob) bool { return keep != nil && !keep(j) })
		if len(found.Jobs) == 0 { // a later step without jobs would explain why nothing was found
			found.Notes = page.Notes
		}
		found.Jobs, found.Next = append(found.Jobs, page.Jobs...), page.Next
		if err != nil || found.Next == "" || len(found.Jobs) >= pageRows || time.Now().After(deadline) {
			return found, err
		}
	}
}

// view shows the jobs, or empty if the search has ended without any.
func (f foundJobs) view(r *request, empty ui.Node) ui.Node {
	if f.Next != "" && len(f.Jobs) == 0 {
		return ui.Empty("No match so far", "The search has not covered all jobs yet. A task or a state makes it faster.",
			ui.LinkButton(r.here("after", f.Next), "Continue searching"))
	}
	notes := f.Notes
	if f.Next != "" && len(f.Jobs) < pageRows {
		notes = append(notes, "The search has not covered all jobs yet, and continues on the next page.")
	}
	if f.slow {
		notes = append(notes, "As of "+ui.UTC(time.Now())+"; reload to update.")
	}
	return ui.Join(jobTable(f.Jobs).Or(empty), r.pager(strings.Join(notes, " "), f.Next), ui.If(!f.slow, ui.KeepLive()))
}

func loadJobs(r *request) (ui.Node, error) {
	query, err := jobQuery(r)
	if err != nil {
		return nil, err
	}
	found, err := searchJobs(r, query, nil)
	empty := ui.Empty("No jobs", "A job appears here when it is enqueued, and stays until retention deletes it.")
	if query.Has("kind") {
		empty = ui.Empty("No jobs", "The jobs of tasks appear here. The messages of other queues are under each queue.", ui.LinkButton("queues", "Show queues"))
	}
	if r.jobState() != "" {
		empty = ui.Empty("No jobs in this state", "")
	}
	return found.view(r, r.emptyList(empty, slices.Concat(linkedJobFilters, typedJobFilters)...)), err
}

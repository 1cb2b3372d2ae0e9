package console

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

func jobTable(jobs []wire.FoundJob) *ui.Table {
	table := ui.NewTable("Jobs", ui.Selection(), ui.Col("Task and arguments"), ui.Col("State"), ui.Col("Details"), ui.Num("Attempts"), ui.Num("Duration"), ui.Num("Enqueued"))
	for _, j := range jobs {
		table.Add(selectionValue(j.Job), ui.Checkbox(selectionValue(j.Job), "Select "+wire.Clip(j.TransactionID, excerptBytes)),
			ui.Join(jobName(j), jobArguments(j)), jobBadge(j.Job, j.Postponed), jobSummary(j), ui.Optional(j.Attempts, ui.Count),
			ui.Optional(j.DurationMs, func(ms int64) ui.Node { return ui.Seconds(float64(ms) / 1000) }), ui.Optional(j.CreatedAt, ui.Ago))
	}
	return table
}

// jobName links to a job by its task. It adds the id, the group and the key where the user has chosen them.
func jobName(j wire.FoundJob) ui.Node {
	id, group := ui.DisplayName(wire.Clip(j.TransactionID, excerptBytes)), orZero(j.ConsumerGroup)
	label := ui.Join(ui.Name(j.Task), ui.If(uuid.Validate(id) != nil, ui.Note(id)))
	return ui.Line(j.Task+" "+id, ui.Link(withQuery("job", jobAddress(j.Reference, j.ConsumerGroup)), label),
		ui.If(!wire.IsInternalGroup(group), ui.Note("Group "+groupName(group))),
		ui.If(!wire.IsInternalPartition(j.Partition), ui.Note("Key "+ui.DisplayName(j.Partition))))
}

func jobArguments(j wire.FoundJob) ui.Node {
	if j.IsEncrypted {
		return ui.Note("Encrypted")
	}
	text := orZero(j.PayloadPreview)
	if call := parseCall([]byte(text)); call.Task == j.Task {
		text = call.arguments()
	} else if _, rest, ok := strings.Cut(text, `"args":`); ok && j.Task != j.Queue { // the preview has only a part of the call
		text = rest
	}
	return ui.Line(text, ui.Code(text))
}

// djangoCall is the payload of a Django task.
type djangoCall struct {
	Task   string
	Args   []json.RawMessage
	Kwargs map[string]json.RawMessage
}

// parseCall returns a call without a task for any other payload.
func parseCall(payload []byte) (call djangoCall) {
	if !bytes.Contains(payload, []byte(`"task"`)) || json.Unmarshal(payload, &call) != nil || call.Args == nil && call.Kwargs == nil {
		return djangoCall{}
	}
	return call
}

func (c djangoCall) arguments() string {
	var parts []string
	for _, value := range c.Args {
		parts = append(parts, string(value))
	}
	for _, name := range slices.Sorted(maps.Keys(c.Kwargs)) {
		parts = append(parts, name+"="+string(c.Kwargs[name]))
	}
	return "(" + strings.Join(parts, ", ") + ")"
}

// jobSummary says what matters most about a job in its state. An error that it has overcome does not.
func jobSummary(j wire.FoundJob) ui.Node {
	var note string
	switch {
	case j.Awaiting != nil:
		return waitSummary(*j.Awaiting)
	case j.RunAt != nil:
		note = nextRunLabel(j.Job, j.Postponed) + " " + ui.Relative(*j.RunAt)
	case j.Limited:
		note = "At a limit of its key"
	case j.FinishedAt != nil:
		note = "Ended " + ui.Relative(*j.FinishedAt)
	case isRunning(j.Job):
		note = "On " + ui.DisplayName(cmp.Or(orZero(j.Worker), "a worker without a name"))
	}
	failure := wire.Clip(orZero(j.LastError), 2*excerptBytes)
	return ui.Join(ui.If(hasFailed(j.Job, j.Postponed), ui.Line(failure, ui.Colored(ui.Danger, failure))), ui.Line(note, ui.Note(note)))
}

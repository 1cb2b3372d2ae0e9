package console

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

const journalPanel = "journal"

var entryKinds = map[string]string{"step": "Step", "sleep": "Sleep", "signal": "Signal", "signal_wait": "Wait for signal",
	"spawn": "Spawn", "child_wait": "Wait for children", "patch": "Patch",
	"mailbox_value": "Value", "mailbox_wait": "Receive", "mailbox_close": "Close mailbox"}

// jobJournal shows one page of a job's steps, waits, signals and children.
func jobJournal(r *request, j wire.Job) (ui.Node, error) {
	if !orZero(j.Details).HasJournal {
		return ui.Absent(), nil
	}
	page, err := get[wire.JournalPage](r, apiPath("jobs/%s/journal", j.Reference), r.listQuery())
	if err != nil {
		return nil, err
	}
	canChange, note := j.State != "completed" && j.State != "canceled", ""
	entries := make([]ui.Entry, len(page.Entries))
	for i, e := range page.Entries {
		entries[i] = journalEntry(j, e)
		if e.Children != nil {
			entries[i].Summary = ui.Join(ui.Muted(ui.Plural(e.Children.Total, "job")+" of"), taskLink(e.Children.Task), entries[i].Summary)
			canChange = canChange || e.Children.Unfinished > 0
			if entries[i].Body, err = spawnProgress(r, j, e.Name, *e.Children); err != nil {
				return nil, err
			}
		}
		if len(e.Value) > excerptBytes {
			note = "Long values are shortened. The command regent job journal -o json prints them in full."
		}
	}
	return ui.Join(ui.Journal(entries), unlistedFailure(r, j, page), r.pager(note, page.Next), ui.If(canChange, ui.KeepLive())), nil
}

// unlistedFailure says where a job has failed if no entry of the page shows it. A step that crashes or times out records nothing.
func unlistedFailure(r *request, j wire.Job, page wire.JournalPage) ui.Node {
	hasError := func(e wire.JournalEntry) bool {
		return e.Error != nil || e.State == "timed_out" || e.State == "started"
	}
	switch {
	case !hasFailed(j, orZero(j.Details).Postponed) || slices.ContainsFunc(page.Entries, hasError):
		return nil
	case page.Next != "" || r.query.Has("after"):
		return ui.Notice(ui.Warning, "The last attempt has failed, but not in an entry of this page.")
	}
	return ui.Notice(ui.Warning, "The last attempt has failed after these entries: outside a step, or in one that crashed or timed out.")
}

func journalEntry(j wire.Job, e wire.JournalEntry) ui.Entry {
	entry := ui.Entry{Key: fmt.Sprint(e.Kind, " ", e.Number, " ", e.Name), Kind: cmp.Or(entryKinds[e.Kind], e.Kind), Name: e.Name, At: e.CreatedAt, Tone: ui.Accent}
	switch {
	case e.Kind == "mailbox_value":
		entry.Summary, entry.Body = mailboxValueState(e), valueExcerpt(e.Value, e.Encrypted)
	case e.State == "failed":
		entry.Tone, entry.Summary = ui.Danger, ui.Badge(ui.Danger, "Failed")
	case e.State == "timed_out":
		entry.Tone, entry.Summary = ui.Warning, ui.Join(ui.Badge(ui.Warning, "Timed out"), waitDuration(e))
	case e.State != "completed" && !isUnfinished(j):
		entry.Tone, entry.Open, entry.Summary = ui.Neutral, true, ui.Badge(ui.Neutral, "Interrupted")
	case e.State == "retrying":
		entry.Tone, entry.Open, entry.Summary = ui.Warning, true, ui.Join(ui.Badge(ui.Warning, "Retrying"), ui.Muted("failed "+ui.Plural(e.Errors, "time")))
	case e.State == "started" && e.Kind == "step":
		entry.Tone, entry.Summary = ui.Danger, ui.Badge(ui.Danger, "Committed without a result")
	case e.State == "started":
		entry.Open, entry.Summary = true, ui.Badge(ui.Accent, "Enqueueing")
	case e.State == "waiting":
		entry.Open, entry.Summary = true, ui.Join(ui.Badge(ui.Accent, "Waiting"), ui.Muted(waitLimit(e)))
	case e.Kind == "patch" && string(e.Value) == "true":
		entry.Summary = ui.Muted("takes the new branch")
	case e.Kind == "patch":
		entry.Summary = ui.Muted("keeps the old branch")
	case e.Kind == "mailbox_close":
		entry.Summary = ui.Muted("unread values: " + string(e.Value))
	case e.Kind == "child_wait":
		var ended struct{ Failed int64 }
		_ = json.Unmarshal(e.Value, &ended) // without counts, the entry shows only its duration
		entry.Summary = ui.Join(ui.If(ended.Failed > 0, ui.Badge(ui.Danger, ui.FormatNumber(float64(ended.Failed))+" failed or canceled")), waitDuration(e))
	case e.Kind == "sleep" || e.Kind == "signal_wait": // the entry of the signal has the value
		entry.Summary = waitDuration(e)
	default:
		entry.Body = valueExcerpt(e.Value, e.Encrypted)
	}
	if e.Kind == "step" && e.Error != nil {
		entry.Body = failureExcerpt(*e.Error)
	}
	return entry
}

func waitDuration(e wire.JournalEntry) ui.Node {
	if e.EndedAt == nil {
		return nil
	}
	return ui.Muted("waited " + ui.FormatSeconds(e.EndedAt.Sub(e.CreatedAt).Seconds()))
}

func waitLimit(e wire.JournalEntry) string {
	if e.Until == nil {
		return "without a timeout"
	}
	return "until " + ui.UTC(*e.Until)
}

// valueExcerpt returns nil for null, which is the value of a function that returns nothing.
func valueExcerpt(value json.RawMessage, encrypted bool) ui.Node {
	return ui.Unless(len(value) == 0 || string(value) == "null", payloadExcerpt(value, encrypted, ""))
}

func failureExcerpt(text string) ui.Node {
	return ui.Colored(ui.Danger, wire.Clip(text, 2*excerptBytes))
}

// awaited names what a job waits for, or returns nil.
func awaited(j wire.Job) ui.Node {
	wait := orZero(j.Details).Awaiting
	if wait == nil {
		return nil
	}
	name := ui.Name(wait.Name)
	if wait.Kind == "child_wait" {
		name = ui.Link(childrenURL(j, wait.Name), name)
	}
	return ui.Join(ui.Text(capitalize(waitSubject(*wait))+" “"), name, ui.Text("”"))
}

func waitSubject(wait wire.JobAwaiting) string {
	kinds := map[string]string{"sleep": "the end of sleep", "signal_wait": "signal", "mailbox_wait": "a value in", "child_wait": "the children of spawn"}
	return cmp.Or(kinds[wait.Kind], wait.Kind)
}

// waitSummary says in a list what a job waits for, and how long.
func waitSummary(wait wire.JobAwaiting) ui.Node {
	subject, end := "Waits for "+waitSubject(wait)+" “"+wait.Name+"”", "No timeout"
	if wait.Until != nil {
		end = waitEndLabel(wait) + " " + ui.Relative(*wait.Until)
	}
	return ui.Join(ui.Line(subject, ui.Text(subject)), ui.Line(end, ui.Note(end)))
}

// isSuspended reports whether only a wait of its function keeps a job from running.
func isSuspended(j wire.Job) bool {
	return orZero(j.Details).Awaiting != nil && orZero(j.Details).Postponed && j.RunAt != nil
}

func waitEndLabel(wait wire.JobAwaiting) string {
	if wait.Kind == "sleep" {
		return "Sleep ends"
	}
	return "Wait times out"
}

func parentLink(j wire.Job) ui.Node {
	parent := orZero(j.Details).Parent
	return ui.Unless(parent == "", ui.Link(link("job", "reference", parent), ui.Text("Show parent job")))
}

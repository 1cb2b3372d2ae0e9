package console

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/dustin/go-humanize"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// maxRewindRows is the number of kept entries that a preview lists, and also that of the forgotten ones.
const maxRewindRows = 20

func rewindButton(r *request, j wire.Job) ui.Node {
	return ui.If(j.DeadLetterID != nil && orZero(j.Details).HasJournal, r.button(ui.Neutral, "Rewind", "rewind-job", params("reference", j.Reference)))
}

// postRewind rewinds the job in the URL to the step in the URL. Without a step, it only redrives the job.
func postRewind(r *request, dryRun bool) (wire.RedriveJobResponse, error) {
	body := wire.RedriveJobRequest{DryRun: dryRun}
	if r.query.Has("step") {
		body.FromStep = new(r.query.Get("step"))
	}
	return post[wire.RedriveJobResponse](r, apiPath("jobs/%s/redrive", r.query.Get("reference")), body)
}

// rewindJobDialog asks for the step, and previews the rewind once it has one.
func rewindJobDialog(r *request) (ui.Dialog, error) {
	preview, err := postRewind(r, true)
	if step := r.query.Get("step"); step != "" {
		j, findErr := findJob(r)
		var warnings ui.Node
		if err = cmp.Or(err, findErr); err == nil && j.DeadLetterID != nil {
			warnings, err = redriveWarnings(r, *j.DeadLetterID)
		}
		return ui.Dialog{Title: "Rewind to “" + step + "”", Submit: "Rewind", Danger: true,
			Command: command("job redrive", []string{r.query.Get("reference")}, "--from-step", step),
			Body: ui.Join(rewindTable(preview), ui.Notice(ui.Danger, "The job runs again, and repeats the forgotten steps with new step keys."),
				canceledChildren(r, preview.CanceledChildren), warnings,
				ui.If(preview.RedrivenChildren > 0, ui.Notice(ui.Warning, "This also redrives "+ui.Plural(preview.RedrivenChildren, "failed child job")+".")))}, err
	}
	entries := slices.Concat(preview.Kept, preview.Forgotten)
	slices.SortStableFunc(entries, func(a, b wire.JournalEntry) int { return a.CreatedAt.Compare(b.CreatedAt) })
	var choices []ui.Choice
	listed := map[string]bool{}
	for _, e := range entries {
		if e.Kind != "signal" && e.Kind != "mailbox_value" && !listed[e.Name] {
			choices, listed[e.Name] = append(choices, ui.Choice{Value: e.Name, Label: e.Name}), true
		}
	}
	if len(choices) == 0 {
		return ui.Dialog{Title: "Rewind the job", Body: ui.Paragraph("The job has no step, wait or spawn, so a redrive starts it from the beginning.")}, err
	}
	return ui.Dialog{Title: "Rewind the job", Submit: "Preview", Preview: true, Body: ui.Field{Name: "step", Label: "Repeat from", Choices: choices,
		Hint: "The job forgets this entry and all later ones. If it has undone steps, choose the first of those."}}, err
}

// rewindTable lists the entries on both sides of the chosen step.
func rewindTable(preview wire.RedriveJobResponse) ui.Node {
	table := ui.NewTable("Entries of the journal", ui.Col("Kind"), ui.Col("Name"), ui.Col("Effect"))
	add := func(entries []wire.JournalEntry, effect ui.Node) {
		for _, e := range entries {
			table.Add(fmt.Sprint(e.Kind, " ", e.Number, " ", e.Name), ui.Text(cmp.Or(entryKinds[e.Kind], e.Kind)), ui.Name(e.Name), effect)
		}
	}
	kept, forgotten := len(preview.Kept), len(preview.Forgotten)
	add(preview.Kept[max(kept-maxRewindRows, 0):], ui.Badge(ui.Neutral, "Kept"))
	add(preview.Forgotten[:min(forgotten, maxRewindRows)], ui.Badge(ui.Warning, "Forgotten"))
	return ui.Join(table.Or(nil), ui.If(max(kept, forgotten) > maxRewindRows,
		ui.Paragraph(fmt.Sprintf("In all, %d are kept and %d forgotten. The command lists all of them with --dry-run.", kept, forgotten))))
}

func rewindJob(r *request) (outcome, error) {
	if err := r.require("step"); err != nil {
		return outcome{}, err
	}
	_, err := postRewind(r, false)
	return outcome{summary: "Rewound the job to “" + r.query.Get("step") + "”."}, err
}

// rewindJobsDialog asks for the step, and previews the redrive of all matches once it has one.
func rewindJobsDialog(r *request) (ui.Dialog, error) {
	if r.query.Get("step") != "" {
		return redriveJobs.dialog(r)
	}
	return ui.Dialog{Title: "Rewind the dead letters of " + jobSubject(r), Submit: "Preview", Preview: true,
		Body: ui.Field{Name: "step", Label: "Repeat from", Required: true,
			Hint: "The name of a step, wait or spawn. If the jobs have undone steps, give the first of those."}}, nil
}

// caughtField lets a bulk redrive include the n children that it would leave out. If partial, it may have missed some.
func caughtField(n int64, partial bool) ui.Node {
	if n == 0 && !partial {
		return ui.Join()
	}
	return ui.Field{Name: "caught", Label: "Child jobs whose parents have continued without them: " + atLeast(partial) + humanize.Comma(n),
		Choices: []ui.Choice{{Label: "Leave them out"}, {Value: "include", Label: "Redrive them too"}},
		Hint:    "Their parents may have undone the work. To include them, the command needs --include-caught."}
}

func includesCaught(r *request) bool { return r.PostForm.Get("caught") == "include" }

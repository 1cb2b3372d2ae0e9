package console

import (
	"cmp"
	"fmt"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// linkedFailures is the number of failed children that the journal shows for each spawn.
const linkedFailures = 5

func childrenURL(parent wire.Job, spawn string, pairs ...string) string {
	return withQuery("children", with(params("reference", parent.Reference, "name", spawn), pairs...))
}

// spawnProgress shows the children of a spawn by state, and links to the first ones that have failed.
func spawnProgress(r *request, parent wire.Job, spawn string, counts wire.ChildCounts) (ui.Node, error) {
	shares := []ui.Share{{Label: "completed", Count: counts.Completed, Tone: ui.Accent},
		{Label: "failed", Count: counts.Failed - counts.Canceled, Tone: ui.Danger}, {Label: "unfinished", Count: counts.Unfinished, Tone: ui.Neutral}}
	if counts.Canceled > 0 {
		shares = append(shares, ui.Share{Label: "canceled", Count: counts.Canceled, Tone: ui.Warning})
	}
	parts := []ui.Node{ui.Bar(shares...)}
	if counts.Failed > counts.Canceled {
		page, err := get[wire.ChildPage](r, apiPath("jobs/%s/children", parent.Reference), params("name", spawn, "failed", "true", "limit", fmt.Sprint(linkedFailures)))
		if err != nil {
			return nil, err
		}
		for _, child := range page.Children {
			parts = append(parts, ui.Inline(childLink(child), childBadge(child), childResult(child)))
		}
	}
	return ui.Join(append(parts, ui.Inline(
		ui.If(counts.Failed > linkedFailures, ui.LinkButton(childrenURL(parent, spawn, "failed", "true"), "Show failed and canceled children")),
		ui.If(counts.Total > 0, ui.LinkButton(childrenURL(parent, spawn), "Show children"))))...), nil
}

func previewCancellation(r *request, reference, group string) (wire.CancellationPreview, error) {
	return get[wire.CancellationPreview](r, apiPath("jobs/%s/cancellation-preview", reference), params("consumerGroup", group))
}

// canceledChildren is the warning about the children that an action cancels, if there are any.
func canceledChildren(r *request, n int64) ui.Node {
	r.onlyIfShown("children", n, "child jobs were spawned")
	return ui.If(n > 0, ui.Notice(ui.Danger, "This also cancels "+ui.Plural(n, "unfinished child job")+"."))
}

func childLink(child wire.Child) ui.Node {
	label := ui.Text(fmt.Sprint("Child ", child.Index))
	if child.State == "unknown" {
		return label
	}
	return ui.Link(link("job", "reference", child.Reference), label)
}

func childBadge(child wire.Child) ui.Node {
	switch child.State {
	case "unfinished":
		return ui.Badge(ui.Accent, "Unfinished")
	case "unknown":
		return ui.Badge(ui.Neutral, "Deleted")
	}
	return ui.Badge(cmp.Or(jobTones[child.State], ui.Neutral), jobStateLabel(child.State))
}

// childResult returns the output or error of a child, or nil.
func childResult(child wire.Child) ui.Node {
	switch {
	case child.OutputLost:
		return ui.Colored(ui.Warning, "The output is lost: "+wire.Clip(orZero(child.Error), 2*excerptBytes))
	case child.Error != nil:
		return failureExcerpt(*child.Error)
	}
	return valueExcerpt(child.Output, child.Encrypted)
}

func childrenPage(r *request) (ui.Heading, []panel) {
	all, onlyFailed := r.scope("reference", "name"), r.query.Get("failed") == "true"
	heading := ui.Heading{Title: "Children of spawn “" + r.query.Get("name") + "”",
		Parents: []ui.NavLink{{Label: "Jobs", URL: "jobs"}, {Label: "Parent job", URL: withQuery("job", r.scope("reference"))}}}
	return heading, []panel{{id: "children", load: listChildren, live: true, controls: ui.Switcher("State", []ui.NavLink{
		{Label: "All", URL: withQuery("children", all), Current: !onlyFailed},
		{Label: "Failed or canceled", URL: withQuery("children", with(all, "failed", "true")), Current: onlyFailed},
	})}}
}

func listChildren(r *request) (ui.Node, error) {
	page, err := get[wire.ChildPage](r, apiPath("jobs/%s/children", r.query.Get("reference")), r.listQuery("name", "failed"))
	table := ui.NewTable("Children", ui.Col("Job"), ui.Col("State"), ui.Col("Output or error"))
	for _, child := range page.Children {
		table.Add(fmt.Sprint(child.Index), childLink(child), childBadge(child), childResult(child))
	}
	return ui.Join(table.Or(r.emptyList(ui.Empty("This spawn has no children", ""), "failed")), r.pager("", page.Next)), err
}

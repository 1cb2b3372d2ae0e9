package console

import (
	"fmt"
	"net/url"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// skipButton seeks past one message. The seek fails if the group has moved in the meantime.
func skipButton(r *request, scope url.Values, offset int64) ui.Node {
	return r.button(ui.Neutral, "Skip", "seek", with(scope, "to", "offset", "at", fmt.Sprint(offset+1), "expected", fmt.Sprint(offset)))
}

// seekTarget is the destination in the parameters to, at and expected.
type seekTarget struct {
	body        wire.SeekRequest
	at          string // the parameter, with a relative time resolved
	description string
	flags       []string
}

func readSeekTarget(query url.Values) (seekTarget, error) {
	switch to, at := query.Get("to"), query.Get("at"); {
	case to == "time":
		parsed, err := parseTime("Position", at)
		at = timestamp(parsed)
		return seekTarget{wire.SeekRequest{Timestamp: &at}, at, ui.UTC(parsed), []string{"--to", at}}, err
	case to == "offset":
		offset, err := parseInt("Position", at)
		at = fmt.Sprint(offset)
		target := seekTarget{wire.SeekRequest{Offset: &offset}, at, "offset " + at, []string{"--offset", at}}
		if err == nil && query.Has("expected") {
			target.body.ExpectedOffset = new(int64)
			*target.body.ExpectedOffset, err = parseInt("expected", query.Get("expected"))
		}
		return target, err
	case at != "":
		return seekTarget{}, wire.BadField("Position", "must be empty for a seek to the beginning or the end")
	case to == "latest":
		return seekTarget{wire.SeekRequest{ToEnd: new(true)}, "", "the end", []string{"--to", to}}, nil
	case to == "earliest":
		return seekTarget{wire.SeekRequest{Timestamp: new(epoch)}, "", "the beginning", []string{"--to", to}}, nil
	}
	return seekTarget{}, wire.BadField("to", "must be earliest, latest, time or offset")
}

func seekRoute(r *request) string {
	if r.query.Has("partition") {
		return apiPath("consumer-groups/%s/queues/%s/partitions/%s/seek", r.group(), r.queue(), r.query.Get("partition"))
	}
	return apiPath("consumer-groups/%s/queues/%s/seek", r.group(), r.queue())
}

func seekScope(r *request) string {
	if r.query.Has("partition") {
		return "partition " + ui.DisplayName(r.query.Get("partition")) + " of " + ui.DisplayName(r.queue())
	}
	return "all partitions of " + ui.DisplayName(r.queue())
}

// seekDialog asks for the destination, and previews the seek once it has one.
func seekDialog(r *request) (ui.Dialog, error) {
	if r.query.Has("to") {
		return previewSeek(r)
	}
	choices := []ui.Choice{{Value: "time", Label: "A time"}, {Value: "earliest", Label: "The beginning"}, {Value: "latest", Label: "The end"}}
	hint := "A time such as 15m ago or 2026-12-01 14:30 (UTC)"
	if r.query.Has("partition") {
		choices, hint = append(choices, ui.Choice{Value: "offset", Label: "An offset"}), hint+", or the offset to deliver next"
	}
	return ui.Dialog{Title: "Seek " + groupName(r.group()), Submit: "Preview", Preview: true, Body: ui.Join(
		ui.Paragraph("Moves the group in "+seekScope(r)+"."),
		ui.Field{Name: "to", Label: "Move to", Choices: choices},
		ui.Field{Name: "at", Label: "Position", Hint: hint + "."},
	)}, nil
}

func previewSeek(r *request) (ui.Dialog, error) {
	target, err := readSeekTarget(r.query)
	if err != nil {
		return ui.Dialog{}, err
	}
	if r.query.Has("partition") {
		target.flags = append(target.flags, "--partition", r.query.Get("partition"))
	}
	target.body.DryRun = new(true)
	result, err := post[wire.SeekResponse](r, seekRoute(r), target.body)
	preview := orZero(result.Preview)
	return ui.Dialog{
		Title: "Seek " + groupName(r.group()) + " to " + target.description, Submit: "Seek", Danger: true, URL: r.here("at", target.at),
		Command: command("group seek", []string{r.group(), r.queue()}, append(target.flags, "--yes")...),
		Body: ui.Join(
			ui.Paragraph("Moves the group in "+seekScope(r)+". Other groups are not affected."),
			ui.Figures(
				ui.Labeled("Skipped", ui.Count(preview.Skipped)), ui.Labeled("Repeated", ui.Count(preview.Repeated)),
				ui.Labeled("Leases ended", ui.Count(preview.LeasesEnded)), ui.Labeled("Partitions", ui.Count(preview.Partitions))),
			ui.If(preview.Partial, ui.Notice(ui.Warning, "The queue is too large to count, so these numbers are lower bounds. "+
				"The seek may skip or repeat many more messages.")),
			ui.If(preview.Skipped > 0 && !preview.Partial, ui.Notice(ui.Warning, "The group will not receive "+ui.Plural(preview.Skipped, "pending message")+"."))),
	}, err
}

func seek(r *request) (outcome, error) {
	target, err := readSeekTarget(r.query)
	if err != nil {
		return outcome{}, err
	}
	result, err := post[wire.SeekResponse](r, seekRoute(r), target.body)
	return outcome{summary: "Moved " + groupName(r.group()) + " to " + target.description + " in " + seekScope(r) + ". " +
		"Skipped " + ui.Plural(orZero(result.Skipped), "message") + "."}, err
}

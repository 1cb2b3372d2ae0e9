package console

import (
	"context"
	"fmt"
	"net/url"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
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
	end         time.Time // of the preview
	isEnd       bool
}

func readSeekTarget(query url.Values) (seekTarget, error) {
	switch to, at := query.Get("to"), query.Get("at"); {
	case to == "time":
		parsed, err := parseTime("Position", at)
		at = timestamp(parsed)
		return seekTarget{body: wire.SeekRequest{Timestamp: &at}, at: at, description: ui.UTC(parsed), flags: []string{"--to", at}}, err
	case to == "offset":
		offset, err := parseInt("Position", at)
		at = fmt.Sprint(offset)
		target := seekTarget{body: wire.SeekRequest{Offset: &offset}, at: at, description: "offset " + at, flags: []string{"--offset", at}}
		if err == nil && query.Has("expected") {
			target.body.ExpectedOffset = new(int64)
			*target.body.ExpectedOffset, err = parseInt("expected", query.Get("expected"))
		}
		return target, err
	case at != "":
		return seekTarget{}, wire.BadField("Position", "must be empty for a seek to the beginning or the end")
	case to == "latest":
		return seekTarget{body: wire.SeekRequest{ToEnd: new(true)}}, nil
	case to == "earliest":
		return seekTarget{body: wire.SeekRequest{Timestamp: new(epoch)}, description: "the beginning", flags: []string{"--to", to}}, nil
	}
	return seekTarget{}, wire.BadField("to", "must be earliest, latest, time or offset")
}

// previewedTarget returns the destination in the URL. The end, and any later time, is that of the preview, so that the seek
// skips nothing that arrives afterward. The database's clock decides, because it stamps the messages.
func previewedTarget(r *request) (seekTarget, error) {
	target, err := readSeekTarget(r.query)
	if err != nil || target.body.Offset != nil {
		return target, err
	}
	if r.isSubmitted() {
		target.end, err = parseTime("end", r.query.Get("end"))
	} else if err = r.inDatabase(func(ctx context.Context, q db.Querier, _ uuid.UUID) (err error) {
		target.end, err = q.DatabaseClock(ctx)
		return err
	}); err != nil {
		err = databaseError(err)
	}
	if at, _ := time.Parse(time.RFC3339, target.at); target.body.ToEnd != nil || at.After(target.end) {
		end := timestamp(target.end)
		target.body, target.description, target.flags = wire.SeekRequest{Timestamp: &end}, "the end", []string{"--to", end}
		target.isEnd = true
	}
	return target, err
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
	target, err := previewedTarget(r)
	if err != nil {
		return ui.Dialog{}, err
	}
	if r.query.Has("partition") {
		target.flags = append(target.flags, "--partition", r.query.Get("partition"))
	}
	target.body.DryRun = new(true)
	result, err := post[wire.SeekResponse](r, seekRoute(r), target.body)
	preview := orZero(result.Preview)
	if r.mayCompare(preview.Partial) {
		r.atMost("skipped", preview.Skipped, "further messages became pending before that position")
		r.onlyIfShown("repeated", preview.Repeated, "the group passed that position")
	}
	return ui.Dialog{
		Title: "Seek " + groupName(r.group()) + " to " + target.description, Submit: "Seek", Danger: true, URL: r.here("at", target.at, "end", timestamp(target.end)),
		Command: command("group seek", []string{r.group(), r.queue()}, append(target.flags, "--yes")...),
		Body: ui.Join(
			ui.Paragraph("Moves the group in "+seekScope(r)+". Other groups are not affected."),
			ui.If(target.isEnd, ui.Paragraph("It still receives the messages that arrive after "+ui.UTC(target.end)+".")),
			ui.Figures(
				ui.Labeled("Skipped", ui.Count(preview.Skipped)), ui.Labeled("Repeated", ui.Count(preview.Repeated)),
				ui.Labeled("Leases ended", ui.Count(preview.LeasesEnded)), ui.Labeled("Partitions", ui.Count(preview.Partitions))),
			ui.If(preview.Partial, ui.Notice(ui.Warning, "The queue is too large to count, so these numbers are lower bounds. "+
				"The seek may skip or repeat many more messages.")),
			ui.If(preview.Skipped > 0 && !preview.Partial, ui.Notice(ui.Warning, "The group will not receive "+ui.Plural(preview.Skipped, "pending message")+"."))),
	}, err
}

func seek(r *request) (outcome, error) {
	target, err := previewedTarget(r)
	if err != nil {
		return outcome{}, err
	}
	result, err := post[wire.SeekResponse](r, seekRoute(r), target.body)
	return outcome{summary: "Moved " + groupName(r.group()) + " to " + target.description + " in " + seekScope(r) + ". " +
		"Skipped " + ui.Plural(orZero(result.Skipped), "message") + "."}, err
}

package console

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

const pauseEffect = "Pops find nothing and waiting pops keep waiting, on every server and in SQL. Pushes and acks continue."

// pauseButton offers to pause a queue or group, or to resume one that is paused.
func pauseButton(r *request, kind string, scope url.Values, paused bool) ui.Node {
	if paused {
		return r.button(ui.Accent, "Resume "+kind, "pause-"+kind, with(scope, "paused", "false"))
	}
	return r.button(ui.Neutral, "Pause "+kind, "pause-"+kind, with(scope, "paused", "true"))
}

// pauseWanted reads the state that a pauseButton asks for.
func pauseWanted(r *request) (paused bool, err error) {
	if paused, err = strconv.ParseBool(r.query.Get("paused")); err != nil {
		return false, wire.BadField("paused", "must be true or false")
	}
	return paused, nil
}

func pauseQueueDialog(r *request) (ui.Dialog, error) {
	paused, err := pauseWanted(r)
	name, names := ui.DisplayName(r.queue()), []string{r.queue()}
	if r.isOnlyTask() {
		if paused {
			return ui.Dialog{Title: "Pause task " + name, Submit: "Pause", Danger: true, Command: command("queue pause", names),
				Body: ui.Paragraph("No further job starts. Running jobs finish, and new ones can still be enqueued.")}, nil
		}
		return ui.Dialog{Title: "Resume task " + name, Submit: "Resume", Command: command("queue resume", names),
			Body: ui.Paragraph("Workers start the waiting jobs as fast as the task's limits allow.")}, err
	}
	if paused {
		return ui.Dialog{Title: "Pause queue " + name, Submit: "Pause", Danger: true, Command: command("queue pause", names),
			Body: ui.Paragraph("No group and no Kafka consumer receives messages. " + pauseEffect)}, nil
	}
	return ui.Dialog{Title: "Resume queue " + name, Submit: "Resume", Command: command("queue resume", names),
		Body: ui.Paragraph("Groups that were paused separately stay paused.")}, err
}

func pauseQueue(r *request) (outcome, error) {
	paused, err := pauseWanted(r)
	if err != nil {
		return outcome{}, err
	}
	route, summary := "resources/queues/%s/resume", "Resumed "
	if paused {
		route, summary = "resources/queues/%s/pause", "Paused "
	}
	result, err := call[wire.QueuePause](r, http.MethodPost, apiPath(route, r.queue()), nil)
	summary += r.kind() + " " + ui.DisplayName(r.queue()) + "."
	if n := len(result.PausedGroups); n > 0 && !paused {
		summary += " Still paused separately: " + ui.Plural(n, "group") + "."
	}
	return outcome{summary: summary}, err
}

func groupControls(r *request, g wire.GroupStats) (ui.Node, error) {
	c, scope := orZero(g.Controls), r.scope("queue", "group")
	paused := ui.Text("No")
	if c.Paused || c.QueuePaused {
		paused = ui.Inline(ui.If(c.Paused, ui.Badge(ui.Warning, "Group")),
			ui.If(c.QueuePaused, ui.Link(link("queue", "queue", g.Queue), ui.Badge(ui.Warning, "Whole queue"))))
	}
	return ui.Join(holdAdvice(r, c, r.isTaskGroup()),
		ui.Facts(ui.Labeled("Paused", paused), ui.Labeled("Paused since", ui.Optional(c.PausedAt, ui.Time)),
			ui.Labeled("Concurrency", concurrencyText(c.MaxConcurrency, "lease")), ui.Labeled("Rate", rateText(c.RateLimit, "message")),
			ui.Labeled("Concurrency per partition", concurrencyText(c.PartitionConcurrency, "lease")), ui.Labeled("Rate per partition", rateText(c.PartitionRate, "message"))),
		ui.Footer("These apply to all consumers of the group together.", limitedButton(c, scope, "Partitions at a limit"),
			r.button(ui.Neutral, "Set limits", "limit-group", scope), pauseButton(r, "group", scope, c.Paused)),
	), nil
}

// limitedButton links to the partitions that wait for a limit, if the group has one for each partition.
func limitedButton(c wire.GroupControls, scope url.Values, label string) ui.Node {
	return ui.If(c.PartitionConcurrency != nil || c.PartitionRate != nil, ui.LinkButton(withQuery("limited", scope), label))
}

func concurrencyText(limit *int32, noun string) ui.Node {
	if limit == nil {
		return ui.Text("No limit")
	}
	return ui.Text(ui.Plural(*limit, noun) + " at once")
}

func rateText(limit *wire.RateLimit, noun string) ui.Node {
	if limit == nil {
		return ui.Text("No limit")
	}
	return ui.Text(ui.Plural(limit.Messages, noun) + " per " + inSeconds.format(int64(limit.PerSeconds)))
}

func controlsPath(group, queue string) string {
	return apiPath("consumer-groups/%s/queues/%s/controls", group, queue)
}

func controlsRoute(r *request) string { return controlsPath(r.group(), r.queue()) }

func groupTitle(r *request) string {
	if r.isTaskGroup() {
		return "task " + ui.DisplayName(r.queue())
	}
	return groupName(r.group()) + " on " + ui.DisplayName(r.queue())
}

// pauseGroupDialog offers the limits on resuming, so that a backlog need not be delivered at full speed.
func pauseGroupDialog(r *request) (ui.Dialog, error) {
	paused, err := pauseWanted(r)
	if names := []string{r.group(), r.queue()}; paused || err != nil {
		return ui.Dialog{Title: "Pause " + groupTitle(r), Submit: "Pause", Danger: true, Command: command("group pause", names),
			Body: ui.Paragraph(pauseEffect + " Other groups are not affected.")}, err
	}
	c, err := get[wire.GroupControls](r, controlsRoute(r), nil)
	return ui.Dialog{Title: "Resume " + groupTitle(r), Submit: "Resume", Body: ui.Join(
		ui.If(c.QueuePaused, ui.Notice(ui.Warning, "The whole queue is paused too, so the group receives nothing until that is resumed.")),
		limitFields(r, c))}, err
}

func pauseGroup(r *request) (outcome, error) {
	paused, err := pauseWanted(r)
	switch {
	case err != nil:
		return outcome{}, err
	case paused:
		return outcome{summary: "Paused " + groupTitle(r) + "."}, putControls(r, map[string]any{"paused": true})
	}
	return outcome{summary: "Resumed " + groupTitle(r) + "."}, putLimits(r, map[string]any{"paused": false})
}

func limitGroupDialog(r *request) (ui.Dialog, error) {
	c, err := get[wire.GroupControls](r, controlsRoute(r), nil)
	return ui.Dialog{Title: "Limit " + groupTitle(r), Submit: "Apply", Body: limitFields(r, c)}, err
}

func limitGroup(r *request) (outcome, error) {
	return outcome{summary: "Set the limits of " + groupTitle(r) + "."}, putLimits(r, map[string]any{})
}

// limitForm has the fields for the limits of a group, or of each of its partitions.
type limitForm struct {
	concurrencyControl, rateControl string
	concurrency, messages, period   ui.Field
}

func limitForms(r *request) (group, partition limitForm) {
	group = limitForm{"maxConcurrency", "rateLimit",
		ui.Field{Name: "concurrency", Label: "Concurrency", Hint: "Leases that the group may hold at once."},
		ui.Field{Name: "messages", Label: "Messages per period", Hint: "Repeated deliveries count too."},
		ui.Field{Name: "period", Label: "Period", Hint: "Such as 1s, 15m or 1h."}}
	partition = limitForm{"partitionConcurrency", "partitionRate",
		ui.Field{Name: "partitionConcurrency", Label: "Leases per partition", Hint: "An ordered queue never has more than one."},
		ui.Field{Name: "partitionMessages", Label: "Deliveries per partition"},
		ui.Field{Name: "partitionPeriod", Label: "Time for these deliveries"}}
	if r.isTaskGroup() {
		group.concurrency.Hint, group.messages.Label, group.messages.Hint = "Jobs that may run at once.", "Jobs per period", "Retries count too."
		partition.concurrency.Label, partition.concurrency.Hint = "Concurrency per key", "An ordered task never runs more than one job of a key."
		partition.messages.Label, partition.period.Label = "Jobs per key", "Time for these jobs"
	}
	return group, partition
}

func (f limitForm) show(concurrency *int32, rate *wire.RateLimit) ui.Node {
	f.concurrency.Placeholder, f.messages.Placeholder, f.period.Value = "No limit", "No limit", "1s"
	if concurrency != nil {
		f.concurrency.Value = fmt.Sprint(*concurrency)
	}
	if rate != nil {
		f.messages.Value, f.period.Value = fmt.Sprint(rate.Messages), inSeconds.format(int64(rate.PerSeconds))
	}
	return ui.Join(f.concurrency, f.messages, f.period)
}

// read adds the limits in the form to a change. An empty field removes its limit.
func (f limitForm) read(form url.Values, change map[string]any) (err error) {
	change[f.concurrencyControl], change[f.rateControl] = nil, nil
	if text := form.Get(f.concurrency.Name); strings.TrimSpace(text) != "" {
		if change[f.concurrencyControl], err = parseLimit(nil, f.concurrency.Label, text); err != nil {
			return err
		}
	}
	if text := form.Get(f.messages.Name); strings.TrimSpace(text) != "" {
		var rate wire.RateLimit
		if rate.Messages, err = parseLimit(nil, f.messages.Label, text); err != nil {
			return err
		}
		rate.PerSeconds, err = parseLimit(inSeconds, f.period.Label, form.Get(f.period.Name))
		change[f.rateControl] = rate
	}
	return err
}

func limitFields(r *request, c wire.GroupControls) ui.Node {
	group, partition := limitForms(r)
	return ui.Join(group.show(c.MaxConcurrency, c.RateLimit), partition.show(c.PartitionConcurrency, c.PartitionRate))
}

// putLimits applies a change together with the limits in the form.
func putLimits(r *request, change map[string]any) error {
	group, partition := limitForms(r)
	if err := cmp.Or(group.read(r.PostForm, change), partition.read(r.PostForm, change)); err != nil {
		return err
	}
	return putControls(r, change)
}

func parseLimit(in units, field, text string) (int32, error) {
	n, err := in.parse(field, text)
	switch {
	case err != nil:
		return 0, err
	case n < 1:
		return 0, wire.BadField(field, "must be at least 1")
	case n > math.MaxInt32:
		return 0, wire.BadField(field, "is too large")
	}
	return int32(n), nil
}

func putControls(r *request, change map[string]any) error {
	body, err := json.Marshal(change)
	if err == nil {
		_, err = call[wire.GroupControls](r, http.MethodPut, controlsRoute(r), body)
	}
	return err
}

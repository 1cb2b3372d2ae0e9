package console

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// An options form sends each option as set.NAME, and the value that it first showed as was.NAME.
// Only the differences are applied, so concurrent changes to other options are kept.
const setPrefix, wasPrefix = "set.", "was."

func optionsPage(r *request) (ui.Heading, []panel) {
	return queueHeading(r), []panel{{id: "options", load: loadOptions}}
}

func queueOptions(r *request) ([]wire.QueueOption, error) {
	list, err := get[wire.QueueOptionList](r, apiPath("resources/queues/%s/options", r.queue()), nil)
	return list.Options, err
}

func loadOptions(r *request) (ui.Node, error) {
	options, err := queueOptions(r)
	var sections []ui.Node
	for _, group := range groupOptions(options) {
		sections = append(sections, ui.Subheading(group.title), optionsTable(r, group.title, group.options))
	}
	return optionsForm(r, ui.Join(sections...)), err
}

func reviewButton(r *request) ui.Button {
	return r.button(ui.Accent, "Preview changes", "configure", r.scope("queue"))
}

func optionsForm(r *request, tables ui.Node) ui.Node {
	return ui.Editor(reviewButton(r), "Durations and sizes take a unit, such as 90s, 7d or 10GiB. An empty field restores the default.", tables)
}

func optionsTable(r *request, label string, options []wire.QueueOption) ui.Node {
	review := reviewButton(r)
	table := ui.NewTable(label, ui.Col("Option"), ui.Col("Value"), ui.Col("Default"), ui.Col("Meaning"))
	for _, o := range options {
		value, fallback := formatOption(o, o.Value), formatOption(o, o.Default)
		field := ui.Field{Name: setPrefix + o.Name, Label: o.Name, HideLabel: true, Value: value, Choices: optionChoices(o), Disabled: review.Denied != ""}
		table.Add(o.Name,
			ui.Inline(ui.Code(o.Name), ui.If(value != fallback, ui.Badge(ui.Accent, "Set"))),
			ui.Join(field, ui.Hidden(wasPrefix+o.Name, value)), ui.Muted(cmp.Or(fallback, "empty")), ui.Prose(withoutUnit.Replace(o.Description)))
	}
	return table
}

// withoutUnit removes the unit of the API from a description, because the form shows values with their own.
var withoutUnit = strings.NewReplacer(" In seconds.", "", " In milliseconds.", "", " In bytes.", "")

func optionChoices(o wire.QueueOption) (choices []ui.Choice) {
	var values []string
	switch {
	case o.Type == "boolean":
		values = []string{"true", "false"}
	case o.Name == "cleanupPolicy":
		values = []string{"delete", "compact", "compact,delete"}
	}
	for _, value := range values {
		choices = append(choices, ui.Choice{Value: value, Label: value})
	}
	return choices
}

func optionUnits(name string) units {
	switch {
	case strings.HasSuffix(name, "Seconds"), slices.Contains([]string{"leaseTime", "ttl", "delayedProcessing", "windowBuffer"}, name):
		return inSeconds
	case strings.HasSuffix(name, "Ms"), name == "retryDelay", name == "minPopWaitTime":
		return inMilliseconds
	case strings.HasSuffix(name, "Bytes"):
		return inBytes
	}
	return nil
}

// formatOption returns a value as the form shows it.
func formatOption(o wire.QueueOption, value json.RawMessage) string {
	if n, err := strconv.ParseInt(string(value), 10, 64); err == nil {
		return optionUnits(o.Name).format(n)
	}
	return unquote(value)
}

// unquote returns the content of a JSON string, and any other value as it is.
func unquote(value json.RawMessage) (text string) {
	if json.Unmarshal(value, &text) != nil {
		return string(value)
	}
	return text
}

func parseOption(o wire.QueueOption, text string) (json.RawMessage, error) {
	switch {
	case text == "":
		return o.Default, nil
	case o.Type == "string":
		return json.Marshal(text)
	case o.Type == "number":
		n, err := optionUnits(o.Name).parse(o.Name, text)
		return strconv.AppendInt(nil, n, 10), err
	case text == "true" || text == "false":
		return json.RawMessage(text), nil
	}
	return nil, wire.BadField(o.Name, "must be true or false")
}

// optionChange is an option with its new value.
type optionChange struct {
	option wire.QueueOption
	value  json.RawMessage
}

func readChanges(r *request) (changes []optionChange, err error) {
	options, err := queueOptions(r)
	if err != nil {
		return nil, err
	}
	for _, o := range options {
		if set := r.query[setPrefix+o.Name]; set != nil && !slices.Equal(set, r.query[wasPrefix+o.Name]) {
			value, err := parseOption(o, set[0])
			if err != nil {
				return nil, err
			}
			changes = append(changes, optionChange{o, value})
		}
	}
	if len(changes) == 0 {
		return nil, wire.BadRequest("No option was changed.")
	}
	return changes, nil
}

func sendChanges(r *request, dryRun bool) (changes []optionChange, result wire.ConfigureResponse, err error) {
	if changes, err = readChanges(r); err != nil {
		return nil, result, err
	}
	values := map[string]json.RawMessage{}
	for _, change := range changes {
		values[change.option.Name] = change.value
	}
	result, err = post[wire.ConfigureResponse](r, "configure", map[string]any{"queue": r.queue(), "options": values, "dryRun": dryRun})
	return changes, result, err
}

func configureDialog(r *request) (ui.Dialog, error) {
	changes, result, err := sendChanges(r, true)
	if err != nil {
		return ui.Dialog{}, err
	}
	table, scope := ui.NewTable("Changes", ui.Col("Option"), ui.Col("Now"), ui.Col("New")), r.scope("queue")
	var flags []string
	for _, change := range changes {
		o := change.option
		table.Add(o.Name, ui.Code(o.Name), ui.Name(formatOption(o, o.Value)), ui.Name(formatOption(o, change.value)))
		scope.Set(setPrefix+o.Name, unquote(change.value))
		flags = append(flags, "--set", o.Name+"="+unquote(change.value))
	}
	body, preview := []ui.Node{table}, orZero(result.Retention)
	if slices.ContainsFunc(changes, func(c optionChange) bool { return slices.Contains(retentionOptions, c.option.Name) }) {
		compaction := orZero(preview.Compaction)
		r.onlyIfShown("unread", preview.Totals.Unread+compaction.Unread, "unread messages came under the new rules")
		r.onlyIfShown("messages", preview.Totals.Messages+compaction.Messages, "messages came under the new rules")
		r.onlyIfShown("deadLetters", orZero(preview.DeadLetters).Messages, "dead letters came under the new rules")
	}
	for _, warning := range result.Warnings {
		body = append(body, ui.Notice(ui.Warning, warning))
	}
	return ui.Dialog{
		Title: "Change the options of " + ui.DisplayName(r.queue()), Submit: "Apply", Danger: mayDelete(preview),
		Body: ui.Join(append(body, retentionPreview("Deletions after the change", preview))...), URL: withQuery(r.name, scope),
		Command: command("queue configure", []string{r.queue()}, append(flags, "--yes")...),
	}, nil
}

func configure(r *request) (outcome, error) {
	changes, _, err := sendChanges(r, false)
	return outcome{summary: "Changed " + ui.Plural(len(changes), "option") + " of " + ui.DisplayName(r.queue()) + "."}, err
}

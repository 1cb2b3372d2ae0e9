package console

import (
	"encoding/json"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// filterField is a parameter that the console and the API share, with its label and the flag of the command line.
type filterField struct{ name, label, placeholder, flag string }

// filterFields are the filters of a list and of the bulk actions on it.
type filterFields []filterField

func (fields filterFields) names() (names []string) {
	for _, f := range fields {
		names = append(names, f.name)
	}
	return names
}

// withLabel returns a copy in which one field has another label.
func (fields filterFields) withLabel(name, label string) filterFields {
	fields = slices.Clone(fields)
	fields[slices.Index(fields.names(), name)].label = label
	return fields
}

// describe returns the filters of a query for a dialog, and for the command that it shows.
func (fields filterFields) describe(query url.Values) (facts []ui.Fact, flags []string) {
	for _, f := range fields {
		if value := query.Get(f.name); value != "" {
			shown := ui.Name(value)
			switch f.name {
			case "from", "to":
				shown = timeText(value)
			case "kind":
				shown = ui.Text("Only the jobs of tasks, and no events of consumer groups")
			case "state":
				shown = ui.Text(jobStateLabel(value))
			}
			facts, flags = append(facts, ui.Labeled(f.label, shown)), append(flags, f.flag, value)
		}
	}
	return facts, flags
}

// fieldStart matches the path that begins each field of a filter such as "kind=newsletter, user.id: 7".
var fieldStart = regexp.MustCompile(`(?:^|,)\s*([\pL\pN_-]+(?:\.[\pL\pN_-]+)*)\s*[=:]\s*`)

// resolveMatch rewrites the parameter "match" as JSON. The user may leave out its braces, or give fields as the command line takes them.
func resolveMatch(query url.Values) {
	match := strings.TrimSpace(query.Get("match"))
	if match == "" || json.Valid([]byte(match)) {
		return
	}
	query.Set("match", "{"+match+"}")
	starts := fieldStart.FindAllStringSubmatchIndex(match, -1)
	if len(starts) == 0 || starts[0][0] > 0 {
		return
	}
	members := map[string]any{}
	for i, start := range starts {
		value := match[start[1]:]
		if i+1 < len(starts) {
			value = strings.TrimSpace(match[start[1]:starts[i+1][0]])
		}
		encoded := json.RawMessage(value)
		if !json.Valid(encoded) {
			if value == "" || strings.ContainsAny(value[:1], `"{[=`) { // it is unfinished or mistyped, so the API refuses the filter
				return
			}
			encoded, _ = json.Marshal(value) // strings always encode
		}
		if !wire.SetMember(members, strings.Split(match[start[2]:start[3]], "."), encoded) {
			return
		}
	}
	encoded, _ := json.Marshal(members) // its values are valid
	query.Set("match", string(encoded))
}

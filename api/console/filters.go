package console

import (
	"encoding/json"
	"net/url"

	"regent.local/regent/api/console/internal/ui"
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

// resolveMatch lets the user leave out the braces around the parameter "match".
func resolveMatch(query url.Values) {
	if match := query.Get("match"); query.Has("match") && !json.Valid([]byte(match)) {
		query.Set("match", "{"+match+"}")
	}
}

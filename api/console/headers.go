package console

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	jsonv2 "github.com/go-json-experiment/json"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// headerTable lists the headers of a message. It renders nothing if there are none.
func headerTable(headers wire.Headers) ui.Node {
	table := ui.NewTable("Headers", ui.Col("Header"), ui.Col("Value"))
	for _, name := range slices.Sorted(maps.Keys(headers)) {
		table.Add(name, ui.Excerpt(ui.DisplayName(name)), ui.Excerpt(ui.DisplayName(headers[name])))
	}
	return ui.If(len(headers) > 0, table)
}

// headersField proposes the headers of a message that is being copied. It leaves out those that Regent added, because
// the copy comes from no redrive or schedule.
func headersField(copied wire.Headers) ui.Node {
	field := ui.Field{Name: "headers", Label: "Headers", Hint: `Optional. A JSON object of strings, such as {"source": "support"}. Headers are never encrypted.`}
	copied = maps.Clone(copied)
	maps.DeleteFunc(copied, func(name, _ string) bool { return strings.HasPrefix(name, "regent-") })
	if len(copied) > 0 {
		var text bytes.Buffer
		encoder := json.NewEncoder(&text)
		encoder.SetEscapeHTML(false)
		_ = encoder.Encode(copied) // strings always encode
		field.Value = strings.TrimSpace(text.String())
	}
	return field
}

// readHeadersField rejects a repeated name and a null value, which a plain map would hide. It leaves the limits to the API.
func readHeadersField(r *request) (wire.Headers, error) {
	var values map[string]*string
	if err := jsonv2.Unmarshal([]byte(cmp.Or(strings.TrimSpace(r.PostForm.Get("headers")), "{}")), &values); err != nil {
		return nil, wire.BadField("Headers", `must be a JSON object of strings without repeated names, such as {"source": "support"}`)
	}
	headers := wire.Headers{}
	for name, value := range values {
		if value == nil {
			return nil, wire.BadField("Headers", "must have a string as the value of "+ui.DisplayName(name))
		}
		headers[name] = *value
	}
	return headers, nil
}

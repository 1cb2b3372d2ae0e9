package console

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// headerTable lists the headers of a message. It renders nothing if there are none.
func headerTable(headers wire.Headers) ui.Node {
	table := ui.NewTable("Headers", ui.Col("Header"), ui.Col("Value"))
	for _, name := range slices.Sorted(maps.Keys(headers)) {
		table.Add(name, ui.Prose(name), ui.Prose(headers[name]))
	}
	return ui.If(len(headers) > 0, table)
}

// headersField proposes the headers of a message that is being copied, except those that describe its redrive.
func headersField(copied wire.Headers) ui.Node {
	field := ui.Field{Name: "headers", Label: "Headers", Hint: `Optional. A JSON object of strings, such as {"source": "support"}. Headers are never encrypted.`}
	copied = maps.Clone(copied)
	delete(copied, "regent-only-group")
	delete(copied, "regent-original-transaction-id")
	if len(copied) > 0 {
		text, _ := json.Marshal(copied) // strings always encode
		field.Value = string(text)
	}
	return field
}

// readHeadersField checks the syntax and leaves the rest to the API. An empty field yields null.
func readHeadersField(r *request) (headers json.RawMessage, err error) {
	if err := json.Unmarshal([]byte(cmp.Or(strings.TrimSpace(r.PostForm.Get("headers")), "null")), &headers); err != nil {
		return nil, wire.BadField("Headers", "is not valid JSON: "+err.Error())
	}
	return headers, nil
}

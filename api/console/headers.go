package console

import (
	"bytes"
	"cmp"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"fmt"
	"maps"
	"slices"
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// keyFact shows the key of a record.
func keyFact(label string, record wire.Record) ui.Fact {
	if record.Key == nil {
		return ui.Labeled(label, ui.Muted(ui.Unknown))
	}
	return ui.Labeled(label, ui.Code(wire.Clip(bytesText(record.Key), headerBytes)))
}

// headerBytes limits the text of a key or header. Only a Kafka record has longer ones.
const headerBytes = 64 << 10

// recordDetails shows facts about a message, then the timestamp of a Kafka record, and the headers.
func recordDetails(record wire.Record, facts ...ui.Fact) ui.Node {
	if record.Time != nil {
		facts = append(facts, ui.Labeled("Record time", ui.Time(*record.Time)))
	}
	return ui.Join(ui.Facts(facts...), headerTable(record.Headers))
}

// headerTable lists the headers of a message. It renders nothing if there are none.
func headerTable(headers []wire.RecordHeader) ui.Node {
	const maxRows = 200
	table := ui.NewTable("Headers", ui.Col("Header"), ui.Col("Value"))
	for i, h := range headers[:min(len(headers), maxRows)] {
		table.Add(fmt.Sprint(i), ui.Excerpt(wire.Clip(bytesText(h.Name), headerBytes)), ui.Excerpt(wire.Clip(bytesText(h.Value), headerBytes)))
	}
	return ui.Join(ui.If(len(headers) > 0, table), ui.If(len(headers) > maxRows, ui.Footer(ui.Plural(len(headers)-maxRows, "more header")+" not shown.")))
}

// recordParts are the reserved headers without which a copy would have another value, key or headers, or
// would call its task differently.
var recordParts = []string{"regent-encoding", "regent-kafka-key", "regent-kafka-headers",
	"regent-arguments", "regent-first-argument", "regent-infer-arguments", "regent-positional"}

// headersField proposes the headers of a message that is being copied. It leaves out the others that Regent added,
// because the copy comes from no redrive or schedule.
func headersField(copied wire.Headers) ui.Node {
	field := ui.Field{Name: "headers", Label: "Headers", Hint: `Optional. A JSON object of strings, such as {"source": "support"}. Headers are never encrypted.`}
	copied = maps.Clone(copied)
	maps.DeleteFunc(copied, func(name, _ string) bool {
		return strings.HasPrefix(name, "regent-") && !slices.Contains(recordParts, name)
	})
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

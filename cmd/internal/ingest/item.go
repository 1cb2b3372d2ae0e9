package ingest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/theory/jsonpath"
	"github.com/theory/jsonpath/spec"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/records"
	"regent.local/regent/cmd/internal/term"
)

const (
	maxNameChars  = 255
	maxIDBytes    = 64<<10 - 1
	maxKeyBytes   = 1 << 10
	manyBrackets  = 9000 // fewer cannot exceed the server's nesting limit
	maxNamesShown = 12   // of a record's fields, in an error
	// DefaultPartName is the partition of messages that name none.
	DefaultPartName = "Default"
)

// itemMaker turns records into messages.
type itemMaker struct {
	queue, partition       string
	partitionKey, idKey    *jsonpath.Path
	key                    *jsonpath.Path // nil: no message has one
	headersKey, payloadKey *jsonpath.Path
	headers                wire.Headers // of every message
	foundHeaders           bool         // a record had a value at headersKey
	idPrefix               string       // of the ids of lines when idKey is nil
	format                 string       // of the input; empty for NDJSON
	needsKey               bool         // a record without a key is invalid, so that --skip-bad skips it
	foundKey               bool         // a record has the field at key
	withoutKey             int64        // records without a value there
	hasPartition           bool         // partition was given, so it replaces that of an exported record
	export                 exportReader
}

// parsePath reads a JSONPath; a.b is short for $.a.b. Empty means none.
func parsePath(flag, path string) (*jsonpath.Path, error) {
	switch {
	case path == "":
		return nil, nil
	case strings.HasPrefix(path, "["):
		path = "$" + path
	case !strings.HasPrefix(path, "$"):
		if _, err := jsonpath.Parse("$." + path); err != nil && !strings.ContainsAny(path, ".[") {
			path = "$[" + string(client.JSONText(path)) + "]" // a name such as "Customer ID"
		} else {
			path = "$." + path
		}
	}
	p, err := jsonpath.Parse(path)
	if err != nil {
		return nil, fmt.Errorf("--%s: %w", flag, err)
	}
	return p, nil
}

// item returns the message of a record, or errOmitted or a *records.Error.
func (m *itemMaker) item(l records.Record) (client.PushItem, error) {
	if !utf8.Valid(l.Data) || bytes.IndexByte(l.Data, 0) >= 0 {
		return client.PushItem{}, &records.Error{Line: l.Line, Reason: records.NotUTF8}
	}
	it := client.PushItem{Queue: m.queue, Partition: m.partition, TransactionID: m.lineID(l), Payload: l.Data, Headers: m.headers}
	exported, err := m.export.read(l)
	if err != nil {
		return client.PushItem{}, err
	}
	if exported != nil && m.payloadKey == nil { // with --payload-key, it is a record like any other
		if err := m.restore(*exported, &it); err != nil {
			return client.PushItem{}, &records.Error{Line: l.Line, Reason: err.Error()}
		}
	}
	if cmp.Or(m.partitionKey, m.idKey, m.key, m.headersKey, m.payloadKey) == nil {
		if !json.Valid(l.Data) {
			return client.PushItem{}, &records.Error{Line: l.Line, Reason: whyInvalid(l.Data)}
		}
	} else if err := m.keys(l, &it); err != nil {
		return client.PushItem{}, err
	}
	it.Partition = partitionFor(it.Partition, it.Headers)
	if why := whyRejected(l.Data, it); why != "" {
		return client.PushItem{}, &records.Error{Line: l.Line, Reason: why}
	}
	return it, nil
}

// whyRejected detects JSON that encoding/json accepts but the server rejects, which would fail the
// whole batch without a line number.
func whyRejected(record []byte, it client.PushItem) string {
	valid := func(text []byte) bool { return jsontext.Value(text).IsValid(jsontext.AllowDuplicateNames(true)) }
	if bytes.Contains(record, []byte(`\u`)) && !valid(record) {
		return `not JSON: half of a surrogate pair, as in "\ud83d"`
	}
	if bytes.Count(it.Payload, []byte("["))+bytes.Count(it.Payload, []byte("{")) > manyBrackets && !valid(client.PushBody([]client.PushItem{it})) {
		return "nested too deep"
	}
	return ""
}

// lineID returns a generated transactionId. Ascending IDs let the server skip the duplicate
// lookup.
func (m *itemMaker) lineID(l records.Record) string { return fmt.Sprintf("%s:%012d", m.idPrefix, l.No) }

// keys extracts the parts of the message that have a path.
func (m *itemMaker) keys(l records.Record, it *client.PushItem) (err error) {
	doc, err := decodeLine(l.Data)
	if err != nil {
		return &records.Error{Line: l.Line, Reason: whyInvalid(l.Data)}
	}
	if m.partitionKey != nil {
		it.Partition, err = scalarAt(m.partitionKey, doc)
		if err == nil {
			err = checkPartition(it.Partition)
		}
	}
	if err == nil && m.idKey != nil {
		it.TransactionID, err = scalarAt(m.idKey, doc)
		if err == nil {
			err = checkID(it.TransactionID)
		}
	}
	if err == nil && m.key != nil {
		it.Key, err = m.keyOf(doc)
	}
	if err == nil && m.headersKey != nil {
		it.Headers, err = m.headersOf(doc)
	}
	if err == nil && m.payloadKey != nil {
		it.Payload, err = textAt(m.payloadKey, doc, l.Data)
	}
	if _, isArray := doc.([]any); err != nil && isArray && m.format != records.Array {
		err = fmt.Errorf("%w; the record is an array, and --format array reads its elements", err)
	}
	if err != nil {
		return &records.Error{Line: l.Line, Reason: err.Error()}
	}
	return nil
}

// checkPartition rejects what the server would reject for the whole call.
func checkPartition(name string) error {
	switch {
	case utf8.RuneCountInString(name) > maxNameChars:
		return fmt.Errorf("partition name is longer than %d characters", maxNameChars)
	case strings.ContainsFunc(name, term.IsControl):
		return fmt.Errorf("partition name %q contains a control character", name)
	}
	return nil
}

// checkID rejects what the server would reject for the whole call.
func checkID(id string) error {
	switch {
	case id == "", len(id) > maxIDBytes:
		return fmt.Errorf("the transactionId is empty or longer than %d bytes", maxIDBytes)
	case strings.ContainsFunc(id, term.IsControl):
		return errors.New("the transactionId contains a control character")
	}
	return nil
}

// checkKey rejects what the server would reject for the whole call, and the empty
// key, which would be none.
func checkKey(key string) error {
	switch {
	case key == "", len(key) > maxKeyBytes:
		return fmt.Errorf("the key is empty or longer than %d bytes", maxKeyBytes)
	case strings.ContainsFunc(key, term.IsControl):
		return errors.New("the key contains a control character")
	}
	return nil
}

func decodeLine(data []byte) (doc any, err error) {
	dec := json.NewDecoder(bytes.NewReader(data))
	dec.UseNumber()
	if err := dec.Decode(&doc); err != nil {
		return nil, err
	}
	if _, err := dec.Token(); !errors.Is(err, io.EOF) {
		return nil, errors.New("text after the value")
	}
	return doc, nil
}

// whyInvalid describes the JSON syntax error in data.
func whyInvalid(data []byte) string {
	if advice := records.CurlyQuote(data); advice != "" {
		return "not JSON: " + advice
	}
	var v json.RawMessage
	if err := json.Unmarshal(data, &v); err != nil {
		if bytes.Contains(data, []byte("\r")) && strings.Contains(err.Error(), "after top-level") {
			return "lines end with CR alone; save the file with LF or CRLF"
		}
		if data[0] != '{' && data[0] != '[' || len(data) == 1 || strings.Contains(err.Error(), "after top-level") {
			return "not JSON: " + err.Error() + " (--format selects another input format)"
		}
		return "not JSON: " + err.Error()
	}
	return "not JSON"
}

// scalarAt returns the one string, number or boolean at a path as text.
func scalarAt(path *jsonpath.Path, doc any) (string, error) {
	found := path.Select(doc)
	if err := checkOneValue(len(found), path, doc); err != nil {
		return "", err
	}
	switch v := found[0].(type) {
	case string:
		return v, nil
	case json.Number:
		return v.String(), nil
	case bool:
		return fmt.Sprint(v), nil
	}
	return "", fmt.Errorf("the value at %s is not a string, a number or a boolean", path)
}

// textAt returns the one value at a path as it is written in record, of which doc is the decoded form.
func textAt(path *jsonpath.Path, doc any, record []byte) ([]byte, error) {
	found := path.SelectLocated(doc)
	if err := checkOneValue(len(found), path, doc); err != nil {
		return nil, err
	}
	for _, step := range found[0].Path {
		var members map[string]json.RawMessage
		var elements []json.RawMessage
		switch step := step.(type) {
		case spec.Name:
			if err := json.Unmarshal(record, &members); err != nil {
				return nil, err
			}
			record = members[string(step)]
		case spec.Index:
			if err := json.Unmarshal(record, &elements); err != nil {
				return nil, err
			}
			record = elements[step]
		}
	}
	return record, nil
}

func checkOneValue(found int, path *jsonpath.Path, doc any) error {
	switch found {
	case 0:
		return fmt.Errorf("nothing at %s%s", path, fieldNames(doc))
	case 1:
		return nil
	}
	return fmt.Errorf("%d values at %s, want one", found, path)
}

// fieldNames shows the first fields of an object, which reveals a misspelled name or a wrong header row.
func fieldNames(doc any) string {
	object, _ := doc.(map[string]any)
	var names []string
	for i, name := range slices.Sorted(maps.Keys(object)) {
		if i == maxNamesShown {
			names = append(names, "...")
			break
		}
		names = append(names, fmt.Sprintf("%.40q", name))
	}
	if names == nil {
		return ""
	}
	return "; the record has the fields " + strings.Join(names, ", ")
}

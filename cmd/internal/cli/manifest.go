package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

// manifestQueue is one queue of a manifest and its line number.
type manifestQueue struct {
	line      int
	req       client.ConfigureRequest
	schedules map[string]manifestSchedule // nil: the manifest leaves them as they are
}

// manifestReader collects a manifest's queues and errors.
type manifestReader struct {
	name   string // of the file, for errors
	isJSON bool
	queues []manifestQueue
	seen   map[string]int // line by queue
	errs   []error
}

// readManifest reads YAML documents, or JSON: each is a queue or a list of queues.
func readManifest(name string, text []byte) ([]manifestQueue, error) {
	documents, isJSON, err := parseManifest(name, text)
	if err != nil {
		return nil, err
	}
	r := &manifestReader{name: name, isJSON: isJSON, seen: map[string]int{}}
	for _, document := range documents {
		r.document(document)
	}
	if len(r.errs) == 0 && len(r.queues) == 0 {
		return nil, fmt.Errorf("%s names no queue", name)
	}
	if len(r.errs) > 0 {
		for _, document := range documents {
			r.explainCommas(document)
		}
	}
	return r.queues, errors.Join(r.errs...)
}

// addError records an error at a line.
func (r *manifestReader) addError(line int, format string, args ...any) {
	r.errs = append(r.errs, fmt.Errorf("%s:%d: %w", r.name, line, fmt.Errorf(format, args...)))
}

func (r *manifestReader) document(n *yaml.Node) {
	switch {
	case n.Kind == yaml.SequenceNode:
		for _, item := range n.Content {
			r.queue(item)
		}
	case n.Tag != "!!null":
		r.queue(n)
	}
}

// queue reads one configure request. Its mode must be replace.
func (r *manifestReader) queue(n *yaml.Node) {
	fields, ok := r.fields(n, "a queue")
	if !ok {
		return
	}
	q := manifestQueue{line: n.Line, req: client.ConfigureRequest{Mode: "replace", Options: map[string]json.RawMessage{}}}
	if options, ok := fields["options"]; ok {
		r.options(&options, q.req.Options)
	}
	named := false
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		value := fields[name]
		switch name {
		case "queue":
			named = r.text(&value, name, &q.req.Queue) && r.queueName(&value, name, q.req.Queue)
		case "mode":
			var mode string
			if r.text(&value, name, &mode) && !strings.EqualFold(mode, "replace") {
				r.addError(value.Line, "mode: a manifest is the whole configuration of its queues: want replace, not %q", mode)
			}
		case "namespace", "task":
			r.option(name, name, &value, q.req.Options)
		case "schedules":
			q.schedules = r.schedules(&value)
		case "options":
		default:
			r.addError(value.Line, "%s: unknown field; expected one of queue, namespace, task, options, schedules and mode", name)
		}
	}
	if _, ok := fields["queue"]; !ok {
		r.addError(n.Line, "queue: the name is missing")
	}
	if first, twice := r.seen[q.req.Queue]; named && twice {
		r.addError(n.Line, "queue: %q is already defined at line %d", q.req.Queue, first)
	} else if named {
		r.seen[q.req.Queue] = n.Line
	}
	r.queues = append(r.queues, q)
}

// fields decodes a mapping, resolving aliases and merge keys and rejecting duplicate keys.
func (r *manifestReader) fields(n *yaml.Node, what string) (map[string]yaml.Node, bool) {
	var fields map[string]yaml.Node
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	if n.Kind != yaml.MappingNode {
		r.addError(n.Line, "want the fields of %s, not %s", what, kindOf(n))
		return nil, false
	}
	if err := n.Decode(&fields); err != nil {
		var twice *yaml.TypeError // each message starts with the line number
		if !errors.As(err, &twice) {
			r.addError(n.Line, "%w", err)
			return nil, false
		}
		for _, text := range twice.Errors {
			line := n.Line
			if number, rest, found := strings.Cut(strings.TrimPrefix(text, "line "), ": "); found {
				if at, err := strconv.Atoi(number); err == nil {
					line, text = at, rest
				}
			}
			r.addError(line, "%s", text)
		}
		return nil, false
	}
	return fields, true
}

func (r *manifestReader) text(n *yaml.Node, field string, into *string) bool {
	if n.ShortTag() != "!!str" || n.Decode(into) != nil {
		r.addError(n.Line, "%s: want text, not %s", field, kindOf(n))
		return false
	}
	return true
}

// queueName validates a name locally, because PostgreSQL cannot receive a NUL.
func (r *manifestReader) queueName(n *yaml.Node, field, name string) bool {
	switch {
	case name == "":
		r.addError(n.Line, "%s: the name is missing", field)
	case utf8.RuneCountInString(name) > 255:
		r.addError(n.Line, "%s: longer than 255 characters", field)
	case strings.ContainsFunc(name, term.IsControl):
		r.addError(n.Line, "%s: contains a control character", field)
	default:
		return true
	}
	return false
}

func (r *manifestReader) options(n *yaml.Node, into map[string]json.RawMessage) {
	if n.Tag == "!!null" {
		return
	}
	fields, _ := r.fields(n, "options")
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		value := fields[name]
		r.option(name, "options."+name, &value, into)
	}
}

// option reads a value as --set does, from the text as written: YAML would read 030 as 24.
// Null selects the default.
func (r *manifestReader) option(name, field string, n *yaml.Node, into map[string]json.RawMessage) {
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	var text string
	o, err := findOption(name)
	switch {
	case err != nil:
	case into[o.option] != nil:
		err = fmt.Errorf("also set in options, as %s", o.option)
	case n.ShortTag() == "!!null":
		into[o.option] = json.RawMessage("null")
	case o.kind == optText && !r.text(n, field, &text):
	case n.Kind != yaml.ScalarNode:
		err = fmt.Errorf("want a single value, not %s", kindOf(n))
	case strings.ContainsFunc(text, term.IsControl):
		err = errors.New("contains a control character")
	case text == "null": // quoted, so it is a name
		into[o.option] = client.JSONText(text)
	default:
		into[o.option], err = o.apiValue(optionText(n, r.isJSON))
	}
	if err != nil {
		r.addError(n.Line, "%s: %w", field, err)
	}
}

// kindOf describes a node for an error message.
func kindOf(n *yaml.Node) string {
	switch n.Kind {
	case yaml.MappingNode:
		return "fields"
	case yaml.SequenceNode:
		return "a list"
	case yaml.AliasNode:
		return kindOf(n.Alias)
	}
	shown := term.OneLine(n.Value, 60)
	switch n.ShortTag() {
	case "!!str":
		return "the text " + strconv.Quote(shown)
	case "!!int", "!!float":
		return "the number " + shown
	case "!!null":
		return "nothing"
	}
	return shown
}

package cli

import (
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// These limits stop aliases that refer to themselves or multiply.
const (
	maxManifestPayload = 64 << 20
	maxManifestDepth   = 1000
)

// payloadTags are the YAML types that have a JSON form. The last three become text, as they are written.
var payloadTags = []string{"!!map", "!!seq", "!!str", "!!int", "!!float", "!!bool", "!!null", "!!timestamp", "!!binary", "!!merge"}

// appendNodeJSON appends a YAML value as compact JSON. It keeps the order of members and the digits of numbers.
func appendNodeJSON(out []byte, n *yaml.Node, depth int) (_ []byte, err error) {
	switch {
	case depth > maxManifestDepth || len(out) > maxManifestPayload:
		return nil, errors.New("too large or nested too deeply")
	case n.Kind == yaml.AliasNode:
		return appendNodeJSON(out, n.Alias, depth+1)
	case !slices.Contains(payloadTags, n.ShortTag()):
		return nil, fmt.Errorf("JSON has no values with the tag %q", n.ShortTag())
	case n.Kind == yaml.ScalarNode:
		return appendScalarJSON(out, n)
	}
	if err := checkInlineJSON(n); err != nil {
		return nil, err
	}
	brackets, separators := "[]", ",,"
	if n.Kind == yaml.MappingNode {
		brackets, separators = "{}", ",:"
	}
	out = append(out, brackets[0])
	for i, item := range n.Content {
		if i > 0 {
			out = append(out, separators[i%2])
		}
		switch isName := n.Kind == yaml.MappingNode && i%2 == 0; {
		case !isName:
			out, err = appendNodeJSON(out, item, depth+1)
		case item.Kind != yaml.ScalarNode || item.ShortTag() == "!!merge":
			err = fmt.Errorf("want text as the name of a member, not %s", kindOf(item))
		default:
			out, err = jsontext.AppendQuote(out, item.Value)
		}
		if err != nil {
			return nil, err
		}
	}
	return append(out, brackets[1]), nil
}

// checkInlineJSON refuses what YAML would misread in a list or mapping in brackets, which is often pasted from a program:
// it takes NaN for text, and {a:1} for the name "a:1" with the value null.
func checkInlineJSON(n *yaml.Node) error {
	for i, item := range n.Content {
		switch isName := n.Kind == yaml.MappingNode && i%2 == 0; {
		case n.Style&yaml.FlowStyle == 0 || !isPlain(item):
		case !isName && slices.Contains([]string{"NaN", "Infinity", "-Infinity"}, item.Value):
			return fmt.Errorf("%s is not a number in JSON; quote it to make it text", item.Value)
		case isName && strings.Contains(item.Value, ":") && isPlain(n.Content[i+1]) && n.Content[i+1].Value == "":
			return fmt.Errorf("%s is a name without a value; add a space after the colon", kindOf(item))
		}
	}
	return nil
}

func appendScalarJSON(out []byte, n *yaml.Node) ([]byte, error) {
	switch n.ShortTag() {
	case "!!null":
		return append(out, "null"...), nil
	case "!!bool", "!!int", "!!float":
		text := n.Value
		if n.ShortTag() == "!!bool" {
			text = strings.ToLower(text)
		}
		if !json.Valid([]byte(text)) {
			return nil, fmt.Errorf("%s is not written as in JSON; rewrite it, or quote it to make it text", kindOf(n))
		}
		return append(out, text...), nil
	}
	return jsontext.AppendQuote(out, n.Value)
}

package cli

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"math/big"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"regent.local/regent/cmd/internal/records"
	"regent.local/regent/cmd/internal/term"
)

// parseManifest returns the documents of a manifest, and whether it is JSON. Anything else is read as YAML.
func parseManifest(name string, data []byte) (documents []*yaml.Node, isJSON bool, err error) {
	text, err := records.Text(data)
	if err != nil {
		return nil, false, fmt.Errorf("%s: %w", name, err)
	}
	documents, jsonErr := term.JSONNodes(text)
	if jsonErr == nil {
		return documents, true, nil
	}
	for dec := yaml.NewDecoder(bytes.NewReader(text)); err == nil; {
		var doc yaml.Node
		if err = dec.Decode(&doc); err == nil {
			documents = append(documents, doc.Content[0])
		}
	}
	isYAML, extension := errors.Is(err, io.EOF), strings.ToLower(filepath.Ext(name))
	if syntax, ok := errors.AsType[*jsontext.SyntacticError](jsonErr); ok && (extension == ".json" || startsAsJSON.Match(text)) {
		// YAML would replace a line break inside a string with a space.
		misread := slices.ContainsFunc(documents, isMisreadJSON) || bytes.IndexAny(text[syntax.ByteOffset:], "\r\n") == 0
		if !isYAML || misread && extension != ".yaml" && extension != ".yml" {
			return nil, false, fmt.Errorf("%s:%d: not JSON: %w", name, 1+bytes.Count(text[:syntax.ByteOffset], []byte("\n")), syntax.Err)
		}
	}
	if !isYAML {
		return nil, false, fmt.Errorf("%s: %w%s", name, err, likelyCause(string(text)))
	}
	return documents, false, nil
}

// isMisreadJSON reports whether YAML has taken a mistake in JSON for a value: NaN, None or a comment for text, or a missing
// value for null. Trailing commas, single quotes and unquoted names have only one meaning, and are accepted.
func isMisreadJSON(n *yaml.Node) bool {
	if n.Style&yaml.FlowStyle == 0 {
		return false
	}
	for i, item := range n.Content {
		isName := n.Kind == yaml.MappingNode && i%2 == 0 && !strings.ContainsAny(item.Value, ` "`)
		if isMisreadJSON(item) || isPlain(item) && !isName && (item.Tag == "!!str" || item.Value == "") {
			return true
		}
	}
	return false
}

// isPlain reports whether a node of a YAML document is a scalar without quotation marks or a tag.
func isPlain(n *yaml.Node) bool { return n.Kind == yaml.ScalarNode && n.Style == 0 }

// explainCommas points out values between braces, such as delete,compact, whose second part has become a field.
func (r *manifestReader) explainCommas(n *yaml.Node) {
	for i, child := range n.Content {
		r.explainCommas(child)
		isLaterValue := n.Kind == yaml.MappingNode && n.Style == yaml.FlowStyle && i%2 == 1 && i > 1
		if isLaterValue && isPlain(child) && child.Value == "" && isPlain(n.Content[i-2]) && n.Content[i-2].Value != "" {
			r.addError(n.Content[i-2].Line, "put the value of %s in quotes, because a comma ends it between braces", n.Content[i-3].Value)
		}
	}
}

// likelyCause points out what YAML's errors do not explain: white space that an editor does not show, and missing quotes.
func likelyCause(text string) string {
	for i, line := range strings.Split(text, "\n") {
		switch unquoted := reservedStart.FindStringSubmatch(line); {
		case strings.HasPrefix(strings.TrimLeft(line, " "), "\t"):
			return fmt.Sprintf(" (line %d is indented with a tab)", i+1)
		case strings.Contains(line, "\u00a0"):
			return fmt.Sprintf(" (line %d contains a no-break space)", i+1)
		case unquoted != nil:
			return fmt.Sprintf(" (put the value of %s on line %d in quotes, because it starts with %c)", unquoted[1], i+1, unquoted[2][0])
		}
	}
	return ""
}

var (
	startsAsJSON = regexp.MustCompile(`^[\s\[]*\{\s*"`)
	// reservedStart matches a field, outside quotes and comments, with a value such as */5 or @daily. *name is an alias.
	reservedStart = regexp.MustCompile(`^(?:[^#"']|"[^"]*"|'[^']*')*?([\w-]+):\s+([@%\x60]|\*(?:[^\w-]|$))`)
	// The exponent is limited so that the exact value stays small.
	decimalNumber = regexp.MustCompile(`^[-+]?\d+(\.\d*)?([eE][-+]?\d{1,2})?$`)
	groupedDigits = regexp.MustCompile(`^[-+]?\d{1,3}\.\d{3}$`)
)

// optionText returns a scalar as it is written, except that a whole number such as 30.0 or 1e6, which programs write
// for a floating-point value, becomes an integer. In YAML, which people write, 1.000 could mean a thousand, so it is left
// to be rejected.
func optionText(n *yaml.Node, isJSON bool) string {
	if n.ShortTag() != "!!float" || !decimalNumber.MatchString(n.Value) || !isJSON && groupedDigits.MatchString(n.Value) {
		return n.Value
	}
	if exact, ok := new(big.Rat).SetString(n.Value); ok && exact.IsInt() {
		return exact.RatString()
	}
	return n.Value
}

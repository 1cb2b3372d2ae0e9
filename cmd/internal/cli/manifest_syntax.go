package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/big"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/go-json-experiment/json/jsontext"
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
	if errors.Is(err, io.EOF) {
		return documents, false, nil
	}
	meantAsJSON := strings.EqualFold(filepath.Ext(name), ".json") || startsAsJSON.Match(text)
	if syntax, ok := errors.AsType[*jsontext.SyntacticError](jsonErr); ok && meantAsJSON {
		return nil, false, fmt.Errorf("%s:%d: not JSON: %w", name, 1+bytes.Count(text[:syntax.ByteOffset], []byte("\n")), syntax.Err)
	}
	return nil, false, fmt.Errorf("%s: %w%s", name, err, invisibleCause(string(text)))
}

// invisibleCause points out white space that YAML does not accept and that an editor does not show.
func invisibleCause(text string) string {
	for i, line := range strings.Split(text, "\n") {
		switch {
		case strings.HasPrefix(strings.TrimLeft(line, " "), "\t"):
			return fmt.Sprintf(" (line %d is indented with a tab)", i+1)
		case strings.Contains(line, "\u00a0"):
			return fmt.Sprintf(" (line %d contains a no-break space)", i+1)
		}
	}
	return ""
}

var (
	startsAsJSON = regexp.MustCompile(`^[\s\[]*\{\s*"`)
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

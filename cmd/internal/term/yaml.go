package term

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"regexp"

	"go.yaml.in/yaml/v3"
)

// WriteYAML goes through JSON, which keeps the order of keys and the names.
func WriteYAML(out io.Writer, doc any) error {
	var buf bytes.Buffer
	if err := WriteJSON(&buf, doc, ""); err != nil {
		return err
	}
	nodes, err := JSONNodes(buf.Bytes(), jsontext.AllowInvalidUTF8(true))
	if err != nil {
		return fmt.Errorf("encode output: %w", err)
	}
	text, err := yaml.Marshal(nodes[0])
	if err != nil {
		return fmt.Errorf("encode output: %w", err)
	}
	return writeData(out, text)
}

// JSONNodes reads a sequence of JSON values as YAML nodes with line numbers. The YAML parser cannot do this: it rejects
// or alters some valid JSON, such as surrogate pairs, long keys and tabs.
func JSONNodes(text []byte, options ...jsontext.Options) (nodes []*yaml.Node, err error) {
	r := &jsonNodeReader{text: text, line: 1}
	r.dec = jsontext.NewDecoder(bytes.NewReader(text), append(options, jsontext.AllowDuplicateNames(true))...)
	for {
		n, err := r.node()
		if errors.Is(err, io.EOF) {
			return nodes, nil
		} else if err != nil {
			return nil, err
		}
		nodes = append(nodes, n)
	}
}

// needsQuotes matches the strings that the YAML encoder would write in a form that changes them or cannot be read: several
// lines that begin with white space, the merge key, and what looks like a number that is too large for a float64.
var needsQuotes = regexp.MustCompile(`^([\s\x85\pZ](?s:.*)\n|\n|<<$|-?[\d.]+[eE]\+?\d+$)`)

type jsonNodeReader struct {
	dec    *jsontext.Decoder
	text   []byte
	offset int64 // up to which lines have been counted
	line   int
}

func (r *jsonNodeReader) node() (*yaml.Node, error) {
	token, err := r.dec.ReadToken()
	if err != nil {
		return nil, err
	}
	r.line += bytes.Count(r.text[r.offset:r.dec.InputOffset()], []byte("\n"))
	r.offset = r.dec.InputOffset()
	n := &yaml.Node{Kind: yaml.ScalarNode, Line: r.line, Value: token.String()}
	switch token.Kind() {
	case '{':
		n.Kind, n.Tag, n.Value = yaml.MappingNode, "!!map", ""
		return n, r.children(n, '}')
	case '[':
		n.Kind, n.Tag, n.Value = yaml.SequenceNode, "!!seq", ""
		return n, r.children(n, ']')
	case '"':
		if n.Tag = "!!str"; needsQuotes.MatchString(n.Value) {
			n.Style = yaml.DoubleQuotedStyle
		}
	case 'n':
		n.Tag = "!!null"
	case '0':
		if n.ShortTag() == "!!str" { // too large for a float64
			n.Tag = "!!float"
		}
	}
	return n, nil
}

func (r *jsonNodeReader) children(parent *yaml.Node, end jsontext.Kind) error {
	for r.dec.PeekKind() != end {
		child, err := r.node()
		if err != nil {
			return err
		}
		parent.Content = append(parent.Content, child)
	}
	_, err := r.dec.ReadToken()
	return err
}

package records

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"
)

// jsonReader returns top-level values, or the elements of top-level arrays. It removes
// whitespace between tokens and keeps numbers and strings as written.
type jsonReader struct {
	in       *recordLimiter
	dec      *jsontext.Decoder
	elements bool
}

func newJSONReader(text io.Reader, elements bool) *jsonReader {
	in := &recordLimiter{r: text}
	// Invalid text is left to the caller, who can skip just that record.
	dec := jsontext.NewDecoder(in, jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	return &jsonReader{in: in, dec: dec, elements: elements}
}

func (j *jsonReader) next() (Record, error) {
	j.in.used = 0
	for j.elements && (j.dec.StackDepth() == 0 || j.dec.PeekKind() == ']') {
		token, err := j.dec.ReadToken()
		if err != nil {
			return Record{}, j.explain(err)
		}
		if kind := token.Kind(); kind != '[' && kind != ']' {
			return Record{}, &Error{Line: j.line(0), Reason: "not a JSON array; --format json reads whole values", Fatal: true}
		}
	}
	value, err := j.dec.ReadValue()
	if err != nil {
		return Record{}, j.explain(err)
	}
	var data bytes.Buffer
	err = json.Compact(&data, value)
	rec := Record{Line: j.line(0) - newlines(value), Data: data.Bytes()}
	// A number at the end of a truncated array may have lost digits.
	if j.elements && value.Kind() == '0' && len(j.dec.UnreadBuffer()) == 0 {
		return Record{}, &Error{Line: rec.Line, Reason: "not JSON: unexpected EOF", Fatal: true}
	}
	return rec, err
}

// line returns the line number at the given distance after the decoder's position.
func (j *jsonReader) line(ahead int64) int64 {
	unread := j.dec.UnreadBuffer()
	return 1 + j.in.lines - newlines(unread[min(max(int(ahead), 0), len(unread)):])
}

func (j *jsonReader) explain(err error) error {
	if errors.Is(err, errTooLong) {
		return &Error{Line: j.line(0), Reason: "the next value is " + tooLong, Fatal: true}
	}
	if syntax, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
		return &Error{Line: j.line(syntax.ByteOffset - j.dec.InputOffset()), Reason: "not JSON: " + syntax.Err.Error(), Fatal: true}
	}
	return err
}

// CurlyQuote returns advice if text stops being JSON at a typographic quote, and otherwise "".
func CurlyQuote(text []byte) string {
	invalid, ok := errors.AsType[*jsontext.SyntacticError](jsonv2.Unmarshal(text, new(jsontext.Value), jsontext.AllowDuplicateNames(true)))
	if !ok {
		return ""
	}
	if quote, _ := utf8.DecodeRune(text[invalid.ByteOffset:]); strings.ContainsRune("“”„‘’‚«»", quote) {
		return fmt.Sprintf("%c is a curly quote, but JSON and shells need straight ones", quote)
	}
	return ""
}

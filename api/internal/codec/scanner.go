// Package codec reads and writes the JSON of the routes that carry payloads. It never
// re-encodes a payload: the bytes that a client sent are the bytes that it gets back.
package codec

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"regent.local/regent/api/wire"
)

// Scanner reads a request body in one pass. The strings it returns are slices of a single copy of
// the body. It rejects invalid JSON, including invalid UTF-8 and lone surrogates. Its errors name
// the position and never quote the body.
type Scanner struct {
	text  string
	json  *jsontext.Decoder
	list  string // the current array, or ""
	index int    // the current element of that array
	field string // the current member, or ""

	spellings map[string]string // see documentedName
	respelled bool              // some member was not in its documented spelling
}

// NewScanner returns a scanner for body, which must not change until the scan ends.
func NewScanner(body []byte) *Scanner {
	return &Scanner{
		text:      string(body),
		spellings: map[string]string{},
		json:      jsontext.NewDecoder(bytes.NewBuffer(body), jsontext.AllowDuplicateNames(true)),
	}
}

// Rescan returns a scanner for a value that Raw just returned. Its errors name the same array element.
func (s *Scanner) Rescan(value string) *Scanner {
	inner := NewScanner([]byte(value))
	inner.list, inner.index, inner.spellings = s.list, s.index, s.spellings
	return inner
}

// Peek returns the kind of the next value without reading it.
func (s *Scanner) Peek() jsontext.Kind { return s.json.PeekKind() }

// Document reads the whole body, which must be one object, as Object does.
func (s *Scanner) Document(member func(name string) error) error {
	if err := s.Object(member); err != nil {
		return err
	}
	if _, err := s.json.ReadToken(); err == nil {
		return wire.BadRequest("bad body: something follows the document")
	} else if !errors.Is(err, io.EOF) {
		return s.syntaxError(err)
	}
	return nil
}

// Object calls member with each name of an object. member must read or skip the value.
func (s *Scanner) Object(member func(name string) error) error {
	if err := s.open('{', "an object"); err != nil {
		return err
	}
	for s.json.PeekKind() != '}' {
		name, err := s.name()
		if err != nil {
			return err
		}
		if err := member(name); err != nil {
			return err
		}
		s.field = ""
	}
	return s.next()
}

// Array calls element with each index of an array. element must read or skip the value.
func (s *Scanner) Array(name string, element func(index int) error) error {
	if err := s.open('[', "an array"); err != nil {
		return err
	}
	s.list, s.index, s.field = name, 0, ""
	for ; s.json.PeekKind() != ']'; s.index++ {
		if err := element(s.index); err != nil {
			return err
		}
	}
	s.list = ""
	return s.next()
}

// Nested is Array for an array inside an element of another array.
func (s *Scanner) Nested(name string, element func(index int) error) error {
	list, index := s.list, s.index
	err := s.Array(list+"["+strconv.Itoa(index)+"]."+name, element)
	if err == nil {
		s.list, s.index, s.field = list, index, ""
	}
	return err
}

func (s *Scanner) open(kind jsontext.Kind, what string) error {
	token, err := s.json.ReadToken()
	switch {
	case err != nil:
		return s.syntaxError(err)
	case token.Kind() != kind && s.Where() == "":
		return wire.BadRequest("bad body: it must be " + what)
	case token.Kind() != kind:
		return s.Bad("must be " + what)
	}
	return nil
}

func (s *Scanner) next() error {
	if _, err := s.json.ReadToken(); err != nil {
		return s.syntaxError(err)
	}
	return nil
}

// name reads a member name. It does not record the name for errors, because an unknown name may be
// user data.
func (s *Scanner) name() (string, error) {
	raw, err := s.json.ReadValue()
	if err != nil {
		return "", s.syntaxError(err)
	}
	name, err := s.unquote(raw)
	return s.documentedName(name), err
}

// Skip discards the next value.
func (s *Scanner) Skip() error {
	if err := s.json.SkipValue(); err != nil {
		return s.syntaxError(err)
	}
	return nil
}

// Raw reads any value and returns its text exactly as sent.
func (s *Scanner) Raw() (string, error) {
	value, err := s.json.ReadValue()
	if err != nil {
		return "", s.syntaxError(err)
	}
	end := s.json.InputOffset()
	return s.text[end-int64(len(value)) : end], nil
}

// TextOrNull reads a string. It treats null as absent.
func (s *Scanner) TextOrNull() (text string, present bool, err error) {
	value, err := s.json.ReadValue()
	if err != nil {
		return "", false, s.syntaxError(err)
	}
	switch value.Kind() {
	case 'n':
		return "", false, nil
	case '"':
		text, err = s.unquote(value)
		return text, err == nil, err
	}
	return "", false, s.Bad("must be a string")
}

// unquote decodes a string. It allocates only if the string contains escapes.
func (s *Scanner) unquote(raw jsontext.Value) (string, error) {
	if bytes.IndexByte(raw, '\\') < 0 {
		end := s.json.InputOffset()
		return s.text[end-int64(len(raw))+1 : end-1], nil
	}
	text, err := jsontext.AppendUnquote(nil, raw)
	if err != nil {
		return "", s.syntaxError(err)
	}
	return string(text), nil
}

// At sets the member that later errors name.
func (s *Scanner) At(field string) { s.field = field }

// Once calls At and returns an error if the member was already seen.
func (s *Scanner) Once(seen *bool, field string) error {
	s.At(field)
	if *seen {
		return s.Bad("is given twice")
	}
	*seen = true
	return nil
}

// OptionalBool is a member that is a boolean or null.
type OptionalBool struct {
	Value, Present bool
	seen           bool
}

// Scan reads the value of the member.
func (b *OptionalBool) Scan(s *Scanner, field string) error {
	if err := s.Once(&b.seen, field); err != nil {
		return err
	}
	text, err := s.Raw()
	b.Value, b.Present = text == "true", text == "true" || text == "false"
	if err == nil && !b.Present && text != "null" {
		return s.Bad("must be a boolean")
	}
	return err
}

// Where returns the current position, such as items[3].queue.
func (s *Scanner) Where() string {
	switch {
	case s.list == "":
		return s.field
	case s.field == "":
		return s.list + "[" + strconv.Itoa(s.index) + "]"
	}
	return s.list + "[" + strconv.Itoa(s.index) + "]." + s.field
}

// Bad returns a 400 error about the current position.
func (s *Scanner) Bad(reason string) *wire.Error { return wire.BadField(s.Where(), reason) }

// Missing returns a 400 error about a required member of the current element.
func (s *Scanner) Missing(field string) *wire.Error {
	s.At(field)
	return s.Bad("is required")
}

// syntaxError returns a 400 error about invalid JSON.
func (s *Scanner) syntaxError(err error) *wire.Error {
	reason, offset := "it is not JSON", s.json.InputOffset()
	var syntax *jsontext.SyntacticError
	switch {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		reason, offset = "unexpected end", int64(len(s.text))
	case errors.As(err, &syntax) && syntax.Err != nil:
		reason, offset = withoutQuote(syntax.Err.Error()), syntax.ByteOffset
	}
	text := fmt.Sprintf("bad body: %s, at byte %d", reason, offset)
	if where := s.Where(); where != "" {
		text += " in " + where
	}
	return wire.BadRequest(text)
}

// withoutQuote removes the part of the body that a parser error quotes. It may be payload, and
// errors end up in logs.
func withoutQuote(reason string) string {
	first, last := strings.IndexByte(reason, '"'), strings.LastIndexByte(reason, '"')
	if first < last {
		reason = reason[:first] + strings.TrimPrefix(reason[last+1:], " ")
	}
	return wire.Clip(reason, 100)
}

package codec

import (
	"cmp"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strconv"
	"strings"

	"regent.local/regent/api/wire"
	"regent.local/regent/db/input"
)

// A Position is an element of a list in a body, such as items[3]. The zero value is the body itself.
type Position struct {
	List  string
	Index int
}

func (p Position) String() string {
	if p.List == "" {
		return ""
	}
	return p.List + "[" + strconv.Itoa(p.Index) + "]"
}

// Bad returns a 400 error about a member of the object at p, or about that object if member is "".
func (p Position) Bad(member, reason string) error { return badField(p.String()+"."+member, reason) }

// Check returns an error if a member has a text for which check gives a reason.
func (p Position) Check(member string, text *string, check func(string) string) error {
	if text == nil {
		return nil
	}
	if reason := check(*text); reason != "" {
		return p.Bad(member, reason)
	}
	return nil
}

func badField(field, reason string) *wire.Error {
	if field = strings.Trim(field, "."); field == "" {
		return wire.BadRequest("bad body: it " + reason)
	}
	return wire.BadField(field, reason)
}

// A reason is an error that tells why a value is invalid. describe puts the name of its field before it.
type reason string

func (r reason) Error() string { return string(r) }

func errTrailing() *wire.Error { return wire.BadRequest("bad body: something follows the document") }

// describe converts an error from decoding size bytes into a target. at is where the decoder has stopped, for an error
// that does not say. The library's own texts quote values and their names, which may be payload, and errors end up in logs.
func (p Position) describe(err error, at jsontext.Pointer, target reflect.Type, size int) *wire.Error {
	if known, ok := errors.AsType[*wire.Error](err); ok {
		return known
	}
	if why, ok := errors.AsType[reason](err); ok {
		return badField(p.fieldAt(at, target), string(why))
	}
	if mismatch, ok := errors.AsType[*jsonv2.SemanticError](err); ok {
		return badField(p.fieldAt(mismatch.JSONPointer, target), expectation(mismatch))
	}
	text := fmt.Sprintf("bad body: unexpected end, at byte %d", size)
	if syntax, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
		if strings.HasSuffix(syntax.Err.Error(), "after top-level value") {
			return errTrailing()
		}
		if at = syntax.JSONPointer; !errors.Is(err, io.ErrUnexpectedEOF) {
			text = fmt.Sprintf("bad body: %s, at byte %d", withoutQuote(syntax.Err.Error()), syntax.ByteOffset)
		}
	}
	if field := p.fieldAt(at, target); field != "" {
		text += " in " + field
	}
	return wire.BadRequest(text)
}

// expectation tells what a value should have been.
func expectation(mismatch *jsonv2.SemanticError) string {
	switch kind := cmp.Or(mismatch.GoType, reflect.TypeFor[any]()).Kind(); {
	case kind == reflect.String:
		return "must be a string"
	case kind == reflect.Bool:
		return "must be a boolean"
	case kind == reflect.Int64, kind == reflect.Int32 && !errors.Is(mismatch.Err, strconv.ErrRange):
		return "must be an integer"
	case kind == reflect.Slice:
		return "must be an array"
	case kind == reflect.Map, kind == reflect.Struct && shapeOf(mismatch.GoType).names != nil:
		return "must be an object"
	}
	return "has the wrong type or is out of range"
}

// fieldAt converts a pointer into a target to a field such as items[2].key. It stops before the names that the target
// does not define, because they may be the user's data.
func (p Position) fieldAt(pointer jsontext.Pointer, target reflect.Type) string {
	field := p.String()
	for token := range pointer.Tokens() {
		shape := shapeOf(target)
		if _, err := strconv.Atoi(token); err == nil && shape.element != nil {
			field, target = field+"["+token+"]", shape.element
		} else if name, known := input.Match(token, shape.names...); known {
			field, target = field+"."+name, shape.member(name).Type
		} else if field == "" && shape.names == nil && CheckText(token) == "" {
			return wire.Clip(token, 64) // the target is a map, and a name at the top of a body is never data
		} else {
			break
		}
	}
	return strings.TrimPrefix(field, ".")
}

// withoutQuote removes the part of the body that a syntax error quotes.
func withoutQuote(text string) string {
	first, last := strings.IndexAny(text, "\"`"), strings.LastIndexAny(text, "\"`")
	if first < last {
		text = text[:first] + strings.TrimPrefix(text[last+1:], " ")
	}
	return wire.Clip(text, 100)
}

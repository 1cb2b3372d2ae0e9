// Package codec decodes request bodies into the types of package wire, and writes the JSON of the routes that carry
// payloads. It never re-encodes a payload: the bytes that a client sent are the bytes that it gets back.
package codec

import (
	"bytes"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"io"
	"reflect"
	"sync"

	"regent.local/regent/api/wire"
)

// Unmarshal decodes a body into the value that into points to. Names match regardless of case, hyphens and underscores.
// It skips unknown members, and rejects repeated ones and invalid Unicode. Its errors name the field and quote no value.
func Unmarshal(body []byte, into any, options ...jsonv2.Options) *wire.Error {
	if err := jsonv2.Unmarshal(body, into, append(options, jsonv2.MatchCaseInsensitiveNames(true))...); err != nil {
		return Position{}.describe(err, "", reflect.TypeOf(into), len(body))
	}
	return nil
}

// Decode is Unmarshal for the requests that carry messages, and into points to a struct. It also returns the names of the
// members that it has skipped, and allows repeated names inside a payload.
//
// It matches members to fields itself, because jsonv2.Unmarshal would need a second pass to report them, and would
// allocate every string. Here strings are slices of one copy of the body. BenchmarkParsePush measures it.
func Decode(body []byte, into any) (ignored []string, err error) {
	return Position{}.Decode(body, into)
}

// Decode decodes the part of a body that stands at p.
func (p Position) Decode(text []byte, into any) (ignored []string, err error) {
	d := decoders.Get().(*decoder)
	d.reset(text)
	defer decoders.Put(d)
	defer d.reset(nil)
	target := reflect.ValueOf(into).Elem()
	if err := d.object(target, shapeOf(target.Type())); err != nil {
		return nil, p.describe(err, d.json.StackPointer(), target.Type(), len(text))
	}
	if _, err := d.json.ReadToken(); err != io.EOF {
		return nil, errTrailing()
	}
	return d.ignored, nil
}

// Raw is any JSON value exactly as it was sent, or "" if its member is absent. Only Decode can read it.
type Raw string

// IsNull reports whether the member is null or absent.
func (r Raw) IsNull() bool { return r == "" || r == "null" }

// decoder holds the state of one call of Decode.
type decoder struct {
	json    *jsontext.Decoder
	input   bytes.Buffer
	text    string   // a copy of the input
	strings []string // storage for optional strings, which saves an allocation for each
	headers HeaderWriter

	ignored   []string
	spellings map[spelling]*member // see lookUp
	respelled bool                 // some member was not in its documented spelling
}

var decoders = sync.Pool{New: func() any { return &decoder{json: new(jsontext.Decoder)} }}

// reset prepares for an input. It keeps nothing that an earlier result refers to.
func (d *decoder) reset(input []byte) {
	*d = decoder{json: d.json, input: *bytes.NewBuffer(input), text: string(input)}
	d.json.Reset(&d.input, jsontext.AllowDuplicateNames(true))
}

// value reads the next value into a field or element. The types that messages have are read directly, which is faster.
func (d *decoder) value(into reflect.Value) (err error) {
	switch target := into.Addr().Interface().(type) {
	case *string:
		*target, _, err = d.string()
		return err
	case **string:
		*target, err = d.optionalString()
		return err
	case **int64:
		*target, err = d.optionalInteger()
		return err
	case **bool:
		*target, err = d.optionalBool()
		return err
	case *Raw:
		*target, err = d.raw()
		return err
	case interface{ decode(*decoder) error }: // a List or Headers
		return target.decode(d)
	}
	switch s := shapeOf(into.Type()); {
	case s.names == nil && s.element == nil, d.json.PeekKind() == 'n':
		return jsonv2.UnmarshalDecode(d.json, into.Addr().Interface())
	case into.Kind() == reflect.Pointer:
		into.Set(reflect.New(into.Type().Elem()))
		return d.value(into.Elem())
	case into.Kind() == reflect.Slice:
		return d.array(func(i int) error {
			into.Grow(1)
			into.SetLen(i + 1)
			return d.value(into.Index(i))
		})
	default:
		return d.object(into, s)
	}
}

// object reads an object into a struct of the given shape.
func (d *decoder) object(into reflect.Value, s *shape) error {
	var seen uint64 // a bit for each member
	return d.sequence('{', '}', "must be an object", func(int) error {
		name, _, err := d.string()
		if err != nil {
			return err
		}
		m := d.lookUp(s, name)
		if m == nil {
			return d.json.SkipValue()
		}
		field := into.FieldByIndex(m.Index)
		if seen&m.bit != 0 && m.Tag.Get("repeatable") != "true" {
			return d.repeat(field)
		}
		seen |= m.bit
		return d.value(field)
	})
}

// repeat reads a member for the second time. That is an error, unless two spellings agree on one string, for which null
// counts as an empty one.
func (d *decoder) repeat(field reflect.Value) error {
	if t := field.Type(); t == reflect.TypeFor[string]() || t.Kind() == reflect.Pointer && t.Elem().Kind() == reflect.String {
		second := reflect.New(t).Elem()
		if err := d.value(second); err != nil {
			return err
		}
		if d.respelled && textOf(field) == textOf(second) {
			if field.IsZero() {
				field.Set(second)
			}
			return nil
		}
	}
	return reason("is given twice")
}

// textOf returns the value of a string or of a pointer to one.
func textOf(field reflect.Value) string {
	if field.IsZero() {
		return ""
	}
	return reflect.Indirect(field).String()
}

// array calls element with each index of an array.
func (d *decoder) array(element func(index int) error) error {
	return d.sequence('[', ']', "must be an array", element)
}

// sequence reads an object or an array. part must read one member or element.
func (d *decoder) sequence(opening, closing jsontext.Kind, otherwise reason, part func(index int) error) error {
	if token, err := d.json.ReadToken(); err != nil {
		return err
	} else if token.Kind() != opening {
		return otherwise
	}
	for i := 0; d.json.PeekKind() != closing; i++ {
		if err := part(i); err != nil {
			return err
		}
	}
	_, err := d.json.ReadToken()
	return err
}

package httpapi

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/input"
)

// largeBody is the size from which a body's shape is checked before Huma decodes it. Huma decodes all of it before it
// validates anything, which can take many times the size of the body in memory.
const largeBody = 64 << 10

// A bodyWalk compares a body with its schema, without decoding it.
type bodyWalk struct {
	*inputCheck
	decoder     *jsontext.Decoder
	checksShape bool
	examined    map[string]bool // unknown names, of which only the first occurrence counts
}

// checkBody finds the members that the operation does not use. It leaves invalid JSON to the operation's own decoder.
func (c *inputCheck) checkBody(body []byte) *wire.Error {
	body = bytes.TrimSpace(body)
	if c.op.RequestBody == nil && !bytes.HasPrefix(body, []byte("{")) {
		form, _ := url.ParseQuery(string(body)) // as curl -d sends it
		for _, name := range slices.Sorted(maps.Keys(form)) {
			if invalid := c.ignore("member", name, form.Get(name), nil); invalid != nil {
				return invalid
			}
		}
		return nil
	}
	c.given = map[string]string{}
	w := bodyWalk{c, newLenientDecoder(body), !c.op.SkipValidateBody && len(body) > largeBody, map[string]bool{}}
	invalid, _ := errors.AsType[*wire.Error](w.value(c.body))
	return invalid
}

func newLenientDecoder(body []byte) *jsontext.Decoder {
	return jsontext.NewDecoder(bytes.NewBuffer(body), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
}

// otherMembers returns the first distinct names at the top of a body that are not among the known ones.
func otherMembers(body []byte, known ...string) (others []string) {
	decoder := newLenientDecoder(body)
	if first, _ := decoder.ReadToken(); first.Kind() != '{' {
		return nil
	}
	for len(others) < maxWarnings {
		name, _ := decoder.ReadToken()
		if name.Kind() != '"' {
			break
		}
		if _, ok := input.Member(name.String(), known...); !ok && !slices.Contains(others, name.String()) {
			others = append(others, name.String())
		}
		_ = decoder.SkipValue() // an error also ends the next ReadToken
	}
	return others
}

func memberNames(schema *huma.Schema) []string { return slices.Sorted(maps.Keys(schema.Properties)) }

// firstTokens has the kinds of token with which a value of each type can begin.
var firstTokens = map[string][]jsontext.Kind{
	huma.TypeObject: {'{'}, huma.TypeArray: {'['}, huma.TypeString: {'"'}, huma.TypeInteger: {'0'}, huma.TypeNumber: {'0'}, huma.TypeBoolean: {'t', 'f'},
}

func (w *bodyWalk) value(schema *huma.Schema) error {
	switch kind := w.decoder.PeekKind(); {
	case kind == '{' && schema.Properties != nil:
		return w.object(schema)
	case kind == '[' && schema.Items != nil:
		return w.array(schema)
	}
	raw, err := w.decoder.ReadValue()
	if kinds := firstTokens[schema.Type]; err == nil && w.checksShape && kinds != nil && !slices.Contains(kinds, raw.Kind()) {
		// Huma reads a member that is null as absent.
		if parent, _ := w.decoder.StackIndex(w.decoder.StackDepth()); raw.Kind() != 'n' || parent == '[' && !schema.Nullable {
			return wire.BadField(fieldAt(w.decoder.StackPointer()), "must be a JSON "+schema.Type)
		}
	}
	if err == nil && w.decoder.StackDepth() == 1 && len(w.given) < len(w.members) {
		w.given[w.decoder.StackPointer().LastToken()] = shortText(raw)
	}
	return err
}

// shortText returns the beginning of a value as it would stand in a query string.
func shortText(raw jsontext.Value) string {
	const limit = 2 << 10
	if raw.Kind() == '"' && len(raw) < limit {
		return text(raw)
	}
	return string(raw[:min(len(raw), limit)])
}

func (w *bodyWalk) array(schema *huma.Schema) error {
	items := w.resolve(schema.Items)
	_, err := w.decoder.ReadToken()
	for n := 1; err == nil && w.decoder.PeekKind() != ']'; n++ {
		if w.checksShape && schema.MaxItems != nil && n > *schema.MaxItems {
			return wire.BadField(fieldAt(w.decoder.StackPointer().Parent()), fmt.Sprintf("has more than %d elements", *schema.MaxItems))
		}
		err = w.value(items)
	}
	if err == nil {
		_, err = w.decoder.ReadToken()
	}
	return err
}

func (w *bodyWalk) object(schema *huma.Schema) error {
	var missing []string
	if w.checksShape && w.decoder.StackDepth() > 0 {
		missing = slices.Clone(schema.Required)
	}
	_, err := w.decoder.ReadToken()
	for err == nil && w.decoder.PeekKind() != '}' {
		var name string
		name, err = w.member(schema)
		missing = slices.DeleteFunc(missing, func(required string) bool { return required == name })
	}
	if err == nil {
		_, err = w.decoder.ReadToken()
	}
	if err == nil && len(missing) > 0 {
		return wire.BadField(fieldAt(w.decoder.StackPointer().AppendToken(missing[0])), "is required")
	}
	return err
}

// member reads a member of an object, and returns its documented name, if it has one.
func (w *bodyWalk) member(schema *huma.Schema) (string, error) {
	token, err := w.decoder.ReadToken()
	if err != nil {
		return "", err
	}
	spelled := token.String()
	name, known := spelled, schema.Properties[spelled] != nil
	if !known && !w.examined[spelled] {
		name, known = input.Member(spelled, memberNames(schema)...)
	}
	if known {
		return name, w.value(w.resolve(schema.Properties[name]))
	}
	raw, err := w.decoder.ReadValue()
	if err != nil || w.examined[spelled] {
		return "", err
	}
	w.examined[spelled] = true
	// Configure takes options at the top level too, and bulk actions refuse every unknown member.
	if w.op.OperationID != "configure-queue" && w.effect != removesMany {
		if invalid := w.ignore("member", spelled, shortText(raw), memberNames(schema)); invalid != nil {
			return "", invalid
		}
	}
	return "", codec.CheckCount(fieldAt(w.decoder.StackPointer().Parent()), len(w.examined), codec.MaxMembers)
}

// fieldAt converts a JSON pointer to a field name such as state_ops[2].key.
func fieldAt(pointer jsontext.Pointer) string {
	var field strings.Builder
	field.WriteString("body")
	for token := range pointer.Tokens() {
		if _, err := strconv.Atoi(token); err == nil {
			field.WriteString("[" + token + "]")
		} else {
			field.WriteString("." + token)
		}
	}
	return wire.Clip(strings.TrimPrefix(field.String(), "body."), 100)
}

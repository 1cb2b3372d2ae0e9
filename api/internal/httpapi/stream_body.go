package httpapi

import (
	"bytes"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/input"
)

var (
	cycleMembers    = codec.MemberNames(wire.StreamCycleRequest{})
	cycleTopMembers = slices.Collect(maps.Keys(fieldDocs[wire.StreamCycleRequest]()))
)

type streamCycleInput struct {
	RawBody []byte
	memberWarnings
}

// read decodes the body and warns of unknown members. As in a push, only the user's own values may repeat a name.
func (in *streamCycleInput) read() (r wire.StreamCycleRequest, err error) {
	options := jsonv2.JoinOptions(jsonv2.MatchCaseInsensitiveNames(true), jsontext.AllowDuplicateNames(true))
	if err := jsonv2.Unmarshal(in.RawBody, &r, options); err != nil {
		return r, bodyError(err)
	}
	check := memberCheck{decoder: jsontext.NewDecoder(bytes.NewBuffer(in.RawBody), options)}
	if err := check.value(""); err != nil {
		return r, err
	}
	return r, in.checkUnknown(check.unknown, cycleMembers)
}

// memberCheck finds unknown, repeated and missing members in a cycle that is known to be valid JSON.
type memberCheck struct {
	decoder *jsontext.Decoder
	unknown []string
}

// value reads the value of the named member, or one of its elements.
func (c *memberCheck) value(member string) error {
	if member == "headers" {
		return c.headers()
	}
	if !slices.Contains([]string{"", "state_ops", "push_items", "ack"}, member) {
		return c.decoder.SkipValue()
	}
	token, err := c.decoder.ReadToken()
	switch token.Kind() {
	case '{':
		err = c.members(member)
	case '[':
		for err == nil && c.decoder.PeekKind() != ']' {
			err = c.value(member)
		}
	default:
		return err
	}
	if err == nil {
		_, err = c.decoder.ReadToken()
	}
	return err
}

func (c *memberCheck) headers() error {
	at := c.decoder.StackPointer()
	text, err := c.decoder.ReadValue()
	if err == nil && !codec.AreStrings(text) {
		return wire.BadField(fieldAt(at), codec.NotStrings)
	}
	return err
}

func (c *memberCheck) members(parent string) error {
	at := c.decoder.StackPointer()
	var seen []string
	for c.decoder.PeekKind() == '"' {
		token, err := c.decoder.ReadToken()
		if err != nil {
			return err
		}
		switch name, known := input.Member(token.String(), cycleMembers...); {
		case !known, parent == "" && !slices.Contains(cycleTopMembers, name):
			if len(c.unknown) < maxWarnings && !slices.Contains(c.unknown, token.String()) {
				c.unknown = append(c.unknown, token.String())
			}
			err = c.decoder.SkipValue()
		case slices.Contains(seen, name):
			err = wire.BadField(fieldAt(at.AppendToken(name)), "is given twice")
		default:
			seen, err = append(seen, name), c.value(name)
		}
		if err != nil {
			return err
		}
	}
	if parent == "push_items" && !slices.Contains(seen, "queue") {
		return wire.BadField(fieldAt(at.AppendToken("queue")), "is required")
	}
	return nil
}

// bodyError converts a decoding error. For a value of the wrong type it names the field.
func bodyError(err error) *wire.Error {
	if mismatch, ok := errors.AsType[*jsonv2.SemanticError](err); ok {
		return wire.BadField(fieldAt(mismatch.JSONPointer), "has the wrong type or is out of range")
	}
	return wire.BadRequest("bad body: " + reasonOf(err))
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

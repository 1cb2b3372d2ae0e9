package transact

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"regent.local/regent/api/payloadkey"
	"regent.local/regent/api/wire"
)

const (
	argumentsHeader     = "regent-arguments"
	firstArgumentHeader = "regent-first-argument"
	inferHeader         = "regent-infer-arguments"
)

// parameters describe the function of a Python task. The database gives each call one stored form, but cannot read an
// encrypted payload. These methods follow sql/functions/2_log/push/stored_call.sql, which explains the members.
type parameters struct {
	Names, Required, FirstTypes, FirstMembers []string
	Defaults                                  map[string]string
	Bare, Variadic                            bool
}

// taskCall is a valid payload with its headers.
type taskCall struct {
	payload json.RawMessage
	headers wire.Headers
}

// reading is a result of queen._read_call.
type reading int

const (
	unfit reading = iota
	byName
	firstArgument
	noArguments
	ambiguous
)

func argumentType(value []byte) string {
	switch value = bytes.TrimSpace(value); {
	case bytes.HasPrefix(value, []byte("{")):
		return "object"
	case bytes.HasPrefix(value, []byte("n")):
		return "null"
	}
	return "other"
}

func (c taskCall) has(header string) bool {
	_, found := c.headers[header]
	return found
}

// members returns nil unless the payload is an object.
func (c taskCall) members() (members map[string]json.RawMessage) {
	_ = json.Unmarshal(c.payload, &members)
	return members
}

func (p *parameters) firstTakes(value []byte) bool {
	return slices.Contains(p.FirstTypes, argumentType(value))
}

// namedIn returns the parameters that are members of an object.
func (p *parameters) namedIn(members map[string]json.RawMessage) []string {
	return slices.DeleteFunc(slices.Clone(p.Names), func(name string) bool { return members[name] == nil })
}

func containsAll(all, some []string) bool {
	return !slices.ContainsFunc(some, func(name string) bool { return !slices.Contains(all, name) })
}

func (p *parameters) read(c taskCall) reading {
	kind, isMarked := argumentType(c.payload), c.has(argumentsHeader)
	switch {
	case kind == "null" && len(p.Required) == 0 && (isMarked || !p.Bare || !p.firstTakes(c.payload)):
		return noArguments
	case isMarked && kind == "object":
		return byName
	case isMarked:
		return unfit
	case kind == "object" && !c.has(firstArgumentHeader):
		return p.readObject(c)
	case p.firstTakes(c.payload):
		return firstArgument
	}
	return unfit
}

func (p *parameters) readObject(c taskCall) reading {
	members := c.members()
	named := p.namedIn(members)
	hasFirst := len(p.FirstTypes) > 0 && members[p.Names[0]] != nil
	hasOnlyNames := len(named) == len(members)
	fits := containsAll(named, p.Required) && (hasOnlyNames || p.Variadic) && (!hasFirst || p.firstTakes(members[p.Names[0]]))
	switch takesObject := p.firstTakes(c.payload); {
	case !takesObject && fits:
		return byName
	case !takesObject, !fits && hasFirst && !slices.Contains(p.FirstMembers, p.Names[0]):
		return unfit
	case !fits, p.Bare && len(named) == 0:
		return firstArgument
	case len(members) == 0, !containsAll(p.FirstMembers, named):
		return byName
	case hasFirst && hasOnlyNames && (len(members) > 1 || c.headers[inferHeader] == "true"):
		return byName
	}
	return ambiguous
}

// stored returns a call in its stored form, as queen._apply_parameters does. p is nil for a task without parameters.
// isOwn marks a call of the task's own code, and field names the payload in an error.
func (p *parameters) stored(c taskCall, isOwn bool, field string) (taskCall, error) {
	if p == nil || c.has("regent-encoding") {
		return c, nil
	}
	r := p.read(c)
	switch {
	case r == unfit, isOwn && (r != byName || c.has(argumentsHeader) || len(p.FirstMembers) > 0):
		return c, nil
	case r == ambiguous:
		return c, wire.BadField(field, fmt.Sprintf("can be the arguments by name or the value of the parameter %[1]q; send the "+
			"arguments with the header regent-arguments: true, and such a value as {%[1]q: value} with that header", p.Names[0]))
	case r == noArguments:
		c.payload = json.RawMessage("{}")
	case r == firstArgument && !p.Bare:
		name, _ := json.Marshal(p.Names[0])
		c.payload, r = fmt.Appendf(nil, "{%s:%s}", name, c.payload), byName
	case r == byName && p.Bare:
		if members := c.members(); len(members) == 1 && members[p.Names[0]] != nil && p.firstTakes(members[p.Names[0]]) {
			c.payload, r = members[p.Names[0]], firstArgument
		}
	}
	headers := wire.Headers{}
	maps.Copy(headers, c.headers)
	for _, name := range []string{argumentsHeader, firstArgumentHeader, inferHeader} {
		delete(headers, name)
	}
	if r != firstArgument {
		headers[argumentsHeader] = "true"
	} else if members := c.members(); len(p.namedIn(members)) > 0 && (p.Variadic || len(p.namedIn(members)) == len(members)) {
		headers[firstArgumentHeader] = "true"
	}
	return taskCall{c.payload, headers}, nil
}

// key returns the default unique key of a stored call, as queen._arguments_key does.
func (p *parameters) key(c taskCall) string {
	if p == nil || !c.has(argumentsHeader) || argumentType(c.payload) != "object" {
		return payloadkey.Of(string(c.payload))
	}
	others := c.members()
	maps.DeleteFunc(others, func(name string, value json.RawMessage) bool {
		return p.Defaults[name] != "" && p.Defaults[name] == payloadkey.Of(string(value))
	})
	switch {
	case p.Bare && len(others) == 1 && others[p.Names[0]] != nil:
		return payloadkey.Of(string(others[p.Names[0]]))
	case p.Bare && len(others) == 0 && p.Defaults[p.Names[0]] != "":
		return p.Defaults[p.Names[0]]
	}
	text, _ := json.Marshal(others) // the values have been decoded from JSON
	return payloadkey.Of(string(text))
}

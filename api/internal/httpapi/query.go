package httpapi

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"regent.local/regent/api/wire"
	"regent.local/regent/db/input"
)

// subscriptionParams decide which messages a group receives, so a misspelling of one is an error.
var subscriptionParams = []string{"consumerGroup", "subscriptionMode", "subscriptionFrom"}

// queryEnums lists the values of enumerated parameters. Each route decides what another value means.
var queryEnums = map[string][]string{
	"groupBy": {"namespace", "task", "queue"}, "interval": {"minute", "hour", "day"}, "stats": {"cached"},
	"status": {"pending", "processing", "completed", "dead_letter"}, "subscriptionMode": {"all", "new", "new-only"},
}

// normalizeQuery rewrites the query string in its documented spelling, and rejects a malformed one. Huma would treat a
// malformed or misspelled parameter as absent, and use only the first of a repeated one.
func (c *inputCheck) normalizeQuery() *wire.Error {
	r := c.request
	if invalid := checkQuery(r.URL.RawQuery); invalid != nil && (c.params != nil || c.effect >= removes) {
		return invalid
	}
	given, normal, deletes := r.URL.Query(), url.Values{}, r.Method == http.MethodDelete
	for _, key := range slices.Sorted(maps.Keys(given)) {
		name, ok := key, slices.Contains(c.params, key)
		if !ok {
			name, ok = input.Match(key, c.params...)
		}
		value := given[key][0]
		switch {
		case !ok && (deletes || slices.Contains(c.params, "subscriptionMode") && isMisspelled(key, subscriptionParams)):
			return wire.BadRequest(unknownName("parameter", key, c.params))
		case !ok:
			if invalid := c.ignore("parameter", key, strings.Join(given[key], ","), c.params); invalid != nil {
				return invalid
			}
			continue
		case value == "" && deletes && name != "queue": // The route reports a missing queue.
			return wire.BadField(name, "must not be empty")
		case value == "" && slices.Contains(subscriptionParams, name):
			c.warn(name + " is empty")
		case value != "" && queryEnums[name] != nil:
			if word, err := input.Enum(value, queryEnums[name]...); err == nil {
				given[key][0] = word
			} else {
				c.warn(name + ": " + err.Error())
			}
		}
		if !slices.Equal(normal[name], given[key]) {
			normal[name] = append(normal[name], given[key]...)
		}
		if values := normal[name]; slices.Min(values) != slices.Max(values) && !slices.Contains(c.lists, name) {
			return wire.BadField(name, "is given twice")
		}
	}
	r.URL.RawQuery = normal.Encode()
	return nil
}

// isMisspelled reports whether name is within a few typing errors of one of the names.
func isMisspelled(name string, names []string) bool {
	return slices.ContainsFunc(input.Near(name, names...), func(near string) bool {
		return max(len(near)-len(name), len(name)-len(near)) <= 2
	})
}

// unknownName describes an unknown name, with the nearest known ones.
func unknownName(kind, name string, known []string) string {
	text := fmt.Sprintf("unknown %s %+.64q", kind, name)
	if near := input.Near(name, known...); near != nil {
		text += "; did you mean " + strings.Join(near, " or ") + "?"
	}
	return text
}

package httpapi

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"regent.local/regent/api/wire"
	"regent.local/regent/db/input"
)

// warningHeader reports input that was ignored or replaced by a default.
const warningHeader = "Regent-Warning"

// maxWarnings limits the warnings of one response.
const maxWarnings = 20

// subscriptionParams decide which messages a group receives, so a misspelling of one is an error.
var subscriptionParams = []string{"consumerGroup", "subscriptionMode", "subscriptionFrom"}

// queryEnums lists the values of enumerated parameters. Each route decides what another value means.
var queryEnums = map[string][]string{
	"groupBy": {"namespace", "task", "queue"}, "interval": {"minute", "hour", "day"}, "stats": {"cached"},
	"status": {"pending", "processing", "completed", "dead_letter"}, "subscriptionMode": {"all", "new", "new-only"},
}

// requireValidQuery rewrites the query string in its documented spelling, and rejects a malformed one.
// Huma would treat a malformed or misspelled parameter as absent.
func requireValidQuery(ctx huma.Context, next func(huma.Context)) {
	r, w := humago.Unwrap(ctx)
	var known []string
	for _, p := range ctx.Operation().Parameters {
		if p.In == "query" {
			known = append(known, p.Name)
		}
	}
	if r.URL.RawQuery != "" && (known != nil || r.Method == http.MethodDelete) {
		warnings, invalid := normalizeQuery(r, known)
		if invalid != nil {
			writeError(w, invalid)
			return
		}
		w.Header()[warningHeader] = append(w.Header()[warningHeader], warnings[:min(len(warnings), maxWarnings)]...)
	}
	next(ctx)
}

// normalizeQuery returns a warning for each unknown or empty parameter. On a DELETE these are errors, because ignoring
// a filter would delete more than intended.
func normalizeQuery(r *http.Request, known []string) (warnings []string, invalid *wire.Error) {
	if invalid := checkQuery(r.URL.RawQuery); invalid != nil {
		return nil, invalid
	}
	given, normal, deletes := r.URL.Query(), url.Values{}, r.Method == http.MethodDelete
	for _, key := range slices.Sorted(maps.Keys(given)) {
		name, ok := key, slices.Contains(known, key)
		if !ok {
			name, ok = input.Match(key, known...)
		}
		value := given[key][0]
		switch {
		case !ok && (deletes || slices.Contains(known, "subscriptionMode") && isMisspelled(key, subscriptionParams)):
			return nil, wire.BadRequest(unknownName("parameter", key, known))
		case !ok:
			warnings = append(warnings, unknownName("parameter", key, known))
			continue
		case value == "" && deletes && name != "queue": // The route reports a missing queue.
			return nil, wire.BadField(name, "must not be empty")
		case value == "" && slices.Contains(subscriptionParams, name):
			warnings = append(warnings, name+" is empty")
		case value != "" && queryEnums[name] != nil:
			if word, err := input.Enum(value, queryEnums[name]...); err == nil {
				given[key][0] = word
			} else {
				warnings = append(warnings, name+": "+err.Error())
			}
		}
		if !slices.Equal(normal[name], given[key]) {
			normal[name] = append(normal[name], given[key]...)
		}
	}
	r.URL.RawQuery = normal.Encode()
	return warnings, nil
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

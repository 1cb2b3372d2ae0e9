package console

import (
	"cmp"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"regent.local/regent/api/console/internal/ui"
)

// params returns a query string from alternating names and values.
func params(pairs ...string) url.Values { return with(nil, pairs...) }

// with returns a copy of query with alternating names and values set.
func with(query url.Values, pairs ...string) url.Values {
	result := url.Values{}
	maps.Copy(result, query)
	for i := 0; i < len(pairs); i += 2 {
		result.Set(pairs[i], pairs[i+1])
	}
	return result
}

func withQuery(path string, query url.Values) string {
	if len(query) == 0 {
		return path
	}
	return path + "?" + query.Encode()
}

// link returns the relative URL of a page or action.
func link(name string, pairs ...string) string { return withQuery(name, params(pairs...)) }

// here returns the URL of the current page with parameters set and its paging cursor removed.
func (r *request) here(pairs ...string) string {
	query := with(r.query)
	query.Del("panel")
	query.Del("after")
	return withQuery(cmp.Or(r.name, "./"), with(query, pairs...))
}

// scope returns those of the named parameters that are present, even if they are empty.
func (r *request) scope(names ...string) url.Values {
	result := url.Values{}
	for _, name := range names {
		if r.query.Has(name) {
			result[name] = r.query[name]
		}
	}
	return result
}

// filters returns those of the named parameters that are not empty.
func (r *request) filters(names ...string) url.Values {
	result := r.scope(names...)
	maps.DeleteFunc(result, func(_ string, values []string) bool { return values[0] == "" })
	return result
}

func queueLink(queue string) ui.Node { return ui.Link(link("queue", "queue", queue), ui.Name(queue)) }

func groupLink(queue, group string) ui.Node {
	return ui.Link(link("group", "queue", queue, "group", group), ui.Name(groupLabel(group)))
}

// queueMode is the internal name for consumers that pop without a group.
const queueMode = "__QUEUE_MODE__"

// groupLabel is the argument of ui.Name for a group.
func groupLabel(group string) string {
	if group == queueMode {
		return "(no group)"
	}
	return group
}

// groupName names a group in a sentence.
func groupName(group string) string { return ui.DisplayName(groupLabel(group)) }

var plainWord = regexp.MustCompile(`^[\w.,:/@-][\w.,:/@=-]*$`)

// command returns a regent command line for a POSIX shell.
func command(verb string, names []string, flags ...string) string {
	words := slices.Concat(names, flags)
	if slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(name, "-") }) {
		words = slices.Concat(flags, []string{"--"}, names)
	}
	var line strings.Builder
	line.WriteString("regent " + verb)
	for _, word := range words {
		if !plainWord.MatchString(word) {
			word = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
		line.WriteString(" " + word)
	}
	return line.String()
}

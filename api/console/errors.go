package console

import (
	"cmp"
	"maps"
	"net/http"
	"regexp"
	"strings"
	"unicode"
)

// labels maps the API's names of fields to the words of a page.
type labels map[string]string

var (
	commonLabels = labels{"transactionId": "transaction id", "messageId": "message id", "consumerGroup": "group", "uniqueKey": "unique key",
		"messageKey": "message key", "cron": "expression", "timezone": "time zone", "ns": "namespace", "prefix": "the prefix",
		"after": "the position in the address", "fromStep": "the step", "timestamp": "position"}
	jobLabels = labels{"partition": "key", "transactionId": "id", "delayMs": "delay", "deliverAt": "delay"}
)

func (fields filterFields) labels() labels {
	named := labels{}
	for _, f := range fields {
		named[f.name] = "the filter “" + f.label + "”"
	}
	return named
}

// labels returns the words of the current page or dialog.
func (r *request) labels() labels {
	all := maps.Clone(commonLabels)
	switch {
	case r.name == "enqueue" || r.name == "create-schedule" && r.query.Get("kind") == "task":
		maps.Copy(all, jobLabels)
	case r.name == "jobs" || strings.HasSuffix(r.name, "-jobs"):
		maps.Copy(all, jobFilters.labels())
	case r.name == "dead-letters" || r.name == "redrive" || r.name == "purge":
		maps.Copy(all, deadLetterFilters.labels())
	case r.name == "messages":
		maps.Copy(all, filterFields{{name: "match", label: "Payload has field"}, {name: "text", label: "Payload contains"},
			{name: "from", label: "From"}, {name: "to", label: "To"}, {name: "offset", label: "Start at offset"}}.labels())
	case r.name == "limit-group" || r.name == "pause-group":
		group, partition := limitForms(r)
		for _, f := range []limitForm{group, partition} {
			all[f.concurrencyControl], all[f.rateControl+".messages"], all[f.rateControl+".perSeconds"] = f.concurrency.Label, f.messages.Label, f.period.Label
		}
	}
	return all
}

// rewordings replace the texts that are written for programs.
var rewordings = map[string]string{
	"Authentication required": "Enter an API key or a token.",
	"Bad token header":        "This is neither an API key nor a token. Check that you have pasted all of it.",
	"Unknown API key":         "This API key does not exist, or has been revoked.",
}

// requestPath matches the path to the only item of a request.
var requestPath = regexp.MustCompile(`^(body\.)?((jobs|items|operations)\[0\]|options)\.`)

// sentence returns an error as a sentence that names its field as the page does. The API's errors begin with the field.
func (r *request) sentence(err error) string {
	text := requestPath.ReplaceAllString(cmp.Or(rewordings[err.Error()], err.Error()), "")
	words := r.labels()
	field, rest, _ := strings.Cut(text, " ")
	if words["partition"] == "key" {
		rest = strings.NewReplacer("a partition", "a key", "its partition", "its key").Replace(rest)
	}
	subject := cmp.Or(words[field], field)
	if subject != "" && subject[0] <= unicode.MaxASCII && (subject != field || field == strings.ToLower(field)) { // an option keeps its spelling
		subject = capitalize(subject)
	}
	return strings.TrimSuffix(strings.TrimSpace(subject+" "+rest), ".") + "."
}

// errorTitle is the heading of a page that cannot be shown.
func errorTitle(status int) string {
	switch status {
	case http.StatusNotFound:
		return "Not found"
	case http.StatusForbidden:
		return "Not allowed"
	case http.StatusServiceUnavailable, http.StatusTooManyRequests:
		return "Try again later"
	}
	return "This page cannot be shown"
}

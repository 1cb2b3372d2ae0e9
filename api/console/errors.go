package console

import (
	"cmp"
	"maps"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

// labels maps the API's names of fields to the words of a page.
type labels map[string]string

var (
	commonLabels = labels{"transactionId": "transaction id", "messageId": "message id", "consumerGroup": "group", "uniqueKey": "unique key",
		"messageKey": "message key", "cron": "expression", "timezone": "time zone", "ns": "namespace", "fromStep": "the step"}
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
	case r.name == "enqueue" || r.name == "fire-schedule" && r.kind() == "task" || r.name == "create-schedule" && r.query.Get("kind") == "task":
		maps.Copy(all, jobLabels)
	case r.name == "jobs" || strings.HasSuffix(r.name, "-jobs"):
		maps.Copy(all, r.jobFilters().labels())
	case r.name == "dead-letters" || r.name == "redrive" || r.name == "purge":
		maps.Copy(all, deadLetterFilters.labels())
	case r.name == "seek":
		all["offset"], all["timestamp"] = "position", "position"
	case r.name == "create-queue":
		all["queue"] = "name"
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

// rewordings replace, in order, the parts of errors that are written for programs.
var rewordings = []struct {
	pattern *regexp.Regexp
	words   string
}{
	{regexp.MustCompile(`^((jobs|items|operations)\[0\]|options)\.`), ""},
	{regexp.MustCompile(`^(\S+): invalid integer$`), "$1 must be a whole number"},
	{regexp.MustCompile(`^(\S+): required .*`), "$1 is required"},
	{regexp.MustCompile(`must be a whole number of \d+ bits$`), "is out of range"},
	{regexp.MustCompile(`^(\S+): expected number <= `), "$1 must be at most "},
	{regexp.MustCompile(`^(\S+): expected number >= `), "$1 must be at least "},
	{regexp.MustCompile(`^(?i)bad body: invalid surrogate.*`), "payload has half of a surrogate pair"},
	{regexp.MustCompile(`^match must be JSON, such as .*`), `match must be a field and its value, such as user.id=7, or any JSON value`},
	{regexp.MustCompile(`^match must be JSON that the type jsonb accepts$`), `match has a number that is too large, or a character such as \u0000`},
	{regexp.MustCompile(`^after:? .*`), "the link to this page of the list is damaged. Open its first page"},
	{regexp.MustCompile(`^reference is not one that .*`), "this is not the reference of a job"},
	{regexp.MustCompile(`^Authentication required$`), "Enter an API key or a token"},
	{regexp.MustCompile(`^Bad token header$`), "This is neither an API key nor a token. Check that you have pasted all of it"},
	{regexp.MustCompile(`^(Invalid|Unsupported) token (\w+)$`), "The server does not accept the $2 of this token"},
	{regexp.MustCompile(`^Unknown API key$`), "This API key does not exist, or has been revoked"},
}

// dialogWords replaces the options of the API and of the command line with the controls of the console.
var dialogWords = strings.NewReplacer(
	"redrive it alone or use includeCaught (--include-caught)", "choose “Redrive them too”",
	"redrive it with fromStep (--from-step), from the first step", "select “Rewind”, and repeat it from the first step",
	"redrive it with fromStep (--from-step)", "select “Rewind”",
	"redrive it with allGroups (all_groups, --all-groups, or in SQL p_only_group => false)", "choose “Every group”",
	"redrive it from an earlier step", "rewind it to an earlier step",
	"its task has one_run_per, and its key", "its task runs only the newest job of a key, and its key",
	"uniqueKey", "unique key", "transactionId", "id", "fromStep", "“Repeat from”")

// jobWords replaces the words of the log with those of tasks.
var jobWords = strings.NewReplacer("a partition", "a key", "its partition", "its key", "the partition", "the key")

// horizonError matches the refusal of a delay that is too long.
var horizonError = regexp.MustCompile(`^(delayMs|deliverAt) must be at most (\d+)`)

// sentence returns an error as a sentence that names its field as the page does. The API's errors begin with the field.
func (r *request) sentence(err error) string {
	text := err.Error()
	for _, rewording := range rewordings {
		text = rewording.pattern.ReplaceAllString(text, rewording.words)
	}
	if match := horizonError.FindStringSubmatch(text); match != nil {
		ms, _ := strconv.ParseInt(match[2], 10, 64) // the API has printed it
		text = match[1] + " must be at most " + inSeconds.format(ms/1000)
	}
	words := r.labels()
	field, rest, _ := strings.Cut(text, " ")
	if rest = dialogWords.Replace(rest); words["partition"] == "key" {
		rest = jobWords.Replace(rest)
	}
	subject := cmp.Or(words[field], field)
	isOption := subject == field && (field != strings.ToLower(field) || r.query.Has(wasPrefix+field)) // it keeps its spelling
	if subject != "" && subject[0] <= unicode.MaxASCII && !isOption {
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

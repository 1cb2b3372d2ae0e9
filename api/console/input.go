package console

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"regent.local/regent/api/wire"
)

// unit is a suffix of a quantity and its multiplier.
type unit struct {
	suffix string
	size   int64
}

// units lists the suffixes of a quantity from the largest to the base unit.
type units []unit

var (
	inSeconds      = units{{"d", 86400}, {"h", 3600}, {"m", 60}, {"s", 1}}
	inMilliseconds = units{{"h", 3600_000}, {"m", 60_000}, {"s", 1000}, {"ms", 1}}
	inBytes        = units{{"TiB", 1 << 40}, {"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10}, {"B", 1}}
)

// format uses the largest unit that represents n exactly. Zero has the base unit, in which a bare number is read.
func (us units) format(n int64) string {
	for _, u := range us {
		if n > 0 && n%u.size == 0 || n == 0 && u.size == 1 {
			return strconv.FormatInt(n/u.size, 10) + u.suffix
		}
	}
	return strconv.FormatInt(n, 10)
}

// parse reads a whole number with an optional suffix.
func (us units) parse(field, text string) (int64, error) {
	text = strings.TrimSpace(text)
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n, nil
	}
	var suffixes []string
	for _, u := range us {
		n, err := strconv.ParseInt(strings.TrimSpace(strings.TrimSuffix(text, u.suffix)), 10, 64)
		if err == nil && n >= 0 && n <= math.MaxInt64/u.size {
			return n * u.size, nil
		}
		suffixes = append(suffixes, u.suffix)
	}
	if seconds, ok := parseSeconds(text); ok && slices.Equal(us, inSeconds) {
		return seconds, nil
	} else if ok && slices.Equal(us, inMilliseconds) {
		return 1000 * seconds, nil
	}
	if len(us) == 0 {
		return 0, wire.BadField(field, "must be a whole number")
	}
	return 0, wire.BadField(field, "must be a whole number, optionally followed by one of "+strings.Join(suffixes, ", "))
}

// durationPart matches the first part of a duration such as "1h 30m", "5 minutes" or "an hour". It refuses M, which often means months.
var durationPart = regexp.MustCompile(`^(?i)(\d{1,9}|an? ) *(weeks?|w|days?|d|hours?|hrs?|h|minutes?|mins?|(?-i:m)|seconds?|secs?|s) *`)

// parseSeconds reads a duration with units, of at most 68 years.
func parseSeconds(text string) (seconds int64, ok bool) {
	sizes := map[byte]int64{'w': 7 * 86400, 'd': 86400, 'h': 3600, 'm': 60, 's': 1}
	for text = strings.TrimSpace(text); ; {
		part := durationPart.FindStringSubmatch(text)
		if part == nil {
			return 0, false
		}
		n, err := strconv.ParseInt(part[1], 10, 64)
		if err != nil { // an article
			n = 1
		}
		if seconds, text = seconds+n*sizes[strings.ToLower(part[2])[0]], text[len(part[0]):]; text == "" || seconds > math.MaxInt32 {
			return seconds, seconds <= math.MaxInt32
		}
	}
}

func parseInt(field, text string) (int64, error) { return units{}.parse(field, text) }

// parseName reads a name that is compared exactly. Space around it is usually left from pasting, and would silently make it
// another key, so it counts only inside quotes.
func parseName(field, text string) (string, error) {
	if text != strings.TrimSpace(text) {
		return "", wire.BadField(field, "begins or ends with a space. Remove that, or enter "+strconv.Quote(text)+" with the quotes if it is meant")
	}
	if name, isQuoted := unquoteName(text); isQuoted {
		return name, nil
	}
	return text, nil
}

// unquoteName removes the quotes around a name that needs them. Any others are a part of the name.
func unquoteName(text string) (name string, isQuoted bool) {
	name, err := strconv.Unquote(text)
	return name, err == nil && text[0] == '"' && needsQuotes(name)
}

// needsQuotes reports whether a name has space around it, or would be taken for another one in quotes.
func needsQuotes(name string) bool {
	_, isQuoted := unquoteName(name)
	return isQuoted || name != strings.TrimSpace(name)
}

// formatName returns a name as parseName reads it.
func formatName(name string) string {
	if needsQuotes(name) {
		return strconv.Quote(name)
	}
	return name
}

// nameFields are the fields of all dialogs that parseName reads.
var nameFields = []string{"queue", "partition", "key", "messageKey", "uniqueKey", "transactionId"}

// resolveNames rewrites the named values, where present, as parseName reads them.
func resolveNames(form url.Values, fields ...string) error {
	for _, field := range fields {
		if form.Has(field) {
			name, err := parseName(field, form.Get(field))
			if err != nil {
				return err
			}
			form.Set(field, name)
		}
	}
	return nil
}

const jsonHint = `Any JSON value, such as {"user": 7}. A text needs double quotes.`

// parseJSON returns a value as it was typed, without the space around it.
func parseJSON(field, text string) (value json.RawMessage, err error) {
	if strings.TrimSpace(text) == "" {
		return nil, wire.BadField(field, "is empty. Enter a JSON value, or null for none")
	}
	err = json.Unmarshal([]byte(text), &value)
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		line := 1 + strings.Count(text[:max(syntax.Offset-1, 0)], "\n")
		return nil, wire.BadField(field, fmt.Sprintf("is not valid JSON in line %d. Names and texts need double quotes, and every bracket must be closed", line))
	}
	return value, err
}

// epoch precedes every message.
const epoch = "1970-01-01T00:00:00Z"

// parseTime reads a relative time, RFC 3339, or a date and time in UTC as the console shows it.
func parseTime(field, text string) (time.Time, error) {
	text = strings.TrimSuffix(strings.TrimSpace(text), " UTC")
	if amount, word, _ := strings.CutLast(text, " "); strings.EqualFold(word, "ago") {
		if seconds, ok := parseSeconds(amount); ok {
			return time.Now().Add(-time.Duration(seconds) * time.Second).Truncate(time.Second), nil
		}
	}
	if strings.EqualFold(text, "now") {
		return time.Now(), nil
	}
	for _, layout := range []string{time.RFC3339, time.DateTime, "2006-01-02T15:04:05", "2006-01-02 15:04", time.DateOnly} {
		if at, err := time.Parse(layout, text); err == nil {
			return at, nil
		}
	}
	return time.Time{}, wire.BadField(field, `must be a time such as "15m ago", 2026-12-01 14:30 (UTC) or RFC 3339`)
}

func timestamp(at time.Time) string { return at.UTC().Format(time.RFC3339Nano) }

// resolveTimes rewrites the named parameters, where present, as RFC 3339.
func resolveTimes(query url.Values, names ...string) error {
	for _, name := range names {
		if query.Has(name) {
			at, err := parseTime(name, query.Get(name))
			if err != nil {
				return err
			}
			query.Set(name, timestamp(at))
		}
	}
	return nil
}

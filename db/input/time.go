package input

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const timeExamples = `2026-12-01, 2026-12-01T08:00:00+02:00, now or "15m ago"`

var (
	// The groups are date, hour and minute, seconds, and the offset's sign, hours and minutes.
	timestamp = regexp.MustCompile(`^(\d{4}-\d\d-\d\d)(?:[t ](\d?\d:\d\d)(:\d\d(?:[.,]\d+)?)?` +
		`(?: ?(?:z|utc|gmt)| ?([-+ ])(\d\d)(?::?(\d\d))?)?)?$`)
	// Only the years 2001 to 2033, so that a compact date such as 2026120108 is no Unix time.
	unixTime = regexp.MustCompile(`^1\d{9}(\d{3})?$`)
)

// Time parses "now", a Duration followed by "ago", Unix seconds or milliseconds, or an
// ISO 8601 date with an optional time and offset, as RFC 3339 and PostgreSQL write it.
// Without an offset the time is UTC. A space before an unsigned offset is read as the
// plus sign that URL decoding replaced.
func Time(s string, now time.Time) (time.Time, error) {
	text := strings.TrimSpace(s)
	lower := strings.ToLower(text)
	switch m := timestamp.FindStringSubmatch(lower); {
	case lower == "now":
		return now, nil
	case strings.HasSuffix(lower, " ago"):
		if d, err := Duration(text[:len(text)-len(" ago")]); err == nil {
			return now.Add(-d), nil
		}
	case unixTime.MatchString(text):
		millis, err := strconv.ParseInt((text + "000")[:13], 10, 64)
		return time.UnixMilli(millis).UTC(), err
	case m != nil:
		offset := cmp.Or(strings.TrimSpace(m[4]), "+") + cmp.Or(m[5], "00") + ":" + cmp.Or(m[6], "00")
		if t, err := time.Parse(time.RFC3339, m[1]+"T"+cmp.Or(m[2], "00:00")+cmp.Or(m[3], ":00")+offset); err == nil {
			return t.UTC(), nil
		}
	}
	return time.Time{}, fmt.Errorf("%.80q is not a time like %s", s, timeExamples)
}

// Position is a place in a log: its start, its end or a time.
type Position struct {
	Start, End bool
	// Time is the Unix epoch for Start and the current time for End.
	Time time.Time
}

// ParsePosition parses a Time, the start of a log (all, earliest, beginning, start,
// oldest) or its end (new, latest, end, newest).
func ParsePosition(s string, now time.Time) (Position, error) {
	switch fold(s) {
	case "all", "earliest", "beginning", "start", "oldest":
		return Position{Start: true, Time: time.Unix(0, 0).UTC()}, nil
	case "new", "latest", "end", "newest":
		return Position{End: true, Time: now}, nil
	}
	t, err := Time(s, now)
	if err != nil {
		return Position{}, fmt.Errorf("%.80q is not earliest, latest or a time like %s", s, timeExamples)
	}
	return Position{Time: t}, nil
}

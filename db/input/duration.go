package input

import (
	"fmt"
	"math"
	"regexp"
	"strings"
	"time"
)

var (
	durationTerm = regexp.MustCompile(`^([0-9]+\.?[0-9]*|\.[0-9]+)\s*(\pL+)\s*`)
	isoDuration  = regexp.MustCompile(`^p((?:[0-9.]+[wd])*)(?:t((?:[0-9.]+[hms])+))?$`)
)

// Duration parses a non-negative duration: "90s", "1h30m", "1.5d", "2 weeks" or
// ISO 8601 "PT30S". A day is 24 hours. Numbers without a unit, other than 0, are
// rejected, and so are months and years, which have no fixed length.
func Duration(s string) (time.Duration, error) {
	rest := strings.TrimPrefix(strings.TrimSpace(s), "+")
	if m := isoDuration.FindStringSubmatch(strings.ToLower(rest)); m != nil {
		rest = m[1] + m[2]
	}
	switch {
	case rest == "0":
		return 0, nil
	case strings.HasPrefix(rest, "-"):
		return 0, fmt.Errorf("duration %.80q is negative", s)
	}
	var total time.Duration
	for {
		m := durationTerm.FindStringSubmatch(rest)
		if m == nil {
			break
		}
		unit, factor := durationUnit(m[2])
		d, err := time.ParseDuration(m[1] + unit)
		if err != nil || d > (math.MaxInt64-total)/factor {
			break
		}
		total += d * factor
		if rest = rest[len(m[0]):]; rest == "" {
			return total, nil
		}
	}
	return 0, fmt.Errorf("%.80q is not a duration like 30s, 15m or 7d", s)
}

// durationUnit translates a unit into a multiple of one that time.ParseDuration knows.
func durationUnit(name string) (unit string, factor time.Duration) {
	switch strings.ToLower(name) {
	case "ms", "msec", "millisecond", "milliseconds":
		return "ms", 1
	case "s", "sec", "secs", "second", "seconds":
		return "s", 1
	case "min", "mins", "minute", "minutes": // not "M", which may mean months
		return "m", 1
	case "h", "hr", "hrs", "hour", "hours":
		return "h", 1
	case "d", "day", "days":
		return "h", 24
	case "w", "week", "weeks":
		return "h", 7 * 24
	}
	return name, 1
}

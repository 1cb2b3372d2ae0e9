package ui

import (
	"bytes"
	"encoding/hex"
	"encoding/json/jsontext"
	"fmt"
	"io"
	"math"
	"regexp"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
)

// Unknown stands for a value that has not been measured or does not apply.
const Unknown = "–"

// Count formats a whole number with thousands separators.
func Count[N int | int32 | int64](n N) Node { return Text(humanize.Comma(int64(n))) }

// Bytes formats a size.
func Bytes(n int64) Node { return Text(humanize.IBytes(uint64(max(n, 0)))) }

// Seconds formats a duration given in seconds.
func Seconds[N int32 | int64 | float64](n N) Node { return Text(FormatSeconds(float64(n))) }

// Optional formats a value, or shows a dash if it is nil.
func Optional[T any](value *T, format func(T) Node) Node {
	if value == nil {
		return Muted(Unknown)
	}
	return format(*value)
}

// Plural returns a count and a noun whose plural ends in s.
func Plural[N int | int32 | int64](n N, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return humanize.Comma(int64(n)) + " " + noun
}

// FormatNumber rounds to a whole number from 100 on, and to three significant digits below.
func FormatNumber(n float64) string {
	if n >= 100 {
		return humanize.Comma(int64(math.Round(n)))
	}
	return fmt.Sprintf("%.3g", n)
}

// FormatSeconds returns the two largest units of a duration, such as "3h 5m".
func FormatSeconds(seconds float64) string {
	if seconds > 0 && seconds < 1 {
		return FormatNumber(seconds*1000) + "ms"
	}
	if seconds > 1 && seconds < 10 {
		return fmt.Sprintf("%.2gs", seconds)
	}
	whole := int64(max(seconds, 0))
	amounts, units := []int64{whole / 86400, whole / 3600 % 24, whole / 60 % 60, whole % 60, 0}, "dhms"
	for i, amount := range amounts {
		switch {
		case amount == 0:
		case amounts[i+1] == 0:
			return fmt.Sprintf("%d%c", amount, units[i])
		default:
			return fmt.Sprintf("%d%c %d%c", amount, units[i], amounts[i+1], units[i+1])
		}
	}
	return "0s"
}

// Relative returns the distance of a time from now, such as "5m ago" or "in 30s".
func Relative(t time.Time) string {
	seconds := float64(time.Now().Unix() - t.Unix())
	switch {
	case seconds > 0:
		return FormatSeconds(seconds) + " ago"
	case seconds < 0:
		return "in " + FormatSeconds(-seconds)
	}
	return "just now"
}

// UTC formats a time to the second.
func UTC(t time.Time) string { return t.UTC().Format(time.DateTime) + " UTC" }

// DisplayName quotes a name that would be invisible or ambiguous because of its white space.
func DisplayName(name string) string {
	if name == "" || strings.Join(strings.Fields(name), " ") != name {
		return fmt.Sprintf("%q", name)
	}
	return name
}

var lineBreak = regexp.MustCompile(`\s*[\r\n]\s*`)

// oneLine joins the lines of a text, because the style sheet preserves all white space for the sake of names.
func oneLine(text string) string { return lineBreak.ReplaceAllString(text, " ") }

// optionText preserves repeated spaces in an option element, where no style can.
func optionText(label string) string { return strings.ReplaceAll(label, "  ", "\u00a0\u00a0") }

// payloadLimit is the number of bytes of a payload that a page shows.
const payloadLimit = 64 << 10

// AsText returns the beginning of a text, and whether there is more.
func AsText(payload []byte) (text string, cut bool) {
	return strings.ToValidUTF8(string(payload[:min(len(payload), payloadLimit)]), "\uFFFD"), len(payload) > payloadLimit
}

// AsHex returns the beginning of a payload as hexdump -C prints it, and whether there is more.
func AsHex(payload []byte) (text string, cut bool) {
	return hex.Dump(payload[:min(len(payload), payloadLimit)]), len(payload) > payloadLimit
}

// AsJSON formats JSON without changing its numbers or strings. It stops at payloadLimit, because
// indentation grows with the square of the nesting depth.
func AsJSON(payload []byte) (text string, cut bool) {
	var out strings.Builder
	lenient := []jsontext.Options{jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true)}
	decoder := jsontext.NewDecoder(bytes.NewReader(payload), lenient...)
	encoder := jsontext.NewEncoder(&out, append(lenient, jsontext.WithIndent("  "), jsontext.PreserveRawStrings(true))...)
	var err error
	for err == nil && out.Len() <= payloadLimit {
		var token jsontext.Token
		if token, err = decoder.ReadToken(); err == nil {
			err = encoder.WriteToken(token)
		}
	}
	text = strings.TrimSuffix(out.String(), "\n")
	if err != nil && err != io.EOF {
		text = string(payload)
	}
	return AsText([]byte(text))
}

package term

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"regent.local/regent/db/input"
)

// DurationFlag is a flag that takes what input.Duration takes.
type DurationFlag time.Duration

// Set implements pflag.Value.
func (f *DurationFlag) Set(s string) error {
	d, err := input.Duration(s)
	*f = DurationFlag(d)
	return err
}

// String writes without zero parts: 1m, not 1m0s. Help texts show no default
// for a flag that reads "0".
func (f *DurationFlag) String() string {
	if *f == 0 {
		return "0"
	}
	s := time.Duration(*f).String()
	s = strings.Replace(s, "m0s", "m", 1)
	return strings.Replace(s, "h0m", "h", 1)
}

// Type implements pflag.Value.
func (f *DurationFlag) Type() string { return "duration" }

// sizeUnits are in bytes; longer names come first, since they end in shorter ones.
var sizeUnits = []struct {
	name  string
	bytes int64
}{
	{"kib", 1 << 10}, {"mib", 1 << 20}, {"gib", 1 << 30}, {"tib", 1 << 40},
	{"ki", 1 << 10}, {"mi", 1 << 20}, {"gi", 1 << 30}, {"ti", 1 << 40},
	{"kb", 1e3}, {"mb", 1e6}, {"gb", 1e9}, {"tb", 1e12}, {"b", 1},
}

// ParseSize parses a byte count such as 64KiB, 1.5MB or 100. Unlike humanize.ParseBytes, it does
// not read "1,5MB" as 15 MB or round.
func ParseSize(s string) (int64, error) {
	number, unit := strings.ToLower(strings.TrimSpace(s)), int64(1)
	for _, u := range sizeUnits {
		if rest, ok := strings.CutSuffix(number, u.name); ok {
			number, unit = strings.TrimSpace(rest), u.bytes
			break
		}
	}
	n, err := strconv.ParseFloat(number, 64)
	if err != nil || n < 0 || n*float64(unit) >= math.MaxInt64 || math.IsNaN(n) {
		return 0, fmt.Errorf("%q is not a size like 64KiB or 10MB", s)
	}
	bytes := n * float64(unit)
	if bytes != math.Trunc(bytes) {
		return 0, fmt.Errorf("%q is not a whole number of bytes", s)
	}
	return int64(bytes), nil
}

// SizeFlag is a flag that takes what ParseSize takes.
type SizeFlag int64

// Set implements pflag.Value.
func (f *SizeFlag) Set(s string) error {
	n, err := ParseSize(s)
	*f = SizeFlag(n)
	return err
}

// String implements pflag.Value.
func (f *SizeFlag) String() string { return FormatSize(int64(*f)) }

// Type implements pflag.Value.
func (f *SizeFlag) Type() string { return "size" }

// FormatSize writes bytes with a binary unit: 512B, 64KiB, 1.5GiB.
func FormatSize(n int64) string {
	unit, value := "B", float64(n)
	for _, next := range []string{"KiB", "MiB", "GiB", "TiB"} {
		if value < 1024 {
			break
		}
		unit, value = next, value/1024
	}
	return strings.TrimSuffix(strconv.FormatFloat(value, 'f', 1, 64), ".0") + unit
}

// Count formats n with the singular or plural of noun.
func Count(n int64, noun string) string {
	switch {
	case n == 1:
	case strings.HasSuffix(noun, "ch"):
		noun += "es"
	default:
		noun += "s"
	}
	return humanize.Comma(n) + " " + noun
}

// IsControl reports whether r is an ASCII control character, which names may not contain.
func IsControl(r rune) bool { return r < ' ' || r == 0x7f }

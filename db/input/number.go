package input

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

var leadingZeros = regexp.MustCompile(`^([+-]?)0[0_]*([0-9])`)

// Int parses a whole number. A leading zero does not make it octal: "030" is 30.
// Underscores may group digits; commas and dots are rejected as ambiguous.
func Int(s string) (int64, error) {
	n, err := strconv.ParseInt(leadingZeros.ReplaceAllString(strings.TrimSpace(s), "$1$2"), 0, 64)
	if err != nil {
		return 0, fmt.Errorf("%.80q is not a whole number", s)
	}
	return n, nil
}

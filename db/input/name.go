// Package input parses times, durations, numbers, enumerations and field names as
// people write them. Flags, manifests and HTTP parameters share these rules.
//
// Empty and ambiguous text is an error, never a default. Errors quote the value;
// the caller adds the name of the field.
package input

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/agnivade/levenshtein"
)

var separators = strings.NewReplacer("_", "", "-", "", " ", "")

func fold(s string) string { return separators.Replace(strings.ToLower(strings.TrimSpace(s))) }

// Match returns the known name that s spells, ignoring case, spaces, hyphens and
// underscores: "dry_run" matches "dryRun".
func Match(s string, known ...string) (name string, ok bool) {
	folded := fold(s)
	for _, name := range known {
		if name == s || fold(name) == folded {
			return name, true
		}
	}
	return "", false
}

// Member is Match for the name of a JSON member, in which decoders do not ignore spaces.
func Member(s string, known ...string) (name string, ok bool) {
	if strings.ContainsFunc(s, unicode.IsSpace) {
		return "", false
	}
	return Match(s, known...)
}

// IsLookalike reports whether s is not a known name, but differs from one only in case, spaces or punctuation.
func IsLookalike(s string, known ...string) bool {
	_, ok := Match(strings.Join(strings.FieldsFunc(s, unicode.IsPunct), ""), known...)
	return ok && !slices.Contains(known, s)
}

// Near returns the known names that s is probably a misspelling of: those with the
// smallest edit distance, at most 2, or else those that extend or abbreviate it.
func Near(s string, known ...string) []string {
	s = fold(s)
	if s == "" || len(s) > 100 {
		return nil
	}
	var nearest, prefixed []string
	best := min(2, max(len(s)/2, 1))
	for _, name := range known {
		folded := fold(name)
		switch d := levenshtein.ComputeDistance(s, folded); {
		case d < best:
			best, nearest = d, []string{name}
		case d == best:
			nearest = append(nearest, name)
		case strings.HasPrefix(folded, s), strings.HasPrefix(s, folded):
			prefixed = append(prefixed, name)
		}
	}
	if nearest == nil {
		return prefixed
	}
	return nearest
}

// Enum returns the value that s matches (see Match), or an error that lists the values.
func Enum(s string, values ...string) (string, error) {
	if value, ok := Match(s, values...); ok {
		return value, nil
	}
	return "", fmt.Errorf("%.80q is not one of %s", s, strings.Join(values, ", "))
}

// Bool parses true, t, yes, y, on and 1, and their opposites, in any case.
func Bool(s string) (bool, error) {
	switch strings.ToLower(strings.TrimSpace(s)) {
	case "true", "t", "yes", "y", "on", "1":
		return true, nil
	case "false", "f", "no", "n", "off", "0":
		return false, nil
	}
	return false, fmt.Errorf("%.80q is neither true nor false", s)
}

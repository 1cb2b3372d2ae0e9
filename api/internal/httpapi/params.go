package httpapi

import (
	"encoding/json/jsontext"
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/input"
)

// maxListed is the largest page size.
const maxListed = 1000

// millisLayout is the format of timestamps on the management routes.
const millisLayout = "2006-01-02T15:04:05.000Z"

// named is a field and its value.
type named struct{ field, value string }

func checkNames(names ...named) *wire.Error {
	for _, n := range names {
		if invalid := checkName(n.field, n.value); invalid != nil {
			return invalid
		}
	}
	return nil
}

// checkName returns a 400 error for an invalid name. The empty name is valid.
func checkName(field, value string) *wire.Error {
	switch {
	case !utf8.ValidString(value):
		return wire.BadField(field, "is not valid UTF-8")
	case utf8.RuneCountInString(value) > ident.MaxName:
		return wire.BadField(field, fmt.Sprintf("is longer than %d characters", ident.MaxName))
	case strings.IndexFunc(value, func(r rune) bool { return r < ' ' || r == unicode.MaxASCII }) >= 0:
		return wire.BadField(field, "holds a control character")
	}
	return nil
}

// readPosition rewrites a position in a log, such as "earliest" or "1h ago", as a time that PostgreSQL reads.
// Other text is left for PostgreSQL to parse or reject.
func readPosition(text string) string {
	now := time.Now()
	position, err := input.ParsePosition(text, now)
	switch {
	case err != nil:
		return text
	case position.Time.Equal(now):
		return "now" // by the database's clock
	}
	return position.Time.UTC().Format(codec.TimeLayout)
}

// text decodes a JSON string that is known to be valid.
func text(raw jsontext.Value) string {
	decoded, _ := jsontext.AppendUnquote(nil, raw)
	return string(decoded)
}

package codec

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"

	"regent.local/regent/api/wire"
	"regent.local/regent/db/input"
)

// MaxMembers is the most members that CheckLengths allows an object.
const MaxMembers = 10_000

// CheckLengths returns a 413 error if an array in body has more than maxItems elements, unless that is 0, or an object
// more than MaxMembers. Call it before unmarshalling, which needs up to a hundred times the size of short elements in
// memory. The members named in opaque hold the user's own data, which may have any length. Invalid JSON, and a body with
// few elements in all, are left to the caller's own checks.
func CheckLengths(body []byte, maxItems int, opaque ...string) error {
	if bytes.Count(body, []byte{','}) < MaxMembers {
		return nil
	}
	decoder := jsontext.NewDecoder(bytes.NewBuffer(body), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	for {
		token, err := decoder.ReadToken()
		if err != nil || decoder.StackDepth() == 0 {
			return nil
		}
		kind, length := decoder.StackIndex(decoder.StackDepth())
		limit := maxItems
		if kind == '{' {
			if length%2 == 0 { // names and values are counted separately
				continue
			}
			length, limit = length/2+1, MaxMembers
		}
		if limit > 0 && length > int64(limit) {
			name := cmp.Or(decoder.StackPointer().Parent().LastToken(), "body")
			return CheckCount(wire.Clip(name, 64), int(length), limit)
		}
		if kind == '{' {
			if _, skip := input.Match(token.String(), opaque...); skip && decoder.SkipValue() != nil {
				return nil
			}
		}
	}
}

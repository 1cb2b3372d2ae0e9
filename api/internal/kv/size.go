package kv

import (
	"bytes"
	"encoding/json/jsontext"
	"fmt"
	"net/http"

	"regent.local/regent/api/wire"
	"regent.local/regent/db/input"
)

// spareTokens is the allowance for the members of an operation other than its value and its keys.
const spareTokens = 4096

// checkSize rejects the operation at the start of text if it has more JSON tokens than a valid one can have. PostgreSQL
// would need many times their size to convert them to jsonb, before the stored functions could apply the exact limits.
// Invalid JSON is left to the caller's decoder.
func (c Config) checkSize(text []byte, where string) error {
	// Apart from closing brackets, every token but one takes at least two bytes as PostgreSQL prints it.
	valueTokens := c.MaxValueBytes/2 + 1
	limit := valueTokens + c.MaxKeys + spareTokens
	if len(text) <= limit {
		return nil
	}
	decoder := jsontext.NewDecoder(bytes.NewBuffer(text), jsontext.AllowDuplicateNames(true))
	member, memberStart := "", 0
	for tokens := 0; tokens <= limit; {
		token, err := decoder.ReadToken()
		if err != nil || decoder.StackDepth() == 0 {
			return nil
		}
		if kind, length := decoder.StackIndex(1); decoder.StackDepth() == 1 && kind == '{' && length%2 == 1 {
			member, memberStart = token.String(), tokens
		}
		if token.Kind() != ']' && token.Kind() != '}' {
			tokens++
		}
	}
	switch name, _ := input.Match(member, memberNames...); {
	case name == "value" && limit-memberStart > valueTokens:
		return tooLarge("kv_value_too_large", where+".value", fmt.Sprintf("is larger than %d bytes", c.MaxValueBytes))
	case name == "keys" && limit-memberStart > c.MaxKeys:
		return badMember("kv_too_many_keys", where, name, fmt.Sprintf("may have at most %d elements", c.MaxKeys))
	}
	return tooLarge("kv_operation_too_large", where, "has too many members or elements")
}

func tooLarge(reason, field, problem string) *wire.Error {
	e := wire.CodedError(http.StatusRequestEntityTooLarge, "payload_too_large", reason, field+" "+problem)
	e.Invalid = field
	return e
}

package httpapi

import (
	"bytes"
	"encoding/json/jsontext"
	"fmt"
	"net/http"
	"strings"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
)

// maxTokens limits the names, values and brackets of a body that is decoded into maps and slices.
// Each can take over 30 times its length in memory.
const maxTokens = 1_000_000

var errTooManyTokens = func() *wire.Error {
	e := wire.NewError(http.StatusRequestEntityTooLarge, "", fmt.Sprintf("body: has more than %d JSON tokens", maxTokens))
	e.Invalid = "body"
	return e
}()

// hasTooManyTokens reports whether a body exceeds maxTokens. It leaves invalid JSON to the decoder.
func hasTooManyTokens(body []byte) bool {
	if len(body) <= maxTokens {
		return false
	}
	decoder := jsontext.NewDecoder(bytes.NewBuffer(body))
	for range maxTokens + 1 {
		if _, err := decoder.ReadToken(); err != nil {
			return false
		}
	}
	return true
}

// readTypedBody decodes the body of a typed operation. Huma also builds a generic copy to validate it.
func readTypedBody(body []byte, into any) error {
	outline := withoutPayloads(body)
	if hasTooManyTokens(outline) {
		return errTooManyTokens
	}
	if invalid := codec.Unmarshal(outline, into); invalid != nil {
		return invalid
	}
	if _, generic := into.(*any); generic || len(outline) == len(body) {
		return nil
	}
	if invalid := codec.Unmarshal(body, into, jsontext.AllowDuplicateNames(true)); invalid != nil {
		return invalid
	}
	return nil
}

// payloadMembers has, for each list in a body whose elements carry payloads, their member and a short value of its type.
var payloadMembers = map[string]struct{ name, placeholder string }{"jobs": {"payload", "0"}, "batches": {"values", "[]"}}

// withoutPayloads returns a body with a placeholder for each longer one of payloadMembers. As in a push, a payload is never
// decoded, so it can have any number of tokens, repeated names and numbers of any size.
func withoutPayloads(body []byte) []byte {
	decoder := newLenientDecoder(body)
	var outline []byte
	var member struct{ name, placeholder string }
	copied := 0
	for {
		token, err := decoder.ReadToken()
		depth := decoder.StackDepth()
		if outline == nil && (err != nil || depth == 0) {
			return body
		} else if err != nil || depth == 0 {
			return append(outline, body[copied:]...)
		}
		if kind, length := decoder.StackIndex(depth); kind != '{' || length%2 == 0 {
			continue // not a name
		}
		if depth == 1 {
			member = payloadMembers[strings.ToLower(token.String())]
		} else if member.name != "" && depth == 3 && strings.EqualFold(token.String(), member.name) {
			if payload, _ := decoder.ReadValue(); len(payload) > len(member.placeholder) {
				end := int(decoder.InputOffset())
				outline, copied = append(append(outline, body[copied:end-len(payload)]...), member.placeholder...), end
			}
		}
	}
}

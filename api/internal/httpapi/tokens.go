package httpapi

import (
	"bytes"
	"fmt"
	"net/http"

	"github.com/go-json-experiment/json/jsontext"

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
	if lenient, ok := into.(bodyDecoder); ok {
		lenient.decode(body)
		return nil
	}
	if hasTooManyTokens(body) {
		return errTooManyTokens
	}
	return readJSON(body, into)
}

package httpapi

import (
	"bytes"
	"reflect"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/wire"
)

// lenientBody is a Body that Huma documents and decodes as a T, but never rejects. It is for released routes that
// accept more than their schema or have error texts of their own. T must hold no maps or slices, because maxTokens does
// not apply.
type lenientBody[T any] struct {
	value T
	err   error // from decoding
	given bool  // the body is more than white space
}

// bodyDecoder is a lenientBody of any type.
type bodyDecoder interface{ decode(body []byte) }

func (b *lenientBody[T]) decode(body []byte) {
	b.given, b.err = len(bytes.TrimSpace(body)) > 0, readJSON(body, &b.value)
}

// Schema implements huma.SchemaProvider.
func (lenientBody[T]) Schema(r huma.Registry) *huma.Schema {
	return r.Schema(reflect.TypeFor[T](), true, "")
}

// get returns the value, or a 400 error if the body is not a T.
func (b *lenientBody[T]) get() (T, *wire.Error) {
	if b.err != nil {
		return b.value, wire.BadRequest("bad body: " + reasonOf(b.err))
	}
	return b.value, nil
}

package httpapi

import (
	"strings"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/wire"
)

const (
	// maxWholePayload is the size in bytes of the largest payload that a list with previews returns.
	maxWholePayload = 16 << 10
	// previewBytes is how much it returns of a larger one.
	previewBytes = 1000
)

// Previewing is the parameter of the lists that contain payloads. It is exported because Huma ignores embedded types that are not.
type Previewing struct {
	Preview boolParam `query:"preview" doc:"With true, a payload of more than 16 KiB is null, and payloadPreview has its beginning." example:"true"`
}

// payloadView decides how a response shows stored payloads.
type payloadView struct {
	encryption.Cipher
	previews bool
}

// maxChars is the number of characters that a list needs of each payload, or nil for all. With one more than can be returned
// whole, the length tells whether the payload has been cut.
func maxChars(previews bool) *int32 {
	if !previews {
		return nil
	}
	return new(int32(maxWholePayload + 1))
}

func (v payloadView) cuts(stored *string) bool {
	return v.previews && len(codec.Deref(stored)) > maxWholePayload
}

// appendPayload appends a payload under each of its names, or else its preview.
func (v payloadView) appendPayload(out []byte, stored *string, names ...string) (_ []byte, encrypted bool) {
	text := "null"
	if v.cuts(stored) {
		out, encrypted = appendPreview(out, *stored)
	} else {
		text, encrypted = v.Display(stored)
	}
	for _, name := range names {
		out = codec.AppendData(append(out, `,"`+name+`":`...), text)
	}
	return out, encrypted
}

// maxBytes is maxChars for the functions that make previews themselves.
func maxBytes(previews bool) *int32 {
	if !previews {
		return nil
	}
	return new(int32(maxWholePayload))
}

// appendPreview appends the preview of a large payload. That of an encrypted one is empty, because a part cannot be decrypted.
func appendPreview(out []byte, part string) (_ []byte, encrypted bool) {
	part = wire.Clip(part, previewBytes)
	if ciphertext, found := strings.CutPrefix(part, `{"encrypted":"`); found && !strings.ContainsAny(ciphertext, `" `) {
		part, encrypted = "", true
	}
	return codec.AppendText(append(out, `,"payloadPreview":`...), part), encrypted
}

// listBuffer returns a buffer with room for rows that have payloads of these sizes. Growing it would copy them several times.
func listBuffer[Row any](rows []Row, payloadBytes func(*Row) int) []byte {
	size := 256
	for i := range rows {
		size += 800 + payloadBytes(&rows[i])
	}
	return make([]byte, 0, size)
}

package ident

import (
	"encoding/base64"
	"strconv"
	"time"
)

// A Position says where the search for a job begins. The zero value says nothing.
type Position struct {
	kind  byte
	value int64
}

// AtOffset is the position of a stored message.
func AtOffset(offset int64) Position { return Position{'#', offset} }

// NotBefore is the position of a message that is stored at the given time or later.
func NotBefore(at time.Time) Position { return Position{'@', max(at.UnixMilli(), 0)} }

// AppendReference appends the reference of a job, as queen.reference_v1 defines it.
func AppendReference[ID string | []byte](out []byte, queue, partition string, id ID, at Position) []byte {
	const separator = 0x1f
	text := make([]byte, 0, 192) // usually stays on the stack
	text = append(append(text, queue...), separator)
	text = append(append(text, partition...), separator)
	text = append(append(text, id...), separator)
	if at.kind == '@' {
		text = append(text, '@')
	}
	if at.kind != 0 {
		text = strconv.AppendInt(text, at.value, 10)
	}
	return base64.RawURLEncoding.AppendEncode(out, text)
}

// Reference returns the reference of a job.
func Reference(queue, partition, id string, at Position) string {
	return string(AppendReference(nil, queue, partition, id, at))
}

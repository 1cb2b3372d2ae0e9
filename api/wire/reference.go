package wire

import (
	"encoding/base64"
	"strconv"
	"strings"
	"time"
)

// A JobPosition says where the search for a job begins. The zero value says nothing. A positive one is an offset and a
// negative one a time in milliseconds, each one further from zero than it is.
type JobPosition int64

// AtOffset is the position of a stored message. A negative offset says nothing.
func AtOffset(offset int64) JobPosition { return JobPosition(max(offset+1, 0)) }

// NotBefore is the position of a message that is stored at the given time or later.
func NotBefore(at time.Time) JobPosition { return JobPosition(-max(at.UnixMilli(), 0) - 1) }

// AppendReference appends the reference of a job, as queen.reference_v1 defines it.
func AppendReference[ID string | []byte](out []byte, queue, partition string, id ID, at JobPosition) []byte {
	const separator = 0x1f
	text := make([]byte, 0, 192) // usually stays on the stack
	text = append(append(text, queue...), separator)
	text = append(append(text, partition...), separator)
	text = append(append(text, id...), separator)
	switch {
	case at > 0:
		text = strconv.AppendInt(text, int64(at)-1, 10)
	case at < 0:
		text = strconv.AppendInt(append(text, '@'), -int64(at)-1, 10)
	}
	return base64.RawURLEncoding.AppendEncode(out, text)
}

// Reference returns the reference of a job.
func Reference(queue, partition, id string, at JobPosition) string {
	return string(AppendReference(nil, queue, partition, id, at))
}

// ReferenceFields returns the queue, partition, id and position of a reference, or nil for any other text.
func ReferenceFields(text string) []string {
	decoded, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(text, "="))
	if fields := strings.Split(string(decoded), "\x1f"); err == nil && len(fields) == 4 {
		return fields
	}
	return nil
}

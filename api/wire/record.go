package wire

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"time"
	"unicode"
	"unicode/utf8"
)

// Record is a message as its producer sent it. The parts of a Kafka record that a message has no place for are stored
// in reserved headers, which DecodeRecord applies.
type Record struct {
	Value     []byte
	IsEncoded bool           // Value is not the JSON payload, but the bytes that this stands for
	Key       []byte         // nil if there is none
	Headers   []RecordHeader // by name, unless a Kafka producer's own list is stored
	Time      *time.Time     // the timestamp of a Kafka record
}

// RecordHeader is a header of a Record. A nil Value is null.
type RecordHeader struct{ Name, Value []byte }

// DecodeRecord returns the record of a message, for display. As for a Kafka consumer, a reserved header that is
// malformed stays an ordinary one.
func DecodeRecord(data []byte, key *string, headers Headers) Record {
	r, rest := Record{Value: data}, maps.Clone(headers)
	if key != nil {
		r.Key = []byte(*key)
	}
	maps.DeleteFunc(rest, r.apply)
	listed := r.Headers
	for _, name := range slices.Sorted(maps.Keys(rest)) {
		h := RecordHeader{[]byte(name), []byte(rest[name])}
		if !slices.ContainsFunc(listed, func(l RecordHeader) bool { return bytes.Equal(l.Name, h.Name) && bytes.Equal(l.Value, h.Value) }) {
			r.Headers = append(r.Headers, h)
		}
	}
	return r
}

// apply reports whether a header is a reserved one that is well formed, and if so changes the record.
func (r *Record) apply(name, value string) (ok bool) {
	switch name {
	case "regent-timestamp":
		ms, err := strconv.ParseInt(value, 10, 64)
		if ok = err == nil; ok {
			r.Time = new(time.UnixMilli(ms))
		}
	case "regent-kafka-key":
		key, err := base64.StdEncoding.DecodeString(value)
		if ok = err == nil; ok {
			r.Key = key
		}
	case "regent-kafka-headers":
		if list, err := base64.StdEncoding.DecodeString(value); err == nil {
			r.Headers, ok = readHeaderList(list)
		}
	case "regent-encoding":
		var text *string
		if json.Unmarshal(r.Value, &text) != nil || text == nil {
			return false
		}
		decoded, err := []byte(*text), error(nil)
		if value == "base64" {
			decoded, err = base64.StdEncoding.DecodeString(*text)
		}
		if ok = err == nil && (value == "text" || value == "base64"); ok {
			r.Value, r.IsEncoded = decoded, true
		}
	}
	return ok
}

// readHeaderList reads headers in Kafka's wire format: their number, and then each name and value after its length.
func readHeaderList(list []byte) (headers []RecordHeader, ok bool) {
	ok = true
	number := func() int64 {
		n, size := binary.Varint(list)
		list, ok = list[max(size, 0):], ok && size > 0
		return n
	}
	field := func() (b []byte) {
		n := number()
		if ok = ok && n <= int64(len(list)); ok && n >= 0 {
			b, list = list[:n], list[n:]
		}
		return b
	}
	count := number()
	for ok && int64(len(headers)) < count {
		name := field()
		headers, ok = append(headers, RecordHeader{name, field()}), ok && name != nil
	}
	if !ok || count < 0 || len(list) > 0 {
		return nil, false
	}
	return headers, true
}

// IsText reports whether bytes are UTF-8 without control characters other than tabs and line breaks.
func IsText(b []byte) bool {
	return utf8.Valid(b) && !bytes.ContainsFunc(b, func(r rune) bool { return unicode.IsControl(r) && r != '\t' && r != '\n' && r != '\r' })
}

// TextOrHex returns bytes that are text as they are, and others as hex digits after "hex:". Nil is "null".
func TextOrHex(b []byte) string {
	switch {
	case b == nil:
		return "null"
	case IsText(b):
		return string(b)
	}
	return "hex:" + hex.EncodeToString(b)
}

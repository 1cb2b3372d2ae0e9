package kafka

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json/jsontext"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kbin"

	"regent.local/regent/api/internal/codec"
)

// These headers hold the parts of a record that a message has no place for. Stored data depends on them.
const (
	encodingHeader  = "regent-encoding"      // text or base64, if the payload is a JSON string that stands for other bytes
	keyHeader       = "regent-kafka-key"     // a key that is not a valid message key
	listHeader      = "regent-kafka-headers" // all headers in wire format, if any of them is not a valid message header
	timestampHeader = "regent-timestamp"     // milliseconds
	digestPrefix    = "sha256:"              // begins the message key that stands for keyHeader
)

var reservedHeaders = []string{encodingHeader, keyHeader, listHeader, timestampHeader}

// record is a Kafka record. A nil key or value is null.
type record struct {
	key, value []byte
	timestamp  int64
	headers    []byte // in wire format, beginning with their number
}

// message is a record as it is stored.
type message struct {
	payload      string
	key, headers *string
}

// maxEscapeBytes limits what JSON escapes add to one batch. A control character takes six bytes, so a batch could
// otherwise grow to 96 MiB, of which a call makes several copies. Text beyond the limit is stored as bytes are.
const maxEscapeBytes = 8 << 20

// recordWriter converts the records of one batch.
type recordWriter struct {
	headers     codec.HeaderWriter
	escapeBytes int
}

// toMessage converts a record so that toRecord returns the same bytes. The reserved headers do not count toward the
// limits of a message's headers, because Kafka limits only the size of a batch.
func (w *recordWriter) toMessage(r record) (m message) {
	w.addHeaders(r.headers)
	add := w.headers.AddUnchecked
	switch {
	case r.value == nil:
		m.payload = "null"
	case codec.IsPayload(r.value) && !isNull(r.value):
		m.payload = string(r.value)
	case w.takeText(r.value):
		m.payload = string(codec.AppendText(nil, string(r.value)))
		add(encodingHeader, "text")
	default:
		m.payload = `"` + base64.StdEncoding.EncodeToString(r.value) + `"`
		add(encodingHeader, "base64")
	}
	if key := string(r.key); key != "" && codec.CheckKey(key) == "" && !strings.HasPrefix(key, digestPrefix) {
		m.key = new(key)
	} else if r.key != nil {
		digest := sha256.Sum256(r.key)
		m.key = new(digestPrefix + hex.EncodeToString(digest[:]))
		add(keyHeader, base64.StdEncoding.EncodeToString(r.key))
	}
	add(timestampHeader, strconv.FormatInt(r.timestamp, 10))
	m.headers = w.headers.Finish()
	return m
}

func isNull(payload []byte) bool { return string(bytes.TrimSpace(payload)) == "null" }

// takeText reports whether bytes can be stored as a JSON string, and if so counts its escapes.
func (w *recordWriter) takeText(b []byte) bool {
	if !utf8.Valid(b) || bytes.IndexByte(b, 0) >= 0 {
		return false
	}
	total := w.escapeBytes
	for _, c := range b {
		total += int(escapeBytes[c])
	}
	if total > maxEscapeBytes {
		return false
	}
	w.escapeBytes = total
	return true
}

// escapeBytes is how much longer each byte is in a JSON string.
var escapeBytes = func() (extra [256]uint8) {
	for c := range utf8.RuneSelf {
		extra[c] = uint8(len(codec.AppendText(nil, string(rune(c)))) - len(`"c"`))
	}
	return extra
}()

// addHeaders adds the last acceptable value of each header as far as the limits of a message allow, and the whole list
// if that has left anything out.
func (w *recordWriter) addHeaders(list []byte) {
	var kept [][2]string
	complete := true
	eachHeader(list, func(key, value []byte) {
		name := string(key)
		if value == nil || !w.takeText(value) || name == "" || codec.CheckText(name) != "" || slices.Contains(reservedHeaders, name) {
			complete = false
		} else if i := slices.IndexFunc(kept, func(h [2]string) bool { return h[0] == name }); i >= 0 {
			complete, kept[i][1] = false, string(value)
		} else if len(kept) < codec.MaxHeaders {
			kept = append(kept, [2]string{name, string(value)})
		} else {
			complete = false
		}
	})
	room := codec.MaxHeaderBytes
	for _, h := range kept {
		if size := len(h[0]) + len(h[1]); size <= room {
			room -= size
			w.headers.AddUnchecked(h[0], h[1])
		} else {
			complete = false
		}
	}
	if !complete {
		w.headers.AddUnchecked(listHeader, base64.StdEncoding.EncodeToString(list))
	}
}

// eachHeader visits the headers of a list in wire format, and reports whether that is well formed.
func eachHeader(list []byte, visit func(name, value []byte)) bool {
	b := kbin.Reader{Src: list}
	n := b.VarintArrayLen()
	for i := int32(0); i < n && b.Ok(); i++ {
		name, value := b.VarintBytes(), b.VarintBytes()
		if name == nil {
			return false
		}
		visit(name, value)
	}
	return n >= 0 && b.Ok() && len(b.Src) == 0
}

// recordReader converts messages. It reuses its buffers, so a record is valid only until the next is read.
type recordReader struct {
	value, list, headers []byte
}

// toRecord returns the record for a message that was stored at the given time. The message may come from any producer,
// so a reserved header that is malformed is delivered as an ordinary one.
func (rr *recordReader) toRecord(m message, stored time.Time) record {
	rr.value, rr.list = append(rr.value[:0], m.payload...), rr.list[:0]
	r := record{value: rr.value, timestamp: stored.UnixMilli()}
	if isNull(r.value) {
		r.value = nil
	}
	if m.key != nil {
		r.key = []byte(*m.key)
	}
	ordinary := int32(0)
	for name, rest, found := cutString(codec.Deref(m.headers)); found; name, rest, found = cutString(rest) {
		var value string
		if value, rest, _ = cutString(rest); !restore(&r, name, value) {
			ordinary, rr.list = ordinary+1, kbin.AppendVarintString(kbin.AppendVarintString(rr.list, name), value)
		}
	}
	rr.headers = append(kbin.AppendVarint(rr.headers[:0], ordinary), rr.list...)
	if r.headers == nil {
		r.headers = rr.headers
	} else {
		r.headers = withAddedHeaders(r.headers, rr.headers)
	}
	return r
}

// addedHeaders are set by a feed or a redrive, which leave listHeader as it is.
var addedHeaders = []string{"regent-key", "regent-original-kafka-key", "regent-original-transaction-id"}

// withAddedHeaders appends to a producer's list of headers the addedHeaders that only the message has.
func withAddedHeaders(list, ofMessage []byte) []byte {
	eachHeader(ofMessage, func(name, value []byte) {
		if !slices.Contains(addedHeaders, string(name)) {
			return
		}
		isNew := true
		eachHeader(list, func(n, v []byte) { isNew = isNew && !(bytes.Equal(n, name) && bytes.Equal(v, value)) })
		if isNew {
			count, size := kbin.Varint(list)
			list = append(kbin.AppendVarint(nil, count+1), list[size:]...)
			list = kbin.AppendVarintBytes(kbin.AppendVarintBytes(list, name), value)
		}
	})
	return list
}

// cutString returns the value of the first string in JSON text, and the text after it. The stored headers of a message
// are an object of strings, so these alternate between name and value.
func cutString(text string) (value, rest string, found bool) {
	_, text, _ = strings.Cut(text, `"`)
	for i, escaped := 0, false; i < len(text); i++ {
		switch {
		case text[i] == '\\':
			i, escaped = i+1, true
		case text[i] == '"' && escaped:
			unquoted, _ := jsontext.AppendUnquote(nil, `"`+text[:i+1])
			return string(unquoted), text[i+1:], true
		case text[i] == '"':
			return text[:i], text[i+1:], true
		}
	}
	return "", "", false
}

// restore applies a header to a record, and reports whether it is a reserved one that is well formed.
func restore(r *record, name, value string) bool {
	switch name {
	case timestampHeader:
		ms, err := strconv.ParseInt(value, 10, 64)
		if err == nil {
			r.timestamp = ms
		}
		return err == nil
	case keyHeader:
		key, err := base64.StdEncoding.DecodeString(value)
		if err == nil {
			r.key = key
		}
		return err == nil
	case listHeader:
		list, err := base64.StdEncoding.DecodeString(value)
		ok := err == nil && eachHeader(list, func(_, _ []byte) {})
		if ok {
			r.headers = list
		}
		return ok
	case encodingHeader:
		decoded, err := jsontext.AppendUnquote([]byte{}, bytes.TrimSpace(r.value))
		if value == "base64" && err == nil {
			decoded, err = base64.StdEncoding.AppendDecode([]byte{}, decoded)
		}
		ok := err == nil && (value == "text" || value == "base64")
		if ok {
			r.value = decoded
		}
		return ok
	}
	return false
}

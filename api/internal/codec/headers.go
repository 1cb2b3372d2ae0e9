package codec

import (
	jsonv2 "encoding/json/v2"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"regent.local/regent/api/wire"
)

// Limits of the headers of one message. The stored functions enforce the same limits.
const (
	MaxHeaders     = 128
	MaxHeaderBytes = 16 << 10 // of names and values
)

// NotStrings is the reason why headers of another JSON type are invalid.
const NotStrings = "must be an object of strings with distinct names"

// HeaderWriter validates headers one by one and builds the text that is stored.
type HeaderWriter struct {
	text  []byte
	names []string
	added int // of the names, those that do not count toward the limits
	bytes int
	last  *string // the previous result, which neighboring messages often share
}

// Add returns the reason why a header is invalid, or "".
func (w *HeaderWriter) Add(name, value string) string {
	if wire.IsAddedHeader(name, value) {
		w.added++
	} else {
		w.bytes += len(name) + len(value)
	}
	switch {
	case len(w.names)-w.added >= MaxHeaders:
		return "has more than 128 members"
	case w.bytes > MaxHeaderBytes:
		return "has more than 16384 bytes of names and values"
	case name == "" || CheckText(name) != "":
		return "has a name that is empty or holds a control character"
	case strings.Contains(value, "\x00") || !utf8.ValidString(value):
		return "has a value that holds a NUL character or is not valid UTF-8"
	case slices.Contains(w.names, name):
		return "has the same name twice"
	}
	w.AddUnchecked(name, value)
	return ""
}

// AddUnchecked adds a header that the caller knows to be valid, even if it exceeds the limits.
func (w *HeaderWriter) AddUnchecked(name, value string) {
	separator := byte(',')
	if len(w.names) == 0 {
		separator = '{'
	}
	w.names = append(w.names, name)
	w.text = slices.Grow(w.text, len(name)+len(value)+len(`,"":""}`))
	w.text = AppendText(append(AppendText(append(w.text, separator), name), ':'), value)
}

// Finish returns the JSON text, or nil if there are no headers. The writer can then be used again.
func (w *HeaderWriter) Finish() *string {
	if len(w.names) == 0 {
		return nil
	}
	if w.text = append(w.text, '}'); w.last == nil || *w.last != string(w.text) {
		w.last = new(string(w.text))
	}
	w.text, w.names, w.added, w.bytes = w.text[:0], w.names[:0], 0, 0
	return w.last
}

// EncodeHeaders returns the text that is stored for headers, or nil if there are none. reason tells why they are invalid.
func EncodeHeaders(headers wire.Headers) (text *string, reason string) {
	var w HeaderWriter
	for _, name := range slices.Sorted(maps.Keys(headers)) {
		if reason := w.Add(name, headers[name]); reason != "" {
			return nil, reason
		}
	}
	return w.Finish(), ""
}

// Headers is the member headers of a message. Unlike wire.Headers, it keeps their order and refuses a null value.
type Headers struct {
	Text     *string  // as it is stored; nil if the member is absent, null or empty
	Priority *string  // the value of wire.PriorityHeader
	Ignored  []string // other spellings of that name, which set no priority
}

// decode reads the member. Header names are the user's data, so they are taken as they are spelled.
func (h *Headers) decode(d *decoder) error {
	if d.json.PeekKind() == 'n' {
		return d.json.SkipValue()
	}
	d.headers.text = slices.Grow(d.headers.text, 128)
	err := d.sequence('{', '}', "must be an object of strings", func(int) error {
		name, _, err := d.string()
		if err != nil {
			return err
		}
		if kind := d.json.PeekKind(); kind != '"' && kind != 0 { // 0 is invalid JSON, which the next read reports
			return reason(NotStrings)
		}
		value, _, err := d.string()
		if err != nil {
			return err
		}
		if invalid := d.headers.Add(name, value); invalid != "" {
			return reason(invalid)
		}
		if name == wire.PriorityHeader {
			h.Priority = new(value)
		} else if strings.EqualFold(name, wire.PriorityHeader) {
			h.Ignored = AddIgnored(h.Ignored, name)
		}
		return nil
	})
	h.Text = d.headers.Finish()
	return err
}

// AreStrings reports whether JSON text is null or an object of strings with distinct names. Decoding it as wire.Headers
// would turn a null value into an empty string, and would keep only one value of a repeated name.
func AreStrings(text []byte) bool {
	var headers map[string]*string
	return jsonv2.Unmarshal(text, &headers) == nil && !slices.Contains(slices.Collect(maps.Values(headers)), nil)
}

// AppendHeaders appends the member "headers" with a leading comma, or nothing if the stored text is empty.
func AppendHeaders[T ~string | ~[]byte](out []byte, text T) []byte {
	if len(text) == 0 || string(text) == "null" {
		return out
	}
	return AppendData(append(out, `,"headers":`...), string(text))
}

// ReferencedPartition returns the partition that the reference of a pushed message names. Each priority has its own
// partitions, which can have the same id at the same offset, so Default alone would not tell them apart. So can the
// partitions for jobs with an id of their own, for which the database has reported the name to use.
func ReferencedPartition(partition, priority string, at wire.JobPosition, reported *string) string {
	if reported != nil {
		return *reported
	}
	if at <= 0 || priority != "high" && priority != "low" {
		return partition
	}
	return partition + "-" + priority
}

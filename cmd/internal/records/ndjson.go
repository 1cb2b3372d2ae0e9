package records

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"

	"regent.local/regent/api/export"
)

// lineReader returns each line as a record.
type lineReader struct {
	r         *bufio.Reader
	line, end int64
	// opener is the last unindented line, if it starts an object or array. It is
	// validated only when an indented line follows.
	opener  []byte
	inValue bool
}

func (l *lineReader) next() (Record, error) {
	text, length, err := l.read()
	if err != nil && (length == 0 || !errors.Is(err, io.EOF)) {
		return Record{}, err
	}
	l.line, l.end = l.line+1, l.end+length
	rec, data := Record{Line: l.line, End: l.end}, trimLine(text)
	switch {
	case length > limitOf(text) && bytes.HasPrefix(data, []byte("[")):
		return rec, &Error{Line: l.line, Reason: tooLong + "; --format array reads its elements"}
	case length > limitOf(text):
		return rec, &Error{Line: l.line, Reason: tooLong}
	case len(data) > 0 && l.isFragment(data, text[0] == ' ' || text[0] == '\t'):
		return rec, &Error{Line: l.line, Reason: "part of a multi-line value; use --format json"}
	}
	rec.Data = data
	return rec, nil
}

// isFragment detects the inner lines of a pretty-printed value, some of which are valid JSON.
func (l *lineReader) isFragment(data []byte, indented bool) bool {
	switch {
	case !indented:
		l.opener, l.inValue = nil, false
		if data[0] == '{' || data[0] == '[' {
			l.opener = data
		}
	case l.opener != nil:
		l.opener, l.inValue = nil, !json.Valid(l.opener)
	}
	return l.inValue
}

func trimLine(text []byte) []byte { return bytes.TrimSpace(bytes.TrimPrefix(text, bom)) }

// limitOf returns the size limit of a line with this beginning, including its newline. An export must load whatever
// payloads a server has accepted.
func limitOf(line []byte) int64 {
	if bytes.HasPrefix(bytes.TrimPrefix(line, bom), []byte(export.Prefix)) {
		return maxExportSize
	}
	return MaxSize + 1
}

// read consumes one line and buffers it up to its limit.
func (l *lineReader) read() (data []byte, length int64, err error) {
	for {
		part, err := l.r.ReadSlice('\n')
		length += int64(len(part))
		if length <= limitOf(data) {
			data = append(data, part...)
		}
		if !errors.Is(err, bufio.ErrBufferFull) {
			return data, length, err
		}
	}
}

// Package export defines the files into which the console and the command line export messages, dead letters and jobs,
// and which regent push loads.
//
// An export is NDJSON with one record on each line. The lines are numbered and the last one is marked, so a reader can
// tell a whole export from one that was cut at any point. There is no header or trailer that other programs must skip.
package export

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"regent.local/regent/api/wire"
)

// Prefix begins every line.
const Prefix = `{"regentExport":`

// Mark is the position of a line in its export.
type Mark struct {
	Line  int64  `json:"line"` // counted from 1
	Last  bool   `json:"last,omitempty"`
	Error string `json:"error,omitempty"` // why the export has stopped; such a line has no record
}

// Line is a line of an export. Data is the payload, or absent if that is lost. If Data cannot hold its exact text, as
// for line breaks, the record's Payload has that as well.
type Line struct {
	Mark Mark `json:"regentExport"`
	wire.ExportRecord
	Data json.RawMessage `json:"data,omitempty"`
}

// ExactPayload returns the text of the payload, or nil if it is lost.
func (l Line) ExactPayload() []byte {
	if l.Payload != nil {
		return []byte(*l.Payload)
	}
	return l.Data
}

// Write writes the records of all pages, and holds one page at a time. If reading a page fails after a record, a last
// line reports that. Otherwise a failure leaves the output empty.
func Write(out io.Writer, readPage func(after string) (wire.ExportPage, error)) (records int64, err error) {
	var held *wire.ExportRecord // until it is known whether another follows
	writeHeld := func(last bool) error {
		if held == nil {
			return nil
		}
		records++
		return writeRecord(out, Mark{Line: records, Last: last}, *held)
	}
	for after := ""; ; {
		page, err := readPage(after)
		if err != nil && held != nil {
			err = errors.Join(err, writeHeld(false))
			_ = newEncoder(out).Encode(map[string]Mark{"regentExport": {Line: records + 1, Error: err.Error()}}) // without it, the last mark is still missing
		}
		if err != nil {
			return records, err
		}
		for _, record := range page.Records {
			if err := writeHeld(false); err != nil {
				return records, err
			}
			held = &record
		}
		if after = page.Next; after == "" {
			err := writeHeld(true)
			return records, err
		}
	}
}

func newEncoder(out io.Writer) *json.Encoder {
	encoder := json.NewEncoder(out)
	encoder.SetEscapeHTML(false)
	return encoder
}

var withoutLineBreaks = strings.NewReplacer("\n", " ", "\r", " ")

// writeRecord appends the payload itself, because an encoder would remove its white space.
func writeRecord(out io.Writer, mark Mark, record wire.ExportRecord) error {
	var data string
	if record.Payload != nil {
		data = strings.TrimSpace(withoutLineBreaks.Replace(*record.Payload))
		if !json.Valid([]byte("[" + data + "]")) { // nested too deeply for a line
			data = ""
		} else if data == *record.Payload {
			record.Payload = nil
		}
	}
	var line bytes.Buffer
	if err := newEncoder(&line).Encode(Line{Mark: mark, ExportRecord: record}); err != nil {
		return fmt.Errorf("encode a record: %w", err)
	}
	if data != "" {
		line.Truncate(line.Len() - len("}\n"))
		line.WriteString(`,"data":` + data + "}\n")
	}
	_, err := line.WriteTo(out)
	return err
}

// Sequence checks that lines form whole exports. The zero value expects the first line.
type Sequence struct{ read int64 } // lines of the current export

// Add checks the mark of the next line.
func (s *Sequence) Add(mark Mark) error {
	switch {
	case mark.Error != "":
		return fmt.Errorf("the export is incomplete, because it has failed: %s", mark.Error)
	case mark.Line != s.read+1:
		return fmt.Errorf("the export is incomplete or reordered: record %d is in the place of record %d", mark.Line, s.read+1)
	case mark.Last:
		s.read = 0
	default:
		s.read++
	}
	return nil
}

// End checks that the input may end here.
func (s *Sequence) End() error {
	if s.read > 0 {
		return fmt.Errorf("the export is incomplete: it is cut off after record %d", s.read)
	}
	return nil
}

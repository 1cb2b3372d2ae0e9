// Package records splits a stream into JSON payloads. It reads NDJSON, JSON values,
// JSON arrays and CSV, optionally gzipped, in UTF-8 or UTF-16. Memory use depends on
// the size of a record, not of the stream.
package records

import (
	"bufio"
	"fmt"
	"io"
)

// MaxSize is the size limit of one record, in bytes.
const MaxSize = 16 << 20

// maxExportSize is that limit for a line of an export. PostgreSQL stores no larger value.
const maxExportSize = 1 << 30

const tooLong = "longer than 16MiB"

// Input formats.
const (
	Auto   = "auto"   // detected from the file name and the first lines
	NDJSON = "ndjson" // one value per line
	JSON   = "json"   // a sequence of values, which may span lines
	Array  = "array"  // the elements of top-level arrays
	CSV    = "csv"    // one object per row, keyed by the header
)

// Record is one payload and its position in the input.
type Record struct {
	No   int64  // counted from 1; in NDJSON, the line number
	Line int64  // the line on which it starts
	End  int64  // input bytes consumed; exact only for uncompressed UTF-8 NDJSON
	Data []byte // empty for a blank line or row; NDJSON lines are not validated

	released []byte // Data as release 2 read it, if that differs
}

// Fingerprint returns the text that stands for the record in a progress file's digest. It is the same in all releases.
func (r Record) Fingerprint() []byte {
	if r.released != nil {
		return r.released
	}
	return r.Data
}

// Error describes an invalid record.
type Error struct {
	Line   int64
	Reason string
	// Fatal is set if the start of the next record is unknown, so reading cannot continue.
	Fatal bool
}

// Error implements error.
func (e *Error) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Reason) }

// Options select the input format. The zero value detects it.
type Options struct {
	Format    string
	Delimiter rune   // for CSV; 0 detects it
	Name      string // the file name, whose extension helps detection
	// Noisy means that lines of arbitrary text are expected, so they do not indicate CSV.
	Noisy bool
	// Elements means that no record is an array, so that even one on a single line is read as its elements.
	Elements bool
}

// Reader returns the records of a stream in order.
type Reader struct {
	// Format and Delimiter are the given or detected settings.
	Format    string
	Delimiter rune

	source     *countingReader
	transcoded bool
	next       func() (Record, error)
	count      int64
}

// NewReader detects the encoding and format of in. For valid NDJSON it waits for
// only the first line, so in may be a slow pipe.
func NewReader(in io.Reader, o Options) (*Reader, error) {
	r := &Reader{Format: o.Format, source: &countingReader{r: in}}
	text, transcoded, err := decode(r.source)
	if err != nil {
		return nil, err
	}
	r.transcoded = transcoded
	head := newLookahead(text, '\n')
	if r.Format == "" || r.Format == Auto {
		r.Format = detectFormat(head, o)
	}
	switch r.Format {
	case CSV:
		rows, err := newCSVReader(head, o)
		if err != nil {
			return nil, err
		}
		r.next, r.Delimiter = rows.next, rows.delimiter
	case JSON, Array:
		r.next = newJSONReader(skipBOM(head.rewind()), r.Format == Array).next
	default:
		r.next = (&lineReader{r: bufio.NewReaderSize(head.rewind(), 64<<10)}).next
	}
	return r, nil
}

// Next returns the next record, or io.EOF. With an *Error that is not Fatal, the
// record's position is valid and reading may continue.
func (r *Reader) Next() (Record, error) {
	rec, err := r.next()
	r.count++
	rec.No = r.count
	if r.transcoded || r.Format != NDJSON {
		rec.End = r.source.n
	}
	return rec, err
}

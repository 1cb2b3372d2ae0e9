package records

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"unicode"
)

// rowScanner splits CSV text into fields. It takes the place of encoding/csv, which turns CR LF inside a quoted field
// into LF, and accepts a quote inside an unquoted field only if it also lets a stray quote swallow the following rows.
type rowScanner struct {
	// readLine returns the next line with its line break, as bufio.Reader.ReadBytes does.
	readLine  func() ([]byte, error)
	delimiter []byte
	trim      bool // skip the white space before each field

	line      int64  // the last one read
	start     int64  // line on which the current row starts
	rest      []byte // what is left of the line
	bareQuote bool   // an unquoted field has contained a quote
	// extraCRs counts the CRs before the current row's line break. A program that writes CR LF to a file in text mode
	// on Windows leaves one, so they are no part of the last field.
	extraCRs int
}

// row returns the next row that is not an empty line, or io.EOF. A syntax error is a fatal *Error.
func (s *rowScanner) row() (fields []string, err error) {
	for s.rest = nil; len(withoutBreak(s.rest)) == 0; {
		s.start = s.line + 1
		if err := s.advance(); err != nil {
			return nil, err
		}
	}
	for more := true; more; s.rest, more = bytes.CutPrefix(s.rest, s.delimiter) {
		if s.trim {
			s.rest = bytes.TrimLeftFunc(s.rest, unicode.IsSpace)
		}
		var field []byte
		if !bytes.HasPrefix(s.rest, []byte(`"`)) {
			if field = s.unquoted(); bytes.Contains(field, []byte("\n")) {
				return nil, s.syntaxError("this line has an LF, but the header ends with CR alone")
			}
		} else if field, err = s.quoted(); errors.Is(err, io.EOF) {
			return nil, s.syntaxError("the quote that opens field %d is not closed", len(fields)+1)
		} else if err != nil {
			return nil, err
		}
		fields = append(fields, string(field))
	}
	if s.extraCRs = len(withoutBreak(s.rest)); len(bytes.TrimRight(s.rest, "\r\n")) > 0 {
		return nil, s.syntaxError(`field %d continues after its closing quote on line %d; write a quote inside quotes as ""`, len(fields), s.line)
	}
	return fields, nil
}

func (s *rowScanner) advance() (err error) {
	if s.rest, err = s.readLine(); err != nil && (len(s.rest) == 0 || !errors.Is(err, io.EOF)) {
		return err
	}
	s.line++
	return nil
}

// unquoted reads up to the next delimiter. A quote is an ordinary character here, as it is in spreadsheets.
func (s *rowScanner) unquoted() []byte {
	field, _, _ := bytes.Cut(bytes.TrimRight(withoutBreak(s.rest), "\r"), s.delimiter)
	s.rest = s.rest[len(field):]
	s.bareQuote = s.bareQuote || bytes.IndexByte(field, '"') >= 0
	return field
}

// quoted reads up to the closing quote, which may be on a later line.
func (s *rowScanner) quoted() (field []byte, err error) {
	for s.rest = s.rest[1:]; ; {
		text, rest, found := bytes.Cut(s.rest, []byte(`"`))
		field, s.rest = append(field, text...), rest
		switch {
		case !found:
			if err := s.advance(); err != nil {
				return nil, err
			}
		case bytes.HasPrefix(rest, []byte(`"`)):
			field, s.rest = append(field, '"'), rest[1:]
		default:
			return field, nil
		}
	}
}

func (s *rowScanner) syntaxError(format string, args ...any) error {
	return &Error{Line: s.start, Reason: "not CSV: " + fmt.Sprintf(format, args...), Fatal: true}
}

func withoutBreak(line []byte) []byte {
	return bytes.TrimSuffix(bytes.TrimSuffix(line, []byte("\n")), []byte("\r"))
}

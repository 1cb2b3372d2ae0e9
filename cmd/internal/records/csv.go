package records

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// NotUTF8 is the reason for refusing text in another encoding.
const NotUTF8 = "not UTF-8; save the file as UTF-8, or as UTF-16 with a byte order mark"

// dataField matches numbers and dates, which are unlikely column names.
var dataField = regexp.MustCompile(`^[-+]?\d[-\d.,:/TZ ]*$`)

// csvReader returns each row as an object of strings, keyed by the header.
type csvReader struct {
	in         *recordLimiter
	rows       rowScanner
	delimiter  rune
	header     []string
	names      []string // of the members, which are distinct
	titleAt    int      // the column of the header's only name, or -1 if it has several
	headerLine int64
	line       int64 // of the last row
	guessed    bool  // the delimiter was detected
	confirmed  bool  // the caller has named the format
	hasRows    bool  // a row has followed the header
}

func newCSVReader(h *lookahead, o Options) (c *csvReader, err error) {
	if endsLinesWithCR(h) {
		h = newLookahead(h.rewind(), '\r')
	}
	declared := declaredDelimiter(h)
	delimiter := cmp.Or(o.Delimiter, declared)
	c = &csvReader{guessed: delimiter == 0, confirmed: o.Format == CSV}
	if c.guessed {
		if delimiter, err = detectDelimiter(h); err != nil {
			return nil, err
		}
	}
	if strings.ContainsRune("\"\r\n\uFFFD", delimiter) {
		return nil, fmt.Errorf("%q cannot be the delimiter", delimiter)
	}
	// In a file whose header reads "a, b", the spaces belong to the delimiter.
	first, d := string(h.line(0)), string(delimiter)
	spaced := delimiter != '\t' && strings.Contains(first, d) && strings.Count(first, d+" ") == strings.Count(first, d)
	c.in = &recordLimiter{r: skipBOM(h.rewind())}
	lines := bufio.NewReader(c.in)
	c.rows = rowScanner{readLine: func() ([]byte, error) { return lines.ReadBytes(h.end) }, delimiter: []byte(d), trim: spaced}
	c.delimiter = delimiter
	if declared != 0 {
		_, err = c.row()
	}
	for err == nil && blank(c.header) {
		c.header, err = c.row()
	}
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	c.headerLine = c.line
	if reason := c.checkHeader(); reason != "" {
		return nil, &Error{Line: c.line, Reason: reason, Fatal: true}
	}
	c.names, c.titleAt = distinctNames(c.header), indexColumns(c.header)
	if c.titleAt < len(c.header) && !blank(c.header[c.titleAt+1:]) {
		c.titleAt = -1
	}
	return c, nil
}

// distinctNames calls a column without a name by its position, and numbers the repetitions of a name. Surveys have both.
func distinctNames(header []string) []string {
	names, taken, last := make([]string, len(header)), map[string]bool{}, map[string]int{}
	for i, name := range header {
		if !taken[name] {
			names[i], taken[name] = name, true
		}
	}
	for i := range names {
		if names[i] != "" {
			continue
		}
		base := cmp.Or(header[i], fmt.Sprintf("column%d", i+1))
		for names[i] = base; taken[names[i]]; names[i] = fmt.Sprintf("%s_%d", base, last[base]+1) {
			last[base]++
		}
		taken[names[i]] = true
	}
	return names
}

// checkHeader trims the column names and returns what is wrong with them, if anything.
func (c *csvReader) checkHeader() string {
	for i, name := range c.header {
		name = strings.TrimSpace(name)
		switch {
		case !utf8.ValidString(name), strings.Contains(name, "\x00"):
			return NotUTF8
		case strings.Count(name, "\r") > strings.Count(name, "\r\n"):
			return fmt.Sprintf("column %.60q contains a CR; save the file with LF or CRLF line ends", name)
		case !c.confirmed && dataField.MatchString(name):
			return fmt.Sprintf("%.60q looks like data, not a column name; add a header row or confirm it with --format csv", name)
		}
		c.header[i] = name
	}
	return ""
}

func (c *csvReader) row() ([]string, error) {
	c.in.used = 0
	fields, err := c.rows.row()
	if errors.Is(err, errTooLong) {
		return nil, &Error{Line: c.rows.start, Reason: tooLong + ", or a quote is not closed", Fatal: true}
	}
	if err == nil {
		c.line = c.rows.start
	}
	return fields, err
}

func (c *csvReader) next() (Record, error) {
	fields, err := c.row()
	rec := Record{Line: c.line}
	if err != nil || blank(fields) {
		return rec, err
	}
	if rec.Data, err = c.object(c.header, c.names, fields); err == nil && !c.hasRows {
		err = c.checkFirstRow(fields)
	}
	if c.hasRows = true; err != nil {
		rec.Data = nil
		return rec, &Error{Line: c.line, Reason: err.Error()}
	}
	if c.rows.extraCRs > 0 || bytes.Contains(rec.Data, []byte(`\r\n`)) {
		rec.released = c.released(fields)
	}
	return rec, nil
}

// checkFirstRow refuses a row that seems to name the columns which share a name in the header, as under a merged cell.
func (c *csvReader) checkFirstRow(fields []string) error {
	var fills, hasGap, hasNumber bool
	first := indexColumns(c.header)
	for i, field := range fields[:min(len(fields), len(c.header))] {
		field = strings.TrimSpace(field)
		hasNumber = hasNumber || field != "" && '0' <= field[0] && field[0] <= '9'
		switch {
		case i <= first, c.header[i] != "" && c.header[i] != c.header[i-1]:
		case field == "":
			hasGap = true
		case hasGap:
			return nil
		default:
			fills = true
		}
	}
	const reason = "looks like a second header row; remove it, or skip it with --skip-bad"
	switch {
	case fills && blank(fields[:1]): // a record would have its id or time there
		return errors.New(reason)
	case fills && !hasNumber && !c.confirmed:
		return errors.New(reason + "; if it is a record, confirm that with --format csv")
	}
	return nil
}

// released encodes a row as release 2 did. It read CR LF inside a field as LF, and took only one CR for part of the
// line break.
func (c *csvReader) released(fields []string) []byte {
	header, names, fields := slices.Clone(c.header), slices.Clone(c.names), slices.Clone(fields)
	for _, texts := range [][]string{header, names, fields} {
		for i, text := range texts {
			texts[i] = strings.ReplaceAll(text, "\r\n", "\n")
		}
	}
	fields[len(fields)-1] += strings.Repeat("\r", c.rows.extraCRs)
	data, _ := c.object(header, names, fields)
	return data
}

// object encodes a row. A column without a name is omitted where it is empty. It may not have a value after the header's
// only name, which is then probably a title.
func (c *csvReader) object(header, names, fields []string) (data []byte, err error) {
	n := min(len(fields), len(header))
	switch {
	case !blank(fields[n:]), !blank(header[n:]):
		return nil, fmt.Errorf("the number of fields is %d, but the header on line %d has %d", len(fields), c.headerLine, len(header))
	case c.guessed && len(header) == 1 && strings.ContainsAny(fields[0], delimiters[1:]):
		return nil, fmt.Errorf("contains a delimiter that the header on line %d lacks; remove any title row or set --delimiter", c.headerLine)
	case n > 1 && slices.Equal(fields, header):
		return nil, errors.New("repeats the header")
	}
	separator := byte('{')
	for i, name := range names[:n] {
		if header[i] == "" {
			if blank(fields[i : i+1]) {
				continue
			}
			if c.titleAt >= 0 && i > c.titleAt {
				return nil, fmt.Errorf("column %d has no name in the header on line %d; remove any title row", i+1, c.headerLine)
			}
		}
		data, _ = jsontext.AppendQuote(append(data, separator), name) // validated by checkHeader
		if data, err = jsontext.AppendQuote(append(data, ':'), fields[i]); err != nil {
			return nil, errors.New(NotUTF8)
		}
		separator = ','
	}
	return append(data, '}'), nil
}

// indexColumns counts the columns before the first name, where pandas and R write the labels of rows.
func indexColumns(header []string) int {
	return max(0, slices.IndexFunc(header, func(name string) bool { return name != "" }))
}

func blank(fields []string) bool {
	return !slices.ContainsFunc(fields, func(s string) bool { return strings.TrimSpace(s) != "" })
}

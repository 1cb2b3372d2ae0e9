package records

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"path/filepath"
	"strings"
	"unicode"
	"unicode/utf8"
)

// lookahead reads the first lines of a stream on demand and can replay them.
type lookahead struct {
	rest  io.Reader
	seen  bytes.Buffer
	r     *bufio.Reader
	end   byte // of a line
	lines [][]byte
	tabs  int // trimmed from the start of the first line
}

func newLookahead(in io.Reader, end byte) *lookahead {
	h := &lookahead{rest: in, end: end}
	h.r = bufio.NewReader(io.TeeReader(io.LimitReader(in, MaxSize+1), &h.seen))
	return h
}

// line returns the non-blank line with index i, trimmed, or nil if there is none.
func (h *lookahead) line(i int) []byte {
	for len(h.lines) <= i {
		text, err := h.r.ReadBytes(h.end)
		if len(h.lines) == 0 {
			first := bytes.TrimPrefix(text, bom)
			h.tabs = len(first) - len(bytes.TrimLeft(first, "\t"))
		}
		if text = trimLine(text); len(text) > 0 {
			h.lines = append(h.lines, text)
		} else if err != nil {
			return nil
		}
	}
	return h.lines[i]
}

// rewind returns the whole stream and ends the lookahead.
func (h *lookahead) rewind() io.Reader { return io.MultiReader(&h.seen, h.rest) }

// detectFormat chooses NDJSON unless the name or the first lines rule it out.
func detectFormat(h *lookahead, o Options) string {
	ext := filepath.Ext(strings.TrimSuffix(strings.ToLower(o.Name), ".gz"))
	first := h.line(0)
	valid := json.Valid(first)
	switch {
	case o.Delimiter != 0:
		return CSV
	case o.Elements && bytes.HasPrefix(first, []byte("[")):
		return Array
	case first == nil, valid && first[0] != '"':
		return NDJSON
	case ext == ".csv", ext == ".tsv":
		return CSV
	case valid:
		return NDJSON
	case first[0] == '[' && spansLines(h):
		return Array
	case first[0] == '{' && spansLines(h):
		return JSON
	case !o.Noisy && !strings.Contains(ext, "json") && ext != ".log" && looksLikeCSV(h):
		return CSV
	}
	return NDJSON
}

// spansLines distinguishes a multi-line value from NDJSON with a damaged first line.
// Within one value, two consecutive lines cannot both be complete values.
func spansLines(h *lookahead) bool {
	err := json.NewDecoder(bytes.NewReader(h.line(0))).Decode(new(json.RawMessage))
	if !errors.Is(err, io.ErrUnexpectedEOF) || h.line(1) == nil {
		return false
	}
	return !json.Valid(h.line(1)) || h.line(2) != nil && !json.Valid(h.line(2))
}

// looksLikeCSV reports whether the stream starts with several column names and a row of as many fields.
func looksLikeCSV(h *lookahead) bool {
	if declaredDelimiter(h) != 0 {
		return true
	}
	delimiter, err := detectDelimiter(h)
	if err != nil {
		return false
	}
	header, row := h.firstRows(delimiter)
	for _, name := range header.fields[indexColumns(header.fields):] {
		if first, size := utf8.DecodeRuneInString(strings.TrimSpace(name)); size > 0 && !unicode.IsLetter(first) && first != '_' {
			return false
		}
	}
	fits := len(header.fields) > 1 && len(row.fields) == len(header.fields) || delimiter == '\t' && h.hasTabbedIndex()
	return fits && !blank(header.fields) && !json.Valid(h.line(1))
}

// hasTabbedIndex reports whether the header starts with tabs that stand for index columns.
func (h *lookahead) hasTabbedIndex() bool {
	header, row := h.firstRows('\t')
	return h.tabs > 0 && len(row.fields) == h.tabs+len(header.fields)
}

// endsLinesWithCR reports whether a CR alone ends the header of a CSV text, as in files from classic Mac OS. A CR with
// no text after it on the line, or right before a delimiter, is only white space after a column name.
func endsLinesWithCR(h *lookahead) bool {
	quoted := false
	for i := 0; (i == 0 || quoted) && h.line(i) != nil; i++ {
		line := h.line(i) // trimmed, so a CR is never last
		for at, c := range line {
			switch {
			case c == '"' && (quoted || at == 0 || strings.ContainsRune(delimiters+`" `, rune(line[at-1]))):
				quoted = !quoted
			case c == '\r' && !quoted:
				return !strings.ContainsRune(delimiters, rune(line[at+1]))
			}
		}
	}
	return false
}

const delimiters = ",;\t|"

// declaredDelimiter reads Excel's "sep=;" line. It returns 0 if there is none.
func declaredDelimiter(h *lookahead) rune {
	if rest, ok := bytes.CutPrefix(h.line(0), []byte("sep=")); ok && len(rest) == 1 {
		return rune(rest[0])
	}
	return 0
}

// detectDelimiter returns the delimiter in the header. If there are several, the first row decides.
func detectDelimiter(h *lookahead) (rune, error) {
	found := preferWellQuoted([]rune(delimiters), func(d rune) (fits, bareQuote bool) {
		header, _ := h.firstRows(d)
		return len(header.fields) > 1, header.bareQuote
	})
	if len(found) == 0 {
		if h.hasTabbedIndex() {
			return '\t', nil
		}
		return ',', nil
	}
	if len(found) > 1 {
		found = preferWellQuoted(found, func(d rune) (fits, bareQuote bool) {
			header, row := h.firstRows(d)
			return len(row.fields) == len(header.fields), row.bareQuote
		})
	}
	if len(found) != 1 {
		return 0, errors.New("the CSV header contains several possible delimiters: choose one with --delimiter")
	}
	return found[0], nil
}

// preferWellQuoted returns the candidates that fit. Those that leave a quote in an unquoted field count only if no
// other fits, because a wrong delimiter does that too: a comma would split a;"b,c".
func preferWellQuoted(candidates []rune, try func(rune) (fits, bareQuote bool)) []rune {
	var wellQuoted, others []rune
	for _, d := range candidates {
		if fits, bareQuote := try(d); fits && bareQuote {
			others = append(others, d)
		} else if fits {
			wellQuoted = append(wellQuoted, d)
		}
	}
	if len(wellQuoted) > 0 {
		return wellQuoted
	}
	return others
}

// sampleRow is a row as one delimiter splits it. It has no fields if it is absent or malformed.
type sampleRow struct {
	fields    []string
	bareQuote bool
}

// firstRows returns the first two rows that are not blank lines.
func (h *lookahead) firstRows(delimiter rune) (header, row sampleRow) {
	s := rowScanner{delimiter: []byte(string(delimiter)), trim: delimiter != '\t'}
	s.readLine = func() ([]byte, error) {
		if line := h.line(int(s.line)); line != nil {
			return line, nil
		}
		return nil, io.EOF
	}
	next := func() sampleRow {
		s.bareQuote = false
		fields, _ := s.row()
		return sampleRow{fields, s.bareQuote}
	}
	return next(), next()
}

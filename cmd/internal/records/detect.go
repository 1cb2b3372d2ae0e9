package records

import (
	"bufio"
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// lookahead reads the first lines of a stream on demand and can replay them.
type lookahead struct {
	rest  io.Reader
	seen  bytes.Buffer
	r     *bufio.Reader
	lines [][]byte
}

func newLookahead(in io.Reader) *lookahead {
	h := &lookahead{rest: in}
	h.r = bufio.NewReader(io.TeeReader(io.LimitReader(in, MaxSize+1), &h.seen))
	return h
}

// line returns the non-blank line with index i, trimmed, or nil if there is none.
func (h *lookahead) line(i int) []byte {
	for len(h.lines) <= i {
		text, err := h.r.ReadBytes('\n')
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
	names := splitRow(h.line(0), delimiter)
	for _, name := range names {
		if first, _ := utf8.DecodeRuneInString(strings.TrimSpace(name)); !unicode.IsLetter(first) && first != '_' {
			return false
		}
	}
	return err == nil && len(names) > 1 && !json.Valid(h.line(1)) && len(splitRow(h.line(1), delimiter)) == len(names)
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
	found := slices.DeleteFunc([]rune(delimiters), func(d rune) bool { return len(splitRow(h.line(0), d)) < 2 })
	if len(found) == 0 {
		return ',', nil
	}
	if len(found) > 1 {
		found = slices.DeleteFunc(found, func(d rune) bool { return len(splitRow(h.line(0), d)) != len(splitRow(h.line(1), d)) })
	}
	if len(found) != 1 {
		return 0, errors.New("the CSV header contains several possible delimiters: choose one with --delimiter")
	}
	return found[0], nil
}

// splitRow returns the fields of one line, or nil if it is not a complete row.
func splitRow(line []byte, delimiter rune) []string {
	r := csv.NewReader(bytes.NewReader(line))
	r.Comma, r.TrimLeadingSpace = delimiter, delimiter != '\t'
	fields, err := r.Read()
	if err != nil {
		return nil
	}
	return fields
}

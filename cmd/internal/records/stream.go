package records

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

var bom = []byte("\ufeff")

// decode decompresses gzip and converts UTF-16 with a byte order mark to UTF-8. It reports whether it did either.
func decode(in io.Reader) (text io.Reader, transcoded bool, err error) {
	r := bufio.NewReader(in)
	magic, err := r.Peek(2)
	if string(magic) == "\x1f\x8b" {
		unzipped, zipErr := gzip.NewReader(r)
		if zipErr != nil {
			return nil, false, fmt.Errorf("gzip: %w", zipErr)
		}
		r, transcoded = bufio.NewReader(unzipped), true
		magic, err = r.Peek(2)
	}
	switch {
	case errors.Is(err, io.EOF):
		return bytes.NewReader(magic), transcoded, nil
	case err != nil:
		return nil, false, err
	case magic[0] >= 0xfe:
		// These bytes never occur in UTF-8, which bypasses the decoder because that would hold back a short first line.
		return transform.NewReader(r, unicode.BOMOverride(transform.Nop)), true, nil
	}
	return r, transcoded, nil
}

// Text returns the content of a small file as UTF-8 without a byte order mark. It accepts the encodings that NewReader
// does.
func Text(data []byte) ([]byte, error) {
	text, _, err := decode(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(skipBOM(text))
}

// skipBOM drops a leading byte order mark. A read error recurs on the next read.
func skipBOM(in io.Reader) io.Reader {
	r := bufio.NewReaderSize(in, 64<<10)
	if start, _ := r.Peek(len(bom)); bytes.Equal(start, bom) {
		_, _ = r.Discard(len(bom))
	}
	return r
}

// countingReader counts bytes. It repeats its first error, so that looking ahead cannot hide one.
type countingReader struct {
	r   io.Reader
	n   int64
	err error
}

func (c *countingReader) Read(p []byte) (n int, err error) {
	if c.err == nil {
		n, c.err = c.r.Read(p)
		c.n += int64(n)
	}
	return n, c.err
}

var errTooLong = errors.New(tooLong)

// recordLimiter keeps a parser from buffering much more than MaxSize, and counts lines.
type recordLimiter struct {
	r     io.Reader
	used  int // reset before each record
	lines int64
}

func (l *recordLimiter) Read(p []byte) (int, error) {
	if l.used > MaxSize {
		return 0, errTooLong
	}
	n, err := l.r.Read(p[:min(len(p), 4096)])
	l.used += n
	l.lines += newlines(p[:n])
	return n, err
}

func newlines(text []byte) int64 { return int64(bytes.Count(text, []byte("\n"))) }

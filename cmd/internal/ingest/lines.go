package ingest

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	"regent.local/regent/cmd/internal/term"
)

// Line is one line of the input.
type Line struct {
	No   int64  // from 1
	end  int64  // offset in the input after its newline
	Data []byte // without the newline; empty when it holds only white space
}

// BadLine is a line that cannot become a message.
type BadLine struct {
	No     int64
	Reason string
}

// Error implements error.
func (e *BadLine) Error() string { return fmt.Sprintf("line %d: %s", e.No, e.Reason) }

// lineReader splits an input into lines. It may start after the first lines.
type lineReader struct {
	r    *bufio.Reader
	last Line
}

// NewLineReader reads r, whose first byte is the one after the line `after`.
func NewLineReader(r io.Reader, after Line) *lineReader {
	return &lineReader{r: bufio.NewReaderSize(r, 1<<20), last: Line{No: after.No, end: after.end}}
}

// Next returns the next line, with a *BadLine when it is too long, or io.EOF.
func (l *lineReader) Next() (Line, error) {
	data, length, err := l.read()
	if length == 0 && err != nil {
		return Line{}, err
	}
	if err != nil && !errors.Is(err, io.EOF) {
		return Line{}, err
	}
	l.last = Line{No: l.last.No + 1, end: l.last.end + length}
	got := l.last
	if length > maxLine+1 {
		return got, &BadLine{No: got.No, Reason: fmt.Sprintf("longer than %s", term.FormatSize(maxLine))}
	}
	got.Data = bytes.TrimSpace(data)
	if got.No == 1 {
		got.Data = bytes.TrimPrefix(got.Data, []byte("\xef\xbb\xbf"))
	}
	return got, nil
}

// read consumes one line and buffers at most maxLine bytes of it.
func (l *lineReader) read() (data []byte, length int64, err error) {
	for {
		part, err := l.r.ReadSlice('\n')
		length += int64(len(part))
		if length <= maxLine+1 {
			data = append(data, part...)
		}
		if !errors.Is(err, bufio.ErrBufferFull) {
			return data, length, err
		}
	}
}

// interruptible returns a reader that fails when ctx ends, even if r is blocked.
func interruptible(ctx context.Context, r io.Reader) io.Reader {
	out, in := io.Pipe()
	stop := context.AfterFunc(ctx, func() { _ = in.CloseWithError(ctx.Err()) })
	go func() {
		_, err := io.Copy(in, r)
		_ = in.CloseWithError(err)
		stop()
	}()
	return out
}

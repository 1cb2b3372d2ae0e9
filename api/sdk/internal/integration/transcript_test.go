package integration

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// transcript collects the complete lines that programs print.
type transcript struct {
	mu               sync.Mutex
	text             strings.Builder
	partial          []byte // the line that a program is still writing
	writing, reading *os.File
}

// file returns a file for the output of programs. Unlike with a pipe, a line is part of the transcript as soon as it is
// written. A test that sees a later effect of the program, such as an ack, therefore also sees the line.
func (t *transcript) file(test testing.TB) *os.File {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.writing == nil {
		path := filepath.Join(test.TempDir(), "output")
		t.writing = must(os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600))
		t.reading = must(os.Open(path))
		test.Cleanup(t.closeFile)
	}
	return t.writing
}

func (t *transcript) closeFile() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.readFile()
	check(t.writing.Close())
	check(t.reading.Close())
	t.writing, t.reading = nil, nil
}

func (t *transcript) readFile() {
	if t.reading != nil {
		t.add(must(io.ReadAll(t.reading)))
	}
}

func (t *transcript) add(p []byte) {
	t.partial = append(t.partial, p...)
	end := bytes.LastIndexByte(t.partial, '\n') + 1
	t.text.Write(t.partial[:end])
	t.partial = t.partial[end:]
}

func (t *transcript) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.add(p)
	return len(p), nil
}

// addLine adds a line without splitting one that a program is writing.
func (t *transcript) addLine(values ...any) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.readFile()
	fmt.Fprintln(&t.text, values...)
}

func (t *transcript) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.readFile()
	return t.text.String()
}

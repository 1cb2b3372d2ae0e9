package ingest

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"unicode/utf8"

	"regent.local/regent/cmd/internal/records"
	"regent.local/regent/cmd/internal/term"
)

// readerOptions validates --format and --delimiter.
func (f *Options) readerOptions(file string) (records.Options, error) {
	o := records.Options{Format: f.InputFormat, Name: file, Noisy: f.SkipBad}
	switch {
	case f.Delimiter == "":
	case o.Format != records.Auto && o.Format != records.CSV:
		return o, fmt.Errorf("--delimiter cannot be used with --format %s", o.Format)
	case f.Delimiter == "tab", f.Delimiter == `\t`:
		o.Delimiter = '\t'
	case utf8.RuneCountInString(f.Delimiter) == 1:
		o.Delimiter, _ = utf8.DecodeRuneInString(f.Delimiter)
	default:
		return o, fmt.Errorf("--delimiter %q is not one character or the word tab", f.Delimiter)
	}
	return o, nil
}

// openInput opens file, or standard input for "-".
func (r *pushRun) openInput(file string) (io.ReadCloser, error) {
	if file == "-" {
		r.name = "standard input"
		r.push.maker.idPrefix = rand.Text()
		r.notify("a push from standard input cannot be resumed after an interruption")
		return term.Interruptible(r.cmd.Context(), r.cmd.InOrStdin()), nil
	}
	f, err := os.Open(file)
	if err != nil {
		return nil, fmt.Errorf("open input: %w", err)
	}
	if err := r.openFile(f, file); err != nil {
		_ = f.Close()
		return nil, err
	}
	return f, nil
}

func (r *pushRun) openFile(f *os.File, file string) error {
	st, err := f.Stat()
	if err != nil {
		return fmt.Errorf("open input: %w", err)
	}
	if !st.Mode().IsRegular() {
		return fmt.Errorf("open input: %q is not a regular file; pipe it into standard input", file)
	}
	if r.state.Input, err = identify(r.cmd.Context(), f); term.Interrupted(r.cmd.Context(), err) {
		return fmt.Errorf("push of %s stopped before its first line: interrupted", r.name)
	} else if err != nil {
		return err
	}
	r.file, r.path = f, file+ProgressSuffix
	r.push.maker.idPrefix = r.state.Input.idPrefix()
	return nil
}

// newReader detects the input format and reports it, unless it is NDJSON.
func (r *pushRun) newReader(source io.Reader, o records.Options) (*records.Reader, error) {
	in, err := records.NewReader(source, o)
	switch {
	case term.Interrupted(r.cmd.Context(), err):
		return nil, fmt.Errorf("push of %s stopped: interrupted", r.name)
	case err != nil:
		return nil, fmt.Errorf("%s: %w", r.name, err)
	case in.Format == records.NDJSON:
		return in, nil
	case o.Format == records.Auto:
		r.notify("reading %s with --format %s", r.name, in.Format)
	}
	r.state.Format = in.Format
	r.push.maker.format = in.Format
	if in.Format == records.CSV {
		r.state.Format += fmt.Sprintf("-%x", in.Delimiter)
	}
	// Another format gives other messages, which must not be taken for duplicates.
	r.push.maker.idPrefix += "-" + r.state.Format
	return in, nil
}

// unit names what the progress counts.
func (r *pushRun) unit() string {
	if r.state.Format == "" {
		return "line"
	}
	return "record"
}

// noteSingleArray points out --format array if the whole input was one array on one line.
func (r *pushRun) noteSingleArray() {
	var elements []json.RawMessage
	if r.flags.InputFormat == records.Auto && r.state.Format == "" && json.Unmarshal(r.push.seen.only, &elements) == nil && len(elements) > 0 {
		r.notify("the array in %s was pushed as one message; --format array gives %s", r.name, term.Count(int64(len(elements)), "message"))
	}
}

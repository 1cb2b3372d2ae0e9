// Package term provides output formats, flag value types and exit codes for the commands.
package term

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"
	"text/tabwriter"
	"unicode"

	"github.com/spf13/cobra"
	xterm "golang.org/x/term"

	"regent.local/regent/db/input"
)

// Format is the value of -o. The zero value means a table on a terminal
// and JSON in a pipe.
type Format string

// Set implements pflag.Value.
func (f *Format) Set(s string) error {
	name, err := input.Enum(s, "table", "json", "ndjson", "yaml")
	*f = Format(name)
	return err
}

// String implements pflag.Value.
func (f *Format) String() string { return string(*f) }

// Type implements pflag.Value.
func (f *Format) Type() string { return "format" }

// AddFlag adds -o to cmd.
func (f *Format) AddFlag(cmd *cobra.Command) {
	cmd.Flags().VarP(f, "output", "o", "table, json, ndjson or yaml (default: table on a terminal, json in a pipe)")
}

// AddLineFlag is AddFlag for commands that default to NDJSON in a pipe.
func (f *Format) AddLineFlag(cmd *cobra.Command) {
	cmd.Flags().VarP(f, "output", "o", "table, json, ndjson or yaml (default: table on a terminal, ndjson in a pipe)")
}

// Resolve returns the format to use for out; piped replaces json in a pipe.
func (f Format) Resolve(out io.Writer, piped Format) Format {
	switch {
	case f != "":
		return f
	case IsTerminal(out):
		return "table"
	}
	return piped
}

// Print writes doc in the selected format, using asTable for tables.
func (f Format) Print(cmd *cobra.Command, doc any, asTable func() Table) error {
	return f.PrintList(cmd, doc, []any{doc}, asTable)
}

// PrintList is Print, except that NDJSON output is one line per item.
func (f Format) PrintList(cmd *cobra.Command, doc any, items []any, asTable func() Table) error {
	out := cmd.OutOrStdout()
	switch f.Resolve(out, "json") {
	case "table":
		return asTable().Write(out)
	case "ndjson":
		for _, item := range items {
			if err := writeLine(out, item); err != nil {
				return err
			}
		}
		return nil
	case "yaml":
		return WriteYAML(out, doc)
	}
	return WriteJSON(out, doc, "  ")
}

// Items converts a list for PrintList.
func Items[T any](list []T) []any {
	items := make([]any, len(list))
	for i, item := range list {
		items[i] = item
	}
	return items
}

// writeLine writes one NDJSON line, using the item's Line method if it has one.
func writeLine(out io.Writer, item any) error {
	own, ok := item.(interface{ Line() ([]byte, error) })
	if !ok {
		return WriteJSON(out, item, "")
	}
	text, err := own.Line()
	if err != nil {
		return err
	}
	return writeData(out, text)
}

// WriteJSON writes one document and a newline. Payloads change only in whitespace.
func WriteJSON(out io.Writer, doc any, indent string) error {
	var buf bytes.Buffer
	enc := json.NewEncoder(&buf)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", indent)
	if err := enc.Encode(doc); err != nil {
		return fmt.Errorf("encode output: %w", err)
	}
	return writeData(out, buf.Bytes())
}

// WriteAll writes text to out.
func WriteAll(out io.Writer, text []byte) error {
	if _, err := out.Write(text); err != nil {
		return fmt.Errorf("write output: %w", err)
	}
	return nil
}

// Table is human-readable output with an optional header.
type Table struct {
	Header []string
	Rows   [][]string
}

// Lines returns a table with one column.
func Lines(lines ...string) Table {
	var t Table
	for _, l := range lines {
		t.Rows = append(t.Rows, []string{l})
	}
	return t
}

// Write prints the table with aligned columns.
func (t Table) Write(out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 8, 2, ' ', 0)
	if len(t.Header) > 0 {
		fmt.Fprintln(w, strings.Join(t.Header, "\t"))
	}
	for _, row := range t.Rows {
		fmt.Fprintln(w, Escape(strings.Join(row, "\t")))
	}
	if err := w.Flush(); err != nil {
		return fmt.Errorf("write output: %w", err)
	}
	return nil
}

// IsTerminal reports whether stream is a terminal.
func IsTerminal(stream any) bool {
	f := fileOf(stream)
	return f != nil && xterm.IsTerminal(int(f.Fd()))
}

// IsRegularFile reports whether stream is redirected to or from a file on disk.
func IsRegularFile(stream any) bool {
	info, err := fileOf(stream).Stat()
	return err == nil && info.Mode().IsRegular()
}

func fileOf(stream any) *os.File {
	if shared, ok := stream.(*sharedStream); ok {
		stream = shared.stream
	}
	f, _ := stream.(*os.File)
	return f
}

// OneLine makes text fit for a table cell of at most width characters.
func OneLine(text string, width int) string {
	printable := strings.Map(func(r rune) rune {
		if r == '\n' || r == '\t' {
			return ' '
		}
		return r
	}, Escape(text))
	runes := []rune(printable)
	if len(runes) <= width {
		return printable
	}
	return string(runes[:width-1]) + "…"
}

// CanAsk reports whether a user at a terminal can answer a question.
func CanAsk(cmd *cobra.Command) bool {
	return IsTerminal(cmd.InOrStdin()) && IsTerminal(cmd.ErrOrStderr())
}

// Confirm asks a yes-or-no question. It returns false without a terminal.
func Confirm(cmd *cobra.Command, question string) bool {
	if !CanAsk(cmd) {
		return false
	}
	fmt.Fprintf(cmd.ErrOrStderr(), "%s [y/N] ", question)
	var response string
	_, _ = fmt.Fscanln(cmd.InOrStdin(), &response)
	response = strings.ToLower(strings.TrimSpace(response))
	return response == "y" || response == "yes"
}

// Escape replaces the characters that could control a terminal or reorder its text
// with \uXXXX. It keeps tabs and line breaks, and valid JSON keeps its meaning.
func Escape(text string) string {
	var out strings.Builder
	for _, r := range strings.ReplaceAll(text, "\r\n", "\n") {
		if r != '\n' && r != '\t' && unicode.In(r, unicode.Cc, unicode.Bidi_Control, unicode.Zl, unicode.Zp) {
			fmt.Fprintf(&out, `\u%04x`, r)
		} else {
			out.WriteRune(r)
		}
	}
	return out.String()
}

// DataWriter returns a writer of whole lines of encoded data, which escapes them on a terminal.
func DataWriter(out io.Writer) io.Writer { return dataWriter{out} }

type dataWriter struct{ out io.Writer }

func (w dataWriter) Write(lines []byte) (int, error) {
	if err := writeData(w.out, lines); err != nil {
		return 0, err
	}
	return len(lines), nil
}

// writeData writes encoded data, escaped on a terminal and unchanged elsewhere.
func writeData(out io.Writer, text []byte) error {
	if IsTerminal(out) {
		text = []byte(Escape(string(text)))
	}
	return WriteAll(out, text)
}

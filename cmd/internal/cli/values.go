package cli

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/records"
	"regent.local/regent/cmd/internal/term"
)

// maxValueInput limits a value on standard input. Servers accept far less by default.
const maxValueInput = 64 << 20

// unaskedInputWait limits the wait for standard input without the argument -. Many programs give their subprocesses a
// pipe that they never close.
const unaskedInputWait = 10 * time.Second

// readValue returns the JSON of the argument with this name, which is the only element of args. It reads standard input
// for -, and also without an argument unless that is a terminal. It returns nil if neither gives a value.
func readValue(cmd *cobra.Command, name string, args []string) (json.RawMessage, error) {
	if len(args) > 0 && args[0] != "-" {
		return parseValue(name, []byte(strings.TrimPrefix(args[0], "\ufeff")))
	}
	ctx := cmd.Context()
	if len(args) == 0 {
		if term.IsTerminal(cmd.InOrStdin()) {
			return nil, nil
		}
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, unaskedInputWait)
		defer cancel()
	}
	text, err := io.ReadAll(io.LimitReader(term.Interruptible(ctx, cmd.InOrStdin()), maxValueInput+1))
	if len(text) > maxValueInput {
		return nil, fmt.Errorf("%s is larger than %s", name, term.FormatSize(maxValueInput))
	}
	if err == nil {
		text, err = records.Text(text)
	}
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return nil, fmt.Errorf("standard input is still open after %s; give %s, or - to wait for it, or redirect it from /dev/null", unaskedInputWait, name)
	case err != nil:
		return nil, fmt.Errorf("read %s: %w", name, err)
	case len(bytes.TrimSpace(text)) > 0:
		value, err := parseValue(name, text)
		if err != nil && len(args) == 0 {
			err = fmt.Errorf("%w; it was read from standard input, so if that is meant for a loop, give %s or add < /dev/null", err, name)
		}
		return value, err
	case len(args) > 0, term.IsRegularFile(cmd.InOrStdin()): // an empty pipe is what cron gives to every command
		return nil, fmt.Errorf("%s is missing: standard input is empty", name)
	}
	return nil, nil
}

// parseValue returns one JSON value without the white space around it.
func parseValue(name string, text []byte) (json.RawMessage, error) {
	if err := new(jsontext.Value(bytes.Clone(text))).Format(jsontext.AllowDuplicateNames(true)); err != nil {
		return nil, fmt.Errorf("%s must be one JSON value in UTF-8; %s (%s)", name,
			cmp.Or(records.CurlyQuote(text), `write a string as '"text"'`), strings.TrimPrefix(err.Error(), "jsontext: "))
	}
	return bytes.TrimSpace(text), nil
}

package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

// matchOfFields returns the JSON that a payload contains if it has all the given values of --field.
func matchOfFields(fields []string) (string, error) {
	match := map[string]any{}
	for _, field := range slices.Compact(slices.Sorted(slices.Values(fields))) {
		path, value, hasValue := strings.Cut(field, "=")
		switch {
		case field == "":
			return "", errors.New("--field is empty; give a value or omit it")
		case path == "" || !hasValue:
			return "", errors.New("--field must be a member and its value, such as user.id=7")
		case !json.Valid([]byte(value)):
			value = string(client.JSONText(value))
		}
		if !wire.SetMember(match, strings.Split(path, "."), json.RawMessage(value)) {
			return "", fmt.Errorf("--field gives %.80q more than one value, but a job must match every --field", path)
		}
	}
	text, err := json.Marshal(match)
	return string(text), err
}

// printNotes tells why a filter may have missed jobs.
func printNotes(cmd *cobra.Command, notes []string) {
	for _, note := range notes {
		fmt.Fprintln(cmd.ErrOrStderr(), "regent: note:", term.OneLine(note, wholeLine))
	}
}

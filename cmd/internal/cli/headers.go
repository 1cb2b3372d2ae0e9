package cli

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

// headerFlag collects the values of --header.
type headerFlag struct{ headers *wire.Headers }

func addHeaderFlag(cmd *cobra.Command, into *wire.Headers) {
	cmd.Flags().Var(headerFlag{into}, "header", "message header, which is never encrypted; may be repeated")
}

func (f headerFlag) Set(text string) error {
	name, value, found := strings.Cut(text, "=")
	if !found {
		return errors.New("must be NAME=VALUE")
	}
	if _, repeated := (*f.headers)[name]; repeated {
		return fmt.Errorf("%.40q is given twice", name)
	}
	if *f.headers == nil {
		*f.headers = wire.Headers{}
	}
	(*f.headers)[name] = value
	return client.CheckHeaders(*f.headers)
}

func (f headerFlag) String() string { return headersCell(*f.headers, 200) }
func (f headerFlag) Type() string   { return "NAME=VALUE" }

// headersCell shows as many headers as fit, by name.
func headersCell(headers wire.Headers, width int) string {
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(headers)) {
		pairs = append(pairs, name+"="+headers[name])
	}
	return term.OneLine(strings.Join(pairs, ", "), width)
}

// withHeaderRows lists the headers of one message in full below a table.
func withHeaderRows(t term.Table, headers wire.Headers) term.Table {
	if len(headers) > 0 {
		t.Rows = append(t.Rows, []string{""}, []string{"HEADER", "VALUE"})
	}
	for _, name := range slices.Sorted(maps.Keys(headers)) {
		t.Rows = append(t.Rows, []string{term.OneLine(name, wholeLine), term.OneLine(headers[name], wholeLine)})
	}
	return t
}

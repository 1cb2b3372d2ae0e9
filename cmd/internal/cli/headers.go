package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/input"
)

// headerFlag collects the values of --header.
type headerFlag struct{ headers *wire.Headers }

// addHeaderFlags adds --header, and --priority, which sets one.
func addHeaderFlags(cmd *cobra.Command, into *wire.Headers) {
	cmd.Flags().Var(headerFlag{into}, "header", "message header, which is never encrypted; may be repeated")
	cmd.Flags().Func("priority", "`priority` in an unordered queue: high, normal or low", func(text string) error {
		priority, err := input.Enum(text, "high", "normal", "low")
		if err != nil {
			return err
		}
		return headerFlag{into}.Set(wire.PriorityHeader + "=" + priority)
	})
}

// addMessageKeyFlag adds --message-key to a command for a timer or schedule.
func addMessageKeyFlag(cmd *cobra.Command, into *wire.Headers) {
	cmd.Flags().Func("message-key", "`key` of the message, for compacted, spread and numbered queues", func(key string) error {
		if key == "" {
			return errors.New("is empty; give a value or omit it")
		}
		return headerFlag{into}.Set(wire.MessageKeyHeader + "=" + key)
	})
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

func (f headerFlag) String() string { return headersCell(nil, *f.headers, 200) }
func (f headerFlag) Type() string   { return "NAME=VALUE" }

// valueCell shows the payload of a message, or the bytes that it stands for.
func valueCell(data []byte, headers wire.Headers, width int) string {
	if record := wire.DecodeRecord(data, nil, headers); record.IsEncoded {
		return term.OneLine(wire.TextOrHex(record.Value), width)
	}
	return term.OneLine(string(data), width)
}

// headerRows returns the headers of a message as its producer sent them. Tables have no column for the key and the
// time of a Kafka record, so those stay headers.
func headerRows(data []byte, headers wire.Headers) (rows [][]string) {
	record := wire.DecodeRecord(data, nil, headers)
	for _, h := range record.Headers {
		rows = append(rows, []string{term.OneLine(wire.TextOrHex(h.Name), wholeLine), term.OneLine(wire.TextOrHex(h.Value), wholeLine)})
	}
	if record.Key != nil {
		rows = append(rows, []string{"regent-kafka-key", term.OneLine(wire.TextOrHex(record.Key), wholeLine)})
	}
	if record.Time != nil {
		rows = append(rows, []string{"regent-timestamp", headers["regent-timestamp"]})
	}
	return rows
}

// headersCell shows as many headers of a message as fit.
func headersCell(data []byte, headers wire.Headers, width int) string {
	var pairs []string
	for _, row := range headerRows(data, headers) {
		pairs = append(pairs, strings.Join(row, "="))
	}
	return term.OneLine(strings.Join(pairs, ", "), width)
}

// withHeaderRows lists the headers of one message in full below a table.
func withHeaderRows(t term.Table, data []byte, headers wire.Headers) term.Table {
	if rows := headerRows(data, headers); len(rows) > 0 {
		t.Rows = slices.Concat(t.Rows, [][]string{{""}, {"HEADER", "VALUE"}}, rows)
	}
	return t
}

package kafka

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// SQL and HTTP store headers with other spacing and escapes than the listener does.
func TestStoredHeadersAreReadInAnySpelling(t *testing.T) {
	for stored, want := range map[string][]string{
		`{}`:                                nil,
		`null`:                              nil,
		`{"a":"","b":"c"}`:                  {"a", "", "b", "c"},
		`{ "a": "{:,}", "b": "é" }`:         {"a", "{:,}", "b", "é"},
		`{"say \"a\"":"\"","b":"c"}`:        {`say "a"`, `"`, "b", "c"},
		`{"dir":"C:\\","b":"\\\"\\"}`:       {"dir", `C:\`, "b", `\"\`},
		`{"\u00e9":"\ud83d\ude00\n\/"}`:     {"é", "😀\n/"},
		`{"regent-timestamp":"5","a":"\t"}`: {"a", "\t"},
	} {
		var reader recordReader
		var got []string
		record := reader.toRecord(message{payload: "1", headers: &stored}, time.Now())
		require.True(t, eachHeader(record.headers, func(name, value []byte) { got = append(got, string(name), string(value)) }))
		require.Equal(t, want, got, stored)
	}
}

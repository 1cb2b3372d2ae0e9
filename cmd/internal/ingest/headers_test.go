//test:slow
package ingest

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/theory/jsonpath"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/records"
)

func TestHeadersAndPayloadOfARecord(t *testing.T) {
	m := itemMaker{headers: wire.Headers{"a": "flag"}, headersKey: jsonpath.MustParse("$.h"), payloadKey: jsonpath.MustParse("$.d[-1]")}
	const payload = `{"z": 1.50,"a":"\u00e9"}`
	record := func(headers string) records.Record {
		return records.Record{Line: 7, Data: []byte(`{` + headers + `"d": [0, ` + payload + `]}`)}
	}
	for headers, want := range map[string]wire.Headers{
		``: {"a": "flag"}, `"h": null,`: {"a": "flag"}, `"h": {},`: {"a": "flag"}, `"h": "",`: {"a": "flag"},
		`"h": {"a": "own", "b": "", "regent-only-group": "g"},`: {"a": "flag", "b": ""},
		`"h": "{\"b\": \"in CSV\"}",`:                           {"a": "flag", "b": "in CSV"},
	} {
		it, err := m.item(record(headers))
		require.NoError(t, err, headers)
		require.Equal(t, want, it.Headers, headers)
		require.Equal(t, payload, string(it.Payload))
	}
	for headers, want := range map[string]string{
		`{"b": 1}`: "not an object of strings", `{"b": null}`: "not an object of strings", `[]`: "not an object of strings",
		`"b=c"`: "not an object of strings", `{"": "x"}`: "empty", `{"b": "\u0000"}`: "NUL", `{"b": "\ud83d"}`: "surrogate",
		`{"b": "` + strings.Repeat("x", 16379) + `"}`: "16384 bytes",
	} {
		_, err := m.item(record(`"h": ` + headers + `,`))
		require.ErrorContains(t, err, want)
		require.ErrorContains(t, err, "line 7")
	}
	_, err := m.item(records.Record{Data: []byte(`{"data": 1}`)})
	require.ErrorContains(t, err, `the record has the fields "data"`)
}

func TestProgressDependsOnHeadersOnlyIfThereAreSome(t *testing.T) {
	var released progress
	require.NoError(t, json.Unmarshal([]byte(`{"queue": "q", "input": {"size": 9, "sha256": "ab"}, "line": 1, "offset": 3}`), &released))
	want := progress{Queue: "q", Input: released.Input, Headers: digestOf(nil)}
	require.Empty(t, released.mismatch(want))
	want.Headers = digestOf(wire.Headers{"a": "b"})
	require.Contains(t, released.mismatch(want), "another --header")
}

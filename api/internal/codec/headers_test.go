package codec

import (
	"encoding/json"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

func numberedHeaders(n int) wire.Headers {
	headers := wire.Headers{}
	for i := range n {
		headers[strconv.Itoa(i)] = ""
	}
	return headers
}

func TestValidHeadersAreEncodedUnchanged(t *testing.T) {
	t.Parallel()
	for name, headers := range map[string]wire.Headers{
		"characters that need escapes": {`a"b`: "é\n<\\>"},
		"128 headers":                  numberedHeaders(128),
		"16 KiB":                       {"a": strings.Repeat("x", 16<<10-1)},
	} {
		text, reason := EncodeHeaders(headers)
		require.Empty(t, reason, name)
		var decoded wire.Headers
		require.NoError(t, json.Unmarshal([]byte(*text), &decoded), name)
		require.Equal(t, headers, decoded, name)
	}
}

func TestInvalidHeadersAreRejected(t *testing.T) {
	t.Parallel()
	for name, headers := range map[string]wire.Headers{
		"129 headers":                 numberedHeaders(129),
		"more than 16 KiB":            {"a": strings.Repeat("x", 16<<10)},
		"empty name":                  {"": "a"},
		"control character in a name": {"a\n": "b"},
		"NUL in a value":              {"a": "\x00"},
	} {
		text, reason := EncodeHeaders(headers)
		require.NotEmpty(t, reason, name)
		require.Nil(t, text, name)
	}
}

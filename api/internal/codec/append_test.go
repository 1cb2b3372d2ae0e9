package codec

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPayloadIsAppendedUnchanged(t *testing.T) {
	t.Parallel()
	for _, payload := range []string{`{"b":1, "b":1.50}`, `1e400`, `"\u0000<"`, `null`} {
		require.Equal(t, "["+payload, string(AppendData([]byte("["), payload)))
	}
}

func TestUnreadablePayloadIsAppendedAsAString(t *testing.T) {
	t.Parallel()
	for _, payload := range []string{``, `{"a":`, `1 2`, strings.Repeat("[", 9998) + strings.Repeat("]", 9998)} {
		var decoded []string
		require.NoError(t, json.Unmarshal(append(AppendData([]byte("["), payload), ']'), &decoded))
		require.Equal(t, []string{payload}, decoded)
	}
}

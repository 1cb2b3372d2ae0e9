package term

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

func TestAnyJSONIsWrittenAsYAML(t *testing.T) {
	for _, text := range []string{
		`{"a":"\ud83c\udf89 \/"}`, "{\"a\":\"\x7f \u0085 b\"}", `{"` + strings.Repeat("k", 2000) + `":[true,null,1.5,"1","null",{}]}`,
	} {
		var out strings.Builder
		require.NoError(t, WriteYAML(&out, json.RawMessage(text)), text)
		var want, got any
		require.NoError(t, json.Unmarshal([]byte(text), &want))
		require.NoError(t, yaml.Unmarshal([]byte(out.String()), &got))
		require.Equal(t, want, got)
	}
}

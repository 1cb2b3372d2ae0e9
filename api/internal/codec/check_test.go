package codec

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLengthLimitsOfNamesIDsAndKeys(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		check   func(string) string
		longest string
	}{
		"name of 255 characters":  {CheckName, strings.Repeat("ü", 255)},
		"id of 65,535 bytes":      {CheckID, strings.Repeat("ü", 32767) + "x"},
		"key of 1 KiB":            {CheckKey, strings.Repeat("ü", 512)},
		"state key of 2048 bytes": {CheckStateKey, strings.Repeat("ü", 1024)},
	} {
		require.Empty(t, c.check(c.longest), name)
		require.Contains(t, c.check(c.longest+"x"), "is longer than", name)
	}
}

func TestControlCharactersAndInvalidUTF8AreRejected(t *testing.T) {
	t.Parallel()
	for _, check := range []func(string) string{CheckName, CheckID, CheckKey} {
		require.Empty(t, check("a b/é😀"))
		for _, text := range []string{"a\x00", "a\n", "\x1f", "\x7f"} {
			require.Contains(t, check(text), "control character", "%q", text)
		}
		require.Contains(t, check("a\xff"), "UTF-8")
	}
}

func TestStateKeysMayContainControlCharactersExceptNul(t *testing.T) {
	t.Parallel()
	require.Empty(t, CheckStateKey("window\x1f1"))
	require.Contains(t, CheckStateKey("a\x00"), "NUL")
}

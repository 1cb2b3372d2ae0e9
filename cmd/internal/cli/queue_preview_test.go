package cli

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
)

// The help of each option names the default that the functions have.
func TestOptionsOfANewQueue(t *testing.T) {
	t.Parallel()
	url := clitest.Shared(t).URL
	options := func(queue string, flags ...string) string {
		t.Helper()
		got := clitest.Call(t, "", append([]string{"queue", "configure", queue, "--url", url, "--mode", "replace"}, flags...)...)
		require.Equal(t, 0, got.Code, got.Err)
		var doc struct{ Options json.RawMessage }
		require.NoError(t, json.Unmarshal([]byte(got.Out), &doc))
		return string(doc.Options)
	}
	var all []string
	for _, o := range optionFlags() {
		all = append(all, "--"+o.flag+"="+o.initial)
	}
	require.Equal(t, options("born-bare"), options("born-told", all...))
}

func TestQueueRetentionPreview(t *testing.T) {
	t.Parallel()
	for name, backend := range clitest.Backends(t, clitest.Shared(t)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			queue := "preview-" + name
			for range 3 {
				require.Equal(t, 0, clitest.Call(t, "1\n", clitest.With(backend, "push", queue)...).Code)
			}
			got := clitest.Call(t, "", clitest.With(backend, "queue", "retention-preview", queue, "-o", "table")...)
			require.Equal(t, 0, got.Code, got.Err)
			require.Contains(t, got.Out, "would delete nothing from queue "+queue)
			got = clitest.Call(t, "", clitest.With(backend, "queue", "configure", queue, "--retention-enabled", "--set", "retentionMessages=1", "--dry-run", "-o", "table")...)
			require.Equal(t, 0, got.Code, got.Err)
			require.Contains(t, got.Out, "would delete 2 messages (2 unread, ")
			require.Contains(t, got.Out, "nothing was changed; queue "+queue+" would be:")
			require.Contains(t, got.Out, "retentionMessages            1")
			got = clitest.Call(t, "", clitest.With(backend, "queue", "show", queue, "-o", "json")...)
			require.NotContains(t, got.Out, "retentionMessages")
			require.Equal(t, "3", cliRows(t, backend, "PARTITIONS", "queue", "show", queue)[0]["messages"])
			got = clitest.Call(t, "", clitest.With(backend, "queue", "configure", queue, "--retention-enabled", "--set", "retentionMessages=1")...)
			require.Equal(t, term.ExitUser, got.Code)
			require.Contains(t, got.Err, "would then delete 2 messages more of queue")
			require.NotContains(t, clitest.Call(t, "", clitest.With(backend, "queue", "show", queue, "-o", "json")...).Out, "retentionMessages", "nothing was changed")
			require.Equal(t, 0, clitest.Call(t, "", clitest.With(backend, "queue", "configure", queue, "--retention-enabled", "--set", "retentionMessages=3")...).Code, "which deletes nothing")
			require.Equal(t, 0, clitest.Call(t, "", clitest.With(backend, "queue", "configure", queue, "--set", "retentionMessages=1", "--yes")...).Code)
			got = clitest.Call(t, "", clitest.With(backend, "queue", "retention-preview", "none-"+name)...)
			require.Equal(t, 1, got.Code)
		})
	}
}

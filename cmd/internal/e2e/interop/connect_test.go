package interop

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest/loopback"
)

const connectSettings = `bootstrap.servers=%s
listeners=http://%s
group.id=connect
config.storage.topic=connect-configs
offset.storage.topic=connect-offsets
status.storage.topic=connect-status
key.converter=org.apache.kafka.connect.storage.StringConverter
value.converter=org.apache.kafka.connect.storage.StringConverter
exactly.once.source.support=enabled
plugin.discovery=service_load
offset.flush.interval.ms=500
`

// testConnect has a distributed worker copy a file to a topic, in transactions, and from there to another file.
func testConnect(t *testing.T, r *installation) {
	dir, address := t.TempDir(), loopback.Address(t)
	settings, in, out := filepath.Join(dir, "connect.properties"), filepath.Join(dir, "in"), filepath.Join(dir, "out")
	require.NoError(t, os.WriteFile(settings, fmt.Appendf(nil, connectSettings, r.open, address), 0o600))
	source, err := os.Create(in)
	require.NoError(t, err)
	defer source.Close()
	r.createTopic(t, "file", 1)
	worker := start(t, nil, java("", "org.apache.kafka.connect.cli.ConnectDistributed", settings)...)

	// The worker refuses requests while it starts and while its group rebalances.
	call := func(method, path, body string) {
		worker.await(method+" "+path, func() bool {
			request, err := http.NewRequestWithContext(t.Context(), method, "http://"+address+"/connectors/"+path, strings.NewReader(body))
			require.NoError(t, err)
			request.Header.Set("Content-Type", "application/json")
			response, err := http.DefaultClient.Do(request)
			return err == nil && response.Body.Close() == nil && response.StatusCode < 300
		})
	}
	want, lines := "", 0
	copyMore := func() {
		for range 500 {
			line := fmt.Sprintln("line", lines) // only ASCII, because the source counts characters as bytes
			_, err := source.WriteString(line)
			require.NoError(t, err)
			want, lines = want+line, lines+1
		}
		worker.await("the sink's commit", func() bool { return r.committed(t, "connect-out", "file")[0].At >= int64(lines) })
		got, err := os.ReadFile(out)
		require.NoError(t, err)
		require.Equal(t, want, string(got))
	}
	call("PUT", "in/config", fmt.Sprintf(`{"connector.class": "FileStreamSource", "file": %q, "topic": "file"}`, in))
	call("PUT", "out/config", fmt.Sprintf(`{"connector.class": "FileStreamSink", "file": %q, "topics": "file"}`, out))
	copyMore()
	// The new tasks must continue at the stored offsets.
	call("POST", "in/tasks/0/restart", "")
	call("POST", "out/tasks/0/restart", "")
	copyMore()
}

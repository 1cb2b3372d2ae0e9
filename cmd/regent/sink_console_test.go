package main

import (
	"io"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/workers/s3sink/s3test"
)

var htmlTag = regexp.MustCompile(`<[^>]*>`)

// consoleText returns the words of a page or panel.
func consoleText(t *testing.T, server *clitest.Server, target string) string {
	response, err := http.Get(server.URL + "/console/" + target)
	require.NoError(t, err)
	defer response.Body.Close()
	page, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.Equal(t, http.StatusOK, response.StatusCode, "%s", page)
	require.NotContains(t, string(page), s3test.SecretKey)
	return strings.Join(strings.Fields(htmlTag.ReplaceAllString(string(page), " ")), " ")
}

//test:stage
func TestSinkOnTheConsole(t *testing.T) {
	bucket := s3test.Bucket(t)
	t.Parallel()
	d := newSinkDatabase(t, "sink_console", bucket)
	d.push(0, 500)
	d.exec(`SELECT queen.push_v1('unarchived', '1')`)
	cmd := d.command("serve", "--port", "0")
	cmd.Env = append(cmd.Env, "QUEEN_S3_QUEUES=orders,misspelled", "QUEEN_S3_MAX_WINDOW_MS=500", "QUEEN_S3_DISCOVERY_INTERVAL_MS=100")
	server := clitest.LaunchCmd(t, cmd)
	defer server.Signal(t, os.Interrupt)
	const system, retention, overview = "system?panel=sinks", "retention?queue=orders&panel=sinks", "?panel=problems"

	d.await(`SELECT state = 'ok' AND records = 500 FROM queen.sink_status WHERE queue = 'orders'`)
	for _, page := range []string{system, retention} {
		require.Regexp(t, `default s3://archive/queen\S* orders ok .*(Yes|No) 500 [1-9][\d.]* KiB 0 `, consoleText(t, server, page))
	}
	require.NotContains(t, consoleText(t, server, overview), "Sink default on orders")
	require.Contains(t, consoleText(t, server, system), "misspelled missing The queue does not exist")
	require.Contains(t, consoleText(t, server, "retention?queue=unarchived&panel=sinks"), "No sink archives this queue.")

	bucket.Stop()
	d.push(500, 1000)
	d.await(`SELECT state = 'failing' FROM queen.sink_status WHERE queue = 'orders'`)
	require.Regexp(t, `orders failing .*connection refused.* (Yes|No) 500 `, consoleText(t, server, system))
	require.Regexp(t, `Sink default on orders .*connection refused`, consoleText(t, server, overview))

	bucket.Start(t)
	d.await(`SELECT state = 'ok' AND records = 1000 FROM queen.sink_status WHERE queue = 'orders'`)
	require.Regexp(t, `orders ok .*(Yes|No) 1,000 `, consoleText(t, server, system))
	require.NotContains(t, consoleText(t, server, system)+consoleText(t, server, overview), "connection refused")
}

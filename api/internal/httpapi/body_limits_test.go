package httpapi_test

import (
	"bytes"
	"compress/gzip"
	"io"
	"net/http"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
)

// The test measures the memory of the process, so it does not run in parallel.
func TestABodyIsRefusedBeforeItIsReadWhole(t *testing.T) {
	ts := apitest.NewServer(t)
	large := strings.Repeat("x", 60<<20)
	for _, c := range [][4]string{
		{"POST", "journal/record", "value", "value"},
		{"POST", "journal/batch", "value", "value"},
		{"POST", "jobs/x/signals", "value", "value"},
		{"POST", "jobs/x/mailbox", "value", "value"},
		{"POST", "outputs", "output", "output"},
		{"POST", "progress", "progress", "progress"},
		{"PUT", "schedules/q/daily", "payload", "payload"},
		{"PUT", "kv/n/k", "value", "value"},
		{"POST", "journal/await", "name", "body"},
		{"POST", "refusals", "error", "body"},
		{"POST", "jobs/query", "match", "body"},
	} {
		// Some clients read the response only after they have sent the whole body, as the pipe does here.
		sent, body := io.Pipe()
		written := make(chan error, 1)
		go func() {
			_, err := io.Copy(body, io.MultiReader(strings.NewReader(`{"`+c[2]+`":"`), io.LimitReader(strings.NewReader(large), 60<<20), strings.NewReader(`"}`)))
			written <- err
			body.Close()
		}()
		request, err := http.NewRequest(c[0], ts.Web.URL+"/api/v1/"+c[1], sent)
		require.NoError(t, err)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		response, err := ts.Web.Client().Do(request)
		require.NoError(t, err, c[1])
		text, err := io.ReadAll(response.Body)
		require.NoError(t, err, c[1])
		response.Body.Close()
		runtime.ReadMemStats(&after)
		assert.NoError(t, <-written, c[1])
		assert.Equal(t, http.StatusRequestEntityTooLarge, response.StatusCode, c[1])
		assert.Contains(t, string(text[:min(len(text), 500)]), `"invalid":"`+c[3]+`"`, c[1])
		assert.Less(t, int(after.TotalAlloc-before.TotalAlloc)>>20, 50, "MiB allocated for %s", c[1])
	}
}

func TestTheLimitOfABodyAppliesToItsDecompressedSize(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	var body bytes.Buffer
	compressor := gzip.NewWriter(&body)
	_, err := io.WriteString(compressor, `{"forever":true,"value":1`+strings.Repeat(" ", 5<<20)+`}`)
	require.NoError(t, err)
	require.NoError(t, compressor.Close())
	request, err := http.NewRequest(http.MethodPut, ts.Web.URL+"/api/v1/kv/n/k", &body)
	require.NoError(t, err)
	request.Header.Set("Content-Encoding", "gzip")
	response, err := ts.Web.Client().Do(request)
	require.NoError(t, err)
	defer response.Body.Close()
	assert.Equal(t, http.StatusRequestEntityTooLarge, response.StatusCode)
}

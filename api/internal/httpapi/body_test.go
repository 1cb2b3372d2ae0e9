package httpapi_test

import (
	"bytes"
	"compress/gzip"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func TestBodyOverTheLimitIs413(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(c *api.Config) { c.MaxBodyBytes = 1000 })
	body := func(n int) string {
		frame := `{"items":[{"queue":"q","payload":""}]}`
		return strings.Replace(frame, `""`, `"`+strings.Repeat("x", n-len(frame))+`"`, 1)
	}
	require.Equal(t, http.StatusCreated, ts.Post("/api/v1/push", body(1000)).Status, "the limit itself fits")
	for _, target := range []string{"/api/v1/push", "/api/v1/ack", "/api/v1/ack/batch", "/api/v1/configure"} {
		r := ts.Post(target, body(1001))
		require.Equal(t, http.StatusRequestEntityTooLarge, r.Status, target)
		require.Equal(t, "QN413", r.Failure(t).Code)
	}
	require.Equal(t, 1, ts.StoredCount())
}

// The size limit also applies to chunked bodies.
func TestChunkedBodiesAreLimited(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(cfg *api.Config) { cfg.MaxBodyBytes = 4096 })
	for size, status := range map[int]int{4096: 201, 4097: 413, 1 << 20: 413} {
		body := `{"items":[{"queue":"q","payload":"` + strings.Repeat("x", size-39) + `"}]}` + "\n"
		require.Len(t, body, size)
		request, err := http.NewRequest("POST", ts.Web.URL+"/api/v1/push", io.MultiReader(strings.NewReader(body)))
		require.NoError(t, err)
		response, err := ts.Web.Client().Do(request)
		require.NoError(t, err)
		response.Body.Close()
		require.Equal(t, status, response.StatusCode, size)
	}
	require.Equal(t, 1, ts.StoredCount())
}

func TestContentTypeIsIgnored(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for _, kind := range []string{"", "text/plain", "application/x-www-form-urlencoded", "application/json; charset=latin1", "multipart/form-data", "nonsense"} {
		for target, body := range map[string]string{
			"/api/v1/push": `{"items":[{"queue":"q","payload":1}]}`, "/api/v1/configure": `{"queue":"q"}`, "/api/v1/ack/batch": `{"acknowledgments":[]}`, "/api/v1/lease/x/extend": `{}`,
		} {
			request, err := http.NewRequest("POST", ts.Web.URL+target, strings.NewReader(body))
			require.NoError(t, err)
			if kind != "" {
				request.Header.Set("Content-Type", kind)
			}
			request.Header.Set("Accept", "text/html")
			response, err := ts.Web.Client().Do(request)
			require.NoError(t, err)
			response.Body.Close()
			require.Less(t, response.StatusCode, 300, "%s as %q", target, kind)
			require.Equal(t, "application/json", response.Header.Get("Content-Type"))
		}
	}
}

func TestBodiesMayBeCompressedOrHaveAByteOrderMark(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(cfg *api.Config) { cfg.MaxBodyBytes = 10_000 })
	const body = "\ufeff" + `{"items":[{"queue":"q","payload":1}]}`
	compress := func(text string) string {
		var out bytes.Buffer
		w := gzip.NewWriter(&out)
		_, _ = w.Write([]byte(text))
		require.NoError(t, w.Close())
		return out.String()
	}
	ts.Push(body)
	whole := compress(body)
	for sent, status := range map[string]int{whole: 201, compress(body + strings.Repeat(" ", 20_000)): 413, body: 400, whole[:len(whole)-4]: 400} {
		require.Equal(t, status, ts.WithHeader("Content-Encoding", "gzip").Post("/api/v1/push", sent).Status)
	}
	require.Len(t, ts.Pop("q", "").Messages, 2)
}

func TestEmptyBodyHasTheErrorFormatOfItsRoute(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for _, c := range [][4]string{
		{"POST", "kv", "kv_bad_request", "kv_bad_body"},
		{"PUT", "kv/n/k", "kv_bad_request", "kv_bad_body"},
		{"POST", "resources/kv/list", "kv_bad_request", "kv_bad_body"},
		{"POST", "timers", "timers_bad_request", ""},
		{"GET", "timers/q?limit=x", "timers_bad_request", ""},
		{"POST", "transaction", "request body is required", "bad_request"},
	} {
		var e wire.Error
		r := ts.Send(c[0], "/api/v1/"+c[1], "")
		r.Decode(t, &e)
		assert.Equal(t, []any{400, c[2], c[3]}, []any{r.Status, e.Text, e.Reason}, c[1])
	}
}

package cli

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
)

func TestKVCommands(t *testing.T) {
	t.Parallel()
	s := clitest.Shared(t)
	for name, backend := range clitest.Backends(t, s) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			namespace := "kv-" + strings.ToLower(name)
			run := func(line string) clitest.Result {
				args := strings.Fields("kv " + strings.ReplaceAll(line, "NS", namespace) + " -o ndjson")
				return clitest.Call(t, "\ufeff[1.50]\r\n", clitest.With(backend, args...)...)
			}
			for _, c := range []struct {
				line string
				code int
				want string
			}{
				{"put NS a/../b - --ttl 1h", 0, `"value":[1.50]`},
				{"get NS a/../b", 0, `"expiresAt":"2`},
				{"get NS a", 4, `there is no key "a"`},
				{"put NS a/../b 2 --if-absent", 5, "not applied: the key exists"},
				{"put NS k 2 --expect 1", 5, "the key does not exist"},
				{"put NS k text", 1, "VALUE must be one JSON value"},
				{"put NS k 1 --ttl 0s", 1, "--ttl must be"},
				{"put Upper k 1", 1, "regent: ns must be 1 to 64"},
				{"incr NS n --delta 9007199254740993.1", 0, `"value":9007199254740993.1`},
				{"incr NS n --max 5", 5, "outside --min and --max"},
				{"incr NS n --delta x", 1, "must be a number"},
				{"list NS --limit 1", 0, `--after "a/../b"`},
				{"delete NS n", 1, "use --yes"},
				{"delete NS n --dry-run --yes", 0, `"found":true`},
				{"delete NS n --yes", 0, `"applied":true`},
				{"delete NS n --yes", 4, "there is no key"},
			} {
				got := run(c.line)
				require.Equal(t, c.code, got.Code, "%s: %s", c.line, got.Err)
				require.Contains(t, got.Out+got.Err, c.want, c.line)
			}

			version := regexp.MustCompile(`"version":(\d+)`).FindStringSubmatch(run("get NS a/../b").Out)[1]
			require.Contains(t, run("put NS a/../b 2 --expect "+version).Err, "has a time to live")

			conn, err := pgx.Connect(t.Context(), s.DSN(t))
			require.NoError(t, err)
			defer conn.Close(t.Context())
			_, err = conn.Exec(t.Context(), `INSERT INTO queen.kv (namespace, key, value, expires_at)
				SELECT $1, 'p' || n, '1', CASE WHEN n > 1200 THEN now() END FROM generate_series(1, 2500) n`, namespace)
			require.NoError(t, err)
			require.Equal(t, 1200, strings.Count(run("list NS --prefix p --limit 5000").Out, "\n"))
			require.Eventually(t, func() bool { return strings.Contains(run("namespaces").Out, namespace+`","keys":1201}`) },
				time.Minute, 100*time.Millisecond, "the server deletes expired keys")
		})
	}
}

func TestKVIncrIsNotRepeatedAfterAnUnknownOutcome(t *testing.T) {
	t.Parallel()
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/livez" { // the client's check of the release
			requests.Add(1)
		}
		http.Error(w, `{"error":"kv_unavailable","code":"kv_unavailable","reason":"kv_outcome_unknown"}`, http.StatusServiceUnavailable)
	}))
	defer server.Close()
	require.Equal(t, 2, clitest.Call(t, "", "kv", "incr", "n", "k", "--url", server.URL).Code)
	require.EqualValues(t, 1, requests.Load())
}

func TestKVIncrIsNotRepeatedAfterAProxyLostTheResponse(t *testing.T) {
	t.Parallel()
	s := clitest.Shared(t)
	upstream, err := url.Parse(s.URL)
	require.NoError(t, err)
	forward := httputil.NewSingleHostReverseProxy(upstream)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		forward.ServeHTTP(httptest.NewRecorder(), r)
		http.Error(w, "upstream connect error or disconnect/reset before headers", http.StatusServiceUnavailable)
	}))
	defer proxy.Close()
	got := clitest.Call(t, "", "kv", "incr", "behind-proxy", "k", "--url", proxy.URL)
	require.Equal(t, 2, got.Code)
	require.Regexp(t, `"value": ?1\b`, clitest.Call(t, "", "kv", "get", "behind-proxy", "k", "-o", "json", "--url", s.URL).Out)
	require.Contains(t, got.Err, "may have been applied")
}

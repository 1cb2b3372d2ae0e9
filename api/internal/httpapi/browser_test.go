package httpapi_test

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

// Pages of other origins may call only where they are allowed to.
func TestCrossOriginRequestsNeedAnAllowedOrigin(t *testing.T) {
	t.Parallel()
	off := apitest.NewServer(t)
	on := apitest.NewServerOn(t, off.DB, func(cfg *api.Config) { cfg.CORSOrigins = []string{"https://console.example"} })
	all := apitest.NewServerOn(t, off.DB, func(cfg *api.Config) { cfg.CORSOrigins = []string{"*"} })
	page := func(ts *apitest.Server, origin, site string) *apitest.Server {
		return ts.WithHeader("Origin", origin).WithHeader("Sec-Fetch-Site", site)
	}
	for name, c := range map[string]struct {
		as     *apitest.Server
		status int
		allow  string
	}{
		"no browser":               {off, 201, ""},
		"own page":                 {page(off, off.Web.URL, "same-origin"), 201, ""},
		"typed":                    {off.WithHeader("Sec-Fetch-Site", "none"), 201, ""},
		"other page":               {page(off, "https://evil.example", "cross-site"), 403, ""},
		"neighbour":                {page(off, "http://127.0.0.1:1", "same-site"), 403, ""},
		"image":                    {off.WithHeader("Sec-Fetch-Site", "cross-site"), 403, ""},
		"old browser, other page":  {off.WithHeader("Origin", "https://evil.example"), 403, ""},
		"old browser, null":        {off.WithHeader("Origin", "null"), 403, ""},
		"old browser, own page":    {off.WithHeader("Origin", off.Web.URL), 201, ""},
		"allowed page":             {page(on, "https://console.example", "cross-site"), 201, "https://console.example"},
		"page that is not allowed": {page(on, "https://console.example.evil", "cross-site"), 403, ""},
		"everybody":                {page(all, "https://evil.example", "cross-site"), 201, "*"},
	} {
		r := c.as.Post("/api/v1/push", `{"items":[{"queue":"q","payload":1}]}`)
		require.Equal(t, c.status, r.Status, "%s: %s", name, r.Body)
		require.Equal(t, c.allow, r.Header.Get("Access-Control-Allow-Origin"), name)
		require.Empty(t, r.Header.Get("Access-Control-Allow-Credentials"), name)
		require.Equal(t, "nosniff", r.Header.Get("X-Content-Type-Options"))
		require.Equal(t, "no-store", r.Header.Get("Cache-Control"))
		require.Equal(t, "DENY", r.Header.Get("X-Frame-Options"))
	}
	require.Equal(t, 403, page(off, "", "cross-site").Get("/api/v1/pop/queue/q").Status, "a pop whose answer nobody may read would lose messages")
	require.Equal(t, 200, page(off, "", "cross-site").Get("/health").Status)
	require.Contains(t, off.Get("/docs").Header.Get("Content-Security-Policy"), "connect-src 'self'")
	require.NotEqual(t, "no-store", off.Get("/docs").Header.Get("Cache-Control"))

	preflight := func(ts *apitest.Server) (int, http.Header) {
		request, err := http.NewRequest("OPTIONS", ts.Web.URL+"/api/v1/push", nil)
		require.NoError(t, err)
		request.Header.Set("Origin", "https://console.example")
		request.Header.Set("Access-Control-Request-Method", "POST")
		request.Header.Set("Access-Control-Request-Headers", "authorization,content-type,x-queen-tenant")
		response, err := ts.Web.Client().Do(request)
		require.NoError(t, err)
		response.Body.Close()
		return response.StatusCode, response.Header
	}
	status, header := preflight(off)
	require.Equal(t, 405, status)
	require.Empty(t, header.Get("Access-Control-Allow-Origin"))
	guarded := apitest.NewServerOn(t, off.DB, apitest.WithJWT, func(cfg *api.Config) { cfg.CORSOrigins = []string{"https://console.example"} })
	status, header = preflight(guarded)
	require.Equal(t, 204, status, "a preflight has no token")
	require.Equal(t, "https://console.example", header.Get("Access-Control-Allow-Origin"))
	require.Equal(t, "POST", header.Get("Access-Control-Allow-Methods"))
	for _, bad := range []string{"console.example", "https://x/", "https://x/y", "ftp://x", "null"} {
		cfg := api.DefaultConfig()
		cfg.CORSOrigins = []string{bad}
		_, err := api.New(cfg, nil, nil)
		require.ErrorContains(t, err, "REGENT_CORS_ORIGINS", bad)
	}
}

// After DNS rebinding, the browser sees one origin, so only the host name identifies the request.
func TestPublicHostNamesAreRejectedWithoutAuth(t *testing.T) {
	t.Parallel()
	open := apitest.NewServer(t)
	allowed := apitest.NewServerOn(t, open.DB, func(cfg *api.Config) { cfg.CORSOrigins = []string{"https://queue.example:8443"} })
	guarded := apitest.NewServerOn(t, open.DB, apitest.WithJWT)
	exposed := apitest.NewServerOn(t, open.DB, func(cfg *api.Config) { cfg.BindAddr, cfg.AllowWithoutAuth = "0.0.0.0", true })
	for name, c := range map[string]struct {
		at     *apitest.Server
		host   string
		status int
	}{
		"address": {open, "127.0.0.1:6632", 200}, "IPv6 address": {open, "[::1]:6632", 200}, "localhost": {open, "LocalHost", 200},
		"one label": {open, "db:6632", 200}, "private": {open, "queue.internal", 200}, "mdns": {open, "mac.local.:6632", 200},
		"public": {open, "evil.example:6632", 403}, "public with a dot": {open, "evil.example.", 403}, "looks private": {open, "localhost.evil.example", 403},
		"looks like an address": {open, "127.0.0.1.evil.example", 403},
		"allowed":               {allowed, "queue.example", 200}, "another": {allowed, "other.example", 403},
		"guarded": {guarded, "evil.example", 401}, "meant to be open": {exposed, "evil.example", 200},
	} {
		request, err := http.NewRequest("GET", c.at.Web.URL+"/api/v1/resources/queues", nil)
		require.NoError(t, err)
		request.Host = c.host
		response, err := c.at.Web.Client().Do(request)
		require.NoError(t, err)
		response.Body.Close()
		require.Equal(t, c.status, response.StatusCode, name)
	}
	request, err := http.NewRequest("GET", open.Web.URL+"/health", nil)
	require.NoError(t, err)
	request.Host = "evil.example"
	response, err := open.Web.Client().Do(request)
	require.NoError(t, err)
	response.Body.Close()
	require.Equal(t, 200, response.StatusCode, "probes are for everybody")
}

func TestPrefetchDoesNotConsume(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Push(`{"items":[{"queue":"q","payload":1}]}`)
	for header, value := range map[string]string{"Sec-Purpose": "prefetch;prerender", "Purpose": "prefetch", "X-Moz": "prefetch", "X-Purpose": "preview"} {
		for _, route := range []string{"/queue/q?", "/queue/q/partition/Default?", "?namespace=q&"} {
			require.Equal(t, 403, ts.WithHeader(header, value).Send("GET", "/api/v1/pop"+route+"autoAck=true", "").Status, header)
		}
	}
	require.Len(t, ts.Pop("q", "").Messages, 1)
}

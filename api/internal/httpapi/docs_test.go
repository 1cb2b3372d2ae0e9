package httpapi_test

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

func TestDocsPageNeedsNoTokenAndNoOtherHost(t *testing.T) {
	t.Parallel()
	cfg := api.DefaultConfig()
	cfg.APIKeys = true
	s, err := api.New(cfg, nil, nil)
	require.NoError(t, err)
	get := func(target string) string {
		w := httptest.NewRecorder()
		s.Handler().ServeHTTP(w, httptest.NewRequest("GET", target, nil))
		require.Equal(t, http.StatusOK, w.Code, target)
		return w.Body.String()
	}
	assets := regexp.MustCompile(`(?:src|href)="([^"]+)"`).FindAllStringSubmatch(get("/docs"), -1)
	require.NotEmpty(t, assets)
	for _, asset := range assets {
		require.Regexp(t, `^docs/`, asset[1])
		require.NotEmpty(t, get("/"+asset[1]))
	}
}

func TestDocumentsAreServedOffline(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for _, document := range api.Documents() {
		r := ts.Get(document.Path)
		require.Equal(t, http.StatusOK, r.Status)
		require.Equal(t, document.Type, r.Header.Get("Content-Type"))
		require.NotContains(t, string(r.Body), "https://", "nothing points outside")
	}
	page := ts.Get("/docs")
	require.Equal(t, http.StatusOK, page.Status)
	require.NotContains(t, string(page.Body), "//unpkg")
	require.Contains(t, page.Header.Get("Content-Security-Policy"), "default-src 'none'")
}

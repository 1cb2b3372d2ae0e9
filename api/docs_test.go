package api

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDocsPageNeedsNoTokenAndNoOtherHost(t *testing.T) {
	t.Parallel()
	cfg := DefaultConfig()
	cfg.APIKeys = true
	s, err := New(cfg, nil, nil)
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

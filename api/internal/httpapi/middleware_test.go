package httpapi

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/danielgtaylor/huma/v2"
	"github.com/stretchr/testify/require"
)

func TestPanicBecomesA500(t *testing.T) {
	t.Parallel()
	h := &base{log: slog.New(slog.DiscardHandler)}
	broken := h.checkRequest(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic("a fault of ours") }))
	w := httptest.NewRecorder()
	broken.ServeHTTP(w, httptest.NewRequest("GET", "/x", nil))
	require.Equal(t, http.StatusInternalServerError, w.Code)
	require.JSONEq(t, `{"error":"internal error","code":"internal","retryable":false}`, w.Body.String())
}

func TestOperationWithoutARuleIsAnError(t *testing.T) {
	t.Parallel()
	api := newAPI(Config{}, http.NewServeMux())
	huma.Get(api, "/open", func(context.Context, *struct{}) (*rawReply, error) { return nil, nil })
	_, err := AccessRules(api.OpenAPI())
	require.ErrorContains(t, err, "GET /open has no level")
}

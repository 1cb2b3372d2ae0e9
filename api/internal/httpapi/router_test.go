package httpapi

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/danielgtaylor/huma/v2"
	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/auth"
)

var everyMethod = []string{"GET", "POST", "PUT", "PATCH", "DELETE", "HEAD", "OPTIONS", "TRACE"}

func noContent(context.Context, *struct{}) (*struct{}, error) { return &struct{}{}, nil }

func TestRouteOfAnyMethodKeepsItsRule(t *testing.T) {
	t.Parallel()
	cfg, log := auth.DefaultJWT(), slog.New(slog.DiscardHandler)
	cfg.Enabled, cfg.Secret = true, "a secret of the tests, thirty-two bytes or more"
	authenticator, err := auth.New(auth.Config{JWT: cfg}, nil, log)
	require.NoError(t, err)
	status := func(handler http.Handler, method, path, role string) int {
		token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{"role": role}).SignedString([]byte(cfg.Secret))
		require.NoError(t, err)
		w, r := httptest.NewRecorder(), httptest.NewRequest(method, path, nil)
		r.Header.Set("Authorization", "Bearer "+token)
		handler.ServeHTTP(w, r)
		return w.Code
	}
	for _, method := range everyMethod {
		t.Run(method, func(t *testing.T) {
			api, h := newRouter(&base{}), &base{cfg: Config{ReadOnly: true}, log: log}
			route(api, auth.Admin, huma.Operation{Method: method, Path: "/documented", DefaultStatus: 204}, noContent)
			route(api, auth.Admin, huma.Operation{Method: method, Path: "/hidden", DefaultStatus: 204, Hidden: true}, noContent)
			authorized, readOnly := h.authorize(authenticator, api, api), h.rejectWrites(api, api)
			for _, path := range []string{"/documented", "/hidden"} {
				require.Equal(t, http.StatusForbidden, status(authorized, method, path, "read-write"), path)
				require.Equal(t, http.StatusNoContent, status(authorized, method, path, "admin"), path)
				require.Equal(t, method != "GET", status(readOnly, method, path, "admin") == http.StatusForbidden, path)
			}
			documentAccess(api.OpenAPI())
			documented := Operations(api.OpenAPI().Paths["/documented"])
			require.Len(t, documented, 1)
			require.Equal(t, "admin", documented[0].Extensions["x-access-level"])
		})
	}
}

func TestRouteWithoutARuleIsRejected(t *testing.T) {
	t.Parallel()
	for _, method := range everyMethod {
		op, want := huma.Operation{Method: method, Path: "/open"}, method+" /open has no access rule: register it with route"
		require.PanicsWithValue(t, want, func() { huma.Register(newRouter(&base{}), op, noContent) })
		require.PanicsWithValue(t, want, func() { route(newRouter(&base{}), auth.Rule{}, op, noContent) })
	}
}

func TestAllowListsTheMethodsOfAPath(t *testing.T) {
	t.Parallel()
	api := newRouter(&base{})
	route(api, auth.Admin, huma.Operation{Method: "PATCH", Path: "/a"}, noContent)
	route(api, auth.Admin, huma.Operation{Method: "GET", Path: "/a"}, noContent)
	route(api, auth.Admin, huma.Operation{Method: "PUT", Path: "/b"}, noContent)
	w := httptest.NewRecorder()
	api.ServeHTTP(w, httptest.NewRequest("PUT", "/a", nil))
	require.Equal(t, http.StatusMethodNotAllowed, w.Code)
	require.Equal(t, "GET, PATCH", w.Header().Get("Allow"))
}

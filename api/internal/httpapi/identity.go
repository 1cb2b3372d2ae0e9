package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
)

type identityHandler struct{ *base }

type meReply struct{ Body wire.Me }

type loggedOutReply struct{ Body wire.LoggedOut }

type loginReply struct {
	Status      int
	Location    string `header:"Location"`
	ContentType string `header:"Content-Type"`
	Body        []byte
}

// loginPage explains how to authenticate. The server does not issue tokens.
const loginPage = `<!doctype html><html lang="en"><meta charset="utf-8"><title>Regent</title>
<p>This server asks for a token: send <code>Authorization: Bearer ...</code> with every call.</p></html>
`

func (h *identityHandler) register(api *router) {
	route(api, auth.Public, huma.Operation{
		OperationID: "get-me", Method: http.MethodGet, Path: "/auth/me", Tags: []string{"operations"},
		Summary: "Get the current user", Description: "Returns a fixed user if authentication is disabled. Otherwise returns 401, because the server has no sessions.",
		Errors: []int{http.StatusUnauthorized},
	}, h.getMe)
	route(api, auth.Public, huma.Operation{
		OperationID: "login", Method: http.MethodGet, Path: "/auth/login", Tags: []string{"operations"},
		Summary: "Log in with a browser", Description: "Redirects to / if authentication is disabled. Otherwise returns a page that explains how to send a token.",
		Responses: map[string]*huma.Response{
			"200": {Description: "A page.", Content: map[string]*huma.MediaType{"text/html": {Schema: &huma.Schema{Type: "string"}}}},
			"302": {Description: "Authentication is disabled."},
		},
	}, h.login)
	route(api, auth.Public, huma.Operation{
		OperationID: "logout", Method: http.MethodPost, Path: "/auth/logout", Tags: []string{"operations"},
		Summary: "Log out", Description: "Always succeeds, because the server has no sessions.",
	}, h.logout)
	route(api, auth.AnyRole, huma.Operation{
		OperationID: "get-identity", Method: http.MethodGet, Path: "/api/v1/whoami", Tags: []string{"operations"},
		Summary: "Get the caller's subject, roles and tenant", Description: "Every role may call this route.",
	}, h.whoami)
}

func (h *identityHandler) whoami(ctx context.Context, _ *struct{}) (*typedReply[wire.Identity], error) {
	return &typedReply[wire.Identity]{auth.Describe(ctx, h.cfg.AuthRequired)}, nil
}

func (h *identityHandler) getMe(context.Context, *struct{}) (*meReply, error) {
	if h.cfg.AuthRequired {
		return nil, wire.NewError(http.StatusUnauthorized, "auth_required", "auth_required")
	}
	id := ident.DefaultTenant.String()
	return &meReply{wire.Me{
		UserID: "standalone", TenantSlug: "local", IsOperator: true, OperatorEnabled: true, OperatorLive: true,
		ActingCluster: wire.MyCluster{ID: id, Slug: "local"},
		Clusters:      []wire.MyCluster{{ID: id, Slug: "local", Role: "admin", TenantSlug: "local", TenantID: id, Status: "active", CellSlug: "local"}},
		ActHeader:     "x-queen-act-cluster", Role: "admin", Standalone: true,
	}}, nil
}

func (h *identityHandler) login(context.Context, *struct{}) (*loginReply, error) {
	if !h.cfg.AuthRequired {
		return &loginReply{Status: http.StatusFound, Location: "/"}, nil
	}
	return &loginReply{Status: http.StatusOK, ContentType: "text/html; charset=utf-8", Body: []byte(loginPage)}, nil
}

func (h *identityHandler) logout(context.Context, *struct{}) (*loggedOutReply, error) {
	return &loggedOutReply{wire.LoggedOut{OK: true}}, nil
}

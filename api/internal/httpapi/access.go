package httpapi

import (
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
)

// accessKey is the key of an operation's auth.Rule in its metadata.
const accessKey = "access"

// RuleOf returns the rule with which an operation was registered.
func RuleOf(op *huma.Operation) auth.Rule { return op.Metadata[accessKey].(auth.Rule) }

// authorize rejects requests that their route's rule does not admit. Unknown paths require
// read-write, so anonymous callers cannot discover routes.
func (h *base) authorize(authenticator *auth.Authenticator, routes *router, next http.Handler) http.Handler {
	if !authenticator.Active() {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, rule, known := routes.match(r)
		if !known {
			rule = auth.ReadWrite
		}
		who, err := authenticator.Identify(r, rule)
		if err != nil {
			writeError(w, h.fail(r.Context(), "authentication", err))
			return
		}
		next.ServeHTTP(w, r.WithContext(auth.WithCaller(r.Context(), who)))
	})
}

const securityScheme = "token"

// documentAccess adds each route's rule and its error responses to the document.
func documentAccess(document *huma.OpenAPI) {
	document.Components.SecuritySchemes = map[string]*huma.SecurityScheme{securityScheme: {
		Type: "http", Scheme: "bearer",
		Description: "A JSON web token or an API key. Not required if authentication is disabled.",
	}}
	descriptions := map[string]string{
		"401": "No token, or none that is accepted.",
		"403": "The token's role may not do this, or a page of another origin calls.",
		"429": "Too many calls of this key, subject or address.",
	}
	for _, item := range document.Paths {
		for _, op := range Operations(item) {
			rule := RuleOf(op)
			if op.Extensions == nil {
				op.Extensions = map[string]any{}
			}
			op.Extensions["x-access-level"] = rule.Name()
			if rule == auth.Public {
				op.Security = []map[string][]string{}
				continue
			}
			op.Security = []map[string][]string{{securityScheme: {}}}
			for status, text := range descriptions {
				op.Responses[status] = errorResponse(text)
			}
			op.Responses["429"].Headers = map[string]*huma.Param{"Retry-After": {Description: "Seconds to wait.", Schema: &huma.Schema{Type: "integer"}}}
		}
	}
}

func errorResponse(text string) *huma.Response {
	return &huma.Response{Description: text, Content: map[string]*huma.MediaType{
		"application/json": {Schema: &huma.Schema{Ref: "#/components/schemas/Error"}}}}
}

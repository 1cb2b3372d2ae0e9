package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"reflect"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
)

// accessKey is the key of an operation's auth.Rule in its metadata.
const accessKey = "access"

// route registers an operation that the callers admitted by rule may use.
func route[I, O any](api huma.API, rule auth.Rule, op huma.Operation, handler func(context.Context, *I) (*O, error)) {
	op.Metadata = map[string]any{accessKey: rule}
	huma.Register(api, op, func(ctx context.Context, in *I) (*O, error) {
		restoreNames(reflect.ValueOf(in).Elem())
		return handler(ctx, in)
	})
}

// AccessRules returns the rule of every route by its pattern, such as "GET /health". An operation
// without a rule is an error.
func AccessRules(document *huma.OpenAPI) (map[string]auth.Rule, error) {
	rules := map[string]auth.Rule{docsPage: auth.Public, docsAssets: auth.Public}
	for _, form := range Documents() {
		rules["GET "+form.Path] = auth.Public
	}
	for path, item := range document.Paths {
		for _, op := range Operations(item) {
			rule, _ := op.Metadata[accessKey].(auth.Rule)
			if rule.Name() == "" {
				return nil, fmt.Errorf("%s %s has no level: register it with route", op.Method, path)
			}
			rules[op.Method+" "+path] = rule
		}
	}
	return rules, nil
}

// authorize rejects requests that their route's rule does not admit. Unknown paths require
// read-write, so anonymous callers cannot discover routes.
func (h *base) authorize(authenticator *auth.Authenticator, rules map[string]auth.Rule, mux *http.ServeMux, next http.Handler) http.Handler {
	if !authenticator.Active() {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, pattern := mux.Handler(r)
		rule, known := rules[pattern]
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
func documentAccess(document *huma.OpenAPI, rules map[string]auth.Rule) {
	document.Components.SecuritySchemes = map[string]*huma.SecurityScheme{securityScheme: {
		Type: "http", Scheme: "bearer",
		Description: "A JSON web token or an API key. Not required if authentication is disabled.",
	}}
	descriptions := map[string]string{
		"401": "No token, or none that is accepted.",
		"403": "The token's role may not do this, or a page of another origin calls.",
		"429": "Too many calls of this key, subject or address.",
	}
	for path, item := range document.Paths {
		for _, op := range Operations(item) {
			rule := rules[op.Method+" "+path]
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
			if op.Responses["400"] == nil && !rule.IsServerWide() {
				op.Responses["400"] = errorResponse("Bad Request")
			}
			op.Responses["429"].Headers = map[string]*huma.Param{"Retry-After": {Description: "Seconds to wait.", Schema: &huma.Schema{Type: "integer"}}}
		}
	}
}

func errorResponse(text string) *huma.Response {
	return &huma.Response{Description: text, Content: map[string]*huma.MediaType{
		"application/json": {Schema: &huma.Schema{Ref: "#/components/schemas/Error"}}}}
}

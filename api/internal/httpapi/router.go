package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/wire"
)

// router holds the routes, each with its access rule. It accepts no route without one.
type router struct {
	huma.API
	*base
	mux   *http.ServeMux
	rules map[string]auth.Rule // by pattern, such as "GET /health"
}

func newRouter(b *base) *router {
	r := &router{base: b, mux: http.NewServeMux(), rules: map[string]auth.Rule{}}
	r.API = newAPI(b.cfg, r)
	r.mux.HandleFunc("/", r.notFound)
	return r
}

// route registers an operation that the callers admitted by rule may use. Unless the rule is public, it adds the
// server's body limits and the common error statuses. Unused input follows inputRules. Huma validates a Body.
func route[I, O any](api *router, rule auth.Rule, op huma.Operation, handler func(context.Context, *I) (*O, error)) {
	api.rules[op.Method+" "+op.Path], op.Metadata = rule, map[string]any{accessKey: rule}
	if rule != auth.Public {
		op.MaxBodyBytes = cmp.Or(op.MaxBodyBytes, api.cfg.MaxBodyBytes)
		op.BodyReadTimeout = api.cfg.BodyTimeout
		op.Errors = append(op.Errors, http.StatusBadRequest, http.StatusServiceUnavailable)
		if op.Method == http.MethodPost || op.Method == http.MethodPut || op.Method == http.MethodPatch {
			op.Errors = append(op.Errors, http.StatusRequestTimeout, http.StatusRequestEntityTooLarge)
		}
	}
	_, typed := reflect.TypeFor[I]().FieldByName("Body")
	if !typed {
		op.SkipValidateBody = true
	}
	if body := op.RequestBody; body != nil {
		// Huma makes every body required, and documents a RawBody as a binary string as well.
		defer func(required bool) {
			body.Required = required
			delete(body.Content, "application/octet-stream")
		}(body.Required)
	}
	if op.Responses == nil {
		op.Responses = map[string]*huma.Response{} // Huma fills it
	}
	defer describeErrorsAsJSON(op.Responses)
	_, warns := reflect.TypeFor[I]().FieldByName("memberWarnings")
	raw, isRaw := reflect.TypeFor[I]().FieldByName("RawBody")
	rules := &inputRules{schemas: api.OpenAPI().Components.Schemas, scansBody: warns && isRaw && !typed, value: api.cfg.valueLimits()[op.OperationID]}
	for _, f := range reflect.VisibleFields(reflect.TypeFor[I]()) {
		if name := f.Tag.Get("query"); name != "" && f.Tag.Get("hidden") == "true" { // the document lacks it
			rules.params = append(rules.params, name)
		}
	}
	var described sync.Once // Huma completes its own copy of the operation
	op.Middlewares = append(op.Middlewares, func(ctx huma.Context, next func(huma.Context)) {
		described.Do(func() { rules.describe(ctx.Operation(), rule) })
		rules.check(ctx, next)
	})
	huma.Register(api.API, op, func(ctx context.Context, in *I) (*O, error) {
		fields := reflect.ValueOf(in).Elem()
		if rules.scansBody {
			if invalid := rules.checkScanned(&op, fields.FieldByIndex(raw.Index).Bytes()); invalid != nil {
				return nil, inRouteFormat(&op, invalid)
			}
		}
		restoreNames(fields)
		if showsLog[op.OperationID] {
			if err := api.moveArrivals(ctx); err != nil {
				return nil, err
			}
		}
		return handler(ctx, in)
	})
}

// handle registers a route that is not part of the OpenAPI document.
func (r *router) handle(pattern string, rule auth.Rule, handler http.HandlerFunc) {
	r.rules[pattern] = rule
	r.HandleFunc(pattern, handler)
}

// HandleFunc implements humago.Mux. It panics if the pattern has no rule.
func (r *router) HandleFunc(pattern string, handler func(http.ResponseWriter, *http.Request)) {
	if r.rules[pattern].Name() == "" {
		panic(pattern + " has no access rule: register it with route")
	}
	r.mux.HandleFunc(pattern, handler)
}

// ServeHTTP calls the route of a request. It does not check the rule.
func (r *router) ServeHTTP(w http.ResponseWriter, request *http.Request) { r.mux.ServeHTTP(w, request) }

// match returns the pattern and rule of a request's route, if there is one.
func (r *router) match(request *http.Request) (pattern string, rule auth.Rule, known bool) {
	_, pattern = r.mux.Handler(request)
	rule, known = r.rules[pattern]
	return pattern, rule, known
}

// methods returns the methods that the routes use.
func (r *router) methods() []string {
	all := []string{http.MethodGet, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete,
		http.MethodHead, http.MethodOptions, http.MethodTrace}
	return slices.DeleteFunc(all, func(method string) bool {
		for pattern := range r.rules {
			if strings.HasPrefix(pattern, method+" ") {
				return false
			}
		}
		return true
	})
}

// notFound responds with 404, or with 405 if another method matches the path.
func (r *router) notFound(w http.ResponseWriter, request *http.Request) {
	var allowed []string
	probe := request.Clone(request.Context())
	for _, method := range r.methods() {
		probe.Method = method
		if _, _, known := r.match(probe); known {
			allowed = append(allowed, method)
		}
	}
	if len(allowed) == 0 {
		writeError(w, noRoute())
		return
	}
	w.Header().Set("Allow", strings.Join(allowed, ", "))
	writeError(w, wire.NewError(http.StatusMethodNotAllowed, "", "Method Not Allowed"))
}

package console

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"regent.local/regent/api/wire"
)

const tenantHeader = "X-Queen-Tenant"

// apiPath replaces each %s of a route with a name, as one path segment.
func apiPath(route string, names ...string) string {
	segments := make([]any, len(names))
	for i, name := range names {
		segments[i] = strings.ReplaceAll(url.PathEscape(name), ".", "%2E")
	}
	return fmt.Sprintf(route, segments...)
}

func get[T any](r *request, route string, query url.Values) (T, error) {
	return call[T](r, http.MethodGet, withQuery(route, query), nil)
}

func post[T any](r *request, route string, body any) (result T, err error) {
	encoded, err := json.Marshal(body)
	if err != nil {
		return result, fmt.Errorf("encode the request: %w", err)
	}
	return call[T](r, http.MethodPost, route, encoded)
}

// call sends a request to a route below /api/v1/. It passes on the visitor's credentials, tenant,
// host and address, so the API's access rules, rate limits and DNS rebinding check apply.
func call[T any](r *request, method, route string, body []byte) (result T, err error) {
	inner, err := http.NewRequestWithContext(r.Context(), method, "/api/v1/"+route, bytes.NewReader(body))
	if err != nil {
		return result, fmt.Errorf("call the API: %w", err)
	}
	inner.Host, inner.RemoteAddr = r.Host, r.RemoteAddr
	inner.Header[tenantHeader] = r.Header[tenantHeader]
	if r.token != "" {
		inner.Header.Set("Authorization", "Bearer "+r.token)
	}
	out := &response{header: http.Header{}, status: http.StatusOK}
	r.console.api.ServeHTTP(out, inner)
	if out.status >= http.StatusMultipleChoices {
		var failure struct{ Error, Code, Detail string } // key-value and timer routes explain in detail
		_ = json.Unmarshal(out.Bytes(), &failure) // without a text, the status describes the error
		return result, wire.NewError(out.status, failure.Code, cmp.Or(failure.Detail, failure.Error, http.StatusText(out.status)))
	}
	if err := json.Unmarshal(out.Bytes(), &result); err != nil {
		return result, fmt.Errorf("decode the API's response: %w", err)
	}
	return result, nil
}

// response collects the response of an in-process call.
type response struct {
	bytes.Buffer
	header http.Header
	status int
}

func (r *response) Header() http.Header    { return r.header }
func (r *response) WriteHeader(status int) { r.status = status }

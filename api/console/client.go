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

const (
	tenantHeader  = "X-Queen-Tenant"
	queryCanceled = "57014" // SQLSTATE
)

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

// call sends a request to a route, which is below /api/v1/ unless it begins with a slash. It passes on the
// visitor's credentials, tenant, host and address, so the API's access rules, rate limits and DNS rebinding check apply.
func call[T any](r *request, method, route string, body []byte) (result T, err error) {
	if !strings.HasPrefix(route, "/") {
		route = "/api/v1/" + route
	}
	inner, err := http.NewRequestWithContext(r.Context(), method, route, bytes.NewReader(body))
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
		return result, out.failure()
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

// failure returns the error in the response. Status 503 is kept only for an outage, which pages
// report with a banner, and not for a statement timeout or a disabled feature.
func (r *response) failure() error {
	var body struct{ Error, Code, Detail, Reason string } // key-value and timer routes explain in detail
	_ = json.Unmarshal(r.Bytes(), &body)                  // without a text, the status describes the error

	if items := [1]wire.PushResult{}; json.Unmarshal(r.Bytes(), &items) == nil { // a push explains in its item
		body.Error = items[0].Error
	}
	status := r.status
	if body.Code == queryCanceled || body.Error == "kv_disabled" {
		status = http.StatusInternalServerError
	}
	failure := wire.NewError(status, body.Code, cmp.Or(body.Detail, body.Error, fmt.Sprint("the request failed with status ", status)))
	failure.Reason = body.Reason
	return failure
}

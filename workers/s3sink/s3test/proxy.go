package s3test

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"
)

// Fault handles a request in place of the S3 server. It calls server to pass the request on.
type Fault func(w http.ResponseWriter, r *http.Request, server http.Handler)

// Behind returns the same bucket behind a loopback proxy that gives every request to fault.
func (d *Destination) Behind(t *testing.T, fault Fault) *Destination {
	transport := &http.Transport{DisableCompression: true}
	t.Cleanup(transport.CloseIdleConnections)
	// This kind of proxy keeps the Host header, which the signature covers.
	server := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: d.address})
	server.Transport = transport
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fault(w, r, server) }))
	t.Cleanup(proxy.Close)
	return &Destination{Env: Env(proxy.URL), Dir: d.Dir}
}

// Refuse answers with an S3 error.
func Refuse(w http.ResponseWriter, status int, code string) {
	w.Header().Set("Content-Type", "application/xml")
	w.WriteHeader(status)
	fmt.Fprintf(w, "<Error><Code>%s</Code><Message>%[1]s</Message></Error>", code)
}

// Cut passes a request on, and drops the connection after limit bytes of the response's body.
func Cut(w http.ResponseWriter, r *http.Request, server http.Handler, limit int) {
	response := httptest.NewRecorder()
	server.ServeHTTP(response, r)
	body := response.Body.Bytes()
	maps.Copy(w.Header(), response.Header())
	w.WriteHeader(response.Code)
	_, _ = w.Write(body[:min(limit, len(body))])
	if limit < len(body) {
		_ = http.NewResponseController(w).Flush()
		panic(http.ErrAbortHandler)
	}
}

package integration

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// dropConnection, as fixture.outage, closes connections without a response.
const dropConnection = -1

// request is a worker's request, with its acks or lease ids if it has any.
type request struct {
	*http.Request
	rest.ExtendLeasesRequest
	Acknowledgments []rest.AckItem
	body            string
	server          http.Handler
}

// proxy stands between the workers and the server. It passes the check of the server's release on, even during an
// outage. For all other requests, it adds these lines to the output:
//
//	request PATH       for each request
//	pop N [ahead]      for a pop of N leases
//	acks ID=STATUS...  for an ack request; STATUS is upto for a lease's only item that completes by offset, or unstarted
//	delay MS           for the back-off that a failed ack asks for
//	extend N           for an extension of N leases
func (f *fixture) proxy(server http.Handler, w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/livez" {
		server.ServeHTTP(w, r)
		return
	}
	status := int(f.outage.Load())
	body, _ := io.ReadAll(r.Body)
	r.Body = io.NopCloser(bytes.NewReader(body))
	parsed := &request{Request: r, body: string(body), server: server}
	var acks rest.AckBatchRequest
	_ = json.Unmarshal(body, &acks) // some requests have no body
	parsed.Acknowledgments = acks.Acknowledgments
	_ = json.Unmarshal(body, &parsed.ExtendLeasesRequest)
	f.inFlight.Store(parsed, true)
	defer f.inFlight.Delete(parsed)
	if query := r.URL.Query(); parsed.isPop() && f.longLeases.Load() {
		query.Set("leaseSeconds", "3600")
		r.URL.RawQuery = query.Encode()
	}
	intercept := f.intercept.Load() // a test may replace it as soon as the request is recorded
	f.record(parsed)
	if intercept != nil && (*intercept)(w, parsed) {
		return
	}
	switch {
	case status == dropConnection:
		panic(http.ErrAbortHandler)
	case status != 0:
		http.Error(w, "a proxy's page", status)
	default:
		parsed.server.ServeHTTP(w, r)
	}
}

// waitSince makes the response to a pop say that the server has had it since then. The worker does not count that
// time toward the age at which it releases a lease that has not started.
func (r *request) waitSince(since time.Time) {
	server := r.server
	r.Header.Del("Accept-Encoding")
	r.server = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { server.ServeHTTP(waitedSince{w, since}, r) })
}

type waitedSince struct {
	http.ResponseWriter
	since time.Time
}

func (w waitedSince) WriteHeader(status int) {
	w.Header().Del("Content-Length")
	w.ResponseWriter.WriteHeader(status)
}

func (w waitedSince) Write(body []byte) (int, error) {
	waited := fmt.Appendf(nil, `"waitedMs":%d,"was":`, time.Since(w.since).Milliseconds())
	return w.ResponseWriter.Write(bytes.Replace(body, []byte(`"waitedMs":`), waited, 1))
}

func (w waitedSince) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// withoutRelease is a proxy that removes the header by which a client recognizes Regent's responses.
func withoutRelease(server http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { server.ServeHTTP(releaseRemover{w}, r) })
}

type releaseRemover struct{ http.ResponseWriter }

func (w releaseRemover) WriteHeader(status int) {
	w.Header().Del("Regent-Release")
	w.ResponseWriter.WriteHeader(status)
}

func (w releaseRemover) Write(body []byte) (int, error) {
	w.Header().Del("Regent-Release")
	return w.ResponseWriter.Write(body)
}

func (w releaseRemover) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// postdateResponses makes further responses claim to be from the future, so that no lease is released for its age.
func (f *fixture) postdateResponses() {
	f.onRequest(func(_ http.ResponseWriter, r *request) bool {
		r.waitSince(time.Now().Add(-time.Hour))
		return false
	})
}

func (f *fixture) record(r *request) {
	f.connections.Store(r.RemoteAddr, true)
	f.output.addLine("request", r.URL.Path)
	switch query := r.URL.Query(); {
	case query.Get("leaseAhead") == "true":
		f.output.addLine("pop", query.Get("leases"), "ahead")
	case r.isPop():
		f.output.addLine("pop", cmp.Or(query.Get("leases"), "1"))
	case r.LeaseIds != nil:
		f.output.addLine("extend", len(r.LeaseIds))
	case r.Acknowledgments != nil:
		f.output.addLine("acks", r.acks())
	}
	for _, ack := range r.Acknowledgments {
		if ack.DefaultRetryAfterMs != nil {
			f.output.addLine("delay", *ack.DefaultRetryAfterMs)
		}
	}
}

func (r *request) isPop() bool { return strings.HasPrefix(r.URL.Path, "/api/v1/pop/") }

func (r *request) acks() string {
	var items []string
	perLease := map[string]int{}
	for _, ack := range r.Acknowledgments {
		perLease[*ack.LeaseID]++
	}
	for _, ack := range r.Acknowledgments {
		status := *ack.Status
		if status == "completed" && ack.Offset != nil && perLease[*ack.LeaseID] == 1 {
			status = "upto"
		} else if ack.Unstarted != nil {
			status = "unstarted"
		}
		items = append(items, *ack.TransactionID+"="+status)
	}
	return strings.Join(items, " ")
}

func (f *fixture) onRequest(intercept func(http.ResponseWriter, *request) bool) {
	f.intercept.Store(&intercept)
}

// hold delays the requests that match until resume is called.
func (f *fixture) hold(matches func(*request) bool) (resume func()) {
	resumed := make(chan struct{})
	f.onRequest(func(_ http.ResponseWriter, r *request) bool {
		if !matches(r) {
			return false
		}
		select {
		case <-resumed:
		case <-r.Context().Done():
		}
		return r.Context().Err() != nil
	})
	return func() { close(resumed) }
}

// acked returns all acks of all requests in order, as ID=STATUS.
func (f *fixture) acked() []string { return strings.Fields(strings.Join(f.lines("acks"), " ")) }

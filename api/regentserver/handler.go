package regentserver

import (
	"context"
	"encoding/json"
	"net/http"
	"path"
	"strings"
	"sync"

	"regent.local/regent/api/internal/httpapi"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/migrate"
)

// Handler returns the API, its reference and the console, for requests whose paths begin with prefix:
//
//	mux.Handle("/regent/", requireAdmin(server.Handler("/regent")))
//
// Pass an empty prefix if the router removes it. Unless the server's settings require keys or tokens, every request
// that reaches the handler has full access, so put it behind the application's authentication.
func (s *Server) Handler(prefix string) http.Handler {
	prefix = strings.TrimSuffix(path.Join("/", prefix), "/")
	routes := http.StripPrefix(prefix, s.admit(s.api.Handler()))
	return httpapi.NameRelease(migrate.Release, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if prefix != "" && r.URL.Path == prefix {
			// The console's links are relative. So is this one, in case a proxy has removed a further prefix.
			w.Header().Set("Location", "./"+path.Base(r.URL.EscapedPath())+"/")
			w.WriteHeader(http.StatusTemporaryRedirect)
			return
		}
		// The API changes the headers and the URL of its request, which the application's middleware may still read.
		routes.ServeHTTP(w, r.Clone(httpapi.Mounted(r.Context())))
	}))
}

// admit lets Close wait for the requests of a handler, and refuses those that come later.
func (s *Server) admit(next http.Handler) http.Handler {
	return httpapi.NameRelease(migrate.Release, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !s.requests.begin() {
			// Another process of the application may answer the next attempt.
			w.Header().Set("Retry-After", "1")
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(http.StatusServiceUnavailable)
			_ = json.NewEncoder(w).Encode(wire.NewError(http.StatusServiceUnavailable, "", closedText))
			return
		}
		defer s.requests.running.Done()
		next.ServeHTTP(w, r)
	}))
}

// requests counts the running requests that did not come through Serve.
type requests struct {
	mu      sync.RWMutex
	refused bool
	running sync.WaitGroup
}

// begin counts a request, unless requests are refused.
func (r *requests) begin() bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	if !r.refused {
		r.running.Add(1)
	}
	return !r.refused
}

func (r *requests) refuse() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.refused = true
}

func (r *requests) areRefused() bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.refused
}

// await waits for the running requests. Call refuse first.
func (r *requests) await(ctx context.Context) error {
	ended := make(chan struct{})
	go func() {
		r.running.Wait()
		close(ended)
	}()
	select {
	case <-ended:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Package console serves the web console under /console/.
//
// The console is a client of the HTTP API. It calls the API's handler in process with the visitor's
// credentials, so it can do nothing that the visitor could not do directly. It keeps no state between
// requests, and uses the database itself only to make its actions safe to repeat.
//
// Every page is one path segment below /console/ and takes names in its query string. All links are
// relative, so they work behind any path prefix and for any name.
//
// A dialog changes nothing if its subject or the tenant has changed since it was shown, or after an hour. If it is
// submitted again, entries that were edited since are refused. The deletion of a queue, a seek and "Cancel all" also
// compare their effect with the numbers that the dialog showed, unless those were approximate; "Cancel all" does so only
// when it begins. Some numbers grow all the time, so they prevent the action only if the dialog showed none: the messages
// that a retention rule deletes, those that are pending for a group, and the children of a job. "Retry all now" includes
// the jobs that have failed since its preview, unless they were enqueued later.
package console

import (
	"context"
	"log/slog"
	"net/http"
	"strings"

	"github.com/klauspost/compress/gzhttp"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/db"
)

// Config configures the console.
type Config struct {
	ReadOnly bool // reject all actions, whatever the visitor's role
	// UserHeader says that an application forwards the requests, and names its visitor in the header Regent-Console-User.
	UserHeader bool
	Version    string
	Log        *slog.Logger // receives a line for each change
	// Database runs queries on the primary.
	Database func(context.Context, func(context.Context, db.Querier) error) error
}

type console struct {
	Config
	api     http.Handler
	actions map[string]action
}

const contentSecurityPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; " +
	"connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

// New returns a handler that serves the console, redirects / to it and passes other requests to api.
func New(cfg Config, api http.Handler) http.Handler {
	c := &console{Config: cfg, api: api, actions: actions()}
	site := gzhttp.GzipHandler(http.NewCrossOriginProtection().Handler(c.routes()))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch path := r.URL.Path; {
		case strings.HasPrefix(path, "/console/"):
			setSecurityHeaders(w.Header(), r)
			site.ServeHTTP(w, r)
		case (path == "/" || path == "/console") && (r.Method == http.MethodGet || r.Method == http.MethodHead):
			setSecurityHeaders(w.Header(), r)
			redirect(w, "console/")
		default:
			api.ServeHTTP(w, r)
		}
	})
}

func (c *console) routes() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /console/static/{file}", ui.ServeStatic)
	mux.Handle("GET /console/login", c.public(showLogin))
	mux.Handle("POST /console/login", c.public(logIn))
	mux.Handle("POST /console/logout", c.public(logOut))
	mux.Handle("GET /console/{unknown}", c.private(pageNotFound))
	for name, p := range pages() {
		mux.Handle("GET /console/"+name, c.private(p.serve))
	}
	for name, download := range downloads() {
		mux.Handle("GET /console/"+name, c.private(download))
	}
	for name, a := range c.actions {
		mux.Handle("GET /console/"+name, c.private(a.serveDialog))
		mux.Handle("POST /console/"+name, c.private(a.serveChange))
	}
	return mux
}

func setSecurityHeaders(header http.Header, r *http.Request) {
	header.Set("Content-Security-Policy", contentSecurityPolicy)
	header.Set("Referrer-Policy", "same-origin")
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("X-Frame-Options", "DENY")
	header.Set("Cache-Control", "no-store")
	if r.TLS != nil {
		header.Set("Strict-Transport-Security", "max-age=31536000")
	}
}

// redirect keeps the location relative. http.Redirect would resolve it and lose a proxy's path prefix.
func redirect(w http.ResponseWriter, location string) {
	w.Header().Set("Location", location)
	w.WriteHeader(http.StatusSeeOther)
}

package httpapi

import (
	"log/slog"
	"net/http"
	"net/url"
	"path"
	"runtime/debug"
	"strings"

	"github.com/klauspost/compress/gzhttp"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
)

// plainQuery is the length below which a query string cannot have too many parts.
const plainQuery = 1 << 10

// checkQuery returns an error that names the first malformed part of a query string, or nil.
func checkQuery(raw string) *wire.Error {
	if len(raw) < plainQuery && !strings.ContainsAny(raw, "%;") {
		return nil
	}
	if _, err := url.ParseQuery(raw); err == nil {
		return nil
	}
	for part := range strings.SplitSeq(raw, "&") {
		key, value, _ := strings.Cut(part, "=")
		name, err := url.QueryUnescape(key)
		if err != nil || codec.CheckText(name) != "" {
			name = key
		}
		name = wire.Clip(name, 100)
		if strings.Contains(part, ";") {
			return wire.BadField(name, "holds a bare semicolon; write %3B")
		}
		if err != nil {
			return wire.BadField(name, "has a broken escape in its name")
		}
		if _, err := url.QueryUnescape(value); err != nil {
			return wire.BadField(name, "has a broken escape; write a percent sign as %25")
		}
	}
	return wire.BadRequest("the query string cannot be read")
}

// checkRequest rejects requests that must not reach a route, and recovers from panics.
func (h *base) checkRequest(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer h.recoverPanic(w, r)
		r.Header.Del("Content-Type") // bodies are JSON, whatever the client calls them
		foldKey(r.URL)
		insertPlaceholders(w, r.URL)
		switch {
		case !isCleanPath(r.URL.EscapedPath()):
			writeError(w, noRoute())
		case r.Method == http.MethodHead && strings.HasPrefix(r.URL.Path, "/api/v1/pop"):
			// A HEAD would take messages and deliver none.
			w.Header().Set("Allow", http.MethodGet)
			writeError(w, wire.NewError(http.StatusMethodNotAllowed, "", "Method Not Allowed"))
		default:
			next.ServeHTTP(w, withDecodedBody(r))
		}
	})
}

// isCleanPath reports whether the mux would route the path unchanged. A redirect would lose the
// body and alter names, and the mux treats a segment that is an escaped slash as the end of the
// path.
func isCleanPath(escaped string) bool {
	if !strings.HasPrefix(escaped, "/") || path.Clean(escaped) != escaped {
		return false
	}
	return !strings.Contains(escaped, "%") || !strings.Contains(strings.ToUpper(escaped)+"/", "/%2F/")
}

// recoverPanic turns a panic into a 500 and logs its stack.
func (h *base) recoverPanic(w http.ResponseWriter, r *http.Request) {
	cause := recover()
	if cause == nil {
		return
	}
	if cause == http.ErrAbortHandler {
		panic(cause)
	}
	if r.Context().Err() != nil { // the framework panics when it cannot write to a client that has gone
		return
	}
	h.log.ErrorContext(r.Context(), "handler panicked", "method", r.Method, "cause", cause, slog.String("stack", string(debug.Stack())))
	writeError(w, wire.NewError(http.StatusInternalServerError, "", "internal error"))
}

func noRoute() *wire.Error { return wire.NewError(http.StatusNotFound, "no_such_route", "Not Found") }

// lastByte records the last byte of a response.
type lastByte struct {
	http.ResponseWriter
	last byte
}

func (w *lastByte) Write(p []byte) (int, error) {
	if len(p) > 0 {
		w.last = p[len(p)-1]
	}
	return w.ResponseWriter.Write(p)
}

// Unwrap gives http.ResponseController access to deadlines and flushing.
func (w *lastByte) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// endWithNewline adds a final newline to JSON responses, for terminals and files.
func endWithNewline(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		seen := &lastByte{ResponseWriter: w}
		next.ServeHTTP(seen, r)
		if seen.last != 0 && seen.last != '\n' && w.Header().Get("Content-Type") == "application/json" && w.Header().Get("Content-Length") == "" {
			_, _ = w.Write([]byte{'\n'}) // a client that has gone needs none
		}
	})
}

// compress compresses large responses, except for message routes and scrapes, where CPU time
// matters more than bandwidth.
func compress(next http.Handler) http.Handler {
	wrap, err := gzhttp.NewWrapper(gzhttp.MinSize(16<<10), gzhttp.EnableZstd(true))
	if err != nil {
		panic("compression options: " + err.Error())
	}
	compressed := wrap(next)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if carriesMessages(r.URL.Path) || r.URL.Path == "/metrics/prometheus" {
			next.ServeHTTP(w, r)
			return
		}
		compressed.ServeHTTP(w, r)
	})
}

func carriesMessages(path string) bool {
	for _, prefix := range []string{"/api/v1/push", "/api/v1/pop", "/api/v1/ack", "/api/v1/lease/", "/api/v1/transaction", "/api/v1/fetch"} {
		if strings.HasPrefix(path, prefix) {
			return true
		}
	}
	return false
}

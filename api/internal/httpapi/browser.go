package httpapi

import (
	"context"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/rs/cors"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/wire"
)

// protectBrowsers sets the security headers and rejects requests from pages whose origin is not in
// Config.CORSOrigins.
func (h *base) protectBrowsers(methods []string, next http.Handler) http.Handler {
	inner := next
	if len(h.cfg.CORSOrigins) > 0 {
		inner = cors.New(cors.Options{
			AllowedOrigins: h.cfg.CORSOrigins, MaxAge: 600,
			AllowedMethods: methods,
			AllowedHeaders: []string{"Authorization", "Content-Type", auth.TenantHeader}, ExposedHeaders: []string{"Retry-After", warningHeader, releaseHeader},
		}).Handler(next)
	}
	same := http.Header{ // shared by all responses
		"X-Content-Type-Options":  {"nosniff"},
		"X-Frame-Options":         {"DENY"},
		"Referrer-Policy":         {"no-referrer"},
		"Content-Security-Policy": {"default-src 'none'; frame-ancestors 'none'"},
		"Cache-Control":           {"no-store"},
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		header := w.Header()
		maps.Copy(header, same)
		if r.TLS != nil {
			header.Set("Strict-Transport-Security", "max-age=31536000")
		}
		if h.dnsRebinding(r) {
			writeError(w, wire.NewError(http.StatusForbidden, "", "a server without log-in takes no calls for the name of a public host, see REGENT_CORS_ORIGINS"))
			return
		}
		if h.crossOrigin(r) {
			writeError(w, wire.NewError(http.StatusForbidden, "", "pages of another origin may not call this server, see REGENT_CORS_ORIGINS"))
			return
		}
		if speculativePop(r) {
			writeError(w, wire.NewError(http.StatusForbidden, "", "a pop consumes messages and cannot be prefetched"))
			return
		}
		inner.ServeHTTP(w, r)
	})
}

// speculativePop reports whether a browser requests a pop for a prefetch or a link preview.
func speculativePop(r *http.Request) bool {
	return strings.HasPrefix(r.URL.Path, "/api/v1/pop") &&
		slices.ContainsFunc([]string{"Sec-Purpose", "Purpose", "X-Purpose", "X-Moz"}, func(header string) bool {
			purpose := strings.ToLower(r.Header.Get(header))
			return strings.Contains(purpose, "prefetch") || purpose == "preview"
		})
}

// isDataPath reports whether a path belongs to the routes that read or change users' data.
func isDataPath(path string) bool {
	return strings.HasPrefix(path, "/api/") || strings.HasPrefix(path, "/streams/")
}

// crossOrigin reports whether a browser sent the request for a page of an origin that is not
// allowed. CORS alone is not enough: a pop consumes messages even if the page cannot read them.
func (h *base) crossOrigin(r *http.Request) bool {
	if !isDataPath(r.URL.Path) || r.Method == http.MethodOptions {
		return false
	}
	origin := r.Header.Get("Origin")
	switch r.Header.Get("Sec-Fetch-Site") {
	case "same-origin", "none":
		return false
	case "": // no browser, or an old one
		at, err := url.Parse(origin)
		if origin == "" || err == nil && at.Host == r.Host {
			return false
		}
	}
	for _, allowed := range h.cfg.CORSOrigins {
		if allowed == "*" || origin != "" && strings.EqualFold(allowed, origin) {
			return false
		}
	}
	return true
}

type mountedKey struct{}

// Mounted marks a request that came through an application's router. Its host name is the application's to check.
func Mounted(ctx context.Context) context.Context { return context.WithValue(ctx, mountedKey{}, true) }

// privateNames are the suffixes of host names that cannot be registered publicly.
var privateNames = []string{".localhost", ".local", ".internal", ".test", ".home.arpa"}

// dnsRebinding reports whether a request for a public host name reached a loopback server without
// authentication. The name's owner can point it at this machine, which makes their page and the
// server one origin.
func (h *base) dnsRebinding(r *http.Request) bool {
	if h.cfg.AuthRequired || !h.cfg.Loopback || !isDataPath(r.URL.Path) || r.Context().Value(mountedKey{}) != nil {
		return false
	}
	host := r.Host
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	host = strings.ToLower(strings.TrimSuffix(strings.Trim(host, "[]"), "."))
	if net.ParseIP(host) != nil || !strings.Contains(host, ".") {
		return false
	}
	for _, end := range privateNames {
		if strings.HasSuffix(host, end) {
			return false
		}
	}
	for _, allowed := range h.cfg.CORSOrigins {
		if at, err := url.Parse(allowed); allowed == "*" || err == nil && strings.EqualFold(at.Hostname(), host) {
			return false
		}
	}
	return true
}

// CheckOrigins validates the value of REGENT_CORS_ORIGINS.
func CheckOrigins(list []string) error {
	for _, origin := range list {
		at, err := url.Parse(origin)
		if origin == "*" || err == nil && (at.Scheme == "http" || at.Scheme == "https") && origin == at.Scheme+"://"+at.Host {
			continue
		}
		return fmt.Errorf("REGENT_CORS_ORIGINS must be * or origins like https://console.example, got %q", origin)
	}
	return nil
}

package httpapi

import (
	"net/http"
	"strings"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/wire"
)

// replicaLag is the error of an entry that a standby has not received.
const replicaLag = "REPLICA_LAG"

func readOnlyError() *wire.Error {
	return wire.NewError(http.StatusForbidden, "read_only", "this server is read-only; send writes and pops to a server on the primary")
}

// writes reports whether a route can change data. Pop is the only GET that does.
func writes(pattern string, rule auth.Rule) bool {
	if rule.Name() == auth.Public.Name() || rule.Name() == auth.ReadOnly.Name() {
		return false
	}
	return !strings.HasPrefix(pattern, "GET ") || strings.HasPrefix(pattern, "GET /api/v1/pop")
}

// rejectWrites rejects the routes that change data if the server is read-only.
func (h *base) rejectWrites(routes *router, next http.Handler) http.Handler {
	if !h.cfg.ReadOnly {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if pattern, rule, known := routes.match(r); known && writes(pattern, rule) {
			writeError(w, readOnlyError())
			return
		}
		next.ServeHTTP(w, r)
	})
}

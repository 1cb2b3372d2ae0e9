package httpapi

import (
	"net/http"
	"strconv"
)

// releaseHeader lets a client refuse a server that is older than itself. Unlike Config.Version, no build or application changes it.
const releaseHeader = "Regent-Release"

// NameRelease adds the number of the release to every response of next.
func NameRelease(release int, next http.Handler) http.Handler {
	value := []string{strconv.Itoa(release)} // shared by all responses
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header()[releaseHeader] = value
		next.ServeHTTP(w, r)
	})
}

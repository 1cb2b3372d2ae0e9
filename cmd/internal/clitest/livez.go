package clitest

import "net/http"

// WithLivez answers the check of the release, so that a stub sees only the requests of the command itself.
func WithLivez(stub http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/livez" {
			stub(w, r)
		}
	}
}

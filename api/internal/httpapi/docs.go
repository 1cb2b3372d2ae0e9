package httpapi

import (
	"net/http"

	"github.com/swaggest/swgui/v5emb"
)

// Routes of the interactive API reference.
const (
	docsPage   = "GET /docs"
	docsAssets = "GET /docs/{file}"
)

// docsPolicy lets the page load from and call only this server.
const docsPolicy = "default-src 'none'; connect-src 'self'; img-src 'self' data:; style-src 'self' 'unsafe-inline'; " +
	"script-src 'self' 'unsafe-inline'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// serveDocs adds Swagger UI. Its assets are embedded, so it works offline.
func serveDocs(mux *http.ServeMux) {
	ui := v5emb.New("Regent", "/openapi.json", "/docs/")
	serve := func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-cache")
		w.Header().Set("Content-Security-Policy", docsPolicy)
		ui.ServeHTTP(w, r)
	}
	mux.HandleFunc(docsPage, serve)
	mux.HandleFunc(docsAssets, serve)
}

package httpapi

import (
	"io"
	"net/http"

	"github.com/swaggest/swgui/v5emb"

	"regent.local/regent/api/internal/auth"
)

// docsPolicy lets the page load from and call only this server.
const docsPolicy = "default-src 'none'; connect-src 'self'; img-src 'self' data:; style-src 'self'; " +
	"script-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// docsHTML replaces Swagger UI's own page, which has inline scripts and absolute paths.
const docsHTML = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>API reference · Regent</title>
<link rel="icon" href="docs/favicon-32x32.png">
<link rel="stylesheet" href="docs/swagger-ui.css">
<main id="reference"></main>
<script src="docs/swagger-ui-bundle.js"></script>
<script src="docs/start.js"></script>
</html>
`

// docsScript sends requests to the directory of the page, which includes a proxy's path prefix.
const docsScript = `fetch('openapi.json').then((response) => response.json()).then((spec) => {
  spec.servers[0].url = new URL('.', location.href).href;
  SwaggerUIBundle({ spec, dom_id: '#reference', deepLinking: true, validatorUrl: null, defaultModelsExpandDepth: -1 });
});
`

// serveDocs adds Swagger UI. Its assets are embedded, so it works offline.
func serveDocs(api *router) {
	assets := v5emb.New("Regent", "/openapi.json", "/docs/")
	serve := func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-cache")
		w.Header().Set("Content-Security-Policy", docsPolicy)
		switch r.PathValue("file") {
		case "":
			w.Header().Set("Content-Type", "text/html; charset=utf-8")
			_, _ = io.WriteString(w, docsHTML)
		case "start.js":
			w.Header().Set("Content-Type", "text/javascript; charset=utf-8")
			_, _ = io.WriteString(w, docsScript)
		default:
			assets.ServeHTTP(w, r)
		}
	}
	api.handle("GET /docs", auth.Public, serve)
	api.handle("GET /docs/{file}", auth.Public, serve)
}

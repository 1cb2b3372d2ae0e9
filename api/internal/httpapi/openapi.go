package httpapi

import (
	"encoding/json"
	"maps"
	"net/http"
	"reflect"
	"strings"
	"sync"

	"github.com/danielgtaylor/huma/v2"
)

// Document is one format of the OpenAPI document.
type Document struct {
	Path string // where the server offers it
	Type string // content type
	Make func(*huma.OpenAPI) ([]byte, error)
}

// Documents lists the formats: OpenAPI 3.1 and 3.0, each as JSON and YAML.
func Documents() []Document {
	return []Document{
		{"/openapi.json", "application/openapi+json", func(o *huma.OpenAPI) ([]byte, error) { return json.MarshalIndent(o, "", "  ") }},
		{"/openapi.yaml", "application/openapi+yaml", (*huma.OpenAPI).YAML},
		{"/openapi-3.0.json", "application/openapi+json", (*huma.OpenAPI).Downgrade},
		{"/openapi-3.0.yaml", "application/openapi+yaml", (*huma.OpenAPI).DowngradeYAML},
	}
}

// serveDocuments adds the routes for the documents and the page that shows them.
func (h *base) serveDocuments(mux *http.ServeMux, openAPI *huma.OpenAPI) {
	for _, document := range Documents() {
		made := sync.OnceValues(func() ([]byte, error) { return document.Make(openAPI) })
		mux.HandleFunc("GET "+document.Path, func(w http.ResponseWriter, r *http.Request) {
			body, err := made()
			if err != nil {
				writeError(w, h.fail(r.Context(), "document", err))
				return
			}
			write(w, document.Type, body)
		})
	}
	serveDocs(mux)
}

func write(w http.ResponseWriter, contentType string, body []byte) {
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("X-Content-Type-Options", "nosniff")
	_, _ = w.Write(body)
}

// jsonReply documents a response with a JSON body of type T.
func jsonReply[T any](api huma.API, description string, example any) *huma.Response {
	return &huma.Response{Description: description, Content: jsonContent[T](api, example)}
}

// jsonBody documents a request body of type T. An operation with a RawBody must also set
// SkipValidateBody.
func jsonBody[T any](api huma.API, description string, example any) *huma.RequestBody {
	content := jsonContent[T](api, example)
	return &huma.RequestBody{Description: description, Required: true, Content: content, Extensions: map[string]any{keptContent: content["application/json"]}}
}

// keptContent saves the documented request body, which Huma replaces with a binary string. finish
// restores it.
const keptContent = "x-kept-content"

func jsonContent[T any](api huma.API, example any) map[string]*huma.MediaType {
	kind := reflect.TypeFor[T]()
	schema := api.OpenAPI().Components.Schemas.Schema(kind, true, kind.Name())
	return map[string]*huma.MediaType{"application/json": {Schema: schema, Example: example}}
}

// finish removes what Huma adds to the document but the API does not do.
func finish(document *huma.OpenAPI) {
	for _, item := range document.Paths {
		for _, op := range Operations(item) {
			finishOperation(op)
		}
	}
	for schema := range maps.Values(document.Components.Schemas.Map()) {
		omitAdditionalProperties(schema)
	}
}

// Operations returns the operations of a path.
func Operations(item *huma.PathItem) []*huma.Operation {
	var found []*huma.Operation
	for _, op := range []*huma.Operation{item.Get, item.Post, item.Put, item.Delete} {
		if op != nil {
			found = append(found, op)
		}
	}
	return found
}

func finishOperation(op *huma.Operation) {
	delete(op.Responses, "422")
	for status, response := range op.Responses {
		delete(response.Headers, "Content-Type")
		if status < "400" {
			delete(response.Headers, "Retry-After") // a reply that can be either has a field for it
		}
	}
	delete(op.Responses, "default")
	if op.RequestBody != nil {
		if kept, ok := op.RequestBody.Extensions[keptContent].(*huma.MediaType); ok {
			op.RequestBody.Content = map[string]*huma.MediaType{"application/json": kept}
		}
		delete(op.RequestBody.Extensions, keptContent)
	}
	if busy := op.Responses["503"]; busy != nil && op.Path != "/health" && !strings.HasPrefix(op.Path, "/readyz") {
		busy.Headers = map[string]*huma.Param{"Retry-After": {Description: "Seconds to wait.", Schema: &huma.Schema{Type: "integer"}}}
	}
}

// omitAdditionalProperties removes "additionalProperties: true", which is the default and bloats
// generated clients.
func omitAdditionalProperties(schema *huma.Schema) {
	if schema == nil {
		return
	}
	if allowed, ok := schema.AdditionalProperties.(bool); ok && allowed {
		schema.AdditionalProperties = nil
	}
	omitAdditionalProperties(schema.Items)
	for _, property := range schema.Properties {
		omitAdditionalProperties(property)
	}
}

package httpapi

import (
	"encoding/json"
	"maps"
	"net/http"
	"reflect"
	"strings"
	"sync"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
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
func (h *base) serveDocuments(api *router) {
	for _, document := range Documents() {
		made := sync.OnceValues(func() ([]byte, error) { return document.Make(api.OpenAPI()) })
		api.handle("GET "+document.Path, auth.Public, func(w http.ResponseWriter, r *http.Request) {
			body, err := made()
			if err != nil {
				writeError(w, h.fail(r.Context(), "document", err))
				return
			}
			write(w, document.Type, body)
		})
	}
	serveDocs(api)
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

// requiredBody describes a request body. Huma takes its schema from the input's Body.
func requiredBody(description string, example any) *huma.RequestBody {
	return &huma.RequestBody{Description: description, Required: true, Content: map[string]*huma.MediaType{"application/json": {Example: example}}}
}

// jsonBody documents a request body as a T, for an input that has no Body of that type.
func jsonBody[T any](api huma.API, description string, example any) *huma.RequestBody {
	return &huma.RequestBody{Description: description, Required: true, Content: jsonContent[T](api, example)}
}

// optionalBody is jsonBody for a body that may be empty.
func optionalBody[T any](api huma.API, description string, example any) *huma.RequestBody {
	return &huma.RequestBody{Description: description, Content: jsonContent[T](api, example)}
}

func jsonContent[T any](api huma.API, example any) map[string]*huma.MediaType {
	kind := reflect.TypeFor[T]()
	schema := api.OpenAPI().Components.Schemas.Schema(kind, true, kind.Name())
	return map[string]*huma.MediaType{"application/json": {Schema: schema, Example: example}}
}

// finish removes what Huma adds to the document but the API does not do.
func finish(document *huma.OpenAPI) {
	forbidNullArrays(document)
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
	for _, op := range []*huma.Operation{item.Get, item.Post, item.Put, item.Patch, item.Delete, item.Head, item.Options, item.Trace} {
		if op != nil {
			found = append(found, op)
		}
	}
	return found
}

// omittedErrors lists, by operation id, the common error statuses that the released document does not have.
var omittedErrors = map[string][]string{
	"configure-queue": {"408"}, "get-buffers": {"400"}, "get-server-status": {"400"}, "refresh-stats": {"408", "413"},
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
	for _, status := range omittedErrors[op.OperationID] {
		delete(op.Responses, status)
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

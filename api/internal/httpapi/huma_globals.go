package httpapi

import (
	"net/http"
	"reflect"
	"regexp"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/wire"
)

// Huma keeps the format of its errors, their texts and the nullability of arrays in global variables. An application
// that embeds a server may use Huma too, so this file gets the same results without changing what that one sees.

// init makes Huma report the errors of this package's operations in their format. It has no hook for a single API.
func init() {
	others := huma.NewErrorWithContext
	huma.NewErrorWithContext = func(ctx huma.Context, status int, text string, causes ...error) huma.StatusError {
		if ctx == nil || ctx.Operation() == nil {
			return others(ctx, status, text, causes...)
		}
		if _, ours := ctx.Operation().Metadata[accessKey].(auth.Rule); !ours {
			return others(ctx, status, text, causes...)
		}
		e := fromHuma(status, text, causes)
		if e.GetStatus() != http.StatusBadRequest {
			return e
		}
		return inRouteFormat(ctx.Operation(), e)
	}
}

// documentErrors makes a document describe wire.Error where Huma would describe its global error type.
func documentErrors(document *huma.OpenAPI) {
	global := reflect.Indirect(reflect.ValueOf(huma.NewError(0, ""))).Type()
	document.Components.Schemas.RegisterTypeAlias(global, reflect.TypeFor[wire.Error]())
}

// describeErrorsAsJSON replaces the content type that Huma has taken from its global error type.
func describeErrorsAsJSON(responses map[string]*huma.Response) {
	global, ok := huma.NewError(0, "").(huma.ContentTypeFilter)
	if !ok {
		return
	}
	for _, response := range responses {
		if content := response.Content[global.ContentType("application/json")]; content != nil {
			response.Content = map[string]*huma.MediaType{"application/json": content}
		}
	}
}

var limitWithExponent = regexp.MustCompile(`^(expected number .* )(-?[\d.]+e[+-]\d+)$`)

// withoutExponent rewrites the limit in a message of Huma, which prints all of them as float64.
func withoutExponent(message string) string {
	if m := limitWithExponent.FindStringSubmatch(message); m != nil {
		if limit, err := strconv.ParseFloat(m[2], 64); err == nil {
			return m[1] + strconv.FormatFloat(limit, 'f', -1, 64)
		}
	}
	return message
}

// forbidNullArrays makes arrays nullable only where a field has the tag nullable:"true". Validation uses the same schemas.
func forbidNullArrays(document *huma.OpenAPI) {
	registry := document.Components.Schemas
	for name, schema := range registry.Map() {
		tagged := map[string]bool{}
		if t := registry.TypeFromRef("#/components/schemas/" + name); t != nil && t.Kind() == reflect.Struct {
			for _, field := range reflect.VisibleFields(t) {
				if member, _, _ := strings.Cut(field.Tag.Get("json"), ","); field.Tag.Get("nullable") == "true" {
					tagged[member] = true
				}
			}
		}
		for member, property := range schema.Properties {
			forbidNull(property)
			property.Nullable = property.Nullable || tagged[member] && property.Type == huma.TypeArray
		}
	}
	for _, item := range document.Paths {
		for _, op := range Operations(item) {
			for _, parameter := range op.Parameters {
				forbidNull(parameter.Schema)
			}
			for _, response := range op.Responses {
				for _, content := range response.Content {
					forbidNull(content.Schema)
				}
			}
		}
	}
}

// forbidNull changes an array schema, and the arrays within a schema that are not fields.
func forbidNull(schema *huma.Schema) {
	if schema == nil {
		return
	}
	if schema.Type == huma.TypeArray {
		schema.Nullable = false
	}
	values, _ := schema.AdditionalProperties.(*huma.Schema)
	forbidNull(values)
	forbidNull(schema.Items)
	for _, alternative := range schema.OneOf {
		forbidNull(alternative)
	}
}

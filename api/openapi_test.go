package api_test

import (
	"bytes"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/components"
	"regent.local/regent/api/internal/httpapi"
)

func TestCommittedOpenAPIDocumentIsCurrent(t *testing.T) {
	t.Parallel()
	made, err := api.OpenAPI(api.DefaultConfig().Version, "/openapi.yaml")
	require.NoError(t, err)
	committed, err := os.ReadFile("openapi.yaml")
	require.NoError(t, err)
	require.Equal(t, string(bytes.TrimSpace(committed)), string(bytes.TrimSpace(made)), "run make generate")

	ts := apitest.NewServer(t)
	require.Equal(t, string(bytes.TrimSuffix(made, []byte{'\n'})), string(ts.Get("/openapi.yaml").Body))
}

func TestEveryOperationIsDescribed(t *testing.T) {
	t.Parallel()
	s, err := api.New(api.DefaultConfig(), nil, nil)
	require.NoError(t, err)
	for path, item := range components.Of(s).OpenAPI.Paths {
		for _, op := range httpapi.Operations(item) {
			require.NotEmpty(t, op.Summary, path)
			require.NotEmpty(t, op.Tags, path)
			require.NotContains(t, op.Responses, "422", path)
			require.NotContains(t, op.Responses, "default", path)
			for status, response := range op.Responses {
				require.NotEmpty(t, response.Description, path+" "+status)
			}
			if op.RequestBody != nil {
				require.NotNil(t, op.RequestBody.Content["application/json"], path)
				require.Contains(t, op.Responses, "413", path)
			}
		}
	}
}

// Every request and response body has an example that is valid for its schema, including formats.
func TestEveryBodyHasAnExample(t *testing.T) {
	t.Parallel()
	document := apitest.Document()
	compiler := jsonschema.NewCompiler()
	compiler.DefaultDraft(jsonschema.Draft2020)
	compiler.AssertFormat()
	require.NoError(t, compiler.AddResource("mem://openapi.json", document))
	used := map[string]bool{}
	checkBodies := func(at, status string, body any) {
		content, _ := body.(map[string]any)["content"].(map[string]any)
		for kind, each := range content {
			media := each.(map[string]any)
			where := at + "/content/" + apitest.EscapePointer(kind) + "/schema"
			example, known := media["example"]
			if !known {
				require.Contains(t, media, "examples", where)
				ref := media["examples"].(map[string]any)["error"].(map[string]any)["$ref"].(string)
				name := strings.TrimPrefix(ref, "#/components/examples/")
				require.Equal(t, "error-"+status, name, where)
				used[name] = true
				example = document["components"].(map[string]any)["examples"].(map[string]any)[name].(map[string]any)["value"]
			}
			schema, err := compiler.Compile("mem://openapi.json" + where)
			require.NoError(t, err, where)
			require.NoError(t, schema.Validate(example), where)
		}
	}
	operationIDs := map[string]bool{}
	for path, item := range document["paths"].(map[string]any) {
		for method, each := range item.(map[string]any) {
			op := each.(map[string]any)
			at := "#/paths/" + apitest.EscapePointer(path) + "/" + method
			if body, ok := op["requestBody"]; ok {
				checkBodies(at+"/requestBody", "", body)
			}
			operationIDs[op["operationId"].(string)] = true
			for status, response := range op["responses"].(map[string]any) {
				operationIDs[op["operationId"].(string)+" "+status] = true
				checkBodies(at+"/responses/"+status, status, response)
			}
		}
	}
	examplesFile, err := os.ReadFile("internal/httpapi/examples.json")
	require.NoError(t, err)
	var taken map[string]any
	require.NoError(t, json.Unmarshal(examplesFile, &taken))
	for name := range taken {
		require.True(t, operationIDs[name], "%s names no operation or status", name)
	}
	for name := range document["components"].(map[string]any)["examples"].(map[string]any) {
		require.True(t, used[name], name)
	}
}

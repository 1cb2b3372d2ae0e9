package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/kv"
	"regent.local/regent/api/wire"
)

type kvHandler struct {
	*base
	store *kv.Store
}

type kvBodyInput struct {
	RawBody        []byte
	memberWarnings // the handler checks the members itself
}

type kvListInput struct {
	RawBody []byte
}

// KVPath names a key in a path. It is exported because Huma ignores unexported embedded structs.
type KVPath struct {
	Namespace string `path:"ns" doc:"Namespace of the key." example:"carts"`
	Key       string `path:"key" doc:"The key. Slashes in it need not be escaped." example:"customer-17"`
}

type kvKeyInput struct {
	KVPath
	RawBody        []byte
	memberWarnings // the handler checks the members itself
}

type kvValueReply struct {
	ContentType string `header:"Content-Type"`
	ETag        string `header:"ETag" doc:"The version in quotes, if the key exists."`
	Body        []byte
}

type kvNamespacesReply struct{ Body wire.KVNamespaceList }

const (
	kvKeyPath = "/api/v1/kv/{ns}/{key}"

	exampleKVValue = `"key":"customer-17","value":{"items":3},"version":42`
	exampleKVEntry = exampleKVValue + `,"expiresAt":"2026-07-30T10:00:00Z","updatedAt":"2026-07-30T09:00:00Z"`
	exampleKVPut   = `{"index":0,"op":"put","applied":true,` + exampleKVValue + `}`
)

func (h *kvHandler) register(api *router) {
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "apply-kv", Method: http.MethodPost, Path: "/api/v1/kv", Tags: []string{"kv"},
		Summary: "Read and write keys",
		Description: "Executes the operations in one transaction. A write whose condition fails returns applied false. If it " +
			"is required, nothing is written and the response has ok false instead of results.",
		RequestBody: jsonBody[wire.KVRequest](api, "The operations.", json.RawMessage(
			`{"operations":[{"op":"put","ns":"carts","key":"customer-17","value":{"items":3},"ttlSeconds":3600}]}`)),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.KVResponse](api, "The results.", json.RawMessage(`{"results":[`+exampleKVPut+`]}`))},
	}, h.apply)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-kv", Method: http.MethodGet, Path: kvKeyPath, Tags: []string{"kv"},
		Summary:     "Get the value of a key",
		Description: "An absent or expired key returns 200 with found false.",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.KVResult](api, "The value.", json.RawMessage(`{"index":0,"op":"get","found":true,`+exampleKVEntry+`}`))},
	}, h.get)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "put-kv", Method: http.MethodPut, Path: kvKeyPath, Tags: []string{"kv"},
		Summary:     "Store the value of a key",
		Description: "Replaces the value and its expiry. If expect does not match, returns applied false and the current value.",
		RequestBody: jsonBody[wire.KVPutRequest](api, "The value.", json.RawMessage(`{"value":{"items":3},"ttlSeconds":3600}`)),
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.KVResult](api, "The result.", json.RawMessage(exampleKVPut))},
	}, h.write("put"))
	condition := jsonBody[wire.KVDeleteRequest](api, "The condition.", json.RawMessage(`{"expect":42}`))
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "delete-kv", Method: http.MethodDelete, Path: kvKeyPath, Tags: []string{"kv"},
		Summary:     "Delete a key",
		Description: "Returns the deleted value, or applied false if the key is absent or expect does not match.",
		RequestBody: condition, Errors: []int{http.StatusRequestTimeout, http.StatusRequestEntityTooLarge},
		Responses: map[string]*huma.Response{"200": jsonReply[wire.KVResult](api, "The result.", json.RawMessage(`{"index":0,"op":"delete","applied":true,`+exampleKVValue+`}`))},
	}, h.write("delete"))
	condition.Required = false
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-kv", Method: http.MethodPost, Path: "/api/v1/resources/kv/list", Tags: []string{"kv"},
		Summary:     "List the keys of a namespace",
		Description: "Returns one page, in byte order. A page of large values may have fewer keys than limit.",
		RequestBody: jsonBody[wire.KVListRequest](api, "The keys to list.", wire.KVListRequest{Namespace: "carts", Prefix: "customer-"}),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.KVPage](api, "The page.", json.RawMessage(
			`{"rows":[{`+exampleKVEntry+`,"expired":false}],"truncated":false,"nextAfter":null,"bytes":12}`))},
	}, h.list)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-kv-namespaces", Method: http.MethodGet, Path: "/api/v1/resources/kv/namespaces", Tags: []string{"kv"},
		Summary: "List the key-value namespaces", Description: "Counts the keys of each namespace.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.KVNamespaceList](api, "The namespaces.", json.RawMessage(`{"namespaces":[{"namespace":"carts","keys":1}]}`))},
	}, h.namespaces)
}

func (h *kvHandler) apply(ctx context.Context, in *kvBodyInput) (*rawReply, error) {
	batch, err := h.store.Decode(in.RawBody)
	if err != nil {
		return nil, err
	}
	if others := otherMembers(in.RawBody, "operations"); others != nil {
		return nil, kv.BadRequest("kv_bad_body", unknownName("member", others[0], nil)+"; a condition belongs in its operation")
	}
	return h.execute(ctx, batch, func(results []byte) []byte { return slices.Concat([]byte(`{"results":`), results, []byte("}")) })
}

// execute responds with the rendered array of results, or with the required operation that was not applied.
func (h *kvHandler) execute(ctx context.Context, batch *kv.Batch, render func([]byte) []byte) (*rawReply, error) {
	results, failed, err := h.store.Apply(ctx, auth.Tenant(ctx), batch)
	if err != nil {
		return nil, err
	}
	if failed != nil {
		body, err := json.Marshal(failed)
		return &rawReply{ContentType: "application/json", Body: body}, err
	}
	return &rawReply{ContentType: "application/json", Body: render(results)}, nil
}

// executeOne responds with the result of an operation on the key in the path.
func (h *kvHandler) executeOne(ctx context.Context, op string, in *kvKeyInput) (reply *rawReply, err error) {
	batch, err := h.store.DecodeOne(op, in.Namespace, in.Key, in.RawBody)
	if err == nil {
		reply, err = h.execute(ctx, batch, func(results []byte) []byte { return results[1 : len(results)-1] })
	}
	if e, ok := errors.AsType[*wire.Error](err); ok {
		const position = "operations[0]." // the request has no such array
		e.Detail, e.Invalid = strings.TrimPrefix(e.Detail, position), strings.TrimPrefix(e.Invalid, position)
	}
	return reply, err
}

func (h *kvHandler) write(op string) func(context.Context, *kvKeyInput) (*rawReply, error) {
	return func(ctx context.Context, in *kvKeyInput) (*rawReply, error) {
		return h.executeOne(ctx, op, in)
	}
}

func (h *kvHandler) get(ctx context.Context, in *KVPath) (*kvValueReply, error) {
	raw, err := h.executeOne(ctx, "get", &kvKeyInput{KVPath: *in})
	if err != nil {
		return nil, err
	}
	reply := &kvValueReply{ContentType: raw.ContentType, Body: raw.Body}
	var result struct{ Version int64 }
	if err = json.Unmarshal(raw.Body, &result); result.Version != 0 {
		reply.ETag = fmt.Sprintf(`"%d"`, result.Version)
	}
	return reply, err
}

func (h *kvHandler) list(ctx context.Context, in *kvListInput) (*rawReply, error) {
	var request wire.KVListRequest
	if err := kv.Unmarshal(in.RawBody, &request); err != nil {
		return nil, err
	}
	page, err := h.store.List(ctx, auth.Tenant(ctx), request)
	return &rawReply{ContentType: "application/json", Body: page}, err
}

func (h *kvHandler) namespaces(ctx context.Context, _ *struct{}) (*kvNamespacesReply, error) {
	namespaces, err := h.store.Namespaces(ctx, auth.Tenant(ctx))
	return &kvNamespacesReply{Body: wire.KVNamespaceList{Namespaces: namespaces}}, err
}

// rejectKeyQuery rejects a query string after a key. Ignoring it would drop a condition or the end of the key.
func rejectKeyQuery(ctx huma.Context, next func(huma.Context)) {
	if r, w := humago.Unwrap(ctx); ctx.Operation().Path == kvKeyPath && (r.URL.RawQuery != "" || r.URL.ForceQuery) {
		writeError(w, kv.BadRequest("kv_no_query_string", "options belong in the body; write a question mark in a key as %3F"))
		return
	}
	next(ctx)
}

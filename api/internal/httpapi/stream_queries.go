package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

const exampleQueryID = "5b0c7a52-9d41-4c1b-9a60-2f1d8f0c5e11"

type streamQueryHandler struct {
	*base
	keyring *encryption.Keyring
}

type (
	registerQueryInput  struct{ Body wire.StreamQueryRequest }
	registerQueryOutput struct{ Body wire.StreamRegistration }
	listQueriesOutput   struct{ Body wire.StreamQueryList }
	deleteQueryOutput   struct{ Body wire.StreamQueryDeletion }
	deleteQueryInput    struct {
		Name string `path:"name" doc:"Percent-encoded." example:"revenue"`
	}
)

func (h *streamQueryHandler) register(api *router) {
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "register-stream-query", Method: http.MethodPost, Path: "/streams/v1/queries", Tags: []string{"streams"},
		Summary: "Register a stream query",
		Description: "Returns the same id for the same name. Another config_hash without reset returns 409, with query_id and name. " +
			"A new name beyond the tenant's quota returns 403, with denied set to true.",
		Errors:      []int{http.StatusConflict},
		RequestBody: requiredBody("The query.", wire.StreamQueryRequest{Name: "revenue", SourceQueue: "orders", ConfigHash: "v1"}),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.StreamRegistration](api, "The query is registered.",
			wire.StreamRegistration{Success: true, QueryID: exampleQueryID, Name: "revenue", ConfigHash: "v1", Fresh: true})},
	}, h.registerQuery)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-stream-queries", Method: http.MethodGet, Path: "/streams/v1/queries", Tags: []string{"streams"},
		Summary:     "List stream queries",
		Description: "Measures the state of each query, which takes time in proportion to its keys.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.StreamQueryList](api, "The queries by name.", wire.StreamQueryList{
			Queries: []wire.StreamQuery{{QueryID: exampleQueryID, Name: "revenue", SourceQueue: "orders", ConfigHash: "v1", StateKeys: 8, StateBytes: 412}}})},
	}, h.listQueries)
	route(api, auth.Admin, huma.Operation{
		OperationID: "delete-stream-query", Method: http.MethodDelete, Path: "/streams/v1/queries/{name}", Tags: []string{"streams"},
		Summary:     "Delete a stream query and its state",
		Description: "The query's consumer group remains.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.StreamQueryDeletion](api, "Whether the query existed.",
			wire.StreamQueryDeletion{Deleted: true})},
	}, h.deleteQuery)
	h.registerPartitions(api)
	h.registerState(api)
}

// registrationError is an error response with the members that stream clients read.
type registrationError struct {
	failure
	Success bool   `json:"success"`
	Denied  bool   `json:"denied,omitempty"`
	QueryID string `json:"query_id,omitempty"`
	Name    string `json:"name"`
}

func (h *streamQueryHandler) registerQuery(ctx context.Context, in *registerQueryInput) (*registerQueryOutput, error) {
	r := in.Body
	if invalid := checkNames(named{"name", r.Name}, named{"source_queue", r.SourceQueue}, named{"sink_queue", r.SinkQueue},
		named{"config_hash", r.ConfigHash}); invalid != nil {
		return nil, invalid
	}
	var row db.StreamRegistrationRow
	err := h.pool.Write(ctx, func(ctx context.Context, q db.Querier) (err error) {
		row, err = q.RegisterStreamQuery(ctx, db.RegisterStreamQueryParams{
			Name: r.Name, SourceQueue: r.SourceQueue, SinkQueue: r.SinkQueue, ConfigHash: r.ConfigHash, Reset: r.Reset,
			StateIdleSeconds: r.StateIdleSeconds, TenantID: auth.Tenant(ctx),
		})
		return err
	})
	if err != nil {
		e := &registrationError{failure: *h.fail(ctx, "stream registration", err), Name: r.Name}
		e.Denied = e.GetStatus() == http.StatusForbidden
		if e.GetStatus() == http.StatusConflict {
			e.QueryID, e.Invalid = e.Invalid, "config_hash" // the detail of the SQL error is the query's id
		}
		return nil, e
	}
	return &registerQueryOutput{wire.StreamRegistration{
		Success: true, QueryID: row.QueryID.String(), Name: r.Name, ConfigHash: r.ConfigHash, Fresh: row.Fresh, Reset: row.Reset,
	}}, nil
}

func (h *streamQueryHandler) listQueries(ctx context.Context, _ *struct{}) (*listQueriesOutput, error) {
	var rows []db.StreamQueryRow
	err := h.pool.Read(ctx, func(ctx context.Context, q db.Querier) (err error) {
		rows, err = q.ListStreamQueries(ctx, auth.Tenant(ctx))
		return err
	})
	if err != nil {
		return nil, h.fail(ctx, "stream queries", err)
	}
	queries := make([]wire.StreamQuery, len(rows))
	for i, r := range rows {
		queries[i] = wire.StreamQuery{
			QueryID: r.QueryID.String(), Name: r.Name, SourceQueue: r.SourceQueue, SinkQueue: r.SinkQueue, ConfigHash: r.ConfigHash,
			StateIdleSeconds: r.StateIdleSeconds, StateKeys: r.StateKeys, StateBytes: r.StateBytes,
		}
	}
	return &listQueriesOutput{wire.StreamQueryList{Queries: queries}}, nil
}

func (h *streamQueryHandler) deleteQuery(ctx context.Context, in *deleteQueryInput) (*deleteQueryOutput, error) {
	if invalid := checkName("name", in.Name); invalid != nil {
		return nil, invalid
	}
	var out deleteQueryOutput
	err := h.pool.Write(ctx, func(ctx context.Context, q db.Querier) (err error) {
		out.Body.Deleted, err = q.DeleteStreamQuery(ctx, in.Name, auth.Tenant(ctx))
		return err
	})
	if err != nil {
		return nil, h.fail(ctx, "stream query deletion", err)
	}
	return &out, nil
}

package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"strconv"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/consume"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type leaseHandler struct {
	*base
	consumer *consume.Consumer
}

// defaultExtension is the default length of an extension, in seconds.
const defaultExtension = 60

type extendInput struct {
	LeaseID string `path:"leaseId" doc:"The value from the popped message." example:"01890a5d-ac96-7000-8000-7d9f3b1e4a52"`
	RawBody []byte
}

func (h *leaseHandler) register(api huma.API) {
	body := jsonBody[wire.ExtendRequest](api, "How far. Anything that is not understood is 60 seconds.", map[string]any{"seconds": 120})
	end := "2025-01-31T12:02:00.000000Z"
	route(api, auth.ReadWrite, h.op(huma.Operation{
		OperationID: "extend-lease", Method: http.MethodPost, Path: "/api/v1/lease/{leaseId}/extend", Tags: []string{"messages"},
		Summary: "Extend a lease", Description: "Extends every live lease under the id. It is safe to retry.",
		SkipValidateBody: true, RequestBody: body,
		Responses: map[string]*huma.Response{"200": jsonReply[wire.ExtendResponse](api, "What was extended.", map[string]any{
			"leaseId": "01890a5d-ac96-7000-8000-7d9f3b1e4a52", "success": true, "renewed": 1, "newExpiresAt": end, "expiresAt": end, "lease_expires_at": end})},
	}), h.extendLease)
	body.Required = false // an empty body is as good as any
	route(api, auth.ReadWrite, h.op(huma.Operation{
		OperationID: "extend-leases", Method: http.MethodPost, Path: "/api/v1/leases/extend", Tags: []string{"messages"},
		Summary: "Extend several leases", Description: "Returns a result for each lease, in request order. It is safe to retry.",
		RequestBody: jsonBody[wire.ExtendLeasesRequest](api, "The leases.", wire.ExtendLeasesRequest{LeaseIDs: []string{exampleLeaseID}, Seconds: 120}),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.ExtendLeasesResponse](api, "What was extended.",
			wire.ExtendLeasesResponse{Results: []wire.LeaseExtension{{LeaseID: exampleLeaseID, Success: true, ExpiresAt: exampleTime()}}})},
	}), h.extendLeases)
}

type extendLeasesInput struct{ Body wire.ExtendLeasesRequest }

func (h *leaseHandler) extendLeases(ctx context.Context, in *extendLeasesInput) (*typedReply[wire.ExtendLeasesResponse], error) {
	for i, id := range in.Body.LeaseIDs {
		if reason := codec.CheckID(id); reason != "" {
			return nil, wire.BadField(fmt.Sprintf("leaseIds[%d]", i), reason)
		}
	}
	rows, err := h.consumer.ExtendLeases(ctx, auth.Tenant(ctx), in.Body.LeaseIDs, in.Body.Seconds)
	if err != nil {
		return nil, h.fail(ctx, "extend leases", err)
	}
	results := make([]wire.LeaseExtension, len(rows))
	for i, row := range rows {
		results[i] = wire.LeaseExtension{LeaseID: in.Body.LeaseIDs[i], Success: row.Renewed > 0 && !row.Locked, Locked: row.Locked, ExpiresAt: inUTC(row.ExpiresAt)}
	}
	return &typedReply[wire.ExtendLeasesResponse]{wire.ExtendLeasesResponse{Results: results}}, nil
}

func (h *leaseHandler) extendLease(ctx context.Context, in *extendInput) (*rawReply, error) {
	var row db.LeaseRow
	if codec.CheckID(in.LeaseID) == "" {
		args := db.ExtendLeaseParams{LeaseID: in.LeaseID, Seconds: extension(in.RawBody), TenantID: auth.Tenant(ctx)}
		err := h.pool.Write(ctx, func(ctx context.Context, q db.Querier) (err error) {
			row, err = q.ExtendLease(ctx, args)
			return err
		})
		if err != nil {
			return nil, h.fail(ctx, "extend lease", err)
		}
	}
	return &rawReply{ContentType: "application/json", Body: renderExtension(in.LeaseID, row)}, nil
}

// extension returns the requested seconds, or the default for any body that it cannot read.
func extension(body []byte) int32 {
	s := codec.NewScanner(body)
	seconds := int64(defaultExtension)
	err := s.Document(func(name string) error {
		if name != "seconds" {
			return s.Skip()
		}
		text, err := s.Raw()
		if n, bad := strconv.ParseInt(text, 10, 64); bad == nil {
			seconds = n
		}
		return err
	})
	if err != nil {
		return defaultExtension
	}
	return int32(min(max(seconds, 1), 1<<31-1))
}

func renderExtension(lease string, row db.LeaseRow) []byte {
	end := []byte("null")
	if row.ExpiresAt != nil {
		end = append(row.ExpiresAt.UTC().AppendFormat([]byte{'"'}, codec.TimeLayout), '"')
	}
	out := codec.AppendText([]byte(`{"leaseId":`), lease)
	out = append(out, `,"success":`...)
	out = strconv.AppendBool(out, row.Renewed > 0)
	out = append(out, `,"renewed":`...)
	out = strconv.AppendInt(out, int64(row.Renewed), 10)
	for _, name := range []string{"newExpiresAt", "expiresAt", "lease_expires_at"} {
		out = append(out, `,"`...)
		out = append(out, name...)
		out = append(append(out, `":`...), end...)
	}
	return append(out, '}')
}

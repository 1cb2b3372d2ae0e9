package httpapi

import (
	"bytes"
	"context"
	"encoding/json/jsontext"
	"fmt"
	"math"
	"net/http"
	"strconv"
	"strings"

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
	memberWarnings
}

func (h *leaseHandler) register(api *router) {
	body := optionalBody[wire.ExtendRequest](api, "How far. Anything that is not understood is 60 seconds.", map[string]any{"seconds": 120})
	end := "2025-01-31T12:02:00.000000Z"
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "extend-lease", Method: http.MethodPost, Path: "/api/v1/lease/{leaseId}/extend", Tags: []string{"messages"},
		Summary: "Extend a lease", Description: "Extends every live lease under the id. It is safe to retry.",
		RequestBody: body,
		Responses: map[string]*huma.Response{"200": jsonReply[wire.ExtendResponse](api, "What was extended.", map[string]any{
			"leaseId": "01890a5d-ac96-7000-8000-7d9f3b1e4a52", "success": true, "renewed": 1, "newExpiresAt": end, "expiresAt": end, "lease_expires_at": end})},
	}, h.extendLease)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "extend-leases", Method: http.MethodPost, Path: "/api/v1/leases/extend", Tags: []string{"messages"},
		Summary: "Extend several leases", Description: "Returns a result for each lease, in request order. It is safe to retry.",
		RequestBody: requiredBody("The leases.", wire.ExtendLeasesRequest{LeaseIDs: []string{exampleLeaseID}, Seconds: 120}),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.ExtendLeasesResponse](api, "What was extended.",
			wire.ExtendLeasesResponse{Results: []wire.LeaseExtension{{LeaseID: exampleLeaseID, Success: true, ExpiresAt: exampleTime()}}})},
	}, h.extendLeases)
}

type extendLeasesInput struct{ Body wire.ExtendLeasesRequest }

func (h *leaseHandler) extendLeases(ctx context.Context, in *extendLeasesInput) (*typedReply[wire.ExtendLeasesResponse], error) {
	for i, id := range in.Body.LeaseIDs {
		if reason := codec.CheckID(id); reason != "" {
			return nil, wire.BadField(fmt.Sprintf("leaseIds[%d]", i), reason)
		}
	}
	if n := len(in.Body.Unstarted); n > 0 && n != len(in.Body.LeaseIDs) {
		return nil, wire.BadField("unstarted", "must have a number for each lease")
	}
	if invalid := checkName("consumerGroup", in.Body.ConsumerGroup); invalid != nil {
		return nil, invalid
	}
	rows, err := h.consumer.ExtendLeases(ctx, db.ExtendLeasesParams{
		LeaseIds: in.Body.LeaseIDs, Seconds: in.Body.Seconds, Alone: in.Body.Alone, Alive: in.Body.Alive, TimedOut: in.Body.TimedOut,
		Shared: in.Body.Shared, Stopping: in.Body.Stopping,
		Unstarted: in.Body.Unstarted, ConsumerGroup: codec.NilIfEmpty(in.Body.ConsumerGroup), TenantID: auth.Tenant(ctx),
	})
	if err != nil {
		return nil, h.fail(ctx, "extend leases", err)
	}
	results := make([]wire.LeaseExtension, len(rows))
	for i, row := range rows {
		results[i] = wire.LeaseExtension{LeaseID: in.Body.LeaseIDs[i], Success: row.Renewed > 0 && !row.Locked, Locked: row.Locked,
			ExpiresAt: inUTC(row.ExpiresAt), Exclusive: row.Exclusive}
	}
	return &typedReply[wire.ExtendLeasesResponse]{wire.ExtendLeasesResponse{Results: results}}, nil
}

func (h *leaseHandler) extendLease(ctx context.Context, in *extendInput) (*rawReply, error) {
	var row db.LeaseRow
	if codec.CheckID(in.LeaseID) == "" {
		args := db.ExtendLeaseParams{LeaseID: in.LeaseID, Seconds: in.seconds(), TenantID: auth.Tenant(ctx)}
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

// seconds returns the requested length. Queen MQ clients rely on an extension never being rejected, so a body that
// cannot be read gets the default and a warning.
func (in *extendInput) seconds() int32 {
	if isBlank(in.RawBody) {
		return defaultExtension
	}
	sent := struct {
		Seconds lenientSeconds `json:"seconds" repeatable:"true"`
	}{defaultExtension}
	ignored, err := codec.Decode(in.RawBody, &sent)
	if err != nil {
		in.response.AppendHeader(warningHeader, fmt.Sprintf("%v; the lease is extended by %d seconds", err, defaultExtension))
		return defaultExtension
	}
	in.warnOf(ignored, []string{"seconds"})
	return int32(sent.Seconds)
}

// lenientSeconds is any number, also in quotes, rounded up and limited to the lengths that a lease can have.
type lenientSeconds int32

// UnmarshalJSON leaves the value unchanged for null.
func (s *lenientSeconds) UnmarshalJSON(value []byte) error {
	if string(value) == "null" {
		return nil
	}
	number := jsontext.Value(bytes.Trim(value, `"`))
	if number.Kind() != '0' || !number.IsValid() {
		return wire.BadField("seconds", "must be a number")
	}
	n, _ := strconv.ParseFloat(strings.TrimSpace(string(number)), 64) // a number out of range becomes an infinity
	*s = lenientSeconds(min(max(math.Ceil(n), 1), math.MaxInt32))
	return nil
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

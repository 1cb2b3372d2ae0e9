package httpapi

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/produce"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
	"regent.local/regent/db/session"
)

type healthHandler struct {
	*base
	producer *produce.Producer
	stopping <-chan struct{}
}

// engineName is the value that Queen MQ clients expect.
const engineName = "segments-rust"

// probeTimeout limits the database check of a probe.
const probeTimeout = 2 * time.Second

type healthReply struct {
	Status int
	Body   wire.Health
}

type probeReply struct {
	Status int
	Body   wire.Probe
}

func (h *healthHandler) register(api *router) {
	route(api, auth.Public, huma.Operation{
		OperationID: "get-health", Method: http.MethodGet, Path: "/health", Tags: []string{"operations"},
		Summary: "Check the server and its database",
		Description: "Queries the database. Returns 503 if it is unavailable, or read-only although this server is not. " +
			"If its disk is full, the status is unhealthy, but the response is still 200.",
		Errors:    []int{http.StatusInternalServerError},
		Responses: map[string]*huma.Response{"503": jsonReply[wire.Health](api, "The database is away or takes no writes.", nil)},
	}, h.getHealth)
	route(api, auth.Public, huma.Operation{
		OperationID: "get-livez", Method: http.MethodGet, Path: "/livez", Tags: []string{"operations"},
		Summary:     "Check liveness",
		Description: "Does not query the database.",
		Errors:      []int{http.StatusInternalServerError},
	}, h.getLivez)
	route(api, auth.Public, huma.Operation{
		OperationID: "get-readyz", Method: http.MethodGet, Path: "/readyz", Tags: []string{"operations"},
		Summary: "Check readiness",
		Description: "Returns 503 when /health does, while a synchronous standby is missing, and during shutdown. " +
			"A read-only server needs no synchronous standby, and returns 503 while its own lags too far.",
		Errors:    []int{http.StatusInternalServerError},
		Responses: map[string]*huma.Response{"503": jsonReply[wire.Probe](api, "Not ready.", nil)},
	}, h.getReadyz)
	route(api, auth.Public, huma.Operation{
		OperationID: "get-readyz-push", Method: http.MethodGet, Path: "/readyz/push", Tags: []string{"operations"},
		Summary:     "Check whether this server accepts pushes",
		Description: "Like /readyz, but stays ready during a database outage as long as pushes can be spooled.",
		Errors:      []int{http.StatusInternalServerError},
		Responses: map[string]*huma.Response{
			"200": jsonReply[wire.Probe](api, "Ready.", wire.Probe{Status: "ready"}),
			"503": jsonReply[wire.Probe](api, "Not ready.", wire.Probe{Status: "unavailable"}),
		},
	}, h.getPushReady)
}

func (h *healthHandler) getHealth(ctx context.Context, _ *struct{}) (*healthReply, error) {
	reply := &healthReply{Status: http.StatusOK, Body: wire.Health{
		Status: "healthy", Database: "connected", Engine: engineName, Version: h.cfg.Version, Commit: h.cfg.Commit,
	}}
	reply.Body.ReadOnly = h.cfg.ReadOnly
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	if err := h.pool.Check(ctx); err != nil {
		h.log.WarnContext(ctx, "database unhealthy", "error", wire.Clip(err.Error(), 300))
		reply.Status, reply.Body.Status, reply.Body.Database = http.StatusServiceUnavailable, "unhealthy", "disconnected"
	}
	// The response stays 200, because consumers and retention may still free space.
	if !h.cfg.ReadOnly && h.pool.DiskIsFull(ctx) {
		reply.Body.Status, reply.Body.DiskFull = "unhealthy", true
	}
	return reply, nil
}

func (h *healthHandler) getLivez(context.Context, *struct{}) (*probeReply, error) {
	return &probeReply{Status: http.StatusOK, Body: wire.Probe{Status: "ok"}}, nil
}

func (h *healthHandler) getReadyz(ctx context.Context, _ *struct{}) (*probeReply, error) {
	return h.ready(ctx, false)
}

func (h *healthHandler) getPushReady(ctx context.Context, _ *struct{}) (*probeReply, error) {
	canSpool := h.producer.CanSpool()
	reply, err := h.ready(ctx, canSpool)
	// /readyz stays ready, because consumers and retention may still free space.
	if reply.Status == http.StatusOK && !canSpool && h.pool.PushesLackSpace() {
		return &probeReply{Status: http.StatusServiceUnavailable, Body: wire.Probe{Status: "unavailable", Reason: "the database's disk is full"}}, nil
	}
	return reply, err
}

func (h *healthHandler) ready(ctx context.Context, withoutDatabase bool) (*probeReply, error) {
	select {
	case <-h.stopping:
		return &probeReply{Status: http.StatusServiceUnavailable, Body: wire.Probe{Status: "stopping"}}, nil
	default:
	}
	if !withoutDatabase {
		if reason := h.whyNotReady(ctx); reason != "" {
			return &probeReply{Status: http.StatusServiceUnavailable, Body: wire.Probe{Status: "unavailable", Reason: reason}}, nil
		}
	}
	return &probeReply{Status: http.StatusOK, Body: wire.Probe{Status: "ready"}}, nil
}

// whyNotReady returns an empty string if the database can serve this server's routes.
func (h *healthHandler) whyNotReady(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	var status db.ReplicationRow
	err := h.pool.Check(ctx)
	if err == nil {
		status, err = h.pool.Replication(ctx)
	}
	switch limit := h.cfg.MaxReplicaLag; {
	case errors.Is(err, session.ErrReadOnly):
		return "the database is read-only"
	case dberr.DiskFull(err):
		return dberr.From(err).Message
	case err != nil:
		return "the database is unavailable"
	case status.CommitsBlocked && !h.cfg.ReadOnly:
		return "a synchronous standby is missing or does not respond"
	case status.Mode == "standby" && limit > 0 && status.LagSeconds != nil && *status.LagSeconds > limit.Seconds():
		return fmt.Sprintf("the standby is more than %s behind the primary", limit)
	}
	return ""
}

package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/pause"
	"regent.local/regent/api/internal/produce"
	"regent.local/regent/api/internal/spool"
	"regent.local/regent/api/wire"
)

type maintenanceHandler struct {
	*base
	pause    *pause.Flags
	spool    *spool.Spool
	producer *produce.Producer
}

type switchInput struct {
	RawBody []byte
}

type maintenanceReply struct{ Body wire.MaintenanceStatus }

type pushSwitchReply struct{ Body wire.PushSwitchResult }

type popSwitchReply struct{ Body wire.PopSwitch }

type sharedStateReply struct{ Body wire.SharedState }

func (h *maintenanceHandler) register(api *router) {
	op := func(method, id, path, summary, description string) huma.Operation {
		o := huma.Operation{OperationID: id, Method: method, Path: path, Tags: []string{"operations"}, Summary: summary, Description: description}
		if method == http.MethodPost {
			o.RequestBody = jsonBody[wire.Switch](api, "The switch.", map[string]any{"enabled": true})
		}
		return o
	}
	const push, pop = "/api/v1/system/maintenance", "/api/v1/system/maintenance/pop"
	route(api, auth.Admin.ServerWide(), op(http.MethodGet, "get-maintenance", push, "Maintenance switches and this server's spool",
		"Reads the switches from the database; while it is away, as this server saw them last."), h.getMaintenance)
	route(api, auth.Admin.ServerWide(), op(http.MethodPost, "set-maintenance", push, "Pause or resume pushes",
		"While pushes are paused every server keeps them in its spool (FILE_BUFFER_DIR) and answers buffered; afterwards they are replayed, each exactly once. "+
			"A server without a spool answers 503. The other servers follow within half a second."), h.setMaintenance)
	route(api, auth.Admin.ServerWide(), op(http.MethodGet, "get-pop-maintenance", pop, "Are pops paused", "As this server saw the switch last."), h.getPopMaintenance)
	route(api, auth.Admin.ServerWide(), op(http.MethodPost, "set-pop-maintenance", pop, "Pause or resume pops",
		"While pops are paused each answers 204 at once. Acks, extends and transactions go on. The other servers follow within half a second."), h.setPopMaintenance)
	route(api, auth.Admin.ServerWide(), op(http.MethodGet, "get-shared-state", "/api/v1/system/shared-state", "State that servers share", "Kept for clients that ask."), h.getSharedState)
}

func (h *maintenanceHandler) getMaintenance(ctx context.Context, _ *struct{}) (*maintenanceReply, error) {
	err := h.pause.Read(ctx)
	if err != nil {
		h.log.DebugContext(ctx, "cannot read the pause flags", "error", wire.Clip(err.Error(), 300))
	}
	reply := &maintenanceReply{}
	stats, healthy := h.spool.Stats()
	stats.DBHealthy = err == nil && !h.producer.DatabaseUnavailable()
	reply.Body = wire.MaintenanceStatus{MaintenanceMode: h.pause.PushPaused(), PopMaintenanceMode: h.pause.PopPaused(),
		BufferedMessages: stats.PendingCount, BufferHealthy: healthy, BufferStats: stats}
	return reply, nil
}

func (h *maintenanceHandler) setMaintenance(ctx context.Context, in *switchInput) (*pushSwitchReply, error) {
	enabled, err := in.enabled()
	if err == nil {
		err = h.pause.Set(ctx, &enabled, nil)
	}
	if err != nil {
		return nil, h.fail(ctx, "maintenance", err)
	}
	stats, healthy := h.spool.Stats()
	reply := &pushSwitchReply{Body: wire.PushSwitchResult{MaintenanceMode: enabled, BufferedMessages: stats.PendingCount, BufferHealthy: healthy}}
	switch {
	case !enabled && h.spool == nil:
		reply.Body.Message = "pushes are stored again"
	case !enabled:
		reply.Body.Message = "pushes are stored again; what the spools hold is replayed"
	case h.spool == nil:
		reply.Body.Message = "pushes are paused; this server has no spool and refuses them"
	default:
		reply.Body.Message = "pushes are paused and kept in the servers' spools"
	}
	return reply, nil
}

func (h *maintenanceHandler) getPopMaintenance(context.Context, *struct{}) (*popSwitchReply, error) {
	return popState(h.pause.PopPaused()), nil
}

func (h *maintenanceHandler) setPopMaintenance(ctx context.Context, in *switchInput) (*popSwitchReply, error) {
	enabled, err := in.enabled()
	if err == nil {
		err = h.pause.Set(ctx, nil, &enabled)
	}
	if err != nil {
		return nil, h.fail(ctx, "maintenance", err)
	}
	return popState(enabled), nil
}

func popState(paused bool) *popSwitchReply {
	if paused {
		return &popSwitchReply{Body: wire.PopSwitch{PopMaintenanceMode: true, Message: "pops are paused and find nothing"}}
	}
	return &popSwitchReply{Body: wire.PopSwitch{Message: "pops deliver"}}
}

func (h *maintenanceHandler) getSharedState(context.Context, *struct{}) (*sharedStateReply, error) {
	return &sharedStateReply{Body: wire.SharedState{Reason: "single_node_segments_broker",
		MaintenanceMode: h.pause.PushPaused(), PopMaintenanceMode: h.pause.PopPaused()}}, nil
}

func (in *switchInput) enabled() (bool, error) {
	var sent struct {
		Enabled *bool `json:"enabled"` // unlike wire.Switch, it tells absent from false
	}
	if codec.Unmarshal(in.RawBody, &sent) != nil || sent.Enabled == nil {
		e := wire.BadRequest("enabled (boolean) is required")
		e.Invalid = "enabled"
		return false, e
	}
	return *sent.Enabled, nil
}

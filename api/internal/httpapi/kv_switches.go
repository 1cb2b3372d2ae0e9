package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/quota"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type kvSwitchHandler struct {
	*base
	gate *quota.Gate
}

type kvSwitchInput struct{ Body wire.KVSwitchRequest }

type kvSwitchReply struct{ Body wire.KVSwitches }

func (h *kvSwitchHandler) register(api *router) {
	const path = "/api/v1/system/kv-timers"
	switches := jsonReply[wire.KVSwitches](api, "The switches.",
		wire.KVSwitches{KVEnabled: true, TimersScheduleEnabled: true, TimersFireEnabled: true, QuotaTenants: 1, QuotaAgeMs: 1200})
	route(api, auth.Admin.ServerWide(), huma.Operation{
		OperationID: "get-kv-switches", Method: http.MethodGet, Path: path, Tags: []string{"operations"},
		Summary:     "Get the key-value and timer switches",
		Description: "Also shows the age of this server's copy of the quotas.",
		Responses:   map[string]*huma.Response{"200": switches},
	}, h.get)
	route(api, auth.Admin.ServerWide(), huma.Operation{
		OperationID: "set-kv-switches", Method: http.MethodPost, Path: path, Tags: []string{"operations"},
		Summary: "Enable or disable the key-value store and timers",
		Description: "A disabled operation returns 503, or 403 in a transaction. Timers can always be read and canceled. " +
			"The other servers follow within half a second.",
		RequestBody: requiredBody("The switches to change.", map[string]any{"timersFire": true}),
		Responses:   map[string]*huma.Response{"200": switches},
	}, h.set)
}

func (h *kvSwitchHandler) get(ctx context.Context, _ *struct{}) (*kvSwitchReply, error) {
	status, err := h.gate.Status(ctx)
	if err != nil {
		return nil, h.fail(ctx, "get switches", err)
	}
	return &kvSwitchReply{Body: status}, nil
}

func (h *kvSwitchHandler) set(ctx context.Context, in *kvSwitchInput) (*kvSwitchReply, error) {
	if in.Body == (wire.KVSwitchRequest{}) {
		return nil, wire.BadRequest("one of kv, timersSchedule and timersFire (boolean) is required")
	}
	err := h.pool.Write(ctx, func(ctx context.Context, q db.Querier) error {
		_, err := q.SetKVSwitches(ctx, db.SetKVSwitchesParams{Kv: in.Body.KV, TimersSchedule: in.Body.TimersSchedule, TimersFire: in.Body.TimersFire})
		return err
	})
	if err != nil {
		return nil, h.fail(ctx, "set switches", err)
	}
	return h.get(ctx, nil)
}

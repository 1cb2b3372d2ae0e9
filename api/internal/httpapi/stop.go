package httpapi

import (
	"context"
	"fmt"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/consume"
	"regent.local/regent/api/internal/notify"
	"regent.local/regent/api/wire"
)

// stopHandler lets a consumer end its last pop without losing a delivery.
type stopHandler struct {
	consumer *consume.Consumer
	notifier *notify.Notifier
}

type stopInput struct {
	ID   uuid.UUID `path:"id" doc:"The consumerId of its pops." example:"0199c2f4-6d1e-7b3a-9c55-2f1f4e6a8b70"`
	Body wire.StopRequest
}

func (h *stopHandler) register(api *router) {
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "stop-consumer", Method: http.MethodPost, Path: "/api/v1/consumers/{id}/stop", Tags: []string{"messages"},
		Summary: "End the waiting pops of a consumer that stops",
		Description: "Its pops on all servers then respond at once, and later ones deliver nothing. Read those responses, and acknowledge " +
			"their messages as unstarted. If a response does not come, send this again with the pop in lost. It is safe to retry.",
		RequestBody: requiredBody("The pops that it has given up.", wire.StopRequest{Lost: []int64{17}}),
	}, h.stop)
}

func (h *stopHandler) stop(ctx context.Context, in *stopInput) (*struct{}, error) {
	for i, number := range in.Body.Lost {
		if number < 1 {
			return nil, wire.BadField(fmt.Sprintf("lost[%d]", i), "must be at least 1")
		}
	}
	notice := consume.StopNotice{Consumer: consume.ConsumerKey{Tenant: auth.Tenant(ctx), ID: in.ID}, Lost: in.Body.Lost}
	h.notifier.Stopped(h.consumer.Stop(notice))
	return nil, nil
}

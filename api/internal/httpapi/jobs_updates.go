package httpapi

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/following"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/wire"
)

var errUnreadableValues = wire.NewError(http.StatusServiceUnavailable, "undecryptable",
	"the job's emitted values are encrypted with a key that this server lacks; see REGENT_ENCRYPTION_KEYS")

// jobUpdateHandler serves the request that waits for the status or the emitted values of a job.
type jobUpdateHandler struct {
	*jobHandler
	following *following.Tracker
	stopping  <-chan struct{}
}

type jobUpdateInput struct {
	Reference     string `path:"reference" doc:"The reference from the result of a push or timer." example:"b3JkZXJzH2N1c3RvbWVyLTE3H29yZGVyLTQ3MTEfMTA5MA"`
	ConsumerGroup string `query:"consumerGroup" doc:"Selects one group. __QUEUE_MODE__ means consumers without a group." example:"billing"`
	Version       string `query:"version" doc:"The value from the previous response. Without it, the request does not wait."`
	Emitted       bool   `query:"emitted" doc:"Also return the job's emitted values, and end the wait when there are new ones."`
	After         string `query:"after" doc:"With emitted, the cursor of an item or a page. By default, the values begin with the first."`
	WaitMs        int32  `query:"waitMs" default:"20000" minimum:"0" maximum:"60000" doc:"How long to wait for news."`
}

func (h *jobUpdateHandler) register(api *router) {
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-job-update", Method: http.MethodGet, Path: "/api/v1/jobs/{reference}/updates", Tags: []string{"jobs"},
		Summary: "Wait for the status or the emitted values of a job",
		Description: "Returns when the status differs from version, when the job has items after the cursor, or after waitMs. " +
			"It can also return earlier without news. Any server can continue with the version and the cursor of another.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.JobUpdate](api, "What is new.", wire.JobUpdate{
			Version: "5f2b7c01e9a4d388", Emitted: &wire.EmittedPage{Cursor: "17", State: "running",
				Items: []wire.EmittedItem{{Cursor: "17", Step: "answer", Value: json.RawMessage(`"Hello"`)}}}})},
	}, h.update)
}

func (h *jobUpdateHandler) update(ctx context.Context, in *jobUpdateInput) (*typedReply[wire.JobUpdate], error) {
	if _, err := checkReference(in.Reference, named{"consumerGroup", in.ConsumerGroup}, named{"after", in.After}); err != nil {
		return nil, err
	}
	if in.After != "" && !in.Emitted {
		return nil, wire.BadField("after", "needs emitted=true")
	}
	news, err := h.following.Follow(ctx, following.Follower{
		Tenant: auth.Tenant(ctx), Reference: in.Reference, Group: in.ConsumerGroup, WantsValues: in.Emitted, After: in.After, Version: in.Version,
	}, time.Duration(in.WaitMs)*time.Millisecond, h.stopping)
	if err != nil {
		return nil, h.fail(ctx, "follow a job", err)
	}
	update := wire.JobUpdate{Version: news.Version}
	if news.Page != nil {
		if update.Emitted, err = h.openPage(ctx, news.Page); err != nil {
			return nil, err
		}
	}
	// The status is read after its version, so the next request reports any change in between.
	if news.Version != in.Version {
		status, err := h.get(ctx, &getJobInput{Reference: in.Reference, ConsumerGroup: in.ConsumerGroup})
		if err != nil {
			return nil, err
		}
		update.Job = &status.Body
	}
	return &typedReply[wire.JobUpdate]{update}, nil
}

// openPage decrypts the items of a page. The command line, which has no key, gets them without their values.
func (h *jobUpdateHandler) openPage(ctx context.Context, stored *following.Page) (*wire.EmittedPage, error) {
	page := stored.EmittedPage
	page.Items = make([]wire.EmittedItem, len(stored.Items))
	var batch []json.RawMessage
	for i, item := range stored.Items {
		page.Items[i] = item.EmittedItem
		if !item.Encrypted || pool.IsDirect(ctx) {
			continue
		}
		if item.Envelope != nil {
			batch = nil // the earlier items refer to its elements
			if text, isReadable := h.keyring.For(auth.Tenant(ctx)).TryDecrypt(string(item.Envelope)); !isReadable || json.Unmarshal([]byte(text), &batch) != nil {
				return nil, errUnreadableValues
			}
		}
		if item.Index >= len(batch) {
			return nil, errUnreadableValues
		}
		page.Items[i].Value, page.Items[i].Encrypted = batch[item.Index], false
	}
	return &page, nil
}

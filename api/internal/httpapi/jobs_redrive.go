package httpapi

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

// jobRedriveHandler redrives or rewinds one job.
type jobRedriveHandler struct{ *replayer }

type redriveJobInput struct {
	Reference string `path:"reference" doc:"The reference from the result of a push or timer." example:"b3JkZXJzH2N1c3RvbWVyLTE3H29yZGVyLTQ3MTEfMTA5MA"`
	Body      wire.RedriveJobRequest
}

func (h *jobRedriveHandler) register(api *router) {
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "redrive-job", Method: http.MethodPost, Path: "/api/v1/jobs/{reference}/redrive", Tags: []string{"jobs"},
		Summary: "Run a job that is a dead letter again", Errors: []int{http.StatusNotFound, http.StatusConflict},
		Description: "A job with steps forgets the failure that has ended it, and with fromStep also that entry and all later ones. " +
			"Returns 409 unless the job is a dead letter.",
		RequestBody: requiredBody("Where the job continues.", wire.RedriveJobRequest{FromStep: new("hotel"), DryRun: true}),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.RedriveJobResponse](api, "The entries of its journal.",
			wire.RedriveJobResponse{Kept: []wire.JournalEntry{exampleStep}, Forgotten: []wire.JournalEntry{}})},
	}, h.redrive)
}

func (h *jobRedriveHandler) redrive(ctx context.Context, in *redriveJobInput) (*typedReply[wire.RedriveJobResponse], error) {
	queue, err := checkReference(in.Reference, named{"fromStep", codec.Deref(in.Body.FromStep)})
	if err != nil {
		return nil, err
	}
	tenant := auth.Tenant(ctx)
	args := db.RedriveJobParams{Reference: in.Reference, FromStep: in.Body.FromStep, DryRun: in.Body.DryRun, TenantID: &tenant}
	var response wire.RedriveJobResponse
	call := func(ctx context.Context, q db.Querier) error {
		document, err := q.RedriveJob(ctx, args)
		if err != nil {
			return err
		}
		return json.Unmarshal(document, &response)
	}
	if err = h.pool.Write(ctx, call); err != nil && dberr.From(err).Code == "QN409" && dberr.From(err).Detail == "payload" && !pool.IsDirect(ctx) {
		if args.SealedPayload, err = h.encryptLetter(ctx, in.Reference); err == nil {
			err = h.pool.Write(ctx, call)
		}
	}
	if err != nil {
		return nil, h.fail(ctx, "redrive a job", err)
	}
	if !args.DryRun {
		h.waiting.Poke()
		h.notifier.Pushed(tenant, queue)
	}
	for _, entries := range [][]wire.JournalEntry{response.Kept, response.Forgotten} {
		for i := range entries {
			openResult(h.keyring.For(tenant), &entries[i].Value, entries[i].Error, &entries[i].Encrypted)
		}
	}
	return &typedReply[wire.RedriveJobResponse]{response}, nil
}

// encryptLetter returns the encrypted payload of a job's dead letter, whose queue has become encrypted since the job was
// enqueued. It returns nil if the payload is missing or damaged.
func (h *jobRedriveHandler) encryptLetter(ctx context.Context, reference string) (envelope *string, err error) {
	tenant := auth.Tenant(ctx)
	err = h.pool.Read(ctx, func(ctx context.Context, q db.Querier) error {
		job, err := q.GetJobV2(ctx, db.GetJobV2Params{Reference: reference, TenantID: &tenant})
		if err != nil || job.DeadLetterID == nil {
			return err
		}
		letters, err := q.GetDeadLetter(ctx, *job.DeadLetterID, tenant)
		if err != nil || len(letters) == 0 || !json.Valid([]byte(codec.Deref(letters[0].Payload))) {
			return err
		}
		if err = h.keyring.RequireKey(); err == nil {
			envelope = new(h.keyring.For(tenant).Encrypt(*letters[0].Payload))
		}
		return err
	})
	return envelope, err
}

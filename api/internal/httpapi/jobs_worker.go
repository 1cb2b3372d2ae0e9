package httpapi

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/consume"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

// jobWorkerHandler serves the calls that a worker makes about the jobs that it holds.
type jobWorkerHandler struct {
	*base
	keyring *encryption.Keyring
}

type outputInput struct{ Body wire.OutputRequest }

type reservationInput struct{ Body wire.ReservationRequest }

type progressInput struct{ Body wire.ProgressRequest }

type refusalInput struct{ Body wire.RefusalRequest }

type cancellationsInput struct{ Body wire.CancellationsRequest }

func (h *jobWorkerHandler) register(api *router) {
	tags := []string{"jobs"}
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "set-output", Method: http.MethodPost, Path: "/api/v1/outputs", Tags: tags, Errors: []int{http.StatusConflict},
		Summary: "Store the output of a job",
		Description: "Replaces any earlier output. Returns 409 unless the lease is live or has reserved the output. The output of " +
			"an encrypted queue is encrypted.",
		RequestBody: requiredBody("The message and its output.", wire.OutputRequest{PartitionID: examplePartitionID, Offset: 1090,
			LeaseID: exampleLeaseID, ConsumerGroup: new("billing"), Output: json.RawMessage(`{"invoice":4711}`)}),
	}, h.setOutput)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "reserve-output", Method: http.MethodPost, Path: "/api/v1/outputs/reserve", Tags: tags,
		Summary: "Announce an output that will follow the completion of a job",
		Description: "For the handler of a task that completes its job in a transaction. The lease can then store the output after " +
			"that, and until it does the job has outputPending. It has no effect unless the lease is live.",
		RequestBody: requiredBody("The message.", wire.ReservationRequest{PartitionID: examplePartitionID, Offset: 1090,
			LeaseID: exampleLeaseID, ConsumerGroup: new("billing")}),
	}, h.reserveOutput)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "set-progress", Method: http.MethodPost, Path: "/api/v1/progress", Tags: tags, Errors: []int{http.StatusConflict},
		Summary: "Store the progress of a job",
		Description: "Replaces any earlier progress, and leaves the output as it is. Returns 409 unless the lease is live, so send it " +
			"before the ack. It is encrypted and deleted as an output is.",
		RequestBody: requiredBody("The message and its progress.", wire.ProgressRequest{PartitionID: examplePartitionID, Offset: 1090,
			LeaseID: exampleLeaseID, ConsumerGroup: new("billing"), Progress: json.RawMessage(`{"done":3,"total":10}`)}),
	}, h.setProgress)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "refuse-job", Method: http.MethodPost, Path: "/api/v1/refusals", Tags: tags, Errors: []int{http.StatusConflict},
		Summary: "Report a job that this worker does not understand",
		Description: "Tells whether the job should still wait for a newer worker. The time counts from the first refusal of the job, " +
			"or in an ordered queue of its partition. Returns 409 unless the lease is live, so send it before the ack.",
		RequestBody: requiredBody("The message and the reason.", wire.RefusalRequest{PartitionID: examplePartitionID, Offset: 1090,
			LeaseID: exampleLeaseID, ConsumerGroup: new("billing"), Error: "the payload cannot be decoded", RolloutSeconds: 600}),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.RefusalResponse](api, "The decision.", wire.RefusalResponse{PostponeMs: 500})},
	}, h.refuse)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "list-cancellations", Method: http.MethodPost, Path: "/api/v1/cancellations", Tags: tags,
		Summary:     "Find out which leased messages have been canceled",
		Description: "Changes nothing. Acknowledge a canceled message as failed or unstarted; it is neither retried nor made a dead letter.",
		RequestBody: requiredBody("The messages that the consumer holds.", wire.CancellationsRequest{ConsumerGroup: new("billing"),
			Ranges: []wire.OffsetRange{{PartitionID: examplePartitionID, FirstOffset: 1090, LastOffset: 1099}}}),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.CancellationsResponse](api, "The canceled ones.",
			wire.CancellationsResponse{Canceled: []wire.CanceledMessage{{PartitionID: examplePartitionID, Offset: 1090}}})},
	}, h.cancellations)
}

// checkLeased checks the members that name a leased message, and returns its partition.
func checkLeased(partitionID string, group *string, lease string) (uuid.UUID, error) {
	partition, err := uuid.Parse(partitionID)
	if err != nil {
		return partition, wire.BadField("partitionId", "must be a UUID")
	}
	if invalid := checkName("consumerGroup", codec.Deref(group)); invalid != nil {
		return partition, invalid
	}
	if reason := codec.CheckID(lease); reason != "" {
		return partition, wire.BadField("leaseId", reason)
	}
	return partition, nil
}

func (h *jobWorkerHandler) refuse(ctx context.Context, in *refusalInput) (*typedReply[wire.RefusalResponse], error) {
	body := &in.Body
	partition, err := checkLeased(body.PartitionID, body.ConsumerGroup, body.LeaseID)
	if err != nil {
		return nil, err
	}
	args := db.RefuseJobParams{
		PartitionID: partition, MessageOffset: body.Offset, LeaseID: body.LeaseID, Error: codec.EscapeNUL(body.Error),
		RolloutSeconds: body.RolloutSeconds, ConsumerGroup: codec.NilIfEmpty(codec.Deref(body.ConsumerGroup)), TenantID: new(auth.Tenant(ctx)),
	}
	if err := h.keyring.EncryptFailures(ctx, auth.Tenant(ctx), encryption.Failure{Partition: partition, Error: &args.Error}); err != nil {
		return nil, h.fail(ctx, "refuse a job", err)
	}
	var response wire.RefusalResponse
	err = h.pool.Write(ctx, func(ctx context.Context, q db.Querier) (err error) {
		response.PostponeMs, err = q.RefuseJob(ctx, args)
		return err
	})
	if err != nil {
		return nil, h.fail(ctx, "refuse a job", err)
	}
	return &typedReply[wire.RefusalResponse]{response}, nil
}

func (h *jobWorkerHandler) setOutput(ctx context.Context, in *outputInput) (*struct{}, error) {
	body, tenant := &in.Body, auth.Tenant(ctx)
	partition, err := checkLeased(body.PartitionID, body.ConsumerGroup, body.LeaseID)
	if err != nil {
		return nil, err
	}
	if body.Error != nil {
		body.Error = new(codec.EscapeNUL(*body.Error))
	}
	if err := h.keyring.EncryptFailures(ctx, tenant, encryption.Failure{Partition: partition, Error: body.Error}); err != nil {
		return nil, h.fail(ctx, "store the output of a job", err)
	}
	return nil, h.store(ctx, partition, "output", body.Output, func(ctx context.Context, q db.Querier, output []byte) error {
		return q.SetOutput(ctx, db.SetOutputParams{
			PartitionID: partition, MessageOffset: body.Offset, LeaseID: body.LeaseID, TtlSeconds: body.TTLSeconds, TenantID: &tenant, Error: body.Error,
			ConsumerGroup: codec.NilIfEmpty(codec.Deref(body.ConsumerGroup)), Output: output,
		})
	})
}

func (h *jobWorkerHandler) reserveOutput(ctx context.Context, in *reservationInput) (*struct{}, error) {
	body := &in.Body
	partition, err := checkLeased(body.PartitionID, body.ConsumerGroup, body.LeaseID)
	if err != nil {
		return nil, err
	}
	args := db.ReserveOutputParams{
		PartitionID: partition, MessageOffset: body.Offset, LeaseID: body.LeaseID, TenantID: auth.Tenant(ctx),
		ConsumerGroup: codec.NilIfEmpty(codec.Deref(body.ConsumerGroup)),
	}
	if err := h.pool.Write(ctx, func(ctx context.Context, q db.Querier) error { return q.ReserveOutput(ctx, args) }); err != nil {
		return nil, h.fail(ctx, "reserve the output of a job", err)
	}
	return nil, nil
}

func (h *jobWorkerHandler) setProgress(ctx context.Context, in *progressInput) (*struct{}, error) {
	body, tenant := &in.Body, auth.Tenant(ctx)
	partition, err := checkLeased(body.PartitionID, body.ConsumerGroup, body.LeaseID)
	if err != nil {
		return nil, err
	}
	return nil, h.store(ctx, partition, "progress", body.Progress, func(ctx context.Context, q db.Querier, progress []byte) error {
		return q.SetProgress(ctx, db.SetProgressParams{
			PartitionID: partition, MessageOffset: body.Offset, LeaseID: body.LeaseID, TenantID: &tenant,
			ConsumerGroup: codec.NilIfEmpty(codec.Deref(body.ConsumerGroup)), Progress: progress,
		})
	})
}

// store calls set with a job's output or progress, or with its envelope if the queue is encrypted.
func (h *jobWorkerHandler) store(ctx context.Context, partition uuid.UUID, member string, value json.RawMessage, set func(context.Context, db.Querier, []byte) error) error {
	if len(value) > consume.MaxOutput {
		return wire.NewError(http.StatusRequestEntityTooLarge, "", member+" is larger than 64 KiB")
	}
	encrypted, err := h.keyring.EncryptedPartitions(ctx, auth.Tenant(ctx), []uuid.UUID{partition})
	if err == nil && encrypted[partition] {
		err = h.keyring.RequireKey()
	}
	if err == nil {
		prepared := []byte(h.keyring.For(auth.Tenant(ctx)).Prepare(string(value), encrypted[partition]))
		err = h.pool.Write(ctx, func(ctx context.Context, q db.Querier) error { return set(ctx, q, prepared) })
	}
	if err != nil && dberr.From(err).Code == "QN409" && dberr.From(err).Detail == member {
		err = batch.ErrBusy // the queue has just become encrypted
	}
	if err != nil {
		return h.fail(ctx, "store the "+member+" of a job", err)
	}
	return nil
}

func (h *jobWorkerHandler) cancellations(ctx context.Context, in *cancellationsInput) (*typedReply[wire.CancellationsResponse], error) {
	group := codec.Deref(in.Body.ConsumerGroup)
	if invalid := checkName("consumerGroup", group); invalid != nil {
		return nil, invalid
	}
	args := db.ListCanceledParams{ConsumerGroup: codec.NilIfEmpty(group), TenantID: new(auth.Tenant(ctx))}
	for i, r := range in.Body.Ranges {
		partition, err := uuid.Parse(r.PartitionID)
		if err != nil {
			return nil, wire.BadField(fmt.Sprintf("ranges[%d].partitionId", i), "must be a UUID")
		}
		args.PartitionIds = append(args.PartitionIds, partition)
		args.FirstOffsets, args.LastOffsets = append(args.FirstOffsets, r.FirstOffset), append(args.LastOffsets, r.LastOffset)
	}
	rows, err := readValue(ctx, h.base, "list cancellations", func(ctx context.Context, q db.Querier) ([]db.CanceledMessageRow, error) {
		return q.ListCanceled(ctx, args)
	})
	canceled := make([]wire.CanceledMessage, len(rows))
	for i, row := range rows {
		canceled[i] = wire.CanceledMessage{PartitionID: row.PartitionID.String(), Offset: row.Offset, Deferred: row.Deferred}
	}
	return &typedReply[wire.CancellationsResponse]{wire.CancellationsResponse{Canceled: canceled}}, err
}

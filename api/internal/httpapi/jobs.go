package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/internal/waiting"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type jobHandler struct {
	*base
	keyring *encryption.Keyring
	waiting *waiting.Tracker
}

type jobInput struct {
	Reference     string `path:"reference" doc:"The reference from the result of a push or timer." example:"b3JkZXJzH2N1c3RvbWVyLTE3H29yZGVyLTQ3MTEfMTA5MA"`
	ConsumerGroup string `query:"consumerGroup" doc:"Selects one group. __QUEUE_MODE__ means consumers without a group." example:"billing"`
}

type cancelJobInput struct {
	Reference     string `path:"reference" doc:"The reference from the result of a push or timer." example:"b3JkZXJzH2N1c3RvbWVyLTE3H29yZGVyLTQ3MTEfMTA5MA"`
	ConsumerGroup string `query:"consumerGroup" doc:"Selects one group. __QUEUE_MODE__ means consumers without a group." example:"billing"`
	Force         bool   `query:"force" doc:"Interrupt whatever still runs of the job, its descendants and its hook on_cancel, and skip their hooks."`
}

type getJobInput struct {
	Reference     string `path:"reference" doc:"The reference from the result of a push or timer." example:"b3JkZXJzH2N1c3RvbWVyLTE3H29yZGVyLTQ3MTEfMTA5MA"`
	ConsumerGroup string `query:"consumerGroup" doc:"Selects one group. __QUEUE_MODE__ means consumers without a group." example:"billing"`
	Explain       bool   `query:"explain" doc:"Also return its details, and why it does not run."`
}

type findJobInput struct {
	Queue         string `query:"queue" required:"true" doc:"Name of the queue." example:"orders"`
	TransactionID string `query:"transactionId" required:"true" doc:"The id of the push, or the txn of the timer." example:"order-4711"`
	Partition     string `query:"partition" doc:"The partition that the push named. Defaults to Default, which includes all spread partitions." example:"customer-17"`
	ConsumerGroup string `query:"consumerGroup" doc:"Selects one group. __QUEUE_MODE__ means consumers without a group." example:"billing"`
	Explain       bool   `query:"explain" doc:"Also return its details, and why it does not run."`
}

func (h *jobHandler) register(api *router) {
	const one = "/api/v1/jobs/{reference}"
	tags := []string{"jobs"}
	reply := func(description, state string) map[string]*huma.Response {
		return map[string]*huma.Response{"200": jsonReply[wire.Job](api, description, wire.Job{
			Reference: wire.Reference("orders", "customer-17", "order-4711", wire.AtOffset(1090)), State: state, Queue: "orders",
			Partition: "customer-17", TransactionID: "order-4711", PartitionID: new(examplePartitionID), Offset: new(int64(1090)),
			ConsumerGroup: new("billing"), Attempts: new(int32(1)), LastError: new("card declined"), Worker: new("worker-1")})}
	}
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-job", Method: http.MethodGet, Path: one, Tags: tags, Summary: "Get the status of a job",
		Description: "Without consumerGroup, it reports the workers of the queue's task, or else the group that is furthest from " +
			"having completed the job. A job that is not found has the state unknown.",
		Responses: reply("The status.", "running"),
	}, h.get)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "find-job", Method: http.MethodGet, Path: "/api/v1/jobs", Tags: tags, Summary: "Get the status of a job by its id",
		Description: "Finds the next timer with the id, or else the newest message within the deduplication window or among the " +
			"5000 segments of its partition before that.",
		Responses: reply("The status, with a reference.", "running"),
	}, h.find)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "cancel-job", Method: http.MethodPost, Path: one + "/cancel", Tags: tags, Summary: "Cancel a job",
		Errors: []int{http.StatusNotFound, http.StatusConflict},
		Description: "Applies to all groups unless consumerGroup is given; a scheduled job is always canceled for all. After the " +
			"state canceled, the job is not delivered again. A finished job keeps its state, except for a dead letter of a task " +
			"with the hook on_cancel. The request is safe to retry.",
		Responses: reply("The status afterward.", "canceling"),
	}, h.cancel)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "retry-job", Method: http.MethodPost, Path: one + "/retry", Tags: tags, Summary: "End the back-off of a job",
		Description: "Applies to all groups unless consumerGroup is given. A job in another state than retrying is left as it is; " +
			"redrive a dead letter instead.",
		Responses: reply("The status afterward.", "retrying"),
	}, h.retry)
}

func (h *jobHandler) get(ctx context.Context, in *getJobInput) (*typedReply[wire.Job], error) {
	reply, err := h.call(ctx, "get a job", &jobInput{in.Reference, in.ConsumerGroup}, h.pool.Read, nil)
	if err != nil || !in.Explain || reply.Body.State == "unknown" {
		return reply, err
	}
	args := db.ExplainJobParams{Reference: reply.Body.Reference, ConsumerGroup: codec.NilIfEmpty(in.ConsumerGroup), TenantID: new(auth.Tenant(ctx))}
	reply.Body.Details, err = readDocument[*wire.JobDetails](ctx, h.base, "describe a job", withErrors(h.keyring, func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.DescribeJob(ctx, db.DescribeJobParams(args))
	}))
	if err != nil || !reply.Body.Waits() && reply.Body.State != "canceling" {
		return reply, err
	}
	rows, err := readValue(ctx, h.base, "explain a job", func(ctx context.Context, q db.Querier) ([]db.JobWaitRow, error) {
		return q.ExplainJob(ctx, args)
	})
	if err != nil {
		return nil, err
	}
	if len(rows) > 0 { // unless it has just started
		reply.Body.Why = new(jobWaitOf(rows[0]))
	}
	return reply, nil
}

func (h *jobHandler) find(ctx context.Context, in *findJobInput) (*typedReply[wire.Job], error) {
	if invalid := checkNames(named{"queue", in.Queue}, named{"partition", in.Partition}); invalid != nil {
		return nil, invalid
	}
	if reason := codec.CheckID(in.TransactionID); reason != "" {
		return nil, wire.BadField("transactionId", reason)
	}
	reference := wire.Reference(in.Queue, cmp.Or(in.Partition, ident.DefaultPartition), in.TransactionID, 0)
	return h.get(ctx, &getJobInput{reference, in.ConsumerGroup, in.Explain})
}

func (h *jobHandler) cancel(ctx context.Context, in *cancelJobInput) (*typedReply[wire.Job], error) {
	defer h.waiting.Poke() // the messages behind it may be ready now
	return h.call(ctx, "cancel a job", &jobInput{in.Reference, in.ConsumerGroup}, h.pool.Write, func(ctx context.Context, q db.Querier, args db.GetJobV2Params) (db.JobRow, error) {
		return q.CancelJob(ctx, db.CancelJobParams{Reference: args.Reference, Force: in.Force, ConsumerGroup: args.ConsumerGroup, TenantID: args.TenantID})
	})
}

func (h *jobHandler) retry(ctx context.Context, in *jobInput) (*typedReply[wire.Job], error) {
	defer h.waiting.Poke()
	return h.call(ctx, "retry a job", in, h.pool.Write, func(ctx context.Context, q db.Querier, args db.GetJobV2Params) (db.JobRow, error) {
		return q.RetryJob(ctx, db.RetryJobParams(args))
	})
}

type jobAction func(context.Context, db.Querier, db.GetJobV2Params) (db.JobRow, error)

// call responds with the status of a job after act, which may be nil. run is the pool's Read or Write.
func (h *jobHandler) call(ctx context.Context, what string, in *jobInput,
	run func(context.Context, func(context.Context, db.Querier) error) error, act jobAction) (*typedReply[wire.Job], error) {
	if invalid := checkName("consumerGroup", in.ConsumerGroup); invalid != nil {
		return nil, invalid
	}
	if _, err := checkReference(in.Reference); err != nil {
		return nil, err
	}
	tenant := auth.Tenant(ctx)
	var row db.JobRowV2
	var details wire.JobDetails
	err := run(ctx, func(ctx context.Context, q db.Querier) (err error) {
		args := db.GetJobV2Params{Reference: in.Reference, ConsumerGroup: codec.NilIfEmpty(in.ConsumerGroup), TenantID: &tenant}
		if row, err = q.GetJobV2(ctx, args); err != nil {
			return err
		}
		args.Reference = row.Reference // one with only an id may name another job after the action
		if act != nil {
			if _, err = act(ctx, q, args); err == nil {
				row, err = q.GetJobV2(ctx, args)
			}
		}
		if err != nil || row.State != "retrying" || row.RunAt == nil {
			return err
		}
		text, err := q.DescribeJob(ctx, db.DescribeJobParams(args))
		if err != nil {
			return err
		}
		return json.Unmarshal(text, &details)
	})
	if err != nil {
		return nil, h.fail(ctx, what, err)
	}
	if err := h.dropUnreadable(ctx, &row); err != nil {
		return nil, h.fail(ctx, what, err)
	}
	job := jobOf(h.keyring.For(tenant), row)
	job.Postponed = details.Postponed
	return &typedReply[wire.Job]{job}, nil
}

// dropUnreadable removes an output or progress that no key of this server decrypts, because a client would take the envelope for it.
// The command line shows envelopes.
func (h *jobHandler) dropUnreadable(ctx context.Context, row *db.JobRowV2) error {
	cipher := h.keyring.For(auth.Tenant(ctx))
	_, readsOutput := cipher.TryDecrypt(string(row.Output))
	_, readsProgress := cipher.TryDecrypt(string(row.Progress))
	if readsOutput && readsProgress || pool.IsDirect(ctx) {
		return nil
	}
	encrypted, err := h.keyring.EncryptedQueues(ctx, auth.Tenant(ctx), []string{row.Queue})
	if encrypted[row.Queue] && !readsOutput {
		row.Output, row.OutputError = nil, new("the output is stored, but this server lacks the encryption key to decrypt it")
	}
	if encrypted[row.Queue] && !readsProgress {
		row.Progress = nil
	}
	return err
}

func jobOf(keys encryption.Cipher, row db.JobRowV2) wire.Job {
	keys.DecryptErrors(row.LastError, row.OutputError)
	return wire.Job{
		Reference: row.Reference, State: row.State, Queue: row.Queue, Partition: row.Partition, TransactionID: row.TransactionID,
		PartitionID: optionalID(row.PartitionID), Offset: row.Offset, ConsumerGroup: row.ConsumerGroup, Attempts: row.Attempts,
		LastError: row.LastError, Worker: row.Worker, RunAt: inUTC(row.RunAt), Limited: row.Limited,
		DeadLetterID: optionalID(row.DeadLetterID), Output: json.RawMessage(keys.Decrypt(string(row.Output))),
		StartedAt: inUTC(row.StartedAt), FinishedAt: inUTC(row.FinishedAt), ReplacedBy: row.ReplacedBy, OutputError: row.OutputError,
		Progress: json.RawMessage(keys.Decrypt(string(row.Progress))), ExpiresAt: inUTC(row.ExpiresAt), Expired: row.Expired, OutputPending: row.OutputPending,
	}
}

func jobWaitOf(row db.JobWaitRow) wire.JobWait {
	return wire.JobWait{Cause: row.Cause, Text: row.Explanation, Until: inUTC(row.WaitsUntil), BlockedBy: row.BlockedBy}
}

func optionalID(id *uuid.UUID) *string {
	if id == nil {
		return nil
	}
	return new(id.String())
}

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
	"regent.local/regent/api/internal/transact"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// journalWorkerHandler serves the calls that a worker makes while it runs a job with steps.
type journalWorkerHandler struct {
	*journalHandler
	committer *transact.Committer
}

type openJournalInput struct{ Body wire.OpenJournalRequest }

type recordResultInput struct{ Body wire.RecordResultRequest }

type spawnInput struct{ Body wire.SpawnRequest }

type awaitInput struct{ Body wire.AwaitRequest }

type reopenInput struct{ Body wire.ReopenRequest }

func (h *journalWorkerHandler) register(api *router) {
	lease := wire.JobLease{PartitionID: examplePartitionID, Offset: 1090, LeaseID: exampleLeaseID}
	operation := func(id, path, summary, description string, request any, response *huma.Response) huma.Operation {
		op := huma.Operation{
			OperationID: id, Method: http.MethodPost, Path: "/api/v1/journal/" + path, Tags: []string{"jobs"}, Errors: []int{http.StatusConflict},
			Summary: summary, Description: description + " Returns 409 without the lease. The request is safe to retry.",
			RequestBody: requiredBody("The leased job, and what its function has called.", request),
		}
		if response != nil {
			op.Responses = map[string]*huma.Response{"200": response}
		}
		return op
	}
	route(api, auth.ReadWrite, operation("open-journal", "open", "Get the entries that a job replays",
		"A worker sends it before the first step, wait or spawn of a run. From then on, the job cannot expire.",
		wire.OpenJournalRequest{JobLease: lease}, jsonReply[wire.OpenJournalResponse](api, "The journal.",
			wire.OpenJournalResponse{JournalID: examplePartitionID, Entries: []wire.JournalEntry{exampleStep}})), h.open)
	route(api, auth.ReadWrite, operation("record-result", "record", "Record the result or an error of a step",
		"The first result or final error of a step counts, and gives the job all of its attempts again. A job can have 10000 entries, with 16 MiB of values in all.",
		wire.RecordResultRequest{JobLease: lease, Name: exampleStep.Name, Value: exampleStep.Value},
		jsonReply[wire.RecordResultResponse](api, "The step has a result.", wire.RecordResultResponse{Earlier: &exampleStep})), h.record)
	route(api, auth.ReadWrite, operation("apply-journal-calls", "batch", "Open journals and record steps for several jobs",
		"The calls are those of /api/v1/journal/open and /api/v1/journal/record, and they commit together. A request with one call "+
			"waits and fails as those routes do. Among several, a call that would wait or fail has the result alone, and the others go on.",
		wire.JournalBatchRequest{Calls: []wire.JournalCall{{Record: &wire.RecordResultRequest{JobLease: lease, Name: exampleStep.Name, Value: exampleStep.Value}}}},
		jsonReply[wire.JournalBatchResponse](api, "The answer to each call.",
			wire.JournalBatchResponse{Results: []wire.JournalAnswer{{Record: &wire.RecordResultResponse{}}}})), h.batch)
	route(api, auth.ReadWrite, operation("spawn-jobs", "spawn", "Enqueue children of a job",
		"If an earlier lease has not finished the spawn, each of its children stands for one equal item of this lease.",
		wire.SpawnRequest{JobLease: lease, Name: "pages", Queue: "pages", Last: true, Jobs: []wire.NewJob{{Payload: json.RawMessage(`{"page":1}`)}}},
		jsonReply[wire.SpawnResponse](api, "Each item has its child.", wire.SpawnResponse{})), h.spawn)
	route(api, auth.ReadWrite, operation("await-entry", "await", "Wait for a time, a signal, a value or children, record a patch, or close the mailbox",
		"It returns at once. While the wait has not ended, acknowledge the job as unstarted, with postponeMs as its delay. "+
			"A patch completes at once. Its value is false if the job already had a step, wait or spawn from call on when it first asked, and otherwise true. "+
			"A mailbox_wait receives the next value of the mailbox. A mailbox_close completes at once, and returns the unread values.",
		wire.AwaitRequest{JobLease: lease, Kind: "signal_wait", Name: "approved", TimeoutMs: new(int64(3600000))},
		jsonReply[wire.AwaitResponse](api, "The wait.", wire.AwaitResponse{PostponeMs: 3600000,
			Entry: wire.JournalEntry{Kind: "signal_wait", Name: "approved", State: "waiting", CreatedAt: exampleStep.CreatedAt}})), h.await)
	route(api, auth.ReadWrite, operation("reopen-entry", "reopen", "Let a redrive forget a failed entry",
		"A worker sends it for each failure that the job's function has received since its last step or spawn began, before it "+
			"fails the job. The mark lasts until the journal is opened again.",
		wire.ReopenRequest{JobLease: lease, Kind: "child_wait", Name: "pages"}, nil), h.reopen)
	route(api, auth.ReadWrite, operation("end-mailbox", "end-mailbox", "Close the mailbox of a job whose function has returned",
		"A worker sends it before it completes a job of a task with a mailbox, unless the function has closed that. "+
			"If values are unread, it must make the job a dead letter instead.",
		lease, jsonReply[wire.EndMailboxResponse](api, "The mailbox is closed.", wire.EndMailboxResponse{})), h.endMailbox)
}

// checkJournalCall checks a lease and the name of an entry, and returns the lease's partition and group.
func checkJournalCall(lease wire.JobLease, name string) (partition uuid.UUID, group *string, err error) {
	if partition, err = checkLeased(lease.PartitionID, lease.ConsumerGroup, lease.LeaseID); err != nil {
		return partition, nil, err
	}
	if invalid := checkName("name", name); invalid != nil {
		return partition, nil, invalid
	}
	return partition, codec.NilIfEmpty(codec.Deref(lease.ConsumerGroup)), nil
}

// openEntry decrypts the values, error or outputs of an entry, which may be nil. A worker must never replay an envelope.
func (h *journalWorkerHandler) openEntry(ctx context.Context, entry *wire.JournalEntry) error {
	if entry == nil {
		return nil
	}
	cipher := h.keyring.For(auth.Tenant(ctx))
	openResult(cipher, &entry.Value, entry.Error, &entry.Encrypted)
	if entry.Encrypted {
		return errUnreadableJournal
	}
	for i := range entry.Returned {
		returned := &entry.Returned[i]
		if openResult(cipher, &returned.Value, nil, &returned.Encrypted); returned.Encrypted {
			return errUnreadableJournal
		}
	}
	for i, output := range entry.Outputs {
		text, isReadable := cipher.TryDecrypt(string(output))
		if !isReadable {
			entry.Outputs = nil // a function that needs them lists the children, which tells an envelope from a text that resembles one
			break
		}
		entry.Outputs[i] = json.RawMessage(text)
	}
	return nil
}

func (h *journalWorkerHandler) open(ctx context.Context, in *openJournalInput) (*typedReply[wire.OpenJournalResponse], error) {
	body := &in.Body
	partition, group, err := checkJournalCall(body.JobLease, codec.Deref(body.Step))
	if err != nil {
		return nil, err
	}
	reply, err := writeDocument[wire.OpenJournalResponse](ctx, h.base, "open a journal", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.OpenJournal(ctx, db.OpenJournalParams{
			PartitionID: partition, MessageOffset: body.Offset, LeaseID: body.LeaseID, ConsumerGroup: group, TenantID: auth.Tenant(ctx), Step: body.Step,
		})
	})
	if err != nil {
		return nil, err
	}
	return reply, h.openEntries(ctx, &reply.Body)
}

// openEntries calls openEntry for each entry of a journal.
func (h *journalWorkerHandler) openEntries(ctx context.Context, journal *wire.OpenJournalResponse) error {
	for _, entries := range [][]wire.JournalEntry{journal.Entries, journal.Retrying} {
		for i := range entries {
			if err := h.openEntry(ctx, &entries[i]); err != nil {
				return err
			}
		}
	}
	return nil
}

// sealError returns the error of a step and its type as they are stored. Either may be nil.
func (h *journalWorkerHandler) sealError(ctx context.Context, step *wire.RecordResultRequest, encrypted bool) (text, errorType *string, err error) {
	errorType = codec.NilIfEmpty(codec.EscapeNUL(codec.Deref(step.ErrorType)))
	if step.Error == nil {
		return nil, errorType, nil
	}
	escaped := codec.EscapeNUL(*step.Error)
	if !encrypted {
		return &escaped, errorType, nil
	}
	return new(h.keyring.For(auth.Tenant(ctx)).EncryptError(escaped, "")), errorType, h.keyring.RequireKey() // replays need the text
}

func (h *journalWorkerHandler) record(ctx context.Context, in *recordResultInput) (*typedReply[wire.RecordResultResponse], error) {
	body := &in.Body
	partition, group, err := checkJournalCall(body.JobLease, body.Name)
	if err != nil {
		return nil, err
	}
	args := db.StoreResultParams{
		PartitionID: partition, MessageOffset: body.Offset, LeaseID: body.LeaseID, ConsumerGroup: group, TenantID: auth.Tenant(ctx), Name: body.Name,
		MayRetry: body.MayRetry, RetryLimit: body.RetryLimit, CallNumber: body.Call,
	}
	var response wire.RecordResultResponse
	encrypted, err := h.keyring.EncryptedPartitions(ctx, args.TenantID, []uuid.UUID{partition})
	if err == nil {
		args.Error, args.ErrorType, err = h.sealError(ctx, body, encrypted[partition])
	}
	if err == nil {
		err = h.storeValue(ctx, "step", args.Name, body.Value, encrypted[partition], func(ctx context.Context, q db.Querier, value []byte) (bool, error) {
			args.Value = value
			document, err := q.StoreResult(ctx, args)
			if err == nil {
				err = json.Unmarshal(document, &response)
			}
			return response.Earlier != nil, err
		})
	}
	if err != nil {
		return nil, h.fail(ctx, "record a step", err)
	}
	return &typedReply[wire.RecordResultResponse]{response}, h.openEntry(ctx, cmp.Or(response.Earlier, response.Failure))
}

func (h *journalWorkerHandler) spawn(ctx context.Context, in *spawnInput) (*typedReply[wire.SpawnResponse], error) {
	partition, _, err := checkJournalCall(in.Body.JobLease, in.Body.Name)
	if err != nil {
		return nil, err
	}
	if invalid := checkName("queue", in.Body.Queue); invalid != nil {
		return nil, invalid
	}
	canceled, err := h.committer.Spawn(ctx, auth.Tenant(ctx), partition, &in.Body, auth.Subject(ctx))
	if err != nil {
		return nil, h.fail(ctx, "spawn jobs", err)
	}
	return &typedReply[wire.SpawnResponse]{wire.SpawnResponse{Canceled: canceled}}, nil
}

func (h *journalWorkerHandler) await(ctx context.Context, in *awaitInput) (*typedReply[wire.AwaitResponse], error) {
	body := &in.Body
	partition, group, err := checkJournalCall(body.JobLease, body.Name)
	if err != nil {
		return nil, err
	}
	reply, err := writeDocument[wire.AwaitResponse](ctx, h.base, "await an entry", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.AwaitEntry(ctx, db.AwaitEntryParams{
			PartitionID: partition, MessageOffset: body.Offset, LeaseID: body.LeaseID, ConsumerGroup: group, TenantID: auth.Tenant(ctx),
			Kind: body.Kind, Name: body.Name, Number: body.Number, TimeoutMs: body.TimeoutMs, Until: body.Until, CallNumber: body.Call,
		})
	})
	if err != nil {
		return nil, err
	}
	return reply, h.openEntry(ctx, &reply.Body.Entry)
}

func (h *journalWorkerHandler) reopen(ctx context.Context, in *reopenInput) (*struct{}, error) {
	body := &in.Body
	partition, group, err := checkJournalCall(body.JobLease, body.Name)
	if err != nil {
		return nil, err
	}
	err = h.pool.Write(ctx, func(ctx context.Context, q db.Querier) error {
		return q.ReopenEntry(ctx, db.ReopenEntryParams{
			PartitionID: partition, MessageOffset: body.Offset, LeaseID: body.LeaseID, ConsumerGroup: group, TenantID: auth.Tenant(ctx),
			Kind: body.Kind, Name: body.Name, Number: body.Number,
		})
	})
	if err != nil {
		return nil, h.fail(ctx, "reopen an entry", err)
	}
	return nil, nil
}

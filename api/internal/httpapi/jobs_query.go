package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// jobQueryHandler lists, finds and counts the jobs of tasks for the client libraries.
type jobQueryHandler struct {
	*base
	keyring *encryption.Keyring
}

type jobQueryInput struct {
	Body    wire.JobQuery
	RawBody []byte // shows unknown and empty members
}

type jobCountInput struct {
	Body    wire.JobSelection
	RawBody []byte
}

// queriedJob is a job in the result of log_query_jobs_v1.
type queriedJob struct {
	wire.StoredJob
	ProgressEnvelope, OutputEnvelope string
}

type queriedJobs struct {
	Jobs []queriedJob
	Next string
}

func (h *jobQueryHandler) register(api *router) {
	tags := []string{"jobs"}
	example := wire.JobSelection{Task: "emails", State: "retrying"}
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "query-jobs", Method: http.MethodPost, Path: "/api/v1/jobs/query", Tags: tags, Errors: []int{http.StatusNotFound},
		Summary: "List the jobs of tasks with their payloads",
		Description: "The newest come first. The state retrying selects no postponed job, and a filter on encrypted payloads is an " +
			"error. A page can be short or empty, so continue until next is absent. With id or uniqueKey, the newest such job is " +
			"the first of one of the pages, and older ones can be missing.",
		RequestBody: requiredBody("The filter and position.", wire.JobQuery{JobSelection: example}), SkipValidateBody: true,
	}, h.query)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "count-matching-jobs", Method: http.MethodPost, Path: "/api/v1/jobs/count", Tags: tags, Errors: []int{http.StatusNotFound},
		Summary:     "Count the jobs of tasks by state",
		Description: "The filter is that of POST /api/v1/jobs/query. A large count takes several requests, each with its own snapshot.",
		RequestBody: requiredBody("The filter and position.", example), SkipValidateBody: true,
	}, h.count)
}

// readSelection returns a filter as the stored functions take it.
func readSelection(s wire.JobSelection, all, strict bool) ([]byte, error) {
	if invalid := checkTexts(named{"after", s.After}, named{"parameters", s.Parameters}); invalid != nil {
		return nil, invalid
	}
	if s.Parameters != "" && !json.Valid([]byte(s.Parameters)) {
		return nil, wire.BadField("parameters", "must be JSON")
	}
	filter, err := readJobFilter(s.JobFilter, all)
	if err != nil || !strict && s.Parameters == "" {
		return filter, err
	}
	var members map[string]json.RawMessage
	if json.Unmarshal(filter, &members) != nil {
		return nil, wire.BadField("match", "is nested too deeply")
	}
	if s.Parameters != "" {
		members["parameters"] = json.RawMessage(s.Parameters)
	}
	if strict {
		members["strict"] = json.RawMessage("true")
	}
	return json.Marshal(members)
}

func (h *jobQueryHandler) query(ctx context.Context, in *jobQueryInput) (*typedReply[wire.StoredJobPage], error) {
	query, tenant := in.Body, auth.Tenant(ctx)
	if invalid := cmp.Or(checkMembers[wire.JobQuery](in.RawBody), checkTexts(named{"id", query.ID}, named{"uniqueKey", query.UniqueKey})); invalid != nil {
		return nil, invalid
	}
	if query.ID != "" && query.UniqueKey != "" {
		return nil, wire.BadField("uniqueKey", "cannot be combined with id")
	}
	filter, err := readSelection(query.JobSelection, false, false)
	if err != nil {
		return nil, err
	}
	keys, err := h.storedKeys(ctx, query)
	if err != nil {
		return nil, h.fail(ctx, "find a job", err)
	}
	found, err := readDocument[queriedJobs](ctx, h.base, "query jobs", func(ctx context.Context, q db.Querier) ([]byte, error) {
		after := codec.NilIfEmpty(query.After)
		if query.ID != "" || query.UniqueKey != "" {
			return q.FindJobs(ctx, db.FindJobsParams{Filter: filter, ID: codec.NilIfEmpty(query.ID), Keys: keys, After: after, TenantID: &tenant})
		}
		return q.QueryJobs(ctx, db.QueryJobsParams{Filter: filter, MaxRows: *cmp.Or(query.Limit, new(int32(100))), After: after, TenantID: &tenant})
	})
	if err != nil {
		return nil, blameMatch(err)
	}
	page := wire.StoredJobPage{Jobs: make([]wire.StoredJob, len(found.Jobs)), Next: found.Next}
	for i, job := range found.Jobs {
		page.Jobs[i] = job.withResults(h.keyring.For(tenant))
		decryptJob(h.keyring.For(tenant), &page.Jobs[i])
	}
	return &typedReply[wire.StoredJobPage]{page}, nil
}

// storedKeys returns the forms in which the unique key of a query can be stored.
func (h *jobQueryHandler) storedKeys(ctx context.Context, query wire.JobQuery) ([]string, error) {
	if query.UniqueKey == "" || query.Queue == "" {
		return nil, nil
	}
	encrypted, err := h.keyring.EncryptedQueues(ctx, auth.Tenant(ctx), []string{query.Queue})
	if err != nil || !encrypted[query.Queue] {
		return []string{query.UniqueKey}, err
	}
	if err := h.keyring.RequireKey(); err != nil {
		return nil, err
	}
	hasher, err := h.keyring.KeyHasher(ctx, ident.QueueKey{Tenant: auth.Tenant(ctx), Queue: query.Queue})
	if err != nil {
		return nil, err
	}
	return hasher.ForSearch(query.UniqueKey), nil
}

// withResults returns the job with the encrypted progress and output that the cipher can read.
func (j queriedJob) withResults(cipher encryption.Cipher) wire.StoredJob {
	if text := cipher.Decrypt(j.ProgressEnvelope); text != j.ProgressEnvelope {
		j.ProgressText = text
	}
	if text := cipher.Decrypt(j.OutputEnvelope); text != j.OutputEnvelope {
		j.OutputText, j.OutputError = text, ""
	}
	return j.StoredJob
}

func decryptJob(cipher encryption.Cipher, job *wire.StoredJob) {
	cipher.DecryptErrors(&job.LastError, &job.OutputError)
	if text, ok := job.Headers[encryption.FailureHeader]; ok {
		cipher.DecryptErrors(&text)
		job.Headers[encryption.FailureHeader] = text
	}
	if job.PayloadError == "" || job.PayloadText == "" {
		return
	}
	text, isRead := cipher.TryDecrypt(job.PayloadText)
	if !isRead {
		job.PayloadText = ""
		return
	}
	job.PayloadText, job.PayloadError = text, ""
	// A hook's job has the payload of the one that has failed or was canceled.
	if !strings.HasSuffix(job.Queue, ".on_failure") && !strings.HasSuffix(job.Queue, ".on_cancel") {
		job.Task = cmp.Or(djangoTask(text), job.Task)
	}
}

func (h *jobQueryHandler) count(ctx context.Context, in *jobCountInput) (*typedReply[wire.JobCountStep], error) {
	if invalid := checkMembers[wire.JobSelection](in.RawBody); invalid != nil {
		return nil, invalid
	}
	filter, err := readSelection(in.Body, false, false)
	if err != nil {
		return nil, err
	}
	args := db.CountMatchingJobsParams{Filter: filter, After: codec.NilIfEmpty(in.Body.After), TenantID: new(auth.Tenant(ctx))}
	step, err := readDocument[wire.JobCountStep](ctx, h.base, "count jobs", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.CountMatchingJobs(ctx, args)
	})
	return &typedReply[wire.JobCountStep]{step}, blameMatch(err)
}

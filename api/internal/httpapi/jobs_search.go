package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/notify"
	"regent.local/regent/api/internal/waiting"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// previewLength is the number of characters that search_jobs_v1 shows of a payload.
const previewLength = 200

// jobSearchHandler finds the jobs that match a filter, and retries, cancels, redrives or reruns them.
type jobSearchHandler struct {
	*base
	keyring  *encryption.Keyring
	waiting  *waiting.Tracker
	notifier *notify.Notifier
}

type searchJobsInput struct {
	wire.JobFilter
	Paging
	Sort string `query:"sort" doc:"queue, which is the default, or newest."`
}

type locateJobsInput struct {
	TransactionID string `query:"transactionId" required:"true" doc:"The id of the job, or that of the result of a Django task." example:"welcome-7"`
	Queue         string `query:"queue" doc:"Only this queue."`
	After         string `query:"after" doc:"The value of next from a partial result."`
}

type jobStepInput struct {
	Body    wire.JobStepRequest
	RawBody []byte // shows unknown and empty members
}

// foundJobs is the result of search_jobs_v1.
type foundJobs struct {
	Jobs []struct {
		wire.FoundJob
		Envelope string
	}
	Next  string
	Notes []string
}

func (h *jobSearchHandler) register(api *router) {
	tags := []string{"jobs"}
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "search-jobs", Method: http.MethodGet, Path: "/api/v1/jobs/search", Tags: tags, Errors: []int{http.StatusNotFound},
		Summary: "List the jobs of all queues",
		Description: "With sort=newest, the jobs are in descending order of createdAt. " +
			"Otherwise scheduled jobs come first, then unfinished and then finished ones, each in order of queue and partition. Within " +
			"a partition the oldest come first, or if they are finished the newest. A request examines at most 5000 partitions or " +
			"50000 jobs, so a page can be short or empty. Continue until next is absent.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.JobSearchPage](api, "A page of jobs.", wire.JobSearchPage{Jobs: []wire.FoundJob{{
			Reference: wire.Reference("emails", "Default-0", "welcome-7", wire.AtOffset(1090)),
			State:     "pending", Queue: "emails", Partition: "Default-0", TransactionID: "welcome-7", PartitionID: new(examplePartitionID),
			Offset: new(int64(1090)), Task: "emails", PayloadPreview: new(`{"user":7}`)}}})},
	}, h.search)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "locate-jobs", Method: http.MethodGet, Path: "/api/v1/jobs/locate", Tags: tags, Summary: "Find jobs by their id alone",
		Description: "Examines up to 10000 partitions of each queue, for at most five seconds. With after, it continues " +
			"through all partitions. A program that knows the queue and the partition should use GET /api/v1/jobs instead.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.LocatedJobs](api, "Their references.",
			wire.LocatedJobs{References: []string{wire.Reference("emails", "Default-0", "welcome-7", wire.AtOffset(1090))}})},
	}, h.locate)
	const repeatable = " It is safe to repeat a step."
	const repeatableLater = " It is safe to repeat a step that has actionId, after, or the before of a dry run."
	for _, action := range []struct{ name, summary, description string }{
		{"retry", "End the back-offs of matching jobs", "Applies to retrying jobs, which include the postponed ones unless excludePostponed is set." + repeatable},
		{"cancel", "Cancel matching jobs", "Applies to scheduled, pending, running and retrying jobs. With consumerGroup it applies to " +
			"scheduled ones only if state names them, because they are canceled for all groups. If state names dead_letter, it also cancels " +
			"the dead letters of tasks with on_cancel, and keeps the others. Without queue or task, it leaves out the jobs of hooks and " +
			"their descendants." + repeatable},
		{"redrive", "Redrive matching jobs", "Applies to dead letters. Only the group that failed receives the new message. It keeps a job " +
			"with steps that would fail again, unless fromStep rewinds it." + repeatableLater},
		{"rerun", "Enqueue matching jobs again", "Applies to the completed jobs of tasks. Each gets a new job without an id, under " +
			"the rules of its task. Without queue or task, it leaves out the jobs of hooks and all children. For a week, a rerun with " +
			"the same filter and before continues the earlier one." + repeatableLater},
	} {
		route(api, auth.ReadWrite, huma.Operation{
			OperationID: action.name + "-jobs", Method: http.MethodPost, Path: "/api/v1/jobs/" + action.name, Tags: tags,
			Errors: []int{http.StatusNotFound, http.StatusConflict}, Summary: action.summary,
			Description: action.description + " Repeat the request with after set to next until next is absent. Jobs that are " +
				"enqueued after the first step are left alone.",
			RequestBody:      requiredBody("The filter and position.", wire.JobStepRequest{Task: "emails", Error: "timeout"}),
			SkipValidateBody: true,
		}, func(ctx context.Context, in *jobStepInput) (*typedReply[wire.JobStep], error) {
			return h.step(ctx, action.name, in)
		})
	}
}

// readJobFilter validates what the stored functions cannot, and returns the filter as they take it.
func readJobFilter(f wire.JobFilter, all bool) ([]byte, error) {
	since, until, invalid := readRange(timeParam(f.From), timeParam(f.To))
	invalid = cmp.Or(invalid,
		checkNames(named{"queue", f.Queue}, named{"task", f.Task}, named{"consumerGroup", f.ConsumerGroup}, named{"partition", f.Partition}),
		checkTexts(named{"state", f.State}, named{"kind", f.Kind}, named{"error", f.Error}, named{"signature", f.Signature}, named{"text", f.Text}))
	if invalid != nil {
		return nil, invalid
	}
	if f.Match != "" && (!json.Valid([]byte(f.Match)) || !utf8.ValidString(f.Match)) {
		return nil, wire.BadField("match", `must be JSON, such as {"user": 7}`)
	}
	f.From, f.To = exactTime(since), exactTime(until)
	return f.Document(all)
}

// blameMatch names the field if PostgreSQL could not read a filter as jsonb, which only its match can cause.
func blameMatch(err error) error {
	if refused, ok := errors.AsType[*wire.Error](err); ok && strings.HasPrefix(refused.Code, "22") {
		return wire.BadField("match", "must be JSON that the type jsonb accepts")
	}
	return err
}

func (h *jobSearchHandler) search(ctx context.Context, in *searchJobsInput) (*typedReply[wire.JobSearchPage], error) {
	filter, err := readJobFilter(in.JobFilter, false)
	if err != nil {
		return nil, err
	}
	if in.Sort != "" && in.Sort != "queue" && in.Sort != "newest" {
		return nil, wire.BadField("sort", "must be queue or newest")
	}
	tenant := auth.Tenant(ctx)
	found, err := readDocument[foundJobs](ctx, h.base, "search jobs", func(ctx context.Context, q db.Querier) ([]byte, error) {
		args := db.SearchJobsParams{Filter: filter, MaxRows: in.Limit, After: codec.NilIfEmpty(in.After), TenantID: &tenant}
		if in.Sort == "newest" {
			return q.ListNewestJobs(ctx, db.ListNewestJobsParams(args))
		}
		return q.SearchJobs(ctx, args)
	})
	if err != nil {
		return nil, blameMatch(err)
	}
	page := wire.JobSearchPage{Jobs: make([]wire.FoundJob, len(found.Jobs)), Next: found.Next, Notes: found.Notes}
	for i, job := range found.Jobs {
		page.Jobs[i] = job.FoundJob
		h.keyring.For(tenant).DecryptErrors(page.Jobs[i].LastError)
		if payload := h.keyring.For(tenant).Decrypt(job.Envelope); payload != job.Envelope {
			summarize(&page.Jobs[i], payload)
		}
	}
	return &typedReply[wire.JobSearchPage]{page}, nil
}

func (h *jobSearchHandler) locate(ctx context.Context, in *locateJobsInput) (*typedReply[wire.LocatedJobs], error) {
	if invalid := cmp.Or(checkName("queue", in.Queue), checkTexts(named{"transactionId", in.TransactionID}, named{"after", in.After})); invalid != nil {
		return nil, invalid
	}
	args := db.LocateJobsParams{TransactionID: cmp.Or(wire.DjangoTransactionID(in.Queue, in.TransactionID), in.TransactionID),
		Queue: codec.NilIfEmpty(in.Queue), TenantID: new(auth.Tenant(ctx))}
	found, err := readDocument[wire.LocatedJobs](ctx, h.base, "locate jobs", func(ctx context.Context, q db.Querier) ([]byte, error) {
		if in.After != "" {
			return q.LocateJobsV2(ctx, db.LocateJobsV2Params{TransactionID: args.TransactionID, After: in.After, Queue: args.Queue, TenantID: args.TenantID})
		}
		return q.LocateJobs(ctx, args)
	})
	return &typedReply[wire.LocatedJobs]{found}, err
}

// summarize does for a decrypted payload what _payload_summary does for the others.
func summarize(job *wire.FoundJob, payload string) {
	preview := fmt.Sprintf("%.*s", previewLength, payload)
	job.PayloadPreview, job.PayloadTruncated = &preview, len(preview) < len(payload)
	job.Task = cmp.Or(djangoTask(payload), job.Task)
}

// djangoTask does for a decrypted payload what _django_task does for the others.
func djangoTask(payload string) string {
	var call struct {
		Task   string
		Args   []json.RawMessage
		Kwargs map[string]json.RawMessage
	}
	if json.Unmarshal([]byte(payload), &call) == nil && (call.Args != nil || call.Kwargs != nil) {
		return fmt.Sprintf("%.255s", call.Task)
	}
	return ""
}

func (h *jobSearchHandler) step(ctx context.Context, action string, in *jobStepInput) (*typedReply[wire.JobStep], error) {
	request := in.Body
	before, invalid := timeParam(request.Before).parse("before")
	invalid = cmp.Or(checkMembers[wire.JobStepRequest](in.RawBody), invalid,
		checkTexts(named{"fromStep", request.FromStep}, named{"actionId", request.ActionID}, named{"reference", request.Reference}))
	if invalid != nil {
		return nil, invalid
	}
	filter, err := readSelection(wire.JobSelection{JobFilter: request.JobFilter, Parameters: request.Parameters, After: request.After},
		request.All, request.Strict)
	if err == nil {
		filter, err = request.WithOptions(filter)
	}
	if err != nil {
		return nil, err
	}
	args := db.CancelJobsStepParams{Filter: filter, After: codec.NilIfEmpty(request.After), DryRun: request.DryRun, Before: before,
		MaxRows: *cmp.Or(request.Limit, new(int32(1000))), TenantID: new(auth.Tenant(ctx))}
	reply, err := writeDocument[wire.JobStep](ctx, h.base, action+" jobs", func(ctx context.Context, q db.Querier) ([]byte, error) {
		switch action {
		case "retry":
			return q.RetryJobsStep(ctx, db.RetryJobsStepParams(args))
		case "redrive":
			return q.RedriveJobsStep(ctx, db.RedriveJobsStepParams(args))
		case "rerun":
			return q.RerunJobsStep(ctx, db.RerunJobsStepParams(args))
		}
		return q.CancelJobsStep(ctx, args)
	})
	if err != nil || reply.Body.Changed == 0 {
		return reply, blameMatch(err)
	}
	h.waiting.Poke()
	if action == "redrive" || action == "rerun" {
		h.notifier.Pushed(auth.Tenant(ctx), reply.Body.Queues[0].Queue) // a step changes one queue
	}
	return reply, nil
}

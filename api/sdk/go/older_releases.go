package regent

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// This file finds out what a server or schema can do, and has what the client does instead with those of earlier releases.
// Servers of several releases can share an address, so a request is simply tried if an older server would refuse it. A
// schema is always asked first, because an error would abort the application's transaction.
//
// In all three clients, these requests need no fallback, because a worker treats every rejection alike:
//
//   - Without controls it assumes no limits, and without the list of cancellations it asks again after a minute.
//   - Without refusals, an undecodable job fails at once.
//   - Without acks that carry outputs, it stores them first. Without reservations, it warns of the lost output.
//
// An older schema also lacks reference_v1, so the clients build references themselves.

// CodeUnsupported is the Code of an *Error for a feature, such as headers or priorities, that the server is too old for.
const CodeUnsupported = "unsupported"

// releaseWithJobSafeguards is the first whose servers withhold the jobs that they cannot decrypt, and take a definition with a push.
const releaseWithJobSafeguards = 8

// releaseOf returns the release of the server that has responded, or 0 for one before release 8, and for a proxy.
func releaseOf(r *http.Response) int {
	release, _ := strconv.Atoi(r.Header.Get("Regent-Release"))
	return release
}

// isEnvelope reports whether a payload is still encrypted, as an older server without the key delivers it.
func isEnvelope(payload json.RawMessage) bool {
	var members map[string]string
	if !bytes.Contains(payload, []byte(`"authTag"`)) || json.Unmarshal(payload, &members) != nil {
		return false
	}
	const sixteenBytes = 24 // in base64
	return len(members) == 4 && members["encrypted"] != "" && members["kid"] != "" && len(members["iv"]) == sixteenBytes && len(members["authTag"]) == sixteenBytes
}

// requireHeaders returns an error unless the server stores headers. It asks until the answer is yes.
func (c *Client) requireHeaders(ctx context.Context) error {
	if c.checks != nil && c.checks.headers.Load() {
		return nil
	}
	return c.requireSupport(ctx, "headers")
}

// requireSupport returns an error if the server is older than headers and onlyGroup, which were added together.
//
// It sends a push that every server rejects, and that only a newer one rejects for its headers. Unlike a read, this
// works with a key that may only push, and while the database is unavailable.
func (c *Client) requireSupport(ctx context.Context, feature string) error {
	_, err := call[any](ctx, c, transient, func(ctx context.Context) (*http.Response, error) {
		return c.PushWithBody(ctx, "application/json", strings.NewReader(`{"items":[{"headers":0}]}`))
	})
	response, ok := errors.AsType[*Error](err)
	switch {
	case err != nil && !hasStatus(err, http.StatusBadRequest):
		return err
	case !ok || !strings.Contains(response.Text, "headers"):
		return unsupported("the server does not support " + feature + ", so nothing was sent; upgrade it")
	case c.checks != nil:
		c.checks.headers.Store(true)
	}
	return nil
}

// ignoredHeaders returns an error if a write has reached an older server than the one that requireHeaders asked.
func ignoredHeaders(r *http.Response) error {
	ignored := func(warning string) bool { return strings.Contains(warning, `unknown member "headers"`) }
	if slices.ContainsFunc(r.Header["Regent-Warning"], ignored) {
		return unsupported("the server does not support headers and has applied the request without them; upgrade all servers")
	}
	return nil
}

// explainRefusedTime replaces the error with which an older server refuses a timer's deliverAt.
func explainRefusedTime(err error) error {
	if hasStatus(err, http.StatusBadRequest) && strings.Contains(err.Error(), ".deliverAt cannot be set") {
		return unsupported("the server does not support timers at a given time, so nothing was stored; upgrade it")
	}
	return err
}

func unsupported(text string) *Error {
	return &Error{Status: http.StatusNotImplemented, Code: CodeUnsupported, Text: text}
}

// recentFeature names what headers ask for that a server or schema from before priorities would store without acting
// on it. It returns "" if there is nothing.
func recentFeature(headers *Headers) string {
	switch all := orZero(headers); {
	case all[messageKeyHeader] != "":
		return "the message keys of timers"
	case all[priorityHeader] != "":
		return "priorities"
	}
	return ""
}

// requirePriorities returns an error if headers have a recentFeature that the server would ignore. It asks as
// requireSupport does, until the answer is yes.
func (c *Client) requirePriorities(ctx context.Context, headers *Headers) error {
	feature := recentFeature(headers)
	if feature == "" || c.checks != nil && c.checks.priorities.Load() {
		return nil
	}
	_, err := call[any](ctx, c, transient, func(ctx context.Context) (*http.Response, error) {
		return c.PushWithBody(ctx, "application/json", strings.NewReader(`{"items":[{"queue":"q","payload":0,"headers":{"regent-priority":""}},{}]}`))
	})
	switch {
	case !hasStatus(err, http.StatusBadRequest):
		return err
	case !strings.Contains(err.Error(), "priority"):
		return unsupported("the server does not support " + feature + ", so nothing was sent; upgrade it")
	case c.checks != nil:
		c.checks.priorities.Store(true)
	}
	return nil
}

// lacksRoute reports whether the server is too old for a request.
func lacksRoute(err error) bool {
	response, ok := errors.AsType[*Error](err)
	return ok && (response.Status == http.StatusMethodNotAllowed || response.Status == http.StatusNotFound && cmp.Or(response.Code, "no_such_route") == "no_such_route")
}

// explainMissingRoute replaces the error of a server that lacks the route for a feature.
func explainMissingRoute(err error, feature string) error {
	if response, ok := errors.AsType[*Error](err); ok && response.Code == "no_such_route" {
		return unsupported("the server does not support " + feature + "; upgrade it")
	}
	return err
}

// explainMissingQueries recognizes an older server, which takes the path of a query for that of a job, and refuses the
// member strict of a change.
func explainMissingQueries(err error) error {
	if response, ok := errors.AsType[*Error](err); ok && (response.Status == http.StatusMethodNotAllowed || strings.HasPrefix(response.Text, "unknown field")) {
		return unsupported("the server does not support queries of jobs; upgrade it")
	}
	return explainMissingRoute(err, "queries of jobs")
}

func explainMissingOutputs(err error) error {
	if hasStatus(err, http.StatusNotFound) {
		return unsupported("the server does not support outputs; upgrade it")
	}
	return err
}

var errNoJournals = unsupported("the server does not support steps, waits, children and signals; upgrade it")

func explainMissingJournals(err error) error {
	if lacksRoute(err) {
		return errNoJournals
	}
	return err
}

var errNoReference = errors.New("the reference is empty; an older server returns none")

type definitionRoute func(context.Context, string, rest.QueueDefinition, ...rest.RequestEditorFn) (*http.Response, error)

// sendDefinition leaves out the rules for jobs if the server's schema cannot store them.
func sendDefinition[R any](ctx context.Context, c *Client, retryable func(error) bool, route definitionRoute, queue string, d rest.QueueDefinition,
	editors ...rest.RequestEditorFn) (R, error) {
	response, err := call[R](ctx, c, retryable, func(ctx context.Context) (*http.Response, error) { return route(ctx, queue, d, editors...) })
	if refusal, ok := errors.AsType[*Error](err); ok && refusal.Code == "no_such_route" {
		// A worker would retry a status from 500 on.
		err = &Error{Status: http.StatusNotFound, Code: CodeUnsupported, Text: "the server does not support tasks; upgrade it"}
	} else if ok && d.Jobs != nil && strings.Contains(refusal.Text, `"jobs" is unknown`) {
		d.Jobs = nil
		return sendDefinition[R](ctx, c, retryable, route, queue, d, editors...)
	}
	return response, err
}

// enqueueOnOlderServer handles the error of a request for jobs, of which j is the first.
func (c *Client) enqueueOnOlderServer(ctx context.Context, j newJob, err error) ([]jobHandle, error) {
	switch {
	case j.debounceKey != "" && (lacksRoute(err) || hasStatus(err, http.StatusBadRequest) && unknownDebounceKey.MatchString(err.Error())):
		return nil, unsupported("Debounce needs a newer Regent server; upgrade it")
	case !lacksRoute(err):
		return nil, err
	case !j.isPlain():
		return nil, unsupported("unique jobs, expiry and EnqueueMany need a newer Regent server; upgrade it")
	}
	op, err := j.timer().operation(j.queue)
	if err != nil {
		return nil, err
	}
	// A repeated request replaces the timer, or sets one whose message is a duplicate.
	timer, err := postOne[rest.TimerResult](ctx, c, transient, c.ApplyTimersWithBody, op)
	return []jobHandle{{client: c, reference: timer.Reference}}, err
}

var unknownDebounceKey = regexp.MustCompile(`debounceKey.*(unexpected|unknown)|(unexpected|unknown).*debounceKey`)

// slashEscaper keeps different partitions and ids from giving the same timer key. All clients must agree on it.
var slashEscaper = strings.NewReplacer("%", "%25", "/", "%2F")

func (j newJob) timer() Timer {
	id := cmp.Or(j.ID, newID())
	// By default a timer's message is stored even if its ID is known.
	headers := Headers{"regent-deduplicate": "true"}
	maps.Copy(headers, orZero(j.headers))
	timer := Timer{Key: id, Value: j.payload, Delay: j.Delay, At: j.At, Partition: j.partition, ID: id, Headers: &headers, Priority: j.Priority}
	if j.partition != "" {
		timer.Key = slashEscaper.Replace(j.partition) + "/" + id // as with pushes, an ID counts only within its partition
	}
	return timer
}

// The releases that have added functions for producers.
const releaseWithTasks, releaseWithUniqueJobs, releaseWithJobRules = 5, 6, 7

// schemaRelease returns the latest of those releases whose functions the schema has, or 0.
func (q querier) schemaRelease(ctx context.Context) (release int, err error) {
	err = q(ctx, `SELECT CASE WHEN to_regproc('queen.enqueue_v2') IS NOT NULL THEN 7
		WHEN to_regproc('queen.enqueue_many_v1') IS NOT NULL THEN 6 WHEN to_regproc('queen.reference_v1') IS NOT NULL THEN 5 ELSE 0 END`).Scan(&release)
	return release, err
}

// requireFeature is requirePriorities for the schema.
func (q querier) requireFeature(ctx context.Context, feature string) error {
	if feature == "" {
		return nil
	}
	if release, err := q.schemaRelease(ctx); err != nil || release >= releaseWithTasks {
		return err
	}
	return unsupported("the schema does not support " + feature + ", so nothing was stored; run regent migrate up")
}

// These statements are for messages without headers, because an older schema lacks the functions that take them.
const (
	pushStatement = `
SELECT coalesce(json_agg(pushed ORDER BY pushed.item), '[]')::text
FROM json_to_record($2::text::json) AS i (payloads text[], partitions text[], ids text[], keys text[]),
     queen.push_many_v1($1, i.payloads::json[], i.partitions, i.ids, i.keys) AS pushed`
	scheduleStatement = scheduleFrom + `schedule_v1(` + scheduleArguments + `) AS scheduled`
)

// schemaCheck remembers that a schema is current. It belongs to a client, or to a task for transactions without one.
type schemaCheck struct {
	current atomic.Bool
	varies  atomic.Bool // a call has reached an older schema since, so each must ask
}

var errOldSchema = unsupported(`the schema of the database is missing or too old for this job; install or upgrade it with "regent migrate up"`)

func (t *DatabaseTransaction) enqueueInAnySchema(ctx context.Context, jobs []newJob) (results []rest.EnqueuedJob, err error) {
	check, release := jobs[0].schema, releaseWithJobRules
	if t.client != nil && t.client.checks != nil {
		check = &t.client.checks.schema
	}
	if !check.current.Load() || check.varies.Load() {
		if release, err = t.query.schemaRelease(ctx); err != nil {
			return nil, err
		}
		check.current.Store(release == releaseWithJobRules)
	}
	switch {
	case release == releaseWithJobRules:
		results, err = t.query.enqueue(ctx, jobs)
	case release >= releaseWithTasks && jobs[0].isPlain() && (release == releaseWithTasks || !jobs[0].isDelayed()):
		results, err = t.query.ensuringQueue(*jobs[0].definition).pushOrSchedule(ctx, jobs[0])
	case release == releaseWithUniqueJobs && jobs[0].debounceKey == "":
		results, err = t.query.ensuringQueue(*jobs[0].definition).enqueueInChunks(ctx, jobs)
	default:
		return nil, errOldSchema
	}
	if lacksFunction(err) {
		check.varies.Store(true)
		return nil, fmt.Errorf("%w: %w", errOldSchema, err)
	}
	return results, err
}

// lacksFunction reports whether a statement has failed for a missing schema or function.
func lacksFunction(err error) bool { return sqlState(err) == "3F000" || sqlState(err) == "42883" }

// ensuringQueue returns a querier whose statements first create their queue unless it exists. As an argument, that call is
// evaluated first.
func (q querier) ensuringQueue(d rest.QueueDefinition) querier {
	d.Jobs = nil
	definition, _ := json.Marshal(d) // numbers can always be encoded
	return func(ctx context.Context, statement string, args ...any) Row {
		if len(args) == 0 { // a check of the schema, which names no queue
			return q(ctx, statement)
		}
		ensured := "(CASE WHEN queen.ensure_job_queue_v1($1, $" + strconv.Itoa(len(args)+1) + "::text::jsonb) IS NOT NULL THEN $1 END,"
		return q(ctx, strings.Replace(statement, "($1,", ensured, 1), append(args, string(definition))...)
	}
}

func (q querier) enqueueInChunks(ctx context.Context, jobs []newJob) (results []rest.EnqueuedJob, _ error) {
	const maxJobs = 10_000
	for chunk := range slices.Chunk(jobs, maxJobs) {
		stored, err := q.enqueueMany(ctx, enqueueManyFrom+`enqueue_many_v1($1, i.payloads::json[], i.options) AS j`, chunk)
		if err != nil {
			return nil, reposition(err, func(i int) string { return fmt.Sprintf("jobs[%d]", len(results)+i) })
		}
		results = append(results, stored...)
	}
	return results, nil
}

func (q querier) pushOrSchedule(ctx context.Context, j newJob) ([]rest.EnqueuedJob, error) {
	tx := &DatabaseTransaction{query: q} // without the client, whose middleware has run
	if j.isDelayed() {
		timer, err := tx.Schedule(ctx, j.queue, j.timer())
		return []rest.EnqueuedJob{{Reference: timer.Reference}}, err
	}
	results, err := tx.Push(ctx, j.queue, j.item())
	if err != nil {
		return nil, err
	}
	return []rest.EnqueuedJob{{Reference: results[0].Reference, Duplicate: results[0].Status == "duplicate"}}, nil
}

// serverFeatures is what a worker has learned from the responses to its requests.
type serverFeatures struct {
	// awaitsOutputs means that an output can follow another ack that completes its job. An older schema would lose it, so
	// the next job of an ordered lease, whose handler may send such an ack, must wait until it is stored.
	awaitsOutputs atomic.Bool
	lacksProgress atomic.Bool
	lacksKey      atomic.Bool
}

func (w *worker) warnOfMissingProgress() {
	if !w.server.lacksProgress.Swap(true) {
		w.Logger.Warn("regent: the server does not support progress; upgrade it")
	}
}

// warningsWithoutReports returns a worker's warnings if err shows that its server keeps no list of workers.
func warningsWithoutReports(err error, tasks []rest.ReportedTask) (warnings []string, ok bool) {
	if slices.ContainsFunc(tasks, isHook) {
		warnings = []string{"its server is too old to run OnFailure"}
	}
	return warnings, hasStatus(err, http.StatusNotFound)
}

// leaseTerms is what the response to a pop shows about the server of a lease.
type leaseTerms struct {
	// governed means that the server returns tokens and isolates crashes. With an older one, a lease that has started
	// runs to its end, because releasing it early would waste its tokens.
	governed bool
	// separate means that the server marked the response with separateLeases, and so accepts acks by offset. An older
	// server at the same address ignores the offset, and finds the same message by its id.
	separate bool
	// ahead means that the server has applied leaseAhead, so the lease may wait for a slot.
	ahead bool
	// counts means that an older server may dead-letter the message if the lease expires: it was not taken ahead, or it
	// has been extended, which that server takes for its start. The worker's mutex guards it.
	counts bool
	// mayBeEncrypted means that the server delivers the jobs that it cannot decrypt.
	mayBeEncrypted bool
	// granted is the earliest time at which the server can have sent the lease.
	granted time.Time
}

// termsOf reads the response to a pop that was sent at the given time. It also returns when the lease began at the earliest.
func termsOf(popped *rest.PopResponse, ahead bool, sent time.Time) (t leaseTerms, began time.Time) {
	t.separate, t.governed = orZero(popped.SeparateLeases), popped.WaitedMs != nil
	t.ahead = ahead && t.separate
	t.counts, t.granted = !t.governed && !t.ahead, time.Now()
	if t.governed { // the response may have been under way for long, for example while the process was stopped
		t.granted = sent.Add(time.Duration(*popped.WaitedMs) * time.Millisecond)
	}
	// An older server does not tell when in a long poll the lease began, so it may have begun at once.
	return t, sent.Add(time.Duration(orZero(popped.LeasedAfterMs)) * time.Millisecond)
}

func (t *leaseTerms) noteExtension() { t.counts = !t.governed }

// isBlamedOnlyIfExtended reports whether the server counts a crash against the lease only after an extension.
func (t *leaseTerms) isBlamedOnlyIfExtended() bool { return !t.governed && t.ahead }

func lacksSharedExtensions(err error) bool {
	return hasStatus(err, http.StatusNotFound) || hasStatus(err, http.StatusMethodNotAllowed)
}

// extendEach is extend for an older server, which has only a route for one lease.
func (r *renewer) extendEach(ctx context.Context, body rest.ExtendLeasesRequest) ([]rest.LeaseExtension, error) {
	results, errs := make([]rest.LeaseExtension, len(body.LeaseIds)), make([]error, len(body.LeaseIds))
	var requests sync.WaitGroup
	for i, id := range body.LeaseIds {
		requests.Go(func() {
			results[i], errs[i] = receive[rest.LeaseExtension](r.client.ExtendLease(ctx, id, rest.ExtendRequest{Seconds: &body.Seconds}))
		})
	}
	requests.Wait()
	return results, cmp.Or(errs...)
}

// apply gives an ack the delay. An older server knows only the milliseconds, which end at 24 days.
func (e *delayError) apply(ack *rest.AckItem) {
	ack.RetryAfterMs = new(int32(min(max(e.delay.Milliseconds(), 0), math.MaxInt32)))
	if e.delay.Milliseconds() > math.MaxInt32 {
		ack.RetryAfterSeconds = new(int32(min(wholeSeconds(e.delay), math.MaxInt32)))
	}
}

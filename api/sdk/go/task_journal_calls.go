package regent

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"
)

// The jobs that a worker runs for one task share the requests that open journals and record steps. The TypeScript and Python
// clients follow the same rules:
//
//   - A call waits until there are as many calls as running jobs, or for journalLinger. A job that runs alone does not wait.
//   - Only a first attempt is shared. Retries are the job's own, with its context and its limits.
//   - A call is repeated alone if the server says so, or refuses the whole request. Only then can it wait for a lock or get an
//     error of its own, so neither affects another job.
const (
	journalLinger = 2 * time.Millisecond
	// maxJournalCalls is the server's limit for a request.
	maxJournalCalls = 64
)

// A journalAction is the member of a call that has its request, and that of its result that has the response.
type journalAction string

const (
	actionOpen   journalAction = "open"
	actionRecord journalAction = "record"
)

// A journalResult has the response to one call under the call's action, or else the member alone.
type journalResult map[journalAction]json.RawMessage

// journalCalls belongs to one worker.
type journalCalls struct {
	worker    *worker
	collector collector[[]byte, journalResult]
	running   atomic.Int32 // the jobs whose handlers have not returned
}

func newJournalCalls(w *worker) *journalCalls {
	j := &journalCalls{worker: w}
	j.collector = collector[[]byte, journalResult]{
		size: maxJournalCalls, bytes: sharedBytes, linger: journalLinger, send: j.sendTogether,
		sizeOf: func(call []byte) int { return len(call) }, expected: func() int { return int(j.running.Load()) },
	}
	return j
}

// do makes a call, and repeats it after transient errors.
func (j *journalCalls) do(ctx context.Context, action journalAction, members map[string]any) (response journalResponse, err error) {
	call, err := encodeJSON(map[journalAction]any{action: members})
	if err != nil {
		return response, fmt.Errorf("encode request: %w", err)
	}
	mayShare := len(call) <= maxSharedSize && j.running.Load() > 1
	var result journalResult
	err = j.worker.client.retry(ctx, transientForRun, func() (err error) {
		result, err = j.attempt(ctx, call, mayShare)
		mayShare = false
		if err == nil && !bytes.HasPrefix(result[action], []byte("{")) {
			return foreign(http.StatusOK)
		}
		return err
	})
	if err != nil {
		return response, err
	}
	if err := json.Unmarshal(result[action], &response); err != nil {
		return response, undecodableError{"response", err, describeMismatch[journalResponse](err)}
	}
	return response, nil
}

func (j *journalCalls) attempt(ctx context.Context, call []byte, mayShare bool) (journalResult, error) {
	if mayShare {
		result, err := j.collector.push(ctx, destination{}, call)
		if err != errSendAlone && result["alone"] == nil {
			return result, err
		}
	}
	results, err := j.request(ctx, [][]byte{call})
	if err != nil {
		return nil, err
	}
	return results[0], nil
}

// sendTogether makes a request with the values of the worker's context, as an ack does.
func (j *journalCalls) sendTogether(calls []collected[[]byte, journalResult]) {
	sendWanted(context.WithoutCancel(j.worker.stopping), calls, j.request)
}

// request makes one attempt, and returns a result for each call.
func (j *journalCalls) request(ctx context.Context, calls [][]byte) ([]journalResult, error) {
	c := j.worker.client
	ctx, cancel := c.attempt(ctx)
	defer cancel()
	body := fmt.Appendf(nil, `{"calls":[%s]}`, bytes.Join(calls, []byte(",")))
	text, err := readBody(c.ApplyJournalCallsWithBody(ctx, "application/json", bytes.NewReader(body)))
	if err != nil {
		return nil, err
	}
	var response struct{ Results []journalResult }
	if json.Unmarshal(text, &response) != nil || len(response.Results) != len(calls) {
		return nil, foreign(http.StatusOK)
	}
	return response.Results, nil
}

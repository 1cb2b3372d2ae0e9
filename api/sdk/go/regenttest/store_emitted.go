package regenttest

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"regent.local/regent/api/sdk/go/rest"
)

// maxEmittedBytes is the server's limit for the values of a job.
const maxEmittedBytes = 16 << 20

// emitted holds the values of a job. It follows the stored functions in 3_jobs/emitted.
type emitted struct {
	items []emittedItem
	count int // of all items so far
	bytes int
}

type emittedItem struct {
	rest.EmittedItem
	step         string
	position     int
	retractsFrom int // 0 unless it is a retraction
}

func (e *emitted) append(item emittedItem) {
	e.count++
	e.bytes += len(item.Value)
	item.position, item.Cursor = e.count, strconv.Itoa(e.count)
	if item.step != "" {
		item.Step = &item.step
	}
	e.items = append(e.items, item)
}

// steps returns the names of the steps that have values. The empty name stands for a job without steps.
func (e *emitted) steps() (names []string) {
	for _, item := range e.items {
		if item.retractsFrom == 0 && !slices.Contains(names, item.step) {
			names = append(names, item.step)
		}
	}
	return names
}

// retract replaces the items of a step with one retraction.
func (e *emitted) retract(step string) {
	if !slices.Contains(e.steps(), step) {
		return
	}
	from := e.count
	e.items = slices.DeleteFunc(e.items, func(item emittedItem) bool {
		if item.step == step {
			from, e.bytes = min(from, cmp.Or(item.retractsFrom, item.position)), e.bytes-len(item.Value)
		}
		return item.step == step
	})
	e.append(emittedItem{Retracted: new(true), step: step, retractsFrom: from})
}

// store returns the status of a batch. No request is repeated here, so the first batch of a run is always new.
func (e *emitted) store(step string, batch int, values []json.RawMessage) string {
	if batch == 0 {
		e.retract(step)
	}
	for _, value := range values {
		if e.bytes+len(value) > maxEmittedBytes {
			e.append(emittedItem{Truncated: new(true), step: step})
			return "dropped"
		}
		e.append(emittedItem{Value: value, step: step})
	}
	return "stored"
}

// unfinishedEmitters returns the steps that have values and have not ended.
func (j *job) unfinishedEmitters() []string {
	return slices.DeleteFunc(j.emitted.steps(), func(step string) bool {
		e := j.entry("step", step, 0)
		return step == "" || e != nil && e.State != "retrying"
	})
}

// answerEmit serves the route emitted. The mutex must be held, as for answerUpdate.
func (s *store) answerEmit(r *http.Request) (status int, body any) {
	var request struct {
		Batches []struct {
			Offset int64
			Step   string
			Batch  int
			Values []json.RawMessage
		}
	}
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		return refusal(http.StatusBadRequest, "QN400", err.Error())
	}
	var response rest.EmitResponse
	for _, b := range request.Batches {
		result := rest.EmitResult{Status: "lease_lost"}
		if j := s.at(b.Offset); j != nil && j.isRunning() {
			result.Status = j.emitted.store(b.Step, b.Batch, b.Values)
		}
		response.Results = append(response.Results, result)
	}
	return http.StatusOK, response
}

// answerUpdate serves the route updates of a job, which may be nil. It does not wait.
func (j *job) answerUpdate(current rest.Job, r *http.Request) (status int, body any) {
	query := r.URL.Query()
	text, _ := json.Marshal(current) // it is what the route of a status returns
	update := rest.JobUpdate{Version: fmt.Sprintf("%x", sha256.Sum256(text))}
	if update.Version != query.Get("version") {
		update.Job = &current
	}
	if query.Get("emitted") != "true" {
		return http.StatusOK, update
	}
	after, err := strconv.ParseUint(cmp.Or(query.Get("after"), "0"), 10, 31)
	if err != nil {
		return refusal(http.StatusBadRequest, "QN400", "after is not the cursor of an emitted item")
	}
	update.Emitted = &rest.EmittedPage{Cursor: fmt.Sprint(after), State: string(current.State), Ended: j == nil || j.hasEnded()}
	if j != nil {
		for _, item := range j.emitted.items {
			if item.position > int(after) && item.retractsFrom <= int(after) {
				update.Emitted.Items = append(update.Emitted.Items, item.EmittedItem)
			}
		}
		update.Emitted.Cursor = fmt.Sprint(max(int(after), j.emitted.count))
	}
	return http.StatusOK, update
}

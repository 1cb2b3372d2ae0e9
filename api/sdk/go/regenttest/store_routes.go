package regenttest

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"time"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

// maxValueBytes is the server's limit for an output or a progress.
const maxValueBytes = 64 << 10

// slowResponse takes about as long as a server's response.
type slowResponse map[string]any

// RoundTrip answers the requests that the client makes about jobs, and refuses all others.
func (s *store) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Body != nil {
		defer r.Body.Close()
	}
	status, body := s.respond(r)
	response := httptest.NewRecorder()
	response.Header().Set("Content-Type", "application/json")
	response.Header().Set("Regent-Release", "capture") // so that the client does not take it for a proxy's
	response.WriteHeader(status)
	if status == http.StatusNoContent {
		return response.Result(), nil
	}
	err := json.NewEncoder(response).Encode(body)
	if _, isSlow := body.(slowResponse); isSlow {
		time.Sleep(time.Millisecond)
	}
	return response.Result(), err
}

func (s *store) respond(r *http.Request) (status int, body any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	path := strings.TrimPrefix(r.URL.Path, "/api/v1/")
	if job, found := strings.CutPrefix(path, "jobs/"); found {
		reference, action, _ := strings.Cut(job, "/")
		if r.Method == http.MethodPost && (reference == "query" || reference == "count" || changedStates[reference] != nil) {
			return s.answerQuery(reference, r)
		}
		if action == "signals" || action == "mailbox" || action == "journal" || action == "children" {
			return s.find(reference).answerAboutSteps(action, r)
		}
		if action == "redrive" {
			return s.answerRedrive(s.find(reference), r)
		}
		if j := s.find(reference); j != nil && action == "cancel" && r.URL.Query().Get("force") == "true" {
			s.cancel(j, true)
		}
		status := s.control(reference, action)
		if j := s.find(reference); j != nil && status.State == rest.JobRetrying {
			status.Postponed = new(j.isPostponed)
		}
		if action == "updates" {
			return s.find(reference).answerUpdate(status, r)
		}
		return http.StatusOK, status
	}
	if action, found := strings.CutPrefix(path, "journal/"); found {
		return s.answerJournal(action, r)
	}
	if path == "emitted" {
		return s.answerEmit(r)
	}
	if path == "holds" {
		return s.answerHold(r)
	}
	if path == "outputs" || path == "progress" {
		return s.setValue(r)
	}
	return refusal(http.StatusForbidden, regent.CodeUnsupported, "a client from regenttest.Capture supports only tasks and their jobs; use regenttest.Start")
}

func refusal(status int, code, text string) (int, any) {
	return status, map[string]string{"error": text, "code": code}
}

// control applies the action cancel or retry, if any, and returns the job's status.
func (s *store) control(reference, action string) rest.Job {
	j := s.find(reference)
	switch {
	case j == nil:
		return rest.Job{Reference: reference, State: rest.JobUnknown}
	case action == "cancel":
		s.cancel(j, false)
		s.settleFrom(j)
	case action == "retry" && j.state() == rest.JobRetrying && j.awaiting == nil:
		j.due, j.status.RunAt = time.Now(), nil
	}
	j.advance(time.Now())
	return j.status
}

// setValue stores the output or the progress of a running job.
func (s *store) setValue(r *http.Request) (status int, body any) {
	var request struct {
		Offset           int64
		Output, Progress json.RawMessage
		Error            *string
	}
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		return refusal(http.StatusBadRequest, "QN400", err.Error())
	}
	switch j := s.at(request.Offset); {
	case len(request.Output)+len(request.Progress) > maxValueBytes:
		return refusal(http.StatusRequestEntityTooLarge, "QN413", "the value exceeds 64 KiB")
	case j == nil || !j.isRunning():
		return refusal(http.StatusConflict, "QN409", "the job is not running")
	case request.Progress != nil:
		j.status.Progress = request.Progress
	default:
		j.status.Output, j.status.OutputError = request.Output, request.Error
	}
	return http.StatusNoContent, nil
}

package regenttest

import (
	"encoding/json"
	"net/http"
	"slices"
	"time"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

// heldJobs names the jobs of a hold. Without a partition, they are all of the task.
type heldJobs struct{ task, partition string }

// answerHold sets or extends the hold that a running job asks for. The mutex must be held.
func (s *store) answerHold(r *http.Request) (status int, body any) {
	var request rest.HoldRequest
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		return refusal(http.StatusBadRequest, "QN400", err.Error())
	}
	i := slices.IndexFunc(s.jobs, func(j *job) bool { return j.isRunning() && j.partitionID.String() == request.PartitionID })
	if i < 0 {
		return refusal(http.StatusConflict, "QN409", "the job is not running")
	}
	held := heldJobs{task: s.jobs[i].Task}
	switch regent.Hold(request.Hold) {
	case regent.HoldTask:
	case regent.HoldKey:
		if held.partition = s.jobs[i].Partition; held.partition == "" {
			return refusal(http.StatusBadRequest, "QN400", "hold is key, but the job has no partition key; give the task one, or hold the task")
		}
	default:
		return refusal(http.StatusBadRequest, "QN400", "hold must be task or key")
	}
	if until := time.Now().Add(time.Duration(request.DelayMs) * time.Millisecond); until.After(s.holds[held]) {
		s.holds[held] = until
	}
	return http.StatusOK, rest.HoldResponse{HeldUntil: s.holds[held]}
}

// isOnHold reports whether a hold keeps a job from starting. The mutex must be held.
func (s *store) isOnHold(j *job) bool {
	now := time.Now()
	return s.holds[heldJobs{task: j.Task}].After(now) || s.holds[heldJobs{j.Task, j.Partition}].After(now)
}

func (s *store) liftHolds() {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.holds)
}

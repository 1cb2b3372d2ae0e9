package console

import (
	"cmp"
	"encoding/json"
	"math"
	"net/http"
	"strings"
	"time"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
)

// jobFields asks for what a job and the jobs of a schedule have in common. The database applies the task's rules to it.
func jobFields() ui.Node {
	return ui.Join(
		ui.Field{Name: "payload", Label: "Payload", Multiline: true, Required: true,
			Hint: jsonHint + " For a Python task, enter the first argument, or an object of the arguments by name."},
		ui.Field{Name: "partition", Label: "Key", Hint: "Needed if the task orders or limits its jobs by a key. Enter what its code would compute."},
		ui.Field{Name: "uniqueKey", Label: "Unique key", Hint: "Needed if the task computes one. Only one unfinished job can have it."},
		ui.Field{Name: "priority", Label: "Priority", Hint: "Only for a job without a key.",
			Choices: []ui.Choice{{Label: "That of the task"}, {Value: "high", Label: "High"}, {Value: "normal", Label: "Normal"}, {Value: "low", Label: "Low"}}},
	)
}

// readJobFields reads jobFields and headersField.
func readJobFields(r *request) (job wire.NewJob, err error) {
	if job.Payload, err = parseJSON("Payload", r.PostForm.Get("payload")); err != nil {
		return job, err
	}
	headers, err := readHeadersField(r)
	job.Headers = wire.WithInferredArguments(headers, job.Payload)
	job.Partition, job.UniqueKey, job.Priority = r.optional("partition"), r.optional("uniqueKey"), r.optional("priority")
	return job, cmp.Or(err, requireTask(r))
}

// optional returns the value of a field of the form, or nil if it is empty.
func (r *request) optional(name string) *string {
	if value := r.PostForm.Get(name); value != "" {
		return &value
	}
	return nil
}

// requireTask keeps a job from creating a deleted task again, or from becoming a message of a log.
func requireTask(r *request) error {
	task, err := queueTask(r, r.queue())
	if task == nil && (err == nil || statusOf(err) == http.StatusNotFound) {
		return notFound("Task " + ui.DisplayName(r.queue()) + " does not exist. It may have been deleted, or made a log.")
	}
	return err
}

func enqueueDialog(r *request) (ui.Dialog, error) {
	return ui.Dialog{Title: "Enqueue a job of " + ui.DisplayName(r.queue()), Submit: "Enqueue", Body: ui.Join(
		jobFields(),
		ui.Field{Name: "delay", Label: "Delay", Placeholder: "None", Hint: "Such as 90s, 2h or 7d, or a time such as 2026-12-01 14:30 (UTC)."},
		ui.Field{Name: "transactionId", Label: "Id", Placeholder: "Generated", Hint: "A job with the same id is stored only once."},
		ui.Field{Name: "scheduled", Label: "If a scheduled job has this id",
			Choices: []ui.Choice{{Label: "Enqueue nothing"}, {Value: "replace", Label: "Replace that job"}}},
		headersField(nil),
	)}, requireTask(r)
}

// readDelay sets when a job is due.
func readDelay(job *wire.NewJob, text string) error {
	if strings.TrimSpace(text) == "" {
		return nil
	}
	if seconds, err := inSeconds.parse("Delay", strings.TrimPrefix(text, "in ")); err == nil && seconds >= 0 && seconds <= math.MaxInt64/1000 {
		job.DelayMs = new(1000 * seconds)
	} else if at, err := parseTime("Delay", text); err == nil {
		job.DeliverAt = &at
	} else {
		return wire.BadField("Delay", "must be a duration such as 90s, 2h or 7d, or a time such as 2026-12-01 14:30")
	}
	return nil
}

func enqueue(r *request) (outcome, error) {
	job, err := readJobFields(r)
	if err = cmp.Or(err, readDelay(&job, r.PostForm.Get("delay"))); err != nil {
		return outcome{}, err
	}
	job.TransactionID = r.optional("transactionId")
	replaced, err := scheduledNamesake(r, job)
	if err != nil {
		return outcome{}, err
	}
	payload := job.Payload
	job.Payload = json.RawMessage("null")
	body, err := json.Marshal(wire.EnqueueRequest{Queue: r.queue(), Jobs: []wire.NewJob{job}})
	if err != nil {
		return outcome{}, err
	}
	result, err := call[wire.EnqueueResponse](r, http.MethodPost, "enqueue", wire.WithPayload(body, payload))
	if err != nil {
		return outcome{}, err
	}
	stored := result.Jobs[0]
	if stored.Canceling {
		return outcome{}, conflict("Nothing was enqueued, because the job with this id has been canceled. Enter another id or a time.")
	}
	return outcome{summary: enqueueSummary(r, stored, replaced), location: link("job", "reference", stored.Reference)}, nil
}

// scheduledNamesake returns the time of the scheduled job that a new one would replace, or an error unless the user has chosen that.
func scheduledNamesake(r *request, job wire.NewJob) (*time.Time, error) {
	if job.TransactionID == nil {
		return nil, nil
	}
	found, err := get[wire.LocatedJobs](r, "jobs/locate", params("queue", r.queue(), "transactionId", *job.TransactionID))
	if statusOf(err) == http.StatusBadRequest { // the enqueue names the field
		return nil, nil
	}
	for _, reference := range found.References {
		j, err := get[wire.Job](r, apiPath("jobs/%s", reference), nil)
		switch {
		case err != nil:
			return nil, err
		case j.State != "scheduled" || !sharesIDs(*cmp.Or(job.Partition, new(ident.DefaultPartition)), j.Partition):
			continue
		case r.PostForm.Get("scheduled") != "replace":
			return nil, conflict("Nothing was enqueued, because a job with this id is scheduled for " + ui.UTC(orZero(j.RunAt)) +
				". Choose “Replace that job”, or enter another id.")
		}
		return j.RunAt, nil
	}
	return nil, err
}

// sharesIDs reports whether a job with one key replaces a scheduled job with the other and the same id, as in _scheduled_with_id.
func sharesIDs(key, other string) bool {
	return key == other || key == ident.DefaultPartition || other == ident.DefaultPartition
}

func enqueueSummary(r *request, stored wire.EnqueuedJob, replaced *time.Time) string {
	switch {
	case replaced != nil && stored.TransactionID == r.PostForm.Get("transactionId"):
		return "Replaced the job that was scheduled for " + ui.UTC(*replaced) + "."
	case !stored.Duplicate:
		return "Enqueued the job."
	case stored.TransactionID == r.PostForm.Get("transactionId"):
		return "This job already had the id, so no second one was added."
	}
	return "No job was added, because this unfinished job has the same unique key."
}

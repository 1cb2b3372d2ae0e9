package console

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

const payloadGone = "The payload is no longer stored."

// jobRecord reads the payload of a job from its dead letter, its message or its timer.
func jobRecord(r *request, j wire.Job) (record wire.Record, encrypted bool, err error) {
	switch {
	case j.DeadLetterID != nil: // it can outlive the message
		letter, err := findDeadLetter(r, *j.DeadLetterID)
		return letterRecord(letter), letter.IsEncrypted, err
	case j.Offset != nil:
		state, err := findMessage(r, orZero(j.PartitionID), fmt.Sprint(*j.Offset))
		return messageRecord(state.Message), state.Message.IsEncrypted, err
	case j.State == "pending":
		return arrivalRecord(r, j)
	case j.State != "scheduled":
		return record, false, notFound(payloadGone)
	}
	for _, key := range timerKeys(r, j) {
		t, err := get[pendingTimer](r, apiPath("timers/%s/%s", j.Queue, key), nil)
		if statusOf(err) >= http.StatusInternalServerError {
			return record, false, err
		}
		if t.Found && t.Txn == j.TransactionID && t.Partition == j.Partition {
			if t.Encrypted {
				return record, true, notFound(encryptedTimer)
			}
			return wire.DecodeRecord(t.Payload, nil, t.Headers), false, nil
		}
	}
	return record, false, notFound("The payload is in one of the queue's timers until the job is due.")
}

// arrivalRecord reads the payload of a job that had no offset when its status was read, because it had only just been committed.
func arrivalRecord(r *request, j wire.Job) (record wire.Record, encrypted bool, err error) {
	query := wire.JobQuery{ID: j.TransactionID}
	query.Queue = j.Queue
	page, err := post[wire.StoredJobPage](r, apiPath("jobs/query"), query)
	if err != nil || len(page.Jobs) == 0 {
		return record, false, cmp.Or(err, notFound(payloadGone))
	}
	return wire.DecodeRecord([]byte(page.Jobs[0].PayloadText), nil, page.Jobs[0].Headers), false, nil
}

// timerKeys returns the keys that the timer of a scheduled job may have, because its status does not name it. Tasks derive
// the key from the job. Any other key is found only among the first timers of the queue.
func timerKeys(r *request, j wire.Job) []string {
	list, _ := get[wire.TimerPage](r, apiPath("timers/%s", j.Queue), params("limit", "100")) // the caller's request reports an outage
	if i := slices.IndexFunc(list.Rows, func(t wire.Timer) bool { return t.Txn == j.TransactionID && t.Partition == j.Partition }); i >= 0 {
		return []string{list.Rows[i].TimerKey}
	}
	return []string{j.TransactionID, strings.NewReplacer("%", "%25", "/", "%2F").Replace(j.Partition) + "/" + j.TransactionID}
}

func jobPayload(r *request, j wire.Job) (ui.Node, error) {
	record, encrypted, err := jobRecord(r, j)
	if statusOf(err) == http.StatusNotFound {
		return ui.Paragraph(err.Error()), nil
	}
	return payloadView(r, record, encrypted, "job-payload"), err
}

func downloadJob(w http.ResponseWriter, r *request) error {
	j, findErr := findJob(r)
	record, _, err := jobRecord(r, j)
	return sendPayload(w, record, cmp.Or(findErr, err))
}

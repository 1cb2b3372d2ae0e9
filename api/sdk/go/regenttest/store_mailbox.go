package regenttest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"regent.local/regent/api/sdk/go/rest"
)

// mailbox has what a journal's entries do not tell about the job's mailbox. This file follows 3_jobs/journal/mailbox.sql.
type mailbox struct {
	// taken has the values of each mailbox_wait and mailbox_close that has completed.
	taken map[*rest.JournalEntry][]*rest.JournalEntry
	// hasEnded means that the handler has returned without closing it.
	hasEnded bool
}

// isSent reports whether an entry has been sent to its job, and is thus no call of the handler.
func isSent(e *rest.JournalEntry) bool { return e.Kind == "signal" || e.Kind == "mailbox_value" }

func (j *journal) unread() []*rest.JournalEntry {
	return slices.DeleteFunc(slices.Clone(j.entries), func(e *rest.JournalEntry) bool { return e.State != "unread" })
}

func (j *journal) hasClosedMailbox() bool { return j.entry("mailbox_close", "close_mailbox", 0) != nil }

// takeValues gives a mailbox_wait that has just completed its value, or a mailbox_close all unread ones.
func (j *journal) takeValues(call *rest.JournalEntry) {
	values, state := j.unread(), "returned"
	switch {
	case call.Kind == "mailbox_wait" && call.State == "completed":
		values, state = values[:1], "received"
	case call.Kind == "mailbox_close":
		call.Value = strconv.AppendInt(nil, int64(len(values)), 10)
		for _, e := range values {
			call.Returned = append(call.Returned, rest.MailboxValue{Value: e.Value})
		}
	default:
		return
	}
	for _, e := range values {
		e.State = state
	}
	if j.mailbox.taken == nil {
		j.mailbox.taken = map[*rest.JournalEntry][]*rest.JournalEntry{}
	}
	j.mailbox.taken[call] = values
}

// forget follows a redrive that has forgotten some entries.
func (m *mailbox) forget(entries []*rest.JournalEntry) {
	m.hasEnded = false
	for _, call := range entries {
		for _, e := range m.taken[call] {
			e.State = "unread"
		}
		delete(m.taken, call)
	}
}

// send serves the route mailbox of a job.
func (j *job) send(r *http.Request) (status int, body any) {
	var request struct {
		ID    string
		Value json.RawMessage
	}
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		return refusal(http.StatusBadRequest, "QN400", err.Error())
	}
	switch state := j.state(); {
	case j.entry("mailbox_value", request.ID, 0) != nil:
		return http.StatusOK, rest.SendResponse{Duplicate: true}
	case !j.HasMailbox:
		return refusal(http.StatusConflict, "QN409", fmt.Sprintf("the task %q has no mailbox", j.Task))
	case state == rest.JobCompleted || j.isCanceled():
		return refusal(http.StatusConflict, "QN409", fmt.Sprintf("the job is %s, so it takes no further value", state))
	case j.mailbox.hasEnded || j.hasClosedMailbox():
		return refusal(http.StatusConflict, "QN409", "the job has closed its mailbox")
	case len(j.entries)+len(j.unread())+3 > maxEntries: // this value, a wait for each unread one, and the closing
		return refusal(http.StatusRequestEntityTooLarge, "QN413", "the job's journal has no room to receive a further value")
	}
	if err := j.journal.add(&rest.JournalEntry{Kind: "mailbox_value", Name: request.ID, State: "unread", Value: request.Value}); err != nil {
		return refusal(http.StatusRequestEntityTooLarge, "QN413", err.Error())
	}
	return http.StatusOK, rest.SendResponse{}
}

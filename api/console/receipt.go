package console

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

// Each dialog has an id, under which the database keeps a receipt. The receipt is claimed before the change and completed
// after it, so a submission that is repeated, on any server, gets the outcome of the first. If a server stops between the
// two, or loses the database, the outcome is unknown, and only a repeatable action is applied again.

// The fields of a form that identify its submission. The steps of a bulk action are numbered from 0.
const dialogField, stepField = "dialog.id", "dialog.step"

// tenantField names the tenant in which the dialog was shown. A login in another tab changes that of its submission.
const tenantField = "dialog.tenant"

// saltField is random and never stored, so that the digest in a receipt does not reveal a payload that can be guessed.
const saltField = "dialog.salt"

// dialogLifetime is the time within which a dialog must be submitted. The database remembers a deleted group no longer.
const dialogLifetime = time.Hour

// receiptPoll is the interval at which a repeated submission looks whether the first has ended.
const receiptPoll = 200 * time.Millisecond

const interrupted = "The previous attempt was interrupted and may have taken effect. "

// submission identifies one use of a form.
type submission struct {
	dialog uuid.UUID // a UUIDv7 of the time at which the dialog was shown
	step   int32
	form   string // a digest of its values
}

// receipt is the result of log_claim_receipt_v1.
type receipt struct {
	State   string
	Outcome reply
}

func newDialogID() string { return uuid.Must(uuid.NewV7()).String() }

// readSubmission treats a form that comes from no dialog as that of a new one.
func readSubmission(form url.Values) (submission, error) {
	if !form.Has(dialogField) {
		form.Set(dialogField, newDialogID())
		form.Set(stepField, "0")
	}
	dialog, badID := uuid.Parse(form.Get(dialogField))
	step, badStep := strconv.ParseUint(form.Get(stepField), 10, 31)
	if badID != nil || badStep != nil {
		return submission{}, wire.BadRequest("The form is damaged. Open the dialog again.")
	}
	return submission{dialog, int32(step), formDigest(form)}, nil
}

// formDigest leaves out the typed name, which has two valid spellings.
func formDigest(form url.Values) string {
	return fmt.Sprintf("%.16x", sha256.Sum256([]byte(with(form, "confirm", "").Encode())))
}

// differsFrom reports whether the user has edited the form since the submission that had this outcome.
func (s submission) differsFrom(earlier reply) bool {
	return earlier.Step == s.step && earlier.Form != "" && earlier.Form != s.form
}

// nextStep returns a copy of a form that requests the following step of its bulk action.
func nextStep(form url.Values) url.Values {
	step, _ := strconv.Atoi(form.Get(stepField)) // readSubmission has checked it
	return with(form, stepField, strconv.Itoa(step+1))
}

func (s submission) hasExpired() bool {
	return s.step == 0 && time.Since(time.Unix(s.dialog.Time().UnixTime())) > dialogLifetime
}

// once applies the action, unless the form has been submitted before.
func (a action) once(r *request) (reply, error) {
	s, err := readSubmission(r.PostForm)
	if err != nil {
		return reply{}, err
	}
	if r.PostForm.Has(tenantField) && r.PostForm.Get(tenantField) != r.user.Tenant {
		return reply{}, conflict("Nothing was changed, because this dialog belongs to another tenant than your current login. Reload the page.")
	}
	earlier, err := s.claim(r)
	switch {
	case dberr.DiskFull(err) && a.repeatable: // it may be the action that frees space
		r.isUncertain = true
	case err != nil:
		return reply{}, databaseError(err)
	case earlier.State == "done" && s.differsFrom(earlier.Outcome):
		return reply{}, conflict("Your latest entries were not applied, because this dialog had already been submitted with others. " +
			"Open it again. The earlier result: " + earlier.Outcome.Summary)
	case earlier.State == "done":
		earlier.Outcome.Summary = "This had already been done, and was not repeated. " + earlier.Outcome.Summary
		return earlier.Outcome, nil
	case earlier.State == "refused":
		return reply{}, conflict("Another tab has continued this action.")
	case earlier.State == "unknown" && !a.repeatable:
		return reply{}, conflict(interrupted + "It was not repeated. Check its result before you start this action again.")
	case earlier.State == "unknown":
		r.isUncertain = true
	}
	// A browser that disconnects must not interrupt the change, or keep its result from being recorded.
	r.Request = r.WithContext(context.WithoutCancel(r.Context()))
	result, err := a.change(r, s)
	s.record(r, result, err)
	switch { // the result of this attempt alone would say that nothing was changed
	case mayHaveCommitted(err):
		err = wire.NewError(statusOf(err), "", r.sentence(err)+" The action may have taken effect.")
	case earlier.State == "unknown" && err != nil:
		err = wire.NewError(statusOf(err), "", interrupted+"This attempt: "+r.sentence(err))
	case earlier.State == "unknown":
		result.Summary = interrupted + "This attempt: " + result.Summary
	}
	return result, err
}

// claim waits while an earlier submission is being applied.
func (s submission) claim(r *request) (earlier receipt, err error) {
	for {
		err = r.inDatabase(func(ctx context.Context, q db.Querier, tenant uuid.UUID) error {
			encoded, err := q.ClaimReceipt(ctx, db.ClaimReceiptParams{DialogID: s.dialog, Step: s.step, TenantID: tenant})
			if err != nil {
				return err
			}
			return json.Unmarshal(encoded, &earlier)
		})
		if err != nil || earlier.State != "running" {
			return earlier, err
		}
		select {
		case <-time.After(receiptPoll):
		case <-r.Context().Done():
			return earlier, r.Context().Err()
		}
	}
}

// record completes the receipt. If that fails, the browser still gets the result, and the receipt becomes unknown.
func (s submission) record(r *request, result reply, failure error) {
	state := "refused"
	if failure == nil {
		state = "done"
	} else if r.isUncertain || mayHaveCommitted(failure) {
		state = "unknown"
	}
	encoded, _ := json.Marshal(result) // strings always encode
	err := r.inDatabase(func(ctx context.Context, q db.Querier, tenant uuid.UUID) error {
		return q.RecordReceipt(ctx, db.RecordReceiptParams{DialogID: s.dialog, Step: s.step, State: state, Outcome: encoded, TenantID: tenant})
	})
	if err != nil {
		r.console.Log.WarnContext(r.Context(), "console action has no receipt", "action", r.name, "error", err)
	}
}

func mayHaveCommitted(failure error) bool {
	known, ok := errors.AsType[*wire.Error](failure)
	return ok && strings.HasSuffix(known.Reason, wire.OutcomeUnknown)
}

// inDatabase runs fn for the visitor's tenant.
func (r *request) inDatabase(fn func(context.Context, db.Querier, uuid.UUID) error) error {
	tenant, err := uuid.Parse(r.user.Tenant)
	if err != nil {
		return fmt.Errorf("read the visitor's tenant: %w", err)
	}
	return r.console.Database(r.Context(), func(ctx context.Context, q db.Querier) error { return fn(ctx, q, tenant) })
}

// databaseError gives an error of inDatabase the status that the API would give it.
func databaseError(err error) error {
	cause := dberr.From(err)
	return wire.NewError(dberr.HTTPStatus(err), cause.Code, cause.Message)
}

func conflict(text string) error { return wire.NewError(http.StatusConflict, "", text) }

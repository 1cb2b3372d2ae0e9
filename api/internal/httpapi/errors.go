package httpapi

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"regent.local/regent/api/internal/admission"
	"regent.local/regent/api/internal/kv"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/dberr"
)

// failure lets a response embed an error without hiding its Error method.
type failure = wire.Error

// inRouteFormat converts a 400 error for the routes that have an error format of their own.
func inRouteFormat(op *huma.Operation, e *wire.Error) huma.StatusError {
	switch {
	case slices.Contains(op.Tags, "kv"):
		return kv.BadRequest("kv_bad_body", e.Text)
	case slices.Contains(op.Tags, "timers"):
		coded := wire.CodedError(http.StatusBadRequest, "timers_bad_request", "", e.Text)
		coded.Invalid = e.Invalid
		return coded
	case op.OperationID == "transaction":
		return newTransactionError(uuid.New(), e)
	}
	return e
}

// fromHuma converts Huma's own errors. It reports 422 as 400 and omits the request values that Huma
// attaches.
func fromHuma(status int, text string, causes []error) *wire.Error {
	var detail *huma.ErrorDetail
	switch {
	case errors.As(errors.Join(causes...), &detail) && detail.Message == errTooManyTokens.Error(): // Huma keeps only the text
		return errTooManyTokens
	case status == http.StatusUnprocessableEntity, status == http.StatusUnsupportedMediaType:
		status = http.StatusBadRequest
	case errors.Is(errors.Join(causes...), admission.ErrOverBudget):
		return admission.ErrOverBudget
	case text == "cannot read request body":
		return wire.BadRequest("bad body: it ended early")
	case status == http.StatusRequestEntityTooLarge:
		return wire.NewError(status, "", "the request body is too large")
	case status == http.StatusInternalServerError:
		return wire.NewError(status, "", "internal error")
	}
	e := wire.NewError(status, "", text)
	if len(causes) > 0 {
		e.Text, e.Invalid = describe(causes[0])
	}
	return e
}

// describe returns the text and field of a validation error.
func describe(cause error) (text, field string) {
	var detailer huma.ErrorDetailer
	if !errors.As(cause, &detailer) {
		return wire.Clip(cause.Error(), 200), ""
	}
	detail := detailer.ErrorDetail()
	reason := wire.Clip(strings.TrimPrefix(withoutExponent(detail.Message), "bad body: "), 200)
	if detail.Location == "body" || detail.Location == "" {
		return "bad body: " + reason, ""
	}
	_, field, _ = strings.Cut(detail.Location, ".")
	return wire.Clip(field, 100) + ": " + reason, wire.Clip(field, 100)
}

// fail converts an error for the client and logs it if its status is 500 or above. what names the
// call in the log.
func (h *base) fail(ctx context.Context, what string, err error) *wire.Error {
	if known, ok := errors.AsType[*wire.Error](err); ok {
		return known
	}
	if h.cfg.ReadOnly && dberr.ReadOnly(err) {
		return readOnlyError()
	}
	seen := dberr.From(err)
	status := dberr.HTTPStatus(err)
	if status >= http.StatusInternalServerError && ctx.Err() == nil {
		h.log.WarnContext(ctx, "call failed", "call", what, "status", status, "code", seen.Code, "error", wire.Clip(err.Error(), 300))
	}
	e := wire.NewError(status, seen.Code, seen.Message)
	e.Retryable, e.Invalid = dberr.Retryable(err), seen.Field
	// A combined call goes on after the context of one of its requests has ended.
	if status == http.StatusServiceUnavailable && (!pool.NotCommitted(err) || ctx.Err() != nil) {
		e.Reason = wire.OutcomeUnknown
	}
	return e
}

// failer returns fail as a callback.
func (h *base) failer(ctx context.Context, what string) func(error) *wire.Error {
	return func(err error) *wire.Error { return h.fail(ctx, what, err) }
}

// failPrefixed is fail for routes whose 500 errors start with "<what> failed: ".
func (h *base) failPrefixed(ctx context.Context, what string, err error) *wire.Error {
	failure := h.fail(ctx, what, err)
	if failure.GetStatus() == http.StatusInternalServerError {
		failure.Text = what + " failed: " + failure.Text
	}
	return failure
}

// writeError writes an error outside of a Huma operation.
func writeError(w http.ResponseWriter, e *wire.Error) {
	maps.Copy(w.Header(), e.GetHeaders())
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(e.GetStatus())
	_ = writeJSON(w, e)
}

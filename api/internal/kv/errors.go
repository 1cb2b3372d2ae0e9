package kv

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/dberr"
)

// BadRequest returns a 400 error in the format of the key-value routes.
func BadRequest(reason, detail string) *wire.Error {
	return wire.CodedError(http.StatusBadRequest, "kv_bad_request", reason, detail)
}

// Unmarshal is codec.Unmarshal with the error format of the key-value routes.
func Unmarshal(body []byte, into any) error {
	if invalid := codec.Unmarshal(body, into); invalid != nil {
		return BadRequest("kv_bad_body", invalid.Text)
	}
	return nil
}

// Precondition returns the required operation that err reports as not applied, or nil for any other error.
func Precondition(err error) *wire.KVPrecondition {
	var failed wire.KVPrecondition
	if e := dberr.From(err); e == nil || e.Hint != "kv_precondition" || json.Unmarshal([]byte(e.Detail), &failed) != nil {
		return nil
	}
	return &failed
}

// convert returns a database error in the format of the key-value routes, and logs it unless the request caused it.
func (s *Store) convert(ctx context.Context, err error) *wire.Error {
	var e *wire.Error
	if errors.As(err, &e) {
		return e
	}
	cause, status := dberr.From(err), dberr.HTTPStatus(err)
	switch {
	case cause.Code == "QN400":
		e = BadRequest(cause.Hint, cause.Message)
	case cause.Code == "QN413":
		e = wire.CodedError(status, "payload_too_large", cause.Hint, cause.Message)
	case status == http.StatusBadRequest:
		e = BadRequest("kv_bad_body", "PostgreSQL cannot store a key or value: "+cmp.Or(cause.Detail, cause.Message))
	case status == http.StatusServiceUnavailable:
		e = wire.CodedError(status, "kv_unavailable", "", cause.Message)
	default:
		e = wire.CodedError(status, "kv_error", "", cause.Message)
	}
	if status >= http.StatusInternalServerError && ctx.Err() == nil {
		s.log.WarnContext(ctx, "call failed", "call", "kv", "status", status, "code", cause.Code, "error", wire.Clip(err.Error(), 300))
	}
	e.Invalid = cause.Field
	return e
}

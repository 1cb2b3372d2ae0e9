package client

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/term"
)

// StatusError is a non-2xx response.
type StatusError struct {
	Status     int
	code       string // for example QN400
	text       string
	result     string // of a replay that was rejected
	reason     string
	invalid    string // the field that was refused
	retryable  bool   // as Regent says; false for the response of a proxy
	retryAfter time.Duration
	isDirect   bool // no server has sent it
}

// Error returns a stored function's message unchanged, as over SQL. Other errors of a server
// include the status.
func (e *StatusError) Error() string {
	if e.isDirect || e.Status < 500 && (strings.HasPrefix(e.code, "QN4") || e.reason != "") {
		return e.text
	}
	return fmt.Sprintf("server returned %d: %s", e.Status, e.text)
}

// ExitCode returns the exit code for the error.
func (e *StatusError) ExitCode() int {
	switch {
	case e.Status == http.StatusUnauthorized, e.Status == http.StatusForbidden:
		return term.ExitAuth
	case e.Status == http.StatusTooManyRequests, e.Status >= 500:
		return term.ExitServer
	}
	return term.ExitUser
}

// retry trusts a 503 only if it is Regent's own, because a proxy also sends one when it loses the response to a request
// that has committed. A rate limit is applied before the request runs, whoever applies it.
func (e *StatusError) retry() (later, unsent bool) {
	switch e.Status {
	case http.StatusTooManyRequests:
		return true, true
	case http.StatusServiceUnavailable:
		return true, e.retryable && !strings.HasSuffix(e.reason, wire.OutcomeUnknown)
	}
	return false, false
}

func (e *StatusError) retryAfterHint() time.Duration { return e.retryAfter }

// NetworkError is a call without a response.
type NetworkError struct {
	Err     error
	address string // set if the connection could not be established
}

// Error implements error.
func (e *NetworkError) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *NetworkError) Unwrap() error { return e.Err }

// ExitCode returns the exit code for the error.
func (e *NetworkError) ExitCode() int                 { return term.ExitServer }
func (e *NetworkError) retryAfterHint() time.Duration { return 0 }

func (e *NetworkError) retry() (later, unsent bool) {
	var op *net.OpError
	return true, errors.As(e.Err, &op) && op.Op == "dial"
}

// wrapNetworkError wraps err and records the address if dialing failed.
func (c *Routes) wrapNetworkError(err error) error {
	failed := &NetworkError{Err: err}
	if _, unsent := failed.retry(); unsent {
		failed.address = c.base.Redacted()
	}
	return failed
}

// NewStatusError parses an error response.
func NewStatusError(status int, retryAfter string, body []byte) *StatusError {
	e := &StatusError{Status: status, text: http.StatusText(status)}
	var output struct {
		Error     string `json:"error"`
		Code      string `json:"code"`
		Result    string `json:"result"`
		Reason    string `json:"reason"`
		Detail    string `json:"detail"`
		Invalid   string `json:"invalid"`
		Retryable bool   `json:"retryable"`
	}
	if json.Unmarshal(body, &output) == nil && output.Error != "" {
		e.text, e.code, e.result, e.reason = cmp.Or(output.Detail, output.Error), output.Code, output.Result, output.Reason
		e.invalid, e.retryable = output.Invalid, output.Retryable && output.Code != ""
	} else if text := term.OneLine(strings.TrimSpace(string(body)), 200); text != "" {
		e.text = text
	}
	if s, err := strconv.Atoi(retryAfter); err == nil {
		e.retryAfter = min(time.Duration(max(s, 0))*time.Second, maxBackoff)
	}
	return e
}

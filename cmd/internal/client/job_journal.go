package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

// ChildrenRequest selects a page of the children of a spawn.
type ChildrenRequest struct {
	Reference, Name string
	OnlyFailed      bool
	Limit           int32
	After           string
}

// IsNotFound reports whether a stored function has not found what a call names.
func IsNotFound(err error) bool {
	if status, ok := errors.AsType[*StatusError](err); ok {
		return status.code == "QN404"
	}
	return err != nil && errors.Is(dberr.From(err), dberr.ErrNotFound)
}

// Journal returns a page of a job's entries.
func (c *Routes) Journal(ctx context.Context, reference string, limit int32, after string) (wire.JournalPage, error) {
	return Decoded[wire.JournalPage](c.control(ctx, RetryIdempotent, []string{reference}, func(ctx context.Context) (*http.Response, error) {
		return c.GetJournal(ctx, c.segment(reference), &rest.GetJournalParams{Limit: &limit, After: Optional(after)})
	}))
}

// Children returns a page of the children of a spawn.
func (c *Routes) Children(ctx context.Context, r ChildrenRequest) (wire.ChildPage, error) {
	return Decoded[wire.ChildPage](c.control(ctx, RetryIdempotent, []string{r.Reference}, func(ctx context.Context) (*http.Response, error) {
		return c.ListChildren(ctx, c.segment(r.Reference), &rest.ListChildrenParams{Name: r.Name, Failed: &r.OnlyFailed, Limit: &r.Limit, After: Optional(r.After)})
	}))
}

// Signal implements Backend. It inserts the value into the request as it is, because an encoder would reformat it.
func (c *HTTP) Signal(ctx context.Context, reference, name string, value json.RawMessage) (wire.SignalResponse, error) {
	request := fmt.Appendf(nil, `{"name":%s,"value":%s}`, JSONText(name), value)
	body, err := c.control(ctx, RetryIdempotent, []string{reference}, func(ctx context.Context) (*http.Response, error) {
		return c.SignalJobWithBody(ctx, reference, JSONType, bytes.NewReader(request))
	})
	return Decoded[wire.SignalResponse](body, err)
}

// Signal implements Backend.
func (c *SQL) Signal(ctx context.Context, reference, name string, value json.RawMessage) (response wire.SignalResponse, err error) {
	if err := c.checkUnencrypted(ctx, "signal", reference, value); err != nil {
		return response, err
	}
	err = c.write(ctx, RetryIdempotent, func() (err error) {
		response.Duplicate, err = c.Queries.SignalJob(ctx, db.SignalJobParams{Reference: reference, Name: name, Value: value})
		return err
	})
	return response, err
}

// RedriveOne redrives or rewinds a job that is a dead letter.
func (c *Routes) RedriveOne(ctx context.Context, reference string, r wire.RedriveJobRequest) (wire.RedriveJobResponse, error) {
	return Decoded[wire.RedriveJobResponse](c.control(ctx, RetryUnsent, []string{reference}, func(ctx context.Context) (*http.Response, error) {
		return c.RedriveJob(ctx, c.segment(reference), rest.RedriveJobRequest{FromStep: r.FromStep, DryRun: &r.DryRun})
	}))
}

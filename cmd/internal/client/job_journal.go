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

// JournalClient is the part of Client that works with jobs that have steps.
type JournalClient interface {
	// Journal returns a page of a job's entries.
	Journal(ctx context.Context, reference string, limit int32, after string) (wire.JournalPage, error)
	// Children returns a page of the children of a spawn.
	Children(ctx context.Context, r ChildrenRequest) (wire.ChildPage, error)
	// Signal sends a signal to a job. The value is JSON text.
	Signal(ctx context.Context, reference, name string, value json.RawMessage) (wire.SignalResponse, error)
	// RedriveOne redrives or rewinds a job that is a dead letter.
	RedriveOne(ctx context.Context, reference string, r wire.RedriveJobRequest) (wire.RedriveJobResponse, error)
}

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

// Journal implements Client.
func (c *HTTP) Journal(ctx context.Context, reference string, limit int32, after string) (page wire.JournalPage, err error) {
	body, err := c.control(ctx, RetryIdempotent, []string{reference}, func(ctx context.Context) (*http.Response, error) {
		return c.GetJournal(ctx, reference, &rest.GetJournalParams{Limit: &limit, After: Optional(after)})
	})
	if err == nil {
		err = Decode(body, &page)
	}
	return page, err
}

// Journal implements Client.
func (c *SQL) Journal(ctx context.Context, reference string, limit int32, after string) (page wire.JournalPage, err error) {
	text, err := document(ctx, c.Run, RetryIdempotent, func() (json.RawMessage, error) {
		return c.Queries.GetJournal(ctx, db.GetJournalParams{Reference: reference, MaxRows: limit, After: Optional(after)})
	})
	if err == nil {
		err = Decode(text, &page)
	}
	return page, err
}

// Children implements Client.
func (c *HTTP) Children(ctx context.Context, r ChildrenRequest) (page wire.ChildPage, err error) {
	body, err := c.control(ctx, RetryIdempotent, []string{r.Reference}, func(ctx context.Context) (*http.Response, error) {
		return c.ListChildren(ctx, r.Reference, &rest.ListChildrenParams{Name: r.Name, Failed: &r.OnlyFailed, Limit: &r.Limit, After: Optional(r.After)})
	})
	if err == nil {
		err = Decode(body, &page)
	}
	return page, err
}

// Children implements Client.
func (c *SQL) Children(ctx context.Context, r ChildrenRequest) (page wire.ChildPage, err error) {
	text, err := document(ctx, c.Run, RetryIdempotent, func() (json.RawMessage, error) {
		return c.Queries.ListChildren(ctx, db.ListChildrenParams{Reference: r.Reference, Name: r.Name, Failed: r.OnlyFailed, MaxRows: r.Limit, After: Optional(r.After)})
	})
	if err == nil {
		err = Decode(text, &page)
	}
	return page, err
}

// Signal implements Client. It inserts the value into the request as it is, because an encoder would reformat it.
func (c *HTTP) Signal(ctx context.Context, reference, name string, value json.RawMessage) (response wire.SignalResponse, err error) {
	quoted, _ := json.Marshal(name) // a string can always be encoded
	request := fmt.Appendf(nil, `{"name":%s,"value":%s}`, quoted, value)
	body, err := c.control(ctx, RetryIdempotent, []string{reference}, func(ctx context.Context) (*http.Response, error) {
		return c.SignalJobWithBody(ctx, reference, JSONType, bytes.NewReader(request))
	})
	if err == nil {
		err = Decode(body, &response)
	}
	return response, err
}

// Signal implements Client.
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

// RedriveOne implements Client.
func (c *HTTP) RedriveOne(ctx context.Context, reference string, r wire.RedriveJobRequest) (response wire.RedriveJobResponse, err error) {
	body, err := c.control(ctx, RetryUnsent, []string{reference}, func(ctx context.Context) (*http.Response, error) {
		return c.RedriveJob(ctx, reference, rest.RedriveJobRequest{FromStep: r.FromStep, DryRun: &r.DryRun})
	})
	if err == nil {
		err = Decode(body, &response)
	}
	return response, err
}

// RedriveOne implements Client.
func (c *SQL) RedriveOne(ctx context.Context, reference string, r wire.RedriveJobRequest) (response wire.RedriveJobResponse, err error) {
	text, err := document(ctx, c.write, RetryUnsent, func() (json.RawMessage, error) {
		return c.Queries.RedriveJob(ctx, db.RedriveJobParams{Reference: reference, FromStep: r.FromStep, DryRun: r.DryRun})
	})
	if err == nil {
		err = Decode(text, &response)
	}
	return response, err
}

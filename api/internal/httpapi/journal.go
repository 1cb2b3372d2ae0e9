package httpapi

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

// maxJournalValue limits the value of a step or signal, as queen._value_entry does.
const maxJournalValue = 1 << 20

var errUnreadableJournal = wire.NewError(http.StatusServiceUnavailable, "undecryptable",
	"a value of the job's journal or children is encrypted with a key that this server lacks; see REGENT_ENCRYPTION_KEYS")

var exampleStep = wire.JournalEntry{Kind: "step", Name: "charge", State: "completed", Value: json.RawMessage(`{"receipt":4711}`),
	CreatedAt: time.Date(2026, 1, 15, 9, 30, 0, 0, time.UTC)}

// journalHandler serves the calls about a job with steps that anyone with its reference makes.
type journalHandler struct {
	*base
	keyring *encryption.Keyring
}

type signalInput struct {
	Reference string `path:"reference" doc:"The reference from the result of a push or timer." example:"b3JkZXJzH2N1c3RvbWVyLTE3H29yZGVyLTQ3MTEfMTA5MA"`
	Body      wire.SignalRequest
}

type journalInput struct {
	Reference string `path:"reference" doc:"The reference from the result of a push or timer." example:"b3JkZXJzH2N1c3RvbWVyLTE3H29yZGVyLTQ3MTEfMTA5MA"`
	After     string `query:"after" doc:"The value of next from the previous page."`
	Limit     int32  `query:"limit" default:"1000" minimum:"1" maximum:"1000" doc:"Entries in a page. It also has those that share the place of its last in the order."`
}

type childrenInput struct {
	Reference string `path:"reference" doc:"The reference of the parent." example:"b3JkZXJzH2N1c3RvbWVyLTE3H29yZGVyLTQ3MTEfMTA5MA"`
	Name      string `query:"name" required:"true" doc:"The name of the spawn." example:"pages"`
	After     string `query:"after" doc:"The value of next from the previous page."`
	Limit     int32  `query:"limit" default:"1000" minimum:"1" maximum:"1000" doc:"Children in a page."`
	Failed    bool   `query:"failed" doc:"Lists only those that have ended without completing."`
}

func (h *journalHandler) register(api *router) {
	const one = "/api/v1/jobs/{reference}"
	tags := []string{"jobs"}
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "signal-job", Method: http.MethodPost, Path: one + "/signals", Tags: tags, Summary: "Send a signal to a job",
		Errors: []int{http.StatusNotFound, http.StatusConflict},
		Description: "The job keeps the signal until it waits for it, even while it is delayed. The first signal of each name counts, so " +
			"the request is safe to retry. A new one gets 409 if the job is completed or canceled.",
		RequestBody: requiredBody("The signal.", wire.SignalRequest{Name: "approved", Value: json.RawMessage(`{"by":"accounting"}`)}),
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.SignalResponse](api, "The job has the signal.", wire.SignalResponse{})},
	}, h.signal)
	h.registerMailbox(api)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-journal", Method: http.MethodGet, Path: one + "/journal", Tags: tags, Errors: []int{http.StatusNotFound},
		Summary:     "List the steps, waits, signals and spawns of a job",
		Description: "The journal follows a job through redrives, and is deleted with it.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.JournalPage](api, "A page of entries.",
			wire.JournalPage{Entries: []wire.JournalEntry{exampleStep}})},
	}, h.entries)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-children", Method: http.MethodGet, Path: one + "/children", Tags: tags, Errors: []int{http.StatusNotFound},
		Summary:     "List the children of a job",
		Description: "A child's result appears shortly after its end, and stays as long as the parent.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.ChildPage](api, "A page of children.", wire.ChildPage{Children: []wire.Child{{
			Reference: wire.Reference("pages", "Default-0", "page-1", wire.AtOffset(17)), State: "completed", Output: json.RawMessage(`{"words":412}`)}}})},
	}, h.children)
}

// checkReference rejects what cannot be a reference or be sent to the database, and returns the queue that it names.
func checkReference(reference string, texts ...named) (queue string, err error) {
	fields, err := base64.RawURLEncoding.DecodeString(reference)
	queue, _, _ = strings.Cut(string(fields), "\x1f")
	if err != nil || codec.CheckText(queue) != "" {
		return "", wire.BadField("reference", "is not one that a push has returned")
	}
	if invalid := checkNames(texts...); invalid != nil {
		return "", invalid
	}
	return queue, nil
}

// sealValue checks the value of a step or signal, and returns the text to store: the value, or its envelope if the queue is encrypted.
func (h *journalHandler) sealValue(ctx context.Context, kind, name string, value json.RawMessage, encrypted bool) (string, error) {
	switch {
	case len(value) == 0 || string(value) == "null":
		return "null", nil
	case len(value) > maxJournalValue:
		tooLarge := wire.NewError(http.StatusRequestEntityTooLarge, "", fmt.Sprintf("the value of %s %s is larger than 1 MiB", kind, codec.AppendText(nil, name)))
		tooLarge.Invalid = "value"
		return "", tooLarge
	case !codec.IsPayload(value):
		return "", wire.BadField("value", "is nested too deeply")
	case encrypted && !h.keyring.HasKey():
		return "", h.keyring.RequireKey()
	}
	return h.keyring.For(auth.Tenant(ctx)).Prepare(string(value), encrypted), nil
}

// storeValue calls store with the result of sealValue.
func (h *journalHandler) storeValue(ctx context.Context, kind, name string, value json.RawMessage, encrypted bool,
	store func(context.Context, db.Querier, []byte) (existed bool, err error)) error {
	stored, err := h.sealValue(ctx, kind, name, value, encrypted)
	if err != nil {
		return err
	}
	var existed bool
	err = h.pool.WriteLocally(ctx, func(ctx context.Context, q db.Querier) (err error) {
		existed, err = store(ctx, q, []byte(stored))
		return err
	})
	if err == nil && existed { // the commit of a new entry has already waited for the standby
		return h.pool.CallConn(ctx, h.pool.AwaitReplication)
	}
	if err != nil && !encrypted && dberr.From(err).Code == "QN409" && dberr.From(err).Detail == "value" {
		return h.storeValue(ctx, kind, name, value, true, store) // the queue has just become encrypted
	}
	return err
}

// openResult decrypts a stored value or error in place. It clears encrypted unless this server lacks the key. Without
// that flag, a text that no key decrypts is the application's own, and stays as it is.
func openResult(cipher encryption.Cipher, value *json.RawMessage, failure *string, encrypted *bool) {
	text, hasValue := cipher.TryDecrypt(string(*value))
	reason := codec.Deref(failure)
	hasReason := cipher.DecryptErrors(&reason)
	if failure != nil && (hasReason || *encrypted) {
		*failure = reason
	}
	*value, *encrypted = json.RawMessage(text), *encrypted && (!hasValue || !hasReason)
}

func (h *journalHandler) signal(ctx context.Context, in *signalInput) (*typedReply[wire.SignalResponse], error) {
	queue, err := checkReference(in.Reference, named{"name", in.Body.Name})
	if err != nil {
		return nil, err
	}
	tenant := auth.Tenant(ctx)
	args := db.SignalJobParams{Reference: in.Reference, Name: in.Body.Name, TenantID: &tenant}
	var response wire.SignalResponse
	encrypted, err := h.keyring.EncryptedQueues(ctx, tenant, []string{queue})
	if err == nil {
		err = h.storeValue(ctx, "signal", args.Name, in.Body.Value, encrypted[queue], func(ctx context.Context, q db.Querier, value []byte) (_ bool, err error) {
			args.Value = value
			response.Duplicate, err = q.SignalJob(ctx, args)
			return response.Duplicate, err
		})
	}
	if err != nil {
		return nil, h.fail(ctx, "signal a job", err)
	}
	return &typedReply[wire.SignalResponse]{response}, nil
}

func (h *journalHandler) entries(ctx context.Context, in *journalInput) (*typedReply[wire.JournalPage], error) {
	if _, err := checkReference(in.Reference, named{"after", in.After}); err != nil {
		return nil, err
	}
	args := db.GetJournalParams{Reference: in.Reference, After: &in.After, MaxRows: in.Limit, TenantID: new(auth.Tenant(ctx))}
	page, err := readDocument[wire.JournalPage](ctx, h.base, "read a journal", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.GetJournal(ctx, args)
	})
	for i := range page.Entries {
		entry := &page.Entries[i]
		openResult(h.keyring.For(auth.Tenant(ctx)), &entry.Value, entry.Error, &entry.Encrypted)
	}
	return &typedReply[wire.JournalPage]{page}, err
}

func (h *journalHandler) children(ctx context.Context, in *childrenInput) (*typedReply[wire.ChildPage], error) {
	if _, err := checkReference(in.Reference, named{"name", in.Name}, named{"after", in.After}); err != nil {
		return nil, err
	}
	args := db.ListChildrenParams{Reference: in.Reference, Name: in.Name, After: &in.After, MaxRows: in.Limit, Failed: in.Failed, TenantID: new(auth.Tenant(ctx))}
	page, err := readDocument[wire.ChildPage](ctx, h.base, "list children", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.ListChildren(ctx, args)
	})
	for i := range page.Children {
		child := &page.Children[i]
		openResult(h.keyring.For(auth.Tenant(ctx)), &child.Output, child.Error, &child.Encrypted)
		if child.Encrypted && !pool.IsDirect(ctx) {
			return nil, errUnreadableJournal
		}
	}
	return &typedReply[wire.ChildPage]{page}, err
}

package httpapi

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/input"
)

// warningHeader reports input that was ignored or replaced by a default.
const warningHeader = "Regent-Warning"

// maxWarnings limits the warnings of one response.
const maxWarnings = 20

// An effect is the worst that an operation can do if a part of its request is ignored.
type effect int

const (
	reads       effect = iota
	changes            // it must not ignore a request for a dry run
	removes            // it deletes, cancels, moves or repeats something, so it must not ignore a filter either
	removesMany        // any unknown parameter may be meant as a filter
)

// harmlessVerbs begin the ids of the operations that only change. An operation with any other verb counts as one that removes.
var harmlessVerbs = []string{"ack", "apply", "commit", "configure", "define", "enqueue", "ensure", "extend", "fire", "get", "list", "pause",
	"pop", "push", "put", "record", "refresh", "refuse", "register", "report", "reserve", "resume", "set", "transaction", "wait"}

// filterNames narrow some operation, so a caller may expect them to narrow any.
var filterNames = []string{"queue", "task", "namespace", "partition", "partitionId", "group", "consumerGroup", "onlyGroup", "state", "status",
	"error", "match", "text", "signature", "id", "transactionId", "key", "offset", "from", "to", "since", "until", "before", "after",
	"olderThan", "limit", "filter"}

// inputRules decide what happens to the parameters and members that an operation does not use. Every route has them.
type inputRules struct {
	effect          effect
	params, members []string // of the query string, and at the top of the body
	lists           []string // the parameters that can be repeated
	body            *huma.Schema
	schemas         huma.Registry
	value           valueLimit
	maxBytes        int64 // see maxBodyBytes
	scansBody       bool  // the handler reads the body in one pass, and reports unknown members itself
}

// describe completes the rules from an operation as Huma has documented it.
func (u *inputRules) describe(op *huma.Operation, rule auth.Rule) {
	for _, p := range op.Parameters {
		if p.In == "query" {
			u.params = append(u.params, p.Name)
		}
		if p.Schema != nil && p.Schema.Type == huma.TypeArray {
			u.lists = append(u.lists, p.Name)
		}
	}
	u.body = &huma.Schema{Properties: map[string]*huma.Schema{}}
	if op.RequestBody != nil {
		u.body = u.resolve(op.RequestBody.Content["application/json"].Schema)
	}
	u.members = memberNames(u.body)
	u.maxBytes = u.maxBodyBytes(op)
	switch verb, _, _ := strings.Cut(op.OperationID, "-"); {
	case op.Method == http.MethodGet && verb != "pop", rule == auth.ReadOnly, rule == auth.Public:
		u.effect = reads
	case slices.Contains(u.members, "all"):
		u.effect = removesMany
	case slices.Contains(harmlessVerbs, verb):
		u.effect = changes
	default:
		u.effect = removes
	}
}

func (u *inputRules) resolve(schema *huma.Schema) *huma.Schema {
	if schema != nil && schema.Ref != "" {
		return u.schemas.SchemaFromRef(schema.Ref)
	}
	return schema
}

// An inputCheck applies the rules to one request.
type inputCheck struct {
	*inputRules
	op       *huma.Operation
	request  *http.Request
	given    map[string]string // the short values at the top of the body
	warnings []string
}

// check is the middleware of the operation.
func (u *inputRules) check(ctx huma.Context, next func(huma.Context)) {
	r, w := humago.Unwrap(ctx)
	c := inputCheck{inputRules: u, op: ctx.Operation(), request: r}
	var invalid *wire.Error
	mayBeTooLarge := u.maxBytes > 0 && (r.ContentLength < 0 || r.ContentLength >= u.maxBytes)
	if r.ContentLength != 0 && !u.scansBody || mayBeTooLarge {
		if body := peekBody(ctx, r, u.maxBytes); u.maxBytes > 0 && int64(len(body)) >= u.maxBytes {
			invalid = u.bodyTooLarge(c.op)
		} else if !u.scansBody {
			invalid = c.checkBody(body)
		}
	}
	if invalid == nil && r.URL.RawQuery != "" && (u.params != nil || r.Method != http.MethodGet) {
		invalid = c.normalizeQuery()
	}
	if invalid != nil {
		writeError(w, invalid)
		return
	}
	for _, warning := range c.warnings {
		w.Header().Add(warningHeader, warning)
	}
	next(ctx)
}

// checkScanned checks a body whose handler reports unknown members. It scans it again only if it may ask for a dry run.
func (u *inputRules) checkScanned(op *huma.Operation, body []byte) *wire.Error {
	if u.effect < removes && !bytes.Contains(body, []byte(`"dry`)) && !bytes.Contains(body, []byte("Dry")) && !bytes.Contains(body, []byte("DRY")) {
		return nil
	}
	invalid := (&inputCheck{inputRules: u, op: op}).checkBody(body)
	if invalid != nil && op.Path == kvKeyPath {
		if _, inPath := input.Match(invalid.Invalid, "op", "ns", "namespace", "key"); inPath {
			return nil // the handler refuses these with a reason of their own
		}
	}
	return invalid
}

// maxUnusedBody is how much is examined of a body for which the operation has no use.
const maxUnusedBody = 64 << 10

// peekBody returns the body, and leaves it and any error for Huma to read. It stops at maxBytes, unless that is 0.
func peekBody(ctx huma.Context, r *http.Request, maxBytes int64) []byte {
	op := ctx.Operation()
	limit := op.MaxBodyBytes + 1 // the further byte shows that a body is too large
	if op.BodyReadTimeout > 0 {
		_ = ctx.SetReadDeadline(time.Now().Add(op.BodyReadTimeout))
	}
	if op.RequestBody == nil {
		body, _ := io.ReadAll(io.LimitReader(r.Body, min(limit, maxUnusedBody)))
		// Until the body is read, net/http does not notice a disconnect, and a pop would claim messages for nobody.
		_, _ = io.CopyN(io.Discard, r.Body, limit)
		_ = ctx.SetReadDeadline(time.Time{})
		return body
	}
	body, err := io.ReadAll(io.LimitReader(r.Body, min(limit, cmp.Or(maxBytes, limit))))
	if err != nil {
		r.Body = failedBody{r.Body, err}
		return nil
	}
	r.Body = io.NopCloser(bytes.NewReader(body)) // net/http closes the original
	return body
}

type failedBody struct {
	io.Closer
	err error
}

func (b failedBody) Read([]byte) (int, error) { return 0, b.err }

// ignore warns of a parameter or member that has no effect. It returns an error instead if the operation would then do
// more than the request asks for. known are the names that belong where it stands.
func (c *inputCheck) ignore(kind, name, value string, known []string) *wire.Error {
	text := unknownName(kind, name, known)
	if _, ok := input.Match(name, c.members...); ok && kind == "parameter" {
		text = fmt.Sprintf("%+.64q belongs in the body, not in the query string", name)
	} else if _, ok := input.Match(name, c.params...); ok && kind == "member" {
		text = fmt.Sprintf("%+.64q belongs in the query string, not in the body", name)
	}
	if input.IsLookalike(name, known...) || c.isHarmful(kind, name, value) && !c.isApplied(name, value) {
		return refuseName(name, text)
	}
	c.warn(text)
	return nil
}

func (c *inputCheck) isHarmful(kind, name, value string) bool {
	switch {
	case c.effect == reads, kind == "member" && value == "null":
		return false
	case isMisspelled(name, []string{"dryRun"}):
		wanted, err := input.Bool(value)
		return wanted || err != nil
	}
	return c.effect == removesMany || c.effect == removes && isMisspelled(name, slices.Concat(filterNames, c.params, c.members))
}

// isApplied reports whether the request also gives this value where it belongs.
func (c *inputCheck) isApplied(name, value string) bool {
	if c.request == nil || value == "" {
		return false
	}
	return value == c.given[name] || value == c.request.PathValue(strings.Replace(name, "consumerGroup", "group", 1)) ||
		slices.Contains(c.params, name) && value == c.request.URL.Query().Get(name)
}

func (c *inputCheck) warn(text string) {
	if len(c.warnings) < maxWarnings && !slices.Contains(c.warnings, text) {
		c.warnings = append(c.warnings, text)
	}
}

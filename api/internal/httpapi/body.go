package httpapi

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/klauspost/compress/gzip"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/input"
)

const byteOrderMark = "\xef\xbb\xbf"

// withDecodedBody returns a request whose body is decompressed and has no byte order mark.
// Size limits further down apply to the decoded bytes.
func withDecodedBody(r *http.Request) *http.Request {
	if r.ContentLength == 0 {
		return r
	}
	encoding := strings.ToLower(r.Header.Get("Content-Encoding"))
	decoded := *r
	body := &decodedBody{ReadCloser: r.Body, gzipped: encoding == "gzip" || encoding == "x-gzip"}
	if decoded.Body = body; body.gzipped {
		decoded.ContentLength = -1 // unknown
	}
	return &decoded
}

// decodedBody reads nothing before its first Read, when the caller is authenticated and the read deadline is set.
type decodedBody struct {
	io.ReadCloser
	gzipped bool
	text    *bufio.Reader
}

func (b *decodedBody) Read(p []byte) (n int, err error) {
	if b.text == nil {
		err = b.open()
	}
	if err == nil {
		n, err = b.text.Read(p)
	}
	if b.gzipped && err != nil && err != io.EOF && !errors.Is(err, os.ErrDeadlineExceeded) {
		err = wire.BadRequest("bad body: Content-Encoding is gzip, but the body is not valid gzip")
	}
	return n, err
}

func (b *decodedBody) open() (err error) {
	var source io.Reader = b.ReadCloser
	if b.gzipped {
		if source, err = gzip.NewReader(source); err != nil {
			return err
		}
	}
	b.text = bufio.NewReaderSize(source, len(byteOrderMark))
	start, err := b.text.Peek(len(byteOrderMark))
	if string(start) == byteOrderMark {
		_, err = b.text.Discard(len(start))
	}
	if err == io.EOF {
		return nil
	}
	return err
}

func isBlank(body []byte) bool { return len(bytes.TrimSpace(body)) == 0 }

// memberWarnings is embedded in the input of an operation that reports unknown body members in a header.
type memberWarnings struct{ response huma.Context }

const priorityHint = `give each message "headers": {"regent-priority": "high"}, in lower case`

// Resolve implements huma.Resolver.
func (m *memberWarnings) Resolve(ctx huma.Context) []error {
	m.response = ctx
	if ctx.Header(wire.PriorityHeader) != "" {
		ctx.AppendHeader(warningHeader, "the HTTP header Regent-Priority is ignored; "+priorityHint)
	}
	return nil
}

// conditions are the members without which a write would be applied unconditionally.
var conditions = []string{"leaseId", "requiredLeases"}

// checkUnknown refuses an unknown member that is plainly meant as a known one or as a condition, and warns of the others.
func (m *memberWarnings) checkUnknown(unknown, known []string) error {
	for _, name := range unknown {
		if input.IsLookalike(name, known...) || !slices.Contains(known, name) && isMisspelled(name, conditions) {
			return refuseName(name, unknownName("member", name, known))
		}
	}
	m.warnOf(unknown, known)
	return nil
}

// messageMembers are the member names of the requests that carry messages.
var messageMembers = codec.MemberNames(wire.PushRequest{}, wire.AckRequest{}, wire.AckBatchRequest{}, wire.TransactionRequest{},
	wire.FetchRequest{}, wire.ChangedRequest{}, wire.ExtendRequest{})

// checkIgnored is checkUnknown for one of those requests. A member of another one, in any spelling, merely has no effect.
func (m *memberWarnings) checkIgnored(ignored []string) error {
	var names []string
	for _, name := range ignored {
		if documented, misplaced := input.Match(name, messageMembers...); misplaced {
			name = documented
		}
		names = append(names, name)
	}
	slices.Sort(names)
	return m.checkUnknown(slices.Compact(names), messageMembers)
}

// refuseName returns the error for a parameter, member or option that must not be ignored.
func refuseName(name, text string) *wire.Error {
	refusal := wire.BadRequest(text)
	refusal.Invalid = wire.Clip(strings.ToValidUTF8(name, "?"), 64)
	return refusal
}

func (m *memberWarnings) warnOf(unknown, known []string) {
	for _, name := range unknown[:min(len(unknown), maxWarnings)] {
		warning := unknownName("member", name, known)
		if strings.EqualFold(name, "priority") || strings.EqualFold(name, wire.PriorityHeader) {
			warning = fmt.Sprintf("%q sets no priority; %s", name, priorityHint)
		} else if slices.Contains(known, name) {
			warning = fmt.Sprintf("member %q has no effect here", name)
		}
		m.response.AppendHeader(warningHeader, warning)
	}
}

package regent

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"regent.local/regent/api/sdk/go/rest"
)

// version is that of this client. Version 0.N.0 is release N.
const version = "0.10.0"

var release, _ = strconv.Atoi(strings.Split(version, ".")[1])

const releaseHeader = "Regent-Release"

// CodeUnsupported is the Code of an *Error if the server or the schema is older than this client, or if a client from
// regenttest.Capture does not support a call.
const CodeUnsupported = "unsupported"

func unsupported(text string) *Error {
	return &Error{Status: http.StatusNotImplemented, Code: CodeUnsupported, Text: text}
}

// isOlderServer reports whether a releaseGuard has refused a request.
func isOlderServer(err error) bool {
	response, ok := errors.AsType[*Error](err)
	return ok && response.Status == http.StatusNotImplemented && response.Code == CodeUnsupported
}

// releaseGuard sends all requests of a client. It refuses them if the server is older than the client, because such a
// server could ignore a part of a request. Until a response has passed, each request is preceded by one for /livez.
// It also refuses the responses that recognize does. The TypeScript and Python clients have the same rules.
type releaseGuard struct {
	server string
	next   rest.HttpRequestDoer
	passed atomic.Bool

	mu      sync.Mutex
	running *releaseCheck // or nil
}

// releaseCheck is a request for /livez, whose result concurrent callers share. Read it after done is closed.
type releaseCheck struct {
	done chan struct{}
	// older is the release of the server if it is older than the client, or else 0.
	older int
	// interrupted means that the context of its sender has ended, so that the other callers must ask again.
	interrupted bool
}

// Do implements rest.HttpRequestDoer.
func (g *releaseGuard) Do(r *http.Request) (*http.Response, error) {
	if err := g.check(r); err != nil {
		if r.Body != nil {
			r.Body.Close()
		}
		return nil, err
	}
	response, err := g.next.Do(r)
	if err != nil {
		return nil, err
	}
	if !g.passed.Load() {
		g.observe(response)
	}
	if err := recognize(r, response); err != nil {
		return nil, err
	}
	return response, nil
}

// check returns an error if r must not be sent. If the server's release remains unknown, r gets its own result.
func (g *releaseGuard) check(r *http.Request) error {
	for !g.passed.Load() {
		check, isSender := g.join()
		if isSender {
			g.ask(r, check)
		}
		select {
		case <-check.done:
		case <-r.Context().Done():
		}
		switch {
		case r.Context().Err() != nil:
			return r.Context().Err()
		case check.older > 0:
			return unsupported(fmt.Sprintf("the server is Regent 0.%d.0, but this client needs 0.%d.0 or later; upgrade the server first", check.older, release))
		case !check.interrupted:
			return nil
		}
	}
	return nil
}

// join returns the running check, or a new one that the caller must send.
func (g *releaseGuard) join() (_ *releaseCheck, isSender bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if isSender = g.running == nil; isSender {
		g.running = &releaseCheck{done: make(chan struct{})}
	}
	return g.running, isSender
}

// ask sends a check with the context, the host and the headers of r.
func (g *releaseGuard) ask(r *http.Request, check *releaseCheck) {
	defer func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.running, check.interrupted = nil, r.Context().Err() != nil
		close(check.done)
	}()
	livez, _ := rest.NewGetLivezRequest(g.server) // r was built from the same URL
	livez.Host, livez.Header = r.Host, r.Header.Clone()
	livez.Header.Del("Content-Type")
	response, err := g.next.Do(livez.WithContext(r.Context()))
	if err != nil {
		return
	}
	defer response.Body.Close()
	check.older = g.observe(response)
	_, _ = io.Copy(io.Discard, response.Body) // so that the connection can be reused
}

// observe records whether a response passes, and returns its release if that is older than the client's, or else 0. A
// response without a release comes from a mock or a proxy. It passes unless it may stand for a server that is down.
func (g *releaseGuard) observe(r *http.Response) (older int) {
	named, _ := strconv.Atoi(r.Header.Get(releaseHeader))
	if named > 0 && named < release {
		return named
	}
	if named >= release || r.StatusCode < http.StatusInternalServerError {
		g.passed.Store(true)
	}
	return 0
}

package regent

import (
	"context"
	"errors"
	"net/http"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// A proxy can refuse a request itself for two reasons, and its response is the same for both. Either it has no server
// for a while, as during a deployment, or it passes only the routes that it knows. A worker therefore goes by the request:
//
//   - One that the worker cannot do without, such as a pop or an ack, is retried; see proxyOutage.
//   - One whose fallback loses something, such as that for an output, is given up only if the server can be reached
//     meanwhile; see sendOptional.
//   - The others use their fallback at once, and ask again later.
//
// The TypeScript and Python clients have the same rules.

const (
	// proxyPatience limits the retries, so that a lasting refusal still ends the worker with its error.
	proxyPatience = 5 * time.Minute
	// credentialsPatience replaces it for status 401, because an application may renew its token when Consume has failed.
	credentialsPatience = 10 * time.Second
)

// isProxyRefusal reports whether a response that would reject a request is not Regent's.
func isProxyRefusal(err error) bool {
	response, ok := errors.AsType[*Error](err)
	return ok && response.proxyRefusal
}

// proxyOutage measures for how long a proxy has refused every attempt at one request.
type proxyOutage struct{ since time.Time }

// mayPass takes the result of each attempt, and reports whether it is a refusal that is still worth retrying.
func (o *proxyOutage) mayPass(err error) bool {
	if !isProxyRefusal(err) {
		o.since = time.Time{}
		return false
	}
	if o.since.IsZero() {
		o.since = time.Now()
	}
	if hasStatus(err, http.StatusUnauthorized) {
		return time.Since(o.since) < credentialsPatience
	}
	return time.Since(o.since) < proxyPatience
}

// isFinal takes the error of each attempt, and reports whether another is pointless. If the very first response is a
// proxy's refusal, the URL is probably wrong.
func (o *proxyOutage) isFinal(err error, attempt int, hasReachedServer bool) bool {
	mayPass := o.mayPass(err)
	if isProxyRefusal(err) {
		return !mayPass || attempt == 1 && !hasReachedServer
	}
	return rejected(err) || isOlderServer(err)
}

// sendOptional makes one attempt at a request that has a fallback. If a proxy refuses it, a request without acks shows
// whether the server can be reached. If not, the error is retryable. If so, the outage may just have ended.
func (w *worker) sendOptional(ctx context.Context, send func() error) error {
	if err := send(); !isProxyRefusal(err) {
		return err
	}
	_, err := post[any](ctx, w.client.once(), transient, w.client.AckBatchWithBody, rest.AckBatchRequest{Acknowledgments: []rest.AckItem{}})
	if refusal, ok := errors.AsType[*Error](err); ok && refusal.proxyRefusal {
		refusal.Retryable = true
	}
	if err != nil && !rejected(err) {
		return err
	}
	return send()
}

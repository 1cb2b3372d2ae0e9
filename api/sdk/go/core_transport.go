package regent

import (
	"net/http"
	"sync"
)

// maxIdleConnections is how many idle connections are kept for each server. With net/http's default
// of two, most concurrent requests would open a connection and close it again.
const maxIdleConnections = 1024

// standardTransport is http.DefaultTransport as it was when the program started, or nil if another
// package had already wrapped it.
var standardTransport, _ = http.DefaultTransport.(*http.Transport)

// pooledTransport is shared by all clients. It is copied on first use, so that it has the proxy and
// TLS settings that the program has made by then.
var pooledTransport = sync.OnceValue(func() *http.Transport {
	t := standardTransport.Clone()
	if t.MaxIdleConnsPerHost == 0 {
		t.MaxIdleConns, t.MaxIdleConnsPerHost = 0, maxIdleConnections
	}
	return t
})

// defaultTransport uses pooledTransport, unless the program has replaced http.DefaultTransport.
type defaultTransport struct{}

func (defaultTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if t, ok := http.DefaultTransport.(*http.Transport); ok && t == standardTransport {
		return pooledTransport().RoundTrip(r)
	}
	return http.DefaultTransport.RoundTrip(r)
}

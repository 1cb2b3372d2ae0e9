package regentserver

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	regent "regent.local/regent/api/sdk/go"
)

const closedText = "the embedded server is closed"

// ErrClosed is matched by the errors of a client whose server has been closed. They are not retried, and end Consume.
var ErrClosed error = &regent.Error{Status: http.StatusGone, Code: "closed", Text: closedText}

// Client returns a client that calls the server without a port. If the server's settings require keys or tokens,
// pass regent.WithToken. Do not pass regent.WithHTTPClient.
func (s *Server) Client(options ...regent.Option) *regent.Client {
	local := regent.WithHTTPClient(&http.Client{Transport: localTransport{s}})
	client, err := regent.New("http://localhost", append(options[:len(options):len(options)], local)...)
	if err != nil {
		panic(err) // the URL is valid, and no option fails
	}
	return client
}

type localTransport struct{ server *Server }

func (t localTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if !t.server.requests.areRefused() {
		return t.server.local.transport.RoundTrip(r)
	}
	if r.Body != nil {
		_ = r.Body.Close()
	}
	return nil, ErrClosed
}

// localServer speaks HTTP over connections in memory. Calling the handler directly would be faster, but this way
// cancellation, deadlines, streamed bodies and panics behave exactly as they do over a network.
type localServer struct {
	web       *http.Server
	transport *http.Transport
	served    chan struct{}
}

func serveLocally(handler http.Handler, log *slog.Logger) *localServer {
	listener := &pipeListener{conns: make(chan net.Conn), closed: make(chan struct{})}
	l := &localServer{
		web: &http.Server{Handler: handler, ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelDebug)},
		transport: &http.Transport{
			DialContext: listener.dial, DisableCompression: true, MaxIdleConnsPerHost: 1024, IdleConnTimeout: time.Minute,
		},
		served: make(chan struct{}),
	}
	go func() {
		defer close(l.served)
		_ = l.web.Serve(listener) // it fails only by being stopped
	}()
	return l
}

// stop waits until the clients have their responses or ctx ends, and closes the connections.
func (l *localServer) stop(ctx context.Context) error {
	// Shutdown would wait five seconds for a connection that has never carried a request.
	l.transport.CloseIdleConnections()
	err := l.web.Shutdown(ctx)
	_ = l.web.Close()
	<-l.served
	return err
}

// pipeListener accepts the connections that its method dial makes.
type pipeListener struct {
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

func (l *pipeListener) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	client, server := net.Pipe()
	select {
	case l.conns <- server:
		return client, nil
	case <-l.closed:
		return nil, ErrClosed
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (l *pipeListener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *pipeListener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return nil
}

func (l *pipeListener) Addr() net.Addr { return &net.UnixAddr{Net: "pipe", Name: "pipe"} }

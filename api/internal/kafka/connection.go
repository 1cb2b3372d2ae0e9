package kafka

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/admission"
)

const (
	// maxPipelined limits the requests of a connection that have been read and wait for their turn.
	maxPipelined = 16
	// maxAnonymousBytes limits a request before authentication.
	maxAnonymousBytes = 64 << 10
	// idleTimeout is Kafka's connections.max.idle.ms. Clients close their idle connections a minute earlier.
	idleTimeout = 10 * time.Minute
	// lingerTimeout limits the wait for a producer to read its last responses.
	lingerTimeout = time.Second
)

// connection is one client. One goroutine reads its requests, and another answers them in order. Because reading goes
// on meanwhile, pipelined Produce requests share a commit, and a waiting request notices that its client has gone.
type connection struct {
	*Listener
	software string // the client's library, if ApiVersions has named it; used only by the answering goroutine

	// These are used only by the answering goroutine, too.
	topicNames   map[uuid.UUID]string // of the ids in its Fetch requests
	idle         *idleFetch           // its previous Fetch request, if that found nothing
	committedSum int64                // one more than the sum of the offsets in its previous OffsetCommit request
	failed       bool                 // a request has failed, so no further response may be sent

	socket net.Conn
	ctx    context.Context // ends when no further request will be read
	cancel context.CancelFunc
	login  login // used only by the reading goroutine
	order  batchOrder

	abandoned atomic.Bool // ctx ended at least abandonAfter ago

	allowance admission.Allowance
	response  *admission.Hold // the memory of the response that is being built or sent
}

var errStalled = errors.New("the client is slow to send a request or to read a response, and others wait for its memory")

// reply produces the response to a request, or nil if there is none. An error closes the connection, after the response.
type reply func() (frame []byte, err error)

func (l *Listener) serveConnection(ctx context.Context, plain net.Conn) {
	socket := plain
	if l.cfg.TLS != nil {
		socket = tls.Server(plain, l.cfg.TLS)
	}
	defer socket.Close()
	l.stats.connections.Inc()
	defer l.stats.connections.Dec()
	c := &connection{Listener: l, socket: socket, login: login{deadline: time.Now().Add(l.cfg.LoginTimeout)}}
	c.ctx, c.cancel = context.WithCancel(ctx)
	c.response = c.hold(l.memory.responses)
	interrupted := make(chan struct{})
	context.AfterFunc(c.ctx, func() {
		_ = socket.SetReadDeadline(time.Unix(1, 0))
		close(interrupted)
		time.AfterFunc(abandonAfter, func() { c.abandoned.Store(true) })
	})
	_ = socket.SetWriteDeadline(c.login.deadline) // for the TLS handshake
	replies := make(chan reply, maxPipelined)
	go func() {
		defer close(replies)
		defer c.cancel()
		c.closeOn(func() error { return c.readRequests(replies) })
	}()
	for next := range replies {
		c.closeOn(func() error { return c.send(next) })
	}
	// Closing a socket that has unread requests resets it. A producer can then lose the last responses, and would send
	// batches again that are stored. So it is told of the end first, and has a moment to close its side.
	if writer, ok := socket.(interface{ CloseWrite() error }); ok && c.order.latest != nil && writer.CloseWrite() == nil {
		<-interrupted
		_ = plain.SetReadDeadline(time.Now().Add(lingerTimeout))
		_, _ = io.Copy(io.Discard, plain)
	}
}

// closeOn runs f and ends the connection if it fails. A panic ends only this connection, as it would over HTTP.
func (c *connection) closeOn(f func() error) {
	defer func() {
		if failure := recover(); failure != nil {
			c.Log.Error("a Kafka request failed unexpectedly", "panic", failure, "stack", string(debug.Stack()))
			c.socket.Close()
		}
	}()
	err := f()
	if err == nil {
		return
	}
	if !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) && !errors.As(err, new(*net.OpError)) {
		c.logRefusal("closed a Kafka connection", err)
	}
	c.cancel()
}

// send answers one request. After a failure the remaining requests still run, because the client may not expect an
// answer, but none is sent: the client would take it for that of the failed request.
func (c *connection) send(next reply) error {
	defer c.response.Release()
	frame, err := next()
	if frame != nil && !c.failed {
		c.response.Refund(c.response.Bytes() - cap(frame))
		defer c.watchTransfer(c.response, func() { c.socket.Close() })()
		_ = c.socket.SetWriteDeadline(time.Now().Add(c.cfg.BodyTimeout))
		if _, failure := c.socket.Write(frame); failure != nil {
			err = failure
			c.socket.Close()
		}
	}
	c.failed = c.failed || err != nil
	return err
}

func (c *connection) readRequests(replies chan<- reply) error {
	in := bufio.NewReader(c.socket)
	for {
		if err := c.readRequest(in, replies); err != nil {
			return err
		}
	}
}

// readRequest begins the next request. Its reply takes over its memory.
func (c *connection) readRequest(in *bufio.Reader, replies chan<- reply) error {
	raw, decoded := c.hold(c.memory.frames), c.hold(c.memory.decoded)
	release := func() {
		raw.Release()
		decoded.Release()
	}
	var next reply
	defer func() {
		if next == nil {
			release()
		}
	}()
	frame, err := c.readFrame(in, raw)
	if err != nil {
		return err
	}
	if next, err = c.begin(frame, decoded); err != nil {
		return err
	}
	replies <- func() ([]byte, error) {
		defer release()
		return next()
	}
	return nil
}

// readFrame reads one request, as soon as there is memory for it.
func (c *connection) readFrame(in *bufio.Reader, charge *admission.Hold) ([]byte, error) {
	limit, deadline, bodyDeadline := c.cfg.MaxBytes, time.Now().Add(idleTimeout), never
	if c.isAnonymous() {
		limit, deadline, bodyDeadline = maxAnonymousBytes, c.login.deadline, c.login.deadline
	}
	var prefix [4]byte
	c.readUntil(deadline)
	if _, err := io.ReadFull(in, prefix[:]); err != nil {
		return nil, err
	}
	size := int64(binary.BigEndian.Uint32(prefix[:]))
	if size > limit {
		return nil, fmt.Errorf("a request of %d bytes exceeds the limit of %d; check that the client speaks "+
			"Kafka's protocol with the right security.protocol, or lower max.request.size", size, limit)
	}
	if err := charge.Reserve(int(size)); err != nil {
		return nil, err
	}
	defer c.watchTransfer(charge, c.cancel)()
	if end := time.Now().Add(c.cfg.BodyTimeout); end.Before(bodyDeadline) {
		bodyDeadline = end
	}
	c.readUntil(bodyDeadline)
	frame := make([]byte, size)
	_, err := io.ReadFull(in, frame)
	return frame, err
}

var never = time.Unix(1<<40, 0)

// readUntil sets the deadline for reading, unless that would undo the one that the end of the connection has set.
func (c *connection) readUntil(deadline time.Time) {
	if _ = c.socket.SetReadDeadline(deadline); c.ctx.Err() != nil {
		_ = c.socket.SetReadDeadline(time.Unix(1, 0))
	}
}

package cluster

import (
	"bytes"
	"io"
	"net"
	"sync"
	"sync/atomic"
)

// databaseProxy lies between the servers and PostgreSQL, where it can make a commit hang and reset all connections.
type databaseProxy struct {
	hang    atomic.Pointer[hang]
	clients sync.Map // the open connections
}

// hang stops the first call that stores a record with a certain key.
type hang struct {
	key []byte
	// Normally the call commits and its result is lost. A late call is itself delayed, and reaches PostgreSQL when the
	// hang ends, although its connection has been reset.
	late  bool
	began atomic.Bool
	ended chan struct{}
}

func (p *databaseProxy) relay(client, server net.Conn) (request, respond func()) {
	var committing atomic.Pointer[hang]
	request = func() {
		p.clients.Store(client, nil)
		defer p.clients.Delete(client)
		copyChunks(server, client, func(chunk []byte) {
			switch h := p.hang.Load(); {
			case h == nil || !bytes.Contains(chunk, h.key):
			case h.late:
				h.waitIfFirst()
			default:
				committing.Store(h)
			}
		})
	}
	respond = func() {
		copyChunks(client, server, func(chunk []byte) {
			// PostgreSQL sends the status of the batches together with the end of their transaction.
			if h := committing.Swap(nil); h != nil && bytes.Contains(chunk, []byte("stored")) {
				h.waitIfFirst()
			}
		})
	}
	return request, respond
}

func (h *hang) waitIfFirst() {
	if !h.began.Swap(true) {
		<-h.ended
	}
}

// copyChunks is io.Copy, but shows each chunk to inspect first.
func copyChunks(to io.Writer, from io.Reader, inspect func(chunk []byte)) {
	for buffer := make([]byte, 64<<10); ; {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		inspect(buffer[:n])
		if _, err := to.Write(buffer[:n]); err != nil {
			return
		}
	}
}

func (p *databaseProxy) resetAll() {
	for client := range p.clients.Range {
		socket := client.(*net.TCPConn)
		_ = socket.SetLinger(0)
		socket.Close()
	}
}

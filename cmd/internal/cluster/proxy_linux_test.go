package cluster

import (
	"context"
	"encoding/binary"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// counts holds numbers of events by name.
type counts struct {
	mu     sync.Mutex
	byName map[string]int
}

func newCounts() *counts { return &counts{byName: map[string]int{}} }

func (c *counts) add(name string, n int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.byName[name] += n
}

func (c *counts) snapshot() map[string]int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.byName)
}

// forward listens until the test ends. It connects each client to the first of the targets that accepts, and runs the
// two functions that relay returns for the two directions. When either ends, it closes both connections.
func forward(t *testing.T, targets func() []string, relay func(client, server net.Conn) (request, respond func())) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { listener.Close() })
	serve := func(client net.Conn) {
		defer client.Close()
		for _, target := range targets() {
			if server, err := net.Dial("tcp", target); err == nil {
				defer server.Close()
				open, end := context.WithCancel(context.Background())
				request, respond := relay(client, server)
				go func() { request(); end() }()
				go func() { respond(); end() }()
				<-open.Done()
				return
			}
		}
	}
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			go serve(client)
		}
	}()
	return listener.Addr().String()
}

// forwardToPrimary returns an address whose new connections go to the node that Patroni calls the primary. Those that
// exist stay where they are, as with HAProxy's defaults.
func (c *cluster) forwardToPrimary() string {
	return forward(c.t, func() []string {
		found := make(chan []string, len(c.nodes))
		for _, n := range c.nodes {
			go func() { // a frozen node does not answer
				if succeeds(n.API, "/primary", "") {
					found <- []string{n.Address}
				}
			}()
		}
		select {
		case primary := <-found:
			return primary
		case <-time.After(2 * time.Second):
			return nil
		}
	}, func(client, server net.Conn) (func(), func()) {
		return func() { _, _ = io.Copy(server, client) }, func() { _, _ = io.Copy(client, server) }
	})
}

// kafkaProxy gives each connection to a random server. To drop a response it closes the connection, so the server has
// done the work and the client does not know.
type kafkaProxy struct {
	address           string
	answered, dropped *counts // by the server's address; by the name of the request

	mu      sync.Mutex
	random  *rand.Rand
	doomed  []kmsg.Key // the next response to each of these is dropped
	servers []string
}

// dropOneIn is the rate at which responses are dropped throughout the test.
const dropOneIn = 100

func startKafkaProxy(t *testing.T, random *rand.Rand, servers ...string) *kafkaProxy {
	p := &kafkaProxy{answered: newCounts(), dropped: newCounts(), random: random, servers: servers}
	p.address = forward(t, p.shuffled, p.relay)
	return p
}

func (p *kafkaProxy) shuffled() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	first := p.random.IntN(len(p.servers))
	return slices.Concat(p.servers[first:], p.servers[:first])
}

func (p *kafkaProxy) relay(client, server net.Conn) (request, respond func()) {
	asked := make(chan kmsg.Key, 1000) // responses come in the order of the requests
	request = func() {
		copyFrames(server, client, func(frame []byte) bool {
			asked <- kmsg.Key(binary.BigEndian.Uint16(frame))
			return true
		})
	}
	respond = func() {
		copyFrames(client, server, func([]byte) bool {
			p.answered.add(server.RemoteAddr().String(), 1)
			return !p.drops(<-asked)
		})
	}
	return request, respond
}

// copyFrames copies requests or responses until a connection ends or passes returns false.
func copyFrames(to, from net.Conn, passes func(frame []byte) bool) {
	for size := make([]byte, 4); ; {
		if _, err := io.ReadFull(from, size); err != nil {
			return
		}
		frame := make([]byte, binary.BigEndian.Uint32(size))
		if _, err := io.ReadFull(from, frame); err != nil || !passes(frame) {
			return
		}
		if _, err := to.Write(slices.Concat(size, frame)); err != nil {
			return
		}
	}
}

func (p *kafkaProxy) drops(key kmsg.Key) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !slices.Contains(p.doomed, key) && p.random.IntN(dropOneIn) > 0 {
		return false
	}
	p.doomed = slices.DeleteFunc(p.doomed, func(k kmsg.Key) bool { return k == key })
	p.dropped.add(key.Name(), 1)
	return true
}

func (p *kafkaProxy) dropNext(keys ...kmsg.Key) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.doomed = slices.Clone(keys)
}

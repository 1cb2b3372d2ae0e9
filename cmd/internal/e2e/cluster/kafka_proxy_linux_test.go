package cluster

import (
	"encoding/binary"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// kafkaProxy gives each connection to a random server. To drop a response it closes the connection, so the server has
// done the work and the client does not know. It tells the ledger when a producer has a reason to send records again.
type kafkaProxy struct {
	address                    string
	ledger                     *kafkaLedger
	answered, dropped, refused *counts // by the server's address; by the name of the request; by the client id

	// While only load and locks are at work, no response is dropped, and a refused batch has certainly not been stored.
	onlyLoad atomic.Bool

	mu      sync.Mutex
	random  *rand.Rand
	doomed  []kmsg.Key // the next response to each of these is dropped
	servers []string
}

// dropOneIn is the rate at which responses are dropped throughout the test.
const dropOneIn = 100

func startKafkaProxy(t *testing.T, ledger *kafkaLedger, random *rand.Rand, servers ...string) *kafkaProxy {
	p := &kafkaProxy{ledger: ledger, answered: newCounts(), dropped: newCounts(), refused: newCounts(), random: random, servers: servers}
	p.address = forward(t, p.shuffled, p.relay)
	return p
}

func (p *kafkaProxy) shuffled() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	first := p.random.IntN(len(p.servers))
	return slices.Concat(p.servers[first:], p.servers[:first])
}

// journaled are the requests that the proxy decodes and adds to the journal. Producers send Metadata between their batches.
var journaled = []kmsg.Key{kmsg.Produce, kmsg.Metadata, kmsg.InitProducerID, kmsg.AddPartitionsToTxn, kmsg.TxnOffsetCommit, kmsg.EndTxn}

// exchange is a request that waits for its response.
type exchange struct {
	key             kmsg.Key
	clientID, label string
	records         []int
	response        kmsg.Response // nil unless the request is journaled
}

func (p *kafkaProxy) readRequest(route string, frame []byte) exchange {
	b := kbin.Reader{Src: frame}
	key, version, correlationID := kmsg.Key(b.Int16()), b.Int16(), b.Int32()
	e := exchange{key: key, clientID: b.String()}
	e.label = fmt.Sprintf("%s %s %s %d", route, e.clientID, key.Name(), correlationID)
	if slices.Contains(journaled, key) {
		request := key.Request()
		request.SetVersion(version)
		if request.IsFlexible() {
			kmsg.SkipTags(&b)
		}
		_ = request.ReadFrom(b.Src)
		e.records, e.response = p.ledger.journal.addRequest(e.label, request), request.ResponseKind()
	}
	return e
}

func (p *kafkaProxy) readResponse(e exchange, frame []byte) {
	if e.response == nil {
		return
	}
	b := kbin.Reader{Src: frame[4:]}
	if e.response.IsFlexible() {
		kmsg.SkipTags(&b)
	}
	_ = e.response.ReadFrom(b.Src)
	p.ledger.journal.addMessage(e.records, e.label+" answered", e.response)
}

// refusesBatch reports whether the response asks the producer to send a batch again.
func (e exchange) refusesBatch() bool {
	response, ok := e.response.(*kmsg.ProduceResponse)
	return ok && slices.ContainsFunc(response.Topics, func(t kmsg.ProduceResponseTopic) bool {
		return slices.ContainsFunc(t.Partitions, func(p kmsg.ProduceResponseTopicPartition) bool {
			return kerr.IsRetriable(kerr.ErrorForCode(p.ErrorCode))
		})
	})
}

func (p *kafkaProxy) relay(client, server net.Conn) (request, respond func()) {
	asked, clientLeft := make(chan exchange, 1000), make(chan struct{}) // responses come in the order of the requests
	route := fmt.Sprint(client.RemoteAddr(), ">", server.LocalAddr(), ">", server.RemoteAddr())
	var producer atomic.Pointer[string]
	// After a refusal, the server confirms all that it has stored. Any other end of a connection leaves outcomes unknown.
	var orderly atomic.Bool
	end := func(direction string) (isOrderly bool) {
		isOrderly = orderly.Load()
		if name := producer.Load(); name != nil {
			p.ledger.journal.add(nil, "%s %s: end of %s, %d unanswered, orderly %t", route, *name, direction, len(asked), isOrderly)
			if !isOrderly {
				p.ledger.note(*name, lostOutcome)
			}
		}
		return isOrderly
	}
	request = func() {
		defer close(clientLeft)
		copyFrames(server, client, func(frame []byte) bool {
			e := p.readRequest(route, frame)
			if e.key == kmsg.Produce && producer.Swap(&e.clientID) == nil {
				p.ledger.note(e.clientID, reconnection)
			}
			asked <- e
			return true
		})
		if end("requests") { // the server may have closed, but a slow client must still be able to read its responses
			_, _ = io.Copy(io.Discard, client)
		}
	}
	respond = func() {
		refused := false
		complete := copyFrames(client, server, func(frame []byte) bool {
			e := <-asked
			p.readResponse(e, frame)
			p.answered.add(server.RemoteAddr().String(), 1)
			if e.refusesBatch() {
				refused = true
				if p.refused.add(e.clientID, 1); !p.onlyLoad.Load() {
					p.ledger.note(e.clientID, lostOutcome)
				}
			}
			if p.drops(e.key) {
				p.ledger.journal.add(e.records, "%s: response dropped", e.label)
				return false
			}
			return true
		})
		orderly.Store(refused && complete)
		if end("responses") { // closing at once could reset the connection and lose the last responses
			_ = client.(*net.TCPConn).CloseWrite()
			<-clientLeft
		}
	}
	return request, respond
}

// copyFrames copies requests or responses until a connection ends or passes returns false. It reports whether the
// sender closed its side and all that it had sent was copied, which a reset or a receiver that has left prevents.
func copyFrames(to, from net.Conn, passes func(frame []byte) bool) (complete bool) {
	for size := make([]byte, 4); ; {
		if _, err := io.ReadFull(from, size); err != nil {
			return err == io.EOF
		}
		frame := make([]byte, binary.BigEndian.Uint32(size))
		if _, err := io.ReadFull(from, frame); err != nil || !passes(frame) {
			return false
		}
		if _, err := to.Write(slices.Concat(size, frame)); err != nil {
			return false
		}
	}
}

func (p *kafkaProxy) drops(key kmsg.Key) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !slices.Contains(p.doomed, key) && (p.onlyLoad.Load() || p.random.IntN(dropOneIn) > 0) {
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

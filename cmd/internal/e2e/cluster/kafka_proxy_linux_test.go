package cluster

import (
	"encoding/binary"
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

type requestHeader struct {
	key      kmsg.Key
	version  int16
	clientID string
}

func readHeader(frame []byte) requestHeader {
	b := kbin.Reader{Src: frame}
	key, version, _ := kmsg.Key(b.Int16()), b.Int16(), b.Int32()
	return requestHeader{key, version, b.String()}
}

// refusesBatch reports whether the response to the request asks the producer to send a batch again.
func (h requestHeader) refusesBatch(frame []byte) bool {
	if h.key != kmsg.Produce {
		return false
	}
	response, b := kmsg.ProduceResponse{Version: h.version}, kbin.Reader{Src: frame[4:]}
	if response.IsFlexible() {
		kmsg.SkipTags(&b)
	}
	_ = response.ReadFrom(b.Src)
	return slices.ContainsFunc(response.Topics, func(t kmsg.ProduceResponseTopic) bool {
		return slices.ContainsFunc(t.Partitions, func(p kmsg.ProduceResponseTopicPartition) bool {
			return kerr.IsRetriable(kerr.ErrorForCode(p.ErrorCode))
		})
	})
}

func (p *kafkaProxy) relay(client, server net.Conn) (request, respond func()) {
	asked, clientLeft := make(chan requestHeader, 1000), make(chan struct{}) // responses come in the order of the requests
	var producer atomic.Pointer[string]
	// After a refusal, the server answers all that it has read. Any other end of a connection leaves outcomes unknown.
	var orderly atomic.Bool
	end := func() {
		if name := producer.Load(); name != nil && !orderly.Load() {
			p.ledger.note(*name, lostOutcome)
		}
	}
	request = func() {
		defer close(clientLeft)
		defer end()
		copyFrames(server, client, func(frame []byte) bool {
			head := readHeader(frame)
			if head.key == kmsg.Produce && producer.Swap(&head.clientID) == nil {
				p.ledger.note(head.clientID, reconnection)
			}
			asked <- head
			return true
		})
	}
	respond = func() {
		refused := false
		complete := copyFrames(client, server, func(frame []byte) bool {
			head := <-asked
			p.answered.add(server.RemoteAddr().String(), 1)
			if head.refusesBatch(frame) {
				refused = true
				if p.refused.add(head.clientID, 1); !p.onlyLoad.Load() {
					p.ledger.note(head.clientID, lostOutcome)
				}
			}
			return !p.drops(head.key)
		})
		orderly.Store(refused && complete)
		if end(); orderly.Load() { // closing at once could reset the connection and lose the last responses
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

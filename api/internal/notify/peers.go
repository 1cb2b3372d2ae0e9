package notify

import (
	"context"
	"time"

	"regent.local/regent/api/internal/pool"
)

// A server that is killed sends no bye. The others therefore repeat the greeting, and forget one that stops answering.
const (
	checkPeersEvery = 10 * time.Second
	maxUnanswered   = 3
)

// Peers returns the number of other servers that are known.
func (n *Notifier) Peers() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.peers)
}

// IsAlone reports whether this server has received notifications and knows of no other server. During an outage, that
// stays as it was before.
func (n *Notifier) IsAlone() bool { return n.Echoes() > 0 && n.Peers() == 0 }

// greet announces this server.
func (n *Notifier) greet() { n.enqueue(eventHello + " " + n.id) }

// keepPeersChecked calls checkPeers until ctx ends with the listening connection.
func (n *Notifier) keepPeersChecked(ctx context.Context) {
	for pool.Sleep(ctx, checkPeersEvery) {
		n.checkPeers()
	}
}

// checkPeers counts only the greetings that have arrived, so no server is forgotten during an outage. All servers hear the
// answers to a greeting, so that of any server will do.
func (n *Notifier) checkPeers() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.heardHello {
		n.heardHello = false
		for id := range n.peers {
			if n.peers[id]++; n.peers[id] >= maxUnanswered {
				delete(n.peers, id)
			}
		}
	} else if len(n.peers) > 0 {
		n.events = append(n.events, eventHello+" "+n.id)
		n.signal()
	}
}

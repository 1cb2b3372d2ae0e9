package models

import (
	"slices"
	"strings"
	"time"
)

// promise models what users are promised, and knows nothing of cursors, segments or watermarks: every subscribed group
// receives every message pushed since it subscribed, in order and until it completes it. There are two exceptions. The
// user may choose otherwise, with compaction, conflation, a seek, groupIdleSeconds or a deletion. And an age or size
// limit may remove the message, which is then reported to the group.
type promise struct {
	messages []*promisedMessage // the index is the payload
	queues   map[string]*promisedQueue
	groups   []*promisedGroup
}

type promisedQueue struct {
	options  promisedOptions
	messages map[string][]*promisedMessage // by partition
}

// promisedOptions are the options that let a queue delete messages.
type promisedOptions struct {
	Enabled   bool   `json:"retentionEnabled"`
	Completed int    `json:"completedRetentionSeconds"`
	Age       int    `json:"retentionSeconds"`
	MaxWait   int    `json:"maxWaitTimeSeconds"`
	Messages  int    `json:"retentionMessages"`
	Idle      int    `json:"groupIdleSeconds"`
	Policy    string `json:"cleanupPolicy"`
}

type promisedMessage struct {
	id                    int
	queue, partition, key string
	pushedAt              time.Time
	overLimit             bool // an age or size limit allowed maintenance to remove it
	superseded            bool // compaction was allowed to remove it
}

type promisedGroup struct {
	name, mode    string
	namespace     string // set if it pops by label
	conflates     bool
	away          bool
	hasLabel      bool                             // it has popped by label since it was last deleted
	subscriptions map[string]*promisedSubscription // by queue
}

type promisedSubscription struct {
	activeAt time.Time
	// returnBy is set from the deletion of the queue to the group's next pop. If that comes later, the deletion stands.
	returnBy   time.Time
	partitions map[string]*promisedPartition
}

// promisedPartition is what a group may still receive from a partition.
type promisedPartition struct {
	due      []*promisedMessage
	optional map[int]bool // by the user's choice, or because they precede the subscription
	passed   int          // messages that were not delivered, since the last completed delivery
}

// returnTime is how long the consumers of a deleted queue may take for their next pop. The manual allows a minute more.
const returnTime = 4 * time.Minute

func (s *promisedSubscription) partition(name string) *promisedPartition {
	if s.partitions[name] == nil {
		s.partitions[name] = &promisedPartition{optional: map[int]bool{}}
	}
	return s.partitions[name]
}

// waive records that the group need not receive what is due now.
func (s *promisedSubscription) waive() {
	for _, p := range s.partitions {
		for _, m := range p.due {
			p.optional[m.id] = true
		}
	}
}

// required returns the messages that must be delivered or reported.
func (p *promisedPartition) required(among []*promisedMessage) []*promisedMessage {
	return slices.DeleteFunc(slices.Clone(among), func(m *promisedMessage) bool { return m.superseded || p.optional[m.id] })
}

func (g *promisedGroup) matches(queue string) bool {
	return g.namespace != "" && strings.HasPrefix(queue, g.namespace+".")
}

// queue returns a queue, and creates it if necessary.
func (p *promise) queue(name string, now time.Time) *promisedQueue {
	if p.queues[name] == nil {
		p.queues[name] = &promisedQueue{messages: map[string][]*promisedMessage{}}
		for _, g := range p.groups {
			if g.hasLabel && g.matches(name) {
				p.subscribe(g, name, now)
			}
		}
	}
	return p.queues[name]
}

// subscribe records a pop of a queue.
func (p *promise) subscribe(g *promisedGroup, queue string, now time.Time) {
	s := g.subscriptions[queue]
	if s == nil {
		s = &promisedSubscription{partitions: map[string]*promisedPartition{}}
		for name, older := range p.queues[queue].messages {
			s.partition(name).due = slices.Clone(older)
		}
		s.waive()
		g.subscriptions[queue] = s
	}
	s.activeAt, s.returnBy = now, time.Time{}
}

func (p *promise) push(queue, partition, key string, now time.Time) *promisedMessage {
	m := &promisedMessage{id: len(p.messages), queue: queue, partition: partition, key: key, pushedAt: now}
	p.messages = append(p.messages, m)
	q := p.queue(queue, now)
	q.messages[partition] = append(q.messages[partition], m)
	for _, g := range p.groups {
		if s := g.subscriptions[queue]; s != nil {
			to := s.partition(partition)
			if g.conflates && len(to.due) > 0 {
				to.optional[to.due[len(to.due)-1].id] = true
			}
			to.due = append(to.due, m)
		}
	}
	return m
}

// deleteQueue ends the subscriptions, except those of running consumers.
func (p *promise) deleteQueue(queue string, now time.Time) {
	if p.queues[queue] == nil {
		return
	}
	delete(p.queues, queue)
	for _, g := range p.groups {
		s := g.subscriptions[queue]
		if s == nil || now.Sub(s.activeAt) > returnTime || g.namespace != "" {
			delete(g.subscriptions, queue)
			continue
		}
		if clear(s.partitions); s.returnBy.IsZero() {
			s.returnBy = now.Add(returnTime)
		}
	}
}

// clockShows ends the subscriptions of consumers that have not returned in time.
func (p *promise) clockShows(now time.Time) {
	for _, g := range p.groups {
		for queue, s := range g.subscriptions {
			if !s.returnBy.IsZero() && now.After(s.returnBy) {
				delete(g.subscriptions, queue)
			}
		}
	}
}

// clockRepaired moves every time from the future to the present.
func (p *promise) clockRepaired(now time.Time) {
	pullBack := func(at *time.Time, limit time.Time) {
		if at.After(limit) {
			*at = limit
		}
	}
	for _, m := range p.messages {
		pullBack(&m.pushedAt, now)
	}
	for _, g := range p.groups {
		for _, s := range g.subscriptions {
			pullBack(&s.activeAt, now)
			pullBack(&s.returnBy, now)
		}
	}
}

// maintained records what the options allowed maintenance to remove.
func (p *promise) maintained(now time.Time) {
	exceeds := func(since time.Time, seconds int) bool {
		// Activity is recorded once a second.
		return seconds > 0 && now.Sub(since) > time.Duration(seconds-1)*time.Second
	}
	for name, q := range p.queues {
		o := q.options
		for _, messages := range q.messages {
			for i, m := range messages {
				m.overLimit = m.overLimit || exceeds(m.pushedAt, o.Age) || exceeds(m.pushedAt, o.MaxWait) ||
					o.Messages > 0 && len(messages)-i > o.Messages
				m.superseded = m.superseded || strings.Contains(o.Policy, "compact") && m.key != "" &&
					slices.ContainsFunc(messages[i+1:], func(later *promisedMessage) bool { return later.key == m.key })
			}
		}
		for _, g := range p.groups {
			if s := g.subscriptions[name]; s != nil && o.Completed > 0 && exceeds(s.activeAt, o.Idle) {
				s.waive()
			}
		}
	}
}

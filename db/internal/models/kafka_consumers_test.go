package models

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// The model's clock counts in steps, beside which the real time of a test is short.
const (
	sessionSteps, rebalanceSteps = 3, 5
	consumerStepMs               = 500_000
)

type modelTopic struct {
	id   uuid.UUID
	name string
}

type modelPartition struct {
	modelTopic
	number int32
}

// modelConsumer is a client with group.protocol=consumer. It starts to read a partition as soon as it is assigned, and
// gives one up only some steps after it was revoked.
type modelConsumer struct {
	id       string
	instance *string
	topics   []string
	epoch    int32
	assigned map[modelPartition]bool
	reading  map[modelPartition]int64 // its positions
	changed  bool                     // its next heartbeat has its subscription and partitions

	// These are known only to the model.
	closed     bool
	seenAt     int
	revokingAt *int
	expired    bool // its session or its rebalance timeout has passed
	fenced     bool // by a seek or a failover, since it has joined
}

type consumerModel struct {
	t         *testing.T
	db        *dbtest.Database
	q         *generated.Queries
	random    *rand.Rand
	assignor  string
	now       int
	topics    map[string]modelTopic
	known     map[uuid.UUID]modelTopic // including deleted ones
	sizes     map[string]int32
	committed map[modelPartition]int64
	consumers []*modelConsumer
	dropped   map[modelPartition]*modelConsumer // who has last given a partition up
	events    map[string]int
}

func (m *consumerModel) exec(sql string, args ...any) {
	_, err := m.db.Pool.Exec(m.t.Context(), sql, args...)
	require.NoError(m.t, err)
}

// resize creates or grows a topic. Each new partition has enough messages for all commits.
func (m *consumerModel) resize(name string, size int32) {
	topic := modelTopic{name: name}
	m.exec(`SELECT queen.configure_queue_v1($1, jsonb_build_object('numberedPartitions', $2::int))`, name, size)
	m.exec(`SELECT queen.push_many_v1($1, array_fill('1'::json, '{1000}'), array_fill('Default-' || n, '{1000}')) FROM generate_series($2::int, $3::int - 1) n`, name, m.sizes[name], size)
	require.NoError(m.t, m.db.Pool.QueryRow(m.t.Context(), `SELECT id FROM queen.queues WHERE name = $1 AND deleted_at IS NULL`, name).Scan(&topic.id))
	m.topics[name], m.known[topic.id], m.sizes[name] = topic, topic, size
}

func (m *consumerModel) start(instance *string, topics []string) *modelConsumer {
	c := &modelConsumer{id: fmt.Sprintf("%08x", m.random.Uint32()), instance: instance, topics: topics, reading: map[modelPartition]int64{}}
	m.consumers = append(m.consumers, c)
	return c
}

func (m *consumerModel) running() []*modelConsumer {
	return slices.DeleteFunc(slices.Clone(m.consumers), func(c *modelConsumer) bool { return c.closed })
}

func (m *consumerModel) send(c *modelConsumer, epoch int32) generated.KafkaHeartbeatRow {
	args := generated.KafkaConsumerHeartbeatParams{
		ConsumerGroup: "g", MemberID: c.id, Epoch: epoch, InstanceID: c.instance, RebalanceTimeoutMs: -1,
		SessionTimeoutMs: sessionSteps*consumerStepMs - consumerStepMs/2, TenantID: enginetest.Tenant,
	}
	if c.changed || epoch == 0 {
		args.Topics, args.Assignor, args.TopicIds = c.topics, &m.assignor, []uuid.UUID{}
		for p := range c.reading {
			args.TopicIds, args.Partitions = append(args.TopicIds, p.id), append(args.Partitions, p.number)
		}
	}
	if epoch == 0 {
		args.RebalanceTimeoutMs = rebalanceSteps*consumerStepMs - consumerStepMs/2
	}
	// Heartbeats that only read must give the same answers as those that lock the group.
	args.ServerID, args.ReportMs = &enginetest.Tenant, 1
	row, err := m.q.KafkaConsumerHeartbeat(m.t.Context(), args)
	require.NoError(m.t, err)
	return row
}

// heartbeat sends one. A client that misses the response repeats the same request.
func (m *consumerModel) heartbeat(c *modelConsumer, lost bool) {
	if lost {
		m.send(c, c.epoch)
		m.events["lost response"]++
	}
	row := m.send(c, c.epoch)
	want := ""
	switch {
	case c.epoch == 0:
	case c.expired:
		want = "UNKNOWN_MEMBER_ID"
	case c.fenced:
		want = "FENCED_MEMBER_EPOCH"
	}
	require.Equal(m.t, want, row.Error, "the heartbeat of %s", c.id)
	if m.events[want]++; want != "" {
		c.epoch, c.assigned, c.reading = 0, nil, map[modelPartition]int64{}
		return
	}
	if c.epoch == 0 {
		c.revokingAt = nil
	}
	require.GreaterOrEqual(m.t, row.Epoch, max(c.epoch, 1))
	c.epoch, c.seenAt, c.changed, c.expired, c.fenced = row.Epoch, m.now, false, false, false
	if row.HasAssignment {
		m.assign(c, row)
	}
	if len(c.revoked()) == 0 {
		c.revokingAt = nil
	} else if c.revokingAt == nil {
		c.revokingAt = new(m.now)
	}
}

func (m *consumerModel) assign(c *modelConsumer, row generated.KafkaHeartbeatRow) {
	c.assigned = map[modelPartition]bool{}
	for i, id := range row.TopicIds {
		p := modelPartition{m.known[id], row.Partitions[i]}
		c.assigned[p] = true
		if _, reads := c.reading[p]; reads {
			continue
		}
		for _, other := range m.running() {
			_, reads := other.reading[p]
			require.False(m.t, reads && !other.expired, "%v is assigned to %s while %s reads it", p, c.id, other.id)
		}
		c.reading[p], c.changed = m.committed[p], true
	}
}

func (c *modelConsumer) revoked() []modelPartition {
	return slices.DeleteFunc(slices.Collect(maps.Keys(c.reading)), func(p modelPartition) bool { return c.assigned[p] })
}

// release commits, gives up the revoked partitions and reports that at once.
func (m *consumerModel) release(c *modelConsumer) {
	if len(c.revoked()) == 0 {
		return
	}
	m.commit(c)
	for _, p := range c.revoked() {
		delete(c.reading, p)
		m.dropped[p] = c
	}
	if c.changed = true; !c.expired && !c.fenced {
		c.revokingAt = nil
	}
	m.events["revocation"]++
	m.heartbeat(c, false)
}

// commit reads one message of each partition and commits it.
func (m *consumerModel) commit(c *modelConsumer) {
	args := generated.KafkaCommitOffsetsParams{ConsumerGroup: "g", MemberID: c.id, Generation: c.epoch, TenantID: enginetest.Tenant}
	partitions := slices.Collect(maps.Keys(c.reading))
	for _, p := range partitions {
		args.Topics, args.Partitions, args.Offsets = append(args.Topics, p.name), append(args.Partitions, p.number), append(args.Offsets, c.reading[p]+1)
	}
	rows, err := m.q.KafkaCommitOffsets(m.t.Context(), args)
	require.NoError(m.t, err)
	for i, p := range partitions {
		owns := !c.expired && !c.fenced && m.topics[p.name] == p.modelTopic
		require.Equal(m.t, owns, rows[i].Error == "", "the commit of %s for %v: %s", c.id, p, rows[i].Error)
		if m.events[fmt.Sprint("commit ", owns)]++; owns {
			require.Equal(m.t, m.committed[p], c.reading[p], "nobody else has moved the cursor of %v", p)
			c.reading[p]++
			m.committed[p]++
		}
	}
}

// close leaves the group. A static member is followed by its successor.
func (m *consumerModel) close(c *modelConsumer) {
	m.commit(c)
	if c.closed = true; c.instance == nil {
		m.send(c, -1)
		return
	}
	m.send(c, -2)
	m.start(c.instance, c.topics)
}

func (m *consumerModel) passTime() {
	m.now++
	m.exec(fmt.Sprintf(`UPDATE queen.kafka_members
		SET last_seen_at = clock_timestamp() - (SELECT ($1::jsonb ->> member_id)::int) * interval '%[1]d ms', server_id = NULL,
			revoke_by = revoke_by - interval '%[1]d ms'`, consumerStepMs), m.silences())
	for _, c := range m.consumers {
		c.expired = c.expired || m.now-c.seenAt >= sessionSteps || c.revokingAt != nil && m.now-*c.revokingAt >= rebalanceSteps
	}
}

// silences returns what a server would record: the steps since each member's last heartbeat.
func (m *consumerModel) silences() map[string]int {
	steps := map[string]int{}
	for _, c := range m.consumers {
		steps[c.id] = m.now - c.seenAt
	}
	return steps
}

func (m *consumerModel) subscription() []string {
	return [][]string{{"a"}, {"a", "b"}, {"a", "c"}, {"a", "b", "c"}}[m.random.IntN(4)]
}

func (m *consumerModel) randomStep() {
	running := m.running()
	c, topic := running[m.random.IntN(len(running))], []string{"b", "c"}[m.random.IntN(2)]
	switch n := m.random.IntN(100); {
	case n < 5 && len(running) < 6:
		m.start(nil, m.subscription())
	case n < 9:
		m.close(c)
	case n < 10 && c.instance == nil:
		c.closed = true // it crashes
	case n < 14:
		c.topics, c.changed = m.subscription(), true
	case n < 17:
		m.resize(topic, min(m.sizes[topic]+1, 7))
	case n < 19 && m.sizes[topic] > 0:
		m.exec(`SELECT queen.delete_queue_v1($1)`, topic)
		m.sizes[topic] = 0
		m.resize(topic, 2)
	case n < 21:
		m.fence()
	case n < 27:
		m.passTime()
	case n < 31: // a large group postpones its next assignment
		m.exec(`UPDATE queen.kafka_groups SET delayed_until = CASE WHEN $1 AND state <> 'Empty' THEN now() + interval '1 minute' END`, n < 28)
	case n < 42:
		m.release(c)
	case n < 55:
		m.commit(c)
	case n < 60 && c.epoch > 0 && !c.expired && !c.fenced && !c.changed:
		m.commitAfterLostResponse(c)
	default:
		m.heartbeat(c, n < 66)
	}
}

// commitAfterLostResponse commits with an epoch that the group may have raised.
func (m *consumerModel) commitAfterLostResponse(c *modelConsumer) {
	m.send(c, c.epoch)
	m.commit(c)
	m.heartbeat(c, false)
}

// fence seeks in the topic that all members read, or lets the database seem to have failed over.
func (m *consumerModel) fence() {
	if m.random.IntN(2) == 0 {
		m.exec(`SELECT queen.seek_consumer_group_v1('a', 'g', p_partition => 'Default-0', p_offset => 0)`)
		m.committed[modelPartition{m.topics["a"], 0}] = 0
	} else {
		m.exec(`UPDATE queen.kafka_groups SET timeline = timeline + 1`)
	}
	for _, c := range m.consumers {
		c.fenced = true
	}
}

// settle lets all consumers run without failures, and returns the reader of each partition.
func (m *consumerModel) settle(wait int) map[modelPartition]*modelConsumer {
	m.exec(`UPDATE queen.kafka_groups SET delayed_until = NULL`)
	for round := range wait + 3 {
		for _, c := range m.running() {
			m.heartbeat(c, false)
			m.release(c)
		}
		if round < wait {
			m.passTime()
		}
	}
	readers := map[modelPartition]*modelConsumer{}
	for _, c := range m.running() {
		for p := range c.reading {
			require.Contains(m.t, c.topics, p.name)
			require.Equal(m.t, m.topics[p.name], p.modelTopic, "a deleted topic is not read")
			readers[p] = c
		}
	}
	for name, topic := range m.topics {
		m.requireBalanced(topic, readers, slices.DeleteFunc(m.running(), func(c *modelConsumer) bool { return !slices.Contains(c.topics, name) }))
	}
	group, err := m.q.KafkaDescribeConsumers(m.t.Context(), generated.KafkaDescribeConsumersParams{ConsumerGroup: "g", MaxBytes: 1 << 20, TenantID: enginetest.Tenant})
	require.NoError(m.t, err)
	require.Equal(m.t, "Stable", group.State)
	return readers
}

func (m *consumerModel) requireBalanced(topic modelTopic, readers map[modelPartition]*modelConsumer, subscribers []*modelConsumer) {
	load := func(c *modelConsumer) (partitions int) {
		for p := range c.reading {
			if m.assignor == "uniform" || p.modelTopic == topic {
				partitions++
			}
		}
		return partitions
	}
	for n := range m.sizes[topic.name] {
		reader := readers[modelPartition{topic, n}]
		for _, other := range subscribers {
			require.NotNil(m.t, reader, "partition %d of %s has a reader", n, topic.name)
			require.LessOrEqual(m.t, load(reader), load(other)+1, "%s should pass a partition of %s to %s", reader.id, topic.name, other.id)
		}
	}
}

// requireUndisturbed makes one change in a stable group, and returns how many partitions have moved.
func (m *consumerModel) requireUndisturbed(change func()) (moved int) {
	before := m.settle(0)
	clear(m.dropped)
	change()
	for p, reader := range m.settle(0) {
		require.NotSame(m.t, reader, m.dropped[p], "%v was revoked from a member that keeps it", p)
		if before[p] != reader {
			moved++
		}
	}
	return moved
}

// Consumers join, leave, stall, crash and change their subscriptions in a random order, while topics change, responses
// are lost and the group is moved. No partition is given to a consumer while another one may read it, exactly the
// owners can commit, and once the failures end, the partitions are balanced. A join or a leave then moves only what it must.
func TestModelKafkaConsumers(t *testing.T) {
	t.Parallel()
	for _, seed := range enginetest.ChooseSeeds(t, enginetest.Sized(2, 4)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			db := dbtest.New(t)
			m := &consumerModel{
				t: t, db: db, q: generated.New(db.Pool), random: rand.New(rand.NewPCG(seed, 0)), assignor: []string{"range", "uniform"}[seed%2],
				topics: map[string]modelTopic{}, known: map[uuid.UUID]modelTopic{}, sizes: map[string]int32{},
				committed: map[modelPartition]int64{}, dropped: map[modelPartition]*modelConsumer{}, events: map[string]int{},
			}
			m.resize("a", 7)
			m.start(new("static"), []string{"a"})
			for range enginetest.Sized(2, 10) {
				for range 150 {
					m.randomStep()
				}
				m.settle(sessionSteps)
			}
			for _, c := range m.running() {
				c.topics, c.changed = []string{"a", "b"}, true
			}
			var newcomer *modelConsumer
			joined := m.requireUndisturbed(func() { newcomer = m.start(nil, []string{"a", "b"}) })
			share := len(newcomer.reading)
			left := m.requireUndisturbed(func() { m.close(newcomer) })
			if m.assignor == "uniform" {
				require.Equal(t, []int{share, share}, []int{joined, left}, "only the newcomer's partitions move")
			}
			t.Log(m.events)
			require.Positive(t, m.events["revocation"]*m.events["commit true"])
			(&enginetest.Race{T: t, DB: db}).Check()
		})
	}
}

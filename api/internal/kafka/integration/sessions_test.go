package integration

import (
	"context"
	"errors"
	"net"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/apitest"
)

// route lets a test send a client to another server, or cut it off.
type route struct {
	mu      sync.Mutex
	address string
	conns   []net.Conn
}

func (r *route) dial(context.Context, string, string) (net.Conn, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.address == "" {
		return nil, errors.New("the client is cut off")
	}
	conn, err := net.Dial("tcp", r.address)
	if err == nil {
		r.conns = append(r.conns, conn)
	}
	return conn, err
}

// redirect applies only to new connections. Call it before a server stops, because a member that cannot connect gives up
// its session.
func (r *route) redirect(address string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.address = address
}

func (r *route) set(address string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.address = address
	for _, conn := range r.conns {
		conn.Close()
	}
}

// awaitUnrecorded waits until the heartbeats of n members are no longer recorded, by the given number of servers.
func (b *broker) awaitUnrecorded(members, servers int) {
	b.T.Helper()
	b.Await("heartbeats are not recorded", func() bool {
		return b.QueryInt(`SELECT (count(server_id) = $1 AND count(DISTINCT server_id) = $2)::int FROM queen.kafka_members`, members, servers) == 1
	})
}

func TestASessionEndsOneTimeoutAfterTheLastHeartbeat(t *testing.T) {
	t.Parallel()
	first, second := apitest.TwoServers(t)
	one, two := listen(first, "127.0.0.1:0"), listen(second, "127.0.0.1:0")
	one.createTopic("t", 3)
	routes := map[string]*route{"stays": {address: one.address}, "moves": {address: one.address}, "dies": {address: one.address}}
	for name, r := range routes {
		one.member(kgo.ClientID(name), kgo.Dialer(r.dial))
	}
	one.stable(3)
	one.awaitUnrecorded(3, 1)
	generation := one.generation()

	// Without a record of their heartbeats, all would have expired by now.
	one.Exec(`UPDATE queen.kafka_members SET last_seen_at = last_seen_at - interval '20 min' WHERE server_id IS NOT NULL`)
	routes["moves"].set(two.address)
	routes["dies"].set("")
	one.awaitUnrecorded(2, 2)
	one.Await("the last heartbeat is recorded", func() bool {
		return one.QueryInt(`SELECT count(*) FROM queen.kafka_members WHERE client_id = 'dies' AND server_id IS NULL`) == 1
	})
	require.Equal(t, generation, one.generation())
	one.Exec(`UPDATE queen.kafka_members SET last_seen_at = last_seen_at - session_timeout WHERE client_id = 'dies'`)
	one.stable(2)

	one.awaitUnrecorded(2, 2)
	generation = one.generation()
	routes["stays"].redirect(two.address)
	first.Drain()
	two.awaitUnrecorded(2, 1)
	require.Equal(t, generation, two.generation(), "the members outlive a server")
	routes["dies"].set(two.address)
}

func TestIdleConsumersLeaveTheirGroupAlone(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 1)
	s := b.dial()
	member := ask[*kmsg.JoinGroupResponse](s, joinRequest(3)).MemberID
	require.Zero(t, ask[*kmsg.SyncGroupResponse](s, &kmsg.SyncGroupRequest{Group: "g", Generation: 1, MemberID: member}).ErrorCode)
	commit := commitRequest("g")
	commit.Generation, commit.MemberID = 1, member
	round := func() string {
		require.Zero(t, ask[*kmsg.HeartbeatResponse](s, &kmsg.HeartbeatRequest{Group: "g", Generation: 1, MemberID: member}).ErrorCode)
		return named(ask[*kmsg.OffsetCommitResponse](s, commit).Topics[0].Partitions[0].ErrorCode)
	}
	require.Empty(t, round())
	// xmax also shows a lock.
	versions := func() int {
		return b.QueryInt(`SELECT hashtext(concat(g.xmin, g.xmax, m.xmin, m.xmax, c.xmin, c.xmax, a.xmin, a.xmax))
			FROM queen.kafka_groups g, queen.kafka_members m, queen.log_consumers c, queen.group_activity a`)
	}
	// On a slow machine, the member can fall silent between two rounds.
	b.Await("rounds neither write nor lock", func() bool {
		before := versions()
		return round()+round()+round() == "" && versions() == before
	})
	b.Exec(`SELECT queen.seek_consumer_group_v1('t', 'g', p_to_end => true)`)
	require.Equal(t, "UNKNOWN_MEMBER_ID", named(ask[*kmsg.OffsetCommitResponse](s, commit).Topics[0].Partitions[0].ErrorCode))
}

func TestAnIdleConsumerIsAnsweredWithoutReadingAndMissesNothing(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 1)
	b.pushNumbers(0, 1, 1)
	s, request := b.dial(), fetchRequest("t", 1)
	request.MaxWaitMillis = 100
	fetch := func() kmsg.FetchResponseTopicPartition {
		return ask[*kmsg.FetchResponse](s, request).Topics[0].Partitions[0]
	}
	// A fetch that reads would wait for the lock, and fail.
	isUnread := func() bool {
		fetch()
		tx, err := b.Pool.Pgx().Begin(b.ctx())
		require.NoError(t, err)
		defer func() { require.NoError(t, tx.Rollback(b.ctx())) }()
		_, err = tx.Exec(b.ctx(), `LOCK queen.log_segments`)
		require.NoError(t, err)
		p := fetch()
		return p.ErrorCode == 0 && p.HighWatermark == 1 && p.LastStableOffset == 1
	}
	b.Await("a fetch reads nothing", isUnread)

	b.pushNumbers(0, 2, 2) // between two requests
	request.MaxWaitMillis = 60_000
	require.NotEmpty(t, fetch().RecordBatches)

	request = fetchRequest("t", 2)
	request.MaxWaitMillis = 100
	fetch()
	b.pushNumbers(0, 3, 3)
	request.MaxWaitMillis = 0
	require.NotEmpty(t, fetch().RecordBatches, "a request that does not wait reads")

	request = fetchRequest("t", 3)
	request.MaxWaitMillis = 100
	fetch()
	b.Exec(`SELECT queen.delete_queue_v1('t')`)
	request.MaxWaitMillis = 60_000
	require.Equal(t, "UNKNOWN_TOPIC_OR_PARTITION", named(fetch().ErrorCode))
}

package kafka

import (
	"context"
	"sync"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/pool"
	"regent.local/regent/db"
)

const (
	// lateHeartbeat is by how much a heartbeat may exceed the previous interval before its member counts as silent.
	lateHeartbeat = 1500 * time.Millisecond
	// watchInterval is how often silent members are looked for.
	watchInterval = 500 * time.Millisecond
	// forgetAfter is how long a silent member is remembered. One with rarer heartbeats has each of them recorded.
	forgetAfter = 5 * time.Minute
)

// sessions remembers when this server has received the heartbeats of each member, so that the database need not record
// them all. It reports only their end. sql/functions/2_log/limits/kafka_sessions.sql explains why a restart loses nothing.
type sessions struct {
	pool     *pool.Pool
	serverID uuid.UUID
	members  sync.Map // from memberKey to *session
}

type memberKey struct {
	tenant        uuid.UUID
	group, member string
}

type session struct {
	mu         sync.Mutex // held during database calls, so that a report of silence cannot overtake a heartbeat
	seenAt     time.Time
	interval   time.Duration // between the last two heartbeats
	unrecorded bool          // the member's row may have this server's id
	forgotten  bool          // it is no longer in members
}

func newSessions(p *pool.Pool) *sessions { return &sessions{pool: p, serverID: uuid.New()} }

// heartbeatCall passes a heartbeat to the database, and reports whether it has renewed the session. With a server id,
// the server promises to report silence within reportMs.
type heartbeatCall func(ctx context.Context, q db.Querier, serverID *uuid.UUID, reportMs int32) (renewed bool, err error)

// heartbeat makes the call for a heartbeat. The first of a member is recorded, because only the second shows their
// interval. That is taken to be at least minInterval.
func (s *sessions) heartbeat(key memberKey, minInterval time.Duration, call heartbeatCall) error {
	var known *session
	var interval time.Duration
	var serverID *uuid.UUID
	if value, ok := s.members.Load(key); ok {
		known = value.(*session)
		known.mu.Lock()
		defer known.mu.Unlock()
		if !known.forgotten {
			interval, serverID = max(min(time.Since(known.seenAt), forgetAfter), minInterval), &s.serverID
		}
	}
	// After a failover all members join again, so a heartbeat need not reach the standby.
	var renewed bool
	err := s.pool.WriteLocally(context.Background(), func(ctx context.Context, q db.Querier) (err error) {
		renewed, err = call(ctx, q, serverID, int32((interval + lateHeartbeat + watchInterval).Milliseconds()))
		return err
	})
	switch {
	case serverID != nil && err != nil: // the call may have committed
		known.seenAt, known.unrecorded = time.Now(), true
	case err != nil || !renewed:
	case serverID == nil:
		s.members.LoadOrStore(key, &session{seenAt: time.Now()})
	default:
		known.seenAt, known.interval, known.unrecorded = time.Now(), interval, true
	}
	return err
}

// watch reports the members whose heartbeats have stopped, until ctx ends.
func (s *sessions) watch(ctx context.Context) {
	for ; ctx.Err() == nil; pool.Sleep(ctx, watchInterval) {
		s.members.Range(func(key, value any) bool {
			return s.check(ctx, key.(memberKey), value.(*session)) == nil // after a failure, the next round tries again
		})
	}
}

func (s *sessions) check(ctx context.Context, key memberKey, member *session) error {
	if !member.mu.TryLock() { // a heartbeat is running
		return nil
	}
	defer member.mu.Unlock()
	silence := time.Since(member.seenAt)
	if member.unrecorded && silence > member.interval+lateHeartbeat {
		var recorded bool
		err := s.pool.Call(ctx, func(ctx context.Context, q db.Querier) (err error) {
			recorded, err = q.KafkaRecordSilence(ctx, db.KafkaRecordSilenceParams{
				ConsumerGroup: key.group, MemberID: key.member, ServerID: s.serverID,
				SilentMs: time.Since(member.seenAt).Milliseconds(), TenantID: key.tenant,
			})
			return err
		})
		member.unrecorded = err != nil || !recorded
		return err
	}
	if !member.unrecorded && silence > forgetAfter {
		member.forgotten = true
		s.members.CompareAndDelete(key, member)
	}
	return nil
}

package races

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// The statements of the races between Kafka requests. All use the topic q and the group g.
const (
	kafkaTopic = `SELECT queen.configure_queue_v1('q', '{"numberedPartitions": 1}');
		SELECT queen.push_v1('q', '1') FROM generate_series(1, 50)`
	kafkaJoin = `SELECT CASE WHEN waiting THEN 'waiting' ELSE error END
		FROM queen.log_kafka_join_group_v1('g', '', NULL, 'consumer', '{range}', '{m}', '{q}', 600000, 600000)`
	kafkaSync = `SELECT s.error FROM queen.kafka_members m, queen.log_kafka_sync_group_v1('g', m.member_id, NULL, 1) s`
	// kafkaCommit commits for the member that its snapshot sees, even if that is being removed.
	kafkaCommit = `SELECT c.error
		FROM queen.kafka_members m, queen.log_kafka_commit_offsets_v1('g', m.member_id, NULL, 1, '{q}', '{0}', '{9}') c`
	kafkaOffset = `SELECT next_offset FROM queen.log_kafka_fetch_offsets_v1('g', '{q}', '{0}')`
	seekToTwo   = `SELECT queen.seek_consumer_group_v1('q', 'g', p_partition => 'Default-0', p_offset => 2)`
)

//test:slow
func TestKafkaGroupRaces(t *testing.T) {
	t.Parallel()
	t.Run("two servers create the same group", func(t *testing.T) {
		r := enginetest.NewRace(t, kafkaTopic)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, kafkaJoin, "")
		r.Blocked(r.B, kafkaJoin)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Got(r.B, "waiting")
	})
	t.Run("a commit cannot undo a seek", func(t *testing.T) {
		r := enginetest.NewRace(t, kafkaTopic, kafkaJoin, kafkaSync)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, seekToTwo)
		r.Blocked(r.B, kafkaCommit)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Got(r.B, "UNKNOWN_MEMBER_ID")
		r.Wants(r.B, kafkaOffset, int64(2))
		r.Check()
	})
	t.Run("the first join waits for a seek", func(t *testing.T) {
		r := enginetest.NewRace(t, kafkaTopic)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, seekToTwo)
		r.Blocked(r.B, kafkaJoin)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Wants(r.B, kafkaOffset, int64(2))
	})
	t.Run("a commit does not move a cursor that was leased during the join", func(t *testing.T) {
		r := enginetest.NewRace(t, kafkaTopic)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, kafkaJoin, "")
		// A pop of the whole queue would find the registration locked by the join.
		r.Wants(r.B, `SELECT "offset" FROM queen.pop_v1('q', 1, 'g', 'Default-0', p_lease_seconds => 600)`, int64(0))
		r.A.Exec(t, enginetest.Commit)
		r.Wants(r.A, kafkaSync, "")
		r.Wants(r.A, kafkaCommit, "COORDINATOR_LOAD_IN_PROGRESS")
		r.Check()
	})
}

// kafkaConsumer is a client in the model. It takes one step of the protocol at a time.
type kafkaConsumer struct {
	next       string // join, await, sync or consume
	id         string
	instance   *string
	generation int32
	followers  []string // of a leader
	owner      bool     // of the only partition
	position   int64
}

// kafkaModel has consumers that share one partition. The leader gives it to a random member.
type kafkaModel struct {
	t         *testing.T
	q         *generated.Queries
	random    *rand.Rand
	committed int64            // the offset of the last accepted commit or seek
	newest    int32            // the highest generation that a consumer has been told
	owners    map[int32]string // the instance or member that has received the partition in each generation
}

func (m *kafkaModel) step(c *kafkaConsumer) {
	ctx, failure := m.t.Context(), ""
	switch c.next {
	case "join", "await":
		failure = m.join(c)
	case "sync":
		failure = m.sync(c)
	default:
		beat, err := m.q.KafkaHeartbeat(ctx, generated.KafkaHeartbeatParams{
			ConsumerGroup: "g", MemberID: c.id, InstanceID: c.instance, Generation: c.generation, TenantID: enginetest.Tenant,
		})
		require.NoError(m.t, err)
		if failure = beat.Error; c.owner { // it commits even if it has been told to stop
			m.commit(c)
		}
	}
	switch failure {
	case "":
	case "REBALANCE_IN_PROGRESS", "ILLEGAL_GENERATION", "MEMBER_ID_REQUIRED":
		c.next = "join"
	case "UNKNOWN_MEMBER_ID":
		c.next, c.id = "join", ""
	default:
		require.FailNow(m.t, "unexpected error", failure)
	}
}

func (m *kafkaModel) join(c *kafkaConsumer) string {
	var row generated.KafkaJoinRow
	var err error
	if c.next == "await" {
		row, err = m.q.KafkaAwaitJoin(m.t.Context(), generated.KafkaAwaitJoinParams{ConsumerGroup: "g", MemberID: c.id, InstanceID: c.instance, TenantID: enginetest.Tenant})
	} else {
		row, err = m.q.KafkaJoinGroup(m.t.Context(), generated.KafkaJoinGroupParams{
			ConsumerGroup: "g", MemberID: c.id, InstanceID: c.instance, ProtocolType: "consumer", Protocols: []string{"range"},
			Metadata: [][]byte{{0}}, Topics: []string{"q"}, SessionTimeoutMs: 1_200_000, RebalanceTimeoutMs: 900_000,
			RequireMemberID: true, TenantID: enginetest.Tenant,
		})
	}
	require.NoError(m.t, err)
	if c.next, c.id = "await", row.MemberID; !row.Waiting {
		c.next, c.generation, c.followers, m.newest = "sync", row.Generation, row.MemberIds, max(m.newest, row.Generation)
	}
	return row.Error
}

func (m *kafkaModel) sync(c *kafkaConsumer) string {
	args := generated.KafkaSyncGroupParams{ConsumerGroup: "g", MemberID: c.id, InstanceID: c.instance, Generation: c.generation, TenantID: enginetest.Tenant}
	if len(c.followers) > 0 {
		args.MemberIds, args.Assignments = []string{c.followers[m.random.IntN(len(c.followers))]}, [][]byte{{1}}
	}
	row, err := m.q.KafkaSyncGroup(m.t.Context(), args)
	require.NoError(m.t, err)
	if row.Waiting || row.Error != "" {
		return row.Error
	}
	if c.next, c.owner = "consume", len(row.Assignment) > 0; c.owner {
		name := c.id
		if c.instance != nil {
			name = *c.instance
		}
		require.Contains(m.t, []string{"", name}, m.owners[c.generation], "a generation has one owner")
		offsets, err := m.q.KafkaFetchOffsets(m.t.Context(), generated.KafkaFetchOffsetsParams{
			ConsumerGroup: "g", Topics: []string{"q"}, Partitions: []int32{0}, TenantID: enginetest.Tenant,
		})
		require.NoError(m.t, err)
		require.Equal(m.t, m.committed, offsets[0].NextOffset)
		m.owners[c.generation], c.position = name, max(m.committed, 0)
	}
	return ""
}

func (m *kafkaModel) commit(c *kafkaConsumer) {
	rows, err := m.q.KafkaCommitOffsets(m.t.Context(), generated.KafkaCommitOffsetsParams{
		ConsumerGroup: "g", MemberID: c.id, InstanceID: c.instance, Generation: c.generation, Topics: []string{"q"},
		Partitions: []int32{0}, Offsets: []int64{min(c.position+1, 50)}, TenantID: enginetest.Tenant,
	})
	require.NoError(m.t, err)
	if rows[0].Error == "" {
		require.Equal(m.t, m.newest, c.generation, "only the newest generation may commit")
		require.Equal(m.t, max(m.committed, 0), c.position, "nobody else has moved the cursor")
		c.position = min(c.position+1, 50)
		m.committed = c.position
	}
}

// Consumers join, stall, die and commit in a random order. The partition never has two owners whose commits are
// accepted, and once the failures end, all consumers reach the same stable generation.
//
//test:slow
func TestKafkaGroupModel(t *testing.T) {
	t.Parallel()
	for seed := range uint64(3) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			db := dbtest.Reused(t)
			clock, r := db.Clock(t), enginetest.Race{T: t, DB: db}
			r.Exec(kafkaTopic)
			m := &kafkaModel{t: t, q: generated.New(db.Pool), random: rand.New(rand.NewPCG(seed, 0)), committed: -1, owners: map[int32]string{}}
			consumers := []*kafkaConsumer{{next: "join", instance: new("static")}, {next: "join"}, {next: "join"}}
			for range 300 {
				switch c, n := consumers[m.random.IntN(len(consumers))], m.random.IntN(100); {
				case n < 3:
					*c = kafkaConsumer{next: "join", instance: c.instance}
				case n < 12:
					clock.Step(t, 7*time.Minute)
				case n < 14:
					r.Exec(seekToTwo)
					m.committed = 2
				default:
					m.step(c)
				}
			}
			for round := range 20 {
				if round < 8 {
					clock.Step(t, 7*time.Minute)
				}
				for _, c := range consumers {
					m.step(c)
				}
			}
			for _, c := range consumers {
				require.Equal(t, []any{"consume", m.newest}, []any{c.next, c.generation})
			}
			require.Greater(t, m.committed, int64(2))
			r.Check()
		})
	}
}

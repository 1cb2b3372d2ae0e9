package integration

import (
	"context"
	"fmt"
	"net"
	"reflect"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

// member returns a consumer of the topic t in the group g, which commits only when it is told to.
func (b *broker) member(options ...kgo.Opt) *kgo.Client {
	return b.client(append([]kgo.Opt{
		kgo.ConsumerGroup("g"), kgo.ConsumeTopics("t"), kgo.DisableAutoCommit(), kgo.HeartbeatInterval(100 * time.Millisecond),
		kgo.SessionTimeout(10 * time.Minute), kgo.FetchMaxWait(100 * time.Millisecond),
	}, slices.Concat(b.protocol, options)...)...)
}

// pushNumbers pushes the numbers from first to last to a partition of t.
func (b *broker) pushNumbers(partition, first, last int) {
	b.T.Helper()
	b.Exec(`SELECT queen.push_v1('t', to_json(n), $1) FROM generate_series($2::int, $3::int) n`, "Default-"+strconv.Itoa(partition), first, last)
}

// consume polls the expected values and commits them.
func (b *broker) consume(consumer *kgo.Client, want ...string) {
	b.T.Helper()
	records := b.poll(consumer, len(want))
	require.Equal(b.T, want, values(records))
	require.NoError(b.T, consumer.CommitRecords(b.ctx(), records...))
}

// stable waits until the group is stable with the given number of members, which all have a partition.
func (b *broker) stable(members int) (group kadm.DescribedGroup) {
	b.T.Helper()
	if b.protocol != nil { // DescribeGroups shows only classic groups
		b.Await("the group is stable", func() bool {
			return b.QueryInt(`SELECT count(DISTINCT a.owner) FROM queen.kafka_assignments a, queen.kafka_groups g WHERE g.state = 'Stable'`) == members
		})
		return group
	}
	for ctx, admin := b.ctx(), b.admin(); ; time.Sleep(20 * time.Millisecond) {
		groups, err := admin.DescribeGroups(ctx, "g")
		require.NoError(b.T, err)
		if group = groups["g"]; group.State == "Stable" && len(group.Members) == members && !slices.ContainsFunc(group.Members, func(m kadm.DescribedGroupMember) bool {
			assigned, _ := m.Assigned.AsConsumer()
			return len(assigned.Topics) == 0
		}) {
			return group
		}
	}
}

func (b *broker) generation() int { return b.QueryInt(`SELECT generation FROM queen.kafka_groups`) }

func TestAGroupCountsInTheMetrics(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 1)
	b.pushNumbers(0, 1, 3)
	b.consume(b.member(), "1", "2", "3")
	b.Exec(`UPDATE queen.group_activity SET last_active_at = now() - interval '1 hour'`)
	b.Await("a heartbeat shows that the group is active", func() bool {
		return b.QueryInt(`SELECT count(*) FROM queen.group_activity WHERE last_active_at > now() - interval '1 minute'`) > 0
	})
	b.RefreshStats()
	b.FlushMetrics()
	families := b.Scrape()
	require.EqualValues(t, 3, apitest.Sample(t, families, "queen_process_pop_messages_total"))
	require.EqualValues(t, 3, apitest.Sample(t, families, "queen_queue_pop_messages_per_minute", "queue=t"))
	require.EqualValues(t, 3, apitest.Sample(t, families, "queen_group_consumed_messages_total", "queue=t", "group=g"))
	require.Less(t, apitest.Sample(t, families, "queen_group_idle_seconds", "queue=t", "group=g"), 300.0)
}

func TestConsumersOfTwoServersShareAndHandOverPartitions(t *testing.T) {
	t.Parallel()
	for _, balancer := range []kgo.GroupBalancer{kgo.RangeBalancer(), kgo.CooperativeStickyBalancer()} {
		t.Run(balancer.ProtocolName(), func(t *testing.T) {
			t.Parallel()
			first, second := apitest.TwoServers(t)
			one, two := listen(first, "127.0.0.1:0"), listen(second, "127.0.0.1:0")
			one.createTopic("t", 2)
			a := one.member(kgo.Balancers(balancer))
			for partition := range 2 {
				one.pushNumbers(partition, 1, 2)
				one.consume(a, "1", "2")
			}
			b := two.member(kgo.Balancers(balancer))
			require.Equal(t, balancer.ProtocolName(), one.stable(2).Protocol)
			one.pushNumbers(0, 3, 3)
			one.pushNumbers(1, 3, 3)
			one.consume(a, "3")
			two.consume(b, "3")
			a.Close()
			two.stable(1) // a rebalance between a poll and its commit would repeat the record
			for partition := range 2 {
				one.pushNumbers(partition, 4, 4)
				two.consume(b, "4")
			}
			lags, err := one.admin().Lag(one.ctx(), "g")
			require.NoError(t, err)
			require.NoError(t, lags.Error())
			require.Len(t, lags["g"].Lag["t"], 2)
			require.Zero(t, lags["g"].Lag.Total())
		})
	}
}

func TestMembersThatStartTogetherShareTheFirstGeneration(t *testing.T) {
	t.Parallel()
	b := newBroker(t, func(c *api.Config) { c.KafkaRebalanceDelay = 5 * time.Minute })
	sockets := []socket{b.dial(), b.dial(), b.dial()}
	for i, s := range sockets {
		// Each member arrives when two minutes of the delay are left, and starts it again.
		b.Exec(`UPDATE queen.kafka_groups SET delayed_until = delayed_until - interval '3 min'`)
		s.send(joinRequest(3))
		b.Await("the member waits", func() bool { return b.QueryInt(`SELECT count(*) FROM queen.kafka_members`) == i+1 })
	}
	b.Exec(`UPDATE queen.kafka_groups SET delayed_until = delayed_until - interval '5 min'`)
	for _, s := range sockets {
		joined := s.receive(joinRequest(3)).(*kmsg.JoinGroupResponse)
		require.Equal(t, []any{"", int32(1)}, []any{named(joined.ErrorCode), joined.Generation})
	}
}

func TestRestartsCauseNoRebalance(t *testing.T) {
	t.Parallel()
	first, second := apitest.TwoServers(t)
	b := listen(first, "127.0.0.1:0")
	b.createTopic("t", 1)
	b.pushNumbers(0, 1, 1)
	static := b.member(kgo.InstanceID("one"))
	b.consume(static, "1")
	generation := b.generation()
	static.Close()
	b.pushNumbers(0, 2, 2)
	connections := &route{address: b.address}
	static = b.member(kgo.InstanceID("one"), kgo.Dialer(connections.dial))
	b.consume(static, "2")
	require.Equal(t, generation, b.generation(), "the static member has restarted")

	next := listen(second, "127.0.0.1:0")
	connections.redirect(next.address)
	first.Shutdown()
	next.pushNumbers(0, 3, 3)
	next.consume(static, "3")
	require.Equal(t, generation, next.generation(), "another server has taken over")
	static.Close()
}

//test:quick
func TestWorkersAndKafkaConsumersTakeTurns(t *testing.T) {
	inBothProtocols(t, func(t *testing.T, b *broker) {
		b.createTopic("t", 1)
		b.pushNumbers(0, 1, 4)
		const pop = "consumerGroup=g&subscriptionMode=all&autoAck=true&batch=2"
		require.Equal(t, []string{"1", "2"}, apitest.Payloads(b.Pop("t", pop)))
		require.Equal(t, "COORDINATOR_LOAD_IN_PROGRESS", named(ask[*kmsg.JoinGroupResponse](b.dial(), joinRequest(3)).ErrorCode))
		require.Equal(t, "COORDINATOR_LOAD_IN_PROGRESS", named(ask[*kmsg.ConsumerGroupHeartbeatResponse](b.dial(), consumerJoin("a", "t")).ErrorCode))

		consumer := b.member()
		b.Await("the consumer has joined", func() bool {
			b.Exec(`UPDATE queen.group_activity SET popped_at = popped_at - interval '76 s'`)
			return b.QueryInt(`SELECT count(*) FROM queen.kafka_members WHERE state IN ('synced', 'acknowledged')`) == 1
		})
		b.consume(consumer, "3", "4")

		var detail wire.ConsumerGroupDetail
		b.Get("/api/v1/consumer-groups/g").Decode(t, &detail)
		require.Equal(t, "kgo", detail["t"].Kafka.Members[0].ClientID)
		require.Nil(t, detail["t"].Controls)

		b.pushNumbers(0, 5, 5)
		require.Empty(t, b.Pop("t", pop).Messages)
		waiting := b.PopLater("/api/v1/pop/queue/t?wait=true&timeout=120000&" + pop)
		b.pushNumbers(0, 6, 6)
		require.Equal(t, []string{"5", "6"}, values(b.poll(consumer, 2)))
		require.Empty(t, waiting)
		consumer.Close()
		var popped wire.PopResponse
		(<-waiting).Decode(t, &popped)
		require.Equal(t, []string{"5", "6"}, apitest.Payloads(popped), "the worker gets what was not committed")
	})
}

func TestASeekMovesARunningConsumer(t *testing.T) {
	inBothProtocols(t, func(t *testing.T, b *broker) {
		b.createTopic("t", 1)
		b.pushNumbers(0, 1, 3)
		consumer := b.member()
		b.consume(consumer, "1", "2", "3")
		b.Exec(`SELECT queen.seek_consumer_group_v1('t', 'g', p_partition => 'Default-0', p_offset => 1)`)
		var records []*kgo.Record
		for ctx := b.ctx(); len(records) < 2; { // the client reports that it has lost its session
			records = append(records, consumer.PollFetches(ctx).Records()...)
			require.NoError(t, context.Cause(ctx))
		}
		require.Equal(t, []string{"2", "3"}, values(records))
	})
}

func joinRequest(version int16) *kmsg.JoinGroupRequest {
	return &kmsg.JoinGroupRequest{
		Version: version, Group: "g", SessionTimeoutMillis: 600_000, RebalanceTimeoutMillis: 600_000, ProtocolType: "consumer",
		Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "range", Metadata: (&kmsg.ConsumerMemberMetadata{Topics: []string{"t"}}).AppendTo(nil)}},
	}
}

func commitRequest(group string) *kmsg.OffsetCommitRequest {
	return &kmsg.OffsetCommitRequest{Version: 8, Group: group, Generation: -1, Topics: []kmsg.OffsetCommitRequestTopic{
		{Topic: "t", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Metadata: new("a\x00b")}}},
	}}
}

func offsetRequest(version int16, group string) *kmsg.OffsetFetchRequest {
	return &kmsg.OffsetFetchRequest{Version: version, Group: group, Topics: []kmsg.OffsetFetchRequestTopic{{Topic: "t", Partitions: []int32{0}}}}
}

func TestAWaitingJoinEndsWithItsConnection(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	require.Zero(t, ask[*kmsg.JoinGroupResponse](b.dial(), joinRequest(0)).ErrorCode)
	s := b.dial()
	s.send(joinRequest(3))
	b.Await("the second join waits", func() bool { return b.QueryInt(`SELECT count(*) FROM queen.kafka_members`) == 2 })
	require.NoError(t, s.Conn.(interface{ CloseWrite() error }).CloseWrite())
	require.Equal(t, "COORDINATOR_NOT_AVAILABLE", named(s.receive(joinRequest(3)).(*kmsg.JoinGroupResponse).ErrorCode))
}

func TestOffsetsAreReturnedOrReportedAsUnavailable(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 1)
	s := b.dial()
	require.Equal(t, []string{"INVALID_GROUP_ID"}, errorsIn(reflect.ValueOf(ask[kmsg.Response](s, commitRequest("\xff\x00")))))
	require.Empty(t, errorsIn(reflect.ValueOf(ask[kmsg.Response](s, commitRequest("g")))))
	all := ask[*kmsg.OffsetFetchResponse](s, &kmsg.OffsetFetchRequest{Version: 7, Group: "g"})
	require.Equal(t, "a\x00b", *all.Topics[0].Partitions[0].Metadata)
	require.Empty(t, ask[*kmsg.OffsetFetchResponse](s, &kmsg.OffsetFetchRequest{Version: 7, Group: "g", Topics: []kmsg.OffsetFetchRequestTopic{}}).Topics)

	// The database reports that it is shutting down.
	b.Exec(`CREATE OR REPLACE FUNCTION queen._tenant(p_tenant_id uuid) RETURNS uuid LANGUAGE plpgsql AS
		$$ BEGIN RAISE SQLSTATE '57P03'; END $$`)
	for version := int16(1); version <= 7; version++ {
		got := ask[*kmsg.OffsetFetchResponse](s, offsetRequest(version, "g"))
		// This is the only error of the coordinator after which librdkafka asks again.
		require.Equal(t, "COORDINATOR_LOAD_IN_PROGRESS", named(got.Topics[0].Partitions[0].ErrorCode), fmt.Sprint("version ", version))
		require.Equal(t, version > 1, got.ErrorCode != 0)
	}
	require.Equal(t, []string{"COORDINATOR_NOT_AVAILABLE"}, errorsIn(reflect.ValueOf(ask[kmsg.Response](s, commitRequest("g")))))
}

func accepts(address string) bool {
	conn, err := net.Dial("tcp", address)
	if err == nil {
		conn.Close()
	}
	return err == nil
}

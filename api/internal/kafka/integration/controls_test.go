package integration

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/dbtest"
)

var everyControl = []string{
	`{"paused": true}`, `{"maxConcurrency": 1}`, `{"rateLimit": {"messages": 1, "perSeconds": 60}}`,
	`{"partitionConcurrency": 1}`, `{"partitionRate": {"messages": 1, "perSeconds": 60}}`,
}

func (b *broker) setControls(controls string) apitest.Response {
	return b.Send("PUT", "/api/v1/consumer-groups/g/queues/t/controls", controls)
}

func (b *broker) groupStats() wire.GroupStats {
	b.T.Helper()
	b.RefreshStats()
	var page wire.GroupStatsPage
	b.Get("/api/v1/stats/groups?queue=t&consumerGroup=g").Decode(b.T, &page)
	require.Len(b.T, page.Groups, 1)
	return page.Groups[0]
}

// awaitRefusedJoins waits until the members of a group have twice more been told to wait.
func (b *broker) awaitRefusedJoins() {
	b.T.Helper()
	refused := func() float64 {
		return apitest.Sample(b.T.(*testing.T), b.Scrape(), "queen_kafka_errors_total", "code=COORDINATOR_LOAD_IN_PROGRESS")
	}
	before := refused()
	b.Await("the members wait", func() bool { return refused() >= before+2 })
}

// Every fetch names the topic, so its pause and delays hold back consumers with and without a group.
func TestAHeldTopicDeliversNothingUntilItIsReleased(t *testing.T) {
	t.Parallel()
	sql := func(statement string) func(*broker) { return func(b *broker) { b.Exec(statement) } }
	age := sql(`UPDATE queen.log_segments SET created_at = created_at - interval '2 hours'`)
	for name, c := range map[string]struct{ hold, release func(*broker) }{
		"queue":  {sql(`SELECT queen.pause_queue_v1('t')`), sql(`SELECT queen.resume_queue_v1('t')`)},
		"delay":  {sql(`SELECT queen.configure_queue_v1('t', '{"delayedProcessing": 3600}')`), age},
		"window": {sql(`SELECT queen.configure_queue_v1('t', '{"windowBuffer": 3600}')`), age},
		"pops": {
			func(b *broker) { b.SetPaused(apitest.PopSwitch, true) },
			func(b *broker) { b.SetPaused(apitest.PopSwitch, false) },
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBroker(t)
			b.createTopic("t", 1)
			b.pushNumbers(0, 1, 1)
			consumer := b.member()
			b.consume(consumer, "1")
			c.hold(b)
			x := newTransactor(b.dial(), "x")
			require.Equal(t, produced{"", 1}, b.dial().produce("t", notIdempotent, "2"))
			require.Empty(t, x.write("t", "3")+x.commit())

			// A response that comes at once would make clients ask again in a busy loop.
			request, wait, sent := fetchRequest("t", 1), dbtest.Scaled(200*time.Millisecond).Truncate(time.Millisecond), time.Now()
			wait = min(wait, 5*time.Second) // the server waits for at most ten
			request.MaxWaitMillis = int32(wait.Milliseconds())
			partition, next := fetched(ask[kmsg.Response](b.dial(), request), 0, 1)
			require.GreaterOrEqual(t, time.Since(sent), wait)
			require.Equal(t, []any{nil, 0, int64(1), int64(3)}, []any{partition.Err, len(partition.Records), next, partition.HighWatermark})
			require.Zero(t, consumer.BufferedFetchRecords())

			c.release(b)
			b.consume(consumer, "2", "3")
		})
	}
}

func TestADelayHoldsBackOnlyTheYoungRecords(t *testing.T) {
	t.Parallel()
	b := newPipeline(t)
	b.Exec(`SELECT queen.configure_queue_v1('t', '{"delayedProcessing": 3600}')`)
	b.Exec(`UPDATE queen.log_segments SET created_at = created_at - interval '2 hours' WHERE base_offset < 2`)
	partition, next := fetched(ask[kmsg.Response](b.dial(), fetchRequest("t", 0)), 0, 0)
	require.Equal(t, []any{[]string{"1", "2"}, int64(2)}, []any{values(partition.Records), next})
}

func TestControlsAreRefusedForAGroupThatKafkaConsumersUse(t *testing.T) {
	t.Parallel()
	b := newPipeline(t)
	requireRefused := func() {
		for _, controls := range everyControl {
			refused := b.setControls(controls)
			require.Equal(t, http.StatusConflict, refused.Status, controls)
			require.Contains(t, refused.Failure(t).Text, "Kafka consumers")
		}
		require.Equal(t, http.StatusOK, b.setControls(`{"paused": false, "rateLimit": null}`).Status)
		require.Nil(t, b.groupStats().Controls)
	}
	consumer := b.member()
	require.NoError(t, consumer.CommitRecords(b.ctx(), b.poll(consumer, 10)...))
	requireRefused()
	b.pushNumbers(0, 11, 11)
	b.consume(consumer, "11")
	consumer.Close()
	require.Equal(t, http.StatusOK, b.setControls(`{"paused": true}`).Status, "the last member has left")

	// A consumer that assigns itself partitions is known only by its commits.
	commit := func() string {
		return named(ask[*kmsg.OffsetCommitResponse](b.dial(), commitRequest("g")).Topics[0].Partitions[0].ErrorCode)
	}
	require.Equal(t, []string{"POLICY_VIOLATION", "11"}, []string{commit(), b.position(true)})
	require.Equal(t, http.StatusOK, b.setControls(`{"paused": false}`).Status)
	require.Empty(t, commit())
	requireRefused()
	b.Exec(`UPDATE queen.group_activity SET kafka_commit_at = kafka_commit_at - interval '6 min'`)
	require.Equal(t, http.StatusOK, b.setControls(`{"maxConcurrency": 1}`).Status)
	x := newTransactor(b.dial(), "x")
	require.Equal(t, "POLICY_VIOLATION", x.consumed(5))
}

func TestKafkaConsumersWaitWhileTheirGroupIsPaused(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 1)
	b.pushNumbers(0, 1, 2)
	require.Equal(t, http.StatusOK, b.setControls(`{"paused": true}`).Status)
	require.Equal(t, "COORDINATOR_LOAD_IN_PROGRESS", named(ask[*kmsg.JoinGroupResponse](b.dial(), joinRequest(3)).ErrorCode))
	consumer := b.member()
	b.awaitRefusedJoins()
	require.Zero(t, consumer.BufferedFetchRecords())
	require.Equal(t, http.StatusOK, b.setControls(`{"paused": false}`).Status)
	b.consume(consumer, "1", "2")

	// An earlier release let a group with members be paused.
	b.Exec(`INSERT INTO queen.group_controls (queue_id, consumer_group, paused_at) SELECT id, 'g', now() FROM queen.queues;
		UPDATE queen.queues SET has_controls = true`)
	b.awaitRefusedJoins()
	b.pushNumbers(0, 3, 3)
	b.awaitRefusedJoins()
	require.Zero(t, consumer.BufferedFetchRecords())
	require.Equal(t, http.StatusOK, b.setControls(`{"paused": false}`).Status)
	require.Equal(t, []string{"3"}, b.pollAfterRejoin(consumer, 1))
}

func TestKafkaConsumersOfALimitedGroupGetAnError(t *testing.T) {
	t.Parallel()
	for _, limit := range everyControl[1:] {
		b := newPipeline(t)
		require.Equal(t, http.StatusOK, b.setControls(limit).Status)
		fetches := b.member().PollFetches(b.ctx())
		require.ErrorIs(t, fetches.Err(), kerr.PolicyViolation, limit)
		require.Empty(t, fetches.Records())
	}
}

func TestAGroupIsCountedFromItsFirstJoin(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 2)
	b.pushNumbers(0, 1, 3)
	b.pushNumbers(1, 1, 4)
	requirePending := func(want int64) {
		t.Helper()
		lags, err := b.admin().Lag(b.ctx(), "g")
		require.NoError(t, err)
		var detail wire.ConsumerGroupDetail
		b.Get("/api/v1/consumer-groups/g").Decode(t, &detail)
		var inDetail int64
		for _, p := range detail["t"].Partitions {
			inDetail += p.OffsetLag
		}
		inSQL := b.QueryInt(`SELECT coalesce(sum((g ->> 'totalLag')::int), 0) FROM json_array_elements(queen.list_consumer_groups_v1()) g`)
		require.Equal(t, []int64{want, want, want, want}, []int64{lags["g"].Lag.Total(), inDetail, int64(inSQL), b.groupStats().Pending})
		require.Equal(t, []string{"Default-0", "Default-1"}, detail["t"].Kafka.Members[0].Partitions)
	}
	consumer := b.member()
	b.poll(consumer, 7)
	requirePending(7)
	consumer.Close()
	require.Zero(t, b.QueryInt(`SELECT json_array_length(queen.list_consumer_groups_v1()) + (SELECT count(*) FROM queen.group_activity)`),
		"a group that never commits leaves nothing behind")

	consumer = b.member()
	b.poll(consumer, 7)
	require.NoError(t, consumer.CommitRecords(b.ctx(), &kgo.Record{Topic: "t", Partition: 0, Offset: 1}))
	requirePending(5)
}

// pollAfterRejoin is poll for a consumer that reports that it has lost its session.
func (b *broker) pollAfterRejoin(consumer *kgo.Client, n int) (got []string) {
	b.T.Helper()
	for ctx := b.ctx(); len(got) < n; {
		got = append(got, values(consumer.PollFetches(ctx).Records())...)
		require.NoError(b.T, ctx.Err(), "after %v", got)
	}
	return got
}

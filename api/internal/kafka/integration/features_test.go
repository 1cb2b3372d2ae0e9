package integration

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"regent.local/regent/api/internal/apitest"
)

// stored returns what a new consumer receives from the first partition of a topic.
func (b *broker) stored(topic string) (records []*kgo.Record) {
	b.T.Helper()
	starts, err := b.admin().ListStartOffsets(b.ctx(), topic)
	require.NoError(b.T, err)
	for s, from := b.dial(), starts[topic][0].Offset; ; {
		partition, next := fetched(ask[kmsg.Response](s, fetchRequest(topic, from)), 0, from)
		require.NoError(b.T, partition.Err)
		if records = append(records, partition.Records...); next == partition.HighWatermark {
			return records
		}
		require.Greater(b.T, next, from)
		from = next
	}
}

func (b *broker) send(producer *kgo.Client, records ...*kgo.Record) {
	b.T.Helper()
	for _, r := range records { // each becomes a segment
		require.NoError(b.T, producer.ProduceSync(b.ctx(), r).FirstErr())
	}
}

func (b *broker) configure(queue, options string) {
	b.T.Helper()
	b.Exec(`SELECT queen.configure_queue_v1($1, $2::text::jsonb)`, queue, options)
}

// deleteCompleted lets a worker finish t, and deletes the messages that retention then counts as completed.
func (b *broker) deleteCompleted() {
	b.T.Helper()
	b.Exec(`SELECT queen.pop_v1('t', 100, 'worker', p.name, p_auto_ack => true, p_subscription_mode => 'all')
		FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id AND q.name = 't'`)
	b.Exec(`SELECT queen._retention_step(id, queen._retention_rules(NULL, 'infinity')) FROM queen.log_partitions`)
}

func (b *broker) deleteEverything() {
	b.T.Helper()
	b.Exec(`SELECT queen._retention_step(id, queen._retention_rules('infinity')) FROM queen.log_partitions`)
	b.Exec(`SELECT queen.log_cleanup_partitions_step_v1(1, p_now => now() + interval '1 year')`)
	require.Zero(b.T, b.QueryInt(`SELECT count(*) FROM queen.partition_head WHERE log_start <= head_offset`))
}

func (b *broker) compactTo(messages int) {
	b.T.Helper()
	b.Await("the log is compacted", func() bool {
		b.Exec(`SELECT queen.log_compact_step_v1(id) FROM queen.log_partitions`)
		return b.StoredCount() == messages
	})
}

func TestRetentionChangesNothingForProducers(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("out", 1)
	s, x := b.dial(), newTransactor(b.dial(), "x")
	id := s.newProducerID()
	require.Equal(t, produced{"", 0}, s.produce("out", producer{id, 0, 0}, "1"))
	require.Empty(t, x.write("out", "3"))
	b.deleteEverything()
	require.Equal(t, produced{"", 0}, s.produce("out", producer{id, 0, 0}, "1"), "a repeated batch is not stored again")
	require.Equal(t, produced{"", 1}, s.produce("out", producer{id, 0, 1}, "2"))
	require.Empty(t, x.commit())
	require.Equal(t, []string{"2", "3"}, values(b.stored("out")))
}

func TestRetentionKeepsTheInputOfAnOpenTransaction(t *testing.T) {
	t.Parallel()
	b := newPipeline(t)
	x := newTransactor(b.dial(), "x")
	require.Empty(t, x.consumed(7)+x.commit()+x.consumed(10))
	b.deleteCompleted()
	require.Empty(t, x.abort())
	require.Len(t, b.stored("t"), 3)
	b.consume(b.member(), "8", "9", "10")
}

func TestRetentionWaitsForAGroupFromItsFirstJoin(t *testing.T) {
	inBothProtocols(t, func(t *testing.T, b *broker) {
		b.createTopic("t", 1)
		consumer := b.member(kgo.MetadataMaxAge(100 * time.Millisecond))
		consumer.PauseFetchTopics("t")
		b.stable(1)
		b.pushNumbers(0, 1, 2)
		b.deleteCompleted()
		require.Len(t, b.stored("t"), 2)
		b.createTopic("t", 2)
		b.pushNumbers(1, 3, 4)
		b.deleteCompleted()
		consumer.ResumeFetchTopics("t")
		got := b.pollAfterRejoin(consumer, 1)
		for !slices.Contains(got, "2") || !slices.Contains(got, "4") {
			got = append(got, b.pollAfterRejoin(consumer, 1)...)
		}
		require.Subset(t, got, []string{"1", "3"})
	})
}

// A worker goes on at the start of the log, so its successor must not apply auto.offset.reset.
func TestAGroupThatRetentionHasPassedContinuesAtTheStartOfTheLog(t *testing.T) {
	t.Parallel()
	b := newPipeline(t)
	b.Exec(`SELECT queen.pop_v1('t', 2, 'g', p_auto_ack => true, p_subscription_mode => 'all')`)
	b.stopWorkers()
	b.deleteEverything()
	b.pushNumbers(0, 11, 12)
	b.consume(b.member(kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd())), "11", "12")
}

// stopWorkers makes the last pops old enough for Kafka consumers to take over.
func (b *broker) stopWorkers() {
	b.Exec(`UPDATE queen.group_activity SET popped_at = popped_at - interval '1 hour'`)
}

func TestCompactionKeepsTheLastCommittedRecordOfEachKey(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 1)
	b.configure("t", `{"cleanupPolicy": "compact"}`)
	record := func(key []byte, value string) *kgo.Record {
		return &kgo.Record{Topic: "t", Key: key, Value: []byte(value)}
	}
	client, binary, empty := b.client(), []byte{0xff, 0}, []byte{}
	b.send(client, record([]byte("read"), "1"))
	consumer := b.member()
	b.consume(consumer, "1")
	consumer.Close()
	b.send(client, record(binary, "2"), record(empty, "3"), record([]byte("deleted"), "4"), record(nil, "5"),
		record([]byte{0xff, 1}, "6"), record(binary, "7"), record(empty, "null"), &kgo.Record{Topic: "t", Key: []byte("deleted")})

	transactional := b.client(kgo.TransactionalID("x"))
	require.NoError(t, transactional.BeginTransaction())
	b.send(transactional, record(binary, "aborted"))
	b.send(client, record(nil, "8"))
	b.compactTo(7)
	require.NoError(t, transactional.EndTransaction(b.ctx(), kgo.TryAbort))
	require.NoError(t, transactional.BeginTransaction())
	b.send(transactional, record([]byte("read"), "committed"))
	require.NoError(t, transactional.EndTransaction(b.ctx(), kgo.TryCommit))
	b.send(client, record(nil, "9"))
	b.compactTo(8)

	want := []string{"5", "6", "7", "null", "", "8", "committed", "9"}
	require.Equal(t, want, values(b.stored("t")))
	b.consume(b.member(kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd())), want...) // its offset lies in a gap
}

// awkwardRecords have every part that is stored in a reserved header, and headers that a sort would reorder.
func awkwardRecords(topic string) []*kgo.Record {
	ordinary := []kgo.RecordHeader{{Key: "zebra", Value: []byte("1")}, {Key: "a", Value: []byte("2")}}
	return []*kgo.Record{
		{Topic: topic, Key: []byte("k"), Value: []byte(" 1"), Headers: ordinary, Timestamp: time.UnixMilli(1000)},
		{Topic: topic, Key: []byte("l"), Value: []byte{0xff}, Headers: append(ordinary[:2:2], kgo.RecordHeader{Key: "a", Value: []byte{0}})},
		{Topic: topic, Key: []byte{0xff}},
	}
}

// requireCopy compares two records, and returns the headers that follow the original's.
func requireCopy(t *testing.T, original, copied *kgo.Record) map[string]string {
	t.Helper()
	require.Equal(t, []any{original.Value, original.Timestamp.UnixMilli()}, []any{copied.Value, copied.Timestamp.UnixMilli()})
	require.GreaterOrEqual(t, len(copied.Headers), len(original.Headers))
	require.Equal(t, fmt.Sprint(original.Headers), fmt.Sprint(copied.Headers[:len(original.Headers)]))
	added := map[string]string{}
	for _, h := range copied.Headers[len(original.Headers):] {
		added[h.Key] = string(h.Value)
	}
	return added
}

func TestARedrivenRecordIsTheOneThatWasProduced(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 1)
	originals := awkwardRecords("t")
	b.send(b.client(), originals...)
	for range originals {
		b.DeadLetterNext("t", "worker", "failed")
	}
	b.Exec(`SELECT queen.replay_dead_letter_v1(d.id, p_only_group => false) FROM (SELECT id FROM queen.log_dlq ORDER BY "offset") d`)
	for i, redriven := range b.poll(b.member(), 6)[3:] {
		require.Equal(t, originals[i].Key, redriven.Key)
		require.Contains(t, requireCopy(t, originals[i], redriven), "regent-original-transaction-id")
	}
}

func TestARedriveToOneGroupIsNotLostToItsKafkaConsumers(t *testing.T) {
	t.Parallel()
	for name, commit := range map[string]func(*broker, *kgo.Client, []*kgo.Record){
		"plain": func(b *broker, consumer *kgo.Client, records []*kgo.Record) {
			require.NoError(b.T, consumer.CommitRecords(b.ctx(), records...))
		},
		"transaction": func(b *broker, _ *kgo.Client, _ []*kgo.Record) {
			x := newTransactor(b.dial(), "x")
			require.Empty(b.T, x.consumed(3)+x.abort())
			require.Empty(b.T, b.DeadLetters("").Messages)
			require.Empty(b.T, x.consumed(3)+x.commit())
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBroker(t)
			b.createTopic("t", 1)
			b.pushNumbers(0, 1, 1)
			b.Exec(`SELECT queen.seek_consumer_group_v1('t', 'g', p_partition => 'Default-0', p_offset => 0)`)
			b.Exec(`SELECT queen.dead_letter_message_v1('t', 'g', 'Default-0', 0)`)
			redrive := func(onlyGroup bool) int {
				return b.QueryInt(`SELECT count(*) FROM queen.log_dlq d, queen.replay_dead_letter_v1(d.id, p_only_group => $1) r
					WHERE r.result = 'moved'`, onlyGroup)
			}
			require.Equal(t, 1, redrive(true))
			b.pushNumbers(0, 2, 2)
			consumer := b.member()
			records := b.poll(consumer, 1)
			require.Equal(t, []string{"2"}, values(records))
			commit(b, consumer, records)
			require.Zero(t, redrive(true), "the group has members")
			require.Equal(t, 1, redrive(false))
			b.consume(consumer, "1")
		})
	}
}

func TestTimersFireBetweenBatchesAndTransactions(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 1)
	s, x, consumer := b.dial(), newTransactor(b.dial(), "x"), b.member()
	id := s.newProducerID()
	fire := func(value string) {
		b.Exec(`SELECT queen.schedule_v1('t', $1::text::json, now())`, value)
		b.FireTimers()
	}
	b.Exec(`SELECT queen.schedule_v1('t', '"later"', now() + interval '1 day')`)
	require.Equal(t, produced{"", 0}, s.produce("t", producer{id, 0, 0}, "1"))
	require.Empty(t, x.write("t", "5"))
	fire("2")
	b.consume(consumer, "1", "2")
	require.Equal(t, produced{"", 0}, s.produce("t", producer{id, 0, 0}, "1"))
	require.Equal(t, produced{"", 2}, s.produce("t", producer{id, 0, 1}, "3"))
	fire("4")
	require.Empty(t, x.write("t", "6")+x.commit())
	fire("7")
	b.consume(consumer, "3", "4", "5", "6", "7")
}

func TestALateCommitDoesNotUndoASeek(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		move string
		want []string
	}{
		"seek":        {`SELECT queen.seek_consumer_group_v1('t', 'g', p_partition => 'Default-0', p_offset => 0)`, []string{"1", "2", "3"}},
		"dead letter": {`SELECT queen.dead_letter_message_v1('t', 'g', 'Default-0', 1)`, []string{"3"}},
		"deletion":    {`SELECT queen.delete_consumer_group_v1('g')`, []string{"1", "2", "3"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBroker(t)
			b.createTopic("t", 1)
			b.createTopic("out", 1)
			b.pushNumbers(0, 1, 1)
			consumer := b.member()
			b.consume(consumer, "1")
			b.pushNumbers(0, 2, 3)
			b.poll(consumer, 2)
			x, late := newTransactor(b.dial(), "x"), commitRequest("g")
			late.MemberID, late.Generation = consumer.GroupMetadata()
			late.Topics[0].Partitions[0].Offset = 3
			staged := x.offsetRequest(3)
			staged.MemberID, staged.Generation = late.MemberID, late.Generation
			require.Empty(t, x.write("out", "2", "3")+x.firstError(x.addOffsetsRequest())+x.firstError(staged))

			b.Exec(c.move)
			require.NotEmpty(t, x.firstError(late))
			require.NotEmpty(t, x.commit())
			require.Equal(t, c.want, b.pollAfterRejoin(consumer, len(c.want)))
			require.Empty(t, b.output())
		})
	}
}

func TestAFeedCopiesWhatKafkaProducersHaveCommitted(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 1)
	b.createTopic("source", 1)
	b.configure("source", `{"feedQueue": "t"}`)
	feed := func() { b.Exec(`SELECT queen.log_feed_step_v1(id) FROM queen.queues WHERE name = 'source'`) }
	originals, consumer, x := awkwardRecords("source"), b.member(), newTransactor(b.dial(), "x")
	b.send(b.client(), originals...)
	require.Empty(t, x.write("source", "0")+x.abort()+x.write("source", "3")+x.write("t", "2"))
	feed()
	for i, copied := range b.poll(consumer, 3) {
		added := requireCopy(t, originals[i], copied)
		require.Equal(t, "Default-0", string(copied.Key))
		require.Equal(t, []string{"k", "l", "/w=="}[i], cmp.Or(added["regent-original-kafka-key"], added["regent-key"]))
	}
	require.Empty(t, b.dial().produce("t", notIdempotent, "1").error+x.commit())
	feed()
	b.consume(consumer, "1", "2", "3")
}

func TestEncryptionCanChangeUnderAProducer(t *testing.T) {
	t.Parallel()
	b := newBroker(t, apitest.WithKeys(apitest.KeyA, ""))
	b.createTopic("t", 1)
	s, consumer := b.dial(), b.member()
	id := s.newProducerID()
	for i, value := range []string{"plain", "secret", "plain again"} {
		b.configure("t", fmt.Sprintf(`{"encryptionEnabled": %t}`, value == "secret")) // without the server's knowledge
		if i > 0 {
			require.Equal(t, produced{"", int64(i - 1)}, s.produce("t", producer{id, 0, int32(i - 1)}, "repeated"))
		}
		require.Equal(t, produced{"", int64(i)}, s.produce("t", producer{id, 0, int32(i)}, value))
		b.consume(consumer, value)
	}
	require.NotContains(t, fmt.Sprint(b.StoredByPartition("t")), "secret")
}

// A consumer cannot tell an envelope from a value, so it would commit past a record that it has never seen.
func TestAConsumerWaitsAtARecordThatTheServerCannotDecrypt(t *testing.T) {
	t.Parallel()
	b := newBroker(t, apitest.WithKeys(apitest.KeyA, ""))
	b.createTopic("t", 1)
	b.pushNumbers(0, 1, 1)
	b.SetEncryption("t", true)
	require.Empty(t, b.dial().produce("t", notIdempotent, "2").error)
	for _, key := range []string{"", apitest.KeyB} {
		other := listen(apitest.NewServerOn(t, b.DB, apitest.WithKeys(key, "")), "127.0.0.1:0")
		if key != "" {
			require.Empty(t, other.dial().produce("t", notIdempotent, "3").error)
		}
		partition, next := fetched(ask[kmsg.Response](other.dial(), fetchRequest("t", 0)), 0, 0)
		require.Equal(t, []any{[]string{"1"}, int64(1)}, []any{values(partition.Records), next})
		partition, _ = fetched(ask[kmsg.Response](other.dial(), fetchRequest("t", 1)), 0, 1)
		require.ErrorIs(t, partition.Err, kerr.CorruptMessage)
	}
	both := listen(apitest.NewServerOn(t, b.DB, apitest.WithKeys(apitest.KeyB, "old:"+apitest.KeyA)), "127.0.0.1:0")
	both.consume(both.member(), "1", "2", "3")
}

func TestNobodyPassesThePushOfAnOpenApplicationTransaction(t *testing.T) {
	t.Parallel()
	for end, want := range map[string][]string{"COMMIT": {"2", "3"}, "ROLLBACK": {"3"}} {
		for _, transactional := range []bool{false, true} {
			t.Run(fmt.Sprint(end, transactional), func(t *testing.T) {
				t.Parallel()
				b := newBroker(t, apitest.WithLongLockWait)
				b.createTopic("t", 1)
				b.pushNumbers(0, 1, 1)
				application, x := b.DB.Session(t, "application"), newTransactor(b.dial(), "x")
				application.Exec(t, `BEGIN`)
				application.Exec(t, `SELECT queen.push_v1('t', '2', 'Default-0')`)
				var request kmsg.Request = patient(produceRequest("t", 0, encodeBatch(notIdempotent, "3")))
				if transactional {
					require.Empty(t, x.write("t", "3"))
					request = x.endRequest(true)
				}
				x.send(request)
				b.WaitForBlockedSession()
				consumer := b.member()
				b.consume(consumer, "1") // the group joins and commits without waiting
				application.Exec(t, end)
				require.Empty(t, errorsIn(reflect.ValueOf(x.receive(request))))
				b.consume(consumer, want...)
			})
		}
	}
}

func TestATopicThatIsCreatedAgainIsReadFromItsStart(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 1)
	s, consumer := b.dial(), b.member(kgo.MaxVersions(kversion.V2_8_0())) // a later Fetch has the topic's id, and fails
	id := s.newProducerID()
	require.Empty(t, s.produce("t", producer{id, 0, 0}, "1", "2").error)
	b.consume(consumer, "1", "2")
	b.Exec(`SELECT queen.delete_queue_v1('t'), queen.configure_queue_v1('t', '{"numberedPartitions": 1}')`)
	require.Equal(t, produced{"", 0}, s.produce("t", producer{id, 0, 2}, "3", "4", "5"))
	b.requireEventually(consumer, "3", "4", "5")
}

// requireEventually polls until a consumer has received want in one run. Until its next heartbeat, it may read on from
// a position that is no longer valid.
func (b *broker) requireEventually(consumer *kgo.Client, want ...string) {
	b.T.Helper()
	for got := []string{}; !slices.Equal(want, got[max(len(got)-len(want), 0):]); {
		got = append(got, b.pollAfterRejoin(consumer, 1)...)
	}
}

// The pop is not visible until its transaction ends, so the consumer may join and receive the same messages.
func TestAnApplicationTransactionThatPopsLosesNothingToKafkaConsumers(t *testing.T) {
	t.Parallel()
	for _, end := range []string{"COMMIT", "ROLLBACK"} {
		t.Run(end, func(t *testing.T) {
			t.Parallel()
			b := newBroker(t, apitest.WithLongLockWait)
			b.createTopic("t", 1)
			b.pushNumbers(0, 1, 4)
			const pop = `SELECT queen.pop_v1('t', 1, 'g', p_auto_ack => true, p_subscription_mode => 'all')`
			b.Exec(pop)
			b.stopWorkers()
			application := b.DB.Session(t, "application")
			application.Exec(t, `BEGIN`)
			application.Exec(t, pop)
			consumer := b.member()
			records, committed := b.poll(consumer, 3), make(chan error)
			require.Equal(t, []string{"2", "3", "4"}, values(records))
			go func() { committed <- consumer.CommitRecords(b.ctx(), records[1]) }()
			b.WaitForBlockedSession()
			application.Exec(t, end)
			require.NoError(t, <-committed)
			consumer.Close()
			b.stopWorkers()
			b.consume(b.member(), "4")
		})
	}
}

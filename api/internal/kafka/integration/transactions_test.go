package integration

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

// newPipeline returns a broker with ten messages in the topic t and an empty topic out.
func newPipeline(t *testing.T, change ...func(*api.Config)) *broker {
	b := newBroker(t, change...)
	b.createTopic("t", 1)
	b.createTopic("out", 1)
	b.pushNumbers(0, 1, 10)
	return b
}

// output returns the values that a Kafka consumer which also reads uncommitted records finds in out.
func (b *broker) output() []string {
	b.T.Helper()
	partition, _ := fetched(ask[kmsg.Response](b.dial(), fetchRequest("out", 0)), 0, 0)
	require.NoError(b.T, partition.Err)
	return values(partition.Records)
}

// position returns the offset of the group g in t, or the error for it.
func (b *broker) position(stable bool) string {
	b.T.Helper()
	request := offsetRequest(7, "g")
	request.RequireStable = stable
	response := ask[*kmsg.OffsetFetchResponse](b.dial(), request)
	require.Zero(b.T, response.ErrorCode)
	if p := response.Topics[0].Partitions[0]; p.ErrorCode == 0 {
		return strconv.Itoa(int(p.Offset))
	}
	return named(response.Topics[0].Partitions[0].ErrorCode)
}

func (b *broker) staged() int {
	return b.QueryInt(`SELECT (SELECT count(*) FROM queen.kafka_staged_batches) + count(*) FROM queen.kafka_staged_offsets`)
}

func (b *broker) ageTransactions(by string) {
	b.Exec(`UPDATE queen.kafka_transactions SET changed_at = changed_at - $1::interval`, by)
}

//test:quick
func TestNoReaderSeesATransactionUntilItCommits(t *testing.T) {
	t.Parallel()
	b := newPipeline(t)
	x := newTransactor(b.dial(), "x")
	require.Empty(t, x.write("out", "1")+x.consumed(1))
	require.Empty(t, x.abort()+x.abort())
	require.Equal(t, "INVALID_TXN_STATE", x.commit())
	require.Equal(t, "INVALID_TXN_STATE", x.firstError(x.produceRequest("out", 1, "late")))

	require.Empty(t, x.write("out", "2", "3")+x.consumed(3)+x.write("out", "4"))
	require.Equal(t, produced{"", -2}, resultOf(ask[kmsg.Response](x.socket, x.produceRequest("out", 1, "2", "3"))), "a repeated batch")
	require.Equal(t, "OUT_OF_ORDER_SEQUENCE_NUMBER", x.firstError(x.produceRequest("out", 9, "9")))
	require.Equal(t, "INVALID_TXN_STATE", x.firstError(x.produceRequest("t", 0, "9")), "the partition has not been added")
	require.Empty(t, b.output())
	require.Empty(t, b.PopPayloads("out", "workers"))
	require.Equal(t, 10, b.StoredCount())
	require.Equal(t, []string{"-1", "UNSTABLE_OFFSET_COMMIT"}, []string{b.position(false), b.position(true)})

	b.Exec(`SELECT queen.push_v1('out', '0')`)
	require.Equal(t, []string{"0"}, b.output(), "an open transaction delays nobody")
	b = listen(b.Restart(), "127.0.0.1:0")
	x.socket = b.dial()
	require.Empty(t, x.commit()+x.commit())
	require.Equal(t, "INVALID_TXN_STATE", x.abort())
	require.Equal(t, []string{"0", "2", "3", "4"}, b.output())
	require.Equal(t, []string{"0", "2", "3", "4"}, b.PopPayloads("out", "workers"))
	require.Equal(t, "3", b.position(true))
	require.Zero(t, b.staged())
}

func TestNoRecordOfATransactionGetsAnOffsetThatLooksValid(t *testing.T) {
	t.Parallel()
	b := newPipeline(t)
	baseOffset := func(s socket, records int) int64 {
		x := newTransactor(s, "x")
		require.Empty(t, x.firstError(x.addRequest("out", 0)))
		result := resultOf(ask[kmsg.Response](s, x.produceRequest("out", 0, slices.Repeat([]string{"1"}, records)...)))
		require.Empty(t, result.error)
		return result.offset
	}
	for _, records := range []int{1, 2, 10_000} {
		require.Negative(t, baseOffset(b.dial(), records)+int64(records)-1, "librdkafka and sarama count up from the base")
		require.EqualValues(t, -1, baseOffset(b.dialAsJava(), records), "RecordMetadata.hasOffset is true for any other value")
	}
	client := b.client(kgo.TransactionalID("x"), kgo.DefaultProduceTopic("out"))
	require.NoError(t, client.BeginTransaction())
	for _, result := range client.ProduceSync(b.ctx(), kgo.StringRecord("1"), kgo.StringRecord("2"), kgo.StringRecord("3")) {
		require.NoError(t, result.Err)
		require.EqualValues(t, -1, result.Record.Offset)
	}
}

func TestAClientTransformsEachRecordOnce(t *testing.T) {
	t.Parallel()
	b := newPipeline(t)
	session, err := kgo.NewGroupTransactSession(kgo.SeedBrokers(b.address), kgo.TransactionalID("x"), kgo.ConsumerGroup("g"),
		kgo.ConsumeTopics("t"), kgo.DefaultProduceTopic("out"))
	require.NoError(t, err)
	defer session.Close()
	ctx, reader := b.ctx(), b.client(kgo.ConsumeTopics("out"), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	for round := 0; b.position(false) != "10"; round++ {
		fetches := session.PollRecords(ctx, 4)
		require.NoError(t, fetches.Err())
		require.NoError(t, session.Begin())
		for _, r := range fetches.Records() {
			copied := &kgo.Record{Key: []byte{0}, Value: append([]byte{0xff}, r.Value...), Headers: []kgo.RecordHeader{{Key: "h", Value: r.Value}}}
			require.NoError(t, session.ProduceSync(ctx, copied).FirstErr())
		}
		committed, err := session.End(ctx, round%2 == 1)
		require.NoError(t, err)
		require.Equal(t, round%2 == 1, committed)
	}
	for i, r := range b.poll(reader, 10) {
		n := strconv.Itoa(i + 1)
		require.Equal(t, []any{int64(i), "\x00", "\xff" + n, n}, []any{r.Offset, string(r.Key), string(r.Value), string(r.Headers[0].Value)})
	}
	require.Equal(t, 20, b.StoredCount())
}

func TestANewProducerFencesTheOldOne(t *testing.T) {
	t.Parallel()
	b := newPipeline(t)
	old := newTransactor(b.dial(), "x")
	repeated := *old
	require.Empty(t, old.init()+old.write("out", "1")+old.consumed(1))
	require.Empty(t, repeated.init())
	require.Equal(t, []any{old.epoch, 2}, []any{repeated.epoch, b.staged()}, "a repeated request changes nothing")

	x := newTransactor(b.dial(), "x")
	require.Equal(t, "-1", b.position(true))
	require.Empty(t, x.write("out", "2"))
	for _, got := range []string{old.write("out", "3"), old.consumed(3), old.commit(), old.abort(), old.init()} {
		require.Equal(t, "PRODUCER_FENCED", got)
	}
	for _, request := range []kmsg.Request{old.produceRequest("out", 1, "3"), old.offsetRequest(3)} {
		require.Equal(t, "INVALID_PRODUCER_EPOCH", old.firstError(request))
	}
	require.Empty(t, x.commit())
	require.Equal(t, []string{"2"}, b.output())

	b.Exec(`UPDATE queen.kafka_transactions SET epoch = 32766`)
	x.epoch, x.sequences = 32766, map[string]int32{}
	require.Empty(t, x.write("out", "4"))
	b.ageTransactions("11 minutes")
	require.Empty(t, x.init()+x.write("out", "5")+x.commit(), "a new producer id follows the last epoch")
	require.Equal(t, []string{"2", "5"}, b.output())
}

func TestACommitAfterTheTimeoutFails(t *testing.T) {
	t.Parallel()
	b := newPipeline(t)
	x := newTransactor(b.dial(), "x")
	for _, notice := range []func(){
		func() {},
		func() { require.Equal(t, "-1", b.position(true), "a new member does not wait for maintenance") },
		func() { b.Exec(`SELECT queen.log_forget_groups_step_v1()`); require.Zero(t, b.staged()) },
	} {
		require.Empty(t, x.write("out", "1"))
		b.ageTransactions("9 minutes")
		require.Empty(t, x.write("out", "2")+x.consumed(2))
		b.ageTransactions("2 minutes")
		notice()
		require.Equal(t, "PRODUCER_FENCED", x.commit())
		require.Empty(t, x.init(), "nobody else has the id")
	}
	require.Empty(t, x.write("out", "3")+x.commit())
	require.Equal(t, []string{"3"}, b.output())
	b.ageTransactions("8 days")
	b.Exec(`SELECT queen.log_forget_groups_step_v1()`)
	require.Equal(t, "INVALID_PRODUCER_ID_MAPPING", x.write("out", "4"))
}

func TestATransactionCommitsWhollyOrNotAtAll(t *testing.T) {
	t.Parallel()
	for name, meanwhile := range map[string]func(*broker, *transactor){
		"seek": func(b *broker, _ *transactor) {
			b.Exec(`SELECT queen.seek_consumer_group_v1('t', 'g', p_partition => 'Default-0', p_offset => 0)`)
		},
		"deletion of group": func(b *broker, _ *transactor) { b.Exec(`SELECT queen.delete_consumer_group_v1('g')`) },
		"native worker": func(b *broker, _ *transactor) {
			require.NotEmpty(b.T, b.Pop("t", "consumerGroup=g&subscriptionMode=all").Messages)
		},
		"encryption": func(b *broker, _ *transactor) { b.SetEncryption("out", true) },
		"size limit": func(b *broker, x *transactor) {
			for range 2 {
				require.Empty(b.T, x.write("out", strings.Repeat("1", 1_000_000)))
			}
			require.Equal(b.T, "RECORD_LIST_TOO_LARGE", x.write("out", strings.Repeat("1", 1_000_000)))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newPipeline(t, apitest.WithKeys(apitest.KeyA, ""), func(c *api.Config) { c.KafkaTransactionMaxBytes = 2_500_000 })
			x := newTransactor(b.dialAsJava(), "x")
			require.Empty(t, x.write("out", "1")+x.consumed(2))
			meanwhile(b, x)
			aborted := "UNKNOWN_PRODUCER_ID"
			if name == "encryption" {
				aborted = "TRANSACTION_ABORTABLE"
			}
			require.Equal(t, []string{aborted, aborted}, []string{x.commit(), x.commit()})
			require.Empty(t, b.output())
			require.Contains(t, []string{"-1", "0"}, b.position(true))
			require.Empty(t, x.abort()+x.write("out", "2")+x.commit(), "the next transaction is not affected")
			require.Equal(t, []string{"2"}, b.output())
			require.Zero(t, b.staged())
		})
	}
}

func TestACommitSurvivesAPauseAndADeletedTopic(t *testing.T) {
	t.Parallel()
	b := newPipeline(t, apitest.WithKeys(apitest.KeyA, ""))
	b.SetEncryption("out", true)
	x := newTransactor(b.dial(), "x")
	require.Equal(t, []string{"OPERATION_NOT_ATTEMPTED", "UNKNOWN_TOPIC_OR_PARTITION"}, errorsIn(reflect.ValueOf(ask[kmsg.Response](x.socket, x.addRequest("t", 0, 1)))))
	require.Empty(t, x.write("t", "11")+x.consumed(2)+x.write("out", `"secret"`))
	require.Zero(t, b.QueryInt(`SELECT count(*) FROM queen.kafka_staged_batches WHERE payloads::text LIKE '%secret%'`))
	b.Exec(`SELECT queen.delete_queue_v1('t')`)
	b.createTopic("t", 1)
	b.SetPaused(apitest.PushSwitch, true)
	require.Equal(t, "COORDINATOR_LOAD_IN_PROGRESS", x.commit())
	b.SetPaused(apitest.PushSwitch, false)
	require.Empty(t, x.commit())
	require.Empty(t, x.commit(), "the client has not received the first answer")
	require.Equal(t, []string{`"secret"`}, b.output())
	require.Empty(t, b.PopPayloads("t", "workers"))
	require.Equal(t, "-1", b.position(true))
}

func TestTheOffsetThatWasSentLastApplies(t *testing.T) {
	t.Parallel()
	b := newPipeline(t)
	x, y := newTransactor(b.dial(), "x"), newTransactor(b.dial(), "y")
	require.Empty(t, x.consumed(2)+y.consumed(4)+y.commit()+x.commit())
	require.Equal(t, "4", b.position(true))
	require.Empty(t, x.consumed(5)+y.consumed(6)+x.commit())
	require.Equal(t, []string{"5", "UNSTABLE_OFFSET_COMMIT"}, []string{b.position(false), b.position(true)})
	plain := commitRequest("g")
	plain.Topics[0].Partitions[0].Offset = 8
	require.Empty(t, x.firstError(plain)+y.commit())
	require.Equal(t, "8", b.position(true))

	b.consume(b.member(), "9", "10")
	zombie := x.offsetRequest(9)
	zombie.MemberID, zombie.Generation = "gone", int32(b.generation())
	require.Equal(t, "UNKNOWN_MEMBER_ID", x.firstError(x.addOffsetsRequest())+x.firstError(zombie))
	require.Empty(t, x.commit())
	require.Equal(t, "10", b.position(true))
}

func TestDeletingAnOffsetAlsoDeletesAStagedOne(t *testing.T) {
	t.Parallel()
	b := newPipeline(t)
	x := newTransactor(b.dial(), "x")
	require.Empty(t, x.consumed(1)+x.commit()+x.consumed(2))
	require.Empty(t, x.firstError(&kmsg.OffsetDeleteRequest{Group: "g", Topics: []kmsg.OffsetDeleteRequestTopic{
		{Topic: "t", Partitions: []kmsg.OffsetDeleteRequestTopicPartition{{}}}}}))
	require.Empty(t, x.commit())
	require.Equal(t, "-1", b.position(true))
}

func TestATransactionRefusesWhatDoesNotBelongToIt(t *testing.T) {
	t.Parallel()
	b := newPipeline(t)
	x := newTransactor(b.dial(), "x")
	require.Empty(t, x.consumed(1)+x.abort()+x.write("out", "1")+x.firstError(x.addRequest("out")))
	require.Equal(t, "INVALID_TXN_STATE", x.firstError(x.offsetRequest(1)), "a delayed offset of the previous transaction")
	require.Equal(t, "INVALID_TXN_STATE", x.produce("out", producer{x.id, x.epoch, 1}, "2").error, "a batch that would overtake the first")
	require.Empty(t, x.commit())
	require.Equal(t, []string{"1"}, b.output())
	require.Equal(t, "-1", b.position(true))
}

// The successor may have restored its state up to the end of the log. If the records of its predecessor arrived after
// that, together with their offsets, its state would lack their effect for good.
func TestAMemberCannotCommitOnceItHasASuccessor(t *testing.T) {
	t.Parallel()
	b := newPipeline(t)
	x := newTransactor(b.dial(), "x")
	join := func() *kmsg.JoinGroupResponse { return ask[*kmsg.JoinGroupResponse](b.dial(), joinRequest(3)) }
	prepareAndLeave := func(member *kmsg.JoinGroupResponse, value string, offset int64) {
		request := x.offsetRequest(offset)
		request.MemberID, request.Generation = member.MemberID, member.Generation
		require.Empty(t, x.write("out", value)+x.firstError(x.addOffsetsRequest())+x.firstError(request))
		require.Empty(t, x.firstError(&kmsg.LeaveGroupRequest{Group: "g", MemberID: member.MemberID}))
	}
	prepareAndLeave(join(), "1", 1)
	require.Empty(t, x.commit(), "the group is empty")
	prepareAndLeave(join(), "2", 2)
	require.Zero(t, join().ErrorCode)
	require.Equal(t, "UNKNOWN_PRODUCER_ID", x.commit())
	require.Equal(t, []string{"1"}, b.output())
	require.Equal(t, "1", b.position(true))
}

// The request would otherwise commit a part of whichever transaction is open when its turn comes.
func TestACommitIsDroppedWhenItsClientHasGone(t *testing.T) {
	t.Parallel()
	b := newPipeline(t)
	x := newTransactor(b.dial(), "x")
	require.Empty(t, x.write("out", "1"))
	release := b.LockPartition("t", "Default-0")
	x.send(produceRequest("t", 0, encodeBatch(notIdempotent, "11")), x.endRequest(true))
	b.WaitForBlockedSession()
	x.Close()
	x.socket = b.dial()
	require.Empty(t, x.commit()+x.write("out", "2"))
	release()
	b.Await("the first connection has ended", func() bool { return b.Scrape()["queen_kafka_connections"].Metric[0].Gauge.GetValue() == 1 })
	require.Equal(t, []string{"1"}, b.output())
}

// A request can also be overtaken after it has left the server, for example while it waits in a pooler.
func TestARequestThatItsRepetitionHasOvertakenChangesNothing(t *testing.T) {
	t.Parallel()
	b := newPipeline(t, apitest.WithLongLockWait)
	b.Exec(`CREATE SEQUENCE queen.calls START 2;
		GRANT USAGE ON queen.calls TO PUBLIC;
		CREATE OR REPLACE FUNCTION queen._limit_lock_wait(p_limit text DEFAULT '5s') RETURNS text LANGUAGE plpgsql AS $$ BEGIN
			IF (CASE WHEN current_query() ~ 'log_kafka_' THEN nextval('queen.calls') END) = 1 THEN
				PERFORM FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = 'gate' FOR UPDATE OF p;
			END IF;
			RETURN current_setting('lock_timeout');
		END $$`)
	b.createTopic("gate", 1)
	x := newTransactor(b.dial(), "x")
	overtake := func(request kmsg.Request, meanwhile func()) {
		release := b.LockPartition("gate", "Default-0")
		b.Exec(`SELECT setval('queen.calls', 1, false)`)
		x.send(request)
		pid := b.WaitForBlockedSession()
		x.Close()
		x.socket = b.dial()
		meanwhile()
		began := b.QueryInt(`SELECT (extract(epoch FROM xact_start) * 1e6)::bigint FROM pg_stat_activity WHERE pid = $1`, pid)
		release()
		b.Await("the late request has ended", func() bool {
			return b.QueryInt(`SELECT count(*) FROM pg_stat_activity WHERE pid = $1 AND extract(epoch FROM xact_start) * 1e6 = $2`, pid, began) == 0
		})
	}

	require.Empty(t, x.write("out", "1"))
	overtake(x.endRequest(true), func() { require.Empty(t, x.commit()+x.write("out", "2")) })
	assert.Equal(t, []string{"1"}, b.output(), "EndTxn")

	require.Empty(t, x.firstError(x.addOffsetsRequest()))
	overtake(x.offsetRequest(9), func() { require.Empty(t, x.consumed(9)+x.abort()+x.consumed(3)) })
	require.Empty(t, x.commit())
	assert.Equal(t, "3", b.position(true), "TxnOffsetCommit")

	overtake(commitRequest("g"), func() { require.Empty(t, x.consumed(5)+x.commit()) })
	assert.Equal(t, "5", b.position(true), "OffsetCommit")

	x.id, x.epoch = -1, -1
	overtake(&kmsg.InitProducerIDRequest{Version: 4, TransactionalID: &x.name, TransactionTimeoutMillis: 1000, ProducerID: -1, ProducerEpoch: -1},
		func() { require.Empty(t, x.init()) })
	assert.Empty(t, x.write("out", "3"), "InitProducerId")

	// A join says that its member reads nothing. Here b is to take a partition that a is reading.
	b.createTopic("two", 2)
	overtake(consumerJoin("a", "two"), func() {
		require.Empty(t, x.firstError(consumerJoin("a", "two"))+x.firstError(consumerJoin("b", "two")))
	})
	assert.Empty(t, ask[*kmsg.ConsumerGroupHeartbeatResponse](x.socket, consumerJoin("b", "two")).Assignment.Topics, "ConsumerGroupHeartbeat")
}

func TestConcurrentTransactionsKeepTheirRecordsTogether(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 4)
	var mu sync.Mutex
	var producers sync.WaitGroup
	want := map[string]int{}
	for p := range 4 {
		client, ctx := b.client(kgo.TransactionalID(fmt.Sprint("x", p)), kgo.RecordPartitioner(kgo.ManualPartitioner())), b.ctx()
		producers.Go(func() {
			random := rand.New(rand.NewPCG(1, uint64(p)))
			for round := range 10 {
				value, commit := fmt.Sprintf(`"%d/%d"`, p, round), random.IntN(4) > 0
				assert.NoError(t, client.BeginTransaction())
				for _, n := range append(random.Perm(4), random.Perm(4)...) {
					assert.NoError(t, client.ProduceSync(ctx, &kgo.Record{Topic: "t", Partition: int32(n), Value: []byte(value)}).FirstErr())
				}
				assert.NoError(t, client.EndTransaction(ctx, kgo.TransactionEndTry(commit)))
				if mu.Lock(); commit {
					want[value] = 8
				}
				mu.Unlock()
			}
		})
	}
	producers.Wait()
	got, orders := map[string]int{}, [4][]string{}
	for _, r := range b.poll(b.client(kgo.ConsumeTopics("t")), 8*len(want)) {
		got[string(r.Value)]++
		orders[r.Partition] = append(orders[r.Partition], string(r.Value))
	}
	require.Equal(t, want, got)
	require.Equal(t, [4][]string{orders[0], orders[0], orders[0], orders[0]}, orders, "all partitions have the order of the commits")
	require.Equal(t, 8*len(want), b.StoredCount())
}

package integration

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/apitest"
)

// listTransactions returns lines "ID STATE".
func (s socket) listTransactions(olderThanMs int64, producers []int64, states ...string) (lines []string) {
	s.t.Helper()
	response := ask[*kmsg.ListTransactionsResponse](s, &kmsg.ListTransactionsRequest{
		Version: 1, StateFilters: states, ProducerIDFilters: producers, DurationFilterMillis: olderThanMs,
	})
	require.Zero(s.t, response.ErrorCode)
	for _, x := range response.TransactionStates {
		lines = append(lines, x.TransactionalID+" "+x.TransactionState)
	}
	return lines
}

func (s socket) describeTransactions(ids ...string) []kmsg.DescribeTransactionsResponseTransactionState {
	s.t.Helper()
	return ask[*kmsg.DescribeTransactionsResponse](s, &kmsg.DescribeTransactionsRequest{TransactionalIDs: ids}).TransactionStates
}

func describeProducersRequest(topic string, partitions ...int32) *kmsg.DescribeProducersRequest {
	return &kmsg.DescribeProducersRequest{Topics: []kmsg.DescribeProducersRequestTopic{{Topic: topic, Partitions: partitions}}}
}

func TestTransactionsAreListedAndDescribedInEveryState(t *testing.T) {
	t.Parallel()
	b := newPipeline(t, withKeys)
	b.createTopic("wide", 3)
	s, _ := b.logIn(b.CreateAPIKey("app", "read-write", ""))
	late, aborted, committed := newTransactor(s, "late"), newTransactor(s, "aborted"), newTransactor(s, "committed")
	require.Empty(t, late.write("out", "1"))
	b.ageTransactions("6 minutes")
	old := newTransactor(s, "old")
	require.Empty(t, old.consumed(1))
	b.ageTransactions("5 minutes")
	began, open := time.Now(), newTransactor(s, "open")
	newTransactor(s, "empty")
	require.Empty(t, aborted.write("out", "1")+aborted.abort()+committed.write("out", "1")+committed.commit())
	require.Empty(t, open.firstError(open.addRequest("wide", 2, 0))+open.write("out", "1")+open.write("t", "1"))
	b.Exec(`SELECT queen.delete_queue_v1('t')`)

	require.Equal(t, []string{"aborted CompleteAbort", "committed CompleteCommit", "empty Empty", "late CompleteAbort", "old Ongoing", "open Ongoing"},
		s.listTransactions(-1, nil))
	require.Equal(t, []string{"open Ongoing"}, s.listTransactions(-1, []int64{open.id, late.id, committed.id}, "Ongoing", "Dead"))
	require.Equal(t, []string{"old Ongoing"}, s.listTransactions(299_000, nil))
	unknown := ask[*kmsg.ListTransactionsResponse](s, &kmsg.ListTransactionsRequest{StateFilters: []string{"ongoing", "PrepareCommit", "\x00"}})
	require.Equal(t, []string{"ongoing", "\x00"}, unknown.UnknownStateFilters)
	require.Empty(t, unknown.TransactionStates)

	described := s.describeTransactions("open", "\x00", "open", "late")
	require.WithinRange(t, time.UnixMilli(described[0].StartTimestamp), began.Add(-time.Second), time.Now())
	timedOut := kmsg.DescribeTransactionsResponseTransactionState{
		TransactionalID: "late", State: "CompleteAbort", TimeoutMillis: 600_000, StartTimestamp: -1, ProducerID: late.id, ProducerEpoch: late.epoch + 1,
	}
	require.Equal(t, []kmsg.DescribeTransactionsResponseTransactionState{{
		TransactionalID: "open", State: "Ongoing", TimeoutMillis: 600_000, StartTimestamp: described[0].StartTimestamp,
		ProducerID: open.id, ProducerEpoch: open.epoch,
		Topics: []kmsg.DescribeTransactionsResponseTransactionStateTopic{{Topic: "out", Partitions: []int32{0}}, {Topic: "wide", Partitions: []int32{0, 2}}},
	}, {TransactionalID: "\x00", ErrorCode: kerr.TransactionalIDNotFound.Code}, timedOut}, described)
	b.Exec(`SELECT queen.log_forget_groups_step_v1()`)
	require.Equal(t, timedOut, s.describeTransactions("late")[0], "maintenance has applied the timeout")

	stranger, _ := b.logIn(b.CreateAPIKey("stranger", "admin", apitest.TenantB))
	require.Empty(t, stranger.listTransactions(-1, []int64{open.id}))
}

func TestProducersAreDescribedWithTheirOpenTransactions(t *testing.T) {
	t.Parallel()
	b := newPipeline(t)
	s, began := b.dial(), time.Now()
	producers := func() map[int64]string {
		response := ask[*kmsg.DescribeProducersResponse](s, describeProducersRequest("out", 1, 0, -1))
		require.Equal(t, []string{"UNKNOWN_TOPIC_OR_PARTITION", "UNKNOWN_TOPIC_OR_PARTITION"}, errorsIn(reflect.ValueOf(response)))
		found := map[int64]string{}
		for _, p := range response.Topics[0].Partitions[1].ActiveProducers {
			require.WithinRange(t, time.UnixMilli(p.LastTimestamp), began.Add(-time.Second), time.Now())
			found[p.ProducerID] = fmt.Sprintf("epoch %d, sequence %d, transaction at %d", p.ProducerEpoch, p.LastSequence, p.CurrentTxnStartOffset)
		}
		return found
	}
	require.Empty(t, producers())
	x, y := newTransactor(s, "x"), newTransactor(s, "y")
	require.Empty(t, s.produce("out", producer{7, 3, 0}, "1", "2").error+s.produce("out", notIdempotent, "3").error)
	require.Empty(t, y.write("out", "4")+y.commit()+y.write("t", "11")+x.write("out", "5")+x.write("out", "6", "7"))
	want := map[int64]string{
		7: "epoch 3, sequence 1, transaction at -1", y.id: "epoch 0, sequence 0, transaction at -1", x.id: "epoch 0, sequence 2, transaction at 4",
	}
	require.Equal(t, want, producers())
	b.ageTransactions("11 minutes")
	want[x.id] = "epoch 0, sequence 2, transaction at -1"
	require.Equal(t, want, producers())

	tooMany := ask[*kmsg.DescribeProducersResponse](s, describeProducersRequest("out", make([]int32, 10_001)...))
	require.Equal(t, "INVALID_REQUEST", named(tooMany.Topics[0].Partitions[0].ErrorCode))
}

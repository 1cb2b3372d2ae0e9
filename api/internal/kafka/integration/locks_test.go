package integration

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/apitest"
)

// awaitRequests waits until the server has begun n requests of a kind.
func (b *broker) awaitRequests(key kmsg.Key, n int) {
	b.T.Helper()
	b.Await("the requests have arrived", func() bool {
		for _, series := range b.Scrape()["queen_kafka_requests_total"].GetMetric() {
			if series.Label[0].GetValue() == key.Name() {
				return int(series.Counter.GetValue()) >= n
			}
		}
		return false
	})
}

// commitPatiently repeats a commit as clients do.
func (x *transactor) commitPatiently() (failure string) {
	for failure = x.commit(); failure == "COORDINATOR_NOT_AVAILABLE" && x.t.Context().Err() == nil; {
		failure = x.commit()
	}
	return failure
}

func TestCommitsThatWaitForALockLeaveConnectionsToOthers(t *testing.T) {
	t.Parallel()
	b := newPipeline(t, apitest.WithLongLockWait)
	// Otherwise the blocked commits would give up their connections every five seconds.
	b.Exec(`CREATE OR REPLACE FUNCTION queen._limit_lock_wait(p_limit text DEFAULT '5s') RETURNS text LANGUAGE sql AS
		$$ SELECT current_setting('lock_timeout') $$`)
	var blocked []*transactor
	for i := range 12 { // the pool has 8 connections
		x := newTransactor(b.dial(), fmt.Sprint("x", i))
		require.Empty(t, x.write("out", "1"))
		blocked = append(blocked, x)
	}
	free := newTransactor(b.dial(), "free")
	release := b.LockPartition("out", "Default-0")
	defer release()
	for _, x := range blocked {
		x.send(x.endRequest(true))
	}
	b.awaitRequests(kmsg.EndTxn, len(blocked))
	b.WaitForBlockedSession()

	b.PushOne("other", "p", `1`)
	require.Empty(t, free.write("t", "11")+free.commitPatiently())
	release()
	for _, x := range blocked {
		x.receive(x.endRequest(true))
		require.Empty(t, x.commitPatiently())
	}
	require.Len(t, b.output(), 1+len(blocked))
}

func TestTopicsThatWaitForTheirCreationLeaveConnectionsToOthers(t *testing.T) {
	t.Parallel()
	b := newBroker(t, apitest.WithLongLockWait)
	tx, err := b.DB.Pool.Begin(t.Context())
	require.NoError(t, err)
	defer tx.Rollback(t.Context())
	_, err = tx.Exec(t.Context(), `SELECT queen.configure_queue_v1('t', '{"numberedPartitions": 1}')`)
	require.NoError(t, err)
	request := &kmsg.MetadataRequest{Version: 9, AllowAutoTopicCreation: true, Topics: []kmsg.MetadataRequestTopic{{Topic: new("t")}}}
	var blocked []socket
	for i := range 12 {
		blocked = append(blocked, b.dial())
		blocked[i].send(request)
	}
	b.awaitRequests(kmsg.Metadata, len(blocked))
	b.WaitForBlockedSession()

	b.PushOne("other", "p", `1`)
	require.NoError(t, tx.Rollback(t.Context()))
	for _, s := range blocked {
		response := s.receive(request)
		require.Empty(t, errorsIn(reflect.ValueOf(response)))
		require.Len(t, response.(*kmsg.MetadataResponse).Topics[0].Partitions, 4)
	}
}

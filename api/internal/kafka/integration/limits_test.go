package integration

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/db/dbtest"
)

// deleteAllRecords returns a request that empties some partitions of topic t.
func deleteAllRecords(partitions ...int32) *kmsg.DeleteRecordsRequest {
	topic := kmsg.DeleteRecordsRequestTopic{Topic: "t"}
	for _, p := range partitions {
		topic.Partitions = append(topic.Partitions, kmsg.DeleteRecordsRequestTopicPartition{Partition: p, Offset: -1})
	}
	return &kmsg.DeleteRecordsRequest{Version: 2, Topics: []kmsg.DeleteRecordsRequestTopic{topic}}
}

func TestARequestThatNamesTooMuchChangesNothing(t *testing.T) {
	t.Parallel()
	const tooMany = 10_001
	b := newBroker(t)
	b.createTopic("t", 1)
	s := b.dial()
	s.mustProduce("t", "0")
	create, grow := &kmsg.CreateTopicsRequest{Version: 7}, &kmsg.CreatePartitionsRequest{Version: 3}
	remove, alter := &kmsg.DeleteTopicsRequest{Version: 5}, &kmsg.IncrementalAlterConfigsRequest{Version: 1}
	describe, groups := &kmsg.DescribeConfigsRequest{Version: 4}, make([]string, tooMany)
	for i := range tooMany {
		name := "t"
		if i > 0 {
			name += fmt.Sprint(i)
		}
		create.Topics = append(create.Topics, kmsg.CreateTopicsRequestTopic{Topic: "new" + name, NumPartitions: 1, ReplicationFactor: 1})
		grow.Topics = append(grow.Topics, kmsg.CreatePartitionsRequestTopic{Topic: name, Count: 2})
		remove.TopicNames, groups[i] = append(remove.TopicNames, name), name
		describe.Resources = append(describe.Resources, kmsg.DescribeConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: name})
		alter.Resources = append(alter.Resources, kmsg.IncrementalAlterConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: name})
	}
	for kind, code := range map[string]int16{
		"DeleteRecords":    ask[*kmsg.DeleteRecordsResponse](s, deleteAllRecords(make([]int32, tooMany)...)).Topics[0].Partitions[0].ErrorCode,
		"CreateTopics":     ask[*kmsg.CreateTopicsResponse](s, create).Topics[0].ErrorCode,
		"CreatePartitions": ask[*kmsg.CreatePartitionsResponse](s, grow).Topics[0].ErrorCode,
		"AlterConfigs":     ask[*kmsg.IncrementalAlterConfigsResponse](s, alter).Resources[0].ErrorCode,
		"DescribeConfigs":  ask[*kmsg.DescribeConfigsResponse](s, describe).Resources[0].ErrorCode,
		"DescribeGroups":   ask[*kmsg.DescribeGroupsResponse](s, &kmsg.DescribeGroupsRequest{Version: 5, Groups: groups}).Groups[0].ErrorCode,
		"DeleteGroups":     ask[*kmsg.DeleteGroupsResponse](s, &kmsg.DeleteGroupsRequest{Version: 2, Groups: groups}).Groups[0].ErrorCode,
		"DeleteTopics":     ask[*kmsg.DeleteTopicsResponse](s, remove).Topics[0].ErrorCode,
	} {
		require.Equal(t, "INVALID_REQUEST", named(code), kind)
	}
	require.Equal(t, 1, b.QueryInt(`SELECT sum(numbered_partitions)::integer FROM queen.queues WHERE deleted_at IS NULL`))
	require.Zero(t, b.QueryInt(`SELECT sum(log_start)::integer FROM queen.log_partitions`))
}

func TestDeleteRecordsAnswersForNoPartitionAndForOneTwice(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 1)
	s := b.dial()
	s.mustProduce("t", "0")
	require.Empty(t, ask[*kmsg.DeleteRecordsResponse](s, &kmsg.DeleteRecordsRequest{Version: 2}).Topics)
	twice := ask[*kmsg.DeleteRecordsResponse](s, deleteAllRecords(0, 0)).Topics[0].Partitions
	require.Len(t, twice, 2)
	for _, answer := range twice {
		require.Zero(t, answer.ErrorCode)
		require.EqualValues(t, 1, answer.LowWatermark)
	}
}

func TestARequestStopsAfterItsClientHasLeft(t *testing.T) {
	t.Parallel()
	var log apitest.LogBuffer
	b := listen(apitest.NewLoggingServer(t, &log, slog.LevelWarn, apitest.WithLongLockWait), "127.0.0.1:0")
	b.createTopic("t", 2)
	s := b.dial()
	for partition := range int32(2) {
		require.Equal(t, produced{"", 0}, resultOf(ask[kmsg.Response](s, produceRequest("t", partition, encodeBatch(notIdempotent, "0")))))
	}
	release := b.LockPartition("t", "Default-0")
	defer release()
	s.send(deleteAllRecords(0, 1))
	b.WaitForBlockedSession()
	require.NoError(t, s.Close())
	time.Sleep(time.Second + dbtest.Scaled(500*time.Millisecond))
	release()
	b.Await("the rest is dropped", func() bool { return strings.Contains(log.String(), "the rest of the request was dropped") })
	require.Zero(t, b.QueryInt(`SELECT log_start::integer FROM queen.log_partitions WHERE name = 'Default-1'`))
}

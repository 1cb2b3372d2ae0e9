package cluster

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// member returns the options of a member that reports an error where others would reset their position.
func member(group string) []kgo.Opt {
	options := []kgo.Opt{kgo.ConsumerGroup(group), kgo.ConsumeTopics(topicsOf[group]...), kgo.ConsumeResetOffset(kgo.NewOffset().AtCommitted())}
	if strings.HasPrefix(group, newProtocol) {
		options = append(options, kgo.ServerSideBalancer())
	}
	return options
}

// receive returns the next records, or none after a while, and fails the test if a partition has an error. The errors
// of the group, such as a lost session, belong to no partition.
func (c *kafkaClients) receive(name string, poll func(context.Context) kgo.Fetches) kgo.Fetches {
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Second)
	defer cancel()
	fetches := poll(ctx)
	fetches.EachError(func(topic string, partition int32, err error) {
		// A member that does not yet know of its removal can be behind the group, and so behind retention.
		removed := topic == trimmed && errors.Is(err, kerr.OffsetOutOfRange)
		if topic != "" && !removed && c.t.Context().Err() == nil {
			c.t.Errorf("%s lost its position in %s/%d: %v", name, topic, partition, err)
		}
	})
	c.ledger.deliver(fetches.Records())
	return fetches
}

// read commits after each poll. No rebalance comes between the two, so it never asks for an offset to go back.
func (c *kafkaClients) read(group string) func(string, *rand.Rand) {
	return func(name string, _ *rand.Rand) {
		client := c.newClient(append(member(group), kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll())...)
		defer client.CloseAllowingRebalance()
		for pause(c.t.Context(), 2*sendEvery) {
			records := c.receive(name, client.PollFetches).Records()
			c.ledger.receive(group, records...)
			if len(records) > 0 && client.CommitRecords(c.t.Context(), records...) == nil {
				for _, r := range records {
					c.ledger.commit(group, topicPartition{r.Topic, r.Partition}, r.Offset+1)
				}
				c.progress.add(name, 1)
			} else if len(records) == 0 {
				_ = client.CommitUncommittedOffsets(c.t.Context())
			}
			client.AllowRebalance()
		}
	}
}

// copy writes each record of input to the same partition of output, and commits its offset in the same transaction.
func (c *kafkaClients) copy(group, output string) func(string, *rand.Rand) {
	return func(name string, random *rand.Rand) {
		for ctx := c.t.Context(); pause(ctx, sendEvery); {
			session, err := kgo.NewGroupTransactSession(c.options(append(member(group), kgo.TransactionalID(name))...)...)
			if !assert.NoError(c.t, err) {
				return
			}
			for err == nil && pause(ctx, 2*sendEvery) {
				if err = session.Begin(); err != nil {
					break
				}
				records := c.receive(name, session.PollFetches).Records()
				c.ledger.receive(group, records...)
				var copies []*kgo.Record
				for _, r := range records {
					copies = append(copies, &kgo.Record{Topic: output, Partition: r.Partition, Value: r.Value})
				}
				sent, done := c.send(session.Client(), copies), false
				if done, err = session.End(ctx, kgo.TransactionEndTry(sent && random.IntN(8) > 0)); done && len(records) > 0 {
					for _, r := range records {
						c.ledger.commit(group, topicPartition{r.Topic, r.Partition}, r.Offset+1)
					}
					c.progress.add(name, 1)
				}
			}
			session.Close()
		}
	}
}

func (c *kafkaClients) newDirectConsumer(topic string, options ...kgo.Opt) *kgo.Client {
	starts := map[int32]kgo.Offset{}
	for _, p := range partitionsOf(topic) {
		starts[p.partition] = kgo.NewOffset().At(0)
	}
	return c.newClient(append(options, kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{topic: starts}),
		kgo.ConsumeResetOffset(kgo.NoResetOffset()))...)
}

// follow has no group that could correct its position after a failover, and must receive each offset of input once.
func (c *kafkaClients) follow(name string, _ *rand.Rand) {
	client := c.newDirectConsumer(input)
	defer client.Close()
	for next := [partitions]int64{}; pause(c.t.Context(), sendEvery); {
		for _, r := range c.receive(name, client.PollFetches).Records() {
			assert.Equal(c.t, next[r.Partition], r.Offset, "%s: the next offset of partition %d", name, r.Partition)
			next[r.Partition] = r.Offset + 1
			c.progress.add(name, 1)
		}
	}
}

// readCompacted reads its topic again and again in small fetches. At the end of each partition it must have every key,
// at least as new as when it began. It counts the records that compaction has removed since the previous pass.
func (c *kafkaClients) readCompacted(name string, _ *rand.Rand) {
	for mostRemoved := 0; pause(c.t.Context(), 5*sendEvery); {
		missing, client := c.ledger.latestOffsets(), c.newDirectConsumer(compacted, kgo.FetchMaxPartitionBytes(1000))
		var next, removed [partitions]int64
		var atEnd [partitions]bool
		for slices.Contains(atEnd[:], false) && c.t.Context().Err() == nil {
			c.receive(name, client.PollFetches).EachPartition(func(p kgo.FetchTopicPartition) {
				for _, r := range p.Records {
					if key := (partitionKey{r.Partition, string(r.Key)}); r.Offset >= missing[key] {
						delete(missing, key)
					}
					removed[r.Partition] += r.Offset - next[r.Partition]
					next[r.Partition] = r.Offset + 1
					atEnd[r.Partition] = atEnd[r.Partition] || r.Offset+1 == p.HighWatermark
				}
			})
		}
		client.Close()
		assert.True(c.t, len(missing) == 0 || c.t.Context().Err() != nil, "compaction lost the newest records of keys: %v", missing)
		total := max(mostRemoved, int(removed[0]+removed[1]+removed[2]))
		c.progress.add(name, total-mostRemoved)
		mostRemoved = total
	}
}

// watchRetention counts the records that retention has deleted.
func (c *kafkaClients) watchRetention(name string, _ *rand.Rand) {
	for starts := [partitions]int64{}; pause(c.t.Context(), 3*sendEvery); {
		listed, _ := c.admin.ListStartOffsets(c.t.Context(), trimmed)
		for n, p := range listed[trimmed] {
			if p.Err == nil && p.Offset > starts[n] {
				c.progress.add(name, int(p.Offset-starts[n]))
				starts[n] = p.Offset
			}
		}
	}
}

// watchOffsets checks that no committed offset is missing, or less than one that was confirmed or reported before.
func (c *kafkaClients) watchOffsets(name string, _ *rand.Rand) {
	for pause(c.t.Context(), 3*sendEvery) {
		for group, topics := range topicsOf {
			before := c.ledger.committedOffsets(group)
			offsets, err := c.admin.FetchOffsets(c.t.Context(), group)
			if err != nil || offsets.Error() != nil {
				continue
			}
			for _, p := range partitionsOf(topics...) {
				got, found := offsets.Lookup(p.topic, p.partition)
				assert.True(c.t, found && got.At >= before[p], "the offset of %s in %v went back from %d to %d", group, p, before[p], got.At)
				c.ledger.commit(group, p, got.At)
			}
			c.progress.add(name, 1)
		}
	}
}

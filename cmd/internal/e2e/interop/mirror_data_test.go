package interop

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	orderPartitions = 3
	day             = 24 * time.Hour
)

// cluster is Regent or, without a dsn, Apache Kafka. It has the topics "orders" and, compacted, "prices".
type cluster struct {
	*installation
	orders int // how many records a consumer must find in "orders"
}

// writeHistory writes 30 days of orders. Deleted and aborted records make their offsets differ from those of a copy.
func (c *cluster) writeHistory(t *testing.T) {
	ctx := t.Context()
	_, err := c.admin.CreateTopic(ctx, orderPartitions, 1, map[string]*string{"retention.ms": new("-1")}, "orders")
	require.NoError(t, err)
	_, err = c.admin.CreateTopic(ctx, 1, 1, map[string]*string{"cleanup.policy": new("compact"), "segment.ms": new("1000")}, "prices")
	require.NoError(t, err)

	c.writeOrders(t, 150, 40*day)
	ends, err := c.admin.ListEndOffsets(ctx, "orders")
	require.NoError(t, err)
	deleted, err := c.admin.DeleteRecords(ctx, ends.Offsets())
	require.NoError(t, err)
	require.NoError(t, deleted.Error())
	c.orders = 0

	aborting := c.newClient(t, kgo.TransactionalID("aborting"))
	require.NoError(t, aborting.BeginTransaction())
	require.NoError(t, aborting.ProduceSync(ctx, &kgo.Record{Topic: "orders", Value: []byte("aborted")}).FirstErr())
	require.NoError(t, aborting.EndTransaction(ctx, kgo.TryAbort))

	c.writeOrders(t, 3000, 30*day)
	c.writePrices(t)
}

// writeMore is what the applications write while MirrorMaker runs. In Regent they also push from SQL.
func (c *cluster) writeMore(t *testing.T) {
	if c.dsn != "" {
		const push = "SELECT queen.push_v1('orders', json_build_object('total', i), p_key => 'customer-' || i) FROM generate_series(1, 100) i"
		c.exec(t, "BEGIN; "+push+"; ROLLBACK")
		c.exec(t, "BEGIN; "+push+"; COMMIT")
		c.orders += 100
	}
	c.writeOrders(t, 900, 0)
	c.writePrices(t)
}

// writeOrders writes records of every kind to each partition in turn, with timestamps that rise from age ago to now.
func (c *cluster) writeOrders(t *testing.T, count int, age time.Duration) {
	var records []*kgo.Record
	for i, now := 0, time.Now(); i < count; i++ {
		id := fmt.Append(nil, now.UnixNano(), "-", i)
		record := &kgo.Record{
			Topic: "orders", Partition: int32(i % orderPartitions), Timestamp: now.Add(-age / time.Duration(count) * time.Duration(count-i)),
			Key:     [][]byte{id, nil, {}, append([]byte{0, 0xff}, id...)}[i%4],
			Value:   [][]byte{fmt.Appendf(nil, `{"id": %q}`, id), nil, {}, append([]byte{0, 0xfe}, id...), id, []byte("null"), []byte(" 1.50 ")}[i%7],
			Headers: []kgo.RecordHeader{{Key: "id", Value: id}},
		}
		if i%5 == 0 {
			record.Headers = append(record.Headers, kgo.RecordHeader{Key: "id", Value: []byte{0, 0x80}}, kgo.RecordHeader{Key: "none"})
		}
		if i%500 == 499 {
			record.Headers = append(record.Headers, kgo.RecordHeader{Key: "large", Value: bytes.Repeat([]byte{0xc0, byte(i)}, 50_000)})
		}
		records = append(records, record)
	}
	require.NoError(t, c.newClient(t, kgo.RecordPartitioner(kgo.ManualPartitioner())).ProduceSync(t.Context(), records...).FirstErr())
	c.orders += count
}

// writePrices overwrites 20 keys ten times, and leaves some of them deleted.
func (c *cluster) writePrices(t *testing.T) {
	var records []*kgo.Record
	for i := range 200 {
		record := &kgo.Record{Topic: "prices", Key: fmt.Append(nil, "product-", i%20)}
		if i%9 != 0 {
			record.Value = fmt.Append(nil, time.Now().UnixNano(), i)
		}
		records = append(records, record)
	}
	require.NoError(t, c.client.ProduceSync(t.Context(), records...).FirstErr())
}

// commit puts a group before the last records of each partition of "orders".
func (c *cluster) commit(t *testing.T, group string, unread int64) {
	var offsets kadm.Offsets
	for partition, end := range c.ends(t, "orders") {
		offsets.AddOffset("orders", int32(partition), end-unread, -1)
	}
	require.NoError(t, c.admin.CommitAllOffsets(t.Context(), group, offsets))
}

// read returns the committed records of each partition, from the position of a group or else from the start.
func (c *cluster) read(t *testing.T, topic, group string) [][]*kgo.Record {
	options := []kgo.Opt{kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.KeepControlRecords()}
	if group != "" {
		options = append(options, kgo.ConsumerGroup(group), kgo.DisableAutoCommit())
	}
	consumer, ends := c.newClient(t, options...), c.ends(t, topic)
	defer consumer.Close()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	partitions := make([][]*kgo.Record, len(ends))
	for slices.ContainsFunc(ends, func(end int64) bool { return end > 0 }) {
		fetches := consumer.PollFetches(ctx)
		require.NoError(t, fetches.Err(), "reading %s", topic)
		for record := range fetches.RecordsAll() {
			if !record.Attrs.IsControl() {
				partitions[record.Partition] = append(partitions[record.Partition], record)
			}
			if record.Offset+1 >= ends[record.Partition] {
				ends[record.Partition] = 0
			}
		}
	}
	return partitions
}

// awaitCopy waits until the last record of every partition is in the target.
func (f flow) awaitCopy(t *testing.T, mirror *process) {
	last := func(partitions [][]*kgo.Record) (records []string) {
		for _, partition := range partitions {
			if len(partition) > 0 {
				records = append(records, describeRecord(partition[len(partition)-1]))
			}
		}
		return records
	}
	// This costs much less than reading the records again and again.
	mirror.await("the number of orders", func() bool {
		var total int64
		for _, end := range f.to.ends(t, f.prefix+"orders") {
			total += end
		}
		return total >= int64(f.from.orders)
	})
	for _, topic := range []string{"orders", "prices"} {
		want := last(f.from.read(t, topic, ""))
		mirror.await("the copy of "+topic, func() bool { return slices.Equal(want, last(f.to.read(t, f.prefix+topic, ""))) })
	}
}

// checkCopy compares the records, the results of lookups by time, and the settings that decide what is kept.
func (f flow) checkCopy(t *testing.T) {
	topic := f.prefix + "orders"
	original, copied := f.from.read(t, "orders", ""), f.to.read(t, topic, "")
	require.Equal(t, f.from.orders, len(slices.Concat(copied...)), "the records in %s", topic)
	require.Len(t, copied, orderPartitions)
	for partition := range copied {
		requireSameRecords(t, original[partition], copied[partition])
	}
	if f.prefix == "" {
		f.to.orders = f.from.orders
	}

	for _, age := range []time.Duration{35 * day, 29 * day, 15 * day, day} {
		at := time.Now().Add(-age).UnixMilli()
		found, err := f.to.admin.ListOffsetsAfterMilli(t.Context(), at, topic)
		require.NoError(t, err)
		for partition, records := range copied {
			first := records[slices.IndexFunc(records, func(r *kgo.Record) bool { return r.Timestamp.UnixMilli() >= at })]
			require.Equal(t, first.Offset, found[topic][int32(partition)].Offset, "the first record of the last %v", age)
		}
	}

	latest := func(c *cluster, topic string) map[string]string {
		prices := map[string]string{}
		for _, record := range c.read(t, topic, "")[0] {
			prices[string(record.Key)] = describeRecord(record)
		}
		return prices
	}
	prices := latest(f.to, f.prefix+"prices")
	require.Equal(t, latest(f.from, "prices"), prices)
	require.Equal(t, "-1", f.to.ownSetting(t, topic, "retention.ms"))
	require.Equal(t, "compact", f.to.ownSetting(t, f.prefix+"prices", "cleanup.policy"))
	t.Logf("%s: %d records and %d compacted keys are equal to their originals", topic, f.from.orders, len(prices))
}

// ownSetting returns nothing if the topic only has the broker's default.
func (c *cluster) ownSetting(t *testing.T, topic, name string) string {
	described, err := c.admin.DescribeTopicConfigs(t.Context(), topic)
	require.NoError(t, err)
	for _, setting := range described[0].Configs {
		if setting.Key == name && setting.Source == kmsg.ConfigSourceDynamicTopicConfig {
			return setting.MaybeValue()
		}
	}
	return ""
}

// describeRecord has all that a copy must keep, and tells null from empty.
func describeRecord(r *kgo.Record) string {
	return fmt.Sprintf("%d %#v %#v %#v", r.Timestamp.UnixMilli(), r.Key, r.Value, r.Headers)
}

func requireSameRecords(t *testing.T, want, got []*kgo.Record) {
	t.Helper()
	require.Equal(t, len(want), len(got), "the number of records")
	for i := range want {
		require.Equal(t, describeRecord(want[i]), describeRecord(got[i]), "record %d", i)
	}
}

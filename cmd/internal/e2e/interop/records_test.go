package interop

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// batchChange alters a valid batch before its length and checksum are computed.
type batchChange func(*kmsg.RecordBatch)

func plain(*kmsg.RecordBatch) {}

func encode(change batchChange, values ...string) []byte {
	var records []kmsg.Record
	for i, value := range values {
		records = append(records, kmsg.Record{OffsetDelta: int32(i), Value: []byte(value)})
	}
	return encodeRecords(change, records...)
}

func encodeRecords(change batchChange, records ...kmsg.Record) []byte {
	b := kmsg.RecordBatch{
		Magic: 2, NumRecords: int32(len(records)), LastOffsetDelta: int32(len(records) - 1), FirstTimestamp: 1000, MaxTimestamp: 1000,
		PartitionLeaderEpoch: -1, ProducerID: -1, ProducerEpoch: -1, FirstSequence: -1,
	}
	for _, r := range records {
		r.Length = int32(len(r.AppendTo(nil)) - 1)
		b.Records = r.AppendTo(b.Records)
	}
	change(&b)
	b.Length = int32(49 + len(b.Records))
	raw := b.AppendTo(nil)
	binary.BigEndian.PutUint32(raw[17:], crc32.Checksum(raw[21:], crc32.MakeTable(crc32.Castagnoli)))
	return raw
}

func produce(topic string, partition int32, batch []byte) *kmsg.ProduceRequest {
	return &kmsg.ProduceRequest{Acks: -1, TimeoutMillis: timeoutMillis, Topics: []kmsg.ProduceRequestTopic{
		{Topic: topic, Partitions: []kmsg.ProduceRequestTopicPartition{{Partition: partition, Records: batch}}},
	}}
}

func fetch(topic string, offset int64, partitions ...int32) *kmsg.FetchRequest {
	request := kmsg.NewPtrFetchRequest()
	request.MaxBytes, request.Topics = 1<<20, []kmsg.FetchRequestTopic{{Topic: topic}}
	for _, n := range partitions {
		p := kmsg.NewFetchRequestTopicPartition()
		p.Partition, p.FetchOffset, p.PartitionMaxBytes = n, offset, 1<<20
		request.Topics[0].Partitions = append(request.Topics[0].Partitions, p)
	}
	return request
}

func listOffsets(topic string, timestamp int64, partitions ...int32) *kmsg.ListOffsetsRequest {
	request := &kmsg.ListOffsetsRequest{ReplicaID: -1, Topics: []kmsg.ListOffsetsRequestTopic{{Topic: topic}}}
	for _, n := range partitions {
		request.Topics[0].Partitions = append(request.Topics[0].Partitions,
			kmsg.ListOffsetsRequestTopicPartition{Partition: n, CurrentLeaderEpoch: -1, Timestamp: timestamp})
	}
	return request
}

func initProducer(transaction *string) *kmsg.InitProducerIDRequest {
	return &kmsg.InitProducerIDRequest{TransactionalID: transaction, TransactionTimeoutMillis: 60_000, ProducerID: -1, ProducerEpoch: -1}
}

func batches(s *session) {
	t, good := s.topic("t", 3, "max.message.bytes=2000"), encode(plain, "1", "2")
	s.ask("plain", produce(t, 0, good))
	s.ask("of unusual records", produce(t, 0, encodeRecords(plain,
		kmsg.Record{}, kmsg.Record{OffsetDelta: 1, Key: []byte{}, Value: []byte{}, TimestampDelta64: -500},
		kmsg.Record{OffsetDelta: 2, Key: []byte{0, 255}, Value: []byte{0, 255}, Headers: []kmsg.Header{{Key: "h"}, {Key: "h", Value: []byte{0}}, {}}},
		kmsg.Record{OffsetDelta: 3, Key: []byte("k"), Value: []byte(" null"), Headers: []kmsg.Header{{Key: "regent-encoding", Value: []byte("text")}}})))
	s.ask("without a timestamp", produce(t, 0, encode(func(b *kmsg.RecordBatch) { b.FirstTimestamp, b.MaxTimestamp = -1, -1 }, "1")))
	for i, codec := range []kgo.CompressionCodec{kgo.GzipCompression(), kgo.SnappyCompression(), kgo.Lz4Compression(), kgo.ZstdCompression()} {
		if compressor, _ := kgo.DefaultCompressor(codec); i < 3 || s.has(kmsg.Produce, 7) {
			s.ask("with "+allCodecs[i+1], produce(t, 0, encode(func(b *kmsg.RecordBatch) {
				b.Records, _ = compressor.Compress(new(bytes.Buffer), b.Records)
				b.Attributes = int16(i + 1)
			}, "1", "2")))
			s.ask("with damaged "+allCodecs[i+1], produce(t, 0, encode(func(b *kmsg.RecordBatch) { b.Attributes = int16(i + 1) }, "1")))
		}
	}
	type bad struct {
		label string
		batch []byte
	}
	changed := func(label string, change batchChange) bad { return bad{label, encode(change, "1", "2")} }
	// Null records are missing here, because Apache Kafka never answers them.
	for _, c := range []bad{
		{"empty", []byte{}}, {"a few bytes", good[:5]}, {"half a header", good[:30]}, {"cut short", good[:len(good)-1]},
		{"two batches", slices.Concat(good, good)}, {"a wrong checksum", slices.Concat(good[:len(good)-2], []byte{'3', 0})},
		{"no records", encode(plain)}, {"too large", encode(plain, strings.Repeat("x", 2000))},
		changed("format 1", func(b *kmsg.RecordBatch) { b.Magic = 1 }),
		changed("format 3", func(b *kmsg.RecordBatch) { b.Magic = 3 }),
		changed("an unknown codec", func(b *kmsg.RecordBatch) { b.Attributes = 7 }),
		changed("control records", func(b *kmsg.RecordBatch) { b.Attributes = 0x20 }),
		changed("a transaction", func(b *kmsg.RecordBatch) { b.Attributes = 0x10 }),
		changed("a first offset", func(b *kmsg.RecordBatch) { b.FirstOffset = 5 }),
		changed("a wrong last offset", func(b *kmsg.RecordBatch) { b.LastOffsetDelta = 5 }),
		changed("too few records", func(b *kmsg.RecordBatch) { b.NumRecords, b.LastOffsetDelta = 3, 2 }),
		changed("too many records", func(b *kmsg.RecordBatch) { b.NumRecords, b.LastOffsetDelta = 1, 0 }),
		changed("no sequence", func(b *kmsg.RecordBatch) { b.ProducerID, b.ProducerEpoch = 1, 0 }),
	} {
		s.ask("with "+c.label, produce(t, 0, c.batch))
	}
	s.ask("to an unknown topic", produce(s.name("unknown"), 0, good))
	s.ask("to an invalid name", produce("a b", 0, good))
	s.ask("to an unknown partition", produce(t, 3, good))
	s.ask("to a negative partition", produce(t, -1, good))
	s.ask("of nothing", &kmsg.ProduceRequest{Acks: 1})
	for _, acks := range []int16{1, 2, -2} {
		request := produce(t, 0, good)
		request.Acks = acks
		s.ask(fmt.Sprint("with acks ", acks), request)
	}
	request := produce(t, 0, good)
	request.Acks = 0
	s.send(request)
	request = produce(t, 0, good)
	request.Topics[0].Partitions = append(request.Topics[0].Partitions, produce(t, 1, []byte{}).Topics[0].Partitions[0], produce(t, 9, good).Topics[0].Partitions[0])
	s.ask("with good and bad partitions", request)
	s.ask("of all that was stored", fetch(t, 0, 0, 1))
	request = produce(s.name("unknown"), 0, good)
	request.Acks = 0
	s.ask("failing without acks", request)

	// Only one of the brokers stores each of these, so no other request may depend on them.
	s.ask("with a gap in the offsets", produce(t, 1, encodeRecords(plain, kmsg.Record{}, kmsg.Record{OffsetDelta: 2})))
	s.ask("from the future", produce(t, 2, encode(func(b *kmsg.RecordBatch) { b.FirstTimestamp, b.MaxTimestamp = 1<<42, 1<<42 }, "1")))
	s.ask("without a key to a compacted topic", produce(s.topic("compacted", 1, "cleanup.policy=compact"), 0, good))
}

func sequences(s *session) {
	t := s.topic("t", 2)
	id := s.ask("plain", initProducer(nil)).(*kmsg.InitProducerIDResponse).ProducerID
	s.ask("with an empty transactional id", initProducer(new("")))
	again := initProducer(nil)
	again.ProducerID, again.ProducerEpoch = id, 0
	s.ask("again", again)
	again.ProducerEpoch = -1
	s.ask("again without an epoch", again)
	send := func(label string, partition int32, epoch int16, sequence int32, values ...string) {
		s.ask(label, produce(t, partition, encode(func(b *kmsg.RecordBatch) { b.ProducerID, b.ProducerEpoch, b.FirstSequence = id, epoch, sequence }, values...)))
	}
	send("first", 0, 0, 0, "a", "b")
	send("repeated", 0, 0, 0, "a", "b")
	send("repeated in part", 0, 0, 0, "a")
	send("overlapping", 0, 0, 1, "b", "c")
	send("after a gap", 0, 0, 3, "d")
	for n := range int32(5) {
		send("next", 0, 0, 2+n, fmt.Sprint(n))
	}
	send("the fifth last again", 0, 0, 2, "0")
	send("the sixth last again", 0, 0, 0, "a", "b")
	send("a new epoch that continues", 0, 1, 7, "e")
	send("a new epoch", 0, 2, 0, "f")
	send("an old epoch", 0, 0, 7, "g")
	send("an old epoch repeated", 0, 0, 6, "4")
	send("the new epoch repeated", 0, 2, 0, "f")
	send("beginning late", 1, 2, 5, "h")
	s.ask("of all that was stored", fetch(t, 0, 0))
}

func reading(s *session) {
	t, unknown := s.topic("t", 2), s.name("unknown")
	for _, values := range [][]string{{"0", "1"}, {"2"}, {"3", "4"}} {
		s.send(produce(t, 0, encode(plain, values...)))()
	}
	for _, offset := range []int64{0, 2, 5, 6, -1, math.MaxInt64} {
		s.ask(fmt.Sprint("from ", offset), fetch(t, offset, 0))
	}
	s.ask("of good and unknown partitions", fetch(t, 0, 0, 1, 2, -1))
	s.ask("of an unknown topic", fetch(unknown, 0, 0))
	s.ask("of an invalid name", fetch("a b", 0, 0))
	s.ask("of a partition twice", fetch(t, 0, 0, 0))
	s.ask("of no partitions", fetch(t, 0))
	changed := func(label string, change func(*kmsg.FetchRequest)) {
		request := fetch(t, 0, 0)
		change(request)
		s.ask(label, request)
	}
	changed("of nothing", func(r *kmsg.FetchRequest) { r.Topics = nil })
	changed("of one byte", func(r *kmsg.FetchRequest) { r.MaxBytes = 1 })
	changed("of no bytes", func(r *kmsg.FetchRequest) { r.MaxBytes = 0 })
	changed("of one byte per partition", func(r *kmsg.FetchRequest) { r.Topics[0].Partitions[0].PartitionMaxBytes = 1 })
	changed("of more than there is", func(r *kmsg.FetchRequest) { r.MinBytes, r.MaxWaitMillis = 1<<19, 50 })
	changed("of committed records", func(r *kmsg.FetchRequest) { r.IsolationLevel = 1 })
	changed("opening a session", func(r *kmsg.FetchRequest) { r.SessionEpoch = 0 })
	changed("in an unknown session", func(r *kmsg.FetchRequest) { r.SessionID, r.SessionEpoch = 77, 3 })
	changed("closing an unknown session", func(r *kmsg.FetchRequest) { r.SessionID = 77 })

	s.ask("of the end", listOffsets(t, -1, 0, 1))
	s.ask("of the start", listOffsets(t, -2, 0, 1))
	for timestamp := int64(-3); timestamp >= -6; timestamp-- {
		s.ask(fmt.Sprint("of the special timestamp ", timestamp), listOffsets(t, timestamp, 0, 1))
	}
	s.ask("by a time before the first", listOffsets(t, 0, 0, 1))
	s.ask("by a time after the last", listOffsets(t, time.Now().Add(time.Hour).UnixMilli(), 0, 1))
	s.ask("by the highest time", listOffsets(t, math.MaxInt64, 0))
	s.ask("by a time between creation and storage", listOffsets(t, 2000, 0))
	s.ask("of unknown partitions", listOffsets(t, -1, 2, -1))
	s.ask("of an unknown topic", listOffsets(unknown, -1, 0))
	s.ask("of a partition twice", listOffsets(t, -1, 0, 0, 1))
	s.ask("of no partitions", listOffsets(t, -1))

	remove := func(label, topic string, partition int32, offset int64) {
		s.ask(label, &kmsg.DeleteRecordsRequest{TimeoutMillis: timeoutMillis, Topics: []kmsg.DeleteRecordsRequestTopic{
			{Topic: topic, Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Partition: partition, Offset: offset}}},
		}})
	}
	for _, offset := range []int64{0, 2, 1, 6, -2} {
		remove(fmt.Sprint("before ", offset), t, 0, offset)
	}
	s.ask("of deleted records", fetch(t, 1, 0))
	s.ask("of the remaining records", fetch(t, 2, 0))
	s.ask("of the new start", listOffsets(t, -2, 0))
	remove("within a batch", t, 0, 4)
	remove("up to the end", t, 0, -1)
	s.ask("after deleting all", produce(t, 0, encode(plain, "5")))
	remove("of an unknown partition", t, 2, 0)
	remove("of an unknown topic", unknown, 0, 0)
	remove("of a compacted topic", s.topic("compacted", 1, "cleanup.policy=compact"), 0, 0)
}

package kafka

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/waiting"
	"regent.local/regent/db"
)

const (
	// maxFetchBytes limits a response, apart from its first batch.
	maxFetchBytes = 16 << 20
	// minFetchBytes is the size to which a response shrinks when memory is short. It fits into a connection's
	// allowance, so a consumer that has little to read does not wait for those that have much.
	minFetchBytes = 64 << 10
	// fetchCopies is how often a record is in memory while its response is built: in a row, a batch and the frame.
	fetchCopies = 3
	// segmentBytes is about the size of a full segment in a response.
	segmentBytes = 1<<20 + 16<<10
	// maxGapCalls limits the calls with which one read looks for a record. Each passes up to 2,000 segments.
	maxGapCalls = 50
	// maxFetchWait limits a wait, so that the credential is checked again in time.
	maxFetchWait = 10 * time.Second
)

// fetchedPartition is a partition of a Fetch request and its part of the response.
type fetchedPartition struct {
	*kmsg.FetchResponseTopicPartition
	source   waiting.Source
	topicID  *uuid.UUID // nil if the request has the topic's name
	first    int64      // the offset that was asked for
	previous int64      // next before the latest call
	next     int64      // the first offset that the response does not cover
	maxBytes int32
	held     bool // a pause or a delay holds the record at next back
	stopped  bool // the record at next cannot be decrypted
	records  metrics.Delivery
}

// fetch answers Fetch, versions 4 to 17.
//
// Differences from Kafka:
//   - It has no sessions, leader epochs or preferred replicas, and the last stable offset is the high watermark.
//   - Batches are uncompressed, and need not be those that were produced.
//   - A response is limited by maxFetchBytes, maxFetchWait and the free memory, whatever the request allows.
//   - A pause or a delay of the topic holds records back, while the high watermark includes them.
//   - A record that the server cannot decrypt is CORRUPT_MESSAGE.
//
// It reads all partitions once, unless it continues an idleFetch. While the response is too small, it waits without a
// database connection, and reads only the partitions that have been written since.
func (r *request) fetch(in *kmsg.FetchRequest, out *kmsg.FetchResponse) error {
	if in.SessionID != 0 && in.SessionEpoch > 0 {
		out.ErrorCode = kerr.FetchSessionIDNotFound.Code
		return nil
	}
	if r.named > maxPartitions { // the errors for so many partitions would not be charged to any share of the memory
		return r.authorize()
	}
	failure := r.nameTopics(in)
	partitions, bySource := r.fetchedPartitions(in, out), map[waiting.Source][]*fetchedPartition{}
	if failure != nil {
		r.failUnread(partitions, failure)
		return nil
	}
	wait, cancel := context.WithTimeout(r.ctx, min(time.Duration(in.MaxWaitMillis)*time.Millisecond, maxFetchWait))
	defer cancel()
	reader, readAt := r.resumeIdleFetch(in, partitions)
	defer func() { r.keepIdleFetch(reader, readAt, partitions) }()
	for _, p := range partitions {
		bySource[p.source] = append(bySource[p.source], p)
		reader.Await(p.source, p.next)
	}
	written := func() (due []*fetchedPartition) {
		for _, source := range reader.Wait(wait) {
			due = append(due, bySource[source]...)
		}
		return due
	}
	due := partitions
	if readAt.IsZero() {
		readAt = time.Now()
	} else {
		due = written()
	}
	for size := 0; len(due) > 0; due = written() {
		added, final := r.readPastGaps(due, min(int(in.MaxBytes), maxFetchBytes)-size, size == 0)
		if size += added; final || size >= int(in.MinBytes) {
			break
		}
		for _, p := range due {
			reader.Await(p.source, p.next)
		}
	}
	for _, p := range partitions {
		if p.ErrorCode == 0 && p.isPassedOver() {
			p.coverGap()
		} else if len(p.RecordBatches) > 0 {
			r.Counters.AddDelivery(metrics.ByName(p.source.QueueKey), p.records)
		}
	}
	r.Counters.Add(metrics.PopRequests, 1)
	return nil
}

// firstVersionWithIDs is the version of Fetch from which topics have ids instead of names.
const firstVersionWithIDs = 13

// nameTopics fills in the names for the ids of a request, or leaves them empty. An id never gets another name, so the
// connection remembers them. Each read checks that the topic of that name still has the id.
func (r *request) nameTopics(in *kmsg.FetchRequest) (err error) {
	if in.Version < firstVersionWithIDs {
		return nil
	}
	if r.topicNames == nil || len(r.topicNames) > maxPartitions {
		r.topicNames = map[uuid.UUID]string{}
	}
	args := db.ListTopicsParams{TenantID: r.tenant()}
	for _, topic := range in.Topics {
		if r.topicNames[topic.TopicID] == "" {
			args.Topics, args.TopicIds = append(args.Topics, nil), append(args.TopicIds, topic.TopicID)
		}
	}
	if len(args.Topics) > 0 {
		err = r.read(func(ctx context.Context, q db.Querier) error {
			rows, err := q.ListTopics(ctx, args)
			for _, row := range rows {
				r.topicNames[row.TopicID] = row.Topic
			}
			return err
		})
	}
	for i := range in.Topics {
		in.Topics[i].Topic = r.topicNames[in.Topics[i].TopicID]
	}
	return err
}

// failUnread reports an error for the partitions that have no records in the response.
func (r *request) failUnread(partitions []*fetchedPartition, err error) {
	for _, p := range partitions {
		if len(p.RecordBatches) == 0 {
			p.ErrorCode = r.code(err, p.source.Queue)
		}
	}
}

// isPassedOver reports whether the offsets that have been read have no record for a Kafka consumer.
func (p *fetchedPartition) isPassedOver() bool { return len(p.RecordBatches) == 0 && p.next > p.first }

// coverGap moves a consumer past offsets that have no records, so that it reaches the end of the log. An empty batch
// would say the same, but kafka-go starts again at offset 1 after it. So the batch has a blank record just before the
// requested offset. Every client drops such a record, because Kafka sends whole batches wherever a fetch begins.
// At offset 0 the batch is empty: franz-go rejects a negative offset, and kafka-go misses nothing by continuing at 1.
func (p *fetchedPartition) coverGap() {
	first := max(p.first-1, 0)
	w := newBatchWriter(nil, first, min(p.next-1, first+math.MaxInt32))
	if first < p.first {
		w.add(first, record{headers: []byte{0}})
	}
	p.RecordBatches = w.finish()
}

// fetchedPartitions lays out the response. The result starts at a random partition, because only the first with
// messages is certain to deliver any. A partition that is named twice is read once, as its last mention asks.
func (r *request) fetchedPartitions(in *kmsg.FetchRequest, out *kmsg.FetchResponse) (all []*fetchedPartition) {
	type mention struct {
		topicPartition
		id uuid.UUID
	}
	seen := map[mention]*fetchedPartition{}
	for _, topic := range in.Topics {
		var id *uuid.UUID
		if in.Version >= firstVersionWithIDs {
			id = new(uuid.UUID(topic.TopicID))
		}
		results := make([]kmsg.FetchResponseTopicPartition, 0, len(topic.Partitions))
		queue := ident.QueueKey{Tenant: r.tenant(), Queue: lookupName(topic.Topic)}
		for _, p := range topic.Partitions {
			key := mention{topicPartition{topic.Topic, p.Partition}, topic.TopicID}
			if seen[key] == nil {
				results = append(results, kmsg.NewFetchResponseTopicPartition())
				result := &results[len(results)-1]
				result.Partition, result.HighWatermark, result.RecordBatches = p.Partition, -1, []byte{}
				source := waiting.Source{QueueKey: queue, Partition: partitionName(p.Partition), Pinned: true}
				seen[key] = &fetchedPartition{FetchResponseTopicPartition: result, source: source, topicID: id}
				all = append(all, seen[key])
			}
			seen[key].first, seen[key].next, seen[key].maxBytes = p.FetchOffset, p.FetchOffset, p.PartitionMaxBytes
		}
		if len(results) > 0 {
			out.Topics = append(out.Topics, kmsg.FetchResponseTopic{Topic: topic.Topic, TopicID: topic.TopicID, Partitions: results})
		}
	}
	first := rand.IntN(len(all) + 1)
	return slices.Concat(all[first:], all[:first])
}

// readPastGaps is readPartitions, but goes on in partitions where a call has ended among segments without records. Some
// clients advance by only one offset after a response without records.
func (r *request) readPastGaps(partitions []*fetchedPartition, maxBytes int, isEmpty bool) (added int, final bool) {
	for calls := 0; len(partitions) > 0 && calls < maxGapCalls; calls++ {
		for _, p := range partitions {
			p.previous = p.next
		}
		more, last := r.readPartitions(partitions, maxBytes-added, isEmpty && added == 0)
		added, final = added+more, final || last
		partitions = slices.DeleteFunc(slices.Clone(partitions), func(p *fetchedPartition) bool {
			return !p.isPassedOver() || p.next == p.previous || p.next == p.HighWatermark
		})
	}
	return added, final
}

// readPartitions adds to the response. final reports that waiting is useless, because of an error or a limit.
func (r *request) readPartitions(partitions []*fetchedPartition, maxBytes int, isEmpty bool) (added int, final bool) {
	held := r.response.Bytes()
	rows, err := r.readWithinBudget(partitions, maxBytes, isEmpty)
	if err != nil {
		r.failUnread(partitions, err)
		return 0, true
	}
	var reader recordReader
	for i := range rows {
		row, p := &rows[i], partitions[rows[i].Entry]
		if row.Error != nil {
			p.ErrorCode, p.RecordBatches, final = r.code(refusalOf(row.Error, row.Message), p.source.Queue), []byte{}, true
			continue
		}
		p.HighWatermark, p.LastStableOffset, p.LogStartOffset = row.HighWatermark, row.HighWatermark, row.LogStart
		p.held = row.IsHeld
		if before := len(p.RecordBatches); row.LastOffset >= p.next && !p.stopped {
			r.appendSlice(p, row, &reader)
			added += len(p.RecordBatches) - before
		}
	}
	r.response.Refund(r.response.Bytes() - held - fetchCopies*added)
	return added, final || r.response.Delays() || slices.ContainsFunc(partitions, func(p *fetchedPartition) bool {
		return p.next < p.HighWatermark && !p.held || p.stopped || p.isPassedOver()
	})
}

// readWithinBudget reads as much as half of the free memory allows. If the first slice alone is larger, the database
// only reports its size, and it is read when there is memory for it.
func (r *request) readWithinBudget(partitions []*fetchedPartition, maxBytes int, isEmpty bool) ([]db.FetchRowV3, error) {
	held := r.response.Bytes()
	var wanted int64
	for _, p := range partitions {
		wanted += int64(p.maxBytes)
	}
	wanted = max(min(wanted, int64(maxBytes)), segmentBytes)
	granted := int(max(min(wanted, r.memory.responses.Free()/(2*fetchCopies)), minFetchBytes))
	for {
		if err := r.response.Reserve(fetchCopies * granted); err != nil {
			return nil, err
		}
		rows, err := r.readRows(partitions, db.FetchV3Params{
			CallBytes: int32(min(maxBytes, granted)), WholeFirst: isEmpty, WholeBytes: int32(granted), TenantID: r.tenant(),
		})
		withheld := slices.IndexFunc(rows, func(row db.FetchRowV3) bool { return int(row.Bytes) > granted })
		if err != nil || withheld < 0 {
			return rows, err
		}
		granted = int(rows[withheld].Bytes)
		r.response.Refund(r.response.Bytes() - held)
	}
}

func (r *request) readRows(partitions []*fetchedPartition, args db.FetchV3Params) ([]db.FetchRowV3, error) {
	for _, p := range partitions {
		args.Topics, args.Partitions = append(args.Topics, p.source.Queue), append(args.Partitions, p.Partition)
		args.Offsets, args.MaxBytes = append(args.Offsets, p.next), append(args.MaxBytes, p.maxBytes-int32(len(p.RecordBatches)))
		if p.topicID != nil {
			args.TopicIds = append(args.TopicIds, *p.topicID)
		}
	}
	var rows []db.FetchRowV3
	fetch := func(ctx context.Context, q db.Querier) (err error) {
		rows, err = q.FetchV3(ctx, args)
		return err
	}
	err := r.read(fetch)
	// A consumer that is beyond the end resets its position, so that answer must not come from a replaced primary.
	if err == nil && slices.ContainsFunc(rows, func(row db.FetchRowV3) bool {
		return row.HighWatermark >= 0 && args.Offsets[row.Entry] > row.HighWatermark
	}) {
		err = r.callIfAwaited(fetch)
	}
	return rows, err
}

// appendSlice adds a batch to a partition's response, unless it would be empty. A row without bytes only covers offsets.
func (r *request) appendSlice(p *fetchedPartition, row *db.FetchRowV3, reader *recordReader) {
	cipher, messages := r.Keyring.For(r.tenant()), len(row.Offsets)
	if row.Offsets == nil && row.Bytes > 0 {
		messages = int(row.LastOffset - row.FirstOffset + 1)
	}
	w := newBatchWriter(slices.Grow(p.RecordBatches, int(row.Bytes)), row.FirstOffset, row.LastOffset)
	if row.IsAppendTime {
		w.head.Attributes = appendTime
	}
	for i := range messages {
		offset := row.FirstOffset + int64(i)
		if row.Offsets != nil {
			offset = row.Offsets[i]
		}
		if payload := codec.At(row.Payloads, i); payload != nil {
			text := cipher.Decrypt(*payload)
			// A consumer would take the envelope for the value, and commit past a record that it has never seen.
			if row.IsEncrypted && text == *payload && encryption.IsEnvelope(text) {
				p.stopped = true
				r.failUnread([]*fetchedPartition{p}, refuse(kerr.CorruptMessage, "no key of this server decrypts offset %d "+
					"of %s; add the key to REGENT_ENCRYPTION_KEYS, or move the consumer past it", offset, p.source.Partition))
				return
			}
			record := reader.toRecord(message{text, codec.At(row.Keys, i), codec.At(row.Headers, i)}, row.CreatedAt)
			if row.IsAppendTime {
				record.timestamp = row.CreatedAt.UnixMilli()
			}
			w.add(offset, record)
		}
	}
	if lost := messages - int(w.head.NumRecords); lost > 0 {
		r.Log.Warn("a Kafka fetch passed over lost messages; run regent verify",
			"queue", p.source.Queue, "partition", p.source.Partition, "from", row.FirstOffset, "messages", lost)
	}
	p.next = row.LastOffset + 1
	if w.head.NumRecords > 0 {
		p.RecordBatches = w.finish()
		p.records.Add(int(w.head.NumRecords), time.Since(row.CreatedAt))
	}
}

// fetchedBytes returns about the size of an encoded response.
func fetchedBytes(out *kmsg.FetchResponse) (size int) {
	for _, topic := range out.Topics {
		for i := range topic.Partitions {
			size += len(topic.Partitions[i].RecordBatches) + len(topic.Topic) + 64
		}
	}
	return size
}

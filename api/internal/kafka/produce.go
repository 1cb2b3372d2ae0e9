package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/admission"
	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/db"
)

const (
	// partBytes is the memory from which on a part of a request takes no further batch. It fills about one call.
	partBytes = 2 * batch.MaxBytes
	// repeatPause keeps attempts apart that fail at once.
	repeatPause = 10 * time.Millisecond
)

type produceEntry = batch.Entry[*recordBatch]

// checkProduceCounts walks through a Produce request before it is decoded, because a few bytes can announce an element
// that needs far more memory.
func checkProduceCounts(b kbin.Reader, flexible bool, charge *admission.Hold) error {
	const elementBytes = 512
	elements := 0
	length := func(fixed int) int {
		switch {
		case flexible:
			return max(int(b.Uvarint())-1, 0)
		case fixed == 2:
			return max(int(b.Int16()), 0)
		}
		return max(int(b.Int32()), 0)
	}
	repeat := func(n int, element func()) {
		for elements += n; n > 0 && elements <= maxPartitions && b.Ok(); n-- {
			element()
		}
	}
	skipTags := func() {
		if flexible {
			repeat(int(b.Uvarint()), func() {
				b.Uvarint()
				b.Span(int(b.Uvarint()))
			})
		}
	}
	b.Span(length(2) + 6) // the transactional id, acks and the timeout
	repeat(length(4), func() {
		b.Span(length(2))
		repeat(length(4), func() {
			b.Int32()
			b.Span(length(4))
			skipTags()
		})
		skipTags()
	})
	if skipTags(); elements > maxPartitions {
		return fmt.Errorf("it has more than %d topics and partitions", maxPartitions)
	}
	return cmp.Or(b.Complete(), charge.Reserve(elements*elementBytes))
}

// sentBatch is a partition of a Produce request. Its Work has messages only while it is on its way to the database.
type sentBatch struct {
	produceEntry
	partition int32
	records   []byte
}

// beginProduce answers Produce, versions 3 to 11. Version 12 would add partitions to a transaction by itself, which
// belongs to Kafka 4's second protocol for transactions.
//
// Differences from Kafka:
//   - Every acks setting waits for the commit.
//   - A batch waits for locks and connections for about half of the request's timeout. If it then fails, or the
//     database does, it gets REQUEST_TIMED_OUT and the connection ends, as batchOrder explains.
//   - A batch may expand to maxBatchBytes.
//   - A batch in a transaction has no offset and no log append time yet.
//   - A compacted topic accepts records without a key.
//
// It hands the batches to the batcher, in the order of the connection's requests. Those of a transaction lock no
// partition and so gain little from it. They are staged in their turn.
func (r *request) beginProduce(message kmsg.Request) func() (kmsg.Response, error) {
	in := message.(*kmsg.ProduceRequest)
	// The last attempt should end before the client gives up, or the client's repetition would be stored as well.
	lastAttempt := time.Now().Add(time.Duration(in.TimeoutMillis) * time.Millisecond / 2)
	postponed := r.order.others.Load() > 0 && in.Acks != 0 && in.TransactionID == nil
	if postponed {
		r.order.repeating.Store(true) // later batches must wait for these, as for repeated ones
	} else if r.order.repeating.Load() {
		<-r.order.latest
		r.order.repeating.Store(false)
	}
	refused := r.checkProduce(in)
	var all, unsent []*sentBatch
	for _, topic := range in.Topics {
		for _, p := range topic.Partitions {
			b := &sentBatch{partition: p.Partition, records: p.Records}
			b.Key, b.Err = ident.PartitionKey{Tenant: r.tenant(), Queue: lookupName(topic.Topic), Name: partitionName(p.Partition)}, refused
			all = append(all, b)
			if refused == nil || r.isTemporary(refused) {
				r.order.add(&b.produceEntry)
			}
		}
	}
	var calls sync.WaitGroup
	switch {
	case refused != nil:
	case in.TransactionID == nil && !postponed:
		r.submit(nil, all, &calls)
	default:
		unsent = all
	}
	answered := make(chan struct{})
	r.order.latest = answered
	return func() (kmsg.Response, error) {
		defer close(answered)
		if postponed && r.ctx.Err() != nil {
			for _, b := range unsent {
				b.Err = r.explainDropped(r.ctx.Err())
			}
			unsent = nil
		}
		for {
			r.submit(in.TransactionID, unsent, &calls)
			calls.Wait()
			if unsent = r.unsettled(all); len(unsent) == 0 {
				break
			}
			hopeless := slices.ContainsFunc(unsent, func(b *sentBatch) bool { return !isCongestion(b.Err) })
			if hopeless || !time.Now().Before(lastAttempt) || !pool.Sleep(r.ctx, repeatPause) {
				r.cancel()
				break
			}
			r.order.repeating.Store(true)
		}
		for _, b := range all {
			b.records = nil // the queue of a busy partition refers to finished entries, and would keep the whole request
		}
		return r.produceResponse(in, all)
	}
}

// unsettled returns the batches that must be sent again, and settles those that have failed for good.
func (r *request) unsettled(batches []*sentBatch) (again []*sentBatch) {
	for _, b := range batches {
		if r.isTemporary(b.Err) {
			again = append(again, b)
		} else if b.Err != nil {
			r.order.settle(&b.produceEntry)
		}
	}
	return again
}

// submit expands batches and sends them to the database. It does so in parts, each of which waits for its memory and
// returns it when it is done, so a request may expand to any size.
func (r *request) submit(transactionalID *string, batches []*sentBatch, calls *sync.WaitGroup) {
	for len(batches) > 0 {
		batches = r.submitPart(transactionalID, batches, calls)
	}
}

func (r *request) submitPart(transactionalID *string, batches []*sentBatch, calls *sync.WaitGroup) (rest []*sentBatch) {
	charge := r.hold(r.memory.batches)
	var direct, staged []*produceEntry
	var stored *batch.Completion
	// The memory must not wait for the request's turn, because an earlier request may be waiting for the memory.
	defer calls.Go(func() {
		if stored != nil {
			<-stored.Done()
		}
		for _, entry := range slices.Concat(direct, staged) {
			entry.Work.recordSlice = recordSlice{}
		}
		charge.Release()
	})
	for sliced := false; len(batches) > 0 && charge.Bytes() < partBytes && !sliced; batches = batches[1:] {
		b := batches[0]
		b.Work, b.Err = decodeBatch(b.records, charge)
		if b.Err == nil && b.Work.transactional && transactionalID == nil {
			b.Work, b.Err = nil, refuse(kerr.TransactionalIDAuthorizationFailed, "a transactional batch needs a transactional id")
		}
		if b.Err != nil {
			if !r.isTemporary(b.Err) {
				r.order.settle(&b.produceEntry)
			}
			continue
		}
		b.Work.partition, b.Work.producer, b.Work.order = b.partition, r.caller.Subject(), &r.order
		b.Items, b.Bytes = b.Work.count, r.Keyring.MaxSize(b.Work.bytes)
		sliced = b.Work.isSliced() // it must be the last of its call, and the batcher gives it one of its own
		if b.Work.transactional {
			staged = append(staged, &b.produceEntry)
		} else {
			direct = append(direct, &b.produceEntry)
		}
	}
	if len(direct) > 0 {
		stored = batch.NewCompletion(len(direct))
		for _, entry := range direct {
			entry.Completion = stored
		}
		r.batches.Submit(direct)
	}
	r.stage(transactionalID, staged)
	return batches
}

func (r *request) checkProduce(in *kmsg.ProduceRequest) error {
	switch r.Pause.Refresh(r.ctx); {
	case in.Acks < -1 || in.Acks > 1:
		return refuse(kerr.InvalidRequiredAcks, "acks must be 0, 1 or all")
	case r.authorize() == nil && r.Pause.PushPaused():
		return refuse(kerr.RequestTimedOut, "pushes are paused")
	}
	return r.authorize()
}

var errUnacknowledged = errors.New("a Produce request with acks=0 failed, which only a closed connection can tell its client")

func (r *request) produceResponse(in *kmsg.ProduceRequest, entries []*sentBatch) (kmsg.Response, error) {
	r.Counters.Add(metrics.PushRequests, 1)
	out := in.ResponseKind().(*kmsg.ProduceResponse)
	var failure error
	for _, topic := range in.Topics {
		result := kmsg.ProduceResponseTopic{Topic: topic.Topic}
		for i, p := range topic.Partitions {
			partition := kmsg.NewProduceResponseTopicPartition()
			partition.Partition, partition.BaseOffset = p.Partition, -1
			if entries[i].Work != nil {
				partition.LogStartOffset = entries[i].Work.logStart
			}
			partition.ErrorCode, partition.ErrorMessage = r.describe(entries[i].Err, topic.Topic)
			if entries[i].Work != nil && entries[i].Work.transactional {
				partition.ErrorCode = r.stagingCode(partition.ErrorCode, in.Version)
			}
			if partition.ErrorCode != 0 {
				failure = errUnacknowledged
			} else {
				partition.BaseOffset = entries[i].Work.baseOffset
				if entries[i].Work.transactional {
					partition.BaseOffset = r.stagedOffset(entries[i].Items)
				}
				if entries[i].Work.appendTime != nil {
					partition.LogAppendTime = *entries[i].Work.appendTime
				} else if entries[i].Work.duplicate {
					partition.LogAppendTime = entries[i].Work.maxTimestamp // as in Kafka, whatever the type of the timestamps
				}
			}
			result.Partitions = append(result.Partitions, partition)
		}
		out.Topics, entries = append(out.Topics, result), entries[len(topic.Partitions):]
	}
	if in.Acks == 0 {
		return nil, failure
	}
	return out, nil
}

// store makes one call for the batches of several partitions. It does not repeat a call whose outcome is unknown. The
// client does, and the sequence numbers of an idempotent one then prevent duplicates.
func (l *Listener) store(partitions []*batch.Batch[*recordBatch], wait bool, transactionalID *string) (map[*batch.Batch[*recordBatch]]batch.Retry, error) {
	topics := make([]string, len(partitions))
	for i, p := range partitions {
		topics[i] = p.Key.Queue
	}
	encrypted, err := l.Keyring.EncryptedQueues(context.Background(), partitions[0].Key.Tenant, topics)
	if err != nil {
		return nil, err
	}
	if len(encrypted) > 0 && l.Keyring.RequireKey() != nil {
		return batch.Refuse(partitions, encrypted, refuse(kerr.RequestTimedOut, "the topic is encrypted, and this server has no QUEEN_ENCRYPTION_KEY")), nil
	}
	parts := inOrder(partitions)
	if len(parts) == 0 {
		return nil, nil
	}
	args, began := l.produceArguments(parts, encrypted), time.Now()
	args.SkipLocked, args.TransactionalID = !wait, transactionalID
	var rows []db.ProduceRow
	last := parts[len(parts)-1].entries[len(parts[len(parts)-1].entries)-1]
	run := l.Pool.Call
	if last.Work.isSliced() {
		run = l.Pool.Transact
	}
	err = run(context.Background(), func(ctx context.Context, q db.Querier) (err error) {
		if rows, err = q.Produce(ctx, args); err == nil && last.Work.isSliced() && isAccepted(rows[len(rows)-1]) {
			return l.storeRest(ctx, q, last, encrypted, transactionalID)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	l.Counters.ObserveCall(metrics.PushCall, began, len(args.Payloads))
	retry := map[*batch.Batch[*recordBatch]]batch.Retry{}
	for _, p := range parts {
		queue := ident.QueueKey{Tenant: p.Key.Tenant, Queue: p.Key.Queue}
		switch rows[0].Status {
		case "busy":
			retry[p.Batch] = batch.RetryWaiting
		case "encryption":
			l.Keyring.Queues.Correct(queue, encrypted[queue.Queue])
			retry[p.Batch] = batch.RetryWaiting
		default:
			l.applyRows(queue, p.entries, rows)
		}
		rows = rows[len(p.entries):]
	}
	return retry, nil
}

func isAccepted(row db.ProduceRow) bool { return row.Status == "stored" || row.Status == "staged" }

// storeRest follows the first slice of a batch with the others. Its transaction still has the lock that the first has
// taken, so nothing can come between them.
func (l *Listener) storeRest(ctx context.Context, q db.Querier, entry *produceEntry, encrypted encryption.Encrypted[string], transactionalID *string) (err error) {
	next := *entry.Work
	next.sequence = -1
	part := callPart{&batch.Batch[*recordBatch]{Key: entry.Key}, []*produceEntry{{Work: &next}}}
	for next.end < next.count {
		next.maxTime = noTimestamp // a lookup by time passes over the slice if this is low enough
		if next.recordSlice, err = next.convertAfter(next.recordSlice); err != nil {
			return err
		}
		args := l.produceArguments([]callPart{part}, encrypted)
		args.TransactionalID = transactionalID
		rows, err := q.Produce(ctx, args)
		if err != nil {
			return err
		} else if !isAccepted(rows[0]) { // the topic has changed, or the Kafka transaction is full
			return cmp.Or(refusalOf(rows[0].Error, rows[0].Message), error(batch.ErrBusy))
		}
	}
	return nil
}

func (l *Listener) applyRows(queue ident.QueueKey, entries []*produceEntry, rows []db.ProduceRow) {
	for i, entry := range entries {
		entry.Work.order.settle(entry)
		row := &rows[i]
		entry.Err, entry.Work.baseOffset, entry.Work.logStart = refusalOf(row.Error, row.Message), row.BaseOffset, row.LogStart
		entry.Work.appendTime = row.AppendTime
		if entry.Work.duplicate = row.Status == "duplicate"; row.Status == "stored" {
			l.written(queue, entry.Work.partition, *row.PartitionID, entry.Items, row.BaseOffset+int64(entry.Items)-1)
		}
	}
}

// written counts committed messages and wakes their consumers.
func (l *Listener) written(queue ident.QueueKey, partition int32, partitionID uuid.UUID, messages int, lastOffset int64) {
	l.Counters.AddPushed(metrics.ByName(queue), messages)
	l.Waiting.Written(queue, partitionName(partition), partitionID, lastOffset)
	l.Notifier.Pushed(queue.Tenant, queue.Queue)
}

func (l *Listener) produceArguments(partitions []callPart, encrypted encryption.Encrypted[string]) db.ProduceParams {
	args := db.ProduceParams{TenantID: partitions[0].Key.Tenant, MaxTransactionBytes: l.cfg.MaxTransactionBytes}
	cipher := l.Keyring.For(args.TenantID)
	for _, p := range partitions {
		sealed := encrypted[p.Key.Queue]
		for _, entry := range p.entries {
			b := entry.Work
			args.Topics, args.Partitions = append(args.Topics, p.Key.Queue), append(args.Partitions, b.partition)
			args.Counts, args.Sizes = append(args.Counts, int32(len(b.messages))), append(args.Sizes, b.wireBytes)
			args.ProducerIds, args.Epochs = append(args.ProducerIds, b.producerID), append(args.Epochs, int32(b.epoch))
			args.Sequences, args.Sealed = append(args.Sequences, b.sequence), append(args.Sealed, sealed)
			args.MinTimes, args.MaxTimes = append(args.MinTimes, b.minTime), append(args.MaxTimes, b.maxTime)
			n := len(b.messages)
			args.Payloads, args.Keys = slices.Grow(args.Payloads, n), slices.Grow(args.Keys, n)
			args.Headers, args.ProducerSubs = slices.Grow(args.Headers, n), slices.Grow(args.ProducerSubs, n)
			for i := range b.messages {
				m := &b.messages[i]
				args.Payloads, args.Keys = append(args.Payloads, cipher.Prepare(m.payload, sealed)), append(args.Keys, m.key)
				args.Headers, args.ProducerSubs = append(args.Headers, m.headers), append(args.ProducerSubs, b.producer)
			}
		}
	}
	args.Keys, args.ProducerSubs = codec.NilIfAllNil(args.Keys), codec.NilIfAllNil(args.ProducerSubs)
	return args
}

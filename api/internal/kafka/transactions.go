package kafka

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

// These are the names with which clients introduce themselves in ApiVersions.
const javaClient, franzGoClient = "apache-kafka-java", "kgo"

// transactionCode is code for the outcome of a transaction's function. Later versions of these requests have an error
// of their own for a producer that has been fenced.
func (r *request) transactionCode(id string, knowsFenced bool, err error, name, reason string) int16 {
	if knowsFenced && name == kerr.InvalidProducerEpoch.Message {
		name = kerr.ProducerFenced.Message
	}
	// Only Flink needs this error, and it uses the Java client. kafkajs does not know it, franz-go would treat it as fatal,
	// and librdkafka would keep sequences that a failover has lost. UNKNOWN_PRODUCER_ID makes the latter two begin a new epoch.
	if name == kerr.TransactionAbortable.Message && r.software != javaClient {
		name = kerr.UnknownProducerID.Message
	}
	return r.code(groupError(err, name, reason), id)
}

// initProducerID answers InitProducerId, versions 0 to 5.
//
// Differences from Kafka: a transactional id has at most 255 characters. An open transaction is aborted at once, so the
// answer is never CONCURRENT_TRANSACTIONS. The longest timeout is a day by default, because a transaction delays nobody.
func (r *request) initProducerID(in *kmsg.InitProducerIDRequest, out *kmsg.InitProducerIDResponse) error {
	if in.TransactionalID != nil {
		r.api.errors.denied = transactionErrors.denied
	}
	var row db.KafkaProducerRow
	err := r.callIfAwaited(func(ctx context.Context, q db.Querier) (err error) {
		row, err = q.KafkaInitProducer(ctx, db.KafkaInitProducerParams{
			TransactionalID: storableOrNil(in.TransactionalID), TimeoutMs: in.TransactionTimeoutMillis,
			ProducerID: in.ProducerID, Epoch: int32(in.ProducerEpoch), TenantID: r.tenant(),
			MaxTimeoutMs: int32(r.cfg.MaxTransactionTimeout.Milliseconds()),
		})
		return err
	})
	out.ProducerID, out.ProducerEpoch = row.ProducerID, int16(row.Epoch)
	if out.ErrorCode = r.transactionCode(codec.Deref(in.TransactionalID), in.Version >= 4, err, row.Error, row.Reason); err != nil {
		out.ProducerID, out.ProducerEpoch = -1, -1
	}
	return nil
}

// addToTransaction returns the code for the request as a whole, and the refusals of single partitions.
func (r *request) addToTransaction(version int16, args db.KafkaAddToTransactionParams) (code int16, refused []db.KafkaOutcomeRow) {
	args.TransactionalID, args.TenantID = storable(args.TransactionalID), r.tenant()
	err := r.callIfAwaited(func(ctx context.Context, q db.Querier) (err error) {
		refused, err = q.KafkaAddToTransaction(ctx, args)
		return err
	})
	switch {
	case err != nil || len(refused) == 0:
		return r.code(err, args.TransactionalID), nil
	case refused[0].Item < 0:
		return r.transactionCode(args.TransactionalID, version >= 2, nil, refused[0].Error, refused[0].Reason), nil
	}
	return kerr.OperationNotAttempted.Code, refused
}

// addPartitions answers AddPartitionsToTxn, versions 0 to 3.
//
// Differences from Kafka: a transaction has at most 10,000 partitions. Later versions are missing, because only brokers
// send them to each other.
func (r *request) addPartitions(in *kmsg.AddPartitionsToTxnRequest, out *kmsg.AddPartitionsToTxnResponse) error {
	args := db.KafkaAddToTransactionParams{
		TransactionalID: in.TransactionalID, ProducerID: in.ProducerID, Epoch: int32(in.ProducerEpoch),
		Topics: []string{}, Partitions: []int32{},
	}
	for _, topic := range in.Topics {
		for _, n := range topic.Partitions {
			args.Topics, args.Partitions = append(args.Topics, lookupName(topic.Topic)), append(args.Partitions, n)
		}
	}
	code, refused := r.addToTransaction(in.Version, args)
	item := int32(0)
	for _, topic := range in.Topics {
		answer := kmsg.AddPartitionsToTxnResponseTopic{Topic: topic.Topic}
		for _, n := range topic.Partitions {
			partition := kmsg.AddPartitionsToTxnResponseTopicPartition{Partition: n, ErrorCode: code}
			if len(refused) > 0 && refused[0].Item == item {
				partition.ErrorCode, refused = r.code(groupError(nil, refused[0].Error, ""), topic.Topic), refused[1:]
			}
			answer.Partitions, item = append(answer.Partitions, partition), item+1
		}
		out.Topics = append(out.Topics, answer)
	}
	return nil
}

// addOffsets answers AddOffsetsToTxn, versions 0 to 4.
//
// Differences from Kafka: the transaction may then commit offsets for any group, not only for the one that is named.
func (r *request) addOffsets(in *kmsg.AddOffsetsToTxnRequest, out *kmsg.AddOffsetsToTxnResponse) error {
	out.ErrorCode, _ = r.addToTransaction(in.Version, db.KafkaAddToTransactionParams{
		TransactionalID: in.TransactionalID, ProducerID: in.ProducerID, Epoch: int32(in.ProducerEpoch),
	})
	return nil
}

// stage keeps the batches of a Produce request until their transaction ends, and sets the result of each.
func (r *request) stage(transactionalID *string, entries []*produceEntry) {
	var batches []*batch.Batch[*recordBatch]
	for _, entry := range entries {
		batches = append(batches, &batch.Batch[*recordBatch]{Key: entry.Key, Entries: []*produceEntry{entry}})
	}
	// A batch is sent again if the server did not know whether its topic is encrypted.
	for len(batches) > 0 {
		again, err := r.store(batches, true, storableOrNil(transactionalID))
		if err != nil {
			for _, b := range batches {
				b.Fail(err)
			}
		}
		batches = slices.DeleteFunc(batches, func(b *batch.Batch[*recordBatch]) bool { _, found := again[b]; return !found })
	}
}

// stagingCode returns the error for a batch of a transaction that has been refused with code.
func (r *request) stagingCode(code, version int16) int16 {
	switch {
	case code == kerr.InvalidTxnState.Code && version >= 11:
		return kerr.TransactionAbortable.Code // as in Kafka, for clients that know it
	// A failover can lose a producer's last batches. librdkafka and franz-go would stop after the gap, but abort and raise
	// their epoch after the other error. For the Java client, whose old releases give no name, it is the other way round.
	case code == kerr.OutOfOrderSequenceNumber.Code && r.software != javaClient && r.software != "":
		return kerr.UnknownProducerID.Code
	}
	return code
}

// stagedOffset returns the base offset for a batch in a transaction, whose records have no offsets yet. The Java client
// and franz-go know that -1 means none. librdkafka, sarama and others count up from the base, and applications would
// store the results 0, 1 and so on as positions in the log. Such clients cannot be recognized, because every binding of
// librdkafka has its own name, so all others get a base that leaves each record's offset negative.
func (r *request) stagedOffset(records int) int64 {
	if r.software == javaClient || r.software == franzGoClient {
		return -1
	}
	return -int64(records)
}

// stageOffsets answers TxnOffsetCommit, versions 0 to 4.
//
// Differences from Kafka: those of OffsetCommit. The transaction cannot commit once the member has been replaced.
func (r *request) stageOffsets(in *kmsg.TxnOffsetCommitRequest, out *kmsg.TxnOffsetCommitResponse) error {
	args := db.KafkaCommitOffsetsParams{
		ConsumerGroup: storable(in.Group), MemberID: storable(in.MemberID), InstanceID: storableOrNil(in.InstanceID),
		Generation: in.Generation, TransactionalID: storableOrNil(&in.TransactionalID), ProducerID: in.ProducerID,
		Epoch: int32(in.ProducerEpoch), TenantID: r.tenant(),
	}
	for _, topic := range in.Topics {
		for _, p := range topic.Partitions {
			args.Topics, args.Partitions = append(args.Topics, lookupName(topic.Topic)), append(args.Partitions, p.Partition)
			args.Offsets, args.Metadata = append(args.Offsets, p.Offset), append(args.Metadata, []byte(codec.Deref(p.Metadata)))
			args.LeaderEpochs = append(args.LeaderEpochs, max(p.LeaderEpoch, -1))
		}
	}
	nextCode := r.commit(args)
	for _, topic := range in.Topics {
		answer := kmsg.TxnOffsetCommitResponseTopic{Topic: topic.Topic}
		for _, p := range topic.Partitions {
			code := nextCode()
			if code == kerr.InvalidTxnState.Code && in.Version >= 4 {
				code = kerr.TransactionAbortable.Code // as in Kafka, for clients that know it
			}
			answer.Partitions = append(answer.Partitions, kmsg.TxnOffsetCommitResponseTopicPartition{Partition: p.Partition, ErrorCode: code})
		}
		if len(answer.Partitions) > 0 {
			out.Topics = append(out.Topics, answer)
		}
	}
	return nil
}

// endTransaction answers EndTxn, versions 0 to 4.
//
// Differences from Kafka: the records get their offsets only now, so a commit takes time in proportion to its size, can
// wait for a partition and can fail. log_kafka_end_transaction_v1 says what clients do after each failure.
func (r *request) endTransaction(in *kmsg.EndTxnRequest, out *kmsg.EndTxnResponse) error {
	err := r.authorize()
	if r.Pause.Refresh(r.ctx); err == nil && in.Commit && r.Pause.PushPaused() {
		err = refuse(kerr.CoordinatorLoadInProgress, "pushes are paused")
	}
	var rows []db.KafkaCommitRow
	if err == nil {
		id := storable(in.TransactionalID)
		lock := func(ctx context.Context, q db.Querier) (int32, error) {
			return q.KafkaLockTransaction(ctx, id, r.tenant())
		}
		err = r.explainDropped(r.Pool.TransactLong(r.ctx, lock, func(ctx context.Context, q db.Querier) (err error) {
			rows, err = q.KafkaEndTransaction(ctx, db.KafkaEndTransactionParams{
				TransactionalID: id, ProducerID: in.ProducerID, Epoch: int32(in.ProducerEpoch), Commit: in.Commit, TenantID: r.tenant(),
				LosslessFailover: r.cfg.LosslessFailover,
			})
			return err
		}))
	}
	if out.ErrorCode = r.code(err, in.TransactionalID); err != nil {
		return nil
	}
	for _, row := range rows {
		if row.Error == "" {
			r.written(ident.QueueKey{Tenant: r.tenant(), Queue: row.Topic}, row.Partition, *row.PartitionID, int(row.Messages), row.LastOffset)
		} else {
			out.ErrorCode = r.transactionCode(in.TransactionalID, in.Version >= 2, err, row.Error, row.Reason)
		}
	}
	return nil
}

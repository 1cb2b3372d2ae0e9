package kafka

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/db"
)

// transactionStates are the states that Kafka knows. Here a transaction ends in one step, so only the first four occur.
var transactionStates = []string{
	"Empty", "Ongoing", "CompleteCommit", "CompleteAbort", "PrepareCommit", "PrepareAbort", "PrepareEpochFence", "Dead",
}

// listTransactions answers ListTransactions, versions 0 and 1.
//
// Differences from Kafka: the filter by duration matches only open transactions.
func (r *request) listTransactions(in *kmsg.ListTransactionsRequest, out *kmsg.ListTransactionsResponse) error {
	args := db.KafkaListTransactionsParams{ProducerIds: in.ProducerIDFilters, OlderThanMs: in.DurationFilterMillis, TenantID: r.tenant()}
	for _, state := range in.StateFilters {
		args.States = append(args.States, storable(state))
		if !slices.Contains(transactionStates, state) {
			out.UnknownStateFilters = append(out.UnknownStateFilters, state)
		}
	}
	size := func(row db.KafkaTransactionRow) int { return len(row.TransactionalID) }
	rows, err := readList(r, r.read, size, func(ctx context.Context, q db.Querier, maxRows int32) ([]db.KafkaTransactionRow, error) {
		args.MaxRows = maxRows
		return q.KafkaListTransactions(ctx, args)
	})
	out.ErrorCode = r.code(err, "")
	for _, row := range rows {
		out.TransactionStates = append(out.TransactionStates, kmsg.ListTransactionsResponseTransactionState{
			TransactionalID: row.TransactionalID, ProducerID: row.ProducerID, TransactionState: row.State,
		})
	}
	return nil
}

// describeTransactions answers DescribeTransactions, version 0.
//
// Differences from Kafka: only an open transaction has a start time. Its partitions do not include __consumer_offsets.
// An id that is repeated is described once.
func (r *request) describeTransactions(in *kmsg.DescribeTransactionsRequest, out *kmsg.DescribeTransactionsResponse) error {
	ids, _ := distinct(in.TransactionalIDs, itself)
	var names []string
	for _, id := range ids {
		names = append(names, storable(id))
	}
	size := func(row db.KafkaTransactionDescriptionRow) int { return lengths(row.Topics) + 8*len(row.Partitions) }
	rows, err := readList(r, r.read, size, func(ctx context.Context, q db.Querier, _ int32) ([]db.KafkaTransactionDescriptionRow, error) {
		return q.KafkaDescribeTransactions(ctx, names, r.tenant())
	})
	for i, id := range ids {
		var row db.KafkaTransactionDescriptionRow
		if err == nil {
			row = rows[i]
		}
		state := kmsg.DescribeTransactionsResponseTransactionState{TransactionalID: id}
		if state.ErrorCode = r.code(groupError(err, row.Error, row.Reason), id); state.ErrorCode == 0 {
			state.State, state.TimeoutMillis, state.StartTimestamp = row.State, row.TimeoutMs, row.StartedMs
			state.ProducerID, state.ProducerEpoch = row.ProducerID, int16(row.Epoch)
		}
		for n, topic := range row.Topics {
			if n == 0 || topic != row.Topics[n-1] {
				state.Topics = append(state.Topics, kmsg.DescribeTransactionsResponseTransactionStateTopic{Topic: topic})
			}
			last := &state.Topics[len(state.Topics)-1]
			last.Partitions = append(last.Partitions, row.Partitions[n])
		}
		out.TransactionStates = append(out.TransactionStates, state)
	}
	return nil
}

// describeProducers answers DescribeProducers, version 0.
//
// Differences from Kafka: the last timestamp is the time of storage. An open transaction starts at the end of the log,
// wherever that is by now. There are no markers, so there is no coordinator epoch, and a producer is known only by its
// batches.
func (r *request) describeProducers(in *kmsg.DescribeProducersRequest, out *kmsg.DescribeProducersResponse) error {
	args := db.KafkaDescribeProducersParams{TenantID: r.tenant()}
	for _, topic := range in.Topics {
		for _, n := range topic.Partitions {
			args.Topics, args.Partitions = append(args.Topics, lookupName(topic.Topic)), append(args.Partitions, n)
		}
	}
	size := func(db.KafkaProducerStateRow) int { return 0 }
	rows, err := readList(r, r.read, size, func(ctx context.Context, q db.Querier, maxRows int32) ([]db.KafkaProducerStateRow, error) {
		args.MaxRows = maxRows
		return q.KafkaDescribeProducers(ctx, args)
	})
	item := int32(0)
	for _, topic := range in.Topics {
		answer := kmsg.DescribeProducersResponseTopic{Topic: topic.Topic}
		for _, n := range topic.Partitions {
			partition, failure := kmsg.DescribeProducersResponseTopicPartition{Partition: n}, err
			for ; len(rows) > 0 && rows[0].Item == item; rows = rows[1:] {
				row := &rows[0]
				if failure = groupError(err, row.Error, row.Reason); failure == nil {
					partition.ActiveProducers = append(partition.ActiveProducers, kmsg.DescribeProducersResponseTopicPartitionActiveProducer{
						ProducerID: row.ProducerID, ProducerEpoch: row.Epoch, LastSequence: row.LastSequence, LastTimestamp: row.UsedMs,
						CoordinatorEpoch: -1, CurrentTxnStartOffset: row.TransactionOffset,
					})
				}
			}
			partition.ErrorCode, partition.ErrorMessage = r.describe(failure, topic.Topic)
			answer.Partitions, item = append(answer.Partitions, partition), item+1
		}
		out.Topics = append(out.Topics, answer)
	}
	return nil
}

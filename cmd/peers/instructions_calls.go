package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"regent.local/regent/cmd/benchkit"
)

const defaultTenant = "00000000-0000-0000-0000-000000000001"

// countedStep calls one function on the first connection, and possibly a second on the other, so that each backend's
// count belongs to one function.
type countedStep struct {
	names []string
	call  func(context.Context) error
}

// countedCalls makes the calls of the rows of topic sql, and those of a server. It visits the partitions in turn.
type countedCalls struct {
	first, second *pgx.Conn
	payloads      []string
	partitions    []countedPartition
	turn          int
	produced      int
	fetched       int
}

type countedPartition struct {
	ID   uuid.UUID
	Name string
}

func newCountedCalls(ctx context.Context, first, second *pgx.Conn, batch int) (c *countedCalls, err error) {
	c = &countedCalls{first: first, second: second, payloads: payloads(benchkit.DefaultOptions(), batch)}
	rows, _ := first.Query(ctx, `SELECT id, name FROM queen.log_partitions
		WHERE queue_id = (SELECT id FROM queen.queues WHERE name = $1) ORDER BY md5(name)`, queue)
	if c.partitions, err = pgx.CollectRows(rows, pgx.RowToStructByPos[countedPartition]); err != nil {
		return nil, err
	}
	_, err = first.Exec(ctx, `SELECT queen.configure_queue_v1('topic', '{"numberedPartitions": 1}')`)
	return c, err
}

func (c *countedCalls) steps() []countedStep {
	return []countedStep{
		{[]string{"log_claim_v1", "log_complete_v1"}, c.claimAndComplete},
		{[]string{"pop_v1", "ack_v1"}, func(ctx context.Context) error { return c.popAndAck(ctx, true) }},
		{[]string{"pop_v1", "ack_lease_v1"}, func(ctx context.Context) error { return c.popAndAck(ctx, false) }},
		{[]string{"push"}, c.push},
		{[]string{"log_push_v1"}, c.pushAsServer},
		{[]string{"log_produce_v1"}, c.produce},
		{[]string{"log_fetch_v3"}, c.fetch},
	}
}

// next returns the partitions of a call, and the messages for each: a partition for every message if the queue has
// more than the batch has messages, and otherwise one for all.
func (c *countedCalls) next() (partitions []countedPartition, each int) {
	each = len(c.payloads)
	if len(c.partitions) > len(c.payloads) {
		each = 1
	}
	for range len(c.payloads) / each {
		partitions = append(partitions, c.partitions[c.turn%len(c.partitions)])
		c.turn++
	}
	return partitions, each
}

// expect runs a query that returns how many messages it has handled, and fails unless those are the whole batch.
func (c *countedCalls) expect(ctx context.Context, conn *pgx.Conn, query string, args ...any) error {
	var handled int
	if err := conn.QueryRow(ctx, query, args...).Scan(&handled); err != nil || handled == len(c.payloads) {
		return err
	}
	return fmt.Errorf("handled %d of %d messages", handled, len(c.payloads))
}

func (c *countedCalls) push(ctx context.Context) error {
	partitions, each := c.next()
	var names []string
	for i := range c.payloads {
		names = append(names, partitions[i/each].Name)
	}
	return pushWithRandomIDs(ctx, c.first, c.payloads, names)
}

// pushAsServer gives the messages rising ids, as the clients do. The prefix puts them above the random ones.
func (c *countedCalls) pushAsServer(ctx context.Context) error {
	partitions, each := c.next()
	return c.pushGroups(ctx, partitions, each)
}

// pushGroups makes a server's call that stores each messages in each of the partitions.
func (c *countedCalls) pushGroups(ctx context.Context, partitions []countedPartition, each int) error {
	var queues, names, ids []string
	var counts, nonces []int
	for _, p := range partitions {
		queues, names, counts, nonces = append(queues, queue), append(names, p.Name), append(counts, each), append(nonces, c.turn)
	}
	for range c.payloads {
		ids = append(ids, "z"+uuid.Must(uuid.NewV7()).String())
	}
	return c.expect(ctx, c.first, `SELECT coalesce(sum(frames), 0) FROM queen.log_push_v1($1, $2, $3, $4, $5, p_nonces => $6,
		p_skip_locked => true, p_tenant_id => $7, p_sealed => $8, p_call_id => $9) WHERE status = 'queued'`,
		queues, names, counts, c.payloads, ids, nonces, defaultTenant, make([]bool, len(queues)), c.turn)
}

// produce stores one batch of an idempotent Kafka producer.
func (c *countedCalls) produce(ctx context.Context) error {
	n := len(c.payloads)
	c.produced += n
	return c.expect(ctx, c.first, `SELECT count(*) * $1::int FROM queen.log_produce_v1('{topic}', '{0}', ARRAY[$1::int], '{0}',
		'{1}', '{0}', ARRAY[$2::int], '{false}', $3, NULL, $4, NULL, true, NULL, $5) WHERE status = 'stored'`,
		n, c.produced-n, c.payloads, slices.Repeat([]string{`{"regent-timestamp":"1700000000000"}`}, n), defaultTenant)
}

// fetch reads the next of those batches.
func (c *countedCalls) fetch(ctx context.Context) error {
	var payloads []string
	err := c.first.QueryRow(ctx, `SELECT payloads, headers FROM queen.log_fetch_v3('{topic}', '{0}', ARRAY[$1::bigint], '{1}', 1, true, $2)`,
		c.fetched, defaultTenant).Scan(&payloads, nil)
	if c.fetched += len(payloads); err == nil && len(payloads) != len(c.payloads) {
		return fmt.Errorf("received %d of %d messages", len(payloads), len(c.payloads))
	}
	return err
}

func (c *countedCalls) claimAndComplete(ctx context.Context) error {
	partitions, each := c.next()
	var ids []uuid.UUID
	for _, p := range partitions {
		ids = append(ids, p.ID)
	}
	rows, _ := c.first.Query(ctx, `SELECT lease_id, last_offset, payloads
		FROM queen.log_claim_v1($1, $2, $3, $4, $5, $6, 'separate', p_tenant_id => $7)`,
		queue, consumerGroup, ids, make([]float64, len(ids)), each, len(ids), defaultTenant)
	var lease string
	var offset int64
	var leases []string
	var offsets []int64
	if _, err := pgx.ForEachRow(rows, []any{&lease, &offset, nil}, func() error {
		leases, offsets = append(leases, lease), append(offsets, offset)
		return nil
	}); err != nil {
		return err
	}
	return c.complete(ctx, ids, leases, offsets)
}

func (c *countedCalls) complete(ctx context.Context, partitions []uuid.UUID, leases []string, offsets []int64) error {
	return c.expect(ctx, c.second, `SELECT coalesce(sum(completed), 0) FROM queen.log_complete_v1($1, $2, $3, $4, true, $5)`,
		partitions, slices.Repeat([]string{consumerGroup}, len(leases)), leases, offsets, defaultTenant)
}

// popAndAck acknowledges with one ack_lease_v1 call, or with one ack_v1 call per partition.
func (c *countedCalls) popAndAck(ctx context.Context, byID bool) error {
	batch, err := popBatch(ctx, c.first, len(c.payloads))
	if err != nil {
		return err
	} else if len(batch.payloads) != len(c.payloads) {
		return fmt.Errorf("received %d of %d messages", len(batch.payloads), len(c.payloads))
	}
	if !byID {
		return batch.ackLease(ctx, c.second)
	}
	var acks pgx.Batch
	for partition, ids := range batch.ids {
		acks.Queue(`SELECT bool_and(success) FROM queen.ack_v1($1, $2, $3, $4)`, partition, ids, batch.lease, consumerGroup).QueryRow(checkAck)
	}
	return c.second.SendBatch(ctx, &acks).Close()
}

package main

import (
	"context"
	"fmt"
)

// publishEvents fills the queues that are no tasks. Each customer has a partition in orders, which group billing has read
// and group analytics has not. Queue accounts is compacted, with a key for each customer, and clicks is a Kafka topic.
func (b *builder) publishEvents(ctx context.Context) error {
	err := b.exec(ctx, nil,
		`SELECT queen.configure_queue_v1('orders', '{"retentionEnabled": true, "retentionSeconds": 2592000}')`,
		`SELECT queen.configure_queue_v1('accounts', '{"cleanupPolicy": "compact"}')`,
		`SELECT queen.configure_queue_v1('clicks', '{"numberedPartitions": 6}')`)
	if err != nil {
		return err
	}
	const (
		ofEach = ` FROM (
			SELECT array_agg(json_build_object('customer', c, 'total', c % 997)) AS payloads, array_agg('customer-' || c) AS keys
			FROM generate_series($1::integer, $2) c) a`
		order  = `SELECT` + ofEach + `, queen.push_many_v2('orders', a.payloads, a.keys)`
		update = `SELECT` + ofEach + `, queen.push_many_v2('accounts', a.payloads, p_keys => a.keys)`
		click  = `SELECT` + ofEach + `, queen.push_many_v2('clicks', a.payloads, p_keys => a.keys)`
	)
	if err := b.forCustomers(ctx, order, order, update, update, update, click, click); err != nil {
		return err
	}
	for left := 2 * b.customers(); left > 0; {
		read, err := b.pool.Exec(ctx, `SELECT FROM queen.pop_v1('orders', 1000, 'billing', p_auto_ack => true, p_max_partitions => 500)`)
		if err != nil {
			return err
		} else if read.RowsAffected() == 0 {
			return fmt.Errorf("%d orders were not delivered", left)
		}
		left -= int(read.RowsAffected())
	}
	return b.exec(ctx, nil,
		`SELECT queen.record_trace_v1(m.partition_id, m.transaction_id, '{"step": "counted"}', 'analytics', p_trace_names => '{checkout}')
		FROM queen.pop_v1('orders', 10, 'analytics', p_auto_ack => true) m`,
		`SELECT FROM queen.pop_v1('accounts', 10, 'search-index', p_auto_ack => true)`)
}

// storeState gives each customer an entry in the key-value store, and the state of a stream query.
func (b *builder) storeState(ctx context.Context) error {
	return b.forCustomers(ctx,
		`SELECT FROM generate_series($1::integer, $2) c, queen.kv_put_v1('sessions', 'customer-' || c, jsonb_build_object('cart', c), 2592000)`,
		`SELECT queen.put_stream_state_v1(s.query_id, p.id, 'revenue', json_build_object('sum', c))
		FROM queen.register_stream_query_v1('revenue', 'orders', '1') s, queen.queues q, generate_series($1::integer, $2) c, queen.log_partitions p
		WHERE q.name = 'orders' AND p.queue_id = q.id AND p.name = 'customer-' || c`)
}

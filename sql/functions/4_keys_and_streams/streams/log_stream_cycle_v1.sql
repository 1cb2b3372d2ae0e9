/*
 * Commits one step of a stream query: sink messages, the ack of the source and state changes. A NULL p_lease_id means
 * no ack. A cycle without an ack that pushes and only deletes state emits closed windows; it fails if a key is already
 * gone, so that a retry or a second worker cannot emit them again.
 *
 * The arguments fall into three sets:
 *   state   p_state_keys, and for each key an element of p_state_values (NULL deletes it), p_if_updated_at (the time at which
 *           it was last written, as a condition) and p_state_windows (the windowEnd of an encrypted value)
 *   pushes  p_queues, p_partitions, p_counts and p_sealed (whether it is encrypted) have an element for each group of messages.
 *           p_payloads, p_transaction_ids, p_keys and p_headers have one for each message.
 *   ack     p_consumer_group to p_ack_transaction_id. p_ack_ok false only releases the lease. p_release_lease false completes
 *           only the messages up to p_ack_transaction_id, or the first p_ack_count.
 *
 * Locks:     the unique keys of the pushed jobs; the query FOR KEY SHARE; the advisory lock of its state in the
 *            partition; missing queues and partitions; the partitions in id order; the cursor. p_lock_timeout_ms limits
 *            each wait until the transaction ends.
 * Isolation: READ COMMITTED only.
 * Bounds:    the items of the call and the leased batch.
 * Raises:    QN400 for an invalid argument; QN404 unless the partition and the query belong to the tenant; QN409 for an
 *            ack without a live lease or outside of its batch, for a push or state whose encryption does not match its
 *            queue, and for a key that has changed or is already gone.
 */
CREATE OR REPLACE FUNCTION queen.log_stream_cycle_v1(
    p_query_id uuid,
    p_partition_id uuid,
    p_state_keys text[] DEFAULT NULL,
    p_state_values json[] DEFAULT NULL,
    p_queues text[] DEFAULT NULL,
    p_partitions text[] DEFAULT NULL,
    p_counts integer[] DEFAULT NULL,
    p_payloads text[] DEFAULT NULL,
    p_transaction_ids text[] DEFAULT NULL,
    p_keys text[] DEFAULT NULL,
    p_sealed boolean[] DEFAULT NULL,
    p_producer_sub text DEFAULT NULL,
    p_consumer_group text DEFAULT NULL,
    p_lease_id text DEFAULT NULL,
    p_ack_ok boolean DEFAULT true,
    p_release_lease boolean DEFAULT true,
    p_ack_count integer DEFAULT 0,
    p_ack_transaction_id text DEFAULT NULL,
    p_lock_timeout_ms integer DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_if_updated_at timestamptz[] DEFAULT NULL,
    p_headers text[] DEFAULT NULL,
    p_state_windows json[] DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_state_ops integer := coalesce(cardinality(p_state_keys), 0);
    v_pushes boolean := greatest(cardinality(p_queues), cardinality(p_counts), cardinality(p_payloads), 0) > 0;
    r_push queen._push_request := queen._new_push_request(v_tenant, p_queues, p_partitions, p_counts, p_sealed => p_sealed);
    r_targets queen._spread_groups; -- the partitions that the pushes go to
    v_ruled queen._ruled_group[]; -- NULL unless a message needs the rules of a task
    v_queue text;
    v_pushed json := '[]'::json;
    v_acked json;
    v_missing integer; -- the keys to delete that did not exist
    v_written_at timestamptz;
BEGIN
    IF NOT (queen._is_list(p_state_keys) AND queen._is_list(p_state_values) AND queen._is_list(p_if_updated_at)
        AND queen._is_list(p_state_windows)) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_state_keys');
    ELSIF coalesce(cardinality(p_state_values), 0) <> v_state_ops THEN
        PERFORM queen._raise('QN400', 'p_state_values must have one element per key', 'p_state_values');
    ELSIF cardinality(p_if_updated_at) <> v_state_ops THEN
        PERFORM queen._raise('QN400', 'p_if_updated_at must have one element per key', 'p_if_updated_at');
    ELSIF cardinality(p_state_windows) <> v_state_ops THEN
        PERFORM queen._raise('QN400', 'p_state_windows must have one element per key', 'p_state_windows');
    ELSIF p_ack_count < 0 THEN
        PERFORM queen._raise('QN400', 'ack.count must not be negative', 'ack.count');
    ELSIF v_pushes THEN
        PERFORM queen._check_push(r_push, p_payloads, p_transaction_ids, p_keys, p_headers => p_headers);
        PERFORM queen._check_priorities(v_tenant, p_queues, p_partitions, p_counts, p_headers);
    END IF;
    -- Take the locks: unique keys, then the state and the partitions.
    IF p_lock_timeout_ms > 0 THEN
        PERFORM set_config('lock_timeout', p_lock_timeout_ms::text, true);
    END IF;
    IF v_pushes THEN
        v_ruled := queen._ruled_groups(r_push, p_payloads, p_transaction_ids, p_keys, p_headers);
        PERFORM queen._reserve_ruled_keys(v_tenant, v_ruled);
    END IF;
    r_targets := queen._spread(v_tenant, p_queues, p_partitions, p_counts, p_transaction_ids, p_keys, p_nonces => NULL,
        p_headers => p_headers,
        p_may_lock => false);
    v_queue := queen._lock_stream_state(v_tenant, p_query_id, p_partition_id, r_targets.queues, r_targets.partitions);

    IF v_pushes THEN
        -- With these nonces, the push chooses the partitions that have just been locked.
        r_push.nonces := r_targets.call_nonces;
        v_pushed := queen._stream_push_results(p_queues, p_partitions,
            queen._push_by_rules(r_push, v_ruled, p_payloads, p_transaction_ids, p_keys, p_headers => p_headers,
                p_producer_subs => CASE WHEN p_producer_sub IS NOT NULL THEN array_fill(p_producer_sub, ARRAY[cardinality(p_payloads)]) END));
    END IF;
    IF p_lease_id IS NOT NULL THEN
        v_acked := queen._stream_ack(p_partition_id, coalesce(p_consumer_group, '__QUEUE_MODE__'), p_lease_id,
            p_ack_ok IS NOT FALSE, p_release_lease IS NOT FALSE, p_ack_count, p_ack_transaction_id);
    END IF;
    IF v_state_ops > 0 THEN
        IF p_if_updated_at IS NOT NULL THEN
            PERFORM queen._check_stream_state(p_query_id, p_partition_id, p_state_keys, p_if_updated_at);
        END IF;
        v_written_at := clock_timestamp();
        v_missing := queen._write_stream_state(p_query_id, p_partition_id, p_state_keys, p_state_values, p_state_windows, v_written_at);
        -- The cycle emits closed windows, and another has deleted one of them.
        IF v_missing > 0 AND v_pushes AND p_lease_id IS NULL AND num_nonnulls(VARIADIC p_state_values) = 0 THEN
            PERFORM queen._raise('QN409', 'a state key is already deleted; read the state again');
        END IF;
    END IF;
    RETURN json_build_object('success', true, 'query_id', p_query_id, 'partition_id', p_partition_id,
        'queueName', v_queue, 'state_updated_at', queen._utc(v_written_at), 'state_ops_applied', v_state_ops,
        'push_results', v_pushed, 'ack_result', v_acked);
END $$;
COMMENT ON FUNCTION queen.log_stream_cycle_v1(uuid, uuid, text[], json[], text[], text[], integer[], text[], text[],
    text[], boolean[], text, text, text, boolean, boolean, integer, text, integer, uuid, timestamptz[], text[], json[]) IS
'Atomically changes stream state, pushes messages and acknowledges a leased batch. A NULL state value deletes its key. '
'Messages are grouped as in log_push_v1, and duplicates are skipped. p_if_updated_at has a condition for each key, '
'as in put_stream_state_v1. For each encrypted value, p_state_windows can have an object with its member windowEnd.';

-- Summarizes the pushes of a cycle, one element per group. Raises QN409 with detail p_sealed[g] if a group's
-- encryption does not match its queue. grp counts the groups from 0.
CREATE OR REPLACE FUNCTION queen._stream_push_results(
    p_queues text[],
    p_partitions text[],
    p_rows queen.push_row[]
) RETURNS json
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._raise(r.code, r.error, format('p_sealed[%s]', r.grp))
    FROM unnest(p_rows) r WHERE r.status = 'failed';
    RETURN (
        SELECT coalesce(json_agg(json_build_object('queue', p_queues[g.grp + 1], 'partition', p_partitions[g.grp + 1],
            'status', CASE WHEN g.stored > 0 THEN 'queued' ELSE 'duplicate' END, 'baseOffset', g.base,
            'count', coalesce(g.stored, 0)) ORDER BY g.grp), '[]')
        FROM (
            SELECT r.grp, min(r.base_offset) FILTER (WHERE r.status = 'queued') AS base,
                sum(r.frames) FILTER (WHERE r.status = 'queued') AS stored
            FROM unnest(p_rows) r
            GROUP BY r.grp
        ) g);
END $$;

/*
 * Purpose:     claim messages for pops of one partition each that ask for the same, from partitions of which the caller was told
 *              that something came or that they are free again: what log_pop_v1 with p_apart does, without its search.
 *              Answers nothing where anything is out of the common (a queue with gates or a minPopWaitTime, a group that is not
 *              registered or conflates), and where none of the partitions has something: log_pop_v1 then searches.
 * Locks:       consumer rows, FOR UPDATE SKIP LOCKED; see also _touch_group and _pop_apart. It never waits.
 * Isolation:   READ COMMITTED only.
 * Volatility:  VOLATILE: writes.
 * Bounds:      the first 1024 partitions given; p_max_partitions of them give, each up to p_batch frames (within 1 and 10,000);
 *              no partition more behind 16 MiB.
 * Idempotency: none: a second call is a new claim.
 * Raises:      QN400 for an array that is no list or another isolation level; QN403 as _tenant.
 * Source:      O-6, O-8, O-9, O-49, design 6 (parked pops); perf 4 (end to end, push and take and ack at once).
 */
CREATE OR REPLACE FUNCTION queen.log_pop_lanes_v1(
    p_queue text,
    p_partition_ids uuid[],
    p_consumer_group text DEFAULT NULL,
    p_batch integer DEFAULT 200,
    p_max_partitions integer DEFAULT 1,
    p_lease_seconds integer DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.pop_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET enable_bitmapscan = off
SET jit = off
AS $$
DECLARE
    r_found record;
    r_queue queen.queues;
    r_out queen.pop_row;
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_group text := coalesce(p_consumer_group, '__QUEUE_MODE__');
    v_budget integer := least(greatest(p_batch, 1), 10000);
    v_committed bigint;
    v_ids uuid[];
BEGIN
    PERFORM queen._require_read_committed();
    IF NOT queen._is_list(p_partition_ids) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_partition_ids');
    END IF;
    SELECT q.id, queen._lease_seconds(p_lease_seconds, q.lease_time) AS seconds INTO r_found
    FROM queen.queues q
    WHERE q.tenant_id = v_tenant AND q.name = p_queue AND q.deleted_at IS NULL
      AND greatest(q.window_buffer, q.delayed_processing, q.min_pop_wait_time) <= 0
      AND NOT (SELECT m.conflation FROM queen.consumer_groups_metadata m
               WHERE m.tenant_id = v_tenant AND m.consumer_group = v_group AND m.queue_id = q.id
                 AND m.partition_name = '' AND m.namespace = '' AND m.task = '');
    IF NOT FOUND THEN
        RETURN;
    END IF;
    PERFORM queen._touch_group(r_found.id, v_group, r_found.seconds);
    v_ids := ARRAY(
        SELECT u.id
        FROM unnest(p_partition_ids[: 1024]) u (id)
        WHERE (
            -- Only the id is a condition, so that it is a probe by that key.
            SELECT o.queue_id = r_found.id AND coalesce(o.leased_until <= clock_timestamp(), true) AND o.owed
            FROM queen._owing(v_group) o WHERE o.id = u.id));
    IF cardinality(v_ids) = 1 THEN
        SELECT c.committed INTO v_committed
        FROM queen.log_consumers c
        WHERE c.partition_id = v_ids[1] AND c.consumer_group = v_group
          AND (c.worker_id IS NULL OR c.lease_expires_at IS NULL OR c.lease_expires_at <= clock_timestamp())
        FOR UPDATE SKIP LOCKED;
        IF FOUND THEN
            r_out := queen._lease_slice(v_ids[1], v_group, v_committed, v_budget, r_found.seconds);
        END IF;
    END IF;
    IF r_out.payloads IS NOT NULL THEN
        RETURN NEXT r_out;
    ELSIF v_ids <> '{}' THEN
        SELECT * INTO r_queue FROM queen.queues q WHERE q.id = r_found.id;
        RETURN QUERY SELECT * FROM queen._pop_apart(v_ids, greatest(p_max_partitions, 1), r_queue, v_group, v_budget, r_found.seconds, 'registered', NULL);
    END IF;
END $$;
COMMENT ON FUNCTION queen.log_pop_lanes_v1(text, uuid[], text, integer, integer, integer, uuid) IS
'Claim the next messages of the given partitions of a queue for a consumer group, each under a lease of its own, if they have any.';
REVOKE ALL ON FUNCTION queen.log_pop_lanes_v1(text, uuid[], text, integer, integer, integer, uuid) FROM PUBLIC;

/*
 * Leases the next messages of a queue: from one named partition, or from up to p_max_partitions that share p_batch.
 * p_waited_ms marks a repeated attempt of a waiting pop, for which the messages pushed since the wait began count as new.
 *
 * Locks:     the arrivals that it moves; on the group's first pop, its advisory locks and registration, with a wait of 50 ms for
 *            each; then the cursors and due messages that it delivers from, which it skips if they are locked.
 * Isolation: READ COMMITTED only.
 * Bounds:    1024 partitions, or 20,000 until it has a batch; about 16 MiB of messages.
 * Raises:    QN400 for an invalid name, time, use of conflation or isolation level; QN409 for autoAck in the group of a task, and
 *            for queue mode on a task with one_run_per.
 */
CREATE OR REPLACE FUNCTION queen.log_pop_v2(
    p_queue text,
    p_partition text DEFAULT NULL,
    p_consumer_group text DEFAULT NULL,
    p_batch integer DEFAULT 200,
    p_max_partitions integer DEFAULT NULL,
    p_lease_seconds integer DEFAULT NULL,
    p_auto_ack boolean DEFAULT false,
    p_subscription_mode text DEFAULT NULL,
    p_subscription_from text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_conflation boolean DEFAULT false,
    p_waited_ms integer DEFAULT NULL,
    p_worker text DEFAULT NULL
) RETURNS SETOF queen.pop_row_v2
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_pop queen._pop_request := queen._subscribe(
        queen._new_pop(p_tenant_id, p_consumer_group, p_batch, p_max_partitions, p_lease_seconds, p_auto_ack,
            p_subscription_mode, p_subscription_from, p_workers => nullif(ARRAY[p_worker], ARRAY[NULL])),
        p_queue, p_partition, p_conflation, p_waited_ms);
    v_slices queen.slice_row[] := queen._pop(r_pop, queen._partition_list(r_pop.queue_id, p_partition));
BEGIN
    IF r_pop.has_journals THEN
        FOR i IN 1..coalesce(cardinality(v_slices), 0) LOOP
            v_slices[i].journaled := queen._journaled_offsets(v_slices[i]);
        END LOOP;
    END IF;
    RETURN QUERY
    -- The outer join returns one row with the two flags even if there are no slices.
    SELECT coalesce(r_pop.conflates, p_conflation, false) AS conflation,
           (r_pop.conflates <> (p_conflation IS TRUE)) IS TRUE AS conflation_conflict, s.*
    FROM (SELECT) one LEFT JOIN unnest(v_slices) s ON true;
END $$;
COMMENT ON FUNCTION queen.log_pop_v2(text, text, text, integer, integer, integer, boolean, text, text, uuid, boolean,
    integer, text) IS
'Leases the next messages of a queue for a consumer group, or commits them at once with p_auto_ack. Returns slices of '
'segments in offset order. p_worker names the consumer.';

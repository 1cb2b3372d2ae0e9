/*
 * Leases messages for a server's registered group: from the given partitions in order, or from any if there are none.
 * p_ready_seconds tells for how long the server has known each partition to be ready. One that another server has
 * served since then is left out, so that it waits for its next turn. Among the partitions, the id of the queue stands for its
 * arrivals. They are moved first, and their partitions are tried last.
 *
 * p_lease_mode is one of these:
 *
 *   shared    one lease and p_batch messages in total
 *   separate  a lease and p_batch messages for each partition
 *   ahead     like separate, for batches that may not start at once
 *   none      like shared, with autoAck
 *
 * With p_may_wait, a queue with minPopWaitTime delivers nothing, so that the server can wait for a fuller batch.
 *
 * p_workers has the consumer's name, or if the call serves several, a name for each lease in the order of the result.
 * p_isolate_crashes states that the consumer runs several handlers at once, so that an expired lease does not show which
 * message has crashed it; see _expire_lease.
 *
 * With p_unordered_batch and separate leases, p_max_partitions counts leases, and an unordered partition can have
 * several, each with up to that many messages. If that is 1, a slice has the lease id of its first message, from which
 * the others follow (_message_lease). Without p_unordered_batch such a partition gives one message, because a consumer may take
 * the messages of a partition for one ordered batch.
 *
 * p_refuse_jobs marks a handler of events: a consumer that reads a log, and must not take the jobs of a task that has a
 * definition. Its group gets the longer retry schedule of _group_policy.
 *
 * Locks:     the arrivals that it moves, with their partitions; the cursors and due messages that it delivers from; the group's
 *            token bucket and slots; its subscription, for p_refuse_jobs. It skips what is locked; _pop names the two exceptions.
 * Isolation: READ COMMITTED only.
 * Bounds:    1024 partitions, or 20,000 until it has a batch; about 16 MiB of messages.
 * Raises:    QN400 for mismatched arrays, an unknown mode or another isolation level; QN403 for a tenant that the role may not
 *            name; QN409 in the group of a task, for p_refuse_jobs or the mode none.
 */
CREATE OR REPLACE FUNCTION queen.log_claim_v1(
    p_queue text,
    p_consumer_group text,
    p_partition_ids uuid[] DEFAULT NULL,
    p_ready_seconds double precision[] DEFAULT NULL,
    p_batch integer DEFAULT 200,
    p_max_partitions integer DEFAULT NULL,
    p_lease_mode text DEFAULT 'shared',
    p_lease_seconds integer DEFAULT NULL,
    p_may_wait boolean DEFAULT false,
    p_tenant_id uuid DEFAULT NULL,
    p_workers text[] DEFAULT NULL,
    p_isolate_crashes boolean DEFAULT false,
    p_unordered_batch integer DEFAULT NULL,
    p_refuse_jobs boolean DEFAULT false
) RETURNS SETOF queen.slice_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_pop queen._pop_request := queen._load_queue(queen._new_pop(p_tenant_id, p_consumer_group, p_batch,
        p_max_partitions, p_lease_seconds, p_auto_ack => p_lease_mode = 'none', p_workers => p_workers), p_queue);
    v_now timestamptz := clock_timestamp();
    v_listed_at timestamptz[];
    v_slices queen.slice_row[];
    r_slice queen.slice_row;
BEGIN
    IF (p_lease_mode IN ('shared', 'separate', 'ahead', 'none')) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'p_lease_mode must be shared, separate, ahead or none', 'p_lease_mode');
    ELSIF NOT (queen._is_list(p_partition_ids) AND queen._is_list(p_ready_seconds) AND queen._is_list(p_workers)) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_partition_ids');
    ELSIF cardinality(p_ready_seconds) <> coalesce(cardinality(p_partition_ids), 0) THEN
        PERFORM queen._raise('QN400', 'p_ready_seconds must have one element per partition', 'p_ready_seconds');
    ELSIF current_setting('transaction_isolation') <> 'read committed' THEN
        PERFORM queen._require_read_committed();
    -- The server waits for a fuller batch, which it counts in the partitions, so only move the arrivals there.
    ELSIF p_may_wait AND r_pop.min_pop_wait_time > 0 THEN
        PERFORM queen._move_arrivals(r_pop.queue_id) WHERE r_pop.queue_id = ANY (p_partition_ids);
        RETURN;
    ELSIF p_refuse_jobs THEN
        IF r_pop.records_completions THEN
            PERFORM queen._refuse_in_task_group(r_pop.queue_id, r_pop.consumer_group, 'refuseJobs');
        ELSIF r_pop.max_deliveries = 0 THEN
            SELECT queen._handler_deliveries(q) INTO r_pop.max_deliveries FROM queen.queues q WHERE q.id = r_pop.queue_id;
        END IF;
    END IF;

    -- Complete the request.
    FOR i IN 1..coalesce(cardinality(p_ready_seconds), 0) LOOP
        v_listed_at[i] := v_now - p_ready_seconds[i] * interval '1 second';
    END LOOP;
    r_pop.separate_leases := p_lease_mode IN ('separate', 'ahead');
    r_pop.lease_ahead := p_lease_mode = 'ahead' AND p_isolate_crashes IS NOT TRUE;
    r_pop.lease_shared := p_isolate_crashes;
    r_pop.unordered_batch := CASE WHEN p_unordered_batch > 0 AND p_max_partitions > 0 THEN p_unordered_batch END;

    -- Deliver from a list with arrivals, from one without, or by a search.
    IF r_pop.queue_id = ANY (p_partition_ids) THEN
        v_slices := queen._pop_with_arrivals(r_pop, p_partition_ids, v_listed_at);
    ELSIF cardinality(p_partition_ids) > 0 THEN
        v_slices := queen._pop(r_pop, p_partition_ids, v_listed_at);
    ELSE
        IF r_pop.records_completions OR r_pop.unordered THEN -- a task or an unordered queue can have arrivals
            PERFORM queen._move_for_pop(r_pop.queue_id);
        END IF;
        v_slices := queen._pop(r_pop, p_ids => NULL);
    END IF;

    FOREACH r_slice IN ARRAY coalesce(v_slices, '{}') LOOP
        IF r_pop.has_journals THEN
            -- This tells the worker which jobs have recorded steps.
            r_slice.journaled := queen._journaled_offsets(r_slice);
        END IF;
        RETURN NEXT r_slice;
    END LOOP;
    IF p_refuse_jobs AND FOUND THEN -- the loop has returned a slice
        PERFORM queen._note_handler(r_pop.queue_id, r_pop.consumer_group);
    END IF;
END $$;
COMMENT ON FUNCTION queen.log_claim_v1(text, text, uuid[], double precision[], integer, integer, text, integer,
    boolean, uuid, text[], boolean, integer, boolean) IS
'Leases the next messages of the given partitions, or of any, for a group that log_subscribe_v1 has registered. '
'Returns slices of segments, in offset order within each partition.';

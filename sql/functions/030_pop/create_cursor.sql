/*
 * Creates a group's cursor in a partition that has none, and adds it to the batch. Returns the batch unchanged if
 * another session is creating, moving or deleting the cursor, or if the request needs a registration that is gone.
 *
 * Locks:     three advisory locks, the partition row FOR KEY SHARE, then the new cursor. Never waits.
 */
CREATE OR REPLACE FUNCTION queen._create_cursor(r_pop queen._pop_request, r_batch queen._batch) RETURNS queen._batch
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_group text := r_pop.consumer_group;
    v_mode text;
    v_since timestamptz;
BEGIN
    IF NOT (pg_try_advisory_xact_lock_shared(queen._tenant_group_lock(r_pop.tenant_id, v_group))
            AND pg_try_advisory_xact_lock_shared(queen._cursors_lock(r_pop.queue_id, v_group))
            AND pg_try_advisory_xact_lock(queen._first_contact_lock(r_batch.partition_id, v_group))) THEN
        RETURN r_batch;
    END IF;
    -- Registration created a cursor in every partition. One without a cursor was committed later, whatever its
    -- timestamps say, so all its messages are new to the group.
    SELECT CASE m.subscription_mode WHEN 'timestamp' THEN 'timestamp' ELSE 'all' END, m.subscription_timestamp
    INTO v_mode, v_since
    FROM queen.consumer_groups_metadata m
    WHERE m.tenant_id = r_pop.tenant_id AND m.consumer_group = v_group AND m.queue_id = r_pop.queue_id
      AND m.partition_name = '' AND m.namespace = '' AND m.task = '';
    IF NOT FOUND AND r_pop.subscription_mode IS NULL THEN
        RETURN r_batch;
    ELSIF NOT FOUND OR v_group COLLATE "C" = '__QUEUE_MODE__' THEN
        SELECT s.mode, s.since INTO v_mode, v_since
        FROM queen._subscription(v_group, r_pop.subscription_mode, r_pop.subscription_from) s;
    END IF;
    -- SKIP LOCKED avoids waiting for a deletion of the partition, which may need cursors that this call holds. ON
    -- CONFLICT would wait for a transaction that is updating a cursor created since the scan began.
    INSERT INTO queen.log_consumers AS c (partition_id, consumer_group, committed)
    SELECT p.id, v_group, queen._seed_cursor(p.id, v_mode, v_since)
    FROM (SELECT x.id FROM queen.log_partitions x WHERE x.id = r_batch.partition_id FOR KEY SHARE SKIP LOCKED) p
    WHERE (SELECT true FROM queen.log_consumers x
           WHERE x.partition_id = r_batch.partition_id AND x.consumer_group = v_group) IS NULL
    ON CONFLICT (partition_id, consumer_group) DO NOTHING
    RETURNING c.ctid, c.committed, c.attempt_count INTO r_batch.cursor_tid, r_batch.committed, r_batch.attempt_count;
    RETURN r_batch;
END $$;
REVOKE ALL ON FUNCTION queen._create_cursor(queen._pop_request, queen._batch) FROM PUBLIC;

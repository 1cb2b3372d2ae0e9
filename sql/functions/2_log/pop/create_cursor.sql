/*
 * Creates a group's cursor in a partition that has none, and adds it to the batch. Returns the batch unchanged if
 * another session is creating, moving or deleting the cursor, or if the request needs a registration that is gone.
 *
 * Locks:     the group's shared lock, and an advisory lock for the new cursor; the partition row FOR KEY SHARE; the group's
 *            unreported_skips for a removed partition of this name; then the new cursor. Waits only for a maintenance step that
 *            expires those rows.
 */
CREATE OR REPLACE FUNCTION queen._create_cursor(r_pop queen._pop_request, r_batch queen._batch) RETURNS queen._batch
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_group text := r_pop.consumer_group;
    v_position bigint;
    v_skipped bigint;
BEGIN
    -- Lock this cursor, or once the pop has 32 advisory locks, all new cursors of the group; see _count_lock.
    IF (pg_try_advisory_xact_lock_shared(queen._tenant_group_lock(r_pop.tenant_id, v_group))
        AND queen._try_lock_member(queen._cursors_lock(r_pop.queue_id, v_group),
            queen._first_contact_lock(r_batch.partition_id, v_group), 32)) IS NOT TRUE THEN
        RETURN r_batch;
    END IF;
    -- A registered group starts where its subscription says. Any other starts where the request says, if it has a mode.
    SELECT queen._unstarted_position(m, r_batch.partition_id) INTO v_position
    FROM queen.consumer_groups_metadata m
    WHERE m.tenant_id = r_pop.tenant_id AND m.consumer_group = v_group AND m.queue_id = r_pop.queue_id
      AND m.partition_name = '' AND m.namespace = '' AND m.task = '' AND NOT m.kafka_only;
    IF NOT FOUND AND (r_pop.subscription_mode IS NULL OR queen._has_reset(r_pop.queue_id, v_group)) THEN
        RETURN r_batch;
    ELSIF NOT FOUND THEN
        -- A deletion finds this cursor by the activity, and one that ended during this pop has removed that.
        PERFORM queen._touch_group(r_pop.queue_id, v_group);
        SELECT p.committed INTO v_position
        FROM queen._subscription(r_pop) s
        CROSS JOIN LATERAL queen._position_before(r_batch.partition_id, r_batch.log_start, r_batch.head_offset,
            -- The last argument is an offset to start at: 0 for a group that returns from a deleted queue of this name.
            s.start_at, CASE WHEN s.is_returning THEN 0 WHEN s.mode = 'all' THEN r_batch.log_start END) p;
    END IF;
    -- SKIP LOCKED avoids waiting for a deletion of the partition, which may need cursors that this call holds. Another
    -- transaction may have created the cursor since the scan began.
    PERFORM FROM queen.log_partitions p
    WHERE p.id = r_batch.partition_id AND (
        SELECT true FROM queen.log_consumers x WHERE x.partition_id = r_batch.partition_id AND x.consumer_group = v_group) IS NULL
    FOR KEY SHARE SKIP LOCKED;
    IF NOT FOUND THEN
        RETURN r_batch;
    END IF;
    -- Take over the count of unread messages that were deleted with an earlier partition of this name.
    WITH inherited AS (
        DELETE FROM queen.unreported_skips s
        WHERE s.queue_id = r_pop.queue_id AND s.consumer_group = v_group AND s.partition = r_batch.partition
        RETURNING s.skipped
    )
    SELECT sum(i.skipped) INTO v_skipped FROM inherited i;
    IF queen._create_cursors(v_group, ARRAY[r_batch.partition_id], ARRAY[v_position], v_skipped) = 1 THEN
        RETURN queen._reload_cursor(r_pop, r_batch);
    END IF;
    RETURN r_batch;
END $$;

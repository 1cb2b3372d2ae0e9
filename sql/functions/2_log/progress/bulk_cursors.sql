/*
 * Keeps pops from delivering the jobs of runs that have the same queue and group, up to the first partition that it would
 * have to wait for, and returns the number of those runs. It holds their cursors, after creating those that are missing.
 * Only if the first cannot be created does it stop the first deliveries of the whole queue.
 *
 * Locks:     the partitions that lack a cursor, or else _first_delivery_lock; then the cursors. It waits only for the first run.
 */
CREATE OR REPLACE FUNCTION queen._hold_deliveries(p_runs queen._job_run[]) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- True if the first run has no cursor and could not be given one.
    v_stops_queue boolean := queen._create_run_cursors(p_runs[:1]) = 0;
    v_with_cursor integer;
BEGIN
    PERFORM pg_advisory_xact_lock(queen._first_delivery_lock(q.id)), pg_advisory_xact_lock(queen._first_delivery_lock(q.tenant_id))
    FROM queen.queues q WHERE q.id = p_runs[1].queue_id AND v_stops_queue;
    PERFORM queen._lock_runs(p_runs[:1]);
    v_with_cursor := queen._create_run_cursors(p_runs);
    RETURN queen._lock_runs(CASE WHEN v_stops_queue THEN p_runs ELSE p_runs[:greatest(v_with_cursor, 1)] END);
END $$;

/*
 * Creates the missing cursors of runs if their group has subscribed, and returns how many runs precede the first that still
 * has none. Without a cursor that passes them, canceled jobs would also count as pending until a worker returns. It leaves
 * to the pops what it would have to wait for, and the skips to be reported.
 *
 * A pop creates a cursor while it holds the partition FOR KEY SHARE, and passes over one that it cannot lock. FOR UPDATE
 * therefore keeps it out of these partitions, and lets it create the cursors of all others.
 *
 * Locks:     the group's lock and its lock on the cursors, both shared and only tried; the partitions FOR UPDATE SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._create_run_cursors(p_runs queen._job_run[]) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_queue_id uuid := p_runs[1].queue_id;
    v_group text := p_runs[1].consumer_group;
    r_subscription queen.consumer_groups_metadata := queen._stored_subscription(v_queue_id, v_group);
    v_missing uuid[] := ARRAY(
        SELECT DISTINCT u.partition_id FROM unnest(p_runs) u
        WHERE (SELECT true FROM queen.log_consumers c WHERE c.partition_id = u.partition_id AND c.consumer_group = v_group) IS NULL);
    v_locked uuid[];
BEGIN
    IF v_missing <> '{}' AND r_subscription.id IS NOT NULL
       AND pg_try_advisory_xact_lock_shared(queen._tenant_group_lock(r_subscription.tenant_id, v_group))
       AND pg_try_advisory_xact_lock_shared(queen._cursors_lock(v_queue_id, v_group)) THEN
        r_subscription := queen._stored_subscription(v_queue_id, v_group); -- a seek or deletion may have come first
        -- Leave out a partition for which the group has deleted messages to report, and all of them during a seek or deletion of the
        -- group that runs in steps (a reset).
        v_locked := ARRAY(
            SELECT p.id FROM unnest(v_missing) u (id) CROSS JOIN LATERAL (
                SELECT x.id FROM queen.log_partitions x
                WHERE x.id = u.id AND (
                    SELECT true FROM queen.unreported_skips s
                    WHERE s.queue_id = v_queue_id AND s.consumer_group = v_group AND s.partition = x.name LIMIT 1) IS NULL
                FOR UPDATE SKIP LOCKED) p
            WHERE r_subscription.id IS NOT NULL AND (SELECT NOT queen._has_reset(v_queue_id, v_group)));
        PERFORM queen._create_cursors(v_group, array_agg(u.id), array_agg(queen._unstarted_position(r_subscription, u.id)))
        FROM unnest(v_locked) u (id)
        WHERE (SELECT true FROM queen.log_consumers c WHERE c.partition_id = u.id AND c.consumer_group = v_group) IS NULL;
    END IF;
    RETURN coalesce((
        -- The first run whose cursor was missing and could not be created ends the count.
        SELECT min(u.ordinality) - 1 FROM unnest(p_runs) WITH ORDINALITY u
        WHERE (u.partition_id IN (SELECT unnest(v_missing) EXCEPT SELECT unnest(v_locked))) IS TRUE), cardinality(p_runs));
END $$;

-- These functions let maintenance examine only what has changed. A *task* here is a maintenance loop, and not the task of a job. Its
-- *position* is a row of maintenance_scans, in which it keeps how far it has come. The nil UUID there stands for all queues.

/*
 * Returns a time before which no change can still become visible: a push, deletion, dead letter or group activity that
 * this session has not seen yet will be recorded with this time or a later one. An open transaction holds it back, so
 * a late commit is not missed. It is two seconds before the safe time (../fetch/safe_time.sql), because last_write_at is truncated to the
 * second and can lag by another.
 *
 * Isolation: READ COMMITTED: read the changes in a later statement.
 * Bounds:    one scan of the sessions and of at most a day of clock marks.
 */
CREATE OR REPLACE FUNCTION queen._change_horizon() RETURNS timestamptz
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN (queen._safe_time('epoch')).safe_time - interval '2 seconds';
END $$;

-- Returns the stored position of a maintenance task on a queue, or on all queues if p_queue_id is NULL. A position that was reached
-- with other settings does not apply, and scanned_to is then -infinity. The function is inlined and returns one row.
CREATE OR REPLACE FUNCTION queen._maintenance_position(
    p_task text,
    p_queue_id uuid,
    p_settings text DEFAULT ''
) RETURNS TABLE (scanned_to timestamptz, scanned_id uuid, started_at timestamptz, return_to timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT coalesce(s.scanned_to, '-infinity'), coalesce(s.scanned_id, '00000000-0000-0000-0000-000000000000'),
        s.started_at, s.return_to
    FROM (SELECT) one
    LEFT JOIN queen.maintenance_scans s ON s.task = p_task AND s.settings = p_settings
        AND s.queue_id = coalesce(p_queue_id, '00000000-0000-0000-0000-000000000000')
$$;

/*
 * Stores the position of a maintenance task on a queue, or on all queues if p_queue_id is NULL.
 *
 * Locks:     the position's row.
 */
CREATE OR REPLACE FUNCTION queen._store_maintenance_position(
    p_task text,
    p_queue_id uuid,
    p_settings text,
    p_scanned_to timestamptz,
    p_scanned_id uuid DEFAULT NULL,
    p_started_at timestamptz DEFAULT NULL,
    p_return_to timestamptz DEFAULT NULL
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.maintenance_scans (task, queue_id, settings, scanned_to, scanned_id, started_at, return_to)
    VALUES (p_task, coalesce(p_queue_id, '00000000-0000-0000-0000-000000000000'), p_settings, p_scanned_to,
        p_scanned_id, p_started_at, p_return_to)
    ON CONFLICT (queue_id, task) DO UPDATE
    SET settings = EXCLUDED.settings, scanned_to = EXCLUDED.scanned_to, scanned_id = EXCLUDED.scanned_id,
        started_at = EXCLUDED.started_at, return_to = EXCLUDED.return_to;
END $$;

/*
 * Returns the time from which a task must look for changes, and stores the time for its next call. Returns -infinity
 * on the first call, if the clock has stepped back, and after a deletion without history.
 *
 * Locks:     the position's row.
 * Isolation: READ COMMITTED: read the changes in a later statement of the same transaction.
 */
CREATE OR REPLACE FUNCTION queen._take_changes_since(p_task text) RETURNS timestamptz
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_horizon timestamptz := queen._change_horizon();
    r_previous record;
BEGIN
    SELECT * INTO r_previous FROM queen._maintenance_position(p_task, p_queue_id => NULL);
    PERFORM queen._store_maintenance_position(p_task, p_queue_id => NULL, p_settings => '', p_scanned_to => v_horizon,
        p_started_at => clock_timestamp());
    RETURN CASE WHEN r_previous.started_at <= clock_timestamp() AND NOT queen._has_unrecorded_deletion(r_previous.scanned_to)
        THEN r_previous.scanned_to ELSE '-infinity' END;
END $$;

-- Returns true if a partition of the queue was written at or after p_since, and otherwise no row. The order makes the
-- planner use the index. The function is inlined.
CREATE OR REPLACE FUNCTION queen._written_since(p_queue_id uuid, p_since timestamptz) RETURNS TABLE (written boolean)
LANGUAGE sql STABLE AS $$
    SELECT true FROM queen.log_partitions p
    WHERE p.queue_id = p_queue_id AND p.last_write_at >= p_since
    ORDER BY p.last_write_at
    LIMIT 1
$$;

-- Returns the end of the range of last_write_at from p_from on that holds 100,000 partitions of a queue, rounded up to
-- a whole second, or infinity if there are fewer.
CREATE OR REPLACE FUNCTION queen._written_range_end(p_queue_id uuid, p_from timestamptz) RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN coalesce((
        SELECT p.last_write_at + interval '1 second' FROM queen.log_partitions p
        WHERE p.queue_id = p_queue_id AND p.last_write_at >= p_from
        ORDER BY p.last_write_at
        OFFSET 100000 LIMIT 1), 'infinity');
END $$;

-- Reports whether a step has deleted messages at or after p_since without a row in retention_history. The sequence has the time of
-- the last such deletion, in microseconds since 1970.
CREATE OR REPLACE FUNCTION queen._has_unrecorded_deletion(p_since timestamptz) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT s.last_value > 0 AND to_timestamp(s.last_value / 1e6) >= p_since FROM queen.unrecorded_deletion_at s);
END $$;

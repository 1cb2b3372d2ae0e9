/*
 * Deletes the outcomes and outputs of a group above a position in each partition, because those messages start again.
 *
 * Locks:     the caller holds the cursors, and has ended their open messages. The outcomes; the outputs SKIP LOCKED.
 * Bounds:    the rows that it deletes, and the outputs of other groups among them.
 */
CREATE OR REPLACE FUNCTION queen._forget_endings(p_group text, p_ids uuid[], p_positions bigint[]) RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
DECLARE
    v_tenant uuid := queen._partition_tenant(p_ids[1]);
BEGIN
    -- A run that begins at or before the position keeps that part.
    WITH deleted AS (
        DELETE FROM queen.log_outcomes o
        USING (SELECT unnest(p_ids) AS id, unnest(p_positions) AS position) restart CROSS JOIN LATERAL (
            SELECT x.ctid FROM queen.log_outcomes x
            WHERE x.partition_id = restart.id AND x.consumer_group = p_group AND x."offset" > restart.position OFFSET 0) later
        WHERE o.ctid = later.ctid
        RETURNING o.*, restart.position
    )
    INSERT INTO queen.log_outcomes (partition_id, consumer_group, "offset", first_offset, state, replaced_by, attempts,
        last_error, worker_name, started_at, finished_at)
    SELECT d.partition_id, p_group, d.position, nullif(d.first_offset, d.position), d.state, d.replaced_by, d.attempts,
        d.last_error, d.worker_name, d.started_at, d.finished_at
    FROM deleted d WHERE d.first_offset <= d.position
    ON CONFLICT DO NOTHING;
    PERFORM queen._delete_outputs(p_ids, ARRAY(SELECT unnest(p_positions) + 1), p_below => NULL, p_group => p_group, p_max => NULL)
    -- The search is skipped if the tenant has no outputs at all.
    WHERE (SELECT true FROM queen.kv k WHERE k.tenant_id = v_tenant AND k.namespace = 'regent.jobs' ORDER BY k.key LIMIT 1);
END $$;

/*
 * Deletes what is recorded about the messages below an offset in each partition, or about all if p_below is NULL, and
 * returns the number of rows. The messages below p_from were deleted earlier; NULL means none.
 *
 * Locks:     the rows, SKIP LOCKED.
 * Bounds:    p_max rows of each table; NULL means no limit.
 */
CREATE OR REPLACE FUNCTION queen._forget_jobs(p_ids uuid[], p_from bigint[], p_below bigint[], p_max integer) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_rows integer;
BEGIN
    WITH cancellations AS (
        DELETE FROM queen.log_cancellations d WHERE d.ctid = ANY (ARRAY(
            SELECT l.ctid FROM unnest(p_ids, p_below) span (id, below) CROSS JOIN LATERAL (
                SELECT x.ctid FROM queen.log_cancellations x
                WHERE x.partition_id = span.id AND x."offset" < coalesce(span.below, queen._max_offset())
                FOR UPDATE SKIP LOCKED) l
            LIMIT p_max))
        RETURNING 1
    ), outcomes AS (
        DELETE FROM queen.log_outcomes d WHERE d.ctid = ANY (ARRAY(
            SELECT o.ctid FROM unnest(p_ids, p_below) span (id, below)
            CROSS JOIN LATERAL (SELECT x.consumer_group FROM queen.log_consumers x WHERE x.partition_id = span.id OFFSET 0) c
            CROSS JOIN LATERAL (
                SELECT x.ctid FROM queen.log_outcomes x
                WHERE x.partition_id = span.id AND x.consumer_group = c.consumer_group
                  AND x."offset" < coalesce(span.below, queen._max_offset())
                FOR UPDATE SKIP LOCKED) o
            LIMIT p_max))
        RETURNING 1
    )
    SELECT (SELECT count(*) FROM cancellations) + (SELECT count(*) FROM outcomes) INTO v_rows;
    RETURN v_rows + queen._forget_references(p_ids, p_from, p_below, p_max)
        + queen._delete_outputs(p_ids, p_from => NULL, p_below => p_below, p_group => NULL, p_max => p_max);
END $$;

/*
 * Deletes the redrives, timer outcomes, journals and emitted values of deleted messages from p_from to below p_below in each partition,
 * and returns their number. NULL is no bound. They stay while the job goes on as a dead letter or a later redrive, so the
 * deletion of either calls this again.
 *
 * Locks:     the rows, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._forget_references(p_ids uuid[], p_from bigint[], p_below bigint[], p_max integer DEFAULT NULL)
RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_forgotten record;
BEGIN
    WITH span AS MATERIALIZED (
        SELECT u.id, coalesce(u.first, 0) AS first, coalesce(u.below, queen._max_offset()) AS below
        FROM unnest(p_ids, p_from, p_below) u (id, first, below)
    ), timers AS (
        DELETE FROM queen.log_timer_outcomes d WHERE d.ctid = ANY (ARRAY(
            SELECT locked.ctid FROM span u CROSS JOIN LATERAL (
                SELECT x.ctid FROM queen.log_timer_outcomes x
                WHERE x.partition_id = u.id AND x."offset" >= u.first AND x."offset" < u.below AND NOT queen._job_goes_on(u.id, x."offset")
                FOR UPDATE SKIP LOCKED) locked
            LIMIT p_max))
        RETURNING 1
    ), redrives AS (
        DELETE FROM queen.log_redrives d WHERE d.ctid = ANY (ARRAY(
            SELECT locked.ctid FROM span u CROSS JOIN LATERAL (
                SELECT x.ctid FROM queen.log_redrives x
                WHERE x.partition_id = u.id AND x."offset" >= u.first AND x."offset" < u.below AND NOT queen._job_goes_on(u.id, x."offset")
                FOR UPDATE SKIP LOCKED) locked
            LIMIT p_max))
        RETURNING d.origin_partition_id, d.origin_offset
    )
    SELECT (SELECT count(*) FROM timers) + count(*) AS deleted, array_agg(d.origin_partition_id) AS ids,
        array_agg(d.origin_offset) AS offsets
    INTO r_forgotten FROM redrives d;
    -- A deleted redrive may have been the last reason to keep the records of the message that it came from.
    PERFORM queen._forget_references_to(r_forgotten.ids, r_forgotten.offsets) WHERE r_forgotten.ids IS NOT NULL;
    RETURN r_forgotten.deleted + queen._forget_journals(p_ids, p_from, p_below, p_max)
        + queen._forget_emitted(p_ids, p_from, p_below, p_max);
END $$;

-- Calls _forget_references for those of the given messages that are deleted.
CREATE OR REPLACE FUNCTION queen._forget_references_to(p_ids uuid[], p_offsets bigint[]) RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
BEGIN
    PERFORM queen._forget_references(array_agg(u.id), array_agg(u.at), array_agg(u.at + 1)) FROM unnest(p_ids, p_offsets) u (id, at)
    WHERE (SELECT p.log_start <= u.at FROM queen.log_partitions p WHERE p.id = u.id) IS NOT TRUE
    HAVING count(*) > 0;
END $$;

-- Reports whether a message has a dead letter or has been redriven.
CREATE OR REPLACE FUNCTION queen._job_goes_on(p_partition_id uuid, p_offset bigint) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM queen.log_dlq d WHERE d.partition_id = p_partition_id AND d."offset" = p_offset
        UNION ALL
        SELECT FROM queen.log_redrives x WHERE x.origin_partition_id = p_partition_id AND x.origin_offset = p_offset);
END $$;

-- Returns the tenant of a partition, even if its queue is deleted.
CREATE OR REPLACE FUNCTION queen._partition_tenant(p_partition_id uuid) RETURNS uuid
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT q.tenant_id FROM queen.queues q WHERE q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = p_partition_id));
END $$;

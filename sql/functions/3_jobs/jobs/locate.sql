-- A reference with an offset names its message exactly. One with a time names a timer, an arrival, or a push whose offset the
-- server did not know. When such a job is stored, log_timer_outcomes records where, because its id may be used again later.
-- An *outcome* in this file is a row of that table, and r_ref.stored_from is the time in the reference.

/*
 * Returns where the job of a reference is. One without a position names the next timer with its id, or else the newest
 * message.
 *
 * Bounds:    a few index lookups. For an old reference without an offset, also the ids of up to 10,000 segments.
 */
CREATE OR REPLACE FUNCTION queen._find_job(p_tenant_id uuid, r_ref queen._reference) RETURNS queen._job_place
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_place queen._job_place;
    r_sought queen._reference := r_ref;
BEGIN
    IF r_ref."offset" IS NULL THEN
        -- 1. An arrival, if the id has the form of one.
        IF queen._id_position(r_ref.transaction_id) IS NOT NULL THEN
            r_place.arrival := queen._find_arrival(p_tenant_id, r_ref);
            IF (r_place.arrival).id IS NOT NULL THEN
                RETURN r_place;
            END IF;
        END IF;
        -- 2. A timer that has the reference's time, or has replaced one with that time. Without a time, any timer with the id matches.
        r_place.timer := (
            SELECT t.timer
            FROM (
                SELECT x AS timer, x.* FROM queen.log_timers x
                WHERE hashtextextended(x.transaction_id, 0) = hashtextextended(r_ref.transaction_id COLLATE "C", 0)
                OFFSET 0 -- keeps the other conditions from selecting the primary key
            ) t
            WHERE t.tenant_id = p_tenant_id AND t.queue = r_ref.queue AND t.partition = r_ref.partition
              AND t.transaction_id = r_ref.transaction_id AND (r_ref.stored_from = ANY (queen._timer_times(t.timer))) IS NOT FALSE
            ORDER BY t.deliver_at LIMIT 1);
        IF (r_place.timer).queue IS NOT NULL THEN
            RETURN r_place;
        END IF;
        -- 3. An outcome, which tells where the job was stored or that it was canceled. A spool file of release 6 or earlier lacks
        -- the time of its references, so the outcomes of its jobs (spooled) have a later one.
        SELECT o.partition_id, o."offset", CASE WHEN o.state = 'canceled' THEN o.ended_at END
        INTO r_place.partition_id, r_place."offset", r_place.canceled_at
        FROM queen.log_timer_outcomes o
        WHERE o.job_hash = queen._job_hash(p_tenant_id, r_ref.queue, r_ref.partition, r_ref.transaction_id)
          AND o.deliver_at >= r_ref.stored_from AND (o.deliver_at = r_ref.stored_from OR o.state = 'spooled')
        ORDER BY o.deliver_at LIMIT 1;
        IF FOUND OR r_ref.stored_from = 'infinity' THEN -- infinity marks the second try, from the end of this function
            RETURN r_place;
        END IF;
        IF r_ref.stored_from IS NOT NULL AND NOT queen._may_lack_outcome(p_tenant_id, r_ref) THEN
            r_sought."offset" := -1; -- any message with the id is another job, but the timer may have become a dead letter
        END IF;
    END IF;
    -- 4. A message, a dead letter or a redrive.
    SELECT l.partition_id, l.at INTO r_place.partition_id, r_place."offset"
    FROM queen._named_queue(p_tenant_id, r_ref.queue) q
    CROSS JOIN LATERAL queen._locate_message(q.id, r_sought, queen._store_times(r_ref, q.dedup_window_seconds)) l;
    IF r_ref.stored_from >= coalesce(queen._upgraded_at(), '-infinity') AND EXISTS (
        SELECT FROM queen.log_timer_outcomes o
        WHERE o.partition_id = r_place.partition_id AND o."offset" = r_place."offset" AND o.scheduled_at IS NOT NULL) THEN
        r_place := NULL; -- the message is that of another timer
    END IF;
    -- 5. A canceled timer whose time is not known.
    IF r_place.partition_id IS NULL AND r_ref."offset" IS NULL THEN
        SELECT max(c.at) INTO r_place.canceled_at
        FROM (
            SELECT o.ended_at FROM queen.log_timer_outcomes o
            WHERE o.job_hash = queen._job_hash(p_tenant_id, r_ref.queue, r_ref.partition, r_ref.transaction_id)
              AND o.state = 'canceled' AND r_ref.stored_from IS NULL
            UNION ALL
            -- Release 5 marked the id of a canceled timer, whatever its time.
            SELECT k.updated_at FROM queen.kv k
            WHERE k.tenant_id = p_tenant_id AND k.namespace = 'regent.jobs' AND k.key = 'canceled/' || encode(sha256(convert_to(
                concat_ws(E'\x1f', r_ref.queue, r_ref.partition, r_ref.transaction_id), 'UTF8')), 'hex')
        ) c (at);
        IF r_place.canceled_at IS NULL AND r_ref.stored_from IS NOT NULL THEN
            -- 6. Release 5 kept no times of the timers that one had replaced, and _timer_times has infinity in their place.
            r_ref.stored_from := 'infinity';
            RETURN queen._find_job(p_tenant_id, r_ref);
        END IF;
    END IF;
    RETURN r_place;
END $$;

/*
 * Reports whether the job of a reference with a time can be stored without an outcome: its timer has generated the id, or
 * functions or a server from before release 7 may have stored it. The age of the queue tells an upgrade from a new
 * installation, because a restored extension does not list its earlier releases.
 */
CREATE OR REPLACE FUNCTION queen._may_lack_outcome(p_tenant_id uuid, r_ref queen._reference) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN r_ref.stored_from IS NOT DISTINCT FROM queen._id_time(r_ref.transaction_id) OR EXISTS (
        SELECT FROM queen._named_queue(p_tenant_id, r_ref.queue) q
        -- Both the queue and the reference, less 5 minutes for a wrong clock, precede release 7 or the last replay of an older spool.
        WHERE greatest((SELECT x.created_at FROM queen.queues x WHERE x.id = q.id), r_ref.stored_from - interval '5 minutes')
            < greatest((SELECT min(f.applied_at) FROM queen.schema_functions f WHERE f.release > 6),
                (SELECT s.updated_at FROM queen.system_state s WHERE s.key = 'inexact_references')));
END $$;

-- Records that messages from a spool file of release 6 or earlier, which lacks the time of their references, have been
-- stored. Locks a row of system_state, after all others.
CREATE OR REPLACE FUNCTION queen._note_inexact_references() RETURNS void
LANGUAGE sql VOLATILE AS $$
    INSERT INTO queen.system_state (key, value) VALUES ('inexact_references', '{}')
    ON CONFLICT (key) DO UPDATE SET updated_at = clock_timestamp()
$$;

/*
 * Returns when a message must have been stored to be the job of a reference that has no outcome. A server's clock may be
 * some minutes off, and within the deduplication window, later messages with the same id are the same job. An id that a
 * timer has generated begins with its time, and is unique. Release 5 recorded no outcomes, so any time before its end
 * counts, and its job may be the duplicate of an earlier message.
 */
CREATE OR REPLACE FUNCTION queen._store_times(r_ref queen._reference, p_window_seconds integer) RETURNS tstzrange
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_window interval := make_interval(secs => greatest(p_window_seconds, 300));
BEGIN
    IF r_ref.stored_from IS NULL THEN
        RETURN '(,)'; -- any time
    ELSIF r_ref.stored_from = queen._id_time(r_ref.transaction_id) THEN
        RETURN tstzrange(r_ref.stored_from - v_window, NULL);
    END IF;
    RETURN tstzrange(r_ref.stored_from - CASE WHEN r_ref.stored_from < queen._upgraded_at() THEN v_window ELSE '5 minutes' END,
        greatest(r_ref.stored_from + v_window, queen._upgraded_at()));
END $$;

-- Returns the time with which a generated id begins, as do those of the client libraries, or NULL for any other id.
CREATE OR REPLACE FUNCTION queen._id_time(p_id text) RETURNS timestamptz
LANGUAGE sql STABLE AS $$
    -- The id is a UUID of version 7 or 8. _lease_first reads its first 48 bits, which here are milliseconds since 1970.
    SELECT CASE WHEN p_id COLLATE "C" ~ '^0[0-9a-f]{7}-[0-9a-f]{4}-[78]'
        THEN 'epoch'::timestamptz + queen._lease_first(p_id) * interval '1 ms' END
$$;

-- Returns the transaction id of a stored message, or NULL.
-- Messages below p_log_start count as deleted; 0 includes those whose segments still exist.
CREATE OR REPLACE FUNCTION queen._id_at(p_partition_id uuid, p_log_start bigint, p_offset bigint) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT CASE WHEN s.end_offset >= p_offset
            THEN queen._stored_id(s.transaction_ids, s.offsets, s.id_base, s.base_offset, p_offset - s.base_offset) END
        FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset <= p_offset AND p_offset >= p_log_start
        ORDER BY s.base_offset DESC LIMIT 1);
END $$;

-- Reports whether the job that was stored at an offset still exists, as that message, as a dead letter or after a redrive.
CREATE OR REPLACE FUNCTION queen._has_job(p_partition_id uuid, p_offset bigint) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM FROM queen.log_partitions p
    WHERE p.id = p_partition_id AND CASE WHEN p.log_start <= p_offset THEN (
        -- offsets is NULL unless compaction has removed some messages of the segment.
        SELECT s.frames > 0 AND (s.offsets IS NULL OR p_offset = ANY (s.offsets)) FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset <= p_offset ORDER BY s.base_offset DESC LIMIT 1) END;
    RETURN FOUND OR queen._job_goes_on(p_partition_id, p_offset);
END $$;

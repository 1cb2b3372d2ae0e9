-- What other folders call when a message or timer changes that may have a journal, or that a check may watch.

-- Returns the checks that watch a range of offsets. It leaves out those of dead letters, which only a redrive makes due. The
-- function is inlined.
CREATE OR REPLACE FUNCTION queen._watchers(p_partition_id uuid, p_first bigint, p_last bigint) RETURNS SETOF queen.job_checks
LANGUAGE sql STABLE AS $$
    SELECT * FROM queen.job_checks k
    WHERE k.watched_id = p_partition_id AND k.watched_offset BETWEEN p_first AND p_last AND isfinite(k.due_at)
    OFFSET 0
$$;

-- Requests a check for each one that watches a range of offsets. It only inserts, so it waits for nothing.
CREATE OR REPLACE FUNCTION queen._alert_watchers(p_partition_id uuid, p_first bigint, p_last bigint) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.job_checks (partition_id, "offset", name, item, watched_id, watched_offset)
    SELECT DISTINCT w.partition_id, w."offset", w.name, w.item, w.watched_id, w.watched_offset
    FROM queen._watchers(p_partition_id, p_first, p_last) w;
END $$;

/*
 * Moves the signals of a job that had no message, and requests a check, because its timer may be the duplicate of a waiting job.
 *
 * The two numbers are the entries' column number. It is 0, except under a timer's dead letter (offset -1), where it is a hash of that
 * letter's id.
 *
 * Locks:     the caller holds the timer or its dead letter, which excludes new signals.
 */
CREATE OR REPLACE FUNCTION queen._move_signals(p_from queen._journal_key, p_from_number integer, p_to queen._journal_key,
    p_to_number integer)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    WITH early AS (
        DELETE FROM queen.job_journal e
        WHERE e.partition_id = p_from.partition_id AND e."offset" = p_from."offset" AND e.number = p_from_number
        RETURNING e.*
    )
    INSERT INTO queen.job_journal (partition_id, "offset", created_at, number, position, total_bytes, encrypted, reopened,
        kind, name, state, value, call_number)
    SELECT p_to.partition_id, p_to."offset", e.created_at, p_to_number, e.position, e.total_bytes, e.encrypted, false,
        e.kind, e.name, e.state, e.value, e.call_number
    FROM early e
    ON CONFLICT DO NOTHING;
    IF FOUND AND p_to."offset" >= 0 THEN -- the destination is a message
        INSERT INTO queen.job_checks (partition_id, "offset") VALUES (p_to.partition_id, p_to."offset");
    END IF;
END $$;

-- Lets the signals and watchers of timers follow them to their messages. The arrays have an element for each timer.
-- p_hashes has their _job_hash, which is their offset under _timer_place.
CREATE OR REPLACE FUNCTION queen._follow_fired(p_hashes bigint[], p_partition_ids uuid[], p_offsets bigint[]) RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
BEGIN
    PERFORM queen._move_signals(ROW(queen._timer_place(), fired.hash), 0, queen._journal_of(fired.id, fired.at), 0)
    FROM unnest(p_hashes, p_partition_ids, p_offsets) fired (hash, id, at)
    WHERE (SELECT true FROM queen.job_journal e WHERE e.partition_id = queen._timer_place() AND e."offset" = fired.hash LIMIT 1);
    INSERT INTO queen.job_checks (partition_id, "offset", name, item, watched_id, watched_offset)
    SELECT watch.partition_id, watch."offset", watch.name, watch.item, fired.id, fired.at
    FROM unnest(p_hashes, p_partition_ids, p_offsets) fired (hash, id, at)
    CROSS JOIN LATERAL queen._watchers(queen._timer_place(), fired.hash, fired.hash) watch;
END $$;

-- Tells the watchers of a timer that it has ended. Its signals go to its dead letter, or are deleted if that is NULL.
CREATE OR REPLACE FUNCTION queen._follow_ended_timer(p_hash bigint, r_letter queen.log_dlq) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF r_letter.id IS NULL THEN
        DELETE FROM queen.job_journal e WHERE e.partition_id = queen._timer_place() AND e."offset" = p_hash;
    ELSE
        -- The place of such a dead letter is its partition, the offset -1, and a hash of its id; see _signal_place.
        PERFORM queen._move_signals(ROW(queen._timer_place(), p_hash), 0, ROW(r_letter.partition_id, -1),
            hashtext(r_letter.id::text COLLATE "C"));
    END IF;
    PERFORM queen._alert_watchers(queen._timer_place(), p_hash, p_hash);
END $$;

/*
 * Prepares for the redrive of the dead letters p_ids to the messages at the given places. A child is unfinished again, and a
 * parent is watched again, so that its cancellation reaches its children. So is the job of a hook.
 *
 * Locks:     the caller holds the dead letters. As _forget_entries; that queue, SKIP LOCKED, because it precedes them in the lock order.
 */
CREATE OR REPLACE FUNCTION queen._follow_redrives(p_ids uuid[], p_partition_ids uuid[], p_offsets bigint[]) RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
DECLARE
    v_has_journals boolean;
    v_has_emitted boolean;
BEGIN
    -- Forget the marked entries, unless the job is redriven only to be canceled, because its hook must see them.
    PERFORM queen._forget_failures(ARRAY(
        SELECT redrive.id FROM unnest(p_ids, p_partition_ids, p_offsets) redrive (id, partition_id, at)
        CROSS JOIN LATERAL (SELECT x.partition_id, x.consumer_group FROM queen.log_dlq x WHERE x.id = redrive.id OFFSET 0) letter
        WHERE queen._continues_job(letter.partition_id, letter.consumer_group) AND (
            SELECT true FROM queen.log_cancellations x
            WHERE x.partition_id = redrive.partition_id AND x."offset" = redrive.at LIMIT 1) IS NULL));

    -- Watch the new message: for the parent of a child, for the canceled job of a hook, and for the job itself if it has spawns.
    INSERT INTO queen.job_checks (partition_id, "offset", name, item, redriven, watched_id, watched_offset)
    SELECT request.*, redrive.partition_id, redrive.at FROM unnest(p_ids, p_partition_ids, p_offsets) redrive (id, partition_id, at)
    CROSS JOIN LATERAL (
        SELECT x.partition_id, x."offset" FROM queen.log_dlq x
        WHERE x.id = redrive.id AND queen._continues_job(x.partition_id, x.consumer_group) OFFSET 0) letter
    CROSS JOIN LATERAL (
        SELECT DISTINCT x.partition_id, x."offset", x.name, x.item, x.item > 0 AS redriven FROM queen.job_checks x
        WHERE x.watched_id = letter.partition_id AND x.watched_offset = letter."offset"
          AND (x.item > 0 OR x.name = 'on_cancel') IS TRUE
        UNION ALL
        SELECT journal.partition_id, journal."offset", '' AS name, 0 AS item, false AS redriven
        FROM queen._journal_of(letter.partition_id, letter."offset") journal
        WHERE (SELECT true FROM queen.job_spawns s WHERE s.partition_id = journal.partition_id
            AND s."offset" = journal."offset" LIMIT 1)) request;

    -- The dead letter of a timer has kept its signals under the offset -1; see _signal_place.
    PERFORM queen._move_signals(ROW(letter.partition_id, -1), hashtext(redrive.id::text COLLATE "C"),
        ROW(redrive.partition_id, redrive.at), 0)
    FROM unnest(p_ids, p_partition_ids, p_offsets) redrive (id, partition_id, at)
    CROSS JOIN LATERAL (
        SELECT x.partition_id FROM queen.log_dlq x WHERE x.id = redrive.id AND (x."offset" < 0) IS TRUE OFFSET 0) letter;

    -- Let the destination's queue look for journals and emitted values if that of a dead letter does.
    SELECT bool_or(origins.has_journals), bool_or(origins.has_emitted) INTO v_has_journals, v_has_emitted
    FROM unnest(p_ids) redrive (id)
    CROSS JOIN LATERAL (SELECT y.queue_id FROM queen.log_dlq y WHERE y.id = redrive.id OFFSET 0) letter
    CROSS JOIN LATERAL (SELECT y.has_journals, y.has_emitted FROM queen.queues y WHERE y.id = letter.queue_id OFFSET 0) origins;
    UPDATE queen.queues q SET has_journals = q.has_journals OR v_has_journals, has_emitted = q.has_emitted OR v_has_emitted
    WHERE q.id = (
        SELECT x.id FROM queen.queues x
        WHERE x.id = (SELECT o.queue_id FROM queen._owner(p_partition_ids[1]) o)
          AND ((v_has_journals AND NOT x.has_journals) OR (v_has_emitted AND NOT x.has_emitted))
        FOR NO KEY UPDATE SKIP LOCKED);
END $$;

/*
 * Deletes the journals of deleted messages for _forget_references, and returns the number of rows that it has changed. The
 * arrays have a partition and a range of offsets in each element, with NULL for no bound.
 *
 * It leaves the rows of their children to checks, and makes the checks due that watch those messages.
 *
 * Locks:     the entries and the checks, SKIP LOCKED; on a full disk, as _forget_children.
 */
CREATE OR REPLACE FUNCTION queen._forget_journals(p_ids uuid[], p_from bigint[], p_below bigint[], p_max integer) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_deleted record;
    r_parent queen._journal_key;
BEGIN
    WITH span AS MATERIALIZED (
        SELECT u.id, coalesce(u.first, -1) AS first, coalesce(u.below, 9223372036854775807) AS below -- the highest bigint
        FROM unnest(p_ids, p_from, p_below) u (id, first, below)
    ), entries AS (
        DELETE FROM queen.job_journal d WHERE d.ctid = ANY (ARRAY(
            SELECT l.ctid FROM span CROSS JOIN LATERAL (
                SELECT x.ctid FROM queen.job_journal x
                WHERE x.partition_id = span.id AND x."offset" >= span.first AND x."offset" < span.below
                  AND NOT queen._job_goes_on(span.id, x."offset") -- a dead letter or a redrive keeps the journal
                FOR UPDATE SKIP LOCKED) l
            LIMIT p_max))
        RETURNING d.partition_id, d."offset", d.kind, d.name, d.kind = 'child_wait' AND NOT d.reopened AS has_waited
    )
    -- parents has the journals with spawns. waiters and waits are parallel: the journal and name of each wait for children that has not
    -- ended its job. watchers has the requests that watch the deleted messages.
    SELECT count(*) AS entries,
        array_agg(DISTINCT ROW(e.partition_id, e."offset")::queen._journal_key) FILTER (WHERE e.kind IN ('spawn', 'rewind')) AS parents,
        array_agg(ROW(e.partition_id, e."offset")::queen._journal_key) FILTER (WHERE e.has_waited) AS waiters,
        array_agg(e.name) FILTER (WHERE e.has_waited) AS waits,
        ARRAY(
            SELECT l.ctid FROM span CROSS JOIN LATERAL (
                SELECT x.ctid FROM queen.job_checks x
                WHERE x.watched_id = span.id AND x.watched_offset >= span.first
                  AND x.watched_offset < span.below AND isfinite(x.due_at)
                FOR UPDATE SKIP LOCKED) l
            LIMIT p_max) AS watchers
    INTO r_deleted FROM entries e;
    IF r_deleted.parents IS NULL AND r_deleted.waits IS NULL AND r_deleted.watchers = '{}' THEN
        RETURN r_deleted.entries;
    END IF;
    BEGIN
        -- A parent that has waited for its children, and has not failed with them, has caught their failures.
        PERFORM queen._record_caught(w.partition_id, w."offset", r_deleted.waits[w.ordinality])
        FROM unnest(r_deleted.waiters) WITH ORDINALITY w;
        INSERT INTO queen.job_checks (partition_id, "offset") SELECT p.partition_id, p."offset" FROM unnest(r_deleted.parents) p;
        UPDATE queen.job_checks k SET due_at = now(), since = now(), watched_id = NULL, watched_offset = NULL
        WHERE k.ctid = ANY (r_deleted.watchers);
        RETURN r_deleted.entries + cardinality(r_deleted.watchers);
    EXCEPTION WHEN disk_full THEN
        -- Deleting must not need a new page; see full_disk.sql. The watchers are due within an hour anyway.
        FOREACH r_parent IN ARRAY coalesce(r_deleted.parents, '{}') LOOP
            LOOP
                EXIT WHEN queen._forget_children(r_parent.partition_id, r_parent."offset");
            END LOOP;
        END LOOP;
        RETURN r_deleted.entries;
    END;
END $$;

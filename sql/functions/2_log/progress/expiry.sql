-- The expiry of a job is a row in log_cancellations that is stored with its message. Pops already look for the rows of
-- that table, so a queue without either kind pays nothing. The job is canceled from the time in the row on, unless it has started;
-- _ignores_expiry tells in which groups. Nothing happens at that time; a later pop passes the message as it does a canceled one.
-- late_attempts.sql keeps a job that has started from starting again after that time.
--
-- A pop that begins just before that time may commit after it. It therefore updates the row before it reads the clock,
-- and the job does not count as expired while a transaction that the reader cannot see has done so.

-- Returns the consumer_group of such a row, which no group can have.
CREATE OR REPLACE FUNCTION queen._expiry_group() RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT E'\x1f'
$$;

-- Reports whether a group receives a message even after its expiry. On a task, all groups do but the one that runs the jobs. On a
-- log, only the feed does. Ask only after an expiry has been found, because this takes several lookups.
CREATE OR REPLACE FUNCTION queen._ignores_expiry(p_partition_id uuid, p_group text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    -- The first comparison is NULL unless the queue is a task's. A feed is a group that copies the queue to another one.
    RETURN coalesce(p_group <> (SELECT queen._task_group(p.queue_id) FROM queen.log_partitions p WHERE p.id = p_partition_id),
        p_group = queen._feed_group_of(p_partition_id), false);
END $$;

-- Returns the offsets after a cursor that have started. One with an expiry is always the first of its lease, unless a
-- conflated delivery covers it. The function is inlined.
CREATE OR REPLACE FUNCTION queen._started(p_attempt_offset bigint, p_attempt_end bigint, p_attempt_count integer) RETURNS int8range
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN p_attempt_count > 0 AND p_attempt_offset IS NOT NULL
        THEN int8range(p_attempt_offset, greatest(p_attempt_offset, p_attempt_end), '[]') ELSE 'empty' END
$$;

-- Stores the expiries of the items that a push has stored. p_rows is the result of the push, p_counts the number of
-- items in each of its groups, and p_times has an element for each item. A duplicate has another status than queued.
CREATE OR REPLACE FUNCTION queen._record_expiries(p_rows queen.push_row[], p_counts integer[], p_times timestamptz[]) RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
BEGIN
    INSERT INTO queen.log_cancellations (partition_id, "offset", queue_id, consumer_group, expires_at)
    SELECT m.partition_id, m.at, (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = m.partition_id), queen._expiry_group(),
        p_times[m.item]
    FROM queen._pushed_items(p_rows, p_counts) m
    WHERE m.status = 'queued' AND p_times[m.item] IS NOT NULL;
END $$;

-- Returns the time by which a message must have started, or NULL.
CREATE OR REPLACE FUNCTION queen._expiry_of(p_partition_id uuid, p_offset bigint) RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT x.expires_at FROM queen.log_cancellations x
        WHERE x.partition_id = p_partition_id AND x."offset" = p_offset AND x.consumer_group = queen._expiry_group());
END $$;

-- Returns the same as it applies to a group.
CREATE OR REPLACE FUNCTION queen._expiry_in(p_partition_id uuid, p_group text, p_offset bigint) RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_at timestamptz := queen._expiry_of(p_partition_id, p_offset);
BEGIN
    RETURN CASE WHEN v_at IS NOT NULL AND NOT queen._ignores_expiry(p_partition_id, p_group) THEN v_at END;
END $$;

-- Deletes the expiries of a task that becomes a log, because they would then apply to the groups that have ignored them.
CREATE OR REPLACE FUNCTION queen._forget_expiries(p_queue_id uuid) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    DELETE FROM queen.log_cancellations x WHERE x.queue_id = p_queue_id AND x.expires_at IS NOT NULL;
END $$;

-- Returns when a message that has been released with a delay is due. That is at its expiry at the latest, so that a pop then
-- ends it, and neither the next job of its key nor retention waits for a job that will not run. The function is inlined.
CREATE OR REPLACE FUNCTION queen._postponed_until(
    p_partition_id uuid,
    p_group text,
    p_offset bigint,
    p_until timestamptz,
    p_now timestamptz
) RETURNS timestamptz
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN p_until > p_now THEN greatest(least(p_until, queen._expiry_in(p_partition_id, p_group, p_offset)), p_now)
        ELSE p_until END
$$;

-- Returns the first offset in a range that has an expiry, or NULL.
CREATE OR REPLACE FUNCTION queen._first_expiring(p_partition_id uuid, p_from bigint, p_to bigint) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT x."offset" FROM queen.log_cancellations x
        WHERE x.partition_id = p_partition_id AND x."offset" BETWEEN p_from AND p_to AND x.consumer_group = queen._expiry_group()
        ORDER BY x."offset" LIMIT 1);
END $$;

-- Reports whether an ack says that no handler has seen a delivery in which a job has an expiry. It is accepted even after
-- its lease has expired, until a pop replaces that. The job would otherwise count as crashed, and could become a dead letter.
CREATE OR REPLACE FUNCTION queen._takes_back_start(p_partition_id uuid, p_from bigint, p_to bigint, p_status text, p_delay_ms integer)
RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN p_status = 'unstarted' AND (p_delay_ms >= 0) IS NOT TRUE AND queen._first_expiring(p_partition_id, p_from, p_to) IS NOT NULL;
END $$;

/*
 * Announces that a pop is about to deliver a range of offsets, and returns the first that has expired, or NULL.
 *
 * p_started has the offsets that have started, and therefore do not count as expired here.
 *
 * Locks:     the expiries in the range, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._first_expired(p_partition_id uuid, p_group text, p_from bigint, p_to bigint, p_started int8range)
RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    p_from := queen._first_expiring(p_partition_id, p_from, p_to);
    IF p_from IS NULL OR queen._ignores_expiry(p_partition_id, p_group) THEN
        RETURN NULL;
    END IF;
    -- This update changes no value. It sets xmax, from which readers see that a delivery may be in progress; see _is_newest.
    UPDATE queen.log_cancellations k SET expires_at = k.expires_at
    WHERE k.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.log_cancellations x
        WHERE x.partition_id = p_partition_id AND x."offset" BETWEEN p_from AND p_to AND x.expires_at > clock_timestamp()
          AND NOT x."offset" <@ p_started
        FOR NO KEY UPDATE SKIP LOCKED));
    RETURN (
        SELECT x."offset" FROM queen.log_cancellations x
        WHERE x.partition_id = p_partition_id AND x."offset" BETWEEN p_from AND p_to AND CASE
            WHEN x.expires_at <= clock_timestamp() AND NOT x."offset" <@ p_started
            -- The row can outlive a message that compaction has removed.
            THEN (SELECT m.at = x."offset" FROM queen._message_offsets(p_partition_id, p_group, x."offset", 1) m) END
        ORDER BY x."offset" LIMIT 1);
END $$;

-- Reports whether a row version is still the newest, given its system columns. xmax is 0 unless a transaction has locked,
-- updated or deleted it. A transaction that locks a row and then updates it leaves its id in both columns of the new version. The
-- function is inlined.
CREATE OR REPLACE FUNCTION queen._is_newest(p_xmin xid, p_xmax xid) RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT p_xmax = '0' OR p_xmax = p_xmin OR queen._aborted(p_xmax)
$$;

-- Returns those of a cursor's unfinished offsets that have expired. The caller must have read p_now earlier.
CREATE OR REPLACE FUNCTION queen._expired_offsets(r_cursor queen.log_consumers, p_unfinished int8multirange, p_now timestamptz)
RETURNS int8multirange
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_expired int8multirange;
BEGIN
    v_expired := (
        SELECT coalesce(range_agg(queen._just(x."offset")), '{}') FROM queen.log_cancellations x
        WHERE x.partition_id = r_cursor.partition_id AND x."offset" >= lower(p_unfinished) AND x."offset" < upper(p_unfinished)
          AND x.expires_at <= p_now AND x."offset" <@ p_unfinished AND queen._is_newest(x.xmin, x.xmax)
          -- The job must not have started. Above the cursor, the cursor tells that, and otherwise the job's open row does.
          AND CASE WHEN x."offset" > r_cursor.committed
              THEN NOT x."offset" <@ queen._started(r_cursor.attempt_offset, r_cursor.attempt_end, r_cursor.attempt_count)
            ELSE (
                SELECT m.attempts = 0 FROM queen.log_open_messages m
                WHERE m.partition_id = r_cursor.partition_id AND m.consumer_group = r_cursor.consumer_group
                  AND m."offset" = x."offset") END);
    RETURN CASE WHEN isempty(v_expired) OR queen._ignores_expiry(r_cursor.partition_id, r_cursor.consumer_group)
        THEN '{}' ELSE v_expired END;
END $$;

-- Cancels the expired messages from a locked cursor up to an offset as of their expiry, so that they do not share the
-- outcome that the caller records for that range.
CREATE OR REPLACE FUNCTION queen._cancel_expired(r_cursor queen.log_consumers, p_last bigint) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.log_cancellations (partition_id, "offset", queue_id, consumer_group, canceled_at)
    SELECT x.partition_id, x."offset", x.queue_id, r_cursor.consumer_group, x.expires_at FROM queen.log_cancellations x
    WHERE x.partition_id = r_cursor.partition_id AND x."offset" BETWEEN r_cursor.committed + 1 AND p_last
      AND x.expires_at <= clock_timestamp()
      AND NOT x."offset" <@ queen._started(r_cursor.attempt_offset, r_cursor.attempt_end, r_cursor.attempt_count)
      AND NOT queen._is_canceled(r_cursor.partition_id, r_cursor.consumer_group, x."offset")
      AND NOT queen._ignores_expiry(x.partition_id, r_cursor.consumer_group)
      AND NOT queen._is_being_canceled(x.queue_id, r_cursor.partition_id, x."offset") -- the insert would wait for that transaction
    ON CONFLICT DO NOTHING;
END $$;

-- Reports whether the job of a timer has expired. If the timer may have fired in time, the job may have started.
-- It cannot have if a transaction that began after the expiry still sees the timer.
CREATE OR REPLACE FUNCTION queen._has_timer_expired(r_timer queen.log_timers) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF (r_timer.expires_at <= clock_timestamp()) IS NOT TRUE THEN
        RETURN false;
    END IF;
    RETURN r_timer.expires_at <= greatest(r_timer.fire_at, now()) OR (
        SELECT queen._is_newest(t.xmin, t.xmax) FROM queen.log_timers t
        WHERE t.tenant_id = r_timer.tenant_id AND t.queue = r_timer.queue AND t.timer_key = r_timer.timer_key);
END $$;

-- Returns the last error of a job that its expiry has canceled. The function is inlined.
CREATE OR REPLACE FUNCTION queen._expiry_error(p_attempts integer) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_attempts > 0 THEN 'the job expired before its next attempt' ELSE 'the job expired before it started' END
$$;

-- Returns a status as that of a job which has expired.
CREATE OR REPLACE FUNCTION queen._as_expired(r_job queen.job_row_v2) RETURNS queen.job_row_v2
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    r_job.state := 'canceled';
    r_job.expired := true;
    r_job.last_error := queen._expiry_error(r_job.attempts);
    r_job.run_at := NULL;
    r_job.finished_at := r_job.expires_at;
    RETURN r_job;
END $$;

-- A delayed job enters its partition when it is due, so it can lie behind a job that was requested after it. With one_run_per
-- it must not replace that job. These functions find the order of the requests.

-- Returns when a message was stored and when its job was requested, or NULLs if the group "tasks" has no message at the offset.
CREATE OR REPLACE FUNCTION queen._request_times(
    p_partition_id uuid, p_offset bigint, OUT stored_at timestamptz, OUT requested_at timestamptz
)
LANGUAGE plpgsql STABLE AS $$
BEGIN
    SELECT s.created_at, least(s.created_at, (
        SELECT max(o.scheduled_at) FROM queen.log_timer_outcomes o WHERE o.partition_id = p_partition_id AND o."offset" = p_offset))
    INTO stored_at, requested_at
    FROM queen._segment_at(p_partition_id, p_offset) s
    WHERE s.end_offset >= p_offset AND (s.offsets IS NULL OR p_offset = ANY (s.offsets)) AND (s.only_group <> 'tasks') IS NOT TRUE;
END $$;

/*
 * Returns the offset from p_first to p_last whose job was requested last. A delivery of it replaces only earlier requests. The
 * delayed jobs behind it run afterward, as they would have without a backlog.
 *
 * Bounds:    the delayed jobs at the end of the range, and one more message.
 */
CREATE OR REPLACE FUNCTION queen._last_requested(p_partition_id uuid, p_first bigint, p_last bigint) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_times record := queen._request_times(p_partition_id, p_last);
    v_latest timestamptz := r_times.requested_at;
    v_offset bigint := p_last;
BEGIN
    -- The last job is the answer if it was not delayed, or if the task has no one_run_per, which alone uses the group "tasks".
    IF r_times.requested_at = r_times.stored_at
       OR (SELECT queen._task_group(o.queue_id) FROM queen._owner(p_partition_id) o) IS DISTINCT FROM 'tasks' THEN
        RETURN p_last;
    END IF;
    -- Walk backward. No job was requested after it was stored, so the walk ends at one that was stored before the latest request.
    WHILE v_offset > p_first AND (r_times.stored_at <= v_latest) IS NOT TRUE LOOP
        v_offset := v_offset - 1;
        r_times := queen._request_times(p_partition_id, v_offset);
        IF r_times.requested_at > v_latest THEN
            v_latest := r_times.requested_at;
            p_last := v_offset;
        END IF;
    END LOOP;
    RETURN p_last;
END $$;

/*
 * Returns the newest job of a partition that was requested after p_since and has run or will run, or NULL. A redrive is no new request.
 *
 * Bounds:    the messages stored since then, up to the first such job.
 */
CREATE OR REPLACE FUNCTION queen._later_request(p_partition_id uuid, p_since timestamptz) RETURNS bigint
LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE
    r_times record;
    v_offset bigint;
    v_log_start bigint;
BEGIN
    SELECT h.head_offset, h.log_start INTO v_offset, v_log_start FROM queen.partition_head h WHERE h.id = p_partition_id;
    WHILE v_offset >= v_log_start LOOP
        r_times := queen._request_times(p_partition_id, v_offset);
        EXIT WHEN r_times.stored_at <= p_since;
        IF r_times.requested_at > p_since AND queen._requested_offset(p_partition_id, v_offset) = v_offset AND EXISTS (
            SELECT FROM queen._states(p_partition_id, 'tasks', v_offset, v_offset, clock_timestamp()) s
            WHERE s.state NOT IN ('canceling', 'canceled', 'skipped', 'unknown')) THEN
            RETURN v_offset;
        END IF;
        v_offset := v_offset - 1;
    END LOOP;
    RETURN NULL;
END $$;

-- Returns the offset at which the job of a message entered its partition. That of a redriven message is older than its own.
CREATE OR REPLACE FUNCTION queen._requested_offset(p_partition_id uuid, p_offset bigint) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_redrive queen.log_redrives;
BEGIN
    LOOP
        SELECT * INTO r_redrive FROM queen.log_redrives x WHERE x.partition_id = p_partition_id AND x."offset" = p_offset;
        EXIT WHEN NOT FOUND OR r_redrive.origin_partition_id <> p_partition_id OR r_redrive.origin_offset NOT BETWEEN 0 AND p_offset - 1;
        p_offset := r_redrive.origin_offset;
    END LOOP;
    RETURN p_offset;
END $$;

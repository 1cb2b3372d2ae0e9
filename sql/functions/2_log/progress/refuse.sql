/*
 * Records a refusal on a cursor, and returns the time of the first one, or NULL without the live lease.
 *
 * The jobs that have waited behind a refused one share its time, because each would otherwise hold up the partition for
 * as long again. The time starts anew for a later job, or if some worker has completed the refused one.
 *
 * A worker refuses a job that it does not understand, so that another may take it; see refuse_job_v1. refused_to is the last job that
 * shares the time. It follows the head until p_rollout_seconds have passed since the first refusal.
 *
 * Locks:     the caller holds the cursor.
 */
CREATE OR REPLACE FUNCTION queen._refuse_in_order(
    r_cursor queen.log_consumers,
    p_offset bigint,
    p_lease_id text,
    p_error text,
    p_rollout_seconds integer
) RETURNS timestamptz
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_continues boolean;
BEGIN
    IF (r_cursor.worker_id = p_lease_id COLLATE "C" AND r_cursor.lease_expires_at > v_now AND p_offset > r_cursor.committed
        AND p_offset <= r_cursor.batch_end) IS NOT TRUE THEN
        RETURN NULL;
    END IF;
    -- The earlier time still applies if the refused job is unfinished, unless a seek has removed its last error. It also applies to
    -- a job that has waited behind that one, unless that one was completed.
    v_continues := CASE WHEN r_cursor.refused_offset > r_cursor.committed THEN r_cursor.last_error IS NOT NULL
        ELSE p_offset <= r_cursor.refused_to AND NOT EXISTS (
            SELECT FROM queen._outcome_at(r_cursor.partition_id, r_cursor.consumer_group, r_cursor.refused_offset) o
            WHERE o.state = 'completed') END;
    r_cursor.refused_at := least(CASE WHEN v_continues THEN r_cursor.refused_at END, v_now);
    UPDATE queen.log_consumers x
    SET refused_at = r_cursor.refused_at, refused_offset = p_offset,
        last_error = p_error, last_error_offset = p_offset, last_error_at = v_now,
        refused_to = CASE WHEN v_now >= r_cursor.refused_at + make_interval(secs => p_rollout_seconds) THEN x.refused_to
            ELSE (SELECT h.head_offset FROM queen.partition_head h WHERE h.id = r_cursor.partition_id) END
    WHERE x.partition_id = r_cursor.partition_id AND x.consumer_group = r_cursor.consumer_group;
    RETURN r_cursor.refused_at;
END $$;

-- Does the same for an open message, and locks it.
CREATE OR REPLACE FUNCTION queen._refuse_open(p_partition_id uuid, p_group text, p_offset bigint, p_lease_id text, p_error text)
RETURNS timestamptz
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_since timestamptz;
BEGIN
    UPDATE queen.log_open_messages m
    SET refused_at = least(m.refused_at, clock_timestamp()), last_error = p_error, last_error_at = clock_timestamp()
    WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group AND m."offset" = p_offset
      AND m.lease_id = p_lease_id COLLATE "C" AND m.due_at > clock_timestamp()
    RETURNING m.refused_at INTO v_since;
    RETURN v_since;
END $$;

-- Reports whether a waiting job is postponed: it is not due, and its last delivery ended without an error. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_postponed(p_due_at timestamptz, p_leased_at timestamptz, p_failed_at timestamptz, p_now timestamptz)
RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT (p_due_at > p_now) IS TRUE AND (p_failed_at >= p_leased_at) IS NOT TRUE
$$;

-- Returns those of a partition's retrying jobs that are only postponed.
CREATE OR REPLACE FUNCTION queen._postponed_offsets(p_partition_id uuid, p_group text, p_retrying int8multirange, p_now timestamptz)
RETURNS int8multirange
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN p_retrying * (
        SELECT CASE WHEN queen._is_postponed(c.retry_at, c.lease_acquired_at, c.last_error_at, p_now)
                THEN queen._offsets(c.committed + 1, upper(p_retrying)) ELSE '{}' END + (
            SELECT coalesce(range_agg(queen._just(m."offset")), '{}') FROM queen.log_open_messages m
            WHERE c.next_due IS NOT NULL AND m.partition_id = p_partition_id AND m.consumer_group = p_group
              AND m."offset" >= lower(p_retrying) AND m."offset" < upper(p_retrying)
              AND queen._is_postponed(m.due_at, m.leased_at, m.last_error_at, p_now))
        FROM queen.log_consumers c WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group);
END $$;

-- Returns the outcome for _record_retries with which a run of jobs is postponed until p_due_at.
CREATE OR REPLACE FUNCTION queen._postponement(r_outcome queen._job_outcome, p_due_at timestamptz) RETURNS queen._job_outcome
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    r_outcome.state := 'postponed';
    r_outcome.started_at := p_due_at;
    RETURN r_outcome;
END $$;

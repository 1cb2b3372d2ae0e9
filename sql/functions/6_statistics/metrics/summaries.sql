-- Metrics are stored by the minute. After a day, the hours in which a queue was idle throughout are deleted
-- (idle_minutes.sql). After a week, the rows of each hour are merged into rows with the time of its start
-- (merge_hours.sql). Readers sum by bucket, so they need only to use buckets of whole hours there. The history of
-- completed messages is summed by the minute much sooner (_sum_deletions).

-- Returns the time before which rows may have been merged. While a pass is unfinished, return_to is the end of the hour
-- in which it has stopped.
CREATE OR REPLACE FUNCTION queen._summarized_to() RETURNS timestamptz
LANGUAGE sql STABLE AS $$
    SELECT coalesce(p.return_to, p.scanned_to) FROM queen._maintenance_position('merge_hours', p_queue_id => NULL) p
$$;

-- Returns where a series of metrics starts that is requested from p_from on.
CREATE OR REPLACE FUNCTION queen._series_start(p_from timestamptz) RETURNS timestamptz
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN p_from > 'epoch' AND p_from < queen._summarized_to() THEN queen._bucket(p_from, 60) ELSE p_from END
$$;

-- Returns the bucket width of a series of metrics.
CREATE OR REPLACE FUNCTION queen._series_minutes(p_from timestamptz, p_to timestamptz) RETURNS integer
LANGUAGE sql STABLE AS $$
    SELECT greatest(queen._bucket_minutes(p_from, p_to), CASE WHEN p_from < queen._summarized_to() THEN 60 END)
$$;

/*
 * Continues one of the passes sum_deletions, drop_idle_hours and merge_hours up to p_before. Returns whether it has got
 * there.
 *
 * Locks:     the position's row, then as the function of the pass.
 * Isolation: READ COMMITTED.
 * Bounds:    200 hours, and about p_max_rows rows of each table.
 */
CREATE OR REPLACE FUNCTION queen._summarize_hours(p_task text, p_before timestamptz, p_max_rows integer) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_end timestamptz := queen._bucket(p_before, 60);
    v_hour timestamptz := (SELECT p.scanned_to FROM queen._maintenance_position(p_task, p_queue_id => NULL) p);
    v_rows integer := 0;
BEGIN
    IF v_hour = v_end THEN
        RETURN true;
    END IF;
    PERFORM queen._store_maintenance_position(p_task, p_queue_id => NULL, p_settings => '',
        p_scanned_to => v_hour); -- keeps out a concurrent call
    FOR i IN 1..200 LOOP
        -- Skip to the next hour that has a row in any of the tables.
        v_hour := queen._bucket(least(v_end,
            (SELECT min(m.bucket_time) FROM queen.queue_lag_metrics m WHERE m.bucket_time >= v_hour),
            (SELECT min(m.bucket_time) FROM queen.queue_parked_replica m WHERE m.bucket_time >= v_hour),
            (SELECT min(m.hour_at) FROM queen.idle_minutes m WHERE m.hour_at >= v_hour),
            (SELECT min(m.bucket_time) FROM queen.worker_metrics m WHERE m.bucket_time >= v_hour),
            (SELECT min(m."timestamp") FROM queen.system_metrics m WHERE m."timestamp" >= v_hour),
            (SELECT min(h.executed_at) FROM queen.retention_history h WHERE h.executed_at >= v_hour)), 60);
        EXIT WHEN v_hour = v_end;
        v_rows := v_rows + CASE p_task WHEN 'merge_hours' THEN queen._merge_queue_hour(v_hour, p_max_rows - v_rows)
            WHEN 'sum_deletions' THEN queen._sum_deletions(v_hour, p_max_rows - v_rows)
            ELSE queen._drop_idle_hour(v_hour, p_max_rows - v_rows) END;
        EXIT WHEN v_rows >= p_max_rows; -- the hour may have more
        IF p_task = 'merge_hours' THEN
            v_rows := v_rows + queen._merge_server_hour(v_hour);
        END IF;
        v_hour := v_hour + interval '1 hour';
        EXIT WHEN v_rows >= p_max_rows;
    END LOOP;
    PERFORM queen._store_maintenance_position(p_task, p_queue_id => NULL, p_settings => '', p_scanned_to => v_hour,
        p_return_to => CASE WHEN v_hour < v_end THEN v_hour + interval '1 hour' END);
    RETURN v_hour = v_end;
END $$;

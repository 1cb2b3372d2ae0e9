/*
 * Redrives the dead letters of runs, up to the first partition that it would have to wait for. A job belongs to one
 * group, so no other receives the new message.
 *
 * Locks:     the partitions, of which it waits only for the first; then as _move_dead_letters.
 */
CREATE OR REPLACE FUNCTION queen._redrive_runs(f queen._job_filter, p_runs queen._job_run[]) RETURNS queen._job_changes
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r queen._job_changes;
    r_run queen._job_run;
    r_queue queen.queues;
    v_destination uuid;
    v_destinations uuid[] := '{}';
    r_letters record;
BEGIN
    PERFORM queen._require_push_unpaused();
    -- A loop, because it must stop at the first partition that is taken.
    FOREACH r_run IN ARRAY p_runs LOOP
        v_destination := CASE WHEN starts_with(r_run.name, queen._spread_prefix('normal'))
            THEN queen._same_or_pooled(r_run.partition_id) ELSE r_run.partition_id END;
        IF v_destinations = '{}' THEN
            PERFORM FROM queen.log_partitions p WHERE p.id = v_destination FOR NO KEY UPDATE;
        ELSE
            PERFORM FROM queen.log_partitions p WHERE p.id = v_destination FOR NO KEY UPDATE SKIP LOCKED;
            EXIT WHEN NOT FOUND;
        END IF;
        v_destinations := array_append(v_destinations, v_destination);
    END LOOP;
    r.runs := cardinality(v_destinations);
    SELECT * INTO r_queue FROM queen.queues q WHERE q.id = p_runs[1].queue_id;
    SELECT array_agg(d.id) AS ids, array_agg(v_destinations[u.ordinality]) AS destinations
    INTO r_letters
    FROM unnest(p_runs[:r.runs]) WITH ORDINALITY u
    CROSS JOIN LATERAL (
        -- After a seek, a message can have several dead letters, but it is one job.
        SELECT DISTINCT ON (x."offset") x.id
        FROM (
            SELECT y.id, y."offset", y.failed_at FROM queen.log_dlq y
            WHERE y.partition_id = u.partition_id AND y."offset" >= lower(u.offsets) AND y."offset" < upper(u.offsets)
              AND y."offset" <@ u.offsets AND y.consumer_group = u.consumer_group OFFSET 0) x
        WHERE x.failed_at < f.arrived_before
        ORDER BY x."offset", x.failed_at DESC) d
    WHERE r_queue.deleted_at IS NULL;
    SELECT count(*) FILTER (WHERE x.result = 'moved'), count(*) FILTER (WHERE x.result NOT IN ('moved', 'gone')),
        (array_remove(array_agg(x.error), NULL))[1]
    INTO r.changed, r.kept, r.reason
    FROM queen._move_dead_letters(r_queue, r_letters.ids, r_letters.destinations, p_only_group => true, p_sealed_payload => NULL,
        p_include_caught => f.includes_caught) x;
    RETURN r;
END $$;

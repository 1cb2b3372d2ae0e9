-- Enqueues job i of queue q, and then pops, fails, cancels, redrives or seeks, as a hash of both decides.
CREATE FUNCTION pg_temp.operate(q text, i integer) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_draw integer;
BEGIN
    v_draw := abs(hashtext(q || i) % 1000);
    PERFORM pg_temp.enqueue(q, i, jsonb_build_array(jsonb_strip_nulls(
        jsonb_build_object('partition', 'p' || v_draw % 9, 'expiresMs', CASE WHEN v_draw % 7 = 0 THEN 3600000 END))));
    CASE v_draw / 50
    WHEN 0, 1, 2, 3, 4, 5, 6, 7 THEN
        PERFORM queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, pg_temp.group_of(q),
            ('{completed,failed,dlq,dlq,failed}'::text[])[(i + p."offset") % 5 + 1], p_error => 'error ' || i % 2)
        FROM queen.pop_v2(q, 1, pg_temp.group_of(q), p_max_partitions => 2, p_conflation => pg_temp.group_of(q) IS NOT NULL) p;
    WHEN 8, 9 THEN
        PERFORM queen.pop_v2(q, 2, pg_temp.group_of(q), p_conflation => pg_temp.group_of(q) IS NOT NULL);
    WHEN 10, 11 THEN
        PERFORM queen.cancel_job_v1(e.reference) FROM enqueued e WHERE e.queue = q AND e.n = v_draw % i + 1;
    WHEN 12 THEN
        PERFORM queen.redrive_dead_letters_step_v1(q, p_max_rows => 1, p_only_group => i % 2 = 0);
    WHEN 13 THEN
        PERFORM queen.retry_jobs_step_v1(jsonb_build_object('task', q), p_limit => 1);
    WHEN 14 THEN
        PERFORM pg_temp.old_seek(q, '2000-01-01', 'p' || v_draw % 9)
        FROM queen.consumer_groups_metadata m JOIN queen.queues x ON x.id = m.queue_id WHERE x.name = q;
    ELSE
    END CASE;
END $$;

/*
 * Builds the response of GET /api/v1/stats/task-errors. Causes are those of summarize_dead_letters_v1.
 *
 * Bounds:    1,000 jobs, from a sample of the partitions.
 * Raises:    QN404 for an unknown queue; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.list_task_errors_v1(p_queue text, p_tenant_id uuid DEFAULT NULL) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    r_queue queen.queues := queen._find_queue(p_queue, queen._tenant(p_tenant_id));
    v_group text := queen._definition_group((
        SELECT d.definition FROM queen.queue_definitions d WHERE d.tenant_id = r_queue.tenant_id AND d.queue = r_queue.name));
BEGIN
    RETURN (
        WITH cause AS (
            -- For each cause and function, the job that failed last and the number of jobs.
            SELECT DISTINCT ON (j.signature, j.function_name) j.*, count(*) OVER (PARTITION BY j.signature, j.function_name) AS jobs
            FROM (
                SELECT x.*, queen._dead_letter_cause(x.error) AS signature
                FROM queen._sample_jobs(r_queue.id, v_group, p_failed => true, p_limit => 1000, p_now => clock_timestamp()) x
            ) j
            ORDER BY j.signature, j.function_name, j.failed_at DESC
        )
        SELECT json_build_object('sampled', (SELECT coalesce(sum(c.jobs), 0) FROM cause c), 'causes', ARRAY(
            SELECT json_build_object(
                'signature', c.signature,
                'task', coalesce(c.function_name, r_queue.name),
                'count', c.jobs,
                'lastError', c.error,
                'lastFailedAt', queen._utc_ms(c.failed_at),
                'reference', queen._encode_reference(r_queue.name, queen._partition_name(c.partition_id),
                    queen._id_at(c.partition_id, 0, c.at), c.at, p_deliver_at => NULL))
            FROM cause c ORDER BY c.jobs DESC, c.signature COLLATE "C", c.function_name LIMIT 50)));
END $$;
COMMENT ON FUNCTION queen.list_task_errors_v1(text, uuid) IS
'Groups up to 1,000 retrying jobs of a task by signature: the error without ids, dates and numbers other than status codes. Each cause has the '
'reference of the job that failed last.';

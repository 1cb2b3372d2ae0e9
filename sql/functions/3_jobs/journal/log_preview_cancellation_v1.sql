/*
 * Builds the response of GET /api/v1/jobs/{reference}/cancellation-preview.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    the search for the job, and its descendants; see _count_following.
 * Raises:    QN404 for an unknown job; as get_job_v2.
 */
CREATE OR REPLACE FUNCTION queen.log_preview_cancellation_v1(p_reference text, p_group text DEFAULT NULL, p_tenant_id uuid DEFAULT NULL)
RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    j queen.job_row_v2 := queen._job_status(v_tenant, p_reference, p_group);
    k queen.job_journal := queen._signal_place(v_tenant, j);
    q queen.queues := (SELECT x FROM queen.queues x WHERE x.id = (SELECT n.id FROM queen._named_queue(v_tenant, j.queue) n));
BEGIN
    IF j.state = 'completed' OR p_group <> queen._task_group(q.id) THEN
        k := NULL;
    END IF;
    RETURN json_build_object(
        'children', queen._count_following(v_tenant, ARRAY(
            SELECT s FROM queen.job_spawns s WHERE s.partition_id = k.partition_id AND s."offset" = k."offset")),
        'runsHook', (k.partition_id IS NOT NULL AND queen._has_hook(q, '.on_cancel') AND CASE
            WHEN j.state = 'dead_letter' THEN (SELECT queen._cancels_dead_letter(d) FROM queen.log_dlq d WHERE d.id = j.dead_letter_id)
            WHEN j.state IN ('pending', 'running', 'retrying', 'canceling') THEN NOT queen._is_forced(k.partition_id, k."offset")
                AND j."offset" <@ queen._ever_delivered(j.partition_id, j.consumer_group, queen._offsets(j."offset", j."offset"))
            END) IS TRUE);
END $$;
COMMENT ON FUNCTION queen.log_preview_cancellation_v1(text, text, uuid) IS
'Returns what the cancellation of a job would affect besides the job.';

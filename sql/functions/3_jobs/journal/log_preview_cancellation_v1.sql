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
    r_status queen.job_row_v2 := queen._job_status(v_tenant, p_reference, p_group);
    r_place queen.job_journal := queen._signal_place(v_tenant, r_status);
    r_queue queen.queues := (
        SELECT x FROM queen.queues x WHERE x.id = (SELECT n.id FROM queen._named_queue(v_tenant, r_status.queue) n));
BEGIN
    -- Such a cancellation reaches no child and runs no hook: the job has completed, or the group is not that of its task.
    IF r_status.state = 'completed' OR p_group <> queen._task_group(r_queue.id) THEN
        r_place := NULL;
    END IF;
    RETURN json_build_object(
        'children', queen._count_following(v_tenant, ARRAY(
            SELECT s FROM queen.job_spawns s WHERE s.partition_id = r_place.partition_id AND s."offset" = r_place."offset")),
        'runsHook', (r_place.partition_id IS NOT NULL AND queen._has_hook(r_queue, '.on_cancel') AND CASE
            WHEN r_status.state = 'dead_letter' THEN (
                SELECT queen._cancels_dead_letter(d) FROM queen.log_dlq d WHERE d.id = r_status.dead_letter_id)
            -- The hook runs only for a job that has been delivered, and not after a forced cancellation.
            WHEN r_status.state IN ('pending', 'running', 'retrying', 'canceling')
                THEN NOT queen._is_forced(r_place.partition_id, r_place."offset")
                AND r_status."offset" <@ queen._ever_delivered(r_status.partition_id, r_status.consumer_group,
                    queen._offsets(r_status."offset", r_status."offset"))
            END) IS TRUE);
END $$;
COMMENT ON FUNCTION queen.log_preview_cancellation_v1(text, text, uuid) IS
'Returns what the cancellation of a job would affect besides the job.';

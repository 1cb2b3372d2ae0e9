/*
 * Reports the queues of a tenant, or of all tenants for NULL, whose arrivals have not been moved. It reads the table itself, because
 * no other search finds the rows that a restore has put outside the bounds.
 *
 * Bounds:    the arrivals, including the deleted rows that have not been vacuumed.
 */
CREATE OR REPLACE FUNCTION queen._doctor_arrivals(p_tenant_id uuid, p_late interval) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT 'arrivals', 'warning', queen._queue_label(q),
        format('%s not entered the log, the oldest since %s: %s',
            queen._pluralize(late.jobs, 'job') || CASE late.jobs WHEN 1 THEN ' has' ELSE ' have' END, queen._utc(late.oldest),
            CASE WHEN late.are_hidden THEN 'they were copied from another cluster, and no pop finds them'
                ELSE 'no server is running, or a transaction holds them or their key' END),
        CASE WHEN late.are_hidden THEN 'SELECT queen.repair_sequences_v1();' ELSE 'CALL queen.run_maintenance_v1();' END
    FROM (
        SELECT a.queue_id, count(*) AS jobs, min(a.enqueued_at) AS oldest,
            bool_or(NOT a.position <@ (SELECT queen._possible_positions())) AS are_hidden
        FROM queen.arrivals a
        WHERE a.enqueued_at < (SELECT clock_timestamp() - p_late) GROUP BY a.queue_id) late
    CROSS JOIN LATERAL (SELECT x AS q FROM queen.queues x WHERE x.id = late.queue_id OFFSET 0) owner
    WHERE (q).deleted_at IS NULL AND (p_tenant_id IS NULL OR (q).tenant_id = p_tenant_id)
$$;

/*
 * Reports tasks that need order if several servers have a spool. It is a note, because the remedy gives up availability.
 *
 * Bounds:    three minutes of system_metrics, and the definitions.
 */
CREATE OR REPLACE FUNCTION queen._doctor_spools(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql STABLE AS $$
    SELECT 'spools', 'note', 'servers', format('%s have a spool, so after an outage the jobs of a task with order_by or one_run_per, such '
        'as %s, can be stored out of order; to refuse them during an outage instead, set REGENT_FILE_BUFFER_SKIP_ORDERED=true on every server',
        queen._pluralize(s.servers, 'server'), to_json(t.queue)), NULL::text
    FROM (
        SELECT count(l.spools_ordered) AS servers, bool_or(l.spools_ordered) AS spools_ordered
        FROM (
            SELECT DISTINCT ON (m.hostname, m.port) m.spools_ordered FROM queen.system_metrics m
            WHERE m."timestamp" > now() - interval '3 minutes'
            ORDER BY m.hostname, m.port, m."timestamp" DESC) l
    ) s, (
        SELECT min(d.queue) AS queue FROM queen.queue_definitions d
        WHERE d.tenant_id = coalesce(p_tenant_id, d.tenant_id) AND d.expires_at IS NULL
          AND 'true' IN (d.definition -> 'ordered', d.definition -> 'conflation')
    ) t
    WHERE s.servers > 1 AND s.spools_ordered AND t.queue IS NOT NULL
$$;

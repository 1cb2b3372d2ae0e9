/*
 * Reports sinks that fail, have stopped, have lost messages or are close to the limit of their hold.
 *
 * Bounds:    the archived queues and their uncommitted losses.
 */
CREATE OR REPLACE FUNCTION queen._doctor_sinks() RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT 'sink', f.severity, format('queue %s, sink %s', s.queue, s.sink), f.finding, coalesce(f.statement,
        'SELECT queen.configure_queue_v1(' || quote_literal(s.queue) || ', ' || quote_literal(f.options) || ');')
    FROM queen.list_sink_status_v1() s
    LEFT JOIN LATERAL (
        SELECT u.retention_sink_hold_max_seconds FROM queen.queues u
        WHERE u.tenant_id = queen._sink_tenant() AND u.name = s.queue AND u.deleted_at IS NULL
        OFFSET 0
    ) q ON true
    CROSS JOIN LATERAL (VALUES
        (s.state IN ('failing', 'conflict'), 'error', 'archiving fails: ' || s.last_error, NULL::jsonb, NULL),
        (s.state = 'paused', 'warning', 'archiving is paused on all servers', NULL,
            format('UPDATE queen.maintenance_leases SET enabled = true WHERE task = %L;',
                queen._sink_lease_name(s.sink, s.queue))),
        (s.state = 'stopped', 'warning',
            'no server archives it: check QUEEN_S3_QUEUES, or call queen.delete_sink_v1 to end the archive'
                || CASE WHEN s.hold THEN ', for which retention still waits' ELSE '' END,
            NULL, NULL),
        (s.records_lost > 0, 'note',
            format('the archive may lack %s deleted too early', queen._pluralize(s.records_lost, 'message')),
            NULL, NULL),
        (s.hold AND s.lag_seconds > q.retention_sink_hold_max_seconds / 2, 'warning',
            format('the sink is %s s behind, and the hold ends at %s s%s', s.lag_seconds,
                q.retention_sink_hold_max_seconds, '; it waits for ' || s.safe_time_held_by),
            jsonb_build_object('retentionSinkHoldMaxSeconds', least(s.lag_seconds * 4, 31536000)), NULL)
    ) f (applies, severity, finding, options, statement)
    WHERE f.applies
$$;

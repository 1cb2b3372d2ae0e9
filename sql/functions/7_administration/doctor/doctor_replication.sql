-- Reports the replication mode, blocked commits and a lag above p_late. A server without replication has no finding.
CREATE OR REPLACE FUNCTION queen._doctor_replication(p_late interval) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT 'replication', f.severity, f.object, f.finding, NULL::text
    FROM queen.get_replication_v1() r
    CROSS JOIN LATERAL (VALUES
        (r.mode <> 'none', 'note', 'mode', concat_ws(', ', r.mode, 'timeline ' || nullif(r.timeline, 0)::text,
            CASE WHEN r.mode <> 'standby' THEN queen._pluralize(r.standbys, 'standby') END,
            'lag ' || round(r.lag_seconds::numeric, 1)::text || ' s',
            CASE WHEN r.mode = 'synchronous' THEN queen._pluralize(r.waiting_commits, 'commit') || ' waiting' END)
            || CASE WHEN r.mode = 'asynchronous'
                THEN ': a failover can lose confirmed pushes and reuse their offsets' ELSE '' END),
        (r.mode <> 'standby' AND r.timeline = 0, 'note', 'timeline',
            'the database does not reveal its timeline, as on Aurora, so Regent notices no failover. That is safe if '
            'failovers lose nothing, as with shared storage. After any other, and after a restore, restart all Kafka '
            'clients and readers that keep their own offsets'),
        (r.commits_blocked, 'error', 'synchronous standby',
            format('writes cannot be confirmed (%s connected, %s required, %s waiting): start or repair a standby '
                'that synchronous_standby_names lists',
                r.synchronous_standbys, r.required_standbys, queen._pluralize(r.waiting_commits, 'commit'))),
        (r.mode = 'standby' AND r.lag_bytes IS NULL AND r.lag_seconds IS NOT NULL, 'warning', 'standby',
            'this standby is not streaming from a primary'),
        (r.lag_seconds > extract(epoch FROM p_late), 'warning', 'lag',
            format('%s is %s s behind the primary',
                CASE WHEN r.mode = 'standby' THEN 'this standby' ELSE 'the slowest standby' END, ceil(r.lag_seconds)))
    ) f (applies, severity, object, finding)
    WHERE f.applies
$$;

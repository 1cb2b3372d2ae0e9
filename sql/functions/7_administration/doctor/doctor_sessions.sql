/*
 * Reports old and prepared transactions, which hold back vacuum and the safe time, and settings that hide session
 * activity.
 *
 * Bounds:    the server's sessions and prepared transactions.
 */
CREATE OR REPLACE FUNCTION queen._doctor_sessions(p_old interval) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT
        'xmin', 'warning', format('session %s', a.pid),
        format('%s of %s (%s), in a transaction since %s: it holds back vacuum and safeTime',
            coalesce(a.state, a.backend_type), a.usename, coalesce(nullif(a.application_name, ''), 'no name'),
            queen._utc(a.xact_start)),
        format('SELECT pg_terminate_backend(%s);', a.pid)
    FROM pg_catalog.pg_stat_activity a
    WHERE a.datname = current_database() AND a.pid <> pg_backend_pid() AND a.backend_type = 'client backend'
      AND (a.backend_xmin IS NOT NULL OR a.backend_xid IS NOT NULL)
      AND a.xact_start < clock_timestamp() - p_old
    UNION ALL
    SELECT
        'prepared', 'error', format('transaction %L', x.gid),
        format('prepared by %s at %s and neither committed nor rolled back: it holds locks, delays '
            'vacuum and degrades safeTime',
            x.owner, queen._utc(x.prepared)),
        format('ROLLBACK PREPARED %L;', x.gid)
    FROM pg_catalog.pg_prepared_xacts x
    WHERE x.database = current_database() AND x.prepared < clock_timestamp() - p_old
    UNION ALL
    SELECT
        'activity', 'error', format('database %s', current_database()),
        'track_activities is off: safeTime cannot account for open transactions',
        format('ALTER DATABASE %I SET track_activities = on;', current_database())
    WHERE current_setting('track_activities') = 'off'
    UNION ALL
    SELECT
        'activity', CASE WHEN m.hidden > 0 THEN 'warning' ELSE 'note' END, format('role %s', o.owner),
        CASE WHEN m.hidden > 0
            THEN format('the activity of %s of other roles is masked: safeTime is degraded, and old '
                'transactions there are not reported here',
                queen._pluralize(m.hidden, 'session'))
            ELSE 'the activity of sessions of other roles would be masked; there is none now'
        END,
        format('GRANT pg_read_all_stats TO %s;', o.owner)
    FROM (
        SELECT n.nspowner AS oid, n.nspowner::regrole::text AS owner FROM pg_catalog.pg_namespace n
        WHERE n.nspname = 'queen'
    ) o
    CROSS JOIN (
        -- Without pg_read_all_stats, the session of another role has a NULL backend_type.
        SELECT count(*) AS hidden
        FROM pg_catalog.pg_stat_activity a
        WHERE a.datname = current_database() AND a.pid <> pg_backend_pid() AND a.usesysid IS NOT NULL
          AND a.backend_type IS NULL
    ) m
    WHERE NOT pg_catalog.pg_has_role(o.oid, 'pg_read_all_stats', 'USAGE')
$$;

/*
 * Reports whatever else keeps vacuum from removing Regent's dead rows: standbys with hot_standby_feedback, writers in
 * other databases, and background processes or masked sessions in this one. Most of them show a transaction id but no
 * time, so a clock mark tells which ids are old.
 *
 * Bounds:    the server's sessions, slots and prepared transactions, and a few clock marks.
 */
CREATE OR REPLACE FUNCTION queen._doctor_other_holders(p_old interval) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    WITH old AS (
        -- A mark gets its id when the next one is recorded, so only the second newest is certain to have an old one.
        -- Until then it has the largest xid8.
        SELECT age(m.xid::xid) AS age FROM queen.clock_marks m
        WHERE m.marked_at < clock_timestamp() - p_old AND m.xid <> '18446744073709551615'
        ORDER BY m.marked_at DESC OFFSET 1 LIMIT 1
    )
    SELECT 'xmin', 'warning', h.object, h.cause || ': it holds back vacuum', h.statement
    FROM (
        SELECT format('database %s, session %s', a.datname, a.pid),
            format('%s of %s (%s) has an old %s', coalesce(a.backend_type, 'a session'), a.usename,
                coalesce(nullif(a.application_name, ''), 'no name'),
                CASE WHEN a.backend_xid IS NULL THEN 'snapshot' ELSE 'transaction that has written' END),
            format('SELECT pg_terminate_backend(%s);', a.pid)
        FROM pg_catalog.pg_stat_activity a
        -- usesysid is NULL only for autovacuum, whose snapshots keep nothing.
        WHERE a.usesysid IS NOT NULL AND a.pid <> pg_backend_pid() AND CASE
            -- In another database, only a writer counts. In this one, _doctor_sessions reports the visible clients.
            WHEN a.datname <> current_database() THEN a.backend_xid IS NOT NULL
            ELSE a.datid IS NOT NULL AND a.backend_type IS DISTINCT FROM 'client backend'
                AND (a.backend_xmin IS NOT NULL OR a.backend_xid IS NOT NULL) END
          -- It is old by its start, or if that is not visible, by its transaction id.
          AND coalesce(a.xact_start < clock_timestamp() - p_old,
              age(coalesce(a.backend_xid, a.backend_xmin)) > (SELECT o.age FROM old o))
        UNION ALL
        SELECT format('database %s, transaction %L', x.database, x.gid),
            format('prepared by %s at %s and not finished; run the statement in that database', x.owner,
                queen._utc(x.prepared)),
            format('ROLLBACK PREPARED %L;', x.gid)
        FROM pg_catalog.pg_prepared_xacts x
        WHERE x.database <> current_database() AND x.prepared < clock_timestamp() - p_old
        UNION ALL
        -- The feedback of a standby that has a slot is recorded there, and not in its walsender.
        SELECT format('standby %s', concat_ws(' at ', nullif(a.application_name, ''), host(a.client_addr))),
            'it reports an old snapshot through hot_standby_feedback; end the long transactions on the standby', NULL
        FROM pg_catalog.pg_stat_activity a
        LEFT JOIN pg_catalog.pg_replication_slots s ON s.active_pid = a.pid
        WHERE a.datid IS NULL AND a.usesysid IS NOT NULL
          AND greatest(age(a.backend_xmin), age(s.xmin)) > (SELECT o.age FROM old o)
    ) h (object, cause, statement)
$$;

-- Reports inactive replication slots that retain WAL or dead rows.
CREATE OR REPLACE FUNCTION queen._doctor_slots(p_wal_bytes bigint) RETURNS SETOF queen.doctor_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_end pg_lsn;
BEGIN
    BEGIN
        v_end := CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END;
    -- A managed service may withhold them.
    EXCEPTION WHEN insufficient_privilege OR feature_not_supported OR object_not_in_prerequisite_state THEN
        RETURN QUERY
        SELECT 'xmin', 'note', 'replication slots', 'skipped the check of the WAL that they retain: ' || sqlerrm,
            NULL::text;
    END;
    RETURN QUERY
    SELECT
        'xmin', 'warning', format('replication slot %s', s.slot_name),
        format('the slot is inactive and retains %s',
            concat_ws(' and ', queen._format_bytes(s.wal) || ' of WAL',
                CASE WHEN s.xmin IS NOT NULL THEN 'dead rows' END)),
        format('SELECT pg_drop_replication_slot(%L);', s.slot_name)
    FROM (
        SELECT r.slot_name, r.xmin, v_end - r.restart_lsn AS wal FROM pg_catalog.pg_replication_slots r
        WHERE NOT r.active
    ) s
    WHERE s.xmin IS NOT NULL OR s.wal >= p_wal_bytes;
END $$;

/*
 * Returns a page of a job's journal.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    the search for the job; p_limit entries, with those that have the call and position of the last; the failed
 *            children of their spawns.
 * Raises:    QN404 for an unknown job; as get_job_v2 and _page_start.
 */
CREATE OR REPLACE FUNCTION queen.get_journal_v1(
    p_reference text,
    p_after text DEFAULT NULL,
    p_limit integer DEFAULT 1000,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    -- The cursor is the call and the position of the previous page's last entry, as in 12.15.
    v_call integer := queen._page_start(split_part(p_after, '.', 1), p_limit);
    v_position integer := queen._page_start(regexp_replace(p_after COLLATE "C", '^[0-9]*[.]?', ''), p_limit);
    r_place queen.job_journal := queen._signal_place(v_tenant, queen._job_status(v_tenant, p_reference, p_group => NULL));
    r_entry queen.job_journal;
    v_entries json[] := '{}';
    v_next text;
BEGIN
    -- A loop, because a page must not end between two entries with the same call and position.
    FOR r_entry IN
        SELECT * FROM queen.job_journal x
        WHERE x.partition_id = r_place.partition_id AND x."offset" = r_place."offset" AND x.position > 0
          AND (queen._call_of(x), x.position) > (v_call, v_position)
          -- The dead letters of a partition's timers share the offset -1, and number tells their signals apart.
          AND (r_place."offset" <> -1 OR x.number = r_place.number)
        ORDER BY queen._call_of(x), x.position
    LOOP
        IF cardinality(v_entries) >= p_limit AND (queen._call_of(r_entry), r_entry.position) > (v_call, v_position) THEN
            v_next := v_call || '.' || v_position;
            EXIT;
        END IF;
        v_call := queen._call_of(r_entry);
        v_position := r_entry.position;
        r_entry.number := CASE WHEN queen._is_sent(r_entry.kind) THEN 0 ELSE r_entry.number END;
        v_entries := array_append(v_entries, queen._entry_document(r_entry, queen._children_document(r_entry)));
    END LOOP;
    RETURN queen._numbered_page('entries', v_entries, v_next);
END $$;
COMMENT ON FUNCTION queen.get_journal_v1(text, text, integer, uuid) IS
'Returns a page of the steps, waits, signals, spawns and patches of a job, in the order in which its function has called them. A signal '
'or a value in its mailbox follows the entries that existed at its arrival. A spawn has the counts of its children. '
'If the result has the member next, pass that as p_after.';

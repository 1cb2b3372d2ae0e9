/*
 * Returns a page of the children of a spawn, as the latest checks have found them.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    the search for the job, and p_limit children.
 * Raises:    QN404 for an unknown job or spawn; as get_job_v2 and _page_start.
 */
CREATE OR REPLACE FUNCTION queen.list_children_v1(
    p_reference text,
    p_name text,
    p_after text DEFAULT NULL,
    p_limit integer DEFAULT 1000,
    p_failed boolean DEFAULT false,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_after integer := queen._page_start(p_after, p_limit);
    r_place queen.job_journal := queen._signal_place(v_tenant, queen._job_status(v_tenant, p_reference, p_group => NULL));
    v_children json[];
    v_items integer[];
BEGIN
    PERFORM queen._check_entry_name(p_name);
    IF NOT EXISTS (SELECT FROM queen._entry(r_place.partition_id, r_place."offset", 'spawn', p_name, 0)) THEN
        PERFORM queen._raise('QN404', format('the job has no spawn %s', to_json(p_name)), 'name');
    END IF;
    SELECT array_agg(c.item), coalesce(array_agg(queen._with_json_member(json_build_object('index', c.item - 1, 'reference', c.reference,
        'state', c.state, 'error', c.error, 'outputLost', nullif(c.state = 'completed' AND c.output IS NULL, false),
        'encrypted', nullif(c.encrypted AND c.state <> 'unfinished', false)),
        'output', CASE WHEN c.state = 'completed' THEN c.output END)), '{}')
    INTO v_items, v_children
    -- p_failed selects one of the two branches. A row beyond p_limit shows that another page follows.
    FROM (
        (SELECT * FROM queen.job_children x
         WHERE x.partition_id = r_place.partition_id AND x."offset" = r_place."offset" AND x.name = p_name COLLATE "C" AND x.item > v_after
           AND p_failed IS NOT TRUE
         ORDER BY x.item LIMIT p_limit + 1)
        UNION ALL
        (SELECT * FROM queen.job_children x
         WHERE x.partition_id = r_place.partition_id AND x."offset" = r_place."offset" AND x.name = p_name COLLATE "C" AND x.item > v_after
           AND p_failed AND x.state NOT IN ('unfinished', 'completed')
         ORDER BY x.item LIMIT p_limit + 1)
    ) c;
    RETURN queen._numbered_page('children', v_children[: p_limit],
        CASE WHEN cardinality(v_items) > p_limit THEN v_items[p_limit]::text END);
END $$;
COMMENT ON FUNCTION queen.list_children_v1(text, text, text, integer, boolean, uuid) IS
'Returns a page of the children that a job has spawned under a name, in the order of enqueueing, each with its reference, state, '
'and output or error. p_failed selects those that have ended without completing. If the result has the member next, pass that as p_after.';

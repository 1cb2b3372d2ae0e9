-- A pop delivers from one priority only: the highest that has a ready partition. A partition that another pop has locked
-- counts as ready, or concurrent pops would take lower priorities beside a backlog of higher ones. A partition's priority is in
-- its name, which begins with Default-high- or Default-low- unless it is normal.

-- Returns those of the partitions with a prefix that are ready for a group, beginning with the longest wait, or NULL.
CREATE OR REPLACE FUNCTION queen._ready_with_prefix(r_pop queen._pop_request, p_prefix text) RETURNS uuid[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
BEGIN
    RETURN (
        SELECT array_agg(p.id ORDER BY s.ready_in_seconds)
        FROM queen._prefixed_partitions(r_pop.queue_id, p_prefix) p
        CROSS JOIN LATERAL queen._pending_row(p.id, r_pop.consumer_group, v_now) s
        WHERE s.ready_in_seconds <= 0);
END $$;

/*
 * Reports whether a pop that got nothing from these partitions must still leave lower priorities alone, because another
 * pop is taking their messages. Open messages that are due but locked, as by a cancellation, do not count.
 *
 * Locks:     the cursors, FOR UPDATE SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._is_contended(r_pop queen._pop_request, p_ids uuid[]) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
BEGIN
    RETURN EXISTS (
        SELECT FROM unnest(p_ids) u (id)
        CROSS JOIN LATERAL queen._pending_row(u.id, r_pop.consumer_group, v_now) s
        -- The partition is ready, and either has new messages or its cursor is locked.
        WHERE s.ready_in_seconds <= 0 AND (NOT s.caught_up OR (
            SELECT true FROM queen.log_consumers c
            WHERE c.partition_id = u.id AND c.consumer_group = r_pop.consumer_group FOR UPDATE SKIP LOCKED) IS NULL));
END $$;

/*
 * Implements _pop for a queue with priorities. The result can have partitions that are not in p_ids.
 *
 * Locks:     the arrivals that it moves; then the cursors and due messages of the partitions that it tries. It skips those that
 *            are locked.
 * Bounds:    the partitions of high and low priority. Before it delivers a low one, those that a round of _search visits.
 */
CREATE OR REPLACE FUNCTION queen._pop_by_priority(r_pop queen._pop_request, p_ids uuid[], p_listed_at timestamptz[])
RETURNS queen.slice_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_ids uuid[];
    v_low_ids uuid[];
    v_slices queen.slice_row[];
    r_round queen._round;
BEGIN
    r_pop.by_priority := true;
    IF p_ids IS NOT NULL THEN -- the server may not have heard of an urgent arrival yet
        PERFORM queen._move_for_pop(r_pop.queue_id);
    END IF;
    -- High priority.
    v_ids := queen._ready_with_prefix(r_pop, queen._spread_prefix('high'));
    IF v_ids IS NOT NULL THEN
        v_slices := queen._pop(r_pop, v_ids);
        IF v_slices IS NOT NULL OR queen._is_contended(r_pop, v_ids) THEN
            RETURN v_slices;
        END IF;
    END IF;
    -- Normal priority, which is any partition that is not of a low one.
    v_low_ids := queen._ready_with_prefix(r_pop, queen._spread_prefix('low'));
    r_pop.excluded := v_low_ids;
    v_slices := queen._pop(r_pop, p_ids, p_listed_at);
    IF v_slices IS NOT NULL OR v_low_ids IS NULL THEN
        RETURN v_slices;
    END IF;
    -- A server has offered only some of the ready partitions, and a search passes over those that are locked. So look for
    -- others of normal priority before taking a low one.
    r_round := queen._load_round(r_pop, p_restart => true);
    v_ids := ARRAY(
        SELECT s.partition_id FROM queen._pending_rows(r_pop.queue_id, r_pop.consumer_group, r_round, clock_timestamp()) s
        WHERE s.ready_in_seconds <= 0 AND s.partition_id <> ALL (v_low_ids) LIMIT 64);
    IF v_ids <> '{}' THEN
        v_slices := queen._pop(r_pop, v_ids);
        IF v_slices IS NOT NULL OR queen._is_contended(r_pop, v_ids) THEN
            RETURN v_slices;
        END IF;
    END IF;
    -- Low priority.
    r_pop.excluded := NULL;
    RETURN queen._pop(r_pop, v_low_ids);
END $$;

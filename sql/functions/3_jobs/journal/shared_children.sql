/*
 * A child is shared once an enqueue has been its duplicate. It is then that caller's job too, so a cancellation of its parent or a
 * rewind does not cancel it. The parent records it as canceled and stops watching it, so the parent's hook neither waits for it nor
 * sees its output.
 *
 * Only a check can mark a child, and another check may cancel the child before the enqueue has committed. The first duplicates therefore
 * store their job as a timer with the key_role repeats_child, and name it in their request for a check. The timer runs if the parent's
 * cancellation was first, and is deleted otherwise.
 */

/*
 * Returns the children that stand for a job, unless they have been released. There are several if items of a spawn have the same id.
 *
 * Bounds:    the search for the job, and those children.
 */
CREATE OR REPLACE FUNCTION queen._children_of_job(p_tenant_id uuid, p_reference text) RETURNS SETOF queen.job_children
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_ref queen._reference := queen._parse_reference(p_reference);
    r_place queen._job_place := queen._find_job(p_tenant_id, r_ref);
    v_id uuid := coalesce(r_place.partition_id, queen._timer_place());
    v_offset bigint := coalesce(r_place."offset", queen._job_hash(p_tenant_id, r_ref.queue, r_ref.partition, r_ref.transaction_id));
BEGIN
    RETURN QUERY
    SELECT child.* FROM (
        SELECT DISTINCT watch.partition_id, watch."offset", watch.name, watch.item
        FROM queen._journal_messages(v_id, v_offset) message CROSS JOIN LATERAL (
            SELECT * FROM queen.job_checks x
            WHERE x.watched_id = message.partition_id AND x.watched_offset = message.at AND (x.item > 0) IS TRUE OFFSET 0) watch
    ) place CROSS JOIN LATERAL (
        SELECT * FROM queen.job_children x
        WHERE x.partition_id = place.partition_id AND x."offset" = place."offset"
          AND x.name = place.name AND x.item = place.item OFFSET 0) child;
END $$;

-- Returns the child through which a parent would cancel a job, or NULL fields if there is none or it is shared.
-- Among several, that is the one with the lowest item.
CREATE OR REPLACE FUNCTION queen._unshared_child(p_tenant_id uuid, p_reference text) RETURNS queen.job_children
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_child queen.job_children;
    r_first queen.job_children;
BEGIN
    FOR r_child IN SELECT * FROM queen._children_of_job(p_tenant_id, p_reference) LOOP
        r_first := CASE WHEN r_first.item < r_child.item THEN r_first ELSE r_child END;
    END LOOP;
    RETURN CASE WHEN NOT r_first.shared THEN r_first END;
END $$;

/*
 * Requests that the job p_holder is shared if it is a child. r_job is its duplicate.
 *
 * p_holder is the reference of the job that has the unique key. p_sealed (a server has encrypted the payload) and p_producer_sub (who has
 * enqueued it) are stored with the timer.
 *
 * Locks:     a new timer.
 */
CREATE OR REPLACE FUNCTION queen._request_sharing(p_tenant_id uuid, p_queue text, r_job queen._new_job, p_holder text, p_sealed boolean,
    p_producer_sub text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_child queen.job_children := queen._unshared_child(p_tenant_id, p_holder);
    v_timer text;
BEGIN
    IF r_child.item IS NOT NULL THEN
        v_timer := queen._store_repeat(p_tenant_id, p_queue, r_job, p_holder, 'repeats_child', p_sealed, p_producer_sub);
    END IF;
    IF v_timer IS NOT NULL THEN
        INSERT INTO queen.job_checks (partition_id, "offset", name, item, timer_reference)
        VALUES (r_child.partition_id, r_child."offset", r_child.name, r_child.item, v_timer);
        -- The check decides whether the timer runs. It becomes due in a minute only in case the request is deleted with its child.
        UPDATE queen.log_timers t SET fire_at = clock_timestamp() + interval '1 minute'
        WHERE t.tenant_id = p_tenant_id AND t.queue = p_queue AND t.timer_key = queen._repeat_key(p_holder, 'repeats_child');
    END IF;
END $$;

/*
 * Handles such a request for the check's child, which may have been forgotten and replaced by another. p_timer is the
 * reference of its timer.
 *
 * Locks:     the timer, then the child.
 */
CREATE OR REPLACE FUNCTION queen._share_child(r_check queen.job_checks, p_timer text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_tenant uuid := (SELECT o.tenant_id FROM queen._journal_owner(r_check.partition_id, r_check."offset") o);
    r_timer queen.log_timers := CASE WHEN v_tenant IS NOT NULL
        THEN (queen._find_job(v_tenant, queen._parse_reference(p_timer))).timer END;
    r_status queen.job_row_v2;
    r_child queen.job_children;
    v_is_canceled boolean;
BEGIN
    IF r_timer.key_role IS DISTINCT FROM 'repeats_child' THEN -- the timer is gone, or no longer stands for a duplicate
        RETURN;
    END IF;
    r_status := queen._job_status(v_tenant, r_timer.repeated_job, p_group => NULL);
    v_is_canceled := r_status.state IN ('canceling', 'canceled', 'unknown');
    -- Find the check's child, if it still is the job that was duplicated.
    SELECT x.* INTO r_child FROM queen.job_children x, queen._job_status(v_tenant, x.reference, p_group => NULL) s
    WHERE x.partition_id = r_check.partition_id AND x."offset" = r_check."offset" AND x.name = r_check.name AND x.item = r_check.item
      AND (s.queue, s.partition, s.transaction_id) = (r_status.queue, r_status.partition, r_status.transaction_id);
    -- If the parent's cancellation was first, the duplicate runs as a job of its own. A canceled child that still follows its parent
    -- has been canceled by other means, which apply to a duplicate too.
    IF v_is_canceled AND r_child.follows IS NOT TRUE THEN
        UPDATE queen.log_timers x SET fire_at = clock_timestamp()
        WHERE x.tenant_id = v_tenant AND x.queue = r_timer.queue AND x.timer_key = r_timer.timer_key AND x.key_role = 'repeats_child';
        RETURN;
    END IF;
    -- Otherwise the child does the duplicate's work, and becomes shared unless it is canceled.
    DELETE FROM queen.log_timers x
    WHERE x.tenant_id = v_tenant AND x.queue = r_timer.queue AND x.timer_key = r_timer.timer_key AND x.key_role = 'repeats_child';
    UPDATE queen.job_children x SET shared = true
    WHERE x.partition_id = r_child.partition_id AND x."offset" = r_child."offset" AND x.name = r_child.name AND x.item = r_child.item
      AND NOT v_is_canceled AND NOT r_child.shared;
END $$;

/*
 * Releases the check's child from its parent if it is shared, instead of canceling it, and reports whether it is.
 *
 * Locks:     for each child that stands for the same job, the counts of its spawn, the child and its checks.
 */
CREATE OR REPLACE FUNCTION queen._release_shared(r_check queen.job_checks) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_shared queen.job_children := (
        SELECT x FROM queen.job_children x
        WHERE x.partition_id = r_check.partition_id AND x."offset" = r_check."offset"
          AND x.name = r_check.name AND x.item = r_check.item
          AND (x.shared AND x.state IN ('unfinished', 'dead_letter')) IS TRUE);
    v_tenant uuid;
    r_child queen.job_children;
    r_status queen.job_row_v2;
BEGIN
    IF r_shared.item IS NOT NULL THEN
        v_tenant := (SELECT o.tenant_id FROM queen._journal_owner(r_check.partition_id, r_check."offset") o);
    END IF;
    IF v_tenant IS NULL THEN
        RETURN false;
    END IF;
    r_status.finished_at := clock_timestamp(); -- the only field that _copy_result needs here
    FOREACH r_child IN ARRAY r_shared || ARRAY(
        SELECT x FROM queen._children_of_job(v_tenant, r_shared.reference) x
        WHERE (x.partition_id, x."offset", x.name) = (r_check.partition_id, r_check."offset", r_check.name) AND x.item <> r_check.item
          AND x.state IN ('unfinished', 'dead_letter'))
    LOOP
        PERFORM queen._copy_result(v_tenant, r_child, r_status, 'canceled');
        DELETE FROM queen.job_checks d
        WHERE d.partition_id = r_child.partition_id AND d."offset" = r_child."offset"
          AND d.name = r_child.name AND d.item = r_child.item
          AND d.timer_reference IS NULL; -- a request for sharing must still decide about its timer
    END LOOP;
    RETURN true;
END $$;

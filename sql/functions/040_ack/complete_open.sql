/*
 * _advance_cursors for leases on a single open message: deletes their rows with one statement. Other elements are not
 * applied, nor are those whose row is locked.
 *
 * Locks:     the rows, FOR UPDATE SKIP LOCKED, and no cursor; see also _touch_group. Never waits.
 */
CREATE OR REPLACE FUNCTION queen._complete_messages(
    p_tenant_id uuid,
    p_partition_ids uuid[],
    p_groups text[],
    p_lease_ids text[],
    p_offsets bigint[]
) RETURNS queen.completion_row[]
LANGUAGE plpgsql VOLATILE
SET enable_hashjoin = off -- so that the cache serves the owners of partitions that repeat
AS $$
DECLARE
    r_done record;
    v_rows queen.completion_row[] := '{}';
    v_now timestamptz := clock_timestamp();
BEGIN
    FOR r_done IN
        WITH done AS (
            DELETE FROM queen.log_open_messages m
            USING (
                SELECT unnest(p_partition_ids) AS id, unnest(p_groups) AS consumer_group, unnest(p_lease_ids) AS lease_id,
                       unnest(p_offsets) AS at, generate_series(0, cardinality(p_partition_ids) - 1) AS item
            ) u
            CROSS JOIN LATERAL queen._owner(u.id) o
            CROSS JOIN LATERAL (
                SELECT x.ctid FROM queen.log_open_messages x
                WHERE x.partition_id = u.id AND x.consumer_group = u.consumer_group AND x."offset" = u.at
                  AND o.tenant_id = coalesce(p_tenant_id, o.tenant_id)
                  AND x.lease_id = u.lease_id COLLATE "C" AND x.due_at > v_now AND substr(x.lease_id, 16, 3) = '001'
                FOR UPDATE SKIP LOCKED
            ) l
            WHERE m.ctid = l.ctid
            RETURNING o.queue_id, m.consumer_group, m.partition_id, u.item,
                queen._is_long_lease(m.leased_at, clock_timestamp()) AS was_long
        )
        SELECT d.queue_id, d.consumer_group,
               array_agg(queen._completion_result(d.item, p_lease_released => true, p_completed => 1)) AS results,
               array_agg(d.partition_id) FILTER (WHERE d.was_long) AS long_ids
        FROM done d GROUP BY d.queue_id, d.consumer_group
    LOOP
        v_rows := v_rows || r_done.results;
        PERFORM queen._touch_group(r_done.queue_id, r_done.consumer_group);
        IF r_done.long_ids IS NOT NULL THEN
            PERFORM queen._record_lease_changes(r_done.long_ids,
                array_fill(r_done.consumer_group, ARRAY[cardinality(r_done.long_ids)]));
        END IF;
    END LOOP;
    RETURN v_rows;
END $$;

/*
 * Gives the open messages of a lease up to p_offset, or all if that is NULL, one status. The result is for element
 * p_item of a completion; it is NULL if p_skip_locked prevented the ack. A NULL p_tenant_id matches any tenant.
 *
 * Locks:     as _ack_open_messages.
 */
CREATE OR REPLACE FUNCTION queen._ack_open_lease(
    p_tenant_id uuid,
    p_partition_id uuid,
    p_group text,
    p_lease_id text,
    p_offset bigint,
    p_status text,
    p_skip_locked boolean,
    p_item integer
) RETURNS queen.completion_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_ack queen._ack_request;
    r_out queen.completion_row;
    v_owned boolean := p_tenant_id IS NULL OR queen._owns_partition(p_tenant_id, p_partition_id);
    v_last bigint := (SELECT max(s.last_offset) FROM queen._lease_spans(p_lease_id, p_partition_id) s);
BEGIN
    IF v_owned IS NOT TRUE THEN
        RETURN queen._completion_result(p_item,
            CASE WHEN NOT v_owned THEN 'partition not owned by tenant' ELSE 'consumer not found' END);
    ELSIF p_offset > v_last THEN
        RETURN queen._completion_result(p_item, 'position beyond leased batch');
    END IF;
    r_ack.partition_id := p_partition_id;
    r_ack.consumer_group := p_group;
    r_ack.lease_id := p_lease_id;
    r_ack.skip_locked := p_skip_locked;
    r_ack.allow_repeat := true;
    -- The message at p_offset is included even if it has lost the lease, so that the result says so.
    r_ack.offsets := ARRAY(
        SELECT m."offset" FROM queen._leased_messages(p_lease_id, p_partition_id, p_group) m
        WHERE (m."offset" >= p_offset) IS NOT TRUE);
    IF p_offset IS NOT NULL OR r_ack.offsets = '{}' THEN
        r_ack.offsets := r_ack.offsets || greatest(coalesce(p_offset, v_last), 0);
    END IF;
    r_ack.statuses := array_fill(p_status, ARRAY[cardinality(r_ack.offsets)]);
    SELECT p_item, min(a.error), bool_or(a.lease_released), bool_or(a.noop),
           count(*) FILTER (WHERE a.success AND NOT a.noop AND p_status = 'completed'), NULL::bigint
    INTO r_out
    FROM queen._ack_open_messages(r_ack) a
    HAVING count(*) > 0;
    PERFORM queen._touch_partition_groups(ARRAY[p_partition_id], ARRAY[p_group]) WHERE r_out.completed > 0;
    RETURN r_out;
END $$;

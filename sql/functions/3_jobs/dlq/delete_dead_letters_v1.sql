/*
 * Deletes a batch of dead letters of a queue or consumer group and returns the count. Waits for a dead letter that is
 * being replayed, and counts it only if it still exists afterwards.
 *
 * Locks:     the dead letters FOR UPDATE, in order of partition and id.
 * Isolation: READ COMMITTED only.
 * Bounds:    p_max_rows rows (at most 10000).
 * Raises:    QN400 for p_max_rows below 1 or a NULL queue; 55P03 if a row stays locked for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.delete_dead_letters_v1(
    p_queue text,
    p_consumer_group text DEFAULT NULL,
    p_max_rows integer DEFAULT 10000,
    p_tenant_id uuid DEFAULT NULL
) RETURNS integer
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    PERFORM queen._require_read_committed();
    IF p_queue IS NULL THEN
        PERFORM queen._raise('QN400', 'queue is required', 'queue');
    ELSIF coalesce(p_max_rows, 0) < 1 THEN
        PERFORM queen._raise('QN400', 'p_max_rows must be at least 1', 'p_max_rows');
    END IF;
    RETURN queen._delete_dead_letters(ARRAY(
        SELECT d.id
        FROM queen._dead_letter_page(queen._letter_filter(v_tenant, p_queue, p_consumer_group),
            least(p_max_rows, 10000), p_newest_first => false) d));
END $$;
COMMENT ON FUNCTION queen.delete_dead_letters_v1(text, text, integer, uuid) IS
'Deletes a batch of dead letters of a queue or consumer group and returns the count. Repeat until the count is less '
'than p_max_rows, which is capped at 10000.';

/*
 * Deletes dead letters by id. All code that locks several dead letters must use this lock order.
 *
 * Locks:     the dead letters, FOR UPDATE in (partition, id) order; waits at most 5 s, or the caller's
 *            lock_timeout if that is shorter.
 * Isolation: READ COMMITTED.
 * Bounds:    the given ids.
 */
CREATE OR REPLACE FUNCTION queen._delete_dead_letters(p_ids uuid[]) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_held uuid[];
    v_partition_ids uuid[];
    v_offsets bigint[];
BEGIN
    v_held := ARRAY(SELECT d.id FROM queen.log_dlq d WHERE d.id = ANY (p_ids) ORDER BY d.partition_id, d.id FOR UPDATE);
    WITH gone AS (DELETE FROM queen.log_dlq d WHERE d.id = ANY (v_held) RETURNING d.partition_id, d."offset")
    SELECT array_agg(g.partition_id), array_agg(g."offset") INTO v_partition_ids, v_offsets FROM gone g;
    PERFORM queen._forget_references_to(v_partition_ids, v_offsets);
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN cardinality(v_held);
END $$;

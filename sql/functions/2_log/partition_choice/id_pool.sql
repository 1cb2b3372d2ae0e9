-- In the unordered queue of a task, a job with an id of its own and no key goes to a second pool, so that it waits for no
-- job with another id. The id then no longer tells its partition, and 2_log/push/job_ids.sql finds its duplicates. In the first
-- pool, such an id would make the generated ones after it more expensive to index.

/*
 * Reports whether the queue with these columns takes such jobs into the pool. The ids from before it began to record them
 * are known only to the hashed partitions, so jobs go there until those ids have left the deduplication window. A tenth of the
 * window is added for the pushes that were under way. The answer uses now(), so that it is the same for all steps of a call.
 * The function is inlined.
 */
CREATE OR REPLACE FUNCTION queen._pools_ids(p_ids_recorded_from timestamptz, p_window_seconds integer) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT now() - p_window_seconds::float8 * interval '1.1 seconds' > coalesce(p_ids_recorded_from, queen._ids_upgraded_at())
$$;

-- Returns when the functions that record ids were installed. That can be much later than the migration of their table.
CREATE OR REPLACE FUNCTION queen._ids_upgraded_at() RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT f.applied_at FROM queen.schema_functions f WHERE f.release >= 8 ORDER BY f.release LIMIT 1);
END $$;

/*
 * Returns p_numbers, which has the partition numbers of the items that follow the first p_skip in an unordered queue,
 * after moving those with an id of their own to the pool.
 *
 * Locks:     a free partition of the id pool for each priority, without waiting.
 */
CREATE OR REPLACE FUNCTION queen._pool_own_ids(
    r_queue queen._spread_queue, p_numbers integer[], p_skip integer, p_ids text[], p_keys text[], p_nonce bigint
) RETURNS integer[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_base integer;
    v_pooled integer;
BEGIN
    FOR i IN 1..cardinality(p_numbers) LOOP
        CONTINUE WHEN NOT queen._is_hashed(p_numbers[i]) OR p_ids[p_skip + i] IS NULL OR p_keys[p_skip + i] IS NOT NULL;
        IF v_base IS NULL THEN
            -- At the first such job, check that a task has defined the queue (records_completions), and that it uses the pool
            -- already.
            PERFORM FROM queen.queues q
            WHERE q.id = r_queue.id AND q.records_completions AND queen._pools_ids(q.ids_recorded_from, q.dedup_window_seconds);
            EXIT WHEN NOT FOUND;
        END IF;
        IF v_base IS DISTINCT FROM queen._base_of(p_numbers[i]) THEN -- each priority has its own pool
            v_base := queen._base_of(p_numbers[i]);
            v_pooled := queen._lock_pooled(r_queue, p_nonce, v_base + queen._id_pool_shift());
        END IF;
        p_numbers[i] := v_pooled;
    END LOOP;
    RETURN p_numbers;
END $$;

/*
 * Stores a tenant's usage unless a newer measurement exists. Above p_exact_rows rows it estimates from a sample of
 * the table's pages.
 *
 * Locks:     the tenant's row in kv_usage.
 */
CREATE OR REPLACE FUNCTION queen._measure_kv_usage(
    p_tenant uuid,
    p_exact_rows integer DEFAULT 200000
) RETURNS void
LANGUAGE plpgsql VOLATILE
SET enable_incremental_sort = off
AS $$
DECLARE
    r_usage queen.kv_usage;
    v_factor bigint;
BEGIN
    r_usage.tenant_id := p_tenant;
    r_usage.computed_at := clock_timestamp();
    SELECT count(*), coalesce(sum(s.bytes), 0) INTO r_usage.kv_rows, r_usage.kv_bytes
    FROM (
        SELECT pg_column_size(k.value) AS bytes FROM queen.kv k
        WHERE k.tenant_id = p_tenant AND (k.expires_at IS NULL OR k.expires_at > r_usage.computed_at)
        LIMIT p_exact_rows + 1
    ) s;
    IF r_usage.kv_rows > p_exact_rows THEN
        v_factor := queen._sample_factor('queen.kv');
        SELECT greatest(v_factor * count(*), r_usage.kv_rows),
            greatest(v_factor * sum(pg_column_size(k.value)), r_usage.kv_bytes)
        INTO r_usage.kv_rows, r_usage.kv_bytes
        FROM queen.kv k TABLESAMPLE SYSTEM (100.0 / v_factor) REPEATABLE (0)
        WHERE k.tenant_id = p_tenant AND (k.expires_at IS NULL OR k.expires_at > r_usage.computed_at);
    END IF;

    SELECT count(*), coalesce(sum(s.bytes), 0), min(s.deliver_at)
    INTO r_usage.timer_rows, r_usage.timer_bytes, r_usage.timer_oldest
    FROM (
        SELECT octet_length(t.payload) AS bytes, t.deliver_at FROM queen.log_timers t
        WHERE t.tenant_id = p_tenant AND t.fire_at <= 'infinity' -- implies the predicate of the index by queue
        ORDER BY t.queue, t.fire_at
        LIMIT p_exact_rows + 1
    ) s;
    IF r_usage.timer_rows > p_exact_rows THEN
        r_usage.timer_oldest := least(r_usage.timer_oldest, (SELECT min(f.fire_at) FROM queen._first_timers(p_tenant) f));
        v_factor := queen._sample_factor('queen.log_timers');
        SELECT greatest(v_factor * count(*), r_usage.timer_rows),
            greatest(v_factor * sum(octet_length(t.payload)), r_usage.timer_bytes)
        INTO r_usage.timer_rows, r_usage.timer_bytes
        FROM queen.log_timers t TABLESAMPLE SYSTEM (100.0 / v_factor) REPEATABLE (0)
        WHERE t.tenant_id = p_tenant;
    END IF;

    -- A schedule counts as one timer.
    SELECT r_usage.timer_rows + count(*), r_usage.timer_bytes + coalesce(sum(octet_length(s.payload)), 0)
    INTO r_usage.timer_rows, r_usage.timer_bytes
    FROM queen.schedules s
    WHERE s.tenant_id = p_tenant;

    INSERT INTO queen.kv_usage AS u VALUES (r_usage.*)
    ON CONFLICT (tenant_id) DO UPDATE
    SET computed_at = EXCLUDED.computed_at, kv_rows = EXCLUDED.kv_rows, kv_bytes = EXCLUDED.kv_bytes,
        timer_rows = EXCLUDED.timer_rows, timer_bytes = EXCLUDED.timer_bytes, timer_oldest = EXCLUDED.timer_oldest
    -- A measurement from the future means that the clock has stepped back.
    WHERE u.computed_at < EXCLUDED.computed_at OR u.computed_at > clock_timestamp();
END $$;

-- Returns n, such that a sample of one page in n is at most an eighth of a table, and at most about 10,000 pages.
CREATE OR REPLACE FUNCTION queen._sample_factor(p_table regclass) RETURNS bigint
LANGUAGE sql VOLATILE AS $$
    SELECT greatest(8, pg_relation_size(p_table) / current_setting('block_size')::integer / 10000)
$$;

-- Returns a filter for _dead_letter_page.
CREATE OR REPLACE FUNCTION queen._letter_filter(
    p_tenant_id uuid,
    p_queue text,
    p_consumer_group text,
    p_partition text DEFAULT NULL,
    p_transaction_id text DEFAULT NULL,
    p_error text DEFAULT NULL,
    p_from timestamptz DEFAULT NULL,
    p_to timestamptz DEFAULT NULL,
    p_signature text DEFAULT NULL
) RETURNS queen._dead_letter_filter
LANGUAGE sql IMMUTABLE AS $$
    SELECT ROW(p_tenant_id, p_queue, p_consumer_group, p_partition, p_transaction_id, p_error, p_from, p_to,
        p_signature)::queen._dead_letter_filter
$$;

/*
 * Returns the dead letters that match all non-NULL filters. A message that has failed again after a redrive also matches its
 * first id. The function is inlined.
 *
 * p_scope is the id of the partition or else the queue that the filters name, or NULL without a queue; see _dead_letter_scope.
 * It decides which index is read, and the column scope is the indexed column that equals it. Callers pass it as
 * a variable to a custom plan, which leaves one branch of each CASE. Without a scope, the caller must leave out the queues
 * of other tenants, and deleted ones.
 */
CREATE OR REPLACE FUNCTION queen._filtered_dead_letters(
    p_scope uuid,
    p_consumer_group text,
    p_partition text,
    p_transaction_id text,
    p_error text,
    p_from timestamptz,
    p_to timestamptz,
    p_signature text
) RETURNS TABLE (id uuid, partition_id uuid, failed_at timestamptz, bytes integer, queue_id uuid, scope uuid)
LANGUAGE sql STABLE AS $$
    SELECT d.id, d.partition_id, d.failed_at, octet_length(d.payload), d.queue_id,
        CASE WHEN p_scope IS NULL THEN NULL WHEN p_partition IS NULL THEN d.queue_id ELSE d.partition_id END
    FROM queen.log_dlq d
    -- Unlike an equality, ANY leaves the column in the sort order, which only the intended index then has.
    WHERE CASE WHEN p_scope IS NULL
                THEN p_partition IS NULL OR (SELECT p.name FROM queen.log_partitions p WHERE p.id = d.partition_id) = p_partition COLLATE "C"
            WHEN p_partition IS NULL THEN d.queue_id = ANY (ARRAY[p_scope])
            ELSE d.partition_id = ANY (ARRAY[p_scope]) AND d.failed_at > '-infinity' END -- implies the predicate of its index
      AND (p_consumer_group IS NULL OR d.consumer_group = p_consumer_group COLLATE "C")
      AND (p_transaction_id IS NULL OR d.transaction_id = p_transaction_id COLLATE "C"
          OR (starts_with(d.transaction_id, 'dlq:') AND d.headers::json ->> 'regent-original-transaction-id' = p_transaction_id COLLATE "C"))
      AND (p_error IS NULL OR queen._error_contains(d.error, p_error))
      AND (p_from IS NULL OR d.failed_at >= p_from)
      AND (p_to IS NULL OR d.failed_at < p_to)
      AND (p_signature IS NULL OR queen._has_cause(d.error, p_signature))
$$;

/*
 * Raises QN400 if a filter would have to read encrypted errors of dead letters, in p_queue or for NULL in any queue.
 *
 * Bounds:    the tenant's queues, and in each encrypted one the dead letters up to the first such error.
 */
CREATE OR REPLACE FUNCTION queen._check_error_filter(p_tenant_id uuid, p_queue text, p_error text) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF queen._reads_error_text(p_error) THEN
        -- The name is NULL if there is no such queue, and nothing is raised then.
        PERFORM queen._refuse_error_filter(min(q.name))
        FROM queen.queues q
        WHERE q.tenant_id = p_tenant_id AND q.deleted_at IS NULL
          AND CASE WHEN q.encryption_enabled AND q.name = coalesce(p_queue, q.name) COLLATE "C"
            THEN EXISTS (SELECT FROM queen.log_dlq d WHERE d.queue_id = q.id AND strpos(d.error, '[encrypted:') > 0 OFFSET 0) END;
    END IF;
END $$;

-- Returns the signature of an error. It is never empty, because an empty filter over HTTP matches everything.
CREATE OR REPLACE FUNCTION queen._dead_letter_cause(
    p_error text
) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT coalesce(nullif(queen._error_signature(p_error), ''), '<none>')
$$;

-- Reports whether an error has a signature. The function is inlined.
CREATE OR REPLACE FUNCTION queen._has_cause(p_error text, p_signature text) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    -- Computing a signature is slow, so the error must first contain the signature's first word, up to any placeholder such as <n>.
    SELECT CASE WHEN strpos(coalesce(p_error, ''), split_part(split_part(p_signature, '<', 1), ' ', 1) COLLATE "C") > 0
        THEN queen._dead_letter_cause(p_error) = p_signature ELSE false END
$$;

/*
 * Selects the matching dead letters in the order of their failure or its reverse. p_after_failed_at and p_after_id are the
 * last row of the previous page. It reads one index in order and joins nothing, so its plan does not depend on statistics.
 *
 * Bounds:    p_max_rows rows, plus the rows that the filters skip.
 */
CREATE OR REPLACE FUNCTION queen._dead_letter_page(
    r_filter queen._dead_letter_filter,
    p_max_rows bigint,
    p_newest_first boolean,
    p_after_failed_at timestamptz DEFAULT NULL,
    p_after_id uuid DEFAULT NULL
) RETURNS TABLE (id uuid, partition_id uuid, failed_at timestamptz, bytes integer)
LANGUAGE plpgsql STABLE ROWS 100 AS $$
DECLARE
    v_scope uuid := queen._dead_letter_scope(r_filter.tenant_id, r_filter.queue, r_filter.partition);
    v_after_id uuid := coalesce(p_after_id, '00000000-0000-0000-0000-000000000000');
BEGIN
    -- An index scan might start at the filter's time instead of the row comparison, so the position's time is a bound of its own.
    IF p_newest_first THEN
        RETURN QUERY
        SELECT d.id, d.partition_id, d.failed_at, d.bytes
        FROM queen._filtered_dead_letters(v_scope, r_filter.consumer_group, r_filter.partition, r_filter.transaction_id,
            r_filter.error, r_filter.from_at, r_filter.to_at, r_filter.signature) d
        WHERE (p_after_failed_at IS NULL OR (d.failed_at <= p_after_failed_at AND (d.failed_at, d.id) < (p_after_failed_at, v_after_id)))
          AND (v_scope IS NOT NULL
            OR (SELECT q.tenant_id = r_filter.tenant_id AND q.deleted_at IS NULL FROM queen.queues q WHERE q.id = d.queue_id))
        ORDER BY d.scope DESC, d.failed_at DESC, d.id DESC LIMIT p_max_rows;
    ELSE
        RETURN QUERY
        SELECT d.id, d.partition_id, d.failed_at, d.bytes
        FROM queen._filtered_dead_letters(v_scope, r_filter.consumer_group, r_filter.partition, r_filter.transaction_id,
            r_filter.error, r_filter.from_at, r_filter.to_at, r_filter.signature) d
        WHERE (p_after_failed_at IS NULL OR (d.failed_at >= p_after_failed_at AND (d.failed_at, d.id) > (p_after_failed_at, v_after_id)))
          AND (v_scope IS NOT NULL
            OR (SELECT q.tenant_id = r_filter.tenant_id AND q.deleted_at IS NULL FROM queen.queues q WHERE q.id = d.queue_id))
        ORDER BY d.scope, d.failed_at, d.id LIMIT p_max_rows;
    END IF;
END $$;

-- Returns the dead letters that match all non-NULL filters. The function is inlined. Signatures are expensive, so
-- callers compare them after sorting and stop at the end of a page. p_queue_id is the result of _dead_letter_queue;
-- callers pass it as a variable to a custom plan. A message that has failed again after a redrive also matches its first id.
CREATE OR REPLACE FUNCTION queen._matching_dead_letters(
    p_tenant_id uuid,
    p_queue text,
    p_queue_id uuid,
    p_consumer_group text,
    p_partition text,
    p_transaction_id text,
    p_error text,
    p_from timestamptz,
    p_to timestamptz
) RETURNS SETOF queen.dead_letter_row
LANGUAGE sql STABLE AS $$
    SELECT d.*
    FROM queen._dead_letters(p_tenant_id, p_queue_id) d
    WHERE (p_queue IS NULL OR p_queue_id IS NOT NULL OR d.queue = p_queue COLLATE "C")
      AND (p_consumer_group IS NULL OR d.consumer_group = p_consumer_group COLLATE "C")
      AND (p_partition IS NULL OR d.partition = p_partition COLLATE "C")
      AND (p_transaction_id IS NULL OR d.transaction_id = p_transaction_id COLLATE "C" OR starts_with(d.transaction_id, 'dlq:') AND (
          SELECT x.headers::json ->> 'regent-original-transaction-id' FROM queen.log_dlq x WHERE x.id = d.id)
              = p_transaction_id COLLATE "C")
      AND (p_error IS NULL OR queen._error_contains(d.error, p_error))
      AND (p_from IS NULL OR d.failed_at >= p_from)
      AND (p_to IS NULL OR d.failed_at < p_to)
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
    -- A quick test of the first word comes first.
    SELECT CASE WHEN strpos(coalesce(p_error, ''), split_part(split_part(p_signature, '<', 1), ' ', 1) COLLATE "C") > 0
        THEN queen._dead_letter_cause(p_error) = p_signature ELSE false END
$$;

-- Selects the next dead letters of a redrive or purge, oldest first.
CREATE OR REPLACE FUNCTION queen._dead_letter_batch(
    p_tenant_id uuid,
    p_queue text,
    p_queue_id uuid,
    p_consumer_group text,
    p_partition text,
    p_transaction_id text,
    p_error text,
    p_from timestamptz,
    p_to timestamptz,
    p_signature text,
    p_after_failed_at timestamptz,
    p_after_id uuid,
    p_max_rows integer
) RETURNS TABLE (id uuid, partition_id uuid, failed_at timestamptz, bytes integer)
LANGUAGE sql STABLE AS $$
    SELECT o.id, o.partition_id, o.failed_at, o.bytes
    FROM (
        SELECT d.id, d.partition_id, d.failed_at, octet_length(d.payload) AS bytes, d.error
        FROM queen._matching_dead_letters(
            p_tenant_id, p_queue, p_queue_id, p_consumer_group, p_partition, p_transaction_id, p_error, p_from, p_to) d
        WHERE p_after_failed_at IS NULL
           OR (d.failed_at, d.id) > (p_after_failed_at, coalesce(p_after_id, '00000000-0000-0000-0000-000000000000'))
        ORDER BY d.failed_at, d.id
        LIMIT CASE WHEN p_signature IS NULL THEN least(p_max_rows, 1000) END -- so that it is planned for one batch
        OFFSET 0
    ) o
    WHERE p_signature IS NULL OR queen._has_cause(o.error, p_signature)
    ORDER BY o.failed_at, o.id
    LIMIT least(p_max_rows, 1000)
$$;

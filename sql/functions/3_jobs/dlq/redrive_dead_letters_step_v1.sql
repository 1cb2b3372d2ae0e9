/*
 * Moves a batch of matching dead letters back to their partitions, oldest first, and returns one result for each.
 * Each dead letter moves only once, so runs can overlap and an interrupted run can be restarted.
 *
 * README.md explains the results.
 *
 * Locks:     partitions in id order FOR NO KEY UPDATE SKIP LOCKED, then their dead letters SKIP LOCKED. Never waits:
 *            a locked row is reported as busy and can be replayed individually.
 * Isolation: READ COMMITTED only.
 * Bounds:    p_max_rows rows (at most 1000) and 4 MiB of payload, but at least one row; plus the rows that the
 *            filters skip.
 * Raises:    QN503 while pushes are paused; QN400 for p_max_rows below 1; as _check_error_filter.
 *            failed, duplicate, caught, busy and gone are returned as results.
 */
CREATE OR REPLACE FUNCTION queen.redrive_dead_letters_step_v1(
    p_queue text DEFAULT NULL,
    p_consumer_group text DEFAULT NULL,
    p_partition text DEFAULT NULL,
    p_from timestamptz DEFAULT NULL,
    p_to timestamptz DEFAULT NULL,
    p_error text DEFAULT NULL,
    p_max_rows integer DEFAULT 100,
    p_after_failed_at timestamptz DEFAULT NULL,
    p_after_id uuid DEFAULT NULL,
    p_dry_run boolean DEFAULT false,
    p_tenant_id uuid DEFAULT NULL,
    p_signature text DEFAULT NULL,
    p_transaction_id text DEFAULT NULL,
    p_only_group boolean DEFAULT NULL
) RETURNS SETOF queen.replay_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_filter queen._dead_letter_filter := queen._letter_filter(v_tenant, p_queue, p_consumer_group, p_partition,
        p_transaction_id, p_error, p_from, p_to, p_signature);
    v_only_group boolean := coalesce(p_only_group, true);
    v_ids uuid[];
    v_partition_ids uuid[];
    v_times timestamptz[];
    v_rows queen.replay_row[];
BEGIN
    PERFORM queen._check_error_filter(v_tenant, p_queue, p_error);
    PERFORM queen._require_read_committed();
    IF coalesce(p_max_rows, 0) < 1 THEN
        PERFORM queen._raise('QN400', 'p_max_rows must be at least 1', 'p_max_rows');
    ELSIF NOT p_dry_run THEN
        PERFORM queen._require_push_unpaused();
    END IF;
    -- Choose the batch: the first row, and further ones up to 4 MiB.
    SELECT array_agg(x.id ORDER BY x.failed_at, x.id), array_agg(x.partition_id ORDER BY x.failed_at, x.id),
        array_agg(x.failed_at ORDER BY x.failed_at, x.id)
    INTO v_ids, v_partition_ids, v_times
    FROM (
        SELECT c.*, row_number() OVER w AS ord, sum(c.bytes) OVER w AS total
        FROM queen._dead_letter_page(r_filter, least(p_max_rows, 1000), p_newest_first => false,
            p_after_failed_at => p_after_failed_at, p_after_id => p_after_id) c
        WINDOW w AS (ORDER BY c.failed_at, c.id)
    ) x
    WHERE x.ord = 1 OR coalesce(x.total, 0) <= 4194304;
    v_rows := ARRAY(SELECT r FROM queen._redrive_dead_letters(v_ids, v_partition_ids, p_dry_run, v_only_group) r);
    -- Return failed_at as selected above even if the row has since been deleted, because the caller continues from
    -- it.
    RETURN QUERY
    SELECT u.id, r.result, r.queue, r.partition, r.consumer_group, r.transaction_id, u.at, r.message_id, r."offset",
        r.code, r.error
    FROM unnest(v_ids, v_times) WITH ORDINALITY u (id, at, ord) JOIN unnest(v_rows) r ON r.dlq_id = u.id ORDER BY u.ord;
END $$;
COMMENT ON FUNCTION queen.redrive_dead_letters_step_v1(text, text, text, timestamptz, timestamptz, text, integer,
    timestamptz, uuid, boolean, uuid, text, text, boolean) IS
'Moves a batch of matching dead letters back to their partitions, oldest first, and returns one result for each. To '
'continue, pass the last row''s failed_at and dlq_id as p_after_failed_at and p_after_id until no rows are returned. '
'Set p_to to the start time of the run, so that messages that fail again are not moved again. p_dry_run only reports '
'what would move, and cannot predict duplicates. Each message goes only to the group that failed, or to every '
'group of its queue if p_only_group is false. A child job whose parent has continued without it is kept, with the result caught. '
'A job with steps that would fail again without a rewind is kept too, with the result failed.';

/*
 * Replays dead letters to the partitions that they come from, or predicts the results in a dry run.
 *
 * Locks:     the partitions FOR NO KEY UPDATE SKIP LOCKED, then their dead letters; none in a dry run.
 * Isolation: READ COMMITTED.
 * Bounds:    the given rows.
 */
CREATE OR REPLACE FUNCTION queen._redrive_dead_letters(
    p_ids uuid[],
    p_partition_ids uuid[],
    p_dry_run boolean,
    p_only_group boolean
) RETURNS SETOF queen.replay_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_batch record;
    v_queue_id uuid;
    v_ids uuid[];
    v_destinations uuid[];
    v_queue_ids uuid[];
    v_handled uuid[];
BEGIN
    -- Lock the destinations. A locked one gets no queue id. A loop, because _same_or_pooled can create a partition that only a
    -- later statement sees.
    FOR r_batch IN
        SELECT u.partition_id, array_agg(u.id ORDER BY u.ord) AS ids
        FROM unnest(p_ids, p_partition_ids) WITH ORDINALITY u (id, partition_id, ord)
        WHERE NOT p_dry_run GROUP BY 1 ORDER BY 1
    LOOP
        r_batch.partition_id := queen._same_or_pooled(r_batch.partition_id);
        SELECT p.queue_id INTO v_queue_id FROM queen.log_partitions p WHERE p.id = r_batch.partition_id FOR NO KEY UPDATE SKIP LOCKED;
        v_ids := v_ids || r_batch.ids;
        v_destinations := v_destinations || array_fill(r_batch.partition_id, ARRAY[cardinality(r_batch.ids)]);
        v_queue_ids := v_queue_ids || array_fill(v_queue_id, ARRAY[cardinality(r_batch.ids)]);
    END LOOP;

    -- Move the dead letters of each queue.
    FOR r_batch IN
        SELECT (SELECT q FROM queen.queues q WHERE q.id = u.queue_id) AS queue, array_agg(u.id ORDER BY u.ord) AS ids,
            array_agg(u.destination ORDER BY u.ord) AS destinations
        FROM unnest(v_ids, v_destinations, v_queue_ids) WITH ORDINALITY u (id, destination, queue_id, ord) GROUP BY u.queue_id
    LOOP
        CONTINUE WHEN (r_batch.queue).id IS NULL OR (r_batch.queue).deleted_at IS NOT NULL;
        RETURN QUERY
        SELECT * FROM queen._move_dead_letters(r_batch.queue, r_batch.ids, r_batch.destinations, p_only_group,
            p_sealed_payload => NULL);
        v_handled := v_handled || r_batch.ids;
    END LOOP;

    -- Give the reason for each of the others, or in a dry run predict the result of all. One that is gone has '' and the epoch in
    -- place of its fields. The three errors say that it is a child whose parent has continued without it, that it would fail
    -- again without a rewind, and that it cannot be stored or delivered.
    RETURN QUERY
    SELECT given.id, verdict.result, coalesce(letter.queue, ''), coalesce(letter.partition, ''),
           coalesce(letter.consumer_group, ''), coalesce(letter.transaction_id, ''), coalesce(letter.failed_at, 'epoch'),
           NULL::uuid AS message_id, NULL::bigint AS "offset",
           CASE WHEN letter.rewind_error IS NOT NULL THEN 'QN400' WHEN verdict.result = 'failed' THEN 'QN409' END AS code,
           CASE verdict.result WHEN 'failed' THEN coalesce(letter.rewind_error, letter.replay_error)
               WHEN 'caught' THEN letter.caught_error
               WHEN 'busy' THEN 'another session holds the partition; try again' END AS error
    FROM (SELECT unnest(p_ids) EXCEPT SELECT unnest(v_handled)) given (id)
    LEFT JOIN LATERAL (
        SELECT l.id, q.name AS queue, p.name AS partition, l.consumer_group, l.transaction_id, l.failed_at,
               queen._caught_error(l) AS caught_error,
               CASE WHEN q.has_journals THEN queen._rewind_error(l, p_from_step => NULL) END AS rewind_error,
               coalesce(queen._letter_error(l, q.encryption_enabled),
                   queen._only_group_error(p.id, queen._only_group(l, p_only_group))) AS replay_error
        FROM queen.log_dlq l
        CROSS JOIN LATERAL (SELECT * FROM queen.log_partitions x WHERE x.id = l.partition_id OFFSET 0) p
        CROSS JOIN LATERAL (SELECT * FROM queen.queues x WHERE x.id = p.queue_id OFFSET 0) q
        WHERE l.id = given.id AND q.deleted_at IS NULL
        OFFSET 0 -- one key lookup per id
    ) letter ON true
    CROSS JOIN LATERAL (
        SELECT CASE WHEN letter.id IS NULL THEN 'gone' WHEN letter.rewind_error IS NOT NULL THEN 'failed'
            WHEN letter.caught_error IS NOT NULL THEN 'caught' WHEN NOT p_dry_run THEN 'busy'
            WHEN letter.replay_error IS NOT NULL THEN 'failed' ELSE 'movable' END AS result
    ) verdict;
END $$;

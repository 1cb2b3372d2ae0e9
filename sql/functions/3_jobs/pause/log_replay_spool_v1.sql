/*
 * Stores part of a server's spool file exactly once, by recording the file position in the same transaction. If the
 * stored position is not p_from, an earlier replay has committed: nothing is stored and that position is returned.
 * This does not depend on the deduplication window. A call without groups only advances the position.
 * p_reference_times has, for each group, the time in the references that the server has returned, if it is known.
 * The messages for a task get those of its rules that they can meet, unless p_own_options marks them as in log_push_v1.
 *
 * The arguments from p_queues on are those of log_push_v1. The result has the position, whether this call has replayed anything, and in
 * groups and frames the groups that have stored messages, and how many.
 *
 * Locks:     the file's row, then as log_push_v1. Only the server that owns the file locks its row, so this order is
 *            safe.
 * Isolation: READ COMMITTED only: the position must be read after the lock.
 * Bounds:    the server sends at most 4 MiB, or one record.
 * Raises:    QN400 for an invalid argument; as log_push_v1; the error of any rejected group. Nothing is
 *            stored after an error.
 */
CREATE OR REPLACE FUNCTION queen.log_replay_spool_v1(
    p_spool_id uuid,
    p_file bigint,
    p_from bigint,
    p_to bigint,
    p_queues text[],
    p_partitions text[],
    p_counts integer[],
    p_payloads text[],
    p_transaction_ids text[] DEFAULT NULL,
    p_keys text[] DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_sealed boolean[] DEFAULT NULL,
    p_producer_subs text[] DEFAULT NULL,
    p_headers text[] DEFAULT NULL,
    p_reference_times timestamptz[] DEFAULT NULL,
    p_own_options boolean[] DEFAULT NULL
) RETURNS SETOF queen.spool_step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_out queen.spool_step_row;
    r_row queen.push_row;
    v_rows queen.push_row[];
    v_at integer;
    r_push queen._push_request;
    v_ruled queen._ruled_group[];
BEGIN
    PERFORM queen._require_read_committed();
    IF p_spool_id IS NULL OR p_file IS NULL THEN
        PERFORM queen._raise('QN400', 'p_spool_id and p_file must not be null', 'p_file');
    ELSIF p_from IS NULL OR p_to IS NULL OR p_from < 0 OR p_to <= p_from THEN
        PERFORM queen._raise('QN400', 'p_to must be above p_from', 'p_to');
    ELSIF NOT queen._is_list(p_reference_times) THEN
        PERFORM queen._raise('QN400', 'p_reference_times must have one dimension and begin at 1', 'p_reference_times');
    ELSIF cardinality(p_reference_times) <> cardinality(p_queues) THEN
        PERFORM queen._raise('QN400', 'p_reference_times must have one element for each group', 'p_reference_times');
    ELSIF array_dims(p_own_options) <> array_dims(p_payloads) THEN
        PERFORM queen._raise_unequal('p_own_options');
    END IF;
    INSERT INTO queen.spool_files (spool_id, file, position) VALUES (p_spool_id, p_file, 0)
    ON CONFLICT (spool_id, file) DO NOTHING;
    SELECT f.position INTO r_out.position FROM queen.spool_files f
    WHERE f.spool_id = p_spool_id AND f.file = p_file FOR UPDATE;
    r_out.replayed := r_out.position IS NOT DISTINCT FROM p_from;
    r_out.groups := '{}';
    r_out.frames := '{}';
    IF r_out.replayed THEN
        -- Calls of a task's own code make an undecided queue a task. It is too late to refuse an ambiguous one, so its worker fails it.
        PERFORM queen._decide_marked(queen._tenant(p_tenant_id), p_queues, p_counts, p_own_options, p_skip_locked => false);
        p_headers := queen._check_own_pushes(queen._tenant(p_tenant_id), p_queues, p_partitions, p_counts, p_payloads, p_headers,
            p_own_options, p_may_refuse => false);
        r_push := queen._new_push_request(queen._tenant(p_tenant_id), p_queues, p_partitions, p_counts, p_sealed => p_sealed);
        -- The time of a reference is a minute before the server accepted the message.
        v_ruled := queen._ruled_groups(r_push, p_payloads, p_transaction_ids, p_keys, p_headers, p_own_options, ARRAY(
            SELECT least(p_reference_times[g] + interval '1 minute', clock_timestamp()) FROM generate_subscripts(p_queues, 1) g));
        v_rows := queen._push_by_rules(r_push, v_ruled, p_payloads, p_transaction_ids, p_keys, p_producer_subs => p_producer_subs,
            p_headers => p_headers);
        -- Add up the stored messages of each group.
        FOREACH r_row IN ARRAY coalesce(v_rows, '{}') LOOP
            IF r_row.status = 'failed' THEN
                PERFORM queen._raise(r_row.code, r_row.error);
            ELSIF r_row.status = 'queued' AND NOT r_row.grp = ANY (r_out.groups) THEN
                r_out.groups := r_out.groups || r_row.grp;
                r_out.frames := r_out.frames || r_row.frames;
            ELSIF r_row.status = 'queued' THEN
                v_at := array_position(r_out.groups, r_row.grp);
                r_out.frames[v_at] := r_out.frames[v_at] + r_row.frames;
            END IF;
        END LOOP;
        -- The references of spooled messages have a time instead of an offset, so record where they lead. The state is spooled if
        -- that time is unknown, and otherwise fired, as for a timer.
        PERFORM queen._record_places(v_rows, p_counts,
            array_agg(ROW(i, -- item
                queen._job_hash(queen._tenant(p_tenant_id), g.queue, g.partition, p_transaction_ids[i]),
                coalesce(g.at, clock_timestamp()), -- deliver_at
                NULL -- scheduled_at
            )::queen._timed_job),
            CASE WHEN g.at IS NULL THEN 'spooled' ELSE 'fired' END)
        FROM unnest(p_queues, p_partitions, p_counts, queen._running_sums(p_counts), p_reference_times)
                g (queue, partition, items, last_item, at),
            generate_series(g.last_item - g.items + 1, g.last_item) i
        WHERE p_transaction_ids[i] IS NOT NULL
        GROUP BY g.at IS NULL;
        UPDATE queen.spool_files SET position = p_to, updated_at = clock_timestamp()
            WHERE spool_id = p_spool_id AND file = p_file;
        -- Some group has no time, as in a file of release 6 or earlier.
        PERFORM queen._note_inexact_references()
        WHERE cardinality(p_queues) > coalesce(cardinality(array_remove(p_reference_times, NULL)), 0);
        r_out.position := p_to;
    END IF;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_replay_spool_v1(uuid, bigint, bigint, bigint, text[], text[], integer[], text[], text[],
    text[], uuid, boolean[], text[], text[], timestamptz[], boolean[]) IS
'Stores part of a server''s spool file exactly once, by recording the file position in the same transaction.';

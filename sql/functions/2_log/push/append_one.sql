/*
 * The short path for one unencrypted message. The comments of _lock_pooled, _append_groups and _write_segments explain its
 * phases. Returns NULL, having stored no message, if the partition is missing or busy, if the message may be a duplicate, if
 * the clock has stepped back, if the queue's kind is undecided, and above READ COMMITTED. It also does so if the message
 * needs _check_own_call, or with p_checks_rules the rules of a task.
 *
 * p_id is the transaction id, and can be NULL like p_key and p_headers. r_server has what only a server passes: a nonce, skip_locked,
 * a trace id and the producer. README.md defines the terms, and ../partition_choice/000_kinds.sql the numbers of partitions.
 *
 * PostgreSQL sets up each expression anew in every transaction, which costs more than evaluating it. Conditions are
 * therefore nested, so that a push reaches few operators. The phases are not functions, because each call would add to that.
 *
 * Locks:     one partition, then the message's row in job_ids if it needs one.
 */
CREATE OR REPLACE FUNCTION queen._append_one(
    p_tenant_id uuid,
    p_queue text,
    p_partition text,
    p_payload text,
    p_id text,
    p_key text,
    p_headers text,
    r_server queen._server_arguments DEFAULT NULL,
    p_checks_rules boolean DEFAULT false
) RETURNS queen._appended
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_nonce bigint := r_server.nonce;
    -- The queue.
    v_queue_id uuid;
    v_window integer; -- of deduplication, in seconds
    v_ever_spread boolean; -- if false, a message for Default is stored in Default
    v_spread integer; -- the option spreadPartitions, or 0
    v_numbered integer; -- the option numberedPartitions, or 0
    v_ordered boolean;
    v_is_task boolean; -- a task has defined the queue
    v_kind text; -- task or log; the first enqueue makes it task even without a definition
    v_recorded_from timestamptz; -- since when job_ids has the queue's ids
    v_checks_own_calls boolean; -- a payload for this task can be ambiguous; see own_calls.sql
    -- The partition.
    v_number integer; -- of the spread partition that phase 2 chooses, or NULL if p_partition is used as given
    v_referenced text; -- the partition that the job's reference must name
    r_locked record;
    r_partition queen.log_partitions;
    v_tail bigint; -- the base offset of the last segment, if the partition's row is behind it
    v_highest_id text COLLATE "C"; -- in the partition's deduplication index
    -- The message. The first three begin with the values of the last segment.
    v_offset bigint;
    v_created_at timestamptz;
    v_cum_bytes bigint;
    v_bytes bigint;
    v_id_base uuid; -- the message id
    v_id text COLLATE "C"; -- the transaction id
    v_prefix text COLLATE "C"; -- its first 64 characters, which the index compares
    v_hash bigint; -- for the partition's index
    v_out_of_order boolean; -- the index finds it by hash and not by range; see id_index.sql
    v_is_own boolean; -- the id needs a row in job_ids; NULL counts as false
    v_id_hash uuid; -- for that row
BEGIN
    -- 1. Read the queue, and decline what needs the general code.
    SELECT q.id, q.dedup_window_seconds, q.ever_spread, q.spread_partitions, q.numbered_partitions, q.ordered, q.records_completions,
        q.kind, q.ids_recorded_from, q.checks_own_calls
    INTO v_queue_id, v_window, v_ever_spread, v_spread, v_numbered, v_ordered, v_is_task, v_kind, v_recorded_from, v_checks_own_calls
    FROM queen.queues q
    WHERE q.tenant_id = p_tenant_id AND q.name = p_queue AND q.deleted_at IS NULL AND NOT q.encryption_enabled AND q.kind <> 'undecided';
    IF NOT FOUND OR current_setting('transaction_isolation') <> 'read committed' THEN
        RETURN NULL;
    ELSIF v_nonce IS NULL THEN
        v_nonce := queen._draw_nonce();
    END IF;
    IF v_kind = 'task' AND p_checks_rules THEN
        IF queen._rules_of_message(p_tenant_id, p_queue, p_partition, p_headers, p_payload) IS NOT NULL THEN
            RETURN NULL;
        END IF;
    ELSIF v_checks_own_calls THEN
        IF queen._is_unclear_call(p_tenant_id, p_queue, p_payload, p_headers::jsonb) THEN
            RETURN NULL;
        END IF;
    END IF;

    -- 2. Choose the partition.
    IF v_ever_spread THEN
        IF p_partition = 'Default' THEN
            IF NOT v_ordered OR v_spread + v_numbered > 0 THEN
                v_nonce := v_nonce & queen._max_nonce();
                -- The row is a _spread_queue: id, tenant_id, name, spread, numbered, ordered.
                v_number := queen._one_number(ROW(v_queue_id, p_tenant_id, p_queue, queen._spread_width(v_spread, v_ordered),
                    v_numbered, v_ordered), p_id, p_key, p_headers, v_nonce);
                p_partition := queen._spread_name(v_number);
            END IF;
        END IF;
    END IF;
    IF p_id IS NOT NULL THEN -- an id that the application has chosen for a job may lead to the id pool
        IF v_kind = 'log' THEN
            v_is_own := false;
        ELSIF v_number IS NULL THEN -- the partition was not chosen here, so only the form of the id tells
            v_is_own := NOT queen._looks_generated(p_id);
        ELSIF queen._is_hashed(v_number) THEN -- an id that was generated for an unordered queue has selected a reserved one
            v_is_own := true;
            IF v_is_task AND NOT v_ordered AND p_key IS NULL AND queen._pools_ids(v_recorded_from, v_window) THEN
                -- The row is a _spread_queue: id, tenant_id, name, spread, numbered, ordered.
                v_number := queen._lock_pooled(ROW(v_queue_id, p_tenant_id, p_queue, NULL, 0, false), v_nonce,
                    queen._base_of(v_number) + queen._id_pool_shift());
                p_partition := queen._spread_name(v_number);
                v_referenced := p_partition;
            END IF;
        END IF;
    END IF;

    -- 3. Lock the partition, and read where it ends. The lookup is that of _named_partition.
    IF r_server.skip_locked THEN
        SELECT p AS partition INTO r_locked FROM queen.log_partitions p
        WHERE p.queue_id = v_queue_id AND p.name BETWEEN p_partition AND p_partition
        ORDER BY p.name DESC FOR NO KEY UPDATE SKIP LOCKED;
    ELSE
        SELECT p AS partition INTO r_locked FROM queen.log_partitions p
        WHERE p.queue_id = v_queue_id AND p.name BETWEEN p_partition AND p_partition
        ORDER BY p.name DESC FOR NO KEY UPDATE;
    END IF;
    IF NOT FOUND THEN
        RETURN NULL;
    END IF;
    r_partition := r_locked.partition;
    -- A settled row has the current head. The four variables of this query then stay NULL, which greatest and coalesce pass over.
    IF NOT r_partition.settled THEN
        SELECT s.base_offset, s.end_offset, s.created_at, s.cum_bytes INTO v_tail, v_offset, v_created_at, v_cum_bytes
        FROM queen.log_segments s WHERE s.partition_id = r_partition.id AND s.base_offset >= r_partition.log_start
        ORDER BY s.base_offset DESC LIMIT 1;
    END IF;
    SELECT t.high INTO v_highest_id FROM queen.log_txns t
    WHERE t.partition_id = r_partition.id AND t.base_offset >= greatest(r_partition.txns_start, v_tail)
    ORDER BY t.base_offset DESC LIMIT 1;

    -- 4. Give the message its time, ids and offset.
    v_created_at := greatest(clock_timestamp(), now(), queen._clock_floor(),
        greatest(r_partition.last_stamp, v_created_at) + interval '1 microsecond');
    PERFORM FROM queen.clock_marks m WHERE m.marked_at > v_created_at; -- a later mark means that the clock has stepped back
    IF FOUND THEN
        RETURN NULL;
    END IF;
    IF v_number IS NOT NULL THEN
        v_nonce := v_nonce + v_number; -- as for the parts of _spread
    END IF;
    v_id_base := queen._id_base(v_created_at, v_nonce);
    IF p_id IS NULL THEN
        v_id := v_id_base;
        v_prefix := v_id;
    ELSE
        v_id := p_id;
        v_prefix := queen._id_prefix(p_id);
    END IF;
    v_hash := hashtextextended(v_id, queen._id_seed(r_partition.id));
    v_offset := greatest(r_partition.last_offset, v_offset) + 1;

    -- 5. Record its id, and decline if it may be a duplicate.
    IF v_is_own THEN
        v_id_hash := queen._id_hash(v_queue_id, p_id);
        IF NOT queen._insert_one_id(p_id, v_id_hash,
            queen._id_scope(r_partition.id, v_number IS NOT NULL OR p_partition = 'Default', p_key),
            v_queue_id, r_partition.id, v_offset, v_created_at, r_server.skip_locked) THEN
            RETURN NULL;
        END IF;
    END IF;
    IF v_prefix <= coalesce(v_highest_id, '') THEN -- an id above all earlier ones cannot be a duplicate
        v_out_of_order := queen._write_one_hash(r_partition.id, r_partition.txns_start, v_prefix, v_hash, v_id_base,
            v_offset, p_deduplicates => v_window > 0 AND p_id IS NOT NULL);
        IF v_out_of_order IS NULL THEN -- it may be a duplicate
            DELETE FROM queen.job_ids k -- the rows of _insert_one_id
            WHERE v_is_own AND k.hash = v_id_hash AND (k.scope = 0 OR (k.partition_id = r_partition.id AND k."offset" = v_offset));
            RETURN NULL;
        END IF;
    END IF;

    -- 6. Write the segment and its sidecar, announce them, and update the partition's row if that is due.
    v_bytes := octet_length(p_payload);
    IF coalesce(p_id, p_key, p_headers) IS NOT NULL THEN
        v_bytes := v_bytes + octet_length(concat(p_id, p_key, p_headers));
    END IF;
    v_cum_bytes := coalesce(v_cum_bytes, r_partition.last_cum) + v_bytes;
    INSERT INTO queen.log_segments (partition_id, base_offset, end_offset, created_at, id_base, frames, bytes,
        orig_bytes, cum_bytes, payloads, transaction_ids, keys, headers, trace_ids, producer_subs)
    VALUES (r_partition.id, v_offset, v_offset, v_created_at, v_id_base, 1, v_bytes, v_bytes, v_cum_bytes, ARRAY[p_payload],
        queen._array_of(p_id), queen._array_of(p_key), queen._array_of(p_headers), queen._array_of(r_server.trace_id),
        queen._array_of(r_server.producer_sub));
    INSERT INTO queen.log_txns (partition_id, base_offset, end_offset, created_at, hashes, lo, hi, high, out_of_order)
    VALUES (r_partition.id, v_offset, v_offset, v_created_at, ARRAY[v_hash], v_prefix, v_prefix, greatest(v_highest_id, v_prefix),
        v_out_of_order IS TRUE);
    IF queen._may_notify() THEN
        PERFORM queen._notify_push(r_partition.id, v_offset);
    END IF;
    -- The row is updated if it claims to have the head, if it lacks the time of its oldest segment or sidecar, or once a second.
    IF r_partition.settled OR r_partition.oldest_live_at IS NULL OR r_partition.oldest_txn_at IS NULL
       OR v_created_at > r_partition.last_write_at + interval '1 second' THEN
        PERFORM queen._record_head(r_partition.id, v_offset, v_created_at, v_cum_bytes);
    END IF;
    -- The fields are partition_id, partition, at, message_id, transaction_id, created_at, is_task and referenced_partition.
    RETURN ROW(r_partition.id, r_partition.name, v_offset, v_id_base, v_id, v_created_at, v_is_task, v_referenced)::queen._appended;
END $$;

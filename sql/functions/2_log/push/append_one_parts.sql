-- The parts of _append_one that only some messages need.

/*
 * Indexes one message whose id is not above all others of its partition, as _write_hashes does for many. Returns true if it has
 * got a row in log_hashes, and false if the range of its segment will find it; id_index.sql describes the two ways.
 * With p_deduplicates it returns NULL, having written nothing, if the message may be a duplicate.
 *
 * Locks:     the caller holds the partition row.
 */
CREATE OR REPLACE FUNCTION queen._write_one_hash(
    p_partition_id uuid, p_txns_start bigint, p_prefix text, p_hash bigint, p_id_base uuid, p_offset bigint,
    p_deduplicates boolean
) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_out_of_order boolean;
BEGIN
    -- It needs a hash if it lies in the range of another segment, or above the ids that are being generated.
    PERFORM FROM queen._next_range(p_partition_id, p_txns_start, p_prefix) t WHERE t.lo <= p_prefix COLLATE "C";
    v_out_of_order := FOUND OR p_prefix COLLATE "C" >= queen._above_generated(p_id_base);
    IF p_deduplicates THEN
        -- These two lookups start much faster than _hash_matches, which finds nothing unless one of them does.
        IF NOT FOUND THEN
            PERFORM FROM queen.log_hashes h WHERE h.hash = p_hash AND h.partition_id = p_partition_id;
        END IF;
        IF FOUND THEN
            PERFORM FROM queen._hash_matches(p_partition_id, p_txns_start, p_prefix, p_hash) LIMIT 1;
        END IF;
        IF FOUND THEN
            RETURN NULL;
        END IF;
    END IF;
    IF v_out_of_order THEN
        INSERT INTO queen.log_hashes (partition_id, hash, "offset") VALUES (p_partition_id, p_hash, p_offset);
    END IF;
    RETURN v_out_of_order;
END $$;

/*
 * Inserts the row of job_ids for one new id, with the partition and offset of its job, as _claim_ids does for many. Returns false,
 * without recording that place, if the id may already have a row or a timer, or with p_skip_locked if it is locked.
 *
 * Locks:     the new rows.
 */
CREATE OR REPLACE FUNCTION queen._insert_one_id(
    p_id text, p_hash uuid, p_scope bigint, p_queue_id uuid, p_partition_id uuid, p_offset bigint, p_stamp timestamptz,
    p_skip_locked boolean
) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text;
    v_inserted boolean;
BEGIN
    IF p_skip_locked THEN
        -- An insert cannot skip a locked row, so the function calls itself with the shortest lock timeout there is.
        BEGIN
            v_timeout := queen._limit_lock_wait('1ms');
            v_inserted := queen._insert_one_id(p_id, p_hash, p_scope, p_queue_id, p_partition_id, p_offset, p_stamp,
                p_skip_locked => false);
            v_timeout := set_config('lock_timeout', v_timeout, true);
            RETURN v_inserted;
        EXCEPTION WHEN lock_not_available THEN
            RETURN false;
        END;
    END IF;
    PERFORM FROM queen.job_ids k WHERE k.hash = p_hash LIMIT 1;
    IF NOT FOUND THEN
        PERFORM FROM queen.log_timers t WHERE hashtextextended(t.transaction_id, 0) = hashtextextended(p_id COLLATE "C", 0) LIMIT 1;
    END IF;
    IF FOUND THEN
        RETURN false;
    ELSIF p_scope <> 0 THEN -- a job with a key also writes the scope 0, which excludes one without a key; see job_ids.sql
        INSERT INTO queen.job_ids (hash, scope, queue_id, checked_at, keyed_at)
        VALUES (p_hash, 0, p_queue_id, now(), clock_timestamp()) ON CONFLICT DO NOTHING;
        IF NOT FOUND THEN
            RETURN false;
        END IF;
    END IF;
    INSERT INTO queen.job_ids (hash, scope, queue_id, checked_at, stored_at, partition_id, "offset")
    VALUES (p_hash, p_scope, p_queue_id, p_stamp, p_stamp, p_partition_id, p_offset) ON CONFLICT DO NOTHING;
    RETURN FOUND;
END $$;

-- Updates the row of a partition after a push of one message, as _write_segments does. The caller holds the row.
CREATE OR REPLACE FUNCTION queen._record_head(p_partition_id uuid, p_offset bigint, p_stamp timestamptz, p_cum bigint)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_ahead timestamptz; -- a future last_write_at, while an old snapshot makes updates expensive; see ../log/old_snapshots.sql
BEGIN
    IF queen._rare_updates_until() > p_stamp THEN
        SELECT queen._write_ahead(queen._rare_updates_until(), p_stamp, p) INTO v_ahead
        FROM queen.log_partitions p WHERE p.id = p_partition_id;
    END IF;
    UPDATE queen.log_partitions p
    SET last_write_at = greatest(p.last_write_at, date_trunc('second', p_stamp), v_ahead), last_offset = p_offset,
        last_stamp = p_stamp, last_cum = p_cum,
        settled = v_ahead IS NULL AND queen._stays_settled(p.settled, p.last_stamp, p_stamp),
        oldest_live_at = coalesce(p.oldest_live_at, p_stamp), oldest_txn_at = coalesce(p.oldest_txn_at, p_stamp)
    WHERE p.id = p_partition_id;
END $$;

-- A cancellation answers before it commits, and from that answer on no pop may deliver the message. It cannot hold the
-- cursor for that, or an open transaction would stop the whole partition. It works in three steps instead:
--
-- 1. It takes an advisory lock on the queue in shared mode, and one on the message, and advances cancellation_count. After
--    locking a cursor, a pop calls _may_be_canceled, and if that is true, tests each message.
-- 2. It waits for the pops that have already made that test, by locking the cursors for a moment. A pop that delivers
--    from a cursor for the first time may have just created it, and so holds _first_delivery_lock instead.
-- 3. It inserts its row. A test reads log_cancellations after the advisory lock, so it finds one of them.

-- Reports whether another transaction holds an advisory lock in shared mode. If it is held in exclusive mode, the holder
-- is only making this test. Nothing can interrupt the expression between its calls. The function is inlined.
--
-- It takes the lock and releases it at once. The unlock functions return true, so the first branch is always false.
CREATE OR REPLACE FUNCTION queen._is_locked(p_lock bigint) RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT CASE WHEN pg_try_advisory_lock(p_lock) THEN NOT pg_advisory_unlock(p_lock)
        ELSE pg_try_advisory_lock_shared(p_lock) AND pg_advisory_unlock_shared(p_lock) END
$$;

-- Reports whether another transaction holds an advisory lock in exclusive mode. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_held(p_lock bigint) RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT NOT (pg_try_advisory_lock_shared(p_lock) AND pg_advisory_unlock_shared(p_lock))
$$;

-- Reports whether another transaction, which has not ended, may have canceled a message for any group.
CREATE OR REPLACE FUNCTION queen._is_being_canceled(p_queue_id uuid, p_partition_id uuid, p_offset bigint) RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT queen._is_held(queen._message_lock(p_partition_id, p_offset)) OR queen._is_held(queen._all_messages_lock(p_queue_id))
$$;

-- Reports whether a message of a partition above p_committed may be canceled.
CREATE OR REPLACE FUNCTION queen._may_be_canceled(p_queue_id uuid, p_partition_id uuid, p_committed bigint) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF queen._is_locked(queen._cancellation_lock(p_queue_id)) THEN
        RETURN true;
    END IF;
    PERFORM FROM queen.log_cancellations x WHERE x.partition_id = p_partition_id AND x."offset" > p_committed LIMIT 1;
    RETURN FOUND;
END $$;

-- Returns the value of cancellation_count if no message of a queue may be canceled, and otherwise -1. While the sequence
-- has the returned value, a pop need not call _may_be_canceled for each of its partitions.
CREATE OR REPLACE FUNCTION queen._cancellation_mark(p_queue_id uuid) RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_count bigint := coalesce(pg_sequence_last_value('queen.cancellation_count'), 0);
BEGIN
    IF queen._is_locked(queen._cancellation_lock(p_queue_id)) THEN
        RETURN -1;
    END IF;
    PERFORM FROM queen.log_cancellations x WHERE x.queue_id = p_queue_id LIMIT 1;
    RETURN CASE WHEN FOUND THEN -1 ELSE v_count END;
END $$;

-- Returns the number of cancellations in this transaction.
CREATE OR REPLACE FUNCTION queen._cancellations_so_far() RETURNS integer
LANGUAGE sql STABLE AS $$
    SELECT coalesce(nullif(current_setting('regent.cancellations', true), ''), '0')::integer
$$;

/*
 * Keeps pops from delivering a message until this transaction ends. It returns a time at which every delivery of the
 * message to p_group, or to any group if that is NULL, had committed, and no ack held a cursor. After 100 messages, a
 * transaction locks all those of the queue instead, so that it cannot fill the lock table.
 *
 * Locks:     as described above. It waits for the open transactions that have popped from the partition, and unless the
 *            group has done so before, for those that have made a first delivery from any partition of the queue,
 *            or by labels.
 * Isolation: READ COMMITTED.
 */
CREATE OR REPLACE FUNCTION queen._block_delivery(p_queue_id uuid, p_partition_id uuid, p_offset bigint, p_group text)
RETURNS timestamptz
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_count integer := queen._cancellations_so_far();
    v_at timestamptz;
BEGIN
    -- Step 1. A counted lock makes _new_pop look for the cancellations of its own transaction. 64 is the room for locks that PostgreSQL
    -- allows for each session.
    PERFORM set_config('regent.cancellations', (v_count + 1)::text, true), queen._count_lock(64);
    PERFORM pg_advisory_xact_lock_shared(queen._cancellation_lock(p_queue_id));
    PERFORM pg_advisory_xact_lock(CASE WHEN v_count < 100 THEN queen._message_lock(p_partition_id, p_offset)
        ELSE queen._all_messages_lock(p_queue_id) END);
    PERFORM nextval('queen.cancellation_count');
    -- Step 2. Each block waits for its locks, and then raises an error that it catches, because a rollback releases them.
    BEGIN
        PERFORM pg_advisory_xact_lock(queen._first_delivery_lock(q.id)),
            pg_advisory_xact_lock(queen._first_delivery_lock(q.tenant_id))
        FROM queen.queues q
        WHERE q.id = p_queue_id AND NOT EXISTS (
            SELECT FROM queen.log_consumers c
            WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group AND c.claimed_at IS NOT NULL);
        PERFORM queen._raise('QN001', 'the first deliveries have ended'); -- releases the locks
    EXCEPTION WHEN SQLSTATE 'QN001' THEN
        NULL;
    END;
    BEGIN
        PERFORM FROM queen.log_consumers c
        WHERE c.partition_id = p_partition_id AND queen._matches_group(c.consumer_group, p_group)
        ORDER BY c.consumer_group FOR KEY SHARE;
        v_at := clock_timestamp();
        PERFORM queen._raise('QN001', 'the pops have ended'); -- releases the locks
    EXCEPTION WHEN SQLSTATE 'QN001' THEN
        NULL;
    END;
    RETURN v_at;
END $$;

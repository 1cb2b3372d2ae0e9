-- In an unordered queue, messages for Default without a key or transaction id go to a pool of partitions, Default-2000
-- to Default-2255. No key or id selects one of them, so a transaction that holds one makes no other push wait. A
-- transaction takes the first that is free, and adds one only if none is. The pool therefore grows to the number of
-- transactions that are open at the same time.

/*
 * Returns the number of the pooled partition that this transaction holds in the pool of a queue with p_base, after
 * taking one if necessary. A setting of the transaction remembers it; a rollback to a savepoint undoes the setting
 * together with the lock. If no partition can be taken, the nonce chooses one for the caller to wait for.
 *
 * p_base selects the pool: it is 0, 3000 or 6000 by priority, and 400 more for the id pool (see 000_kinds.sql). For each pool, the
 * setting has the queue's id, p_base, the four digits of the number and a space, with nothing between them.
 *
 * Locks:     that partition FOR NO KEY UPDATE SKIP LOCKED, or a new one. No push waits for a pooled partition
 *            while another is free, so this lock may be taken out of order.
 */
CREATE OR REPLACE FUNCTION queen._lock_pooled(r_queue queen._spread_queue, p_nonce bigint, p_base integer)
RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_held text := coalesce(current_setting('regent.pooled_partitions', true), ''); -- pools, each with its number
    v_pool text := r_queue.id::text || p_base::text;
    v_number integer := nullif(left(split_part(v_held, v_pool, 2), 4), '');
BEGIN
    IF v_number IS NOT NULL THEN
        RETURN v_number;
    ELSIF current_setting('transaction_isolation') = 'read committed' THEN -- take the first existing partition that is free
        SELECT queen._base_of(p_base) + right(p.name, 4)::integer INTO v_number FROM queen.log_partitions p
        WHERE p.queue_id = r_queue.id AND queen._is_pooled(p.name, p_base)
        ORDER BY p.name LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED;
    END IF;
    IF v_number IS NULL THEN -- try each number, which also creates missing partitions
        FOR n IN p_base + queen._first_pooled() .. p_base + queen._last_pooled() LOOP
            CONTINUE WHEN NOT queen._try_take_pooled(r_queue, n);
            v_number := n;
            EXIT;
        END LOOP;
    END IF;
    IF v_number IS NULL THEN
        RETURN p_base + queen._first_pooled() + p_nonce % (queen._last_pooled() - queen._first_pooled() + 1);
    END IF;
    v_held := set_config('regent.pooled_partitions', v_held || v_pool || v_number::text || ' ', true);
    RETURN v_number;
END $$;

/*
 * Locks a pooled partition, after creating it if it is missing. Returns false, with nothing locked, if another
 * transaction holds it or is creating it. Above READ COMMITTED it also returns false if the partition has been written
 * since the snapshot was taken, because a push to it would fail with 40001.
 *
 * Locks:     the partition, SKIP LOCKED. An insert would wait for a concurrent one, so each first tries an advisory lock.
 */
CREATE OR REPLACE FUNCTION queen._try_take_pooled(r_queue queen._spread_queue, p_number integer) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_id uuid := (SELECT p.id FROM queen._named_partition(r_queue.id, queen._spread_name(p_number)) p);
BEGIN
    -- A transaction that pushes to thousands of new queues must not fill the lock table. It goes on without the
    -- advisory lock, and then needs 1 ms to pass over each partition that is being created.
    -- _count_lock is false once the transaction has counted 64 locks, the share of one session in that table.
    IF (v_id IS NULL AND queen._count_lock(64)
           AND NOT pg_try_advisory_xact_lock(queen._pooled_lock(r_queue.id, p_number))) -- another transaction is creating it
       OR NOT queen._try_lock_number(r_queue, p_number) THEN
        PERFORM queen._raise('40001', 'the partition is taken'); -- the rollback undoes the count and the advisory lock
    ELSIF current_setting('transaction_isolation') <> 'read committed' THEN
        PERFORM queen._check_head_visible(v_id);
    END IF;
    RETURN true;
EXCEPTION WHEN serialization_failure OR unique_violation THEN
    RETURN false;
END $$;

-- Raises 23505 or 40001 if a partition that the caller has locked has a segment that its snapshot does not show. A push
-- to a busy partition leaves no trace in the partition's row, so only an insert at the next offset can tell.
CREATE OR REPLACE FUNCTION queen._check_head_visible(p_partition_id uuid) RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
BEGIN
    -- An empty segment after the visible head. Only its key matters.
    INSERT INTO queen.log_segments (partition_id, base_offset, end_offset, created_at, id_base, frames, bytes,
        orig_bytes, cum_bytes, payloads)
    SELECT h.id, h.head_offset + 1, h.head_offset + 1, now(), h.id, 0, 0, 0, 0, '{}'
    FROM queen.partition_head h WHERE h.id = p_partition_id AND NOT h.settled;
    PERFORM queen._raise('QN001', 'the offset is free'); -- rolls back the insert
EXCEPTION WHEN SQLSTATE 'QN001' THEN
    RETURN;
END $$;

/*
 * Returns the partition to which a dead letter of p_partition_id goes back. That is the same one, unless it is a pooled
 * partition that another transaction holds.
 *
 * Locks:     a pooled partition, without waiting.
 */
CREATE OR REPLACE FUNCTION queen._same_or_pooled(p_partition_id uuid) RETURNS uuid
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_queue queen._spread_queue;
    v_name text := queen._partition_name(p_partition_id);
    -- The base of the pool in which the partition would be, or NULL if it is not a spread one.
    v_base integer := CASE WHEN queen._is_default_or_spread(v_name) AND v_name <> 'Default'
        THEN queen._base_of(queen._number_of(v_name)) + CASE WHEN queen._is_in_id_pool(v_name) THEN queen._id_pool_shift() ELSE 0 END END;
BEGIN
    SELECT q.id, q.tenant_id, q.name, queen._spread_width(q.spread_partitions, q.ordered) AS spread, 0 AS numbered, q.ordered
    INTO r_queue
    FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id
    WHERE p.id = p_partition_id AND queen._is_pooled(p.name, v_base) AND NOT q.ordered AND q.deleted_at IS NULL;
    IF NOT FOUND THEN
        RETURN p_partition_id;
    END IF;
    PERFORM FROM queen.log_partitions p WHERE p.id = p_partition_id FOR NO KEY UPDATE SKIP LOCKED;
    IF FOUND THEN
        RETURN p_partition_id;
    END IF;
    v_name := queen._spread_name(queen._lock_pooled(r_queue, p_nonce => 0, p_base => v_base));
    RETURN coalesce((SELECT p.id FROM queen._named_partition(r_queue.id, v_name) p), p_partition_id);
END $$;

-- At moderate rates the servers poll, and a push from SQL would wait for the next read. A server with waiting pops
-- therefore asks for hints: notifications that name the partition and the last offset of a push. The request is a time
-- in the sequence hint_until. Unlike an announcement, a hint may be left out, because the servers keep polling.
--
-- Notifying transactions commit one at a time. So that this does not limit an application's commits, only the holders
-- of two advisory locks send hints. At worst one of them waits for the other's commit, as it would wait for the other's
-- flush of the WAL. All further transactions commit as they would without hints.

-- Reports whether a push must call _notify_push. The function is inlined.
CREATE OR REPLACE FUNCTION queen._may_notify() RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT pg_sequence_last_value('queen.announce_until') > 0
        OR pg_sequence_last_value('queen.hint_until')::float8 > date_part('epoch', clock_timestamp())
$$;

/*
 * Sends the announcement or the hint for a push when the transaction commits. p_partition_id is NULL if the push has
 * several segments. Its hint then only says that something was written, as do those of a transaction's further pushes.
 * PostgreSQL merges equal notifications, so a transaction sends at most two.
 *
 * Locks:     one of the two locks for hints, without waiting; the NOTIFY lock, at commit.
 */
CREATE OR REPLACE FUNCTION queen._notify_push(p_partition_id uuid, p_end_offset bigint) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF queen._is_announcing() THEN
        PERFORM queen._announce_change();
    -- This transaction has already sent a hint, and so holds one of the two locks.
    ELSIF current_setting('regent.hinted', true) = 'on' THEN
        PERFORM pg_notify('queen_wake', 'written');
    ELSIF pg_sequence_last_value('queen.hint_until')::float8 > date_part('epoch', clock_timestamp()) AND queen._can_announce()
        AND (pg_try_advisory_xact_lock(queen._lock_id('first_hint'))
            OR pg_try_advisory_xact_lock(queen._lock_id('second_hint'))) THEN
        -- A rollback to a savepoint undoes the setting together with the lock and the notification.
        PERFORM set_config('regent.hinted', 'on', true),
            pg_notify('queen_wake', coalesce('written ' || p_partition_id::text || ' ' || p_end_offset::text, 'written'));
    END IF;
END $$;

/*
 * Makes sure that the push with this call id has either committed or never will. A server cannot terminate the backend
 * of a push through a pooler, which hides the process id and may not even have forwarded the call yet.
 *
 * Locks:     the call's advisory lock, which a push holds only while it commits; waits at most 5 s.
 * Bounds:    also deletes up to 100 entries that are older than a day.
 * Raises:    55P03.
 */
CREATE OR REPLACE FUNCTION queen.log_abandon_push_v1(p_call_id bigint) RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
BEGIN
    PERFORM pg_advisory_xact_lock(queen._push_call_lock(p_call_id));
    DELETE FROM queen.abandoned_pushes a WHERE a.call_id = ANY (ARRAY(
        SELECT o.call_id FROM queen.abandoned_pushes o WHERE o.abandoned_at < now() - interval '24 hours'
        LIMIT 100 FOR UPDATE SKIP LOCKED));
    INSERT INTO queen.abandoned_pushes (call_id) VALUES (p_call_id) ON CONFLICT (call_id) DO NOTHING;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_abandon_push_v1(bigint) IS
'Prevents the call of log_push_v1 with this p_call_id from committing, unless it already has. Commit before you look '
'for its messages with log_find_pushes_v2.';

-- Raises QN503 if a push has been abandoned, and otherwise delays log_abandon_push_v1 until the transaction ends.
-- It is the last step of a push, so that a push that waits for a partition does not delay its own abandonment.
CREATE OR REPLACE FUNCTION queen._check_not_abandoned(p_call_id bigint) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF pg_try_advisory_xact_lock(queen._push_call_lock(p_call_id)) THEN
        PERFORM FROM queen.abandoned_pushes a WHERE a.call_id = p_call_id;
        IF NOT FOUND THEN
            RETURN;
        END IF;
    END IF;
    PERFORM queen._raise('QN503', 'the server has abandoned this push');
END $$;

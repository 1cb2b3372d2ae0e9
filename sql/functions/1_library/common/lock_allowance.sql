-- PostgreSQL's lock table is shared by all sessions, and sized for 64 locks each. A pop could need an advisory lock for
-- each of a thousand partitions, so it counts these locks in a setting of the transaction, which _new_pop resets.

/*
 * Counts a lock and returns true, unless p_limit locks have been counted already.
 *
 * All kinds of locks share the count. Those that a pop takes later have a higher limit, so that the earlier ones always leave some:
 * 16 for scan watermarks, 32 for registrations and new cursors, and 48 for new slots. A push that creates pooled partitions has the
 * limit 64.
 */
CREATE OR REPLACE FUNCTION queen._count_lock(p_limit integer) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_count integer := coalesce(nullif(current_setting('regent.counted_locks', true), ''), '0');
BEGIN
    IF v_count >= p_limit THEN
        RETURN false;
    END IF;
    RETURN set_config('regent.counted_locks', (v_count + 1)::text, true) IS NOT NULL;
END $$;

/*
 * Tries to lock a member of a set: by its own lock, with that of the set in shared mode, or beyond p_limit by locking
 * the whole set. Returns false if another transaction has the member, and NULL if the set is unavailable, so that other
 * members would fail too.
 */
CREATE OR REPLACE FUNCTION queen._try_lock_member(p_set bigint, p_member bigint, p_limit integer) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_before text := coalesce(current_setting('regent.counted_locks', true), '');
BEGIN
    IF NOT pg_try_advisory_xact_lock_shared(p_set) THEN
        RETURN NULL;
    ELSIF NOT queen._count_lock(p_limit) THEN -- the allowance is used up, so lock the whole set exclusively
        RETURN nullif(pg_try_advisory_xact_lock(p_set), false);
    ELSIF pg_try_advisory_xact_lock(p_member) THEN
        RETURN true;
    END IF;
    v_before := set_config('regent.counted_locks', v_before, true); -- a lock that was not granted does not count
    RETURN false;
END $$;

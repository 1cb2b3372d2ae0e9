-- Returns the advisory lock id for a name, or NULL for an unknown name. This file defines all advisory lock ids. The
-- locks are transaction-level, except 'schema', which db/migrate takes as a session lock.
CREATE OR REPLACE FUNCTION queen._lock_id(p_name text) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE p_name
        WHEN 'schema' THEN 778120010
        WHEN 'retention' THEN 737001
        WHEN 'stats' THEN 737002
        WHEN 'retained_bytes' THEN 737003
    END::bigint
$$;
REVOKE ALL ON FUNCTION queen._lock_id(text) FROM PUBLIC;

CREATE OR REPLACE FUNCTION queen._first_contact_lock(p_partition_id uuid, p_group text) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT hashtextextended(p_partition_id::text || ':' || p_group COLLATE "C", 42)
$$;
REVOKE ALL ON FUNCTION queen._first_contact_lock(uuid, text) FROM PUBLIC;

-- Guards a group's scan watermark. Advancing the watermark only tries this lock; registering the group and moving or
-- deleting its cursors wait for it.
CREATE OR REPLACE FUNCTION queen._floor_lock(p_queue_id uuid, p_group text) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT hashtextextended(p_queue_id::text || ':' || p_group COLLATE "C", 43)
$$;
REVOKE ALL ON FUNCTION queen._floor_lock(uuid, text) FROM PUBLIC;

-- Guards a group's set of cursors. Moving or deleting cursors waits for this lock; a pop that creates a cursor tries
-- it in shared mode.
CREATE OR REPLACE FUNCTION queen._cursors_lock(p_queue_id uuid, p_group text) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT hashtextextended(p_queue_id::text || ':' || p_group COLLATE "C", 44)
$$;
REVOKE ALL ON FUNCTION queen._cursors_lock(uuid, text) FROM PUBLIC;

-- This file defines all advisory lock ids. Each function only computes an id, and its comment says what the lock is for. The constant
-- seeds of the hashes only keep the kinds of locks apart. A lock that is *only tried* is never waited for.
--
-- The locks are transaction-level, except 'schema', which db/migrate takes as a session lock, and the tests of _is_locked.

-- Returns the id of a lock that exists once in the database, or NULL for an unknown name. The numbers are arbitrary.
CREATE OR REPLACE FUNCTION queen._lock_id(p_name text) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE p_name
        WHEN 'schema' THEN 778120010
        WHEN 'retention' THEN 737001
        WHEN 'stats' THEN 737002
        WHEN 'retained_bytes' THEN 737003
        WHEN 'times' THEN 737004
        WHEN 'first_hint' THEN 737005
        WHEN 'second_hint' THEN 737006
        WHEN 'job_checks' THEN 737007
        WHEN 'arrival_bounds' THEN 737008
    END::bigint
$$;

-- Guards the creation of a group's cursor in a partition. It is only tried.
CREATE OR REPLACE FUNCTION queen._first_contact_lock(p_partition_id uuid, p_group text) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT hashtextextended(p_partition_id::text || ':' || p_group COLLATE "C", 42)
$$;

-- Guards a group's scan watermark. Advancing the watermark only tries this lock; registering the group and moving or
-- deleting its cursors wait for it.
CREATE OR REPLACE FUNCTION queen._watermark_lock(p_queue_id uuid, p_group text) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT hashtextextended(p_queue_id::text || ':' || p_group COLLATE "C", 43)
$$;

-- Guards a group's set of cursors. Moving or deleting cursors waits for this lock; a pop that creates a cursor tries
-- it in shared mode, or exclusively in place of many _first_contact_locks (see _try_lock_member).
CREATE OR REPLACE FUNCTION queen._cursors_lock(p_queue_id uuid, p_group text) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT hashtextextended(p_queue_id::text || ':' || p_group COLLATE "C", 44)
$$;

-- Guards a group on all queues of a tenant. Take it in shared mode before either of the two locks above. Deleting the
-- group from all queues, or registering it on many, takes it exclusively, because locks for each queue could exhaust
-- the server's lock table.
CREATE OR REPLACE FUNCTION queen._tenant_group_lock(p_tenant_id uuid, p_group text) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT hashtextextended(p_tenant_id::text || ':' || p_group COLLATE "C", 45)
$$;

-- Returns _tenant_group_lock for the tenant of a queue, or NULL if the queue does not exist.
CREATE OR REPLACE FUNCTION queen._group_lock(p_queue_id uuid, p_group text) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT queen._tenant_group_lock(q.tenant_id, p_group) FROM queen.queues q WHERE q.id = p_queue_id);
END $$;

-- Lets one session at a time fire the timers of a tenant. A step only tries it, and Django's run_tasks waits for it.
CREATE OR REPLACE FUNCTION queen._timers_lock(p_tenant_id uuid) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT hashtextextended(p_tenant_id::text COLLATE "C", 67)
$$;

-- Lets one session at a time run the feed of a queue. A step only tries it, and ending the feed waits for it.
CREATE OR REPLACE FUNCTION queen._feed_lock(p_queue_id uuid) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT hashtextextended(p_queue_id::text COLLATE "C", 75)
$$;

-- Serializes the writers of a stream query's state in one partition.
CREATE OR REPLACE FUNCTION queen._stream_state_lock(p_query_id uuid, p_partition_id uuid) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT hashtextextended(p_query_id::text || ':' || p_partition_id::text COLLATE "C", 0)
$$;

-- Makes a repeated step of a bulk action wait for its first run.
CREATE OR REPLACE FUNCTION queen._bulk_step_lock(p_tenant_id uuid, p_step_id uuid) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT hashtextextended(p_tenant_id::text || ':' || p_step_id::text COLLATE "C", 76)
$$;

-- Orders the commit of a push and its abandonment.
CREATE OR REPLACE FUNCTION queen._push_call_lock(p_call_id bigint) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT hashint8extended(p_call_id, 20)
$$;

-- Guards the token bucket of a group with a rate limit.
CREATE OR REPLACE FUNCTION queen._bucket_lock(p_queue_id uuid, p_group text) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT hashtextextended(p_queue_id::text || ':' || p_group COLLATE "C", 46)
$$;

-- Guards a slot of a group with maxConcurrency until it has a row. Slot 0 stands for all of them. It is only tried.
CREATE OR REPLACE FUNCTION queen._slot_lock(p_queue_id uuid, p_group text, p_slot integer) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT hashtextextended(p_queue_id::text || ':' || p_group COLLATE "C", 1000 + p_slot)
$$;

-- Lets one session at a time create or configure a Kafka topic.
CREATE OR REPLACE FUNCTION queen._topic_lock(p_tenant_id uuid, p_topic text) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT hashtextextended(p_tenant_id::text || ':' || p_topic COLLATE "C", 68)
$$;

-- Guards the creation of a pooled partition of an unordered queue. It is only tried.
CREATE OR REPLACE FUNCTION queen._pooled_lock(p_queue_id uuid, p_number integer) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT hashtextextended(p_queue_id::text || ':' || p_number::text COLLATE "C", 21)
$$;

-- Stands in for a foreign key from partitions to their queue. The trigger log_partitions_created takes it in shared
-- mode, or else the queue's row FOR KEY SHARE, so whoever must exclude new partitions needs both. The triggers belong to
-- a migration, which repeats this expression.
CREATE OR REPLACE FUNCTION queen._new_partition_lock(p_queue_id uuid) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT uuid_hash_extended(p_queue_id, -20)
$$;

-- Shows that a cancellation on a queue has not committed. 2_log/progress/cancel_locks.sql describes this lock and the next two.
CREATE OR REPLACE FUNCTION queen._cancellation_lock(p_queue_id uuid) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT uuid_hash_extended(p_queue_id, -2)
$$;

-- Orders cancellations and the pops that deliver from a cursor for the first time. p_id is that of the queue, or for a pop
-- by labels, which could fill the lock table with those, that of the tenant.
CREATE OR REPLACE FUNCTION queen._first_delivery_lock(p_id uuid) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT uuid_hash_extended(p_id, -3)
$$;

-- Guards a message that is being canceled.
CREATE OR REPLACE FUNCTION queen._message_lock(p_partition_id uuid, p_offset bigint) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT uuid_hash_extended(p_partition_id, p_offset)
$$;

-- Takes the place of _message_lock for all messages of a queue, in a transaction that cancels very many.
CREATE OR REPLACE FUNCTION queen._all_messages_lock(p_queue_id uuid) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT queen._message_lock(p_queue_id, -1)
$$;

-- Shows that a transaction may add to a journal. It is held in shared mode, except by a patch and to close a mailbox, and tested
-- with _is_journal_in_use.
CREATE OR REPLACE FUNCTION queen._journal_lock(p_partition_id uuid, p_offset bigint) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT hashint8extended(p_offset, uuid_hash_extended(p_partition_id, -96))
$$;

-- Orders the unique jobs that replace each other under one timer key.
CREATE OR REPLACE FUNCTION queen._timer_lock(p_tenant_id uuid, p_queue text, p_timer_key text) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT hashtextextended((p_queue || E'\x1f' || p_timer_key) COLLATE "C", uuid_hash_extended(p_tenant_id, -95))
$$;

-- Guards a server's row of kafka_servers.
CREATE OR REPLACE FUNCTION queen._kafka_server_lock(p_server_id uuid) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT uuid_hash_extended(p_server_id, -195)
$$;

-- A worker cannot reserve the output of every job that another ack completes. It does not see an ack in hand-written SQL, and
-- in an ordered lease an ack also completes the earlier jobs, whose outputs may be unsent. The output of such a job is
-- awaited: it has a reservation in a row of its own, until the worker's completion arrives, with or without an output.

-- Reports whether a consumer may be the worker of a client library. One in SQL is named after its session; see _new_pop.
CREATE OR REPLACE FUNCTION queen._may_be_worker(p_name text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT p_name COLLATE "C" NOT LIKE '%backend %'
$$;

-- Returns the key of such a row. The offset is padded to the 19 digits of a bigint, so that the keys sort by offset.
CREATE OR REPLACE FUNCTION queen._awaited_key(p_partition_id uuid, p_offset bigint, p_group text) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT concat('awaited/', p_partition_id, '/', lpad(p_offset::text, 19, '0'), '/', p_group)
$$;

/*
 * Awaits the outputs of a worker's jobs up to p_last, or with NULL of its whole lease, unless that lease has stored them.
 * Call it before the ack. It does nothing for a task none of whose definitions has the member jobs, which every
 * worker's has. A NULL p_tenant_id matches any.
 *
 * Locks:     new key-value rows.
 */
CREATE OR REPLACE FUNCTION queen._await_outputs(p_tenant_id uuid, p_partition_id uuid, p_group text, p_lease_id text, p_last bigint)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_first bigint;
    v_last bigint;
    v_leased_at timestamptz;
    v_tenant uuid;
BEGIN
    -- Find the offsets of the lease. They stay NULL unless its consumer may be a worker.
    IF queen._is_open_lease(p_lease_id) THEN
        -- A worker's unordered lease has one job.
        SELECT m."offset", least(m."offset", p_last), m.leased_at INTO v_first, v_last, v_leased_at FROM queen.log_open_messages m
        WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group AND m."offset" = queen._lease_first(p_lease_id)
          AND queen._may_be_worker(m.worker_name);
    ELSE
        SELECT CASE WHEN c.lease_conflated THEN c.batch_end ELSE greatest(c.committed + 1, c.attempt_offset) END,
            least(c.batch_end, p_last), c.lease_acquired_at
        INTO v_first, v_last, v_leased_at FROM queen.log_consumers c
        WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group
          AND (c.worker_id = p_lease_id COLLATE "C" AND queen._may_be_worker(c.worker_name)) IS TRUE;
    END IF;
    -- v_tenant is set only if a definition of the task shows that workers run it in this group.
    IF v_first <= v_last THEN
        SELECT q.tenant_id INTO v_tenant FROM queen.queues q
        WHERE q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = p_partition_id)
          AND (q.tenant_id <> p_tenant_id) IS NOT TRUE AND (
            SELECT bool_or(live.definition ? 'jobs' AND queen._definition_group(live.definition) = p_group)
            FROM queen.task_definitions live WHERE live.tenant_id = q.tenant_id AND live.queue = q.name);
    END IF;
    IF v_tenant IS NOT NULL THEN
        -- The row outlasts the default retention of its job, so that a lost result is reported for as long.
        PERFORM queen._kv_put(v_tenant, 'regent.jobs', queen._awaited_key(p_partition_id, job.at, p_group),
            live.delivery || queen._reservation(p_lease_id, live.expires_at, v_now), v_now + interval '168 hours',
            p_expect => NULL, p_now => v_now)
        FROM generate_series(v_first, v_last) job (at), queen._live_delivery(p_partition_id, p_group, job.at, p_lease_id, v_now) live
        WHERE (
            -- An output that was written since the lease began is this attempt's own.
            SELECT k.updated_at >= v_leased_at FROM queen.kv k
            WHERE k.tenant_id = v_tenant AND k.namespace = 'regent.jobs' AND k.key = queen._output_key(p_partition_id, job.at, p_group)
        ) IS NOT TRUE;
    END IF;
END $$;

/*
 * Records that a worker has sent all outputs of its lease up to p_last. A NULL p_tenant_id matches any.
 *
 * Locks:     the key-value rows, SKIP LOCKED, because they come first in the lock order.
 */
CREATE OR REPLACE FUNCTION queen._end_awaiting(p_tenant_id uuid, p_partition_id uuid, p_lease_id text, p_last bigint) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_tenant uuid := coalesce(p_tenant_id, (SELECT o.tenant_id FROM queen._owner(p_partition_id) o));
    -- The range of keys covers all offsets up to p_last, or for an open lease only that one. '' and '~' are the bounds for the group.
    v_low text COLLATE "C" := queen._awaited_key(p_partition_id, CASE WHEN queen._is_open_lease(p_lease_id) THEN p_last ELSE 0 END, '');
    v_high text COLLATE "C" := queen._awaited_key(p_partition_id, p_last, '~');
BEGIN
    DELETE FROM queen.kv k WHERE k.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.kv x
        WHERE x.tenant_id = v_tenant AND x.namespace = 'regent.jobs' AND x.key >= v_low AND x.key < v_high
          AND x.value ->> 'reserved_by' = p_lease_id COLLATE "C"
        FOR UPDATE SKIP LOCKED));
END $$;

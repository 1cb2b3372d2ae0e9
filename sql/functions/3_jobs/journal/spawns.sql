-- The parts of log_spawn_jobs_v1.

/*
 * Returns the options of the children of a spawn, with a header that names their parent, and with its priority.
 *
 * A child belongs to one parent, so nothing may make it the duplicate or replacement of another job. An item's id therefore
 * gets a suffix that is unique to the spawn, and it has no debounce key.
 */
CREATE OR REPLACE FUNCTION queen._child_options(r_job queen._held_job, r_spawn queen.job_spawns, p_options jsonb) RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
DECLARE
    -- It includes the time of the entry, so a spawn that starts afresh after a rewind gives its children new ids.
    v_spawn_identity text := (
        SELECT concat_ws('/', e.partition_id, e."offset", extract(epoch FROM e.created_at), to_json(e.name))
        FROM queen._entry(r_spawn.partition_id, r_spawn."offset", 'spawn', r_spawn.name, 0) e);
    r_parent record;
BEGIN
    -- Find the parent's reference, and its priority unless the children's queue is ordered.
    SELECT queen._encode_reference(q.name, p.name, queen._id_at(p.id, p.log_start, r_job."offset"), r_job."offset",
        p_deliver_at => NULL) AS reference,
        (SELECT nullif(m.headers[queen._frame_position(m, r_job."offset")]::json ->> 'regent-priority', 'normal')
         FROM queen._segment_at(p.id, r_job."offset") m, queen._named_queue(r_job.tenant_id, r_spawn.queue) c
         WHERE NOT c.ordered) AS priority
    INTO r_parent FROM queen.log_partitions p, LATERAL (SELECT x.name FROM queen.queues x WHERE x.id = p.queue_id OFFSET 0) q
    WHERE p.id = r_job.partition_id;
    RETURN (
        SELECT coalesce(jsonb_agg(option.value - '{generatedId,debounceKey}'::text[] || jsonb_strip_nulls(jsonb_build_object(
            -- Only an id of many kilobytes makes the reference too long for a header.
            'headers', coalesce(nullif(option.value -> 'headers', 'null'), '{}')
                || jsonb_build_object('regent-parent', CASE WHEN length(r_parent.reference) <= 2000 THEN r_parent.reference END),
            -- For example, order-7 becomes order-7@ followed by 20 hexadecimal digits. A generated id is unique already.
            'transactionId', CASE WHEN NOT option.value ? 'generatedId'
                THEN left(given.id, 100) || '@'
                    || left(replace(queen._hash_uuid(v_spawn_identity || given.id)::text, '-', ''), 20) END,
            -- A child with a priority or a key of its own does not inherit one.
            'priority', CASE WHEN r_parent.priority IN ('high', 'low')
                AND coalesce(option.value ->> 'priority', option.value #>> '{headers,regent-priority}',
                nullif(option.value ->> 'partition', 'Default')) IS NULL THEN r_parent.priority END))
                    ORDER BY option.ordinality), '[]')
        FROM jsonb_array_elements(p_options) WITH ORDINALITY option, nullif(option.value ->> 'transactionId', '') given (id));
END $$;

/*
 * Creates a spawn if necessary, locks it, and returns it as it is for this lease. Returns NULL fields if it is complete.
 *
 * p_keyed tells whether the items are identified by keyed hashes. A pass is the attempt of one lease to send all items, from 1. items
 * counts those of this pass, and children those of all passes.
 *
 * Raises:    QN400 for an invalid name or p_call; QN409 without the lease, or with detail p_keyed if the earlier items were
 *            identified in the other way; QN413 if the journal is full.
 */
CREATE OR REPLACE FUNCTION queen._lock_spawn(r_job queen._held_job, p_name text, p_queue text, p_keyed boolean, p_call integer)
RETURNS queen.job_spawns
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_entry queen.job_journal;
    r_spawn queen.job_spawns;
BEGIN
    PERFORM queen._check_entry_name(p_name), queen._check_timer_key(p_queue, '-'); -- the latter only validates p_queue
    PERFORM queen._free_spawn_name(r_job, p_name) WHERE queen._is_forgotten(r_job.journal_id, r_job.journal_offset, p_name);
    r_entry.kind := 'spawn';
    r_entry.name := p_name;
    r_entry.state := 'started';
    IF queen._add_entry(r_job.journal_id, r_job.journal_offset, r_entry, 0, p_call) THEN
        INSERT INTO queen.job_spawns (partition_id, "offset", pass, items, children, keyed, name, lease_id, queue)
        VALUES (r_job.journal_id, r_job.journal_offset, 0, 0, 0, p_keyed, p_name, '', p_queue); -- no lease yet, so pass 1 begins below
    END IF;
    SELECT * INTO r_spawn FROM queen.job_spawns x
    WHERE x.partition_id = r_job.journal_id AND x."offset" = r_job.journal_offset AND x.name = p_name COLLATE "C"
    FOR UPDATE;
    -- Check the lease again, because a later run may have taken over while this one waited for the lock.
    PERFORM queen._leased_job(r_job.partition_id, r_job."offset", r_job.lease_id, r_job.consumer_group, r_job.tenant_id);
    IF (SELECT x.state FROM queen._entry(r_job.journal_id, r_job.journal_offset, 'spawn', p_name, 0) x) = 'completed' THEN
        RETURN NULL;
    ELSIF r_spawn.keyed <> p_keyed AND r_spawn.children > 0 THEN
        PERFORM queen._raise('QN409', 'the encryption of the children''s queue has changed during their spawn', 'p_keyed');
    ELSIF r_spawn.lease_id <> r_job.lease_id THEN -- a new lease sends all items again
        r_spawn.pass := r_spawn.pass + 1;
        r_spawn.items := 0;
    END IF;
    r_spawn.keyed := p_keyed;
    r_spawn.queue := p_queue;
    RETURN r_spawn;
END $$;

-- Raises QN400 if a job of an encrypted task is about to get a child whose payload and output would be plaintext.
CREATE OR REPLACE FUNCTION queen._require_encrypted_children(r_job queen._held_job, r_spawn queen.job_spawns) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._raise('QN400', format('task %s is encrypted, so spawn %s cannot have children of task %s, which is not; run: '
        'regent queue configure %s --encryption-enabled, and redrive this job', to_json(q.name), to_json(r_spawn.name), to_json(r_spawn.queue), r_spawn.queue),
        'queue')
    FROM queen.queues q
    WHERE q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = r_job.partition_id)
      AND CASE WHEN q.encryption_enabled THEN NOT queen._is_encrypted(r_job.tenant_id, r_spawn.queue) END;
END $$;

-- Returns the current places of a job and of up to 100 unfinished jobs that wait for it, directly or not. A canceled job waits for
-- its hook.
CREATE OR REPLACE FUNCTION queen._ancestors(p_partition_id uuid, p_offset bigint) RETURNS TABLE (partition_id uuid, at bigint)
LANGUAGE sql STABLE AS $$
    WITH RECURSIVE above (partition_id, at) AS (
        SELECT p_partition_id, p_offset
        UNION
        -- The check of a child or hook leads to its parent's journal, and the parent's own check watches its current message.
        SELECT own.watched_id, own.watched_offset FROM above a
        CROSS JOIN LATERAL (
            SELECT k.partition_id, k."offset" FROM queen.job_checks k
            WHERE k.watched_id = a.partition_id AND k.watched_offset = a.at AND (k.item > 0 OR k.name = 'on_cancel') IS TRUE
            LIMIT 100) parent
        CROSS JOIN LATERAL (
            SELECT k.watched_id, k.watched_offset FROM queen.job_checks k
            WHERE k.partition_id = parent.partition_id AND k."offset" = parent."offset" AND k.name = '' AND k.item = 0
              AND num_nulls(k.watched_id) = 0 LIMIT 1) own
    )
    SELECT * FROM above LIMIT 101 -- the job and 100 ancestors
$$;

-- Reports whether a job or one of its ancestors has the unique key of one of its children in a queue.
CREATE OR REPLACE FUNCTION queen._ancestor_has_key(r_job queen._held_job, p_queue_id uuid, p_jobs queen._new_job[]) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_keys text[] := ARRAY(SELECT c.unique_key FROM unnest(p_jobs) c WHERE c.unique_key IS NOT NULL);
BEGIN
    RETURN v_keys <> '{}' AND EXISTS (
        SELECT FROM queen._ancestors(r_job.partition_id, r_job."offset") a
        WHERE CASE WHEN (SELECT o.queue_id FROM queen._owner(a.partition_id) o) = p_queue_id THEN
            (SELECT queen._unique_key(s.headers[queen._frame_position(s, a.at)]) FROM queen._segment_at(a.partition_id, a.at) s)
                = ANY (v_keys) END);
END $$;

/*
 * Records stored jobs as the next children of a spawn, and watches them and their parent. A duplicate is the child of an
 * earlier item with the same id, and may be ending.
 *
 * The three arrays are parallel: the jobs, their keys in job_child_keys, and the results of storing them.
 *
 * Raises:    QN400 for a child that could never run, because an ancestor has its unique key or precedes it in an ordered partition.
 */
CREATE OR REPLACE FUNCTION queen._watch_children(r_job queen._held_job,
    r_spawn queen.job_spawns, p_jobs queen._new_job[], p_keys uuid[],
    p_stored queen.enqueued_job_v2[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_child_queue record;
    v_is_blocked boolean;
BEGIN
    SELECT q.id, q.ordered INTO r_child_queue FROM queen._named_queue(r_job.tenant_id, r_spawn.queue) q;
    -- A delayed child has no offset (at) yet, so its timer is watched instead.
    WITH children AS MATERIALIZED (
        -- job.item counts from 0 within the chunk. A duplicate is watched where its original is now.
        SELECT r_spawn.children + job.item + 1 AS item, job.key, job.reference, job.duplicate,
            job.due_at, parsed.partition, parsed.transaction_id,
            coalesce((original.status)."offset", parsed."offset") AS at,
            coalesce((original.status).partition_id,
                (SELECT p.id FROM queen._named_partition(r_child_queue.id, parsed.partition) p)) AS partition_id
        FROM (
            SELECT (u.e).item, (u.e).reference, (u.e).duplicate, u.key,
                least((u.job).expires_at, (u.job).deliver_at + interval '1 minute') AS due_at
            FROM (SELECT unnest(p_stored) AS e, unnest(p_keys) AS key, unnest(p_jobs) AS job) u
        ) job
        CROSS JOIN LATERAL queen._parse_reference(job.reference) parsed
        CROSS JOIN LATERAL (
            SELECT CASE WHEN job.duplicate THEN queen._job_status(r_job.tenant_id, job.reference, p_group => NULL) END
            OFFSET 0) original (status)
    ), listed AS (
        INSERT INTO queen.job_children (partition_id, "offset", key, item, follows, name, reference)
        SELECT r_spawn.partition_id, r_spawn."offset", child.key, child.item, NOT child.duplicate, r_spawn.name, child.reference
        FROM children child
    ), watched AS (
        INSERT INTO queen.job_checks (partition_id, "offset", name, item, watched_id, watched_offset, due_at)
        SELECT r_spawn.partition_id, r_spawn."offset", r_spawn.name, child.item,
            CASE WHEN child.at IS NULL THEN queen._timer_place() ELSE child.partition_id END,
            coalesce(child.at, queen._job_hash(r_job.tenant_id, r_spawn.queue, child.partition, child.transaction_id)),
            -- A duplicate may have ended already. Any other is checked when it expires, a minute after its delay, or in an hour.
            CASE WHEN child.duplicate THEN now() ELSE least(child.due_at, now() + interval '1 hour') END
        FROM children child
    ), above AS MATERIALIZED (
        SELECT * FROM queen._ancestors(r_job.partition_id, r_job."offset")
    )
    -- A child could never run if it is one of its ancestors, or follows one in an ordered partition, as a delayed one will.
    SELECT bool_or(child.at = ancestor.at OR (r_child_queue.ordered AND (child.at < ancestor.at) IS NOT TRUE)) INTO v_is_blocked
    FROM children child JOIN above ancestor ON ancestor.partition_id = child.partition_id;
    IF v_is_blocked OR queen._ancestor_has_key(r_job, r_child_queue.id, p_jobs) THEN
        PERFORM queen._raise('QN400',
            format('a child of spawn %s has the task and key of its parent or another ancestor, so it could never run',
            to_json(r_spawn.name)), 'jobs');
    END IF;
    -- Watch the parent, for its cancellation. The check is due at once, because one may have committed that could not see it.
    INSERT INTO queen.job_checks (partition_id, "offset", watched_id, watched_offset)
    SELECT r_spawn.partition_id, r_spawn."offset", r_job.partition_id, r_job."offset"
    WHERE NOT EXISTS (SELECT FROM queen._watchers(r_job.partition_id, r_job."offset", r_job."offset") w WHERE w.name = '');
END $$;

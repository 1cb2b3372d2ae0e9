-- The reference of a timer has its queue, partition, transaction id and time; see 3_jobs/jobs/locate.sql. When the timer is gone, a
-- row of log_timer_outcomes, its *outcome*, tells where its message is or that it was canceled.

-- Returns the hash that identifies a delayed job while it has no offset: in log_timer_outcomes, and under _timer_place.
CREATE OR REPLACE FUNCTION queen._job_hash(p_tenant_id uuid, p_queue text, p_partition text, p_id text) RETURNS bigint
LANGUAGE sql STABLE AS $$
    SELECT hashtextextended(concat_ws(E'\x1f', p_tenant_id, p_queue, p_partition, p_id) COLLATE "C", 95) -- stored hashes depend on this seed
$$;

-- Returns when the functions of release 5 or earlier were replaced, or NULL if this installation never had them.
CREATE OR REPLACE FUNCTION queen._upgraded_at() RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT min(f.applied_at) FILTER (WHERE f.release > 5) FROM queen.schema_functions f HAVING min(f.release) <= 5);
END $$;

-- Returns the times in the references of a timer and of those that it has replaced, newest first. Release 5 did not
-- record the latter, so infinity stands for them.
CREATE OR REPLACE FUNCTION queen._timer_times(r_timer queen.log_timers) RETURNS timestamptz[]
LANGUAGE sql STABLE AS $$
    SELECT date_trunc('milliseconds', r_timer.deliver_at) || coalesce(r_timer.earlier_times,
        CASE WHEN r_timer.updated_at > r_timer.created_at AND r_timer.updated_at < queen._upgraded_at()
            THEN '{infinity}'::timestamptz[] END)
$$;

/*
 * Records where a push has stored some of its items, or found their duplicates. p_counts has the number of items in each
 * of its groups, and the items count from 1. p_state is fired if the times are those of the references, or else spooled.
 *
 * Locks:     the caller holds the partitions.
 */
CREATE OR REPLACE FUNCTION queen._record_places(p_rows queen.push_row[], p_counts integer[], p_jobs queen._timed_job[], p_state text)
RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
DECLARE
    r_pushed queen.push_row;
    v_ends integer[] := queen._running_sums(p_counts);
    v_item integer;
    v_ids uuid[] := array_fill(NULL::uuid, ARRAY[v_ends[cardinality(v_ends)]]);
    v_offsets bigint[] := array_fill(NULL::bigint, ARRAY[cardinality(v_ids)]);
BEGIN
    -- Find the partition and offset of each item. A row lists its items in items, or else has frames of them from first_item on.
    -- These positions count from 0 within the group grp, which follows the v_ends[grp] items of the earlier groups.
    FOREACH r_pushed IN ARRAY p_rows LOOP
        CONTINUE WHEN r_pushed.status NOT IN ('queued', 'duplicate');
        FOR v_frame IN 1..coalesce(cardinality(r_pushed.items), r_pushed.frames) LOOP
            v_item := coalesce(v_ends[r_pushed.grp], 0) + coalesce(r_pushed.items[v_frame], r_pushed.first_item + v_frame - 1) + 1;
            v_ids[v_item] := r_pushed.partition_id;
            v_offsets[v_item] := CASE WHEN r_pushed.status = 'queued' THEN r_pushed.base_offset + v_frame - 1
                ELSE r_pushed.item_offsets[v_frame] END;
        END LOOP;
    END LOOP;
    -- Retention has passed the original of some duplicates, and would not come back for their rows.
    INSERT INTO queen.log_timer_outcomes (job_hash, deliver_at, state, partition_id, "offset", scheduled_at)
    SELECT job.job_hash, job.deliver_at, p_state, v_ids[job.item], v_offsets[job.item], job.scheduled_at FROM unnest(p_jobs) job
    WHERE (SELECT p.log_start <= v_offsets[job.item] OR queen._job_goes_on(p.id, v_offsets[job.item])
           FROM queen.log_partitions p WHERE p.id = v_ids[job.item])
    ON CONFLICT DO NOTHING;
    -- Move the signals that the jobs received as timers to the journals of their messages.
    PERFORM queen._follow_fired(array_agg(f.job_hash), array_agg(v_ids[f.item]), array_agg(v_offsets[f.item]))
    FROM (SELECT DISTINCT job.job_hash, job.item FROM unnest(p_jobs) job
        WHERE p_state = 'fired' AND v_offsets[job.item] IS NOT NULL) f;
END $$;

-- Returns how long after its time a canceled timer is remembered: a week, or as long as its queue keeps finished jobs.
CREATE OR REPLACE FUNCTION queen._canceled_timer_retention(p_tenant_id uuid, p_queue text) RETURNS interval
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN make_interval(secs => greatest(7 * 86400, (
        SELECT x.completed_retention_seconds FROM queen._named_queue(p_tenant_id, p_queue) q JOIN queen.queues x ON x.id = q.id)));
END $$;

-- Records that a timer has been canceled.
CREATE OR REPLACE FUNCTION queen._record_canceled_timer(r_timer queen.log_timers) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.log_timer_outcomes (job_hash, deliver_at, state, expires_at)
    SELECT queen._job_hash(r_timer.tenant_id, r_timer.queue, r_timer.partition, r_timer.transaction_id), t.at, 'canceled',
        greatest(r_timer.deliver_at, clock_timestamp()) + queen._canceled_timer_retention(r_timer.tenant_id, r_timer.queue)
    FROM unnest(queen._timer_times(r_timer)) t (at)
    ON CONFLICT DO NOTHING;
    IF r_timer.key_role = 'awaits' THEN
        PERFORM queen._wake_first_waiter(r_timer);
    END IF;
    -- Deal with the job's signals and with a parent that waits for it. There is no dead letter.
    PERFORM queen._follow_ended_timer(queen._job_hash(r_timer.tenant_id, r_timer.queue, r_timer.partition, r_timer.transaction_id),
        r_letter => NULL);
    PERFORM queen._record_task_event(q.id, 'canceled', 1) FROM queen._named_queue(r_timer.tenant_id, r_timer.queue) q;
END $$;

-- Deletes up to p_max_rows expired outcomes of canceled timers, and returns their number. Locks them SKIP LOCKED.
CREATE OR REPLACE FUNCTION queen._forget_canceled_timers(p_max_rows integer) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_count integer;
BEGIN
    DELETE FROM queen.log_timer_outcomes o WHERE o.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.log_timer_outcomes x WHERE x.expires_at < now()
        ORDER BY x.expires_at LIMIT p_max_rows FOR UPDATE SKIP LOCKED));
    GET DIAGNOSTICS v_count = ROW_COUNT;
    RETURN v_count;
END $$;

-- Deletes a timer that the caller holds, and lets its references lead to the message that has replaced it. Their outcomes get no
-- scheduled_at, so that the time at which that message was requested stays the same.
CREATE OR REPLACE FUNCTION queen._replace_timer(p_timer tid, p_partition_id uuid, p_offset bigint) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_timer queen.log_timers;
    v_hash bigint;
BEGIN
    DELETE FROM queen.log_timers t WHERE t.ctid = p_timer RETURNING * INTO r_timer;
    v_hash := queen._job_hash(r_timer.tenant_id, r_timer.queue, r_timer.partition, r_timer.transaction_id);
    INSERT INTO queen.log_timer_outcomes (job_hash, deliver_at, state, partition_id, "offset")
    SELECT v_hash, unnest(queen._timer_times(r_timer)), 'fired', p_partition_id, p_offset
    ON CONFLICT DO NOTHING;
    PERFORM queen._follow_fired(ARRAY[v_hash], ARRAY[p_partition_id], ARRAY[p_offset]);
END $$;

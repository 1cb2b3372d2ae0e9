-- The functions in this file are the smaller parts of repair_clock_v1. A period that began after p_now, such as a lease,
-- begins again at p_now, so that it never ends early.

-- Makes the maintenance tasks due that last ran in the future, and ends their claims. The fence keeps a holder that is
-- still running from doing harm. A sink's runs are at most minutes apart.
CREATE OR REPLACE FUNCTION queen._repair_maintenance_times(p_now timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    UPDATE queen.maintenance_leases l
    SET next_due_at = least(l.next_due_at, p_now), lease_until = NULL, holder = NULL,
        last_start_at = CASE WHEN l.last_start_at > p_now THEN p_now ELSE l.last_start_at END,
        last_end_at = CASE WHEN l.last_end_at > p_now THEN p_now ELSE l.last_end_at END
    -- The task has run in the future, or is due or claimed for longer than its period explains.
    WHERE greatest(l.last_start_at, l.last_end_at) > p_now
       OR l.next_due_at > p_now + queen._maintenance_period(l.period_ms) + interval '5 minutes'
       OR l.lease_until > p_now + queen._maintenance_lease_ms(l.period_ms, p_renews => false) * interval '1 ms';
END $$;

/*
 * Creates the cursors that registrations in the future have left out, in the partitions whose times the repair changes.
 * Call it first, because these positions follow from the times; see dormant_partitions.sql.
 *
 * Locks:     the caller has called _stop_writers, so nobody else creates a cursor. The subscriptions FOR SHARE.
 */
CREATE OR REPLACE FUNCTION queen._keep_future_positions(p_now timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_ids uuid[] := ARRAY(
        SELECT m.id FROM queen.consumer_groups_metadata m
        WHERE m.passed_before IS NOT NULL AND greatest(m.created_at, m.passed_before) > p_now
        ORDER BY m.id FOR SHARE);
BEGIN
    PERFORM queen._create_cursors(m.consumer_group, array_agg(p.id), array_agg(queen._unstarted_position(m, p.id)))
    FROM queen.consumer_groups_metadata m
    JOIN queen.log_partitions p ON p.queue_id = m.queue_id
        AND p.last_write_at >= queen._watermark_bound(date_trunc('second', p_now))
    WHERE m.id = ANY (v_ids)
      AND NOT EXISTS (SELECT FROM queen.log_consumers c WHERE c.partition_id = p.id AND c.consumer_group = m.consumer_group)
    GROUP BY m.consumer_group;
END $$;

/*
 * Repairs scan watermarks, subscriptions, leases, back-offs and activity.
 *
 * Locks:     the changed rows. Cursors, open messages and activity SKIP LOCKED, because their holders may be waiting
 *            for this call.
 */
CREATE OR REPLACE FUNCTION queen._repair_group_times(p_now timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    UPDATE queen.consumer_watermarks w SET last_empty_scan_at = date_trunc('second', p_now), last_empty_scan_id = DEFAULT
    WHERE w.last_empty_scan_at > p_now;
    PERFORM queen._repair_cursor_times(p_now);
    -- The length of a hold is not stored. If it ends too early, the next job that is refused sets it again.
    PERFORM queen._lift_holds(h.queue_id, h.consumer_group) FROM queen.held_groups h WHERE h.last_set_at > p_now;
    -- A lease keeps its length, and the stored position of the group's search is dropped.
    UPDATE queen.group_activity a
    SET last_active_at = p_now, leased_until = a.leased_until - (a.last_active_at - p_now), round_started_at = NULL,
        scan_held = NULL, scan_write_at = NULL, scan_stamp = NULL
    WHERE a.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.group_activity x WHERE x.last_active_at > p_now AND isfinite(x.last_active_at)
        FOR NO KEY UPDATE SKIP LOCKED));
    -- A subscription time that is not after the registration was read from the clock. A later one is the user's choice.
    UPDATE queen.consumer_groups_metadata m
    SET subscription_timestamp = CASE WHEN m.subscription_timestamp BETWEEN p_now AND m.created_at THEN p_now
            ELSE m.subscription_timestamp END,
        created_at = least(m.created_at, p_now),
        cursors_deleted_at = CASE WHEN m.cursors_deleted_at > p_now THEN p_now ELSE m.cursors_deleted_at END,
        passed_before = CASE WHEN m.passed_before > p_now THEN date_trunc('second', p_now) ELSE m.passed_before END,
        replay_from = CASE WHEN m.replay_from > p_now THEN p_now ELSE m.replay_from END
    WHERE greatest(m.created_at, m.cursors_deleted_at, m.passed_before) > p_now;
    UPDATE queen.label_subscriptions l
    SET subscription_timestamp = CASE l.subscription_mode WHEN 'new' THEN least(l.subscription_timestamp, p_now)
            ELSE l.subscription_timestamp END,
        subscribed_at = p_now
    WHERE l.subscribed_at > p_now;
    UPDATE queen.group_resets r SET since = CASE WHEN r.since > p_now THEN p_now ELSE r.since END, mark = NULL
    WHERE r.started_at > p_now;
    UPDATE queen.deleted_groups d SET deleted_at = p_now WHERE d.deleted_at > p_now;
    UPDATE queen.former_subscriptions f SET expires_at = p_now + queen._return_period()
    WHERE f.expires_at > p_now + queen._return_period();
    UPDATE queen.queue_definitions d SET expires_at = p_now + queen._return_period()
    WHERE d.expires_at > p_now + queen._return_period();
    UPDATE queen.task_definitions t
    SET last_seen_at = p_now, reported_at = CASE WHEN t.reported_at > p_now THEN p_now ELSE t.reported_at END,
        reported_since = CASE WHEN t.reported_since > p_now THEN p_now ELSE t.reported_since END
    WHERE t.last_seen_at > p_now;
    UPDATE queen.task_definitions t SET retired_at = p_now WHERE t.retired_at > p_now;
    DELETE FROM queen.workers w WHERE w.reported_at > p_now; -- those that are running report again
END $$;

-- Repairs queues, arrivals, ids, dead letters, checks, keys and the positions of maintenance. Timers and waits stay, because their time may have
-- been given as an absolute one. So do counters that existed before, because an increment does not renew their expiry.
CREATE OR REPLACE FUNCTION queen._repair_other_times(p_now timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- ids_recorded_from is the time since which a task's ids are in job_ids. NULL stands for the upgrade that added that table.
    UPDATE queen.queues q
    SET created_at = least(q.created_at, p_now),
        deleted_at = CASE WHEN q.deleted_at > p_now THEN p_now ELSE q.deleted_at END,
        ids_recorded_from = CASE WHEN coalesce(q.ids_recorded_from, queen._ids_upgraded_at()) > p_now
            THEN p_now ELSE q.ids_recorded_from END
    WHERE greatest(q.created_at, q.deleted_at,
        CASE WHEN q.records_completions THEN coalesce(q.ids_recorded_from, queen._ids_upgraded_at()) END) > p_now;
    -- _arrivals_since would miss the later arrivals. enqueued_at stays, because references contain it.
    UPDATE queen.arrivals a SET began_at = p_now
    WHERE a.ctid = ANY (ARRAY(SELECT x.ctid FROM queen.arrivals x WHERE x.began_at > p_now FOR UPDATE SKIP LOCKED));
    UPDATE queen.job_ids k SET stored_at = CASE WHEN k.stored_at > p_now THEN p_now ELSE k.stored_at END, checked_at = p_now,
        released_at = CASE WHEN k.released_at = k.stored_at THEN least(k.stored_at, p_now) ELSE k.released_at END
    WHERE k.checked_at > p_now; -- which is never before stored_at
    UPDATE queen.log_dlq d SET failed_at = p_now WHERE d.failed_at > p_now;
    -- The row does not show whether its time is that of a repetition, and an early check does no harm.
    UPDATE queen.job_checks k SET due_at = p_now, since = least(k.since, p_now)
    WHERE k.ctid = ANY (ARRAY(SELECT x.ctid FROM queen.job_checks x WHERE x.due_at > p_now AND isfinite(x.due_at) FOR UPDATE SKIP LOCKED));
    -- A key keeps its time to live. A number whose key is older than p_now may be a counter, and is left alone.
    UPDATE queen.kv k
    SET expires_at = k.expires_at - (k.updated_at - p_now), updated_at = p_now, created_at = least(k.created_at, p_now)
    WHERE k.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.kv x
        WHERE x.updated_at > p_now AND (x.created_at > p_now OR jsonb_typeof(x.value) <> 'number')
        FOR NO KEY UPDATE SKIP LOCKED));
    -- Maintenance would take these rows for recent changes until the clock has reached them.
    UPDATE queen.queue_changes c SET changed_at = p_now WHERE c.changed_at > p_now;
    DELETE FROM queen.lease_changes c WHERE c.changed_at > p_now + interval '1 minute';
    UPDATE queen.retention_history h SET executed_at = p_now WHERE h.executed_at > p_now;
    DELETE FROM queen.maintenance_scans s WHERE s.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.maintenance_scans x WHERE greatest(x.scanned_to, x.started_at) > p_now
        FOR UPDATE SKIP LOCKED));
END $$;

-- stats_history has a series for the system, and for each tenant, queue and group. A step is one interval of a series at one
-- resolution. The system has a row for every step, which holds only its times. The others have a row only for the steps in which
-- they changed, with the traffic in the step (pushed, consumed) and the backlog before it (pending, dead letters, oldest message).

-- Lists the resolutions of queen.stats_history and how long each is kept.
CREATE OR REPLACE FUNCTION queen._history_resolutions() RETURNS TABLE (step_seconds integer, kept_seconds integer)
LANGUAGE sql IMMUTABLE AS $$
    VALUES (10, 1200), (60, 7200), (900, 86400) -- for 20 minutes, 2 hours and a day
$$;

/*
 * Records a refresh in the system's steps of the history, and deletes expired steps. p_seconds is the time since the
 * previous refresh.
 *
 * Locks:     the caller holds the task's advisory lock.
 */
CREATE OR REPLACE FUNCTION queen._add_history_step(p_at timestamptz, p_seconds double precision) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    DELETE FROM queen.stats_history h WHERE h.expires_at < p_at;
    INSERT INTO queen.stats_history AS h
    SELECT 'system' AS stat_type, 'global' AS stat_key, r.step_seconds, b.at AS step_at, p_at AS counted_at,
        b.at + (r.kept_seconds + r.step_seconds) * interval '1 s' AS expires_at, p_seconds AS seconds,
        0 AS pushed, 0 AS consumed, 0 AS pending_before, 0 AS dead_letters_before, NULL AS oldest_pending_before
    FROM queen._history_resolutions() r
    CROSS JOIN LATERAL (SELECT date_bin(r.step_seconds * interval '1 s', p_at, 'epoch') AS at) b
    ON CONFLICT ON CONSTRAINT stats_history_pkey DO UPDATE SET counted_at = p_at, seconds = h.seconds + p_seconds;
END $$;

-- Returns the stat_key of a group in queen.stats_history. The name is hashed, because it may be too long for the index.
CREATE OR REPLACE FUNCTION queen._group_history_key(p_queue_id uuid, p_group text) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT encode(substr(sha256(uuid_send(p_queue_id) || convert_to(p_group, 'UTF8')), 1, 16), 'hex')
$$;

/*
 * Adds the differences between r_counts and queen.stats to the history, and those between the former rows of the counted
 * queues' groups and queen.group_stats. Traffic is the increase of sums over partitions, so an interval in which
 * partitions were deleted is undercounted.
 *
 * The traffic of a queue that was outdated is spread evenly over the steps since its previous count, and its backlog is
 * interpolated. Its tenant gets a row in each of those steps in advance, because only then is the backlog of its other
 * queues known. In those rows the age of the outdated queue's backlog stays as it was counted.
 *
 * The backlog of a task is without its canceled and expired jobs. Those are counted later in the refresh, so a task that has
 * pending messages is recorded whenever it is counted.
 *
 * When it is called, queen.stats still has the previous counts and r_counts the new ones. For groups, r_former has the previous
 * counts and queen.group_stats the new ones. p_outdated are the queues that have changed but were not counted in this refresh, and
 * p_previous is the time of the previous refresh. The parts of the statement are:
 *
 *   queue    each queue with its previous values, its new_ values and its traffic in the seconds between them
 *   subject  the same for the queues and groups that changed; lag and new_lag are the age of the backlog in seconds
 *   step     the steps of time that those seconds overlap
 *   share    the part of each subject's change that falls into each step
 *   change   the shares, and their sums for each tenant
 *
 * Locks:     the caller holds the task's advisory lock.
 * Bounds:    reads all queues and groups; writes one row per step for each group, queue and tenant that changed.
 */
CREATE OR REPLACE FUNCTION queen._store_history(
    r_counts queen.queue_count_row[],
    r_former queen.group_stats[],
    p_outdated uuid[],
    p_deleted uuid[],
    p_previous timestamptz,
    p_at timestamptz
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- Lookups cost less than joins with all queues and groups. The keys are a queue's id, and that id followed by a group.
    v_unpassed jsonb := (SELECT jsonb_object_agg(u.queue_id, u.jobs) FROM queen._unpassed_jobs() u);
    v_unfinished jsonb := (SELECT jsonb_object_agg(k.queue_id || k.consumer_group, queen._sum_unfinished(k)) FROM queen.task_counts k);
BEGIN
    WITH queue AS MATERIALIZED (
        SELECT
            stats.stat_key, stats.tenant_id, stats.pending_messages - derived.unpassed AS pending,
            stats.dead_letter_messages AS dead, stats.oldest_pending_at AS oldest, stats.last_computed_at, derived.seconds,
            recount.pending - least(derived.unpassed, recount.pending) AS new_pending,
            stats.max_lag_seconds AS lag, queen._lag_seconds(recount.oldest_pending_at, p_at) AS new_lag,
            greatest(recount.pushed - stats.pushed_total, 0) AS pushed,
            coalesce(round(consumers.rate * derived.seconds), 0) AS consumed,
            recount.queue_id AS counted_id, stats.queue_id = ANY (p_outdated) AS outdated,
            stats.queue_id = ANY (p_deleted) OR (recount.queue_id IS NOT NULL AND (
                consumers.rate > 0 -- something was consumed
                OR (recount.pending > 0 AND stats.queue_id IN (SELECT k.queue_id FROM queen.task_counts k)) -- a task with a backlog
                OR (stats.pushed_total, stats.pending_messages, stats.dead_letter_messages, stats.oldest_pending_at)
                    IS DISTINCT FROM (recount.pushed, recount.pending, recount.dead, recount.oldest_pending_at))) AS changed
        FROM queen.stats
        LEFT JOIN unnest(r_counts) recount ON recount.queue_id = stats.queue_id
        LEFT JOIN (
            SELECT x.queue_id, sum(x.consumed_per_second) AS rate FROM queen.group_stats x
            WHERE x.consumed_per_second > 0
            GROUP BY x.queue_id
        ) consumers ON consumers.queue_id = recount.queue_id
        CROSS JOIN LATERAL (
            SELECT queen._seconds_between(stats.last_computed_at, p_at) AS seconds,
                coalesce((v_unpassed -> stats.stat_key)::bigint, 0) AS unpassed
        ) derived
        WHERE stats.stat_type = 'queue'
    ),
    subject AS MATERIALIZED (
        SELECT 'queue' AS stat_type, q.stat_key, q.tenant_id, q.seconds, q.pushed, q.consumed, q.dead, q.pending,
            q.new_pending, q.oldest, q.lag, q.new_lag
        FROM queue q WHERE q.changed
        UNION ALL
        SELECT 'group' AS stat_type, queen._group_history_key(queue_id, consumer_group) AS stat_key, queue.tenant_id, queue.seconds,
            0 AS pushed, coalesce(round(latest.consumed_per_second * queue.seconds), 0) AS consumed, 0 AS dead,
            coalesce(former.lag, 0) - unpassed.jobs AS pending, greatest(latest.lag - unpassed.jobs, 0) AS new_pending,
            former.oldest_pending_at AS oldest, queen._lag_seconds(former.oldest_pending_at, queue.last_computed_at) AS lag,
            queen._lag_seconds(latest.oldest_pending_at, p_at) AS new_lag
        FROM unnest(r_former) former
        FULL JOIN queen.group_stats latest USING (queue_id, consumer_group)
        JOIN queue ON queue.counted_id = queue_id
        CROSS JOIN LATERAL (
            -- The canceled and expired jobs in the lag of a task's group. For any other group, this is 0.
            SELECT greatest(former.lag - (v_unfinished -> (queue_id || consumer_group))::bigint, 0)
        ) unpassed (jobs)
        WHERE latest.consumed_per_second > 0
           OR (latest.lag > 0 AND v_unfinished ? (queue_id || consumer_group)) -- a task with a backlog
           OR (coalesce(former.lag, 0), former.oldest_pending_at)
               IS DISTINCT FROM (coalesce(latest.lag, 0), latest.oldest_pending_at)
    ),
    -- Each step covers the time from start_age to end_age seconds before this refresh.
    step AS MATERIALIZED (
        SELECT t.step_seconds, t.step_at, t.counted_at, t.expires_at, t.seconds,
            date_part('epoch', p_at - t.counted_at) AS end_age,
            date_part('epoch', p_at - t.counted_at) + t.seconds AS start_age
        FROM queen.stats_history t
        WHERE t.stat_type = 'system' AND t.stat_key = 'global' AND t.counted_at <= p_at
          AND date_part('epoch', p_at - t.counted_at)
              < (SELECT greatest(max(q.seconds), 1) FROM subject q)
    ),
    -- from_start and from_end are the fractions of the subject's seconds that lie after the start and the end of the step. If 100
    -- messages were pushed in 40 seconds, the step from 30 to 20 seconds ago has 0.75 and 0.5, and gets 75 - 50 of them.
    -- Rounding the share at both ends of a step keeps the sum over all steps exact.
    share AS MATERIALIZED (
        SELECT q.stat_type, q.stat_key, q.tenant_id, q.dead, t.step_seconds, t.step_at,
            round(q.pushed * f.from_start) - round(q.pushed * f.from_end) AS pushed,
            round(q.consumed * f.from_start) - round(q.consumed * f.from_end) AS consumed,
            q.pending + coalesce(round((q.new_pending - q.pending) * (1 - f.from_start)), 0) AS pending,
            -- The step that contains the previous count has its value. In later ones, the age is interpolated.
            CASE WHEN t.start_age > q.seconds - 0.001 THEN q.oldest
                WHEN q.lag + q.new_lag > 0
                THEN p_at - (t.start_age + q.new_lag + (q.lag - q.new_lag) * f.from_start) * interval '1 s'
            END AS oldest
        FROM subject q
        JOIN step t ON t.end_age < q.seconds
        CROSS JOIN LATERAL (SELECT least(t.start_age / q.seconds, 1) AS from_start, t.end_age / q.seconds AS from_end) f
    ),
    change AS (
        SELECT h.stat_type, h.stat_key, h.step_seconds, h.step_at, h.pushed, h.consumed, h.pending, h.dead, h.oldest
        FROM share h
        UNION ALL
        SELECT 'tenant', tenant_id::text, h.step_seconds, h.step_at, h.pushed, h.consumed, b.pending, b.dead, b.oldest
        FROM (
            SELECT u.tenant_id, u.step_seconds, u.step_at, sum(u.pushed) AS pushed, sum(u.consumed) AS consumed
            FROM (
                SELECT x.tenant_id, x.step_seconds, x.step_at, x.pushed, x.consumed FROM share x
                WHERE x.stat_type = 'queue'
                UNION ALL
                -- A tenant with an outdated queue gets a row in the current steps.
                SELECT q.tenant_id, t.step_seconds, t.step_at, 0 AS pushed, 0 AS consumed
                FROM (SELECT DISTINCT x.tenant_id FROM queue x WHERE x.outdated) q
                JOIN step t ON t.end_age = 0
            ) u
            GROUP BY u.tenant_id, u.step_seconds, u.step_at
        ) h
        JOIN (
            SELECT q.tenant_id, sum(q.pending) AS pending, sum(q.dead) AS dead,
                min(queen._clamp_time(q.oldest) + greatest(p_previous - q.last_computed_at, '0')) AS oldest
            FROM queue q GROUP BY q.tenant_id
        ) b USING (tenant_id)
    )
    INSERT INTO queen.stats_history AS h
    SELECT c.stat_type, c.stat_key, step_seconds, step_at, t.counted_at, t.expires_at, t.seconds, c.pushed, c.consumed,
        c.pending, c.dead, c.oldest
    FROM change c
    JOIN step t USING (step_seconds, step_at)
    ON CONFLICT ON CONSTRAINT stats_history_pkey DO UPDATE
    SET counted_at = EXCLUDED.counted_at, seconds = EXCLUDED.seconds, pushed = h.pushed + EXCLUDED.pushed,
        consumed = h.consumed + EXCLUDED.consumed;
END $$;

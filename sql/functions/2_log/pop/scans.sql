-- A scan is a SQL cursor that returns a _batch for each partition that is ready for a group, and locks the group's
-- cursor in it. Partitions whose cursor another transaction has locked are left out. A scan reads and locks only as
-- much as its caller fetches, with two to four index lookups for each partition that it visits.
--
-- Each scan looks at the group's cursor twice. The first look takes no lock, and passes over the partitions that are
-- not ready. The second locks the cursor and checks it again, because another pop may have leased it in between.
-- _first_ready, _claim_one and _claim_unordered repeat the conditions of the scans, and must change with them.

-- Scans the given distinct partitions in order. If p_listed_at is given, one is left out if it has been served since
-- its element of that array. One without a cursor is included even if it is empty, so that the group starts there now.
CREATE OR REPLACE FUNCTION queen._scan_list(
    r_pop queen._pop_request,
    p_ids uuid[],
    p_listed_at timestamptz[] DEFAULT NULL
) RETURNS refcursor
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_scan refcursor;
    v_now timestamptz := clock_timestamp();
BEGIN
    OPEN v_scan NO SCROLL FOR
    SELECT s.id, s.name, s.log_start, s.head_offset, s.has_gaps,
           greatest(c.committed + 1, s.log_start) AS first_offset, NULL::bigint AS last_offset,
           NULL::integer AS messages, false AS isolated,
           c.ctid, c.committed, c.skipped, c.attempt_offset, c.attempt_end, c.attempt_count, s.locker,
           s.listed_at, s.visited, NULL::timestamptz AS last_write_at, NULL::timestamptz AS last_stamp, c.handling,
           c.next_due, NULL::text AS kind, NULL::integer AS leases, c.may_be_canceled, NULL::integer AS max_messages,
           NULL::integer AS max_leases, c.after_expiry
    FROM (
        SELECT o.id, o.name, o.log_start, o.head_offset, o.has_gaps, o.committed, o.locker, u.listed_at, u.visited
        FROM (
            SELECT unnest(p_ids) AS id, unnest(p_listed_at) AS listed_at,
                   generate_series(1, cardinality(p_ids)) AS visited
        ) u
        CROSS JOIN LATERAL (SELECT * FROM queen._partition_states(r_pop.consumer_group) x WHERE x.id = u.id OFFSET 0) o
        WHERE o.queue_id = r_pop.queue_id
          AND (o.blocked_until > v_now OR o.claimed_at BETWEEN u.listed_at AND v_now) IS NOT TRUE
          AND (o.next_due <= v_now OR (o.head_offset <= o.committed) IS NOT TRUE
              AND queen._is_due(r_pop.window_seconds, r_pop.delay_seconds, o.id, o.log_start, o.committed))
        OFFSET 0
    ) s
    LEFT JOIN LATERAL (
        SELECT x.ctid, x.committed, x.skipped, x.attempt_offset, x.attempt_end, x.attempt_count, x.next_due,
               CASE WHEN x.handling_to > x.committed THEN x.handling END AS handling,
               CASE WHEN x.claimed_at IS NOT NULL THEN false END AS may_be_canceled,
               x.worker_id IS NOT NULL OR (x.isolated_to > x.committed) IS TRUE AS after_expiry
        FROM queen.log_consumers x
        WHERE x.partition_id = s.id AND x.consumer_group = r_pop.consumer_group
          AND queen._is_free(x.worker_id, x.lease_expires_at, x.retry_at, v_now)
        FOR UPDATE SKIP LOCKED
    ) c ON true
    WHERE c.committed IS NOT NULL OR s.committed IS NULL;
    RETURN v_scan;
END $$;

-- Scans the partitions of a queue in the order of their last write, from the round's position on. A partition is left
-- out if it has been served since the round started, or if all its pending messages are newer.
CREATE OR REPLACE FUNCTION queen._scan_queue(r_pop queen._pop_request, r_round queen._round) RETURNS refcursor
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_scan refcursor;
    v_now timestamptz := clock_timestamp();
BEGIN
    OPEN v_scan NO SCROLL FOR
    SELECT s.id, s.name, s.log_start, s.head_offset, s.has_gaps,
           greatest(c.committed + 1, s.log_start) AS first_offset, NULL::bigint AS last_offset,
           NULL::integer AS messages, false AS isolated,
           c.ctid, c.committed, c.skipped, c.attempt_offset, c.attempt_end, c.attempt_count, s.locker,
           r_round.started_at, s.visited::integer, s.last_write_at, s.last_stamp, c.handling,
           c.next_due, NULL::text AS kind, NULL::integer AS leases, c.may_be_canceled, NULL::integer AS max_messages,
           NULL::integer AS max_leases, c.after_expiry
    FROM (
        SELECT o.*, row_number() OVER (ORDER BY o.last_write_at, o.last_stamp ROWS CURRENT ROW) AS visited
        FROM queen._partition_states(r_pop.consumer_group) o
        WHERE o.queue_id = r_pop.queue_id AND (o.last_write_at, o.last_stamp) >= (r_round.write_at, r_round.stamp)
    ) s
    LEFT JOIN LATERAL (
        SELECT x.ctid, x.committed, x.skipped, x.attempt_offset, x.attempt_end, x.attempt_count, x.next_due,
               CASE WHEN x.handling_to > x.committed THEN x.handling END AS handling,
               CASE WHEN x.claimed_at IS NOT NULL THEN false END AS may_be_canceled,
               x.worker_id IS NOT NULL OR (x.isolated_to > x.committed) IS TRUE AS after_expiry
        FROM queen.log_consumers x
        WHERE x.partition_id = s.id AND x.consumer_group = r_pop.consumer_group
          AND queen._is_free(x.worker_id, x.lease_expires_at, x.retry_at, v_now)
        FOR UPDATE SKIP LOCKED
    ) c ON true
    WHERE (s.head_offset > coalesce(s.committed, s.log_start - 1) OR s.next_due <= v_now)
      AND (s.blocked_until > v_now OR s.claimed_at BETWEEN r_round.started_at AND v_now) IS NOT TRUE
      -- Only a partition written since the round began can be too new, so the others need no lookup.
      AND CASE WHEN s.last_write_at >= queen._watermark_bound(r_round.started_at) AND r_round.started_at <= v_now
          THEN queen._first_unread_at(s.id, s.log_start, s.committed) <@ tstzrange(r_round.started_at, v_now)
          END IS NOT TRUE
      AND (s.next_due <= v_now OR queen._is_due(r_pop.window_seconds, r_pop.delay_seconds, s.id, s.log_start, s.committed))
      AND (c.committed IS NOT NULL OR s.committed IS NULL);
    RETURN v_scan;
END $$;

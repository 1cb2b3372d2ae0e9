-- A scan is a SQL cursor that returns a _batch for each partition that is ready for a group, and locks the group's
-- cursor in it. Partitions whose cursor another transaction has locked are left out. A scan reads and locks only as
-- much as its caller fetches, with two to four index lookups for each partition that it visits.
--
-- Each scan looks at the group's cursor twice. The first look takes no lock, and passes over the partitions that are
-- not ready. The second locks the cursor and checks it again, because another pop may have leased it in between.
--
-- The first look is the subquery candidate, and the second is locked. Both scans return the columns of _batch in order, with NULL in
-- those that _choose_batches fills in. visited numbers the partitions that were read. may_be_canceled is false, or NULL if the cursor
-- has never delivered. after_expiry means that the cursor has an expired lease, or messages that are isolated because of one.
--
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
    SELECT candidate.id, candidate.name, candidate.log_start, candidate.head_offset, candidate.has_gaps,
           greatest(locked.committed + 1, candidate.log_start) AS first_offset, NULL::bigint AS last_offset,
           NULL::integer AS messages, false AS isolated,
           locked.ctid AS cursor_tid, locked.committed, locked.skipped, locked.attempt_offset, locked.attempt_end, locked.attempt_count,
           candidate.locker AS previous_locker, candidate.listed_at AS round_started_at,
           candidate.visited, NULL::timestamptz AS last_write_at, NULL::timestamptz AS last_stamp, locked.handling,
           locked.next_due, NULL::text AS kind, NULL::integer AS leases, locked.may_be_canceled, NULL::integer AS max_messages,
           NULL::integer AS max_leases, locked.after_expiry
    FROM (
        SELECT state.id, state.name, state.log_start, state.head_offset, state.has_gaps, state.committed, state.locker,
            listed.listed_at, listed.visited
        FROM (
            SELECT unnest(p_ids) AS id, unnest(p_listed_at) AS listed_at,
                   generate_series(1, cardinality(p_ids)) AS visited
        ) listed
        CROSS JOIN LATERAL (SELECT * FROM queen._partition_states(r_pop.consumer_group) x WHERE x.id = listed.id OFFSET 0) state
        WHERE state.queue_id = r_pop.queue_id
          -- It is not leased, in a back-off or at a limit, and has not been served since it was listed.
          AND (state.blocked_until > v_now OR state.claimed_at BETWEEN listed.listed_at AND v_now) IS NOT TRUE
          -- An open message may be due, or it has new messages (or no cursor) and no delay or window holds them back.
          AND (state.next_due <= v_now OR ((state.head_offset <= state.committed) IS NOT TRUE
              AND queen._is_due(r_pop.window_seconds, r_pop.delay_seconds, state.id, state.log_start, state.committed)))
        OFFSET 0
    ) candidate
    LEFT JOIN LATERAL (
        SELECT c.ctid, c.committed, c.skipped, c.attempt_offset, c.attempt_end, c.attempt_count, c.next_due,
               CASE WHEN c.handling_to > c.committed THEN c.handling END AS handling,
               CASE WHEN c.claimed_at IS NOT NULL THEN false END AS may_be_canceled,
               c.worker_id IS NOT NULL OR (c.isolated_to > c.committed) IS TRUE AS after_expiry
        FROM queen.log_consumers c
        WHERE c.partition_id = candidate.id AND c.consumer_group = r_pop.consumer_group
          AND queen._is_free(c.worker_id, c.lease_expires_at, c.retry_at, v_now)
        FOR UPDATE SKIP LOCKED
    ) locked ON true
    WHERE locked.committed IS NOT NULL OR candidate.committed IS NULL; -- it has locked the cursor, or there is none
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
    SELECT candidate.id, candidate.name, candidate.log_start, candidate.head_offset, candidate.has_gaps,
           greatest(locked.committed + 1, candidate.log_start) AS first_offset, NULL::bigint AS last_offset,
           NULL::integer AS messages, false AS isolated,
           locked.ctid AS cursor_tid, locked.committed, locked.skipped, locked.attempt_offset, locked.attempt_end, locked.attempt_count,
           candidate.locker AS previous_locker, r_round.started_at AS round_started_at,
           candidate.visited::integer, candidate.last_write_at, candidate.last_stamp, locked.handling,
           locked.next_due, NULL::text AS kind, NULL::integer AS leases, locked.may_be_canceled, NULL::integer AS max_messages,
           NULL::integer AS max_leases, locked.after_expiry
    FROM (
        SELECT state.*, row_number() OVER (ORDER BY state.last_write_at, state.last_stamp ROWS CURRENT ROW) AS visited
        FROM queen._partition_states(r_pop.consumer_group) state
        WHERE state.queue_id = r_pop.queue_id AND (state.last_write_at, state.last_stamp) >= (r_round.write_at, r_round.stamp)
    ) candidate
    LEFT JOIN LATERAL (
        SELECT c.ctid, c.committed, c.skipped, c.attempt_offset, c.attempt_end, c.attempt_count, c.next_due,
               CASE WHEN c.handling_to > c.committed THEN c.handling END AS handling,
               CASE WHEN c.claimed_at IS NOT NULL THEN false END AS may_be_canceled,
               c.worker_id IS NOT NULL OR (c.isolated_to > c.committed) IS TRUE AS after_expiry
        FROM queen.log_consumers c
        WHERE c.partition_id = candidate.id AND c.consumer_group = r_pop.consumer_group
          AND queen._is_free(c.worker_id, c.lease_expires_at, c.retry_at, v_now)
        FOR UPDATE SKIP LOCKED
    ) locked ON true
    -- It has new or due messages, is not blocked, and has not been served in this round.
    WHERE (candidate.head_offset > coalesce(candidate.committed, candidate.log_start - 1) OR candidate.next_due <= v_now)
      AND (candidate.blocked_until > v_now OR candidate.claimed_at BETWEEN r_round.started_at AND v_now) IS NOT TRUE
      -- Only a partition written since the round began can be too new, so the others need no lookup.
      AND CASE WHEN candidate.last_write_at >= queen._watermark_bound(r_round.started_at) AND r_round.started_at <= v_now
          THEN queen._first_unread_at(candidate.id, candidate.log_start, candidate.committed) <@ tstzrange(r_round.started_at, v_now)
          END IS NOT TRUE
      AND (candidate.next_due <= v_now
          OR queen._is_due(r_pop.window_seconds, r_pop.delay_seconds, candidate.id, candidate.log_start, candidate.committed))
      AND (locked.committed IS NOT NULL OR candidate.committed IS NULL); -- it has locked the cursor, or there is none
    RETURN v_scan;
END $$;

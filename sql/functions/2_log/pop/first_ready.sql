/*
 * The short path of _scan_list and _scan_queue in a search for one message. Returns the partition that they would
 * return first, with the fields that _lease_one and _save_round need, or NULL fields if there is none. The request
 * must be plain. Opening a scan and preparing all its columns costs more than the lookups themselves.
 *
 * Locks:     the group's cursor in that partition, FOR UPDATE SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._first_ready(r_pop queen._pop_request, r_round queen._round) RETURNS queen._batch
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r queen._batch;
    v_now timestamptz := clock_timestamp();
BEGIN
    IF r_round.still_pending <> '{}' THEN
        SELECT u.id, s.name, s.log_start, s.head_offset, s.committed, s.locker, u.visited, c.ctid
        INTO r.partition_id, r.partition, r.log_start, r.head_offset, r.committed, r.previous_locker, r.visited,
            r.cursor_tid
        FROM (SELECT unnest(r_round.still_pending) AS id,
                     generate_series(1, cardinality(r_round.still_pending)) AS visited) u
        CROSS JOIN LATERAL (
            SELECT o.name, o.log_start, o.head_offset, o.committed, o.locker
            FROM queen._partition_states(r_pop.consumer_group) o
            WHERE o.id = u.id AND (o.queue_id <> r_pop.queue_id
                OR o.head_offset <= o.committed AND (o.next_due <= v_now) IS NOT TRUE
                OR o.blocked_until > v_now OR o.claimed_at BETWEEN r_round.started_at AND v_now) IS NOT TRUE
            OFFSET 0
        ) s
        LEFT JOIN LATERAL (
            SELECT x.ctid FROM queen.log_consumers x
            WHERE x.partition_id = u.id AND x.consumer_group = r_pop.consumer_group FOR UPDATE SKIP LOCKED
        ) c ON true
        WHERE c.ctid IS NOT NULL OR s.committed IS NULL LIMIT 1;
    END IF;
    IF r.partition_id IS NULL THEN
        SELECT s.id, s.name, s.log_start, s.head_offset, s.committed, s.locker, s.visited, c.ctid, s.last_write_at,
               s.last_stamp
        INTO r.partition_id, r.partition, r.log_start, r.head_offset, r.committed, r.previous_locker, r.visited,
            r.cursor_tid, r.last_write_at, r.last_stamp
        FROM (
            SELECT o.id, o.name, o.log_start, o.head_offset, o.committed, o.locker, o.last_write_at, o.last_stamp,
                   o.next_due, o.blocked_until > v_now OR o.claimed_at BETWEEN r_round.started_at AND v_now AS passed,
                   row_number() OVER (ORDER BY o.last_write_at, o.last_stamp ROWS CURRENT ROW) AS visited
            FROM queen._partition_states(r_pop.consumer_group) o
            WHERE o.queue_id = r_pop.queue_id AND (o.last_write_at, o.last_stamp) >= (r_round.write_at, r_round.stamp)
        ) s
        LEFT JOIN LATERAL (
            SELECT x.ctid FROM queen.log_consumers x
            WHERE x.partition_id = s.id AND x.consumer_group BETWEEN r_pop.consumer_group AND r_pop.consumer_group
            ORDER BY x.consumer_group DESC FOR UPDATE SKIP LOCKED -- backward, as in _partition_states
        ) c ON true
        WHERE (s.head_offset > coalesce(s.committed, s.log_start - 1) OR s.next_due <= v_now) AND s.passed IS NOT TRUE
          AND CASE WHEN s.last_write_at >= queen._watermark_bound(r_round.started_at) AND r_round.started_at <= v_now
              THEN queen._first_unread_at(s.id, s.log_start, s.committed) <@ tstzrange(r_round.started_at, v_now)
              END IS NOT TRUE
          AND (c.ctid IS NOT NULL OR s.committed IS NULL) LIMIT 1;
    END IF;
    r.round_started_at := r_round.started_at;
    RETURN r;
END $$;

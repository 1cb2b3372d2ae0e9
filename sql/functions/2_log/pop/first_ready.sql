/*
 * The short path of _scan_list and _scan_queue in a search for one message. Returns the partition that they would
 * return first, with the fields that _lease_one and _save_round need, or NULL fields if there is none. The request
 * must be plain. Opening a scan and preparing all its columns costs more than the lookups themselves.
 *
 * A partition is returned if its cursor could be locked, or if it has none; cursor_tid is then NULL. visited is the number of
 * partitions read so far, and previous_locker shows whether an earlier pop of this one has rolled back.
 *
 * Locks:     the group's cursor in that partition, FOR UPDATE SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._first_ready(r_pop queen._pop_request, r_round queen._round) RETURNS queen._batch
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_batch queen._batch;
    v_now timestamptz := clock_timestamp();
BEGIN
    -- As _scan_list: the pending partitions below the watermark.
    IF r_round.still_pending <> '{}' THEN
        SELECT listed.id, candidate.name, candidate.log_start, candidate.head_offset, candidate.committed, candidate.locker,
            listed.visited, locked.ctid
        INTO r_batch.partition_id, r_batch.partition, r_batch.log_start, r_batch.head_offset, r_batch.committed,
            r_batch.previous_locker, r_batch.visited, r_batch.cursor_tid
        FROM (SELECT unnest(r_round.still_pending) AS id,
                     generate_series(1, cardinality(r_round.still_pending)) AS visited) listed
        CROSS JOIN LATERAL (
            SELECT state.name, state.log_start, state.head_offset, state.committed, state.locker
            FROM queen._partition_states(r_pop.consumer_group) state
            WHERE state.id = listed.id AND (state.queue_id <> r_pop.queue_id
                OR (state.head_offset <= state.committed AND (state.next_due <= v_now) IS NOT TRUE) -- it has nothing new or due
                OR state.blocked_until > v_now -- it is leased, in a back-off or at a limit
                OR state.claimed_at BETWEEN r_round.started_at AND v_now -- it has been served in this round
            ) IS NOT TRUE
            OFFSET 0
        ) candidate
        LEFT JOIN LATERAL (
            SELECT c.ctid FROM queen.log_consumers c
            WHERE c.partition_id = listed.id AND c.consumer_group = r_pop.consumer_group FOR UPDATE SKIP LOCKED
        ) locked ON true
        WHERE locked.ctid IS NOT NULL OR candidate.committed IS NULL LIMIT 1;
    END IF;
    -- As _scan_queue: those that have been written since.
    IF r_batch.partition_id IS NULL THEN
        SELECT candidate.id, candidate.name, candidate.log_start, candidate.head_offset, candidate.committed, candidate.locker,
            candidate.visited, locked.ctid, candidate.last_write_at, candidate.last_stamp
        INTO r_batch.partition_id, r_batch.partition, r_batch.log_start, r_batch.head_offset, r_batch.committed,
            r_batch.previous_locker, r_batch.visited, r_batch.cursor_tid, r_batch.last_write_at, r_batch.last_stamp
        FROM (
            SELECT state.id, state.name, state.log_start, state.head_offset, state.committed, state.locker,
                   state.last_write_at, state.last_stamp, state.next_due,
                   state.blocked_until > v_now OR state.claimed_at BETWEEN r_round.started_at AND v_now AS passed,
                   row_number() OVER (ORDER BY state.last_write_at, state.last_stamp ROWS CURRENT ROW) AS visited
            FROM queen._partition_states(r_pop.consumer_group) state
            WHERE state.queue_id = r_pop.queue_id AND (state.last_write_at, state.last_stamp) >= (r_round.write_at, r_round.stamp)
        ) candidate
        LEFT JOIN LATERAL (
            SELECT c.ctid FROM queen.log_consumers c
            WHERE c.partition_id = candidate.id AND c.consumer_group BETWEEN r_pop.consumer_group AND r_pop.consumer_group
            ORDER BY c.consumer_group DESC FOR UPDATE SKIP LOCKED -- backward, as in _partition_states
        ) locked ON true
        WHERE (candidate.head_offset > coalesce(candidate.committed, candidate.log_start - 1) OR candidate.next_due <= v_now)
          AND candidate.passed IS NOT TRUE
          -- If its first unread message was written during this round, it waits for the next round.
          AND CASE WHEN candidate.last_write_at >= queen._watermark_bound(r_round.started_at) AND r_round.started_at <= v_now
              THEN queen._first_unread_at(candidate.id, candidate.log_start, candidate.committed) <@ tstzrange(r_round.started_at, v_now)
              END IS NOT TRUE
          AND (locked.ctid IS NOT NULL OR candidate.committed IS NULL) LIMIT 1;
    END IF;
    r_batch.round_started_at := r_round.started_at;
    RETURN r_batch;
END $$;

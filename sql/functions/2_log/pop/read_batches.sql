-- Opens a SQL cursor that returns a slice_row for each segment of each batch, with the lease that starts at p_now.
--
-- With autoAck, the lease id is empty. attempt is the number of this delivery, from 1.
CREATE OR REPLACE FUNCTION queen._read_batches(r_pop queen._pop_request, p_batches queen._batch[], p_now timestamptz)
RETURNS refcursor
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_read refcursor;
    v_expires_at timestamptz := CASE WHEN r_pop.auto_ack IS NOT TRUE
        THEN p_now + make_interval(secs => r_pop.lease_seconds) END;
    v_shared_lease text := CASE WHEN r_pop.auto_ack THEN '' ELSE r_pop.lease_id END;
BEGIN
    -- The query draws a lease id for each batch, unless several batches must share one.
    IF v_shared_lease IS NULL AND r_pop.separate_leases IS NOT TRUE AND cardinality(p_batches) > 1 THEN
        v_shared_lease := CASE WHEN queen._is_ordered_batch(p_batches[1]) THEN queen._draw_lease_id(p_batches[1].partition_id, p_now)
            ELSE queen._draw_open_lease_id(p_batches[1].partition_id, 0, 0) END; -- with no offsets; _record_lease_members has them
    END IF;
    OPEN v_read NO SCROLL FOR
    SELECT batch.partition_id, batch.partition, batch.head_offset,
           -- The first slice of a batch reports the messages that retention has deleted unread.
           CASE WHEN segment.base_offset <= batch.first_offset
               THEN nullif(coalesce(batch.skipped, 0) + greatest(batch.log_start - batch.committed - 1, 0), 0) END AS skipped,
           batch.lease_id, v_expires_at, batch.attempt, segment.created_at, segment.id_base, segment.base_offset, segment.message_ids,
           coalesce(segment.offsets[segment.low], segment.base_offset + segment.low - 1) AS first_offset,
           coalesce(segment.offsets[segment.high], segment.base_offset + segment.high - 1) AS last_offset,
           -- If the offsets do not match the frames, an empty array makes _deliver treat the slice as damaged.
           CASE WHEN cardinality(segment.offsets) <> segment.frames THEN '{}'
               ELSE segment.payloads[segment.low : segment.high] END AS payloads,
           segment.transaction_ids[segment.low : segment.high], segment.keys[segment.low : segment.high],
           segment.trace_ids[segment.low : segment.high]::text[], segment.producer_subs[segment.low : segment.high],
           segment.offsets[segment.low : segment.high], segment.headers[segment.low : segment.high],
           batch.handling, batch.due_in_seconds,
           -- On a task, the messages up to this offset have no retry left. Only the first of a batch can have failed before.
           CASE WHEN r_pop.retry_limit <= 0 THEN batch.last_offset
                WHEN batch.attempt > r_pop.retry_limit THEN CASE
                    WHEN queen._failures(batch.partition_id, r_pop.consumer_group, batch.first_offset) >= r_pop.retry_limit
                    THEN batch.first_offset END END AS last_attempt_to, NULL::bigint[] AS journaled
    FROM (
        -- Each batch with its lease and its attempt. kind is NULL for an ordered batch.
        SELECT chosen.partition_id, chosen.partition, chosen.log_start, chosen.head_offset, chosen.first_offset, chosen.last_offset,
               chosen.committed, chosen.skipped, chosen.handling,
               CASE WHEN chosen.kind IS NOT NULL
                   THEN date_part('epoch', coalesce(least(chosen.next_due, v_expires_at), p_now) - p_now) END AS due_in_seconds,
               CASE WHEN v_shared_lease IS NOT NULL THEN v_shared_lease
                    WHEN chosen.kind IS NULL THEN queen._draw_lease_id(chosen.partition_id, p_now)
                    ELSE queen._draw_open_lease_id(chosen.partition_id, chosen.first_offset,
                        -- The length 1 gives each message a lease of its own; see _message_lease.
                        CASE WHEN chosen.leases = chosen.messages THEN 1 ELSE chosen.last_offset - chosen.first_offset + 1 END)
               END AS lease_id,
               CASE WHEN r_pop.auto_ack THEN 1
                    -- A conflating group may get a different message each time, so its attempts are counted by cursor.
                    WHEN CASE WHEN r_pop.conflates THEN chosen.attempt_offset > chosen.committed
                        ELSE chosen.attempt_offset = chosen.first_offset END THEN chosen.attempt_count + 1
                    -- The message was delivered before, behind others.
                    WHEN chosen.isolated OR CASE WHEN r_pop.conflates THEN chosen.committed + 1 ELSE chosen.first_offset END
                        BETWEEN chosen.attempt_offset AND chosen.attempt_end THEN 2
                    ELSE 1 END AS attempt
        FROM unnest(p_batches) chosen
    ) batch
    CROSS JOIN LATERAL (
        -- The elements low to high of a segment's arrays belong to the batch.
        SELECT s.base_offset, s.created_at, s.id_base, s.frames, s.payloads, s.transaction_ids, s.keys, s.trace_ids,
               s.producer_subs, s.offsets, s.message_ids, s.headers,
               queen._frames_up_to(s.base_offset, s.offsets, batch.first_offset - 1) + 1 AS low,
               queen._frames_up_to(s.base_offset, s.offsets, least(batch.last_offset, s.end_offset)) AS high
        FROM queen.log_segments s
        -- From the segment that has the first offset to the one that has the last, without those for another group only.
        WHERE s.partition_id = batch.partition_id AND s.base_offset <= batch.last_offset AND s.base_offset >= coalesce((
            SELECT earlier.base_offset FROM queen.log_segments earlier
            WHERE earlier.partition_id = batch.partition_id AND earlier.base_offset BETWEEN batch.log_start AND batch.first_offset
            ORDER BY earlier.base_offset DESC LIMIT 1), batch.first_offset)
          AND (s.only_group <> r_pop.consumer_group) IS NOT TRUE
        ORDER BY s.base_offset
        OFFSET 0 -- computes low and high once
    ) segment
    WHERE segment.low <= segment.high;
    RETURN v_read;
END $$;

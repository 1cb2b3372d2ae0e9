/*
 * Returns what compaction may remove from a partition at p_now, for both the step and the preview: messages in the segments
 * from log_start to below upto that are not newer than compact_until, and final tombstones only if they are older than
 * expire_before. A time that is NULL is no limit.
 *
 * Bounds:    a few index lookups, and as _first_spared.
 */
CREATE OR REPLACE FUNCTION queen._compaction_limits(
    p_partition_id uuid,
    p_lag_seconds integer,
    p_grace_seconds integer,
    p_now timestamptz,
    OUT log_start bigint,
    OUT upto bigint,
    OUT compact_until timestamptz,
    OUT expire_before timestamptz
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_queue queen.queues;
    r_spared record;
BEGIN
    SELECT p.log_start, coalesce(queen._newest_base(p.id, p.log_start), p.log_start) INTO log_start, upto
    FROM queen.log_partitions p WHERE p.id = p_partition_id;
    SELECT * INTO r_queue FROM queen.queues q WHERE q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = p_partition_id);
    -- A sink must first archive superseded values and tombstones; a missed tombstone would revive its key on restore.
    compact_until := least(CASE WHEN p_lag_seconds > 0 THEN p_now - make_interval(secs => p_lag_seconds) END,
        (SELECT h.hold_before FROM queen._sink_hold(r_queue, p_now) h));
    expire_before := CASE WHEN p_grace_seconds > 0 THEN p_now - make_interval(secs => p_grace_seconds) END;
    SELECT l.seconds, l.bytes INTO r_spared FROM queen._spared_limits(r_queue) l;
    IF r_spared.seconds > 0 THEN
        upto := least(upto, (queen._first_spared(p_partition_id, r_spared.seconds, r_spared.bytes, p_now)).base_offset);
        -- A tombstone's time starts when it is no longer spared, because until then the value before it can be read.
        expire_before := CASE WHEN p_grace_seconds > 0 THEN least(expire_before,
            (queen._first_spared(p_partition_id, r_spared.seconds, r_spared.bytes, expire_before)).created_at) END;
    END IF;
END $$;

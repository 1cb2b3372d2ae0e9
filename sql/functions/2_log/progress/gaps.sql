/*
 * Returns the offsets from p_from to p_to whose messages retention has removed from the middle of a log.
 *
 * Bounds:    the segments of the range up to the partition's last_gap.
 */
CREATE OR REPLACE FUNCTION queen._gaps(r_partition queen.log_partitions, p_from bigint, p_to bigint) RETURNS int8multirange
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF (r_partition.last_gap >= greatest(p_from, r_partition.log_start)) IS NOT TRUE THEN
        RETURN '{}';
    END IF;
    RETURN queen._offsets(p_from, p_to) * (
        SELECT coalesce(range_agg(queen._missing_offsets(s.base_offset, s.end_offset, s.offsets)), '{}')
        FROM queen._segments_between(r_partition.id, greatest(p_from, r_partition.log_start), least(p_to, r_partition.last_gap)) s
        WHERE s.offsets IS NOT NULL);
END $$;

-- Returns the offsets that a rewritten segment covers but no longer has.
CREATE OR REPLACE FUNCTION queen._missing_offsets(p_base bigint, p_end bigint, p_kept bigint[]) RETURNS int8multirange
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    RETURN (SELECT queen._offsets(p_base, p_end) - coalesce(range_agg(queen._just(k)), '{}') FROM unnest(p_kept) k);
END $$;

-- Reports whether a partition has lost messages that _gaps does not return, so that _states includes their offsets.
CREATE OR REPLACE FUNCTION queen._is_compacted(p_partition_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT p.removed_frames > 0 AND p.last_gap IS NULL FROM queen.log_partitions p WHERE p.id = p_partition_id);
END $$;

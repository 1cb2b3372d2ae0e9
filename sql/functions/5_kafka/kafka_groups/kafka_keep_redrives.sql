/*
 * Makes dead letters again of the messages that were redriven to a group alone, and that its commit is about to pass. A
 * fetch does not name its group, so it omits them. A redrive is refused while the group has members, but it may have
 * come before they joined, and a consumer that assigns itself partitions is no member.
 *
 * Locks:     the caller holds the cursors.
 * Bounds:    one lookup per partition; the segments that the commit passes, up to the last such redrive.
 */
CREATE OR REPLACE FUNCTION queen._kafka_keep_redrives(p_group text, p_partition_ids uuid[], p_offsets bigint[])
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r record;
BEGIN
    -- A row loop, because almost no partition has such a message ahead of its cursor.
    FOR r IN
        SELECT u.id, p.first_offset, least(p.restricted_to, u.next_offset - 1) AS last_offset
        FROM unnest(p_partition_ids, p_offsets) u (id, next_offset)
        CROSS JOIN LATERAL (
            SELECT x.restricted_to, greatest(x.log_start, (
                SELECT c.committed + 1 FROM queen.log_consumers c
                WHERE c.partition_id = x.id AND c.consumer_group = p_group)) AS first_offset
            FROM queen.log_partitions x WHERE x.id = u.id AND x.restricted_to >= x.log_start OFFSET 0
        ) p
    LOOP
        CONTINUE WHEN r.first_offset > r.last_offset;
        PERFORM queen._file_dead_letter(r.id, p_group, o.at, '',
            'the Kafka consumers of the group cannot receive a message for one group; redrive it with allGroups', 0)
        FROM queen.log_segments s
        CROSS JOIN LATERAL generate_series(greatest(s.base_offset, r.first_offset),
            least(s.end_offset, r.last_offset)) o (at)
        -- The cursor may be inside a segment, which has at most 1,000 messages.
        WHERE s.partition_id = r.id AND s.base_offset BETWEEN r.first_offset - 999 AND r.last_offset
          AND s.only_group = p_group AND coalesce(o.at = ANY (s.offsets), s.frames > 0)
          AND NOT EXISTS (
            SELECT FROM queen.log_dlq d
            WHERE d.partition_id = r.id AND d.consumer_group = p_group AND d."offset" = o.at);
    END LOOP;
END $$;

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
    r_passed record;
BEGIN
    -- restricted_to is the last offset of a message for one group.
    -- A row loop, because almost no partition has such a message ahead of its cursor.
    FOR r_passed IN
        SELECT sent.id, part.first_offset, least(part.restricted_to, sent.next_offset - 1) AS last_offset
        FROM unnest(p_partition_ids, p_offsets) sent (id, next_offset)
        CROSS JOIN LATERAL (
            SELECT x.restricted_to, greatest(x.log_start, (
                SELECT c.committed + 1 FROM queen.log_consumers c
                WHERE c.partition_id = x.id AND c.consumer_group = p_group)) AS first_offset
            FROM queen.log_partitions x WHERE x.id = sent.id AND x.restricted_to >= x.log_start OFFSET 0
        ) part
    LOOP
        CONTINUE WHEN r_passed.first_offset > r_passed.last_offset;
        PERFORM queen._file_dead_letter(r_passed.id, p_group, message.at, /* transaction id */ '',
            'the Kafka consumers of the group cannot receive a message for one group; redrive it with allGroups', /* retries */ 0)
        FROM queen.log_segments segment
        CROSS JOIN LATERAL generate_series(greatest(segment.base_offset, r_passed.first_offset),
            least(segment.end_offset, r_passed.last_offset)) message (at)
        -- The cursor may be inside a segment, which has at most 1,000 messages.
        WHERE segment.partition_id = r_passed.id
          AND segment.base_offset BETWEEN r_passed.first_offset - 999 AND r_passed.last_offset
          -- The message must still be stored: a compacted segment lists its offsets, and an emptied one has no frames.
          AND segment.only_group = p_group AND coalesce(message.at = ANY (segment.offsets), segment.frames > 0)
          AND NOT EXISTS (
            SELECT FROM queen.log_dlq d
            WHERE d.partition_id = r_passed.id AND d.consumer_group = p_group AND d."offset" = message.at);
    END LOOP;
END $$;

/*
 * Counts the effects of a seek without taking locks. Returns NULL if no partition matches. If the seek may concern
 * more than _max_counted_partitions, it examines a sample, and sets partial.
 *
 * The target is p_offset, or the time p_since, or the end if both are NULL.
 */
CREATE OR REPLACE FUNCTION queen._preview_seek(
    p_queue_id uuid,
    p_group text,
    p_since timestamptz,
    p_partition text,
    p_offset bigint
) RETURNS json
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_ids uuid[];
    v_is_partial boolean := false;
    r_subscription queen.consumer_groups_metadata := queen._stored_subscription(p_queue_id, p_group);
BEGIN
    IF p_partition IS NULL AND queen._is_wide(p_queue_id, queen._max_counted_partitions()) THEN
        -- A queue with that many partitions is sampled if the group has no subscription, if too many partitions are unfinished, or if too
        -- many have been written since the target (or since the oldest message, if that is later).
        v_is_partial := r_subscription.id IS NULL OR EXISTS (SELECT FROM queen._too_large_to_count(ARRAY[p_queue_id]))
            OR (queen._count_written(p_queue_id, greatest(p_since, (
                SELECT p.oldest_live_at FROM queen.log_partitions p
                WHERE p.queue_id = p_queue_id AND p.oldest_live_at IS NOT NULL AND p_since IS NOT NULL
                ORDER BY p.oldest_live_at LIMIT 1))) > queen._max_counted_partitions()) IS TRUE;
    END IF;
    IF v_is_partial THEN
        v_ids := ARRAY(SELECT h.id FROM queen._sample_partitions(p_queue_id, p_group, '{}', queen._sample_size()) h);
    ELSE
        v_ids := (queen._seek_partitions(p_queue_id, p_group, p_since, p_partition, p_mark => NULL)).ids;
    END IF;
    RETURN (
        SELECT json_strip_nulls(json_build_object(
            'partitions', count(*) FILTER (WHERE e.skipped > 0 OR e.repeated > 0),
            'skipped', coalesce(sum(e.skipped), 0),
            'repeated', coalesce(sum(e.repeated), 0),
            'leasesEnded', coalesce(sum(e.leases_ended), 0),
            'partial', nullif(v_is_partial, false)))
        FROM queen._seek_effects(p_queue_id, p_group, v_ids, p_since, p_offset) e
        HAVING v_ids IS NOT NULL);
END $$;

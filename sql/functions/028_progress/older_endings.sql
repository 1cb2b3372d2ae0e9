-- Releases before 5 recorded no outcomes, and those before 6 none for a seek and no first_received. These functions tell
-- how their messages have ended.

-- Returns the rules for such messages, which apply after those for recorded outcomes. p_unrecorded has the offsets of the
-- dead letters that were filed without an outcome.
CREATE OR REPLACE FUNCTION queen._older_rules(c queen.log_consumers, p_unrecorded int8multirange, p_canceled int8multirange)
RETURNS queen._state_rule[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY[
        ('canceled, and passed by an unrecorded seek', 'canceled', p_canceled * coalesce(c.sought_past, '{}')),
        ('has a dead letter, and no later completion', 'dead_letter', (
            SELECT coalesce(range_agg(queen._just(d."offset")), '{}') FROM queen.log_dlq d
            WHERE d.partition_id = c.partition_id AND d."offset" >= lower(p_unrecorded) AND d."offset" < upper(p_unrecorded)
              AND d.consumer_group = c.consumer_group AND NOT d.has_outcome AND (
                SELECT o.state = 'completed' AND o.finished_at > d.failed_at
                FROM queen._outcome_at(c.partition_id, c.consumer_group, d."offset") o) IS NOT TRUE)),
        ('passed by an unrecorded seek', 'skipped', coalesce(c.sought_past, '{}'))
    ]::queen._state_rule[];
END $$;

-- Estimates the first_received of a cursor from release 5 or earlier, from its subscription and its count. After a seek
-- that is not possible, and the result is 0.
CREATE OR REPLACE FUNCTION queen._first_received(r_part queen.log_partitions, r_cursor queen.log_consumers) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF r_cursor.sought_past IS NOT NULL OR r_cursor.committed - r_cursor.total_consumed < r_part.log_start THEN
        RETURN 0;
    END IF;
    RETURN coalesce((
        SELECT least(queen._position_since(r_part.id, m.subscription_timestamp, NULL), r_cursor.committed - r_cursor.total_consumed) + 1
        FROM queen.consumer_groups_metadata m
        WHERE m.queue_id = r_part.queue_id AND m.consumer_group = r_cursor.consumer_group AND m.subscription_mode <> 'all'
          AND NOT m.kafka_only
        LIMIT 1), 0);
END $$;

-- Returns the rules for endings without an outcome: releases before 5 recorded none, and those before 6 none for a seek.
-- They apply after the rules for recorded outcomes. p_unrecorded has the offsets of the dead letters that have no outcome.
CREATE OR REPLACE FUNCTION queen._older_rules(r_cursor queen.log_consumers, p_unrecorded int8multirange, p_canceled int8multirange)
RETURNS queen._state_rule[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY[
        ('canceled, and passed by an unrecorded seek', 'canceled', p_canceled * coalesce(r_cursor.sought_past, '{}')),
        ('has a dead letter, and no later completion', 'dead_letter', (
            SELECT coalesce(range_agg(queen._just(d."offset")), '{}') FROM queen.log_dlq d
            WHERE d.partition_id = r_cursor.partition_id AND d."offset" >= lower(p_unrecorded) AND d."offset" < upper(p_unrecorded)
              AND d.consumer_group = r_cursor.consumer_group AND NOT d.has_outcome AND (
                SELECT o.state = 'completed' AND o.finished_at > d.failed_at
                FROM queen._outcome_at(r_cursor.partition_id, r_cursor.consumer_group, d."offset") o) IS NOT TRUE)),
        ('passed by an unrecorded seek', 'skipped', coalesce(r_cursor.sought_past, '{}'))
    ]::queen._state_rule[];
END $$;

-- Skipping partitions that wait for their consumers never delays the age and size rules.
BEGIN;

CREATE FUNCTION pg_temp.due(p_after interval, p_skip_all boolean, p_max_rows integer DEFAULT 10) RETURNS text[]
LANGUAGE sql AS $$
    SELECT coalesce(array_agg(d.queue ORDER BY d.queue), '{}')
    FROM queen.log_retention_due_v1(p_max_rows, ARRAY(SELECT id FROM queen.log_partitions WHERE p_skip_all),
        p_now => clock_timestamp() + p_after) d
    WHERE d.phase = 1
$$;

DO $$
DECLARE
    v_completed jsonb := '{"retentionEnabled": true, "completedRetentionSeconds": 1}';
BEGIN
    PERFORM queen.configure_queue_v1('unread', v_completed), queen.push_v1('unread', '1');
    PERFORM queen.configure_queue_v1('age', v_completed || '{"retentionSeconds": 3600}'), queen.push_v1('age', '1');
    PERFORM queen.configure_queue_v1('size', v_completed || '{"retentionMessages": 1}'), queen.push_v1('size', '1');
    ASSERT pg_temp.due('1 minute', false) = '{age,size,unread}', 'all may have consumed messages';
    ASSERT pg_temp.due('1 minute', true) = '{}', 'all can be skipped';
    ASSERT pg_temp.due('2 hours', true) = '{age}', 'an expired partition is not skipped';
    ASSERT pg_temp.due('2 hours', false, 1) = '{age}', 'an older unread partition does not displace it';
    PERFORM queen.push_v1('size', '2');
    ASSERT pg_temp.due('1 minute', true) = '{size}', 'an oversized partition is not skipped';
END $$;

ROLLBACK;

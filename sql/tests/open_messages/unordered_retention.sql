-- Retention, partition cleanup and the deletion of a queue with open messages.
BEGIN;

\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/open_messages.sql

CREATE FUNCTION pg_temp.delete_completed(p_queue text, p_idle text[] DEFAULT NULL) RETURNS bigint LANGUAGE sql AS $$
    SELECT s.log_start FROM queen._retention_step(pg_temp.partition_id(p_queue), queen._retention_rules(p_completed_before => 'infinity',
        p_idle_groups => p_idle, p_idle_before => 'infinity')) s
$$;

DO $$
BEGIN
    PERFORM pg_temp.known_state('kept', '{"retentionEnabled": true, "completedRetentionSeconds": 1}');
    PERFORM pg_sleep_until(pg_temp.stored_at('kept', 99) + interval '1001 ms');
    PERFORM pg_temp.is(concat_ws(' ', t ->> 'messages', t ->> 'unread'), '3 0', 'the preview stops at a leased message')
    FROM (SELECT queen.get_retention_preview_v1('kept') -> 'totals') p (t);
    PERFORM pg_temp.is(pg_temp.delete_completed('kept'), 3, 'and so does retention');
    PERFORM pg_temp.is((SELECT concat_ws(' ', s.held_by, s.held_messages) FROM queen.list_queue_status_v1('kept') s), 'g 45', 'held by');
    PERFORM pg_temp.finish('kept', '3c');
    PERFORM pg_temp.is(pg_temp.delete_completed('kept'), 20, 'a message in back-off is kept');

    -- Another group has a lower cursor, but no older message.
    PERFORM queen.seek_consumer_group_v1('kept', 'h', p_partition => 'p', p_offset => 30);
    PERFORM pg_temp.is((SELECT string_agg(concat_ws(' ', p.consumer_group, p.pinned_offset, p.behind, p.leased_until IS NOT NULL), ', ')
        FROM queen.list_partition_pins_v1('kept') p), 'g 20 44 t', 'the pin');
    PERFORM queen.configure_queue_v1('kept', '{"ordered": true}');
    PERFORM pg_temp.is(pg_temp.delete_completed('kept'), 20, 'also once the order applies again');
    PERFORM pg_temp.is(pg_temp.delete_completed('kept', '{g}'), 20, 'a group with a lease is not idle');
    PERFORM pg_temp.elapse('kept', '10 min');
    PERFORM pg_temp.is(pg_temp.delete_completed('kept', '{g}'), 30, 'without one it is');
END $$;

-- A size limit deletes open messages like other unread ones.
DO $$
BEGIN
    PERFORM pg_temp.known_state('limit', '{"retentionEnabled": true, "retentionMessages": 70}');
    PERFORM pg_temp.is(queen.get_retention_preview_v1('limit') #>> '{totals,unread}', '2', 'unread in the preview');
    PERFORM pg_temp.is((SELECT concat_ws(' ', s.log_start, s.unread) FROM queen._retention_step(pg_temp.partition_id('limit'), queen._retention_rules(p_max_messages => 70)) s),
        '30 2', 'unread in the step');
    PERFORM pg_temp.check_group('limit', p_pending => 43, p_processing => 3, p_leases => 3, p_consumed => 55, p_first => 57);
    PERFORM pg_temp.check_queue('limit', p_total => 70, p_pending => 43, p_processing => 3, p_first => 57);
    PERFORM pg_temp.is(pg_temp.partition_row('limit') ->> 'lastError', NULL, 'the error of a deleted message');
    PERFORM pg_temp.elapse('limit', '2 hours');
    PERFORM pg_temp.is(pg_temp.pop('limit', 6), '57#2 58#2 59#2 60 61 62', 'the deleted messages are not delivered');
    PERFORM pg_temp.elapse('limit', '2 hours'), pg_temp.pop('limit', 100);
    PERFORM pg_temp.check_group('limit', p_pending => 43, p_processing => 43, p_leases => 1, p_consumed => 55, p_first => 57);
END $$;

-- An emptied partition stays while a lease is recent. The group then learns how many open messages it has missed.
DO $$
BEGIN
    PERFORM pg_temp.jobs('empty', 5, '{"leaseTime": 60}'), pg_temp.claim('empty', 3), pg_temp.finish('empty', '1c');
    PERFORM queen.log_extend_lease_v1(pg_temp.lease_of('empty', 0), 3 * 86400);
    PERFORM queen._retention_step(pg_temp.partition_id('empty'), queen._retention_rules('infinity')) FROM generate_series(1, 2);
    PERFORM pg_temp.is((SELECT s.worked::integer FROM queen.log_cleanup_partitions_step_v1(1, p_now => now() + interval '2 days') s), 0, 'leased');
    PERFORM pg_temp.is((SELECT s.worked::integer FROM queen.log_cleanup_partitions_step_v1(1, p_now => now() + interval '5 days') s), 1, 'unused');
    PERFORM pg_temp.is((SELECT sum(s.skipped) FROM queen.unreported_skips s), 4, 'two open and two new messages');
END $$;

-- The rows of a deleted queue are removed in bounded steps.
DO $$
DECLARE
    v_id uuid;
BEGIN
    PERFORM pg_temp.jobs('gone', 0), pg_temp.push('gone', 50, 50), pg_temp.pop('gone', 50);
    v_id := pg_temp.partition_id('gone');
    PERFORM queen._reclaim_partitions((queen._owner(v_id)).queue_id, ARRAY[v_id], 12);
    PERFORM pg_temp.is((SELECT count(*) FROM queen.log_open_messages m WHERE m.partition_id = v_id), 40, 'after a step of 12 rows');
    PERFORM queen._reclaim_partitions((queen._owner(v_id)).queue_id, ARRAY[v_id], 100);
    PERFORM pg_temp.is(pg_temp.partition_id('gone'), NULL, 'the partition');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.verify_orphans_v1()), 0, 'orphans');
END $$;

ROLLBACK;

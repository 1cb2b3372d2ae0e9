-- The latest value of a key is found whatever spreadPartitions was when it was pushed, and is now.
BEGIN;
DO $$
BEGIN
    PERFORM queen.configure_queue_v1('q', '{"cleanupPolicy": "compact"}');
    PERFORM queen.push_many_v1('q', '{1,1}', p_keys => '{changed,deleted}');
    PERFORM queen.configure_queue_v1('q', '{"spreadPartitions": 4}');
    PERFORM queen.push_v1('q', '2', p_key => 'changed'), queen.push_v1('q', 'null', p_key => 'deleted');
    PERFORM queen.configure_queue_v1('q', '{"cleanupPolicy": "compact"}', 'replace');
    ASSERT (SELECT l.payload::text FROM queen.get_latest_v1('q', 'changed') l) = '2', 'after spreading has ended';
    ASSERT NOT EXISTS (SELECT FROM queen.get_latest_v1('q', 'deleted'));
    PERFORM queen.push_v1('q', '3', p_key => 'changed');
    ASSERT (SELECT l.payload::text FROM queen.get_latest_v1('q', 'changed') l) = '3';

    PERFORM queen.configure_queue_v1('own names', '{"cleanupPolicy": "compact"}');
    PERFORM queen.push_v1('own names', '1', p_key => 'k'), queen.push_v1('own names', '2', 'Default-1', p_key => 'k');
    ASSERT (SELECT l.payload::text FROM queen.get_latest_v1('own names', 'k') l) = '1', 'the queue was never spread';
END $$;
ROLLBACK;

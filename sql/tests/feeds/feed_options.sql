-- The target of a feed stays in existence, numbered, of one size and encrypted like its source.
BEGIN;
\ir ../lib/refusal.sql
DO $$
DECLARE
    r record;
BEGIN
    PERFORM queen.configure_queue_v1(q, '{"numberedPartitions": 4}') FROM unnest('{topic,other,feeding}'::text[]) q;
    PERFORM queen.configure_queue_v1('plain'), queen.configure_queue_v1('feeding', '{"feedQueue": "other"}'),
        queen.configure_queue_v1('secret', '{"numberedPartitions": 1, "encryptionEnabled": true}'),
        queen.configure_queue_v1('foreign', '{"numberedPartitions": 1}', p_tenant_id => gen_random_uuid());
    FOR r IN SELECT * FROM (VALUES
        ('q', '{"feedQueue": "missing"}', 'QN400 feedQueue %does not exist%'),
        ('q', '{"feedQueue": "foreign"}', 'QN400 feedQueue %does not exist%'),
        ('q', '{"feedQueue": "plain"}', 'QN400 feedQueue %numberedPartitions'),
        ('q', '{"feedQueue": "feeding"}', 'QN400 feedQueue %of its own'),
        ('q', '{"feedQueue": "secret"}', 'QN400 feedQueue %encryptionEnabled%'),
        ('q', '{"feedQueue": "topic", "encryptionEnabled": true}', 'QN400 feedQueue %encryptionEnabled%'),
        ('q', format('{"feedQueue": "%s"}', repeat('x', 251)), 'QN400 feedQueue %250 characters%'),
        ('topic', '{"feedQueue": "topic"}', 'QN400 feedQueue %itself'),
        ('q', '{"feedQueue": "topic"}', 'accepted'),
        ('second', '{"feedQueue": "topic"}', 'accepted'),
        ('q', '{"encryptionEnabled": true}', 'QN400 encryptionEnabled %'),
        ('topic', '{"encryptionEnabled": true}', 'QN400 encryptionEnabled %"q"%'),
        ('topic', '{"numberedPartitions": 5}', 'QN400 numberedPartitions %"q"%'),
        ('topic', '{"feedQueue": "other"}', 'QN400 feedQueue %"q"%'),
        ('topic', '{"numberedPartitions": 4, "leaseTime": 5}', 'accepted'),
        ('feeding', '{"numberedPartitions": 5}', 'accepted')
    ) c (queue, options, outcome) LOOP
        ASSERT pg_temp.configure(r.queue, r.options) LIKE r.outcome, r::text;
    END LOOP;

    ASSERT pg_temp.refusal($c$SELECT queen.configure_queue_v1('topic', '{"cleanupPolicy": "compact"}')$c$)
        LIKE 'QN400 cleanupPolicy %only the newest message%';
    PERFORM queen.configure_queue_v1('compacted', '{"cleanupPolicy": "compact", "numberedPartitions": 1}');
    ASSERT pg_temp.refusal($c$SELECT queen.configure_queue_v1('third', '{"feedQueue": "compacted"}')$c$)
        LIKE 'QN400 feedQueue %only the newest message%';
    PERFORM queen.configure_queue_v1('third', '{"feedQueue": "topic"}');
    ASSERT NOT queen.configure_queue_v1('q', '{"cleanupPolicy": "compact"}') ? 'warnings', 'the source may be compacted';

    ASSERT pg_temp.refusal($c$SELECT queen.delete_queue_v1('topic')$c$) LIKE 'QN409 queue %"q"%';
    ASSERT pg_temp.refusal($c$SELECT queen.delete_consumer_group_v1('feed:topic')$c$) LIKE 'QN409 consumerGroup %';
    ASSERT pg_temp.refusal($c$SELECT queen.delete_consumer_group_v1('feed:topic', 'q', false)$c$) LIKE 'QN409 %';
    ASSERT queen.configure_queue_v1('q', '{}', 'replace') ->> 'warnings' LIKE '%feed:topic%holds retention%';
    PERFORM queen.delete_consumer_group_v1('feed:topic', 'q'), queen.delete_queue_v1('second'), queen.delete_queue_v1('third');
    ASSERT ARRAY(SELECT f.queue FROM queen.log_list_feeds_v1() f) = '{feeding}';
    ASSERT pg_temp.configure('topic', '{"numberedPartitions": 5}') = 'accepted';
    PERFORM queen.delete_queue_v1('topic');
END $$;
ROLLBACK;

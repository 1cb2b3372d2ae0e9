-- Subscriptions reach queues that are created later: by their labels, or with the name of a deleted queue.
BEGIN;

-- Unlike push_v1 it returns no set, so several calls in one statement run in the order written.
CREATE FUNCTION pg_temp.push(p_queue text, p_payload json, p_partition text DEFAULT 'p') RETURNS void LANGUAGE sql AS $$
    SELECT queen.push_v1(p_queue, p_payload, p_partition)
$$;
CREATE FUNCTION pg_temp.pop(p_group text, p_partition text DEFAULT NULL, p_mode text DEFAULT 'new') RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(array_to_string(payloads, ' ') || coalesce(' skipped ' || skipped, ''), ' '), '')
    FROM queen.log_pop_v2('q', p_partition, p_group, 100, 100, p_auto_ack => true, p_subscription_mode => p_mode)
$$;
CREATE FUNCTION pg_temp.by_label(p_group text, p_namespace text DEFAULT 'shop', p_task text DEFAULT NULL) RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(payload::text, ' ' ORDER BY payload::text), '')
    FROM queen.pop_discovery_v1(p_namespace, p_task, 100, p_group, NULL, true, 100, 'new')
$$;
-- Applies the rules as they will be in a minute, and returns the number of deleted messages.
CREATE FUNCTION pg_temp.sweep() RETURNS numeric LANGUAGE sql AS $$
    SELECT sum(s.frames)
    FROM queen.log_retention_cutoffs_v1(NULL, clock_timestamp() + interval '1 minute') c
    JOIN queen.log_partitions p ON p.queue_id = c.queue_id,
        queen._retention_step(p.id, queen._retention_rules(c.age_before, c.completed_before)) s
$$;
-- Groups g and h consume q, which is then deleted.
CREATE FUNCTION pg_temp.arrange(p_partition text DEFAULT NULL) RETURNS void LANGUAGE sql AS $$
    SELECT queen.delete_queue_v1('q');
    SELECT queen.delete_consumer_group_v1(g) FROM unnest('{g,h,other}'::text[]) g;
    SELECT pg_temp.push('q', '0', 'p');
    SELECT pg_temp.pop('g', p_partition), pg_temp.pop('h', p_partition);
    SELECT queen.delete_queue_v1('q');
$$;

DO $$
DECLARE
    v_partition text;
BEGIN
    FOREACH v_partition IN ARRAY '{NULL,p}'::text[] LOOP
        PERFORM pg_temp.arrange(v_partition), pg_temp.push('q', '1', 'p');
        ASSERT pg_temp.pop('g', v_partition) = '1', 'a running consumer receives what is pushed after the deletion';
        ASSERT pg_temp.pop('other', v_partition) = '', 'a new group does not';
    END LOOP;

    PERFORM pg_temp.arrange(), pg_temp.push('q', '1', 'p'), queen.delete_queue_v1('q'), pg_temp.push('q', '2', 'p');
    ASSERT pg_temp.pop('g') = '2', 'after two deletions';

    PERFORM pg_temp.arrange(), queen.delete_consumer_group_v1('g'), queen.delete_consumer_group_v1('h', 'q');
    PERFORM pg_temp.push('q', '1', 'p');
    ASSERT pg_temp.pop('g') || pg_temp.pop('h') = '', 'deleting the group starts it afresh';

    UPDATE queen.group_activity SET last_active_at = now() - interval '6 minutes', leased_until = now() - interval '6 minutes'
    WHERE consumer_group = 'g';
    PERFORM queen.delete_queue_v1('q'), pg_temp.push('q', '1', 'p');
    ASSERT pg_temp.pop('g') = '' AND pg_temp.pop('h') = '1', 'a group without consumers ends with its queue';
END $$;

-- A caller that polls in mode new starts at the deletion of its group, which maintenance forgets after an hour.
DO $$
BEGIN
    PERFORM pg_temp.arrange(), pg_temp.push('q', '1'), pg_temp.pop('g');
    PERFORM queen.delete_consumer_group_v1('g'), pg_temp.push('q', '2');
    PERFORM queen.log_forget_groups_step_v1();
    ASSERT ARRAY(SELECT m.payload::text FROM queen.pop_v1('q', 9, 'g', p_subscription_mode => 'new', p_waited_ms => 1) m) = '{2}',
        'only the message after the deletion is new';
    UPDATE queen.deleted_groups SET deleted_at = deleted_at - interval '2 hours';
    PERFORM queen.log_forget_groups_step_v1();
    ASSERT NOT EXISTS (SELECT FROM queen.deleted_groups);
END $$;

-- Until the consumers are back, the new queue keeps their messages or reports them.
DO $$
BEGIN
    PERFORM pg_temp.arrange(), queen.configure_queue_v1('q', '{"retentionEnabled": true, "completedRetentionSeconds": 1}');
    PERFORM pg_temp.push('q', '1', 'p');
    ASSERT pg_temp.pop('g') = '1' AND pg_temp.sweep() = 0;
    ASSERT pg_temp.pop('h') = '1' AND pg_temp.sweep() = 1;

    PERFORM pg_temp.arrange(), queen.configure_queue_v1('q', '{"retentionEnabled": true, "retentionSeconds": 1}');
    PERFORM pg_temp.push('q', '1', 'p'), pg_temp.sweep(), pg_temp.push('q', '2', 'p');
    ASSERT pg_temp.pop('g') = '2 skipped 1';

    PERFORM pg_temp.arrange(), queen.configure_queue_v1('q', '{"retentionEnabled": true, "completedRetentionSeconds": 1}');
    PERFORM pg_temp.push('q', '1', 'p'), pg_temp.pop('g');
    UPDATE queen.former_subscriptions SET expires_at = expires_at - interval '5 minutes';
    ASSERT pg_temp.sweep() = 1, 'a group that does not return holds nothing';
    PERFORM queen.log_forget_groups_step_v1();
    ASSERT NOT EXISTS (SELECT FROM queen.former_subscriptions);
END $$;

DO $$
BEGIN
    PERFORM pg_temp.push('shop.old', '0');
    ASSERT pg_temp.by_label('g') || pg_temp.by_label('h', NULL, 'mail') = '';
    PERFORM pg_temp.push('shop.mail', '1'), pg_temp.push('blog.mail', '2');
    PERFORM queen.configure_queue_v1('configured', '{"namespace": "shop", "retentionEnabled": true, "completedRetentionSeconds": 1}');
    PERFORM pg_temp.push('configured', '3');
    PERFORM queen.pop_v1('configured', p_group => 'fast', p_auto_ack => true);
    ASSERT (SELECT sum(behind) FROM queen.list_group_status_v1() WHERE consumer_group = 'g') = 2, 'it lags while it is away';
    ASSERT pg_temp.sweep() = 0;
    ASSERT pg_temp.by_label('g') = '1 3' AND pg_temp.by_label('h', NULL, 'mail') = '1 2';

    PERFORM pg_temp.push('plain', '4'), queen.configure_queue_v1('plain', '{"namespace": "shop"}'), pg_temp.push('plain', '5');
    ASSERT pg_temp.by_label('g') = '5', 'a queue joins when it gets the label';

    PERFORM queen.delete_queue_v1('shop.old'), pg_temp.push('shop.old', '6');
    ASSERT pg_temp.by_label('g') = '6';

    PERFORM pg_temp.push('shop.old', '7'), queen.delete_consumer_group_v1('g', 'shop.old');
    ASSERT pg_temp.by_label('g') = '', 'deleting the group from one queue drops its backlog there';

    PERFORM queen.delete_consumer_group_v1('g'), pg_temp.push('shop.last', '8');
    ASSERT NOT EXISTS (SELECT FROM queen.list_group_status_v1() WHERE consumer_group = 'g');
    ASSERT pg_temp.by_label('g') = '';

    PERFORM queen.log_push_v1('{shop.foreign}', '{p}', '{1}', '{9}', p_tenant_id => '00000000-0000-0000-0000-0000000000aa');
    ASSERT NOT EXISTS (SELECT FROM queen.list_group_status_v1(p_tenant_id => '00000000-0000-0000-0000-0000000000aa'));
END $$;

ROLLBACK;

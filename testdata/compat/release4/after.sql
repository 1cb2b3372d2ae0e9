-- Runs after the upgrade and checks the data that before.sql stored.
DO $$
BEGIN
    ASSERT ARRAY(SELECT DISTINCT partition FROM numbered ORDER BY 1) = '{Default-0,Default-1,Default-2,Default-3}';
    ASSERT 20 = (
        SELECT count(*) FROM numbered n, LATERAL queen.push_v1('signups', '1', p_key => n.key) p
        WHERE p.partition = n.partition), 'keys go to the same partitions';
END
$$;

-- Feeds do not run while the server spools, so the Go test resumes this one.
DO $$
BEGIN
    ASSERT (queen.get_group_controls_v1('accounts', 'feed:accounts-fed') ->> 'paused')::boolean, 'the feed is paused';
    ASSERT ARRAY(SELECT concat_ws(' ', payload, key, headers ->> 'regent-key')
        FROM queen.read_v2('accounts-fed', 'Default-0')) = '{1 anna k1,2 anna k2}', 'copies have both keys';
END
$$;

SELECT pg_sleep_until(at) FROM last_expiry;
DO $$
BEGIN
    ASSERT 'host:17' = (
        SELECT p ->> 'worker' FROM json_array_elements(queen.get_consumer_group_v1('worker') #> '{tasks,partitions}') p
        WHERE p ->> 'partition' = 'live'), 'a lease has the name of its worker';
    ASSERT (SELECT jsonb_object_agg(n, c.handling)
        FROM unnest('{live,dead,split,shared,alone,timed out}'::text[]) n, LATERAL pg_temp.claim_task(n, 60) c)
        = '{"split": "singly", "shared": "alone"}',
        'a failed batch is handled singly, and a message that may have crashed its worker runs alone';
    ASSERT (SELECT jsonb_object_agg(payload::json #>> '{}', queen.get_dead_letter_stack_v1(id))
        FROM queen.list_dead_letters_v1('tasks')) = '{"dead": "in \"é\"", "alone": null, "timed out": "in the first"}',
        'a message that crashed alone or timed out on its last attempt is a dead letter, with the last stack trace';
END
$$;

SELECT count(*) FROM queen.push_v1('notices', '"new"');
DO $$
BEGIN
    ASSERT ARRAY(SELECT "offset" FROM queen.pop_v1('calls', 10, 'metered')) = '{1,2}', 'two tokens were returned';
    ASSERT ARRAY(SELECT payload #>> '{}'
        FROM queen.pop_v1('notices', 10, 'poller', p_subscription_mode => 'new', p_waited_ms => 3600000)) = '{new}',
        'a pop that was waiting when its group was deleted receives nothing from before the deletion';
END
$$;

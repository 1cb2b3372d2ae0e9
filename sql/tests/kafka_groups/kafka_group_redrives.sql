-- Kafka consumers cannot fetch a message that is redriven to one group, so it must not be lost to their commits.
BEGIN;
\ir ../lib/kafka_groups.sql
CREATE FUNCTION pg_temp.redrive() RETURNS text LANGUAGE sql AS $$
    SELECT r.result FROM queen.replay_dead_letter_v1((SELECT id FROM queen.log_dlq)) r
$$;
CREATE FUNCTION pg_temp.letters() RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(consumer_group || ':' || payload, ' ') FROM queen.log_dlq
$$;

DO $$ BEGIN
    PERFORM queen.pop_v1('t', 2, 'g', 'Default-0', p_auto_ack => true);
    PERFORM queen.dead_letter_message_v1('t', 'g', 'Default-0', 2);
    PERFORM pg_temp.pass('2 min'), pg_temp.join('a'), pg_temp.sync('a', 1);
    PERFORM pg_temp.is(pg_temp.redrive(), 'failed', 'the group has Kafka members');
    ASSERT (SELECT r.error LIKE '%Kafka consumers%allGroups%' FROM queen.redrive_dead_letters_step_v1('t') r);
    PERFORM pg_temp.is(pg_temp.letters(), 'g:3');

    -- The redrive comes first, and Kafka consumers take over before a worker has received the message.
    PERFORM pg_temp.leave('a');
    PERFORM pg_temp.is(pg_temp.redrive(), 'moved');
    PERFORM queen.push_v1('t', '12', 'Default-0'), queen.log_kafka_commit_offsets_v1('other', '', NULL, -1, '{t}', '{0}', '{12}');
    PERFORM pg_temp.is(pg_temp.commit('', -1, 10), '');
    PERFORM pg_temp.is(pg_temp.letters(), NULL, 'the group has not passed it yet');
    PERFORM pg_temp.is(pg_temp.commit('', -1, 12), '');
    PERFORM pg_temp.is(pg_temp.letters(), 'g:3');
    PERFORM pg_temp.commit('', -1, 0), pg_temp.commit('', -1, 12);
    PERFORM pg_temp.is(pg_temp.letters(), 'g:3', 'passing it again makes no second dead letter');

    -- A worker receives it, and later commits leave it alone.
    PERFORM pg_temp.is(pg_temp.redrive(), 'moved');
    PERFORM pg_temp.is((SELECT string_agg(payload::text, ' ') FROM queen.pop_v1('t', 9, 'g', 'Default-0', p_auto_ack => true)), '3');
    PERFORM pg_temp.pass('2 min'), queen.push_v1('t', '14', 'Default-0');
    PERFORM pg_temp.is(pg_temp.commit('', -1, 14), '');
    PERFORM pg_temp.is(pg_temp.letters(), NULL);
END $$;
ROLLBACK;

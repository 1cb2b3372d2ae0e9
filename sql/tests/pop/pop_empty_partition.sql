-- A group that pops an empty partition by name receives what is pushed to it afterwards.
BEGIN;

DO $$
BEGIN
    PERFORM queen.log_push_v1('{q,q}', '{other,p}', '{1,0}', '{1}');
    ASSERT (SELECT h.head_offset FROM queen.partition_head h WHERE h.name = 'p') = -1, 'the partition is empty';
    ASSERT NOT EXISTS (SELECT FROM queen.pop_v1('q', 1, 'g', 'p', p_subscription_mode => 'new'));
    PERFORM queen.push_v1('q', '2', 'p');
    ASSERT (SELECT m.payload::text FROM queen.pop_v1('q', 1, 'g', 'p', p_subscription_mode => 'new') m) = '2',
        'the message came after the first pop';
END $$;

ROLLBACK;

-- A conflating group's attempts follow its cursor, even if a newer message replaces the one that it was given.
BEGIN;

DO $$
BEGIN
    PERFORM queen.push_many_v1('q', '{1,2,3}');
    ASSERT (SELECT m.delivery_attempt FROM queen.pop_v1('q', 1, 'g', p_conflation => true) m) = 1;
    UPDATE queen.log_consumers SET committed = 0, lease_expires_at = now() - interval '1 s';
    PERFORM queen.push_v1('q', '4');
    ASSERT (SELECT m.delivery_attempt FROM queen.pop_v1('q', 1, 'g', p_conflation => true) m) = 2,
        'the earlier lease covered the message after the cursor';
END $$;

ROLLBACK;

-- get_maintenance_v1 and set_maintenance_v1: the pause flags.
BEGIN;

DO $$
DECLARE
    r queen.maintenance_row;
BEGIN
    SELECT * INTO r FROM queen.get_maintenance_v1();
    ASSERT NOT r.push_paused AND NOT r.pop_paused, 'no row means off';
    SELECT * INTO r FROM queen.set_maintenance_v1(p_push_paused => true);
    ASSERT r.push_paused AND NOT r.pop_paused, 'setting one flag does not change the other';
    ASSERT (SELECT value = '{"enabled": true}' FROM queen.system_state WHERE key = 'maintenance_mode'), 'key and value have a fixed format';
    SELECT * INTO r FROM queen.set_maintenance_v1(false, true);
    ASSERT NOT r.push_paused AND r.pop_paused, 'both flags in one call';
    ASSERT (SELECT value = '{"enabled": true}' FROM queen.system_state WHERE key = 'pop_maintenance_mode'), 'key and value have a fixed format';
    UPDATE queen.system_state SET value = '[]';
    SELECT * INTO r FROM queen.get_maintenance_v1();
    ASSERT NOT r.push_paused AND NOT r.pop_paused, 'a damaged row means off';
    PERFORM queen.set_maintenance_v1(true);
    ASSERT (SELECT count(*) = 1 FROM queen.push_v1('q', '1')), 'the pause flags apply only to servers';
END $$;

ROLLBACK;

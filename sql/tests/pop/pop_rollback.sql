-- A message whose pop always rolls back to a savepoint does not block the other partitions.
BEGIN;

DO $$
DECLARE
    v_done integer := 0;
    r queen.popped_message;
BEGIN
    PERFORM setseed(0);
    PERFORM queen.push_v1('q', '1', (i % 5)::text) FROM generate_series(0, 19) i;
    -- This registers the group. Which partition comes first depends on where a second begins among the pushes.
    SELECT count(*) INTO v_done FROM queen.pop_v1('q', p_auto_ack => true) m WHERE m.partition <> '2';
    FOR i IN 1..200 LOOP
        BEGIN
            SELECT * INTO STRICT r FROM queen.pop_v1('q');
            IF r.partition = '2' THEN
                RAISE 'the handler failed';
            END IF;
            PERFORM queen.ack_lease_v1(r.lease_id);
            v_done := v_done + 1;
        EXCEPTION WHEN raise_exception THEN
            NULL;
        END;
    END LOOP;
    ASSERT v_done = 16, v_done::text;
END $$;

ROLLBACK;

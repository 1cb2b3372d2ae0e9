-- The jsonb forms of push pass on every argument.
BEGIN;

DO $$
BEGIN
    PERFORM queen.push_jsonb_v1('q', jsonb_build_object('a', 1), 'p', 'x', 'k');
    ASSERT ARRAY(SELECT status FROM queen.push_many_jsonb_v1('q', ARRAY[to_jsonb(1), to_jsonb(2)], '{p}', '{x,y}', '{k,l}'))
        = '{duplicate,queued}';
    ASSERT ARRAY(SELECT concat_ws(' ', transaction_id, key, payload) FROM queen.read_v1('q', 'p'))
        = ARRAY['x k {"a": 1}', 'y l 2'];
END $$;

ROLLBACK;
